/** Reads and validates a project's own rule files. The rule engine is slow to load, so import this on demand. */

import path from 'node:path';
import { HubError } from '../../base/errors';
import { sha256Hex } from '../../machine/files/sha256';
import { toRuleEntryId } from '../../model/entry/rule-id';
import { getRuleNameFromPath } from '../../rules/formats/rule-file';
import { parseRuleFolders } from '../../rules/formats/rule-folder';
import { findWrongExamples } from '../../rules/rule-examples';
import { loadLocalRules } from '../rules/rule-files';

/** @returns each rule's path within the project, by the rule's ID */
export function listRuleFiles(root: string): ReadonlyMap<string, string> {
  const { rules, files } = loadLocalRules(root);
  const filesById = new Map<string, string>();
  const setFile = (name: string, file: string): void => {
    if (name !== '') filesById.set(toRuleEntryId(name, sha256Hex), file);
  };

  // Start with all rule files, including those that yield no rule.
  for (const { file, pathInFolder } of files) setFile(getRuleNameFromPath(pathInFolder) ?? '', file);
  // If two files have the same name, the one whose rule is in effect wins.
  for (const { name, file } of rules) setFile(name, file);
  return filesById;
}

/**
 * @returns the rule's warnings
 * @throws HubError `invalid`
 */
export function checkRuleText(file: string, text: string): string[] {
  const { rules, problems } = parseRuleFolders([
    { file, pathInFolder: path.basename(file), read: () => Buffer.from(text) },
  ]);
  const allProblems = [...problems, ...rules.flatMap(findWrongExamples)];
  const listMessages = (severity: string): string[] =>
    allProblems
      .filter((problem) => problem.severity === severity)
      .map(({ line, message }) => `Line ${line}: ${message}`);
  const errors = listMessages('error');
  if (errors.length > 0 || rules.length === 0)
    throw new HubError('invalid', errors.join('\n') || 'The rule has no text.');
  return listMessages('warning');
}
