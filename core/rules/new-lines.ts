/** Decides which findings are new by comparing two versions of a file. Takes linear time, unlike a full diff. */

import { createTextNumbering } from '../base/number-texts';

/** A version of a file, and its findings. */
export interface FileFindings<T> {
  readonly lines: readonly string[];
  readonly findings: readonly T[];
}

/** How many lines above and below a finding must match in both versions, ordered from strictest to loosest. */
const CONTEXT_WINDOWS = [32, 16, 8, 4, 2, 1]
  .flatMap((lineCount) => [
    [lineCount, lineCount],
    [lineCount, 0],
    [0, lineCount],
  ])
  .concat([[0, 0]]);

/**
 * Returns the findings in the current file that have no counterpart in the previous one. If a line appeared once before
 * and now appears twice, the surrounding lines determine which copy is the original.
 * @param getKey returns the same key for findings that are interchangeable
 */
export function findAddedFindings<T extends { readonly line: number }>(
  currentFile: FileFindings<T>,
  previousFile: FileFindings<T>,
  getKey: (finding: T) => string,
): T[] {
  const getLineId = createTextNumbering();
  const createIdLookup = (lines: readonly string[]): ((index: number) => number) => {
    const ids: number[] = [];
    return (index) => {
      const text = lines[index];
      if (text === undefined) return -1;
      ids[index] ??= getLineId(text);
      return ids[index];
    };
  };
  const getCurrentId = createIdLookup(currentFile.lines);
  const getPreviousId = createIdLookup(previousFile.lines);
  const previousByKey = Map.groupBy(previousFile.findings, getKey);

  return [...Map.groupBy(currentFile.findings, getKey)].flatMap(([key, group]) => {
    let addedFindings: T[] = [...group];
    let unmatchedFindings: readonly T[] = previousByKey.get(key) ?? [];
    if (addedFindings.length <= unmatchedFindings.length) return [];

    // Pair each current finding with a previous one that has the same lines around it, starting with the most lines.
    // The current findings that are left without a partner are the added ones.
    for (const [linesAbove = 0, linesBelow = 0] of CONTEXT_WINDOWS) {
      if (unmatchedFindings.length === 0) break;
      const toContextKey = (getId: (index: number) => number, { line }: T): string =>
        Array.from({ length: linesAbove + linesBelow + 1 }, (_, offset) =>
          offset === linesAbove ? 0 : getId(line - 1 - linesAbove + offset),
        ).join();
      const candidatesByContext = new Map(
        [...Map.groupBy(unmatchedFindings, (finding) => toContextKey(getPreviousId, finding))].map(
          ([context, findings]) => [context, [...findings]],
        ),
      );
      addedFindings = addedFindings.filter((finding) => {
        const partner = candidatesByContext.get(toContextKey(getCurrentId, finding))?.pop();
        return partner === undefined;
      });
      unmatchedFindings = [...candidatesByContext.values()].flat();
    }
    return addedFindings;
  });
}
