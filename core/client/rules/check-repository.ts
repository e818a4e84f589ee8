/** Checks a folder against the rules of all projects in it and around it. Git lists the changes only once. */

import { HubError } from '../../base/errors';
import { toSingleLine } from '../../model/entry/untrusted-text';
import { refersToRule } from '../../rules/formats/model';
import { getRuleNameFromPath } from '../../rules/formats/rule-file';
import { createBranchHistory } from './branch-evidence';
import type { ProjectCheck } from './check-project';
import { type ChangeCheckOptions, checkProjectChange, type WeakenedRule } from './check-rule-changes';
import { loadProjectRules, type ProjectRules } from './load-rules';
import { mergeChecks, rebaseCheck, rebaseWeakenedRule } from './merge-checks';
import {
  countSelectedFiles,
  listRuleProblems,
  listUnreachablePaths,
  loadScopedProjects,
  resolveRepositoryScope,
  type ScopeOptions,
} from './repository-scope';
import { listNestedProjects } from './rule-projects';

export type RepositoryCheckOptions = ScopeOptions & Omit<ChangeCheckOptions, 'selection' | 'history' | 'matchedFiles'>;

/** The findings of all projects, including problems in their rule files. Paths are relative to the checked folder. */
export interface RepositoryCheck extends ProjectCheck {
  readonly hasRules: boolean;
  readonly weakenedRules: readonly WeakenedRule[];
}

const MAX_REASON_LENGTH = 500;

/**
 * Throws if a name matches no valid rule. A misspelled name would select no rule, and the check would pass.
 * @throws HubError `usage`
 */
function assertRulesExist(names: readonly string[], projects: readonly ProjectRules[]): void {
  const rules = projects.flatMap(({ set }) => set.rules);
  const unknownName = names.find((name) => !rules.some((rule) => refersToRule(name, rule)));
  if (unknownName === undefined) return;

  const errors = projects.flatMap(({ problems }) => problems.filter(({ severity }) => severity === 'error'));
  const namedRuleErrors = errors.filter(({ file }) => `-${getRuleNameFromPath(file)}`.endsWith(`-${unknownName}`));
  if (namedRuleErrors.length > 0) {
    const reasons = namedRuleErrors.map(({ file, line, message }) =>
      toSingleLine(`${file}:${line}: ${message}`, MAX_REASON_LENGTH),
    );
    throw new HubError('usage', `The rule "${toSingleLine(unknownName)}" is invalid.`, { advice: reasons.join(' ') });
  }

  const hasInvalidRules = errors.length > 0;
  const message = `There is no ${hasInvalidRules ? 'valid ' : ''}rule named "${toSingleLine(unknownName)}".`;
  const advice = `Run "ctx rules" to list the rules${hasInvalidRules ? ' and their errors' : ''}.`;
  throw new HubError('usage', message, { advice });
}

/**
 * Checks the files in `folder`, or `options.paths`, which are relative to it and may lead to other projects.
 * @param folder a project, or the root of a repository
 * @throws HubError if Git can't determine what changed
 */
export async function checkRepository(folder: string, options: RepositoryCheckOptions): Promise<RepositoryCheck> {
  const { ruleNames } = options;
  const scope = await resolveRepositoryScope(folder, options);
  const { root, selection } = scope;
  const history = createBranchHistory(scope.listedFolder, selection, options);
  if (ruleNames !== undefined) {
    const allProjectRoots = new Set([...scope.projectRoots, ...(await listNestedProjects(root))]);
    assertRulesExist(
      ruleNames,
      [...allProjectRoots].map((projectRoot) => loadProjectRules(projectRoot)),
    );
  }
  // An ignore for a rule that didn't run would look unused.
  const isRelevant = (reference: string): boolean =>
    ruleNames?.some((name) => name.split('/').at(-1) === reference.split('/').at(-1)) ?? true;

  const checks: ProjectCheck[] = [];
  const weakenedRules: WeakenedRule[] = [];
  let hasRules = false;
  for await (const { root: projectRoot, rules, paths, rebase } of loadScopedProjects(scope, options)) {
    hasRules ||= rules.set.rules.length > 0;
    if (paths.length === 0) continue;
    const check = await checkProjectChange(projectRoot, rules, { ...options, paths, selection, history });
    const problems = [...listRuleProblems(rules, ruleNames), ...check.problems];
    checks.push(projectRoot === root ? { ...check, problems } : rebaseCheck({ ...check, problems }, rebase));
    weakenedRules.push(...check.weakenedRules.map((weakenedRule) => rebaseWeakenedRule(weakenedRule, rebase)));
  }

  const mergedCheck = mergeChecks(checks);
  return {
    ...mergedCheck,
    ignores: mergedCheck.ignores.filter(({ reference }) => isRelevant(reference)),
    commitIgnores: mergedCheck.commitIgnores.filter(({ reference }) => isRelevant(reference)),
    // An edit to a followed file can affect any of its rules.
    weakenedRules: weakenedRules.filter(({ id, kind }) => kind === 'edited' || isRelevant(id)),
    isWholeFiles: selection.isWholeFiles,
    selectedFileCount: countSelectedFiles(scope),
    problems: [...(await listUnreachablePaths(scope)), ...mergedCheck.problems],
    hasRules: hasRules || (await listNestedProjects(root)).length > 0,
  };
}
