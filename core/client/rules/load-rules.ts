/** Loads the rules that are in effect in a project. This reads only the working tree, so it works offline. */

import { formatLocalDay } from '../../model/context-files/entry-input';
import type { RulesConfig } from '../../rules/formats/config';
import { getFollowedFile } from '../../rules/formats/followed-file';
import { type Rule, type RuleProblem, RULES_CONFIG_FILE } from '../../rules/formats/model';
import { getRuleNameFromPath } from '../../rules/formats/rule-file';
import type { SkippedRuleFile } from '../../rules/formats/rule-folder';
import { createRuleSet, type RuleSet } from '../../rules/rule-set';
import { findIndexProblems, loadFollowedRules } from './followed-rules';
import { loadLocalRules } from './rule-files';

export interface ProjectRules {
  readonly config: RulesConfig;
  readonly set: RuleSet;
  readonly localRules: readonly Rule[];
  /** All problems found in `rules.yml`, rule files and generated files. */
  readonly problems: readonly RuleProblem[];
  readonly skippedFiles: readonly SkippedRuleFile[];
  /**
   * Whether the file at a project-relative path defines rules. Rule files often quote the very text that they forbid.
   */
  readonly isRuleFile: (path: string) => boolean;
}

/**
 * Loads the rules. Errors in the project's files are returned as problems instead of being thrown, and the valid rules
 * still apply.
 */
export function loadProjectRules(root: string, localFolders = loadLocalRules(root)): ProjectRules {
  const { config, files } = localFolders;
  const problems = [...localFolders.problems];
  const followedRules = loadFollowedRules(root, config, problems);
  const today = formatLocalDay(new Date());
  const ruleSet = createRuleSet([...localFolders.rules, ...followedRules], config.exceptions, today);
  problems.push(...ruleSet.problems);

  // Check the rule index only if all of the rules could be read.
  if (problems.every(({ severity }) => severity !== 'error'))
    problems.push(...findIndexProblems(root, config, ruleSet));

  const ruleFiles = new Set([
    RULES_CONFIG_FILE,
    ...files.map(({ file }) => file).filter((file) => getRuleNameFromPath(file) !== undefined),
    ...config.sources.map(({ name }) => getFollowedFile(name)),
  ]);
  return {
    config,
    set: ruleSet,
    localRules: localFolders.rules,
    problems,
    skippedFiles: localFolders.skippedFiles,
    isRuleFile: (file) => ruleFiles.has(file),
  };
}
