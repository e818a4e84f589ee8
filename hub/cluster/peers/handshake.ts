/**
 * Mutual peer authentication. Each side proves that it knows the cluster secret without sending it. A proof covers both
 * nonces, the sender's identity and the hub's TLS key, so a man in the middle can't replay it.
 */

import { createHmac, randomBytes, timingSafeEqual } from 'node:crypto';
import type { Duplex } from 'node:stream';
import * as z from 'zod';
import type { Trust } from '../../../core/model/protocol/token';

export const PEER_SUBPROTOCOL = 'ctx-peer.v1';
export const PEER_PATHS = { control: '/peer/control', bulk: '/peer/bulk' } as const;
export type PeerChannel = keyof typeof PEER_PATHS;

const identitySchema = z.object({
  cluster: z.string(),
  node: z.int().min(0),
  /** A unique ID generated once per data directory, so that a wiped node is treated as a new node. */
  uid: z.string(),
  address: z.string(),
});
/** A node's identity. Before the cluster forms, `cluster` is empty and `node` is 0. */
export type PeerIdentity = Readonly<z.infer<typeof identitySchema>>;

const hashSchema = z.string().regex(/^[0-9a-f]{64}$/);
const commandVersionSchema = z.int().min(0).default(1);

/** The accepting side sends the first message. */
export const challengeSchema = z.object({ nonce: hashSchema });
export const dialSchema = z.object({
  nonce: hashSchema,
  mac: hashSchema,
  identity: identitySchema,
  commandVersion: commandVersionSchema,
});
/** The handshake result. `refused` gives the rejection reason, and is only sent to peers that know the secret. */
export const acceptSchema = z.object({
  mac: hashSchema.optional(),
  identity: identitySchema.optional(),
  commandVersion: commandVersionSchema,
  refused: z.string().max(300).optional(),
  /** Proves which node refused, and gives its version. */
  refused_by: z.object({ mac: hashSchema, identity: identitySchema, commandVersion: z.int().optional() }).optional(),
});

export type NodeVersion = Readonly<{ address: string; commandVersion: number }>;

/**
 * Nodes of different versions might apply a command differently, so they never connect.
 * @returns the reason, which both nodes show, or undefined if the versions are equal
 */
export function findVersionMismatch(local: NodeVersion, peer: NodeVersion): string | undefined {
  if (local.commandVersion === peer.commandVersion) return undefined;
  const older = local.commandVersion < peer.commandVersion ? local : peer;
  return `the two nodes run different versions of ctx, so upgrade ${older.address}`;
}

export const createNonce = (): string => randomBytes(32).toString('hex');

export interface ProofInput {
  readonly side: 'dial' | 'accept';
  readonly channel: PeerChannel;
  readonly dialNonce: string;
  readonly acceptNonce: string;
  readonly identity: PeerIdentity;
  /** The TLS key that the accepting side presented to the dialing side. */
  readonly trust: Trust;
}

export function computeProof(
  secret: string,
  { side, channel, dialNonce, acceptNonce, identity, trust }: ProofInput,
): string {
  const { cluster, node, uid, address } = identity;
  const nonces = [dialNonce, acceptNonce];
  const text = JSON.stringify([PEER_SUBPROTOCOL, side, channel, ...nonces, cluster, node, uid, address, trust]);
  return createHmac('sha256', secret).update(text).digest('hex');
}

export function verifyProof(presentedProof: string, secret: string, input: ProofInput): boolean {
  return timingSafeEqual(Buffer.from(presentedProof, 'hex'), Buffer.from(computeProof(secret, input), 'hex'));
}

/** The maximum number of bytes that a peer may send before authenticating. A valid proof is far smaller. */
const MAX_PROOF_BYTES = 16 * 1024;

/**
 * Limits how much an unauthenticated peer may send.
 * @returns a function that lifts the limit
 */
export function limitUnauthenticatedBytes(stream: Duplex, onLimitExceeded: () => void): () => void {
  let receivedBytes = 0;
  const countBytes = (chunk: Buffer): void => {
    receivedBytes += chunk.length;
    if (receivedBytes <= MAX_PROOF_BYTES) return;
    stream.off('data', countBytes);
    onLimitExceeded();
  };
  stream.on('data', countBytes);
  return () => void stream.off('data', countBytes);
}
