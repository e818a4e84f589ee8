/**
 * Checks a change, and reports how it weakens the rules that judge it. Otherwise, a change could pass by deleting a
 * rule, or by adding an exception, along with the code that violates it. Such an edit is a "weakening".
 *
 * The rules from before the change are run on it too. What they report, and the current rules don't, are its "hidden"
 * violations.
 */

import fs from 'node:fs';
import { decodeTextFile } from '../../base/decode';
import { sha256Hex } from '../../machine/files/sha256';
import { explainPartialClone } from '../../machine/git/baselines';
import { MAX_FOLLOWED_FILE_BYTES } from '../../rules/base/limits';
import { getBaseKind } from '../../rules/checks/check-kinds';
import type { RuleSource } from '../../rules/formats/config';
import { describeSourceSettings, getFollowedFile, reformatFollowedFile } from '../../rules/formats/followed-file';
import type { Rule } from '../../rules/formats/model';
import { createSuccessorLookup, findWeakenings, type Weakening } from '../../rules/weakening';
import { checkProject, type ProjectCheck, type ProjectCheckOptions } from './check-project';
import { isUpdateFile } from './checked-files';
import { areRulesCommitted, type CommittedRules, listRuleFolders, loadCommittedRules } from './committed-rules';
import type { ProjectRules } from './load-rules';
import { createPathFilter, listSelection, type ProjectChanges, toProjectChanges } from './project-changes';
import { readWorkingTreeFile } from './working-tree';

type Violation = ProjectCheck['violations'][number];
type CommitViolation = ProjectCheck['commitViolations'][number];
type Findings = Pick<ProjectCheck, 'violations' | 'commitViolations'>;

export interface WeakenedRule extends Weakening {
  /** The new violations that the rule would have reported before the change, and now doesn't, or not as errors. */
  readonly hiddenViolations: readonly Violation[];
  readonly hiddenCommits: readonly CommitViolation[];
}

export const countHiddenViolations = ({ hiddenViolations, hiddenCommits }: WeakenedRule): number =>
  hiddenViolations.length + hiddenCommits.length;

/** A change that looks like a run of `ctx rules update`: it touches only a source's pinned file and the rule index. */
export interface ApparentUpdate {
  readonly root: string;
  readonly source: RuleSource;
  readonly weakenings: readonly Weakening[];
}

export type UpdateVerdict = 'confirmed' | 'not confirmed' | 'unreachable';

export interface ChangeCheckOptions extends ProjectCheckOptions {
  /**
   * Asks the source whether it really made this update. A confirmed one isn't reported, because the source decided it.
   */
  readonly confirmUpdate?: ((update: ApparentUpdate) => Promise<UpdateVerdict>) | undefined;
}

export interface ProjectChangeCheck extends ProjectCheck {
  readonly weakenedRules: readonly WeakenedRule[];
}

/** Loads the rules of each baseline. Returns none if the change leaves the rules of some baseline as they are. */
async function loadPreviousRules(changes: ProjectChanges, rules: ProjectRules): Promise<CommittedRules[]> {
  const { repository, baselines, folder, previousFolder } = changes;
  if (repository === undefined) return [];
  const projects = baselines.map((commit) => ({ repository, commit, folder: previousFolder }));
  const committedResults = await Promise.all(projects.map((project) => areRulesCommitted(project, rules)));
  const areUnchanged = folder === previousFolder && committedResults.some((isCommitted) => isCommitted);
  if (areUnchanged) return [];
  return Promise.all(projects.map(loadCommittedRules));
}

/**
 * Runs the rules from before the change, and returns what they report but the current rules don't, or report only as a
 * warning.
 */
async function findHiddenViolations(
  root: string,
  [previousRules, currentRules]: readonly [CommittedRules, ProjectRules],
  reportedFindings: Findings,
  options: ProjectCheckOptions,
): Promise<Findings> {
  // Rule files aren't checked, because they may quote what other rules forbid. That includes new ones, but only in
  // folders that had rules before. Otherwise, a change could hide code by declaring its folder a rule folder.
  const folders = ['.context', ...listRuleFolders(previousRules)];
  const isRuleFile = (file: string): boolean =>
    previousRules.isRuleFile(file) ||
    (currentRules.isRuleFile(file) && folders.some((folder) => file.startsWith(`${folder}/`)));
  const previousFindings = await checkProject(root, { set: previousRules.set, isRuleFile }, options);

  const findSuccessor = createSuccessorLookup(previousRules.set, currentRules.set);
  const successors = new Map(previousRules.set.rules.map((rule) => [rule, findSuccessor(rule)]));
  const selectHiddenViolations = <T extends Violation | CommitViolation>(
    previousViolations: readonly T[],
    currentViolations: readonly T[],
    getLocationKey: (violation: T) => string,
  ): T[] => {
    const toKey = (violation: T, { id }: Rule): string =>
      `${id} ${getBaseKind(violation.check.kind)} ${getLocationKey(violation)}`;
    const reportedKeys = new Set(currentViolations.map((violation) => toKey(violation, violation.rule)));
    return previousViolations.filter((violation) => {
      const successor = successors.get(violation.rule);
      if (successor === undefined || !reportedKeys.has(toKey(violation, successor))) return true;
      return violation.rule.severity === 'error' && successor.severity === 'warning';
    });
  };

  return {
    violations: selectHiddenViolations(
      previousFindings.violations,
      reportedFindings.violations,
      ({ file, line }) => `${line} ${file}`,
    ),
    commitViolations: selectHiddenViolations(
      previousFindings.commitViolations,
      reportedFindings.commitViolations,
      ({ commit }) => commit.id,
    ),
  };
}

/** Lists each rule's hidden violations under its first weakening. */
function attachHiddenViolations(
  weakenings: readonly Weakening[],
  { violations, commitViolations }: Findings,
): WeakenedRule[] {
  const explainedIds = new Set(weakenings.map(({ id }) => id));
  // These rules are the same as before, but something else has changed, such as which files are rule files.
  const unexplainedWeakenings = [...new Set(violations.map(({ rule }) => rule))]
    .filter(({ id }) => !explainedIds.has(id))
    .map(({ id, file, line }): Weakening => {
      return { id, kind: 'narrowed', file, line, message: `Keeps ${id} from reporting what it did before` };
    });

  const violationsByRule = Map.groupBy(violations, ({ rule }) => rule.id);
  const commitViolationsByRule = Map.groupBy(commitViolations, ({ rule }) => rule.id);
  return [...Map.groupBy([...weakenings, ...unexplainedWeakenings], ({ id }) => id)].flatMap(([id, group]) =>
    group.map((weakening, index) => ({
      ...weakening,
      hiddenViolations: index === 0 ? (violationsByRule.get(id) ?? []) : [],
      hiddenCommits: index === 0 ? (commitViolationsByRule.get(id) ?? []) : [],
    })),
  );
}

/** Drops the weakenings that a confirmed update explains, and marks those whose source can't be asked. */
async function withoutConfirmedUpdates(
  { root, files }: ProjectChanges,
  [previousRules, currentRules]: readonly [CommittedRules, ProjectRules],
  weakenedRules: readonly WeakenedRule[],
  confirmUpdate: NonNullable<ChangeCheckOptions['confirmUpdate']>,
): Promise<readonly WeakenedRule[]> {
  if (!files.every(({ path }) => isUpdateFile(root, path))) return weakenedRules;
  if (weakenedRules.some((weakenedRule) => countHiddenViolations(weakenedRule) > 0)) return weakenedRules;

  const previousSettings = new Set(previousRules.config.sources.map(describeSourceSettings));
  const replacements = new Map<WeakenedRule, readonly WeakenedRule[]>();
  for (const source of currentRules.config.sources) {
    if (!previousSettings.has(describeSourceSettings(source))) continue;
    const weakenings = weakenedRules.filter(
      ({ file, kind }) => file === getFollowedFile(source.name) && kind !== 'invalid',
    );
    const verdict = weakenings.length === 0 ? undefined : await confirmUpdate({ root, source, weakenings });
    for (const weakening of weakenings) {
      const message = `${weakening.message} (unconfirmed: couldn't reach ${source.name} to check whether it made this change)`;
      if (verdict === 'unreachable') replacements.set(weakening, [{ ...weakening, message }]);
      if (verdict === 'confirmed') replacements.set(weakening, []);
    }
  }
  return weakenedRules.flatMap((weakenedRule) => replacements.get(weakenedRule) ?? weakenedRule);
}

/** Returns the `source:` and `version:` lines of a followed file. */
const readVersionHeader = (text: string): string | undefined => /^source: .*\r?\nversion: .*/m.exec(text)?.[0];
/** Formatters and Git's line ending conversion may change whitespace. */
const removeWhitespace = (text = ''): string => text.replaceAll(/\s+/g, '');

/**
 * Lists the followed files whose text has changed although they still name the same version of their source.
 * Their checksum can't show that: it covers only the rules, and isn't secret.
 */
function findFollowedFileEdits(root: string, { followedTexts }: CommittedRules): Weakening[] {
  const weakenings: Weakening[] = [];
  for (const [id, previousText] of followedTexts) {
    const file = getFollowedFile(id);
    const bytes = readWorkingTreeFile(root, file, MAX_FOLLOWED_FILE_BYTES)?.bytes;
    const currentText = (bytes && decodeTextFile(bytes)) ?? '';

    const versionHeader = removeWhitespace(readVersionHeader(previousText));
    if (versionHeader === '' || versionHeader !== removeWhitespace(readVersionHeader(currentText))) continue;
    if (removeWhitespace(previousText) === removeWhitespace(currentText)) continue;
    // Regenerating a file that has `rule-settings` blocks changes its text, but none of its rules.
    const regeneratedText = reformatFollowedFile(id, previousText, sha256Hex);
    if (removeWhitespace(regeneratedText) === removeWhitespace(currentText)) continue;

    const message = `Edits the rules from ${id} without a new version of that source`;
    weakenings.push({ id, kind: 'edited', file, line: 1, message });
  }
  return weakenings;
}

async function findWeakenedRules(
  changes: ProjectChanges,
  rules: ProjectRules,
  baselineRules: readonly CommittedRules[],
  reportedFindings: Findings,
  options: ChangeCheckOptions,
): Promise<WeakenedRule[]> {
  const { paths, confirmUpdate } = options;
  const compareWithBaseline = async (previousRules: CommittedRules): Promise<WeakenedRule[]> => {
    const weakenings = [
      ...findWeakenings(previousRules, rules, previousRules.paths),
      ...findFollowedFileEdits(changes.root, previousRules),
    ];
    const hiddenFindings = await findHiddenViolations(changes.root, [previousRules, rules], reportedFindings, options);
    return attachHiddenViolations(weakenings, hiddenFindings);
  };

  // A merge has several baselines. Report only the rules that are weaker than in all of them, because what one of the
  // branches did isn't part of the change.
  const [firstComparison = [], ...otherComparisons] = await Promise.all(baselineRules.map(compareWithBaseline));
  const weakenedRules = firstComparison.filter(({ id }) =>
    otherComparisons.every((comparison) => comparison.some((weakenedRule) => weakenedRule.id === id)),
  );

  const [previousRules] = baselineRules;
  const reportedRules =
    previousRules && confirmUpdate
      ? await withoutConfirmedUpdates(changes, [previousRules, rules], weakenedRules, confirmUpdate)
      : weakenedRules;

  const isSelected = createPathFilter(paths ?? []);
  return reportedRules.filter(
    (weakenedRule) => countHiddenViolations(weakenedRule) > 0 || isSelected(weakenedRule.file),
  );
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
  const explainError = explainPartialClone(root, changes.baselines);
  const previousRules = await loadPreviousRules(changes, rules).catch(explainError);
  const check = await checkProject(root, rules, { ...options, selection, previousRules });
  const weakenedRules = await findWeakenedRules(changes, rules, previousRules, check, { ...options, selection }).catch(
    explainError,
  );
  return { ...check, weakenedRules };
}
