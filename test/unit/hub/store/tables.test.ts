/** Index tables loaded from a checkpoint are identical to tables built by reading the log line by line. */

import assert from 'node:assert/strict';
import v8 from 'node:v8';
import { computeFingerprint, IdTable } from '../../../../hub/store/id-table';
import { LineTable } from '../../../../hub/store/line-table';

/** Enough lines to exceed one line table chunk and put several entries in every part of the ID table. */
const LINES = 70_000;
const SEED = 12_345;
const LENGTHS = Array.from({ length: LINES }, (_, i) => 100 + ((i * 7919) % 4_000));

describe('the index of a long log', () => {
  it('uses at most 64 bytes per entry, however it was filled', () => {
    const ENTRIES = 300_000;
    const lines = new LineTable();
    const ids = new IdTable(SEED);
    lines.append(
      new Uint8Array(0),
      Array.from({ length: ENTRIES }, () => 700),
    );
    for (let i = 0; i < ENTRIES; i++) ids.add(`0193f0a0-0000-7000-9000-${i.toString(16).padStart(12, '0')}`, i);
    const perEntry = v8.serialize([lines, ids]).length / ENTRIES;
    assert.ok(perEntry <= 64, `${perEntry} bytes`);
    assert.ok(perEntry > 4, 'the tables are measured');
  });
});

describe('a line table from a checkpoint', () => {
  it('has the same lines and blocks as the original, and appends identically', () => {
    const filled = new LineTable();
    filled.append(new Uint8Array(0), LENGTHS);
    const { lengths, crcs } = filled.snapshot();
    const restored = LineTable.restore(lengths, crcs);
    assert.ok(restored !== undefined);
    for (const table of [filled, restored]) table.append(new Uint8Array(0), LENGTHS.slice(0, 200));
    assert.deepEqual(restored.blocks, filled.blocks);
    for (const ordinal of [0, 1, 65_535, 65_536, LINES - 1, LINES, LINES + 199]) {
      assert.equal(restored.getLength(ordinal), filled.getLength(ordinal));
      assert.equal(restored.getOffset(ordinal), filled.getOffset(ordinal));
    }
  });

  it('is rejected if its counts are inconsistent', () => {
    assert.equal(LineTable.restore(Uint32Array.from(LENGTHS), new Uint32Array(3)), undefined);
  });
});

describe('an ID table from a checkpoint', () => {
  it('maps every ID to its ordinal', () => {
    const prints = Uint32Array.from({ length: LINES }, (_, i) => computeFingerprint(`e-${i}`, SEED));
    const restored = new IdTable(SEED, LINES);
    restored.addFingerprints(prints);
    for (let i = 0; i < LINES; i++) assert.ok(restored.candidates(`e-${i}`)?.includes(i), `e-${i}`);
    let count = 0;
    restored.forEach((print, ordinal) => {
      assert.equal(print, prints[ordinal]);
      count++;
    });
    assert.equal(count, LINES);
  });
});
