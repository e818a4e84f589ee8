/** Decides whether the timeline lists an entry when it arrived, as the editor's feed does, or when it was written. */
import { BACKLOG_TOOL_SUFFIX } from '../../core/entry/backlog';
import type { StoredEntry } from '../../core/entry/entry';
import { MIRROR_TOOL_PREFIX } from '../../core/entry/mirror-meta';
import { BACKLOG_AGE_MS } from '../../core/entry/read-mark';
import { DAY_MS } from '../../core/base/units';
import type { Sqlite } from '../../core/machine/database/sqlite';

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

export function selectNewsTime(sql: Sqlite, { sequence }: Pick<StoredEntry, 'sequence'>): string | undefined {
  const time = sql.all(`select ${NEWS_TIME} time from entries where sequence = ?`, sequence)[0]?.['time'];
  return typeof time === 'string' ? time : undefined;
}
