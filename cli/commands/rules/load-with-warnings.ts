/** Loads a project's rules for listing or checking them. */

import { projectPaths } from '../../../core/client/project/project-directory';
import { loadProjectRules, type ProjectRules } from '../../../core/client/rules/load-rules';
import type { Env } from '../../../core/machine/files/platform';

/**
 * Loads the rules and adds warnings about retracted rules. The cache is opened only if the project follows another
 * project on the hub.
 */
export async function loadRulesWithWarnings(root: string, env: Env): Promise<ProjectRules> {
  const rules = loadProjectRules(root);
  if (rules.config.sources.every(({ project }) => project === undefined)) return rules;
  const { readRetractedRules } = await import('../../../core/client/follow/withheld-rules');
  return { ...rules, problems: [...rules.problems, ...(await readRetractedRules(projectPaths(root), env))] };
}
