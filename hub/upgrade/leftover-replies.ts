/**
 * Erases the replies on entries that were redacted without them. Version 0.12.0 didn't know which entry a reply is on,
 * so a hub that was rolled back to it left such replies behind. `HiddenEntries` withholds them from the start.
 */

import { eraseNotesOf } from '../engine/erase-notes';
import type { HiddenEntries } from '../engine/hidden-entries';
import type { LogEngine } from '../engine/log-engine';
import type { LogSummary } from '../engine/log-summary';
import { FOLLOW_UP_ERASURE } from '../engine/write-notes';

/** @returns whether none are left */
export async function eraseLeftoverReplies(
  engine: LogEngine,
  summary: LogSummary,
  hiddenEntries: HiddenEntries,
): Promise<boolean> {
  const versions = hiddenEntries.listRedactedWithReplies();
  if (versions.length === 0) return true;
  const { warning } = await eraseNotesOf({ engine, summary, ...FOLLOW_UP_ERASURE }, versions);
  return warning === undefined;
}
