/**
 * Reads audit logs for a restore. The logs may be large, rotated, corrupt, or mixed with a container's other output.
 */

import fs from 'node:fs';
import readline from 'node:readline';
import { tryParseJson } from '../../../core/base/try-parse-json';
import { rethrowFileError } from '../../../core/machine/files/file-errors';
import type { AuditLine } from '../../../core/protocol/responses';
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
  /** The lines that record access changes or marks, oldest first, without duplicates. */
  readonly lines: readonly AuditLine[];
  /** Unreadable lines that may have recorded access changes or marks. */
  readonly corruptLines: readonly CorruptLine[];
  /** The timestamps of the oldest and newest lines of any kind. Both are empty if there are no lines. */
  readonly firstTime: string;
  readonly lastTime: string;
}

const isRelevant = (event: string): boolean =>
  RECOVERY_RECORDS.has(event) || event === GUIDE_MARK || ACCESS_EVENTS.has(event);

const compareByTime = (a: { readonly at: string }, b: { readonly at: string }): number =>
  a.at < b.at ? -1 : Number(a.at > b.at);

export function getTextField(line: AuditLine, field: string): string | undefined {
  const value = line[field];
  return typeof value === 'string' ? value : undefined;
}

/** Matches the start of an event, which may follow a log collector's prefix or a line truncated by a crash. */
const LINE_START = /(?=\{"at":")/;
const HEADER = /^\{"at":"([^"]+)","event":"(\w+)"/;

export async function readAuditHistory(files: readonly string[]): Promise<AuditHistory> {
  const lines = new Map<string, AuditLine>();
  const corruptLines: CorruptLine[] = [];
  let firstTime = '';
  let lastTime = '';
  const readFile = async (file: string): Promise<void> => {
    let lineNumber = 0;
    let previousTime = '';
    for await (const rawLine of readline.createInterface({ input: fs.createReadStream(file), crlfDelay: Infinity })) {
      lineNumber++;
      for (const text of rawLine.split(LINE_START)) {
        const value = tryParseJson(text) as Partial<AuditLine> | null | undefined;
        if (typeof value?.at === 'string' && typeof value.event === 'string') {
          previousTime = value.at;
          if (firstTime === '' || value.at < firstTime) firstTime = value.at;
          if (value.at > lastTime) lastTime = value.at;
          if (isRelevant(value.event)) lines.set(text, value as AuditLine);
        } else if (value === undefined && /^\{|\0|"event":/.test(text)) {
          const [, at = previousTime, event] = HEADER.exec(text) ?? [];
          if (event === undefined || isRelevant(event))
            corruptLines.push({ location: `${file}:${lineNumber}`, at, event });
        }
      }
    }
  };
  for (const file of files) await readFile(file).catch(rethrowFileError('read', file));
  return { lines: [...lines.values()].sort(compareByTime), corruptLines, firstTime, lastTime };
}
