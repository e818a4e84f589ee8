/** The wire format between peers. A frame is a JSON header followed by binary parts, all length-prefixed. */

import type { WebSocket } from 'ws';
import * as z from 'zod';
import { HubError } from '../../../core/base/errors';
import { tryParseJson } from '../../../core/base/try-parse-json';
import { decodeEntry, encodeEntry } from '../raft-log/record';
import type { Configuration } from '../raft/configuration';
import type { Message } from '../raft/message';

export interface Frame {
  readonly head: unknown;
  readonly parts: readonly Uint8Array[];
}

const LENGTH_BYTES = 4;

export function encodeFrame(head: object, parts: readonly Uint8Array[] = []): Buffer {
  const pieces = [Buffer.from(JSON.stringify(head)), ...parts];
  const bytes = Buffer.allocUnsafe(pieces.reduce((sum, piece) => sum + LENGTH_BYTES + piece.length, 0));
  let offset = 0;
  for (const piece of pieces) {
    offset = bytes.writeUInt32BE(piece.length, offset);
    bytes.set(piece, offset);
    offset += piece.length;
  }
  return bytes;
}

const createMalformedFrameError = (): HubError => new HubError('invalid', 'A peer sent a malformed frame.');

export function decodeFrame(bytes: Buffer): Frame {
  const pieces: Buffer[] = [];
  for (let offset = 0; offset < bytes.length;) {
    if (offset + LENGTH_BYTES > bytes.length) throw createMalformedFrameError();
    const start = offset + LENGTH_BYTES;
    const end = start + bytes.readUInt32BE(offset);
    if (end > bytes.length) throw createMalformedFrameError();
    pieces.push(bytes.subarray(start, end));
    offset = end;
  }
  const [headerBytes, ...parts] = pieces;
  const head = headerBytes && tryParseJson(headerBytes.toString('utf8'));
  if (head === undefined) throw createMalformedFrameError();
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
const PING_INTERVAL_MS = 1_000;

/** Calls `onTimeout` when the peer goes quiet. The dialing side sends pings to keep an idle connection alive. */
export function watchPeerHeartbeat(ws: WebSocket, side: 'dial' | 'accept', onTimeout: () => void): void {
  let lastReceivedAt = performance.now();
  const recordActivity = (): void => {
    lastReceivedAt = performance.now();
  };
  const heartbeatTimer = setInterval(() => {
    if (performance.now() - lastReceivedAt > PEER_SILENCE_MS) onTimeout();
    else if (side === 'dial') ws.ping();
  }, PING_INTERVAL_MS);
  ws.on('message', recordActivity).on(side === 'dial' ? 'pong' : 'ping', recordActivity);
  ws.once('close', () => clearInterval(heartbeatTimer));
}

const countSchema = z.int().min(0);
const positionSchema = z.object({ term: countSchema, index: countSchema });
export const configurationSchema: z.ZodType<Configuration> = z.object({
  voters: z.array(countSchema),
  learners: z.array(countSchema),
});

const envelopeFields = { from: z.int().min(1), to: z.int().min(1), term: countSchema };
const readIdSchema = z.string().max(128);

const messageSchema = z.discriminatedUnion('kind', [
  z.object({ ...envelopeFields, kind: z.literal('append'), previous: positionSchema, commit: countSchema }),
  z.object({ ...envelopeFields, kind: z.literal('append-accepted'), index: countSchema }),
  z.object({ ...envelopeFields, kind: z.literal('append-rejected'), index: countSchema, hint: positionSchema }),
  z.object({ ...envelopeFields, kind: z.literal('heartbeat'), commit: countSchema, read: readIdSchema.optional() }),
  z.object({ ...envelopeFields, kind: z.literal('heartbeat-response'), read: readIdSchema.optional() }),
  z.object({
    ...envelopeFields,
    kind: z.literal('snapshot'),
    snapshot: positionSchema.extend({ configuration: configurationSchema }),
  }),
  z.object({
    ...envelopeFields,
    kind: z.literal('request-vote'),
    preVote: z.boolean(),
    last: positionSchema,
    transfer: z.boolean(),
  }),
  z.object({ ...envelopeFields, kind: z.literal('vote'), preVote: z.boolean(), granted: z.boolean() }),
  z.object({ ...envelopeFields, kind: z.literal('timeout-now') }),
  z.object({ ...envelopeFields, kind: z.literal('forward-read'), read: readIdSchema }),
  z.object({ ...envelopeFields, kind: z.literal('read-answer'), read: readIdSchema, index: countSchema }),
]);

export function encodeMessage(message: Message): Buffer {
  if (message.kind === 'append') {
    const { entries, ...header } = message;
    return encodeFrame({ raft: header }, entries.map(encodeEntry));
  }
  if (message.kind !== 'snapshot') return encodeFrame({ raft: message });
  const { data, ...snapshot } = message.snapshot;
  return encodeFrame({ raft: { ...message, snapshot } }, [data]);
}

/** @throws HubError `invalid` */
export function decodeMessage(header: unknown, parts: Frame['parts']): Message {
  const parseResult = messageSchema.safeParse(header);
  if (!parseResult.success) throw new HubError('invalid', 'A peer sent an invalid Raft message.');
  const message = parseResult.data;
  if (message.kind === 'append') {
    const entries = parts.map(decodeEntry);
    const areConsecutive = entries.every(
      ({ index, term }, offset) => index === message.previous.index + 1 + offset && term <= message.term,
    );
    if (!areConsecutive) throw new HubError('invalid', 'A peer sent nonconsecutive Raft entries.');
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
