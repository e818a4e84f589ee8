/**
 * Searches a text for the patterns of many checks at once, for `check.ts`. A pattern's "literals" are plain texts of
 * which every match contains one, such as `console.log(` for `\bconsole\.log\(`. They are quick to find, so the pattern
 * itself runs only on the lines that have one.
 */

import { HubError } from '../../base/errors';
import { lazy } from '../../base/lazy';
import { MAX_VIOLATIONS } from '../base/limits';
import { createPatternFilter, type Pattern, type PatternFilter } from '../patterns/patterns';
import type { FileCheck, LineMatch, ScannedFile } from './check-kind';

/** Prepares the searches in a text that has normalized line endings. */
export type PatternSearch = (
  text: string,
  getLines: () => readonly string[],
) => Pick<ScannedFile, 'findLineMatches' | 'contains'>;

/** The first match in each line, by pattern. */
type LineMatches = ReadonlyMap<Pattern, readonly LineMatch[]>;

/** Up to this many patterns, the text is first scanned for the plain text that each pattern requires. */
const MAX_LITERAL_SCANS = 40;

/**
 * Gives up before a file's matches use too much memory.
 * @throws HubError `too_large`
 */
export function assertMatchCount(count: number): void {
  if (count <= MAX_VIOLATIONS) return;
  const advice = 'Exclude it from the rules, or narrow their patterns.';
  throw new HubError('too_large', `The file has more than ${MAX_VIOLATIONS} matches. ${advice}`);
}

function createMatchCollector(): { matches: LineMatches; add: (pattern: Pattern, match: LineMatch) => void } {
  const matches = new Map<Pattern, LineMatch[]>();
  let matchCount = 0;
  const addMatch = (pattern: Pattern, match: LineMatch): void => {
    assertMatchCount(++matchCount);
    const patternMatches = matches.get(pattern);
    if (patternMatches === undefined) matches.set(pattern, [match]);
    else patternMatches.push(match);
  };
  return { matches, add: addMatch };
}

/** Lists the zero-based numbers of the lines in which an expression finds something. */
export function listMatchingLineIndexes(literalsRegex: RegExp, text: string): number[] {
  const lineIndexes: number[] = [];
  let lineIndex = 0;
  let lineStart = 0;
  for (literalsRegex.lastIndex = 0; literalsRegex.test(text); literalsRegex.lastIndex = lineStart) {
    // Advance to the line after the match, where the next search starts.
    do {
      const lineEnd = text.indexOf('\n', lineStart);
      lineStart = lineEnd === -1 ? text.length : lineEnd + 1;
      lineIndex++;
    } while (lineStart < literalsRegex.lastIndex);
    lineIndexes.push(lineIndex - 1);
  }
  return lineIndexes;
}

/** Selects the patterns to search for. With few patterns, a scan for their literals is faster than the filter. */
function selectCandidates(text: string, patterns: readonly Pattern[], filterPatterns: PatternFilter): Pattern[] {
  const hasFewPatterns = patterns.length <= MAX_LITERAL_SCANS;
  const usesLiteralScan = (pattern: Pattern): boolean =>
    (hasFewPatterns || !pattern.isSimple) && pattern.requiredLiterals !== undefined;
  const remainingPatterns = patterns.filter((pattern) => !usesLiteralScan(pattern));
  return [...patterns.filter(usesLiteralScan), ...filterPatterns(text, remainingPatterns)];
}

/**
 * Returns a function that lists the lines that have one pattern's literals. Scanning the text once for the literals of
 * all patterns takes about half as long as scanning it for each.
 */
function createLiteralSearch(
  text: string,
  getLines: () => readonly string[],
  patterns: readonly Pattern[],
): (literalsRegex: RegExp) => number[] {
  if (patterns.length > MAX_LITERAL_SCANS) return (literalsRegex) => listMatchingLineIndexes(literalsRegex, text);
  const sources = patterns
    .map(({ requiredLiterals }) => requiredLiterals?.source)
    .filter((source) => source !== undefined);
  const getLineIndexes = lazy(() => listMatchingLineIndexes(new RegExp(sources.join('|'), 'gi'), text));
  return (literalsRegex) => getLineIndexes().filter((index) => (getLines()[index] ?? '').search(literalsRegex) !== -1);
}

function searchLines(
  text: string,
  getLines: () => readonly string[],
  patterns: readonly Pattern[],
  filterPatterns: PatternFilter,
): LineMatches {
  const { matches, add: addMatch } = createMatchCollector();
  const listLinesWith = createLiteralSearch(text, getLines, patterns);
  for (const pattern of selectCandidates(text, patterns, filterPatterns)) {
    const literalsRegex = pattern.requiredLiterals;
    for (const index of literalsRegex === undefined ? getLines().keys() : listLinesWith(literalsRegex)) {
      const match = pattern.find(getLines()[index] ?? '');
      if (match !== undefined) addMatch(pattern, { line: index + 1, start: match.start, end: match.end });
    }
  }
  return matches;
}

export const listLinePatterns = (checks: readonly FileCheck[]): Pattern[] =>
  checks.flatMap(({ linePatterns = [] }) => linePatterns);

export function createPatternSearch(checks: readonly FileCheck[], filterPatterns: PatternFilter): PatternSearch {
  const patterns = listLinePatterns(checks);
  return (text, getLines) => {
    const matches = searchLines(text, getLines, patterns, filterPatterns);
    return { findLineMatches: (pattern) => matches.get(pattern) ?? [], contains: (pattern) => pattern.test(text) };
  };
}

/** Creates a search for a text that is being edited. Line patterns run only on lines that weren't in the last text. */
export function createIncrementalSearch(checks: readonly FileCheck[], filterPatterns: PatternFilter): PatternSearch {
  const linePatterns = listLinePatterns(checks);
  const textPatterns = checks.flatMap((check) => check.textPatterns ?? []);
  const filterTextPatterns = createPatternFilter(textPatterns);
  let matchesByLine = new Map<string, (readonly [Pattern, LineMatch])[]>();

  return (text, getLines) => {
    const unseenLines = [...new Set(getLines().filter((line) => !matchesByLine.has(line)))];
    const unseenText = unseenLines.join('\n');
    const newMatches = searchLines(unseenText, () => unseenLines, linePatterns, filterPatterns);
    for (const line of unseenLines) matchesByLine.set(line, []);
    for (const [pattern, matches] of newMatches) {
      for (const match of matches) matchesByLine.get(unseenLines[match.line - 1] ?? '')?.push([pattern, match]);
    }

    // Build a new cache, because a line is a slice of its text and would keep that whole version in memory.
    matchesByLine = new Map(getLines().map((line) => [line, matchesByLine.get(line) ?? []]));
    const { matches, add: addMatch } = createMatchCollector();
    for (const [index, lineText] of getLines().entries()) {
      for (const [pattern, match] of matchesByLine.get(lineText) ?? [])
        addMatch(pattern, { ...match, line: index + 1 });
    }

    // Text patterns can span lines, so every edit needs a scan of the whole text.
    const getCandidates = lazy(() => new Set(filterTextPatterns(text, textPatterns)));
    return {
      findLineMatches: (pattern) => matches.get(pattern) ?? [],
      // The filter passes patterns with text anchors without testing them.
      contains: (pattern) => (pattern.hasTextAnchors ? pattern.test(text) : getCandidates().has(pattern)),
    };
  };
}
