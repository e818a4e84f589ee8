/** Lists the local entries and rules that were never shared or were edited afterward. Does not import `vscode`. */
import path from 'node:path';
import type { NamedEntry } from '../../core/client/changes/local-changes';
import { planChecklistShare } from '../../core/client/publish/plan-share';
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

export interface UnsharedEntry extends Pick<NamedEntry, 'id' | 'type' | 'title'> {
  readonly kind: EntryKind;
  /** A `draft` still has unfilled fields, so it can't be shared. Sharing a `deleted` rule removes it for followers. */
  readonly state: 'new' | 'edited' | 'deleted' | 'draft';
  /** Absent for a deleted rule. */
  readonly location: EntryLocation | undefined;
  /** The version that sharing would send. */
  readonly nextVersion: PublishedEntry;
}

interface UnsharedChanges {
  readonly entries: readonly UnsharedEntry[];
  /** Edited entries that aren't based on the newest shared version. */
  readonly contested: readonly NamedEntry[];
  /** Messages about entries that can't be shared, such as a copy that still has the original's ID. */
  readonly conflicts: readonly string[];
}

/**
 * Whether a checklist starts with the entry selected. Conventions, rules and tasks usually concern only their own
 * repository, so the user has to choose them.
 */
export const isSuggestedForSharing = ({ type, state }: UnsharedEntry): boolean =>
  state === 'edited' || state === 'deleted' || hasHeadingEntries(type);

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
  const { candidates, contested, conflicts } = await planChecklistShare(folder, project);
  const hasRules = candidates.some(({ entry }) => getEntryKind(entry) === 'rule');
  const locations = await findLocations(folder, project, hasRules);
  const entries = candidates.map(({ entry: { id, type, title }, nextVersion, state }): UnsharedEntry => {
    const entry = { id, type, kind: getEntryKind({ id, type }), title, nextVersion, location: locations.get(id) };
    if (entry.kind === 'rule') return { ...entry, state: entry.location === undefined ? 'deleted' : state };
    return { ...entry, state: state === 'new' && isDraft(nextVersion) ? 'draft' : state };
  });
  return { entries, contested, conflicts };
}
