/** Finds the entries that another one replaces, and the status that they had before. */

import { readCurrentBranch } from '../../machine/git/default-branch';
import type { EntryType, PublishedEntry } from '../../model/entry/entry';
import { isRuleEntryId } from '../../model/entry/rule-id';
import { getDeclaredStage, isRetiredButNotSuperseded } from '../../model/entry/status';
import { REPLACES_MARKER } from '../../model/fields/markers';
import { getField } from '../../model/fields/parse';
import { findReplacedReferences, isSupersededBy, findUntitledReferences } from '../../model/lifecycle/references';
import type { EntryVersion } from '../outbox/entry-versions';
import type { LocalEntry } from '../project/local-entries';
import { SharedTexts } from '../share-states/shared-texts';
import type { HubFolder } from '../state/hub-folder';
import type { EntryUpdate } from './change';
import type { LoadedProject } from './loaded-project';

type Text = Pick<PublishedEntry, 'type' | 'content'>;

/** Lists the IDs in this project that a text replaces. A proposal replaces nothing until it is accepted. */
export function listReplacedIds(text: Text): string[] {
  if (!text.content.includes(REPLACES_MARKER) || getDeclaredStage(text) !== 'current') return [];
  return findReplacedReferences(text.content)
    .filter(({ origin }) => origin === undefined)
    .map(({ id }) => id);
}

export interface Replacement extends Text {
  readonly id: string;
  /** The IDs that it already replaced before this change. If one of them is current, a user has restored it. */
  readonly earlierIds?: readonly string[];
}

/** Lists the updates that mark the entries which these replace, and which their files still call current. */
export async function listRetirements(
  loaded: LoadedProject,
  replacements: readonly Replacement[],
): Promise<EntryUpdate[]> {
  // For each entry to retire, the ID of the entry that replaces it.
  const successorIds = new Map<string, string>();
  for (const replacement of replacements) {
    const replacedIds = listReplacedIds(replacement).filter((id) => replacement.earlierIds?.includes(id) !== true);
    for (const replacedId of replacedIds) {
      const { id = '', type = replacement.type, content, blocker, record } = (await loaded.findItem(replacedId)) ?? {};
      if (content === undefined || blocker !== undefined || record !== undefined) continue;
      if (isRuleEntryId(id) || successorIds.has(id)) continue;

      // Follow the planned successors. If they lead back to this entry, skip it, because entries that replace each
      // other must not all become obsolete.
      let successorId: string | undefined = replacement.id;
      while (successorId !== undefined && successorId !== id) successorId = successorIds.get(successorId);
      if (successorId === undefined && getDeclaredStage({ type, content }) === 'current')
        successorIds.set(id, replacement.id);
    }
  }
  return [...successorIds].map(([id, by]) => ({ id, verdict: { kind: 'retire', by: { id: by } } }));
}

/** @param ids the IDs of the replacement's versions */
export const selectSuperseded = (entries: readonly LocalEntry[], ids: readonly string[]): LocalEntry[] =>
  entries.filter(({ entry, blocker }) => blocker === undefined && isSupersededBy(entry.content, ids));

/** Whether the text is superseded by an entry of this project that has been deleted or retired since. */
export function hasLostReplacement(entries: readonly LocalEntry[], content: string): boolean {
  const replacement = findUntitledReferences(content).find(({ id }) => isSupersededBy(content, [id]));
  if (replacement === undefined) return false;
  const { entry } = entries.find(({ id }) => id === replacement.id) ?? {};
  return entry === undefined || isRetiredButNotSuperseded(entry);
}

/**
 * Returns the status that an entry had before it became obsolete. An empty status removes the field.
 */
export async function findPreviousStatus(
  folder: HubFolder,
  type: EntryType,
  versions: readonly EntryVersion[],
): Promise<string> {
  const texts = await SharedTexts.load(folder, versions);
  const activeTexts = versions
    .map((version) => texts.get(version))
    .filter((text) => text !== undefined)
    .filter(({ content }) => getDeclaredStage({ type, content }) !== 'obsolete');
  const hasDrafts = activeTexts.some(({ meta }) => meta?.draft !== undefined);
  const branch = (hasDrafts ? await readCurrentBranch(folder.project.root, folder.askGit) : undefined) ?? '';
  // Ignore other branches' drafts, unless there is no other text.
  const { content: lastCurrentText } =
    activeTexts.findLast(({ meta }) => meta?.draft === undefined || meta.draft === branch) ?? activeTexts.at(-1) ?? {};

  const status = lastCurrentText && getField(lastCurrentText, 'status');
  if (status !== undefined && !status.includes('\n')) return status;
  return type === 'decision' ? 'Accepted' : '';
}
