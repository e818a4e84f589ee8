/** Reads open rule files and `rules.yml` as they are in the editor, including unsaved changes. */

import path from 'node:path';
import type { TextDocument } from 'vscode-languageserver-textdocument';
import { normalizeNewlines } from '../../../core/base/decode';
import { readRuleBytes } from '../../../core/client/rules/rule-files';
import { toRelativePath } from '../../../core/machine/files/relative-path';
import { parseRulesConfig } from '../../../core/rules/formats/config';
import { type Rule, type RuleProblem, RULES_CONFIG_FILE } from '../../../core/rules/formats/model';
import { getRuleNameFromPath } from '../../../core/rules/formats/rule-file';
import { parseRuleFolders } from '../../../core/rules/formats/rule-folder';
import { findWrongExamples } from '../../../core/rules/rule-examples';
import { createRuleSet } from '../../../core/rules/rule-set';
import { isSkippedRuleFolderEntry, listRuleFolderPaths, type WatchedProject } from './watched-projects';

export interface RuleDocument {
  readonly project: WatchedProject;
  /** The path in the project. */
  readonly file: string;
  readonly pathInFolder: string;
}

/**
 * @param absolutePath a path, which doesn't need to exist
 * @returns undefined if the file isn't in a rule folder
 */
export function locateRuleFile(project: WatchedProject, absolutePath: string): RuleDocument | undefined {
  const pathInFolder = listRuleFolderPaths(project.rules.config)
    .map((folder) => toRelativePath(path.join(project.root, folder), absolutePath))
    .find((relative) => !relative.split('/').some(isSkippedRuleFolderEntry));
  if (pathInFolder === undefined || getRuleNameFromPath(pathInFolder) === undefined) return undefined;
  return { project, file: toRelativePath(project.root, absolutePath), pathInFolder };
}

export function parseRuleDocument(
  document: TextDocument,
  { project, file, pathInFolder }: RuleDocument,
): { readonly rule: Rule | undefined; readonly problems: readonly RuleProblem[] } {
  const name = getRuleNameFromPath(pathInFolder);
  // If another file has taken the name, parse that file too, so that the conflict is reported.
  const sameNameFiles = project.rules.localRules
    .filter((rule) => rule.name === name && rule.file !== file)
    .map((rule) => ({ file: rule.file, pathInFolder, read: () => readRuleBytes(project.root, rule.file) }));
  const parsed = parseRuleFolders([
    ...sameNameFiles,
    { file, pathInFolder, read: () => Buffer.from(document.getText()) },
  ]);

  const rule = parsed.rules.find((candidate) => candidate.file === file);
  const problems = parsed.problems.filter((problem) => problem.file === file);
  if (rule === undefined) return { rule, problems };
  return { rule, problems: [...problems, ...findWrongExamples(rule)] };
}

export const matchesSavedConfig = (document: TextDocument, { configText = '' }: WatchedProject): boolean =>
  normalizeNewlines(document.getText()).trimEnd() === normalizeNewlines(configText).trimEnd();

/** Returns the problems that `ctx check` reports for a rule file, `rules.yml` or a generated file. */
export function findRuleProblems(
  document: TextDocument,
  project: WatchedProject,
  absolutePath: string,
): readonly RuleProblem[] {
  const ruleFile = locateRuleFile(project, absolutePath);
  if (ruleFile !== undefined) return parseRuleDocument(document, ruleFile).problems;
  const file = toRelativePath(project.root, absolutePath);
  const { set, problems } = project.rules;
  if (file !== RULES_CONFIG_FILE || matchesSavedConfig(document, project)) {
    return problems.filter((problem) => problem.file === file);
  }
  const parsed = parseRulesConfig(document.getText());
  const rules = [...set.rules, ...set.shadowed.map(({ rule }) => rule)];
  const editedRuleSet = createRuleSet(rules, parsed.config.exceptions, project.today);
  return [...parsed.problems, ...editedRuleSet.problems].filter((problem) => problem.file === file);
}
