/** Reads the current flags from the cache. Marks are stored per version, and combined per entry here. */
import { groupBy } from '../../base/group-by';
import { entryKey, type Flag, type StoredEntry } from '../../entry/entry';
import { type EntryFlags, type FlagMark, resolveFlag } from '../../sync/entry-flags';
import type { SequencedMark } from '../../sync/validate-incoming';
import type { SqlRow, Sqlite } from '../database/sqlite';

type MarkPosition = Pick<SequencedMark, 'type' | 'sequence'>;

/**
 * Positions are stored in the `flags` table, under the version's ID plus this suffix, which no entry ID can contain. A
 * new table would need a migration, after which an earlier release on the same machine would refuse to open the cache.
 */
const POSITION_SUFFIX = ' position';

/** Records where in the log a version's flag was last set or cleared. */
export function saveMarkPosition(sql: Sqlite, { origin, type, sequence }: SequencedMark, id: string): void {
  const position = JSON.stringify({ type, sequence } satisfies MarkPosition);
  sql.run('insert or replace into flags values (?, ?, ?)', origin, id + POSITION_SUFFIX, position);
}

function selectMarkPosition(sql: Sqlite, origin: string, id: string): MarkPosition | undefined {
  const [row] = sql.all('select flag from flags where origin = ? and id = ?', origin, id + POSITION_SUFFIX);
  return row && (JSON.parse(String(row['flag'])) as MarkPosition);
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
  return versions.flatMap(({ origin, type, id: versionId, supersedes }) => {
    const ids = supersedes === undefined || sequencesById.has(supersedes) ? [versionId] : [supersedes, versionId];
    return ids.flatMap((id) => {
      const flag = flags[entryKey({ origin, id })];
      const position = selectMarkPosition(sql, origin, id);
      // Flags that an earlier release stored, or that were copied from another cache, have no recorded position.
      const sequence = position?.type === type ? position.sequence : flag && sequencesById.get(id);
      return sequence === undefined ? [] : [{ id, sequence, flag }];
    });
  });
}

/** Selects each entry's current flag, under the key of every version. */
export function selectFlags(sql: Sqlite): EntryFlags {
  const rows = sql.all('select origin, id, flag from flags where instr(id, ?) = 0', POSITION_SUFFIX);
  if (rows.length === 0) return {};
  const storedFlags = Object.fromEntries(rows.map((row) => [getRowKey(row), JSON.parse(String(row['flag'])) as Flag]));
  const currentFlags = new Map(Object.entries(storedFlags));
  const flaggedVersions = sql
    .all(FLAGGED_VERSIONS)
    .map(({ head, line }) => ({ head: String(head), entry: JSON.parse(String(line)) as StoredEntry }));
  // A flag never moves to a version of another type, whose readers may not be allowed to read the flag.
  for (const chain of groupBy(flaggedVersions, ({ head, entry }) => `${entry.origin} ${entry.type} ${head}`).values()) {
    const versions = chain.map(({ entry }) => entry);
    const flag = resolveFlag(versions, selectMarks(sql, versions, storedFlags));
    for (const key of versions.map(entryKey)) {
      if (flag === undefined) currentFlags.delete(key);
      else currentFlags.set(key, flag);
    }
  }
  return Object.fromEntries(currentFlags);
}
