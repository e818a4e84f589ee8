/** Every entry that a project has on this machine: its own from the local files, and those that it has received. */
import { createLineCounter, lineNumberAt } from '../../markdown/blocks';
import type { TaskState } from '../../markdown/model';
import { entryKey, type EntryType, type Flag, type StoredEntry, getTitle } from '../../entry/entry';
import { mapEntryTypes } from '../../entry/entry-types';
import { findHiddenTextProblems } from '../../markdown/diagnose';
import { HubError, onHubError } from '../../base/errors';
import { escapeLine } from '../../entry/untrusted-text';
import { groupBy } from '../../base/group-by';
import { findHubFolder } from '../state/hub-folder';
import { readContextFile } from '../project/context-file';
import type { Env } from '../../machine/files/platform';
import type { Sqlite } from '../../machine/database/sqlite';
import {
  selectAmbiguousIds,
  createExportLineLookup,
  selectEntriesByReference,
  type CachedEntry,
  selectNewestEntries,
  selectReplacingEntries,
  type CacheView,
} from '../../machine/cache-db/queries';
import { selectFlags } from '../../machine/cache-db/entry-cache';
import { findReplacements } from '../../review/findings';
import type { EntryStatus } from '../../entry/status';
import type { EntryFlags } from '../../sync/entry-flags';
import { getLocalId } from '../project/local-entries';
import type { ProjectPaths } from '../project/project-directory';
import { exportFilePath } from '../cache/markdown-export';
import { readProjectCache } from '../cache/project-cache';
import { readVersions, type VersionIndex } from '../publish/entry-versions';

export interface ProjectEntry {
  readonly source: 'local' | 'hub';
  /** Written in the file, or derived from project, type and heading. Another project's entry may have the same one. */
  readonly id: string;
  /** `project/id`, if another entry has the same id. */
  readonly name?: string;
  readonly type: EntryType;
  readonly title: string;
  readonly date: string | undefined;
  /** For received entries, the copy that people and agents can read. */
  readonly file: string;
  /** From 1; 0 = too old for that copy. */
  readonly line: number;
  readonly content: string;
  readonly tags: readonly string[];

  // Only of local entries.
  readonly section?: string | undefined;
  readonly state?: TaskState | undefined;
  /** Numbers of its versions on the hub, the newest last. */
  readonly shared_as?: readonly number[];

  // Only of entries from a hub.
  readonly origin?: string | undefined;
  readonly client?: string | undefined;
  readonly sequence?: number | undefined;
  readonly received_at?: string | undefined;
  readonly supersedes?: string | undefined;
  /** Id of its newest version. */
  readonly superseded_by?: string | undefined;
  /** By its own words; see `getEntryStatus`. */
  readonly standing?: EntryStatus | undefined;
  /** Somebody says that it is outdated or wrong. */
  readonly flag?: Flag | undefined;
  /** Other projects that have replaced it for themselves. It holds all the same where it comes from. */
  readonly replaced_for?: readonly { readonly project: string; readonly date: string }[];
}

export async function loadLocalEntries(
  paths: ProjectPaths,
  type: EntryType,
  project: string,
  note: (message: string) => void,
): Promise<ProjectEntry[]> {
  // The other files can still answer.
  const notText = (): void =>
    note(`${paths.files[type]} is not UTF-8 text, so ctx leaves it out. Save it as UTF-8 in your editor.`);
  const read = await readContextFile(paths, type).catch(onHubError(notText, 'bad_data'));
  if (read === undefined) return [];
  const { file, text, outline, document } = read;
  const lineOf = createLineCounter(text);
  // What was meant as an entry, but is none.
  const [first, ...more] = findHiddenTextProblems(document, text, outline);
  const rest = more.length === 0 ? '' : ` (and ${more.length} more: "ctx doctor", or the editor)`;
  if (first !== undefined) note(`${file}:${lineNumberAt(text, first.span.start)}: ${first.message}${rest}`);
  return document.entries.map((entry) => {
    const { title, date, content, section, state, tags } = entry;
    const place = { id: getLocalId(entry, project), file, line: lineOf(entry.span.start) };
    return { source: 'local', ...place, type, title, date, content, section, state, tags };
  });
}

function knownFrom(
  { entry, newest, standing }: CachedEntry,
  copies: Readonly<Record<EntryType, string>>,
  flags: EntryFlags,
  lineOf: (entry: StoredEntry) => number,
): ProjectEntry {
  const { id, type, content, timestamp, origin, client, sequence, received_at, supersedes } = entry;
  const what = { id, type, title: getTitle(content), date: timestamp.slice(0, 10), content, tags: [], standing };
  const stamp = { origin, client, sequence, received_at, supersedes, superseded_by: newest };
  return {
    source: 'hub',
    ...what,
    file: copies[type],
    line: lineOf(entry),
    ...stamp,
    flag: flags[entryKey(entry)],
  };
}

/** Adds what the hub says of own entries: their numbers, and the flag of the newest version, which is what others read. */
function withHubMetadata(
  own: readonly ProjectEntry[],
  flags: EntryFlags,
  project: string,
  versions: VersionIndex | undefined,
): readonly ProjectEntry[] {
  return own.map((entry) => {
    const shared = (versions?.get(entry.id) ?? []).filter(({ sequence = 0 }) => sequence > 0);
    const id = shared.at(-1)?.id;
    const flag = id === undefined ? undefined : flags[entryKey({ origin: project, id })];
    const numbers = shared.flatMap(({ sequence = 0 }) => sequence);
    return { ...entry, ...(id === undefined ? {} : { shared_as: numbers }), ...(flag === undefined ? {} : { flag }) };
  });
}

export interface EntryScope {
  readonly types: readonly EntryType[];
  readonly project: string;
  /** Whether to include received entries that are not among the newest of their type. */
  readonly archived: boolean;
  /** The project whose received entries to read, if it is another one; see `resolveReaderProject`. */
  readonly reader?: ProjectPaths | undefined;
  /** False when nobody asks for the lines of received entries, which take a while to find. */
  readonly places?: boolean | undefined;
  readonly env: Env;
  readonly note: (message: string) => void;
}

/** A fork has the entries of its origin under a name of its own. Ids are unique only within a project, so texts count too. */
function withoutCopies(entries: readonly ProjectEntry[]): readonly ProjectEntry[] {
  const current = entries.filter(({ superseded_by }) => superseded_by === undefined);
  const byId = groupBy(current, ({ id }) => id);
  const first = ({ id, content }: ProjectEntry) => byId.get(id)?.find((each) => each.content === content);
  return entries.filter((entry) => entry.superseded_by !== undefined || first(entry) === entry);
}

export async function queryEntries(
  paths: ProjectPaths,
  wanted: EntryScope & { readonly own?: boolean },
  find: (sql: Sqlite, view: CacheView) => readonly CachedEntry[],
) {
  const { types, project, note, env, reader = paths } = wanted;
  const isAsked = wanted.own !== false;
  const read = types.map((type) => loadLocalEntries(paths, type, project, isAsked ? note : () => undefined));
  const own = (await Promise.all(read)).flat();
  const found = await readProjectCache(reader, env, note, (sql, view) => {
    const ofTypes = { ...view, types: view.types.filter((type) => types.includes(type)) };
    const flags = selectFlags(sql);
    const lineOf = wanted.places === false ? () => 0 : createExportLineLookup(sql, view);
    const copies = mapEntryTypes((type) => exportFilePath(reader, type));
    const entries = find(sql, ofTypes).map((each) => knownFrom(each, copies, flags, lineOf));
    return { entries, flags, common: selectAmbiguousIds(sql, view, own, entries) };
  });
  const named = (entry: ProjectEntry): ProjectEntry =>
    found?.common.has(entry.id) === true ? { ...entry, name: `${entry.origin ?? project}/${entry.id}` } : entry;
  const folder = findHubFolder(paths, env);
  // Sharing reports files that cannot be read.
  const versions = folder && (await readVersions(folder).catch(() => undefined));
  return {
    own: isAsked ? withHubMetadata(own, found?.flags ?? {}, project, versions).map(named) : [],
    received: withoutCopies(found?.entries ?? []).map(named),
    versions,
  };
}

/** Local entries first, in the order of the files; and what replaces each. @param ids only these are needed */
export async function loadEntriesWithReplacements(
  paths: ProjectPaths,
  wanted: EntryScope,
  ids: readonly string[] = [],
) {
  const { project, archived } = wanted;
  const { own, received, versions } = await queryEntries(paths, wanted, (sql, view) => {
    const named = ids.flatMap((id) => selectEntriesByReference(sql, view, id));
    const isNamed = new Set(named.map(({ entry }) => entry.sequence));
    const newest = ids.length > 0 ? selectReplacingEntries(sql, view) : selectNewestEntries(sql, view, archived);
    return [...named, ...newest.filter(({ entry }) => !isNamed.has(entry.sequence))];
  });
  const all = [...own, ...received];
  const replacedBy = findReplacements(all, project, versions);
  const entries = all.map((entry): ProjectEntry => {
    const others = replacedBy(entry).filter(({ origin }) => origin !== entry.origin);
    const replaced = others.map(({ origin = project, day }) => ({ project: origin, date: day }));
    return replaced.length === 0 ? entry : { ...entry, replaced_for: replaced };
  });
  return { entries, replacedBy, versions };
}

export const loadEntries = async (paths: ProjectPaths, wanted: EntryScope): Promise<ProjectEntry[]> =>
  (await loadEntriesWithReplacements(paths, wanted)).entries;

/**
 * Finds what a person or an agent means. Numbers come first, so that nobody can take one by using it as an id.
 * @param id a number, an id, or the beginning of one
 * @param versions of own entries; the file has the id of the first one, and others name the one that they read
 * @param isWhole for agents, which never shorten an id, but make mistakes
 * @throws HubError `usage` when several entries match
 */
export function matchEntry(
  entries: readonly ProjectEntry[],
  id: string,
  versions?: VersionIndex,
  isWhole = false,
): ProjectEntry | undefined {
  const ids = new Set(versions?.get(id)?.map((version) => version.id));
  const ways: readonly ((entry: ProjectEntry) => boolean)[] = [
    ({ sequence, shared_as = [] }) => [...shared_as, sequence].some((number) => String(number) === id),
    (entry) => entry.id === id || (entry.source === 'local' && ids.has(entry.id)),
    (entry) => !isWhole && entry.id.startsWith(id),
  ];
  const matching = ways.map((way) => entries.filter(way)).find(({ length }) => length > 0) ?? [];
  const names = [...new Set(matching.map((entry) => entry.name ?? entry.id))];
  if (names.length < 2) return matching[0];
  const some = [...names.slice(0, 5), ...(names.length > 5 ? ['…'] : [])].join(', ');
  throw new HubError('usage', `${names.length} entries match the id "${escapeLine(id)}". Give one of these: ${some}`);
}

/** @param named as for {@link matchEntry}, or `#12`, or with the project before it: `shop/0198a2` */
export async function findEntriesByReference(
  named: readonly string[],
  paths: ProjectPaths,
  wanted: EntryScope,
  isWhole = false,
) {
  const plain = named.map((each) => each.replace(/^#/, ''));
  const { entries, versions } = await loadEntriesWithReplacements(paths, wanted, plain);
  return plain.map((each) => {
    const [id = '', project] = each.split('/').reverse();
    const possible = entries.filter(({ origin = wanted.project }) => project === undefined || project === origin);
    return matchEntry(possible, id, versions, isWhole);
  });
}
