/**
 * The part of the recovery that is about access. It notices that the client table is older than the hub last saw, as
 * after a failover to a lagging standby, and repeats the removals, revocations and limits in the hub's audit log.
 */

import { onHubError } from '../../core/base/errors';
import { nodeDisk } from '../data-dir/disk';
import { SEEN_POSITION, type SeenPosition } from '../data-dir/seen-database';
import type { LogEngine } from '../engine/log-engine';
import { updateSharedItem } from '../engine/shared-store';
import { listAuditFiles } from '../monitoring/audit-log';
import { hashAccess, indexDigests } from '../state/access-rows';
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
import { collectRecords, type StateRecord } from '../store/replay/state-records';
import { repairInTurn, type TurnOptions } from './repair-turn';

/** Each has a copy of every role and limit. */
const MAX_RECORDED_LOSSES = 10;

/** What a recovery has repeated, such as `removed bob`, and what it couldn't repeat. */
export interface Changes {
  readonly repeated: string[];
  readonly failed: string[];
}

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

/** @returns the roles and limits that were repeated */
async function repeatChanges(
  engine: LogEngine,
  restrictions: readonly LostRestriction[],
  { repeated, failed }: Changes,
): Promise<Settings> {
  const settings: Record<string, unknown> = {};
  for (const restriction of restrictions) {
    const refusal = await repeatRestriction(engine, restriction);
    if (refusal === undefined) repeated.push(restriction.description);
    else failed.push(`${restriction.description} (${refusal})`);
    if (refusal === undefined && restriction.item !== undefined)
      settings[restriction.item.key] = restriction.item.value;
  }
  return settings;
}

const listRecords = (engine: LogEngine, history: AuditHistory): readonly StateRecord[] =>
  collectRecords(history, indexDigests([engine.clients.table])).filter(({ hub }) => hub === engine.hubId);

export class LostAccess {
  /** @param seenUntil this hub has missed the losses that were recorded after this time. Unset for a single hub. */
  private constructor(
    private readonly engine: LogEngine,
    private readonly records: readonly StateRecord[],
    private readonly seenUntil: string | undefined,
  ) {}

  /**
   * @param recentHistory the audit log since the last start
   * @returns undefined if nothing was lost
   */
  static async find(
    engine: LogEngine,
    dataDir: string,
    recentHistory: AuditHistory,
    hasDatabase: boolean,
  ): Promise<LostAccess | undefined> {
    const lastRecord = listRecords(engine, recentHistory).at(-1);
    // The tokens that were taken away are only in older records.
    const readAllRecords = async (): Promise<readonly StateRecord[]> =>
      listRecords(engine, await readAuditHistory(listAuditFiles(dataDir)).catch(onHubError(() => recentHistory)));

    // A single hub raises the version for a manual edit, which may give access back on purpose.
    if (!hasDatabase) {
      const isOlder = engine.clients.table.version < (lastRecord?.version ?? 0);
      return isOlder ? new LostAccess(engine, await readAllRecords(), undefined) : undefined;
    }

    const position = await SEEN_POSITION.read(nodeDisk, dataDir, engine.hubId);
    // A saved position may lack `lossAt`, but every start of a hub writes a record.
    const seenUntil = position?.lossAt ?? lastRecord?.at ?? new Date().toISOString();
    const isSameAccess = lastRecord === undefined || lastRecord.state === hashAccess(engine.clients.table);
    const lostAccess = new LostAccess(engine, isSameAccess ? [] : await readAllRecords(), seenUntil);

    // Other hubs may have raised the table's version again, but a token that has come back still proves a loss.
    const hasRevivedToken = lostAccess.findRestrictions().some(({ item }) => item === undefined);
    const isIntact = !hasRevivedToken && (await hasPosition(engine, position, lostAccess.listMissedLosses()));
    return isIntact ? undefined : lostAccess;
  }

  /** Repeats what was lost, and adds it to `changes`. */
  async repeat(options: TurnOptions, changes: Changes): Promise<void> {
    const { engine, seenUntil } = this;
    if (seenUntil === undefined) {
      await repeatChanges(engine, this.findRestrictions(), changes);
      return;
    }

    await recordLoss(engine, seenUntil);
    // Compare again after the wait. If another hub has made a user a reader, making them a writer again would promote them.
    await repairInTurn(engine, options, async () => {
      const settings = await repeatChanges(engine, this.findRestrictions(), changes);
      await saveSettings(engine, settings, seenUntil);
    });
  }

  private listMissedLosses(): readonly RecordedLoss[] {
    return listRecordedLosses(this.engine.clients.table).filter(({ at }) => at > (this.seenUntil ?? at));
  }

  private findRestrictions(): readonly LostRestriction[] {
    const now = new Date().toISOString();
    return findLostRestrictions(this.engine.clients.table, this.records, this.listMissedLosses(), now);
  }
}
