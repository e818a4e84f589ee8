/**
 * Checks a change, and reports how it weakens the rules that judge it. The rules from before the change are run on it
 * too, which finds the hidden violations for any kind of check.
 */
import fs from 'node:fs';
import { groupBy } from '../../base/group-by';
import type { RuleSource } from '../../rules/config';
import { describeSourceSettings, getFollowedFile } from '../../rules/followed-file';
import type { Rule } from '../../rules/model';
import { createSuccessorLookup, findWeakenings, type Weakening } from '../../rules/weakening';
import { checkProject, type ProjectCheck, type ProjectCheckOptions } from './check-project';
import { isUpdateFile } from './checked-files';
import { areRulesCommitted, type CommittedRules, listRuleFolders, loadCommittedRules } from './committed-rules';
import { findFollowedFileEdits } from './followed-file-edits';
import { explainPartialClone } from './git-baselines';
import type { ProjectRules } from './load-rules';
import { createPathFilter, listSelection, type ProjectChanges, toProjectChanges } from './project-changes';

type Violation = ProjectCheck['violations'][number];
type CommitViolation = ProjectCheck['commitViolations'][number];
type Findings = Pick<ProjectCheck, 'violations' | 'commitViolations'>;

export interface WeakenedRule extends Weakening {
  /** The new violations that the rule would have reported before the change, and now doesn't, or not as errors. */
  readonly hidden: readonly Violation[];
  readonly hiddenCommits: readonly CommitViolation[];
}

export const countHidden = ({ hidden, hiddenCommits }: WeakenedRule): number => hidden.length + hiddenCommits.length;

/** A change that consists only of a source's pinned file and the rule index, as an update does. */
export interface ApparentUpdate {
  readonly root: string;
  readonly source: RuleSource;
  readonly baseline: string;
  readonly weakenings: readonly Weakening[];
}

export interface ChangeCheckOptions extends ProjectCheckOptions {
  /** Tells an update from an imitation of one. A confirmed update isn't reported, because the source decided it. */
  readonly confirmUpdate?: ((update: ApparentUpdate) => Promise<boolean>) | undefined;
}

export interface ProjectChangeCheck extends ProjectCheck {
  readonly weakenedRules: readonly WeakenedRule[];
}

/** Loads the rules of each baseline. Returns none if the change leaves the rules of some baseline as they are. */
async function loadPreviousRules(changes: ProjectChanges, rules: ProjectRules): Promise<CommittedRules[]> {
  const { repository, baselines, folder, previousFolder } = changes;
  if (repository === undefined) return [];
  const projects = baselines.map((commit) => ({ repository, commit, folder: previousFolder }));
  const unchanged = await Promise.all(projects.map((project) => areRulesCommitted(project, rules)));
  return folder === previousFolder && unchanged.includes(true) ? [] : Promise.all(projects.map(loadCommittedRules));
}

async function findHiddenViolations(
  root: string,
  [before, after]: readonly [CommittedRules, ProjectRules],
  reported: Findings,
  options: ProjectCheckOptions,
): Promise<Findings> {
  // A new rule file may quote what other rules forbid. That doesn't excuse a folder that has just become a rule folder.
  const folders = ['.context', ...listRuleFolders(before)];
  const isRuleFile = (file: string): boolean =>
    before.isRuleFile(file) || (after.isRuleFile(file) && folders.some((folder) => file.startsWith(`${folder}/`)));
  const found = await checkProject(root, { set: before.set, isRuleFile }, options);
  const findSuccessor = createSuccessorLookup(before.set, after.set);
  const successors = new Map(before.set.rules.map((rule) => [rule, findSuccessor(rule)]));
  const selectHidden = <T extends Violation | CommitViolation>(
    items: readonly T[],
    current: readonly T[],
    locate: (item: T) => string,
  ): T[] => {
    const toKey = (item: T, { id }: Rule): string => `${id} ${item.check.kind} ${locate(item)}`;
    const keys = new Set(current.map((item) => toKey(item, item.rule)));
    return items.filter((item) => {
      const successor = successors.get(item.rule);
      if (successor === undefined || !keys.has(toKey(item, successor))) return true;
      return item.rule.severity === 'error' && successor.severity === 'warning';
    });
  };
  return {
    violations: selectHidden(found.violations, reported.violations, ({ file, line }) => `${line} ${file}`),
    commitViolations: selectHidden(found.commitViolations, reported.commitViolations, ({ commit }) => commit.id),
  };
}

/** Lists each rule's hidden violations under its first weakening. */
function attachHidden(weakenings: readonly Weakening[], { violations, commitViolations }: Findings): WeakenedRule[] {
  const explained = new Set(weakenings.map(({ id }) => id));
  // These rules are the same as before, but something else has changed, such as which files count as rule files.
  const others = [...new Set(violations.map(({ rule }) => rule))]
    .filter(({ id }) => !explained.has(id))
    .map(({ id, file, line }): Weakening => {
      return { id, kind: 'narrowed', file, line, message: `Keeps ${id} from reporting what it did before` };
    });
  const inFiles = groupBy(violations, ({ rule }) => rule.id);
  const inCommits = groupBy(commitViolations, ({ rule }) => rule.id);
  return [...groupBy([...weakenings, ...others], ({ id }) => id)].flatMap(([id, group]) =>
    group.map((weakening, index) => ({
      ...weakening,
      hidden: index === 0 ? (inFiles.get(id) ?? []) : [],
      hiddenCommits: index === 0 ? (inCommits.get(id) ?? []) : [],
    })),
  );
}

/** Returns the weakenings that a confirmed update explains. */
async function findUpdates(
  { root, files, baselines }: ProjectChanges,
  [before, after]: readonly [CommittedRules, ProjectRules],
  weakened: readonly WeakenedRule[],
  confirmUpdate: NonNullable<ChangeCheckOptions['confirmUpdate']>,
): Promise<Weakening[]> {
  if (!files.every(({ path }) => isUpdateFile(root, path)) || weakened.some((item) => countHidden(item) > 0)) return [];
  const previousSettings = new Set(before.config.sources.map(describeSourceSettings));
  const confirmed: Weakening[] = [];
  for (const source of after.config.sources.filter((item) => previousSettings.has(describeSourceSettings(item)))) {
    const weakenings = weakened.filter(({ file, kind }) => file === getFollowedFile(source.name) && kind !== 'invalid');
    const update = { root, source, baseline: baselines[0] ?? '', weakenings };
    if (weakenings.length > 0 && (await confirmUpdate(update))) confirmed.push(...weakenings);
  }
  return confirmed;
}

async function findWeakenedRules(
  changes: ProjectChanges,
  rules: ProjectRules,
  previous: readonly CommittedRules[],
  reported: Findings,
  options: ChangeCheckOptions,
): Promise<WeakenedRule[]> {
  const { paths, confirmUpdate } = options;
  const compare = async (before: CommittedRules): Promise<WeakenedRule[]> => {
    const weakenings = [...findWeakenings(before, rules, before.paths), ...findFollowedFileEdits(changes.root, before)];
    return attachHidden(weakenings, await findHiddenViolations(changes.root, [before, rules], reported, options));
  };
  // During a merge, what one of the branches did isn't part of the change.
  const [first = [], ...others] = await Promise.all(previous.map(compare));
  const weakened = first.filter(({ id }) => others.every((list) => list.some((other) => other.id === id)));
  const [before] = previous;
  const updates = before && confirmUpdate ? await findUpdates(changes, [before, rules], weakened, confirmUpdate) : [];
  const isSelected = createPathFilter(paths ?? []);
  return weakened.filter((item) => !updates.includes(item) && (countHidden(item) > 0 || isSelected(item.file)));
}

/**
 * Checks a project against all of its rules, and compares those rules with the ones from before the change.
 * @param rules the rules in the working tree. The project's `.context` folder doesn't need to exist.
 * @throws HubError if Git can't determine what changed
 */
export async function checkProjectChange(
  projectRoot: string,
  rules: ProjectRules,
  options: ChangeCheckOptions = {},
): Promise<ProjectChangeCheck> {
  const root = fs.realpathSync.native(projectRoot);
  const selection = options.selection ?? (await listSelection(root, options));
  const changes = toProjectChanges(root, selection);
  const explain = explainPartialClone(root, changes.baselines);
  const previousRules = await loadPreviousRules(changes, rules).catch(explain);
  const check = await checkProject(root, rules, { ...options, selection, previousRules });
  const weakenedRules = await findWeakenedRules(changes, rules, previousRules, check, { ...options, selection }).catch(
    explain,
  );
  return { ...check, weakenedRules };
}
