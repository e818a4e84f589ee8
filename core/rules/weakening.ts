/** Compares a project's rules before and after a change, to find the ways in which the change weakens its own check. */

import { toSingleLine } from '../model/entry/untrusted-text';
import type { CheckDefinition } from './checks/check-base';
import { CHECK_KINDS, getBaseKind } from './checks/check-kinds';
import type { RuleException, RulesConfig } from './formats/config';
import { getFollowedFile } from './formats/followed-file';
import { hasChecks, type Rule, type RuleProblem, RULES_CONFIG_FILE } from './formats/model';
import { expandBraces } from './patterns/globs';
import type { RuleSet } from './rule-set';

/** A project's rules at one point in time. */
export interface RuleSnapshot {
  readonly config: RulesConfig;
  readonly set: RuleSet;
  readonly problems: readonly RuleProblem[];
}

type WeakeningKind =
  | 'removed'
  | 'invalid'
  | 'unfollowed'
  | 'replaced'
  | 'turned-off'
  | 'downgraded'
  | 'narrowed'
  | 'changed'
  | 'edited';

export interface Weakening {
  /** The rule's ID before the change. For an edit to a followed file as a whole, the source's name. */
  readonly id: string;
  readonly kind: WeakeningKind;
  /** Where the change is, relative to the project. The file may have been deleted. */
  readonly file: string;
  readonly line: number;
  /** What the change does, such as "Turns off timestamptz: In a hurry". Untrusted. */
  readonly message: string;
}

type Location = Pick<Weakening, 'file' | 'line'>;

const MAX_QUOTE_LENGTH = 120;

const toExcerpt = (text: string): string => toSingleLine(text, MAX_QUOTE_LENGTH);
const isJsonEqual = (a: unknown, b: unknown): boolean => JSON.stringify(a) === JSON.stringify(b);

/** Whether the new check certainly finds all that the old one does. */
function isAtLeastAsStrict(newCheck: CheckDefinition, oldCheck: CheckDefinition): boolean {
  const isValueAtLeastAsStrict =
    CHECK_KINDS.find(({ name }) => name === newCheck.kind)?.isAtLeastAsStrict ?? isJsonEqual;
  return newCheck.kind === oldCheck.kind && isValueAtLeastAsStrict(newCheck.value, oldCheck.value);
}

const listLostChecks = (oldRule: Rule, newRule: Rule) =>
  oldRule.checks.filter((check) => !newRule.checks.some((candidate) => isAtLeastAsStrict(candidate, check)));

/**
 * Returns a function that finds the rule that takes over from an old rule: the same rule, one that replaces it
 * by name, or a renamed copy.
 */
export function createSuccessorLookup(oldSet: RuleSet, newSet: RuleSet): (rule: Rule) => Rule | undefined {
  const rulesById = new Map(newSet.rules.map((rule) => [rule.id, rule]));
  const oldIds = new Set(oldSet.rules.map(({ id }) => id));
  const addedRules = newSet.rules.filter(({ id }) => !oldIds.has(id));
  const isCopy = (rule: Rule, copy: Rule): boolean =>
    hasChecks(rule) ? listLostChecks(rule, copy).length === 0 : rule.title === copy.title;
  return (rule) =>
    rulesById.get(rule.id) ??
    rulesById.get(rule.name) ??
    addedRules.find(({ name }) => name === rule.name) ??
    addedRules.find((copy) => isCopy(rule, copy));
}

/** Makes up paths that globs match, because a narrower glob matters even if it excludes no file yet. */
function listSamplePaths(globs: readonly string[]): string[] {
  return expandBraces(globs).flatMap((glob) => {
    const pattern = glob.replace(/^\.?\//, '').replace(/\/$/, '/**');
    const path = pattern
      .replaceAll(
        /\\(.)|\[([^[\]])[^[\]]*\]|\?/g,
        (_, escapedCharacter?: string, firstInClass?: string) => escapedCharacter ?? firstInClass ?? 'x',
      )
      .replaceAll(/(?<!\*)\*(?!\*)/g, 'x');
    const shallowPath = path.replaceAll('**/', '').replaceAll('**', 'x');
    return [shallowPath, `${shallowPath}/x`, `x/${shallowPath}`, path.replaceAll('**', 'x/x')];
  });
}

/** Whether the new rule has a new exclusion, or misses a real or made-up path that the old rule covers. */
function isNarrower(oldRule: Rule, newRule: Rule, paths: readonly string[]): boolean {
  if (oldRule.scope === newRule.scope && isJsonEqual(oldRule.globs, newRule.globs)) return false;
  const isExclusion = (glob: string): boolean => glob.startsWith('!');
  if (oldRule.scope !== 'on-demand' && newRule.globs.some((glob) => isExclusion(glob) && !oldRule.globs.includes(glob)))
    return true;
  const samplePaths = ['x', 'x/x', ...listSamplePaths(oldRule.globs.filter((glob) => !isExclusion(glob)))];
  return [...samplePaths, ...paths].some((path) => oldRule.matchesPath(path) && !newRule.matchesPath(path));
}

function describeScope({ scope, globs }: Rule): string {
  if (scope === 'globs') return toExcerpt(globs.join(', '));
  return scope === 'always' ? 'every file' : 'no file';
}

function compareSettings(oldRule: Rule, newRule: Rule, paths: readonly string[]): [WeakeningKind, string][] {
  const { id } = oldRule;
  const weakenings: [WeakeningKind, string][] = [];
  if (hasChecks(oldRule) && hasChecks(newRule) && oldRule.severity === 'error' && newRule.severity === 'warning')
    weakenings.push(['downgraded', `Lowers ${id} from error to warning`]);
  if (isNarrower(oldRule, newRule, paths))
    weakenings.push(['narrowed', `Narrows ${id} from ${describeScope(oldRule)} to ${describeScope(newRule)}`]);

  const lostChecks = listLostChecks(oldRule, newRule);
  if (lostChecks.length > 0) {
    const isReplaced = newRule.checks.some(({ kind }) => getBaseKind(kind) === getBaseKind(lostChecks[0]?.kind ?? ''));
    // A source may have retracted the old version because it contains a secret, so only a local rule is quoted.
    const details = lostChecks.map(({ kind, description }) => (oldRule.source === undefined ? description : kind));
    const lostChecksText = toExcerpt([...new Set(details)].join('; '));
    const label = isReplaced && oldRule.source === undefined ? 'previously: ' : '';
    const action = isReplaced ? 'Changes a check of' : 'Removes a check from';
    weakenings.push(['changed', `${action} ${id} (${label}${lostChecksText})`]);
  }
  return weakenings;
}

/** Whether an old exception already allowed all that a new one does. */
function includesException(
  oldException: RuleException,
  newException: RuleException,
  path: string | undefined,
): boolean {
  const lastsAsLong =
    oldException.until === undefined || (newException.until !== undefined && newException.until <= oldException.until);
  if (!lastsAsLong) return false;

  const coversWholeProject = oldException.paths.length === 0;
  if (coversWholeProject) return true;
  if (path === undefined || !oldException.paths.includes(path)) return false;

  const oldExclusions = oldException.paths.filter((glob) => glob.startsWith('!'));
  return oldExclusions.every((glob) => newException.paths.includes(glob));
}

function listNewExceptions(
  id: string,
  oldExceptions: readonly RuleException[],
  newExceptions: readonly RuleException[],
): Weakening[] {
  return newExceptions.flatMap((exception): Weakening[] => {
    const { paths, until, reason, line } = exception;
    const includedPaths = paths.filter((glob) => !glob.startsWith('!'));
    const wasAlreadyExcepted = (path: string | undefined): boolean =>
      oldExceptions.some(
        (oldException) =>
          includesException(oldException, exception, path) ||
          isJsonEqual([oldException.paths, oldException.until], [paths, until]),
      );
    // `undefined` means the whole project.
    if ((includedPaths.length === 0 ? [undefined] : includedPaths).every(wasAlreadyExcepted)) return [];
    const scopeText = `${paths.length === 0 ? '' : ` in ${toExcerpt(paths.join(', '))}`}${until === undefined ? '' : ` until ${until}`}`;
    const message = `Turns off ${id}${scopeText}: ${toExcerpt(reason)}`;
    return [{ id, kind: 'turned-off', file: RULES_CONFIG_FILE, line, message }];
  });
}

function explainRemoval(rule: Rule, oldSnapshot: RuleSnapshot, newSnapshot: RuleSnapshot): Weakening {
  const { id, name, source, file } = rule;
  const createWeakening = (kind: WeakeningKind, location: Location, message: string): Weakening => ({
    id,
    kind,
    file: location.file,
    line: location.line,
    message,
  });

  const parseProblem = newSnapshot.problems.find((problem) => problem.severity === 'error' && problem.file === file);
  if (parseProblem !== undefined)
    return createWeakening('invalid', parseProblem, `Turns off ${id}, because this file is no longer valid`);

  const configLocation = { file: RULES_CONFIG_FILE, line: 1 };
  if (source !== undefined) {
    const followedSource = newSnapshot.config.sources.find((candidate) => candidate.name === source);
    if (followedSource === undefined) return createWeakening('unfollowed', configLocation, `Stops following ${id}`);
    if (followedSource.only.length > 0 && !followedSource.only.includes(name))
      return createWeakening('unfollowed', { ...configLocation, line: followedSource.line }, `Stops following ${id}`);
    return createWeakening('removed', { file: getFollowedFile(source), line: 1 }, `Removes ${id}`);
  }

  const findFolder = ({ config }: RuleSnapshot) => config.folders.find(({ path }) => file.startsWith(`${path}/`));
  const folder = findFolder(newSnapshot) === undefined ? findFolder(oldSnapshot) : undefined;
  if (folder === undefined) return createWeakening('removed', { file, line: 1 }, `Removes ${id}`);
  const message = `Removes ${id}, because ${toExcerpt(folder.path)} is no longer a rule folder`;
  return createWeakening('removed', configLocation, message);
}

/**
 * Lists the differences that can let a violation through. A rule that only gets stricter, or only gets a new name or
 * text, isn't listed.
 * @param paths the project's files, which show whether new globs cover less
 */
export function findWeakenings(
  oldSnapshot: RuleSnapshot,
  newSnapshot: RuleSnapshot,
  paths: readonly string[],
): Weakening[] {
  const findSuccessor = createSuccessorLookup(oldSnapshot.set, newSnapshot.set);
  return oldSnapshot.set.rules.flatMap((rule): Weakening[] => {
    const { id } = rule;
    const oldExceptions = oldSnapshot.set.exceptions.get(id) ?? [];
    if (oldExceptions.some((exception) => exception.paths.length === 0 && exception.until === undefined)) return [];
    const successor = findSuccessor(rule);
    if (successor === undefined) return [explainRemoval(rule, oldSnapshot, newSnapshot)];

    const { file, line } = successor;
    const weakenings: Weakening[] = [];
    if (rule.source !== undefined && successor.source === undefined) {
      const message = `Replaces ${id} with the local rule ${successor.id}`;
      weakenings.push({ id, kind: 'replaced', file, line, message });
    }
    for (const [kind, message] of compareSettings(rule, successor, paths))
      weakenings.push({ id, kind, file, line, message });

    const newExceptions = newSnapshot.set.exceptions.get(successor.id) ?? [];
    return [...weakenings, ...listNewExceptions(id, oldExceptions, newExceptions)];
  });
}
