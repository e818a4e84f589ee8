/**
 * Validates entries and proposes them to the engine. Every entry passes through this module, so engines and logs don't
 * need to validate entries again.
 */

import * as z from 'zod';
import { HubError } from '../../core/base/errors';
import { MAX_BATCH_ENTRIES } from '../../core/base/limits';
import { checkPublishedEntry, type PublishedEntry, type StampedEntry } from '../../core/model/entry/entry';
import { encodeJsonString } from '../../core/model/protocol/log-line';
import { stampedFields } from '../../core/model/protocol/requests';
import type { AcceptedEntry, EntryResult } from '../state/commands';
import { executeCommand, type LogEngine } from './log-engine';

/**
 * Proposes a batch.
 * @param stamp stamps each entry, and can reject it
 * @param epoch the epoch of the mirror that publishes, which must still be current when the batch is applied
 * @param beforePropose called with the entries that passed
 * @returns one result per entry
 * @throws HubError if the whole batch fails
 */
export async function proposeEntries<T extends PublishedEntry>(
  engine: LogEngine,
  entries: readonly T[],
  stamp: (entry: T) => AcceptedEntry,
  epoch?: string,
  beforePropose?: (entries: readonly AcceptedEntry[]) => Promise<void>,
): Promise<readonly EntryResult[]> {
  const acceptedEntries: AcceptedEntry[] = [];
  const rejections = new Map<T, EntryResult>();
  for (const entry of entries) {
    try {
      checkPublishedEntry(entry);
      acceptedEntries.push(stamp(entry));
    } catch (error) {
      if (!(error instanceof HubError)) throw error;
      rejections.set(entry, { kind: 'refused', id: entry.id, error });
    }
  }

  await beforePropose?.(acceptedEntries);
  const results =
    acceptedEntries.length > 0
      ? (await executeCommand(engine, { kind: 'publish', entries: acceptedEntries, epoch }, 'published')).entries
      : [];

  const resultIterator = results.values();
  return entries.map((entry) => {
    const result = rejections.get(entry) ?? resultIterator.next().value;
    if (result === undefined) throw new Error(`no result for entry ${entry.id}`);
    return result;
  });
}

/** The parameters of the `import` control action: entries that already have a project and a client. */
export const importSchema = z.object({ entries: z.array(z.strictObject(stampedFields)).max(MAX_BATCH_ENTRIES) });

export const importOutcomeSchema = z.object({
  kind: z.enum(['stored', 'duplicate', 'refused']),
  reason: z.string().optional(),
});
export type ImportOutcome = Readonly<z.infer<typeof importOutcomeSchema>>;

/**
 * Imports a batch of stamped entries.
 * @throws HubError if the whole batch fails
 */
export async function importEntries(
  engine: LogEngine,
  entries: readonly StampedEntry[],
): Promise<readonly ImportOutcome[]> {
  const stamp = (entry: StampedEntry): AcceptedEntry => ({ ...entry, content: encodeJsonString(entry.content) });
  return (await proposeEntries(engine, entries, stamp)).map((result) =>
    result.kind === 'refused' ? { kind: 'refused', reason: result.error.message } : { kind: result.kind },
  );
}
