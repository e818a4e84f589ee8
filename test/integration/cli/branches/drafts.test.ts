/** What is shared from a branch is a draft until it is merged, as a reader in another repository sees it. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { Outbox } from '../../../../core/client/outbox/outbox';
import { projectPaths } from '../../../../core/client/project/project-directory';
import { requireConnection, updateConnection } from '../../../../core/client/state/connection-file';
import { ensureHubFolder } from '../../../../core/client/state/hub-folder';
import { openFirstReachable } from '../../../../core/client/transport/address-failover';
import { withSession } from '../../../../core/client/transport/hub-session';
import { startAgent } from '../../../support/agent-client';
import { freePorts } from '../../../support/cluster-processes';
import { useDraftTeam } from '../../../support/draft-team';
import { clone, commit, edit, git } from '../../../support/git';
import { tempDir } from '../../../support/processes';
import { type CliProject, connect, logOf, projectAt } from '../../../support/projects';
import { secretSamples } from '../../../support/secret-samples';
import { json, output } from '../../../support/two-clones';

interface ReadEntry {
  readonly stage: string;
  readonly content: string;
  readonly counted?: { readonly content: string };
}

describe('drafts and proposals (needs Git)', () => {
  const fixture = useDraftTeam();

  const listLines = () => logOf(fixture.hub).filter(({ origin }) => origin === fixture.project);
  /** Returns the stage and the first sentence that counts, for each of the project's decisions. */
  const read = async (): Promise<string[]> => {
    const { entries } = await json<{ entries: ReadEntry[] }>(
      fixture.reader,
      'list',
      'decision',
      '--project',
      fixture.project,
    );
    return entries
      .map(({ stage, content, counted }) => `${stage}: ${(counted?.content ?? content).split('\n')[2] ?? ''}`)
      .sort();
  };
  const THIRTY = 'Give up after thirty seconds.';
  const TEN = 'Give up after ten seconds.';
  const push = (project: CliProject): void => {
    commit(project);
    git(project, 'push', '-q', 'origin', 'HEAD');
  };
  const squash = (project: CliProject, reword?: () => void): void => {
    git(project, 'fetch', '-q');
    git(project, 'merge', '-q', '--squash', 'origin/try');
    reword?.();
    push(project);
  };
  const addRival = (project: CliProject, id: string, ...flags: string[]): Promise<string> =>
    output(
      project,
      'add',
      'decision',
      'Short timeout',
      '-m',
      TEN,
      '--id',
      'short',
      '--replaces',
      id,
      '--share',
      ...flags,
    );
  const setUp = async () => {
    const team = await fixture.setUp();
    git(team.ada, 'switch', '-qc', 'try');
    return team;
  };

  it('replaces nothing until a clone finds it merged, which takes no command of its own', async () => {
    const { ada, bob, id } = await setUp();
    assert.match(await addRival(ada, id), /^Shared as #\d+ \(short\), as a draft until try is merged\.$/m);
    push(ada);
    assert.deepEqual(await read(), [`current: ${THIRTY}`, `draft: ${TEN}`]);
    assert.match(await output(ada, 'status'), /Your drafts[^]*Short timeout, on the branch try/);
    assert.doesNotMatch(await output(bob, 'status'), /timeout/);
    squash(bob, () => edit(bob, 'DECISIONS.md', 'after ten', 'after\nten'));
    await output(bob, 'search', 'timeout');
    assert.deepEqual(await read(), [`current: ${TEN}`, `obsolete: ${THIRTY}`]);
    const lineCount = listLines().length;
    git(ada, 'fetch', '-q');
    for (const project of [ada, bob]) await output(project, 'sync');
    assert.equal(listLines().length, lineCount);
    assert.match(await output(ada, 'status'), /: up to date\n/);
  });

  /** Bob has merged Ada's draft and made it count, and Ada has pulled that without a sync. */
  const setUpMerged = async () => {
    const { ada, bob, id } = await setUp();
    await addRival(ada, id);
    push(ada);
    squash(bob);
    await output(bob, 'sync');
    git(ada, 'switch', '-q', 'main');
    git(ada, 'pull', '-q');
    return { ada, bob };
  };

  it('can be replaced by its author, who has not synced since another clone made it count', async () => {
    const { ada, bob } = await setUpMerged();
    git(ada, 'switch', '-qC', 'try');
    await output(ada, 'add', 'decision', 'No timeout', '-m', 'Wait.', '--replaces', 'short', '--share');
    assert.deepEqual(await read(), [`current: ${TEN}`, 'draft: Wait.', `obsolete: ${THIRTY}`]);
    commit(ada);
    git(ada, 'push', '-qf', 'origin', 'try');
    squash(bob);
    await output(bob, 'sync');
    assert.deepEqual(await read(), ['current: Wait.', `obsolete: ${TEN}`, `obsolete: ${THIRTY}`]);
  });

  it('can be edited by that author, but no longer withdrawn from a branch', async () => {
    const { ada } = await setUpMerged();
    git(ada, 'switch', '-qC', 'try');
    await ada.ctx(['delete', 'short', '--share']);
    assert.deepEqual(await read(), [`current: ${TEN}`, `obsolete: ${THIRTY}`]);
    const { ada: editor } = await setUpMerged();
    edit(editor, 'DECISIONS.md', TEN, 'Give up at once.');
    await output(editor, 'share', '--id', 'short');
    assert.deepEqual(await read(), ['current: Give up at once.', `obsolete: ${THIRTY}`]);
  });

  it('keeps the counted text while an edit is a draft, which never blocks the default branch', async () => {
    const { ada, bob, id } = await setUp();
    edit(ada, 'DECISIONS.md', 'thirty', 'ten');
    await output(ada, 'share', '--changed');
    push(ada);
    assert.deepEqual(await read(), [`current: ${THIRTY}`]);
    assert.match(await output(bob, 'share', '--changed'), /^No changes to share/);
    assert.match(await output(bob, 'show', id), /draft edit/i);
    await output(bob, 'review', 'confirm', id);
    edit(bob, 'DECISIONS.md', 'thirty', 'forty');
    await output(bob, 'share', '--changed');
    assert.deepEqual(await read(), ['current: Give up after forty seconds.']);
  });

  for (const command of ['--changed', '--merged']) {
    it(`leaves the team a current decision if a reviewer rewords it, until "share ${command}" sends that`, async () => {
      const { ada, bob, id } = await setUp();
      await addRival(ada, id);
      push(ada);
      squash(bob, () => edit(bob, 'DECISIONS.md', 'ten', 'twelve'));
      await output(bob, 'sync');
      assert.deepEqual(await read(), [`current: ${THIRTY}`, `draft: ${TEN}`]);
      git(ada, 'fetch', '-q');
      assert.match(await output(ada, 'status'), /Merged with other wording.*ctx share --changed\n.*Short timeout/);
      await output(bob, 'share', command);
      assert.deepEqual(await read(), ['current: Give up after twelve seconds.', `obsolete: ${THIRTY}`]);
    });
  }

  it('is not taken for merged by a clone that has not fetched the text that it reverts or deletes', async () => {
    const { ada, bob, id } = await setUp();
    git(ada, 'switch', '-q', 'main');
    edit(ada, 'DECISIONS.md', 'thirty', 'ten');
    await output(ada, 'add', 'decision', 'Retries', '-m', 'Retry twice.', '--id', 'retries');
    await output(ada, 'share', '--type', 'decision');
    push(ada);
    git(ada, 'switch', '-qC', 'try');
    edit(ada, 'DECISIONS.md', 'ten', 'thirty');
    await output(ada, 'share', '--id', id);
    assert.match(await output(ada, 'delete', 'retries', '--share'), /as a draft until try is merged/);
    push(ada);
    await output(bob, 'sync');
    assert.deepEqual(await read(), [`current: ${TEN}`, 'current: Retry twice.']);
    git(bob, 'pull', '-q');
    squash(bob);
    await output(bob, 'sync');
    assert.deepEqual(await read(), [`current: ${THIRTY}`, 'obsolete: Retry twice.']);
  });

  it('counts after its merge, although an earlier draft was merged while it was open', async () => {
    const { ada, bob } = await setUp();
    const draftEdit = async (from: string, to: string): Promise<void> => {
      edit(ada, 'DECISIONS.md', from, to);
      await output(ada, 'share', '--changed');
      push(ada);
    };
    await draftEdit('thirty', 'ten');
    git(bob, 'pull', '-q', 'origin', 'try');
    git(bob, 'push', '-q');
    await draftEdit('ten', 'two');
    await output(bob, 'sync');
    assert.deepEqual(await read(), [`current: ${TEN}`]);
    squash(bob);
    await output(bob, 'sync');
    assert.deepEqual(await read(), ['current: Give up after two seconds.']);
  });

  it("neither makes a colleague's deletion count, nor blocks the default branch's", async () => {
    const { ada, bob, id } = await setUp();
    await addRival(ada, id);
    git(bob, 'switch', '-qc', 'tidy');
    assert.match(await output(bob, 'delete', id, '--yes', '--share'), /as a draft until tidy is merged/);
    assert.deepEqual(await read(), [`current: ${THIRTY}`, `draft: ${TEN}`]);
    await output(ada, 'share', '--id', id, '--replace');
    git(bob, 'switch', '-q', 'main');
    push(bob);
    await output(bob, 'share', '--merged');
    assert.deepEqual(await read(), [`draft: ${TEN}`, `obsolete: ${THIRTY}`]);
  });

  it('does not block a revert on the default branch', async () => {
    const { ada, bob } = await setUp();
    edit(bob, 'DECISIONS.md', 'thirty', 'ten');
    await output(bob, 'share', '--changed');
    push(bob);
    git(ada, 'pull', '-q', 'origin', 'main');
    edit(ada, 'DECISIONS.md', 'ten', 'two');
    await output(ada, 'share', '--changed');
    git(bob, 'revert', '--no-edit', 'HEAD');
    git(bob, 'push', '-q');
    await output(bob, 'share', '--merged');
    assert.deepEqual(await read(), [`current: ${THIRTY}`]);
  });

  it('counts for a colleague who shares the merged entry, and if its author has allowed a secret', async () => {
    const { ada, bob } = await setUp();
    await output(ada, 'add', 'decision', 'Retries', '-m', 'Retry twice.', '--id', 'retries', '--share');
    const example = `Keys look like ${secretSamples(1)[0]?.text ?? ''}`;
    await output(ada, 'add', 'decision', 'Keys', '-m', example, '--id', 'keys');
    await output(ada, 'share', '--id', 'keys', '--allow-secret');
    push(ada);
    squash(bob);
    assert.doesNotMatch(await output(bob, 'share', '--id', 'retries'), /draft/);
    assert.match(await output(bob, 'share', '--changed'), /no longer a draft: Keys/);
    assert.doesNotMatch((await read()).join(), /draft:/);
  });

  it('keeps the current decision if the one that is accepted again was never shared', async () => {
    const { bob } = await setUp();
    await output(bob, 'add', 'decision', 'Long timeout', '-m', 'Wait.', '--id', 'long');
    await addRival(bob, 'long');
    assert.match(await output(bob, 'accept', 'long'), /Readers still see "Short timeout" as current/);
    assert.deepEqual(await read(), [`current: ${TEN}`, `current: ${THIRTY}`]);
  });

  it('can be retracted by its author after a colleague has made it count', async () => {
    const { ada, bob, id } = await setUp();
    await addRival(ada, id);
    push(ada);
    squash(bob);
    await output(bob, 'sync');
    await output(ada, 'retract', 'short');
    assert.ok(listLines().every(({ content }) => !content.includes(TEN)));
    assert.deepEqual(await read(), [`current: ${THIRTY}`]);
  });

  it('is never promoted after it was retracted, nor by a clone of a working copy', async () => {
    const { ada, bob, id } = await setUp();
    await addRival(ada, id);
    push(ada);
    git(ada, 'branch', '-qf', 'main', 'try');
    const copy = clone(ada, { words: ['--branch', 'main'] });
    await connect(copy, fixture.hub, ['--client', `copy@${fixture.project}`, '--project', fixture.project]);
    await output(copy, 'sync');
    assert.deepEqual(await read(), [`current: ${THIRTY}`, `draft: ${TEN}`]);
    await output(ada, 'retract', 'short');
    squash(bob);
    await output(bob, 'sync');
    assert.ok(listLines().every(({ content }) => !content.includes(TEN)));
    assert.deepEqual(await read(), [`current: ${THIRTY}`]);
  });

  it('comes from a detached worktree and from an agent, but not from learnings or an ignored folder', async () => {
    const { ada, id } = await setUp();
    const task = projectAt(path.join(tempDir(), 'task'), ada.env['HOME']);
    git(ada, 'worktree', 'add', '-q', '--detach', task.dir);
    const agent = await startAgent(task);
    try {
      const entry = { type: 'decision', title: 'Short timeout', body: TEN, replaces: [id], share: true };
      assert.match(await agent.call('add_team_entry', entry), /It is a draft until it is merged/);
    } finally {
      await agent.close();
    }
    assert.deepEqual(await read(), [`current: ${THIRTY}`, `draft: ${TEN}`]);
    assert.doesNotMatch(await output(ada, 'add', 'learning', 'Banks are slow', '-m', 'They are.', '--share'), /draft/);
    git(ada, 'rm', '-rq', '--cached', '.context');
    git(ada, 'config', 'core.excludesFile', ada.file('ignore'));
    fs.writeFileSync(ada.file('ignore'), '.context\n');
    assert.doesNotMatch(await output(ada, 'add', 'convention', 'Use tabs', '--share'), /draft/);
  });

  it('counts at once with "ctx accept", together with its retirement and without a private edit', async () => {
    const { ada, bob, id } = await setUp();
    await addRival(ada, id);
    edit(ada, 'DECISIONS.md', 'ten seconds.', 'ten seconds. The bank is rude.');
    const agent = await startAgent(bob);
    await agent.refusal('update_team_entry', { id: 'short', holds: true }).finally(agent.close);
    assert.match(
      await output(ada, 'accept', 'short'),
      /^No longer a draft: Short timeout.*\nRetired: Payment timeout/m,
    );
    assert.deepEqual(await read(), [`current: ${TEN}`, `obsolete: ${THIRTY}`]);
    const history = await output(fixture.reader, 'history', `${fixture.project}/short`);
    assert.match(history, /ada accepted/);
    assert.doesNotMatch(history, /merged/);
  });

  it('leaves no note on the entry that it would have replaced, once it is withdrawn', async () => {
    const { ada, id } = await setUp();
    await addRival(ada, id);
    commit(ada);
    git(ada, 'switch', '-q', 'main');
    git(ada, 'branch', '-qD', 'try');
    await output(ada, 'delete', 'short', '--share', '--yes');
    assert.doesNotMatch(await output(fixture.reader, 'show', `${fixture.project}/${id}`), /draft/i);
  });

  for (const retraction of ['before', 'after'])
    it(`replaces an entry whose first versions were retracted ${retraction} the reader got them`, async () => {
      const { ada, bob, id } = await setUp();
      git(ada, 'switch', '-q', 'main');
      for (const [project, from, to] of [
        [ada, 'thirty', 'forty'],
        [bob, 'forty', 'fifty'],
      ] as const) {
        git(project, 'pull', '-q');
        await output(project, 'sync');
        edit(project, 'DECISIONS.md', from, to);
        await output(project, 'share', '--changed');
        push(project);
      }
      if (retraction === 'after') await read();
      await output(ada, 'retract', id);
      // The private edit holds back the retirement, so readers have only the replacement's word for it.
      edit(bob, 'DECISIONS.md', 'fifty', 'sixty');
      await addRival(bob, id);
      assert.deepEqual(await read(), [`current: ${TEN}`, 'obsolete: Give up after fifty seconds.']);
      assert.match(await output(fixture.reader, 'history', `${fixture.project}/short`), /Replaces.*Payment timeout/is);
    });

  /** Ada has a draft on the branch `try`, and Bob then shares his own from the branch `other`. */
  const setUpRivals = async (kind: 'edit' | 'replacement', hasSynced: boolean) => {
    const { ada, bob, id } = await setUp();
    await output(bob, 'sync');
    if (kind === 'edit') {
      edit(ada, 'DECISIONS.md', 'thirty', 'ten');
      await output(ada, 'share', '--changed');
    } else await addRival(ada, id);
    push(ada);
    if (hasSynced) await output(bob, 'sync');
    git(bob, 'switch', '-qc', 'other');
    if (kind === 'edit') edit(bob, 'DECISIONS.md', THIRTY, 'Wait.');
    const command = ['add', 'decision', 'No timeout', '-m', 'Wait.', '--replaces', id, '--share'];
    assert.match(await output(bob, ...(kind === 'edit' ? ['share', '--id', id] : command)), /until other is merged/);
    push(bob);
    git(bob, 'switch', '-q', 'main');
    return { ada, bob, id };
  };

  for (const [kind, hasSynced, branch, expected] of [
    ['edit', true, 'try', [`current: ${TEN}`]],
    ['edit', false, 'other', ['current: Wait.']],
    ['replacement', false, 'try', [`current: ${TEN}`, 'draft: Wait.', `obsolete: ${THIRTY}`]],
    ['replacement', true, 'other', ['current: Wait.', `draft: ${TEN}`, `obsolete: ${THIRTY}`]],
  ] as const)
    it(`doesn't block another branch's ${kind}, and the one from "${branch}" counts once it is merged`, async () => {
      const { bob } = await setUpRivals(kind, hasSynced);
      assert.deepEqual((await read()).slice(0, 1), [`current: ${THIRTY}`]);
      git(bob, 'fetch', '-q');
      git(bob, 'merge', '-q', '--squash', `origin/${branch}`);
      push(bob);
      await output(bob, 'sync');
      assert.deepEqual(await read(), expected);
      assert.match(await output(bob, 'share', '--changed'), /^No changes to share/);
    });

  it("remains its author's to edit and accept after another branch has shared one", async () => {
    const { ada, bob, id } = await setUpRivals('edit', true);
    edit(ada, 'DECISIONS.md', 'ten', 'two');
    await output(ada, 'share', '--changed');
    git(bob, 'switch', '-q', 'other');
    assert.match(await output(bob, 'status'), /Your drafts[^]*Payment timeout, on the branch other/);
    assert.match(
      await output(fixture.reader, 'history', `${fixture.project}/${id}`),
      /- Give up after ten[^]*\+ Give up after two/,
    );
    await output(bob, 'accept', id);
    assert.deepEqual(await read(), ['current: Wait.']);
  });

  it("doesn't let an edit of retracted text through", async () => {
    const { ada, bob, id } = await setUp();
    await output(bob, 'sync');
    git(bob, 'switch', '-qc', 'other');
    edit(bob, 'DECISIONS.md', THIRTY, 'Wait.');
    await output(bob, 'share', '--changed');
    await output(ada, 'retract', id);
    await output(ada, 'sync');
    assert.match(await output(ada, 'show', id), /^Wait\.$/m);
    edit(ada, 'DECISIONS.md', THIRTY, `${THIRTY} Then retry.`);
    for (const branch of ['try', 'main']) {
      git(ada, 'switch', '-q', branch);
      await ada.ctx(['share', '--changed']);
      assert.deepEqual(await read(), ['draft: Wait.'], branch);
      assert.ok(listLines().every(({ content }) => !content.includes(THIRTY)));
    }
  });

  it("isn't overwritten by an outdated edit if the entry has never counted", async () => {
    const { ada, bob } = await setUp();
    await output(ada, 'add', 'decision', 'Retries', '-m', 'Retry twice.', '--id', 'retries', '--share');
    push(ada);
    git(bob, 'fetch', '-q');
    git(bob, 'switch', '-q', 'try');
    await output(bob, 'sync');
    edit(ada, 'DECISIONS.md', 'twice', 'once');
    await output(ada, 'share', '--changed');
    edit(bob, 'DECISIONS.md', 'twice', 'forever');
    assert.equal((await bob.ctx(['share', '--id', 'retries'])).code, 65);
    await bob.ctx(['sync']);
    assert.equal((await bob.ctx(['share', '--id', 'retries'])).code, 65);
    assert.deepEqual(await read(), [`current: ${THIRTY}`, 'draft: Retry once.']);
  });

  it('is rejected along with the queued first version that it edits', async () => {
    const { ada, bob } = await setUp();
    const paths = projectPaths(bob.dir);
    const [port] = await freePorts(1);
    await updateConnection(paths, bob.env, await requireConnection(paths, bob.env), { hub_addr: `127.0.0.1:${port}` });
    await bob.ctx(['add', 'decision', 'Retries', '-m', 'Retry twice.', '--id', 'retries', '--share']);
    git(bob, 'switch', '-qc', 'other');
    edit(bob, 'DECISIONS.md', 'twice', 'forever');
    assert.equal((await bob.ctx(['share', '--id', 'retries'])).code, 75);
    await output(ada, 'add', 'decision', 'Retries', '-m', 'Retry once.', '--id', 'retries', '--share');
    await updateConnection(paths, bob.env, await requireConnection(paths, bob.env), { hub_addr: fixture.hub.address });
    assert.match((await bob.ctx(['share'])).stderr, /id_conflict/);
    assert.deepEqual(await read(), [`current: ${THIRTY}`, 'draft: Retry once.']);
  });

  for (const isResponseLost of [false, true])
    it(`doesn't take the place of queued text that counts${isResponseLost ? ', even after a lost response' : ''}`, async () => {
      const { bob, id } = await setUp();
      await output(bob, 'sync');
      const paths = projectPaths(bob.dir);
      const connection = await requireConnection(paths, bob.env);
      const [port] = await freePorts(1);
      await updateConnection(paths, bob.env, connection, { hub_addr: `127.0.0.1:${port}` });
      const queue = async (from: string, to: string): Promise<void> => {
        edit(bob, 'DECISIONS.md', from, to);
        assert.equal((await bob.ctx(['share', '--id', id])).code, 75);
      };
      await queue('thirty', 'twenty');
      if (isResponseLost) {
        const entries = await new Outbox(ensureHubFolder(paths, bob.env)).listPending();
        await withSession(openFirstReachable([fixture.hub.address], connection, 10_000), (session) =>
          session.publish(entries),
        );
      }
      await queue('twenty', 'ten');
      push(bob);
      git(bob, 'switch', '-qc', 'try');
      await queue('ten', 'five');
      await queue('five', 'two');
      await updateConnection(paths, bob.env, await requireConnection(paths, bob.env), {
        hub_addr: fixture.hub.address,
      });
      await output(bob, 'sync');
      assert.deepEqual(await read(), [`current: ${TEN}`]);
      assert.deepEqual(
        listLines().map(({ content }) => /after (\w+)/.exec(content)?.[1]),
        ['thirty', ...(isResponseLost ? ['twenty'] : []), 'ten', 'two'],
      );
    });

  it('accepts a proposal and reverses that twice, with one current decision at each step', async () => {
    const { ada, id } = await setUp();
    git(ada, 'switch', '-q', 'main');
    await addRival(ada, id, '--status', 'Proposed');
    assert.doesNotMatch(ada.read('DECISIONS.md'), /Superseded/);
    assert.deepEqual(await read(), [`current: ${THIRTY}`, `proposed: ${TEN}`]);
    for (const [reference, was] of [
      ['short', 'proposed'],
      [id, 'obsolete'],
      ['short', 'obsolete'],
      ['short', 'current'],
    ] as const) {
      assert.equal((await json<{ was: string }>(ada, 'accept', reference)).was, was);
      const [winner, loser] = reference === 'short' ? [TEN, THIRTY] : [THIRTY, TEN];
      assert.deepEqual(await read(), [`current: ${winner}`, `obsolete: ${loser}`]);
    }
    push(ada);
    git(ada, 'switch', '-qC', 'try');
    assert.match(await output(ada, 'accept', id), /^Restored: Payment timeout.*as a draft until try is merged/m);
    assert.deepEqual(await read(), [`current: ${TEN}`, `obsolete: ${THIRTY}`]);
  });
});
