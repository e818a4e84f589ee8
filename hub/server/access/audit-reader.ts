/** Reads the audit logs of all of the hub's processes, so that an operator can ask any one of them. */

import { createHmac } from 'node:crypto';
import { SerialQueue } from '../../../core/base/serial-queue';
import { sha256Hex } from '../../../core/machine/files/sha256';
import { sendHttpRequest } from '../../../core/machine/local-hub/control-client';
import type { AuditLine } from '../../../core/model/protocol/responses';
import { formatToken, type Token, type Trust } from '../../../core/model/protocol/token';
import { type AuditQuery, MAX_AUDIT_LINES } from '../../monitoring/audit-log';
import type { StoredToken } from '../common/authenticator';
import type { HubContext } from '../common/hub-context';

const TIMEOUT_MS = 3_000;

function deriveToken(signingKey: string): Token {
  const derive = (purpose: string): string =>
    createHmac('sha256', signingKey).update(`ctx-hub-nodes.v1\n${purpose}`).digest('hex');
  return { kind: 'ctl', id: derive('id').slice(0, 16), secret: derive('secret') };
}

/** Returns the token with which the hub's processes read each other's audit logs. */
export function deriveNodeToken(signingKey: string): StoredToken {
  const { id, secret } = deriveToken(signingKey);
  return { id, digest: sha256Hex(secret) };
}

export class AuditReader {
  /** Serializes queries, because each one may read the entire audit log. */
  private readonly queue = new SerialQueue();

  constructor(
    private readonly context: Pick<HubContext, 'engine' | 'audit'>,
    private readonly trust: Trust,
    private readonly getSigningKey: () => string,
  ) {}

  /** @returns the latest lines, and the addresses of the processes whose lines are missing */
  async read(
    query: AuditQuery,
  ): Promise<{ readonly lines: readonly AuditLine[]; readonly other_nodes: readonly string[] }> {
    const { engine, audit } = this.context;
    const localLines = await this.queue.run(() => audit.read(query));
    const addresses = engine.otherAddresses();
    const responses = await Promise.all(addresses.map((address) => this.fetchLines(address, query)));
    const allLines = [...localLines, ...responses.flatMap((lines) => lines ?? [])];
    return {
      lines: allLines.toSorted((a, b) => (a.at < b.at ? -1 : 1)).slice(-MAX_AUDIT_LINES),
      other_nodes: addresses.filter((_, index) => responses[index] === undefined),
    };
  }

  private async fetchLines(address: string, { since, person }: AuditQuery): Promise<readonly AuditLine[] | undefined> {
    const token = formatToken(deriveToken(this.getSigningKey()));
    const request = { body: JSON.stringify({ since, person }), timeoutMs: TIMEOUT_MS, token, trust: this.trust };
    try {
      const { status, body } = await sendHttpRequest(address, '/v1/control/audit_here', request);
      return status === 200 ? (JSON.parse(body) as { readonly lines: readonly AuditLine[] }).lines : undefined;
    } catch {
      return undefined; // The response lists this address as missing.
    }
  }
}
