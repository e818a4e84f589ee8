/** What counts, and what ctx advises, when Git isn't simply on a branch that is merged once. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { useDraftTeam } from '../../../support/draft-team';
import { commit, edit, git } from '../../../support/git';
import type { CliProject } from '../../../support/projects';
import { json, output } from '../../../support/two-clones';

describe('unusual states of Git (needs Git)', () => {
  const team = useDraftTeam();
  const { readStages } = team;
  const push = (project: CliProject): void => {
    commit(project);
    git(project, 'push', '-q', 'origin', 'HEAD');
  };
  const squash = (project: CliProject, ref: string): void => {
    git(project, 'switch', '-q', 'main');
    git(project, 'merge', '-q', '--squash', ref);
    push(project);
  };
  const addRival = (project: CliProject, id: string, type = 'decision'): Promise<string> =>
    output(project, 'add', type, 'Short timeout', '-m', 'Ten seconds.', '--id', 'short', '--replaces', id, '--share');
  const readStates = async (project: CliProject): Promise<string[]> =>
    (await json<{ states: { share_state: string }[] }>(project, 'status')).states.map((item) => item.share_state);
  const UNMERGED = ['current: Payment timeout', 'draft: Short timeout'];

  it("takes a detached HEAD for a branch, unless it has the default branch's text", async () => {
    const { ada, id } = await team.setUp();
    edit(ada, 'DECISIONS.md', 'thirty', 'forty');
    push(ada);
    git(ada, 'switch', '-q', '--detach');
    assert.doesNotMatch(await output(ada, 'share', '--changed'), /draft/);
    assert.match(await addRival(ada, id), /as a draft until it is merged/);
    assert.deepEqual(await readStages(), UNMERGED);
    commit(ada);
    assert.equal((await ada.ctx(['share', '--merged'])).code, 78);
    git(ada, 'branch', '-f', 'main');
    await output(ada, 'share', '--merged');
    assert.deepEqual(await readStages(), ['current: Short timeout', 'obsolete: Payment timeout']);
  });

  for (const type of ['learning', 'task'])
    it(`lets a ${type} replace a decision only once it is merged, and says which of them is obsolete`, async () => {
      const { ada, id } = await team.setUp();
      git(ada, 'switch', '-qc', 'try');
      await addRival(ada, id, type);
      edit(ada, `${type.toUpperCase()}S.md`, 'Ten', 'Nine');
      await output(ada, 'share', '--changed');
      assert.deepEqual(await readStages(), ['current: Payment timeout']);
      commit(ada);
      squash(ada, 'try');
      const text = await output(ada, 'sync');
      assert.match(text, /^Merged, and no longer a draft: Short timeout$/m);
      assert.match(text, /^Merged, and now obsolete: Payment timeout$/m);
      assert.deepEqual(await readStages(), ['obsolete: Payment timeout']);
    });

  it("shares drafts, and says why, if defaultBranch names a branch that doesn't exist", async () => {
    const { ada, id } = await team.setUp();
    fs.appendFileSync(path.join(ada.dir, '.context/project.yml'), 'defaultBranch: developp\n');
    commit(ada);
    assert.match(await addRival(ada, id), /names the default branch developp/);
    assert.deepEqual(await readStages(), UNMERGED);
  });

  it('explains a renamed default branch, with commands that work', async () => {
    const { bob, remote, id } = await team.setUp();
    git(remote, 'branch', '-m', 'main', 'trunk');
    git(bob, 'fetch', '-q');
    git(bob, 'switch', '-q', 'trunk');
    const advice = /takes main for the default branch.*renamed to trunk, run git (.+), and then git (.+)/s;
    const [, ...commands] = advice.exec((await addRival(bob, id)).trim()) ?? assert.fail('expected advice');
    push(bob);
    assert.match(await output(bob, 'status'), advice);
    assert.match((await bob.ctx(['doctor'])).stdout, /takes main for the default branch/);
    for (const command of commands) git(bob, ...command.split(' '));
    assert.doesNotMatch(await output(bob, 'status'), /default branch/);
    assert.deepEqual(await readStages(), ['current: Short timeout', 'obsolete: Payment timeout']);
  });

  it('has nothing to pull on a stacked branch after its parent is merged', async () => {
    const { ada, bob } = await team.setUp();
    for (const [branch, from, to] of [
      ['first', 'thirty', 'twenty'],
      ['second', 'seconds.', 'seconds, and log it.'],
    ] as const) {
      git(ada, 'switch', '-qc', branch);
      edit(ada, 'DECISIONS.md', from, to);
      await output(ada, 'share', '--changed');
      push(ada);
    }
    squash(ada, 'first');
    await output(ada, 'sync');
    git(ada, 'rebase', '-q', '--onto', 'main', 'first', 'second');
    git(bob, 'fetch', '-q');
    git(bob, 'switch', '-q', 'second');
    for (const project of [ada, bob]) assert.deepEqual(await readStates(project), []);
    edit(bob, 'DECISIONS.md', 'log it', 'report it');
    assert.match(await output(bob, 'share', '--changed'), /as a draft until second is merged/);
  });

  for (const [kind, file, args] of [
    ['rule', 'rules/money.md', ['rule', 'money', 'Never use FLOAT or NUMERIC', '--forbid', 'FLOAT']],
    ['learning', 'LEARNINGS.md', ['learning', 'Rounding', '-m', 'Never use FLOAT or NUMERIC']],
  ] as const)
    it(`shares a ${kind} as it was merged after a review, and over an open branch's edit, which is a draft`, async () => {
      const { ada, bob } = await team.setUp();
      const review = (branch: string, from: string, to: string): void => {
        git(bob, 'fetch', '-q');
        git(bob, 'switch', '-q', branch);
        edit(bob, file, from, to);
        commit(bob);
        squash(bob, branch);
        git(ada, 'switch', '-q', 'main');
        git(ada, 'pull', '-q');
      };
      git(ada, 'switch', '-qc', 'add');
      await output(ada, 'add', ...args, '--share');
      push(ada);
      review('add', ' or NUMERIC', '');
      for (const project of [ada, bob]) assert.deepEqual(await readStates(project), ['edited']);
      assert.match(await output(ada, 'share', '--changed'), /Shared as #/);

      git(ada, 'switch', '-qc', 'edit');
      edit(ada, file, 'Never use', 'Please avoid');
      await output(ada, 'share', '--changed');
      push(ada);
      review('edit', 'Please avoid', 'Never store');
      for (const project of [ada, bob]) assert.deepEqual(await readStates(project), ['edited']);
      await output(bob, 'share', '--changed');

      git(ada, 'switch', '-qc', 'open');
      await output(ada, 'sync');
      edit(ada, file, 'Never store', 'Do not keep');
      await output(ada, 'share', '--changed');
      push(ada);
      edit(bob, file, 'Never store', 'Never ever store');
      push(bob);
      git(bob, 'fetch', '-q');
      assert.deepEqual(await readStates(bob), ['edited']);
    });

  it('offers to share an entry that was reverted and merged again, in every clone', async () => {
    const { ada, bob } = await team.setUp();
    await output(ada, 'add', 'decision', 'Retry twice', '-m', 'Then stop.', '--share');
    push(ada);
    const revert = (): void => {
      git(ada, 'revert', '--no-edit', 'HEAD');
      git(ada, 'push', '-q');
    };
    git(bob, 'pull', '-q');
    revert();
    await output(ada, 'share', '--merged');
    assert.deepEqual(await readStates(bob), ['behind']);
    revert();
    git(bob, 'pull', '-q');
    for (const project of [ada, bob]) assert.deepEqual(await readStates(project), ['edited']);
    await output(bob, 'share', '--changed');
    assert.deepEqual(await readStages(), ['current: Payment timeout', 'current: Retry twice']);
  });

  it('says what ctx share --merged skips', async () => {
    const { ada } = await team.setUp();
    await output(ada, 'add', 'decision', 'Old way', '-m', 'Gone.', '--status', 'Deprecated');
    push(ada);
    assert.match(
      await output(ada, 'share', '--merged'),
      /^Nothing to share\n[^]*Skipping 1 entry\.\n.*1 entry that is retired.*\n.*Old way/,
    );
    assert.equal((await json<{ skipped: number }>(ada, 'share', '--merged')).skipped, 1);
    assert.match(await output(ada, 'status'), /never shared.*\n.*Old way \(retired\)/);
  });

  it("names the nested projects that ctx sync and ctx status don't cover", async () => {
    const { ada } = await team.setUp();
    const folder = path.join(ada.dir, 'services/api/.context');
    fs.mkdirSync(folder, { recursive: true });
    fs.writeFileSync(path.join(folder, 'DECISIONS.md'), '# Decisions\n');
    const notice = /leaves out 1 nested project: services\/api\. Run "ctx (sync|status)" in that folder/;
    for (const command of ['sync', 'status']) assert.equal(notice.exec(await output(ada, command))?.[1], command);
    fs.rmSync(path.join(ada.dir, '.context'), { recursive: true });
    assert.match((await ada.ctx(['sync'])).stderr, notice);
  });
});
