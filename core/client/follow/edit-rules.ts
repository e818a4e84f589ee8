/** Adds and removes the exceptions and sources in `rules.yml`. Call these functions inside `withRulesLock`. */

import { HubError } from '../../base/errors';
import { toSingleLine } from '../../model/entry/untrusted-text';
import { requireSource } from '../../rules/formats/config';
import { getFollowedFile } from '../../rules/formats/followed-file';
import { refersToRule, type Rule } from '../../rules/formats/model';
import { loadProjectRules } from '../rules/load-rules';
import { prepareConfigEdit, removeFollowedFiles, requireValidConfig } from './update-sources';

export interface NewException {
  readonly reason: string;
  /** Empty for the whole project. */
  readonly paths: readonly string[];
  readonly until?: string | undefined;
}

/** @throws HubError `usage` if the name matches rules from several sources */
function findRule(root: string, reference: string): Rule | undefined {
  const matches = loadProjectRules(root).set.rules.filter((rule) => refersToRule(reference, rule));
  if (matches.length <= 1) return matches[0];
  throw new HubError('usage', `Several rules have this name. Use one of: ${matches.map(({ id }) => id).join(', ')}.`);
}

function findIndexes<T>(items: readonly T[], isMatch: (item: T) => boolean): number[] {
  const indexes: number[] = [];
  for (const [index, item] of items.entries()) {
    if (isMatch(item)) indexes.push(index);
  }
  return indexes;
}

const createUnknownRuleError = (reference: string): HubError =>
  new HubError('bad_data', `No rule "${toSingleLine(reference)}" applies here. Run "ctx rules" to list the rules.`);

/**
 * Replaces an exception for the same paths, so that its reason and end date can be changed.
 * @returns the rule's ID
 */
export async function addRuleException(
  root: string,
  reference: string,
  { reason, paths, until }: NewException,
): Promise<string> {
  const { exceptions } = requireValidConfig(root);
  const matchedRule = findRule(root, reference.toLowerCase());
  if (matchedRule === undefined) throw createUnknownRuleError(reference);

  const removedIndexes = findIndexes(
    exceptions,
    (exception) => exception.rule === matchedRule.id && exception.paths.join('\n') === paths.join('\n'),
  );
  const newException = { rule: matchedRule.id, reason: reason.trim().replaceAll(/\s+/g, ' '), paths, until };
  await prepareConfigEdit(root, { list: 'exceptions', remove: removedIndexes, add: newException })();
  return matchedRule.id;
}

/** @returns the rule's ID, and the number of exceptions that it had */
export async function removeRuleExceptions(
  root: string,
  argument: string,
): Promise<{ readonly rule: string; readonly removed: number }> {
  const reference = argument.toLowerCase();
  const { exceptions } = requireValidConfig(root);
  const matchedRule = findRule(root, reference);

  // The exception may refer to a rule that no longer exists.
  const isTargetRule = (ruleId: string): boolean =>
    matchedRule === undefined
      ? ruleId === reference || ruleId.endsWith(`/${reference}`)
      : refersToRule(ruleId, matchedRule);
  const removedIndexes = findIndexes(exceptions, ({ rule }) => isTargetRule(rule));
  if (matchedRule === undefined && removedIndexes.length === 0) throw createUnknownRuleError(argument);

  if (removedIndexes.length > 0) await prepareConfigEdit(root, { list: 'exceptions', remove: removedIndexes })();
  return { rule: matchedRule?.id ?? reference, removed: removedIndexes.length };
}

/**
 * Removes the exceptions of one of the project's own rules, after its file was deleted.
 * @returns whether it had any
 */
export async function removeDeletedRuleExceptions(root: string, name: string): Promise<boolean> {
  const { set, config } = loadProjectRules(root);
  // An exception that has only the name also applies to a followed rule with that name.
  if (set.rules.some((rule) => rule.name === name)) return false;
  if (!config.exceptions.some(({ rule }) => rule === name)) return false;

  await removeRuleExceptions(root, name);
  return true;
}

/** Removes a source, its pinned file and the exceptions to its rules. */
export async function removeSource(root: string, sourceName: string): Promise<void> {
  const config = requireValidConfig(root);
  const sourceIndex = config.sources.indexOf(requireSource(config, sourceName));
  await prepareConfigEdit(root, { list: 'sources', remove: [sourceIndex] })();

  const unusedIndexes = findIndexes(config.exceptions, ({ rule }) => rule.startsWith(`${sourceName}/`));
  if (unusedIndexes.length > 0) await prepareConfigEdit(root, { list: 'exceptions', remove: unusedIndexes })();
  await removeFollowedFiles(root, [getFollowedFile(sourceName)]);
}
