/** T07: clients continue to work after the hub has announced a new certificate and new addresses. */

import assert from 'node:assert/strict';
import path from 'node:path';
import { openSession } from '../../core/client/transport/hub-session';
import { makeAuthority, makePair } from '../support/certificates';
import { onEachLayout } from '../support/deployments';
import { type HubProcess, registerClient, startHub } from '../support/hub-process';
import { joined } from '../support/people';
import { removeTempDirs, tempDir, until } from '../support/processes';
import { connect, mirroredIds, newProject, projectAt, succeeded } from '../support/projects';
import { shared } from '../support/shared-entry';

async function publish({ address }: HubProcess, token: string, id: string): Promise<void> {
  const session = await openSession({ address, token });
  await session.publish([shared(id)]);
  await session.close();
}

onEachLayout('T07: a hub that moves', (layout) => {
  it('a running listener and the next publish keep working', async () => {
    await layout().announce();
    const project = await newProject('alpha');
    await connect(project, layout().hubs[0]);
    const { token } = await registerClient(layout().hubs[0], 'writer');
    const listener = project.start(['connection', 'listen']);
    await publish(layout().hubs[0], token, 'before');
    await until('it listens', () => mirroredIds(project).length === 1);

    const before = layout().hubs.map(({ address }) => address);
    const folder = tempDir('ctx-moved');
    const { certFile, keyFile } = await makePair(folder, 'new', { authority: await makeAuthority(folder, 'ours') });
    await layout().move(['--tls-cert', certFile, '--tls-key', keyFile]);
    assert.ok(layout().hubs.every(({ address }) => !before.includes(address)));
    await publish(layout().hubs[0], token, 'after');
    await until('it goes on', () => mirroredIds(project).join() === 'before,after', 30_000);
    const { stdout } = succeeded(await project.ctx(['connection', 'publish', 'learning', 'By the new way']));
    assert.match(stdout, /Shared as #3/);
    listener.process.kill('SIGTERM');
    assert.equal((await listener.finished).code, 0);
  });
});

describe('T07: a hub that moves to an unannounced address', () => {
  after(removeTempDirs);

  it('one "ctx join ADDRESS" per machine is enough, even for a running listener', async () => {
    const before = await startHub();
    const machine = await joined(before, 'ada');
    succeeded(await machine.run('shop', 'connection', 'register'));
    const home = machine.env['HOME'] ?? '';
    const project = projectAt(path.join(home, 'shop'), home);
    const listener = project.start(['connection', 'listen']);
    const { token } = await registerClient(before, 'writer');
    await publish(before, token, 'before');
    await until('it listens', () => mirroredIds(project).length === 1);
    assert.equal((await before.stop()).code, 0);
    const hub = await startHub({ dataDir: before.dataDir });
    assert.notEqual(hub.address, before.address);
    succeeded(await machine.run('.', 'join', hub.address));
    await publish(hub, token, 'after');
    await until('it goes on', () => mirroredIds(project).join() === 'before,after', 30_000);
    listener.process.kill('SIGTERM');
    assert.equal((await listener.finished).code, 0);
    await hub.stop();
  });
});
