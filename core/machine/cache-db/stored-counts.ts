/**
 * Stores how many versions each project and each import has, because even counting in an index takes longer with every
 * entry. The counts are taken when they are first needed, and again once they are too far behind the log.
 */

import { isReadOnlyError, type Sqlite } from '../database/sqlite';
import { IMPORT_CONDITION, IMPORT_KEY, RECEIVED_TIME } from './feed-conditions';
import { fromIndex } from './partial-indexes';

/** Up to this many versions are quicker to read from the table than to find in an index that isn't in log order. */
export const MAX_UNINDEXED_RANGE = 100;

/**
 * The tables of counts. The triggers discard the counts when a counted entry changes. Inserting has no trigger, because
 * that would make SQLite flush the full-text index.
 */
export const COUNT_STATEMENTS = `
  create table project_counts (origin text, versions integer);
  create table import_counts (key text, origin text, client text, received_at text, last integer, n integer,
    written text, first integer, first_received text, types text);
  create table counts_state (sequence integer not null, entries integer not null);
  create trigger discard_counts_on_delete after delete on entries begin delete from counts_state; end;
  create trigger discard_counts_on_update after update on entries
  when new.newest is null or exists (select 1 from import_counts where origin = old.origin and old.sequence between first and last)
  begin delete from counts_state; end;`;

/** Describes each import by its last version. A version that has a newer one isn't counted. */
export const buildImportCountQuery = (clauses: string): string => `
  select key, origin, json_extract(line, '$.client') client, ${RECEIVED_TIME} received_at, last, n,
    last_written written, first, first_received, types
  from (select ${IMPORT_KEY} key, max(sequence) last, count(*) n, max(written) last_written, min(sequence) first,
      min(${RECEIVED_TIME}) first_received, json_group_array(distinct type) types
    ${clauses} and newest is null group by 1) cross join entries on sequence = last`;

/**
 * Returns the sequence number up to which versions were counted, or undefined if the counts are stale. They stay valid
 * while only a few versions have been added since, and none of those is part of an import.
 */
function selectCountedSequence(sql: Sqlite): number | undefined {
  const [state] = sql.all('select sequence, totals.entries - counts_state.entries added from counts_state, totals');
  if (state === undefined || Number(state['added']) > MAX_UNINDEXED_RANGE) return undefined;
  const sequence = Number(state['sequence']);
  const query = `select count(*) n from entries not indexed where sequence > ? and ${IMPORT_CONDITION} is not true`;
  // Fewer also means that a version was inserted before the end of the log.
  return sql.all(query, sequence)[0]?.['n'] === state['added'] ? sequence : undefined;
}

function recount(sql: Sqlite): void {
  sql.exec(`delete from project_counts; delete from import_counts; delete from counts_state;
    insert into project_counts select origin, count(*) from entries indexed by by_origin group by origin;
    insert into import_counts ${buildImportCountQuery(fromIndex('imports'))};
    insert into counts_state select (select coalesce(max(sequence), 0) from entries), entries from totals`);
}

/**
 * Makes sure that `import_counts` has every import, and `project_counts` every version up to a sequence number.
 * @returns that sequence number, or undefined if the file is read-only, and the caller must count for itself
 */
export function updateStoredCounts(sql: Sqlite): number | undefined {
  try {
    const sequence = selectCountedSequence(sql);
    if (sequence !== undefined) return sequence;
    recount(sql);
    return selectCountedSequence(sql);
  } catch (error) {
    if (isReadOnlyError(error)) return undefined;
    throw error;
  }
}
