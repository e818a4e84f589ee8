/** Splits prose at the words that may be paths. The web UI uses this file, so it has no dependencies. */

/** Matches a path with spaces, which an import puts in parentheses, or else one word without its punctuation. */
export const PATH_WORD =
  /(?<=\()[\w.-]{1,100}\/[^()\n]{1,300}\.[a-z]{2,4}(?=\))|[^\s()<>[\]"'`*,;]{0,400}[^\s()<>[\]"'`*,;.:!?]/g;

/** @param targets where each path leads, keyed by the path as it is written */
export function splitAtPaths<T>(
  text: string,
  targets: ReadonlyMap<string, T>,
): readonly (readonly [text: string, target?: T])[] {
  const wholeTarget = targets.get(text);
  if (wholeTarget !== undefined && /[./]/.test(text)) return [[text, wholeTarget]];
  const parts: (readonly [string, T?])[] = [];
  let offset = 0;
  for (const { 0: word, index } of targets.size === 0 ? [] : text.matchAll(PATH_WORD)) {
    // A folder such as `billing` is also an ordinary word.
    const target = /[./]/.test(word) ? targets.get(word) : undefined;
    if (target === undefined) continue;
    parts.push([text.slice(offset, index)], [word, target]);
    offset = index + word.length;
  }
  return [...parts, [text.slice(offset)]];
}
