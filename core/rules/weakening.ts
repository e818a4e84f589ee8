/** Compares a project's rules before and after a change, to find the ways in which the change weakens its own check. */
import { toSingleLine } from '../entry/untrusted-text';
import type { CheckDefinition } from './check-base';
import { CHECK_KINDS } from './check-kinds';
import type { RuleException, RulesConfig } from './config';
import { getFollowedFile } from './followed-file';
import { expandBraces } from './globs';
import { hasChecks, type Rule, type RuleProblem, RULES_CONFIG_FILE } from './model';
import type { RuleSet } from './rule-set';

/** A project's rules at one point in time. */
export interface RuleSnapshot {
  readonly config: RulesConfig;
  readonly set: RuleSet;
  readonly problems: readonly RuleProblem[];
}

type WeakeningKind =
  'removed' | 'invalid' | 'unfollowed' | 'replaced' | 'turned-off' | 'downgraded' | 'narrowed' | 'changed' | 'edited';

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

const quote = (text: string): string => toSingleLine(text, MAX_QUOTE_LENGTH);
const isSame = (a: unknown, b: unknown): boolean => JSON.stringify(a) === JSON.stringify(b);

/** Whether `after` certainly finds all that `before` does. */
function isAtLeastAsStrict(after: CheckDefinition, before: CheckDefinition): boolean {
  const compare = CHECK_KINDS.find(({ name }) => name === after.kind)?.isAtLeastAsStrict ?? isSame;
  return after.kind === before.kind && compare(after.value, before.value);
}

const listLostChecks = (before: Rule, after: Rule) =>
  before.checks.filter((check) => !after.checks.some((candidate) => isAtLeastAsStrict(candidate, check)));

/**
 * Returns a function that finds the rule that takes over from a rule in `before`: the same rule, one that replaces it
 * by name, or a renamed copy.
 */
export function createSuccessorLookup(before: RuleSet, after: RuleSet): (rule: Rule) => Rule | undefined {
  const byId = new Map(after.rules.map((rule) => [rule.id, rule]));
  const oldIds = new Set(before.rules.map(({ id }) => id));
  const added = after.rules.filter(({ id }) => !oldIds.has(id));
  const isCopy = (rule: Rule, copy: Rule): boolean =>
    hasChecks(rule) ? listLostChecks(rule, copy).length === 0 : rule.title === copy.title;
  return (rule) =>
    byId.get(rule.id) ??
    byId.get(rule.name) ??
    added.find(({ name }) => name === rule.name) ??
    added.find((copy) => isCopy(rule, copy));
}

/** Makes up paths that globs match, because a narrower glob matters even if it excludes no file yet. */
function listSamplePaths(globs: readonly string[]): string[] {
  return expandBraces(globs).flatMap((glob) => {
    const pattern = glob.replace(/^\.?\//, '').replace(/\/$/, '/**');
    const path = pattern
      .replaceAll(/\\(.)|\[([^[\]])[^[\]]*\]|\?/g, (_, escaped?: string, first?: string) => escaped ?? first ?? 'x')
      .replaceAll(/(?<!\*)\*(?!\*)/g, 'x');
    const shallow = path.replaceAll('**/', '').replaceAll('**', 'x');
    return [shallow, `${shallow}/x`, `x/${shallow}`, path.replaceAll('**', 'x/x')];
  });
}

function isNarrower(before: Rule, after: Rule, paths: readonly string[]): boolean {
  if (before.scope === after.scope && isSame(before.globs, after.globs)) return false;
  const isExclusion = (glob: string): boolean => glob.startsWith('!');
  if (before.scope !== 'on-demand' && after.globs.some((glob) => isExclusion(glob) && !before.globs.includes(glob)))
    return true;
  const samples = ['x', 'x/x', ...listSamplePaths(before.globs.filter((glob) => !isExclusion(glob)))];
  return [...samples, ...paths].some((path) => before.matchesPath(path) && !after.matchesPath(path));
}

function describeScope({ scope, globs }: Rule): string {
  if (scope === 'globs') return quote(globs.join(', '));
  return scope === 'always' ? 'every file' : 'no file';
}

function compareSettings(before: Rule, after: Rule, paths: readonly string[]): [WeakeningKind, string][] {
  const { id } = before;
  const found: [WeakeningKind, string][] = [];
  if (hasChecks(before) && hasChecks(after) && before.severity === 'error' && after.severity === 'warning')
    found.push(['downgraded', `Lowers ${id} from error to warning`]);
  if (isNarrower(before, after, paths))
    found.push(['narrowed', `Narrows ${id} from ${describeScope(before)} to ${describeScope(after)}`]);
  const lost = listLostChecks(before, after);
  if (lost.length > 0) {
    const isReplaced = after.checks.some(({ kind }) => kind === lost[0]?.kind);
    // A source may have retracted the old version because it contains a secret, so only a local rule is quoted.
    const details = lost.map(({ kind, description }) => (before.source === undefined ? description : kind));
    const previous = quote([...new Set(details)].join('; '));
    const label = isReplaced && before.source === undefined ? 'previously: ' : '';
    found.push([
      'changed',
      `${isReplaced ? 'Changes a check of' : 'Removes a check from'} ${id} (${label}${previous})`,
    ]);
  }
  return found;
}

/** Whether an old exception already allowed all that a new one does. */
const includesException = (before: RuleException, after: RuleException, path: string | undefined): boolean =>
  (before.until === undefined || (after.until !== undefined && after.until <= before.until)) &&
  (before.paths.length === 0 ||
    (path !== undefined &&
      before.paths.includes(path) &&
      before.paths.every((glob) => !glob.startsWith('!') || after.paths.includes(glob))));

function listNewExceptions(id: string, before: readonly RuleException[], after: readonly RuleException[]): Weakening[] {
  return after.flatMap((exception): Weakening[] => {
    const { paths, until, reason, line } = exception;
    const included = paths.filter((glob) => !glob.startsWith('!'));
    const isOld = (path: string | undefined): boolean =>
      before.some((old) => includesException(old, exception, path) || isSame([old.paths, old.until], [paths, until]));
    if ((included.length === 0 ? [undefined] : included).every(isOld)) return [];
    const scope = `${paths.length === 0 ? '' : ` in ${quote(paths.join(', '))}`}${until === undefined ? '' : ` until ${until}`}`;
    const message = `Turns off ${id}${scope}: ${quote(reason)}`;
    return [{ id, kind: 'turned-off', file: RULES_CONFIG_FILE, line, message }];
  });
}

function explainRemoval(rule: Rule, before: RuleSnapshot, after: RuleSnapshot): Weakening {
  const { id, name, source, file } = rule;
  const create = (kind: WeakeningKind, location: Location, message: string): Weakening => ({
    id,
    kind,
    file: location.file,
    line: location.line,
    message,
  });
  const error = after.problems.find((problem) => problem.severity === 'error' && problem.file === file);
  if (error !== undefined) return create('invalid', error, `Turns off ${id}, because this file is no longer valid`);
  const inConfig = { file: RULES_CONFIG_FILE, line: 1 };
  if (source !== undefined) {
    const followed = after.config.sources.find((candidate) => candidate.name === source);
    if (followed === undefined) return create('unfollowed', inConfig, `Stops following ${id}`);
    if (followed.only.length > 0 && !followed.only.includes(name))
      return create('unfollowed', { ...inConfig, line: followed.line }, `Stops following ${id}`);
    return create('removed', { file: getFollowedFile(source), line: 1 }, `Removes ${id}`);
  }
  const findFolder = ({ config }: RuleSnapshot) => config.folders.find(({ path }) => file.startsWith(`${path}/`));
  const folder = findFolder(after) === undefined ? findFolder(before) : undefined;
  return folder === undefined
    ? create('removed', { file, line: 1 }, `Removes ${id}`)
    : create('removed', inConfig, `Removes ${id}, because ${quote(folder.path)} is no longer a rule folder`);
}

/**
 * Lists the differences that can let a violation through. A rule that only gets stricter, or only gets a new name or
 * text, isn't listed.
 * @param paths the project's files, which show whether new globs cover less
 */
export function findWeakenings(before: RuleSnapshot, after: RuleSnapshot, paths: readonly string[]): Weakening[] {
  const findSuccessor = createSuccessorLookup(before.set, after.set);
  return before.set.rules.flatMap((rule): Weakening[] => {
    const { id } = rule;
    const oldExceptions = before.set.exceptions.get(id) ?? [];
    if (oldExceptions.some((exception) => exception.paths.length === 0 && exception.until === undefined)) return [];
    const successor = findSuccessor(rule);
    if (successor === undefined) return [explainRemoval(rule, before, after)];
    const { file, line } = successor;
    const changes = compareSettings(rule, successor, paths).map(([kind, message]) => ({
      id,
      kind,
      file,
      line,
      message,
    }));
    const isReplaced = rule.source !== undefined && successor.source === undefined;
    const message = `Replaces ${id} with the local rule ${successor.id}`;
    return [
      ...(isReplaced ? [{ id, kind: 'replaced', file, line, message } as const] : []),
      ...changes,
      ...listNewExceptions(id, oldExceptions, after.set.exceptions.get(successor.id) ?? []),
    ];
  });
}
