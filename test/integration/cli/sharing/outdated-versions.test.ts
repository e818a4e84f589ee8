/** An edit to an outdated version of an entry is shared only if the user asks to overwrite the newest version. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { Outbox } from '../../../../core/client/outbox/outbox';
import { startResend } from '../../../../core/client/outbox/resend-marker';
import { readLedger } from '../../../../core/client/outbox/share-ledger';
import { projectPaths } from '../../../../core/client/project/project-directory';
import { ensureHubFolder } from '../../../../core/client/state/hub-folder';
import { openSession, withSession } from '../../../../core/client/transport/hub-session';
import { startAgent } from '../../../support/agent-client';
import { clone, commit, edit, git } from '../../../support/git';
import { type HubProcess, registerClient, startHub } from '../../../support/hub-process';
import { hasGit, removeTempDirs, tempDir } from '../../../support/processes';
import { type CliProject, connect, logOf, newProject, projectAt, succeeded } from '../../../support/projects';
import { TcpProxy } from '../../../support/tcp-proxy';
import { hasTerminal, onTerminal } from '../../../support/terminal';

const FILE = 'CONVENTIONS.md';
const NOT_SHARED = /isn't based on it\. Your text is saved locally but wasn't shared\. Merge or rebase .* --replace/;
const HELD = /Not shared, because a newer version exists\. Merge or rebase.* --replace/;

describe('outdated versions (needs Git)', () => {
  let hub: HubProcess;
  let shop: CliProject;
  let number = 0;

  const run = async (project: CliProject, ...args: string[]): Promise<string> => {
    const { stdout, stderr } = succeeded(await project.ctx(args));
    return stdout + stderr;
  };
  const rejected = async (project: CliProject, args: readonly string[], stdin?: string): Promise<void> => {
    const { code, stderr } = await project.ctx(args, stdin);
    assert.equal(code, 65, stderr);
    assert.match(stderr, NOT_SHARED);
  };
  /** Returns the version that readers see. */
  const newest = (): string => logOf(hub).at(-1)?.content ?? '';
  const change = async (project: CliProject, from: string, to: string): Promise<string> => {
    edit(project, FILE, from, to);
    return run(project, 'publish', '--changed');
  };
  const shares = async (project: CliProject, from: string, to: string): Promise<void> => {
    const output = await change(project, from, to);
    assert.ok(newest().includes(to), output);
  };
  const correct = async (): Promise<void> => {
    await shares(shop, '5 MB', '80 MB');
    commit(shop);
  };
  const teammate = async (words: string[] = []): Promise<CliProject> => {
    const bob = clone(shop, { words });
    await connect(bob, hub, ['--client', `bob@${number}`]);
    await run(bob, 'sync');
    return bob;
  };
  const CORRECTED = 'Uplods may have 80 MB at most';

  before(async function () {
    if (!hasGit) return this.skip();
    hub = await startHub();
  });
  after(async () => {
    if (hasGit) await hub.kill9();
    removeTempDirs();
  });
  beforeEach(async () => {
    shop = await newProject(`shop-${++number}`);
    git(shop, 'init', '-q');
    await connect(shop, hub, ['--client', `ada@${number}`]);
    await run(shop, 'add', 'convention', 'Uplods may have 5 MB at most', '--id', 'size', '--share');
    commit(shop);
    git(shop, 'branch', 'older');
  });

  it('no command or tool on an older branch undoes a correction, until the user asks for that', async () => {
    await correct();
    git(shop, 'checkout', '-q', 'older');
    const agent = await startAgent(shop);
    const answer = await agent
      .call('update_team_entry', { id: 'size', questions: ['How large?'] })
      .finally(agent.close);
    assert.match(answer, NOT_SHARED);
    await rejected(shop, ['review', 'confirm', 'size']);
    await rejected(shop, ['review', '--answers', '-'], 'size\tWhat is the limit?\n');
    assert.match(shop.read(FILE), /What is the limit\?[^]*\*\*Confirmed\*\*/);
    assert.match(await change(shop, 'Uplods', 'Uploads'), HELD);
    commit(shop);
    assert.equal((await shop.ctx(['publish', '--merged'])).code, 78);
    await rejected(shop, ['publish', '--id', 'size']);
    await rejected(shop, ['review', 'retire', 'size']);
    await rejected(shop, ['add', 'convention', 'No limit', '--replaces', 'size', '--share']);
    assert.equal(logOf(hub).findLast(({ content }) => content.startsWith('Uplo'))?.content, CORRECTED);
    await run(shop, 'publish', '--id', 'size', '--replace');
    assert.match(newest(), /^Uploads may have 5 MB/);
  });

  it('a finished task stays finished, and the edit is shared after a merge', async () => {
    await run(shop, 'add', 'task', 'Rotate the key', '--id', 'rotate', '--share');
    commit(shop);
    git(shop, 'branch', '-f', 'older');
    await run(shop, 'task', 'done', 'rotate');
    await run(shop, 'publish', '--changed');
    commit(shop);
    git(shop, 'checkout', '-q', 'older');
    await rejected(shop, ['review', '--answers', '-'], 'rotate\tWhich key?\n');
    assert.equal(newest(), 'Rotate the key\n\n**Status**: Done');
    commit(shop);
    git(shop, 'merge', '-q', '-X', 'ours', 'main', '-m', 'merge');
    await run(shop, 'task', 'done', 'rotate');
    await run(shop, 'publish', '--changed');
    assert.match(newest(), /Which key\?[^]*Done/);
  });

  it('a revert is shared, and a branch from before it does not undo it', async () => {
    await correct();
    git(shop, 'branch', '-f', 'older');
    git(shop, 'revert', '--no-edit', 'HEAD');
    await run(shop, 'publish', '--changed');
    git(shop, 'checkout', '-q', 'older');
    await run(shop, 'publish', '--changed');
    assert.match(await change(shop, 'Uplods', 'Uploads'), HELD);
    assert.equal(newest(), 'Uplods may have 5 MB at most');
  });

  it('an entry without an ID keeps its corrected title', async () => {
    fs.appendFileSync(shop.file(FILE), '- Evry request times out after 5 seconds\n');
    commit(shop);
    await run(shop, 'publish', '--merged');
    git(shop, 'branch', '-f', 'older');
    await shares(shop, '5 seconds', '30 seconds');
    commit(shop);
    git(shop, 'checkout', '-q', 'older');
    const id = /h1-\w+/.exec(await change(shop, 'Evry', 'Every'))?.[0] ?? '';
    await rejected(shop, ['publish', '--id', id]);
    const corrected = logOf(hub).at(-1);
    assert.match(newest(), /30 seconds/);
    await run(shop, 'publish', '--id', id, '--replace');
    assert.equal(logOf(hub).at(-1)?.supersedes, corrected?.id);
  });

  it('an import on an older branch keeps the corrected record', async () => {
    const file = path.join(shop.dir, 'docs/adr/0001-retries.md');
    const write = (decision: string): void =>
      fs.writeFileSync(
        file,
        `# 1. Retries\n\n## Status\n\nAccepted\n\n## Context\n\nFlaky.\n\n## Decision\n\n${decision}\n`,
      );
    fs.mkdirSync(path.dirname(file), { recursive: true });
    const args = ['import', 'docs/adr', '--share', '--yes'];
    write('Retry three times.');
    await run(shop, ...args);
    commit(shop);
    git(shop, 'branch', '-f', 'older');
    write('Retry twice.');
    await run(shop, ...args);
    commit(shop);
    git(shop, 'checkout', '-q', 'older');
    await rejected(shop, args);
    assert.match(newest(), /Retry twice/);
  });

  it('a worktree and a teammate that have not synced keep the correction', async () => {
    const dir = path.join(tempDir(), 'tree');
    git(shop, 'worktree', 'add', '-q', dir, 'older');
    const tree = projectAt(dir, shop.env['HOME']);
    await run(tree, 'register');
    await run(tree, 'sync');
    const bob = await teammate();
    await correct();
    for (const project of [tree, bob]) await rejected(project, ['review', 'confirm', 'size']);
    assert.equal(newest(), CORRECTED);
    git(bob, 'checkout', '-q', '.');
    git(bob, 'pull', '-q');
    await shares(bob, '80 MB', '90 MB');
  });

  it('a CI job on a shallow clone of an older branch keeps the correction', async () => {
    await correct();
    git(shop, 'checkout', '-q', 'older');
    edit(shop, FILE, 'Uplods', 'Uploads');
    commit(shop);
    const job = await teammate(['--depth', '1']);
    git(job, 'remote', 'set-head', 'origin', '--delete');
    assert.match(await run(job, 'publish', '--merged'), HELD);
    assert.equal(newest(), CORRECTED);
  });

  it('versions that were queued offline do not overwrite a later correction', async () => {
    const bob = await teammate();
    const port = hub.address.split(':').at(-1) ?? '';
    await hub.stop();
    await run(bob, 'review', 'confirm', 'size');
    edit(bob, FILE, 'Uplods', 'Uploads');
    assert.equal((await bob.ctx(['publish', '--id', 'size'])).code, 75);
    hub = await startHub({ dataDir: hub.dataDir, args: ['--port', port] });
    await correct();
    assert.match(await run(bob, 'sync'), NOT_SHARED);
    assert.equal(newest(), CORRECTED);
    assert.match(await run(bob, 'publish'), /The outbox is empty/);
    assert.match(await run(bob, 'status'), HELD);
    git(bob, 'checkout', '-q', '.');
    git(bob, 'pull', '-q');
    assert.match(await run(bob, 'status'), /: up to date$/m);
  });

  it('a sync names the edits that it rejects by their numbers (needs a terminal)', async function () {
    if (!hasTerminal) this.skip();
    await run(shop, 'add', 'convention', 'Pages load in 2 s', '--id', 'speed', '--share');
    commit(shop);
    const [size = '', speed = ''] = logOf(hub)
      .slice(-2)
      .map(({ sequence }) => String(sequence));
    const bob = await teammate();
    const port = hub.address.split(':').at(-1) ?? '';
    await hub.stop();
    edit(bob, FILE, 'Uplods', 'Uploads');
    edit(bob, FILE, 'in 2 s', 'in 3 s');
    assert.equal((await bob.ctx(['publish', '--changed'])).code, 75);
    edit(bob, FILE, 'in 3 s', 'in 4 s');
    hub = await startHub({ dataDir: hub.dataDir, args: ['--port', port] });
    await correct();

    const { stdout } = await onTerminal(['sync'], { cwd: bob.dir, env: bob.env });
    for (const command of [`withdraw --rejected ${speed}`, `share --id ${size} --replace`]) {
      assert.ok(stdout.replaceAll(/\s+/g, ' ').includes(`ctx ${command} `), stdout);
      await run(bob, ...command.split(' '));
    }
    assert.match(newest(), /^Uploads may have 5 MB/);
  });

  /** Loses two versions in a restore, and lets the correction's author resend first. */
  async function resendAfterRestore(resendOlder: () => Promise<unknown>): Promise<void> {
    const own = await startHub();
    await own.stop();
    const backup = path.join(tempDir(), 'backup');
    const start = (): Promise<HubProcess> =>
      startHub({ dataDir: own.dataDir, args: ['--port', own.address.split(':').at(-1) ?? ''] });
    let running = await start();
    try {
      await connect(shop, running, ['--client', 'ada@desk']);
      const bob = clone(shop);
      await connect(bob, running, ['--client', 'bob@desk']);
      await run(shop, 'hub', 'backup', backup, '--data-dir', own.dataDir);
      await run(shop, 'publish', '--id', 'size');
      await change(bob, '5 MB', '80 MB');
      await running.stop();
      await run(shop, 'hub', 'restore', backup, '--data-dir', own.dataDir, '--yes');
      running = await start();
      await run(bob, 'sync');
      await resendOlder();
      await run(bob, 'sync');
      const sizes = logOf(running).map(({ content }) => /\d+/.exec(content)?.[0]);
      assert.deepEqual(sizes, ['80', '5', '80']);
      assert.match(await run(bob, 'status'), /up to date/);
    } finally {
      await running.kill9();
    }
  }

  it('a resend after a restore leaves the correction as the newest version', () =>
    resendAfterRestore(() => run(shop, 'sync')));

  it("a resend also does so if it sends before the lost log's sequence numbers are forgotten", () =>
    resendAfterRestore(async () => {
      const folder = ensureHubFolder(projectPaths(shop.dir), shop.env);
      const sent = [...(await readLedger(folder)).values()].flatMap(({ entry }) => entry ?? []);
      await startResend(folder);
      await new Outbox(folder).add(sent);
      await run(shop, 'publish');
    }));

  it("checks an edit without downloading the project's other entries", async () => {
    const { token } = await registerClient(hub, path.basename(shop.dir));
    const timestamp = new Date().toISOString();
    const content = 'Unrelated text.'.repeat(1_000);
    const entries = Array.from({ length: 20 }, (_, n) => ({ id: `n${n}`, type: 'task' as const, content, timestamp }));
    await withSession(openSession({ address: hub.address, token }), (session) => session.publish(entries));
    const proxy = await TcpProxy.listen(Number(hub.address.split(':').at(-1)));
    try {
      await connect(shop, { ...hub, address: proxy.address }, ['--client', `ada@${number}`]);
      edit(shop, FILE, '5 MB', '80 MB');
      const accepted = proxy.accepted;
      proxy.cuts = [50_000];
      await run(shop, 'publish', '--id', 'size');
      assert.deepEqual([proxy.accepted - accepted, proxy.faults, newest()], [1, 0, CORRECTED]);
    } finally {
      await proxy.close();
    }
  });
});
