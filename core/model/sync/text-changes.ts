/** Compares versions of a text word by word. Used when Git history doesn't show which version an edit was based on. */

/**
 * Counts words and pairs of adjacent words. Counting pairs distinguishes occurrences of a common word by their context.
 */
function countTerms(text: string): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const line of text.split('\n')) {
    const words = line.match(/[\p{L}\p{N}]+|\S/gu) ?? [];
    const pairs = words.slice(1).map((word, index) => `${words[index] ?? ''} ${word}`);
    for (const term of [...words, ...pairs]) counts.set(term, (counts.get(term) ?? 0) + 1);
  }
  return counts;
}

/** Returns the change in each term's count from `oldText` to `newText`, omitting terms whose count is the same. */
function diffTerms(oldText: string, newText: string): ReadonlyMap<string, number> {
  const countChanges = new Map(countTerms(newText));
  for (const [term, count] of countTerms(oldText)) countChanges.set(term, (countChanges.get(term) ?? 0) - count);
  return new Map([...countChanges].filter(([, count]) => count !== 0));
}

/**
 * Whether `text` includes the change from `oldText` to `newText`, meaning that it contains everything the change added and
 * nothing the change removed.
 */
export function includesChange(oldText: string, newText: string, text: string): boolean {
  const laterChanges = diffTerms(newText, text);
  // The product is negative if `text` has moved a term's count in the opposite direction, which undoes the change.
  return [...diffTerms(oldText, newText)].every(
    ([term, countChange]) => countChange * (laterChanges.get(term) ?? 0) >= 0,
  );
}
