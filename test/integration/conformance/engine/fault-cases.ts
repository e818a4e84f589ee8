/**
 * Conformance cases for full or failing disks: writes are either rejected or reported as having an unknown outcome, and
 * reads keep working.
 */

import assert from 'node:assert/strict';
import { HubError, type ErrorCode } from '../../../../core/base/errors';
import type { LogEngine } from '../../../../hub/engine/log-engine';
import { entry, publish } from '../../../support/entries';
import type { InLab } from './engine-conformance';
import type { EngineLab, LabFaults } from './engine-lab';
import { Recorder } from './recorder';

function faultsOf(lab: EngineLab): LabFaults | undefined {
  if (lab.faults === undefined) console.log("      NOT RUN: this lab's disk cannot be made to fail");
  return lab.faults;
}

async function refusedWith(engine: LogEngine, id: string, code: ErrorCode, outcome: string): Promise<void> {
  const error = await engine.propose(publish(entry(id))).catch((thrown: unknown) => thrown);
  assert.ok(error instanceof HubError, `${id} is not stored`);
  assert.deepEqual([error.code, error.outcome], [code, outcome]);
}

export function faultCases(inLab: InLab): void {
  it(
    'rejects whole commands on a full disk, keeps serving reads, and resumes once space is available',
    inLab(async (lab, opened) => {
      const faults = faultsOf(lab);
      if (faults === undefined) return;
      const recorder = new Recorder();
      recorder.listen(opened, 'listener');
      await recorder.publish(opened, 'ada@laptop', 'before');
      await faults.fillDisk();
      await refusedWith(opened, 'probe', 'disk_full', 'refused');
      const told = await Promise.all(
        ['f-1', 'f-2', 'f-3'].map((id) => recorder.publish(opened, 'ada@laptop', id, `${id}b`)),
      );
      assert.deepEqual(
        told.flat(),
        Array.from({ length: 6 }, () => ({ kind: 'refused', code: 'disk_full' })),
      );
      assert.deepEqual((await opened.readAfter(0, Infinity)).length, 1);
      assert.equal(opened.head().sequence, 1);
      await faults.freeSpace();
      assert.deepEqual(await recorder.publish(opened, 'ada@laptop', 'after'), [{ kind: 'ok', sequence: 2 }]);
      // The entry was definitely rejected, so its ID can be reused for different content.
      const [stored] = await recorder.publishEntries(opened, 'ada@laptop', entry('f-1', { content: 'Other' }));
      assert.deepEqual(stored, { kind: 'ok', sequence: 3 });
      await opened.close();
      recorder.check(await lab.logs());
    }),
  );

  it(
    'reports an unknown outcome after a failed fsync, and stops writing and shows the reason until restarted',
    inLab(async (lab, opened) => {
      const failNextSync = faultsOf(lab)?.failNextSync;
      if (failNextSync === undefined) return;
      const recorder = new Recorder();
      await recorder.publish(opened, 'ada@laptop', 'before');
      failNextSync();
      assert.deepEqual(await recorder.publish(opened, 'ada@laptop', 'lost'), [{ kind: 'unknown' }]);
      assert.deepEqual(await recorder.publish(opened, 'ada@laptop', 'lost'), [{ kind: 'unknown' }]);
      await refusedWith(opened, 'another', 'store_failed', 'unknown');
      assert.match(opened.status().writeFailure ?? '', /restart/);
      assert.equal((await opened.readAfter(0, Infinity)).length, 1, 'reads go on, without what is unknown');
      await opened.close();
      const again = await lab.open();
      assert.equal(again.status().writeFailure, undefined);
      const [told] = await recorder.publish(again, 'ada@laptop', 'lost');
      assert.equal(told?.kind, 'ok');
      await again.close();
      recorder.check(await lab.logs());
    }),
  );
}
