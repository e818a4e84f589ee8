/** Every entry that a project has on this machine: its own from the local files, and those that it has received. */
import { lineCounter, lineNumberAt } from '../../markdown/blocks';
import type { TaskState } from '../../markdown/model';
import { entryKey, type EntryType, type Flag, type StoredEntry, titleOf } from '../../entry/entry';
import { byType } from '../../entry/entry-types';
import { hidingProblems } from '../../markdown/diagnose';
import { HubError, onFault } from '../../base/errors';
import { visibleLine } from '../../entry/untrusted-text';
import { groupBy } from '../../base/group-by';
import { findHubFolder } from '../state/hub-folder';
import { readContextFile } from '../project/context-file';
import type { Env } from '../../machine/files/platform';
import type { Sqlite } from '../../machine/database/sqlite';
import {
  commonIds,
  copiedPlaces,
  entriesNamed,
  type FoundEntry,
  newestEntries,
  replacingEntries,
  type View,
} from '../../machine/cache-db/queries';
import { flagsIn } from '../../machine/cache-db/entry-cache';
import { replacements } from '../../review/findings';
import type { Standing } from '../../entry/status';
import type { Flags } from '../../sync/entry-flags';
import { localIdOf } from '../project/local-entries';
import type { ProjectPaths } from '../project/project-directory';
import { copyFile } from '../cache/markdown-export';
import { readReceived } from '../cache/project-cache';
import { readVersions, type Versions } from '../publish/entry-versions';

export interface KnownEntry {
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
  /** By its own words; see `standingOf`. */
  readonly standing?: Standing | undefined;
  /** Somebody says that it is outdated or wrong. */
  readonly flag?: Flag | undefined;
  /** Other projects that have replaced it for themselves. It holds all the same where it comes from. */
  readonly replaced_for?: readonly { readonly project: string; readonly date: string }[];
}

export async function ownEntries(
  paths: ProjectPaths,
  type: EntryType,
  project: string,
  note: (message: string) => void,
): Promise<KnownEntry[]> {
  // The other files can still answer.
  const notText = (): void =>
    note(`${paths.files[type]} is not UTF-8 text, so ctx leaves it out. Save it as UTF-8 in your editor.`);
  const read = await readContextFile(paths, type).catch(onFault(notText, 'bad_data'));
  if (read === undefined) return [];
  const { file, text, outline, document } = read;
  const lineOf = lineCounter(text);
  // What was meant as an entry, but is none.
  const [first, ...more] = hidingProblems(document, text, outline);
  const rest = more.length === 0 ? '' : ` (and ${more.length} more: "ctx doctor", or the editor)`;
  if (first !== undefined) note(`${file}:${lineNumberAt(text, first.span.start)}: ${first.message}${rest}`);
  return document.entries.map((entry) => {
    const { title, date, content, section, state, tags } = entry;
    const place = { id: localIdOf(entry, project), file, line: lineOf(entry.span.start) };
    return { source: 'local', ...place, type, title, date, content, section, state, tags };
  });
}

function knownFrom(
  { entry, newest, standing }: FoundEntry,
  copies: Readonly<Record<EntryType, string>>,
  flags: Flags,
  lineOf: (entry: StoredEntry) => number,
): KnownEntry {
  const { id, type, content, timestamp, origin, client, sequence, received_at, supersedes } = entry;
  const what = { id, type, title: titleOf(content), date: timestamp.slice(0, 10), content, tags: [], standing };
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
function withHubFacts(
  own: readonly KnownEntry[],
  flags: Flags,
  project: string,
  versions: Versions | undefined,
): readonly KnownEntry[] {
  return own.map((entry) => {
    const shared = (versions?.get(entry.id) ?? []).filter(({ sequence = 0 }) => sequence > 0);
    const id = shared.at(-1)?.id;
    const flag = id === undefined ? undefined : flags[entryKey({ origin: project, id })];
    const numbers = shared.flatMap(({ sequence = 0 }) => sequence);
    return { ...entry, ...(id === undefined ? {} : { shared_as: numbers }), ...(flag === undefined ? {} : { flag }) };
  });
}

export interface Wanted {
  readonly types: readonly EntryType[];
  readonly project: string;
  /** Whether to include received entries that are not among the newest of their type. */
  readonly archived: boolean;
  /** The project whose received entries to read, if it is another one; see `readerIn`. */
  readonly reader?: ProjectPaths | undefined;
  /** False when nobody asks for the lines of received entries, which take a while to find. */
  readonly places?: boolean | undefined;
  readonly env: Env;
  readonly note: (message: string) => void;
}

/** A fork has the entries of its origin under a name of its own. Ids are unique only within a project, so texts count too. */
function withoutCopies(entries: readonly KnownEntry[]): readonly KnownEntry[] {
  const current = entries.filter(({ superseded_by }) => superseded_by === undefined);
  const byId = groupBy(current, ({ id }) => id);
  const first = ({ id, content }: KnownEntry) => byId.get(id)?.find((each) => each.content === content);
  return entries.filter((entry) => entry.superseded_by !== undefined || first(entry) === entry);
}

export async function known(
  paths: ProjectPaths,
  wanted: Wanted & { readonly own?: boolean },
  find: (sql: Sqlite, view: View) => readonly FoundEntry[],
) {
  const { types, project, note, env, reader = paths } = wanted;
  const isAsked = wanted.own !== false;
  const read = types.map((type) => ownEntries(paths, type, project, isAsked ? note : () => undefined));
  const own = (await Promise.all(read)).flat();
  const found = await readReceived(reader, env, note, (sql, view) => {
    const ofTypes = { ...view, types: view.types.filter((type) => types.includes(type)) };
    const flags = flagsIn(sql);
    const lineOf = wanted.places === false ? () => 0 : copiedPlaces(sql, view);
    const copies = byType((type) => copyFile(reader, type));
    const entries = find(sql, ofTypes).map((each) => knownFrom(each, copies, flags, lineOf));
    return { entries, flags, common: commonIds(sql, view, own, entries) };
  });
  const named = (entry: KnownEntry): KnownEntry =>
    found?.common.has(entry.id) === true ? { ...entry, name: `${entry.origin ?? project}/${entry.id}` } : entry;
  const folder = findHubFolder(paths, env);
  // Sharing reports files that cannot be read.
  const versions = folder && (await readVersions(folder).catch(() => undefined));
  return {
    own: isAsked ? withHubFacts(own, found?.flags ?? {}, project, versions).map(named) : [],
    received: withoutCopies(found?.entries ?? []).map(named),
    versions,
  };
}

/** Local entries first, in the order of the files; and what replaces each. @param ids only these are needed */
export async function knownAndReplaced(paths: ProjectPaths, wanted: Wanted, ids: readonly string[] = []) {
  const { project, archived } = wanted;
  const { own, received, versions } = await known(paths, wanted, (sql, view) => {
    const named = ids.flatMap((id) => entriesNamed(sql, view, id));
    const isNamed = new Set(named.map(({ entry }) => entry.sequence));
    const newest = ids.length > 0 ? replacingEntries(sql, view) : newestEntries(sql, view, archived);
    return [...named, ...newest.filter(({ entry }) => !isNamed.has(entry.sequence))];
  });
  const all = [...own, ...received];
  const replacedBy = replacements(all, project, versions);
  const entries = all.map((entry): KnownEntry => {
    const others = replacedBy(entry).filter(({ origin }) => origin !== entry.origin);
    const replaced = others.map(({ origin = project, day }) => ({ project: origin, date: day }));
    return replaced.length === 0 ? entry : { ...entry, replaced_for: replaced };
  });
  return { entries, replacedBy, versions };
}

export const knownEntries = async (paths: ProjectPaths, wanted: Wanted): Promise<KnownEntry[]> =>
  (await knownAndReplaced(paths, wanted)).entries;

/**
 * Finds what a person or an agent means. Numbers come first, so that nobody can take one by using it as an id.
 * @param id a number, an id, or the beginning of one
 * @param versions of own entries; the file has the id of the first one, and others name the one that they read
 * @param isWhole for agents, which never shorten an id, but make mistakes
 * @throws HubError `usage` when several entries match
 */
export function entryMeant(
  entries: readonly KnownEntry[],
  id: string,
  versions?: Versions,
  isWhole = false,
): KnownEntry | undefined {
  const ids = new Set(versions?.get(id)?.map((version) => version.id));
  const ways: readonly ((entry: KnownEntry) => boolean)[] = [
    ({ sequence, shared_as = [] }) => [...shared_as, sequence].some((number) => String(number) === id),
    (entry) => entry.id === id || (entry.source === 'local' && ids.has(entry.id)),
    (entry) => !isWhole && entry.id.startsWith(id),
  ];
  const matching = ways.map((way) => entries.filter(way)).find(({ length }) => length > 0) ?? [];
  const names = [...new Set(matching.map((entry) => entry.name ?? entry.id))];
  if (names.length < 2) return matching[0];
  const some = [...names.slice(0, 5), ...(names.length > 5 ? ['…'] : [])].join(', ');
  throw new HubError('usage', `${names.length} entries match the id "${visibleLine(id)}". Give one of these: ${some}`);
}

/** @param named as for {@link entryMeant}, or `#12`, or with the project before it: `shop/0198a2` */
export async function entriesFor(named: readonly string[], paths: ProjectPaths, wanted: Wanted, isWhole = false) {
  const plain = named.map((each) => each.replace(/^#/, ''));
  const { entries, versions } = await knownAndReplaced(paths, wanted, plain);
  return plain.map((each) => {
    const [id = '', project] = each.split('/').reverse();
    const possible = entries.filter(({ origin = wanted.project }) => project === undefined || project === origin);
    return entryMeant(possible, id, versions, isWhole);
  });
}
