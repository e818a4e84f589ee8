/** Returns an item that must exist, as in a list that is parallel to another. */
export function getAt<T>(items: readonly T[], index: number): T {
  const item = items[index];
  if (item === undefined) throw new RangeError(`expected an item at index ${index}`);
  return item;
}
