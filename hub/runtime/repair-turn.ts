/**
 * Lets one hub at a time repair a database that has gone back in time, because after a failover, all hubs start at once.
 * The turn is a shared item. A lock in the database would need another connection, which the hub may not be allowed.
 */

import { setTimeout as delay } from 'node:timers/promises';
import { HubError, onHubError } from '../../core/base/errors';
import { formatSeconds } from '../../core/base/program-io';
import { putSharedItem, retryOnConflict, type SharingEngine } from '../engine/shared-store';
import { findSharedItem } from '../state/shared-items';

const TURN_KEY = 'database repair';
const POLL_MS = 100;
/** A hub that has crashed or hangs must not keep the others from starting. */
const MAX_TURN_MS = 20_000;

export interface TurnOptions {
  readonly signal: AbortSignal;
  readonly warn: (message: string) => void;
  readonly maxTurnMs?: number;
}

/** @returns the item's revision during this hub's turn */
async function waitForTurn(engine: SharingEngine, options: TurnOptions): Promise<number> {
  const { signal, warn, maxTurnMs = MAX_TURN_MS } = options;
  // Each turn is timed from when this hub first saw it, because the hubs' clocks may differ.
  let awaited = { revision: 0, deadline: 0 };
  const tryTaking = async (): Promise<boolean> => {
    const { value: isTaken, revision = 0 } = findSharedItem(engine.clients.table, TURN_KEY) ?? {};
    if (revision !== awaited.revision) awaited = { revision, deadline: performance.now() + maxTurnMs };
    if (isTaken === true && performance.now() < awaited.deadline) return false;

    await putSharedItem(engine, TURN_KEY, true, revision);
    if (isTaken === true)
      warn(`A hub hasn't finished repairing the database in ${formatSeconds(maxTurnMs)}, so this one takes over.`);
    return true;
  };

  while (!(await retryOnConflict(engine, tryTaking))) {
    await delay(POLL_MS);
    if (signal.aborted) throw new HubError('going_away', 'Startup was canceled.');
  }
  return findSharedItem(engine.clients.table, TURN_KEY)?.revision ?? 0;
}

/**
 * Runs `repair` once it is this hub's turn. The engine then has all that the hubs before it have changed.
 * @throws HubError
 */
export async function repairInTurn<T>(
  engine: SharingEngine,
  options: TurnOptions,
  repair: () => Promise<T>,
): Promise<T> {
  const revision = await waitForTurn(engine, options);
  try {
    return await repair();
  } finally {
    // If this fails, the next hub takes over, or already has.
    await putSharedItem(engine, TURN_KEY, undefined, revision).catch(onHubError(() => undefined));
  }
}
