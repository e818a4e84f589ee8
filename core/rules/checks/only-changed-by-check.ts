/** `onlyChangedBy`: like `forbidChange`, but some authors may make the change. */

import { HubError } from '../../base/errors';
import { joinTexts, toSummaryItem } from '../patterns/pattern-summary';
import type { ChangeCheck, PathChange } from './change-check';
import { isSubset } from './check-base';
import type { CheckKind } from './check-kind';
import { createAuthorTest, readAuthors } from './exempt-authors';
import { CHANGE_TYPES, readChangeTypes, selectChanges } from './forbid-change-check';
import { listFieldValues } from './pattern-settings';
import { readField, readMappings, type SettingFields } from './setting-fields';

export const ONLY_CHANGED_BY_FIELDS = ['authors', 'on'] as const;

function createCheck(fields: SettingFields<(typeof ONLY_CHANGED_BY_FIELDS)[number]>): ChangeCheck {
  const authors = readField(fields.authors, readAuthors);
  if (authors === undefined) throw new HubError('bad_data', 'The "authors" setting is missing.');
  const types = readField(fields.on, readChangeTypes) ?? CHANGE_TYPES;

  const authorList = authors.join(' or ');
  const permission = ` may ${types.length === CHANGE_TYPES.length ? 'change' : types.join(' or ')} these files`;
  const describeViolation = ({ type }: PathChange): string =>
    `Only ${authorList} may ${type === 'delete' ? 'delete or rename' : type} this file.`;

  return {
    subject: 'change',
    kind: 'onlyChangedBy',
    value: { authors, on: types },
    description: `Only ${authorList}${permission}`,
    summarize: () => {
      const authorCodes = authors.map((code) => [{ code }]);
      return toSummaryItem('Only ', ...joinTexts(authorCodes, ' or '), permission);
    },
    pattern: authors.join(', '),
    size: authorList.length,
    forbidsEdits: types.includes('edit'),
    isExemptAuthor: createAuthorTest(authors),
    findViolations: (checkedChange) =>
      selectChanges(checkedChange, types).map((change) => ({ changes: [change], detail: describeViolation(change) })),
  };
}

export const ONLY_CHANGED_BY_KIND: CheckKind = {
  name: 'onlyChangedBy',
  extends: 'forbidChange',
  summary: 'The commit authors, such as a release bot, who alone may change these files.',
  snippet: "'${1:release-bot}'",
  read: (setting) => readMappings(setting, ONLY_CHANGED_BY_FIELDS, createCheck) ?? [createCheck({ authors: setting })],
  isAtLeastAsStrict: (newValue, oldValue) =>
    isSubset(listFieldValues(newValue, 'authors'), listFieldValues(oldValue, 'authors')) &&
    isSubset(listFieldValues(oldValue, 'on'), listFieldValues(newValue, 'on')),
};
