/** Reads the audit logs of the hub's other processes, so that an operator can ask any of them. */
import { createHmac } from 'node:crypto';
import { httpRequest } from '../../core/machine/local-hub/control-client';
import { sha256Hex } from '../../core/machine/files/sha256';
import { formatToken } from '../../core/protocol/token';
import type { AuditLine } from '../../core/protocol/responses';
import type { HubKey } from '../network/tls-certificate';
import type { AuditQuery } from '../monitoring/audit-log';
import type { KeptToken } from '../server/authenticator';
import type { OtherLines } from '../server/people-admin';

const TIMEOUT_MS = 3_000;

const madeFrom = ({ key }: HubKey, purpose: string): string =>
  createHmac('sha256', key).update(`ctx-hub-nodes.v1\n${purpose}`).digest('hex');

const tokenOf = (key: HubKey): { readonly id: string; readonly secret: string } => ({
  id: madeFrom(key, 'id').slice(0, 16),
  secret: madeFrom(key, 'secret'),
});

export function nodesToken(key: HubKey): KeptToken {
  const { id, secret } = tokenOf(key);
  return { id, digest: sha256Hex(secret) };
}

export async function auditOfNodes(addresses: readonly string[], query: AuditQuery, key: HubKey): Promise<OtherLines> {
  const token = formatToken({ kind: 'ctl', ...tokenOf(key) });
  const { since, person } = query;
  const options = { method: 'POST', body: JSON.stringify({ since, person }), timeoutMs: TIMEOUT_MS } as const;
  const answers = await Promise.all(
    addresses.map(async (address): Promise<readonly AuditLine[] | undefined> => {
      try {
        const url = '/v1/control/audit_here';
        const { status, body } = await httpRequest(address, url, { ...options, token, trust: key.trust });
        return status === 200 ? (JSON.parse(body) as { readonly lines: readonly AuditLine[] }).lines : undefined;
      } catch {
        return undefined; // The answer names the address.
      }
    }),
  );
  return {
    lines: answers.flatMap((lines) => lines ?? []),
    missing: addresses.filter((_, at) => answers[at] === undefined),
  };
}
