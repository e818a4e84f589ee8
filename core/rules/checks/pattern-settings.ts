/** Reads the value of a check like `forbid`: a pattern, a mapping with a pattern and its options, or a list of both. */

import { HubError } from '../../base/errors';
import { MAX_RULE_PATTERNS } from '../base/limits';
import { findTypoOf, normalizeSettingKey } from '../base/misspellings';
import { describeFix, describePattern, describePatterns, type SummaryItem } from '../patterns/pattern-summary';
import type { Pattern, PatternScope } from '../patterns/patterns';
import { findUnskippedMatch, type SkipTarget } from '../patterns/skip';
import { isSubset, listValues, type SettingValue } from './check-base';
import type { CheckCompiler, ScannedFile } from './check-kind';
import { splitSettingFields, splitSettingItems } from './nested-settings';
import { readSettingPatterns, type RuleSetting, withSettingLine } from './rule-settings';
import { indexFields, readCheckMessage, readField, readSkipTargets, type SettingFields } from './setting-fields';

/** The fields of a mapping, in the order in which they are written. */
export const PATTERN_FIELDS = ['pattern', 'when', 'unless', 'skip', 'message', 'fix'] as const;
type PatternField = (typeof PATTERN_FIELDS)[number] | 'lines';

export interface PatternSettings {
  readonly pattern: Pattern;
  /** The check applies only to files that match one of these, if there are any. */
  readonly whenPatterns: readonly Pattern[];
  readonly unlessPatterns: readonly Pattern[];
  readonly skip: readonly SkipTarget[];
  readonly message: string | undefined;
  /** Left for the kind to read, because only `forbid` has fixes. */
  readonly fix: RuleSetting | undefined;
  /** Likewise, for `multilineForbid`. */
  readonly lines?: RuleSetting | undefined;
}

const isField = (key: string): boolean => PATTERN_FIELDS.some((field) => field === key);

/**
 * Returns an item's fields if it is meant as a mapping. YAML also reads `TODO: x` as a mapping, but its author means a
 * pattern, so a single field must have a known name.
 */
function findMappingFields(item: RuleSetting): readonly RuleSetting[] | undefined {
  const fields = splitSettingFields(item) ?? [];
  const isKnownField = ({ key }: RuleSetting): boolean =>
    isField(normalizeSettingKey(key)) || findTypoOf(key, ['pattern']) !== undefined;
  return fields.length > 1 || fields.some(isKnownField) ? fields : undefined;
}

/** @param scope how the kind matches `pattern` and `unless` */
export function readPatternSettings(
  setting: RuleSetting,
  compiler: CheckCompiler,
  scope: PatternScope,
  fieldNames: readonly PatternField[] = PATTERN_FIELDS,
): PatternSettings[] {
  const compileField = (field: RuleSetting | undefined, name: string, fieldScope: PatternScope): Pattern[] =>
    field === undefined
      ? []
      : withSettingLine(field, () =>
          readSettingPatterns(field).map((source) => compiler.compilePattern(source, name, fieldScope)),
        );

  const readItem = (item: RuleSetting): PatternSettings[] => {
    const mappingFields = findMappingFields(item);
    const fields: SettingFields<PatternField> =
      mappingFields === undefined ? { pattern: item } : indexFields(mappingFields, fieldNames);
    if (fields.pattern === undefined) throw new HubError('bad_data', 'The "pattern" setting is missing.');
    const options = {
      whenPatterns: compileField(fields.when, 'when', 'text'),
      unlessPatterns: compileField(fields.unless, 'unless', scope),
      skip: readField(fields.skip, readSkipTargets) ?? [],
      message: readField(fields.message, readCheckMessage),
      fix: fields.fix,
      lines: fields.lines,
    };
    return compileField(fields.pattern, setting.key, scope).map((pattern) => ({ ...options, pattern }));
  };

  const items = splitSettingItems(setting) ?? [];
  const settings: PatternSettings[] = [];
  for (const item of items.some(findMappingFields) ? items : [setting]) {
    settings.push(...withSettingLine(item, () => readItem(item)));
    const patterns = settings.flatMap(({ pattern, whenPatterns, unlessPatterns }) => [
      pattern,
      ...whenPatterns,
      ...unlessPatterns,
    ]);
    if (patterns.length > 3 * MAX_RULE_PATTERNS)
      throw new HubError('bad_data', `The limit is ${3 * MAX_RULE_PATTERNS} patterns, including "when" and "unless".`);
  }
  if (settings.length > MAX_RULE_PATTERNS)
    throw new HubError('bad_data', `The limit is ${MAX_RULE_PATTERNS} patterns.`);
  return settings;
}

/** @throws HubError `bad_data` */
export function rejectFix({ fix }: PatternSettings): void {
  readField(fix, () => {
    throw new HubError('bad_data', 'Only forbid can have a fix.');
  });
}

export const listSources = (patterns: readonly Pattern[]): string[] => patterns.map(({ source }) => source);

export const describeSkipTargets = (skip: readonly SkipTarget[]): string =>
  skip.join(', ').replace('generated', 'generated files');

function summarizePatternCheck(verb: string, settings: PatternSettings, fix: string | undefined): SummaryItem {
  const { pattern, whenPatterns, unlessPatterns, skip } = settings;
  const notes = [
    whenPatterns.length > 0 && ['In files that contain ', ...describePatterns(listSources(whenPatterns))],
    unlessPatterns.length > 0 && ['Unless ', ...describePatterns(listSources(unlessPatterns)), ' matches'],
    skip.length > 0 && [`Skips ${describeSkipTargets(skip)}`],
    fix !== undefined && (fix === '' ? ['The fix removes it'] : describeFix(fix, pattern.source)),
  ];
  return { text: [`${verb} `, ...describePattern(pattern.source)], notes: notes.filter((note) => note !== false) };
}

/**
 * Returns the fields that all checks with a pattern have in common.
 * @param verb such as "Forbids"
 */
export function describePatternCheck(verb: string, settings: PatternSettings, fix?: string) {
  const { pattern, whenPatterns, unlessPatterns, skip, message } = settings;
  const toValue = (patterns: readonly Pattern[]): SettingValue =>
    patterns.length === 1 ? listSources(patterns).join() : listSources(patterns);
  const options = {
    ...(whenPatterns.length > 0 && { when: toValue(whenPatterns) }),
    ...(unlessPatterns.length > 0 && { unless: toValue(unlessPatterns) }),
    ...(skip.length > 0 && { skip }),
    ...(message !== undefined && { message }),
    ...(fix !== undefined && { fix }),
  };

  const notes = [
    whenPatterns.length > 0 && `in files that match ${listSources(whenPatterns).join(' or ')}`,
    unlessPatterns.length > 0 && `unless ${listSources(unlessPatterns).join(' or ')} matches`,
    skip.length > 0 && `skips ${describeSkipTargets(skip)}`,
    fix !== undefined && (fix === '' ? 'the fix removes it' : `the fix is ${fix}`),
  ].filter(Boolean);

  return {
    value: Object.keys(options).length === 0 ? pattern.source : { pattern: pattern.source, ...options },
    description: `${verb}: ${pattern.source}${notes.length === 0 ? '' : ` (${notes.join('; ')})`}`,
    summarize: () => summarizePatternCheck(verb, settings, fix),
    pattern: pattern.source,
    message,
    skip,
    size: [pattern, ...whenPatterns, ...unlessPatterns].reduce((sum, { size }) => sum + size, 0),
  };
}

/** Reads one field from a check's value. A value that isn't a mapping is a pattern. */
export function listFieldValues(value: SettingValue, field: string): string[] {
  const fields = typeof value === 'string' ? { pattern: value } : value;
  return listValues(Object.entries(fields).find(([name]) => name === field)?.[1]);
}

/**
 * Compares all that decides what a check finds, except `skip`. Two patterns have to be equal, because there is no way
 * here to tell which is stricter.
 */
export function hasAtLeastAsStrictPatterns(newValue: SettingValue, oldValue: SettingValue): boolean {
  const whenPatterns = listFieldValues(newValue, 'when');
  const previousWhenPatterns = listFieldValues(oldValue, 'when');
  return (
    isSubset(listFieldValues(newValue, 'pattern'), listFieldValues(oldValue, 'pattern')) &&
    isSubset(listFieldValues(newValue, 'unless'), listFieldValues(oldValue, 'unless')) &&
    (whenPatterns.length === 0 || (previousWhenPatterns.length > 0 && isSubset(previousWhenPatterns, whenPatterns)))
  );
}

/** Whether a file has a match of a pattern outside the skipped spans. */
export function hasUnskippedMatch(file: ScannedFile, pattern: Pattern, skip: readonly SkipTarget[]): boolean {
  if (!file.contains(pattern)) return false;
  const skippedSpanLists = skip.map(file.regions.getSpans).filter((spanList) => spanList.length > 0);
  return (
    skippedSpanLists.length === 0 ||
    typeof findUnskippedMatch(pattern, { text: file.text, offset: 0 }, skippedSpanLists) === 'object'
  );
}

/** Whether the file matches the check's `when` setting, or the check has none. */
export const meetsCondition = (file: ScannedFile, { whenPatterns, skip }: PatternSettings): boolean =>
  whenPatterns.length === 0 || whenPatterns.some((pattern) => hasUnskippedMatch(file, pattern, skip));
