/** Holds a queued retirement along with the entry that replaces it. Readers would otherwise have neither as current. */

import { HubError } from '../../base/errors';
import { shellCommand } from '../../base/shell-quote';
import type { PublishedEntry } from '../../model/entry/entry';
import { getDeclaredStage } from '../../model/entry/status';
import { parseRecordContent } from '../../model/fields/record-content';
import { findReplacedReferences, isSupersededBy } from '../../model/lifecycle/references';
import { formatDropAdvice, type RejectedResult } from '../../model/sync/outbox-batches';
import { findEntryId, type VersionIndex } from './entry-versions';

function isRetiredFor(version: PublishedEntry, replacement: PublishedEntry, index: VersionIndex): boolean {
  if (isSupersededBy(version.content, [replacement.id])) return true;

  // An ADR's status doesn't have its successor's ID.
  if (parseRecordContent(version.content) === undefined || getDeclaredStage(version) !== 'obsolete') return false;
  const references = findReplacedReferences(replacement.content);
  return references.some(({ origin, id }) => origin === undefined && index.get(id) === index.get(version.id));
}

function rejectRetirement(retirement: PublishedEntry, replacementId: string, index: VersionIndex): RejectedResult {
  const problem = "Its replacement wasn't sent, so readers still see it as current.";
  const command = shellCommand`ctx share --id ${replacementId}`;
  const advice = `Share both with "${command}". ${formatDropAdvice(findEntryId(retirement, index))}`;
  return { entry: retirement, error: new HubError('invalid', problem, { advice }) };
}

/** @param heldVersions the queued versions that won't be sent */
export function rejectOrphanedRetirements(
  heldVersions: readonly PublishedEntry[],
  pendingEntries: readonly PublishedEntry[],
  index: VersionIndex,
): RejectedResult[] {
  const heldIds = new Set(heldVersions.map(({ id }) => id));
  const rejections: RejectedResult[] = [];
  for (const held of heldVersions) {
    // Iterating over a set also visits what is added to it, which follows a chain of queued replacements.
    const replacements = new Set([held]);
    for (const replacement of replacements) {
      // If only an edit is held, readers still have the replacement's earlier text.
      if (replacement.supersedes !== undefined) continue;
      for (const version of pendingEntries) {
        if (heldIds.has(version.id) || !isRetiredFor(version, replacement, index)) continue;
        heldIds.add(version.id);
        replacements.add(version);
        rejections.push(rejectRetirement(version, held.id, index));
      }
    }
  }
  return rejections;
}
