/** Compares versions of a text by their words, for when Git history can't tell which version an edit started from. Pure. */

/** Counts words and pairs of adjacent words. Pairs tie a common word to its position. */
function countTerms(text: string): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const line of text.split('\n')) {
    const words = line.match(/[\p{L}\p{N}]+|\S/gu) ?? [];
    const pairs = words.slice(1).map((word, index) => `${words[index] ?? ''} ${word}`);
    for (const term of [...words, ...pairs]) counts.set(term, (counts.get(term) ?? 0) + 1);
  }
  return counts;
}

/** For each term whose count differs: by how much it grew from `before` to `after`. */
function diffTerms(before: string, after: string): ReadonlyMap<string, number> {
  const growth = new Map(countTerms(after));
  for (const [term, count] of countTerms(before)) growth.set(term, (growth.get(term) ?? 0) - count);
  return new Map([...growth].filter(([, count]) => count !== 0));
}

/** Whether `text` has everything that `after` added to `before`, and nothing that it removed. */
export function includesChange(before: string, after: string, text: string): boolean {
  const since = diffTerms(after, text);
  return [...diffTerms(before, after)].every(([term, growth]) => growth * (since.get(term) ?? 0) >= 0);
}

/** The number of terms that differ. */
export const countDifferingTerms = (a: string, b: string): number =>
  [...diffTerms(a, b).values()].reduce((sum, growth) => sum + Math.abs(growth), 0);
