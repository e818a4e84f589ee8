/**
 * A session's connection. This module writes frames directly to the TCP or TLS socket. Its frames are never interleaved
 * with partial frames from `ws`, because `ws` also writes only complete frames.
 */

import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { WebSocket } from 'ws';
import { HEARTBEAT_TIMEOUT_MS } from '../../../core/base/limits';
import type { WithheldVersion } from '../../../core/model/entry/version-chains';
import { COMMA, type Cursor } from '../../../core/model/protocol/log-line';
import { STALLED_LISTENER_MS } from '../../config/limits';
import type { LogLine } from '../../store/log-reader';

/** While fewer bytes than this are buffered, callers never need to wait for the socket to drain. */
const SMALL_FRAME_BYTES = 32 * 1024;
/** Where a long close reason is cut, which leaves room for the ellipsis. */
const TRUNCATED_REASON_BYTES = 117;
const MAX_REASON_BYTES = 123;

/** Wraps a session's socket. Using a class rather than closures saves memory when there are thousands of listeners. */
export class SessionSocket {
  private waiters: { readonly maxUnsentBytes: number; readonly resolve: () => void }[] = [];
  /** The responses queued in this event loop tick. They are sent before any other frame. */
  private queuedResponses: Uint8Array[] = [];
  private queuedBytes = 0;
  private lastReceivedAt = performance.now();
  /** The number of bytes sent as of the last liveness check, and when that number last changed. */
  private sentBytes = 0;
  private sentAt = performance.now();

  constructor(
    /**
     * Don't send directly on this WebSocket. Frames and the closing handshake must go through this class to stay in
     * order.
     */
    readonly ws: WebSocket,
    private readonly stream: Duplex & Partial<Pick<Socket, 'bytesWritten'>>,
  ) {
    stream.on('drain', this.wakeWaiters);
    ws.once('close', this.wakeWaiters);
    const recordActivity = (): void => {
      this.lastReceivedAt = performance.now();
    };
    ws.on('message', recordActivity).on('pong', recordActivity).on('ping', recordActivity);
  }

  /**
   * Returns the reason that the connection is considered dead, or undefined if it is alive.
   * @param nextCheckInMs the time until the next check. A connection that would time out before then counts as dead
   * now.
   */
  checkLiveness(nextCheckInMs: number): 'stalled' | 'silent' | undefined {
    const now = performance.now();
    const sentBytes = (this.stream.bytesWritten ?? 0) - this.stream.writableLength;
    if (sentBytes !== this.sentBytes) {
      this.sentBytes = sentBytes;
      this.sentAt = now;
    }
    // A ping can't get through a full socket, so the session counts as alive while data is still draining.
    if (this.unsentBytes() > 0) return now - this.sentAt > STALLED_LISTENER_MS ? 'stalled' : undefined;
    return now - this.lastReceivedAt > HEARTBEAT_TIMEOUT_MS - nextCheckInMs ? 'silent' : undefined;
  }

  /** Sends a frame, unless the session is closing. */
  send(frame: Uint8Array): void {
    this.flush();
    if (this.isOpen()) this.write(frame);
  }

  /** Like `send`, but coalesces all responses from one event loop tick into a single write. */
  sendSoon(frame: Uint8Array): void {
    if (this.queuedResponses.length === 0) process.nextTick(this.flush);
    this.queuedResponses.push(frame);
    this.queuedBytes += frame.length;
  }

  /**
   * Like `send`, unless more than `maxUnsentBytes` bytes are buffered.
   * @returns whether the frame was accepted
   */
  offer(frame: Uint8Array, maxUnsentBytes: number): boolean {
    this.flush();
    if (this.stream.writableLength > maxUnsentBytes) return false;
    // Checking `readyState` is enough, because a broken stream ignores writes.
    if (this.ws.readyState === WebSocket.OPEN) this.write(frame);
    return true;
  }

  unsentBytes(): number {
    return this.queuedBytes + this.stream.writableLength;
  }

  /** Resolves when at most `maxUnsentBytes` are buffered, or the connection is closed. */
  waitForDrain(maxUnsentBytes: number): Promise<void> {
    this.flush();
    return new Promise((resolve) => {
      this.waiters.push({ maxUnsentBytes, resolve });
      this.wakeWaiters();
    });
  }

  isOpen(): boolean {
    return this.ws.readyState === WebSocket.OPEN && this.stream.writable;
  }

  close(code: number, reason: string): void {
    this.flush();
    this.ws.close(code, truncateReason(reason));
  }

  private write(frame: Uint8Array): void {
    // If so little data is buffered that no caller can be waiting for a drain, skip the write callback to save time.
    if (this.stream.writableLength + frame.length < SMALL_FRAME_BYTES) this.stream.write(frame);
    else this.stream.write(frame, this.wakeWaiters);
  }

  private readonly flush = (): void => {
    const { queuedResponses } = this;
    if (queuedResponses.length === 0) return;
    this.queuedResponses = [];
    this.queuedBytes = 0;
    if (!this.isOpen()) return;
    const onlyResponse = queuedResponses.length === 1 ? queuedResponses[0] : undefined;
    this.write(onlyResponse ?? Buffer.concat(queuedResponses));
  };

  private readonly wakeWaiters = (): void => {
    if (this.waiters.length === 0) return;
    const unsentBytes = this.isOpen() ? this.stream.writableLength : 0;
    const readyWaiters = this.waiters.filter((waiter) => unsentBytes <= waiter.maxUnsentBytes);
    this.waiters = this.waiters.filter((waiter) => unsentBytes > waiter.maxUnsentBytes);
    for (const waiter of readyWaiters) waiter.resolve();
  };
}

/** Truncates a close reason to 123 bytes (RFC 6455, 5.5). */
function truncateReason(reason: string): string {
  if (Buffer.byteLength(reason) <= MAX_REASON_BYTES) return reason;
  const prefix = Buffer.from(reason).subarray(0, TRUNCATED_REASON_BYTES).toString('utf8');
  // A character that was cut in two decodes as U+FFFD.
  return `${prefix.replace(/\ufffd$/, '')}…`;
}

// The following functions build WebSocket text frames (RFC 6455, 5.2). Each frame is a single buffer that can be
// written to any number of listeners. Log lines are copied into the frame exactly as they appear on disk.

const FINAL_TEXT_FRAME = 0x81;

function getHeaderLength(payloadLength: number): 2 | 4 | 10 {
  if (payloadLength < 126) return 2;
  return payloadLength < 65_536 ? 4 : 10;
}

/** Allocates a frame with room for a payload of `length` bytes, starting at `payloadOffset`. */
function allocateFrame(length: number): { frame: Buffer; payloadOffset: number } {
  const payloadOffset = getHeaderLength(length);
  const frame = Buffer.allocUnsafe(payloadOffset + length);
  frame[0] = FINAL_TEXT_FRAME;
  // 126 and 127 announce a length of two and of eight bytes.
  if (payloadOffset === 2) frame[1] = length;
  else frame[1] = payloadOffset === 4 ? 126 : 127;
  if (payloadOffset === 4) frame.writeUInt16BE(length, 2);
  if (payloadOffset === 10) frame.writeBigUInt64BE(BigInt(length), 2);
  return { frame, payloadOffset };
}

export function encodeTextFrame(text: string): Buffer {
  const { frame, payloadOffset } = allocateFrame(Buffer.byteLength(text));
  frame.write(text, payloadOffset);
  return frame;
}

/**
 * Builds a frame of log lines. `leadingFields` and `trailingFields` are the ASCII JSON fields on either side of the
 * cursor.
 */
function encodeLinesFrame(
  leadingFields: string,
  cursor: Cursor,
  trailingFields: string,
  lines: readonly LogLine[],
): Buffer {
  const prefix = `${leadingFields}"cursor":{"sequence":${cursor.sequence},"digest":"${cursor.digest}"}${trailingFields},"entries":[`;
  let length = prefix.length + ']}'.length + Math.max(0, lines.length - 1);
  for (const line of lines) length += line.bytes.length;
  const { frame, payloadOffset } = allocateFrame(length);
  let offset = payloadOffset + frame.write(prefix, payloadOffset, 'latin1');
  for (const [index, line] of lines.entries()) {
    if (index > 0) frame[offset++] = COMMA;
    frame.set(line.bytes, offset);
    offset += line.bytes.length;
  }
  frame.write(']}', offset, 'latin1');
  return frame;
}

/** Formats the `withheld` field. It is ASCII, as the frame requires, because IDs and project names are. */
const formatWithheldField = (withheld: readonly WithheldVersion[]): string =>
  withheld.length === 0 ? '' : `,"withheld":${JSON.stringify(withheld)}`;

export const encodeEntriesFrame = (
  lines: readonly LogLine[],
  cursor: Cursor,
  withheld: readonly WithheldVersion[] = [],
): Buffer => encodeLinesFrame('{"kind":"entries",', cursor, formatWithheldField(withheld), lines);

export function encodePageFrame(
  requestNumber: number,
  lines: readonly LogLine[],
  cursor: Cursor,
  hasMore: boolean,
  withheld: readonly WithheldVersion[] = [],
): Buffer {
  const trailingFields = `,"more":${hasMore}${formatWithheldField(withheld)}`;
  return encodeLinesFrame(`{"kind":"page","request":${requestNumber},`, cursor, trailingFields, lines);
}
