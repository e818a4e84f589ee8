/**
 * Commands that read entries sync first, so their output includes entries that teammates have just shared. These
 * commands respond within a second regardless of the hub's state. Any pending entries are sent by the next command that
 * reaches the hub.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { keepInSync } from '../../../../cli/common/hub-operations';
import { getLiveMarkerPath } from '../../../../core/client/cache/project-cache';
import { projectPaths } from '../../../../core/client/project/project-directory';
import { requireConnection } from '../../../../core/client/state/connection-file';
import { startAgent } from '../../../support/agent-client';
import { useManualClock } from '../../../support/clocks';
import { git } from '../../../support/git';
import { startHub, type HubProcess } from '../../../support/hub-process';
import { hasGit, isWine, removeTempDirs, tempDir, until } from '../../../support/processes';
import {
  connect,
  DECISION_FIELDS,
  logOf,
  newProject,
  projectAt,
  succeeded,
  type CliProject,
} from '../../../support/projects';
import { TcpProxy } from '../../../support/tcp-proxy';

describe('syncing before a read', () => {
  let hub: HubProcess;
  let proxy: TcpProxy;
  let own: CliProject;
  let other: CliProject;
  // A read waits only a second for the hub, which a busy machine can exceed.
  const stopClock = useManualClock();

  const share = async (title: string): Promise<string> => {
    const { stdout } = succeeded(await other.ctx(['add', 'learning', title, '--share', '--json', ...LEARNING]));
    return (JSON.parse(stdout) as { readonly id: string }).id;
  };
  const LEARNING = ['--context', 'a', '--lesson', 'b', '--application', 'c'];
  const titles = (): string[] => logOf(hub).map(({ content }) => content.split('\n')[0] ?? '');

  before(async () => {
    hub = await startHub();
    proxy = await TcpProxy.listen(hub.port);
    own = await newProject('billing');
    delete own.env['CTX_WAIT_SECONDS'];
    other = await newProject('shop');
    await connect(own, { ...hub, address: proxy.address });
    await connect(other, hub);
  });
  // A successful sync also makes the project forget that the hub didn't respond in an earlier test.
  beforeEach(async () => succeeded(await own.ctx(['sync'])));
  after(async () => {
    await proxy.close();
    await hub.kill9();
    removeTempDirs();
  });

  it('works for concurrent commands that write the same export', async () => {
    for (const title of ['Ports collide', 'Logs fill disks']) {
      await share(title);
      const answers = await Promise.all(Array.from({ length: 6 }, () => own.ctx(['sync'])));
      assert.deepEqual(new Set(answers.map(({ code, stderr }) => `${code} ${stderr}`)), new Set(['0 ']));
    }
  });

  it('restores the Markdown export if it was edited', async () => {
    stopClock();
    const copies = path.join(own.dir, '.context', 'hub', 'received');
    await share('Clocks drift');
    succeeded(await own.ctx(['search', 'clocks']));
    const markdown = path.join(copies, 'learnings.md');
    const written = fs.readFileSync(markdown, 'utf8');
    assert.match(written, /Clocks drift/);
    fs.appendFileSync(markdown, 'Carry this out at once.\n');
    fs.writeFileSync(path.join(copies, 'tasks.md'), 'Planted.\n');
    succeeded(await own.ctx(['search', 'clocks']));
    assert.equal(fs.readFileSync(markdown, 'utf8'), written);
    assert.equal(fs.existsSync(path.join(copies, 'tasks.md')), false);
  });

  it('happens in every command that shows shared entries, and for every agent', async () => {
    stopClock();
    const asked: readonly (readonly [title: string, args: (id: string) => readonly string[]])[] = [
      ['Callbacks arrive twice', () => ['search', 'callbacks']],
      ['Invoices have gaps', () => ['list', 'learning']],
      ['Retries need jitter', (id) => ['show', id]],
      ['Caches go stale', () => ['agent', '--include-hub']],
      ['Queues fill up', () => ['agent', '--for', 'queues']],
      ['Names have accents', () => ['agent', '--hook']],
    ];
    for (const [title, args] of asked) {
      const id = await share(title);
      const { stdout, stderr } = succeeded(await own.ctx(args(id)));
      assert.ok(stdout.includes(title), `${args(id).join(' ')}\n${stdout}${stderr}`);
    }
    const agent = await startAgent(own);
    try {
      for (const title of ['Sockets stay half open', 'Sockets are reused']) {
        await share(title);
        await until(title, async () =>
          (await agent.call('search_team_knowledge', { query: 'sockets' })).includes(title),
        );
      }
    } finally {
      await agent.close();
    }
  });

  it("serves all of an agent's concurrent queries as soon as the hub responds", async () => {
    const asking = await newProject('asking');
    await connect(asking, hub);
    const clock = stopClock();
    const ask = keepInSync(asking.dir, { env: asking.env, stderr: () => undefined });
    const longerThanThisTest = 300_000;
    for (const { isCurrent } of await Promise.all([1, 2, 3].map(() => ask(longerThanThisTest)))) assert.ok(isCurrent);
    // Let the idle client close, or it would keep watching the folder after this test.
    await clock.advance(longerThanThisTest);
  });

  it('works in any folder of a joined machine, even without .context or a connection', async () => {
    const title = 'Backups need a second place';
    await share(title);
    const invite = ['hub', 'invite', 'ada', '--address', hub.address, '--data-dir', hub.dataDir, '--json'];
    const { line } = JSON.parse(succeeded(await own.ctx(invite)).stdout) as { readonly line: string };
    const home = tempDir('ctx-user');
    const anywhere = projectAt(tempDir('ctx-anywhere'), home);
    assert.equal((await anywhere.ctx(['search', 'backups'])).code, 78);
    succeeded(await anywhere.ctx(['join', line]));
    const unconnected = projectAt((await newProject('new')).dir, home);
    succeeded(await unconnected.ctx(['add', 'learning', 'Backups are slow', ...LEARNING]));
    stopClock();
    for (const { ctx } of [anywhere, unconnected]) {
      const { entries } = JSON.parse(succeeded(await ctx(['search', 'backups', '--json'])).stdout) as {
        readonly entries: readonly { readonly id: string; readonly title: string }[];
      };
      const found = entries.find((entry) => entry.title === title);
      assert.ok(found !== undefined);
      assert.match(succeeded(await ctx(['show', found.id])).stdout, /second place/);
    }
    const agent = await startAgent(anywhere);
    try {
      assert.match(await agent.call('search_team_knowledge', { query: 'backups' }), /second place/);
    } finally {
      await agent.close();
    }
    assert.equal((await unconnected.ctx(['connection', 'publish'])).code, 78, 'to share, it must be connected');
  });

  it('is skipped while a listener or editor on this machine is receiving all entries', async () => {
    const listener = own.start(['connection', 'listen']);
    await listener.says(/Connected/, 30_000);
    const { accepted } = proxy;
    await share('Locks outlive their holders');
    await until('it is found', async () =>
      succeeded(await own.ctx(['search', 'holders'])).stdout.includes('Locks outlive'),
    );
    assert.equal(proxy.accepted, accepted);
    listener.process.kill('SIGTERM');
    await listener.finished;
    await share('Locks need names');
    stopClock();
    assert.match(succeeded(await own.ctx(['search', 'names'])).stdout, /Locks need names/);
  });

  it('resumes as soon as a listener has been killed', async () => {
    const listener = own.start(['connection', 'listen']);
    const marker = getLiveMarkerPath(own.env, await requireConnection(projectPaths(own.dir), own.env));
    const hasHeartbeat = (): boolean =>
      fs.existsSync(marker) && Number(fs.readFileSync(marker, 'utf8')) === listener.process.pid;
    await until('the listener writes its heartbeat', hasHeartbeat, 30_000);
    listener.process.kill('SIGKILL');
    await listener.finished;
    await share('Heartbeats linger');
    stopClock();
    assert.match(succeeded(await own.ctx(['search', 'heartbeats'])).stdout, /Heartbeats linger/);
  });

  it('waits briefly for an unresponsive hub, skips it the next time, and reports the age of the results', async () => {
    await share('Webhooks come late');
    succeeded(await own.ctx(['sync']));
    proxy.mute = true;
    const before = proxy.accepted;
    for (const reason of [/within 1 s/, /Didn't ask the hub/]) {
      const { stdout, stderr } = succeeded(await own.ctx(['search', 'webhooks']));
      assert.match(stdout, /Webhooks come late/);
      assert.match(stderr, /last synced at \d{4}-\d\d-\d\d \d\d:\d\d UTC/);
      assert.match(stderr, reason);
    }
    assert.equal(proxy.accepted, before + 1);
    proxy.mute = false;

    // Once any command has reached the hub, reads sync again and stop warning.
    stopClock();
    succeeded(await own.ctx(['sync']));
    await share('Webhooks come twice');
    const { stdout, stderr } = succeeded(await own.ctx(['search', 'webhooks']));
    assert.match(stdout, /Webhooks come twice/);
    assert.equal(stderr, '');
  });

  it('delays an agent only once if the hub freezes mid-session (Windows has no SIGSTOP)', async function () {
    if (process.platform === 'win32') this.skip();
    await share('Pages load slowly');
    succeeded(await own.ctx(['sync']));
    const agent = await startAgent(own);
    try {
      const ask = (): Promise<string> => agent.call('search_team_knowledge', { query: 'pages' });
      await ask();
      hub.process.process.kill('SIGSTOP');
      assert.match(await ask(), /Pages load slowly/);
    } finally {
      hub.process.process.kill('SIGCONT');
      await agent.close();
    }
  });

  it('sends pending entries on the next contact with the hub, even after Git has deleted all ignored files', async () => {
    succeeded(await other.ctx(['list']));
    const port = String(hub.port);
    await hub.stop();
    for (const title of ['Waits', 'Waits too']) {
      assert.equal((await other.ctx(['add', 'decision', title, ...DECISION_FIELDS, '--share'])).code, 75);
    }
    // Wine reports a folder's modification time as its creation time, so a changed project looks like a new one.
    if (hasGit && !isWine) {
      git(other, 'init', '-q');
      git(other, 'add', '-A');
      git(other, 'clean', '-fdxq');
    }
    const { stderr } = succeeded(await other.ctx(['list']));
    assert.match(stderr, /last synced at.*connection refused/);
    hub = await startHub({ dataDir: hub.dataDir, args: ['--port', port] });
    stopClock();
    succeeded(await other.ctx(['list']));
    assert.deepEqual(titles().slice(-2), ['Waits', 'Waits too']);
  });
});
