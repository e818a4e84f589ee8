/**
 * The deterministic Raft state machine. Applies committed entries to the hub state, the store, and the cluster state
 * that is saved in `meta.json` and snapshots.
 */

import { EventEmitter } from 'node:events';
import * as z from 'zod';
import { HubError } from '../../core/base/errors';
import type { Cursor } from '../../core/model/protocol/log-line';
import { cursorSchema, parseWithSchema } from '../../core/model/protocol/schemas';
import { recordErasures } from '../engine/record-erasures';
import type { ClientTable } from '../state/client-table';
import { type CommandResult, getEntryKeys } from '../state/commands';
import { endedSessionSchema } from '../state/ended-sessions';
import { hashGroupSchema } from '../state/erased-lines';
import type { HubState, IndexedEntry, LogLine } from '../state/hub-state';
import { isActiveMirror, isCurrentEpoch } from '../state/mirrors';
import { personSchema, storedRecordSchema } from '../state/records';
import { sharedItemSchema } from '../state/shared-items';
import { isRemovedUser } from '../state/user-rows';
import { parseMark } from '../store/log-reader';
import type { UserPositions } from '../store/position-table';
import { getRedactedSequences } from '../store/redaction';
import type { Store } from '../store/store';
import { type CommandBatch, decodeBatch, parseBatchJson } from './command-batch';
import { type Member, memberSchema } from './member-status';
import { configurationSchema } from './peers/frame';
import { allMembers, type Configuration, type ConfigurationChange } from './raft/configuration';
import type { RaftEntry, Snapshot } from './raft/message';

const countSchema = z.int().min(0);

const membershipFields = {
  members: z.array(memberSchema).readonly(),
  /** The next node ID. IDs are never reused, so a new node never inherits a removed node's votes. */
  nextId: z.int().min(1),
};
const stateSchema = z.object({
  term: countSchema,
  index: countSchema,
  configuration: configurationSchema,
  ...membershipFields,
});
export type ClusterState = Readonly<z.infer<typeof stateSchema>>;

const watermarkSchema = stateSchema.extend({
  /**
   * The progress of a snapshot installation. With `begun`, lines after the watermark might not come from the Raft log.
   * With `installed`, the snapshot is complete, but the Raft log might not have recorded it yet.
   */
  snapshot: z.enum(['begun', 'installed']).optional(),
  /**
   * The client table version at the watermark. Starting with an older `clients.json` would let revoked clients
   * reconnect.
   */
  clients: countSchema.optional(),
});
/** The `raft` field of `meta.json`, which has the cluster state at the watermark. */
export type RaftWatermark = Readonly<z.infer<typeof watermarkSchema>>;

/**
 * @returns undefined for a new node that has no snapshot yet
 * @throws HubError `bad_data`
 */
export const parseRaftWatermark = (value: unknown): RaftWatermark | undefined =>
  parseWithSchema(watermarkSchema.optional(), value, 'bad_data', 'The "raft" field in meta.json is corrupt');

/**
 * A snapshot's payload. The payload contains no entries, so the receiver fetches the log lines up to `head` from its
 * peers.
 */
const snapshotSchema = z.object({
  ...membershipFields,
  head: cursorSchema,
  clients: z.object({
    version: countSchema,
    records: z.array(storedRecordSchema),
    people: z.array(personSchema).default([]),
    erasedLines: z.array(hashGroupSchema).exactOptional(),
    endedSessions: z.array(endedSessionSchema).exactOptional(),
    sharedItems: z.array(sharedItemSchema).exactOptional(),
    appliedIndex: countSchema.exactOptional(),
  }),
});

export const decodeSnapshot = (data: Uint8Array): z.infer<typeof snapshotSchema> =>
  parseWithSchema(snapshotSchema, parseBatchJson(data, 'A snapshot'), 'bad_data', 'Invalid snapshot');

export function decodeMember({ context }: ConfigurationChange): Member | undefined {
  if (context === undefined) return undefined;
  const member = parseBatchJson(context, 'The member in a configuration change');
  return parseWithSchema(memberSchema, member, 'bad_data', 'A configuration change has no valid member');
}

/** Whether a mirror was removed or taken over between the two tables, so that its old epoch is no longer accepted. */
function endsEpoch(before: ClientTable, after: ClientTable): boolean {
  const kept = new Set(after.records);
  return before.records.some(
    (record) => !kept.has(record) && isActiveMirror(record) && !isCurrentEpoch(after, record.id),
  );
}

export interface StateMachineDeps {
  readonly store: Store;
  readonly state: HubState;
  readonly cluster: ClusterState;
  /** Whether the Raft log may still contain content that was redacted in the previous run. */
  readonly isRedacting?: boolean;
  /**
   * Fetches committed lines from a peer and validates them. The lines start after the cursor and end no later than
   * `lastSequence`.
   */
  readonly fetchLines: (afterCursor: Cursor, lastSequence: number) => Promise<readonly LogLine[]>;
  /** Fetches the positions of the next users by name from a peer. Returns none at the end. */
  readonly fetchPositions: (afterName: string) => Promise<readonly UserPositions[]>;
}

interface StateMachineEvents {
  readonly lines: [lines: readonly LogLine[]];
  readonly clients: [];
  readonly members: [members: readonly Member[]];
}

export class StateMachine extends EventEmitter<StateMachineEvents> {
  clusterState: ClusterState;
  /** Entries up to this index survive a power failure and don't need to be reapplied. */
  durableIndex: number;
  /** The number of redactions so far. One is unfinished while this exceeds `endedRedactionCount`. */
  redactionCount: number;
  private endedRedactionCount = 0;
  private pendingRedactions: number[] = [];
  private hasLoadedErasures = false;
  /** A cache of batches that were decoded before their Raft entries were committed. */
  private readonly decodedBatches = new Map<number, { readonly data: Uint8Array; readonly batch: CommandBatch }>();

  constructor(private readonly deps: StateMachineDeps) {
    super();
    // More than ten parts of a hub listen, which Node.js would report as a leak.
    this.setMaxListeners(0);
    this.clusterState = deps.cluster;
    this.durableIndex = deps.cluster.index;
    this.redactionCount = deps.isRedacting === true ? 1 : 0;
    this.on('lines', (lines) => recordErasures(deps.state, lines));
  }

  get clients(): ClientTable {
    return this.deps.state.clients;
  }

  cacheBatch(index: number, data: Uint8Array, batch: CommandBatch): void {
    this.decodedBatches.set(index, { data, batch });
  }

  changeMembers(entry: RaftEntry, change: ConfigurationChange, configuration: Configuration): void {
    const changedMember = decodeMember(change);
    const { members } = this.clusterState;
    const candidates =
      changedMember === undefined ? members : [...members.filter(({ id }) => id !== changedMember.id), changedMember];
    const ids = allMembers(configuration);
    this.moveTo(entry, {
      configuration,
      members: candidates.filter(({ id }) => ids.includes(id)).sort((a, b) => a.id - b.id),
      nextId: Math.max(this.clusterState.nextId, ...candidates.map(({ id }) => id + 1)),
    });
    this.emit('members', this.clusterState.members);
  }

  private moveTo({ term, index }: RaftEntry, change?: Partial<ClusterState>): void {
    this.clusterState = { ...this.clusterState, term, index, ...change };
  }

  async apply(entry: RaftEntry): Promise<readonly CommandResult[]> {
    if (entry.kind === 'data') return this.applyBatch(entry, entry.data);
    this.moveTo(entry);
    return [];
  }

  private async applyBatch(entry: RaftEntry, data: Uint8Array): Promise<readonly CommandResult[]> {
    const { index } = entry;
    const cachedBatch = this.decodedBatches.get(index);
    this.decodedBatches.delete(index);
    const batch = cachedBatch?.data === data ? cachedBatch.batch : decodeBatch(data);

    const { store, state } = this.deps;
    // Every node must refuse the same edits, whenever it has started.
    if (!this.hasLoadedErasures) recordErasures(state, await store.marks());
    this.hasLoadedErasures = true;

    const plan = state.plan(batch.commands, batch.receivedAt, await this.createEntryLookup(batch), batch.seed);
    if (plan.lines.length > 0) await store.append(plan.lines, 'lazily');

    // clients.json may be newer than the watermark. Replaying an old registration must not undo a later revocation,
    // even briefly.
    const isNewerThanTable = index > (state.clients.appliedIndex ?? 0);
    const clients =
      isNewerThanTable && plan.clients !== undefined ? { ...plan.clients, appliedIndex: index } : state.clients;
    // Before an epoch ends, make the lines so far durable. Otherwise, a restart would replay a mirror's `publish`
    // against the later table and refuse it, although the other nodes have stored it.
    if (clients !== state.clients && endsEpoch(state.clients, clients)) await this.writeWatermark('in use');
    if (clients !== state.clients) await store.replaceClients(clients);

    // Don't use `await` after this point, so that a snapshot's contents always match the snapshot's index.
    this.pendingRedactions.push(...plan.redactedSequences);
    plan.commit();
    this.moveTo(entry);
    if (plan.clients !== undefined) {
      state.adopt(plan.head, clients);
      this.emit('clients');
    }
    if (plan.lines.length > 0) this.emit('lines', plan.lines);
    for (const command of batch.commands) if (command.kind === 'positions') this.recordPositions(command);
    return plan.results;
  }

  /** A replay may bring a command from before its user was removed. */
  private recordPositions(change: UserPositions): void {
    if (!isRemovedUser(this.clients, change.name)) this.deps.store.positions.record(change);
  }

  /** A snapshot would be too large with these. They only move forward, so it does no harm if the peer's are newer. */
  private async fetchPositions(): Promise<void> {
    let users = await this.deps.fetchPositions('');
    for (let last = users.at(-1); last !== undefined; last = users.at(-1)) {
      for (const user of users) this.deps.store.positions.record(user);
      users = await this.deps.fetchPositions(last.name);
    }
  }

  private async createEntryLookup(batch: CommandBatch): Promise<(key: string) => IndexedEntry | undefined> {
    const entriesByKey = await this.deps.store.findEntries(getEntryKeys(batch.commands));
    return (key) => {
      const entry = entriesByKey.get(key);
      // Fail rather than guess: a node that can't read its own log could diverge from its peers.
      if (entry instanceof HubError) throw entry;
      return entry;
    };
  }

  /**
   * Erases redacted content from the store. The Raft log is purged later.
   * @throws HubError `disk_full`, which is retryable
   */
  async redact(): Promise<void> {
    if (this.pendingRedactions.length === 0) return;
    await this.deps.store.redact(this.pendingRedactions);
    this.pendingRedactions = [];
    this.redactionCount++;
  }

  get isRedacting(): boolean {
    return this.redactionCount > this.endedRedactionCount;
  }

  /** Completes the redaction. Call this once the Raft log no longer contains the redacted content. */
  async endRedaction(): Promise<void> {
    await this.deps.store.endRedaction();
    this.endedRedactionCount = this.redactionCount;
  }

  snapshot(): Snapshot {
    const { term, index, configuration, members, nextId } = this.clusterState;
    const { head, clients } = this.deps.state;
    return { term, index, configuration, data: Buffer.from(JSON.stringify({ members, nextId, head, clients })) };
  }

  async install({ term, index, configuration, data }: Snapshot): Promise<void> {
    const { store, state } = this.deps;
    const { members, nextId, head, clients } = decodeSnapshot(data);
    // On startup, the log lines and client table are checked against the Raft log. Record that they are about to be
    // loaded from a snapshot instead.
    await this.writeWatermark('in use', 'begun');
    await this.catchUp(head);
    await this.fetchPositions();
    await store.replaceClients(clients);
    state.adopt(head, clients);
    this.decodedBatches.clear();
    this.clusterState = { term, index, configuration, members, nextId };
    await this.writeWatermark('in use', 'installed');
    this.emit('clients');
    this.emit('members', this.clusterState.members);
  }

  private async catchUp(head: Cursor): Promise<void> {
    const { store, state, fetchLines } = this.deps;
    while (state.head.sequence < head.sequence) {
      const lines = await fetchLines(state.head, head.sequence);
      const lastLine = lines.at(-1);
      if (lastLine === undefined) throw new HubError('unreachable', 'A peer sent an empty log range.');
      await store.append(lines, 'lazily');
      const marks = lines.filter(({ type }) => type === 'mark').map(parseMark);
      for (const sequence of getRedactedSequences(marks)) this.pendingRedactions.push(sequence);
      state.adopt({ sequence: lastLine.sequence, digest: lastLine.digest });
      this.emit('lines', lines);
    }
    if (state.head.digest === head.digest) return;
    const message = `This node's log differs from the cluster's at sequence ${head.sequence}. Empty its data directory and add it again.`;
    throw new HubError('bad_data', message);
  }

  /** Makes the log, the client table and the applied index durable in one step. */
  async writeWatermark(state: 'in use' | 'closed', snapshot?: RaftWatermark['snapshot']): Promise<void> {
    const { clusterState } = this;
    const clientsVersion = this.deps.state.clients.version;
    const watermark: RaftWatermark = {
      ...clusterState,
      clients: clientsVersion,
      ...(snapshot === undefined ? {} : { snapshot }),
    };
    await this.deps.store.writeWatermark(state, watermark);
    this.durableIndex = clusterState.index;
  }
}
