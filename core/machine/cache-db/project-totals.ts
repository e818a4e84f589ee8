/** Counts and lists the cached entries and rules of each project, without parsing them. */

import type { EntryType } from '../../model/entry/entry';
import { parseStanding } from '../../model/entry/standing';
import type { DeclaredStage } from '../../model/fields/status';
import type { Sqlite } from '../database/sqlite';
import { selectSyncProgress } from './entry-cache';
import { WAS_NEVER_RECORD } from './feed-conditions';
import { RULE_SEQUENCES } from './queries';
import { updateStoredCounts } from './stored-counts';

export interface ProjectTotals {
  readonly name: string;
  readonly entries: number;
  readonly rules: number;
  /** When the hub received the project's latest entry or rule (RFC 3339), or null if there is none. */
  readonly last_activity: string | null;
  readonly archived?: true | undefined;
}

/**
 * Counts each project's entries and rules, most recently active project first. Leaves out older versions and deleted
 * rules.
 */
export function selectProjectTotals(sql: Sqlite): ProjectTotals[] {
  const isRule = `+sequence in (${RULE_SEQUENCES})`;
  const totalsQuery = `select origin name, max(sequence) last,
      count(*) filter (where newest is null and not ${isRule}) entry_count,
      count(*) filter (where newest is null and ${isRule} and standing is not 'past') rule_count
    from entries group by origin`;
  const query = `select name, entry_count, rule_count, json_extract(line, '$.received_at') received_at
    from (${totalsQuery}) join entries on sequence = last order by last desc`;
  const archivedProjects = new Set(selectSyncProgress(sql)?.archived);
  return sql.all(query).map((row) => ({
    name: String(row['name']),
    entries: Number(row['entry_count']),
    rules: Number(row['rule_count']),
    last_activity: String(row['received_at']),
    ...(archivedProjects.has(String(row['name'])) && { archived: true as const }),
  }));
}

/** Counts each project's entries and rules of any stage. */
export function selectEntryCounts(sql: Sqlite): ReadonlyMap<string, number> {
  const olderQuery = 'select count(*) from entries indexed by replaced where origin = name and newest is not null';
  // Subtract the entries that were mistaken for records. Each has an earlier version, so this small index finds them.
  const omittedQuery = `select count(*) from entries indexed by changes
    where origin = name and supersedes is not null and newest is null and ${WAS_NEVER_RECORD}`;
  const countedSequence = updateStoredCounts(sql);
  const versionsQuery =
    countedSequence === undefined
      ? 'select origin name, count(*) versions from entries indexed by by_origin group by origin'
      : `select origin name, sum(versions) versions from (select origin, versions from project_counts
          union all select origin, 1 from entries not indexed where sequence > ${countedSequence}) group by origin`;
  const query = `select name, versions - (${olderQuery}) - (${omittedQuery}) n from (${versionsQuery})`;
  return new Map(sql.all(query).map(({ name, n }) => [String(name), Number(n)]));
}

export interface EntrySummary {
  readonly sequence: number;
  readonly id: string;
  readonly type: EntryType;
  readonly written: string;
  /** Missing if the entry has other versions, is a draft or names a successor, because its text alone can't tell then. */
  readonly declaredStage: DeclaredStage | undefined;
}

/** Selects the newest versions of a project's entries, in log order. */
export function selectEntrySummaries(sql: Sqlite, origin: string, afterSequence: number, limit: number) {
  const isPlain = `supersedes is null and not instr(line, '"draft":') and not instr(line, 'Superseded by')`;
  const query = `select sequence, id, type, written, case when ${isPlain} then standing end standing
    from entries indexed by by_origin where origin = ? and sequence > ? and newest is null and not ${WAS_NEVER_RECORD}
    order by sequence limit ?`;
  return sql
    .all(query, origin, afterSequence, limit)
    .map(({ standing, ...row }) => ({ ...row, declaredStage: parseStanding(standing) }) as EntrySummary);
}
