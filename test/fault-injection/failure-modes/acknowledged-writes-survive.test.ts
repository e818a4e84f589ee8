/**
 * FM-02: the hub keeps every acknowledged entry, no matter when the process is killed. Entries that the hub rejected or
 * never received do not appear in the log.
 */

import assert from 'node:assert/strict';
import { Crowd } from '../../support/crowd';
import { expectDown, expectHealthy } from '../../support/hub-health';
import { startHub } from '../../support/hub-process';
import { removeTempDirs, until } from '../../support/processes';

const KILLS = 8;

describe('FM-02: acknowledged writes survive a crash', () => {
  after(removeTempDirs);

  it(`stores every acknowledged entry once, at its sequence number, across ${KILLS} kill -9 crashes during publishing`, async function () {
    this.timeout(KILLS * 20_000);
    const args = ['--no-rate-limit'];
    let hub = await startHub({ args });
    const { dataDir } = hub;
    const crowd = new Crowd({ publishers: 8, mostEntries: 3 });
    await crowd.register(hub);
    for (let kill = 0; kill < KILLS; kill++) {
      const before = crowd.acknowledged;
      const running = crowd.publish(hub);
      // Wait until the hub is busy, then kill it at an arbitrary point in a batch.
      const enough = 20 + ((kill * 37) % 150);
      await until('entries are acknowledged', () => crowd.acknowledged >= before + enough, 30_000);
      const ended = await hub.kill9();
      assert.equal(ended.signal, 'SIGKILL');
      await running;
      if (kill === 0) await expectDown(hub);
      hub = await startHub({ dataDir, args });
    }
    await expectHealthy(hub);
    assert.equal((await hub.stop()).code, 0);
    const lines = crowd.check(dataDir);
    console.log(`      ${KILLS} kills, ${crowd.acknowledged} acknowledged, ${lines} in the log`);
  });
});
