/** A rule that is shared from a branch reaches its followers only after the merge. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { useDraftTeam } from '../../../support/draft-team';
import { commit, edit, git } from '../../../support/git';
import type { CliProject } from '../../../support/projects';
import { json, output } from '../../../support/two-clones';

const withClockOffset = ({ dir, env }: CliProject, seconds: number) => ({
  dir,
  env: { ...env, GIT_COMMITTER_DATE: new Date(Date.now() + seconds * 1_000).toISOString() },
});

describe('drafts of rules (needs Git)', () => {
  const team = useDraftTeam();

  /** Ada has shared and pushed three rules, and is on a new branch. */
  async function setUp() {
    const clones = await team.setUp();
    const { ada } = clones;
    for (const name of ['edited', 'renamed', 'deleted'])
      await output(ada, 'add', 'rule', name, `To be ${name}`, '--forbid', `${name}_x`, '--share');
    // Git's times have whole seconds, so a correction within that second would look older than this commit.
    commit(withClockOffset(ada, -2));
    git(ada, 'push', '-q');
    git(ada, 'switch', '-qc', 'try');
    await output(team.reader, 'rules', 'follow', team.project);
    return clones;
  }

  async function readPinned(): Promise<string> {
    await output(team.reader, 'rules', 'update', team.project);
    return team.reader.read(`followed/${team.project}.md`);
  }

  const readPinnedNames = async (): Promise<string[]> => (await readPinned()).match(/(?<=ctx-rule )\w+/g) ?? [];

  async function changeRules(ada: CliProject): Promise<void> {
    edit(ada, 'rules/edited.md', 'edited_x', 'walrus');
    fs.renameSync(ada.file('rules/renamed.md'), ada.file('rules/moved.md'));
    fs.rmSync(ada.file('rules/deleted.md'));
    await output(ada, 'add', 'rule', 'added', 'To be added', '--share');
    // Git rounds a commit's time down, and clocks differ, so a commit may seem older than the shares before it.
    commit(withClockOffset(ada, -60));
    await output(ada, 'share', '--changed');
  }

  const countDrafts = async (project: CliProject): Promise<number> =>
    (await json<{ drafts: unknown[] }>(project, 'status')).drafts.length;

  for (const command of [['sync'], ['share', '--merged']]) {
    it(`holds every kind of change until "ctx ${command.join(' ')}" finds it merged`, async () => {
      const { ada, bob } = await setUp();
      const pinnedBefore = await readPinned();
      await changeRules(ada);
      assert.equal(await countDrafts(ada), 5);

      // A teammate on the default branch neither undoes the drafts nor puts them into effect.
      git(bob, 'pull', '-q');
      await output(bob, ...command);
      await output(bob, 'share', '--changed');
      assert.equal(await readPinned(), pinnedBefore);
      assert.equal(await countDrafts(ada), 5);

      git(ada, 'push', '-q', 'origin', 'try:main');
      git(bob, 'pull', '-q');
      await output(bob, ...command);
      assert.deepEqual(await readPinnedNames(), ['added', 'edited', 'moved']);
      assert.match(await readPinned(), /walrus/);
      assert.equal(await countDrafts(ada), 0);
      assert.deepEqual((await json<{ states: unknown[] }>(bob, 'status')).states, []);
    });
  }

  it("shares the default branch's edit while another branch has a draft", async () => {
    const { ada, bob } = await setUp();
    await changeRules(ada);
    git(bob, 'pull', '-q');
    await output(bob, 'sync');
    edit(bob, 'rules/edited.md', 'edited_x', 'penguin');
    await output(bob, 'share', '--changed');
    assert.match(await readPinned(), /penguin/);
    assert.deepEqual(await readPinnedNames(), ['deleted', 'edited', 'renamed']);
  });

  describe('"ctx share --merged" in a clone that has not fetched', () => {
    /** Commits a new pattern on the default branch, and shares it. */
    async function shareEdit(project: CliProject, from: string, to: string): Promise<void> {
      edit(project, 'rules/edited.md', from, to);
      commit(project);
      await output(project, 'share', '--changed');
    }

    async function assertKept(ada: CliProject, pattern: RegExp): Promise<void> {
      assert.match(await readPinned(), pattern);
      await output(ada, 'share', '--merged');
      assert.match(await readPinned(), pattern);
    }

    for (const depth of ['full', 'shallow'])
      it(`keeps a teammate's correction after an unrelated commit in a ${depth} clone`, async () => {
        const { ada, bob } = await setUp();
        git(ada, 'switch', '-q', 'main');
        if (depth === 'shallow') git(ada, 'fetch', '-q', '--depth', '1');
        assert.equal(git(ada, 'rev-parse', '--is-shallow-repository').trim(), String(depth === 'shallow'));
        git(bob, 'pull', '-q');
        await shareEdit(bob, 'edited_x', 'penguin');
        git(withClockOffset(ada, 60), 'commit', '-qm', 'unrelated', '--allow-empty');
        await assertKept(ada, /penguin/);
      });

    it("keeps a teammate's correction after the merge of a branch from before the rule's last change", async () => {
      const { ada, bob } = await setUp();
      git(ada, 'commit', '-qm', 'unrelated', '--allow-empty');
      git(ada, 'switch', '-q', 'main');
      await shareEdit(ada, 'edited_x', 'otter');
      // Git then lists the older text between two commits that have the newer one.
      git(ada, 'switch', '-q', 'try');
      git(ada, 'merge', '-q', '--no-edit', 'main');
      git(ada, 'switch', '-q', 'main');
      await shareEdit(ada, 'otter', 'walrus');
      git(ada, 'push', '-q');
      git(bob, 'pull', '-q');
      await shareEdit(bob, 'walrus', 'penguin');
      git(withClockOffset(ada, 60), 'merge', '-q', '--no-edit', 'try');
      await assertKept(ada, /penguin/);
    });

    it("keeps a teammate's revert of a merged draft", async () => {
      const { ada, bob } = await setUp();
      await shareEdit(ada, 'edited_x', 'walrus');
      git(ada, 'push', '-q', 'origin', 'try:main');
      git(bob, 'pull', '-q');
      edit(bob, 'rules/edited.md', 'walrus', 'edited_x');
      commit(bob);
      await output(bob, 'share', '--id', 'rule:edited', '--replace');
      await assertKept(ada, /edited_x/);
    });

    it("keeps a teammate's revert of two edits, of which it has one", async () => {
      const { ada, bob } = await setUp();
      git(ada, 'switch', '-q', 'main');
      await shareEdit(ada, 'edited_x', 'walrus');
      git(ada, 'push', '-q');
      git(bob, 'pull', '-q');
      await shareEdit(bob, 'walrus', 'penguin');
      await shareEdit(bob, 'penguin', 'edited_x');
      await assertKept(ada, /edited_x/);
    });
  });

  it('can be withdrawn or accepted', async () => {
    const { ada } = await setUp();
    await changeRules(ada);
    await output(ada, 'withdraw', 'rule:edited');
    await output(ada, 'accept', 'rule:added');
    assert.deepEqual(await readPinnedNames(), ['added', 'deleted', 'edited', 'renamed']);
    assert.doesNotMatch(await readPinned(), /walrus/);
  });
});
