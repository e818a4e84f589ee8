/**
 * Indexes that let a query skip the entries' text. They aren't migrations, so older versions of ctx can still use the
 * file. SQLite keeps them up to date whichever version writes, so they need no catching up.
 */

import type { Sqlite } from '../database/sqlite';
import { ARRIVAL_CONDITION, IMPORT_CONDITION, IMPORT_KEY, RECEIVED_TIME } from './feed-conditions';

/**
 * Other versions of ctx rely on these definitions, so give an index a new name if its condition or columns change.
 * The hub's file has these indexes too, so a name must not be one that its `INDEX_STATEMENTS` create or drop.
 */
const INDEXES = {
  arrivals: { columns: 'sequence, origin, type', condition: ARRIVAL_CONDITION },
  mentioning: {
    columns: 'sequence',
    condition: `${ARRIVAL_CONDITION} and instr(json_extract(line, '$.content'), '@')`,
  },
  imports: { columns: `newest, ${IMPORT_KEY}, written, sequence, type, ${RECEIVED_TIME}`, condition: IMPORT_CONDITION },
  drafted: { columns: 'origin', condition: `instr(line, '"draft":')` },
  proposed: { columns: 'origin', condition: `standing = 'proposed'` },
} as const;

type PartialIndex = keyof typeof INDEXES;

/** @param existingNames the names of the file's tables and indexes */
export function createPartialIndexes(sql: Sqlite, existingNames: ReadonlySet<unknown>): void {
  for (const [name, { columns, condition }] of Object.entries(INDEXES))
    if (!existingNames.has(name)) sql.exec(`create index ${name} on entries (${columns}) where ${condition}`);
}

/**
 * Builds the `from` and `where` clauses for the versions in an index. A cache on a read-only disk may lack the index,
 * and then gives the same rows more slowly.
 */
export function fromIndex(sql: Sqlite, name: PartialIndex): string {
  const exists = sql.all('select 1 from sqlite_master where name = ?', name).length > 0;
  return `from entries ${exists ? `indexed by ${name}` : ''} where ${INDEXES[name].condition}`;
}
