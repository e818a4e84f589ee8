/** Selects outbox batches to send and interprets the hub's responses. */

import { countFitting } from '../../base/count-fitting';
import { HubError, type ErrorCode } from '../../base/errors';
import { shellCommand } from '../../base/shell-quote';
import { utf8Length, type PublishedEntry } from '../entry/entry';
import { fromWireError, type HubLimits, type PublishResult } from '../protocol/responses';

export interface SharedResult {
  readonly entry: PublishedEntry;
  readonly sequence: number;
  readonly duplicate: boolean;
  /** Set if the hub marked the entry as a draft. */
  readonly draft?: string;
  /** Set if the hub keeps the entry from readers. */
  readonly withheld?: 'hidden' | 'redacted';
}

export interface RejectedResult {
  readonly entry: PublishedEntry;
  readonly error: HubError;
}

export interface BatchOutcome {
  /** Entries that the hub stored. These entries move from the outbox to the ledger. */
  readonly sharedResults: readonly SharedResult[];
  /** Entries that the hub permanently rejected. These entries move from the outbox to the rejected list. */
  readonly rejectedResults: readonly RejectedResult[];
  /**
   * The next step. `one by one` means that a single entry caused the whole batch to fail. An error means that the
   * remaining entries must stay queued.
   */
  readonly nextStep: 'continue' | 'one by one' | HubError;
}

/** Errors that are caused by the entry itself and can't be fixed by retrying. */
const ENTRY_ERROR_CODES: ReadonlySet<ErrorCode> = new Set([
  'invalid',
  'too_large',
  'id_conflict',
  'secret_found',
  'origin_mismatch',
  'bad_data',
]);

const ENVELOPE_BYTES = 1024;

/**
 * Ends a batch before a version whose base is in it. The hub judges each entry alone, so it could reject the base and
 * accept that version, which readers would then get as a second entry.
 */
function takeIndependent(entries: readonly PublishedEntry[]): readonly PublishedEntry[] {
  const ids = new Set<string>();
  for (const [index, { id, supersedes }] of entries.entries()) {
    if (supersedes !== undefined && ids.has(supersedes)) return entries.slice(0, index);
    ids.add(id);
  }
  return entries;
}

/** Returns as many entries from the front of the queue as fit in one message. Always returns at least one entry. */
export function selectNextBatch(
  pendingEntries: readonly PublishedEntry[],
  limits: Pick<HubLimits, 'batch_entries' | 'frame_bytes'>,
): readonly PublishedEntry[] {
  const batch = takeIndependent(pendingEntries.slice(0, limits.batch_entries));
  // Each entry also takes a comma.
  const count = countFitting(
    batch,
    (entry) => utf8Length(JSON.stringify(entry)) + 1,
    limits.frame_bytes - ENVELOPE_BYTES,
  );
  return batch.slice(0, Math.max(1, count));
}

/** Classifies a response that has per-entry results. An entry without a result stays in the outbox. */
export function classifyResults(batch: readonly PublishedEntry[], results: readonly PublishResult[]): BatchOutcome {
  const resultsById = new Map(results.map((result) => [result.id, result]));
  const sharedResults: SharedResult[] = [];
  const rejectedResults: RejectedResult[] = [];
  let blockingError: HubError | undefined;
  for (const entry of batch) {
    const result = resultsById.get(entry.id);
    if (result !== undefined && 'sequence' in result) {
      const { sequence, duplicate, draft, withheld } = result;
      const sharedResult = { entry, sequence, duplicate, ...(draft !== undefined && { draft }) };
      sharedResults.push(withheld === undefined ? sharedResult : { ...sharedResult, withheld });
      continue;
    }
    const problem = `The hub returned no result for entry ${entry.id}.`;
    const error = result ? fromWireError(result.error) : new HubError('internal', problem, { outcome: 'unknown' });
    if (ENTRY_ERROR_CODES.has(error.code)) rejectedResults.push({ entry, error });
    else blockingError ??= error;
  }
  return { sharedResults, rejectedResults, nextStep: blockingError ?? 'continue' };
}

export const formatDropAdvice = (id: string): string =>
  shellCommand`To drop the rejected text: ctx withdraw --rejected ${id}`;

/** Decides what happens to a batch that the hub rejected as a whole. */
export function classifyFailure(batch: readonly PublishedEntry[], error: HubError): BatchOutcome {
  // If these stayed queued, a later change of role would publish them long after their author had given up.
  if (error.code === 'forbidden') {
    const reject = (entry: PublishedEntry): RejectedResult => ({
      entry,
      error: new HubError(error.code, error.message, {
        advice: `It won't be sent unless you share it again. ${formatDropAdvice(entry.id)}`,
      }),
    });
    return { sharedResults: [], rejectedResults: batch.map(reject), nextStep: 'continue' };
  }
  const [entry, ...otherEntries] = batch;
  if (!ENTRY_ERROR_CODES.has(error.code) || entry === undefined)
    return { sharedResults: [], rejectedResults: [], nextStep: error };
  if (otherEntries.length > 0) return { sharedResults: [], rejectedResults: [], nextStep: 'one by one' };
  return { sharedResults: [], rejectedResults: [{ entry, error }], nextStep: 'continue' };
}
