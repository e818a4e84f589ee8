/** An in-memory Raft cluster for unit tests. The test controls message delivery, and disk writes are instant. */

import { EMPTY_CONFIGURATION, type Configuration } from '../../../hub/cluster/raft/configuration';
import {
  type RaftEntry,
  type HardState,
  LOG_START,
  type LogPosition,
  type Message,
  type MessageBody,
  type Snapshot,
} from '../../../hub/cluster/raft/message';
import { type Output, type Persist, RawNode } from '../../../hub/cluster/raft/raw-node';
import {
  DEFAULT_RAFT_LIMITS,
  type RaftLimits,
  type RaftOptions,
  type RaftState,
  type RestartState,
} from '../../../hub/cluster/raft/state';

export const ELECTION_TICKS = 10;

export const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
const text = (data: Uint8Array): string => new TextDecoder().decode(data);
export const voters = (...ids: number[]): Configuration => ({ ...EMPTY_CONFIGURATION, voters: ids });

/** Builds a log of data entries: `logOf(1, 1, 3)` has terms 1, 1, 3 at indexes 1, 2, 3. */
export const logOf = (...terms: number[]): RaftEntry[] =>
  terms.map((term, at) => ({ term, index: at + 1, kind: 'data', data: bytes(`${term}/${at + 1}`) }));

export type Setup = Partial<Omit<RaftOptions, 'limits' | 'id' | 'snapshot'>> & { limits?: Partial<RaftLimits> };

export const optionsFor = (id: number, { limits, ...setup }: Setup = {}): RaftOptions => ({
  id,
  electionTicks: ELECTION_TICKS,
  heartbeatTicks: 1,
  // Each server has its own election timeout, and the timeouts are the same in every run.
  random: () => (id % 10) / 10,
  preVote: false,
  checkQuorum: false,
  stepDownOnRemoval: false,
  snapshot: () => undefined,
  ...setup,
  limits: { ...DEFAULT_RAFT_LIMITS, ...limits },
});

/** Returns the private state of a Raft core instance. */
export const stateOf = (core: RawNode): RaftState => Reflect.get(core, 'state') as RaftState;

/** Returns the number of ticks until the server starts an election, assuming that it receives no messages. */
export const electionTicksLeft = (core: RawNode): number =>
  stateOf(core).electionTimeout - stateOf(core).ticksSinceElection;

export interface Start {
  readonly configuration?: Configuration;
  readonly term?: number;
  readonly vote?: number;
  readonly commit?: number;
  readonly base?: LogPosition;
  readonly entries?: readonly RaftEntry[];
  readonly applied?: number;
}

export function restartState(start: Start, configuration: Configuration): RestartState {
  const base = start.base ?? LOG_START;
  const entries = start.entries ?? [];
  const term = start.term ?? entries.at(-1)?.term ?? base.term;
  return {
    hardState: { term, vote: start.vote ?? 0, commit: start.commit ?? base.index },
    configuration: start.configuration ?? configuration,
    base,
    entries,
    applied: start.applied ?? base.index,
  };
}

export class TestServer {
  core: RawNode;
  /** The persisted state. */
  hardState: HardState;
  base: LogPosition;
  entries: RaftEntry[];
  readonly applied: RaftEntry[] = [];
  readonly reads: { read: string; index: number }[] = [];
  snapshot: Snapshot | undefined;
  configuration: Configuration;
  /** Whether the server takes a snapshot whenever one is requested. If false, only `compact` takes snapshots. */
  private readonly freshSnapshots: boolean;
  readonly options: RaftOptions;

  constructor(id: number, configuration: Configuration, setup: Setup = {}, start: Start = {}) {
    this.options = {
      ...optionsFor(id, setup),
      snapshot: () => (this.freshSnapshots ? this.takeSnapshot() : this.snapshot),
    };
    const state = restartState(start, configuration);
    this.hardState = state.hardState;
    this.base = state.base;
    this.entries = [...state.entries];
    this.configuration = state.configuration;
    this.freshSnapshots = start.base !== undefined;
    this.core = new RawNode(this.options, state);
  }

  get id(): number {
    return this.options.id;
  }

  get role() {
    return this.core.status().role;
  }

  get log(): string[] {
    return this.entries.map(({ term, index }) => `${term}/${index}`);
  }

  /** The payloads of the data entries applied so far. */
  get texts(): string[] {
    return this.applied.flatMap((entry) => (entry.kind === 'data' ? [text(entry.data)] : []));
  }

  /**
   * Handles all outputs.
   * @returns the messages to send
   */
  work(): Message[] {
    const sent: Message[] = [];
    while (this.core.hasOutput()) sent.push(...this.workOnce(this.core.takeOutput()));
    return sent;
  }

  private workOnce({ now, persist, afterPersist }: Output): Message[] {
    if (persist !== undefined) {
      this.write(persist);
      this.core.markPersisted(persist.number);
    }
    for (const entry of [...now.apply, ...afterPersist.apply]) this.apply(entry);
    this.reads.push(...now.reads);
    return [...now.messages, ...afterPersist.messages];
  }

  private write({ hardState, snapshot, entries }: Persist): void {
    this.hardState = hardState ?? this.hardState;
    if (snapshot !== undefined) {
      this.base = { term: snapshot.term, index: snapshot.index };
      this.entries = [];
      this.snapshot = snapshot;
      this.configuration = snapshot.configuration;
    }
    const first = entries[0]?.index ?? Infinity;
    this.entries = [...this.entries.filter(({ index }) => index < first), ...entries];
  }

  private apply(entry: RaftEntry): void {
    if (entry.kind === 'configuration') this.configuration = this.core.applyChange(entry.change);
    this.applied.push(entry);
    this.core.markApplied(entry.index);
  }

  private takeSnapshot(): Snapshot {
    const { term, index } = this.applied.at(-1) ?? this.base;
    return { term, index, configuration: this.configuration, data: bytes(`state at ${index}`) };
  }

  /** Takes a snapshot of the state machine and removes the log entries that the snapshot covers. */
  compact(index = stateOf(this.core).log.appliedIndex): void {
    const term = this.entries.find((entry) => entry.index === index)?.term ?? this.base.term;
    this.snapshot = { term, index, configuration: this.configuration, data: bytes(`state at ${index}`) };
    this.core.compact(index);
    this.entries = this.entries.filter((entry) => entry.index > index);
    this.base = { term, index };
  }

  /** Restarts from the persisted state. */
  restart(): void {
    const { hardState, configuration, base, entries } = this;
    const applied = Math.max(base.index, this.applied.at(-1)?.index ?? 0);
    this.core = new RawNode(this.options, { hardState, configuration, base, entries, applied });
  }

  tick(ticks: number): void {
    for (let at = 0; at < ticks; at += 1) this.core.tick();
  }

  /**
   * Handles one message.
   * @returns the messages to send
   */
  receive(from: number, term: number, body: MessageBody): Message[] {
    this.core.step({ from, to: this.id, term, ...body });
    return this.work();
  }
}

export type Filter = (message: Message) => boolean;

export class Cluster {
  readonly servers = new Map<number, TestServer>();
  wire: Message[] = [];
  private readonly cut = new Set<number>();
  /** A filter that decides which messages are delivered. Rejected messages are dropped. */
  passes: Filter = () => true;

  constructor(
    configuration: Configuration,
    private readonly setup: Setup = {},
    starts: Readonly<Record<number, Start>> = {},
  ) {
    for (const id of [...configuration.voters, ...configuration.learners]) this.add(id, configuration, starts[id]);
  }

  static of(count: number, setup: Setup = {}, starts: Readonly<Record<number, Start>> = {}): Cluster {
    return new Cluster(voters(...Array.from({ length: count }, (_, at) => at + 1)), setup, starts);
  }

  add(id: number, configuration: Configuration = EMPTY_CONFIGURATION, start: Start = {}): TestServer {
    const server = new TestServer(id, configuration, this.setup, start);
    this.servers.set(id, server);
    return server;
  }

  server(id: number): TestServer {
    const server = this.servers.get(id);
    if (server === undefined) throw new Error(`no server ${id}`);
    return server;
  }

  isolate(...ids: number[]): void {
    for (const id of ids) this.cut.add(id);
  }

  heal(): void {
    this.cut.clear();
    this.passes = () => true;
  }

  /**
   * Delivers messages until none are left. A message is dropped if the filter rejects it, or if its sender or recipient
   * is isolated.
   */
  settle(): void {
    for (let round = 0; round < 1000; round += 1) {
      const sent = [...this.servers.values()].flatMap((server) => server.work());
      const all = [...this.wire, ...sent];
      this.wire = [];
      if (all.length === 0) return;
      for (const message of all) {
        if (this.cut.has(message.from) || this.cut.has(message.to) || !this.passes(message)) continue;
        this.servers.get(message.to)?.core.step(message);
      }
    }
    throw new Error('the cluster does not come to rest');
  }

  elect(id: number): TestServer {
    this.server(id).core.campaign();
    this.settle();
    return this.server(id);
  }

  propose(id: number, ...texts: string[]): void {
    for (const proposal of texts) this.server(id).core.propose(bytes(proposal));
    this.settle();
  }

  /** Advances the clock on all servers. */
  tick(ticks: number): void {
    for (let at = 0; at < ticks; at += 1) {
      for (const server of this.servers.values()) server.core.tick();
      this.settle();
    }
  }

  leaders(): number[] {
    return [...this.servers.values()].filter(({ role }) => role === 'leader').map(({ id }) => id);
  }
}
