/**
 * The connection of a session. Frames are written directly to the TCP or TLS socket. They cannot get mixed up with
 * those of `ws`, because `ws` also writes only complete frames.
 */
import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { WebSocket } from 'ws';
import { COMMA, type Cursor } from '../../core/protocol/log-line';
import { HEARTBEAT_TIMEOUT_MS } from '../../core/base/limits';
import { STALLED_LISTENER_MS } from '../config/limits';
import type { LogLine } from '../store/log-reader';

/** Below this number of unsent bytes, no caller has to wait. */
const SMALL_FRAME_BYTES = 32 * 1024;
const MAX_REASON_BYTES = 123;

/** A class instead of closures, so that a thousand listeners need little memory. */
export class SessionSocket {
  private waiters: { readonly bytes: number; readonly done: () => void }[] = [];
  /** The answers of this turn. They go out before any other frame. */
  private answers: Uint8Array[] = [];
  private answerBytes = 0;
  private heardAt = performance.now();
  /** Number of bytes that had left this process at the last check, and since when it has not changed. */
  private sentBytes = 0;
  private sentAt = performance.now();

  constructor(
    /** Frames and the closing handshake go through this class, which keeps them in order. */
    readonly ws: WebSocket,
    private readonly stream: Duplex & Partial<Pick<Socket, 'bytesWritten'>>,
  ) {
    stream.on('drain', this.wake);
    ws.once('close', this.wake);
    const heard = (): void => void (this.heardAt = performance.now());
    ws.on('message', heard).on('pong', heard).on('ping', heard);
  }

  /** Why the connection is dead. @param checkMs until the next check, which would be too late */
  checkLiveness(checkMs: number): 'stalled' | 'silent' | undefined {
    const now = performance.now();
    const sent = (this.stream.bytesWritten ?? 0) - this.stream.writableLength;
    if (sent !== this.sentBytes) [this.sentBytes, this.sentAt] = [sent, now];
    // A ping cannot get through a full socket. Then the session counts as alive as long as bytes are sent.
    if (this.unsentBytes() > 0) return now - this.sentAt > STALLED_LISTENER_MS ? 'stalled' : undefined;
    return now - this.heardAt > HEARTBEAT_TIMEOUT_MS - checkMs ? 'silent' : undefined;
  }

  /** Does nothing when the session is closing. */
  send(frame: Uint8Array): void {
    this.flush();
    if (this.isOpen()) this.write(frame);
  }

  /** Like `send`, but all answers of one turn of the event loop become one write. */
  sendSoon(frame: Uint8Array): void {
    if (this.answers.length === 0) process.nextTick(this.flush);
    this.answers.push(frame);
    this.answerBytes += frame.length;
  }

  /** Like `send`, unless more than `mostUnsent` bytes are unsent. @returns whether the frame was accepted */
  offer(frame: Uint8Array, maxUnsent: number): boolean {
    this.flush();
    if (this.stream.writableLength > maxUnsent) return false;
    // Checking the state is enough: a broken stream ignores writes.
    if (this.ws.readyState === WebSocket.OPEN) this.write(frame);
    return true;
  }

  unsentBytes(): number {
    return this.answerBytes + this.stream.writableLength;
  }

  /** Resolves when at most that many bytes are unsent, or the connection is closed. */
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
    // Omit the callback if no caller waits for it, which is faster.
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

/** Shortens a close reason to 123 bytes (RFC 6455, 5.5). */
function cut(reason: string): string {
  if (Buffer.byteLength(reason) <= MAX_REASON_BYTES) return reason;
  const start = Buffer.from(reason).subarray(0, 117).toString('utf8');
  return `${start.replace(/\ufffd$/, '')}…`;
}

// Builds WebSocket text frames (RFC 6455, 5.2), each as one buffer that can be written to any number of listeners. Log
// lines are copied into them exactly as they are on disk.

const FINAL_TEXT = 0x81;

/** A frame with space for `length` bytes of payload, beginning at `at`. */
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

/** @param before members before the cursor, @param after and behind it; both are ASCII */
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
