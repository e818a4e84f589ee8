/** A hub session that fails to open doesn't leak a connection. */

import assert from 'node:assert/strict';
import { HubError } from '../../../../../core/base/errors';
import { type HubSession, openSession } from '../../../../../core/client/transport/hub-session';
import { TEST_KEY } from '../../../../support/certificates';
import { FakeHub } from '../../../../support/fake-hub';
import { until } from '../../../../support/processes';

describe('a session that cannot be opened', () => {
  let hub: FakeHub;
  let address: string;
  beforeEach(async () => {
    hub = new FakeHub();
    address = await hub.listen();
  });
  afterEach(() => hub.close());

  const open = (timeoutMs = 5_000): Promise<HubSession> =>
    openSession({ address, token: 'alpha', trust: TEST_KEY.trust, timeoutMs });

  it('is closed immediately on a protocol version mismatch', async () => {
    hub.versions = [9];
    await assert.rejects(open(), (error) => error instanceof HubError && error.step === 'protocol');
    await until('the socket is closed', () => hub.sessions === 0);
  });

  for (const version of ['0.14.9', undefined])
    it(`is closed if the hub is too old, and reports ${version ?? 'no version'}`, async () => {
      hub.version = version;
      await assert.rejects(open(), { code: 'unsupported_version', subcode: 'hub_too_old' });
      await until('the socket is closed', () => hub.sessions === 0);
      assert.deepEqual(hub.requests, []);
    });

  it("says to upgrade a hub that doesn't know a request", async () => {
    hub.unknownKinds = ['status'];
    const session = await open();
    await assert.rejects(session.status(), { code: 'unsupported_version', message: /Upgrade the hub/ });
    await session.close();
  });

  it('is closed at the deadline if the hub does not respond', async () => {
    hub.mute = true;
    // The deadline must leave a slow machine enough time to connect, so that it expires in the last step.
    await assert.rejects(open(1_000), (error) => error instanceof HubError && error.step === 'protocol');
    await until('the socket is closed', () => hub.sessions === 0);
  });
});
