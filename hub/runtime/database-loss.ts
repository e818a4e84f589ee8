/**
 * Notices at a hub's start that its PostgreSQL database is older than the hub last saw, as after a failover to a lagging
 * standby or after restoring a dump. The hub then repeats, from its own audit log, what only takes away.
 */

import { onHubError } from '../../core/base/errors';
import { pluralize } from '../../core/base/units';
import { nodeDisk } from '../data-dir/disk';
import { DATABASE_LOSS, type DatabaseLoss, SEEN_POSITION, type SeenPosition } from '../data-dir/seen-database';
import type { LogEngine } from '../engine/log-engine';
import { replayMarks } from '../engine/replay-marks';
import { updateSharedItem } from '../engine/shared-store';
import type { AlertCause, Alerts } from '../monitoring/alerts';
import { listAuditFiles } from '../monitoring/audit-log';
import { indexDigests } from '../state/access-rows';
import { type AuditHistory, readAuditHistory } from '../store/replay/audit-history';
import {
  findLostRestrictions,
  listRecordedLosses,
  listSettings,
  LOSSES_KEY,
  type LostRestriction,
  type RecordedLoss,
  type Settings,
} from '../store/replay/lost-restrictions';
import { collectRecords } from '../store/replay/state-records';
import { repairInTurn, type TurnOptions } from './repair-turn';

export const DATABASE_LOSS_SUBJECT = 'database loss';

const MAX_LISTED_CHANGES = 20;
/** Each has a copy of every role and limit. */
const MAX_RECORDED_LOSSES = 10;
const NO_HISTORY: AuditHistory = { lines: [], corruptLines: [], firstTime: '', lastTime: '' };

async function hasPosition(
  engine: LogEngine,
  position: SeenPosition | undefined,
  missedLosses: readonly RecordedLoss[],
): Promise<boolean> {
  if (position === undefined) return true;
  // Another hub's repair has raised the table's version, which must not hide the loss from this one.
  const version = Math.min(engine.clients.table.version, ...missedLosses.map(({ clientsVersion }) => clientsVersion));
  return version >= position.clientsVersion && engine.hasCursor(position);
}

/** @returns the reason, if the change can't be made */
async function repeatRestriction(engine: LogEngine, { commands }: LostRestriction): Promise<string | undefined> {
  if (commands.length === 0) return 'the lost limits also grant something, so set them with "ctx hub client grant"';
  for (const command of commands) {
    const result = await engine.propose(command);
    if (result.kind === 'refused') return result.error.message;
  }
  return undefined;
}

async function updateLosses(
  engine: LogEngine,
  change: (losses: readonly RecordedLoss[]) => readonly RecordedLoss[],
): Promise<void> {
  // Losing to another hub's write must not keep this one from repeating the changes.
  await updateSharedItem(engine, LOSSES_KEY, () => change(listRecordedLosses(engine.clients.table))).catch(
    onHubError(() => undefined, 'id_conflict'),
  );
}

/**
 * Comes before the repair, which raises the table's version. Otherwise, a crash during it would hide the loss.
 * @param seenUntil this hub has missed the losses that were recorded after this time
 */
function recordLoss(engine: LogEngine, seenUntil: string): Promise<void> {
  return updateLosses(engine, (losses) => {
    if (losses.some(({ at }) => at > seenUntil)) return losses;
    const loss = { at: new Date().toISOString(), clientsVersion: engine.clients.table.version };
    return [...losses, loss].slice(-MAX_RECORDED_LOSSES);
  });
}

/**
 * The first hub to repair a loss stores all settings, including those that it leaves alone. Later hubs change only those
 * that they have repeated, because the table may have an operator's changes by then.
 */
function saveSettings(engine: LogEngine, repeated: Settings, seenUntil: string): Promise<void> {
  const addRepeated = (loss: RecordedLoss): RecordedLoss => {
    const settings = loss.settings ?? listSettings(engine.clients.table);
    return { ...loss, settings: { ...settings, ...repeated } };
  };
  return updateLosses(engine, (losses) => losses.map((loss) => (loss.at > seenUntil ? addRepeated(loss) : loss)));
}

async function repeatChanges(
  engine: LogEngine,
  restrictions: readonly LostRestriction[],
  history: AuditHistory,
  seenUntil: string,
) {
  const repeated: string[] = [];
  const failed: string[] = [];
  const settings: Record<string, unknown> = {};
  for (const restriction of restrictions) {
    const refusal = await repeatRestriction(engine, restriction);
    if (refusal === undefined) repeated.push(restriction.description);
    else failed.push(`${restriction.description} (${refusal})`);
    if (refusal === undefined && restriction.item !== undefined)
      settings[restriction.item.key] = restriction.item.value;
  }
  await saveSettings(engine, settings, seenUntil);

  const marks = await replayMarks(engine, new Map(), [], history);
  if (marks.count > 0) repeated.push(`erased or hidden ${pluralize(marks.count, 'entry', 'entries')}`);
  for (const { subject = '', message } of marks.redoItems) failed.push(`erased or hidden ${subject} (${message})`);
  return { repeated, failed };
}

/**
 * Call this before the hub writes its state to the audit log, and before it takes requests.
 * @returns the loss that no operator has dismissed yet, if there is one
 * @throws HubError if the database takes no writes. The hub must not serve what it knows to be taken away.
 */
export async function repairDatabaseLoss(
  engine: LogEngine,
  dataDir: string,
  options: TurnOptions,
): Promise<DatabaseLoss | undefined> {
  const earlierLoss = await DATABASE_LOSS.read(nodeDisk, dataDir, engine.hubId);
  const position = await SEEN_POSITION.read(nodeDisk, dataDir, engine.hubId);
  const history = await readAuditHistory(listAuditFiles(dataDir)).catch(onHubError(() => NO_HISTORY));
  const records = collectRecords(history, indexDigests([engine.clients.table])).filter(
    ({ hub }) => hub === engine.hubId,
  );
  const at = new Date().toISOString();

  // A saved position may lack `lossAt`, but every start of a hub writes a record.
  const seenUntil = position?.lossAt ?? records.at(-1)?.at ?? at;
  const listMissedLosses = (): readonly RecordedLoss[] =>
    listRecordedLosses(engine.clients.table).filter((loss) => loss.at > seenUntil);
  const findRestrictions = (): readonly LostRestriction[] =>
    findLostRestrictions(engine.clients.table, records, listMissedLosses(), at);

  // Other hubs may have raised the table's version again, but a token that has come back still proves a loss.
  const hasRevivedToken = findRestrictions().some(({ item }) => item === undefined);
  if (!hasRevivedToken && (await hasPosition(engine, position, listMissedLosses()))) return earlierLoss;

  await recordLoss(engine, seenUntil);
  // Compare again after the wait. If another hub has made a user a reader, making them a writer again would promote them.
  const changes = await repairInTurn(engine, options, () =>
    repeatChanges(engine, findRestrictions(), history, seenUntil),
  );
  const repeated = [...(earlierLoss?.repeated ?? []), ...changes.repeated];
  const failed = [...new Set([...(earlierLoss?.failed ?? []), ...changes.failed])];
  const loss = { at, repeated, failed, has_paused_mirrors: false };
  await DATABASE_LOSS.write(nodeDisk, dataDir, engine.hubId, loss);
  return loss;
}

function formatChanges(changes: readonly string[]): string {
  const listedChanges = changes.slice(0, MAX_LISTED_CHANGES);
  if (changes.length > MAX_LISTED_CHANGES) listedChanges.push(`and ${changes.length - MAX_LISTED_CHANGES} more`);
  return listedChanges.join(', ');
}

export function describeLoss({ at, repeated, failed }: DatabaseLoss): AlertCause {
  const sentences = [`On ${at.slice(0, 10)}, this hub found that the database is older than it last saw.`];
  if (repeated.length > 0) sentences.push(`It has again ${formatChanges(repeated)}.`);
  if (failed.length > 0) sentences.push(`It has not ${formatChanges(failed)}.`);
  if (repeated.length + failed.length === 0) sentences.push('It found nothing left to repeat in its audit log.');
  return { name: 'database_older', what: sentences.join(' ') };
}

/** @returns whether there was a loss to dismiss */
export async function dismissLoss(alerts: Alerts, dataDir: string): Promise<boolean> {
  const hadLoss = alerts.list().some(({ name }) => name === 'database_older');
  await DATABASE_LOSS.remove(nodeDisk, dataDir);
  alerts.report(DATABASE_LOSS_SUBJECT, undefined);
  return hadLoss;
}
