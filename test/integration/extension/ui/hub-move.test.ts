/** The owner of the editor's local hub follows it to a server, and the editor leaves the old copy alone. */

import assert from 'node:assert/strict';
import path from 'node:path';
import { isProcessAlive } from '../../../../core/machine/files/platform';
import { hubCommand, logEntries, startInCopy } from '../../../support/hub-log';
import type { HubProcess } from '../../../support/hub-process';
import { ctx, until, userEnv } from '../../../support/processes';
import { succeeded } from '../../../support/projects';
import { story } from '../../../support/story';
import { Driver } from '../support/driver';
import { makeProject } from '../support/fixture';
import { freePort, hubDataDir, killHub, readHub } from '../support/hub';
import { uiSetup } from '../support/ui-setup';
import { openWorkbench, type Workbench } from '../support/workbench';

story('a local hub that moves to a server', function () {
  this.timeout(300_000);

  let bench: Workbench;
  let window: Driver;
  let server: HubProcess;
  const { shots, ...setup } = uiSetup();
  const projectDir = (): string => path.join(bench.dir, 'alpha');

  async function open(): Promise<void> {
    window = new Driver(await bench.openWindow({ open: projectDir() }), shots);
    await window.ready();
    await window.openFeed();
  }

  before(async () => {
    bench = await openWorkbench({ ...setup, machineSettings: { 'ctxHub.localHub.port': await freePort() } });
    makeProject(projectDir());
    await open();
    await window.palette('Start Sharing on This Machine');
    await window.connected();
    const dataDir = path.join(bench.dir, 'moved-hub');
    succeeded(await hubCommand(hubDataDir(bench.home), 'backup', dataDir));
    server = await startInCopy({ dataDir });
  });

  after(async () => {
    await (server as HubProcess | undefined)?.kill9();
    await (bench as Workbench | undefined)?.close();
  });

  it('follows when the new address is entered, and warns that the old copy still runs', async () => {
    await window.palette('Connect to a Hub');
    await window.answer([['Connect to a Hub (1/3)', server.address]]);
    await window.toasts('An old copy of the hub still runs').waitFor();
    await window.connected();
  });

  it('stays with the server after a reboot, and does not start the old copy', async () => {
    await window.page.close({ runBeforeUnload: true });
    await until('the window is closed', () => window.page.isClosed());
    const oldCopy = killHub(bench.home);
    await until('it is dead', () => !isProcessAlive(oldCopy.pid));
    await open();
    await window.connected();
    const args = ['add', 'convention', 'Written after the move', '--share'];
    succeeded(await ctx(args, { cwd: projectDir(), env: userEnv(bench.home) }));
    assert.equal(logEntries(server.dataDir).length, 1);
    assert.equal(readHub(bench.home)?.pid, oldCopy.pid);
  });
});
