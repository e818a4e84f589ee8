/**
 * FM-17: an entry is saved locally before it is shared. If the hub is unreachable, the command queues the entry in the
 * outbox, prints a warning, and exits with code 75 within 5 s.
 */

import assert from 'node:assert/strict';
import net from 'node:net';
import { useManualClock } from '../../support/clocks';
import { startHub, type HubProcess } from '../../support/hub-process';
import { removeTempDirs, tempDir, until } from '../../support/processes';
import { connect, DECISION_FIELDS, logOf, newProject, succeeded, type CliProject } from '../../support/projects';
import { TcpProxy } from '../../support/tcp-proxy';

describe('FM-17 hub unreachable during a share', () => {
  let hub: HubProcess;
  let proxy: TcpProxy;
  let project: CliProject;
  const stopClock = useManualClock();

  beforeEach(async () => {
    hub = await startHub();
    proxy = await TcpProxy.listen(hub.port);
    project = await newProject('alpha');
    await connect(project, { ...hub, address: proxy.address });
  });
  afterEach(async () => {
    await proxy.close();
    await hub.kill9();
  });
  after(removeTempDirs);

  /** The command gets 5 s if the hub is silent, and no time at all otherwise. */
  async function shareOffline(title: string, isSilent = false): Promise<void> {
    const clock = stopClock();
    const accepted = proxy.accepted;
    const sharing = project.ctx(['add', 'decision', title, ...DECISION_FIELDS, '--share']);
    if (isSilent) {
      await until('the command has connected', () => proxy.accepted > accepted);
      await clock.advance(5_000);
    }
    const finished = await sharing;
    assert.equal(finished.code, 75, finished.stderr);
    assert.match(finished.stderr, /warning: saved locally, not shared/);
    assert.match(project.read('DECISIONS.md'), new RegExp(title));
    assert.match(project.read('hub/outbox.jsonl'), new RegExp(title));
  }

  it('no hub at the address', async () => {
    await hub.kill9();
    await shareOffline('Refused connection');
  });

  it('a hub that accepts the connection but never responds', async () => {
    proxy.mute = true;
    await shareOffline('Accepted and silent', true);
    assert.ok(proxy.faults > 0, 'it was really asked');
  });

  it('a hub that is frozen (SIGSTOP)', async function () {
    if (process.platform === 'win32') this.skip(); // Windows has no SIGSTOP.
    hub.process.process.kill('SIGSTOP');
    try {
      await shareOffline('Frozen hub', true);
    } finally {
      hub.process.process.kill('SIGCONT');
    }
  });

  it('a disconnect at any point of the share neither duplicates nor loses the entry', async () => {
    const titles: string[] = [];
    for (let bytes = 0; bytes < 1_200; bytes += 97) {
      proxy.cuts = [bytes];
      const title = `Cut after ${bytes} bytes.`;
      titles.push(title);
      const finished = await project.ctx(['add', 'decision', title, ...DECISION_FIELDS, '--share']);
      assert.ok(finished.code === 0 || finished.code === 75, finished.stderr);
    }
    assert.ok(proxy.faults >= 8, `only ${proxy.faults} cuts`);
    proxy.cuts = [];
    succeeded(await project.ctx(['connection', 'publish']));
    const shared = logOf(hub).map(({ content }) => content.slice(0, content.indexOf('\n')));
    assert.deepEqual(shared.toSorted(), titles.toSorted());
  });

  it('a server at the address that is not a hub', async () => {
    const other = net.createServer((socket) => {
      socket.on('error', () => undefined);
      socket.once('data', () => socket.end('HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nhi'));
    });
    const { port } = proxy;
    await proxy.close();
    await new Promise<void>((resolve) => other.listen(port, '127.0.0.1', resolve));
    try {
      await shareOffline('Not a hub');
    } finally {
      await new Promise((resolve) => other.close(resolve));
      proxy = await TcpProxy.listen(hub.port);
    }
  });

  it('an unconnected project saves and queues the entry, and suggests the next step', async () => {
    const fresh = await newProject('fresh');
    const finished = await fresh.ctx(['add', 'decision', 'No connection', ...DECISION_FIELDS, '--share']);
    assert.equal(finished.code, 75, finished.stderr);
    assert.match(finished.stderr, /ctx init --share/);
    assert.match(fresh.read('DECISIONS.md'), /No connection/);
    await connect(fresh, hub);
    succeeded(await fresh.ctx(['connection', 'publish']));
    assert.ok(logOf(hub).some(({ content, origin }) => origin === 'fresh' && content.startsWith('No connection')));
  });

  it('a lost key prompts the user to register again, and does not block the local write', async () => {
    const home = tempDir('ctx-user');
    const moved = { ...project.env, HOME: home, USERPROFILE: home };
    const { ctx } = await import('../../support/processes');
    const add = ['add', 'decision', 'Lost key', ...DECISION_FIELDS, '--share'];
    const finished = await ctx(add, { cwd: project.dir, env: moved });
    assert.equal(finished.code, 75, finished.stderr);
    assert.match(finished.stderr, /[Rr]egister again/);
    assert.match(project.read('DECISIONS.md'), /Lost key/);
  });
});
