/** How the leader sends appends, snapshots and heartbeats, commits entries and confirms reads (thesis §3.5, §3.6, §6.4). */
import { type NodeId, quorumIndex, quorumVote } from './configuration';
import { sumPayloadBytes } from './log';
import { type EntryContent, invariant } from './message';
import type { Progress } from './progress';
import { type RaftState, send } from './state';

/** Appends to the leader's own log. @returns false when too much is uncommitted; then nothing was appended */
export function appendAsLeader(state: RaftState, content: EntryContent): boolean {
  const { log, term, options } = state;
  const bytes = sumPayloadBytes([content]);
  const isTooMuch = state.uncommittedBytes + bytes > options.limits.maxUncommittedBytes;
  // If nothing is uncommitted, a proposal of any size is accepted. Otherwise a large one could never be made.
  if (state.uncommittedBytes > 0 && bytes > 0 && isTooMuch) return false;
  state.uncommittedBytes += bytes;
  log.append([{ term, index: log.lastIndex + 1, ...content }]);
  // The leader counts itself only once the entries are on its own disk. Followers may be faster (thesis §10.2.1).
  send(state, options.id, { kind: 'append-accepted', index: log.lastIndex });
  return true;
}

/** An entry is committed once a majority holds it and it is of this leader's term (thesis §3.6.2). */
export function advanceCommit(state: RaftState): boolean {
  const index = quorumIndex(state.configuration, (id) => state.progress.get(id)?.match ?? 0);
  if (state.log.termAt(index) !== state.term) return false;
  const before = state.log.committed;
  if (!state.log.commitTo(index)) return false;
  const bytes = sumPayloadBytes(state.log.slice(before + 1, index) ?? []);
  state.uncommittedBytes = Math.max(0, state.uncommittedBytes - bytes);
  return true;
}

export const getFollowers = (state: RaftState): readonly [NodeId, Progress][] =>
  [...state.progress].filter(([id]) => id !== state.options.id);

export function broadcastAppend(state: RaftState): void {
  for (const [id] of getFollowers(state)) sendAppend(state, id);
}

export const sendMissing = (state: RaftState, to: NodeId): boolean => sendAppend(state, to, false);

/** Sends the missing entries, or an empty append if none are missing. Sends nothing while the follower's flow is paused. */
export function sendAppend(state: RaftState, to: NodeId, evenIfEmpty = true): boolean {
  const { log, options } = state;
  const progress = state.progress.get(to);
  if (progress === undefined || progress.paused) return false;
  const index = progress.next - 1;
  const term = log.termAt(index);
  if (term === undefined) return sendSnapshot(state, to, progress);
  // With a full window, only an empty append is sent. Its answer shows whether the messages in the window were lost.
  const throttled = progress.mode === 'replicate' && progress.isFull;
  const entries = throttled ? [] : (log.slice(progress.next, log.lastIndex, options.limits.maxAppendBytes) ?? []);
  if (entries.length === 0 && !evenIfEmpty) return false;
  send(state, to, { kind: 'append', previous: { term, index }, entries, commit: log.committed });
  progress.sentEntries(entries.length, sumPayloadBytes(entries));
  progress.toldCommit = log.committed;
  return true;
}

function sendSnapshot(state: RaftState, to: NodeId, progress: Progress): boolean {
  // A snapshot is expensive, so it is not sent to a follower that does not answer.
  const snapshot = progress.recentlyActive ? state.options.snapshot() : undefined;
  if (snapshot === undefined) return false;
  const { firstIndex, committed } = state.log;
  invariant(
    snapshot.index + 1 >= firstIndex && snapshot.index <= committed,
    () => `snapshot at ${snapshot.index} does not fit a log from ${firstIndex} to ${committed}`,
  );
  progress.becomeSnapshot(snapshot.index);
  send(state, to, { kind: 'snapshot', snapshot });
  return true;
}

/** Maintains the leadership (thesis §3.4), and asks to confirm the newest read and with it all older ones. */
export function broadcastHeartbeat(state: RaftState): void {
  const read = [...state.reads.keys()].at(-1);
  for (const [id, progress] of getFollowers(state)) {
    // Only up to the known match, because the rest of the follower's log may differ (thesis §3.5).
    const commit = Math.min(progress.match, state.log.committed);
    send(state, id, { kind: 'heartbeat', commit, read });
    progress.toldCommit = commit;
  }
}

// Reads that see everything acknowledged before them, without a log entry for each read (thesis §6.4).

/** @param from the leader itself, or the follower that asked it */
export function handleReadIndex(state: RaftState, from: NodeId, read: string): void {
  const { log } = state;
  // Until a new leader has committed an entry of its term, it does not know what is committed (§6.4, step 1). It is
  // certainly nothing beyond its log.
  const index = log.termAt(log.committed) === state.term ? log.committed : log.lastIndex;
  state.reads.set(read, { from, index, confirmedBy: new Map() });
  confirmRead(state, state.options.id, read);
  if (state.reads.has(read)) broadcastHeartbeat(state);
}

/** A follower that answers a heartbeat had not voted for a later leader when the read was requested (§6.4, step 3). */
export function confirmRead(state: RaftState, by: NodeId, read: string): void {
  const confirmedBy = state.reads.get(read)?.confirmedBy.set(by, true);
  if (confirmedBy === undefined || quorumVote(state.configuration, confirmedBy) !== 'won') return;
  for (const [each, { from, index }] of state.reads) {
    state.reads.delete(each);
    if (from === state.options.id) state.outbox.reads.push({ read: each, index });
    else send(state, from, { kind: 'read-answer', read: each, index });
    if (each === read) return;
  }
}
