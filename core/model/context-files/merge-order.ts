/** Tells moves from the order of a list, and interleaves what two sides have put in the same place. */

/** Returns the most items that are still in their old order. */
function findLongestRun<T>(items: readonly T[], getOldIndex: (item: T) => number): T[] {
  interface Run {
    readonly item: T;
    readonly previous: Run | undefined;
  }
  // Patience sorting: `runs[n]` is the increasing run of n + 1 items that has the lowest end.
  const runs: Run[] = [];
  for (const item of items) {
    let low = 0;
    let high = runs.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (getOldIndex(runs[middle]?.item ?? item) < getOldIndex(item)) low = middle + 1;
      else high = middle;
    }
    runs[low] = { item, previous: runs[low - 1] };
  }

  const longestRun: T[] = [];
  for (let run = runs.at(-1); run !== undefined; run = run.previous) longestRun.push(run.item);
  return longestRun.reverse();
}

/**
 * Returns the fewest items that must have been moved.
 * @param isLikelyUnmoved decides which of two neighbors was moved if they have traded places
 */
export function findReordered<T>(
  items: readonly T[],
  getOldIndex: (item: T) => number,
  isLikelyUnmoved: (item: T) => boolean,
): T[] {
  const run = findLongestRun(items, getOldIndex);
  let index = 0;
  for (const item of items) {
    const previous = run[index - 1];
    const afterNext = run[index + 1];
    const fitsInsteadOfNext =
      (previous === undefined || getOldIndex(previous) < getOldIndex(item)) &&
      (afterNext === undefined || getOldIndex(item) < getOldIndex(afterNext));
    if (fitsInsteadOfNext && isLikelyUnmoved(item)) run[index] = item;
    if (run[index] === item) index++;
  }
  const unmoved = new Set(run);
  return items.filter((item) => !unmoved.has(item));
}

/**
 * Joins two lists, and keeps the order of each. An item that is in both lists appears once.
 * @param goesFirst whether an item of the second list goes before one of the first
 */
export function interleave<T>(
  first: readonly T[],
  second: readonly T[],
  goesFirst: (item: T, other: T) => boolean,
): T[] {
  const firstItems = new Set(first);
  const secondItems = new Set(second);
  const joined = new Set<T>();
  let index = 0;
  for (const item of first) {
    for (let other = second[index]; other !== undefined; other = second[++index]) {
      if (joined.has(other)) continue;
      if (firstItems.has(other) || !(secondItems.has(item) || goesFirst(other, item))) break;
      joined.add(other);
    }
    joined.add(item);
  }
  return [...new Set([...joined, ...second])];
}
