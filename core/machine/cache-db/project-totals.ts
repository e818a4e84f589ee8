/** Counts the cached entries and rules of each project. */
import type { Sqlite } from '../database/sqlite';
import { RULE_SEQUENCES } from './queries';

export interface ProjectTotals {
  readonly name: string;
  readonly entries: number;
  readonly rules: number;
  /** When the hub received the project's latest entry or rule (RFC 3339), or null if there is none. */
  readonly last_activity: string | null;
}

/** Lists the most recently active project first. Older versions and deleted rules don't count. */
export function selectProjectTotals(sql: Sqlite): ProjectTotals[] {
  const isRule = `+sequence in (${RULE_SEQUENCES})`;
  const totalsQuery = `select origin name, max(sequence) last,
      count(*) filter (where newest is null and not ${isRule}) entry_count,
      count(*) filter (where newest is null and ${isRule} and standing is not 'past') rule_count
    from entries group by origin`;
  const query = `select name, entry_count, rule_count, json_extract(line, '$.received_at') received_at
    from (${totalsQuery}) join entries on sequence = last order by last desc`;
  return sql.all(query).map((row) => ({
    name: String(row['name']),
    entries: Number(row['entry_count']),
    rules: Number(row['rule_count']),
    last_activity: String(row['received_at']),
  }));
}
