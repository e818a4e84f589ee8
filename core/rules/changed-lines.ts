/** Finds the added and removed lines that trigger a rule about changes. Takes linear time, unlike a full diff. */
import { hasGeneratedCodeHeader } from '../syntax/generated-code';
import { normalizeNewlines } from './decode';
import type { Pattern } from './patterns';
import { createFileRegions, findUnskippedMatch, type SkipTarget } from './skip';

export interface LineCondition {
  /** Whether a line must be added or removed. An edited line is both. */
  readonly type: 'add' | 'remove';
  readonly patterns: readonly Pattern[];
  readonly skip: readonly SkipTarget[];
}

export interface ComparedText {
  readonly path: string;
  readonly text: string;
  /** Whether the file has Git's `linguist-generated` attribute. */
  readonly isMarkedGenerated?: boolean;
}

/** How many copies of each matching line a file has gained. The number is negative if it has lost some. */
export type LineBalance = ReadonlyMap<string, number>;

/** Lines are trimmed, so that indenting one doesn't change it. */
function countMatchingLines({ patterns, skip }: LineCondition, version: ComparedText, isGenerated: () => boolean) {
  const counts = new Map<string, number>();
  const text = normalizeNewlines(version.text);
  const lines = text === '' ? [] : text.replace(/\n$/, '').split('\n');
  const regions = createFileRegions(version.path, text, () => lines, isGenerated);
  if (regions.skipsFile(skip) !== undefined) return counts;
  for (const [index, line] of lines.entries()) {
    const isMatch = patterns.some((pattern) => {
      if (!pattern.test(line)) return false;
      const spanLists = skip.map(regions.getSpans).filter((spans) => spans.length > 0);
      const excerpt = { text: line, offset: regions.getLineStart(index + 1) };
      return spanLists.length === 0 || typeof findUnskippedMatch(pattern, excerpt, spanLists) === 'object';
    });
    if (isMatch) counts.set(line.trim(), (counts.get(line.trim()) ?? 0) + 1);
  }
  return counts;
}

/**
 * @param current undefined for a deleted file
 * @param previousVersions none for a new file, and two during a merge, where a line must differ from both to count
 */
export function compareMatchingLines(
  condition: LineCondition,
  current: ComparedText | undefined,
  previousVersions: readonly ComparedText[],
): LineBalance {
  const versions = [...(current === undefined ? [] : [current]), ...previousVersions];
  // As with patterns, a file can't exempt itself by gaining a generator's notice.
  const isGenerated = (): boolean =>
    versions.every(({ isMarkedGenerated }) => isMarkedGenerated) ||
    versions.every(({ text }) => hasGeneratedCodeHeader(normalizeNewlines(text)));
  const currentCounts = current && countMatchingLines(condition, current, isGenerated);
  const previousCounts = previousVersions.map((version) => countMatchingLines(condition, version, isGenerated));
  const balance = new Map<string, number>();
  for (const line of new Set([currentCounts, ...previousCounts].flatMap((counts) => [...(counts?.keys() ?? [])]))) {
    const count = currentCounts?.get(line) ?? 0;
    const gains =
      previousCounts.length === 0 ? [count] : previousCounts.map((counts) => count - (counts.get(line) ?? 0));
    const gain = Math.max(0, Math.min(...gains)) + Math.min(0, Math.max(...gains));
    // Copy the line, because a slice would keep the whole file's text in memory.
    if (gain !== 0) balance.set(structuredClone(line), gain);
  }
  return balance;
}

/** Returns the first line that meets the condition in each file. A line that only moved to another file doesn't. */
export function findTriggeringLines(
  { type }: LineCondition,
  balancesByPath: ReadonlyMap<string, LineBalance>,
): Map<string, string> {
  const sign = type === 'add' ? 1 : -1;
  const totals = new Map<string, number>();
  for (const balance of balancesByPath.values())
    for (const [line, gain] of balance) totals.set(line, (totals.get(line) ?? 0) + gain);
  const linesByPath = new Map<string, string>();
  for (const [path, balance] of balancesByPath) {
    const [line] = [...balance].find(([text, gain]) => sign * gain > 0 && sign * (totals.get(text) ?? 0) > 0) ?? [];
    if (line !== undefined) linesByPath.set(path, line);
  }
  return linesByPath;
}
