/**
 * Finds the added and removed lines that trigger a rule about changes. Takes linear time, unlike a full diff.
 *
 * It counts the lines that match the rule's patterns, before and after the change. Lines with the same "key" are
 * treated as copies of one line. The key is what the pattern's group `name` has captured, or else the line's text. A
 * file's "balance" says how many copies of each key it has gained or lost.
 */

import { normalizeNewlines } from '../../base/decode';
import type { Pattern } from '../patterns/patterns';
import {
  createFileRegions,
  type FileRegions,
  findUnskippedMatch,
  MAX_SEARCHES,
  type SkipTarget,
} from '../patterns/skip';
import { hasGeneratedCodeHeader } from '../syntax/generated-code';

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

interface LineCount {
  readonly line: string;
  readonly count: number;
  /** Whether the line's key is a captured name. */
  readonly isName: boolean;
}

interface LineGain {
  readonly line: string;
  /** Negative for a loss. */
  readonly count: number;
  /** Whether the file has the line's name both before and after the change, as with a function's new overload. */
  readonly keepsName: boolean;
}

/** How many copies of each matching line a file has gained, by the line's key. */
export type LineBalance = ReadonlyMap<string, LineGain>;

/** If a pattern has a group with this name, the text that the group captures is the line's key. */
const KEY_GROUP = 'name';

/**
 * Returns what identifies a matching line in every version: each name that it contains, or else its text. Indenting or
 * aligning the line doesn't change its keys.
 * @returns the keys, each mapped to whether it is a name
 */
function findLineKeys({ patterns, skip }: LineCondition, regions: FileRegions, text: string, line: number) {
  const keys = new Map<string, boolean>();
  for (const pattern of patterns.filter(({ test }) => test(text))) {
    const spanLists = skip.map(regions.getSpans).filter((spans) => spans.length > 0);
    const hasNames = pattern.describeGroups().names.includes(KEY_GROUP);
    for (let searchCount = 0, position = 0; ; searchCount++) {
      const match = findUnskippedMatch(pattern, { text, offset: regions.getLineStart(line) }, spanLists, position);
      if (typeof match !== 'object') break;
      // If a line has too many names to examine, its text becomes a key, so that any edit to it is noticed.
      const name = hasNames && searchCount < MAX_SEARCHES ? (match.getGroup?.(KEY_GROUP) ?? '') : '';
      keys.set((name || text).trim().replaceAll(/\s+/g, ' '), name !== '');
      if (!hasNames || searchCount === MAX_SEARCHES) break;
      position = Math.max(match.end, match.start + 1);
    }
  }
  return keys;
}

function countMatchingLines(
  condition: LineCondition,
  version: ComparedText,
  isGenerated: () => boolean,
): Map<string, LineCount> {
  const counts = new Map<string, LineCount>();
  const text = normalizeNewlines(version.text);
  const lines = text === '' ? [] : text.replace(/\n$/, '').split('\n');
  const regions = createFileRegions(version.path, text, () => lines, isGenerated);
  if (regions.skipsFile(condition.skip) !== undefined) return counts;
  for (const [index, line] of lines.entries()) {
    for (const [key, isName] of findLineKeys(condition, regions, line, index + 1))
      counts.set(key, { line: line.trim(), count: (counts.get(key)?.count ?? 0) + 1, isName });
  }
  return counts;
}

/**
 * Counts how many copies of each matching line a file has gained or lost.
 * @param current undefined for a deleted file
 * @param previousVersions none for a new file, and two during a merge, where a line must differ from both
 */
export function compareMatchingLines(
  condition: LineCondition,
  current: ComparedText | undefined,
  previousVersions: readonly ComparedText[],
): LineBalance {
  const versions = current === undefined ? previousVersions : [current, ...previousVersions];
  // As with patterns, a file can't exempt itself by gaining a generator's notice.
  const isGenerated = (): boolean =>
    versions.every(({ isMarkedGenerated }) => isMarkedGenerated) ||
    versions.every(({ text }) => hasGeneratedCodeHeader(normalizeNewlines(text)));
  const currentCounts = current && countMatchingLines(condition, current, isGenerated);
  const previousCounts = previousVersions.map((version) => countMatchingLines(condition, version, isGenerated));

  const allLines = new Map([...previousCounts, currentCounts ?? []].flatMap((counts) => [...counts]));
  const balance = new Map<string, LineGain>();
  for (const [key, { line, isName }] of allLines) {
    const count = currentCounts?.get(key)?.count ?? 0;
    const gains =
      previousCounts.length === 0 ? [count] : previousCounts.map((counts) => count - (counts.get(key)?.count ?? 0));
    // In a merge, take the difference that is closest to zero, or zero if one is a gain and the other a loss.
    const gain = Math.max(0, Math.min(...gains)) + Math.min(0, Math.max(...gains));
    const keepsName = isName && count > 0 && previousCounts.some((counts) => counts.has(key));
    // Copy the strings, because a slice would keep the whole file's text in memory.
    if (gain !== 0) balance.set(structuredClone(key), { line: structuredClone(line), count: gain, keepsName });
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
    for (const [key, { count }] of balance) totals.set(key, (totals.get(key) ?? 0) + count);
  const linesByPath = new Map<string, string>();
  for (const [path, balance] of balancesByPath) {
    const trigger = [...balance].find(
      ([key, { count, keepsName }]) => !keepsName && sign * count > 0 && sign * (totals.get(key) ?? 0) > 0,
    );
    if (trigger !== undefined) linesByPath.set(path, trigger[1].line);
  }
  return linesByPath;
}
