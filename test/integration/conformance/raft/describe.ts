/** Formats values from our Raft implementation the way the data-driven test files expect. */

import type { Configuration } from '../../../../hub/cluster/raft/configuration';
import type {
  RaftEntry,
  EntryContent,
  HardState,
  Message,
  MessageBody,
  Snapshot,
} from '../../../../hub/cluster/raft/message';
import type { Progress } from '../../../../hub/cluster/raft/progress';
import type { RaftStatus } from '../../../../hub/cluster/raft/raw-node';
import type { RaftRole } from '../../../../hub/cluster/raft/state';

const ROLES: Readonly<Record<RaftRole, string>> = {
  follower: 'StateFollower',
  'pre-candidate': 'StatePreCandidate',
  candidate: 'StateCandidate',
  leader: 'StateLeader',
};

const MODES = { probe: 'StateProbe', replicate: 'StateReplicate', snapshot: 'StateSnapshot' } as const;
const CHANGES = { 'add-voter': 'v', 'add-learner': 'l', remove: 'r' } as const;

export const roleName = (role: RaftRole): string => ROLES[role];

export function messageType(body: MessageBody): string {
  switch (body.kind) {
    case 'append':
      return 'MsgApp';
    case 'append-accepted':
    case 'append-rejected':
      return 'MsgAppResp';
    case 'heartbeat':
      return 'MsgHeartbeat';
    case 'heartbeat-response':
      return 'MsgHeartbeatResp';
    case 'snapshot':
      return 'MsgSnap';
    case 'request-vote':
      return body.preVote ? 'MsgPreVote' : 'MsgVote';
    case 'vote':
      return body.preVote ? 'MsgPreVoteResp' : 'MsgVoteResp';
    case 'timeout-now':
      return 'MsgTimeoutNow';
    case 'forward-read':
      return 'MsgReadIndex';
    case 'read-answer':
      return 'MsgReadIndexResp';
  }
}

/**
 * Whether a configuration change was proposed in the older, single-change form. The core treats both forms the same.
 */
export type IsFirstForm = (entry: EntryContent) => boolean;

export function describeEntry(entry: Partial<RaftEntry> & EntryContent, isFirstForm: IsFirstForm): string {
  const position = `${entry.term ?? 0}/${entry.index ?? 0}`;
  if (entry.kind !== 'configuration') {
    const text = entry.kind === 'data' ? Buffer.from(entry.data).toString('utf8') : '';
    return `${position} EntryNormal ${JSON.stringify(text)}`;
  }
  const form = isFirstForm(entry) ? 'EntryConfChange' : 'EntryConfChangeV2';
  return `${position} ${form} ${CHANGES[entry.change.kind]}${entry.change.node}`;
}

export const describeHardState = ({ term, vote, commit }: HardState): string =>
  `Term:${term}${vote === 0 ? '' : ` Vote:${vote}`} Commit:${commit}`;

export function describeSnapshot({ index, term, configuration }: Snapshot): string {
  const { voters, learners } = configuration;
  const list = (ids: readonly number[]): string => `[${ids.join(' ')}]`;
  const names = `Voters:${list(voters)} VotersOutgoing:[] Learners:${list(learners)}`;
  return `Index:${index} Term:${term} ConfState:${names} LearnersNext:[] AutoLeave:false`;
}

function logField(message: Message): string {
  switch (message.kind) {
    case 'append':
      return `${message.previous.term}/${message.previous.index}`;
    case 'append-accepted':
      return `0/${message.index}`;
    case 'append-rejected':
      return `${message.hint.term}/${message.index} Rejected (Hint: ${message.hint.index})`;
    case 'request-vote':
      return `${message.last.term}/${message.last.index}`;
    case 'vote':
      return message.granted ? '0/0' : '0/0 Rejected (Hint: 0)';
    case 'read-answer':
      return `0/${message.index}`;
    default:
      return '0/0';
  }
}

export function describeMessage(message: Message, isFirstForm: IsFirstForm): string[] {
  const { from, to, term } = message;
  const commit = message.kind === 'append' || message.kind === 'heartbeat' ? message.commit : 0;
  const commitField = commit === 0 ? '' : ` Commit:${commit}`;
  const head = `${from}->${to} ${messageType(message)} Term:${term} Log:${logField(message)}${commitField}`;
  if (message.kind === 'snapshot') return [head, `  Snapshot: ${describeSnapshot(message.snapshot)}`];
  const entries: readonly (Partial<RaftEntry> & EntryContent)[] = message.kind === 'append' ? message.entries : [];
  const lines = entries.map((entry) => describeEntry(entry, isFirstForm));
  if (lines.length === 0) return [head];
  if (lines.length === 1) return [`${head} Entries:[${lines[0] ?? ''}]`];
  return [`${head} Entries:[`, ...lines.map((line) => `  ${line}`), ']'];
}

export function describeConfiguration(configuration: Configuration): string {
  const list = (ids: readonly number[]): string => `(${ids.join(' ')})`;
  const learners = configuration.learners.length > 0 ? ` learners=${list(configuration.learners)}` : '';
  return `voters=${list(configuration.voters)}${learners}`;
}

export function describeProgress(id: number, progress: Readonly<Progress>, isLearner: boolean): string {
  const words = [`${id}: ${MODES[progress.mode]} match=${progress.match} next=${progress.nextIndex}`];
  if (isLearner) words.push('learner');
  if (progress.isPaused) words.push('paused');
  if (progress.pendingSnapshot > 0) words.push(`pendingSnap=${progress.pendingSnapshot}`);
  if (!progress.recentlyActive) words.push('inactive');
  const { inflight, isFull } = progress;
  if (inflight.length > 0) words.push(`inflight=${inflight.length}${isFull ? '[full]' : ''}`);
  return words.join(' ');
}

export function describeState(id: number, { role, configuration, term, leader }: RaftStatus): string {
  const voter = configuration.voters.includes(id) ? 'Voter' : 'Non-Voter';
  return `${id}: ${roleName(role)} (${voter}) Term:${term} Lead:${leader}`;
}
