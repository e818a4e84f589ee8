/**
 * Writes the result of every access change to the audit log, so that a restore can replay the change
 * (docs/reference/protocol/hub-storage.md#recovery-records). The recorder watches the engine's state instead of
 * individual requests. As a result, it captures every kind of change, including changes made through other nodes.
 *
 * To "record" always means to write to the audit log here. The "client table" has the hub's users and tokens. A "mark"
 * is a log line that redacts, hides or unhides entries. `hub/runtime/lifecycle.ts` calls `recordAccess` when the hub
 * starts.
 */

import { onHubError } from '../../core/base/errors';
import {
  ACCESS_EVENTS,
  ACCESS_STATE,
  type AuditLog,
  GUIDE_STATE,
  MARK_STATE,
  NOTE_STATE,
  SESSION_STATE,
} from '../monitoring/audit-log';
import { encodeRows, hashAccess } from '../state/access-rows';
import type { Command, CommandResult } from '../state/commands';
import { toGuideMark } from '../state/guide-holds';
import type { SharedItem } from '../state/shared-items';
import type { LogLine } from '../store/log-reader';
import { toMarkRecord } from '../store/mark-record';
import type { LogEngine } from './log-engine';
import { toNoteRecord } from './lost-notes';

function writeMarks({ hubId: hub }: LogEngine, audit: AuditLog, lines: readonly LogLine[]): void {
  for (const line of lines) {
    const mark = toMarkRecord(line);
    if (mark === undefined) continue;
    const { ids, parents, ...fields } = mark;
    const lists = { ids: ids.join(' '), ...(parents && { parents: parents.join(' ') }) };
    audit.record(MARK_STATE, [{ hub, ...fields, ...lists }]);
  }
}

function writeNotes({ hubId: hub }: LogEngine, audit: AuditLog, lines: readonly LogLine[]): void {
  for (const line of lines) {
    const note = toNoteRecord(line);
    if (note !== undefined) audit.record(NOTE_STATE, [{ hub, ...note }]);
  }
}

/** Starts recording redactions, hides and who wrote which note. */
export function recordMarks(engine: LogEngine, audit: AuditLog): void {
  engine.onCommit((lines) => {
    writeMarks(engine, audit, lines);
    writeNotes(engine, audit, lines);
  });
}

/** Records the sessions that have ended, and then each further one. */
function recordEndedSessions(engine: LogEngine, audit: AuditLog): void {
  let recorded = new Set<string>();
  const recordChanges = (): void => {
    const sessions = (engine.clients.table.endedSessions ?? []).map((session) => JSON.stringify(session));
    const lines = sessions
      .filter((session) => !recorded.has(session))
      .map((session) => ({ hub: engine.hubId, session }));
    if (lines.length > 0) audit.record(SESSION_STATE, lines);
    recorded = new Set(sessions);
  };
  recordChanges();
  engine.onClients(recordChanges);
}

/**
 * Records which guides are hidden or redacted, and then each further change. It watches the items that the nodes share,
 * so it also sees what an operator has done on another node.
 */
function recordGuideMarks(engine: LogEngine, audit: AuditLog): void {
  const recorded = new WeakSet<SharedItem>();
  const recordChanges = (): void => {
    const items = (engine.clients.table.sharedItems ?? []).filter((item) => !recorded.has(item));
    for (const item of items) recorded.add(item);

    const lines = [];
    for (const item of items) {
      const mark = toGuideMark(item);
      if (mark !== undefined) lines.push({ hub: engine.hubId, ...mark, revision: item.revision });
    }
    if (lines.length > 0) audit.record(GUIDE_STATE, lines);
  };

  recordChanges();
  engine.onClients(recordChanges);
}

/**
 * Records the whole client table, then each change.
 * @returns a getter for the last recorded version
 */
function recordClients(engine: LogEngine, audit: AuditLog, keyPin: string): () => number {
  let lastRecorded: { rows: ReadonlyMap<string, string>; state: string; version: number } | undefined;
  const recordChanges = (): void => {
    const { table } = engine.clients;
    const accessHash = hashAccess(table);
    if (accessHash === lastRecorded?.state) return;
    const rows = encodeRows(table);

    // A deleted row is written as ''. The first record has no `previous`, and so is a snapshot of all rows.
    const ids = [...new Set([...(lastRecorded?.rows.keys() ?? []), ...rows.keys()])];
    const changedIds = ids.filter((id) => lastRecorded?.rows.get(id) !== rows.get(id));
    const { version } = table;
    const header = {
      hub: engine.hubId,
      key: keyPin,
      version,
      state: accessHash,
      previous: lastRecorded?.state ?? '',
      rows: changedIds.length,
    };
    // Write a separate line for each row, because log collectors split long lines.
    const lines = changedIds.map((id) => ({ ...header, id, row: rows.get(id) ?? '' }));

    audit.record(ACCESS_STATE, lines.length === 0 ? [header] : lines);
    lastRecorded = { rows, state: accessHash, version };
  };

  recordChanges();
  engine.onClients(recordChanges);
  return () => lastRecorded?.version ?? 0;
}

/**
 * Starts recording access changes.
 * @param keyPin the hash of the hub key
 * @returns the wrapped engine and audit log that the hub must use
 */
export async function recordAccess(
  engine: LogEngine,
  audit: AuditLog,
  keyPin: string,
): Promise<{ readonly engine: LogEngine; readonly audit: AuditLog }> {
  const getRecordedVersion = recordClients(engine, audit, keyPin);
  recordEndedSessions(engine, audit);
  recordGuideMarks(engine, audit);
  recordMarks(engine, audit);
  // Other nodes may have marked entries while this node was stopped.
  writeMarks(engine, audit, await engine.marks());

  /** Whether this node failed to catch up after the last command, and so may not have recorded its change yet. */
  let isBehind = false;
  /**
   * Proposes a command and waits until this node has applied it. A follower may receive the result before applying the
   * command, but must not respond until it has recorded the change.
   */
  const proposeAndCatchUp = async (command: Command): Promise<CommandResult> => {
    const result = await engine.propose(command);
    if (engine.status().role === 'follower') {
      isBehind = await engine.catchUp().then(
        () => false,
        onHubError(() => true),
      );
    } else {
      isBehind = false;
    }
    return result;
  };
  const propose: LogEngine['propose'] = (command) => {
    // Publishing and last-seen times don't change access, so they needn't wait.
    if (command.kind === 'publish' || command.kind === 'seen') return engine.propose(command);
    return proposeAndCatchUp(command);
  };

  // `recorded` tells a restore which version of the client table includes the event, so that it needn't replay it.
  const note: AuditLog['note'] = (event, fields) => {
    const isRecorded = ACCESS_EVENTS.has(event) && !isBehind;
    return audit.note(event, isRecorded ? { ...fields, recorded: getRecordedVersion() } : fields);
  };
  return { engine: { ...engine, propose }, audit: { ...audit, note } };
}
