/** Lists the entries and rules on which a project's files and the hub differ. Does not import `vscode`. */
import path from 'node:path';
import { type ProjectItem, readProjectStates } from '../../core/client/changes/project-states';
import { isNewAndCurrent, planItemShares } from '../../core/client/publish/plan-share';
import { loadLocalEntries } from '../../core/client/query/load-entries';
import type { HubFolder } from '../../core/client/state/hub-folder';
import { ENTRY_TYPES, type PublishedEntry } from '../../core/entry/entry';
import { type EntryKind, getEntryKind } from '../../core/entry/entry-kind';
import { hasHeadingEntries } from '../../core/markdown/parse';
import { isDraft } from './unfinished-entry';

interface EntryLocation {
  readonly file: string;
  /** The 1-based line number. */
  readonly line: number;
}

export interface ListedItem extends Pick<ProjectItem, 'id' | 'type' | 'title' | 'state'> {
  readonly kind: EntryKind;
  /** Absent if no file has it. */
  readonly location: EntryLocation | undefined;
  /** The newest shared version. */
  readonly version: { readonly id: string; readonly sequence: number | undefined } | undefined;
  /** A draft still has unfilled fields, so it can't be shared. */
  readonly isDraft: boolean;
}

export interface UnsharedEntry extends ListedItem {
  /** The version that sharing would send. For a deleted rule, that removes it for followers. */
  readonly nextVersion: PublishedEntry;
}

interface UnsharedChanges {
  readonly entries: readonly UnsharedEntry[];
  /** What needs a decision instead of sharing: entries that are deleted, never merged or edited on both sides. */
  readonly undecided: readonly ListedItem[];
  /** Messages about entries that can't be shared, such as a copy that still has the original's ID. */
  readonly conflicts: readonly string[];
}

export const isEdit = ({ state }: Pick<ListedItem, 'state'>): boolean => state === 'edited' || state === 'deleted';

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
  const pickedTexts = new Map(pickedEntries.map(({ id, nextVersion }) => [id, nextVersion.content]));
  return {
    unchanged: currentEntries.filter(({ id, nextVersion }) => pickedTexts.get(id) === nextVersion.content),
    changed: currentEntries.filter(
      ({ id, nextVersion }) => pickedTexts.has(id) && pickedTexts.get(id) !== nextVersion.content,
    ),
  };
}

async function findLocations(
  folder: HubFolder,
  project: string,
  hasRules: boolean,
): Promise<Map<string, EntryLocation>> {
  const entryLoads = ENTRY_TYPES.map((type) => loadLocalEntries(folder.project, type, project, () => undefined));
  const locations = new Map((await Promise.all(entryLoads)).flat().map(({ id, file, line }) => [id, { file, line }]));
  if (!hasRules) return locations;
  const { readRuleVersions } = await import('../../core/client/changes/rule-versions');
  for (const [id, { rule }] of (await readRuleVersions(folder)).localRules)
    locations.set(id, { file: path.join(folder.project.root, rule.file), line: rule.line });
  return locations;
}

/** Lists edited entries first. Leaves out obsolete entries and finished tasks that were never shared. Runs Git. */
export async function findUnsharedEntries(folder: HubFolder, project: string): Promise<UnsharedChanges> {
  const { items, conflicts } = await readProjectStates(folder, project);
  const edits = items.filter(({ hasUnsharedEdit, state }) => hasUnsharedEdit && state !== 'unmerged');
  const additions = items.filter((item) => !item.hasUnsharedEdit && isNewAndCurrent(item));
  const undecidedItems = items.filter(
    ({ state, hasUnsharedEdit }) =>
      state === 'unmerged' || state === 'diverged' || (state === 'deleted' && !hasUnsharedEdit),
  );
  const hasRules = [...edits, ...additions, ...undecidedItems].some((item) => getEntryKind(item) === 'rule');
  const locations = await findLocations(folder, project, hasRules);
  const toListedItem = ({ id, type, title, state, content, versions }: ProjectItem): ListedItem => {
    const [kind, newest] = [getEntryKind({ id, type }), versions.at(-1)];
    return {
      ...{ id, type, kind, title, state },
      location: locations.get(id),
      version: newest && { id: newest.id, sequence: newest.sequence },
      isDraft: state === 'local' && kind !== 'rule' && isDraft({ type, content: content ?? '' }),
    };
  };
  const shares = await planItemShares([...edits, ...additions]);
  return {
    entries: shares.map(({ item, nextVersion }) => ({ ...toListedItem(item), nextVersion })),
    undecided: undecidedItems.map(toListedItem),
    conflicts,
  };
}
