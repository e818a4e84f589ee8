/**
 * Tests hub connections from inside VS Code, which patches Node's `http` module. The hub's identity must still be
 * verified, and each session must use a single connection.
 */

import assert from 'node:assert/strict';
import path from 'node:path';
import v8 from 'node:v8';
import vm from 'node:vm';
import { findRunningHub } from '../../../../extension/hub/local-hub';
import { changeAccess, listedClients } from '../../../support/access';
import { makeAuthority, makePair } from '../../../support/certificates';
import { backupTarget, hubCommand, startInCopy } from '../../../support/hub-log';
import { startHub, type HubProcess } from '../../../support/hub-process';
import { removeTempDirs, tempDir, until } from '../../../support/processes';
import { connect, projectAt } from '../../../support/projects';
import { fullScale, scaled } from '../../../support/scale';
import { story } from '../../../support/story';
import { TcpProxy } from '../../../support/tcp-proxy';
import { makeProject } from '../support/fixture';
import { shareAs } from '../support/team-hub';
import { closeOpened, extensionApi, homeDir, isLive, openProject, project, run } from './host';
import { say } from './say';

async function withCertificate(): Promise<HubProcess> {
  const folder = tempDir('ctx-tls');
  const { certFile, keyFile } = await makePair(folder, 'hub', { authority: await makeAuthority(folder, 'ours') });
  return startHub({ args: ['--tls-cert', certFile, '--tls-key', keyFile] });
}

const HUBS: Readonly<Record<string, () => Promise<HubProcess>>> = {
  'own-key': () => startHub(),
  'with-a-certificate': withCertificate,
};

const MB = 1024 * 1024;
const MAX_MORE_HEAP = 3 * MB;

/** Heap usage after a garbage collection. */
function usedHeap(): number {
  v8.setFlagsFromString('--expose-gc');
  const collect = vm.runInNewContext('gc') as () => void;
  collect();
  return process.memoryUsage().heapUsed;
}

story('a hub registered with the CLI', () => {
  let hub: HubProcess | undefined;
  let proxy: TcpProxy | undefined;

  afterEach(async () => {
    await closeOpened();
    await hub?.stop();
    await proxy?.close();
    hub = undefined;
    proxy = undefined;
  });
  after(removeTempDirs);

  async function openOver(
    name: string,
    started: HubProcess,
    prepare?: (line: TcpProxy) => Promise<void>,
  ): Promise<TcpProxy> {
    hub = started;
    proxy = await TcpProxy.listen(hub.port);
    const dir = makeProject(path.join(path.dirname(project('alpha').root), name));
    const address = hub.address.replace(/\d+$/, String(proxy.port));
    await connect(projectAt(dir, homeDir()), { ...hub, address });
    await prepare?.(proxy);
    await openProject(dir);
    await until('the project is live', () => isLive(name), 20_000);
    return proxy;
  }

  for (const [name, begin] of Object.entries(HUBS)) {
    it(`${name}: the project is live, over one connection`, async () => {
      assert.equal((await openOver(name, await begin())).open, 1);
    });
  }

  it('connects a restricted client only once, even though it then saves its permissions', async () => {
    const name = 'limited';
    const started = await startHub();
    let before = 0;
    const line = await openOver(name, started, async ({ accepted }) => {
      const [own] = await listedClients(started);
      await changeAccess(started, 'grant', own?.client_id ?? '?', '--types', 'convention');
      before = accepted;
    });
    await run('refreshFeed');
    await until('the project is live', () => isLive(name), 20_000);
    assert.equal(line.accepted, before + 1);
  });

  it('does not leak memory across reconnects', async () => {
    const name = 'often-lost';
    const line = await openOver(name, await startHub());
    const { reconnectNow } = await extensionApi();
    const reconnect = async (times: number): Promise<void> => {
      for (let time = 0; time < times; time++) {
        line.reset();
        await until('the loss is noticed', async () => !(await isLive(name)));
        // Refreshing also reloads every project and redraws the window, which costs far more than reconnecting.
        if (fullScale || time % 10 === 0) await run('refreshFeed');
        else reconnectNow(name);
        await until('the project is live again', () => isLive(name), 20_000);
      }
    };
    // Warm up first: code loaded for the first reconnect stays in memory.
    await reconnect(10);
    const times = scaled(50, 1_000);
    const growth: number[] = [];
    // The heap is shared with VS Code and its extensions, which load code at any time. A leak shows in every round.
    while (growth.length < 3 && growth.every((bytes) => bytes >= MAX_MORE_HEAP)) {
      const before = usedHeap();
      await reconnect(times);
      const more = usedHeap() - before;
      say(`heap after ${times} reconnects: ${(before / MB).toFixed(1)} MB + ${(more / MB).toFixed(1)} MB`);
      growth.push(more);
    }
    assert.equal(line.faults, growth.length * times + 10);
    assert.ok(Math.min(...growth) < MAX_MORE_HEAP, `${growth.join(', ')} bytes`);
  }).timeout(280_000);

  it('after a restore from backup, removes lost entries and shows new ones as unread', async () => {
    const titles = ['Lost 1', 'Lost 2', 'Lost 3'];
    const share = (by: string, ...contents: readonly string[]): Promise<void> =>
      shareAs(
        hub ?? assert.fail(),
        by,
        contents.map((content) => ({ type: 'decision', content })),
      );
    const started = await startHub();
    await openOver('restored', started);
    await share('gamma', 'Kept');
    const backup = backupTarget();
    assert.equal((await hubCommand(started.dataDir, 'backup', backup)).code, 0);
    await share('delta', ...titles);
    const { listRows } = await extensionApi();
    const found = (title: string) => listRows().find(({ entry }) => entry.title === title);
    await until('they are there', () => titles.every(found));
    await run('markAllRead');
    await started.stop();
    hub = await startInCopy({ dataDir: backup, args: ['--port', String(started.port)] });
    await until('they are gone', () => !titles.some(found) && found('Kept') !== undefined);
    await until('the project is live', () => isLive('restored'));
    await share('epsilon', 'New');
    await until('it arrives unread', () => found('New')?.unread);
  });

  it('is detected as the local hub', async () => {
    hub = await startHub();
    assert.equal((await findRunningHub(hub.dataDir))?.address, hub.address);
  });
});
