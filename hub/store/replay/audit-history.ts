/**
 * Reads audit logs for a recovery. The logs may be large, rotated, corrupt, or mixed with a container's other output.
 */

import fs from 'node:fs';
import fsp from 'node:fs/promises';
import readline from 'node:readline';
import { Readable } from 'node:stream';
import { createTooLargeError, type InputLimit } from '../../../core/base/input-limits';
import { tryParseJson } from '../../../core/base/try-parse-json';
import { rethrowFileError } from '../../../core/machine/files/file-errors';
import { compareStrings } from '../../../core/model/context-files/fields';
import { LF } from '../../../core/model/protocol/log-line';
import type { AuditLine } from '../../../core/model/protocol/responses';
import { ACCESS_EVENTS, GUIDE_MARK, RECOVERY_RECORDS } from '../../monitoring/audit-log';

interface CorruptLine {
  /** The location, formatted as `file:line`. */
  readonly location: string;
  /** The line's timestamp, or the previous line's timestamp if this one is unreadable. */
  readonly at: string;
  /** The event name, if that part of the line is readable. */
  readonly event: string | undefined;
}

export interface AuditHistory {
  /** The lines that record access changes or marks (such as hiding or redacting), oldest first, without duplicates. */
  readonly lines: readonly AuditLine[];
  /** Unreadable lines that may have recorded access changes or marks. */
  readonly corruptLines: readonly CorruptLine[];
  /** The timestamps of the oldest and newest lines of any kind. Both are empty if there are no lines. */
  readonly firstTime: string;
  readonly lastTime: string;
}

export const NO_HISTORY: AuditHistory = { lines: [], corruptLines: [], firstTime: '', lastTime: '' };

const isRelevant = (event: string): boolean =>
  RECOVERY_RECORDS.has(event) || event === GUIDE_MARK || ACCESS_EVENTS.has(event);

const compareByTime = (a: AuditLine, b: AuditLine): number => compareStrings(a.at, b.at);

export function getTextField(line: AuditLine, field: string): string | undefined {
  const value = line[field];
  return typeof value === 'string' ? value : undefined;
}

/** Matches the start of an event, which may follow a log collector's prefix or a line truncated by a crash. */
const LINE_START = /(?=\{"at":")/;
const HEADER = /^\{"at":"([^"]+)","event":"(\w+)"/;
/** Matches what may be left of an event after a crash, unlike a container's other output. */
const EVENT_REMAINS = /^\{|\0|"event":/;

function isAuditLine(value: unknown): value is AuditLine {
  const line = value as Partial<AuditLine> | null | undefined;
  return typeof line?.at === 'string' && typeof line.event === 'string';
}

/** Far longer than any event, because a crash or another program may have left a long run of other bytes. */
const LINE_LIMIT: InputLimit = { maxBytes: 64 * 1024 * 1024, advice: 'Check that it is an audit log.' };

/** A log may have any size, but readline holds a whole line in memory. */
async function* limitLines(chunks: AsyncIterable<Buffer>, file: string): AsyncGenerator<Buffer> {
  let lineBytes = 0;
  for await (const chunk of chunks) {
    const newlineIndex = chunk.lastIndexOf(LF);
    lineBytes = newlineIndex === -1 ? lineBytes + chunk.length : chunk.length - newlineIndex - 1;
    if (lineBytes > LINE_LIMIT.maxBytes) throw createTooLargeError(`A line of ${file}`, LINE_LIMIT);
    yield chunk;
  }
}

class HistoryReader {
  /** By their text, because several files may have the same line. */
  private readonly lines = new Map<string, AuditLine>();
  private readonly corruptLines: CorruptLine[] = [];
  private firstTime = '';
  private lastTime = '';

  /** @param start the offset of the first line. Line numbers count from there. */
  async readFile(file: string, start = 0): Promise<void> {
    let lineNumber = 0;
    let previousTime = '';
    const input = Readable.from(limitLines(fs.createReadStream(file, start === 0 ? {} : { start }), file));
    for await (const rawLine of readline.createInterface({ input, crlfDelay: Infinity })) {
      lineNumber++;
      for (const text of rawLine.split(LINE_START)) {
        const value = tryParseJson(text);
        if (isAuditLine(value)) {
          previousTime = value.at;
          this.addLine(text, value);
        } else if (value === undefined && EVENT_REMAINS.test(text)) {
          this.addCorruptLine(text, `${file}:${lineNumber}`, previousTime);
        }
      }
    }
  }

  toHistory(): AuditHistory {
    const { lines, corruptLines, firstTime, lastTime } = this;
    return { lines: [...lines.values()].sort(compareByTime), corruptLines, firstTime, lastTime };
  }

  private addLine(text: string, line: AuditLine): void {
    if (this.firstTime === '' || line.at < this.firstTime) this.firstTime = line.at;
    if (line.at > this.lastTime) this.lastTime = line.at;
    if (isRelevant(line.event)) this.lines.set(text, line);
  }

  private addCorruptLine(text: string, location: string, previousTime: string): void {
    const [, at = previousTime, event] = HEADER.exec(text) ?? [];
    if (event === undefined || isRelevant(event)) this.corruptLines.push({ location, at, event });
  }
}

export async function readAuditHistory(files: readonly string[]): Promise<AuditHistory> {
  const reader = new HistoryReader();
  for (const file of files) await reader.readFile(file).catch(rethrowFileError('read', file));
  return reader.toHistory();
}

const BACKWARD_CHUNK_BYTES = 64 * 1024;

/** Yields a file's lines with their offsets, last line first. */
async function* readLinesBackward(file: string): AsyncGenerator<{ readonly line: Buffer; readonly offset: number }> {
  const handle = await fsp.open(file, 'r');
  try {
    let rest = Buffer.alloc(0);
    for (let end = (await handle.stat()).size; end > 0;) {
      // Growing with the line keeps the time linear, even for a file without newlines.
      const start = Math.max(0, end - Math.max(BACKWARD_CHUNK_BYTES, rest.length));
      const { buffer } = await handle.read(Buffer.alloc(end - start), 0, end - start, start);
      rest = Buffer.concat([buffer, rest]);
      for (let newline = rest.lastIndexOf(LF); newline !== -1; newline = rest.lastIndexOf(LF)) {
        yield { line: rest.subarray(newline + 1), offset: start + newline + 1 };
        rest = rest.subarray(0, newline);
      }
      end = start;
    }
    yield { line: rest, offset: 0 };
  } finally {
    await handle.close();
  }
}

/**
 * Finds where the hub's last successful start began to write. A start writes a snapshot of the client table first, then
 * its other records, and `hub_start` last. A start that failed in between may have recorded only a part.
 * @returns the beginning of the oldest file, if there is no such start
 */
async function findLastStart(files: readonly string[], hubId: string) {
  let hasStarted = false;
  for (const file of files.toReversed()) {
    let snapshotOffset: number | undefined;
    const search = async (): Promise<void> => {
      for await (const { line, offset } of readLinesBackward(file)) {
        hasStarted ||= line.includes('"event":"hub_start"');
        const isSnapshot = hasStarted && line.includes('"previous":""') && line.includes(`"hub":"${hubId}"`);
        if (isSnapshot) snapshotOffset = offset;
        else if (snapshotOffset !== undefined) return;
      }
    };
    await search().catch(rethrowFileError('read', file));
    if (snapshotOffset !== undefined) return { index: files.indexOf(file), offset: snapshotOffset };
  }
  return { index: 0, offset: 0 };
}

/**
 * Reads what a hub has written since its last start, including the full set of records of that start.
 * @param files oldest first
 */
export async function readRecentHistory(files: readonly string[], hubId: string): Promise<AuditHistory> {
  const { index, offset } = await findLastStart(files, hubId);
  const reader = new HistoryReader();
  for (const file of files.slice(index))
    await reader.readFile(file, file === files[index] ? offset : 0).catch(rethrowFileError('read', file));
  return reader.toHistory();
}
