/** `alsoChange`: like `requireChange`, but only for some kinds of change, some lines or some authors. */

import { HubError } from '../../base/errors';
import { toSingleLine } from '../../model/entry/untrusted-text';
import { describePatterns, joinTexts, type SummaryText } from '../patterns/pattern-summary';
import { type ChangeCheck, type CheckedChange, describeChangedFiles, type PathChange } from './change-check';
import type { LineCondition } from './changed-lines';
import { isSubset, type SettingValue } from './check-base';
import type { CheckCompiler, CheckKind } from './check-kind';
import { createAuthorTest, readAuthors } from './exempt-authors';
import { CHANGE_TYPES, readChangeTypes, selectChanges } from './forbid-change-check';
import { describeSkipTargets, listFieldValues, listSources } from './pattern-settings';
import { hasAtLeastAsStrictGlobs, readRequiredFiles, selectRemovals } from './require-change-check';
import { readSettingPatterns } from './rule-settings';
import { readCheckMessage, readField, readMappings, readSkipTargets, type SettingFields } from './setting-fields';

export const ALSO_CHANGE_FIELDS = [
  'files',
  'on',
  'addedLine',
  'removedLine',
  'skip',
  'exceptAuthors',
  'message',
] as const;
type Fields = SettingFields<(typeof ALSO_CHANGE_FIELDS)[number]>;

const LINE_FIELDS = { add: 'addedLine', remove: 'removedLine' } as const;
const PARTICIPLES = { add: 'added', edit: 'edited', delete: 'deleted', remove: 'removed' } as const;
const MAX_QUOTE_LENGTH = 80;

function readLineConditions(fields: Fields, { compilePattern }: CheckCompiler): LineCondition[] {
  const skip = readField(fields.skip, readSkipTargets) ?? [];
  const conditions: LineCondition[] = [];
  for (const type of ['add', 'remove'] as const) {
    const patterns = readField(fields[LINE_FIELDS[type]], (field) => {
      const sources = readSettingPatterns(field);
      if (sources.length === 0) throw new HubError('bad_data', `"${field.key}" needs a pattern.`);
      return sources.map((source) => compilePattern(source, LINE_FIELDS[type], 'line'));
    });
    if (patterns !== undefined) conditions.push({ type, patterns, skip });
  }

  if (skip.length === 0 || conditions.length > 0) return conditions;
  throw new HubError('bad_data', '"skip" needs addedLine or removedLine. To exclude paths, add a ! glob to globs.');
}

/** Says how a file meets one of the conditions, or returns undefined if it meets none. */
function describeTrigger(
  conditions: readonly LineCondition[],
  path: string,
  change: CheckedChange,
): string | undefined {
  for (const condition of conditions) {
    const line = change.triggeringLines?.get(condition)?.get(path);
    if (line !== undefined)
      return `The line "${toSingleLine(line, MAX_QUOTE_LENGTH)}" was ${PARTICIPLES[condition.type]}`;
  }
  return undefined;
}

function describeChanges(changes: readonly PathChange[], types: readonly PathChange['type'][]): string {
  const [onlyType, ...otherTypes] = types;
  const verb = changes.length === 1 ? 'was' : 'were';
  const action = onlyType === undefined || otherTypes.length > 0 ? 'changed' : `${verb} ${PARTICIPLES[onlyType]}`;
  return `${describeChangedFiles(changes)} ${action}`;
}

/**
 * Lists the conditions that narrow the check, in words, such as "If a file is added".
 * @param describe formats patterns or authors
 */
function listNotes(
  types: readonly PathChange['type'][],
  conditions: readonly LineCondition[],
  authors: readonly string[],
  describe: (patterns: readonly string[]) => SummaryText,
): SummaryText[] {
  const skip = conditions[0]?.skip ?? [];
  const lineTexts = conditions.map(({ type, patterns }) => [
    `${type === 'add' ? 'an added' : 'a removed'} line has `,
    ...describe(listSources(patterns)),
  ]);
  const authorTexts = authors.map((code) => [{ code }]);
  const notes = [
    types.length < CHANGE_TYPES.length && [`If a file is ${types.map((type) => PARTICIPLES[type]).join(' or ')}`],
    conditions.length > 0 && ['If ', ...joinTexts(lineTexts, ', or ')],
    skip.length > 0 && [`Skips ${describeSkipTargets(skip)}`],
    authors.length > 0 && ['Except for changes by ', ...joinTexts(authorTexts, ' or ')],
  ];
  return notes.filter((note) => note !== false);
}

/** Turns a note into plain text that fits into the middle of a sentence. */
const toPlainNote = (note: SummaryText): string =>
  note
    .map((part) => (typeof part === 'string' ? part : part.code))
    .join('')
    .replace(/^./, (letter) => letter.toLowerCase());

function createCheck(fields: Fields, compiler: CheckCompiler): ChangeCheck {
  const requiredFiles = readField(fields.files, (field) => readRequiredFiles(field, compiler));
  if (requiredFiles === undefined) throw new HubError('bad_data', 'The "files" setting is missing.');
  const types = readField(fields.on, readChangeTypes) ?? CHANGE_TYPES;
  const conditions = readLineConditions(fields, compiler);
  const additionConditions = conditions.filter(({ type }) => type === 'add');
  const authors = readField(fields.exceptAuthors, readAuthors) ?? [];
  const message = readField(fields.message, readCheckMessage);

  const pattern = requiredFiles.globs.join(', ');
  const skip = conditions[0]?.skip ?? [];
  const isForAnyType = types.length === CHANGE_TYPES.length;
  const notes = listNotes(types, conditions, authors, (sources) => [sources.join(' or ')]).map(toPlainNote);
  const patternSizes = conditions.flatMap(({ patterns }) => patterns.map(({ size }) => size));

  return {
    subject: 'change',
    kind: 'alsoChange',
    value: {
      files: requiredFiles.globs,
      on: types,
      ...Object.fromEntries(conditions.map(({ type, patterns }) => [LINE_FIELDS[type], listSources(patterns)])),
      ...(skip.length > 0 && { skip }),
      ...(authors.length > 0 && { exceptAuthors: authors }),
      ...(message !== undefined && { message }),
    },
    description: `Requires a change to: ${pattern}${notes.length === 0 ? '' : ` (${notes.join('; ')})`}`,
    summarize: () => ({
      text: ['Requires a change to ', { code: pattern }],
      notes: listNotes(types, conditions, authors, describePatterns),
    }),
    pattern,
    message,
    skip,
    size: patternSizes.reduce((sum, size) => sum + size, requiredFiles.size + authors.join('').length),
    canBeMetLater: true,
    isRequiredFile: requiredFiles.includes,
    lineConditions: conditions,
    isExemptAuthor: authors.length === 0 ? undefined : createAuthorTest(authors),
    findViolations: (change) => {
      const files = isForAnyType
        ? change.files.filter(({ path }) => change.branch.has(path))
        : selectChanges(change, types);
      const [firstChange, ...otherChanges] = files.filter(
        ({ path, isModeOnly }) =>
          isModeOnly !== true && (conditions.length === 0 || describeTrigger(conditions, path, change) !== undefined),
      );
      if (firstChange === undefined) return [];

      const changes = [firstChange, ...otherChanges] as const;
      // A change that only removes code may delete that code's own tests instead of editing them.
      const addsLines = changes.some(({ path }) => describeTrigger(additionConditions, path, change) !== undefined);
      const removals = conditions.length === 0 ? selectRemovals(changes) : changes;
      if (requiredFiles.isMetBy(change, addsLines ? [] : removals)) return [];
      const cause = describeTrigger(conditions, firstChange.path, change) ?? describeChanges(changes, types);
      return [{ changes, detail: `${cause}, so also add or edit: ${pattern}` }];
    },
  };
}

function isAtLeastAsStrict(newValue: SettingValue, oldValue: SettingValue): boolean {
  const keepsAll = (field: string): boolean =>
    isSubset(listFieldValues(oldValue, field), listFieldValues(newValue, field));
  const addsNone = (field: string): boolean =>
    isSubset(listFieldValues(newValue, field), listFieldValues(oldValue, field));
  const lineFields = Object.values(LINE_FIELDS);
  const hasLineCondition = (value: SettingValue): boolean =>
    lineFields.some((field) => listFieldValues(value, field).length > 0);

  if (!hasAtLeastAsStrictGlobs(listFieldValues(newValue, 'files'), listFieldValues(oldValue, 'files'))) return false;
  if (!keepsAll('on') || !addsNone('exceptAuthors')) return false;

  // Without a line condition, any change triggers the check, which is the strictest form.
  if (!hasLineCondition(newValue)) return true;
  return hasLineCondition(oldValue) && lineFields.every(keepsAll) && addsNone('skip');
}

export const ALSO_CHANGE_KIND: CheckKind = {
  name: 'alsoChange',
  extends: 'requireChange',
  summary: 'Like requireChange, but only if a file is added, a changed line matches, or the author is not exempt.',
  snippet: "{ files: '${1:docs.json}', on: ${2:add} }",
  read: (setting, compiler) => {
    const checks = readMappings(setting, ALSO_CHANGE_FIELDS, (fields) => createCheck(fields, compiler));
    if (checks !== undefined) return checks;
    const advice = 'Without a condition, use requireChange.';
    throw new HubError('bad_data', `Expected { files: '…', on: add }, with each glob or pattern in quotes. ${advice}`);
  },
  isAtLeastAsStrict,
};
