/**
 * Reads the current flags from the cache. A "flag" is a reader's report that an entry is outdated or wrong. A "mark" is
 * the log line that sets or clears one. Each mark is stored for the version that it names, and this file combines the
 * marks on all versions into the entry's one flag.
 */

import { entryKey, type Flag, type StoredEntry } from '../../model/entry/entry';
import { type FlagMark, resolveFlag } from '../../model/lifecycle/flags';
import type { Version } from '../../model/lifecycle/lifecycle';
import { findSuccessorReference } from '../../model/lifecycle/references';
import type { EntryFlags } from '../../model/sync/entry-flags';
import type { SequencedMark } from '../../model/sync/validate-incoming';
import type { SqlRow, Sqlite } from '../database/sqlite';
import { CachedVersions } from './version-source';

/** Where in the log a version's flag was last set or cleared. */
type MarkPosition = Pick<SequencedMark, 'type' | 'sequence'>;

export function saveMarkPosition(sql: Sqlite, origin: string, id: string, { type, sequence }: MarkPosition): void {
  sql.run('insert or replace into flag_positions values (?, ?, ?, ?)', origin, id, type, sequence);
}

function selectMarkPosition(sql: Sqlite, origin: string, id: string): MarkPosition | undefined {
  const [row] = sql.all('select type, sequence from flag_positions where origin = ? and id = ?', origin, id);
  return row as MarkPosition | undefined;
}

/** Whether a version's flag was set or cleared after a position in the log. */
export const hasMarkAfter = (sql: Sqlite, origin: string, id: string, sequence: number): boolean =>
  (selectMarkPosition(sql, origin, id)?.sequence ?? 0) > sequence;

/** Removes the text of the flag that was set at a position in the log, if its version still has that flag. */
export function eraseFlagReason(sql: Sqlite, origin: string, sequence: number): void {
  sql.run(
    `update flags set flag = json_set(flag, '$.reason', '')
     where origin = ?1 and id in (select id from flag_positions where origin = ?1 and sequence = ?2)`,
    origin,
    sequence,
  );
}

/**
 * Selects all versions of the flagged entries that have more than one. The unary plus stops SQLite from scanning a
 * whole project with the index on `origin`.
 */
const FLAGGED_VERSIONS = `with heads (origin, head) as (
    select e.origin, coalesce(e.newest, e.id) from flags f cross join entries e on e.id = f.id and +e.origin = f.origin
      where e.newest is not null or e.supersedes is not null
    union
    select e.origin, coalesce(e.newest, e.id) from flags f cross join entries e on e.origin = f.origin and e.supersedes = f.id)
  select head, line, sequence from heads h cross join entries e on e.origin = h.origin and e.newest = head
  union all
  select head, line, sequence from heads h cross join entries e on e.id = head and +e.origin = h.origin
  order by sequence`;

const getRowKey = (row: SqlRow): string => entryKey({ origin: String(row['origin']), id: String(row['id']) });

/** Selects the last mark on each version, including earlier versions that the subscription doesn't cover. */
function selectMarks(sql: Sqlite, versions: readonly StoredEntry[], flags: EntryFlags): FlagMark[] {
  const sequencesById = new Map(versions.map(({ id, sequence }) => [id, sequence]));
  const marks: FlagMark[] = [];
  for (const { origin, type, id: versionId, supersedes } of versions) {
    const ids = supersedes === undefined || sequencesById.has(supersedes) ? [versionId] : [supersedes, versionId];
    for (const id of ids) {
      const flag = flags[entryKey({ origin, id })];
      const position = selectMarkPosition(sql, origin, id);
      // A flag may have no recorded position, as when it was copied from another cache.
      const sequence = position?.type === type ? position.sequence : flag && sequencesById.get(id);
      if (sequence !== undefined) marks.push({ id, sequence, flag });
    }
  }
  return marks;
}

/** Returns a test for whether a version retires its entry in favor of one that is still a draft or a proposal. */
export function createPrematurityTest({ lifecycles }: CachedVersions): (version: Version) => boolean {
  return (version) => findSuccessorReference(version.content) !== undefined && lifecycles.isPremature(version);
}

/** Whether any version has a flag, even one that a later version has answered. */
export const hasFlags = (sql: Sqlite, origin: string | undefined): boolean =>
  sql.all('select 1 from flags where origin = coalesce(?, origin) limit 1', origin ?? null).length > 0;

/** Selects each entry's current flag, under the key of every version. */
export function selectFlags(sql: Sqlite): EntryFlags {
  const rows = sql.all('select origin, id, flag from flags');
  if (rows.length === 0) return {};

  const storedFlags = Object.fromEntries(rows.map((row) => [getRowKey(row), JSON.parse(String(row['flag'])) as Flag]));
  const currentFlags = new Map(Object.entries(storedFlags));
  const flaggedVersions = sql
    .all(FLAGGED_VERSIONS)
    .map(({ head, line }) => ({ head: String(head), entry: JSON.parse(String(line)) as StoredEntry }));
  const isPremature = createPrematurityTest(new CachedVersions(sql));

  // A flag never moves to a version of another type, whose readers may not be allowed to read the flag.
  for (const chain of Map.groupBy(
    flaggedVersions,
    ({ head, entry }) => `${entry.origin} ${entry.type} ${head}`,
  ).values()) {
    const versions = chain.map(({ entry }) => entry);
    const flag = resolveFlag(versions, selectMarks(sql, versions, storedFlags), isPremature);
    for (const key of versions.map(entryKey)) {
      if (flag === undefined) currentFlags.delete(key);
      else currentFlags.set(key, flag);
    }
  }

  return Object.fromEntries(currentFlags);
}
