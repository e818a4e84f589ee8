/** Tries everything in a backup as a credential for the hub that the backup came from. */

import assert from 'node:assert/strict';
import { createHmac } from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';
import { sha256Hex } from '../../core/machine/files/sha256';
import { sendHttpRequest } from '../../core/machine/local-hub/control-client';
import { formatToken, parseToken, splitTrust, withTrust } from '../../core/model/protocol/token';
import type { Layout } from './deployments';
import type { HubProcess } from './hub-process';
import { until } from './processes';
import { Scenario } from './restore-scenario';
import { visitPage } from './web-ui-client';

interface StoredToken {
  readonly id: string;
  readonly token_digest: string;
}

const sign = (key: string, text: string, encoding: 'hex' | 'base64url'): string =>
  createHmac('sha256', key).update(text).digest(encoding);

async function getStatus({ address }: HubProcess, route: string, headers: object, body?: string): Promise<number> {
  const init = { headers: { ...headers, connection: 'close' }, ...(body !== undefined && { method: 'POST', body }) };
  const response = await fetch(`http://${address}${route}`, init);
  await response.arrayBuffer();
  return response.status;
}

function tryWebSession(hub: HubProcess, key: string, { id, token_digest }: StoredToken): Promise<number> {
  const text = ['client', id, Date.now().toString(36), Date.now().toString(36)].join('.');
  const proof = sign(key, `ctx-page-cookie.v1\n${text}\n${token_digest}`, 'base64url');
  return getStatus(hub, '/v1/page/sign-in', { 'ctx-session': `${text}.${proof}` });
}

function tryNodeToken(hub: HubProcess, key: string): Promise<number> {
  const [id = '', secret = ''] = ['id', 'secret'].map((purpose) => sign(key, `ctx-hub-nodes.v1\n${purpose}`, 'hex'));
  const token = formatToken({ kind: 'ctl', id: id.slice(0, 16), secret });
  return getStatus(hub, '/v1/control/audit_here', { authorization: `Bearer ${token}` }, '{}');
}

/** Returns the secrets that the hub has outside its backups, starting with the one that it signs with. */
function readLiveSecrets({ dataDir, adminTokenFile }: HubProcess): readonly string[] {
  const adminSecret = parseToken(splitTrust(fs.readFileSync(adminTokenFile, 'utf8').trim()).token)?.secret ?? '';
  const clusterSecretFile = path.join(dataDir, '..', '..', 'cluster.secret');
  const clusterSecrets = fs.existsSync(clusterSecretFile) ? [fs.readFileSync(clusterSecretFile, 'utf8').trim()] : [];
  return [...clusterSecrets, sha256Hex(adminSecret), adminSecret];
}

export function stolenBackup(layout: () => Layout): void {
  it('nothing in a backup gives access to the running hub', async () => {
    const { hubs, backupFlags } = layout();
    const scenario = new Scenario(hubs[0]);
    const machine = await scenario.join(await scenario.invite('victim', 'operator'));
    const client = await scenario.register('payroll', {}, machine);
    await scenario.invite('newcomer');
    await scenario.inviteAgent('helper');
    const backup = await scenario.backUp(backupFlags);

    const readBackupFile = (name: string): string => fs.readFileSync(path.join(backup, name), 'utf8');
    const everything = fs.readdirSync(backup).map(readBackupFile).join('\n');
    const liveSecrets = readLiveSecrets(hubs[0]);
    const tokenSecrets = scenario.tokens.map(({ text }) => parseToken(splitTrust(text).token)?.secret ?? '');
    for (const secret of [...liveSecrets, ...tokenSecrets]) assert.ok(!everything.includes(secret));

    const hubKey = readBackupFile('hub.key');
    const { clients } = JSON.parse(readBackupFile('clients.json')) as { clients: readonly StoredToken[] };
    const victim = clients.find(({ id }) => id === client.id);
    assert.ok(victim !== undefined);
    const guessedKeys = [hubKey, `${hubKey}\n`, `${hubKey}\n${readBackupFile('hub.id').trim()}`];
    const { trust = '' } = splitTrust(hubs[0].adminToken);
    const { headers } = await visitPage(hubs[0].address, withTrust(client.text, trust));
    const session = { 'ctx-session': headers['cookie']?.split('=')[1] };
    const isOpen = async (hub: HubProcess): Promise<boolean> =>
      (await getStatus(hub, '/v1/page/sign-in', session)) === 200;
    await Promise.all(
      hubs.map(async (hub) => {
        await until('a real session works on every process', () => isOpen(hub));
        const digestAsSecret = formatToken({ kind: 'cli', id: victim.id, secret: victim.token_digest });
        const statuses = await Promise.all([
          sendHttpRequest(hub.address, '/v1/status', { token: digestAsSecret, trust, timeoutMs: 10_000 }).then(
            ({ status }) => status,
          ),
          ...guessedKeys.flatMap((key) => [tryWebSession(hub, key, victim), tryNodeToken(hub, key)]),
        ]);
        assert.deepEqual(new Set(statuses), new Set([401]));
        // The same forgeries work with the missing secret, so they didn't fail for another reason.
        const realKey = `${hubKey}\n${liveSecrets[0]}`;
        assert.deepEqual([await tryWebSession(hub, realKey, victim), await tryNodeToken(hub, realKey)], [200, 200]);
      }),
    );
  });
}
