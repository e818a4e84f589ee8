/**
 * Projects on the same machine share a cache, but each project sees only the entries that its own token and
 * subscription allow.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { changeAccess, listedClients } from '../../../support/access';
import { publishEach } from '../../../support/hub-log';
import { type HubProcess, registerClient, startHub } from '../../../support/hub-process';
import { removeTempDirs, tempDir, until } from '../../../support/processes';
import { type CliProject, connect, mirroredIds, newProject, projectAt, succeeded } from '../../../support/projects';
import { shared } from '../../../support/shared-entry';

describe('the cache that projects share', () => {
  let hub: HubProcess;
  let home: string;

  beforeEach(() => {
    home = tempDir('ctx-user');
  });
  afterEach(() => hub.kill9());
  after(removeTempDirs);

  async function connected(name: string): Promise<CliProject> {
    const project = projectAt((await newProject(name)).dir, home);
    await connect(project, hub);
    return project;
  }
  async function publish(origin: string, id: string, type: 'decision' | 'learning' = 'decision'): Promise<void> {
    const { token } = await registerClient(hub, origin, 'writer@here');
    await publishEach(hub, token, [shared(id, { type, content: `Retry ${id}` })]);
  }
  async function search(project: CliProject): Promise<string[]> {
    const { stdout } = await project.ctx(['search', 'retry', '--json']);
    return (JSON.parse(stdout) as { entries: { id: string }[] }).entries.map(({ id }) => id).sort();
  }
  const clientId = async (name: string): Promise<string> =>
    (await listedClients(hub)).find(({ project }) => project === name)?.client_id ?? '';

  it('gives a revoked project nothing new, even while another project listens', async () => {
    hub = await startHub();
    const revoked = await connected('revoked');
    const other = await connected('other');
    await publish('shop', 'before');
    succeeded(await revoked.ctx(['sync']));
    await changeAccess(hub, 'revoke', await clientId('revoked'));
    const listener = other.start(['connection', 'listen']);
    await listener.says(/Connected/, 60_000);
    await publish('shop', 'after');
    await until('the other project has it', () => mirroredIds(other).includes('after'), 60_000);
    await until(
      'the hub has rejected the token',
      async () => (await revoked.ctx(['search', 'retry'])).stderr.includes('token'),
      60_000,
    );
    assert.equal((await revoked.ctx(['sync'])).code, 77);
    assert.deepEqual([await search(revoked), mirroredIds(revoked)], [['before'], ['before']]);
    listener.process.kill('SIGTERM');
    await listener.finished;

    await hub.stop();
    assert.deepEqual([await search(revoked), await search(other)], [['before'], ['after', 'before']]);
    hub = await startHub({ dataDir: hub.dataDir, args: ['--port', String(hub.port)] });
    await connect(revoked, hub);
    succeeded(await revoked.ctx(['sync']));
    assert.deepEqual(await search(revoked), ['after', 'before']);
  });

  it('gives a project nothing until the operator approves it', async () => {
    hub = await startHub({ args: ['--approve-registrations'] });
    const approved = await connected('approved');
    const pending = await connected('pending');
    await publish('shop', 'first');
    await changeAccess(hub, 'approve', await clientId('approved'));
    succeeded(await approved.ctx(['sync']));
    assert.equal((await pending.ctx(['sync'])).code, 77);
    assert.deepEqual([await search(pending), mirroredIds(pending)], [[], []]);
    await changeAccess(hub, 'approve', await clientId('pending'));
    succeeded(await pending.ctx(['sync']));
    assert.deepEqual([await search(pending), mirroredIds(pending)], [['first'], ['first']]);
  });

  it('keeps the cursor and the matching entries when the subscription changes offline', async () => {
    hub = await startHub();
    const project = await connected('web');
    await publish('shop', 'shop-decision');
    await publish('shop', 'shop-learning', 'learning');
    await publish('billing', 'billing-decision');
    succeeded(await project.ctx(['sync']));
    const cursor = async (): Promise<{ sequence: number } | null> =>
      (JSON.parse((await project.ctx(['connection', 'status', '--json'])).stdout) as { cursor: null }).cursor;
    const synced = await cursor();
    assert.equal(synced?.sequence, 3);
    await hub.stop();

    const steps = [
      [['decision'], ['billing-decision', 'shop-decision']],
      [['--from', 'shop', '--days', '5'], ['shop-decision']],
      [['all', '--from', 'all'], ['shop-decision']],
    ] as const;
    for (const [args, expected] of steps) {
      succeeded(await project.ctx(['connection', 'subscribe', ...args]));
      assert.deepEqual([await cursor(), await search(project)], [synced, expected], args.join(' '));
    }
    const databases = fs.readdirSync(path.join(home, '.ctx', 'received')).filter((name) => name.endsWith('.db'));
    assert.equal(databases.length, 1, 'abandoned databases are deleted');

    hub = await startHub({ dataDir: hub.dataDir, args: ['--port', String(hub.port)] });
    succeeded(await project.ctx(['sync']));
    assert.deepEqual(await search(project), ['billing-decision', 'shop-decision', 'shop-learning']);
  });
});
