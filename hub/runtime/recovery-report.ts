/** Tells the operator what the recovery at a hub's start has done. */

import { nodeDisk } from '../data-dir/disk';
import { DATABASE_LOSS, type DatabaseLoss } from '../data-dir/seen-database';
import type { AlertCause, Alerts } from '../monitoring/alerts';
import type { Changes } from './lost-access';

export const DATABASE_LOSS_SUBJECT = 'database loss';

const MAX_LISTED_CHANGES = 20;

function formatChanges(changes: readonly string[]): string {
  const listedChanges = changes.slice(0, MAX_LISTED_CHANGES);
  if (changes.length > MAX_LISTED_CHANGES) listedChanges.push(`and ${changes.length - MAX_LISTED_CHANGES} more`);
  return listedChanges.join(', ');
}

function describeChanges({ repeated, failed }: Changes): string {
  const sentences: string[] = [];
  if (repeated.length > 0) sentences.push(`It has again ${formatChanges(repeated)}.`);
  if (failed.length > 0) sentences.push(`It has not ${formatChanges(failed)}.`);
  return sentences.join(' ');
}

/** @returns undefined if a single hub's data was complete */
export function describeRecovery(changes: Changes): string | undefined {
  const text = describeChanges(changes);
  return text === '' ? undefined : `The hub's data lacked changes that its audit log has. ${text}`;
}

export function describeLoss(loss: DatabaseLoss): AlertCause {
  const finding = `On ${loss.at.slice(0, 10)}, this hub found that the database is older than it last saw.`;
  const changes = describeChanges(loss) || 'It found nothing left to repeat in its audit log.';
  return { name: 'database_older', what: `${finding} ${changes}` };
}

/** @returns whether there was a loss to dismiss */
export async function dismissLoss(alerts: Alerts, dataDir: string): Promise<boolean> {
  const hadLoss = alerts.list().some(({ name }) => name === 'database_older');
  await DATABASE_LOSS.remove(nodeDisk, dataDir);
  alerts.report(DATABASE_LOSS_SUBJECT, undefined);
  return hadLoss;
}
