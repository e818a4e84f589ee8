import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { selectFairShare } from '../../../../../core/model/entry/version-chains';

interface Item {
  readonly origin: string;
  readonly age: number;
  readonly size: number;
}

const itemsOf = (origins: string): Item[] => Array.from(origins, (origin, age) => ({ origin, age, size: 1 }));
const kept = (origins: string, room: number): string =>
  [...selectFairShare(itemsOf(origins), room)]
    .sort((a, b) => a.age - b.age)
    .map(({ origin }) => origin)
    .join('');

describe('fair share', () => {
  it('allocates space round-robin across projects, newest first', () => {
    assert.equal(kept('aaaaaaaabbbc', 5), 'aabbc');
    assert.equal(kept('aaaaaaaabbbc', 3), 'abc');
    assert.equal(kept('aaaaaaaabbbc', 9), 'aaaaabbbc');
    assert.equal(kept('abc', 9), 'abc');
  });

  it('weights items by size', () => {
    const large = { origin: 'a', age: 0, size: 4 };
    assert.deepEqual([...selectFairShare([large, ...itemsOf('bbb')], 4, ({ size }) => size)], itemsOf('bbb'));
  });

  const items = fc
    .array(fc.record({ origin: fc.constantFrom('a', 'b', 'c', 'd'), size: fc.integer({ min: 1, max: 3 }) }))
    .map((all) => all.map((entry, age) => ({ ...entry, age })));

  it('never brings back an evicted item, so trimming in steps equals trimming once', async () => {
    await fc.assert(
      fc.property(items, fc.nat(40), fc.nat(40), (all, room, newer) => {
        const once = selectFairShare(all, room);
        const before = selectFairShare(all.slice(newer), room);
        for (const item of all.slice(newer)) if (once.has(item)) assert.ok(before.has(item));
      }),
    );
  });

  it('never exceeds the capacity', async () => {
    await fc.assert(
      fc.property(items, fc.nat(40), (all, room) => {
        const taken = [...selectFairShare(all, room, ({ size }) => size)].reduce((sum, { size }) => sum + size, 0);
        assert.ok(taken <= room);
      }),
    );
  });
});
