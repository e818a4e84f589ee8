/**
 * Works out what an update of followed rules would change. A "source" is the project or Git repository that the rules
 * come from. It "offers" its current rules, and the "pinned" rules are this project's copy in `.context/followed/`.
 */

import { HubError } from '../../base/errors';
import type { Flag } from '../../model/entry/entry';
import { toSingleLine } from '../../model/entry/untrusted-text';
import type { RuleSource } from '../formats/config';
import { describeSourceSettings, formatPinnedRule, type PinnedRule, type PinnedSource } from '../formats/followed-file';
import { hasChecks, type Rule } from '../formats/model';

export type SourceSettings = Omit<RuleSource, 'line'>;

export interface OfferedRule extends PinnedRule {
  readonly author: string | undefined;
  readonly flag?: Flag | undefined;
}

export interface RuleRemoval {
  readonly reason: 'deleted' | 'retracted' | 'hidden' | 'unreviewed' | 'deselected';
  readonly author?: string | undefined;
}

/** The complete result of fetching a source. If a source can't be read completely, the fetch throws instead. */
export interface FetchedSource {
  readonly version: string;
  readonly reviewed: boolean;
  readonly rules: readonly OfferedRule[];
  /** Rules that exist but can't be used, with the reason. */
  readonly errorsByName: ReadonlyMap<string, string>;
  /** Details about pinned rules that the source no longer offers or whose pinned text was withheld. */
  readonly removals: ReadonlyMap<string, RuleRemoval>;
  readonly notices: readonly string[];
}

export interface RuleChange {
  readonly kind: 'added' | 'changed' | 'renamed' | 'removed';
  readonly oldRule: Rule | undefined;
  readonly newRule: Rule | undefined;
  readonly author: string | undefined;
  /** Why the previous text was removed. */
  readonly reason: RuleRemoval['reason'] | undefined;
}

export interface SourceUpdate {
  readonly source: SourceSettings;
  readonly previousSource: PinnedSource | undefined;
  /** The same object as `previousSource` if the file is up to date. */
  readonly nextSource: PinnedSource;
  readonly changes: readonly RuleChange[];
  readonly flags: readonly { readonly rule: Rule; readonly flag: Flag }[];
  readonly notices: readonly string[];
}

export const createSourceSizeError = (): HubError =>
  new HubError('too_large', 'Its rules are too large. Select some with --folder or --only.');

/** Whether a rule was withheld. A withheld rule's text may contain a secret, so it must not be printed or stored. */
export const isWithheld = (reason: RuleRemoval['reason'] | undefined): boolean =>
  reason === 'retracted' || reason === 'hidden';

const serializePatterns = ({ checks }: Rule): string =>
  JSON.stringify(checks.map(({ kind, pattern }) => [kind, pattern]));

/** Whether one rule is a renamed, and possibly edited, version of the other. */
export const isRenameOf = (oldRule: Rule, newRule: Rule): boolean =>
  oldRule.title === newRule.title ||
  (oldRule.body !== '' && oldRule.body === newRule.body) ||
  (hasChecks(oldRule) && serializePatterns(oldRule) === serializePatterns(newRule));

/** Whether a change adds a fix, or alters what a fix writes or where. Such a change always needs a review. */
export function changesFix({ oldRule, newRule }: RuleChange): boolean {
  const serializeFixes = (rule: Rule | undefined): string =>
    JSON.stringify([rule?.scope, rule?.globs, rule?.checks.filter(({ hasFix }) => hasFix).map(({ value }) => value)]);
  return newRule?.checks.some(({ hasFix }) => hasFix) === true && serializeFixes(oldRule) !== serializeFixes(newRule);
}

function listChanges(
  pinnedRules: readonly PinnedRule[],
  offeredRules: readonly OfferedRule[],
  getRemoval: (name: string) => RuleRemoval,
) {
  const pinnedByName = new Map(pinnedRules.map(({ rule }) => [rule.name, rule]));
  const offeredNames = new Set(offeredRules.map(({ rule }) => rule.name));
  const removedRules = new Set([...pinnedByName.values()].filter(({ name }) => !offeredNames.has(name)));

  const changes: RuleChange[] = [];
  for (const { rule: newRule, author } of offeredRules) {
    const oldRule = pinnedByName.get(newRule.name);
    if (oldRule !== undefined) {
      if (formatPinnedRule(oldRule) === formatPinnedRule(newRule)) continue;
      const { reason } = getRemoval(oldRule.name);
      changes.push({ kind: 'changed', oldRule, newRule, author, reason: isWithheld(reason) ? reason : undefined });
      continue;
    }

    const renamedRule = [...removedRules].find(
      (rule) => getRemoval(rule.name).reason === 'deleted' && isRenameOf(rule, newRule),
    );
    if (renamedRule !== undefined) removedRules.delete(renamedRule);
    const kind = renamedRule === undefined ? 'added' : 'renamed';
    changes.push({ kind, oldRule: renamedRule, newRule, author, reason: undefined });
  }

  for (const oldRule of removedRules) {
    const { reason, author } = getRemoval(oldRule.name);
    changes.push({ kind: 'removed', oldRule, newRule: undefined, author, reason });
  }
  return changes;
}

/**
 * Works out what updating a source would change, and which rules would be pinned afterward. It writes nothing.
 * @throws HubError `bad_data` if a new source has no rules to follow or is missing a rule listed in `only`
 */
export function planSourceUpdate(
  source: SourceSettings,
  pinnedSource: PinnedSource | undefined,
  fetchedSource: FetchedSource,
): SourceUpdate {
  const isSelected = (name: string): boolean => source.only.length === 0 || source.only.includes(name);
  const getRemoval = (name: string): RuleRemoval =>
    fetchedSource.removals.get(name) ?? { reason: isSelected(name) ? 'deleted' : 'deselected' };
  const rules = fetchedSource.rules.filter(({ rule }) => isSelected(rule.name));
  const notices = [...fetchedSource.notices];
  for (const [name, problem] of [...fetchedSource.errorsByName].filter(([candidate]) => isSelected(candidate))) {
    // Keep the pinned version, so that a typo in the source doesn't turn the rule off for followers.
    const pinnedVersion = isWithheld(getRemoval(name).reason)
      ? undefined
      : pinnedSource?.rules.find(({ rule }) => rule.name === name);
    if (pinnedVersion !== undefined) rules.push({ ...pinnedVersion, author: undefined });
    notices.push(
      `${pinnedVersion === undefined ? 'Skipped' : 'Kept the pinned version of'} "${toSingleLine(name)}": ${problem}`,
    );
  }

  const settings = describeSourceSettings(source);
  const missingNames = source.only.filter((name) => !rules.some(({ rule }) => rule.name === name));
  const missingMessage = `${source.name} has no rule named ${missingNames.map((name) => `"${name}"`).join(', ')}.`;
  if (missingNames.length > 0 && pinnedSource?.settings === settings) {
    notices.push(`${missingMessage} Update the "only" list.`);
  } else if (missingNames.length > 0) {
    const offeredNameList = toSingleLine(fetchedSource.rules.map(({ rule }) => rule.name).join(', '), 500);
    throw new HubError('bad_data', missingMessage, {
      advice: [`Its rules: ${offeredNameList || 'none'}.`, ...notices].join(' '),
    });
  }
  if (rules.length === 0 && pinnedSource?.settings !== settings) {
    throw new HubError('bad_data', [`${source.name} has no rules to follow.`, ...notices.slice(0, 3)].join(' '));
  }

  const changes = listChanges(pinnedSource?.rules ?? [], rules, getRemoval);
  // If the new commits don't change any rule, leave the file unchanged. Otherwise, every follower would get a needless
  // pull request.
  const isCurrent =
    changes.length === 0 &&
    !rules.some(({ rule }) => isWithheld(getRemoval(rule.name).reason)) &&
    pinnedSource?.settings === settings &&
    pinnedSource.reviewed === fetchedSource.reviewed;
  const nextSource = isCurrent
    ? pinnedSource
    : { settings, version: fetchedSource.version, reviewed: fetchedSource.reviewed, rules };

  const flags: SourceUpdate['flags'][number][] = [];
  for (const { rule, flag } of rules) if (flag !== undefined) flags.push({ rule, flag });
  return { source, previousSource: pinnedSource, nextSource, changes, flags, notices };
}
