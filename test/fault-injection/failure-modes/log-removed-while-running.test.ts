/**
 * FM-02: if another process deletes the log, the hub stops acknowledging writes, because they would be lost when the
 * hub shuts down.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import type { HubSession } from '../../../core/client/transport/hub-session';
import { expectHealth } from '../../support/hub-health';
import { filledData, hubCommand, logEntries, logFile, openHub, published } from '../../support/hub-log';
import { removeTempDirs, until } from '../../support/processes';

/**
 * Publishes entries one at a time until one is rejected.
 * @returns the error code, and the IDs that were acknowledged before the rejection
 */
async function publishUntilRefused(session: HubSession): Promise<{ code: unknown; acknowledged: string[] }> {
  const acknowledged: string[] = [];
  for (;;) {
    const id = `late-${acknowledged.length}`;
    try {
      const [result] = await session.publish([published(id)]);
      if (result === undefined || 'error' in result) return { code: result?.error.code, acknowledged };
    } catch (error) {
      return { code: (error as { code?: unknown }).code, acknowledged };
    }
    acknowledged.push(id);
    if (acknowledged.length === 10) return { code: undefined, acknowledged };
  }
}

const CASES: readonly (readonly [string, (log: string) => void, RegExp])[] = [
  ['removed', (log) => fs.rmSync(log), /was removed, moved or replaced while the hub had it open/],
  [
    'replaced by an older copy',
    (log) => {
      const older = fs.readFileSync(log).subarray(0, 0);
      fs.rmSync(log);
      fs.writeFileSync(log, older, { mode: 0o600 });
    },
    /was removed, moved or replaced while the hub had it open/,
  ],
  ['cut', (log) => fs.truncateSync(log, 100), /was truncated from \d+ to 100 bytes/],
];

describe('FM-02: the log is removed while the hub is running', () => {
  after(removeTempDirs);

  for (const [what, take, message] of CASES) {
    it(`${what}: the hub immediately rejects writes, reports degraded, and suggests a fix`, async () => {
      const { hub, session } = await openHub('beta', await filledData(5));
      await session.publish([published('before')]);
      take(logFile(hub.dataDir));
      const { code, acknowledged } = await publishUntilRefused(session);
      assert.equal(code, 'store_failed');
      assert.deepEqual(acknowledged, [], 'nothing is acknowledged into nowhere');
      const status = await hubCommand(hub.dataDir, 'status', '--exit-code');
      assert.equal(status.code, 1, status.stdout);
      assert.match(status.stdout, message);
      assert.match(status.stdout, /Writing has stopped.*listen --journal/);
      await expectHealth(hub, { alerts: ['write_failed'], ready: false });
      await session.close();
      assert.equal((await hub.stop()).code, 0);
    });
  }

  it("written to by another hub: the other hub's entries are never overwritten", async () => {
    const { hub, session } = await openHub('beta', await filledData(5));
    await session.publish([published('before')]);
    const log = logFile(hub.dataDir);
    fs.appendFileSync(log, fs.readFileSync(log, 'utf8').split('\n')[4] ?? '');
    const both = fs.readFileSync(log);
    const { code, acknowledged } = await publishUntilRefused(session);
    assert.deepEqual([code, acknowledged], ['store_failed', []]);
    assert.deepEqual(fs.readFileSync(log), both);
    assert.match((await hubCommand(hub.dataDir, 'status')).stdout, /another process is writing .*Writing has stopped/);
    await session.close();
    await hub.stop();
  });

  it('moved: detected without a write, still served, and complete once it is moved back', async () => {
    const { hub, session } = await openHub('beta', await filledData(5));
    await session.publish([published('before')]);
    const log = logFile(hub.dataDir);
    fs.renameSync(log, `${log}.away`);
    await until(
      'the hub is degraded',
      async () => (await hubCommand(hub.dataDir, 'status', '--exit-code')).code === 1,
      60_000,
    );
    const page = await session.syncPage({});
    assert.equal(page.cursor.sequence, 6);
    await session.close();
    fs.renameSync(`${log}.away`, log);
    await hub.stop();
    assert.equal((await hubCommand(hub.dataDir, 'verify')).code, 0);
    assert.equal(logEntries(hub.dataDir).at(-1)?.id, 'before');
  });
});
