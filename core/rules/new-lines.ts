/** Decides which findings are new by comparing two versions of a file. Takes linear time, unlike a full diff. */
import { groupBy } from '../base/group-by';

/** A version of a file, and its findings. */
export interface FileFindings<T> {
  readonly lines: readonly string[];
  readonly findings: readonly T[];
}

/** How many lines above and below a finding must match in both versions, ordered from strictest to loosest. */
const CONTEXTS = [32, 16, 8, 4, 2, 1]
  .flatMap((size) => [
    [size, size],
    [size, 0],
    [0, size],
  ])
  .concat([[0, 0]]);

/**
 * Returns the findings in `current` that have no counterpart in `previous`. If a line appeared once before and now
 * appears twice, the surrounding lines determine which copy is the original.
 * @param getKey returns the same key for findings that are interchangeable
 */
export function findAddedFindings<T extends { readonly line: number }>(
  current: FileFindings<T>,
  previous: FileFindings<T>,
  getKey: (finding: T) => string,
): T[] {
  const lineIds = new Map<string, number>();
  const createIdLookup = (lines: readonly string[]): ((index: number) => number) => {
    const ids: number[] = [];
    return (index) => {
      const text = lines[index];
      if (text === undefined) return -1;
      return (ids[index] ??= lineIds.get(text) ?? lineIds.set(text, lineIds.size).size - 1);
    };
  };
  const [currentId, previousId] = [createIdLookup(current.lines), createIdLookup(previous.lines)];
  const previousByKey = groupBy(previous.findings, getKey);

  return [...groupBy(current.findings, getKey)].flatMap(([key, group]) => {
    let added: T[] = [...group];
    let unmatched: readonly T[] = previousByKey.get(key) ?? [];
    if (added.length <= unmatched.length) return [];
    for (const [above = 0, below = 0] of CONTEXTS) {
      if (unmatched.length === 0) break;
      const describe = (getId: (index: number) => number, { line }: T): string =>
        Array.from({ length: above + below + 1 }, (_, offset) =>
          offset === above ? 0 : getId(line - 1 - above + offset),
        ).join();
      const candidates = new Map(
        [...groupBy(unmatched, (finding) => describe(previousId, finding))].map(([context, list]) => [
          context,
          [...list],
        ]),
      );
      added = added.filter((finding) => candidates.get(describe(currentId, finding))?.pop() === undefined);
      unmatched = [...candidates.values()].flat();
    }
    return added;
  });
}
