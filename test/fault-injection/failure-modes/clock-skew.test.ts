/**
 * FM-50: the client's timestamp is stored unchanged alongside the hub's timestamp, and entries are ordered by sequence
 * number.
 */

import assert from 'node:assert/strict';
import { openSession } from '../../../core/client/transport/hub-session';
import { expectHealthy } from '../../support/hub-health';
import { logEntries } from '../../support/hub-log';
import { registerClient, startHub, type HubProcess } from '../../support/hub-process';
import { removeTempDirs } from '../../support/processes';
import { connect, mirroredIds, newProject, succeeded, type CliProject } from '../../support/projects';
import { shared } from '../../support/shared-entry';

/** Client timestamps: far in the past, in the future, and in other formats. */
const TIMES = [
  '2031-01-01T00:00:00Z',
  '1999-12-31T23:59:59.123456789+05:30',
  '2026-01-31t09:30:00z',
  '1970-01-01T00:00:00-23:59',
];

describe('FM-50: clock skew', () => {
  let hub: HubProcess;
  let reader: CliProject;

  before(async () => {
    hub = await startHub();
    reader = await newProject('reader');
    await connect(reader, hub);
  });
  after(async () => {
    await hub.kill9();
    removeTempDirs();
  });

  it('stores and caches timestamps as sent, sets received_at from the hub clock, and orders by sequence', async () => {
    const { token } = await registerClient(hub, 'writer');
    const session = await openSession({ address: hub.address, token });
    const from = Date.now();
    for (const [i, timestamp] of TIMES.entries()) await session.publish([shared(`t-${i}`, { timestamp })]);
    const to = Date.now();
    await session.close();
    const stored = logEntries(hub.dataDir);
    assert.deepEqual(
      stored.map(({ timestamp }) => timestamp),
      TIMES,
    );
    for (const { received_at } of stored) {
      assert.match(received_at, /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z$/);
      assert.ok(Date.parse(received_at) >= from && Date.parse(received_at) <= to);
    }
    await expectHealthy(hub);
    succeeded(await reader.ctx(['connection', 'sync']));
    assert.deepEqual(mirroredIds(reader), ['t-0', 't-1', 't-2', 't-3']);
    for (const time of TIMES) assert.ok(reader.read('hub/decisions.jsonl').includes(`"timestamp":"${time}"`));
  });
});
