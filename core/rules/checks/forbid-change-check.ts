/** `forbidChange`: files that must not be added, edited or deleted. */

import { HubError } from '../../base/errors';
import { toSummaryItem } from '../patterns/pattern-summary';
import type { ChangeCheck, CheckedChange, PathChange } from './change-check';
import { isSubset, listValues } from './check-base';
import type { CheckKind } from './check-kind';
import { splitSettingFields } from './nested-settings';
import { readSettingText, readSettingYaml, type RuleSetting } from './rule-settings';

type ChangeType = PathChange['type'];

export const CHANGE_TYPES: readonly ChangeType[] = ['add', 'edit', 'delete'];
const CHANGE_TYPE_SPELLINGS: Readonly<Record<ChangeType, RegExp>> = {
  add: /^(?:add(?:ed)?|created?)$/i,
  edit: /^(?:edit(?:ed)?|modify|modified)$/i,
  delete: /^(?:deleted?|removed?)$/i,
};
const VIOLATION_DETAILS: Readonly<Record<ChangeType, string>> = {
  add: 'This file must not be added.',
  edit: 'This file must not be edited.',
  delete: 'This file must not be deleted or renamed.',
};

export function readChangeTypes(setting: RuleSetting): ChangeType[] {
  const value = readSettingYaml(setting);
  const text = Array.isArray(value)
    ? value.map((item) => (typeof item === 'string' ? item : '?')).join()
    : readSettingText(setting);
  const words = text.split(/[\s,]+/).filter((word) => word !== '');
  if (
    words.length === 0 ||
    words.some((word) => !CHANGE_TYPES.some((type) => CHANGE_TYPE_SPELLINGS[type].test(word)))
  ) {
    throw new HubError('bad_data', 'Expected a list of add, edit and delete. A rename counts as a delete and an add.');
  }
  return CHANGE_TYPES.filter((type) => words.some((word) => CHANGE_TYPE_SPELLINGS[type].test(word)));
}

/**
 * Selects the changes of the given types that are also the branch's net effect on their file. A file that the branch
 * itself added can still be edited or deleted, and undoing a change is always allowed.
 */
export const selectChanges = ({ files, branch }: CheckedChange, types: readonly ChangeType[]): PathChange[] =>
  files.filter(({ path, type }) => types.includes(type) && branch.get(path) === type);

const createForbidChangeCheck = (types: readonly ChangeType[]): ChangeCheck => ({
  subject: 'change',
  kind: 'forbidChange',
  value: types,
  description: `Forbids these changes: ${types.join(', ')}`,
  summarize: () => toSummaryItem(`Forbids these changes: ${types.join(', ')}`),
  pattern: types.join(', '),
  size: 0,
  forbidsEdits: types.includes('edit'),
  findViolations: (checkedChange) =>
    selectChanges(checkedChange, types).map((change) => ({
      changes: [change],
      detail: VIOLATION_DETAILS[change.type],
    })),
});

export const FORBID_CHANGE_KIND: CheckKind = {
  name: 'forbidChange',
  summary: 'The changes that are not allowed for these files: add, edit or delete.',
  snippet: '[${1:edit, delete}]',
  read: (setting) => {
    if (splitSettingFields(setting) === undefined) return [createForbidChangeCheck(readChangeTypes(setting))];
    throw new HubError('bad_data', 'Expected a list of add, edit and delete. To exempt an author, use onlyChangedBy.');
  },
  isAtLeastAsStrict: (newValue, oldValue) => isSubset(listValues(oldValue), listValues(newValue)),
};
