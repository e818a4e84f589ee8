/** `multilineForbid`: like `forbid`, but the pattern and `unless` also see the next few lines. */

import { HubError } from '../../base/errors';
import { MAX_PATTERN_LINES } from '../base/limits';
import type { Pattern } from '../patterns/patterns';
import { findUnskippedMatch } from '../patterns/skip';
import { isSubset, type SettingValue } from './check-base';
import type { CheckKind, FileCheck, LineMatch, ScannedFile } from './check-kind';
import { createUnlessTest } from './forbid-check';
import { assertMatchCount, listMatchingLineIndexes } from './pattern-search';
import {
  describePatternCheck,
  hasAtLeastAsStrictPatterns,
  listFieldValues,
  meetsCondition,
  PATTERN_FIELDS,
  type PatternSettings,
  readPatternSettings,
  rejectFix,
} from './pattern-settings';
import { readSettingText, type RuleSetting } from './rule-settings';
import { readField } from './setting-fields';

const DEFAULT_LINE_COUNT = 5;

function readLineCount(setting: RuleSetting): number {
  const text = readSettingText(setting);
  if (/^\d+$/.test(text) && Number(text) >= 2 && Number(text) <= MAX_PATTERN_LINES) return Number(text);
  const expected = `a number from 2 to ${MAX_PATTERN_LINES}, which includes the line where a match starts`;
  throw new HubError('bad_data', `For "lines", expected ${expected}.`);
}

/** Lists the one-based lines in which a match may start. Most files have none, and are never split into lines. */
function listStartLines({ text, getLines }: ScannedFile, pattern: Pattern, lineCount: number): number[] {
  if (pattern.requiredLiterals === undefined)
    return pattern.test(text) ? Array.from(getLines().keys(), (index) => index + 1) : [];
  const lines: number[] = [];
  for (const index of listMatchingLineIndexes(pattern.requiredLiterals, text)) {
    const firstLine = Math.max(index + 2 - lineCount, (lines.at(-1) ?? 0) + 1);
    for (let line = firstLine; line <= index + 1; line++) lines.push(line);
  }
  return lines;
}

/** Returns a line together with the ones below it. */
function getWindow({ getLines, regions }: ScannedFile, line: number, lineCount: number) {
  const lines = getLines().slice(line - 1, line - 1 + lineCount);
  return { text: lines.join('\n'), offset: regions.getLineStart(line), firstLineLength: lines[0]?.length ?? 0 };
}

/** A match is reported at its first visible character, and is underlined up to the end of that line. */
function toLineMatch(text: string, firstLine: number, { start, end }: Pick<LineMatch, 'start' | 'end'>): LineMatch {
  const visibleStart = start + Math.max(0, text.slice(start, end).search(/\S/));
  const linesBefore = text.slice(0, visibleStart).split('\n');
  const column = linesBefore.at(-1)?.length ?? 0;
  const [matchedText = ''] = text.slice(visibleStart, end).split('\n', 1);
  const matchedLineCount = text.slice(visibleStart, end).trimEnd().split('\n').length;
  return {
    line: firstLine + linesBefore.length - 1,
    start: column,
    end: column + matchedText.length,
    followingLines: text.slice(visibleStart).split('\n').slice(1, matchedLineCount),
  };
}

/**
 * Marks the matches that `unless` allows. For each one, it searches no further than the next match, because an `unless`
 * text below that point may belong to the next match.
 */
function applyUnless(
  file: ScannedFile,
  matches: readonly LineMatch[],
  unlessPatterns: readonly Pattern[],
  lineCount: number,
): LineMatch[] {
  const isAllowedAbove = createUnlessTest(file, unlessPatterns);
  const isAllowed = ({ line, followingLines = [] }: LineMatch, index: number): boolean => {
    const nextMatch = matches.slice(index + 1, index + lineCount).find(({ skipped }) => skipped === undefined);
    const linesUntilNextMatch = Math.max(followingLines.length + 1, (nextMatch?.line ?? Infinity) - line);
    const { text } = getWindow(file, line, Math.min(lineCount, linesUntilNextMatch));
    return isAllowedAbove(line) || unlessPatterns.some(({ test }) => test(text));
  };
  return matches.map((match, index) =>
    match.skipped === undefined && isAllowed(match, index) ? { ...match, skipped: 'unless' } : match,
  );
}

/**
 * Finds the matches that start in each line, by searching a window: that line and the few below it. No search can scan
 * the rest of the file, so the time stays linear.
 */
function findMatches(file: ScannedFile, settings: PatternSettings, lineCount: number): LineMatch[] {
  const { pattern, unlessPatterns, skip } = settings;
  const startLines = listStartLines(file, pattern, lineCount);
  if (startLines.length === 0) return [];

  const fileSkipReason = file.regions.skipsFile(skip);
  const skipTargets = fileSkipReason === undefined ? skip : [];
  if (!meetsCondition(file, { ...settings, skip: skipTargets })) return [];

  const matchesByLine = new Map<number, LineMatch>();
  for (const line of startLines) {
    const window = getWindow(file, line, lineCount);
    const firstMatch = pattern.find(window.text);
    if (firstMatch === undefined || firstMatch.start > window.firstLineLength) continue;

    const spanLists = skipTargets.map(file.regions.getSpans).filter((spans) => spans.length > 0);
    const result = spanLists.length === 0 ? firstMatch : findUnskippedMatch(pattern, window, spanLists);
    if (typeof result === 'object' && result.start > window.firstLineLength) continue;
    const match =
      typeof result === 'object'
        ? { ...toLineMatch(window.text, line, result), skipped: fileSkipReason }
        : { ...toLineMatch(window.text, line, firstMatch), skipped: result };
    if (match.skipped === undefined || !matchesByLine.has(match.line)) matchesByLine.set(match.line, match);
    assertMatchCount(matchesByLine.size);
  }

  const matches = [...matchesByLine.values()].sort((a, b) => a.line - b.line);
  return applyUnless(file, matches, unlessPatterns, lineCount);
}

function createCheck(settings: PatternSettings): FileCheck {
  rejectFix(settings);
  // Anchors for the start and end of the text would match at the edge of every window.
  if (settings.pattern.hasTextAnchors)
    throw new HubError(
      'bad_data',
      String.raw`The pattern can't use \A or \z. To check how a file starts, use require.`,
    );

  const lineCount = readField(settings.lines, readLineCount) ?? DEFAULT_LINE_COUNT;
  const { value, summarize, ...check } = describePatternCheck(`Forbids within ${lineCount} lines`, settings);
  return {
    ...check,
    subject: 'file',
    kind: 'multilineForbid',
    value: { ...(typeof value === 'string' ? { pattern: value } : value), lines: String(lineCount) },
    summarize: () => {
      const { text, notes } = summarize();
      return { text: ['Forbids ', ...text.slice(1), ` within ${lineCount} lines`], notes };
    },
    textPatterns: settings.whenPatterns,
    findViolations: (file) => findMatches(file, settings, lineCount),
  };
}

/** More lines let the pattern find more, but also let `unless` allow more. */
function isAtLeastAsStrict(newValue: SettingValue, oldValue: SettingValue): boolean {
  const addedLineCount = Number(listFieldValues(newValue, 'lines')) - Number(listFieldValues(oldValue, 'lines'));
  return (
    hasAtLeastAsStrictPatterns(newValue, oldValue) &&
    isSubset(listFieldValues(newValue, 'skip'), listFieldValues(oldValue, 'skip')) &&
    (addedLineCount === 0 || (addedLineCount > 0 && listFieldValues(newValue, 'unless').length === 0))
  );
}

export const MULTILINE_FORBID_KIND: CheckKind = {
  name: 'multilineForbid',
  extends: 'forbid',
  summary: `Like forbid, but the pattern and "unless" see ${DEFAULT_LINE_COUNT} lines at a time, or as many as "lines" says.`,
  snippet: "'${1:pattern}'",
  read: (setting, compiler) =>
    readPatternSettings(setting, compiler, 'text', [...PATTERN_FIELDS, 'lines']).map(createCheck),
  isAtLeastAsStrict,
};
