/** A hub session that fails to open doesn't leak a connection. */

import assert from 'node:assert/strict';
import { HubError } from '../../../../../core/base/errors';
import { openSession } from '../../../../../core/client/transport/hub-session';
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

  const open = (timeoutMs = 5_000): Promise<unknown> =>
    openSession({ address, token: 'alpha', trust: TEST_KEY.trust, timeoutMs });

  it('is closed immediately on a protocol version mismatch', async () => {
    hub.versions = [9];
    await assert.rejects(open(), (error) => error instanceof HubError && error.step === 'protocol');
    await until('the socket is closed', () => hub.sessions === 0);
  });

  it('is closed at the deadline if the hub does not respond', async () => {
    hub.mute = true;
    // The deadline must leave a slow machine enough time to connect, so that it expires in the last step.
    await assert.rejects(open(1_000), (error) => error instanceof HubError && error.step === 'protocol');
    await until('the socket is closed', () => hub.sessions === 0);
  });
});
