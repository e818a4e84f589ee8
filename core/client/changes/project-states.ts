/**
 * Determines the share state of all of a project's entries and rules, and what keeps any of them from being shared. The
 * rule engine is loaded only if the project uses rules.
 */
import { ENTRY_TYPES } from '../../entry/entry';
import { isRuleEntryId } from '../../entry/rule-id';
import { sha256Hex } from '../../machine/files/sha256';
import { comesFromRuleFiles, readVersions, wasRetracted } from '../outbox/entry-versions';
import { readImportHistory } from '../project/import-history';
import { readLocalEntries } from '../project/local-entries';
import { hasRuleFiles } from '../rules/has-rule-files';
import type { HubFolder } from '../state/hub-folder';
import { readEntryStates } from './entry-states';
import { findMovedEntries } from './moved-entries';
import { findOversharedEntries, type OversharedEntry } from './overshared-text';
import { getComparedText, type ItemState } from './state-resolver';
import { listVersionIds } from './version-base';

export interface ProjectItem extends ItemState {
  /** Set for an unshared guideline from a file such as `AGENTS.md`. Most are of no use to other projects. */
  readonly isLocalGuideline?: boolean;
}

export interface ProjectStates {
  readonly items: readonly ProjectItem[];
  /** The entries that `conflicts` are about. */
  readonly blockedItems: readonly ItemState[];
  /** One message for each merge conflict, duplicate ID, moved entry or invalid rule that blocks sharing. */
  readonly conflicts: readonly string[];
  readonly overshared?: readonly OversharedEntry[] | undefined;
}

/** Whether the project has rule files or has ever shared a rule or an adoption entry. */
export async function usesRules(folder: HubFolder): Promise<boolean> {
  if (hasRuleFiles(folder.project.root)) return true;
  return [...(await readVersions(folder)).keys()].some((id) => comesFromRuleFiles({ id }));
}

/** Whether a retracted entry has new text, which is shared only if the user asks for it by the entry's ID. */
export const isCorrectedAfterRetraction = (item: ItemState): boolean =>
  item.state === 'retracted' && !wasRetracted(item.versions, sha256Hex(getComparedText(item) ?? ''));

/** Like {@link readProjectStates}, but without the rules. */
export async function readProjectEntryStates(folder: HubFolder, project: string): Promise<ProjectStates> {
  const localEntries = await readLocalEntries(folder.project, project);
  const entries = localEntries.map(({ entry, id }) => ({ ...entry, id }));
  const versions = await readVersions(folder);
  const states = await readEntryStates({ folder, project, versions, entries, types: ENTRY_TYPES });
  const blockedEntries = localEntries.filter(({ blocker }) => blocker !== undefined);
  // Deleted entries can't be detected reliably while a file has a merge conflict or a duplicate ID.
  const blockedTypes = new Set(blockedEntries.map(({ entry }) => entry.type));
  const missingEntries = states
    .filter(({ content, type, state }) => content === undefined && state !== 'pending' && !blockedTypes.has(type))
    .map((item) => ({ ...item, ids: listVersionIds(item, item.versions) }));
  const moveMessages = await findMovedEntries(folder.project, project, missingEntries);
  const blockedIds = new Set([...blockedEntries, ...moveMessages.keys()].map(({ id }) => id));
  const isBlocked = ({ id, type, content }: ItemState): boolean =>
    blockedIds.has(id) || (content === undefined && blockedTypes.has(type));
  const importHistory = await readImportHistory(folder.project);
  const isLocalGuideline = ({ id, type, versions: chain }: ItemState): boolean =>
    chain.length === 0 && type === 'convention' && importHistory.has(id);
  return {
    items: states
      .filter((item) => !isBlocked(item))
      .map((item) => (isLocalGuideline(item) ? { ...item, isLocalGuideline: true } : item)),
    blockedItems: states.filter(isBlocked),
    overshared: findOversharedEntries(localEntries, versions),
    conflicts: [...new Set(blockedEntries.flatMap(({ blocker }) => blocker?.message ?? [])), ...moveMessages.values()],
  };
}

export async function addRuleStates(folder: HubFolder, entryStates: ProjectStates): Promise<ProjectStates> {
  if (!(await usesRules(folder))) return entryStates;
  const { items, conflicts } = await (await import('./rule-states')).readRuleStates(folder);
  return {
    ...entryStates,
    items: [...entryStates.items, ...items],
    conflicts: [...entryStates.conflicts, ...conflicts],
  };
}

export const readProjectStates = async (folder: HubFolder, project: string): Promise<ProjectStates> =>
  addRuleStates(folder, await readProjectEntryStates(folder, project));

/** @param id the ID in the file */
export async function readItemState(folder: HubFolder, project: string, id: string): Promise<ItemState | undefined> {
  const { items, blockedItems } = isRuleEntryId(id)
    ? await addRuleStates(folder, { items: [], blockedItems: [], conflicts: [] })
    : await readProjectEntryStates(folder, project);
  return [...items, ...blockedItems].find((item) => item.id === id);
}
