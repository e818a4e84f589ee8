/**
 * Sends committed entries to all listeners. Each listener has a cursor into the log rather than its own queue. For each
 * batch, live listeners with the same filter share one frame, which is built from the bytes that were just committed.
 * Lagging listeners read the log at their own pace until they have caught up.
 */

import { setImmediate as nextTurn } from 'node:timers/promises';
import { HubError } from '../../../core/base/errors';
import type { Cursor } from '../../../core/model/protocol/log-line';
import {
  MAX_FEED_FRAME_BYTES,
  MAX_UNSENT_FEED_BYTES,
  MAX_UNSENT_FEED_BYTES_TOTAL,
  MIN_UNSENT_FEED_BYTES,
} from '../../config/limits';
import type { HiddenEntries } from '../../engine/hidden-entries';
import type { LogLine, LogReader } from '../../store/log-reader';
import { matchesEverything, type LineFilter, getPartialFilter, toReaderCursor } from './line-filter';
import { LineReader } from './line-reader';
import { encodeEntriesFrame, type SessionSocket } from './session-socket';

export type FeedSocket = Pick<SessionSocket, 'send' | 'offer' | 'waitForDrain' | 'isOpen'>;

export interface FeedListener {
  readonly socket: FeedSocket;
  readonly owner: string;
  filter: LineFilter;
  /** The sequence number of the last line scanned for this listener. */
  position: number;
  /**
   * The sequence number of the last cursor sent. This number falls behind `position` when no lines match the filter.
   */
  lastSentSequence: number;
  /** Closes the session when the log can't be read past this listener's cursor. */
  readonly fail: (error: unknown) => void;
}

/** The live listeners that have the same filter, and so get the same frames. */
interface ListenerGroup {
  readonly filter: LineFilter;
  readonly listeners: Set<FeedListener>;
}

export class Feed {
  readonly lineReader: LineReader;
  /** The listeners that have caught up, by filter key. */
  private readonly liveGroups = new Map<string, ListenerGroup>();
  private readonly laggingListeners = new Set<FeedListener>();
  /** Stops following the log. */
  readonly close: () => void;
  /** The cursor that live listeners have reached. Newer lines stay in `pendingLines` until the next event loop tick. */
  private flushedCursor: Cursor;
  private pendingLines: LogLine[] = [];
  private frameCount = 0;

  constructor(log: LogReader, hiddenEntries: Pick<HiddenEntries, 'sequences' | 'keys' | 'toPublicLines'>) {
    this.lineReader = new LineReader(log, hiddenEntries);
    this.flushedCursor = log.head();
    this.close = log.onCommit((lines) => this.queueLines(lines));
  }

  private queueLines(lines: readonly LogLine[]): void {
    // Send this batch's acknowledgments first. Batches committed in the meantime share a frame.
    if (this.pendingLines.length === 0) setImmediate(() => this.flush());
    this.pendingLines.push(...lines);
  }

  /** Sends the pending lines to all live listeners. */
  private flush(): void {
    const lines = this.pendingLines;
    this.pendingLines = [];
    for (const frameLines of splitIntoFrames(lines)) {
      const lastLine = frameLines.at(-1);
      if (lastLine === undefined) continue;
      this.flushedCursor = { sequence: lastLine.sequence, digest: lastLine.digest };
      for (const group of this.liveGroups.values()) this.deliver(group, frameLines, lastLine);
    }
  }

  private deliver({ filter, listeners }: ListenerGroup, frameLines: readonly LogLine[], end: Cursor): void {
    if (listeners.size === 0) return;
    const matchingLines = this.lineReader.filterVisible(filter, frameLines);
    if (matchingLines.length === 0) {
      for (const listener of listeners) listener.position = end.sequence;
      return;
    }
    const readerCursor = toReaderCursor(filter, end);
    const frame = encodeEntriesFrame(matchingLines, readerCursor);
    for (const listener of listeners) {
      const wasSent = listener.socket.offer(frame, MAX_UNSENT_FEED_BYTES);
      // A listener whose socket is full gets these lines from the log later.
      if (wasSent) this.recordSent(listener, end);
      else this.catchUp(listener);
    }
  }

  /**
   * Creates a listener, which gets no lines until it is passed to {@link catchUp}.
   * @throws HubError `diverged` if the cursor doesn't match this log
   */
  async listen(
    socket: FeedSocket,
    requestedFilter: LineFilter,
    cursor: Cursor | undefined,
    fail: (error: unknown) => void,
    owner = '',
  ): Promise<FeedListener> {
    const { position, filter } = await this.lineReader.resolveStart(cursor, requestedFilter);
    return { socket, owner, filter, position, lastSentSequence: position, fail };
  }

  removeListener(listener: FeedListener): void {
    this.laggingListeners.delete(listener);
    this.leaveGroup(listener);
  }

  /** Sends the current cursor to listeners whose filter hasn't matched any recent lines. */
  sendCursors(): void {
    for (const { filter, listeners } of this.liveGroups.values()) {
      if (matchesEverything(filter)) continue;
      const staleListeners = [...listeners].filter(
        (listener) => listener.lastSentSequence < this.flushedCursor.sequence,
      );
      if (staleListeners.length === 0) continue;
      const readerCursor = toReaderCursor(filter, this.flushedCursor);
      const frame = encodeEntriesFrame([], readerCursor);
      for (const listener of staleListeners) this.write(listener, frame, this.flushedCursor);
    }
  }

  /** Returns the feed's counters. `frames` is the total number of frames written to all listeners. */
  counts(): Readonly<Record<'listeners' | 'lagging' | 'frames', number>> {
    let listeners = this.laggingListeners.size;
    for (const group of this.liveGroups.values()) listeners += group.listeners.size;
    return { listeners, lagging: this.laggingListeners.size, frames: this.frameCount };
  }

  private write(listener: FeedListener, frame: Buffer, end: Cursor): void {
    listener.socket.send(frame);
    this.recordSent(listener, end);
  }

  private recordSent(listener: FeedListener, end: Cursor): void {
    listener.position = end.sequence;
    listener.lastSentSequence = end.sequence;
    this.frameCount++;
  }

  private leaveGroup(listener: FeedListener): void {
    const { key } = listener.filter;
    const group = this.liveGroups.get(key);
    group?.listeners.delete(listener);
    // Remove empty groups, because the number of distinct filters is unbounded.
    if (group?.listeners.size === 0) this.liveGroups.delete(key);
  }

  /**
   * Streams the log until the listener has caught up. For a new listener, call this after sending the `listening`
   * response.
   */
  catchUp(listener: FeedListener): void {
    this.leaveGroup(listener);
    this.laggingListeners.add(listener);
    this.streamBacklog(listener).catch((error: unknown) => {
      this.removeListener(listener);
      listener.fail(error);
    });
  }

  /**
   * Sends one range of lines at a time until the listener has caught up. Waits for the socket to drain after each
   * range.
   */
  private async streamBacklog(listener: FeedListener): Promise<void> {
    for (;;) {
      const maxUnsentBytes = this.getMaxUnsentBytes();
      await listener.socket.waitForDrain(maxUnsentBytes / 2);
      // The listener may already have lines that the next flush is about to send. Wait for that flush, so that the
      // lines aren't sent twice.
      while (listener.position > this.flushedCursor.sequence) await nextTurn();
      if (!this.isLagging(listener)) return;
      const { position, owner } = listener;
      if (position === this.flushedCursor.sequence) break;
      const maxRangeBytes = Math.min(maxUnsentBytes / 2, MAX_FEED_FRAME_BYTES);
      const range = await this.lineReader.read(owner, position, maxRangeBytes);
      const withheld = await this.lineReader.findWithheldParents(listener.filter, range.lines);
      if (!this.isLagging(listener)) return;
      if (range.lastSequence === position) {
        throw new HubError('store_failed', `The log after sequence ${position} could not be read.`);
      }
      if (!range.isIntact) listener.filter = getPartialFilter(listener.filter);
      const { filter } = listener;
      const lastLine = range.lines.at(-1);
      if (lastLine !== undefined) {
        const lines = this.lineReader.filterVisible(filter, range.lines);
        const readerCursor = toReaderCursor(filter, lastLine);
        const frame = encodeEntriesFrame(lines, readerCursor, withheld);
        this.write(listener, frame, lastLine);
      }
      listener.position = range.lastSequence;
    }
    this.joinGroup(listener);
  }

  private isLagging(listener: FeedListener): boolean {
    return this.laggingListeners.has(listener) && listener.socket.isOpen();
  }

  /** Returns how much one lagging listener's socket may buffer. All lagging listeners share one budget. */
  private getMaxUnsentBytes(): number {
    const listenerCount = Math.max(1, this.laggingListeners.size);
    const bytesPerListener = Math.floor(MAX_UNSENT_FEED_BYTES_TOTAL / listenerCount);
    const cappedBytes = Math.min(MAX_UNSENT_FEED_BYTES, bytesPerListener);
    return Math.max(MIN_UNSENT_FEED_BYTES, cappedBytes);
  }

  private joinGroup(listener: FeedListener): void {
    const { filter } = listener;
    this.laggingListeners.delete(listener);
    const group = this.liveGroups.get(filter.key) ?? { filter, listeners: new Set() };
    group.listeners.add(listener);
    this.liveGroups.set(filter.key, group);
  }
}

/** Splits lines into groups of at most {@link MAX_FEED_FRAME_BYTES}. A longer line gets its own group. */
function* splitIntoFrames(lines: readonly LogLine[]): Generator<readonly LogLine[]> {
  let start = 0;
  let bytes = 0;
  for (const [index, line] of lines.entries()) {
    const isFrameFull = index > start && bytes + line.bytes.length > MAX_FEED_FRAME_BYTES;
    if (isFrameFull) {
      yield lines.slice(start, index);
      start = index;
      bytes = 0;
    }
    bytes += line.bytes.length;
  }
  if (start === lines.length) return;
  // Most batches fit in one frame, and need no copy.
  yield start === 0 ? lines : lines.slice(start);
}
