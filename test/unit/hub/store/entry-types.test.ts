/** Entry types are defined in a single list, so the hub can read back every type that it accepts. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { ENTRY_TYPES, type EntryType } from '../../../../core/model/entry/entry';
import { entry, publish } from '../../../support/entries';
import { seeded, SimulatedDisk } from '../../../support/simulated-disk';

async function storeNewType(): Promise<void> {
  const added = 'note' as EntryType;
  (ENTRY_TYPES as unknown as EntryType[]).push(added);
  // Import late, to simulate a build whose list includes the new type.
  const { openFileEngine } = await import('../../../../hub/engine/file-engine');
  const disk = new SimulatedDisk(undefined, seeded(1));
  disk.poke('/srv', 'folder');
  const engine = await openFileEngine({
    folder: '/srv/data',
    disk,
    warn: () => undefined,
    scheduler: () => () => undefined,
  });
  const result = await engine.propose(publish(entry('n-1', { type: added })));
  assert.deepEqual(result.kind === 'published' && result.entries.map(({ kind }) => kind), ['stored']);
  assert.deepEqual(
    (await engine.readAfter(0, Infinity)).map(({ type }) => type),
    [added],
  );
  await engine.close();
  process.stdout.write('stored');
}

// The list must change before other modules have read it, and other tests must not see the change.
if (require.main === module) void storeNewType();
else
  describe('a new entry type', () => {
    it('can be stored and read back once it is added to the type list', () => {
      assert.equal(execFileSync(process.execPath, [__filename], { encoding: 'utf8' }), 'stored');
    });
  });
