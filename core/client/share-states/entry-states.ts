/**
 * Determines the share state of a project's entries: how each one relates to its newest version on the hub, such as
 * `edited`, `behind` or `deleted`. Edits are only detected here, never shared automatically.
 *
 * This file pairs each entry in a file with its "chain", the list of its shared versions, and finds the chains that no
 * file has. `StateResolver` then decides each state. The callers are `project-states.ts` and the catalog.
 */

import { lazy } from '../../base/lazy';
import { removeFormatting } from '../../model/context-files/formatting';
import { isDerivedId, type TaskState } from '../../model/context-files/model';
import { getSharedContent } from '../../model/context-files/parse';
import { type EntryType, getTitle } from '../../model/entry/entry';
import type { Salts } from '../../model/entry/salts';
import { getDeclaredStage } from '../../model/entry/status';
import { parseRecordContent } from '../../model/fields/record-content';
import { isRemoval } from '../../model/lifecycle/verdicts';
import { computeSimilarity } from '../../reading/search/query';
import { getTextAsShared, getTextForms } from '../../stored-forms/shares/legacy-text';
import { isDeletedInCommits, readBranchIds, readBranchTip } from '../history/entry-history';
import { getProvenance } from '../history/provenance';
import { isWithheldText } from '../outbox/build-version';
import { comesFromRuleFiles, type VersionIndex } from '../outbox/entry-versions';
import { findUnseen } from '../outbox/unseen-versions';
import { readLocalEntries } from '../project/local-entries';
import { projectPaths } from '../project/project-directory';
import { isMirrored, readSalts } from '../state/connection-file';
import type { HubFolder } from '../state/hub-folder';
import type { ProjectItem, ItemFacts } from './project-item';
import { SharedTexts } from './shared-texts';
import { isUnchanged, type ItemComparer, StateResolver } from './state-resolver';
import { listVersionIds, VersionHistory } from './version-base';

export interface ComparedEntry {
  readonly id: string;
  readonly type: EntryType;
  readonly title: string;
  readonly content: string;
  readonly date?: string | undefined;
  readonly state?: TaskState | undefined;
  /** False if its legacy form is the same text, so that no file has to be parsed to find out. See `TextForms`. */
  readonly hasLegacyForm?: boolean;
  /** See `ItemFacts`. */
  readonly privateFile?: string | undefined;
}

export interface StateQuery {
  readonly folder: HubFolder;
  /** The project's name on the hub. */
  readonly project: string;
  readonly versions: VersionIndex;
  /** All of the project's entries of these types, except for those in `settledIds`. */
  readonly entries: readonly ComparedEntry[];
  /** The "settled" entries, whose files have the newest shared text. They need no comparison, and get no state. */
  readonly settledIds?: readonly string[];
  readonly types: readonly EntryType[];
}

/** Reads a decision record's text at the tip of a ref. Returns undefined if the tip can't be read. */
async function readRecordTip(history: VersionHistory, recordTexts: readonly string[], ref: string) {
  const records = await history.openRecords();
  const mergedTexts = await records.readTip(recordTexts, ref);
  if (mergedTexts === undefined) return undefined;
  const [text] = mergedTexts;
  return text === undefined ? 'deleted' : { text };
}

/** Provides the Git and file lookups that `StateResolver` needs for entries. `rule-states.ts` has the one for rules. */
function createComparer(query: StateQuery, history: VersionHistory, salts: Salts): ItemComparer {
  const { folder, project, versions, entries, settledIds = [] } = query;
  const readIds = lazy(() => readBranchIds(folder, [project]));
  const tips = new Map<EntryType, ReturnType<typeof readBranchTip>>();
  const checkouts = new Map<string, ReturnType<typeof readLocalEntries>>();

  const readContributors = lazy(async () => {
    const checkoutVersions = [...entries.map(({ id }) => id), ...settledIds].flatMap((id) => versions.get(id) ?? []);
    const texts = await SharedTexts.load(folder, checkoutVersions);
    return new Set([texts.ownClient, ...checkoutVersions.map((version) => texts.get(version)?.client)]);
  });

  const wasCommitted = async (item: ItemFacts): Promise<boolean> => {
    const branchIds = await readIds();
    const ids = listVersionIds(item, item.versions);
    if (ids.some((id) => branchIds?.has(id) === true)) return true;
    // The list of IDs may be incomplete, so fall back to the entry's commits. A shallow clone has no list, and the list
    // is built from patches, which may show only part of the heading that a derived ID comes from.
    const mayBeUnlisted = branchIds === undefined || ids.some(isDerivedId);
    return mayBeUnlisted && (await history.listCommits(item, item.versions)).length > 0;
  };

  const wasDeleted = async (item: ItemFacts): Promise<boolean> => {
    if (await wasCommitted(item)) return true;
    // Without Git history, the only evidence that an entry was once in a file is that this folder shared it.
    const sentEntry = item.versions.at(-1)?.entry;
    const wasInFile = sentEntry !== undefined && getProvenance(sentEntry).source !== 'no file';
    return wasInFile && (await history.readHistory(item.type)) === undefined;
  };

  return {
    removeFormatting,
    wasCommitted,
    unseen: findUnseen(versions.values(), salts),
    isContributor: async (client) => (await readContributors()).has(client),
    async isBasedOnNewest({ content, ...item }) {
      if (content === undefined) return wasDeleted({ ...item, content });
      return (await history.findBase({ ...item, content }, item.versions)) !== 'older';
    },
    isWithheld: (item) => isWithheldText(item, versions, salts),
    async listTexts(item, refs) {
      if ((await history.readHistory(item.type, refs)) === undefined) return undefined;
      return (await history.listCommits(item, item.versions, refs)).map(({ content }) => content);
    },
    listCommits: (item, refs) => history.listCommits(item, item.versions, refs),
    isTruncated: async ({ type }, refs) => (await history.readHistory(type, refs))?.isTruncated === true,
    isDeletedIn: (item, refs) => isDeletedInCommits(folder.project, item, refs),
    async readTipText(item, ref) {
      const recordTexts = await history.listRecordTexts(item, item.versions);
      if (recordTexts.length > 0) return await readRecordTip(history, recordTexts, ref);

      const tip = tips.get(item.type) ?? folder.askGit(readBranchTip, folder.project, project, item.type, ref);
      tips.set(item.type, tip);
      const texts = await tip;
      if (texts === undefined) return undefined;

      for (const id of listVersionIds(item, item.versions)) {
        const forms = texts.get(id);
        if (forms !== undefined) return { text: getTextAsShared(forms, item.versions) };
      }
      return 'deleted';
    },
    async readFileText(item, root) {
      const checkout = checkouts.get(root) ?? readLocalEntries(projectPaths(root), project);
      checkouts.set(root, checkout);
      const ids = listVersionIds(item, item.versions);
      const match = (await checkout).find(({ id }) => ids.includes(id));
      return match && getTextAsShared(getTextForms(match.entry), item.versions);
    },
  };
}

/**
 * The minimum title similarity that is taken for a rename. An entry without an ID comment gets a new ID when its title
 * changes, which would otherwise look like a deletion.
 */
const MIN_RENAME_SIMILARITY = 0.5;

/** Lists the shared entries that none of the project's files has. */
function listMissingItems(
  { versions, types, settledIds = [] }: StateQuery,
  fileItems: readonly ItemFacts[],
): ItemFacts[] {
  const presentChains = new Set([
    ...fileItems.map((item) => item.versions),
    ...settledIds.map((id) => versions.get(id)),
  ]);

  const missingItems: ItemFacts[] = [];
  for (const chain of new Set(versions.values())) {
    const newest = chain.at(-1);
    if (newest === undefined || presentChains.has(chain) || newest.redacted === true) continue;
    // `rule-states.ts` and `adoption-changes.ts` handle the other chains.
    if (!types.includes(newest.type) || chain.some(comesFromRuleFiles)) continue;
    missingItems.push({ id: newest.id, type: newest.type, title: newest.id, content: undefined, versions: chain });
  }
  return missingItems;
}

/** Adds the decision records that were shared from a checkout. Those that were never shared have no state. */
async function addRecords(query: StateQuery, items: readonly ItemFacts[]): Promise<readonly ItemFacts[]> {
  const { folder, versions } = query;

  // A shared record isn't in `.context`, so it is among the decisions that seem to be missing. In a mirrored project,
  // only drafts are taken, because the mirror publishes the rest.
  const missingVersions = listMissingItems(query, items)
    .filter(({ type }) => type === 'decision')
    .flatMap((item) => item.versions.slice(-1));
  const texts = await SharedTexts.load(folder, missingVersions);
  const hasMirror = missingVersions.length > 0 && (await isMirrored(folder.project, folder.env));
  const sharedRecords = missingVersions
    .filter((version) => !hasMirror || texts.getDraft(version) !== undefined)
    .filter((version) => mayBeRecord(texts.getContent(version)));
  const isChangedRecord = (item: ItemFacts): boolean => isRecord(item.content) && !isUnchanged(item);
  if (sharedRecords.length === 0 && !items.some(isChangedRecord)) return items;

  // Read the text of the changed records, and of those that seemed to be missing, from their own files.
  const { RecordItems } = await import('./record-items');
  const records = await RecordItems.load(folder.project, folder.env, () => versions);
  const findFacts = (id: string): ItemFacts | undefined => {
    const record = records.find(id);
    return record && records.toFacts(record);
  };
  const updatedItems = items.map((item) => {
    if (!isChangedRecord(item)) return item;
    const { content = item.content, privateFile } = findFacts(item.id) ?? {};
    return { ...item, content, ...(privateFile !== undefined && { privateFile }) };
  });
  const addedItems = sharedRecords.map(({ id }) => findFacts(id)).filter((facts) => facts !== undefined);
  return [...updatedItems, ...addedItems];
}

const isRecord = (content = ''): boolean => parseRecordContent(content) !== undefined;

/** @param content undefined for a teammate's version that the subscription leaves out */
const mayBeRecord = (content: string | undefined): boolean => content === undefined || isRecord(content);

/**
 * Pairs each of the query's entries with its versions. One that differs from the newest also gets its legacy form
 * (see `TextForms`), which may be what the hub has.
 */
async function listFileItems(query: StateQuery, history: VersionHistory): Promise<ItemFacts[]> {
  const items: ItemFacts[] = [];
  for (const entry of query.entries) {
    const { id, type, title, date, privateFile } = entry;
    const versions = query.versions.get(id) ?? [];
    const item = { id, type, title, date, privateFile, content: getSharedContent(entry), versions };
    const isSettled = isUnchanged(item) && item.versions.at(-1)?.redacted !== true;
    if (isSettled || entry.hasLegacyForm === false) items.push(item);
    else items.push({ ...item, legacyContents: await history.findLegacyContents(item) });
  }
  return items;
}

/**
 * Whether readers know that an entry doesn't apply. If only a draft makes it obsolete, the version that readers see
 * must be obsolete too, unless the draft is a deletion.
 * @param newestText the text of the entry's newest version
 */
function isObsoleteForReaders({ type, versions }: ItemFacts, newestText: string | undefined, texts: SharedTexts) {
  const versionInEffect = texts.dropLastDrafts(versions).at(-1);
  const shownText = versionInEffect && !isRemoval(newestText) ? texts.getContent(versionInEffect) : newestText;
  const isObsolete = (content: string | undefined): boolean =>
    content !== undefined && getDeclaredStage({ type, content }) === 'obsolete';
  return isObsolete(newestText) && isObsolete(shownText);
}

/** Compares a title with that of every version of a missing entry, because this branch may have had any of them. */
const hasSimilarTitle = ({ title }: ItemFacts, versionTexts: readonly (string | undefined)[]): boolean =>
  versionTexts.some((text = '') => computeSimilarity(title, getTitle(text)) >= MIN_RENAME_SIMILARITY);

/**
 * @returns the state of each of the given entries, in order, followed by the other shared decision records, and the
 * entries that are in no file and are deleted, unmerged or pending
 */
export async function readEntryStates(query: StateQuery): Promise<readonly ProjectItem[]> {
  const history = new VersionHistory(query.folder, query.project);
  const fileItems = await addRecords(query, await listFileItems(query, history));
  const differingItems = new Set(fileItems.filter((item) => !isUnchanged(item)));
  const missingItems = listMissingItems(query, fileItems);

  const comparedItems = [...differingItems, ...missingItems];
  const resolver = await StateResolver.open(
    query.folder,
    comparedItems,
    createComparer(query, history, await readSalts(query.folder)),
    'states.jsonl',
  );

  // First the entries whose files differ from their newest versions.
  const states = new Map<ItemFacts, ProjectItem>();
  for (const item of differingItems) states.set(item, await resolver.resolve(item));

  // Then the shared entries that no file has.
  const neverSharedItems = new Set(fileItems.filter(({ versions }) => versions.length === 0));
  const missingStates: ProjectItem[] = [];
  for (const missingItem of missingItems) {
    const { versions, ...item } = missingItem;
    const contents = versions.map((version) => resolver.texts.getContent(version));
    const content = contents.at(-1);
    const lastKnownContent = contents.findLast((text) => text !== undefined);
    const title = lastKnownContent === undefined ? item.title : getTitle(lastKnownContent);

    // An obsolete entry needs no state, unless it was renamed. Renaming changes an ID that is derived from the title.
    const mayBeRenamed =
      neverSharedItems.size > 0 && isDerivedId(versions[0]?.id ?? '') && !isRemoval(content) && !isRecord(content);
    const isObsolete = isObsoleteForReaders(missingItem, content, resolver.texts);
    if (isObsolete && !mayBeRenamed) continue;

    // If it seems deleted, and an unshared entry has a similar title, treat that entry as an edit of it.
    const resolved = await resolver.resolve({ ...item, title, versions });
    const candidates = mayBeRenamed && resolved.state === 'deleted' ? [...neverSharedItems] : [];
    const renamedItem = candidates.find((other) => other.type === item.type && hasSimilarTitle(other, contents));
    if (renamedItem !== undefined) {
      neverSharedItems.delete(renamedItem);
      states.set(renamedItem, await resolver.resolve({ ...renamedItem, versions }));
    } else if (!isObsolete && resolved.state !== 'shared') {
      missingStates.push({ ...resolved, hasUnsharedEdit: false });
    }
  }

  await resolver.close();
  return [...fileItems.map((item) => states.get(item) ?? resolver.resolveUnchanged(item)), ...missingStates];
}
