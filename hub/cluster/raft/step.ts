/** Dispatches incoming Raft messages by term, then by type and the receiver's role (thesis §3.3, figure 3.1). */

import { allMembers } from './configuration';
import { handleAppendAccepted, handleHeartbeatResponse, handleAppendRejected } from './leader';
import { LostEntriesError, type Message, type MessageOf, NO_NODE } from './message';
import { confirmRead, handleReadIndex } from './replication';
import { handleVoteRequest, becomeFollower, countVote, hasRecentLeader, startElection } from './roles';
import { isMember, type RaftState, send } from './state';

type LeaderMessage = MessageOf<'append' | 'heartbeat' | 'snapshot'>;

/**
 * Whether the message is of a type that only a leader sends. Each term has at most one leader (Election Safety, thesis
 * figure 3.2).
 */
const isFromLeader = (message: Message): message is LeaderMessage =>
  message.kind === 'append' || message.kind === 'heartbeat' || message.kind === 'snapshot';

const RESPONSE_KINDS = ['append-accepted', 'append-rejected', 'heartbeat-response', 'vote', 'read-answer'];

/** Processes one message. Responses from nonmembers are ignored. */
export function step(state: RaftState, message: Message): void {
  const { from: senderId, term } = message;
  if (RESPONSE_KINDS.includes(message.kind) && !isMember(state, senderId)) return;
  if (term > state.term) {
    if (message.kind === 'request-vote' && !message.transfer && hasRecentLeader(state)) return;
    if (raisesTerm(message)) becomeFollower(state, term, isFromLeader(message) ? senderId : NO_NODE);
  } else if (term < state.term && term !== 0) {
    respondToStaleMessage(state, message);
    return;
  }
  if (message.kind === 'request-vote') handleVoteRequest(state, message);
  else if (state.role === 'leader') stepLeader(state, message);
  else if (isFromLeader(message)) handleLeaderMessage(state, message);
  else if (message.kind === 'vote') {
    if (state.role === (message.preVote ? 'pre-candidate' : 'candidate')) countVote(state, senderId, message.granted);
  } else if (message.kind === 'timeout-now') {
    // The leader requested this election, so skip the pre-vote, which would be rejected (thesis §3.10).
    if (state.role === 'follower') startElection(state, 'transfer');
  } else if (message.kind === 'read-answer') state.outbox.reads.push({ read: message.read, index: message.index });
}

/**
 * Whether this server should adopt the message's higher term. Pre-vote requests and granted pre-votes carry a future
 * term, which must not be adopted (thesis §9.6).
 */
function raisesTerm(message: Message): boolean {
  if (message.kind === 'request-vote') return !message.preVote;
  return message.kind !== 'vote' || !message.preVote || !message.granted;
}

function respondToStaleMessage(state: RaftState, message: Message): void {
  const { checkQuorum, preVote } = state.options;
  if (message.kind === 'append' || message.kind === 'heartbeat') {
    // This server has a higher term than the leader but hasn't requested votes in that term. Unless this server
    // responds, the leader will never learn of the higher term, and this server will never be able to rejoin (thesis
    // §9.6, last paragraph; §6.2).
    if (checkQuorum || preVote) send(state, message.from, { kind: 'append-accepted', index: 0 });
  } else if (message.kind === 'request-vote' && message.preVote) {
    send(state, message.from, { kind: 'vote', preVote: true, granted: false });
  }
}

function stepLeader(state: RaftState, message: Message): void {
  const { from: senderId } = message;
  if (message.kind === 'forward-read') handleReadIndex(state, senderId, message.read);
  const progress = state.progress.get(senderId);
  if (progress === undefined) return;
  if (message.kind === 'append-accepted') handleAppendAccepted(state, senderId, progress, message.index);
  if (message.kind === 'append-rejected') handleAppendRejected(state, progress, message);
  if (message.kind !== 'heartbeat-response') return;
  handleHeartbeatResponse(state, senderId, progress);
  if (message.read !== undefined) confirmRead(state, senderId, message.read);
}

function handleLeaderMessage(state: RaftState, message: LeaderMessage): void {
  // Another server won this term (thesis §3.4).
  if (state.role !== 'follower') becomeFollower(state, message.term, message.from);
  state.ticksSinceElection = 0;
  state.leader = message.from;
  if (message.kind === 'append') handleAppend(state, message);
  else if (message.kind === 'heartbeat') handleHeartbeat(state, message);
  else {
    const index = restoreSnapshot(state, message) ? state.log.lastIndex : state.log.commitIndex;
    send(state, message.from, { kind: 'append-accepted', index });
  }
}

function handleAppend(state: RaftState, { from: senderId, previous, entries, commit }: MessageOf<'append'>): void {
  const { log } = state;
  if (previous.index < log.commitIndex) {
    // The append is stale. This log already matches the leader's up to the commit index.
    send(state, senderId, { kind: 'append-accepted', index: log.commitIndex });
    return;
  }
  const matchIndex = log.tryAppend(previous, entries);
  if (matchIndex === undefined) {
    const hint = log.lastAtOrBelow(Math.min(previous.index, log.lastIndex), previous.term);
    send(state, senderId, { kind: 'append-rejected', index: previous.index, hint });
    return;
  }
  // This log may still differ from the leader's after the last entry that this append verified (thesis §3.5).
  log.commitTo(Math.min(commit, matchIndex));
  send(state, senderId, { kind: 'append-accepted', index: matchIndex });
}

function handleHeartbeat(state: RaftState, { from: senderId, commit, read: readId }: MessageOf<'heartbeat'>): void {
  const { log } = state;
  // A leader never sends a commit index beyond what this follower has accepted.
  if (commit > log.lastIndex) throw new LostEntriesError(commit, log.lastIndex);
  log.commitTo(commit);
  send(state, senderId, { kind: 'heartbeat-response', read: readId });
}

/** @returns whether the snapshot replaced the log */
function restoreSnapshot({ log, options }: RaftState, { snapshot }: MessageOf<'snapshot'>): boolean {
  // Ignore an old snapshot, because restoring it would remove committed entries.
  if (snapshot.index <= log.commitIndex) return false;
  // Ignore a snapshot whose configuration excludes this server. Such a snapshot is invalid, and installing it would
  // stop this server from receiving messages.
  if (!allMembers(snapshot.configuration).includes(options.id)) return false;
  if (log.matches(snapshot)) {
    // The log already holds everything in the snapshot. Keep the later entries (thesis §5.3) and only advance the commit
    // index.
    log.commitTo(snapshot.index);
    return false;
  }
  // The snapshot's configuration takes effect only once the snapshot is durable. Entries that were already passed to
  // the state machine may contain configuration changes that must be applied first.
  log.restore(snapshot);
  return true;
}
