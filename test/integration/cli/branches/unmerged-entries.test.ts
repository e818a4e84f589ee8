/** Entries, edits and retirements that were shared from a branch, and never reached the default branch. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { DAY_MS } from '../../../../core/base/units';
import { findAdvice } from '../../../support/advice';
import { clone, commit, edit, git } from '../../../support/git';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { hasGit, removeTempDirs, tempDir } from '../../../support/processes';
import { type CliProject, connect, logOf, newProject, projectAt } from '../../../support/projects';
import { createTwoClones, json, type ListedEntry, output } from '../../../support/two-clones';

const SPIKE = 'Move to GraphQL';

describe('entries that were never merged (needs Git)', () => {
  let hub: HubProcess;
  let team: Awaited<ReturnType<typeof createTwoClones>>;
  let [ada, bob] = [] as unknown as [CliProject, CliProject];
  let count = 0;
  const realNow = Date.now;

  const addSpike = (project = ada): Promise<string> =>
    output(project, 'add', 'learning', SPIKE, '-m', 'Fewer round trips.', '--share');
  const onBranch = async (work: () => Promise<unknown>): Promise<void> => {
    git(ada, 'checkout', '-qb', 'spike');
    await work();
    commit(ada);
    git(ada, 'checkout', '-q', 'main');
  };
  const abandon = (): string => git(ada, 'branch', '-qD', 'spike');
  /** The status lists only the user's own work. */
  const follow = async (project: CliProject, command: string): Promise<unknown> =>
    output(
      project,
      ...findAdvice(await output(project, project === ada ? 'status' : 'review'), command)
        .split(' ')
        .slice(1),
    );
  const assertSameAdvice = async (expected: RegExp): Promise<void> => {
    const listAdvice = async (command: string): Promise<string[]> =>
      [...((await output(ada, command)).match(/(?<=^ +)To \w+[^:]*: .*/gm) ?? [])].sort();
    const advice = await listAdvice('status');
    assert.match(advice.join('\n'), expected);
    assert.deepEqual(await listAdvice('review'), advice);
  };
  const listUnmerged = async (project: CliProject): Promise<string[]> =>
    (await json<{ states: ListedEntry[] }>(project, 'status')).states.flatMap(({ title, share_state }) =>
      share_state === 'unmerged' ? [title] : [],
    );
  /** Commands run in this process, so they see this clock. */
  const skipDays = (days: number): void => {
    Date.now = () => realNow() + days * DAY_MS;
  };
  const fetch = (project: CliProject): void => {
    git(project, 'fetch', '-q');
    fs.utimesSync(path.join(project.dir, '.git/FETCH_HEAD'), Date.now() / 1000, Date.now() / 1000);
  };

  before(async function () {
    if (!hasGit) return this.skip();
    hub = await startHub();
  });
  after(async () => {
    await (hub as HubProcess | undefined)?.kill9();
    removeTempDirs();
  });
  beforeEach(async () => {
    team = await createTwoClones(hub, `web-${++count}`);
    ({ ada, bob } = team);
  });
  afterEach(() => {
    Date.now = realNow;
  });

  it("doesn't count a retirement as merged if the default branch never had the entry", async () => {
    await onBranch(addSpike);
    git(ada, 'checkout', '-qb', 'cleanup', 'spike');
    await output(ada, 'delete', (await team.find(ada, SPIKE, 'list'))?.id ?? '', '--share');
    commit(ada);
    git(ada, 'checkout', '-q', 'spike');
    assert.equal(await team.stateOf(ada, SPIKE), 'behind');
    assert.doesNotMatch(await output(ada, 'status'), /git pull/);
  });

  it("is reported to its author once no branch has it, and isn't retired until they say so", async () => {
    await onBranch(addSpike);
    assert.equal(await team.stateOf(ada, SPIKE), 'shared');
    abandon();
    assert.equal(await team.stateOf(ada, SPIKE), 'unmerged');
    const logLength = logOf(hub).length;
    for (const args of [['status'], ['review'], ['share', '--merged']])
      assert.match(await output(ada, ...args), /never merged[^]*GraphQL|GraphQL[^]*never merged/i, args.join(' '));
    assert.equal(logOf(hub).length, logLength);
    await assertSameAdvice(/ctx delete \d+ --share/);
    assert.deepEqual(await listUnmerged(bob), []);
    await follow(ada, 'ctx delete');
    assert.deepEqual(await listUnmerged(ada), []);
    assert.equal((await team.find(bob, SPIKE, 'list'))?.standing, 'past');
  });

  it('is reported to teammates after 14 days, if they have fetched since, and one of them can keep it', async () => {
    await onBranch(addSpike);
    skipDays(13);
    fetch(bob);
    assert.deepEqual(await listUnmerged(bob), []);
    skipDays(15);
    assert.deepEqual(await listUnmerged(bob), [], 'it may have been merged since the last fetch');
    fetch(bob);
    fetch(ada);
    assert.deepEqual([await listUnmerged(ada), await listUnmerged(bob)], [[SPIKE], [SPIKE]]);
    await follow(bob, 'ctx review confirm');
    skipDays(40);
    fetch(bob);
    fetch(ada);
    assert.deepEqual([await listUnmerged(ada), await listUnmerged(bob)], [[], []]);
    git(ada, 'merge', '-q', 'spike');
    assert.equal(await team.stateOf(ada, SPIKE), 'shared');
  });

  for (const [what, work] of [
    ['an edit', () => (edit(ada, 'DECISIONS.md', 'thirty', 'ninety'), output(ada, 'share', '--changed'))],
    ['a retirement', () => output(ada, 'review', 'retire', team.id)],
    ['a deletion', () => output(ada, 'delete', team.id, '--share', '--yes')],
  ] as const) {
    it(`reports ${what} from an abandoned branch, and can restore the merged text`, async () => {
      await onBranch(work);
      assert.equal(await team.stateOf(ada), 'behind');
      abandon();
      assert.deepEqual([await team.stateOf(ada), await team.stateOf(bob)], ['unmerged', 'behind']);
      await assertSameAdvice(/ctx withdraw \d+ --branch spike/);
      skipDays(15);
      fetch(bob);
      assert.equal(await team.stateOf(bob), 'unmerged');
      await follow(bob, 'ctx share --id');
      assert.deepEqual([await team.stateOf(ada), await team.stateOf(bob)], ['shared', 'shared']);
    });
  }

  it('is not reported while a stash or another worktree has it', async () => {
    await addSpike();
    git(ada, 'stash', '-q');
    assert.deepEqual(await listUnmerged(ada), []);
    const tree = projectAt(path.join(tempDir(), 'tree'));
    git(ada, 'worktree', 'add', '-q', tree.dir);
    git(tree, 'stash', 'pop', '-q');
    assert.deepEqual(await listUnmerged(ada), []);
    git(tree, 'checkout', '-q', '.');
    assert.deepEqual(await listUnmerged(ada), [SPIKE]);
  });

  it('is not reported if it was squashed and reformatted, even in a clone that has only fetched', async () => {
    await onBranch(async () => {
      await addSpike();
      edit(ada, 'DECISIONS.md', 'thirty', 'ninety');
      await output(ada, 'share', '--changed');
    });
    git(ada, 'merge', '-q', '--squash', 'spike');
    edit(ada, 'DECISIONS.md', 'Give up after', 'Give up\nafter');
    commit(ada);
    abandon();
    git(ada, 'push', '-q');
    skipDays(15);
    fetch(bob);
    assert.deepEqual([await listUnmerged(ada), await listUnmerged(bob)], [[], []]);
    assert.match(await output(bob, 'status'), /git pull/);
  });

  it('exempts entries without a file, entries from another repository, and shallow clones', async () => {
    await output(ada, 'share', 'decision', 'Sent by a script\n\n**Status**: Accepted');
    const stranger = await newProject(`web-${count}`);
    git(stranger, 'init', '-q');
    commit(stranger, 'Another repository');
    await connect(stranger, hub, ['--client', `eve@${count}`]);
    await output(stranger, 'add', 'decision', 'Seats need locks', '-m', 'Two buyers got one seat.', '--share');
    await onBranch(addSpike);
    const shallow = clone(team.remote, { words: ['--depth', '1'] });
    await connect(shallow, hub, ['--client', `ci@${count}`]);
    skipDays(15);
    for (const project of [ada, bob, shallow]) fetch(project);
    assert.deepEqual([await listUnmerged(ada), await listUnmerged(bob)], [[SPIKE], [SPIKE]]);
    assert.deepEqual(await listUnmerged(shallow), []);
  });

  it('reports a rule too', async () => {
    await onBranch(() => output(ada, 'add', 'rule', 'no-rest', 'No REST', '--globs', '*.js', '--share'));
    skipDays(15);
    fetch(bob);
    assert.deepEqual(await listUnmerged(bob), ['No REST']);
    await follow(bob, 'ctx delete');
    assert.deepEqual(await listUnmerged(bob), []);
  });
});
