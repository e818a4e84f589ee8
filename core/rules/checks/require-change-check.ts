/** `requireChange`: if a file that the rule applies to changes, one of these files must be added or edited too. */
import { HubError } from '../../base/errors';
import { type ChangeCheck, type CheckedChange, describeChangedFiles } from './change-check';
import { isSubset, listValues, type SettingValue } from './check-base';
import type { CheckCompiler, CheckKind } from './check-kind';
import { splitSettingFields } from './nested-settings';
import { toSummaryItem } from '../patterns/pattern-summary';
import { readSettingGlobs, type RuleSetting } from './rule-settings';

interface RequiredFiles {
  readonly globs: readonly string[];
  readonly size: number;
  readonly includes: (path: string) => boolean;
  readonly isMetBy: (change: CheckedChange) => boolean;
}

/** @throws HubError `bad_data` */
export function readRequiredFiles(setting: RuleSetting, { compileGlobs }: CheckCompiler): RequiredFiles {
  const globs = readSettingGlobs(setting);
  // `true` is a valid file name, but its author expects something else.
  if (globs.every((glob) => /^(?:!|(?:true|false)$)/i.test(glob))) {
    throw new HubError('bad_data', "Expected the files that must also change, such as 'CHANGELOG.md'.");
  }
  const { matches, size } = compileGlobs(globs);
  const includes = (path: string): boolean => matches(path.normalize('NFC'));
  return {
    globs,
    size,
    includes,
    isMetBy: ({ contentChanges }) => contentChanges.some(({ path, type }) => type !== 'delete' && includes(path)),
  };
}

function createCheck(setting: RuleSetting, compiler: CheckCompiler): ChangeCheck {
  if (splitSettingFields(setting) !== undefined)
    throw new HubError('bad_data', 'Expected a glob or a list of globs. To add a condition, use alsoChange.');
  const { globs, size, includes, isMetBy } = readRequiredFiles(setting, compiler);
  const pattern = globs.join(', ');
  return {
    subject: 'change',
    kind: 'requireChange',
    value: globs,
    description: `Requires a change to: ${pattern}`,
    summarize: () => toSummaryItem('Requires a change to ', { code: pattern }),
    pattern,
    size,
    canBeMetLater: true,
    isRequiredFile: includes,
    findViolations: (change) => {
      const [firstChange, ...otherChanges] = change.files.filter(({ path }) => change.branch.has(path));
      if (firstChange === undefined || isMetBy(change)) return [];
      const changes = [firstChange, ...otherChanges] as const;
      return [{ changes, detail: `${describeChangedFiles(changes)} changed, so also add or edit: ${pattern}` }];
    },
  };
}

/** Fewer globs leave fewer ways to meet the check, unless a dropped one is an exclusion. */
export function hasAtLeastAsStrictGlobs(newValue: SettingValue, oldValue: SettingValue): boolean {
  const [newGlobs, oldGlobs] = [listValues(newValue), listValues(oldValue)];
  const exclusions = oldGlobs.filter((glob) => glob.startsWith('!'));
  return isSubset(newGlobs, oldGlobs) && isSubset(exclusions, newGlobs);
}

export const REQUIRE_CHANGE_KIND: CheckKind = {
  name: 'requireChange',
  summary: 'Globs. If a file that the rule applies to changes, one of these files must be added or edited too.',
  snippet: "'${1:CHANGELOG.md}'",
  read: (setting, compiler) => [createCheck(setting, compiler)],
  isAtLeastAsStrict: hasAtLeastAsStrictGlobs,
};
