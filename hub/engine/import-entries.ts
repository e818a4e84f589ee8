/** Stores the versions of `ctx hub import` and `ctx hub rejected --replay`, which skip the scanner and the quotas. */

import * as z from 'zod';
import { HubError, onHubError } from '../../core/base/errors';
import { MAX_BATCH_ENTRIES } from '../../core/base/limits';
import { addResentMark } from '../../core/model/entry/backlog';
import type { StampedEntry } from '../../core/model/entry/entry';
import { encodeJsonString } from '../../core/model/protocol/log-line';
import { stampedFields, stampedMarkSchema } from '../../core/model/protocol/requests';
import { listChats } from '../state/chats';
import type { AcceptedEntry } from '../state/commands';
import type { ImportedNote } from '../store/import';
import { admitVersions, storeVersions } from './entrance';
import type { GuardedLog } from './marked-log';
import { storeReturningNote } from './returning-notes';

/** The parameters of the `import` control action: entries that already have a project and a client. */
export const importSchema = z.object({ entries: z.array(z.strictObject(stampedFields)).max(MAX_BATCH_ENTRIES) });

const importedNoteSchema = z.object({ note: stampedMarkSchema, at: z.string() });
/** The parameters of the `import_notes` control action. */
export const importNotesSchema = z.object({ notes: z.array(importedNoteSchema).max(MAX_BATCH_ENTRIES) });

export const importOutcomeSchema = z.object({
  kind: z.enum(['stored', 'duplicate', 'refused']),
  reason: z.string().optional(),
});
export type ImportOutcome = Readonly<z.infer<typeof importOutcomeSchema>>;

const NOTE_REJECTIONS = { erased: 'this hub has erased it or its entry', 'lacks entry': 'the hub lacks its entry' };

/**
 * Imports replies, flags and answers. Import their entries first.
 * @throws HubError if the whole batch fails
 */
export async function importNotes(log: GuardedLog, notes: readonly ImportedNote[]): Promise<readonly ImportOutcome[]> {
  const outcomes: ImportOutcome[] = [];
  for (const { note, at } of notes) {
    const outcome = await storeReturningNote(log, note, at).catch(onHubError((error) => error, 'invalid', 'too_large'));
    if (outcome instanceof HubError) outcomes.push({ kind: 'refused', reason: outcome.message });
    else if (outcome === 'stored' || outcome === 'duplicate') outcomes.push({ kind: outcome });
    else outcomes.push({ kind: 'refused', reason: NOTE_REJECTIONS[outcome] });
  }
  return outcomes;
}

/**
 * Imports a batch of stamped entries.
 * @throws HubError if the whole batch fails
 */
export async function importEntries(
  log: GuardedLog,
  entries: readonly StampedEntry[],
): Promise<readonly ImportOutcome[]> {
  const stamp = (entry: StampedEntry): AcceptedEntry => ({ ...entry, content: encodeJsonString(entry.content) });
  // A chat doesn't get what is imported. A chat that is added later starts after it, so the entries then stay as they are.
  const versions = listChats(log.engine.clients.table).length === 0 ? entries : entries.map(addResentMark);
  const results = await storeVersions(log.engine, await admitVersions(log, versions, { stamp }));
  return results.map((result) =>
    result.kind === 'refused' ? { kind: 'refused', reason: result.error.message } : { kind: result.kind },
  );
}
