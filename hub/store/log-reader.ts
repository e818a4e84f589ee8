/** How everybody reads the log: ranges of encoded lines, and a wake-up per committed batch. */
import { isMark, type LineType, type Mark, type StoredEntry } from '../../core/entry/entry';
import { HubError } from '../../core/base/errors';
import { type Cursor, LF, type LineParts, readEntryName, splitLine } from '../../core/protocol/log-line';
import type { LogLine } from '../state/hub-state';
import { tryParseJson } from '../../core/base/try-parse-json';
import { readDigest, readLineType } from './integrity/hash-chain';

export type { LogLine };

/** A line as it was read. Who reads a range needs only the parts of the last line, so they are found on demand. */
export class StoredLine implements LogLine {
  private found: LineParts | undefined;

  constructor(readonly bytes: Uint8Array) {}

  get parts(): LineParts {
    if (this.found !== undefined) return this.found;
    const parts = splitLine(this.bytes);
    if (typeof parts === 'string') throw new HubError('store_failed', `A line of the hub's log is damaged: ${parts}.`);
    return (this.found = parts);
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

/** The members of a line after its content. */
export function parseLineTail(line: LogLine): Pick<StoredEntry, 'client' | 'received_at' | 'supersedes'> {
  const { bytes, parts } = line instanceof StoredLine ? line : new StoredLine(line.bytes);
  return JSON.parse(`{${Buffer.from(bytes.subarray(parts.tailStart, parts.tailEnd)).toString('utf8')}}`) as StoredEntry;
}

/** In memory of its own, because the page hands it over to a thread. A small Buffer would share Node's pool. */
export function concatLines(lines: readonly Pick<LogLine, 'bytes'>[]): Uint8Array {
  const batch = new Uint8Array(lines.reduce((length, { bytes }) => length + bytes.length + 1, 0));
  let offset = 0;
  for (const { bytes } of lines) {
    batch.set(bytes, offset);
    offset += bytes.length;
    batch[offset++] = LF;
  }
  return batch;
}

export const parseMark = ({ bytes }: Pick<LogLine, 'bytes'>): Mark =>
  (JSON.parse(Buffer.from(bytes).toString('utf8')) as { readonly mark: Mark }).mark;

/** Quotes within a content have a backslash before them, so only a mark has this. */
const MARK = Buffer.from('","type":"mark",');

export function parseMarks(lines: Buffer): readonly Mark[] {
  const found: Mark[] = [];
  for (let at = lines.indexOf(MARK); at !== -1; at = lines.indexOf(MARK, at + 1)) {
    const line = lines.toString('utf8', lines.lastIndexOf(LF, at) + 1, lines.indexOf(LF, at));
    // The check of the line reports invalid JSON.
    const { mark } = (tryParseJson(line) ?? {}) as { readonly mark?: unknown };
    if (isMark(mark)) found.push(mark);
  }
  return found;
}

/** What can still be read of a damaged part of the log. */
export interface PartialRead {
  readonly lines: readonly LogLine[];
  /** The last sequence of that part. */
  readonly last: number;
}

export interface LogReader {
  readonly head: () => Cursor;
  readonly hubId: string;
  /** Committed lines after `sequence`: at least one, and at most about `maxBytes`. @throws HubError if damaged */
  readonly readAfter: (sequence: number, maxBytes: number) => Promise<readonly LogLine[]>;
  readonly isDamaged?: () => boolean;
  /** @returns undefined if the log is not known to be damaged right after `sequence` */
  readonly readDamaged?: (sequence: number) => Promise<PartialRead | undefined>;
  /** Whether the cursor belongs to this log's history, and not to its future. */
  readonly knows: (cursor: Cursor) => Promise<boolean>;
  readonly find: (entry: Pick<LogLine, 'origin' | 'id'>) => Promise<LogLine | undefined>;
  readonly marks: () => Promise<readonly LogLine[]>;
  /** Called after each committed batch with its lines. @returns a function that ends the subscription */
  readonly onCommit: (listener: (lines: readonly LogLine[]) => void) => () => void;
}

const PAGE_BYTES = 1024 * 1024;

interface PageRange {
  readonly after?: number;
  readonly last?: number;
  /** Called with the last sequence that was read. */
  readonly onRead?: (sequence: number, last: number) => void;
}

/** Reads the log in order, by default all of it. */
export async function* readPages(
  log: Pick<LogReader, 'readAfter' | 'head'>,
  { after = 0, last = log.head().sequence, onRead }: PageRange = {},
): AsyncGenerator<readonly LogLine[]> {
  while (after < last) {
    const page = (await log.readAfter(after, PAGE_BYTES)).filter(({ sequence }) => sequence <= last);
    after = page.at(-1)?.sequence ?? last;
    onRead?.(after, last);
    if (page.length > 0) yield page;
  }
}
