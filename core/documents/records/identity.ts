/**
 * Gives a record its ID, which is derived from its path, and finds the entry that it already has on a hub or as an
 * imported copy. That entry must be found even after the file was renamed or retitled, or it would be duplicated.
 */

import { deriveId } from '../../model/context-files/model';
import { toPlainTitle } from '../../model/entry/untrusted-text';
import type { Sha256 } from '../../model/protocol/log-line';
import type { RecordLocation } from './record';

/**
 * The ID under which a record is first imported, shared or mirrored. It leaves out the project, whose name can change.
 */
export const deriveRecordId = ({ path, key }: RecordLocation, sha256: Sha256): string =>
  deriveId('import', 'decision', `${path}\n${key}`, sha256);

export interface RecordName extends RecordLocation {
  readonly title: string;
  readonly summary?: string | undefined;
  /** The paths that it had before Git shows a rename, newest first. */
  readonly formerPaths?: readonly string[] | undefined;
}

/** A shared entry or an imported copy that a record may continue. An erased entry has only IDs. */
export interface KnownEntry {
  /** The IDs of its versions. */
  readonly ids: readonly string[];
  readonly path: string | undefined;
  readonly title: string | undefined;
  /** Set only for the draft of a record, because a review may change its number, its file's name and its title. */
  readonly draft?: { readonly summary: string } | undefined;
}

/** Lists the ID that is derived from a record's path, and then those from its former paths. */
export const listRecordIds = ({ path, key, formerPaths = [] }: RecordName, sha256: Sha256): string[] =>
  [path, ...formerPaths].map((file) => deriveRecordId({ path: file, key }, sha256));

/** One way to recognize a record. A record and an entry match if their lists have a key in common. */
interface Evidence {
  readonly ofRecord: (record: RecordName) => readonly string[];
  readonly ofEntry: (entry: KnownEntry) => readonly string[];
  /** Weak evidence is used only if no other record or entry has the same key. */
  readonly isWeak?: boolean;
}

const toTextKeys = (text = ''): string[] => (text === '' ? [] : [toPlainTitle(text).toLowerCase()]);

const inFile = (path: string | undefined, keys: readonly string[]): string[] =>
  path === undefined ? [] : keys.map((key) => `${path}\n${key}`);

/** Returns `use-postgres` for `doc/adr/0026-use-postgres.md`. */
const getSlug = (path = ''): string | undefined => /\d[-_ ](\p{L}[^/]*)\.\w+$/u.exec(path.slice(-300))?.[1];

/**
 * Lists the ways to recognize a record, strongest first:
 * 1. the same path and ID;
 * 2. the same path and title, and then the path alone;
 * 3. the same two for a former path;
 * 4. the ID alone, if the entry has no file anymore;
 * 5. for an entry whose file is gone, the same title, or for a draft the same file name or summary.
 */
function listEvidence(allRecords: readonly RecordName[], sha256: Sha256): readonly Evidence[] {
  const recordsByPath = Map.groupBy(allRecords, ({ path }) => path);
  const byPaths = (getPaths: (record: RecordName) => readonly string[]): Evidence[] => [
    {
      ofRecord: (record) => getPaths(record).flatMap((path) => inFile(path, toTextKeys(record.title))),
      ofEntry: ({ path, title }) => inFile(path, toTextKeys(title)),
    },
    {
      // In a decision log, the path alone doesn't say which record is meant.
      ofRecord: (record) => (recordsByPath.get(record.path)?.length === 1 ? getPaths(record) : []),
      ofEntry: ({ path }) => (path === undefined ? [] : [path]),
    },
  ];

  const hasLostFile = ({ path }: KnownEntry): boolean => path !== undefined && !recordsByPath.has(path);
  const byText = (
    ofRecord: (record: RecordName) => string | undefined,
    ofEntry: (entry: KnownEntry) => string | undefined,
  ): Evidence => ({
    ofRecord: (record) => toTextKeys(ofRecord(record)),
    ofEntry: (entry) => (hasLostFile(entry) ? toTextKeys(ofEntry(entry)) : []),
    isWeak: true,
  });

  return [
    {
      ofRecord: (record) => inFile(record.path, [deriveRecordId(record, sha256)]),
      ofEntry: ({ path, ids }) => inFile(path, ids),
    },
    ...byPaths(({ path }) => [path]),
    ...byPaths(({ formerPaths = [] }) => formerPaths),
    {
      ofRecord: (record) => listRecordIds(record, sha256),
      ofEntry: (entry) => (entry.path === undefined || hasLostFile(entry) ? entry.ids : []),
    },
    byText(
      ({ title }) => title,
      ({ title }) => title,
    ),
    byText(
      ({ path }) => getSlug(path),
      ({ draft, path }) => draft && getSlug(path),
    ),
    byText(
      ({ summary }) => summary,
      ({ draft }) => draft?.summary,
    ),
  ];
}

/**
 * Finds the entry that each record already has. No entry is used twice, and of equal matches, the first wins.
 * @param allRecords the project's records, if only some of them are to be matched
 */
export function matchRecords<R extends RecordName, E extends KnownEntry>(
  records: readonly R[],
  entries: readonly E[],
  sha256: Sha256,
  allRecords: readonly RecordName[] = records,
): Map<R, E> {
  const pairs = new Map<R, E>();
  const freeEntries = new Set(entries);
  for (const { ofRecord, ofEntry, isWeak = false } of listEvidence(allRecords, sha256)) {
    if (freeEntries.size === 0 || pairs.size === records.length) break;
    const keyedEntries = [...freeEntries].flatMap((entry) => ofEntry(entry).map((key) => ({ key, entry })));
    const entriesByKey = Map.groupBy(keyedEntries, ({ key }) => key);
    const unpaired = records.filter((record) => !pairs.has(record));
    const rivals = Map.groupBy(isWeak ? unpaired : [], (record) => ofRecord(record).join('\n'));

    for (const record of unpaired) {
      const keys = ofRecord(record);
      if (isWeak && rivals.get(keys.join('\n'))?.length !== 1) continue;
      const matches = keys.flatMap((key) => entriesByKey.get(key) ?? []);
      const { entry } = matches.find((match) => freeEntries.has(match.entry)) ?? {};
      if (entry === undefined || (isWeak && matches.length > 1)) continue;
      pairs.set(record, entry);
      freeEntries.delete(entry);
    }
  }
  return pairs;
}
