/** A command that waits for a sync stops when it is told to, instead of at its own deadline. */

import assert from 'node:assert/strict';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { removeTempDirs, until } from '../../../support/processes';
import { type CliProject, connect, newProject } from '../../../support/projects';
import { TcpProxy } from '../../../support/tcp-proxy';

describe('SIGTERM during a sync (needs POSIX signals)', () => {
  let hub: HubProcess;
  let proxy: TcpProxy;
  let project: CliProject;

  before(async function () {
    if (process.platform === 'win32') this.skip();
    hub = await startHub();
    proxy = await TcpProxy.listen(hub.port);
    project = await newProject('shop');
    await connect(project, { ...hub, address: proxy.address });
    proxy.mute = true;
  });
  after(async () => {
    await (proxy as TcpProxy | undefined)?.close();
    await (hub as HubProcess | undefined)?.stop();
    removeTempDirs();
  });

  for (const flag of ['--merged', '--changed'])
    it(`stops ctx share ${flag}`, async () => {
      const connectionCount = proxy.accepted;
      const command = project.start(['share', flag]);
      await until('the sync has connected', () => proxy.accepted > connectionCount);
      command.process.kill('SIGTERM');
      const { code, stdout } = await command.finished;
      assert.deepEqual([code, stdout], [130, '']);
    });
});
