/**
 * In a recovery, redacts or hides again whatever the log has lost the marks for, as after a restore, and erases notes
 * again. Otherwise, that text would come back. A "mark" is a line in the hub's log that does such a thing.
 * The lost marks are taken from the audit log, and from the logs that a restore has replaced.
 */

import * as z from 'zod';
import { onHubError } from '../../core/base/errors';
import { ENTRY_TYPES, entryKey, isEntryType } from '../../core/model/entry/entry';
import { markRequestFields } from '../../core/model/protocol/requests';
import type { AuditLine } from '../../core/model/protocol/responses';
import { MARK_STATE } from '../monitoring/audit-log';
import { hideDetailsSchema, REAPPLIED_REASON } from '../store/hide-details';
import type { WithheldEntries } from '../store/import';
import { parseLineTail, parseStoredEntry } from '../store/log-reader';
import { type MarkRecord, toMarkRecord } from '../store/mark-record';
import { type AuditHistory, getTextField } from '../store/replay/audit-history';
import type { RedoItem } from '../store/replay/redo';
import { eraseWithEntry } from './erase-notes';
import { HiddenEntries } from './hidden-entries';
import { applyHideMark, type Hide } from './hides';
import type { LogEngine } from './log-engine';
import { LogSummary } from './log-summary';
import { redactAgain } from './lost-entries';
import { markEntries, OPERATOR, withholdAgain } from './mark-entries';
import { describeRedactedEntries, type MarkedBefore, readReplacedMarks } from './redaction-times';
import { replayHides, replayNoteHides } from './replay-hides';

const markRequestSchema = z.object(markRequestFields);
const recordSchema = z.object({
  event: z.literal(MARK_STATE),
  hub: z.string(),
  id: z.string(),
  received_at: z.string(),
  sequence: z.int(),
  kind: z.enum(['redacted', 'hidden', 'shown', 'erased_note', 'hidden_note', 'shown_note']),
  ...hideDetailsSchema.shape,
  origin: z.string(),
  type: z.enum(ENTRY_TYPES).exactOptional(),
  counts_from: z.string().exactOptional(),
  ids: z.string().transform((ids) => ids.split(' ')),
  parents: z
    .string()
    .transform((ids) => ids.split(' '))
    .exactOptional(),
});

const COMMANDS = { redacted: 'redact', hidden: 'hide' } as const;

function sortMarks(marks: readonly MarkRecord[]): readonly MarkRecord[] {
  const uniqueMarks = [...new Map(marks.map((mark) => [mark.id, mark])).values()];
  // Sort by time. Sequence numbers are reused after a restore, so they serve only as a tiebreaker.
  return uniqueMarks.sort((a, b) => Date.parse(a.received_at) - Date.parse(b.received_at) || a.sequence - b.sequence);
}

/** Returns the entries and notes that the marks erase. */
function foldErasures(marks: readonly MarkRecord[]): WithheldEntries {
  const erased = new Map<string, 'redacted' | 'erased_note'>();
  for (const { kind, origin, ids } of marks) {
    if (kind === 'erased_note') for (const key of ids) erased.set(key, kind);
    if (kind === 'redacted') for (const id of ids) erased.set(entryKey({ origin, id }), kind);
  }
  return erased;
}

/** Applies the marks in order, and returns what is hidden or unhidden at the end. */
function foldHides(marks: readonly MarkRecord[]): ReadonlyMap<string, Hide> {
  const hides = new Map<string, Hide>();
  for (const mark of marks) applyHideMark(hides, mark);
  return hides;
}

/** Returns the time that the last log line was received, or '' if the log is empty. */
export async function getLastReceivedAt(engine: LogEngine): Promise<string> {
  const { sequence } = engine.head();
  const [line] = sequence === 0 ? [] : await engine.readAfter(sequence - 1, 1);
  return line === undefined ? '' : parseLineTail(line).received_at;
}

/**
 * Builds a reminder for the operator to mark entries later. The restored log lacks them, and no record has their IDs, so
 * they can't be marked until their author's client resends them.
 */
function createRedoItem(mark: keyof typeof COMMANDS, subject: string): RedoItem {
  const message = `An entry that was ${mark} is missing. If its author resends it, run: ctx hub ${COMMANDS[mark]} ${subject}`;
  return { code: 'mark', subject, message };
}

/**
 * Replays an operator's request from the audit log, for which there is no `mark_state` record with the exact entries.
 * The replay may select more entries than the original request did.
 */
async function replayEvent(
  engine: LogEngine,
  hiddenEntries: HiddenEntries,
  line: AuditLine,
): Promise<readonly RedoItem[]> {
  const [origin, id, person, since] = ['origin', 'entry_id', 'person', 'since'].map((field) =>
    getTextField(line, field),
  );
  const selection = { origin, id, person, since };
  const request = markRequestSchema.safeParse({
    mark: line['mark'],
    reason: REAPPLIED_REASON,
    of: selection,
  }).data;
  if (request?.mark !== 'redacted' && request?.mark !== 'hidden') return [];

  const flags: string[] = [];
  if (origin !== undefined) flags.push(`--project ${origin}`);
  if (person !== undefined) flags.push(`--person ${person}`);
  const subject = id === undefined ? flags.join(' ') : entryKey({ origin: origin ?? '', id });
  const redoItem = createRedoItem(request.mark, subject);

  // If fewer entries are found than the original request marked, or none, some are missing from the backup.
  return markEntries(engine, hiddenEntries, request, OPERATOR).then(
    ({ count }) => (count < Number(line['count']) ? [redoItem] : []),
    onHubError(() => [redoItem], 'invalid'),
  );
}

function parseEntryKey(key: string): { readonly origin: string; readonly id: string } {
  const [origin = '', id = ''] = key.split('/');
  return { origin, id };
}

/** Returns the withheld entries that the log lacks. */
async function findLost(engine: LogEngine, withheld: WithheldEntries): Promise<WithheldEntries> {
  const lostEntries = new Map(withheld);
  for (const [key, mark] of withheld) {
    // `lost-notes.ts` keeps an erased note from returning.
    if (mark === 'erased_note' || (await engine.find(parseEntryKey(key))) !== undefined) lostEntries.delete(key);
  }
  return lostEntries;
}

async function withholdLost(
  engine: LogEngine,
  lostEntries: WithheldEntries,
  markedEntries: ReadonlyMap<string, MarkedBefore>,
  findTime: (key: string) => string | undefined,
): Promise<void> {
  if (lostEntries.size === 0) return;
  for (const key of lostEntries.keys()) {
    // An older audit log lacks the type. It only decides which readers with limits get the mark.
    const now = new Date().toISOString();
    const { type = 'decision', redactedAt = now } = markedEntries.get(key) ?? {};
    const version = { ...parseEntryKey(key), type };
    const redaction = { version, client: OPERATOR.client, countsFrom: redactedAt, isLost: true };
    await redactAgain(engine, redaction).catch(onHubError(() => undefined, 'id_conflict'));
  }
  // Meanwhile, another hub on the same database may have taken one of these IDs, or accepted the entry itself.
  await withholdAgain(engine, lostEntries, findTime);
}

/** Marks the lines whose text is gone, but whose mark a repair has dropped. Readers erase their copies only for a mark. */
async function markBlankLines(
  engine: LogEngine,
  withheld: WithheldEntries,
  findTime: (key: string) => string | undefined,
): Promise<number> {
  const eraser = { engine, summary: new LogSummary(engine), client: OPERATOR.client, content: REAPPLIED_REASON };
  let count = 0;
  for (const key of withheld.keys()) {
    const line = await engine.find(parseEntryKey(key));
    if (line === undefined || parseStoredEntry(line).content.trim() !== '') continue;

    const { origin, type, id, sequence } = line;
    if (isEntryType(type)) {
      const countsFrom = findTime(key) ?? new Date().toISOString();
      await redactAgain(engine, { version: { origin, type, id }, client: OPERATOR.client, countsFrom, isLost: false });
      count++;
    } else {
      const note = await eraser.summary.findNote(sequence);
      if (note !== undefined) await eraseWithEntry(eraser, [note]);
    }
  }
  return count;
}

/**
 * Finds the withheld versions whose line a repair has dropped, while their mark has stayed. A mark covers only the line
 * that it was written for, so they need a new one before their authors resend them.
 */
async function findDroppedKeys(engine: LogEngine, marks: readonly MarkRecord[]): Promise<ReadonlySet<string>> {
  const droppedKeys = new Set<string>();
  if ((engine.gaps?.() ?? []).length === 0) return droppedKeys;

  const hiddenEntries = await HiddenEntries.follow(engine);
  for (const { kind, origin, ids } of marks) {
    if (kind === 'erased_note') continue;
    for (const id of ids) {
      const isMissing = hiddenEntries.isWithheld({ origin, id }) && (await engine.find({ origin, id })) === undefined;
      const isAwaited = kind !== 'redacted' && isMissing && hiddenEntries.listAwaitedIds(origin).includes(id);
      if (isMissing && !isAwaited) droppedKeys.add(entryKey({ origin, id }));
    }
  }
  return droppedKeys;
}

/**
 * Replays the marks.
 * @param replacedWithheldEntries the entries that were redacted or hidden in the logs that the restore replaced
 * @param replacedLogs the paths of those logs
 * @returns `count`, the number of newly marked entries
 */
export async function replayMarks(
  engine: LogEngine,
  replacedWithheldEntries: WithheldEntries,
  replacedLogs: readonly string[],
  { lines, corruptLines }: Pick<AuditHistory, 'lines' | 'corruptLines'>,
): Promise<{ readonly count: number; readonly redoItems: readonly RedoItem[] }> {
  const backupEndTime = await getLastReceivedAt(engine);
  const backupMarks = (await engine.marks()).map((line) => toMarkRecord(line)).filter((mark) => mark !== undefined);
  const auditMarks = lines.map((line) => recordSchema.safeParse(line).data).filter((mark) => mark !== undefined);

  // Work out what should be erased now, and leave out what the restored log has erased already.
  const thisHubsAuditMarks = auditMarks.filter(({ hub }) => hub === engine.hubId);
  const replacedMarks = await readReplacedMarks(replacedLogs);
  const knownMarks = sortMarks([...thisHubsAuditMarks, ...replacedMarks, ...backupMarks]);
  const droppedKeys = await findDroppedKeys(engine, backupMarks);
  const withheld = new Map(foldErasures([...thisHubsAuditMarks, ...backupMarks]));
  for (const [key, mark] of replacedWithheldEntries) if (mark !== 'hidden') withheld.set(key, mark);
  for (const key of foldErasures(backupMarks).keys()) if (!droppedKeys.has(key)) withheld.delete(key);
  const markedEntries = describeRedactedEntries(knownMarks);

  // Find the requests since the backup whose exact marks may be missing from the audit log.
  const unrecordedRequests = lines.filter((line) => {
    const isRecorded = line['recorded'] !== undefined && corruptLines.length === 0;
    return line.event === 'mark' && line.at >= backupEndTime && !isRecorded;
  });

  // Mark the entries. Those in the backup can keep their original time only if all later marks are known.
  let count = 0;
  if (withheld.size > 0) {
    const areMarksKnown = unrecordedRequests.length === 0 && corruptLines.length === 0;
    const findTime = (key: string): string | undefined =>
      areMarksKnown ? markedEntries.get(key)?.redactedAt : undefined;
    const lostEntries = await findLost(engine, withheld);
    const keptEntries = new Map([...withheld].filter(([key]) => !lostEntries.has(key)));
    count = lostEntries.size + (await markBlankLines(engine, keptEntries, findTime));
    count += await withholdAgain(engine, keptEntries, findTime);
    await withholdLost(engine, lostEntries, markedEntries, findTime);
  }
  const loggedHides = new Map([...foldHides(backupMarks)].filter(([key]) => !droppedKeys.has(key)));
  count += await replayHides(engine, foldHides(knownMarks), loggedHides);
  await replayNoteHides(engine, knownMarks, backupMarks);

  const redoItems: RedoItem[] = [];
  const hiddenEntries = await HiddenEntries.follow(engine);
  for (const line of unrecordedRequests) redoItems.push(...(await replayEvent(engine, hiddenEntries, line)));
  return { count, redoItems };
}
