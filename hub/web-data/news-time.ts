/** Decides whether the timeline lists an entry when it arrived, as the editor's feed does, or when it was written. */
import { BACKLOG_TOOL_SUFFIX } from '../../core/entry/backlog';
import type { StoredEntry } from '../../core/entry/entry';
import { MIRROR_TOOL_PREFIX } from '../../core/entry/mirror-meta';
import { BACKLOG_AGE_MS } from '../../core/entry/read-mark';
import { DAY_MS } from '../../core/base/units';
import type { Sqlite } from '../../core/machine/database/sqlite';
import type { EntryRow } from '../../core/protocol/web-api';

const TOOL = `coalesce(json_extract(line, '$.meta.tool'), '')`;
const RECEIVED = `json_extract(line, '$.received_at')`;

/**
 * The arrival of an entry that is news, and otherwise null. This follows `isBacklog`, except that a mirror marks its
 * backlog itself, so any other record of it was just merged, however old its date is.
 */
const NEWS_TIME = `iif(${TOOL} not glob '*${BACKLOG_TOOL_SUFFIX}' and (supersedes is not null or ${TOOL} glob '${MIRROR_TOOL_PREFIX}*'
  or julianday(${RECEIVED}) - julianday(written) <= ${BACKLOG_AGE_MS / DAY_MS}), ${RECEIVED}, null)`;

/** An index stores this expression. If it changes, give that index a new name. */
export const LISTED_TIME = `coalesce(${NEWS_TIME}, written)`;

/** Identifies each entry by the sequence number of its newest version, which is a draft. */
export interface DraftPlaces {
  /** The entries whose drafts have expired or were withdrawn. */
  readonly ended: readonly number[];
  /** The version that still counts, for each draft edit or retirement. The entry is as old as that version. */
  readonly counted: ReadonlyMap<number, number>;
}

export const NO_DRAFTS: DraftPlaces = { ended: [], counted: new Map() };

/** Selects the fields of a row that say how new it is. */
export function selectNews(
  sql: Sqlite,
  { sequence }: Pick<StoredEntry, 'sequence'>,
  drafts: DraftPlaces,
): Partial<Pick<EntryRow, 'news_at' | 'news_sequence' | 'written_at'>> {
  const counted = drafts.counted.get(sequence);
  const query = `select ${NEWS_TIME} time, written from entries where sequence = ?`;
  const { time, written } = sql.all(query, counted ?? sequence)[0] ?? {};
  return {
    news_at: typeof time === 'string' ? time : undefined,
    ...(counted !== undefined && typeof written === 'string' && { news_sequence: counted, written_at: written }),
  };
}
