/** `ctx hub status` names the real cause, where the obvious one would send an operator the wrong way. */

import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { explainFullDisk } from '../../../hub/runtime/health-checks';
import { publishAnywhere } from '../../support/cluster-clients';
import { expectHealthy } from '../../support/hub-health';
import { hubCommand, published } from '../../support/hub-log';
import { type HubProcess, registerClient, startHub } from '../../support/hub-process';
import { invited, operate } from '../../support/people';
import { ctx, removeTempDirs, tempDir, until, userEnv } from '../../support/processes';
import { revertMajority } from '../../support/reverted-majority';

const isRoot = process.platform === 'linux' && process.getuid?.() === 0;

async function readStatus({ dataDir }: Pick<HubProcess, 'dataDir'>): Promise<string> {
  const { stdout, stderr } = await hubCommand(dataDir, 'status');
  return stdout + stderr;
}

describe('the status of a hub', () => {
  const cleanups: (() => unknown)[] = [];
  afterEach(async () => {
    for (const cleanUp of cleanups.splice(0).reverse()) await cleanUp();
  });
  after(removeTempDirs);

  async function start(dataDir?: string): Promise<HubProcess> {
    const hub = await startHub(dataDir === undefined ? {} : { dataDir });
    cleanups.push(hub.kill9);
    return hub;
  }

  it('says that the disk has no free inodes, and so does a start (needs Linux and root)', async function () {
    if (!isRoot) this.skip();
    const disk = tempDir('ctx-small-disk');
    execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=200m,nr_inodes=100', 'tmpfs', disk]);
    cleanups.push(() => spawnSync('umount', ['-l', disk]));
    const hub = await start(path.join(disk, 'data'));
    const takeInodes = (): void =>
      assert.throws(() => {
        for (;;) fs.mkdtempSync(path.join(disk, 'other-'));
      }, /ENOSPC/);

    takeInodes();
    const status = await until('it has a problem', async () => /^Problem.*/ms.exec(await readStatus(hub))?.[0]);
    assert.match(status, /no free inodes/);
    assert.doesNotMatch(status, /Free up/);
    // A cluster node's writes need new files, so it raises this alert too.
    const [alert] = explainFullDisk([{ name: 'disk_full', what: "This node's disk is full." }], hub.dataDir);
    assert.match(alert?.what ?? '', /no free inodes/);
    await hub.kill9();
    fs.rmSync(path.join(hub.dataDir, 'reserve'), { force: true });
    takeInodes();
    assert.match((await hubCommand(hub.dataDir, 'start', '--port', '0')).stderr, /no free inodes/);
  });

  it('says why the hub last exited, until it is stopped cleanly', async () => {
    const killed = await start();
    const { dataDir } = killed;
    await killed.kill9();
    assert.match(await readStatus(killed), /No hub is running.*was killed/);

    const other = await start();
    const home = tempDir();
    await ctx(['hub', 'start', '--port', String(other.port), '--data-dir', dataDir], { cwd: home, env: userEnv(home) });
    assert.match(await readStatus(killed), /No hub is running.*is in use/);

    await (await start(dataDir)).kill9();
    const restarted = await start(dataDir);
    assert.match(await readStatus(restarted), /healthy.*^Note: .*was killed/ms);
    await restarted.stop();
    assert.doesNotMatch(await readStatus(restarted), /last exit/);
  });

  it("doesn't tell a second container on the same volume that no hub is running (needs Linux and root)", async function () {
    const wrap = ['unshare', '--pid', '--net', '--fork', '--mount-proc', '--kill-child'];
    if (!isRoot || spawnSync('unshare', [...wrap.slice(1), 'true']).status !== 0) this.skip();
    const hub = await start();
    const home = tempDir();
    const inContainer = (...args: string[]) =>
      ctx(['hub', ...args, '--data-dir', hub.dataDir], { cwd: home, env: userEnv(home), wrap });

    for (const args of [['status'], ['status', '--exit-code'], ['invite', 'ada'], ['stop'], ['backup', 'copy']]) {
      const { code, stdout, stderr } = await inContainer(...args);
      assert.notEqual(code, 0);
      assert.match(stderr, /another container.*docker compose exec/, args.join(' '));
      assert.doesNotMatch(stdout + stderr, /No hub is running|not running/);
    }
    await hub.kill9();
    fs.utimesSync(path.join(hub.dataDir, 'hub.lock'), 0, 0);
    assert.match((await inContainer('status')).stderr, /No hub is running/);
  });

  for (const laterChanges of [0, 5]) {
    it(`says that the histories differ, and blames no node, after a reverted majority made ${laterChanges} changes`, async () => {
      let token = '';
      const { intact, reverted } = await revertMajority(cleanups, {
        before: async (hub) => {
          ({ token } = await registerClient(hub, 'shop'));
          await invited(hub, 'mallory');
        },
        lost: (hub) => operate(hub, 'remove', 'mallory'),
      });
      for (let count = 0; count < laterChanges; count++)
        await publishAnywhere(reverted, token, published(`e-${count}`));
      await intact.restart();

      for (const node of [intact, ...reverted]) {
        const status = await until(
          'it says so',
          async () => /^Problem: +The history.*/ms.exec(await readStatus(node))?.[0],
        );
        assert.ok(status.includes(`(${intact.address})`), status);
        assert.doesNotMatch(status, /behind|disk and network|not applied/);
      }
      assert.match(await readStatus(intact), /history differs from node \d's/);

      // The advice restores the lost removal.
      await Promise.all([intact, ...reverted].map(({ hub }) => hub.kill9()));
      assert.equal((await hubCommand(intact.dataDir, 'recover', '--force')).code, 0);
      await expectHealthy(await intact.restart());
      assert.match((await hubCommand(intact.dataDir, 'invite', 'mallory')).stderr, /removed/);
    });
  }
});
