/** Lists the entries and rules on which a project's files and the hub differ. Does not import `vscode`. */

import { describePrivateItems, needsUserAction, type ProjectItem } from '../../core/client/share-states/project-item';
import { isNewAndCurrent, readProjectStates } from '../../core/client/share-states/project-states';
import type { HubFolder } from '../../core/client/state/hub-folder';
import { hasHeadingEntries } from '../../core/model/context-files/parse';
import { type EntryKind, getEntryKind } from '../../core/model/entry/entry-kind';
import { isUnfinished } from './unfinished-entry';

export interface UnsharedEntry extends ProjectItem {
  readonly kind: EntryKind;
  /** Whether it is new, and lacks a sentence or has a placeholder, so that it can't be shared. */
  readonly isUnfinished: boolean;
}

interface UnsharedChanges {
  readonly entries: readonly UnsharedEntry[];
  /** What needs a decision instead of sharing: entries that are deleted, never merged or edited on both sides. */
  readonly undecided: readonly UnsharedEntry[];
  /** The entries that wait in the outbox. */
  readonly pending: readonly UnsharedEntry[];
  /** Messages about entries that can't be shared, such as a copy that still has the original's ID. */
  readonly conflicts: readonly string[];
}

export const isEdit = ({ state }: Pick<ProjectItem, 'state'>): boolean => state === 'edited' || state === 'deleted';

/**
 * Whether a checklist starts with the entry selected. Conventions, rules and tasks usually concern only their own
 * repository, so the user has to choose them.
 */
export const isSuggestedForSharing = (entry: UnsharedEntry): boolean => isEdit(entry) || hasHeadingEntries(entry.type);

/** Finds the entries that the user picked among the current ones, and separates those whose text has since changed. */
export function matchPickedEntries(
  pickedEntries: readonly UnsharedEntry[],
  currentEntries: readonly UnsharedEntry[],
): { readonly unchanged: readonly UnsharedEntry[]; readonly changed: readonly UnsharedEntry[] } {
  const pickedTexts = new Map(pickedEntries.map(({ id, content }) => [id, content]));
  const entries = currentEntries.filter(({ id }) => pickedTexts.has(id));
  return {
    unchanged: entries.filter(({ id, content }) => pickedTexts.get(id) === content),
    changed: entries.filter(({ id, content }) => pickedTexts.get(id) !== content),
  };
}

function toUnsharedEntry(item: ProjectItem): UnsharedEntry {
  const kind = getEntryKind(item);
  const { type, state, content = '' } = item;
  // A shared entry is listed only if a section was typed below it, so show it as edited.
  const shownState = state === 'shared' ? 'edited' : state;
  return {
    ...item,
    state: shownState,
    kind,
    isUnfinished: state === 'local' && kind !== 'rule' && isUnfinished({ type, content }),
  };
}

function needsDecision({ state, hasUnsharedEdit }: ProjectItem): boolean {
  if (state === 'deleted') return !hasUnsharedEdit;
  return state === 'unmerged' || state === 'diverged';
}

/** Lists edited entries first. Leaves out obsolete entries and finished tasks that were never shared. Runs Git. */
export async function findUnsharedEntries(folder: HubFolder, project: string): Promise<UnsharedChanges> {
  const { items, blockedItems, conflicts } = await readProjectStates(folder, project);
  const edits = items.filter(({ hasUnsharedEdit, state }) => hasUnsharedEdit && state !== 'unmerged');
  const additions = items.filter((item) => !item.hasUnsharedEdit && isNewAndCurrent(item));
  const undecidedItems = items.filter(needsUserAction).filter(needsDecision);

  return {
    entries: [...edits, ...additions].map(toUnsharedEntry),
    undecided: undecidedItems.map(toUnsharedEntry),
    pending: items.filter(({ state }) => state === 'pending').map(toUnsharedEntry),
    conflicts: [...conflicts, ...describePrivateItems(blockedItems)],
  };
}
