/**
 * Maps a guide's lines to those of its file, so that a search result can point to `docs/jobs.rst:41`. The two differ,
 * because the guide was converted to Markdown and has lost its title and comments. Lines are paired by their first
 * letters, so that the converters needn't track positions.
 */

/** Pairs such as `[10, 4]`: from the document's line 10 on, the file's line number is 4 higher. Lines count from 1. */
export type LineMap = readonly (readonly [line: number, shift: number])[];

/** Lines are compared by this many letters. Converters change markup and join lines, but keep the first words. */
const PREFIX_LENGTH = 24;

/** Removes spaces and ASCII punctuation. */
export const toLetters = (text: string): string => text.replaceAll(/[\0-/:-@[-`{-\xA0]+/g, '');

function groupLines(lines: readonly string[]): ReadonlyMap<string, readonly number[]> {
  const prefixes = lines.map((line) => toLetters(line.slice(0, 4 * PREFIX_LENGTH)).slice(0, PREFIX_LENGTH));
  return Map.groupBy([...prefixes.keys()], (index) => prefixes[index] ?? '');
}

/**
 * Pairs the lines that start alike, if both texts have equally many of them.
 * @returns the source's index for each index
 */
function pairLines(lines: readonly string[], sourceLines: readonly string[]): ReadonlyMap<number, number | undefined> {
  const sourceGroups = groupLines(sourceLines);
  const pairs = new Map<number, number | undefined>();
  for (const [prefix, indexes] of groupLines(lines)) {
    const sourceIndexes = sourceGroups.get(prefix) ?? [];
    if (prefix === '' || sourceIndexes.length !== indexes.length) continue;
    for (const [position, index] of indexes.entries()) pairs.set(index, sourceIndexes[position]);
  }
  return pairs;
}

/** Maps lines by their partners in the source. A line without one follows the line above. Both texts use LF. */
export function buildLineMap(document: string, source: string): LineMap {
  const lines = document.split('\n');
  const sourceLines = source.split('\n');
  const pairs = pairLines(lines, sourceLines);
  const [firstPair] = pairs;
  const [firstIndex = 0, firstPartner = 0] = firstPair ?? [];
  const map: [number, number][] = [];
  let shift = firstPartner - firstIndex;
  for (const index of lines.keys()) {
    shift = Math.min(pairs.get(index) ?? index + shift, sourceLines.length - 1) - index;
    if (shift !== map.at(-1)?.[1]) map.push([index + 1, shift]);
  }
  return map;
}

export function toFileLine(map: LineMap, documentLine: number): number {
  const [, shift = 0] = map.findLast(([line]) => line <= documentLine) ?? [];
  return Math.max(1, documentLine + shift);
}

export function toDocumentLine(map: LineMap, fileLine: number): number {
  const [, shift = 0] = map.findLast(([line, lineShift]) => line + lineShift <= fileLine) ?? map[0] ?? [];
  return Math.max(1, fileLine - shift);
}
