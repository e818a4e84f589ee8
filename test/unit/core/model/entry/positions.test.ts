import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { covers, MAX_CONVERSATIONS, PositionList } from '../../../../../core/model/entry/positions';

const toTime = (second: number): string => new Date(Date.UTC(2027, 0, 1, 0, 0, second)).toISOString();
const place = (sequence: number, second = sequence) => ({ sequence, at: toTime(second) });

const position = fc
  .tuple(fc.integer({ min: 1, max: 9 }), fc.nat(9))
  .map(([sequence, second]) => place(sequence, second));
const rows = fc.array(
  fc.record(
    { entry: fc.constantFrom('shop/a', 'shop/b', 'web/a'), read: position, done: position },
    { requiredKeys: ['entry', 'read'] },
  ),
);

describe("a user's positions", () => {
  it('are the same in any order, and have the same digest only then', async () => {
    await fc.assert(
      fc.property(rows, rows, (mine, theirs) => {
        const own = new PositionList(mine);
        const both = new PositionList([...mine, ...theirs]);
        const reversed = new PositionList([...theirs, ...mine, ...theirs]);
        assert.deepEqual([new Set(both.list()), both.digest], [new Set(reversed.list()), reversed.digest]);
        assert.equal(own.digest === both.digest, own.listNew(theirs).length === 0);
      }),
    );
  });

  it('cover nothing new, although a restored hub gives it an old number, or a slow clock an old time', () => {
    const covered = [place(5), place(4), place(3, 6), place(6, 4)].map((item) => covers(place(5), item));
    assert.deepEqual(covered, [true, true, false, false]);
  });

  it('cover a resent note by its first time', () => {
    const covered = [place(9, 4), place(2, 6)].map((item) => covers(place(5), { ...item, isResent: true }));
    assert.deepEqual(covered, [true, false]);
  });

  it('drop the oldest conversations when there are too many, in any order', () => {
    const all = Array.from({ length: MAX_CONVERSATIONS + 5 }, (_, index) => ({
      entry: `shop/${index}`,
      read: place(index + 1),
    }));
    const oneByOne = new PositionList(all.slice(10));
    for (const row of all.slice(0, 10).reverse()) oneByOne.add([row]);
    assert.deepEqual(
      [new Set(oneByOne.list()), oneByOne.digest],
      [new Set(all.slice(5)), new PositionList(all).digest],
    );
  });
});
