/** `requireChange`: if a file that the rule applies to changes, one of these files must be added or edited too. */

import { HubError } from '../../base/errors';
import { toSummaryItem } from '../patterns/pattern-summary';
import { type ChangeCheck, type CheckedChange, describeChangedFiles, type PathChange } from './change-check';
import { isSubset, listValues, type SettingValue } from './check-base';
import type { CheckCompiler, CheckKind } from './check-kind';
import { splitSettingFields } from './nested-settings';
import { readSettingGlobs, type RuleSetting } from './rule-settings';

interface RequiredFiles {
  readonly globs: readonly string[];
  readonly size: number;
  readonly includes: (path: string) => boolean;
  /** @param removals the changes whose own tests may be deleted instead of edited */
  readonly isMetBy: (change: CheckedChange, removals: readonly PathChange[]) => boolean;
}

/** The words that a test's name adds to its module's name. */
const TEST_WORDS = /^(?:tests?|specs?|unit|unittest|integration|it|e2e|cy)$/;
/** The names of files that are their folder's main module. */
const ENTRY_POINT = /^(?:index|main|mod|lib|__init__)\./;
/** Folders that contain many modules. */
const SOURCE_FOLDER = /^(?:src|lib|app)$/;

/**
 * Reduces a name to what a module and its test have in common: `CartItem.java` and `test_cart_item.py` are the same.
 */
function toModuleName(fileName: string): string {
  const stem = fileName.replace(/(?<=.)\.\w+$/, '');
  // Split camel case: `HTTPCartItem` -> `HTTP Cart Item`.
  const spacedStem = stem.replaceAll(/(?<=[\p{Ll}\p{N}])(?=\p{Lu})|(?<=\p{Lu})(?=\p{Lu}\p{Ll})/gu, ' ');
  const words = spacedStem.toLowerCase().match(/[\p{L}\p{N}]+/gu) ?? [];
  return words.filter((word) => !TEST_WORDS.test(word)).join(' ') || (words[0] ?? fileName);
}

/**
 * Returns a test for files that are named after one of the modules, as `test/test_cart.py`, `CartTest.java`,
 * `test/shop_cart.rs` and `test/cart/empty.ts` are for `shop/cart`.
 */
function createNameMatcher(modulePaths: readonly string[]): (path: string) => boolean {
  const fileNames = new Set<string>();
  const folderNames = new Set<string>();
  // Many folders have an `index`, so that name matches only in the module's own folders and in test folders.
  const entryPointNames = new Set<string>();
  const moduleFolders = new Set<string>();

  for (const path of modulePaths) {
    const parts = path.split('/').reverse();
    const isEntryPoint = ENTRY_POINT.test(parts[0] ?? '');
    const names = parts.map(toModuleName);
    if (isEntryPoint) entryPointNames.add(names.shift() ?? '');
    for (const folder of names) moduleFolders.add(folder);

    // Tests aren't named after a folder such as `src`.
    if (isEntryPoint && SOURCE_FOLDER.test(parts[1] ?? 'src')) continue;
    const [name = '', parent = ''] = names;
    fileNames.add(name).add(`${parent} ${name}`);
    // The folder `cart` of `cart/cart.ts` also holds other modules, and `test` holds every module's tests.
    if (isEntryPoint || (name !== parent && !TEST_WORDS.test(name))) folderNames.add(name);
  }

  return (path) => {
    const [fileName = '', ...folders] = path.split('/').reverse().map(toModuleName);
    if (fileNames.has(fileName) || folders.some((folder) => folderNames.has(folder))) return true;
    return entryPointNames.has(fileName) && folders.every((name) => moduleFolders.has(name) || TEST_WORDS.test(name));
  };
}

/**
 * Returns the deleted files, unless files were also added. Edits are allowed, because a module's imports go with it.
 */
export const selectRemovals = (changes: readonly PathChange[]): readonly PathChange[] =>
  changes.some(({ type }) => type === 'add') ? [] : changes.filter(({ type }) => type === 'delete');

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
      const isNamedAfterModule = createNameMatcher(removals.map(({ path }) => path).filter((path) => !includes(path)));
      return contentChanges.some(({ path, type }) => includes(path) && (type !== 'delete' || isNamedAfterModule(path)));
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
      if (isMetBy(change, selectRemovals(changes))) return [];
      return [{ changes, detail: `${describeChangedFiles(changes)} changed, so also add or edit: ${pattern}` }];
    },
  };
}

/** Fewer globs leave fewer ways to meet the check, unless a dropped one is an exclusion. */
export function hasAtLeastAsStrictGlobs(newValue: SettingValue, oldValue: SettingValue): boolean {
  const newGlobs = listValues(newValue);
  const oldGlobs = listValues(oldValue);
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
