/** Finds the cached entries that come from ADRs ("records"). Such an entry names its file in a `Source` field. */

import type { StoredEntry } from '../../model/entry/entry';
import { parseFileVia } from '../../model/entry/file-via';
import { SOURCE_MARKER } from '../../model/fields/markers';
import { describeRecord } from '../../reading/view/entry-view';
import { isReferenced, type RecordReference } from '../../reading/view/record-reference';
import type { Sqlite } from '../database/sqlite';
import { CACHED_ENTRY_COLUMNS, type CachedEntry, toCachedEntry } from './queries';

const NEWEST_DECISIONS = `+type = 'decision' and newest is null`;

/** A decision's newest version, and the names of all of its versions, oldest first. */
export interface CachedChain {
  readonly newest: CachedEntry;
  readonly versions: readonly Pick<StoredEntry, 'id' | 'sequence'>[];
}

/** Selects a project's decisions that name a source, newest first. */
export function selectRecordChains(sql: Sqlite, origin: string): CachedChain[] {
  const earlierQuery =
    'select id, sequence, newest from entries where origin = ? and newest is not null order by sequence';
  const earlierVersions = Map.groupBy(sql.all(earlierQuery, origin), ({ newest }) => newest);
  const query = `select ${CACHED_ENTRY_COLUMNS} from entries
    where origin = ? and ${NEWEST_DECISIONS} and instr(line, ?) order by sequence desc`;
  return sql.all(query, origin, SOURCE_MARKER).map((row) => {
    const newest = toCachedEntry(row);
    const earlier = (earlierVersions.get(newest.entry.id) ?? []) as unknown as CachedChain['versions'];
    return { newest, versions: [...earlier, newest.entry] };
  });
}

/** Maps each project to the ID of the repository from which it last shared a file. */
export function selectRepositoryIds(sql: Sqlite): Map<string, string | undefined> {
  // Both parts read only a few rows of each project.
  const query = `with recursive origins(name) as (
      select min(origin) from entries
      union all select (select min(origin) from entries where origin > name) from origins where name is not null)
    select name, (select json_extract(line, '$.meta.via')
      from (select line from entries where origin = name order by sequence desc limit 50)
      where instr(line, '"file in repository ') limit 1) via
    from origins where name is not null`;
  return new Map(sql.all(query).map(({ name, via }) => [String(name), parseFileVia(String(via))?.repository]));
}

/** Selects the newest versions of the records, and of their copies, that have a label or a path. */
export function selectReferencedRecords(sql: Sqlite, reference: RecordReference): CachedEntry[] {
  const origins = reference.project === undefined ? [] : [reference.project];
  const hint = JSON.stringify(reference.path ?? String(reference.number?.value)).slice(1, -1);
  const query = `select ${CACHED_ENTRY_COLUMNS} from entries
    where ${origins.length === 0 ? '' : 'origin = ? and'} ${NEWEST_DECISIONS} and instr(line, ?) and instr(line, ?)`;
  return sql
    .all(query, ...origins, SOURCE_MARKER, hint)
    .map(toCachedEntry)
    .filter(({ entry }) => isReferenced(describeRecord(entry) ?? {}, reference));
}
