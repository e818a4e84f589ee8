/**
 * Reconstructs access permissions after a restore, using the backup, the surviving client table and the audit logs.
 *
 * Invariants of this folder:
 * - A recorded change that reduces access is never undone. Otherwise, a restore would let a revoked token back in.
 * - If an `access_state` record is missing or unreadable, or the order of two is unclear, the stricter result applies.
 * - The audit log has no usable token. One that only the log knows is disabled, and has to be replaced.
 * - A disabled token, an unreadable line and a gap in the log each become a `RedoItem`, to tell the operator.
 */

import { HubError } from '../../../core/base/errors';
import { tryParseJson } from '../../../core/base/try-parse-json';
import type { AuditLine } from '../../../core/model/protocol/responses';
import { ACCESS_EVENTS, SESSION_STATE } from '../../monitoring/audit-log';
import { type AccessRow, encodeRows, indexDigests, indexRowsById } from '../../state/access-rows';
import { type ClientTable, withEndedSessions } from '../../state/client-table';
import { type EndedSession, endedSessionSchema, mergeEndedSessions } from '../../state/ended-sessions';
import { restrictRows } from '../../state/restrict-access';
import { type AuditHistory, getTextField } from './audit-history';
import { EventReplay } from './events';
import { dropUnusableTokens, type RedoItem } from './redo';
import { collectRecords, replayRecords, type StateRecord } from './state-records';

export interface AccessSources {
  readonly hubId: string;
  readonly backupTable: ClientTable;
  /** The backup includes every change up to this time. */
  readonly backupTime: string;
  /** The client table in the data directory. On a cluster node, this table may lag behind the rest of the cluster. */
  readonly survivingClients: { readonly table: ClientTable; readonly isNode: boolean } | undefined;
  /** The data directory's audit log, merged with any audit logs that the operator supplied. */
  readonly history: AuditHistory;
  /** The lines that appear only in the operator-supplied audit logs. */
  readonly otherLines: readonly AuditLine[];
  readonly now: string;
}

export interface RestoredAccess {
  readonly table: ClientTable;
  /** The hash of the newest hub key in the audit log. */
  readonly key: string | undefined;
  readonly redoItems: readonly RedoItem[];
}

const CHANGE_KINDS =
  'revocations, removals, role changes, read limits, replaced tokens, used invitations, hides and redactions';

function isFromOtherHub(lines: readonly AuditLine[], hubId: string): boolean {
  const hubs = new Set(lines.map(({ hub }) => hub).filter((hub) => typeof hub === 'string'));
  // Events that have no recovery record don't say which hub they came from.
  const hasLegacyEvents = lines.some(
    ({ hub, recorded: recordedVersion }) => hub === undefined && recordedVersion === undefined,
  );
  return hubs.size > 0 && !hubs.has(hubId) && !hasLegacyEvents;
}

function listAuditLogRedoItems(
  { history, backupTime, hubId }: AccessSources,
  records: readonly StateRecord[],
): readonly RedoItem[] {
  const { firstTime, lastTime, corruptLines } = history;
  const redoItems: RedoItem[] = corruptLines.map(({ location }) => ({
    code: 'audit_log_corrupt',
    subject: location,
    message: `The line at ${location} is unreadable. If it recorded a change, repeat that change.`,
  }));

  // A service manager may have started a new hub in the emptied data directory.
  if (lastTime === '' || isFromOtherHub(history.lines, hubId)) {
    const message = `No audit log was found, so access was restored from the backup. Restore again with --audit-file, or repeat all later ${CHANGE_KINDS}.`;
    return [{ code: 'no_audit_log', message }, ...redoItems];
  }

  if (firstTime > backupTime && !records.some(({ previous }) => previous === '')) {
    const message = `The audit log starts at ${firstTime} and may not reach back to the backup. Restore again with the older files too, or repeat the ${CHANGE_KINDS} before that time.`;
    redoItems.push({ code: 'audit_log_gap', message });
  }
  if (records.length === 0) {
    const message =
      'This audit log only contains changes made through the node that wrote it. If the hub had several nodes, restore again with one --audit-file per node.';
    redoItems.push({ code: 'audit_log_legacy', message });
  }

  // There is no way to tell whether changes were made after this audit log was copied.
  const message = `The audit log ends at ${lastTime}. Repeat any later ${CHANGE_KINDS}.`;
  return [...redoItems, { code: 'audit_log_ends', message }];
}

/** Replays the state records on top of `base`, and then the events that those records don't cover. */
function replayLog(base: ClientTable, sources: AccessSources, records: readonly StateRecord[]) {
  const { history, backupTime } = sources;
  const { table, time, redoItems } = replayRecords(base, backupTime, records, history);

  const needsReplay = ({ event, at, recorded: recordedVersion }: AuditLine): boolean => {
    // Revocations and removals are final, so repeating them is always safe.
    if (event === 'revoke' || (event === 'remove' && recordedVersion === undefined)) return true;
    if (typeof recordedVersion === 'number') return recordedVersion > table.version && at >= time;
    return at > time;
  };

  const eventReplay = new EventReplay(table);
  for (const line of history.lines) {
    if (ACCESS_EVENTS.has(line.event) && needsReplay(line)) eventReplay.apply(line);
  }
  return {
    table: eventReplay.table,
    redoItems: [...listAuditLogRedoItems(sources, records), ...redoItems, ...eventReplay.redoItems],
  };
}

/** Lists the rows that differ between two tables. A row that the newer table lacks is undefined. */
function listChangedRows(oldTable: ClientTable, newTable: ClientTable): Map<string, AccessRow | undefined> {
  const oldRows = encodeRows(oldTable);
  const newRows = encodeRows(newTable);
  const changedIds = [...oldRows.keys(), ...newRows.keys()].filter((id) => oldRows.get(id) !== newRows.get(id));

  const rowsById = indexRowsById(newTable);
  return new Map(changedIds.map((id) => [id, rowsById.get(id)]));
}

/**
 * Chooses what to start from. A single hub's surviving table is current, so it is used as it is. A cluster node's may
 * lag behind, and a backup's does, so the audit log is replayed on top of those.
 */
function combineSources(sources: AccessSources, records: readonly StateRecord[]): Omit<RestoredAccess, 'key'> {
  const { backupTable, survivingClients, otherLines } = sources;
  if (survivingClients === undefined) return replayLog(backupTable, sources, records);

  const { table: survivingTable, isNode } = survivingClients;
  if (isNode) {
    const newerTable = survivingTable.version < backupTable.version ? backupTable : survivingTable;
    return replayLog(newerTable, sources, records);
  }
  if (otherLines.length === 0) return { table: survivingTable, redoItems: [] };

  // Replay the audit logs anyway, because the surviving table may come from an earlier restore that ran without them.
  const { table, redoItems } = replayLog(backupTable, sources, records);
  return { table: restrictRows(survivingTable, listChangedRows(backupTable, table)), redoItems };
}

/** Merges the ended sessions from all sources, however old a source is, because a sign-out is final. */
function collectEndedSessions({ backupTable, survivingClients, history, now }: AccessSources): readonly EndedSession[] {
  const stored = [...(backupTable.endedSessions ?? []), ...(survivingClients?.table.endedSessions ?? [])];

  const logged: EndedSession[] = [];
  for (const line of history.lines) {
    if (line.event !== SESSION_STATE) continue;
    const session = endedSessionSchema.safeParse(tryParseJson(getTextField(line, 'session') ?? '')).data;
    if (session !== undefined) logged.push(session);
  }
  return mergeEndedSessions([...stored, ...logged], now);
}

/** @throws HubError `config` if the audit log belongs to another hub */
export function restoreAccess(sources: AccessSources): RestoredAccess {
  const { hubId, backupTable, survivingClients, history, otherLines, now } = sources;
  if (isFromOtherHub(otherLines, hubId)) {
    throw new HubError('config', 'The audit log belongs to another hub. Nothing was restored. Check --audit-file.');
  }

  const tablesWithTokens = [backupTable];
  if (survivingClients !== undefined) tablesWithTokens.push(survivingClients.table);
  const records = collectRecords(history, indexDigests(tablesWithTokens)).filter(({ hub }) => hub === hubId);
  const mergedAccess = combineSources(sources, records);
  const { table, redoItems } = dropUnusableTokens(mergedAccess.table, now);

  // Choose a version that makes future changes sort after every change in the audit log.
  const version = records.reduce((maxVersion, record) => Math.max(maxVersion, record.version), table.version) + 1;
  return {
    table: withEndedSessions({ ...table, version }, collectEndedSessions(sources)),
    key: records.at(-1)?.key,
    redoItems: [...mergedAccess.redoItems, ...redoItems],
  };
}
