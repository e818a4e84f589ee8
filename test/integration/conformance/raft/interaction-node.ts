/**
 * A server for the `interaction` cases, consisting of the consensus core, an in-memory disk and a state machine that is
 * just a counter.
 */

import { EMPTY_CONFIGURATION, type Configuration } from '../../../../hub/cluster/raft/configuration';
import {
  type RaftEntry,
  type HardState,
  LOG_START,
  type LogPosition,
  type Message,
  type Snapshot,
} from '../../../../hub/cluster/raft/message';
import { type Output, type Persist, RawNode } from '../../../../hub/cluster/raft/raw-node';
import type { RaftOptions } from '../../../../hub/cluster/raft/state';
import {
  describeEntry,
  describeHardState,
  describeMessage,
  describeSnapshot,
  roleName,
  type IsFirstForm,
} from './describe';

export type NodeSetup = Omit<RaftOptions, 'id' | 'snapshot'>;

export class InteractionNode {
  readonly core: RawNode;
  private base: LogPosition = LOG_START;
  private entries: RaftEntry[] = [];
  private hardState: HardState;
  private history: Snapshot;

  constructor(
    readonly id: number,
    setup: NodeSetup,
    start: Snapshot | undefined,
    private readonly isFirstForm: IsFirstForm,
  ) {
    this.history = start ?? { ...LOG_START, configuration: EMPTY_CONFIGURATION, data: new Uint8Array() };
    if (start !== undefined) this.base = { term: start.term, index: start.index };
    this.hardState = { term: 0, vote: 0, commit: this.base.index };
    this.core = new RawNode(
      { ...setup, id, snapshot: () => this.history },
      {
        hardState: this.hardState,
        configuration: this.history.configuration,
        base: this.base,
        entries: [],
        applied: this.base.index,
      },
    );
  }

  get snapshot(): Snapshot {
    return this.history;
  }

  describeLog(): string[] {
    if (this.entries.length > 0) return this.entries.map((entry) => describeEntry(entry, this.isFirstForm));
    return [`log is empty: first index=${this.base.index + 1}, last index=${this.base.index}`];
  }

  compact(index: number): void {
    this.core.compact(index);
    const term = this.entries.find((entry) => entry.index === index)?.term ?? this.base.term;
    this.entries = this.entries.filter((entry) => entry.index > index);
    this.base = { term, index };
  }

  /**
   * Fully processes one output from the consensus core, as if disk writes were instant.
   * @returns the resulting log lines and outgoing messages
   */
  processReady(): { lines: string[]; messages: readonly Message[] } {
    const output = this.core.takeOutput();
    const messages = inOrder([...output.now.messages, ...output.afterPersist.messages]);
    const committed = [...output.now.apply, ...output.afterPersist.apply];
    const lines = this.describeReady(output, committed, messages);
    if (output.persist !== undefined) this.write(output.persist);
    for (const entry of committed) this.apply(entry);
    if (output.persist !== undefined) this.core.markPersisted(output.persist.number);
    const last = committed.at(-1);
    if (last !== undefined) this.core.markApplied(last.index);
    return { lines, messages };
  }

  private write({ hardState, snapshot, entries }: Persist): void {
    this.hardState = hardState ?? this.hardState;
    if (snapshot !== undefined) {
      this.base = { term: snapshot.term, index: snapshot.index };
      this.entries = [];
      this.history = snapshot;
    }
    const first = entries[0]?.index ?? Infinity;
    this.entries = [...this.entries.filter((entry) => entry.index < first), ...entries];
  }

  private apply(entry: RaftEntry): void {
    let configuration: Configuration = this.history.configuration;
    if (entry.kind === 'configuration') configuration = this.core.applyChange(entry.change);
    this.history = { term: entry.term, index: entry.index, configuration, data: this.history.data };
  }

  private describeReady(output: Output, committed: readonly RaftEntry[], messages: readonly Message[]): string[] {
    const { softState, persist } = output;
    const lines: string[] = [];
    if (softState !== undefined) lines.push(`Lead:${softState.leader} State:${roleName(softState.role)}`);
    if (persist?.hardState !== undefined) lines.push(`HardState ${describeHardState(persist.hardState)}`);
    const reads = output.now.reads.map(({ index, read }) => `{${index} [${[...Buffer.from(read)].join(' ')}]}`);
    if (reads.length > 0) lines.push(`ReadStates [${reads.join(' ')}]`);
    lines.push(...this.block('Entries:', persist?.entries ?? []));
    if (persist?.snapshot !== undefined) lines.push(`Snapshot ${describeSnapshot(persist.snapshot)}`);
    lines.push(...this.block('CommittedEntries:', committed));
    if (messages.length > 0) lines.push('Messages:');
    lines.push(...messages.flatMap((message) => describeMessage(message, this.isFirstForm)));
    if (lines.length === 0) return ['<empty Ready>'];
    return [`Ready MustSync=${persist !== undefined && this.mustSync(persist)}:`, ...lines];
  }

  /** Whether the test files expect this write to be synced. The files don't expect a sync for a received snapshot. */
  private mustSync({ mustSync, snapshot, entries, hardState = this.hardState }: Persist): boolean {
    const promised = hardState.term !== this.hardState.term || hardState.vote !== this.hardState.vote;
    return mustSync && (snapshot === undefined || entries.length > 0 || promised);
  }

  private block(title: string, entries: readonly RaftEntry[]): string[] {
    if (entries.length === 0) return [];
    return [title, ...entries.map((entry) => describeEntry(entry, this.isFirstForm))];
  }
}

/** Sorts vote and append responses last, to match the test files. */
function inOrder(messages: readonly Message[]): Message[] {
  const late = ({ kind }: Message): boolean =>
    kind === 'append-accepted' || kind === 'append-rejected' || kind === 'vote';
  return [...messages.filter((message) => !late(message)), ...messages.filter(late)];
}
