/**
 * A session's connection. This module writes frames directly to the TCP or TLS socket. Its frames are never interleaved
 * with partial frames from `ws`, because `ws` also writes only complete frames.
 */
import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { WebSocket } from 'ws';
import { COMMA, type Cursor } from '../../core/protocol/log-line';
import { HEARTBEAT_TIMEOUT_MS } from '../../core/base/limits';
import { STALLED_LISTENER_MS } from '../config/limits';
import type { LogLine } from '../store/log-reader';

/** While fewer bytes than this are buffered, callers never need to wait for the socket to drain. */
const SMALL_FRAME_BYTES = 32 * 1024;
const MAX_REASON_BYTES = 123;

/** Wraps a session's socket. Using a class rather than closures saves memory when there are thousands of listeners. */
export class SessionSocket {
  private waiters: { readonly bytes: number; readonly done: () => void }[] = [];
  /** The responses queued in this event loop tick. They are sent before any other frame. */
  private answers: Uint8Array[] = [];
  private answerBytes = 0;
  private heardAt = performance.now();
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
    stream.on('drain', this.wake);
    ws.once('close', this.wake);
    const heard = (): void => void (this.heardAt = performance.now());
    ws.on('message', heard).on('pong', heard).on('ping', heard);
  }

  /**
   * Returns the reason that the connection is considered dead, or undefined if it is alive.
   * @param checkMs the time until the next check. A connection that would time out before then counts as dead now.
   */
  checkLiveness(checkMs: number): 'stalled' | 'silent' | undefined {
    const now = performance.now();
    const sent = (this.stream.bytesWritten ?? 0) - this.stream.writableLength;
    if (sent !== this.sentBytes) [this.sentBytes, this.sentAt] = [sent, now];
    // A ping can't get through a full socket, so the session counts as alive while data is still draining.
    if (this.unsentBytes() > 0) return now - this.sentAt > STALLED_LISTENER_MS ? 'stalled' : undefined;
    return now - this.heardAt > HEARTBEAT_TIMEOUT_MS - checkMs ? 'silent' : undefined;
  }

  /** Sends a frame, unless the session is closing. */
  send(frame: Uint8Array): void {
    this.flush();
    if (this.isOpen()) this.write(frame);
  }

  /** Like `send`, but coalesces all responses from one event loop tick into a single write. */
  sendSoon(frame: Uint8Array): void {
    if (this.answers.length === 0) process.nextTick(this.flush);
    this.answers.push(frame);
    this.answerBytes += frame.length;
  }

  /** Like `send`, unless more than `maxUnsent` bytes are buffered. @returns whether the frame was accepted */
  offer(frame: Uint8Array, maxUnsent: number): boolean {
    this.flush();
    if (this.stream.writableLength > maxUnsent) return false;
    // Checking `readyState` is enough, because a broken stream ignores writes.
    if (this.ws.readyState === WebSocket.OPEN) this.write(frame);
    return true;
  }

  unsentBytes(): number {
    return this.answerBytes + this.stream.writableLength;
  }

  /** Resolves when at most `bytes` bytes are buffered, or the connection is closed. */
  drainedTo(bytes: number): Promise<void> {
    this.flush();
    return new Promise((resolve) => {
      this.waiters.push({ bytes, done: resolve });
      this.wake();
    });
  }

  isOpen(): boolean {
    return this.ws.readyState === WebSocket.OPEN && this.stream.writable;
  }

  close(code: number, reason: string): void {
    this.flush();
    this.ws.close(code, cut(reason));
  }

  private write(frame: Uint8Array): void {
    // If so little data is buffered that no caller can be waiting for a drain, skip the write callback to save time.
    if (this.stream.writableLength + frame.length < SMALL_FRAME_BYTES) this.stream.write(frame);
    else this.stream.write(frame, this.wake);
  }

  private readonly flush = (): void => {
    const { answers } = this;
    if (answers.length === 0) return;
    this.answers = [];
    this.answerBytes = 0;
    if (this.isOpen()) this.write(Buffer.concat(answers));
  };

  private readonly wake = (): void => {
    if (this.waiters.length === 0) return;
    const unsent = this.isOpen() ? this.stream.writableLength : 0;
    const ready = this.waiters.filter((each) => unsent <= each.bytes);
    this.waiters = this.waiters.filter((each) => unsent > each.bytes);
    for (const each of ready) each.done();
  };
}

/** Truncates a close reason to 123 bytes (RFC 6455, 5.5). */
function cut(reason: string): string {
  if (Buffer.byteLength(reason) <= MAX_REASON_BYTES) return reason;
  const start = Buffer.from(reason).subarray(0, 117).toString('utf8');
  return `${start.replace(/\ufffd$/, '')}…`;
}

// The following functions build WebSocket text frames (RFC 6455, 5.2). Each frame is a single buffer that can be
// written to any number of listeners. Log lines are copied into the frame exactly as they appear on disk.

const FINAL_TEXT = 0x81;

/** Allocates a frame with room for a payload of `length` bytes, starting at offset `at`. */
function emptyFrame(length: number): { frame: Buffer; at: number } {
  const at = length < 126 ? 2 : length < 65_536 ? 4 : 10;
  const frame = Buffer.allocUnsafe(at + length);
  frame[0] = FINAL_TEXT;
  frame[1] = at === 2 ? length : at === 4 ? 126 : 127;
  if (at === 4) frame.writeUInt16BE(length, 2);
  if (at === 10) frame.writeBigUInt64BE(BigInt(length), 2);
  return { frame, at };
}

export function encodeTextFrame(text: string): Buffer {
  const { frame, at } = emptyFrame(Buffer.byteLength(text));
  frame.write(text, at);
  return frame;
}

/** Builds a frame of log lines. `before` and `after` are the ASCII JSON fields on either side of the cursor. */
function linesFrame(before: string, cursor: Cursor, after: string, lines: readonly LogLine[]): Buffer {
  const start = `${before}"cursor":{"sequence":${cursor.sequence},"digest":"${cursor.digest}"}${after},"entries":[`;
  let length = start.length + ']}'.length + Math.max(0, lines.length - 1);
  for (const line of lines) length += line.bytes.length;
  const { frame, at } = emptyFrame(length);
  let end = at + frame.write(start, at, 'latin1');
  for (const [index, line] of lines.entries()) {
    if (index > 0) frame[end++] = COMMA;
    frame.set(line.bytes, end);
    end += line.bytes.length;
  }
  frame.write(']}', end, 'latin1');
  return frame;
}

export const encodeEntriesFrame = (lines: readonly LogLine[], cursor: Cursor): Buffer =>
  linesFrame('{"kind":"entries",', cursor, '', lines);

export const encodePageFrame = (request: number, lines: readonly LogLine[], cursor: Cursor, more: boolean): Buffer =>
  linesFrame(`{"kind":"page","request":${request},`, cursor, `,"more":${more}`, lines);
