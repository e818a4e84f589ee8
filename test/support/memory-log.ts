/** An in-memory log and fake sockets, which give a test control over all of the feed's dependencies. */

import { ENTRY_TYPES } from '../../core/model/entry/entry';
import { type Cursor, computeEmptyLogDigest } from '../../core/model/protocol/log-line';
import type { FeedSocket } from '../../hub/server/entries/feed';
import { type LogLine, type LogReader, StoredLine } from '../../hub/store/log-reader';
import { lineText } from './line-text';
import { sha256 } from './sha256';

const HUB_ID = '00000000-0000-4000-8000-000000000000';

export class MemoryLog implements LogReader {
  readonly hubId = HUB_ID;
  readonly lines: LogLine[] = [];
  private readonly listeners = new Set<(lines: readonly LogLine[]) => void>();
  reads = 0;
  private asked = 0;

  readonly head = (): Cursor => {
    const last = this.lines.at(-1);
    return last === undefined
      ? { sequence: 0, digest: computeEmptyLogDigest(HUB_ID, sha256) }
      : { sequence: last.sequence, digest: last.digest };
  };

  cursorAt(sequence: number): Cursor {
    const line = this.lines[sequence - 1];
    return line === undefined
      ? { sequence: 0, digest: computeEmptyLogDigest(HUB_ID, sha256) }
      : { sequence, digest: line.digest };
  }

  /** Commits a batch of entries with the given content sizes. Types and origins alternate. */
  commit(sizes: readonly number[]): void {
    const batchFirst = this.lines.length + 1;
    const batch = sizes.map((size): LogLine => {
      const sequence = this.lines.length + 1;
      const type = ENTRY_TYPES[sequence % ENTRY_TYPES.length] ?? 'task';
      const { text } = lineText(
        sha256,
        {
          id: `e-${sequence}`,
          type,
          content: 'x'.repeat(Math.max(1, size)),
          origin: sequence % 3 === 0 ? 'beta' : 'alpha',
          client: 'ada@laptop',
          timestamp: '2026-01-31T09:30:00Z',
          received_at: '2026-01-31T09:30:00.000Z',
          sequence,
        },
        this.head().digest,
        batchFirst,
      );
      const line = new StoredLine(Buffer.from(text));
      this.lines.push(line);
      return line;
    });
    for (const listener of this.listeners) listener(batch);
  }

  readonly readAfter = async (sequence: number, maxBytes: number): Promise<readonly LogLine[]> => {
    this.reads++;
    await this.pause();
    const found: LogLine[] = [];
    let bytes = 0;
    for (const line of this.lines.slice(sequence)) {
      bytes += line.bytes.length;
      if (bytes > maxBytes && found.length > 0) break;
      found.push(line);
    }
    return found;
  };

  readonly find = ({ origin, id }: Pick<LogLine, 'origin' | 'id'>): Promise<LogLine | undefined> =>
    Promise.resolve(this.lines.find((line) => line.origin === origin && line.id === id));

  readonly readLines = (sequences: readonly number[]): Promise<readonly LogLine[]> =>
    Promise.resolve(this.lines.filter(({ sequence }) => sequences.includes(sequence)));

  readonly marks = (): Promise<readonly LogLine[]> => Promise.resolve(this.lines.filter(({ type }) => type === 'mark'));

  readonly hasCursor = async (cursor: Cursor): Promise<boolean> => {
    await this.pause();
    return this.cursorAt(cursor.sequence).digest === cursor.digest;
  };

  /** Delays every other response by one event loop turn, and returns the rest immediately. */
  private async pause(): Promise<void> {
    if (this.asked++ % 2 === 1) await new Promise((resolve) => setImmediate(resolve));
  }

  readonly onCommit = (listener: (lines: readonly LogLine[]) => void): (() => void) => {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  };
}

function readLength(frame: Buffer, short: number): [length: number, at: number] {
  if (short < 126) return [short, 2];
  return short === 126 ? [frame.readUInt16BE(2), 4] : [Number(frame.readBigUInt64BE(2)), 10];
}

/** Returns the payload of an unmasked text frame (RFC 6455, 5.2). The frame length must be exact. */
export function payloadOf(frame: Uint8Array): string {
  const buffer = Buffer.from(frame);
  const short = buffer.readUInt8(1);
  const [length, at] = readLength(buffer, short);
  if (buffer[0] !== 0x81 || buffer.length !== at + length) throw new Error('not one whole text frame');
  return buffer.toString('utf8', at);
}

/** A socket whose peer reads only when the test calls `read`. */
export class FakeSocket implements FeedSocket {
  readonly received: unknown[] = [];
  private waiting: Uint8Array[] = [];
  private waiters: { readonly bytes: number; readonly done: () => void }[] = [];
  private open = true;
  mostUnsent = 0;

  readonly send = (frame: Uint8Array): void => {
    if (!this.open) return;
    this.waiting.push(frame);
    this.mostUnsent = Math.max(this.mostUnsent, this.unsentBytes());
  };
  readonly offer = (frame: Uint8Array, mostUnsent: number): boolean => {
    if (this.unsentBytes() > mostUnsent) return false;
    this.send(frame);
    return true;
  };
  readonly unsentBytes = (): number => this.waiting.reduce((sum, frame) => sum + frame.length, 0);
  readonly waitForDrain = (bytes: number): Promise<void> =>
    new Promise((resolve) => {
      this.waiters.push({ bytes, done: resolve });
      this.wake();
    });
  readonly isOpen = (): boolean => this.open;
  readonly terminate = (): void => {
    this.open = false;
    this.wake();
  };

  /** Makes the peer read this many frames. */
  read(frames = Infinity): void {
    for (const frame of this.waiting.splice(0, frames)) this.received.push(JSON.parse(payloadOf(frame)));
    this.wake();
  }

  private wake(): void {
    const unsent = this.open ? this.unsentBytes() : 0;
    const ready = this.waiters.filter((waiter) => unsent <= waiter.bytes);
    this.waiters = this.waiters.filter((waiter) => unsent > waiter.bytes);
    for (const waiter of ready) waiter.done();
  }
}
