/** Recognizes a misspelled name of a rule's setting, such as `forbdi` for `forbid`. */

/** Letter case, hyphens and underscores don't matter in a setting's name. */
export const normalizeSettingKey = (key: string): string => key.toLowerCase().replaceAll(/[_-]/g, '');

/** Whether two words differ by a single inserted, deleted or replaced character, or by two swapped characters. */
function isTypoOf(word: string, knownWord: string): boolean {
  let commonPrefixLength = 0;
  while (commonPrefixLength < word.length && word[commonPrefixLength] === knownWord[commonPrefixLength])
    commonPrefixLength++;
  const wordSuffix = word.slice(commonPrefixLength);
  const knownSuffix = knownWord.slice(commonPrefixLength);
  const isSwap =
    wordSuffix.startsWith(knownSuffix.charAt(1) + knownSuffix.charAt(0)) &&
    wordSuffix.slice(2) === knownSuffix.slice(2);
  return (
    word !== knownWord &&
    (isSwap ||
      wordSuffix.slice(1) === knownSuffix ||
      wordSuffix === knownSuffix.slice(1) ||
      wordSuffix.slice(1) === knownSuffix.slice(1))
  );
}

/** Returns the name that a key seems to be a misspelling of. */
export const findTypoOf = (key: string, names: readonly string[]): string | undefined =>
  names.find((name) => isTypoOf(normalizeSettingKey(key), name.toLowerCase()));
