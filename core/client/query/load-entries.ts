/** Loads a project's entries: local entries from its files, and received entries from the cache. */
import { findFutureSkew } from '../../entry/clock-skew';
import { createLineCounter, getLineNumberAt } from '../../base/blocks';
import type { TaskState } from '../../markdown/model';
import { entryKey, type EntryType, type Flag, type StoredEntry, getTitle } from '../../entry/entry';
import { type EntryKind, getEntryKind } from '../../entry/entry-kind';
import type { ProjectReplacement } from '../../entry/entry-warnings';
import { mapEntryTypes } from '../../entry/entry-types';
import { findHiddenTextProblems } from '../../markdown/diagnose';
import { onHubError } from '../../base/errors';
import { groupBy } from '../../base/group-by';
import { findHubFolder } from '../state/hub-folder';
import { listContextFiles, readContextFile } from '../project/context-file';
import type { Env } from '../../machine/files/platform';
import type { Sqlite } from '../../machine/database/sqlite';
import {
  selectAmbiguousIds,
  createExportLineLookup,
  hasArchivedEntries,
  selectEntriesByReference,
  type CachedEntry,
  selectNewestEntries,
  type CacheView,
  type ListFilter,
} from '../../machine/cache-db/queries';
import { selectFlags } from '../../machine/cache-db/flag-queries';
import { CachedVersions } from '../../machine/cache-db/version-source';
import { type Lifecycle, type Replacement, toProjectReplacements } from '../../review/lifecycle';
import type { LifecycleFields } from '../../entry/stage';
import type { EntryStatus } from '../../entry/status';
import type { EntryFlags } from '../../sync/entry-flags';
import { isRemoval } from '../../review/verdicts';
import { getLocalId } from '../project/local-entries';
import type { ProjectPaths } from '../project/project-directory';
import { getExportPath } from '../cache/markdown-export';
import { readProjectCache } from '../cache/project-cache';
import { readVersions } from '../outbox/entry-versions';
import { compareNewestFirst, getIdTime } from '../../entry/entry-time';
import { hasHeadingEntries } from '../../markdown/parse';
import type { ShareFields } from '../../entry/share-notes';
import { readEntryStates } from '../share-states/entry-states';
import { createCheckoutEntries } from './checkout-entries';
import { addLocalCredits } from './local-credits';
import { toShareFields } from './share-fields';
import type { ProjectItem } from '../share-states/project-item';

export interface ProjectEntry extends ShareFields, LifecycleFields {
  readonly source: 'local' | 'hub';
  /**
   * The ID stored in the file, or an ID derived from the project, type and heading. IDs are unique only within a
   * project.
   */
  readonly id: string;
  /** The qualified name `project/id`, set if another entry has the same ID. */
  readonly name?: string;
  readonly type: EntryType;
  readonly kind: EntryKind;
  readonly title: string;
  readonly date: string | undefined;
  /** The file that contains the entry. For a received entry, this is the exported copy. */
  readonly file: string;
  /** The 1-based line number, or 0 if the entry is too old to be in the export. */
  readonly line: number;
  /** For a received entry, the text that counts. The text of a draft edit is in `proposed`. */
  readonly content: string;
  readonly tags: readonly string[];

  // The following fields are set only for local entries.
  readonly section?: string | undefined;
  readonly state?: TaskState | undefined;
  /** The sequence numbers of the entry's shared versions, oldest first. */
  readonly shared_as?: readonly number[];

  // The following fields are set only for received entries.
  readonly origin?: string | undefined;
  readonly client?: string | undefined;
  readonly sequence?: number | undefined;
  readonly received_at?: string | undefined;
  /** Set if the entry's timestamp was in the future when the hub received it. */
  readonly clock_skew_ms?: number | undefined;
  readonly supersedes?: string | undefined;
  /** The ID of the entry's newest version. */
  readonly superseded_by?: string | undefined;
  /** The status declared in the entry's text. See `getEntryStatus`. */
  readonly standing?: EntryStatus | undefined;
  /** Set if a user has flagged the entry as outdated or wrong. */
  readonly flag?: Flag | undefined;
  /**
   * The projects that use their own replacement for this entry. The entry still applies in the project that owns it.
   */
  readonly replaced_for?: readonly ProjectReplacement[];
}

async function loadFileEntries(
  file: string,
  type: EntryType,
  project: string,
  onWarning: (message: string) => void,
): Promise<ProjectEntry[]> {
  // Skip this file, but keep loading the other files.
  const warnNotUtf8 = (): void =>
    onWarning(`${file} is not UTF-8 text and was skipped. Save it as UTF-8 in your editor.`);
  const contextFile = await readContextFile(file, type).catch(onHubError(warnNotUtf8, 'bad_data'));
  if (contextFile === undefined) return [];
  const { text, outline, document } = contextFile;
  const getLineNumber = createLineCounter(text);
  // Warn about text that looks like an entry but doesn't parse as one.
  const [firstProblem, ...otherProblems] = findHiddenTextProblems(document, text, outline);
  const moreProblemsNote =
    otherProblems.length === 0 ? '' : ` (and ${otherProblems.length} more: run "ctx doctor" or check your editor)`;
  if (firstProblem !== undefined)
    onWarning(`${file}:${getLineNumberAt(text, firstProblem.span.start)}: ${firstProblem.message}${moreProblemsNote}`);
  return document.entries.map((entry) => {
    const { title, date, content, section, state, tags } = entry;
    const location = { id: getLocalId(entry, project), file, line: getLineNumber(entry.span.start) };
    return { source: 'local', ...location, type, kind: type, title, date, content, section, state, tags };
  });
}

export async function loadLocalEntries(
  paths: ProjectPaths,
  type: EntryType,
  project: string,
  onWarning: (message: string) => void,
): Promise<ProjectEntry[]> {
  const files = listContextFiles(paths, type);
  const entries = (await Promise.all(files.map((file) => loadFileEntries(file, type, project, onWarning)))).flat();
  if (!hasHeadingEntries(type)) return entries;
  // The name of an entry's own file starts with the writer's local time, so name order is wrong across time zones.
  const singleFileEntries = entries
    .filter(({ file }) => file !== paths.files[type])
    .sort((a, b) => compareNewestFirst(a, b) || (getIdTime(b.id) ?? 0) - (getIdTime(a.id) ?? 0));
  return [...singleFileEntries, ...entries.filter(({ file }) => file === paths.files[type])];
}

function toReplacedFor(lifecycle: Lifecycle | undefined): Pick<ProjectEntry, 'replaced_for'> {
  const replacements = lifecycle === undefined ? [] : toProjectReplacements(lifecycle);
  return replacements.length === 0 ? {} : { replaced_for: replacements };
}

function toProjectEntry(
  cachedEntry: CachedEntry,
  source: CachedVersions,
  exportPaths: Readonly<Record<EntryType, string>>,
  flags: EntryFlags,
  getLineNumber: (entry: StoredEntry) => number,
): ProjectEntry {
  const { entry, newestId, status } = cachedEntry;
  const versions = source.loadVersions(cachedEntry);
  const lifecycle = versions && source.lifecycles.describe(versions);
  const { id, type, content, timestamp, origin, client, sequence, received_at, supersedes } = entry;
  const entryFields = {
    id,
    type,
    title: getTitle(content),
    date: timestamp.slice(0, 10),
    content,
    tags: [],
    standing: status,
  };
  const hubFields = { origin, client, sequence, received_at, supersedes, superseded_by: newestId };
  return {
    source: 'hub',
    ...entryFields,
    kind: getEntryKind(entry),
    file: exportPaths[type],
    line: getLineNumber(entry),
    ...hubFields,
    ...findFutureSkew(entry),
    // A draft edit doesn't answer a flag on the text that counts.
    flag:
      flags[entryKey(entry)] ?? (newestId === undefined && lifecycle ? flags[entryKey(lifecycle.shown)] : undefined),
    ...source.describe(cachedEntry),
    ...toReplacedFor(lifecycle),
  };
}

/**
 * Adds hub metadata to local entries: their share state, their sequence numbers, and any flag on the newest version.
 * @param states the state of each entry, in order
 */
function addHubMetadata(
  localEntries: readonly ProjectEntry[],
  flags: EntryFlags,
  project: string,
  states: readonly ProjectItem[],
): readonly ProjectEntry[] {
  return localEntries.map((entry, index) => {
    const state = states[index];
    if (state === undefined) return { ...entry, share_state: 'local' };
    const sharedVersions = state.versions.filter(({ sequence = 0 }) => sequence > 0);
    const id = sharedVersions.at(-1)?.id;
    const flag = id === undefined ? undefined : flags[entryKey({ origin: project, id })];
    const sequences = sharedVersions.flatMap(({ sequence = 0 }) => sequence);
    const hubFields = { ...(id === undefined ? {} : { shared_as: sequences }), ...(flag && { flag }) };
    const first = sharedVersions.find(({ redacted }) => redacted !== true);
    const numberFields = first && { number: first.sequence, first_id: first.id };
    return { ...entry, ...hubFields, ...numberFields, ...toShareFields(state) };
  });
}

export interface EntryScope {
  readonly types: readonly EntryType[];
  readonly project: string;
  /** Whether to also include older received entries, instead of only the most recent entries of each type. */
  readonly includesArchived: boolean;
  /** The project whose cache should be read, if different from the current project. See `resolveReaderProject`. */
  readonly reader?: ProjectPaths | undefined;
  /** Set to false to skip the slow line number lookup for received entries. */
  readonly needsLineNumbers?: boolean | undefined;
  /** Whether to include the entries that were sent from this folder without a file, as if they had been received. */
  readonly includesUnfiled?: boolean | undefined;
  /** Limits the received entries of a list. */
  readonly filter?: ListFilter | undefined;
  readonly env: Env;
  readonly onWarning: (message: string) => void;
}

/**
 * Drops duplicate entries that come from a fork. Compares both ID and text, because IDs are unique only within a
 * project. Rules are kept, because their IDs come from their names, and each project's rule has its own followers.
 */
function dropForkCopies(entries: readonly ProjectEntry[]): readonly ProjectEntry[] {
  const currentEntries = entries.filter(({ superseded_by }) => superseded_by === undefined);
  const entriesById = groupBy(currentEntries, ({ id }) => id);
  const findFirstCopy = ({ id, content }: ProjectEntry) =>
    entriesById.get(id)?.find((candidate) => candidate.content === content);
  return entries.filter(
    (entry) => entry.superseded_by !== undefined || entry.kind === 'rule' || findFirstCopy(entry) === entry,
  );
}

/** Describes the local entries that replace or are replaced by others. The rest have the stage that their status says. */
function describeLocalEntries(source: CachedVersions, entries: readonly ProjectEntry[], origin: string) {
  const retired = entries
    .filter(({ content }) => content.includes('Superseded by'))
    .flatMap(({ id }) => source.lifecycles.find({ origin, id }) ?? []);
  const claimed = source.listClaimed([origin]).map((versions) => source.lifecycles.describe(versions));
  return new Map(
    [...retired, ...claimed].flatMap((lifecycle) =>
      lifecycle.shown.isInFile ? [[lifecycle.shown.id, lifecycle]] : [],
    ),
  );
}

/** What a query can use besides the cache's rows. */
interface QueryContext {
  readonly localEntries: readonly ProjectEntry[];
  readonly source: CachedVersions;
}

/** Loads local entries and the cached entries that `selectEntries` returns, along with their flags and replacements. */
export async function queryEntries(
  paths: ProjectPaths,
  scope: EntryScope & { readonly includesLocal?: boolean },
  selectEntries: (sql: Sqlite, view: CacheView, context: QueryContext) => readonly CachedEntry[],
) {
  const { types, project, onWarning, env, reader = paths } = scope;
  const includesLocal = scope.includesLocal !== false;
  const localEntryTasks = types.map((type) =>
    loadLocalEntries(paths, type, project, includesLocal ? onWarning : () => undefined),
  );
  const localEntries = (await Promise.all(localEntryTasks)).flat();
  const folder = findHubFolder(paths, env);
  // Ignore unreadable files here, because they are reported when the user shares an entry.
  const versions = folder && (await readVersions(folder).catch(() => undefined));
  const states =
    folder && versions && includesLocal
      ? await readEntryStates({ folder, project, versions, entries: localEntries, types })
      : [];
  // An entry that no file has is read from the cache, like another project's.
  const missingStates = states.slice(localEntries.length).filter(({ state }) => state !== 'pending');
  const missingById = new Map(missingStates.map((state) => [state.id, state]));
  const missingSequences = new Set(missingStates.flatMap((state) => state.versions.map(({ sequence }) => sequence)));
  const checkout = createCheckoutEntries(localEntries, project, versions);
  const readReceived = (sql: Sqlite, view: CacheView) => {
    const unfiledSequences = new Set(view.unfiledSequences);
    const isInFiles = (sequence: number): boolean => !unfiledSequences.has(sequence) && !missingSequences.has(sequence);
    const filteredView = {
      localSequences: view.localSequences.filter(isInFiles),
      types: view.types.filter((type) => types.includes(type)),
    };
    // An entry that was deleted before it was ever committed has no file either.
    const wasDeleted = ({ entry }: CachedEntry): boolean =>
      unfiledSequences.has(entry.sequence) && isRemoval(entry.content);
    const flags = selectFlags(sql);
    const getLineNumber = scope.needsLineNumbers === false ? () => 0 : createExportLineLookup(sql, view);
    const exportPaths = mapEntryTypes((type) => getExportPath(reader, type));
    const source = new CachedVersions(sql, { checkout });
    const entries = selectEntries(sql, filteredView, { localEntries: includesLocal ? localEntries : [], source })
      .filter((cachedEntry) => !wasDeleted(cachedEntry))
      .map((cachedEntry) => toProjectEntry(cachedEntry, source, exportPaths, flags, getLineNumber));
    return {
      entries,
      flags,
      localLifecycles: describeLocalEntries(source, localEntries, project),
      ambiguousIds: selectAmbiguousIds(sql, view, localEntries, entries),
    };
  };
  const cacheResult = await readProjectCache(reader, env, onWarning, readReceived, scope.includesUnfiled);
  const {
    flags = {},
    localLifecycles = describeLocalEntries(new CachedVersions(undefined, { checkout }), localEntries, project),
  } = cacheResult ?? {};
  const qualify = (entry: ProjectEntry): ProjectEntry => {
    const { origin = project, id } = entry;
    return cacheResult?.ambiguousIds.has(id) === true ? { ...entry, name: entryKey({ origin, id }) } : entry;
  };
  const addSuccessor = (entry: ProjectEntry): ProjectEntry => {
    const lifecycle = localLifecycles.get(entry.id);
    return lifecycle === undefined
      ? entry
      : { ...entry, successor: lifecycle.fields.successor, ...toReplacedFor(lifecycle) };
  };
  const findReplacements = ({ id }: ProjectEntry): readonly Replacement[] =>
    localLifecycles.get(id)?.replacements ?? [];
  const addMissingState = (entry: ProjectEntry): ProjectEntry => {
    const state = entry.origin === project ? missingById.get(entry.id) : undefined;
    return state === undefined ? entry : { ...entry, ...toShareFields(state) };
  };
  return {
    localEntries: includesLocal
      ? addHubMetadata(localEntries, flags, project, states).map(addSuccessor).map(qualify)
      : [],
    receivedEntries: dropForkCopies(cacheResult?.entries ?? [])
      .map(addMissingState)
      .map(qualify),
    versions,
    flags,
    findReplacements,
  };
}

/**
 * Loads entries along with their replacements. Local entries come first, in file order.
 * @param ids of the received entries, load only these
 * @returns the entries, and whether archived entries were left out (`isPartial`)
 */
export async function loadEntriesWithReplacements(paths: ProjectPaths, scope: EntryScope, ids: readonly string[] = []) {
  let isPartial = false as boolean;
  const { localEntries, receivedEntries, findReplacements, versions } = await queryEntries(
    paths,
    scope,
    (sql, view) => {
      isPartial = ids.length === 0 && !scope.includesArchived && hasArchivedEntries(sql, view);
      if (ids.length === 0) return selectNewestEntries(sql, view, scope.includesArchived, scope.filter);
      const matches = ids.flatMap((id) => selectEntriesByReference(sql, view, id));
      return [...new Map(matches.map((cachedEntry) => [cachedEntry.entry.sequence, cachedEntry])).values()];
    },
  );
  const references = ids.map((id) => id.replace(/^.*[/*]/, ''));
  const isRequested = ({ id, shared_as = [] }: ProjectEntry): boolean =>
    references.length === 0 ||
    references.some(
      (reference) =>
        id.startsWith(reference) ||
        id.endsWith(reference) ||
        shared_as.includes(Number(reference)) ||
        versions?.get(reference)?.[0]?.id === id,
    );
  const creditedEntries = await addLocalCredits(localEntries, scope.reader ?? paths, scope, isRequested);
  return { entries: [...creditedEntries, ...receivedEntries], findReplacements, versions, isPartial };
}

export const loadEntries = async (paths: ProjectPaths, scope: EntryScope): Promise<ProjectEntry[]> =>
  (await loadEntriesWithReplacements(paths, scope)).entries;
