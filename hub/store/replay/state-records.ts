/** Replays the audit log's `access_state` records, and checks the result against the hash in the newest record. */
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
  state: z.string(),
  /** The hash of the state that the rows apply to. Empty for a snapshot. */
  previous: z.string(),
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
  for (const line of history.lines) {
    const parsed = lineSchema.safeParse(line).data;
    if (parsed === undefined) continue;
    const { id, row: text, ...header } = parsed;
    const identity = [header.hub, header.key, header.version, header.previous, header.state].join(' ');
    const record = records.get(identity) ?? { ...header, changes: new Map<string, AccessRow | undefined>() };
    records.set(identity, record);
    if (id === undefined || text === undefined) continue;
    const row = decodeRow(text, digests);
    if (row !== undefined || text === '') record.changes.set(id, row);
  }
  return [...records.values()];
}

const isComplete = ({ rows, changes }: StateRecord): boolean => changes.size === rows;

function applyRecords(table: ClientTable, records: readonly StateRecord[]): ClientTable {
  const start = records.findLastIndex((record) => record.previous === '' && isComplete(record));
  const changes = new Map(records.slice(Math.max(start, 0)).flatMap((record) => [...record.changes]));
  return applyRows(start === -1 ? table : { ...table, records: [], people: [] }, changes);
}

/**
 * Follows the hashes back from `newest` until it reaches the base, a snapshot or a gap.
 * @returns the records, oldest first
 */
function traceBack(newest: string, base: string, records: readonly StateRecord[]) {
  const sources = new Map<string, StateRecord>();
  const rank = (record: StateRecord): number => (isComplete(record) ? 1 + Number(record.previous === '') : 0);
  for (const record of records) {
    const known = sources.get(record.state);
    if (known === undefined || rank(record) > rank(known)) sources.set(record.state, record);
  }
  const chain: StateRecord[] = [];
  let state = newest;
  while (state !== base) {
    const record = sources.get(state);
    if (record === undefined) break;
    // Visit each state only once, because a change that was later undone creates a cycle.
    sources.delete(state);
    chain.push(record);
    if (!isComplete(record)) break;
    state = record.previous;
  }
  return { chain: chain.reverse(), reachesBase: state === base };
}

export interface StateReplay {
  readonly table: ClientTable;
  /** The table includes every change up to this time. */
  readonly time: string;
  readonly redo: readonly RedoItem[];
}

function failClosed(table: ClientTable, verified: ReadonlySet<string>, reason: string): Omit<StateReplay, 'time'> {
  const message =
    `${reason}, so all tokens that it could affect were disabled. To recover them, restore into an empty data ` +
    'directory with a complete audit log. Otherwise, check roles and read limits before you replace the tokens.';
  return { table: disableUnverified(table, verified), redo: [{ code: 'tokens_disabled', message }] };
}

function replayUpTo(base: ClientTable, newer: readonly StateRecord[], all: readonly StateRecord[]) {
  const newest = newer.at(-1);
  if (newest === undefined) return { table: base, redo: [] };
  const { chain, reachesBase } = traceBack(newest.state, hashAccess(base), all);
  const replayed = applyRecords(reachesBase ? base : applyRecords(base, newer), chain);
  const table = { ...replayed, version: newest.version };
  if (hashAccess(table) === newest.state) return { table, redo: [] };
  // Only rows written after the gap are known to be current. If the chain has no gap, the hash mismatch means that a
  // row was altered.
  const [oldest] = chain;
  const hasGap = !reachesBase && oldest !== undefined && (oldest.previous !== '' || !isComplete(oldest));
  const verified = new Set(hasGap ? chain.flatMap(({ changes }) => [...changes.keys()]) : []);
  return failClosed(table, verified, 'An access change is missing from the audit log');
}

/** @param baseTime a time such that `base` includes all earlier changes */
export function replayRecords(
  base: ClientTable,
  baseTime: string,
  records: readonly StateRecord[],
  { corrupt }: AuditHistory,
): StateReplay {
  const baseState = hashAccess(base);
  const matching = records.filter(({ state, version }) => state === baseState && version <= base.version);
  // Order the changes by version rather than by time. Clocks differ between nodes, and a node that was offline records
  // changes late.
  const newer = records
    .filter(({ version, at }) => version > base.version && at >= (matching[0]?.at ?? ''))
    .sort((a, b) => a.version - b.version);
  const replayed = replayUpTo(base, newer, records);
  const time = [baseTime, matching.at(-1)?.at ?? '', newer.at(-1)?.at ?? ''].sort().at(-1) ?? '';

  const torn = corrupt.find(({ event, at }) => event === ACCESS_STATE && at > time);
  if (torn !== undefined) {
    return { ...failClosed(replayed.table, new Set(), `The access change at ${torn.location} is unreadable`), time };
  }
  // A later record with a lower version comes from a hub that was rolled back, or from a node that was behind.
  const state = hashAccess(replayed.table);
  const seen = new Set(records.filter(({ at }) => at <= time).map((record) => `${record.version} ${record.state}`));
  const conflicts = records.filter(
    (record) => record.state !== state && !seen.has(`${record.version} ${record.state}`),
  );
  if (conflicts.length === 0) return { ...replayed, time };
  const table = conflicts.reduce((restricted, { changes }) => restrictRows(restricted, changes), replayed.table);
  const message =
    'The audit log has changes whose order is unclear, so the stricter setting applies. Check roles and read limits: ' +
    'ctx hub people';
  return { table, time, redo: [...replayed.redo, { code: 'audit_log_conflict', message }] };
}
