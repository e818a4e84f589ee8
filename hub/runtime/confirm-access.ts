/** Tells the operator that access waits (see `state/unconfirmed-access.ts`), and ends the wait. */

import { shellCommand } from '../../core/base/shell-quote';
import { executeCommand, type LogEngine } from '../engine/log-engine';
import type { AlertCause } from '../monitoring/alerts';
import { findSharedItem } from '../state/shared-items';
import { isAccessUnconfirmed, UNCONFIRMED_KEY } from '../state/unconfirmed-access';

export const formatConfirmAdvice = (dataDir: string): string =>
  `Check "ctx hub people", remove anyone who has left since, and then run: ${shellCommand`ctx hub confirm-access --data-dir ${dataDir}`}`;

export function listAccessAlerts({ clients }: LogEngine, dataDir: string): readonly AlertCause[] {
  if (!isAccessUnconfirmed(clients.table)) return [];
  const what = "This hub was restored or copied, and can't know who was removed since, so it lets nobody in.";
  return [{ name: 'access_unconfirmed', what, next: formatConfirmAdvice(dataDir) }];
}

/** @returns whether access was waiting */
export async function confirmAccess(engine: LogEngine): Promise<boolean> {
  await engine.catchUp();
  const { value, revision = 0 } = findSharedItem(engine.clients.table, UNCONFIRMED_KEY) ?? {};
  if (value !== true) return false;
  // Every node writes the same item, so two confirmations don't conflict.
  const item = { key: UNCONFIRMED_KEY, revision: revision + 1, by: '' };
  await executeCommand(engine, { kind: 'share', item, base: revision }, 'applied');
  return true;
}
