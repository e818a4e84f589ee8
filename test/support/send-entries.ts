/** Sends ready-made entries through a project's outbox, for tests of what happens after a change was planned. */

import assert from 'node:assert/strict';
import { queueAndSend, type ShareOutcome } from '../../core/client/operations/queue-and-send';
import type { PublishedEntry } from '../../core/model/entry/entry';

export const shareEntries = async (...args: Parameters<typeof queueAndSend>): Promise<readonly ShareOutcome[]> =>
  (await queueAndSend(...args)).outcomes;

export async function shareEntry(
  projectDir: string,
  entry: PublishedEntry,
  options: Parameters<typeof queueAndSend>[2],
) {
  const [outcome] = await shareEntries(projectDir, [entry], options);
  assert.ok(outcome);
  return outcome;
}
