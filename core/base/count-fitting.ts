/** Counts how many items, from the first one on, fit within a limit together. */
export function countFitting<T>(items: readonly T[], getSize: (item: T) => number, limit: number): number {
  let total = 0;
  for (const [index, item] of items.entries()) {
    total += getSize(item);
    if (total > limit) return index;
  }
  return items.length;
}
