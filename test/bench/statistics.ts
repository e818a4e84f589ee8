/**
 * Basic statistics for benchmarks. Every function throws on an empty list, because a result with no data indicates a
 * bug.
 */

import assert from 'node:assert/strict';

/** Returns a quantile, interpolating linearly between the nearest ranks. `share` is in [0, 1]. */
export function quantile(values: readonly number[], share: number): number {
  assert.ok(values.length > 0, 'cannot compute a quantile of an empty list');
  const sorted = [...values].sort((a, b) => a - b);
  const place = share * (sorted.length - 1);
  const low = sorted[Math.floor(place)] ?? NaN;
  const high = sorted[Math.ceil(place)] ?? NaN;
  return low + (high - low) * (place - Math.floor(place));
}

export const median = (values: readonly number[]): number => quantile(values, 0.5);
