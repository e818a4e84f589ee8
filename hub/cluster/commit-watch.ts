/**
 * Regularly finds out what the cluster has committed, and tells {@link Freshness} how much of that this node has.
 *
 * A node that can't apply entries, for example because its disk is full, may still trust its tokens if every entry that
 * it hasn't applied is "harmless", which means that it takes no access and no text away.
 */

import { isNoteKind } from '../../core/model/entry/entry';
import { decodeMark } from '../../core/model/entry/mark-form';
import type { Freshness, Moment } from '../engine/freshness';
import type { ClientDirectory } from '../state/client-directory';
import type { Command } from '../state/commands';
import { decodeBatch } from './command-batch';
import type { PeerMonitor } from './peer-monitor';
import { type LogPosition, NO_NODE, type RaftEntry } from './raft/message';
import type { Replica } from './replica';

const CHECK_MS = 500;
/** Limits the memory of a node that stays stalled. Forgetting a check only delays a confirmation. */
const MAX_OPEN_CHECKS = 2_000;

/** A log position that includes everything that was committed at `moment`. */
interface Check extends LogPosition {
  readonly moment: Moment;
}

type AppliedClients = Pick<ClientDirectory, 'findMirror' | 'machine'>;

/** Whether a command is harmless, so a node may serve reads before applying it. Any unlisted kind is not. */
export function restrictsNothing(command: Command, clients: AppliedClients): boolean {
  switch (command.kind) {
    case 'mark': {
      const { kind } = decodeMark(command.mark.mark);
      return isNoteKind(kind) || kind === 'shown';
    }
    case 'mirror_pass':
      // Another commit, or none, may withhold guides that this node still serves.
      return command.shared?.guide_commit === clients.findMirror(command.project)?.last_pass?.shared?.guide_commit;
    case 'renew':
      // It only extends an expiry, unless the machine has none yet.
      return clients.machine(command.machineId)?.expires_at !== undefined;
    default:
      return ['publish', 'seen', 'positions', 'job', 'checkout', 'mirror_claim'].includes(command.kind);
  }
}

export class CommitWatch {
  private timer: NodeJS.Timeout | undefined;
  /** The checks that this node hasn't caught up with, oldest first. */
  private openChecks: readonly Check[] = [];
  /** Caches {@link isHarmless}. A result stays valid, because an entry is judged only if all before it are harmless. */
  private readonly harmlessEntries = new WeakMap<RaftEntry, boolean>();

  constructor(
    private readonly freshness: Freshness,
    private readonly replica: Pick<Replica, 'leader' | 'status' | 'readCommitIndex' | 'listUnapplied'>,
    private readonly peerMonitor: Pick<PeerMonitor, 'requestInfos'>,
    private readonly clients: AppliedClients,
    private readonly crash: (error: unknown) => void,
  ) {}

  start(onTick: () => void): void {
    this.timer = setInterval(() => {
      this.checkInBackground();
      onTick();
    }, CHECK_MS).unref();
    this.checkInBackground();
  }

  close(): void {
    clearInterval(this.timer);
    this.timer = undefined;
  }

  checkInBackground(): void {
    if (this.timer === undefined) return;
    const moment = this.freshness.tick();
    (this.replica.leader === NO_NODE ? this.askMajority(moment) : this.askLeader(moment)).catch(this.crash);
  }

  /** Call this when the node has applied an entry. */
  confirmApplied(): void {
    if (this.openChecks.length === 0) return;
    const { applied } = this.replica.status();
    for (const { index, moment } of this.openChecks) if (index <= applied) this.freshness.confirmApplied(moment);
    this.openChecks = this.openChecks.filter(({ index }) => index > applied);
  }

  private async askLeader(moment: Moment): Promise<void> {
    const index = await this.replica.readCommitIndex();
    if (index === undefined) return;
    const check = { term: this.replica.status().term, index, moment };
    this.openChecks = [...this.openChecks.slice(-MAX_OPEN_CHECKS), check];
    this.confirmApplied();

    // A node that keeps up has only the newest check open, and needn't decode its entries again.
    if (this.openChecks.length > 1 && this.hasOnlyHarmlessUpTo(check)) this.freshness.confirmAccess(moment);
  }

  /**
   * Checks without a leader, by asking the other nodes where their logs end. That is needed if disks are full, because
   * nodes that can't store a vote can't elect a leader. Every committed entry is on some node of any majority. So if
   * this node has everything that a majority has, it has every committed entry.
   */
  private async askMajority(moment: Moment): Promise<void> {
    const infos = await this.peerMonitor.requestInfos();
    const { voters } = this.replica.status().configuration;
    const coveredNodes = infos.filter(({ node, last }) => voters.includes(node) && this.hasOnlyHarmlessUpTo(last));
    if (coveredNodes.length > voters.length / 2) this.freshness.confirmAccess(moment);
  }

  /** Whether this node's log reaches the position, and all of its unapplied entries up to there are harmless. */
  private hasOnlyHarmlessUpTo(position: LogPosition): boolean {
    return this.replica.listUnapplied(position)?.every((entry) => this.isHarmless(entry)) === true;
  }

  /** A change of the members isn't harmless, because it changes what a majority is. */
  private isHarmless(entry: RaftEntry): boolean {
    if (entry.kind !== 'data') return entry.kind === 'no-op';
    const isHarmless =
      this.harmlessEntries.get(entry) ??
      decodeBatch(entry.data).commands.every((command) => restrictsNothing(command, this.clients));
    this.harmlessEntries.set(entry, isHarmless);
    return isHarmless;
  }
}
