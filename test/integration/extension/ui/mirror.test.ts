/** An owner mirrors the open repository with the editor's own hub. */
import assert from 'node:assert/strict';
import path from 'node:path';
import { git } from '../../../support/git';
import { until } from '../../../support/processes';
import { logOf, projectAt, succeeded } from '../../../support/projects';
import { formatAdr, newUpstream } from '../../../support/upstream';
import { Driver } from '../support/driver';
import { freePort } from '../support/hub';
import { uiSetup } from '../support/ui-setup';
import { openWorkbench, type Workbench } from '../support/workbench';

describe('mirroring a repository', function () {
  this.timeout(300_000);
  const { shots, ...setup } = uiSetup();
  let bench: Workbench | undefined;

  after(() => bench?.close());

  it('shows what it found, publishes nothing if the owner cancels, and then follows merges', async () => {
    bench = await openWorkbench({ ...setup, machineSettings: { 'ctxHub.localHub.port': await freePort() } });
    const upstream = newUpstream('shop', { 'docs/adr/0001-cron.md': formatAdr('Run jobs with cron') });
    const terminal = projectAt(path.join(bench.dir, 'shop'), bench.home);
    git(upstream, 'clone', '-q', upstream.dir, terminal.dir);
    const window = new Driver(await bench.openWindow({ open: terminal.dir }), shots);
    await window.ready();
    await window.openFeed();
    await window.palette('Start Sharing on This Machine');
    await window.connected();
    const { stdout } = succeeded(await terminal.ctx(['hub', 'status', '--json']));
    const dataDir = (JSON.parse(stdout) as { status: { data_dir: string } }).status.data_dir;

    for (const button of ['Cancel', 'Mirror']) {
      await window.feedMenu('Mirror This Repository');
      await window.dialog('merged into main, which is now 1 decision record').waitFor({ timeout: 60_000 });
      assert.deepEqual(logOf({ dataDir }), []);
      await window.screenshot('mirror-preview');
      await window.clickDialog(button);
    }
    await until('the record is published', () => logOf({ dataDir }).length === 1, 60_000);
    upstream.merge({ 'docs/adr/0002-queue.md': formatAdr('Use a queue') });
    succeeded(await terminal.ctx(['hub', 'mirror', '--now']));
    await window.row('Use a queue').waitFor({ timeout: 60_000 });
  });
});
