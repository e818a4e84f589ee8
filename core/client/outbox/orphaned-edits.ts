/**
 * A command may plan an edit of queued text just before that text is rejected in another process. The hub
 * would accept the edit without its base, and readers would get it as a second entry.
 */

import { HubError } from '../../base/errors';
import type { PublishedEntry } from '../../model/entry/entry';
import type { RejectedResult } from '../../model/sync/outbox-batches';
import type { Outbox } from './outbox';
import { readLedger } from './share-ledger';

/** An edit of outdated text is outdated too. Any other reason may not apply to the edit. */
function explainRejection(baseError: HubError): HubError {
  if (baseError.code === 'id_conflict') return baseError;
  const problem = "This edit follows text that was rejected, so it wasn't shared.";
  return new HubError('invalid', problem, { advice: 'Share it again.' });
}

/** Rejects the queued edits whose base was rejected. */
export async function rejectOrphanedEdits(
  outbox: Outbox,
  pendingEntries: readonly PublishedEntry[],
): Promise<RejectedResult[]> {
  const rejections = await outbox.listRejected();
  // An edit of a first version has that version's ID as its base, and so still belongs to the same entry.
  const rejectedEdits = rejections.filter(({ entry }) => entry.supersedes !== undefined);
  const errorsById = new Map(rejectedEdits.map(({ entry, error }) => [entry.id, error]));

  const orphans: RejectedResult[] = [];
  for (const entry of pendingEntries) {
    const baseError = errorsById.get(entry.supersedes ?? '');
    if (baseError !== undefined) orphans.push({ entry, error: explainRejection(baseError) });
  }
  if (orphans.length === 0) return [];

  // A teammate may have shared the same text as the base, which then has the same ID.
  const ledger = await readLedger(outbox.folder);
  return orphans.filter(({ entry }) => !ledger.has(entry.supersedes ?? ''));
}
