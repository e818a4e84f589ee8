/**
 * UI tests of the local hub's lifecycle, using the packaged VSIX: extension update, reboot, manual stop and uninstall.
 */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { isProcessAlive } from '../../../../core/machine/files/platform';
import { readHubFile } from '../../../../core/machine/local-hub/hub-file';
import { saveStartedHub } from '../../../../extension/hub/bundle-copy';
import { CTX, until, userEnv } from '../../../support/processes';
import { story } from '../../../support/story';
import { Driver } from '../support/driver';
import { makeProject } from '../support/fixture';
import { freePort, hubDataDir, killHub, readHub } from '../support/hub';
import { CURRENT_VERSION, OLD_VERSION, startOldHub } from '../support/old-hub';
import { uiSetup } from '../support/ui-setup';
import { openWorkbench, type Workbench } from '../support/workbench';

const STEP_DEADLINE_MS = 300_000;
const START_DEADLINE_MS = 60_000;

story('the local hub lifecycle', function () {
  this.timeout(STEP_DEADLINE_MS);

  let bench: Workbench;
  let alpha: Driver | undefined;
  const { shots, ...setup } = uiSetup();

  async function open(): Promise<Driver> {
    alpha = new Driver(await bench.openWindow({ open: path.join(bench.dir, 'alpha') }), shots);
    await alpha.ready();
    await alpha.openFeed();
    return alpha;
  }

  /** Closes the window as if the machine were shutting down: VS Code exits cleanly, but the hub might not. */
  async function closeWindow(): Promise<void> {
    await alpha?.page.close({ runBeforeUnload: true });
    await until('the window is closed', () => alpha?.page.isClosed());
  }

  before(async () => {
    const port = await freePort();
    bench = await openWorkbench({ ...setup, machineSettings: { 'ctxHub.localHub.port': port } });
    makeProject(path.join(bench.dir, 'alpha'));
    startOldHub(bench.home, path.join(bench.dir, 'old'), port, path.join(bench.dir, 'alpha'));
  });

  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await alpha?.saveScreenshot('failed-time').catch(() => undefined);
  });

  after(() => (bench as Workbench | undefined)?.close());

  it('keeps an older hub running until the user accepts the restart', async () => {
    const old = readHub(bench.home);
    assert.equal(old?.version, OLD_VERSION, 'it is older');
    const window = await open();
    const offer = `The local hub is running version ${OLD_VERSION}, but the extension is version ${CURRENT_VERSION}`;
    await window.toasts(offer).waitFor();
    await window.screenshot('30-version-skew');
    assert.equal(readHub(bench.home)?.pid, old.pid, 'the hub is not restarted without consent');
    await window.clickToast(offer, 'Restart Hub');
    const hub = await until(
      'the new one runs',
      () => [readHub(bench.home)].find((candidate) => candidate?.version === CURRENT_VERSION),
      START_DEADLINE_MS,
    );
    assert.equal(hub.port, old.port, 'projects have its address');
    assert.equal(isProcessAlive(old.pid), false);
    await window.connected();
  });

  it('restarts the hub after a reboot when a connected project is opened', async () => {
    await closeWindow();
    const gone = killHub(bench.home);
    await until('it is dead', () => !isProcessAlive(gone.pid));
    const window = await open();
    const hub = await until(
      'it runs again',
      () => [readHub(bench.home)].find((candidate) => candidate !== undefined && candidate.pid !== gone.pid),
      START_DEADLINE_MS,
    );
    assert.equal(hub.port, gone.port);
    await window.connected();
  });

  it('restarts its own hub once an update has deleted the Node.js that runs it', async () => {
    await closeWindow();
    const gone = killHub(bench.home);
    await until('it is dead', () => !isProcessAlive(gone.pid));
    const node = path.join(bench.dir, 'node-before-update');
    fs.copyFileSync(process.execPath, node);
    execFileSync(node, [CTX, 'hub', 'start', '--daemon'], { env: userEnv(bench.home) });
    const stale = readHub(bench.home) ?? assert.fail('no hub runs');
    const dataDir = hubDataDir(bench.home);
    await saveStartedHub(path.dirname(dataDir), { dataDir, nonce: readHubFile(dataDir)?.nonce ?? '' });
    fs.rmSync(node);

    const window = await open();
    const hub = await until(
      'it has restarted',
      () => [readHub(bench.home)].find((candidate) => candidate !== undefined && candidate.pid !== stale.pid),
      START_DEADLINE_MS,
    );
    assert.equal(hub.port, stale.port);
    await window.connected();
  });

  it('does not restart a hub that the user stopped', async () => {
    const window = alpha;
    const running = readHub(bench.home);
    assert.ok(window !== undefined && running !== undefined);
    await window.palette('Stop Local Hub');
    await window.dialog('All projects on this machine use this hub').waitFor();
    await window.screenshot('31-stop');
    await window.clickDialog('Stop');
    await until('it has ended', () => !isProcessAlive(running.pid), START_DEADLINE_MS);
    await window.welcome('The local hub is stopped').waitFor();
    await window.status(/ctx Hub · stopped/);
    await window.screenshot('32-stopped');
    await closeWindow();
    const again = await open();
    // This appears only after the extension in this window has checked the hub.
    await again.welcome('The local hub is stopped').waitFor();
    assert.equal(isProcessAlive(readHub(bench.home)?.pid ?? running.pid), false);
    await again.clickWelcome('Start Local Hub');
    await again.connected();
  });

  it('stops the hub and removes the CLI copies on uninstall, but keeps the entries', async () => {
    const running = readHub(bench.home);
    const copies = path.join(bench.home, '.ctx', 'bin');
    assert.ok(running !== undefined && isProcessAlive(running.pid) && fs.existsSync(copies));
    await bench.uninstall('ctx-hub.ctx-hub', () => !fs.existsSync(copies));
    assert.equal(isProcessAlive(running.pid), false);
    assert.ok(fs.existsSync(path.join(hubDataDir(bench.home), 'entries.jsonl')));
  });
});
