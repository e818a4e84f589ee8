/** Holds a queued retirement along with the entry that replaces it. Readers would otherwise have neither as current. */

import { HubError } from '../../base/errors';
import { shellCommand } from '../../base/shell-quote';
import type { PublishedEntry } from '../../model/entry/entry';
import { getDeclaredStage } from '../../model/entry/status';
import { parseRecordContent } from '../../model/fields/record-content';
import { findReplacedReferences, isSupersededBy } from '../../model/lifecycle/references';
import { type BatchOutcome, formatDropAdvice, type RejectedResult } from '../../model/sync/outbox-batches';
import { findEntryId, readVersions, type VersionIndex } from './entry-versions';
import type { Outbox } from './outbox';
import { isResending } from './resend-marker';

function isRetiredFor(version: PublishedEntry, replacement: PublishedEntry, index: VersionIndex): boolean {
  // A status names an entry by the ID in its file, which an edit doesn't have.
  const replacementIds = (index.get(replacement.id) ?? [replacement]).map(({ id }) => id);
  if (isSupersededBy(version.content, replacementIds)) return true;

  // An ADR's status doesn't have its successor's ID.
  if (parseRecordContent(version.content) === undefined) return false;
  const references = findReplacedReferences(replacement.content);
  return references.some(({ origin, id }) => origin === undefined && index.get(id) === index.get(version.id));
}

function rejectRetirement(retirement: PublishedEntry, replacementId: string, index: VersionIndex): RejectedResult {
  const problem = "Its replacement wasn't sent, so readers still see it as current.";
  const command = shellCommand`ctx share --id ${replacementId}`;
  const advice = `Share both with "${command}". ${formatDropAdvice(findEntryId(retirement, index))}`;
  return { entry: retirement, error: new HubError('invalid', problem, { advice }) };
}

const isObsolete = (version: PublishedEntry): boolean => getDeclaredStage(version) === 'obsolete';

/** Ends a batch before a retirement whose replacement is in it, because the hub could accept only the retirement. */
export async function endBeforeRetirement(
  outbox: Outbox,
  batch: readonly PublishedEntry[],
): Promise<readonly PublishedEntry[]> {
  // A first version retires nothing that readers have.
  const retirements = batch.slice(1).filter((version) => version.supersedes !== undefined && isObsolete(version));
  if (retirements.length === 0 || isResending(outbox.folder)) return batch;

  const index = await readVersions(outbox.folder);
  for (const retirement of retirements) {
    const earlierVersions = batch.slice(0, batch.indexOf(retirement));
    if (earlierVersions.some((version) => isRetiredFor(retirement, version, index))) return earlierVersions;
  }
  return batch;
}

/** Finds the queued retirements whose replacement the client has held, or the hub has rejected, in this outcome. */
export async function rejectOrphanedRetirements(outbox: Outbox, outcome: BatchOutcome): Promise<RejectedResult[]> {
  const heldVersions = outcome.rejectedResults.map(({ entry }) => entry);
  if (heldVersions.length === 0) return [];
  const sharedIds = new Set(outcome.sharedResults.map(({ entry }) => entry.id));
  const retirements = (await outbox.listUnsent()).filter(
    (version) => !sharedIds.has(version.id) && isObsolete(version),
  );
  if (retirements.length === 0) return [];

  const index = await readVersions(outbox.folder);
  const heldIds = new Set(heldVersions.map(({ id }) => id));
  const rejections: RejectedResult[] = [];
  for (const held of heldVersions) {
    // Iterating over a set also visits what is added to it, which follows a chain of queued replacements.
    const replacements = new Set([held]);
    for (const replacement of replacements) {
      for (const version of retirements) {
        if (heldIds.has(version.id) || !isRetiredFor(version, replacement, index)) continue;
        heldIds.add(version.id);
        replacements.add(version);
        rejections.push(rejectRetirement(version, findEntryId(held, index), index));
      }
    }
  }
  return rejections;
}
