/**
 * Conformance cases for power failures: acknowledged entries survive, rejected entries never appear, and retries are
 * idempotent.
 */

import assert from 'node:assert/strict';
import type { LogEngine } from '../../../../hub/engine/log-engine';
import { scaled } from '../../../support/scale';
import type { InLab } from './engine-conformance';
import type { EngineLab } from './engine-lab';
import { Recorder } from './recorder';

const PUBLISHERS = 5;

/** Publishes until one publisher has enough acknowledgments, and then cuts the power. */
async function publishUntil(lab: EngineLab, opened: LogEngine, recorder: Recorder, round: number): Promise<void> {
  const enough = recorder.acknowledged + 3 + ((round * 7) % 23);
  const world = { ended: false };
  let end: () => void = () => undefined;
  const ending = new Promise<void>((resolve) => (end = resolve));
  const one = async (publisher: number): Promise<void> => {
    for (let i = 0; !world.ended; i++) {
      const ids = Array.from({ length: 1 + ((i + publisher) % 3) }, (_, n) => `k-${round}-${publisher}-${i}-${n}`);
      // A publish request that is interrupted by the crash never gets a response.
      const asked = recorder.publish(opened, `publisher-${publisher}`, ...ids).catch(() => undefined);
      await Promise.race([asked, ending]);
      if (recorder.acknowledged >= enough) world.ended = true;
    }
    end();
  };
  const publishers = Array.from({ length: PUBLISHERS }, (_, publisher) => one(publisher));
  // The first publisher to finish ends the round while the others are still publishing.
  await ending;
  await lab.crash();
  await Promise.all(publishers);
}

export function crashCases(inLab: InLab): void {
  const rounds = scaled(6, 60);
  it(
    `loses no acknowledged entry and deduplicates retries across ${rounds} power failures with ${PUBLISHERS} publishers`,
    inLab(async (lab, first) => {
      const recorder = new Recorder();
      let opened = first;
      for (let round = 0; round < rounds; round++) {
        await publishUntil(lab, opened, recorder, round);
        opened = await lab.open();
        for (const id of recorder.open) await recorder.publish(opened, 'ada@laptop', id);
        assert.deepEqual(recorder.open, [], 'everything is acknowledged in the end');
        await recorder.replay(opened, `after crash ${round}`, 10_000);
      }
      await opened.close();
      recorder.check(await lab.logs());
    }),
  );

  it(
    'is unaffected by a crash right after the first start or after a clean shutdown',
    inLab(async (lab, opened) => {
      const { hubId } = opened;
      await lab.crash();
      const second = await lab.open();
      assert.equal(second.hubId, hubId);
      const recorder = new Recorder();
      await recorder.publish(second, 'ada@laptop', 'e-1', 'e-2');
      const head = second.head();
      await second.close();
      await lab.crash();
      const third = await lab.open();
      assert.deepEqual([third.hubId, third.head()], [hubId, head]);
      await third.close();
      recorder.check(await lab.logs());
    }),
  );
}
