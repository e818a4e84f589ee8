/** FM-72: a crash or a full disk in the middle of an operator's command leaves nothing unclear about a mirror. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { type DiskFaults, diskFaults, diskFaultsImpossible } from '../../support/faults/disk-faults';
import { hubCommand } from '../../support/hub-log';
import { type HubProcess, startHub } from '../../support/hub-process';
import { operate } from '../../support/people';
import { type Finished, removeTempDirs, tempDir } from '../../support/processes';
import { succeeded } from '../../support/projects';
import { formatGuide, listServedGuides } from '../../support/served-guides';
import { formatAdr, type MirrorList, newUpstream, type Upstream } from '../../support/upstream';

describe("a hub that can't finish a command for a mirror (needs Linux and a C compiler)", () => {
  let faults: DiskFaults;
  let hub: HubProcess;
  let shop: Upstream;

  const add = (...args: readonly string[]): Promise<Finished> =>
    hubCommand(hub.dataDir, 'mirror', shop.dir, '--yes', ...args);
  const listStates = async (): Promise<readonly string[]> =>
    (await operate<MirrorList>(hub, 'mirror')).mirrors.map(({ state }) => state.replace(/ok|starting/, 'running'));

  /** Kills the hub halfway through its write of a file. */
  async function crashWhileAdding(file: string, ...args: readonly string[]): Promise<void> {
    // The first pass after a start writes the same files.
    await hubCommand(hub.dataDir, 'mirror', '--now');
    faults.command(`kill-write ${file}.new`);
    await add(...args);
    assert.ok(faults.happened());
    await hub.process.finished;
    hub = await startHub({ dataDir: hub.dataDir, env: faults.env });
  }

  before(function () {
    if (diskFaultsImpossible() !== undefined) this.skip();
    faults = diskFaults(tempDir('ctx-faults'));
    shop = newUpstream('shop', { 'docs/adr/0001-cron.md': formatAdr('Use cron'), 'docs/a.md': formatGuide('Apples') });
  });
  beforeEach(async () => (hub = await startHub({ env: faults.env })));
  afterEach(async () => {
    faults.clear();
    await hub.kill9();
  });
  after(removeTempDirs);

  it('FM-72: has a new or changed mirror running or gone after a crash', async () => {
    await crashWhileAdding('clients.json');
    assert.deepEqual(await listStates(), []);
    await crashWhileAdding('/mirrors.json');
    assert.deepEqual(await listStates(), ['running']);
    await crashWhileAdding('clients.json', '--guides');
    assert.deepEqual(await listStates(), ['running']);
    await crashWhileAdding('/mirrors.json', '--guides');
    succeeded(await hubCommand(hub.dataDir, 'mirror', '--now'));
    assert.equal(await listServedGuides(hub), 'shop/docs/a.md');
    succeeded(await add());
    assert.ok(!fs.existsSync(path.join(hub.dataDir, 'pending-mirrors.json')));
  });

  it('runs a mirror that a full disk has interrupted, once there is space', async () => {
    faults.command('full /mirrors.json.new');
    assert.match((await add()).stderr, /no space left/);
    faults.clear();
    assert.deepEqual(await listStates(), ['running']);
  });

  it("doesn't say that another node runs a mirror whose settings are lost", async () => {
    succeeded(await add());
    await hub.stop();
    fs.rmSync(path.join(hub.dataDir, 'mirrors.json'));
    hub = await startHub({ dataDir: hub.dataDir });
    const { stdout } = await hubCommand(hub.dataDir, 'mirror');
    assert.match(stdout, /shop: stale[^]*ctx hub mirror <url> --project shop/);
  });

  it("says that readers still get a guide that it can't hide or redact on a full disk", async () => {
    succeeded(await add('--guides'));
    faults.command('full guide-holds.json.new');
    for (const command of [
      ['hide', 'shop/docs/a.md'],
      ['redact', 'shop/docs/a.md'],
      ['hide', '--project', 'shop'],
    ]) {
      const { code, stderr } = await hubCommand(hub.dataDir, ...command);
      assert.notEqual(code, 0);
      assert.match(
        stderr,
        /no space left.*Readers still get (?:shop\/docs\/a\.md|the guides of shop)\..*"ctx hub stop"/i,
      );
      assert.equal(await listServedGuides(hub), 'shop/docs/a.md');
    }
    assert.doesNotMatch((await hubCommand(hub.dataDir, 'hide', 'shop/docs/typo.md')).stderr, /Readers/);
    succeeded(await hubCommand(hub.dataDir, 'stop'));
  });
});
