import assert from 'node:assert/strict';
import type { SessionIdentity } from '../../../../hub/server/common/authenticator';
import type { SessionSocket } from '../../../../hub/server/entries/session-socket';
import { Session, type SessionContext } from '../../../../hub/server/sessions/session';
import { shared } from '../../../support/shared-entry';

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

const PEER = { sender: { from: '127.0.0.1' }, isLocal: true };

describe('session', () => {
  it('charges a publish request to the quota in bytes, not characters', () => {
    const taken: number[] = [];
    const context = {
      auth: { access: () => undefined, role: () => 'writer', findOwner: () => IDENTITY },
      isStopping: () => false,
      countEvent: () => undefined,
      clock: { monotonic: () => 0 },
      engine: {
        clients: { findMirror: () => undefined, table: {} },
        getTokenTrustError: () => undefined,
        propose: () => new Promise(() => undefined),
      },
      hiddenEntries: { isRedacted: () => false },
      rateLimiter: { spend: () => undefined },
      quota: { assertAvailable: (_owner: string, bytes: number) => Promise.resolve(taken.push(bytes)) },
    } as unknown as SessionContext;
    const socket = { isOpen: () => true, unsentBytes: () => 0 } as unknown as SessionSocket;
    const entries = [{ ...shared('e-1'), content: 'ख'.repeat(1_000) }];
    const message = Buffer.from(JSON.stringify({ kind: 'publish', request: 1, entries }));
    new Session(context, socket, IDENTITY, PEER).receive(message);
    assert.deepEqual(taken, [message.length]);
  });

  it('closes an open web UI session when its sign-in expires', () => {
    let now = 0;
    const said: string[] = [];
    const context = {
      auth: { access: () => undefined, role: () => 'operator' },
      clock: { now: () => now },
      lastSeen: { record: () => undefined },
      countEvent: () => undefined,
    } as unknown as SessionContext;
    const socket = {
      isOpen: () => true,
      sendSoon: () => undefined,
      close: (_code: number, why: string) => said.push(why),
    } as unknown as SessionSocket;
    const admin: SessionIdentity = {
      kind: 'admin',
      credential: 'page',
      id: 'a'.repeat(16),
      person: undefined,
      role: 'operator',
      digest: 'b'.repeat(64),
      webSessionEndMs: 1_000,
    };
    const session = new Session(context, socket, admin, PEER);
    session.recordSeen();
    assert.deepEqual(said, []);
    now = 1_001;
    session.recordSeen();
    assert.equal(said.length, 1);
  });
});
