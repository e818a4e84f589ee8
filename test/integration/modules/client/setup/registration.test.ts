/** Tests registering a project with a real hub: stored data, preserved settings, and accepted tokens. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { v7 as uuid } from 'uuid';
import { readLedger } from '../../../../../core/client/outbox/share-ledger';
import { projectPaths, type ProjectPaths } from '../../../../../core/client/project/project-directory';
import { registerWithAdminToken, type Registration } from '../../../../../core/client/setup/registration';
import { readConnection, requireConnection, writeConnection } from '../../../../../core/client/state/connection-file';
import { ensureHubFolder } from '../../../../../core/client/state/hub-folder';
import { openSession } from '../../../../../core/client/transport/hub-session';
import { splitTrust, withTrust } from '../../../../../core/model/protocol/token';
import { registerClient, startHub, type HubProcess } from '../../../../support/hub-process';
import { removeTempDirs, tempDir } from '../../../../support/processes';
import { shareEntry } from '../../../../support/send-entries';

describe('registration', () => {
  let hub: HubProcess;
  let other: HubProcess;
  let paths: ProjectPaths;
  let env: NodeJS.ProcessEnv;

  before(async () => {
    [hub, other] = await Promise.all([startHub(), startHub()]);
  });
  beforeEach(() => {
    const dir = tempDir('ctx-registration');
    env = { CTX_HOME: path.join(dir, 'home') };
    paths = projectPaths(path.join(dir, 'alpha'));
    fs.mkdirSync(paths.contextDir, { recursive: true });
  });
  after(async () => {
    await Promise.all([hub.stop(), other.stop()]);
    removeTempDirs();
  });

  const connection = (): string => ensureHubFolder(paths, env).connection.file;
  const at = ({ address, adminToken }: HubProcess): Registration => ({
    address,
    adminToken,
    project: 'alpha',
    client: 'ada@laptop',
  });

  it("stores the project's token, never the admin token", async () => {
    await registerWithAdminToken(paths, env, at(hub));
    const stored = await requireConnection(paths, env);
    assert.match(stored.token, /^ctx_cli_/);
    assert.equal(stored.hub_addr, hub.address);
  });

  it('leaves the old token valid if the new one cannot be saved', async () => {
    await registerWithAdminToken(paths, env, at(hub));
    const { token, trust, hub_addr: address } = await requireConnection(paths, env);
    fs.chmodSync(connection(), 0o400);
    await assert.rejects(registerWithAdminToken(paths, env, at(hub)), { code: 'cannot_create', message: /read-only/ });
    await (await openSession({ address, token, trust })).close();
    fs.chmodSync(connection(), 0o600);
    await registerWithAdminToken(paths, env, at(hub));
    await assert.rejects(openSession({ address, token, trust }), { code: 'unauthenticated' });
  });

  const obstacles: readonly [string, () => void][] = [
    ['the key', () => fs.writeFileSync(path.join(path.dirname(paths.root), 'home'), 'a file')],
    ['the mirror', () => fs.writeFileSync(paths.hubDir, 'a file')],
  ];
  for (const [what, obstruct] of obstacles) {
    it(`issues no orphaned token if ${what} cannot be saved`, async () => {
      obstruct();
      const mine = { ...at(hub), project: 'orphan' };
      await assert.rejects(registerWithAdminToken(paths, env, mine), { code: 'cannot_create' });
      const clients = fs.readFileSync(path.join(hub.dataDir, 'clients.json'), 'utf8');
      assert.doesNotMatch(clients, /orphan/);
      assert.equal(await readConnection(paths, env).catch(() => undefined), undefined);
    });
  }

  it('leaves nothing behind if the hub rejects the request', async () => {
    await assert.rejects(
      registerWithAdminToken(paths, env, {
        ...at(hub),
        adminToken: withTrust(splitTrust(other.adminToken).token, splitTrust(hub.adminToken).trust ?? ''),
      }),
      {
        code: 'unauthenticated',
      },
    );
    assert.deepEqual(fs.readdirSync(paths.contextDir), ['hub']);
  });

  it('preserves subscriptions', async () => {
    await registerWithAdminToken(paths, env, at(hub));
    await writeConnection(paths, env, { ...(await requireConnection(paths, env)), types: ['task'] });
    await registerWithAdminToken(paths, env, at(other));
    const { types, hub_addr } = await requireConnection(paths, env);
    assert.deepEqual(types, ['task']);
    assert.equal(hub_addr, other.address);
  });

  it('tracks shared entries per hub, so all entries are new to a different hub', async () => {
    await registerWithAdminToken(paths, env, at(hub));
    const id = uuid();
    const entry = { id, type: 'task', content: 'Shared with the first', timestamp: new Date().toISOString() } as const;
    assert.equal((await shareEntry(paths.root, entry, { env })).kind, 'shared');
    await registerWithAdminToken(paths, env, at(hub));
    assert.equal((await readLedger(ensureHubFolder(paths, env))).has(id), true, 'registering again forgets nothing');
    await registerWithAdminToken(paths, env, at(other));
    assert.equal((await readLedger(ensureHubFolder(paths, env))).has(id), false);
  });

  it('rejects a project token in place of the admin token, and explains which token is needed', async () => {
    const { token } = await registerClient(hub, 'beta');
    await assert.rejects(
      registerWithAdminToken(paths, env, { ...at(hub), adminToken: token }),
      /not the hub's admin token/,
    );
    assert.equal(await readConnection(paths, env).catch(() => undefined), undefined);
  });
});
