/** Role transitions (thesis figure 3.3) and leader election. */

import { type NodeId, quorumVote } from './configuration';
import { sumPayloadBytes } from './log';
import { invariant, type MessageOf, NO_NODE } from './message';
import { Progress } from './progress';
import { appendAsLeader, broadcastAppend } from './replication';
import { isLearner, isMember, type RaftState, send } from './state';

/**
 * Resets all per-term state, including any replication progress left over from when this server was leader (thesis
 * §3.4, §3.5).
 */
function enterTerm(state: RaftState, term: number): void {
  const { id, electionTicks, random, limits } = state.options;
  if (state.term !== term) {
    invariant(term > state.term, () => `the term would decrease from ${state.term} to ${term}`);
    state.term = term;
    state.vote = NO_NODE;
  }

  state.leader = NO_NODE;
  state.ticksSinceElection = 0;
  state.ticksSinceHeartbeat = 0;
  // Randomize the timeout so that servers rarely campaign at the same time (thesis §3.4).
  state.electionTimeout = electionTicks + Math.floor(random() * electionTicks);
  state.transferTarget = NO_NODE;
  state.votes = new Map();
  state.pendingConfigurationIndex = 0;
  state.uncommittedBytes = 0;
  state.reads = new Map();

  for (const node of state.progress.keys()) {
    const progress = new Progress(state.log.lastIndex + 1, limits);
    if (node === id) progress.match = state.log.lastIndex;
    state.progress.set(node, progress);
  }
}

export function becomeFollower(state: RaftState, term: number, leader: NodeId): void {
  enterTerm(state, term);
  state.role = 'follower';
  state.leader = leader;
}

function becomeLeader(state: RaftState): void {
  enterTerm(state, state.term);
  state.role = 'leader';
  state.leader = state.options.id;
  const leaderProgress = state.progress.get(state.options.id);
  leaderProgress?.becomeReplicate();
  if (leaderProgress !== undefined) leaderProgress.recentlyActive = true;
  // Any uncommitted entry could be a previous leader's configuration change, so block new changes until all existing
  // entries are applied (§4.1).
  state.pendingConfigurationIndex = state.log.lastIndex;
  state.uncommittedBytes = sumPayloadBytes(state.log.getUncommittedEntries());
  // Committing this no-op also commits entries from earlier terms (thesis §3.6.2).
  appendAsLeader(state, { kind: 'no-op' });
  broadcastAppend(state);
}

/** The kind of campaign: a trial election, a real one, or one that the leader requested for a leadership transfer. */
export type Campaign = 'pre-vote' | 'election' | 'transfer';

/** Whether this server can become leader: it must be a voter with no pending snapshot. */
export function isPromotable(state: RaftState): boolean {
  return isMember(state, state.options.id) && !isLearner(state, state.options.id) && !state.log.snapshotPending;
}

export function startElection(
  state: RaftState,
  campaign: Campaign = state.options.preVote ? 'pre-vote' : 'election',
): boolean {
  if (state.role === 'leader' || !isPromotable(state)) return false;
  // Apply committed configuration changes first, or this server would count votes against an outdated quorum (§4.1).
  if (state.log.getUnappliedEntries().some((entry) => entry.kind === 'configuration')) return false;
  requestVotes(state, campaign);
  return true;
}

function requestVotes(state: RaftState, campaign: Campaign): void {
  const { id } = state.options;
  const isPreVote = campaign === 'pre-vote';
  const term = state.term + 1;
  if (isPreVote) {
    // A pre-vote deliberately leaves the term and vote unchanged (thesis §9.6).
    state.votes = new Map();
    state.role = 'pre-candidate';
    state.leader = NO_NODE;
  } else {
    enterTerm(state, term);
    state.role = 'candidate';
    state.vote = id;
  }

  const request = {
    kind: 'request-vote',
    preVote: isPreVote,
    last: state.log.last,
    transfer: campaign === 'transfer',
  } as const;
  for (const voter of state.configuration.voters) {
    // A candidate's own vote, like any other, only counts once it is durable.
    send(state, voter, voter === id ? { kind: 'vote', preVote: isPreVote, granted: true } : request, term);
  }
}

/** Records a vote. Only each voter's first response counts. */
export function countVote(state: RaftState, voterId: NodeId, isGranted: boolean): void {
  if (!state.votes.has(voterId)) state.votes.set(voterId, isGranted);
  const result = quorumVote(state.configuration, state.votes);
  if (result === 'lost') becomeFollower(state, state.term, NO_NODE);
  if (result !== 'won') return;
  if (state.role === 'pre-candidate') requestVotes(state, 'election');
  else becomeLeader(state);
}

/**
 * Whether this server heard from a leader within the minimum election timeout. If so, the server won't vote (thesis
 * §4.2.3, §6.2).
 */
export function hasRecentLeader(state: RaftState): boolean {
  const { checkQuorum, electionTicks } = state.options;
  return checkQuorum && state.leader !== NO_NODE && state.ticksSinceElection < electionTicks;
}

/**
 * Handles a vote request. The vote goes to the first candidate whose log is at least as up to date as this server's
 * (thesis §3.4, §3.6.1).
 */
export function handleVoteRequest(state: RaftState, request: MessageOf<'request-vote'>): void {
  const { from: candidateId, preVote: isPreVote } = request;
  const isUndecided = state.vote === NO_NODE && state.leader === NO_NODE;
  const maySupport = state.vote === candidateId || isUndecided || (isPreVote && request.term > state.term);
  const isGranted = maySupport && state.log.allowsCandidate(request.last);
  // A granted vote carries the candidate's term. Granting a pre-vote doesn't increase this server's own term (thesis
  // §9.6).
  send(
    state,
    candidateId,
    { kind: 'vote', preVote: isPreVote, granted: isGranted },
    isGranted ? request.term : state.term,
  );
  if (isPreVote || !isGranted) return;
  state.vote = candidateId;
  state.ticksSinceElection = 0;
}
