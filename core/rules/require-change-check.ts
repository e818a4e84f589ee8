/** `requireChange`: if a file that the rule applies to changes, one of these files must be added or edited too. */
import { HubError } from '../base/errors';
import { pluralize } from '../base/units';
import type { ChangeCheck, CheckedChange } from './change-check';
import { isSubset, listValues, type SettingValue } from './check-base';
import type { CheckCompiler, CheckKind } from './check-kind';
import { toSummaryItem } from './pattern-summary';
import { readSettingGlobs } from './rule-settings';

function createCheck(globs: readonly string[], { compileGlobs }: CheckCompiler): ChangeCheck {
  // `true` is a valid file name, but its author expects something else.
  if (globs.every((glob) => /^(?:!|(?:true|false)$)/i.test(glob))) {
    throw new HubError('bad_data', "Expected the files that must also change, such as 'CHANGELOG.md'.");
  }
  const { matches, size } = compileGlobs(globs);
  const pattern = globs.join(', ');
  const isMetBy = (changes: CheckedChange['contentChanges']): boolean =>
    changes.some(({ path, type }) => type !== 'delete' && matches(path.normalize('NFC')));
  return {
    subject: 'change',
    kind: 'requireChange',
    value: globs,
    description: `Requires a change to: ${pattern}`,
    summarize: () => toSummaryItem('Requires a change to ', { code: pattern }),
    pattern,
    size,
    canBeMetLater: true,
    findViolations: ({ files, contentChanges, branch }) => {
      const [firstChange, ...otherChanges] = files.filter(({ path }) => branch.has(path));
      if (firstChange === undefined || isMetBy(contentChanges)) return [];
      const subject =
        otherChanges.length === 0 ? 'This file' : `This file and ${pluralize(otherChanges.length, 'other')}`;
      return [
        { changes: [firstChange, ...otherChanges], detail: `${subject} changed, so also add or edit: ${pattern}` },
      ];
    },
  };
}

/** Fewer globs leave fewer ways to meet the check, unless a dropped one is an exclusion. */
function isAtLeastAsStrict(newValue: SettingValue, oldValue: SettingValue): boolean {
  const [newGlobs, oldGlobs] = [listValues(newValue), listValues(oldValue)];
  const exclusions = oldGlobs.filter((glob) => glob.startsWith('!'));
  return isSubset(newGlobs, oldGlobs) && isSubset(exclusions, newGlobs);
}

export const REQUIRE_CHANGE_KIND: CheckKind = {
  name: 'requireChange',
  summary: 'Globs. If a file that the rule applies to changes, one of these files must be added or edited too.',
  snippet: "'${1:CHANGELOG.md}'",
  read: (setting, compiler) => [createCheck(readSettingGlobs(setting), compiler)],
  isAtLeastAsStrict,
};
