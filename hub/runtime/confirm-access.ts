/** Tells the operator that access waits (see `state/unconfirmed-access.ts`), and ends the wait. */

import { shellCommand } from '../../core/base/shell-quote';
import type { LogEngine } from '../engine/log-engine';
import { updateSharedItem } from '../engine/shared-store';
import type { AlertCause } from '../monitoring/alerts';
import { isAccessUnconfirmed, UNCONFIRMED_KEY } from '../state/unconfirmed-access';

export const formatConfirmAdvice = (dataDir: string): string =>
  `Check "ctx hub people", remove anyone who has left since, and then run: ${shellCommand`ctx hub confirm-access --data-dir ${dataDir}`}`;

export function listAccessAlerts({ clients }: LogEngine, dataDir: string): readonly AlertCause[] {
  if (!isAccessUnconfirmed(clients.table)) return [];
  const what = "This hub was restored or copied, and can't know who was removed since, so it lets nobody in.";
  return [{ name: 'access_unconfirmed', what, next: formatConfirmAdvice(dataDir) }];
}

/** @returns whether access was waiting */
export const confirmAccess = (engine: LogEngine): Promise<boolean> =>
  updateSharedItem(engine, UNCONFIRMED_KEY, () => undefined);
