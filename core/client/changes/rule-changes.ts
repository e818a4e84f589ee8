/** Compares a project's rule files with the versions that its followers receive. */
import { HubError } from '../../base/errors';
import type { PublishedEntry } from '../../entry/entry';
import { getRuleKey, getRuleEntryId, toRuleEntryId } from '../../entry/rule-id';
import { toSingleLine } from '../../entry/untrusted-text';
import { sha256Hex } from '../../machine/files/sha256';
import type { Rule } from '../../rules/formats/model';
import { formatDeletedRuleEntry, parseRuleEntry } from '../../rules/formats/rule-entry';
import { parseRuleFile } from '../../rules/formats/rule-file';
import { isRenameOf } from '../../rules/following/source-update';
import { listStashCommits } from '../history/entry-history';
import { type EntryVersion, formatOverwriteAdvice } from '../outbox/entry-versions';
import type { HubFolder } from '../state/hub-folder';
import type { LocalChanges, NamedEntry } from './local-changes';
import { type CommittedRule, readRuleHistory } from './rule-history';
import { createRuleVersion, readRuleVersions, requireRuleVersion, type RuleVersions } from './rule-versions';
import { containsNewestVersion } from './version-base';

const dropRepeatedVersions = (chain: readonly EntryVersion[]): EntryVersion[] =>
  chain.filter(({ sha256 }, index) => sha256 !== chain[index - 1]?.sha256);

interface RuleDifference {
  readonly ruleId: string;
  readonly chain: readonly EntryVersion[];
  readonly newestVersion: EntryVersion;
  /** The local rule, or undefined if its file was deleted. */
  readonly rule: Rule | undefined;
  readonly content: string;
  /** Whether the local text matches a previously shared version. */
  readonly isOlderVersion: boolean;
}

function listDifferences({ localRules, chains, errors }: RuleVersions): RuleDifference[] {
  return [...chains].flatMap(([ruleId, chain]) => {
    const { rule, content = formatDeletedRuleEntry(ruleId) } = localRules.get(ruleId) ?? {};
    const [newestVersion, sha256] = [chain.at(-1), sha256Hex(content)];
    if (newestVersion === undefined || newestVersion.sha256 === sha256) return [];
    if (rule === undefined && (errors.length > 0 || chain.every(({ redacted }) => redacted === true))) return [];
    return [
      {
        ruleId,
        chain,
        newestVersion,
        rule,
        content,
        isOlderVersion: chain.some((version) => version.sha256 === sha256),
      },
    ];
  });
}

/**
 * Whether the local rule is based on the newest shared version.
 * @param branchCommits the rule's commits on this branch, or undefined if Git is unavailable
 * @param otherCommits the rule's commits on other branches
 */
function isBasedOnNewest(
  { chain, newestVersion, rule, isOlderVersion }: RuleDifference,
  branchCommits: readonly CommittedRule[] | undefined,
  otherCommits: readonly CommittedRule[],
): boolean {
  const isEdit = rule !== undefined && !isOlderVersion;
  if (branchCommits === undefined) return newestVersion.entry !== undefined || isEdit;
  if (containsNewestVersion(branchCommits, dropRepeatedVersions(chain))) return true;
  // If the newest version was shared from this folder, the local text is an edit of that version, unless the user has
  // since switched branches or stashed the file.
  const isOnOtherBranch = ({ sha256 }: CommittedRule): boolean =>
    isEdit ? sha256 === newestVersion.sha256 : !branchCommits.some((commit) => commit.sha256 === sha256);
  return newestVersion.entry !== undefined && !otherCommits.some(isOnOtherBranch);
}

function parseSharedRule({ entry }: EntryVersion): Rule | undefined {
  const ruleEntry = entry && parseRuleEntry(entry.content);
  return ruleEntry && parseRuleFile(ruleEntry.text, { file: '', name: ruleEntry.name }).rule;
}

export async function findRuleChanges(versions: RuleVersions): Promise<LocalChanges> {
  const { root, folders, localRules, chains, errors } = versions;
  const differences = listDifferences(versions);
  const query = { root, folders, ruleIds: new Set(differences.map(({ ruleId }) => ruleId)) };
  const branchHistory = differences.length === 0 ? undefined : await readRuleHistory(query, ['HEAD']);
  const needsOtherBranches =
    branchHistory !== undefined && differences.some(({ newestVersion }) => newestVersion.entry !== undefined);
  const otherHistory = needsOtherBranches
    ? await readRuleHistory(query, ['--all', ...(await listStashCommits(root)), '^HEAD'])
    : undefined;

  const changedRules: LocalChanges['changed'][number][] = [];
  const [contestedRules, behindRules, retractedRules]: [NamedEntry[], NamedEntry[], NamedEntry[]] = [[], [], []];
  const unsharedRules = new Map([...localRules].filter(([ruleId]) => !chains.has(ruleId)));
  const toNamedEntry = (id: string, title: string): NamedEntry => ({ type: 'convention', id, title });
  for (const difference of differences) {
    const { ruleId, chain, newestVersion, rule, content, isOlderVersion } = difference;
    const commits = branchHistory && (branchHistory.get(ruleId) ?? []);
    const isOnNewestVersion = isBasedOnNewest(difference, commits, otherHistory?.get(ruleId) ?? []);
    const nextVersion = createRuleVersion(ruleId, content, chain);
    if (rule !== undefined) {
      const namedRule = toNamedEntry(ruleId, rule.title);
      // After a retraction, the rule is shared again only if the user explicitly asks for it.
      if (nextVersion === undefined || newestVersion.redacted === true) retractedRules.push(namedRule);
      else if (isOnNewestVersion) changedRules.push({ ...namedRule, state: undefined, nextVersion });
      else (isOlderVersion ? behindRules : contestedRules).push(namedRule);
    } else if (isOnNewestVersion && nextVersion !== undefined) {
      const deletedRule = parseSharedRule(newestVersion) ?? commits?.find((commit) => commit.rule !== undefined)?.rule;
      changedRules.push({ ...toNamedEntry(ruleId, deletedRule?.title ?? ruleId), state: undefined, nextVersion });
      // If the rule was renamed, also share it under its new name. Otherwise, followers would see only the deletion.
      const [id, renamedRule] =
        [...unsharedRules].find(([, candidate]) => deletedRule && isRenameOf(deletedRule, candidate.rule)) ?? [];
      if (id === undefined || renamedRule === undefined) continue;
      unsharedRules.delete(id);
      changedRules.push({
        ...toNamedEntry(id, renamedRule.rule.title),
        state: undefined,
        nextVersion: requireRuleVersion(id, renamedRule.content, []),
      });
    }
  }
  const neverSharedRules = [...unsharedRules].map(([id, { rule, content }]) => ({
    ...toNamedEntry(id, rule.title),
    versionOnMerge: createRuleVersion(id, content, []),
  }));
  return {
    changed: changedRules,
    contested: contestedRules,
    removed: [],
    behind: behindRules,
    unshared: neverSharedRules,
    retracted: retractedRules,
    conflicts: errors,
  };
}

/**
 * Prepares one rule, or its deletion, for the hub.
 * @param reference an entry ID, or `rule:` and the rule's name
 * @param shouldReplace overwrite a newer version from another branch or machine
 */
export async function resolveRuleEntry(
  folder: HubFolder,
  reference: string,
  shouldReplace: boolean,
): Promise<PublishedEntry> {
  const ruleId = getRuleEntryId(reference) ?? toRuleEntryId(getRuleKey(reference), sha256Hex);
  const versions = await readRuleVersions(folder);
  const { localRules, chains, errors } = versions;
  const chain = chains.get(ruleId) ?? [];
  if (!localRules.has(ruleId) && (chain.length === 0 || errors.length > 0)) {
    const advice = errors[0] ?? 'Run "ctx rules" to list the rules.';
    throw new HubError('bad_data', `This project has no valid rule with the ID ${toSingleLine(reference)}.`, {
      advice,
    });
  }
  const entry = requireRuleVersion(ruleId, localRules.get(ruleId)?.content ?? formatDeletedRuleEntry(ruleId), chain);
  const newestVersion = chain.at(-1);
  if (shouldReplace || newestVersion === undefined || newestVersion.id === entry.id) return entry;
  const advice = formatOverwriteAdvice(ruleId);
  if (newestVersion.sha256 === '')
    throw new HubError('id_conflict', `${ruleId} was retracted on another machine.`, { advice });
  const { changed: changedRules, retracted: retractedRules } = await findRuleChanges(versions);
  if ([...changedRules, ...retractedRules].some(({ id }) => id === ruleId)) return entry;
  const problem = `A newer version of ${ruleId} was shared from another branch or machine, and yours isn't based on it.`;
  throw new HubError('id_conflict', problem, { advice });
}
