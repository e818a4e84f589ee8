/** Tests the hub's network server against a stubbed hub. */

import assert from 'node:assert/strict';
import { BlockList } from 'node:net';
import pino from 'pino';
import { DEFAULT_SERVER_LIMITS, type ServerLimits } from '../../../../../hub/config/limits';
import type { SessionIdentity } from '../../../../../hub/server/common/authenticator';
import { HubServer } from '../../../../../hub/server/hub-server';
import { SessionTable } from '../../../../../hub/server/sessions/session-table';
import { TEST_KEY } from '../../../../support/certificates';
import { upgradeStatus } from '../../../../support/raw-session';

const IDENTITY: SessionIdentity = {
  kind: 'client',
  id: 'a'.repeat(16),
  project: 'alpha',
  client: 'ada@laptop',
  person: 'ada',
  role: 'writer',
  credential: 'client',
  digest: 'b'.repeat(64),
};
const CONNECTIONS = 5;

/**
 * Makes the tokens of all connections valid at the same moment, which happens when a node catches up on client records.
 * @returns the HTTP statuses
 */
async function statusesWith(limits: Partial<ServerLimits>): Promise<readonly number[]> {
  const waiting: ((identity: SessionIdentity) => void)[] = [];
  const identify = (): Promise<SessionIdentity> =>
    new Promise((resolve) => {
      if (waiting.push(resolve) === CONNECTIONS) for (const authenticate of waiting) authenticate(IDENTITY);
    });
  const nothing = (): undefined => undefined;
  const log = pino({ enabled: false });
  const server = new HubServer({
    limits: { ...DEFAULT_SERVER_LIMITS, ...limits },
    sessions: new SessionTable(log, nothing),
    context: {
      gate: { guard: { proxies: new BlockList() }, passesGuard: () => true, identify },
      isStopping: () => false,
      auth: { access: nothing, role: () => 'writer', isCurrent: () => true },
      engine: { getTokenTrustError: nothing, otherAddresses: () => [], clients: { findMirror: nothing } },
      lastSeen: { record: nothing },
      hello: () => ({ kind: 'hello' }),
      crash: assert.ifError,
    },
    log,
    alerts: { list: () => [] },
    hubCertificate: TEST_KEY,
  } as unknown as ConstructorParameters<typeof HubServer>[0]);
  const address = `127.0.0.1:${await server.listen('127.0.0.1', 0)}`;
  try {
    return (await Promise.all(Array.from({ length: CONNECTIONS }, () => upgradeStatus(address, {})))).sort();
  } finally {
    await server.close('The test is over.');
  }
}

describe('connections whose tokens become valid simultaneously', () => {
  it("cannot exceed the hub's session limit", async () => {
    assert.deepEqual(await statusesWith({ maxSessions: 2 }), [101, 101, 503, 503, 503]);
  });

  it('cannot exceed the per-token session limit', async () => {
    assert.deepEqual(await statusesWith({ maxSessionsPerToken: 2 }), [101, 101, 429, 429, 429]);
  });
});
