/** When a result is incomplete or a command fails, the output names the real cause. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { parseAccessString } from '../../../../core/model/protocol/invitation';
import { connectAgent, startAgent } from '../../../support/agent-client';
import { commit, git } from '../../../support/git';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { joined, operate } from '../../../support/people';
import { ctx, CTX, removeTempDirs, tempDir, until } from '../../../support/processes';
import { type CliProject, connect, DECISION_FIELDS, newProject, projectAt, succeeded } from '../../../support/projects';

describe('output that could mislead', () => {
  let hub: HubProcess;
  let billing: CliProject;
  let shop: CliProject;

  const run = async (project: CliProject, ...args: string[]) => succeeded(await project.ctx(args));

  before(async () => {
    hub = await startHub({ args: ['--no-rate-limit'] });
    billing = await newProject('billing');
    shop = await newProject('shop');
    for (const project of [billing, shop]) await connect(project, hub);
    await run(billing, 'add', 'convention', 'Invoices are numbered without gaps', '--share');
    await run(shop, 'sync');
  });
  after(async () => {
    await hub.kill9();
    removeTempDirs();
  });

  it("says where the search for .context stops, in a repository inside a project's folder", async () => {
    const outer = await newProject('outer');
    const inner = { dir: path.join(outer.dir, 'vendor', 'parser'), env: outer.env };
    fs.mkdirSync(inner.dir, { recursive: true });
    git(inner, 'init', '-q');
    for (const args of [['add', 'task', 'Fix the parser'], ['list'], ['status'], ['doctor']]) {
      const { stdout, stderr } = await ctx(args, { cwd: inner.dir, env: inner.env });
      assert.match(stdout + stderr, /stops at .*parser, which is a Git repository of its own.*project in .*outer/);
    }
  });

  it('reports an entry inside the index and a misnamed file, and keeps that entry shared', async () => {
    const project = await newProject('indexed');
    git(project, 'init', '-q');
    await connect(project, hub);
    await run(project, 'add', 'learning', 'Gzip hides the length', '-m', 'Use another header.', '--share');
    commit(project);
    const file = path.join(project.dir, '.context', 'LEARNINGS.md');
    const text = project
      .read('LEARNINGS.md')
      .replace(/^## \[\d[^]*/m, '<!-- INDEX:START -->\n$&\n<!-- INDEX:END -->\n');
    fs.writeFileSync(file, text);
    for (const args of [['list', '--local'], ['doctor'], ['status']]) {
      const { stdout, stderr } = await project.ctx(args);
      assert.match(stdout + stderr, /LEARNINGS\.md:\d+: This learning is ignored because it is below "<!-- INDEX/);
      assert.doesNotMatch(stdout, /Deleted locally/);
    }

    fs.writeFileSync(path.join(project.dir, '.context', 'tasks.markdown'), '- [ ] Sell it\n');
    assert.match((await project.ctx(['doctor'])).stdout, /tasks\.markdown is not read\. Move its entries to TASKS\.md/);
  });

  it('warns about files that Git ignores, until they are tracked', async () => {
    const project = await newProject('ignored');
    git(project, 'init', '-q');
    fs.writeFileSync(path.join(project.dir, '.gitignore'), '*.log\n.context/\n');
    const add = ['add', 'convention', 'Prices are whole cents'];
    for (const args of [['init'], add, ['add', 'rule', 'cents', 'Use cents'], ['doctor']]) {
      const { stdout, stderr } = await project.ctx(args);
      assert.match(stdout + stderr, /Git ignores \.context\/[^]*"\.context\/" in \.gitignore:2/, args.join(' '));
    }
    git(project, 'add', '-f', '.context/CONVENTIONS.md');
    assert.doesNotMatch((await run(project, ...add)).stderr, /Git ignores/);
  });

  it("doesn't warn about files that a negated pattern includes again", async () => {
    const project = await newProject('included');
    git(project, 'init', '-q');
    fs.writeFileSync(path.join(project.dir, '.gitignore'), '.context/*\n!.context/*.md\n');
    assert.doesNotMatch((await run(project, 'init')).stderr, /Git ignores/);
  });

  it('says that other projects are missing if only another user connected the project', async () => {
    const container = projectAt(shop.dir);
    for (const args of [['search', 'invoices'], ['list'], ['list', '--hub'], ['show', '1'], ['agent', '--include-hub']])
      assert.equal((await container.ctx(args)).stderr.match(/not connected to a hub/g)?.length, 1, args.join(' '));
  });

  it('mentions the hub in a standalone project only if nothing was found or the user asked for it', async () => {
    const alone = await newProject('alone');
    await run(alone, 'add', 'convention', 'Prices are whole cents');
    for (const args of [['search', 'prices'], ['list']]) assert.equal((await run(alone, ...args)).stderr, '');
    assert.match((await run(alone, 'search', 'invoices')).stderr, /not connected to a hub/);
    assert.match((await run(alone, 'list', '--hub')).stderr, /not connected to a hub/);
  });

  it('warns about a relative CTX_HOME', async () => {
    const { stderr } = await projectAt(shop.dir).ctx(['list', '--local']);
    assert.doesNotMatch(stderr, /CTX_HOME/);
    const env = { ...shop.env, CTX_HOME: 'relative-home' };
    const relative = await ctx(['list'], { cwd: shop.dir, env });
    assert.match(relative.stderr, /CTX_HOME is the relative path[^]*not connected to a hub\. CTX_HOME is a relative/);
    assert.doesNotMatch(relative.stderr, /dev container/);
  });

  it("keeps the MCP server working after an update removes the server's files", async () => {
    const installed = tempDir('ctx-old');
    fs.cpSync(path.dirname(CTX), installed, { recursive: true });
    const agent = await startAgent(shop, '2025-11-25', { command: [process.execPath, path.join(installed, 'ctx.js')] });
    try {
      fs.rmSync(installed, { recursive: true });
      assert.match(await agent.call('search_team_knowledge', { query: 'invoices' }), /without gaps/);
    } finally {
      await agent.close();
    }
  });

  it('hides and unhides an entry by its number', async () => {
    const { entries } = await operate<{ entries: { sequence: number }[] }>(hub, 'hide', '1');
    assert.deepEqual(
      entries.map(({ sequence }) => sequence),
      [1],
    );
    await run(shop, 'sync');
    assert.doesNotMatch((await run(shop, 'list')).stdout, /Invoices/);
    await operate(hub, 'unhide', '#1');
    assert.match((await shop.ctx(['hub', 'hide', '999', '--data-dir', hub.dataDir])).stderr, /#999 was not found/);
  });

  it('tells an agent with a repository token which token /mcp needs', async () => {
    const { line } = await operate<{ line: string }>(hub, 'invite', '--repository', 'site', '--address', hub.address);
    const { token } = parseAccessString(line) ?? assert.fail(line);
    await assert.rejects(connectAgent(hub.address, token, '2025-11-25'), /does not accept a repository token/);
    const headers = { authorization: `Bearer ${token}` };
    const plain = await fetch(`http://${hub.address}/mcp`, { method: 'POST', headers });
    assert.match(await plain.text(), /HTTPS is required\. Use an https/);

    const site = await newProject('site');
    await run(site, 'join', line);
    assert.match((await run(site, 'search', 'invoices')).stderr, /repository token, which can't read other projects/);
    assert.match((await run(site, 'init', '--share')).stderr, /already connected with a repository token/);
  });

  it('tells a removed user to ask for an invitation', async () => {
    const machine = await joined(hub, 'grace');
    succeeded(await machine.run('app', 'connection', 'register'));
    await operate(hub, 'remove', 'grace');
    const { stdout } = await machine.run('app', 'status');
    assert.match(stdout, /If that fails too, ask an operator for a new invitation/);
  });

  it("doesn't report a project as up to date if new entries can't be stored (Windows has no ENOTDIR)", async function () {
    if (process.platform === 'win32') this.skip();
    const blocked = await newProject('blocked');
    await connect(blocked, hub);
    await run(blocked, 'sync');
    await run(billing, 'add', 'decision', 'Round half to even', ...DECISION_FIELDS, '--share');
    const received = path.join(blocked.dir, '.context/hub/received');
    fs.rmSync(received, { recursive: true, force: true });
    fs.writeFileSync(received, '');
    const { stdout, stderr } = await blocked.ctx(['status']);
    assert.match(stdout, /connected, but not synced/, stderr);
    const agent = await startAgent(blocked);
    try {
      await until('the agent is told why', async () =>
        /Syncing failed: .*received/.test(await agent.call('search_team_knowledge', { query: 'zebra' })),
      );
    } finally {
      await agent.close();
    }
  });

  it('says that a long list leaves out older entries', async () => {
    const entries = Array.from({ length: 1_550 }, (_, index) => `- Rule number ${index} holds\n`);
    fs.appendFileSync(billing.file('CONVENTIONS.md'), `\n## Many\n\n${entries.join('')}`);
    git(billing, 'init', '-q');
    await run(billing, 'share', '--merged');
    await run(shop, 'sync');
    const cut = await run(shop, 'list', 'convention');
    assert.ok(cut.stdout.split('\n').length < entries.length);
    assert.match(cut.stderr, /Older entries .* --all/);
    for (const args of [['convention', '--all'], ['convention', '--local'], ['decision']])
      assert.doesNotMatch((await run(shop, 'list', ...args)).stderr, /Older entries/);
  });

  it("finds a subfolder's changes from a hook in a linked worktree", async () => {
    const repository = projectAt(tempDir('ctx-repository'));
    git(repository, 'init', '-q');
    await run(repository, 'init', 'api');
    const api = projectAt(path.join(repository.dir, 'api'));
    fs.writeFileSync(path.join(api.dir, 'price.ts'), 'export const price = 1;\n');
    await run(
      api,
      'add',
      'rule',
      'no-debugger',
      'Remove debugger statements',
      '--globs',
      '*.ts',
      '--forbid',
      'debugger',
    );
    fs.appendFileSync(
      api.file('DECISIONS.md'),
      '\n## [2020-01-01-120000] Compute prices in `price.ts`\n\n**About**: price.ts\n',
    );
    fs.writeFileSync(path.join(api.dir, 'tax.ts'), '');
    commit(repository);
    const work = { ...repository, dir: path.join(tempDir('ctx-worktree'), 'work') };
    git(repository, 'worktree', 'add', '-q', work.dir);
    fs.rmSync(path.join(work.dir, 'api/price.ts'));
    fs.writeFileSync(path.join(work.dir, 'api/tax.ts'), 'debugger;\n');
    const output = path.join(tempDir('ctx-hook'), 'output');
    const quote = (file: string): string => `'${file.replaceAll('\\', '/')}'`;
    const commands = ['review --diff', 'check --staged'].map(
      (words) => `${quote(process.execPath)} ${quote(CTX)} ${words} >> ${quote(output)} 2>&1`,
    );
    const hook = ['#!/bin/sh', 'cd api', ...commands, 'exit 0\n'].join('\n');
    fs.writeFileSync(path.join(repository.dir, '.git/hooks/pre-commit'), hook, { mode: 0o755 });
    // With `-a`, the changes are only in a temporary index.
    git(work, 'commit', '-qam', 'Remove prices');
    assert.match(fs.readFileSync(output, 'utf8'), /Compute prices[^]*tax\.ts:1/);
  });
});
