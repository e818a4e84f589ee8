/**
 * The SQL conditions that tell news from imports. Indexes on disk contain them, and SQLite uses such an index only for
 * the same condition, so a changed condition needs an index with a new name.
 */

import { DAY_MS } from '../../base/units';
import { BACKLOG_AGE_MS, BACKLOG_TOOL_SUFFIX, NEWS_TOOL_SUFFIX, REPEAT_TOOL_SUFFIX } from '../../model/entry/backlog';
import { WITHDRAW_TOOL } from '../../model/entry/stage';
import { STATUS_MARKER } from '../../model/fields/markers';
import { NOT_A_RECORD_STATUS } from '../../model/lifecycle/verdicts';

/** The first test needs no parsing. */
const buildMarkCondition = (suffix: string): string =>
  `(instr(line, '${suffix}"') and json_extract(line, '$.meta.tool') glob '*${suffix}')`;

const HAS_BACKLOG_MARK = buildMarkCondition(BACKLOG_TOOL_SUFFIX);
const HAS_NEWS_MARK = buildMarkCondition(NEWS_TOOL_SUFFIX);
export const REPEAT_CONDITION = buildMarkCondition(REPEAT_TOOL_SUFFIX);
export const RECEIVED_TIME = `json_extract(line, '$.received_at')`;

/** See `isBacklog`. */
export const BACKLOG_CONDITION = `(${HAS_BACKLOG_MARK} is true or (supersedes is null and ${HAS_NEWS_MARK} is not true
  and julianday(${RECEIVED_TIME}) - julianday(written) > ${BACKLOG_AGE_MS / DAY_MS}))`;

/** See `wasNeverRecord`. */
export const WAS_NEVER_RECORD = `(standing = 'past' and instr(line, '\\n${STATUS_MARKER}${NOT_A_RECORD_STATUS}'))`;

/** Matches the versions that may have brought news. A followed rule that has changed is news even in an import. */
export const ARRIVAL_CONDITION = `(${BACKLOG_CONDITION} is not true or id glob 'rule:*')`;

/** Matches the versions that imported an entry. A withdrawal and a repeat have the mark of a backlog too, but import nothing. */
export const IMPORT_CONDITION = `(${BACKLOG_CONDITION} and not ${WAS_NEVER_RECORD} and ${REPEAT_CONDITION} is not true
  and json_extract(line, '$.meta.tool') is not '${WITHDRAW_TOOL}${BACKLOG_TOOL_SUFFIX}')`;

/** See `getImportKey`. */
export const IMPORT_KEY = `(origin || ' ' || substr(${RECEIVED_TIME}, 1, 10))`;
