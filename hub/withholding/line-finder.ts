/**
 * Finds the line numbers for the message about a held-back text. The checked text was converted from its file, so its
 * lines may have other markup there, and other numbers. For example, `**Use** Redis` is found in `*Use* Redis`.
 */

import { reduceLine } from './comparable-lines';

/** Limits the searches for a part of a line, because each one reads the whole file. */
const MAX_SEARCHES = 100;
/** A converter may join a line with the next, but rarely changes its first words. */
const PREFIX_LENGTH = 40;

/** Creates a function that returns a line's number, counting from 1. A repeated line gets its next occurrence. */
export function createLineFinder(fileText: string): (lineText: string) => number | undefined {
  const lines = fileText.split(/\r\n?|\n/).map(reduceLine);
  const indexesByLine = Map.groupBy([...lines.keys()], (index) => lines[index] ?? '');
  const useCounts = new Map<string, number>();
  let searchCount = 0;

  const search = (reduced: string): number | undefined => {
    if (reduced === '' || searchCount++ >= MAX_SEARCHES) return undefined;
    let index = lines.findIndex((line) => line.includes(reduced));
    if (index === -1) {
      const prefix = reduced.slice(0, PREFIX_LENGTH);
      index = lines.findIndex((line) => line.includes(prefix));
    }
    return index === -1 ? undefined : index;
  };

  return (lineText) => {
    const reduced = reduceLine(lineText);
    const indexes = indexesByLine.get(reduced) ?? [];
    const useCount = useCounts.get(reduced) ?? 0;
    useCounts.set(reduced, useCount + 1);

    const index = indexes[useCount] ?? indexes.at(-1) ?? search(reduced);
    return index === undefined ? undefined : index + 1;
  };
}
