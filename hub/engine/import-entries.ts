/** Stores the versions of `ctx hub import` and `ctx hub rejected --replay`, which skip the scanner and the quotas. */

import * as z from 'zod';
import { MAX_BATCH_ENTRIES } from '../../core/base/limits';
import { addResentMark } from '../../core/model/entry/backlog';
import type { StampedEntry } from '../../core/model/entry/entry';
import { encodeJsonString } from '../../core/model/protocol/log-line';
import { stampedFields } from '../../core/model/protocol/requests';
import { listChats } from '../state/chats';
import type { AcceptedEntry } from '../state/commands';
import { admitVersions, storeVersions } from './entrance';
import type { GuardedLog } from './marked-log';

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
