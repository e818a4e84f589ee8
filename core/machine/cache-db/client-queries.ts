/** Finds out from the local cache who writes on the hub. */

import type { Sqlite } from '../database/sqlite';

/** An entry's client isn't indexed, so only this many of the newest versions are read. */
const MAX_READ_VERSIONS = 5_000;

/** Lists the clients that have shared a recent version. */
export function selectRecentClients(sql: Sqlite): string[] {
  const query = `select distinct json_extract(line, '$.client') as client
    from (select line from entries order by sequence desc limit ${MAX_READ_VERSIONS})`;
  return sql.all(query).map((row) => String(row['client']));
}
