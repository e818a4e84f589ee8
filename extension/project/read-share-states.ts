/** Reads which local entries are shared, pending or rejected. Does not import `vscode`. */
import type { HubFolder } from '../../core/client/state/hub-folder';
import { Outbox } from '../../core/client/outbox/outbox';
import { readVersions } from '../../core/client/outbox/entry-versions';
import type { ShareState } from '../language/share-states';

export interface Shares {
  readonly pending: number;
  /** The time at which each entry was shared, by entry ID. */
  readonly times: Readonly<Record<string, string>>;
  /** The share state of each entry. An entry can be looked up by the ID of any of its versions. */
  readonly states: Readonly<Record<string, ShareState>>;
}

export async function readShares(folder: HubFolder): Promise<Shares> {
  const outbox = new Outbox(folder);
  const [versions, pending, rejected] = [await readVersions(folder), await outbox.count(), await outbox.listRejected()];
  const states: Record<string, ShareState> = {};
  const times: Record<string, string> = {};
  for (const [entryId, chain] of versions) {
    const newestVersion = chain.findLast(({ redacted }) => redacted !== true);
    if (newestVersion === undefined) continue;
    const { id, sequence, sha256, entry } = newestVersion;
    states[entryId] = sequence === undefined ? { kind: 'pending', sha256 } : { kind: 'shared', id, sequence, sha256 };
    if (entry !== undefined) times[entryId] = entry.timestamp;
  }
  for (const { entry, error } of rejected) {
    const { id, supersedes = id, timestamp } = entry;
    const chain = versions.get(supersedes) ?? [];
    // Ignore the rejection if another version was shared in place of the rejected one.
    if (chain.some((version) => version.supersedes === supersedes)) continue;
    for (const entryId of [id, supersedes, ...chain.map((version) => version.id)]) {
      states[entryId] = { kind: 'refused', reason: error.message };
      times[entryId] = timestamp;
    }
  }
  return { pending, states, times };
}
