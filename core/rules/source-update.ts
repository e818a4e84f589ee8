/** Compares a source's current rules with the pinned rules. */
import { HubError } from '../base/errors';
import type { Flag } from '../entry/entry';
import { toSingleLine } from '../entry/untrusted-text';
import type { RuleSource } from './config';
import { describeSourceSettings, formatPinnedRule, type PinnedRule, type PinnedSource } from './followed-file';
import { hasChecks, type Rule } from './model';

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
  readonly invalid: ReadonlyMap<string, string>;
  /** Details about pinned rules that the source no longer offers or whose pinned text was withdrawn. */
  readonly removals: ReadonlyMap<string, RuleRemoval>;
  readonly notices: readonly string[];
}

export interface RuleChange {
  readonly kind: 'added' | 'changed' | 'renamed' | 'removed';
  readonly before: Rule | undefined;
  readonly after: Rule | undefined;
  readonly author: string | undefined;
  /** Why the previous text was removed. */
  readonly reason: RuleRemoval['reason'] | undefined;
}

export interface SourceUpdate {
  readonly source: SourceSettings;
  readonly previous: PinnedSource | undefined;
  /** The same object as `previous` if the file is up to date. */
  readonly next: PinnedSource;
  readonly changes: readonly RuleChange[];
  readonly flags: readonly { readonly rule: Rule; readonly flag: Flag }[];
  readonly notices: readonly string[];
}

export const createSourceSizeError = (): HubError =>
  new HubError('too_large', 'Its rules are too large. Select some with --folder or --only.');

/** Whether a rule was withdrawn. A withdrawn rule's text may contain a secret, so it must not be printed or stored. */
export const isWithdrawn = (reason: RuleRemoval['reason'] | undefined): boolean =>
  reason === 'retracted' || reason === 'hidden';

const listPatterns = ({ checks }: Rule): string => JSON.stringify(checks.map(({ kind, pattern }) => [kind, pattern]));

/** Whether one rule is a renamed, and possibly edited, version of the other. */
export const isRenameOf = (before: Rule, after: Rule): boolean =>
  before.title === after.title ||
  (before.body !== '' && before.body === after.body) ||
  (hasChecks(before) && listPatterns(before) === listPatterns(after));

/** Whether a change adds a fix, or alters what a fix writes or where. Such a change always needs a review. */
export function changesFix({ before, after }: RuleChange): boolean {
  const describeFixes = (rule: Rule | undefined): string =>
    JSON.stringify([rule?.scope, rule?.globs, rule?.checks.filter(({ hasFix }) => hasFix).map(({ value }) => value)]);
  return after?.checks.some(({ hasFix }) => hasFix) === true && describeFixes(before) !== describeFixes(after);
}

function listChanges(
  previous: readonly PinnedRule[],
  next: readonly OfferedRule[],
  removalOf: (name: string) => RuleRemoval,
) {
  const pinned = new Map(previous.map(({ rule }) => [rule.name, rule]));
  const names = new Set(next.map(({ rule }) => rule.name));
  const gone = new Set([...pinned.values()].filter(({ name }) => !names.has(name)));
  const changes = next.flatMap(({ rule: after, author }): RuleChange[] => {
    const before = pinned.get(after.name);
    if (before !== undefined) {
      if (formatPinnedRule(before) === formatPinnedRule(after)) return [];
      const { reason } = removalOf(before.name);
      return [{ kind: 'changed', before, after, author, reason: isWithdrawn(reason) ? reason : undefined }];
    }
    const renamed = [...gone].find((rule) => removalOf(rule.name).reason === 'deleted' && isRenameOf(rule, after));
    if (renamed !== undefined) gone.delete(renamed);
    return [{ kind: renamed === undefined ? 'added' : 'renamed', before: renamed, after, author, reason: undefined }];
  });
  for (const before of gone) {
    const { reason, author } = removalOf(before.name);
    changes.push({ kind: 'removed', before, after: undefined, author, reason });
  }
  return changes;
}

/** @throws HubError `bad_data` if a new source has no rules to follow or is missing a rule listed in `only` */
export function planSourceUpdate(
  source: SourceSettings,
  previous: PinnedSource | undefined,
  fetched: FetchedSource,
): SourceUpdate {
  const isSelected = (name: string): boolean => source.only.length === 0 || source.only.includes(name);
  const removalOf = (name: string): RuleRemoval =>
    fetched.removals.get(name) ?? { reason: isSelected(name) ? 'deleted' : 'deselected' };
  const rules = fetched.rules.filter(({ rule }) => isSelected(rule.name));
  const notices = [...fetched.notices];
  for (const [name, problem] of [...fetched.invalid].filter(([candidate]) => isSelected(candidate))) {
    // Keep the pinned version, so that a typo in the source doesn't turn the rule off for followers.
    const kept = isWithdrawn(removalOf(name).reason)
      ? undefined
      : previous?.rules.find(({ rule }) => rule.name === name);
    if (kept !== undefined) rules.push({ ...kept, author: undefined });
    notices.push(
      `${kept === undefined ? 'Skipped' : 'Kept the pinned version of'} "${toSingleLine(name)}": ${problem}`,
    );
  }

  const settings = describeSourceSettings(source);
  const missing = source.only.filter((name) => !rules.some(({ rule }) => rule.name === name));
  const unknown = `${source.name} has no rule named ${missing.map((name) => `"${name}"`).join(', ')}.`;
  if (missing.length > 0 && previous?.settings === settings) {
    notices.push(`${unknown} Update the "only" list.`);
  } else if (missing.length > 0) {
    const offered = toSingleLine(fetched.rules.map(({ rule }) => rule.name).join(', '), 500);
    throw new HubError('bad_data', unknown, { advice: [`Its rules: ${offered || 'none'}.`, ...notices].join(' ') });
  }
  if (rules.length === 0 && previous?.settings !== settings) {
    throw new HubError('bad_data', [`${source.name} has no rules to follow.`, ...notices.slice(0, 3)].join(' '));
  }

  const changes = listChanges(previous?.rules ?? [], rules, removalOf);
  // If the new commits don't change any rule, leave the file unchanged. Otherwise, every follower would get a needless
  // pull request.
  const isCurrent =
    changes.length === 0 &&
    !rules.some(({ rule }) => isWithdrawn(removalOf(rule.name).reason)) &&
    previous?.settings === settings &&
    previous.reviewed === fetched.reviewed;
  const next = isCurrent ? previous : { settings, version: fetched.version, reviewed: fetched.reviewed, rules };
  const flags = rules.flatMap(({ rule, flag }) => (flag === undefined ? [] : [{ rule, flag }]));
  return { source, previous, next, changes, flags, notices };
}
