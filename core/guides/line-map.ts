/** Traces a converted document's lines back to its file, so that the converters needn't track positions. No I/O. */
import { groupBy } from '../base/group-by';

/** From each of these lines of the document on, the file's line number is greater by `shift`. Lines count from 1. */
export type LineMap = readonly (readonly [line: number, shift: number])[];

/** Converters change a line's markup and may join it with the next, but rarely change its first words. */
const KEY_LENGTH = 24;

export const toLetters = (text: string): string => text.replaceAll(/[\0-/:-@[-`{-\xA0]+/g, '');

function groupLines(text: string): ReadonlyMap<string, readonly number[]> {
  const keys = text.split('\n').map((line) => toLetters(line.slice(0, 4 * KEY_LENGTH)).slice(0, KEY_LENGTH));
  return groupBy([...keys.keys()], (index) => keys[index] ?? '');
}

/** Pairs the lines that start alike, if both texts have equally many of them. Both have LF line ends. */
export function buildLineMap(document: string, source: string): LineMap {
  const sourceLines = groupLines(source);
  const anchors = [...groupLines(document)].flatMap(([key, indexes]) => {
    const sourceIndexes = sourceLines.get(key) ?? [];
    if (key === '' || sourceIndexes.length !== indexes.length) return [];
    return indexes.map((index, position) => [index + 1, (sourceIndexes[position] ?? index) - index] as const);
  });
  return anchors.sort(([a], [b]) => a - b).filter(([, shift], index) => shift !== anchors[index - 1]?.[1]);
}

export function toFileLine(map: LineMap, documentLine: number): number {
  const [, shift = 0] = map.findLast(([line]) => line <= documentLine) ?? map[0] ?? [];
  return Math.max(1, documentLine + shift);
}

export function toDocumentLine(map: LineMap, fileLine: number): number {
  const [, shift = 0] = map.findLast((anchor) => anchor[0] + anchor[1] <= fileLine) ?? map[0] ?? [];
  return Math.max(1, fileLine - shift);
}
