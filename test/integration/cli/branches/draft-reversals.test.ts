/** Drafts and replacements in the less common orders, as a reader in another repository sees them. */

import assert from 'node:assert/strict';
import { useDraftTeam } from '../../../support/draft-team';
import { commit, edit, git } from '../../../support/git';
import type { CliProject } from '../../../support/projects';
import { json, output } from '../../../support/two-clones';

describe('reversals of decisions (needs Git)', () => {
  const fixture = useDraftTeam();

  const listCurrent = async (): Promise<string[]> => {
    const args = ['list', 'decision', '--project', fixture.project, '--status', 'current'];
    return (await json<{ entries: { title: string }[] }>(fixture.reader, ...args)).entries.map(({ title }) => title);
  };
  const push = (project: CliProject): void => {
    commit(project);
    git(project, 'push', '-q', 'origin', 'HEAD:main');
  };
  /** Git records whole seconds, and a review takes longer than that. */
  const later = (project: CliProject): CliProject => ({
    ...project,
    env: { ...project.env, GIT_COMMITTER_DATE: new Date(Date.now() + 60_000).toISOString() },
  });
  const setUp = async () => {
    const team = await fixture.setUp();
    const flags = ['-m', 'Give up after ten seconds.', '--id', 'short', '--replaces', team.id, '--share'];
    await output(team.ada, 'add', 'decision', 'Short timeout', ...flags);
    return team;
  };

  it('counts a merged reversal, although the default branch never had the earlier ones', async () => {
    const { ada, id } = await setUp();
    for (const reference of [id, 'short']) await output(ada, 'accept', reference);
    push(ada);
    git(ada, 'switch', '-qc', 'try');
    await output(ada, 'accept', id);
    assert.deepEqual(await listCurrent(), ['Short timeout']);
    push(later(ada));
    await output(ada, 'sync');
    assert.deepEqual(await listCurrent(), ['Payment timeout']);
  });

  it("doesn't ask to review a restored decision because of the entry that it now replaces", async () => {
    const { ada, id } = await setUp();
    await output(ada, 'accept', id);
    assert.doesNotMatch(await output(ada, 'review'), /Replaced by/);
  });

  it("leaves a draft's search questions out of the context packet, like those of any other version", async () => {
    const { ada, id } = await setUp();
    edit(ada, 'DECISIONS.md', 'ten seconds.', 'ten seconds.\n\n**Questions**: How long do we wait?');
    await output(ada, 'share', '--changed');
    push(ada);
    git(ada, 'switch', '-qc', 'try');
    await output(ada, 'accept', id);
    const packet = await output(fixture.reader, 'agent', '--include-hub', '--json');
    assert.match(packet, /"counted":/);
    assert.doesNotMatch(packet, /How long do we wait/);
  });

  it("doesn't take an earlier reversal in an outdated clone for the merge of a draft", async () => {
    const { ada, bob, id } = await setUp();
    push(ada);
    await output(ada, 'accept', id);
    push(ada);
    git(bob, 'pull', '-q');
    await output(ada, 'accept', 'short');
    push(ada);
    git(ada, 'switch', '-qc', 'try');
    await output(ada, 'accept', id);
    await output(bob, 'sync');
    assert.deepEqual(await listCurrent(), ['Short timeout']);
  });
});
