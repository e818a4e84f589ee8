/** `forbid`: a pattern that no line may match. */

import type { Pattern } from '../patterns/patterns';
import type { RegexMatch } from '../patterns/regex';
import { findUnskippedMatch, MAX_SEARCHES } from '../patterns/skip';
import { isSubset } from './check-base';
import type { CheckKind, FileCheck, LineEdit, LineMatch, ScannedFile } from './check-kind';
import { type FixTemplate, readFixTemplate } from './fix-template';
import {
  describePatternCheck,
  hasAtLeastAsStrictPatterns,
  listFieldValues,
  meetsCondition,
  type PatternSettings,
  readPatternSettings,
} from './pattern-settings';
import { withSettingLine } from './rule-settings';

/** Returns a test for whether `unless` matches a line or the comment lines directly above it. Ask in line order. */
export function createUnlessTest(
  { getLines, regions }: ScannedFile,
  unlessPatterns: readonly Pattern[],
): (line: number) => boolean {
  const matchesUnless = (line: number): boolean =>
    unlessPatterns.some((pattern) => pattern.test(getLines()[line - 1] ?? ''));
  // Stop at the last line that was tested, so that a long comment with many matches is read only once.
  let lastResult = { line: 0, isAllowed: false };
  return (line) => {
    if (unlessPatterns.length === 0) return false;
    let isAllowed = matchesUnless(line);
    for (let lineAbove = line - 1; !isAllowed && lineAbove >= 1 && regions.isCommentLine(lineAbove); lineAbove--) {
      isAllowed = lineAbove === lastResult.line ? lastResult.isAllowed : matchesUnless(lineAbove);
      if (lineAbove === lastResult.line) break;
    }
    lastResult = { line, isAllowed };
    return isAllowed;
  };
}

/**
 * Returns the edits that replace a line's matches.
 * @param findNext finds the next match that `skip` doesn't exclude
 */
function listEdits(
  fix: FixTemplate,
  firstMatch: RegexMatch,
  findNext: (offset: number) => RegexMatch | undefined,
): LineEdit[] {
  const edits: LineEdit[] = [];
  let match: RegexMatch | undefined = firstMatch;
  for (let searchCount = 0; match !== undefined && searchCount < MAX_SEARCHES; searchCount++) {
    const { start, end }: RegexMatch = match;
    const text = start === end && searchCount > 0 ? undefined : fix.expand(match);
    if (text !== undefined) edits.push({ start, end, text });
    match = start === end ? undefined : findNext(end);
  }
  return edits;
}

/**
 * Returns one match for each line that has the pattern. If `skip` or `unless` allows a match, it is returned with that
 * reason in `skipped`, so that it can be counted. Other matches get the edits of the fix, if there is one.
 */
function findForbiddenMatches(
  file: ScannedFile,
  settings: PatternSettings,
  fix: FixTemplate | undefined,
): readonly LineMatch[] {
  const { pattern, unlessPatterns, skip } = settings;
  const matches = file.findLineMatches(pattern);
  if (matches.length === 0) return matches;

  const fileSkipReason = file.regions.skipsFile(skip);
  if (!meetsCondition(file, fileSkipReason === undefined ? settings : { ...settings, skip: [] })) return [];
  if (fileSkipReason !== undefined) return matches.map((match) => ({ ...match, skipped: fileSkipReason }));

  const skippedSpanLists = skip.map(file.regions.getSpans).filter((spanList) => spanList.length > 0);
  const isAllowed = createUnlessTest(file, unlessPatterns);
  return matches.map((firstMatch): LineMatch => {
    const { line } = firstMatch;
    if (skippedSpanLists.length === 0 && fix === undefined)
      return isAllowed(line) ? { ...firstMatch, skipped: 'unless' } : firstMatch;

    const excerpt = { text: file.getLines()[line - 1] ?? '', offset: file.regions.getLineStart(line) };
    const match = findUnskippedMatch(pattern, excerpt, skippedSpanLists, firstMatch.start);
    // A result that isn't a match is the reason why all of the line's matches were skipped.
    if (typeof match !== 'object') return { ...firstMatch, skipped: match };
    const { start, end } = match;
    if (isAllowed(line)) return { line, start, end, skipped: 'unless' };

    const findNext = (offset: number): RegexMatch | undefined => {
      const nextMatch = findUnskippedMatch(pattern, excerpt, skippedSpanLists, offset);
      return typeof nextMatch === 'object' ? nextMatch : undefined;
    };
    return { line, start, end, edits: fix && listEdits(fix, match, findNext) };
  });
}

function createCheck(settings: PatternSettings): FileCheck {
  const { pattern, whenPatterns, fix: fixSetting } = settings;
  const fix = fixSetting && withSettingLine(fixSetting, () => readFixTemplate(fixSetting, pattern));
  return {
    subject: 'file',
    kind: 'forbid',
    ...describePatternCheck('Forbids', settings, fix?.source),
    hasFix: fix !== undefined,
    linePatterns: [pattern],
    textPatterns: whenPatterns,
    findViolations: (file) => findForbiddenMatches(file, settings, fix),
  };
}

export const FORBID_KIND: CheckKind = {
  name: 'forbid',
  summary: 'An RE2 pattern that no line may match. Start it with (?i) to ignore case.',
  snippet: "'${1:pattern}'",
  read: (setting, compiler) => readPatternSettings(setting, compiler, 'line').map(createCheck),
  isAtLeastAsStrict: (newValue, oldValue) =>
    hasAtLeastAsStrictPatterns(newValue, oldValue) &&
    isSubset(listFieldValues(newValue, 'skip'), listFieldValues(oldValue, 'skip')),
};
