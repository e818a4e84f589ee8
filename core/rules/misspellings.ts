/** Compares the names of settings. */

/** Letter case, hyphens and underscores don't matter in a setting's name. */
export const normalizeSettingKey = (key: string): string => key.toLowerCase().replaceAll(/[_-]/g, '');

/** Whether two words differ by a single inserted, deleted or replaced character, or by two swapped characters. */
function isTypoOf(word: string, known: string): boolean {
  let start = 0;
  while (start < word.length && word[start] === known[start]) start++;
  const [a, b] = [word.slice(start), known.slice(start)];
  const isSwap = a.startsWith(b.charAt(1) + b.charAt(0)) && a.slice(2) === b.slice(2);
  return word !== known && (isSwap || a.slice(1) === b || a === b.slice(1) || a.slice(1) === b.slice(1));
}

/** Returns the name that a key seems to be a misspelling of. */
export const findTypoOf = (key: string, names: readonly string[]): string | undefined =>
  names.find((name) => isTypoOf(normalizeSettingKey(key), name.toLowerCase()));
