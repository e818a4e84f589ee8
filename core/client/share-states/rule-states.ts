/**
 * Determines the share state of a project's rules, by comparing its rule files with their versions on the hub. It is
 * the counterpart of `entry-states.ts`. A "follower" is a project that applies these rules to its own code.
 */

import { sha256Hex } from '../../machine/files/sha256';
import { listStashCommits } from '../../machine/git/revisions';
import { getTitle } from '../../model/entry/entry';
import { toRuleEntryId } from '../../model/entry/rule-id';
import { isRenameOf } from '../../rules/following/source-update';
import type { Rule } from '../../rules/formats/model';
import { formatDeletedRuleEntry, parseRuleEntry } from '../../rules/formats/rule-entry';
import { parseRuleFile } from '../../rules/formats/rule-file';
import { getRuleForms } from '../../stored-forms/shares/commented-rule';
import { getTextAsShared } from '../../stored-forms/shares/legacy-text';
import type { EntryVersion } from '../outbox/entry-versions';
import { findUnseen } from '../outbox/unseen-versions';
import { loadLocalRules } from '../rules/rule-files';
import type { HubFolder } from '../state/hub-folder';
import { containsNewestVersion } from './committed-version';
import { removeRuleFormatting } from './plain-text';
import type { ProjectItem, ItemFacts } from './project-item';
import { type CommittedRule, readRuleHistory } from './rule-history';
import { isWithheldRule, locateRule, readRuleVersions, type RuleVersions } from './rule-versions';
import { SharedTexts } from './shared-texts';
import { isUnchanged, type ItemComparer, StateResolver } from './state-resolver';
import { containsReformatted, isFromOwnFile, listThroughUndoneVersion } from './version-base';

/** Returns a commit with its rule in the form in which it was shared. */
function toSharedForm(commit: CommittedRule, chain: readonly EntryVersion[]): CommittedRule {
  if (commit.rule === undefined) return commit;
  const content = getTextAsShared(getRuleForms(commit.rule), chain);
  return { ...commit, content, sha256: sha256Hex(content) };
}

/** Lists a rule's committed versions in some revisions. Returns undefined if there is no Git history. */
type CommitLister = (id: string, refs: readonly string[]) => Promise<readonly CommittedRule[] | undefined>;

/**
 * Whether a rule's file, or its deletion, is based on the newest shared version. `version-base.ts` decides the same for
 * entries.
 * @param isOlderVersion whether the file has the text of an earlier version
 */
async function isRuleBasedOnNewest(
  { id, content, versions }: ItemFacts,
  isOlderVersion: boolean,
  { folder, root, listCommits }: { folder: HubFolder; root: string; listCommits: CommitLister },
): Promise<boolean> {
  const isEdit = content !== undefined && !isOlderVersion;
  const newest = versions.at(-1);
  const branchCommits = await listCommits(id, ['HEAD']);

  // Without Git history, trust a version that this folder sent, and any text that isn't an older version.
  if (branchCommits === undefined) return newest?.entry !== undefined || isEdit;

  // Has this branch had the newest version, exactly or reformatted?
  const hasHadLastOf = (chain: readonly EntryVersion[]): boolean => containsNewestVersion(branchCommits, chain);
  if (hasHadLastOf(versions)) return true;
  const sharedTexts = await SharedTexts.load(folder, versions);
  const newestText = newest && sharedTexts.getContent(newest);
  if (containsReformatted(branchCommits, versions, newestText, removeRuleFormatting)) return true;

  // If not, only a version that this folder shared from its own file can be the base.
  if (newest?.entry === undefined || !isFromOwnFile(newest)) return false;

  // A rule can be retired from a folder that never had a teammate's edit of it.
  const earlierVersions = versions.slice(0, -1);
  const isOwnDeletion = newest.entry.content === formatDeletedRuleEntry(id);
  const mayLackEdit = isOwnDeletion && earlierVersions.at(-1)?.entry === undefined;
  if (mayLackEdit && !hasHadLastOf(earlierVersions)) return false;

  if (isOlderVersion) {
    // Going back to an older text must not undo a teammate's version that this branch never had.
    const hasLocalText = (version: EntryVersion): boolean =>
      removeRuleFormatting(sharedTexts.getContent(version) ?? '') === removeRuleFormatting(content ?? '');
    const undoneChain = listThroughUndoneVersion(versions, hasLocalText);
    if (undoneChain && !hasHadLastOf(undoneChain)) return false;
  }

  // The newest version was shared from this folder, so the local text is an edit of that version, unless the user
  // has since switched branches or stashed the file.
  const isOnOtherBranch = ({ sha256 }: CommittedRule): boolean =>
    isEdit ? sha256 === newest.sha256 : !branchCommits.some((commit) => commit.sha256 === sha256);
  const stashes = await listStashCommits(root, folder.askGit);
  const otherCommits = await listCommits(id, ['--all', ...stashes, '^HEAD']);
  return otherCommits?.some(isOnOtherBranch) !== true;
}

/**
 * Provides the Git and file lookups that `StateResolver` needs for rules.
 * @param ruleIds the rules whose history may be needed
 */
function createComparer(folder: HubFolder, rules: RuleVersions, ruleIds: ReadonlySet<string>): ItemComparer {
  const { root, folders, localRules, chains, salts } = rules;
  const histories = new Map<string, ReturnType<typeof readRuleHistory>>();
  const listCommits: CommitLister = async (id, refs) => {
    const pendingHistory = histories.get(refs.join()) ?? readRuleHistory({ root, folders, ruleIds }, refs);
    histories.set(refs.join(), pendingHistory);
    const history = await pendingHistory;
    return history && (history.get(id) ?? []).map((commit) => toSharedForm(commit, chains.get(id) ?? []));
  };
  const listTexts = async ({ id }: Pick<ItemFacts, 'id'>, refs: readonly string[]): Promise<string[] | undefined> =>
    (await listCommits(id, refs.length === 0 ? ['HEAD'] : refs))?.map(({ content }) => content);

  return {
    listTexts,
    listCommits: async ({ id }, refs) => (await listCommits(id, refs)) ?? [],
    unseen: findUnseen(chains.values(), salts),
    removeFormatting: removeRuleFormatting,
    wasCommitted: async ({ id }) => (await listCommits(id, ['HEAD']))?.length !== 0,
    isWithheld: (item) => isWithheldRule(item, salts),
    isBasedOnNewest: (item, isOlderVersion) => isRuleBasedOnNewest(item, isOlderVersion, { folder, root, listCommits }),
    isDeletedIn: async ({ id }, refs) => (await listCommits(id, refs))?.some(({ rule }) => rule === undefined) === true,
    async readTipText(item, ref) {
      const [text] = (await listTexts(item, [ref])) ?? [];
      return text === undefined ? undefined : { text };
    },
    readFileText({ id }, otherRoot) {
      const rule = loadLocalRules(otherRoot).rules.find(({ name }) => toRuleEntryId(name, sha256Hex) === id);
      return Promise.resolve(rule && getTextAsShared(getRuleForms(rule), chains.get(id) ?? []));
    },
    async isContributor(client) {
      const versions = [...localRules.keys()].flatMap((id) => chains.get(id) ?? []);
      const texts = await SharedTexts.load(folder, versions);
      return client === texts.ownClient || versions.some((version) => texts.get(version)?.client === client);
    },
  };
}

/** Adds the rule's file and text. An unchanged rule is skipped, because that takes another read of the file. */
function addLocation(item: ProjectItem, { root, localRules }: RuleVersions): ProjectItem {
  const file = item.state === 'shared' ? undefined : localRules.get(item.id)?.rule.file;
  return file === undefined ? item : { ...item, location: locateRule(root, file) };
}

function listRuleItems({ localRules, chains, errors }: RuleVersions): ItemFacts[] {
  const items: ItemFacts[] = [];
  for (const id of new Set([...chains.keys(), ...localRules.keys()])) {
    const { rule, content, legacyContents, privateFile } = localRules.get(id) ?? {};
    const versions = chains.get(id) ?? [];
    const newest = versions.at(-1);
    const isGoneFromHub = newest?.redacted === true || newest?.sha256 === sha256Hex(formatDeletedRuleEntry(id));
    if (rule === undefined && (errors.length > 0 || isGoneFromHub)) continue;
    items.push({ id, type: 'convention', title: rule?.title ?? id, content, legacyContents, versions, privateFile });
  }
  return items;
}

/** Like {@link readRuleStates}, for a caller that has already compiled the project's rules. */
export const readStatesOfRules = async (folder: HubFolder, rules: ReturnType<typeof loadLocalRules>) =>
  (await readRuleStates(folder, await readRuleVersions(folder, rules))).items;

function parseSharedRule(content: string): Rule | undefined {
  const ruleEntry = parseRuleEntry(content);
  return ruleEntry && parseRuleFile(ruleEntry.text, { file: '', name: ruleEntry.name, isLenient: true }).rule;
}

/** Finds the rule that was never shared and is a deleted rule under a new name. */
function findRenamedItem(deletedRule: Rule, items: Iterable<ProjectItem>, { localRules }: RuleVersions) {
  for (const item of items) {
    const rule = localRules.get(item.id)?.rule;
    if (item.state === 'local' && rule !== undefined && isRenameOf(deletedRule, rule)) return item;
  }
  return undefined;
}

/**
 * Returns the state of each rule. Unlike the deletion of an entry, that of a rule is shared as an edit, because
 * followers must stop applying the rule.
 */
export async function readRuleStates(
  folder: HubFolder,
  loadedRules?: RuleVersions,
): Promise<{ readonly items: readonly ProjectItem[]; readonly conflicts: readonly string[] }> {
  const rules = loadedRules ?? (await readRuleVersions(folder));
  const items = listRuleItems(rules);
  const differingItems = items.filter((item) => !isUnchanged(item));
  const comparer = createComparer(folder, rules, new Set(differingItems.map(({ id }) => id)));
  const resolver = await StateResolver.open(folder, differingItems, comparer, 'rule-states.jsonl');
  const states = new Map<string, ProjectItem>();
  for (const item of items) states.set(item.id, await resolver.resolve(item));
  await resolver.close();

  // Adjust the states of the rules that no file has.
  for (const item of [...states.values()].filter(({ content }) => content === undefined)) {
    const { id, state, versions, hasUnsharedEdit } = item;
    const [sharedText] = versions.slice(-1).map((version) => resolver.texts.getContent(version));
    const isDeletion = hasUnsharedEdit && !isWithheldRule(item, rules.salts);

    // A rule in no file has the state `shared` if it isn't this branch's to delete. If the branch once had it, though,
    // it was deleted here, and sharing that would discard a teammate's newer version.
    const mayBeDeletedHere = state === 'shared' && !resolver.isMirrored;
    const committedTexts = mayBeDeletedHere ? await comparer.listTexts(item, []) : undefined;
    const wasDeletedHere = committedTexts !== undefined && committedTexts.length > 0;
    const title = getTitle(sharedText ?? id);
    if (state === 'shared' && !wasDeletedHere) states.delete(id);
    else states.set(id, { ...item, state: wasDeletedHere ? 'deleted' : state, title, hasUnsharedEdit: isDeletion });

    // If the rule was renamed, also share it under its new name. Otherwise, followers would see only the deletion.
    const deletedRule = isDeletion ? parseSharedRule(sharedText ?? '') : undefined;
    if (deletedRule === undefined) continue;
    const renamedItem = findRenamedItem(deletedRule, states.values(), rules);
    if (renamedItem !== undefined)
      states.set(renamedItem.id, { ...renamedItem, state: 'edited', hasUnsharedEdit: true });
  }
  return { items: [...states.values()].map((item) => addLocation(item, rules)), conflicts: rules.errors };
}
