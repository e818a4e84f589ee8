/**
 * After a restore, brings the backup's client table up to date, so that a token that was revoked since stays revoked.
 *
 * The hub writes each change of access to the audit log as an `access_state` record, with the changed rows and the
 * hashes of the table before and after. This replays those records, and checks the result against the newest hash. If
 * it can't tell what the access should be, it "fails closed": it disables the tokens in doubt.
 */

import * as z from 'zod';
import { ACCESS_STATE } from '../../monitoring/audit-log';
import { type AccessRow, applyRows, decodeRow, hashAccess } from '../../state/access-rows';
import type { ClientTable } from '../../state/client-table';
import { disableUnverified, restrictRows } from '../../state/restrict-access';
import type { AuditHistory } from './audit-history';
import type { RedoItem } from './redo';

const lineSchema = z.object({
  at: z.string(),
  event: z.literal(ACCESS_STATE),
  hub: z.string(),
  key: z.string(),
  version: z.int().min(0),
  /** The hash of the state after the change. */
  state: z.string(),
  /** The hash of the state that the rows apply to. Empty for a snapshot. */
  previous: z.string(),
  /** How many rows the record has. Each is on a line of its own, with an `id` and a `row`. */
  rows: z.int().min(0),
  id: z.string().optional(),
  row: z.string().optional(),
});

/** A single change or snapshot, assembled from one or more audit log lines. */
export interface StateRecord extends Omit<z.infer<typeof lineSchema>, 'id' | 'row'> {
  readonly changes: Map<string, AccessRow | undefined>;
}

/** @returns the records, oldest first. A record written by several nodes gets the earliest timestamp. */
export function collectRecords(history: AuditHistory, digests: ReadonlyMap<string, string>): readonly StateRecord[] {
  const records = new Map<string, StateRecord>();
  // Every start of a hub records all rows again, so most texts are repeats.
  const rowsByText = new Map<string, AccessRow | undefined>();
  for (const line of history.lines) {
    const fields = lineSchema.safeParse(line).data;
    if (fields === undefined) continue;

    const { id, row: text, ...header } = fields;
    const recordKey = [header.hub, header.key, header.version, header.previous, header.state].join(' ');
    const record = records.get(recordKey) ?? { ...header, changes: new Map<string, AccessRow | undefined>() };
    records.set(recordKey, record);

    if (id === undefined || text === undefined) continue;
    const row = rowsByText.get(text) ?? decodeRow(text, digests);
    rowsByText.set(text, row);
    const isDeletion = text === '';
    if (row !== undefined || isDeletion) record.changes.set(id, row);
  }
  return [...records.values()];
}

const isComplete = ({ rows: rowCount, changes }: StateRecord): boolean => changes.size === rowCount;

const isCompleteSnapshot = (record: StateRecord): boolean => record.previous === '' && isComplete(record);

const mergeChanges = (records: readonly StateRecord[]): StateRecord['changes'] =>
  new Map(records.flatMap((record) => [...record.changes]));

function applyRecords(table: ClientTable, records: readonly StateRecord[]): ClientTable {
  const snapshotIndex = records.findLastIndex(isCompleteSnapshot);
  if (snapshotIndex === -1) return applyRows(table, mergeChanges(records));
  // A snapshot replaces everything before it.
  return applyRows({ ...table, records: [], people: [] }, mergeChanges(records.slice(snapshotIndex)));
}

/** Of several records that lead to one state, a snapshot is the most useful, and an incomplete one the least. */
function rankRecord(record: StateRecord): number {
  if (isCompleteSnapshot(record)) return 2;
  return isComplete(record) ? 1 : 0;
}

/**
 * Follows the hashes back from `newestHash` until it reaches the base, a snapshot or a gap.
 * @returns the records, oldest first
 */
function traceBack(newestHash: string, baseHash: string, records: readonly StateRecord[]) {
  const recordsByHash = new Map<string, StateRecord>();
  for (const record of records) {
    const bestRecord = recordsByHash.get(record.state);
    if (bestRecord === undefined || rankRecord(record) > rankRecord(bestRecord))
      recordsByHash.set(record.state, record);
  }

  const chain: StateRecord[] = [];
  let stateHash = newestHash;
  while (stateHash !== baseHash) {
    const record = recordsByHash.get(stateHash);
    if (record === undefined) break;
    // Visit each state only once, because a change that was later undone creates a cycle.
    recordsByHash.delete(stateHash);
    chain.push(record);
    if (!isComplete(record)) break;
    stateHash = record.previous;
  }
  return { chain: chain.reverse(), reachesBase: stateHash === baseHash };
}

export interface StateReplay {
  readonly table: ClientTable;
  /** The table includes every change up to this time. */
  readonly time: string;
  readonly redoItems: readonly RedoItem[];
}

/** Disables every token whose row isn't known to be current, and tells the operator why. */
function failClosed(table: ClientTable, verifiedIds: ReadonlySet<string>, reason: string): Omit<StateReplay, 'time'> {
  const message =
    `${reason}, so all tokens that it could affect were disabled. To recover them, restore into an empty data ` +
    'directory with a complete audit log. Otherwise, check roles and read limits before you replace the tokens.';
  return { table: disableUnverified(table, verifiedIds), redoItems: [{ code: 'tokens_disabled', message }] };
}

/** Brings `base` to the state of the newest record. Fails closed if the result doesn't have that record's hash. */
function replayUpTo(base: ClientTable, newerRecords: readonly StateRecord[], allRecords: readonly StateRecord[]) {
  const newestRecord = newerRecords.at(-1);
  if (newestRecord === undefined) return { table: base, redoItems: [] };

  const { chain, reachesBase } = traceBack(newestRecord.state, hashAccess(base), allRecords);
  const startTable = reachesBase ? base : applyRecords(base, newerRecords);
  const table = { ...applyRecords(startTable, chain), version: newestRecord.version };
  if (hashAccess(table) === newestRecord.state) return { table, redoItems: [] };

  // Only rows written after the gap are known to be current. If the chain has no gap, the hash mismatch means that a
  // row was altered.
  const [oldestRecord] = chain;
  const hasGap = !reachesBase && oldestRecord !== undefined && !isCompleteSnapshot(oldestRecord);
  const verifiedIds = new Set(hasGap ? mergeChanges(chain).keys() : []);
  return failClosed(table, verifiedIds, 'An access change is missing from the audit log');
}

const findLatest = (times: readonly string[]): string => times.toSorted().at(-1) ?? '';

/**
 * Replays the records that are newer than `base`, and then restricts access for any that are unreadable or conflict.
 *
 * @param baseTime a time such that `base` includes all earlier changes
 */
export function replayRecords(
  base: ClientTable,
  baseTime: string,
  records: readonly StateRecord[],
  { corruptLines }: AuditHistory,
): StateReplay {
  const baseHash = hashAccess(base);
  // The records that describe the backup's own state.
  const baseRecords = records.filter(({ state, version }) => state === baseHash && version <= base.version);

  // Order the changes by version rather than by time. Clocks differ between nodes, and a node that was offline records
  // changes late.
  const baseRecordedAt = baseRecords[0]?.at ?? '';
  const newerRecords = records
    .filter(({ version, at }) => version > base.version && at >= baseRecordedAt)
    .sort((a, b) => a.version - b.version);
  const replay = replayUpTo(base, newerRecords, records);
  const time = findLatest([baseTime, baseRecords.at(-1)?.at ?? '', newerRecords.at(-1)?.at ?? '']);

  // An unreadable record after the replayed ones could have changed anything.
  const corruptLine = corruptLines.find(({ event, at }) => event === ACCESS_STATE && at > time);
  if (corruptLine !== undefined) {
    return {
      ...failClosed(replay.table, new Set(), `The access change at ${corruptLine.location} is unreadable`),
      time,
    };
  }

  // A later record with a lower version comes from a hub that was rolled back, or from a node that was behind. Its
  // place in the order is unknown, so it is applied only where it restricts access.
  const stateHash = hashAccess(replay.table);
  const toStateKey = ({ version, state }: StateRecord): string => `${version} ${state}`;
  const seenStates = new Set(records.filter(({ at }) => at <= time).map(toStateKey));
  const conflicts = records.filter((record) => record.state !== stateHash && !seenStates.has(toStateKey(record)));
  if (conflicts.length === 0) return { ...replay, time };

  let { table } = replay;
  for (const { changes } of conflicts) table = restrictRows(table, changes);
  const message =
    'The audit log has changes whose order is unclear, so the stricter setting applies. Check roles and read limits: ' +
    'ctx hub people';
  return { table, time, redoItems: [...replay.redoItems, { code: 'audit_log_conflict', message }] };
}
