/**
 * The hub's one recovery. After a restore, a repair, a database loss or the loss of a file, the audit log knows more than
 * the data. `recover` compares the two, and repeats what the data lacks. It only takes away: it never grants or unhides.
 */

import { isDeepStrictEqual } from 'node:util';
import { onHubError } from '../../core/base/errors';
import { pluralize } from '../../core/base/units';
import { nodeDisk } from '../data-dir/disk';
import { GUIDE_HOLDS } from '../data-dir/guide-holds';
import { readListFile, writeListFile } from '../data-dir/list-file';
import { DATABASE_LOSS, type DatabaseLoss } from '../data-dir/seen-database';
import { readLaterLines, storeLaterNotes } from '../engine/later-notes';
import { executeCommand, type LogEngine } from '../engine/log-engine';
import { recordLostNotes } from '../engine/lost-notes';
import { replayMarks } from '../engine/replay-marks';
import { listAuditFiles, MARK_STATE, NOTE_STATE } from '../monitoring/audit-log';
import { listMissingHashes } from '../state/erased-lines';
import { addHolds, type GuideHold } from '../state/guide-holds';
import { readWithheldEntries, type WithheldEntries } from '../store/import';
import { listReplacedLogs } from '../store/log-copies';
import {
  type AuditHistory,
  getTextField,
  NO_HISTORY,
  readAuditHistory,
  readRecentHistory,
} from '../store/replay/audit-history';
import { addLoggedHolds, replayGuideMarks } from '../store/replay/guide-marks';
import type { RedoItem } from '../store/replay/redo';
import { type LoggedWithheld, readLoggedWithheld } from '../store/replay/withheld-records';
import { type Changes, LostAccess } from './lost-access';
import type { TurnOptions } from './repair-turn';

export interface RecoveryOptions extends TurnOptions {
  readonly dataDir: string;
  /** The keys that the hub may have had, in PEM format. */
  readonly hubKeys: readonly string[];
  readonly hasDatabase?: boolean;
  /** Set by a restore, which has read whole audit logs, and has already brought access up to date. */
  readonly restore?: { readonly history: AuditHistory; readonly backupTime: string };
}

export interface Recovery extends Changes {
  /** The number of entries that were erased or hidden again. */
  markCount: number;
  /** The number of notes that a restore took from the log that it replaced. Undefined if there is no such log. */
  noteCount?: number;
  /** The number of lost notes that their writers may resend. */
  lostNoteCount: number;
  /** The marks that couldn't be repeated. */
  readonly redoItems: RedoItem[];
  /** A single hub's guide holds. Record these, even if their file is corrupt, or the next start won't find them. */
  holds: readonly GuideHold[];
  /** Whether the audit log has records that none of the keys opens. */
  readonly hasUnreadableRecords: boolean;
  /** The database loss that no operator has dismissed yet. */
  loss?: DatabaseLoss | undefined;
}

/** Each start records all that is withheld, so the lines before the last start add nothing. */
async function readHistory(engine: LogEngine, { dataDir, restore, warn }: RecoveryOptions): Promise<AuditHistory> {
  if (restore !== undefined) return restore.history;
  return readRecentHistory(listAuditFiles(dataDir), engine.hubId).catch(
    onHubError(({ message }) => {
      warn(`The hub can't check its data against the audit log. ${message}`);
      return NO_HISTORY;
    }),
  );
}

/** Whether the log lacks a mark that the audit log has, or has lost any line since the last start. */
async function lacksMarks(engine: LogEngine, { lines, firstTime }: AuditHistory): Promise<boolean> {
  if (engine.gaps?.().some(({ recorded_at }) => recorded_at > firstTime) === true) return true;

  const storedIds = new Set((await engine.marks()).map(({ id }) => id));
  for (const line of lines) {
    if (![MARK_STATE, NOTE_STATE].includes(line.event) || line['hub'] !== engine.hubId) continue;
    const id = getTextField(line, 'id');
    if (id !== undefined && !storedIds.has(id)) return true;
  }
  return false;
}

async function repeatMarks(
  engine: LogEngine,
  history: AuditHistory,
  replacedLogs: readonly string[],
  recovery: Recovery,
): Promise<void> {
  let withheld: WithheldEntries = new Map();
  for (const file of replacedLogs) withheld = await readWithheldEntries(file, withheld);

  const { count, redoItems } = await replayMarks(engine, withheld, replacedLogs, history);
  recovery.markCount += count;
  recovery.redoItems.push(...redoItems);
  if (count > 0) recovery.repeated.push(`erased or hidden ${pluralize(count, 'entry', 'entries')}`);
  for (const { subject = '', message } of redoItems) recovery.failed.push(`erased or hidden ${subject} (${message})`);
}

async function recoverFromReplacedLogs(
  engine: LogEngine,
  history: AuditHistory,
  replacedLogs: readonly string[],
  recovery: Recovery,
): Promise<void> {
  const later = await readLaterLines(engine, replacedLogs);
  await repeatMarks(engine, history, replacedLogs, recovery);
  recovery.noteCount = await storeLaterNotes(engine, later);
  // One log may have the text of a note that another source knows to be erased.
  if (recovery.noteCount > 0) await repeatMarks(engine, history, replacedLogs, recovery);
}

async function repeatErasedLines(engine: LogEngine, logged: LoggedWithheld, recovery: Recovery): Promise<void> {
  const groups = listMissingHashes(logged.erasedLines, engine.clients.table.erasedLines);
  for (const group of groups) await executeCommand(engine, { kind: 'erased_lines', group }, 'applied');
  if (groups.length > 0) recovery.repeated.push('remembered erased lines');
}

async function repeatHolds(
  { dataDir, restore }: RecoveryOptions,
  history: AuditHistory,
  logged: LoggedWithheld,
  recovery: Recovery,
): Promise<void> {
  // A corrupt file stays as it is. The hub reports it, and publishes no guides.
  const stored = await readListFile(GUIDE_HOLDS, nodeDisk, dataDir).catch(onHubError(() => undefined, 'bad_data'));
  const inEffect = replayGuideMarks(logged.holds, history.lines, restore?.backupTime ?? '');
  const holds = addLoggedHolds(addHolds(stored ?? [], addHolds(inEffect, stored ?? [])), logged.holds);
  recovery.holds = holds;
  if (stored === undefined || isDeepStrictEqual(holds, stored)) return;

  await writeListFile(GUIDE_HOLDS, nodeDisk, dataDir, holds);
  if (holds.length > stored.length)
    recovery.repeated.push(`held back ${pluralize(holds.length - stored.length, 'guide')}`);
}

/** Adds this start's changes to the alert, which stays until an operator dismisses it. */
async function reportLoss(engine: LogEngine, dataDir: string, changes: Changes, isLost: boolean) {
  const earlierLoss = await DATABASE_LOSS.read(nodeDisk, dataDir, engine.hubId);
  if (!isLost && changes.repeated.length === 0) return earlierLoss;

  const repeated = [...(earlierLoss?.repeated ?? []), ...changes.repeated];
  const failed = [...new Set([...(earlierLoss?.failed ?? []), ...changes.failed])];
  const loss = { at: new Date().toISOString(), repeated, failed, has_paused_mirrors: false };
  await DATABASE_LOSS.write(nodeDisk, dataDir, engine.hubId, loss);
  return loss;
}

/**
 * Call this before the hub writes its state to the audit log, and before it takes requests. A cluster node doesn't need
 * it, because Raft gives a node back all that it has applied.
 * @throws HubError if the hub takes no writes. It must not serve what it knows to be taken away.
 */
export async function recover(engine: LogEngine, options: RecoveryOptions): Promise<Recovery> {
  const { dataDir, hubKeys, restore, hasDatabase = false } = options;
  const history = await readHistory(engine, options);
  const logged = readLoggedWithheld(history.lines, { hubId: engine.hubId, time: restore?.backupTime ?? '' }, hubKeys);
  const recovery: Recovery = {
    repeated: [],
    failed: [],
    markCount: 0,
    lostNoteCount: 0,
    redoItems: [],
    holds: [],
    hasUnreadableRecords: logged.isIncomplete,
  };

  const lostAccess = restore === undefined ? await LostAccess.find(engine, dataDir, history, hasDatabase) : undefined;
  await lostAccess?.repeat(options, recovery);

  // An intact log is left alone, because replaying a request whose record is damaged can mark more than it did.
  const mayLackMarks = restore !== undefined || lostAccess !== undefined || (await lacksMarks(engine, history));
  const replacedLogs = restore === undefined ? [] : await listReplacedLogs(nodeDisk, dataDir);
  await repeatErasedLines(engine, logged, recovery);
  if (replacedLogs.length > 0) await recoverFromReplacedLogs(engine, history, replacedLogs, recovery);
  else if (mayLackMarks) await repeatMarks(engine, history, [], recovery);

  if (mayLackMarks) {
    // A start doesn't record the notes again, so the lines before the last one count too.
    const readAll = (): Promise<AuditHistory> =>
      readAuditHistory(listAuditFiles(dataDir)).catch(onHubError(() => history));
    recovery.lostNoteCount = await recordLostNotes(engine, restore?.history ?? (await readAll()));
  }

  // With a database, the holds are shared items, and `SharedState` restores those.
  if (hasDatabase) recovery.loss = await reportLoss(engine, dataDir, recovery, lostAccess !== undefined);
  else await repeatHolds(options, history, logged, recovery);
  return recovery;
}
