/**
 * Fetches audit logs from the hub's other processes, so that an operator can get every audit log from any one process.
 */
import { createHmac } from 'node:crypto';
import { sendHttpRequest } from '../../core/machine/local-hub/control-client';
import { sha256Hex } from '../../core/machine/files/sha256';
import { formatToken } from '../../core/protocol/token';
import type { AuditLine } from '../../core/protocol/responses';
import type { HubKey } from '../network/tls-certificate';
import type { AuditQuery } from '../monitoring/audit-log';
import type { StoredToken } from '../server/authenticator';
import type { RemoteAuditLines } from '../server/people-admin';

const TIMEOUT_MS = 3_000;

const deriveFromKey = ({ key }: HubKey, purpose: string): string =>
  createHmac('sha256', key).update(`ctx-hub-nodes.v1\n${purpose}`).digest('hex');

const deriveTokenParts = (key: HubKey): { readonly id: string; readonly secret: string } => ({
  id: deriveFromKey(key, 'id').slice(0, 16),
  secret: deriveFromKey(key, 'secret'),
});

export function deriveNodeToken(key: HubKey): StoredToken {
  const { id, secret } = deriveTokenParts(key);
  return { id, digest: sha256Hex(secret) };
}

export async function fetchRemoteAuditLogs(
  addresses: readonly string[],
  query: AuditQuery,
  key: HubKey,
): Promise<RemoteAuditLines> {
  const token = formatToken({ kind: 'ctl', ...deriveTokenParts(key) });
  const { since, person } = query;
  const options = { method: 'POST', body: JSON.stringify({ since, person }), timeoutMs: TIMEOUT_MS } as const;
  const responses = await Promise.all(
    addresses.map(async (address): Promise<readonly AuditLine[] | undefined> => {
      try {
        const route = '/v1/control/audit_here';
        const { status, body } = await sendHttpRequest(address, route, { ...options, token, trust: key.trust });
        return status === 200 ? (JSON.parse(body) as { readonly lines: readonly AuditLine[] }).lines : undefined;
      } catch {
        return undefined; // The response lists this address as missing.
      }
    }),
  );
  return {
    lines: responses.flatMap((lines) => lines ?? []),
    unreachableAddresses: addresses.filter((_, index) => responses[index] === undefined),
  };
}
