/** The editor says why it doesn't sync with a hub that is too old, and connects by itself after the upgrade. */

import assert from 'node:assert/strict';
import path from 'node:path';
import { logEntries } from '../../../support/hub-log';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { ctx, until, userEnv } from '../../../support/processes';
import { succeeded } from '../../../support/projects';
import { copyProgramAs } from '../../../support/relabeled-program';
import { story } from '../../../support/story';
import { Driver } from '../support/driver';
import { makeProject } from '../support/fixture';
import { freePort } from '../support/hub';
import { uiSetup } from '../support/ui-setup';
import { openWorkbench, type Workbench } from '../support/workbench';

story('a hub that is too old for the editor', function () {
  this.timeout(300_000);

  let bench: Workbench;
  let window: Driver;
  let hub: HubProcess;
  const { shots, ...setup } = uiSetup();

  async function restartHub(options: { readonly program?: string } = {}): Promise<void> {
    await hub.stop();
    hub = await startHub({ dataDir: hub.dataDir, args: ['--port', String(hub.port)], ...options });
  }

  before(async () => {
    bench = await openWorkbench(setup);
    const project = { cwd: path.join(bench.dir, 'alpha'), env: userEnv(bench.home) };
    makeProject(project.cwd);
    hub = await startHub({ args: ['--port', String(await freePort())] });
    succeeded(await ctx(['connection', 'register', hub.address, '--token-file', hub.adminTokenFile], project));
    await restartHub({ program: copyProgramAs('0.12.0', path.join(bench.dir, 'old')) });
    await ctx(['add', 'convention', 'Written before the upgrade', '--share'], project);
    window = new Driver(await bench.openWindow({ open: project.cwd }), shots);
    await window.ready();
  });

  after(async () => {
    await (hub as HubProcess | undefined)?.kill9();
    await (bench as Workbench | undefined)?.close();
  });

  it('is named in a notification and in the status bar', async () => {
    await window.toasts('Upgrade the hub').waitFor();
    await window.page.locator('.statusbar-item', { hasText: 'upgrade the hub' }).waitFor();
    assert.deepEqual(logEntries(hub.dataDir), []);
  });

  it('gets the queued entry after its upgrade, without a second notification', async () => {
    await restartHub();
    await until('the entry has arrived', () => logEntries(hub.dataDir).length === 1, 120_000);
    await window.connected();
    assert.ok((await window.toasts('Upgrade the hub').count()) <= 1);
  });
});
