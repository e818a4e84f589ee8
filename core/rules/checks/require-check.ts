/** `require`: a pattern that each file must contain. */

import { isSubset, type SettingValue } from './check-base';
import type { CheckKind, FileCheck, ScannedFile, WholeFileFinding } from './check-kind';
import {
  describePatternCheck,
  hasAtLeastAsStrictPatterns,
  hasUnskippedMatch,
  listFieldValues,
  meetsCondition,
  type PatternSettings,
  readPatternSettings,
  rejectFix,
} from './pattern-settings';

/** Returns one finding if the file lacks the pattern, or none if it has the pattern or doesn't match `when`. */
function findMissingPattern(file: ScannedFile, settings: PatternSettings): WholeFileFinding[] {
  const { pattern, unlessPatterns, skip } = settings;
  const fileSkipReason = file.regions.skipsFile(skip);
  const effectiveSettings = fileSkipReason === undefined ? settings : { ...settings, skip: [] };
  if (!meetsCondition(file, effectiveSettings) || hasUnskippedMatch(file, pattern, effectiveSettings.skip)) return [];
  const skipReason = fileSkipReason ?? (unlessPatterns.some(file.contains) ? 'unless' : undefined);
  const skipNote = file.contains(pattern) ? ` (not counting ${skip.join(', ')})` : '';
  const detail =
    settings.message === undefined
      ? `Nothing in this file matches: ${pattern.source}`
      : "This file doesn't match the rule's pattern";
  return [{ detail: detail + skipNote, skipped: skipReason }];
}

function createCheck(settings: PatternSettings): FileCheck {
  const { pattern, whenPatterns, unlessPatterns } = settings;
  rejectFix(settings);
  return {
    subject: 'file',
    kind: 'require',
    ...describePatternCheck('Requires', settings),
    textPatterns: [pattern, ...whenPatterns, ...unlessPatterns],
    findViolations: (file) => findMissingPattern(file, settings),
  };
}

/** Skipping comments or strings makes this check stricter, because a match in them no longer meets it. */
function isAtLeastAsStrict(newValue: SettingValue, oldValue: SettingValue): boolean {
  const newSkipTargets = listFieldValues(newValue, 'skip');
  const oldSkipTargets = listFieldValues(oldValue, 'skip');
  const isCommentsOrStrings = (target: string): boolean => target === 'comments' || target === 'strings';
  // It also keeps `when` from matching in them, which exempts more files.
  const exemptingTargets =
    listFieldValues(newValue, 'when').length > 0
      ? newSkipTargets
      : newSkipTargets.filter((target) => !isCommentsOrStrings(target));
  return (
    hasAtLeastAsStrictPatterns(newValue, oldValue) &&
    isSubset(exemptingTargets, oldSkipTargets) &&
    isSubset(oldSkipTargets.filter(isCommentsOrStrings), newSkipTargets)
  );
}

export const REQUIRE_KIND: CheckKind = {
  name: 'require',
  summary: 'An RE2 pattern that each file must contain.',
  snippet: "'${1:pattern}'",
  read: (setting, compiler) => readPatternSettings(setting, compiler, 'text').map(createCheck),
  isAtLeastAsStrict,
};
