/** Worktrees, the user's other projects, and edits to text that is still queued. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { Outbox } from '../../../../core/client/outbox/outbox';
import { projectPaths } from '../../../../core/client/project/project-directory';
import { requireConnection } from '../../../../core/client/state/connection-file';
import { ensureHubFolder } from '../../../../core/client/state/hub-folder';
import { openFirstReachable } from '../../../../core/client/transport/address-failover';
import { withSession } from '../../../../core/client/transport/hub-session';
import { clone, commit, edit, git } from '../../../support/git';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { type Finished, removeTempDirs, tempDir, until } from '../../../support/processes';
import { type CliProject, connect, logOf, newProject, projectAt, succeeded } from '../../../support/projects';
import { runCommand } from '../../../support/run-command';
import { TcpProxy } from '../../../support/tcp-proxy';
import { replacingEditor } from '../../../support/text-editor';

const enterFolder = (folder: string): string => (process.platform === 'win32' ? `cd "${folder}";` : `cd ${folder} &&`);

describe('working across folders (needs Git)', () => {
  let hub: HubProcess;
  let proxy: TcpProxy;
  let shop: CliProject;
  let count = 0;

  const print = async (project: CliProject, ...args: string[]): Promise<string> =>
    succeeded(await project.ctx(args)).stdout;
  const listShared = (): string[] =>
    logOf(hub).flatMap(({ origin, content }) => (origin === `shop${count}` ? [content] : []));
  const add = (project: CliProject, id: string, ...args: string[]): Promise<Finished> =>
    project.ctx(['add', 'decision', `Use ${id}`, '-m', 'Globex asked.', '--id', id, '--share', ...args]);
  const runEdit = ({ dir, env }: CliProject, from: string, to: string, ...args: string[]): Promise<Finished> =>
    runCommand(['edit', ...args], { cwd: dir, env: { ...env, ...replacingEditor(from, to) } });
  const connectAs = (project: CliProject, client: string): Promise<void> =>
    connect(project, { ...hub, address: proxy.address }, ['--client', client]);
  async function offline<T>(work: () => Promise<T>): Promise<T> {
    proxy.cuts = Array.from({ length: 100 }, () => 1);
    return work().finally(() => (proxy.cuts = []));
  }
  async function queue(project: CliProject, id: string, ...args: string[]): Promise<void> {
    assert.equal((await offline(() => add(project, id, ...args))).code, 75);
  }
  function addWorktree(): CliProject {
    const tree = projectAt(path.join(tempDir(), 'task'), shop.env['HOME']);
    git(shop, 'worktree', 'add', '-q', '--detach', tree.dir);
    return tree;
  }
  async function addSecondProject(): Promise<CliProject> {
    const project = projectAt((await newProject(`web${count}`)).dir, shop.env['HOME']);
    await connectAs(project, 'ada@laptop');
    return project;
  }

  before(async () => {
    hub = await startHub();
    proxy = await TcpProxy.listen(hub.port);
  });
  beforeEach(async () => {
    shop = await newProject(`shop${++count}`);
    git(shop, 'init', '-q');
    await connectAs(shop, 'ada@laptop');
    succeeded(await add(shop, 'stripe'));
    commit(shop);
  });
  after(async () => {
    await Promise.all([proxy.close(), hub.stop()]);
    removeTempDirs();
  });

  it("shares from a worktree without setup, and doesn't let the main checkout undo the edit", async () => {
    const tree = addWorktree();
    const offlineStatus = await offline(() => tree.ctx(['status', '--json']));
    assert.deepEqual((JSON.parse(offlineStatus.stdout) as { changes: { unshared: number } }).changes.unshared, 0);
    succeeded(await runEdit(tree, 'Globex', 'Finance', 'stripe', '--share'));
    await print(shop, 'share', '--changed');
    assert.match(listShared().at(-1) ?? '', /Finance/);
    assert.equal(logOf(hub).at(-1)?.client, 'ada@laptop');

    await connectAs(shop, 'ada@laptop');
    await print(tree, 'sync');
    assert.match((await tree.ctx(['connection', 'unregister'])).stderr, /main checkout's connection/);
    await print(tree, 'connection', 'register');
    await print(shop, 'sync');
  });

  it('lends the connection neither to a copy of a worktree nor to another user', async () => {
    const tree = addWorktree();
    const copy = projectAt(path.join(tempDir(), 'copy'), shop.env['HOME']);
    fs.cpSync(tree.dir, copy.dir, { recursive: true });
    for (const project of [copy, projectAt(tree.dir)])
      assert.match((await project.ctx(['sync'])).stderr, /not connected/);
  });

  it('sends what worktrees have queued from the main checkout, even after they are removed', async () => {
    const removedTree = addWorktree();
    const keptTree = addWorktree();
    const web = await addSecondProject();
    await queue(removedTree, 'redis');
    await queue(keptTree, 'kafka');
    await offline(() => runEdit(removedTree, 'Globex', 'Finance', 'stripe', '--share'));
    git(shop, 'worktree', 'remove', '--force', removedTree.dir);
    assert.ok(
      (await print(web, 'status')).includes(`2 pending entries: ${enterFolder(fs.realpathSync(shop.dir))} ctx sync`),
    );
    assert.match(await print(shop, 'sync'), /3 sent/);
    await print(shop, 'share', '--changed');
    assert.equal(listShared().length, 4);
    assert.match(listShared().findLast((content) => content.includes('stripe')) ?? '', /Finance/);
    assert.doesNotMatch(await print(web, 'status'), /pending/);
  });

  it("sends a removed worktree's entries from a listener, except those that are outdated", async () => {
    const tree = addWorktree();
    await offline(() => runEdit(tree, 'Globex', 'Finance', 'stripe', '--share'));
    await queue(tree, 'redis');
    git(shop, 'worktree', 'remove', '--force', tree.dir);
    succeeded(await runEdit(shop, 'Globex', 'Legal', 'stripe', '--share'));
    const listener = shop.start(['listen']);
    await listener.says(/from the worktree .* was rejected/);
    await until('the entry is sent', () => listShared().some((content) => content.includes('redis'))).finally(() =>
      listener.process.kill(),
    );
    await listener.finished;
    await print(shop, 'sync');
    assert.doesNotMatch(listShared().join(), /Finance/);
  });

  it("names the user's other projects that have pending entries or open flags, or own an entry", async () => {
    const web = await addSecondProject();
    const reader = await newProject(`reader${count}`);
    await connectAs(reader, 'bob@desk');
    await print(reader, 'flag', `shop${count}/stripe`, 'outdated', 'Fees rose');
    await queue(shop, 'redis');
    const folder = fs.realpathSync(shop.dir);
    for (const command of ['sync', 'status']) {
      assert.match(await print(web, command), /shop\d+: 1 pending entry: cd .*\n.*shop\d+: 1 open flag: cd /);
      const { other_folders: otherFolders } = JSON.parse(await print(web, command, '--json')) as {
        other_folders: unknown;
      };
      assert.deepEqual(otherFolders, [{ project: `shop${count}`, folder, waiting: 1, flags: 1 }]);
    }
    assert.ok((await web.ctx(['edit', `shop${count}/stripe`])).stderr.includes(`${enterFolder(folder)} ctx edit `));
    assert.match((await reader.ctx(['edit', `shop${count}/stripe`])).stderr, /ctx flag/);
  });

  it('announces a teammate once, whichever clone hears of them and however many machines they have', async () => {
    const secondClone = clone(shop, { home: shop.env['HOME'] ?? '' });
    await connectAs(secondClone, 'ada@laptop.2');
    const sync = async (project: CliProject): Promise<string> => succeeded(await project.ctx(['sync'])).stderr;
    await connectAs(clone(shop), 'bob@desk');
    assert.equal(await sync(shop), `bob joined shop${count}, and can now share entries under that name.\n`);
    await connectAs(clone(shop), 'bob@laptop');
    for (const project of [shop, secondClone, addWorktree()]) assert.equal(await sync(project), '');
  });

  for (const [way, change] of Object.entries({
    'ctx edit --share': (id: string) => runEdit(shop, 'Initech', 'Finance', id, '--share'),
    'hand, then --changed': () => (edit(shop, 'DECISIONS.md', 'Initech', 'Finance'), shop.ctx(['share', '--changed'])),
    'hand, then --id': (id: string) => (
      edit(shop, 'DECISIONS.md', 'Initech', 'Finance'),
      shop.ctx(['share', '--id', id])
    ),
  }))
    it(`never sends queued text that was edited by ${way}`, async () => {
      await queue(shop, 'redis');
      await offline(() => runEdit(shop, 'Globex', 'Initech', 'redis', '--share'));
      succeeded(await change('redis'));
      await offline(() => runEdit(shop, 'Globex', 'Initech', 'stripe', '--share'));
      assert.equal((await offline(() => change('stripe'))).code, 75);
      assert.doesNotMatch(shop.read('hub/outbox.jsonl'), /Initech/);
      await print(shop, 'sync');
      const versions = logOf(hub)
        .slice(-2)
        .map(({ id, supersedes, content }) => [
          supersedes ?? id,
          supersedes !== undefined,
          content.includes('Finance'),
        ]);
      assert.deepEqual(versions, [
        ['redis', false, true],
        ['stripe', true, true],
      ]);
      assert.equal(listShared().length, 3);
      assert.match(await print(shop, 'share', '--changed'), /^No changes/);
    });

  it('replaces a queued rule', async () => {
    await offline(async () => {
      await shop.ctx(['add', 'rule', 'no-eval', 'Initech bans eval', '--globs', '*.js', '--forbid', 'eval', '--share']);
      await runEdit(shop, 'Initech', 'Legal', 'no-eval', '--share');
    });
    await print(shop, 'sync');
    assert.equal(logOf(hub).at(-1)?.id, 'rule:no-eval');
    assert.deepEqual(
      listShared()
        .slice(1)
        .map((content) => /Initech|Legal/.exec(content)?.[0]),
      ['Legal'],
    );
  });

  it('sends the edit as a new version if only the response to the queued text was lost', async () => {
    await queue(shop, 'redis');
    await offline(() => runEdit(shop, 'Globex', 'Initech', 'stripe', '--share'));
    const paths = projectPaths(shop.dir);
    const queuedEntries = await new Outbox(ensureHubFolder(paths, shop.env)).listPending();
    const session = openFirstReachable([hub.address], await requireConnection(paths, shop.env), 10_000);
    await withSession(session, (openSession) => openSession.publish(queuedEntries));
    for (const id of ['redis', 'stripe'])
      await offline(() => runEdit(shop, '[GI][a-z]* asked', 'Finance asked', id, '--share'));
    assert.match(succeeded(await shop.ctx(['sync'])).stderr, /already had the earlier text/);
    const edits = logOf(hub).slice(-2);
    assert.deepEqual(
      edits.map(({ supersedes }) => supersedes),
      queuedEntries.map(({ id }) => id),
    );
    for (const { content } of edits) assert.match(content, /Finance/);
    assert.match(await print(shop, 'share', '--changed'), /^No changes/);
  });

  it('withdraws queued text on a plain edit or a delete, but not when switching branches', async () => {
    await queue(shop, 'redis');
    await queue(shop, 'kafka');
    await offline(() => runEdit(shop, 'Globex', 'Initech', 'stripe', '--share'));
    assert.match(succeeded(await runEdit(shop, 'Globex', 'Finance', 'redis')).stderr, /will not be sent/);
    await print(shop, 'delete', 'stripe', '--yes', '--share');
    git(shop, 'stash', '-q');
    await print(shop, 'sync');
    assert.match(listShared().join(), /Use kafka/);
    assert.doesNotMatch(listShared().join(), /redis|Initech/);
  });

  it("keeps another branch's queued text through a plain edit and a delete", async () => {
    git(shop, 'checkout', '-qb', 'feature');
    await offline(() => runEdit(shop, 'Globex', 'Initech', 'stripe', '--share'));
    commit(shop);
    git(shop, 'checkout', '-q', 'main');
    await offline(() => runEdit(shop, 'asked', 'insisted', 'stripe'));
    await offline(() => shop.ctx(['delete', 'stripe', '--yes']));
    await print(shop, 'sync');
    assert.match(listShared().at(-1) ?? '', /Initech asked/);
  });

  it('keeps a queued proposal a proposal when its replacement is deleted', async () => {
    await queue(shop, 'redis', '--status', 'Proposed');
    await queue(shop, 'kafka', '--replaces', 'redis');
    await offline(() => shop.ctx(['delete', 'kafka', '--yes']));
    await print(shop, 'sync');
    assert.deepEqual(listShared().slice(1), ['Use redis\n\nGlobex asked.\n\n**Status**: Proposed']);
  });

  it('restores the status that a teammate had given to a replaced entry', async () => {
    edit(shop, 'DECISIONS.md', 'asked.\n\n**Status**: Accepted', 'asked.\n\n**Status**: Proposed');
    await print(shop, 'share', '--changed');
    commit(shop);
    const bob = clone(shop);
    await connectAs(bob, 'bob@laptop');
    await print(bob, 'sync');
    await queue(bob, 'adyen', '--replaces', `shop${count}/stripe`);
    await offline(() => bob.ctx(['delete', 'adyen', '--yes']));
    await print(bob, 'sync');
    assert.match(listShared().at(-1) ?? '', /Proposed/);
  });

  it('drops the retirement that a deleted replacement queued, and keeps the replaced entry queued', async () => {
    await queue(shop, 'redis');
    await queue(shop, 'adyen', '--replaces', 'stripe');
    await queue(shop, 'kafka', '--replaces', 'redis');
    for (const id of ['adyen', 'kafka']) await print(shop, 'delete', id, '--yes');
    await print(shop, 'sync');
    assert.deepEqual(
      listShared().map((content) => /^Use (\w+)[^]*\*\*Status\*\*: Accepted/.exec(content)?.[1]),
      ['stripe', 'redis'],
    );
  });
});
