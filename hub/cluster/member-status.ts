/** The status that nodes report about themselves, and the per-node rows shown to operators. */

import * as z from 'zod';
import { parseWithSchema } from '../../core/model/protocol/schemas';
import { NO_NODE } from './raft/message';

export const memberSchema = z.object({ id: z.int().min(1), uid: z.string(), address: z.string() });
export type Member = Readonly<z.infer<typeof memberSchema>>;

const formingNodeSchema = z.object({
  state: z.literal('forming'),
  uid: z.string(),
  address: z.string(),
  peers: z.array(z.string()),
  hub_key: z.string(),
});

const memberInfoSchema = z.object({
  state: z.literal('member'),
  cluster: z.string(),
  /** The hub ID, which seeds the log's hash chain. Unlike the cluster ID, it survives a quorum recovery. */
  hub: z.string(),
  /** The PEM-encoded hub key. All nodes share it, and clients use it to identify the hub. */
  hub_key: z.string(),
  node: z.int().min(1),
  uid: z.string(),
  address: z.string(),
  version: z.string(),
  members: z.array(memberSchema),
  voters: z.array(z.int()),
  role: z.enum(['leader', 'follower']),
  leader: z.int(),
  term: z.int(),
  commit: z.int(),
  applied: z.int(),
  sequence: z.int(),
  free_bytes: z.number(),
  sync_ms: z.number(),
  write_fault: z.string().optional(),
  /** The end of the node's Raft log, including entries that aren't durable yet. */
  last: z.object({ term: z.int(), index: z.int() }),
  /** Whether the node lacks what was committed a moment ago. */
  stalled: z.boolean(),
  /** The node's wall clock, in milliseconds. */
  time_ms: z.number(),
  /** The number of entries in `entries.jsonl.rejected` that the log doesn't have. */
  rejected: z.int().optional(),
  /** What the node has applied, so that others can compare. */
  history: z.object({
    term: z.int(),
    digest: z.string(),
    access: z.string(),
    differs_from: z.array(z.int()).readonly(),
  }),
  /** Each member's match index. Only set on the leader. */
  matches: z.array(z.object({ id: z.int(), match: z.int(), active: z.boolean() })),
});

const nodeInfoSchema = z.discriminatedUnion('state', [formingNodeSchema, memberInfoSchema]);
export type NodeInfo = z.infer<typeof nodeInfoSchema>;
export type MemberInfo = z.infer<typeof memberInfoSchema>;

export const parseNodeInfo = (value: unknown): NodeInfo =>
  parseWithSchema(nodeInfoSchema, value, 'invalid', 'The peer is running an incompatible version');

/** One node in the output of `peer list` and `status`: its reported state, or the reason it is unavailable. */
const peerRowSchema = z.object({
  node: z.int(),
  address: z.string(),
  voter: z.boolean(),
  reachable: z.boolean(),
  role: z.enum(['leader', 'follower', 'learner']).optional(),
  term: z.int().optional(),
  sequence: z.int().optional(),
  /** How many entries this node is behind the most up-to-date node. */
  lag: z.int().optional(),
  /** The latency of the node's last durable write. High values indicate a slow disk. */
  sync_ms: z.number().optional(),
  /** The round-trip time to the node. High values indicate a slow network. */
  round_trip_ms: z.number().optional(),
  free_bytes: z.number().optional(),
  version: z.string().optional(),
  /** The reason the node is unreachable, lagging or unable to write. */
  why: z.string().optional(),
});

export type PeerRow = z.infer<typeof peerRowSchema>;
export const peersResponseSchema = z.object({ cluster: z.string(), peers: z.array(peerRowSchema) });

export interface MemberResponse {
  readonly id: number;
  readonly address: string;
  readonly info?: MemberInfo;
  readonly problem?: string;
  readonly roundTripMs?: number;
  /** How far the node's clock is ahead of this node's. */
  readonly clockOffsetMs?: number | undefined;
  /** Whether the problem is that the node runs another version. */
  readonly hasOtherVersion?: boolean;
}

/** Once a follower is this many entries behind, `status` shows a reason for the lag. */
const MIN_REPORTED_LAG = 16;
/** The write latency or round-trip time at which a node's disk or network counts as slow. */
const SLOW_MS = 200;

function describeLag(lag: number, syncMs: number, roundTripMs: number): string | undefined {
  if (lag < MIN_REPORTED_LAG) return undefined;
  const causes: string[] = [];
  if (syncMs >= SLOW_MS) causes.push(`its disk is slow: ${Math.round(syncMs)} ms for a durable write`);
  if (roundTripMs >= SLOW_MS) causes.push(`the network is slow: ${Math.round(roundTripMs)} ms round trip`);
  return `${lag} entries behind; ${causes.join(', ') || 'neither its disk nor the network is slow'}`;
}

const roundToTenths = (ms: number): number => Math.round(ms * 10) / 10;

export function toPeerRow(response: MemberResponse, isVoter: boolean, headSequence: number): PeerRow {
  const { id, address, info, problem, roundTripMs = 0 } = response;
  if (info === undefined) return { node: id, address, voter: isVoter, reachable: false, why: problem };

  const lag = Math.max(0, headSequence - info.sequence);
  const stall = info.stalled && info.leader !== NO_NODE ? 'it has not applied the newest changes' : undefined;

  return {
    node: id,
    address,
    voter: isVoter,
    reachable: true,
    role: isVoter ? info.role : 'learner',
    term: info.term,
    sequence: info.sequence,
    lag,
    sync_ms: roundToTenths(info.sync_ms),
    round_trip_ms: roundToTenths(roundTripMs),
    free_bytes: info.free_bytes,
    version: info.version,
    why: info.write_fault ?? describeLag(lag, info.sync_ms, roundTripMs) ?? stall,
  };
}

export const findHighest = (responses: readonly MemberResponse[], field: 'sequence' | 'applied'): number =>
  Math.max(0, ...responses.map(({ info }) => info?.[field] ?? 0));

export function toPeerRows(responses: readonly MemberResponse[], localInfo: MemberInfo): readonly PeerRow[] {
  const voters = findVoters(responses, localInfo);
  const headSequence = findHighest(responses, 'sequence');
  return responses.map((response) => toPeerRow(response, voters.includes(response.id), headSequence));
}

/**
 * Returns the voters. A node that has no snapshot yet uses the list from the most up-to-date peer. If no peer responds,
 * it assumes that all peers are voters.
 */
function findVoters(responses: readonly MemberResponse[], localInfo: MemberInfo): readonly number[] {
  if (localInfo.applied > 0) return localInfo.voters;
  const otherResponses = responses.filter(({ id }) => id !== localInfo.node);
  const infos = otherResponses.map(({ info }) => info).filter((info) => info !== undefined);
  return infos.sort((a, b) => b.applied - a.applied)[0]?.voters ?? otherResponses.map(({ id }) => id);
}
