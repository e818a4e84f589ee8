import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { getMaxBackoffMs, pickBackoffMs } from '../../../../../core/model/sync/reconnect-backoff';

describe('backoff', () => {
  it('starts at up to 0.5 s, doubles, and is capped at 30 s', () => {
    assert.deepEqual(
      [0, 1, 2, 5, 6, 7, 1_000].map(getMaxBackoffMs),
      [500, 1_000, 2_000, 16_000, 30_000, 30_000, 30_000],
    );
  });

  it('uses full jitter, from zero up to the limit', async () => {
    await fc.assert(
      fc.property(fc.nat(100), fc.double({ min: 0, max: 1, maxExcluded: true, noNaN: true }), (failures, random) => {
        const ms = pickBackoffMs(failures, () => random);
        assert.ok(Number.isInteger(ms) && ms >= 0 && ms <= getMaxBackoffMs(failures));
      }),
    );
    assert.equal(
      pickBackoffMs(3, () => 0),
      0,
    );
    assert.equal(
      pickBackoffMs(3, () => 0.5),
      2_000,
    );
  });
});
