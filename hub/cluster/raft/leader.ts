/** What a leader does with answers, proposals and changes of the configuration (thesis §3.5, §3.10, §6.2, chapter 4). */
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
  const { from, index, hint } = message;
  progress.recentlyActive = true;
  // The follower has no entry of a term above `hint.term` up to there, so the logs can only match at or below this log's
  // last entry of at most that term.
  const meeting = hint.term > 0 ? state.log.lastAtOrBelow(hint.index, hint.term).index : hint.index;
  if (!progress.reject(index, meeting)) return;
  if (progress.mode === 'replicate') progress.becomeProbe();
  sendAppend(state, from);
}

/** Notes that `from`, which may be this server itself, holds all entries up to `index`. */
export function handleAppendAccepted(state: RaftState, from: NodeId, progress: Progress, index: number): void {
  progress.recentlyActive = true;
  const news = progress.acknowledge(index);
  const probed = progress.mode === 'probe' && progress.match === index;
  if (!news && !probed) return;
  // After a snapshot, it does not matter which one it was: the log still holds everything that the follower lacks now.
  const hasSnapshot = progress.mode === 'snapshot' && progress.match + 1 >= state.log.firstIndex;
  if (progress.mode === 'probe' || hasSnapshot) progress.becomeReplicate();
  const self = from === state.options.id;
  if (advanceCommit(state)) broadcastAppend(state);
  else if (!self && progress.canUseCommit(state.log.committed)) sendAppend(state, from);
  if (self) return;
  while (sendMissing(state, from)) {
    // One append may not contain all missing entries, and the answer may have made room for several.
  }
  if (from === state.transferTarget && progress.match === state.log.lastIndex)
    send(state, from, { kind: 'timeout-now' });
}

export function handleHeartbeatResponse(state: RaftState, from: NodeId, progress: Progress): void {
  progress.recentlyActive = true;
  // By now, earlier messages are answered or lost.
  progress.flowPaused = false;
  if (progress.match < state.log.lastIndex || progress.mode === 'probe') sendAppend(state, from);
}

/** Transfers the leadership: brings the target up to date, then asks it to start an election at once (thesis §3.10). */
export function startTransfer(state: RaftState, target: NodeId): void {
  const progress = state.progress.get(target);
  if (progress === undefined || isLearner(state, target) || target === state.transferTarget) return;
  state.transferTarget = NO_NODE;
  if (target === state.options.id) return;
  // The transfer must end within one election timeout, see `tick`.
  state.ticksSinceElection = 0;
  state.transferTarget = target;
  if (progress.match === state.log.lastIndex) send(state, target, { kind: 'timeout-now' });
  else sendAppend(state, target);
}

/** A leader that hears no majority steps down, so that its clients look for the new leader (thesis §6.2). */
export function checkQuorum(state: RaftState): void {
  const active = new Map<NodeId, boolean>();
  for (const [id, progress] of state.progress) {
    active.set(id, progress.recentlyActive || id === state.options.id);
    progress.recentlyActive = id === state.options.id;
  }
  if (quorumVote(state.configuration, active) !== 'won') becomeFollower(state, state.term, NO_NODE);
}

/** @returns where it is in the leader's log; undefined if it is certainly in no log */
export function propose(state: RaftState, content: EntryContent): LogPosition | undefined {
  const { role, term, log, transferTarget } = state;
  // Proposals would delay the transfer of the leadership (thesis §3.10).
  if (role !== 'leader' || !isMember(state, state.options.id) || transferTarget !== NO_NODE) return undefined;
  const admitted = admit(state, content);
  if (!appendAsLeader(state, admitted)) return undefined;
  if (admitted.kind === 'configuration') state.pendingConfigurationIndex = log.lastIndex;
  broadcastAppend(state);
  return { term, index: log.lastIndex };
}

/** A no-op replaces a change that is not allowed now, so that the proposer sees its index applied (thesis §4.1). */
function admit(state: RaftState, content: EntryContent): EntryContent {
  const isPending = state.pendingConfigurationIndex > state.log.applied;
  return content.kind === 'configuration' && isPending ? { kind: 'no-op' } : content;
}

/**
 * A change takes effect when it is applied, not when it is appended, so only one may be pending (see `admit`). The price:
 * a caller must remove at most one voter at a time, and neither of the last two. Otherwise the remaining servers may not
 * know that the change is committed. They would need votes of removed servers, which have a longer log, know of their
 * removal, and never start an election again.
 */
export function switchConfiguration(state: RaftState, configuration: Configuration): void {
  state.configuration = configuration;
  syncProgressWithMembers(state);
  if (state.role !== 'leader') return;
  const { id, stepDownOnRemoval } = state.options;
  if (!isMember(state, id) || isLearner(state, id)) {
    // Without `stepDownOnRemoval`, a removed leader continues to lead without counting itself, until it is asked to
    // step down or has transferred the leadership (thesis §4.2.2).
    if (stepDownOnRemoval) becomeFollower(state, state.term, NO_NODE);
    return;
  }
  // A smaller quorum may commit more entries at once. New members are probed without waiting for a heartbeat.
  if (advanceCommit(state)) broadcastAppend(state);
  else for (const [follower] of getFollowers(state)) sendMissing(state, follower);
  if (!configuration.voters.includes(state.transferTarget)) state.transferTarget = NO_NODE;
}
