/**
 * The entry point of this folder. It determines the share state of all of a project's entries and rules, such as
 * `edited` or `behind`, and what keeps any of them from being shared. `state-resolver.ts` explains how a state is
 * decided. The rule engine is loaded only if the project uses rules.
 */

import { sha256Hex } from '../../machine/files/sha256';
import { isDerivedId } from '../../model/context-files/model';
import { ENTRY_TYPES } from '../../model/entry/entry';
import { getDeclaredStage } from '../../model/entry/status';
import { findSuccessorReference, findUntitledReferences, isSupersededBy } from '../../model/lifecycle/references';
import { findOversharedEntries, type OversharedEntry } from '../../stored-forms/shares/overshared-text';
import { comesFromRuleFiles, readVersions, type VersionIndex } from '../outbox/entry-versions';
import { wasRetracted } from '../outbox/share-ledger';
import { readImportHistory } from '../project/import-history';
import { type LocalEntry, readLocalEntries } from '../project/local-entries';
import { hasRuleFiles } from '../rules/has-rule-files';
import type { HubFolder } from '../state/hub-folder';
import { type ComparedEntry, readEntryStates, type StateQuery } from './entry-states';
import { findLeftOutText, type LeftOutText } from './left-out-text';
import { findMovedEntries } from './moved-entries';
import { getComparedText, isPrivate, type ProjectItem } from './project-item';
import { listVersionIds } from './version-base';

export interface ProjectStates {
  readonly items: readonly ProjectItem[];
  /** The entries that `conflicts` are about, those that are only sections of another entry, and all private items. */
  readonly blockedItems: readonly ProjectItem[];
  /** One message for each merge conflict, duplicate ID, moved entry or invalid rule that blocks sharing. */
  readonly conflicts: readonly string[];
  readonly overshared?: readonly OversharedEntry[] | undefined;
}

type EntryFacts = ComparedEntry & Pick<ProjectItem, 'location' | 'blocker' | 'declaredStage'> & LeftOutText;

/**
 * Whether the project has rule files or has ever shared a rule or an adoption entry.
 * @param versions the project's, if the caller has them already
 */
export async function usesRules(folder: HubFolder, versions?: VersionIndex): Promise<boolean> {
  if (hasRuleFiles(folder.project.root)) return true;
  return [...(versions ?? (await readVersions(folder))).keys()].some((id) => comesFromRuleFiles({ id }));
}

/** Whether a retracted entry has new text, which is shared only if the user asks for it by the entry's ID. */
export const isCorrectedAfterRetraction = (item: ProjectItem): boolean =>
  item.state === 'retracted' && !wasRetracted(item.versions, sha256Hex(getComparedText(item) ?? ''));

/** Whether an entry has never been shared, and is neither obsolete nor a finished task. */
export const isNewAndCurrent = ({ type, content, versions }: ProjectItem): boolean =>
  versions.length === 0 &&
  content !== undefined &&
  content !== '' &&
  getDeclaredStage({ type, content }) !== 'obsolete';

/**
 * Follows an entry's "superseded by" links through unshared entries, and returns the first one that is current. The
 * entry's retirement must wait until that one is shared.
 */
function findAwaitedId(item: ProjectItem, itemsById: ReadonlyMap<string, ProjectItem>): string | undefined {
  const successors = new Set([item]);
  // Iterating over a set also visits what is added to it. A repeated entry isn't added, which ends a cycle.
  for (const { content = '' } of successors) {
    const { id = '' } =
      findUntitledReferences(content).find((reference) => isSupersededBy(content, [reference.id])) ?? {};
    const successor = itemsById.get(id);
    if (successor === undefined || successor.versions.length > 0) return undefined;
    if (isNewAndCurrent(successor)) return successor.id;
    successors.add(successor);
  }
  return undefined;
}

/** Finds the decision records that replace a shared entry, and were never shared themselves. */
async function findNewSuccessorRecords(
  { project, env }: HubFolder,
  states: readonly ProjectItem[],
  versions: VersionIndex,
): Promise<ProjectItem[]> {
  const ids: string[] = [];
  for (const { state, content = '' } of states) {
    if (state === 'shared' || state === 'local') continue;
    const id = findSuccessorReference(content)?.id;
    if (id !== undefined && isDerivedId(id) && !versions.has(id)) ids.push(id);
  }
  if (ids.length === 0) return [];

  const { RecordItems } = await import('./record-items');
  const records = await RecordItems.load(project, env, () => versions);
  return ids
    .map((id) => records.find(id))
    .filter((record) => record !== undefined)
    .map((record) => ({ ...records.toFacts(record), state: 'local', hasUnsharedEdit: false }));
}

/**
 * Adds what only the files show to each state, such as its location and what blocks it.
 * @param states the state of each of the entries, in order, and then of missing ones
 */
function addFileFacts(
  states: readonly ProjectItem[],
  entries: readonly EntryFacts[],
  newRecords: readonly ProjectItem[],
): ProjectItem[] {
  const itemsById = new Map([...newRecords, ...states].map((item) => [item.id, item]));
  return states.map((item, index) => {
    if (item.record !== undefined) return item.awaitedId === undefined ? item : { ...item, hasUnsharedEdit: false };

    const { location, blocker, declaredStage, leftOutSections, splitOffTitle, ownerId } = entries[index] ?? {};
    const fileItem = { ...item, location, blocker, leftOutSections, splitOffTitle, ownerId };
    if (item.versions.length === 0) return { ...fileItem, declaredStage };
    if (item.state === 'shared') return { ...fileItem, hasUnsharedEdit: leftOutSections !== undefined };

    const isUnsent = !['pending', 'retracted'].includes(item.state);
    const awaitedId = isUnsent ? findAwaitedId(item, itemsById) : undefined;
    return awaitedId ? { ...fileItem, awaitedId, hasUnsharedEdit: false } : fileItem;
  });
}

/** Determines the states of a project's entries, whether they were parsed or come from the index. */
export async function compareEntries(
  query: Omit<StateQuery, 'types' | 'entries'>,
  entries: readonly EntryFacts[],
): Promise<ProjectStates> {
  const { folder, project, versions } = query;
  const entryStates = await readEntryStates({ ...query, entries, types: ENTRY_TYPES });
  const states = addFileFacts(entryStates, entries, await findNewSuccessorRecords(folder, entryStates, versions));

  const blockedEntries = entries.filter(({ blocker }) => blocker !== undefined);
  // Deleted entries can't be detected reliably while a file has a merge conflict or a duplicate ID.
  const blockedTypes = new Set(blockedEntries.map(({ type }) => type));
  const missingEntries = states
    .filter(({ content, type, state }) => content === undefined && state !== 'pending' && !blockedTypes.has(type))
    .map((item) => ({ ...item, ids: listVersionIds(item, item.versions) }));
  const moveMessages = await findMovedEntries(folder.project, project, missingEntries);

  const blockedIds = new Set([...blockedEntries, ...moveMessages.keys()].map(({ id }) => id));
  const isBlocked = ({ id, type, content, ownerId, privateFile }: ProjectItem): boolean =>
    privateFile !== undefined ||
    ownerId !== undefined ||
    blockedIds.has(id) ||
    (content === undefined && blockedTypes.has(type));

  const importHistory = await readImportHistory(folder.project);
  const isLocalGuideline = ({ id, type, versions: chain }: ProjectItem): boolean =>
    chain.length === 0 && type === 'convention' && importHistory.has(id);

  const blockers = entries.map(({ blocker }) => blocker).filter((blocker) => blocker !== undefined);
  return {
    items: states
      .filter((item) => !isBlocked(item))
      .map((item) => (isLocalGuideline(item) ? { ...item, isLocalGuideline: true } : item)),
    blockedItems: states.filter(isBlocked),
    conflicts: [...new Set(blockers), ...moveMessages.values()],
  };
}

/**
 * Like {@link readProjectStates}, but without the rules.
 * @param preloaded what the caller has already read
 */
export async function readProjectEntryStates(
  folder: HubFolder,
  project: string,
  preloaded?: { readonly localEntries: readonly LocalEntry[]; readonly versions: VersionIndex },
): Promise<ProjectStates> {
  const { findPrivateFile } = await import('../../documents/records/private-files');
  const localEntries = preloaded?.localEntries ?? (await readLocalEntries(folder.project, project));
  const versions = preloaded?.versions ?? (await readVersions(folder));
  const entries = localEntries.map(({ entry, id, source, location, blocker }) => ({
    ...entry,
    id,
    location,
    blocker: blocker?.message,
    privateFile: findPrivateFile(source),
    ...findLeftOutText({ entry, source }, project, versions),
  }));
  const states = await compareEntries({ folder, project, versions }, entries);
  return { ...states, overshared: findOversharedEntries(localEntries, versions) };
}

export async function addRuleStates(
  folder: HubFolder,
  entryStates: ProjectStates,
  versions?: VersionIndex,
): Promise<ProjectStates> {
  if (!(await usesRules(folder, versions))) return entryStates;

  const { readRuleStates } = await import('./rule-states');
  const { items, conflicts } = await readRuleStates(folder);
  return {
    ...entryStates,
    items: [...entryStates.items, ...items.filter((item) => !isPrivate(item))],
    blockedItems: [...entryStates.blockedItems, ...items.filter(isPrivate)],
    conflicts: [...entryStates.conflicts, ...conflicts],
  };
}

export const readProjectStates = async (folder: HubFolder, project: string): Promise<ProjectStates> =>
  addRuleStates(folder, await readProjectEntryStates(folder, project));
