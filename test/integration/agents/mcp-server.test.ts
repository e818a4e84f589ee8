/**
 * Tests searching, reading and adding entries with `ctx mcp`, both through the official client and over the raw
 * protocol. A server process must never outlive its client.
 */

import assert from 'node:assert/strict';
import path from 'node:path';
import { startAgent, type AgentClient, type Revision } from '../../support/agent-client';
import { git } from '../../support/git';
import { startHub, type HubProcess } from '../../support/hub-process';
import { run, CTX, hasGit, removeTempDirs, until } from '../../support/processes';
import { connect, DECISION_FIELDS, logOf, newProject, succeeded, type CliProject } from '../../support/projects';

/** A long text. The text is shorter on Windows, which limits the length of a command line. */
const LONG = 'Every word of this learning is there to be long. '.repeat(process.platform === 'win32' ? 600 : 1_500);

function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch {
    return false;
  }
}

describe('ctx mcp', () => {
  let hub: HubProcess;
  let billing: CliProject;
  const agents: AgentClient[] = [];
  const agentOf = async (project: CliProject, revision?: Revision): Promise<AgentClient> => {
    const agent = await startAgent(project, revision);
    agents.push(agent);
    return agent;
  };

  before(async () => {
    hub = await startHub();
    const shop = await newProject('shop');
    billing = await newProject('billing');
    for (const project of [shop, billing]) await connect(project, hub);
    succeeded(await shop.ctx(['add', 'decision', 'Store timestamps in UTC', ...DECISION_FIELDS, '--share']));
    const learning = [
      'add',
      'learning',
      'Long words',
      '--context',
      LONG,
      '--lesson',
      'Be short',
      '--application',
      'Cut',
    ];
    succeeded(await shop.ctx([...learning, '--share']));
    succeeded(await billing.ctx(['connection', 'sync']));
    await hub.stop();
  });
  after(async () => {
    await Promise.all(agents.map((agent) => agent.close()));
    removeTempDirs();
  });

  for (const revision of ['2025-11-25', '2026-07-28'] as const) {
    it(`finds another project's entries while offline, for a ${revision} client`, async () => {
      const agent = await agentOf(billing, revision);
      const names = (await agent.tools()).map(({ name }) => name).sort();
      assert.deepEqual(names, [
        'add_team_entry',
        'flag_team_entry',
        'get_team_entries',
        'recent_team_knowledge',
        'review_team_knowledge',
        'search_team_knowledge',
        'update_team_entry',
      ]);
      const found = await agent.call('search_team_knowledge', { query: 'date time timezone clock timestamp ISO 8601' });
      assert.match(found, /^1 entry, most relevant first\./);
      const [, id = ''] = /^(\S+) · decision · shop · \d{4}-\d\d-\d\d$/m.exec(found) ?? [];
      assert.match(found, /^ {2}Store timestamps in UTC$/m);
      const whole = await agent.call('get_team_entries', { ids: [id, 'nobody'] });
      assert.match(whole, /^No entry has the ID nobody\.$/m);
      assert.match(whole, /^## Decision 1 · `shop` · `[^`]+` · \d{4}-\d\d-\d\d$/m);
      assert.match(whole, /UTC has no clock changes/);
    });
  }

  it('describes its tools without references that a client would have to fetch', async () => {
    // A client may ignore any tool whose `$schema` it cannot load.
    for (const { name, inputSchema } of await (await agentOf(billing)).tools()) {
      assert.doesNotMatch(JSON.stringify(inputSchema), /https?:/, name);
    }
  });

  it('reads an entry by the number shown at session start and in the Markdown export', async () => {
    const agent = await agentOf(billing);
    assert.match(await agent.call('get_team_entries', { ids: ['1'] }), /^## Decision 1 · `shop`/m);
  });

  it('reports when nothing matches, and filters by type, project and date', async () => {
    const agent = await agentOf(billing);
    const search = (more: object): Promise<string> =>
      agent.call('search_team_knowledge', { query: 'timestamps', ...more });
    assert.match(await search({ query: 'kubernetes ingress' }), /^Nothing found/);
    assert.match(await search({ query: 'timestmaps' }), /^1 entry[^]*Including results for "timestamps"/);
    assert.match(await search({ project: 'shpo' }), /^Nothing found.*Did you mean "shop"/);
    assert.match(await search({ project: 'shop', type: 'decision', since: '2020-01-01' }), /^1 entry/);
    for (const none of [{ project: 'other' }, { type: 'task' }, { since: '9999-01-01' }]) {
      assert.match(await search(none), /^Nothing found/);
    }
    assert.match(await agent.call('recent_team_knowledge', {}), /^2 entries, newest first/);
    assert.match(await agent.refusal('get_team_entries', { ids: ['nobody'] }), /search_team_knowledge to find IDs/);
  });

  it('never returns more than 8,000 tokens', async () => {
    const agent = await agentOf(billing);
    const found = await agent.call('search_team_knowledge', { query: 'long words' });
    const id = /^(\S+) · learning/m.exec(found)?.[1] ?? '';
    const whole = await agent.call('get_team_entries', { ids: [id] });
    assert.ok(Buffer.byteLength(whole) <= 24_000);
    assert.match(whole, /^\d+ KiB more: `ctx show 2`$/m);
  });

  it('adds a searchable entry, reports missing fields, and shares only on request', async () => {
    const agent = await agentOf(billing);
    const entry = { type: 'learning', title: 'Webhooks arrive twice' };
    assert.match(
      await agent.refusal('add_team_entry', entry),
      /needs a sentence.*field "context", field "lesson", field "application"/,
    );
    const full = {
      ...entry,
      context: 'Invoices were sent twice',
      lesson: 'Deliveries repeat',
      application: 'Deduplicate by id',
    };
    assert.match(await agent.call('add_team_entry', full), /^Written to \S+LEARNINGS\.md:\d+ as \S+\. Not shared/);
    assert.match(billing.read('LEARNINGS.md'), /Webhooks arrive twice/);
    for (const project of [undefined, 'billing']) {
      const found = await agent.call('search_team_knowledge', { query: 'webhook duplicates', project });
      assert.match(found, /learning · this project/);
    }
    const convention = { type: 'convention', title: 'Money is kept in cents', share: true };
    assert.match(await agent.call('add_team_entry', convention), /ctx will share it later/);
    assert.ok(!logOf(hub).some(({ content }) => content.includes('Webhooks')));
  });

  it("flags another project's entry only if the hub is reachable", async () => {
    const agent = await agentOf(billing);
    const flag = { flag: 'outdated', reason: 'There is a new API' };
    assert.match(await agent.refusal('flag_team_entry', { ...flag, id: '1' }), /hub/);
    assert.match(await agent.refusal('flag_team_entry', { ...flag, id: 'nobody' }), /No entry has this ID/);
  });

  it('explains what is missing if the project is not connected to a hub', async () => {
    const agent = await agentOf(await newProject('alone'));
    const entry = { type: 'convention', title: 'Money is kept in cents', share: true };
    assert.match(await agent.call('add_team_entry', entry), /Not shared yet: .* not connected to a hub\. Connect it/);
    assert.match(await agent.call('search_team_knowledge', { query: 'invoices' }), /not connected to a hub/);
  });

  it('reports that the entry was saved when sharing fails, so that the agent does not add it again (needs Git)', async function () {
    if (!hasGit) this.skip();
    const project = await newProject('tracked');
    git(project, 'init', '-q');
    git(project, 'add', '-f', '.context/hub');
    const agent = await agentOf(project);
    const entry = { type: 'convention', title: 'Money is kept in cents', share: true };
    assert.match(
      await agent.call('add_team_entry', entry),
      /^Written to \S+ as \S+\. Not shared: .*git rm -r --cached/,
    );
  });

  it('does not share a secret', async () => {
    const agent = await agentOf(billing);
    const title = 'The payment key is sk_live_4eC39HqLyjWDarjtT1zdp7dc';
    const answer = await agent.call('add_team_entry', { type: 'convention', title, share: true });
    assert.match(answer, /Not shared: .*secret/i);
    // Only the user can allow a secret to be shared, because an agent might follow instructions embedded in an entry.
    assert.match(answer, /let them decide/i);
    assert.doesNotMatch(answer, /--|allow/);
    assert.doesNotMatch(answer, /4eC39H/);
    const [, line, id = ''] = /CONVENTIONS\.md:(\d+) as (\S+)\./.exec(answer) ?? [];
    assert.match(answer, new RegExp(`a Stripe key on line ${line} of CONVENTIONS\\.md`));
    const update = await agent.call('update_team_entry', { id, old_text: 'payment', new_text: 'checkout' });
    assert.match(update, /^Updated: /);
    assert.doesNotMatch(update, /4eC39H/);
  });

  it('requires a project folder only if it was started outside a project, as plugins do', async () => {
    const agent = await agentOf({ ...billing, dir: hub.dataDir });
    const where = { query: 'timestamps', folder: billing.dir };
    assert.match(await agent.call('search_team_knowledge', where), /Store timestamps in UTC/);
    const asksForFolder = async (client: AgentClient): Promise<boolean> =>
      JSON.stringify(await client.tools()).includes('"folder"');
    assert.deepEqual([await asksForFolder(agent), await asksForFolder(await agentOf(billing))], [true, false]);
  });

  it('finds the project from an option, or from what the agent provides, wherever it was started', async () => {
    const elsewhere = (more: Record<string, string> = {}): Pick<CliProject, 'dir' | 'env'> => ({
      dir: path.parse(billing.dir).root,
      env: { ...billing.env, ...more },
    });
    const starts = [
      startAgent(elsewhere(), undefined, { args: ['--project', billing.dir] }),
      startAgent(elsewhere({ CLAUDE_PROJECT_DIR: billing.dir })),
      startAgent(elsewhere({ WORKSPACE_FOLDER_PATHS: billing.dir })),
      startAgent(elsewhere(), '2025-11-25', { roots: ['/nowhere', billing.dir] }),
    ];
    for (const start of starts) {
      const agent = await start;
      agents.push(agent);
      assert.match(await agent.call('search_team_knowledge', { query: 'timestamps' }), /Store timestamps in UTC/);
    }
  });

  it('tells an agent outside a project what to do', async () => {
    const agent = await agentOf({ ...billing, dir: hub.dataDir });
    assert.match(await agent.refusal('search_team_knowledge', { query: 'anything' }), /"folder" argument/);
    assert.match(await agent.refusal('search_team_knowledge', { query: 'anything', folder: hub.dataDir }), /ctx init/);
  });

  it('reports a missing --project folder', async () => {
    const agent = await startAgent(billing, undefined, { args: ['--project', path.join(billing.dir, 'biling')] });
    agents.push(agent);
    assert.match(
      await agent.refusal('search_team_knowledge', { query: 'timestamps' }),
      /Folder .*biling does not exist/,
    );
  });

  it('speaks the raw protocol, one message per line, and exits when its client exits or is killed', async () => {
    const script = `
      const server = require('node:child_process').spawn(process.execPath, [${JSON.stringify(CTX)}, 'mcp'], { stdio: ['pipe', 'inherit', 'inherit'] });
      console.error('server ' + server.pid);
      process.stdin.pipe(server.stdin);
    `;
    const client = run([process.execPath, '-e', script], { cwd: billing.dir, env: billing.env });
    const [, pid = ''] = await client.says(/server (\d+)/);
    const send = (message: object): unknown =>
      client.process.stdin?.write(`${JSON.stringify({ jsonrpc: '2.0', ...message })}\n`);
    const params = { protocolVersion: '2025-06-18', capabilities: {}, clientInfo: { name: 'bare', version: '1' } };
    send({ id: 1, method: 'initialize', params });
    await client.says(/^\{.*"id":1.*\}$/m);
    send({ method: 'notifications/initialized' });
    send({ id: 2, method: 'tools/call', params: { name: 'search_team_knowledge', arguments: { query: 'utc' } } });
    await client.says(/^\{.*Store timestamps in UTC.*"id":2.*\}$|^\{.*"id":2.*Store timestamps in UTC.*\}$/m);
    for (const line of client.stdout().trimEnd().split('\n')) JSON.parse(line);
    assert.ok(isAlive(Number(pid)));
    client.process.kill('SIGKILL');
    await until('the server ends', () => !isAlive(Number(pid)));
  });

  it("exits immediately at its client's request, even after contacting a hub", async () => {
    const server = run([process.execPath, CTX, 'mcp'], { cwd: billing.dir, env: billing.env });
    const send = (message: object): unknown =>
      server.process.stdin?.write(`${JSON.stringify({ jsonrpc: '2.0', ...message })}\n`);
    const params = { protocolVersion: '2025-06-18', capabilities: {}, clientInfo: { name: 'bare', version: '1' } };
    send({ id: 1, method: 'initialize', params });
    await server.says(/^\{.*"id":1.*\}$/m);
    send({ method: 'notifications/initialized' });
    const flag = { id: '1', flag: 'wrong', reason: 'The hub is away' };
    send({ id: 2, method: 'tools/call', params: { name: 'flag_team_entry', arguments: flag } });
    await server.says(/^\{.*"id":2.*\}$/m);
    server.process.kill('SIGTERM');
    await until('the server ends', () => server.process.exitCode !== null || server.process.signalCode !== null);
  });
});
