/** Handles responses, proposals and configuration changes on the leader (thesis §3.5, §3.10, §6.2, chapter 4). */

import { type Configuration, type NodeId, quorumVote } from './configuration';
import { type EntryContent, type LogPosition, type MessageOf, NO_NODE } from './message';
import type { Progress } from './progress';
import { advanceCommit, appendAsLeader, broadcastAppend, getFollowers, sendAppend, sendMissing } from './replication';
import { becomeFollower } from './roles';
import { syncProgressWithMembers, isLearner, isMember, type RaftState, send } from './state';

export function handleAppendRejected(
  state: RaftState,
  progress: Progress,
  message: MessageOf<'append-rejected'>,
): void {
  const { from: followerId, index, hint } = message;
  progress.recentlyActive = true;
  // None of the follower's entries up to `hint.index` has a term above `hint.term`. The two logs therefore can't match
  // beyond the leader's last entry with a term of `hint.term` or lower.
  const hintIndex = hint.term > 0 ? state.log.lastAtOrBelow(hint.index, hint.term).index : hint.index;
  if (!progress.reject(index, hintIndex)) return;
  if (progress.mode === 'replicate') progress.becomeProbe();
  sendAppend(state, followerId);
}

/** Records that the node `followerId` has all entries up to `index`. That node may be the leader itself. */
export function handleAppendAccepted(state: RaftState, followerId: NodeId, progress: Progress, index: number): void {
  progress.recentlyActive = true;
  const hasAdvanced = progress.acknowledge(index);
  const isProbeAccepted = progress.mode === 'probe' && progress.match === index;
  if (!hasAdvanced && !isProbeAccepted) return;
  // It doesn't matter which snapshot the follower has, as long as the leader's log still contains every entry that the
  // follower is missing.
  const hasSnapshot = progress.mode === 'snapshot' && progress.match + 1 >= state.log.firstIndex;
  if (progress.mode === 'probe' || hasSnapshot) progress.becomeReplicate();
  const isLeaderItself = followerId === state.options.id;
  if (advanceCommit(state)) broadcastAppend(state);
  else if (!isLeaderItself && progress.canUseCommit(state.log.commitIndex)) sendAppend(state, followerId);
  if (isLeaderItself) return;
  while (sendMissing(state, followerId)) {
    // The missing entries may not fit in one append, and the response may have freed several in-flight slots.
  }
  if (followerId === state.transferTarget && progress.match === state.log.lastIndex)
    send(state, followerId, { kind: 'timeout-now' });
}

export function handleHeartbeatResponse(state: RaftState, followerId: NodeId, progress: Progress): void {
  progress.recentlyActive = true;
  // By the time a heartbeat response arrives, all earlier messages have been either acknowledged or lost.
  progress.isFlowPaused = false;
  if (progress.match < state.log.lastIndex || progress.mode === 'probe') sendAppend(state, followerId);
}

/** Starts a leadership transfer: brings the target up to date, then tells it to campaign immediately (thesis §3.10). */
export function startTransfer(state: RaftState, target: NodeId): void {
  const progress = state.progress.get(target);
  if (progress === undefined || isLearner(state, target) || target === state.transferTarget) return;
  state.transferTarget = NO_NODE;
  if (target === state.options.id) return;
  // The transfer must finish within one election timeout. See `tick`.
  state.ticksSinceElection = 0;
  state.transferTarget = target;
  if (progress.match === state.log.lastIndex) send(state, target, { kind: 'timeout-now' });
  else sendAppend(state, target);
}

/** Steps down if a majority hasn't responded recently, so clients look for the new leader (thesis §6.2). */
export function checkQuorum(state: RaftState): void {
  const activityByNode = new Map<NodeId, boolean>();
  for (const [id, progress] of state.progress) {
    activityByNode.set(id, progress.recentlyActive || id === state.options.id);
    progress.recentlyActive = id === state.options.id;
  }
  if (quorumVote(state.configuration, activityByNode) !== 'won') becomeFollower(state, state.term, NO_NODE);
}

/** @returns the new entry's log position, or undefined if the proposal was dropped */
export function propose(state: RaftState, content: EntryContent): LogPosition | undefined {
  const { role, term, log, transferTarget } = state;
  // Drop proposals during a leadership transfer, because new entries would delay the transfer (thesis §3.10).
  if (role !== 'leader' || !isMember(state, state.options.id) || transferTarget !== NO_NODE) return undefined;
  const admittedContent = admit(state, content);
  if (!appendAsLeader(state, admittedContent)) return undefined;
  if (admittedContent.kind === 'configuration') state.pendingConfigurationIndex = log.lastIndex;
  broadcastAppend(state);
  return { term, index: log.lastIndex };
}

/**
 * Replaces a configuration change with a no-op if another change is pending (thesis §4.1). Because a no-op is appended,
 * an entry is still applied at the index that the proposer is waiting for.
 */
function admit(state: RaftState, content: EntryContent): EntryContent {
  const isPending = state.pendingConfigurationIndex > state.log.appliedIndex;
  return content.kind === 'configuration' && isPending ? { kind: 'no-op' } : content;
}

/**
 * Switches to a new configuration. A change takes effect when it is applied, not when it is appended, so only one
 * change may be pending (see `admit`). As a result, callers must remove at most one voter at a time and must leave at
 * least two voters. Otherwise, the remaining servers might not know that the change is committed, and would still need
 * votes from the removed servers. The removed servers have longer logs, so they would withhold their votes. They also
 * know that they were removed, so they would never campaign themselves.
 */
export function switchConfiguration(state: RaftState, configuration: Configuration): void {
  state.configuration = configuration;
  syncProgressWithMembers(state);
  if (state.role !== 'leader') return;
  const { id, stepDownOnRemoval } = state.options;
  if (!isMember(state, id) || isLearner(state, id)) {
    // Without `stepDownOnRemoval`, a removed leader keeps leading until it is told to step down or it transfers
    // leadership. In the meantime, it doesn't count itself toward the quorum (thesis §4.2.2).
    if (stepDownOnRemoval) becomeFollower(state, state.term, NO_NODE);
    return;
  }
  // With a smaller quorum, more entries may be ready to commit. Probe new members without waiting for a heartbeat.
  if (advanceCommit(state)) broadcastAppend(state);
  else for (const [follower] of getFollowers(state)) sendMissing(state, follower);
  if (!configuration.voters.includes(state.transferTarget)) state.transferTarget = NO_NODE;
}
