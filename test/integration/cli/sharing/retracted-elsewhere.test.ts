/**
 * Retracted text doesn't return to the hub through a teammate who hasn't received the retraction. More Git histories are
 * in `test/integration/modules/client/share-states/histories.test.ts`.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { applyRetraction } from '../../../../core/client/outbox/apply-retraction';
import { Outbox } from '../../../../core/client/outbox/outbox';
import { sendOutbox } from '../../../../core/client/outbox/send-outbox';
import { projectPaths } from '../../../../core/client/project/project-directory';
import { ensureHubFolder } from '../../../../core/client/state/hub-folder';
import { filesWith } from '../../../support/files-with';
import { clone, commit, edit, git } from '../../../support/git';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { ctx, hasGit, removeTempDirs, tempDir } from '../../../support/processes';
import { type CliProject, connect, logOf, projectAt } from '../../../support/projects';
import { createTwoClones, json, type ListedEntry, output } from '../../../support/two-clones';

describe('an entry that was retracted on another machine (needs Git)', () => {
  let hub: HubProcess;
  let count = 0;
  const setUp = async () => {
    const team = await createTwoClones(hub, `shop${++count}`);
    await output(team.bob, 'sync');
    return team;
  };
  /** Ada gets Bob's retracted edit only through Git. If he shares two, he commits only the second. */
  const pullRetractedEdit = async (editCount = 1) => {
    const { ada, bob, id } = await setUp();
    if (editCount > 1) {
      edit(bob, 'DECISIONS.md', 'after', 'following');
      await output(bob, 'share', '--changed');
    }
    edit(bob, 'DECISIONS.md', 'thirty seconds.', 'thirty seconds. The code is 1234.');
    await output(bob, 'share', '--changed');
    commit(bob);
    git(bob, 'push', '-q');
    await output(bob, 'retract', id);
    git(ada, 'pull', '-q');
    return { ada, id };
  };
  const readTexts = (): string =>
    logOf(hub)
      .flatMap(({ origin, content }) => (origin === `shop${count}` ? content : []))
      .join('\n');
  const whileOffline = async (task: () => Promise<unknown>): Promise<void> => {
    await hub.stop();
    await task();
    hub = await startHub({ dataDir: hub.dataDir, args: ['--port', String(hub.port)] });
  };
  const runWithClock = (project: CliProject, offsetHours: number, ...args: string[]) => {
    const preload = `${tempDir()}/clock.cjs`;
    const now = `RealDate.now() + ${offsetHours * 3_600_000}`;
    fs.writeFileSync(
      preload,
      `const RealDate = Date;
      globalThis.Date = class extends RealDate {
        constructor(...args) { super(...(args.length === 0 ? [${now}] : args)); }
        static now() { return ${now}; }
      };`,
    );
    return ctx(args, {
      cwd: project.dir,
      env: { ...project.env, NODE_OPTIONS: `--require ${JSON.stringify(preload)}` },
    });
  };

  before(async function () {
    if (!hasGit) this.skip();
    hub = await startHub();
  });
  after(async () => {
    await (hub as HubProcess | undefined)?.stop();
    removeTempDirs();
  });

  it("doesn't return in a correction that Git has merged it into", async () => {
    const { ada, bob, id } = await setUp();
    const addCode = () => edit(bob, 'DECISIONS.md', 'thirty seconds.', 'thirty seconds.\n\nThe code is 1234.');
    addCode();
    await output(bob, 'share', '--changed');
    commit(bob);
    await output(bob, 'retract', id);
    await output(ada, 'sync');
    edit(ada, 'DECISIONS.md', 'after', 'following');
    await output(ada, 'share', '--id', id, '--replace');
    commit(ada);
    git(ada, 'push', '-q');

    git(bob, 'fetch', '-q');
    git(bob, 'merge', '-q', '-s', 'ours', '--no-commit', '@{upstream}');
    git(bob, 'checkout', '@{upstream}', '--', '.');
    addCode();
    commit(bob);
    await output(bob, 'sync');
    assert.doesNotMatch(await output(bob, 'status'), /share --changed/);
    await output(bob, 'share', '--changed');
    assert.doesNotMatch(readTexts(), /1234/);

    edit(bob, 'DECISIONS.md', 'The code is 1234.', 'Ask for the code.');
    await output(bob, 'share', '--changed');
    assert.match(readTexts(), /Ask for the code/);
  });

  it('lets an edit of its correction repeat its status, and a line that readers still have', async () => {
    const { bob, id } = await setUp();
    const status = '\n\n**Status**: Proposed';
    edit(bob, 'DECISIONS.md', 'thirty seconds.', `thirty seconds.\n\nThe code is 1234.${status}`);
    await output(bob, 'share', '--changed');
    commit(bob);
    await output(bob, 'retract', id);
    edit(bob, 'DECISIONS.md', `The code is 1234.${status}`, 'Ask for the code.');
    await output(bob, 'share', '--id', id, '--replace');
    commit(bob);

    edit(bob, 'DECISIONS.md', 'Ask for the code.', `Ask for the code.${status}`);
    await output(bob, 'share', '--changed');
    assert.match(readTexts(), /thirty seconds\.\n\nAsk for the code\.\n\n\*\*Status\*\*: Proposed/);
  });

  it("isn't taken for a reviewer's wording of a correction that is still on its branch", async () => {
    const { ada, bob, id } = await setUp();
    await output(ada, 'retract', id);
    git(bob, 'switch', '-q', '-c', 'fix');
    edit(bob, 'DECISIONS.md', 'thirty seconds', 'a while');
    commit(bob);
    await output(bob, 'sync');
    await output(bob, 'share', '--id', id, '--replace');
    await output(bob, 'sync');
    const { drafts } = await json<{ drafts: { reworded: boolean }[] }>(bob, 'status');
    assert.deepEqual(
      drafts.map(({ reworded }) => reworded),
      [false],
    );
  });

  it('is shared again from another folder only with --replace, as the error and the status say', async () => {
    const { ada, bob, id } = await setUp();
    await output(ada, 'retract', id);
    edit(bob, 'DECISIONS.md', 'Give up', 'Stop');
    for (let attempt = 0; attempt < 2; attempt++) {
      const { code, stderr } = await bob.ctx(['share', '--id', id]);
      assert.equal(code, 65);
      assert.match(stderr, new RegExp(`retracted.*ctx share --id ${id} --replace`, 's'));
    }
    assert.doesNotMatch(readTexts(), /thirty/);
    assert.deepEqual(filesWith(bob.file('hub/.'), 'Stop after thirty'), []);
    assert.match(await output(bob, 'status'), new RegExp(`Retracted.*ctx share --id ${id} --replace`));
    await output(bob, 'share', '--id', id, '--replace');
    assert.match(readTexts(), /Stop after thirty/);
  });

  it('is not named by its title, which may be the secret, in a message about the retraction', async () => {
    const { ada, bob, id } = await setUp();
    const messages = [await output(ada, 'retract', id)];
    await output(bob, 'sync');
    edit(bob, 'DECISIONS.md', 'Give up', 'Stop');
    messages.push((await bob.ctx(['share', '--id', id])).stderr);
    messages.push((await bob.ctx(['retire', id, 'Too slow'])).stderr);

    for (const message of messages) {
      assert.match(message, /retracted/i);
      assert.doesNotMatch(message, /Payment timeout|r1-/);
    }
  });

  it('is shared again by its author only once the author knows that it was redacted, even with a slow clock', async () => {
    const { ada, id } = await setUp();
    await output(ada, 'hub', 'redact', `shop${count}/${id}`, '--data-dir', hub.dataDir);
    edit(ada, 'DECISIONS.md', 'Give up', 'Stop');
    assert.equal((await ada.ctx(['share', '--id', id])).code, 65);
    assert.doesNotMatch(readTexts(), /thirty/);
    const { code, stderr } = await runWithClock(ada, -2, 'share', '--id', id);
    assert.equal(code, 0, stderr);
    assert.match(readTexts(), /Stop after thirty/);
  });

  for (const promoter of ['ada', 'bob'] as const)
    it(`needs --replace only from the teammate of a draft's author, if ${promoter} made the draft count`, async () => {
      const team = await setUp();
      const { ada, bob, id } = team;
      git(ada, 'switch', '-q', '-c', 'idea');
      edit(ada, 'DECISIONS.md', 'thirty seconds.', 'thirty seconds. The code is 1234.');
      await output(ada, 'share', '--changed');
      commit(ada);
      git(ada, 'push', '-q', 'origin', 'HEAD:main');
      git(ada, 'switch', '-q', 'main');
      for (const user of [ada, bob]) git(user, 'pull', '-q');
      assert.match(await output(team[promoter], 'sync'), /no longer a draft/);
      await output(ada, 'hub', 'redact', `shop${count}/${id}`, '--data-dir', hub.dataDir);
      for (const user of [ada, bob]) await output(user, 'sync');

      edit(bob, 'DECISIONS.md', 'Give up', 'Stop');
      assert.match((await bob.ctx(['share', '--id', id])).stderr, /was retracted.*--replace/);
      edit(ada, 'DECISIONS.md', '1234', 'in the vault');
      await output(ada, 'share', '--id', id);
      assert.doesNotMatch(readTexts(), /1234/);
    });

  it('is not shared again from a worktree that was created afterward', async () => {
    const { ada, id } = await setUp();
    await output(ada, 'retract', id);
    const task = projectAt(`${tempDir()}/task`, ada.env['HOME']);
    git(ada, 'worktree', 'add', '-q', '-b', 'task', task.dir);
    edit(task, 'DECISIONS.md', 'Give up', 'Stop');
    assert.match((await task.ctx(['share', '--id', id])).stderr, /was retracted.*--replace/);
    assert.doesNotMatch(readTexts(), /thirty/);
  });

  for (const order of ['before', 'after'] as const) {
    it(`rejects an edit that was queued ${order} the retraction, even with a fast clock, and tells its author`, async () => {
      const { ada, bob, id } = await setUp();
      if (order === 'after') await output(ada, 'retract', id);
      edit(bob, 'DECISIONS.md', 'Give up', 'Stop');
      await whileOffline(async () => {
        assert.equal((await runWithClock(bob, order === 'after' ? 2 : 0, 'share', '--changed')).code, 75);
      });
      if (order === 'before') await output(ada, 'retract', id);
      // This receives the retraction before anything is sent.
      const told = (await output(bob, 'status')) + (await bob.ctx(['sync'])).stderr;
      assert.match(told, /was retracted.* wasn't shared/);
      assert.doesNotMatch(readTexts(), /thirty/);
      assert.deepEqual(filesWith(bob.file('hub/.'), 'Stop after thirty'), []);
    });
  }

  it('does not send an edit that was dropped while the outbox was being sent', async () => {
    const { ada, bob, id } = await setUp();
    edit(bob, 'DECISIONS.md', 'Give up', 'Stop');
    await whileOffline(() => bob.ctx(['share', '--changed']));
    await output(ada, 'retract', id);
    const folder = ensureHubFolder(projectPaths(bob.dir), bob.env);
    // A sync sends and receives at the same time.
    class OvertakenOutbox extends Outbox {
      override async listPending() {
        const entries = await super.listPending();
        await applyRetraction(new Outbox(folder), [id]);
        return entries;
      }
    }
    await sendOutbox(new OvertakenOutbox(folder), { signal: new AbortController().signal, onBatch: () => undefined });
    assert.doesNotMatch(readTexts(), /thirty/);
  });

  for (const [editCount, name] of [
    [1, 'a retracted version'],
    [2, 'the second of two retracted versions'],
  ] as const) {
    it(`rejects an edit of ${name} that arrived only through Git, before a sync`, async () => {
      const { ada, id } = await pullRetractedEdit(editCount);
      edit(ada, 'DECISIONS.md', 'Give up', 'Stop');
      const { stdout, stderr } = await ada.ctx(['share', '--changed']);
      assert.match(stdout + stderr, /retracted/i);
      assert.doesNotMatch(readTexts(), /1234/);
      edit(ada, 'DECISIONS.md', ' The code is 1234.', '');
      await output(ada, 'share', '--id', id, '--replace');
      assert.match(readTexts(), /Stop \w+ thirty/);
    });

    it(`does not take a return to ${name} for an edit of its correction`, async () => {
      const { ada, id } = await pullRetractedEdit(editCount);
      await output(ada, 'sync');
      edit(ada, 'DECISIONS.md', ' The code is 1234.', ' Ask for the code.');
      await output(ada, 'share', '--id', id, '--replace');
      commit(ada);
      git(ada, 'revert', '--no-edit', 'HEAD');
      await output(ada, 'share', '--changed');
      assert.match((await ada.ctx(['share', '--id', id, '--replace'])).stderr, /This text was retracted/);
      assert.doesNotMatch(readTexts(), /1234/);
    });
  }

  it('is reported as back in the file after a revert, in every clone', async () => {
    const { ada, bob, remote, id } = await setUp();
    await output(ada, 'retract', id);
    edit(ada, 'DECISIONS.md', 'thirty seconds', 'a while');
    await output(ada, 'share', '--id', id);
    commit(ada);
    git(ada, 'push', '-q');
    const assertBack = async (project: CliProject): Promise<void> => {
      await output(project, 'sync');
      const status = await output(project, 'status');
      assert.match(status, /: connected\n[^]*Retracted text is back in your files, and in Git[^]*Payment timeout/);
      assert.doesNotMatch(status, /once it is merged|git pull|ctx share --changed/);
      assert.match(await output(project, 'show', id), /Retracted text is back in this file/);
      const [entry] = (await json<{ states: ListedEntry[] }>(project, 'status')).states;
      assert.deepEqual([entry?.share_state, entry?.newer_version?.reverted_to], ['behind', 'retracted']);
    };
    git(ada, 'revert', '--no-edit', 'HEAD');
    await assertBack(ada);
    git(ada, 'push', '-q');
    await assertBack(ada);
    assert.match(await output(ada, 'agent'), /Retracted text is back in this file/);
    git(bob, 'fetch', '-q');
    await assertBack(bob);
    git(bob, 'pull', '-q');
    await assertBack(bob);
    // This clone has never received the retracted version.
    const cy = clone(remote);
    await connect(cy, hub, ['--client', `cy@shop${count}`]);
    await assertBack(cy);
    await output(cy, 'share', '--changed');
    assert.doesNotMatch(readTexts(), /thirty/);

    git(ada, 'revert', '--no-edit', 'HEAD');
    assert.match(await output(ada, 'status'), /: up to date$/m);
  });

  it('is not shared by a later clone after a revert, and neither is an edit of it, unless that is deliberate', async () => {
    const { ada, remote, id } = await setUp();
    await output(ada, 'retract', id);
    edit(ada, 'DECISIONS.md', 'thirty seconds', 'a while');
    await output(ada, 'share', '--id', id);
    commit(ada);
    git(ada, 'revert', '--no-edit', 'HEAD');
    git(ada, 'push', '-q');
    const user = clone(remote);
    await connect(user, hub, ['--client', `cy@shop${count}`]);
    await output(user, 'sync');
    const assertKeptBack = async (args: readonly string[], message: RegExp): Promise<void> => {
      const { stdout, stderr } = await user.ctx([...args]);
      assert.doesNotMatch(readTexts(), /thirty/, args.join(' '));
      assert.match(stdout + stderr, message);
      assert.doesNotMatch(stdout + stderr, /Merge or rebase/);
    };

    await assertKeptBack(['share', '--merged'], /Retracted text is back/);
    await assertKeptBack(['share', '--id', id], /This text was retracted/);
    await assertKeptBack(['share', '--id', id, '--replace'], /This text was retracted/);
    await assertKeptBack(['review', 'confirm', id], /was retracted, so this change wasn't shared/);

    edit(user, 'DECISIONS.md', 'Give up', 'Stop');
    await assertKeptBack(['status'], /^Retracted.* --replace\n.*Payment timeout/m);
    await assertKeptBack(['share', '--changed'], /^Retracted/m);
    commit(user);
    await assertKeptBack(['share', '--merged'], /^Retracted/m);
    await assertKeptBack(['share', '--id', id], /was retracted.*--replace/s);

    edit(user, 'DECISIONS.md', 'thirty seconds', 'a minute');
    await output(user, 'share', '--id', id, '--replace');
    commit(user);
    edit(user, 'DECISIONS.md', 'a minute', 'two minutes');
    await output(user, 'share', '--changed');
    assert.match(readTexts(), /two minutes/);
  });

  for (const name of ['the author', 'a later clone'] as const)
    it(`is retired by ${name} without an edit of the retracted text that was committed before its deletion`, async () => {
      const { ada, remote, id } = await setUp();
      await output(ada, 'retract', id);
      edit(ada, 'DECISIONS.md', 'thirty seconds', 'a while');
      await output(ada, 'share', '--id', id);
      commit(ada);
      git(ada, 'revert', '--no-edit', 'HEAD');
      edit(ada, 'DECISIONS.md', 'Give up', 'Stop');
      commit(ada);
      await output(ada, 'delete', id, '--yes');
      commit(ada);
      git(ada, 'push', '-q');
      const user = name === 'the author' ? ada : clone(remote);
      if (user !== ada) await connect(user, hub, ['--client', `cy@shop${count}`]);
      await output(user, 'share', '--merged');
      assert.doesNotMatch(readTexts(), /thirty/);
      assert.match(readTexts(), /a while\.\n\n\S+ Retired, because/);
    });

  it("keeps back its author's edit of the retracted text after a teammate has shared the earlier text again", async () => {
    const { ada, bob, id } = await setUp();
    edit(bob, 'DECISIONS.md', 'thirty seconds.', 'thirty seconds. The code is 1234.');
    await output(bob, 'share', '--changed');
    commit(bob);
    await output(ada, 'sync');
    await output(bob, 'retract', id);
    edit(bob, 'DECISIONS.md', 'Give up', 'Stop');
    await output(ada, 'sync');
    const sharedCount = logOf(hub).length;
    await output(ada, 'share', '--id', id, '--replace');
    assert.equal(logOf(hub).length, sharedCount + 1);

    await output(bob, 'sync');
    assert.match(await output(bob, 'status'), /^Retracted.* --replace\n.*Payment timeout/m);
    await bob.ctx(['share', '--changed']);
    assert.doesNotMatch(readTexts(), /The code is/);
    edit(bob, 'DECISIONS.md', ' The code is 1234.', '');
    await output(bob, 'share', '--id', id, '--replace');
    assert.match(readTexts(), /Stop after thirty/);
  });

  it('promises no pull either if the default branch has reverted to text that was never retracted', async () => {
    const { ada, bob, id } = await setUp();
    edit(ada, 'DECISIONS.md', 'thirty seconds', 'a while');
    await output(ada, 'share', '--changed');
    commit(ada);
    git(ada, 'push', '-q');
    git(bob, 'fetch', '-q');
    assert.match(await output(bob, 'status'), /Run "git pull"/);
    git(ada, 'revert', '--no-edit', 'HEAD');
    git(ada, 'push', '-q');
    git(bob, 'fetch', '-q');
    const status = await output(bob, 'status');
    assert.match(status, new RegExp(`^Reverted in Git, .* ctx share --id ${id} --replace$`, 'm'));
    assert.doesNotMatch(status, /once it is merged|git pull|Retracted/);
    await output(bob, 'share', '--id', id, '--replace');
    assert.match(await output(bob, 'status'), /: up to date$/m);
  });

  it('also rejects the versions that were queued after an edit of text that arrived only through Git', async () => {
    const { ada } = await pullRetractedEdit();
    await whileOffline(async () => {
      edit(ada, 'DECISIONS.md', 'Give up', 'Stop');
      assert.equal((await ada.ctx(['share', '--changed'])).code, 75);
      // A draft doesn't take the place of a queued version that counts.
      git(ada, 'switch', '-q', '-c', 'idea');
      edit(ada, 'DECISIONS.md', 'Stop', 'Pause');
      assert.equal((await ada.ctx(['share', '--changed'])).code, 75);
    });
    assert.match((await ada.ctx(['sync'])).stderr, /was retracted.* wasn't shared/);
    assert.doesNotMatch(readTexts(), /1234/);
  });

  for (const author of ['ada', 'bob'] as const)
    it(`is not brought back by a change of status that undoes its correction, if ${author} wrote it`, async () => {
      const team = await setUp();
      const { ada, id } = team;
      await output(team[author], 'review', 'retire', id, 'Initech pays late');
      await output(team[author], 'retract', id);
      commit(team[author]);
      git(team[author], 'push', '-q');
      git(ada, 'pull', '-q');
      await output(ada, 'sync');
      edit(ada, 'DECISIONS.md', 'Initech pays late', 'No longer true');
      await output(ada, 'share', '--id', id, '--replace');
      const { stderr } = await ada.ctx(['review', 'retire', id, 'Initech pays late']);
      assert.doesNotMatch(readTexts(), /Initech/);
      assert.match(stderr, /was retracted, so this change wasn't shared/);
      assert.doesNotMatch(stderr, /Payment timeout/);
    });
});
