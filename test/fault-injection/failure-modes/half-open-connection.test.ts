/** FM-11: both ends detect a half-open connection within 30 s. */

import assert from 'node:assert/strict';
import { RemoteClock } from '../../support/clocks';
import { startHub, type HubProcess } from '../../support/hub-process';
import { removeTempDirs, start, until } from '../../support/processes';
import { connect, newProject, succeeded, type CliProject } from '../../support/projects';
import { TcpProxy } from '../../support/tcp-proxy';

describe('FM-11: both ends detect a half-open connection', () => {
  let hub: HubProcess;
  let proxy: TcpProxy;
  let reader: CliProject;
  let hubClock: RemoteClock;

  before(async () => {
    hubClock = new RemoteClock();
    hub = await startHub({ env: hubClock.env });
    proxy = await TcpProxy.listen(hub.port);
    reader = await newProject('reader');
    await connect(reader, { ...hub, address: proxy.address });
  });
  after(async () => {
    await proxy.close();
    await hub.kill9();
    removeTempDirs();
  });

  async function sessions(): Promise<number> {
    const { stdout } = succeeded(await reader.ctx(['hub', 'status', '--json', '--data-dir', hub.dataDir]));
    return Number(/"sessions":\s*(\d+)/.exec(stdout)?.[1]);
  }

  it('the listener times out and reconnects, and the hub drops the session', async () => {
    const clientClock = new RemoteClock();
    const listener = start(['connection', 'listen'], { cwd: reader.dir, env: { ...reader.env, ...clientClock.env } });
    try {
      await listener.says(/up to date/);
      const before = await sessions();
      const accepted = proxy.accepted;
      proxy.stall();
      // The client cannot reconnect yet, so the hub counts only the dead session.
      proxy.mute = true;
      assert.equal(proxy.faults, 1);
      // The clocks stand still after these 30 s, so a longer timeout would never expire.
      await Promise.all([clientClock.advance(30_000), hubClock.advance(30_000)]);
      await listener.says(/did not respond|was lost|Next attempt/);
      await until('the hub dropped it', async () => (await sessions()) === before - 1);
      await Promise.all([clientClock.resume(), hubClock.resume()]);
      proxy.mute = false;
      await until('reconnected', () => proxy.accepted > accepted && proxy.open > 0, 40_000);
    } finally {
      proxy.mute = false;
      listener.process.kill('SIGTERM');
      await listener.finished;
    }
  });
});
