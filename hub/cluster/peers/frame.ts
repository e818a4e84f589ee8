/** The wire format between peers. A frame is a JSON header followed by binary parts, all length-prefixed. */
import type { WebSocket } from 'ws';
import * as z from 'zod';
import { HubError } from '../../../core/base/errors';
import { decodeEntry, encodeEntry } from '../raft-log/record';
import type { Configuration } from '../raft/configuration';
import type { Message } from '../raft/message';
import { tryParseJson } from '../../../core/base/try-parse-json';

export interface Frame {
  readonly head: unknown;
  readonly parts: readonly Uint8Array[];
}

const LENGTH_BYTES = 4;

export function encodeFrame(head: object, parts: readonly Uint8Array[] = []): Buffer {
  const pieces = [Buffer.from(JSON.stringify(head)), ...parts];
  const bytes = Buffer.allocUnsafe(pieces.reduce((sum, piece) => sum + LENGTH_BYTES + piece.length, 0));
  let at = 0;
  for (const piece of pieces) {
    at = bytes.writeUInt32BE(piece.length, at);
    bytes.set(piece, at);
    at += piece.length;
  }
  return bytes;
}

const broken = (): HubError => new HubError('invalid', 'A peer sent a malformed frame.');

export function decodeFrame(bytes: Buffer): Frame {
  const pieces: Buffer[] = [];
  for (let at = 0; at < bytes.length;) {
    if (at + LENGTH_BYTES > bytes.length) throw broken();
    const start = at + LENGTH_BYTES;
    const end = start + bytes.readUInt32BE(at);
    if (end > bytes.length) throw broken();
    pieces.push(bytes.subarray(start, end));
    at = end;
  }
  const [first, ...parts] = pieces;
  const head = first && tryParseJson(first.toString('utf8'));
  if (head === undefined) throw broken();
  return { head, parts };
}

/**
 * The maximum frame size, which is large enough for one Raft append or one log range. A 1 MiB entry can double in size
 * when JSON-encoded.
 */
export const MAX_PEER_FRAME_BYTES = 64 * 1024 * 1024;
export const PEER_HANDSHAKE_MS = 5_000;
/**
 * The idle timeout for both ends of a peer connection. After a network partition, reconnecting is faster than waiting
 * for TCP to recover.
 */
export const PEER_SILENCE_MS = 3_000;
const PING_MS = 1_000;

/** Calls `silent` when the peer goes quiet. The dialing side sends pings to keep an idle connection alive. */
export function watchPeerHeartbeat(ws: WebSocket, side: 'dial' | 'accept', silent: () => void): void {
  let heard = performance.now();
  const hear = (): void => void (heard = performance.now());
  const beat = setInterval(() => {
    if (performance.now() - heard > PEER_SILENCE_MS) silent();
    else if (side === 'dial') ws.ping();
  }, PING_MS);
  ws.on('message', hear).on(side === 'dial' ? 'pong' : 'ping', hear);
  ws.once('close', () => clearInterval(beat));
}

const count = z.int().min(0);
const position = z.object({ term: count, index: count });
export const configurationSchema: z.ZodType<Configuration> = z.object({
  voters: z.array(count),
  outgoing: z.tuple([]),
  learners: z.array(count),
  learnersNext: z.tuple([]),
  autoLeave: z.literal(false),
});

const envelope = { from: z.int().min(1), to: z.int().min(1), term: count };
const read = z.string().max(128);

const messageSchema = z.discriminatedUnion('kind', [
  z.object({ ...envelope, kind: z.literal('append'), previous: position, commit: count }),
  z.object({ ...envelope, kind: z.literal('append-accepted'), index: count }),
  z.object({ ...envelope, kind: z.literal('append-rejected'), index: count, hint: position }),
  z.object({ ...envelope, kind: z.literal('heartbeat'), commit: count, read: read.optional() }),
  z.object({ ...envelope, kind: z.literal('heartbeat-response'), read: read.optional() }),
  z.object({
    ...envelope,
    kind: z.literal('snapshot'),
    snapshot: position.extend({ configuration: configurationSchema }),
  }),
  z.object({
    ...envelope,
    kind: z.literal('request-vote'),
    preVote: z.boolean(),
    last: position,
    transfer: z.boolean(),
  }),
  z.object({ ...envelope, kind: z.literal('vote'), preVote: z.boolean(), granted: z.boolean() }),
  z.object({ ...envelope, kind: z.literal('timeout-now') }),
  z.object({ ...envelope, kind: z.literal('forward-read'), read }),
  z.object({ ...envelope, kind: z.literal('read-answer'), read, index: count }),
]);

export function encodeMessage(message: Message): Buffer {
  if (message.kind === 'append') {
    const { entries, ...rest } = message;
    return encodeFrame({ raft: rest }, entries.map(encodeEntry));
  }
  if (message.kind !== 'snapshot') return encodeFrame({ raft: message });
  const { data, ...snapshot } = message.snapshot;
  return encodeFrame({ raft: { ...message, snapshot } }, [data]);
}

/**
 * A legacy message type. A ctx 0.1.0 node that loses leadership during a transfer may send this message to the new
 * leader.
 */
const forwardedTransfer = z.object({ kind: z.literal('forward-transfer') });

/** @returns undefined if the message should be ignored @throws HubError `invalid` */
export function decodeMessage(raft: unknown, parts: Frame['parts']): Message | undefined {
  if (forwardedTransfer.safeParse(raft).success) return undefined;
  const parsed = messageSchema.safeParse(raft);
  if (!parsed.success) throw new HubError('invalid', 'A peer sent an invalid Raft message.');
  const message = parsed.data;
  if (message.kind === 'append') {
    const entries = parts.map(decodeEntry);
    const isRun = entries.every(
      ({ index, term }, at) => index === message.previous.index + 1 + at && term <= message.term,
    );
    if (!isRun) throw new HubError('invalid', 'A peer sent nonconsecutive Raft entries.');
    return { ...message, entries };
  }
  if (message.kind === 'snapshot') {
    return { ...message, snapshot: { ...message.snapshot, data: parts[0] ?? new Uint8Array(0) } };
  }
  return message;
}

/**
 * Whether a message uses the bulk channel. Even empty appends use the bulk channel, because the follower would reject
 * an empty append that arrived ahead of earlier entries.
 */
export const isBulk = (message: Message): boolean => message.kind === 'snapshot' || message.kind === 'append';
