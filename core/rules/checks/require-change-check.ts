/** `requireChange`: if a file that the rule applies to changes, one of these files must be added or edited too. */
import { HubError } from '../../base/errors';
import { type ChangeCheck, type CheckedChange, describeChangedFiles, type PathChange } from './change-check';
import { isSubset, listValues, type SettingValue } from './check-base';
import type { CheckCompiler, CheckKind } from './check-kind';
import { splitSettingFields } from './nested-settings';
import { toSummaryItem } from '../patterns/pattern-summary';
import { readSettingGlobs, type RuleSetting } from './rule-settings';

interface RequiredFiles {
  readonly globs: readonly string[];
  readonly size: number;
  readonly includes: (path: string) => boolean;
  /** @param removals the changes that trigger the check if all of them only remove code, and otherwise none */
  readonly isMetBy: (change: CheckedChange, removals: readonly PathChange[]) => boolean;
}

/** Splits a name into lowercase words, so that `CartItem`, `cart_item` and `cart-item` are the same. */
const toWords = (name: string): string[] =>
  name
    .replaceAll(/(?<=\p{Ll})(?=\p{Lu})/gu, ' ')
    .toLowerCase()
    .match(/[\p{L}\p{N}]+/gu) ?? [];

/** Returns the names that a module's test can be named after: the file's and, for an entry point, its folder's. */
function listModuleNames(path: string): string[] {
  const [fileName = '', folder = ''] = path.split('/').reverse();
  const stem = fileName.replace(/(?<=.)\..*/, '');
  return (/^(?:index|main|mod|lib|__init__)$/.test(stem) ? [stem, folder] : [stem]).map((name) =>
    toWords(name).join(' '),
  );
}

/** Whether a file is named after a module, as `test/test_cart.py`, `CartTest.java` and `test/cart/empty.ts` are. */
function isNamedAfter(path: string, moduleNames: ReadonlySet<string>): boolean {
  return path
    .split('/')
    .map((name) => toWords(name.replace(/\.\w+$/, '')))
    .some((words) =>
      words.some((_, start) =>
        words.some((_word, end) => end >= start && moduleNames.has(words.slice(start, end + 1).join(' '))),
      ),
    );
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
    isMetBy: ({ contentChanges }, removals) => {
      // Deleting a module's own test counts, but deleting another test or the changelog doesn't.
      const moduleNames = new Set(
        removals.filter(({ path }) => !includes(path)).flatMap(({ path }) => listModuleNames(path)),
      );
      return contentChanges.some(
        ({ path, type }) => includes(path) && (type !== 'delete' || isNamedAfter(path, moduleNames)),
      );
    },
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
      if (firstChange === undefined) return [];
      const changes = [firstChange, ...otherChanges] as const;
      const isRemoval = changes.every(({ type }) => type === 'delete');
      if (isMetBy(change, isRemoval ? changes : [])) return [];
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
