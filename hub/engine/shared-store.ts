/**
 * Reads and changes "shared items": JSON values, such as a mirror's settings, that all nodes of a hub keep under a key
 * in the client table. Each change names the revision that it is based on, so two nodes can't overwrite each other's
 * change.
 */

import { HubError } from '../../core/base/errors';
import { findSharedItem, type SharedItem } from '../state/shared-items';
import { executeCommand, type LogEngine } from './log-engine';

/** How often a change is tried. An attempt only conflicts if another node's change has succeeded. */
const MAX_ATTEMPTS = 8;

export type SharingEngine = Pick<LogEngine, 'nodeId' | 'clients' | 'listRunningNodes' | 'propose' | 'catchUp'>;

/**
 * Stores a shared item on all nodes.
 * @param value undefined deletes the item
 * @param base the revision that the change is based on
 * @throws HubError `id_conflict` if the item has changed since then
 */
export async function putSharedItem(engine: SharingEngine, key: string, value: unknown, base: number): Promise<void> {
  const item: SharedItem = {
    key,
    revision: Math.max(base + 1, Date.now()),
    by: engine.nodeId ?? '',
    // Convert the value to JSON and back, so that this node has exactly what the other nodes receive.
    value: value === undefined ? undefined : (JSON.parse(JSON.stringify(value)) as unknown),
  };
  await executeCommand(engine, { kind: 'share', item, base }, 'applied');
}

/** Runs `attempt` on the newest state, and again whenever another node was quicker. */
export async function retryOnConflict<T>(engine: SharingEngine, attempt: () => Promise<T>): Promise<T> {
  for (let count = 1; ; count++) {
    await engine.catchUp();
    try {
      return await attempt();
    } catch (error) {
      if (!(error instanceof HubError) || error.code !== 'id_conflict' || count === MAX_ATTEMPTS) throw error;
    }
  }
}

/**
 * Changes a shared item, and starts over if another node changes it first.
 * @param change returns its argument to leave the item as it is
 * @returns whether it has changed the item
 */
export const updateSharedItem = (
  engine: SharingEngine,
  key: string,
  change: (value: unknown) => unknown,
): Promise<boolean> =>
  retryOnConflict(engine, async () => {
    const { value, revision = 0 } = findSharedItem(engine.clients.table, key) ?? {};
    const newValue = change(value);
    if (newValue !== value) await putSharedItem(engine, key, newValue, revision);
    return newValue !== value;
  });
