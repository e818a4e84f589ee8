/** Lists the rules that a reviewer must apply to a change by hand. It runs no check, and reads no changed file. */

import type { Rule, RuleProblem } from '../../rules/formats/model';
import { findUncheckedRules } from './match-rules';
import { toProjectChanges } from './project-changes';
import {
  countSelectedFiles,
  listRuleProblems,
  listUnreachablePaths,
  loadScopedProjects,
  resolveRepositoryScope,
  type ScopeOptions,
} from './repository-scope';

/** Paths are relative to the folder that the checklist is for. */
export interface ReviewChecklist {
  readonly uncheckedRules: ReadonlyMap<Rule, readonly string[]>;
  readonly problems: readonly RuleProblem[];
  readonly selectedFileCount: number;
  readonly isWholeFiles: boolean;
}

/** @throws HubError if Git can't determine what changed */
export async function buildReviewChecklist(folder: string, options: ScopeOptions): Promise<ReviewChecklist> {
  const scope = await resolveRepositoryScope(folder, options);
  const { isWholeFiles } = scope.selection;
  const uncheckedRules = new Map<Rule, readonly string[]>();
  const problems = await listUnreachablePaths(scope);
  for await (const { root, rules, paths, rebase } of loadScopedProjects(scope, options)) {
    if (paths.length === 0) continue;
    const changes = toProjectChanges(root, scope.selection);
    for (const [rule, ruleFiles] of findUncheckedRules(changes, rules, paths))
      uncheckedRules.set({ ...rule, file: rebase(rule.file) }, ruleFiles.map(rebase));
    problems.push(...listRuleProblems(rules).map((problem) => ({ ...problem, file: rebase(problem.file) })));
  }
  return { uncheckedRules, problems, selectedFileCount: countSelectedFiles(scope), isWholeFiles };
}
