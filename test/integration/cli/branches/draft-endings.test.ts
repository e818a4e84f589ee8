/** What becomes of a draft that isn't simply merged, and of entries that quote ctx's own fields. */

import assert from 'node:assert/strict';
import path from 'node:path';
import { REMOVED_STATUS } from '../../../../core/model/lifecycle/verdicts';
import { startAgent } from '../../../support/agent-client';
import { useDraftTeam } from '../../../support/draft-team';
import { commit, edit, git } from '../../../support/git';
import { tempDir } from '../../../support/processes';
import { type CliProject, connect, projectAt } from '../../../support/projects';
import { json, output } from '../../../support/two-clones';

describe('drafts that are withdrawn, accepted early or overtaken (needs Git)', () => {
  const fixture = useDraftTeam();

  const { readStages: read, setUp } = fixture;
  const addRival = (project: CliProject, ...flags: string[]): Promise<string> =>
    output(project, 'add', 'decision', 'Short timeout', '-m', 'Ten seconds.', '--id', 'short', ...flags);
  /** Ada shares some work from the branch `try`, and returns to the default branch. */
  const setUpDraft = async (work: (ada: CliProject, id: string) => unknown) => {
    const team = await setUp();
    git(team.ada, 'switch', '-qc', 'try');
    await work(team.ada, team.id);
    await output(team.ada, 'share', '--changed');
    commit(team.ada);
    git(team.ada, 'switch', '-q', 'main');
    return team;
  };

  for (const [change, work] of [
    ['edit', (ada: CliProject) => edit(ada, 'DECISIONS.md', 'thirty', 'ten')],
    ['retirement', (ada: CliProject, id: string) => output(ada, 'review', 'retire', id)],
  ] as const)
    it(`withdraws a draft ${change} by sharing the default branch's text`, async () => {
      const { ada, id } = await setUpDraft(work);
      assert.match(await output(ada, 'status'), /Your drafts/);
      await output(ada, 'share', '--id', id);
      assert.deepEqual(await read(), ['current: Payment timeout']);
      assert.doesNotMatch(await output(fixture.reader, 'show', `${fixture.project}/${id}`), /draft/i);
      assert.doesNotMatch(await output(ada, 'status'), /Your drafts/);
    });

  it('stops listing a draft retirement once its replacement is withdrawn', async () => {
    const { ada } = await setUpDraft((project, id) => addRival(project, '--replaces', id, '--share'));
    await output(ada, 'delete', 'short', '--share');
    assert.doesNotMatch(await output(ada, 'status'), /Your drafts/);
  });

  it("says whose text it accepts, if that isn't the file's", async () => {
    const { bob, id } = await setUpDraft((ada) => edit(ada, 'DECISIONS.md', 'Payment timeout', 'No timeout'));
    assert.match(await output(bob, 'accept', id), /^No longer a draft: No timeout\.[^]*ada .* the branch try/);
    assert.deepEqual(await read(), ['current: No timeout']);
  });

  it("doesn't restore an entry to the status that another branch gave it", async () => {
    const { ada, id } = await setUpDraft((project) =>
      edit(project, 'DECISIONS.md', 'seconds.\n\n**Status**: Accepted', 'seconds.\n\n**Status**: Proposed'),
    );
    for (const verdict of ['retire', 'confirm']) await output(ada, 'review', verdict, id);
    assert.deepEqual(await read(), ['current: Payment timeout']);
  });

  it('brings the file up to date if a proposal was accepted before its merge', async () => {
    const { ada, stateOf } = await setUpDraft((project, id) =>
      addRival(project, '--status', 'Proposed', '--replaces', id, '--share'),
    );
    assert.match(await output(ada, 'accept', 'short'), /still says that it is proposed.*accept it again/i);
    git(ada, 'merge', '-q', 'try');
    await output(ada, 'accept', 'short');
    assert.equal(await stateOf(ada, 'Short timeout'), 'shared');
    assert.equal(await stateOf(ada), 'shared');
    assert.deepEqual(await read(), ['current: Short timeout', 'obsolete: Payment timeout']);
  });

  it("doesn't retire an entry that has no file in favor of an unshared one, or of itself", async () => {
    const { ada } = await setUp();
    await output(ada, 'publish', 'decision', 'Long timeout');
    await addRival(ada);
    const { entries } = await json<{ entries: { id: string }[] }>(
      fixture.reader,
      'search',
      'long',
      '--project',
      fixture.project,
    );
    const id = entries[0]?.id ?? '';
    for (const [replacement, message] of [
      ['short', /ctx share --id short/],
      [id, /cannot replace itself/],
    ] as const) {
      const { code, stderr } = await ada.ctx(['review', 'retire', id, '--by', replacement]);
      assert.equal(code, 65);
      assert.match(stderr, message);
    }
    assert.deepEqual(await read(), ['current: Long timeout', 'current: Payment timeout']);
  });

  it("shows the file's text in a search on the default branch, and labels a line that only a draft has", async () => {
    const { bob } = await setUpDraft((ada) => edit(ada, 'DECISIONS.md', 'thirty', 'ten'));
    await output(bob, 'sync');
    const search = (words: string) => output(bob, 'search', words, '--project', fixture.project);
    assert.match(await search('seconds'), /^ *Give up after thirty seconds/m);
    assert.match(await search('ten'), /\(draft\) Give up after ten seconds/);
  });

  it("tells an agent that reads an earlier version what the entry's stage is now", async () => {
    const { ada, id } = await setUp();
    await output(ada, 'review', 'retire', id);
    await read();
    const agent = await startAgent(fixture.reader);
    const text = await agent.call('get_team_entries', { ids: [id] }).finally(agent.close);
    assert.match(text, /The entry is obsolete\. To see what applies, read the ID \d+\./);
  });

  it('shares drafts from a single-branch clone, unless it has the default branch', async () => {
    const { ada, remote } = await setUp();
    git(ada, 'push', '-q', 'origin', 'HEAD:try', 'HEAD:develop');
    for (const branch of ['try', 'develop', 'main']) {
      const single = projectAt(path.join(tempDir(), fixture.project));
      git(ada, 'clone', '-q', '--single-branch', '--branch', branch, remote.dir, single.dir);
      await connect(single, fixture.hub);
      const report = await output(single, 'add', 'decision', `From ${branch}`, '-m', 'Try it twice.', '--share');
      assert.equal(report.includes('git remote set-branches origin "*"'), branch !== 'main', report);
    }
    const expected = ['current: From main', 'current: Payment timeout', 'draft: From develop', 'draft: From try'];
    assert.deepEqual(await fixture.readStages(), expected);
  });

  const quote = (line: string): string => `For example:\n\n\`\`\`md\n${line}\n\`\`\``;

  it("is a draft even if it quotes a deleted entry's status", async () => {
    const body = quote(`**Status**: ${REMOVED_STATUS}`);
    await setUpDraft((ada) => output(ada, 'add', 'decision', 'Keep statuses', '-m', body, '--share'));
    assert.deepEqual(await read(), ['current: Payment timeout', 'draft: Keep statuses']);
  });

  it('replaces nothing by quoting the field', async () => {
    const { ada, id } = await setUp();
    await output(ada, 'add', 'decision', 'Name predecessors', '-m', quote(`**Replaces**: (${id})`), '--share');
    assert.deepEqual(await read(), ['current: Name predecessors', 'current: Payment timeout']);
  });

  for (const type of ['learning', 'convention'])
    it(`leaves the fields that a ${type} quotes alone when it is retired or given to an agent`, async () => {
      const { ada } = await setUp();
      const quoted = quote('**Status**: Accepted\n\n**Questions**: Why so?');
      await output(ada, 'add', type, 'Write a status', '-m', quoted, '--id', 'old', '--share');
      assert.match(await output(ada, 'agent', '--json'), /Why so/);
      await output(ada, 'add', type, 'Write no status', '-m', 'It is implied.', '--replaces', 'old', '--share');
      const { entry } = await json<{ entry: { content: string; successor?: { title: string } } }>(
        fixture.reader,
        ...['show', `${fixture.project}/old`],
      );
      assert.ok(entry.content.includes(quoted), entry.content);
      assert.deepEqual(await read(type), ['current: Write no status', 'obsolete: Write a status']);
    });
});
