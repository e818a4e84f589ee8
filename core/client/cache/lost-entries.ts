/**
 * Detects that a hub has lost entries that it had acknowledged, which happens when it is restored from a backup.
 *
 * `sync-session.ts` calls this at the start of each session. The "ledger" is this folder's list of what the hub has
 * acknowledged. A "gap" is a range of sequence numbers that a repair of the hub's log has dropped.
 */

import { HubError, onHubError } from '../../base/errors';
import { addResentMark } from '../../model/entry/backlog';
import type { Outbox } from '../outbox/outbox';
import { OutdatedVersions } from '../outbox/outdated-versions';
import type { Ledger } from '../outbox/share-ledger';
import type { HubSession } from '../transport/hub-session';
import type { CacheWriter } from './cache-writer';

const createLostEntryError = (sequence: number): HubError =>
  new HubError('diverged', `The hub has lost entry #${sequence}, which it had acknowledged.`);

/**
 * Verifies that the hub still has the entries in the ledger. Checking the cursor isn't enough, because a lost entry may
 * come after the cursor.
 * @throws HubError `diverged`
 */
export async function assertNoLostEntries(
  session: HubSession,
  outbox: Outbox,
  ledger: Ledger,
  { cursor, confirmedSequence }: CacheWriter,
): Promise<void> {
  const { head, cluster, gaps = [] } = session.hello;
  const isInGap = (position: number): boolean => gaps.some(({ first, last }) => first <= position && position <= last);

  // An entry that a repair dropped isn't lost by accident: an operator may have removed it on purpose.
  if (hasOutdatedDropFlags(ledger, isInGap)) await outbox.recordDropped(isInGap);
  const records = [...ledger.values()].filter((record) => !isInGap(record.sequence));
  records.sort((a, b) => a.sequence - b.sequence);

  const lastSequence = records.at(-1)?.sequence ?? 0;
  // In a cluster, the entry may be missing only because this node is lagging behind.
  if (lastSequence > head.sequence && cluster.length === 0) throw createLostEntryError(lastSequence);

  // Only the records of entries that this machine sent have an `entry`.
  const lastSent = records.findLast((record) => record.entry !== undefined);
  if (lastSent?.entry === undefined) return;
  const { entry, sequence } = lastSent;
  // The cursor isn't enough, because another project may have refilled the shared cache from a restored hub.
  if (sequence <= confirmedSequence) return;

  // Check for a newer version first, because resending the lost entry would put it after the newer version in the log.
  const isAfterCursor = sequence > (cursor?.sequence ?? 0);
  const startCursor = isAfterCursor ? cursor : undefined;
  const isLostAndOutdated = await new OutdatedVersions(session, outbox)
    .isLostAndOutdated(entry, ledger, startCursor)
    .catch(onHubError((error) => error.code === 'diverged'));
  if (isLostAndOutdated) throw createLostEntryError(sequence);

  // The log may have lost entries and then grown again, so resend the entry. Resending is idempotent, and the response
  // includes the entry's position. Ignore a failed resend, because a hub that rejects writes may still be readable.
  const [result] = await session.publish([addResentMark(entry)]).catch(onHubError(() => []));
  if (result === undefined || !('sequence' in result)) return;
  const isStillInPlace = result.duplicate && result.sequence === sequence;
  if (!isStillInPlace) throw createLostEntryError(sequence);
}

/** Whether the ledger and the log's gaps disagree about which of this machine's entries a repair has dropped. */
function hasOutdatedDropFlags(ledger: Ledger, isInGap: (sequence: number) => boolean): boolean {
  for (const record of ledger.values()) {
    if (record.entry === undefined) continue;
    const isFlagged = record.dropped === true;
    if (isFlagged !== isInGap(record.sequence)) return true;
  }
  return false;
}
