/** The log's read interface: ranges of encoded lines, and a notification for each committed batch. */

import { HubError } from '../../core/base/errors';
import { tryParseJson } from '../../core/base/try-parse-json';
import { isMark, type LineType, type Mark, type StoredEntry, type StoredMark } from '../../core/model/entry/entry';
import { decodeMark } from '../../core/model/entry/mark-form';
import { type Cursor, LF, type LineParts, readEntryName, splitLine } from '../../core/model/protocol/log-line';
import type { LogLine } from '../state/hub-state';
import { readDigest, readLineType } from './integrity/hash-chain';

export type { LogLine };

/** A raw log line. Lines are parsed lazily, because callers that read a range usually inspect only its last line. */
export class StoredLine implements LogLine {
  private cachedParts: LineParts | undefined;

  constructor(readonly bytes: Uint8Array) {}

  get parts(): LineParts {
    if (this.cachedParts !== undefined) return this.cachedParts;
    const parts = splitLine(this.bytes);
    if (typeof parts === 'string') throw new HubError('store_failed', `A line in the hub's log is corrupt: ${parts}.`);
    this.cachedParts = parts;
    return this.cachedParts;
  }

  get id(): string {
    return readEntryName(this.bytes, this.parts).id;
  }

  get origin(): string {
    return readEntryName(this.bytes, this.parts).origin;
  }

  get sequence(): number {
    return this.parts.sequence;
  }

  get type(): LineType {
    const type = readLineType(this.bytes, this.parts);
    if (type === undefined) throw new HubError('store_failed', `Line ${this.sequence} of the log has an unknown type.`);
    return type;
  }

  get digest(): string {
    return readDigest(this.bytes, this.parts);
  }
}

/** Parses the fields that follow a line's content. */
export function parseLineTail(
  line: LogLine,
): Pick<StoredEntry, 'client' | 'received_at' | 'supersedes' | 'meta' | 'content_sha256'> {
  const { bytes, parts } = line instanceof StoredLine ? line : new StoredLine(line.bytes);
  return parseTail(bytes, parts);
}

export const parseTail = (bytes: Uint8Array, { tailStart, tailEnd }: LineParts): ReturnType<typeof parseLineTail> =>
  JSON.parse(`{${Buffer.from(bytes.subarray(tailStart, tailEnd)).toString('utf8')}}`) as StoredEntry;

const allocateTransferable = (length: number): Uint8Array => new Uint8Array(length);

/**
 * Joins lines, by default into a dedicated buffer that can be transferred to a worker thread. A small Buffer is cheaper
 * to allocate, but can't be transferred, because it shares memory with Node's pool.
 */
export function concatLines(lines: readonly Pick<LogLine, 'bytes'>[], allocate = allocateTransferable): Uint8Array {
  const batch = allocate(lines.reduce((length, { bytes }) => length + bytes.length + 1, 0));
  let offset = 0;
  for (const { bytes } of lines) {
    batch.set(bytes, offset);
    offset += bytes.length;
    batch[offset++] = LF;
  }
  return batch;
}

export const parseMark = ({ bytes }: Pick<LogLine, 'bytes'>): Mark =>
  decodeMark((JSON.parse(Buffer.from(bytes).toString('utf8')) as { readonly mark: StoredMark }).mark);

/** A byte sequence that occurs only in marks. It can't occur in entry content, where quotes are escaped. */
const MARK_BYTES = Buffer.from('","type":"mark",');

export function parseMarks(lines: Buffer): readonly Mark[] {
  const marks: Mark[] = [];
  for (let offset = lines.indexOf(MARK_BYTES); offset !== -1; offset = lines.indexOf(MARK_BYTES, offset + 1)) {
    const line = lines.toString('utf8', lines.lastIndexOf(LF, offset) + 1, lines.indexOf(LF, offset));
    // Skip invalid JSON here. Line verification reports it.
    const { mark } = (tryParseJson(line) ?? {}) as { readonly mark?: unknown };
    if (isMark(mark)) marks.push(decodeMark(mark));
  }
  return marks;
}

/** The lines that are still readable in a corrupt part of the log. */
export interface PartialRead {
  readonly lines: readonly LogLine[];
  /** The last sequence number in the corrupt part. */
  readonly lastSequence: number;
}

export interface LogReader {
  readonly head: () => Cursor;
  readonly hubId: string;
  /**
   * Reads at least one committed line after `sequence`, up to roughly `maxBytes`.
   * @throws HubError if the log is corrupt
   */
  readonly readAfter: (sequence: number, maxBytes: number) => Promise<readonly LogLine[]>;
  /**
   * Reads the lines with these sequence numbers, in log order. Skips those that the log lacks.
   * @throws HubError if the log is corrupt
   */
  readonly readLines: (sequences: readonly number[]) => Promise<readonly LogLine[]>;
  readonly isCorrupt?: () => boolean;
  /** @returns undefined if there is no known corruption directly after `sequence` */
  readonly readCorrupt?: (sequence: number) => Promise<PartialRead | undefined>;
  /** Whether the cursor is a position in this log, at or before its head. */
  readonly hasCursor: (cursor: Cursor) => Promise<boolean>;
  readonly find: (entry: Pick<LogLine, 'origin' | 'id'>) => Promise<LogLine | undefined>;
  /** Reads the marks: the log lines that aren't entries, but act on entries, such as by redacting them. */
  readonly marks: () => Promise<readonly LogLine[]>;
  /**
   * Calls the listener with the lines of each committed batch.
   * @returns a function that unsubscribes
   */
  readonly onCommit: (listener: (lines: readonly LogLine[]) => void) => () => void;
}

const PAGE_BYTES = 1024 * 1024;

interface PageRange {
  readonly afterSequence?: number;
  readonly lastSequence?: number;
  /** Called with the last sequence number that was read. */
  readonly onRead?: (sequence: number, lastSequence: number) => void;
}

/** Reads the log in order, one page at a time. Reads the whole log by default. */
export async function* readPages(
  log: Pick<LogReader, 'readAfter' | 'head'>,
  { afterSequence = 0, lastSequence = log.head().sequence, onRead }: PageRange = {},
): AsyncGenerator<readonly LogLine[]> {
  while (afterSequence < lastSequence) {
    const page = (await log.readAfter(afterSequence, PAGE_BYTES)).filter(({ sequence }) => sequence <= lastSequence);
    afterSequence = page.at(-1)?.sequence ?? lastSequence;
    onRead?.(afterSequence, lastSequence);
    if (page.length > 0) yield page;
  }
}

/** Limits memory use, because each line may be large. */
const LINES_PER_READ = 64;

/** Like {@link LogReader.readLines}, for any number of lines. It takes the numbers only as it needs them. */
export async function* streamLines(
  log: Pick<LogReader, 'readLines'>,
  sequences: Iterable<number>,
): AsyncGenerator<LogLine> {
  let batch: number[] = [];
  for (const sequence of sequences) {
    batch.push(sequence);
    if (batch.length < LINES_PER_READ) continue;
    yield* await log.readLines(batch);
    batch = [];
  }
  if (batch.length > 0) yield* await log.readLines(batch);
}

export const parseStoredEntry = ({ bytes }: Pick<LogLine, 'bytes'>): StoredEntry =>
  JSON.parse(Buffer.from(bytes).toString('utf8')) as StoredEntry;
