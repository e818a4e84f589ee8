/**
 * Leader-side replication: sending appends, snapshots and heartbeats; committing entries; and confirming reads (thesis
 * §3.5, §3.6, §6.4).
 */

import { type NodeId, quorumIndex, quorumVote } from './configuration';
import { sumPayloadBytes } from './log';
import { type EntryContent, invariant } from './message';
import type { Progress } from './progress';
import { type RaftState, send } from './state';

/**
 * Appends to the leader's own log.
 * @returns false, without appending, if too many bytes are uncommitted
 */
export function appendAsLeader(state: RaftState, content: EntryContent): boolean {
  const { log, term, options } = state;
  const bytes = sumPayloadBytes([content]);
  const exceedsLimit = state.uncommittedBytes + bytes > options.limits.maxUncommittedBytes;
  // Accept a proposal of any size if nothing is uncommitted. Otherwise an oversized proposal could never succeed.
  if (state.uncommittedBytes > 0 && bytes > 0 && exceedsLimit) return false;
  state.uncommittedBytes += bytes;
  log.append([{ term, index: log.lastIndex + 1, ...content }]);
  // The leader counts itself toward the quorum only once the entries are on its own disk. Followers may finish writing
  // first (thesis §10.2.1).
  send(state, options.id, { kind: 'append-accepted', index: log.lastIndex });
  return true;
}

/** Advances the commit index to the highest current-term entry that a majority has stored (thesis §3.6.2). */
export function advanceCommit(state: RaftState): boolean {
  const index = quorumIndex(state.configuration, (id) => state.progress.get(id)?.match ?? 0);
  if (state.log.termAt(index) !== state.term) return false;
  const previousCommit = state.log.commitIndex;
  if (!state.log.commitTo(index)) return false;
  const bytes = sumPayloadBytes(state.log.slice(previousCommit + 1, index) ?? []);
  state.uncommittedBytes = Math.max(0, state.uncommittedBytes - bytes);
  return true;
}

export const getFollowers = (state: RaftState): readonly [NodeId, Progress][] =>
  [...state.progress].filter(([id]) => id !== state.options.id);

export function broadcastAppend(state: RaftState): void {
  for (const [id] of getFollowers(state)) sendAppend(state, id);
}

/** Like {@link sendAppend}, but sends nothing if the follower has all entries. */
export const sendMissing = (state: RaftState, followerId: NodeId): boolean => sendAppend(state, followerId, false);

/**
 * Sends a follower the entries it is missing, or an empty append if it has them all. Sends nothing while replication to
 * that follower is paused.
 */
export function sendAppend(state: RaftState, followerId: NodeId, evenIfEmpty = true): boolean {
  const { log, options } = state;
  const progress = state.progress.get(followerId);
  if (progress === undefined || progress.isPaused) return false;
  const index = progress.nextIndex - 1;
  const term = log.termAt(index);
  if (term === undefined) return sendSnapshot(state, followerId, progress);
  // If the in-flight window is full, send an empty append. The follower's response reveals whether any in-flight
  // messages were lost.
  const isThrottled = progress.mode === 'replicate' && progress.isFull;
  const entries = isThrottled
    ? []
    : (log.slice(progress.nextIndex, log.lastIndex, options.limits.maxAppendBytes) ?? []);
  if (entries.length === 0 && !evenIfEmpty) return false;
  send(state, followerId, { kind: 'append', previous: { term, index }, entries, commit: log.commitIndex });
  progress.recordSentEntries(entries.length, sumPayloadBytes(entries));
  progress.sentCommit = log.commitIndex;
  return true;
}

function sendSnapshot(state: RaftState, followerId: NodeId, progress: Progress): boolean {
  // Snapshots are expensive, so don't send one to an unresponsive follower.
  const snapshot = progress.recentlyActive ? state.options.snapshot() : undefined;
  if (snapshot === undefined) return false;
  const { firstIndex, commitIndex } = state.log;
  invariant(
    snapshot.index + 1 >= firstIndex && snapshot.index <= commitIndex,
    () => `snapshot at ${snapshot.index} is outside the log range ${firstIndex} to ${commitIndex}`,
  );
  progress.becomeSnapshot(snapshot.index);
  send(state, followerId, { kind: 'snapshot', snapshot });
  return true;
}

/**
 * Sends heartbeats to maintain leadership (thesis §3.4). Each heartbeat asks the follower to confirm the newest read,
 * which also confirms all older reads.
 */
export function broadcastHeartbeat(state: RaftState): void {
  const readId = [...state.reads.keys()].at(-1);
  for (const [id, progress] of getFollowers(state)) {
    // Cap the commit index at the match index, because the rest of the follower's log may differ (thesis §3.5).
    const commit = Math.min(progress.match, state.log.commitIndex);
    send(state, id, { kind: 'heartbeat', commit, read: readId });
    progress.sentCommit = commit;
  }
}

// ReadIndex: linearizable reads that don't need a log entry (thesis §6.4).

/** @param requesterId the leader itself, or the follower that forwarded the read */
export function handleReadIndex(state: RaftState, requesterId: NodeId, readId: string): void {
  const { log } = state;
  // A new leader doesn't know the commit index until it commits an entry in its own term (§6.4, step 1). Until then,
  // the leader's last log index is a safe upper bound.
  const index = log.termAt(log.commitIndex) === state.term ? log.commitIndex : log.lastIndex;
  state.reads.set(readId, { from: requesterId, index, confirmedBy: new Map() });
  confirmRead(state, state.options.id, readId);
  if (state.reads.has(readId)) broadcastHeartbeat(state);
}

/** Counts a heartbeat response as proof that the follower had no newer leader when the read began (§6.4, step 3). */
export function confirmRead(state: RaftState, voter: NodeId, readId: string): void {
  const confirmedBy = state.reads.get(readId)?.confirmedBy.set(voter, true);
  if (confirmedBy === undefined || quorumVote(state.configuration, confirmedBy) !== 'won') return;
  for (const [pendingReadId, { from: requesterId, index }] of state.reads) {
    state.reads.delete(pendingReadId);
    if (requesterId === state.options.id) state.outbox.reads.push({ read: pendingReadId, index });
    else send(state, requesterId, { kind: 'read-answer', read: pendingReadId, index });
    if (pendingReadId === readId) return;
  }
}
