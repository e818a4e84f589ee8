/**
 * The audit log, `audit.jsonl`. The log records who did what and who was granted or denied access. It never contains
 * tokens, codes or entry text.
 */

import fs from 'node:fs';
import fsp from 'node:fs/promises';
import path from 'node:path';
import { HubError } from '../../core/base/errors';
import { tryParseJson } from '../../core/base/try-parse-json';
import { rethrowFileError, ignoreErrno } from '../../core/machine/files/file-errors';
import type { AuditLine } from '../../core/model/protocol/responses';
import { getPersonName } from '../../core/model/protocol/roles';
import { type WriteErrorHandler, LOG_FILES, RotatingFile } from './logger';

type AuditFields = Readonly<Record<string, string | number>>;

export interface AuditQuery {
  readonly since?: string | undefined;
  /** Selects only the actions that this user performed or was affected by. */
  readonly person?: string | undefined;
}

export type AuditLog = Readonly<ReturnType<typeof openAuditLog>>;

/**
 * The event names of recovery records. `ctx hub restore` replays these records, and `ctx hub audit` doesn't show them.
 */
export const ACCESS_STATE = 'access_state';
export const MARK_STATE = 'mark_state';
export const SESSION_STATE = 'session_state';
export const GUIDE_STATE = 'guide_state';
export const NOTE_STATE = 'note_state';
export const RECOVERY_RECORDS: ReadonlySet<string> = new Set([
  ACCESS_STATE,
  MARK_STATE,
  SESSION_STATE,
  GUIDE_STATE,
  NOTE_STATE,
]);
/** The event for a guide that is hidden, unhidden or redacted, which a restore also replays. */
export const GUIDE_MARK = 'guide_mark';
/** The events whose effects are also captured in recovery records. */
export const ACCESS_EVENTS: ReadonlySet<string> = new Set([
  'register',
  'revoke',
  'grant',
  'approve',
  'invite',
  'join',
  'role',
  'remove',
  'mark',
  'link',
  'identity',
  'sign_in',
  'mirror',
  'unmirror',
  'archive',
]);

export const MAX_VALUE_LENGTH = 256;
/** The maximum number of lines per response, chosen to fit in one frame. */
export const MAX_AUDIT_LINES = 2_000;

function formatEvent(event: string, fields: AuditFields = {}): string {
  const truncate = (_: string, value: unknown): unknown =>
    typeof value === 'string' ? value.slice(0, MAX_VALUE_LENGTH) : value;
  return `${JSON.stringify({ at: new Date().toISOString(), event, ...fields }, truncate)}\n`;
}

/** Formats recovery records. Unlike {@link formatEvent}, it doesn't truncate long values. */
function formatRecords(event: string, lines: readonly AuditFields[]): string {
  const at = new Date().toISOString();
  return lines.map((fields) => `${JSON.stringify({ at, event, ...fields })}\n`).join('');
}

export const auditPath = (dataDir: string): string => path.join(dataDir, 'audit.jsonl');

/** The rotated files that exist next to an audit log, oldest first. */
export const listRotatedFiles = (file: string): readonly string[] =>
  Array.from({ length: LOG_FILES - 1 }, (_, index) => `${file}.${LOG_FILES - 1 - index}`).filter((name) =>
    fs.existsSync(name),
  );

/** The files of a data directory's audit log, oldest first. */
export function listAuditFiles(dataDir: string): readonly string[] {
  const file = auditPath(dataDir);
  const rotatedFiles = listRotatedFiles(file);
  return fs.existsSync(file) ? [...rotatedFiles, file] : rotatedFiles;
}

export function openAuditLog(dataDir: string, onWriteError: WriteErrorHandler) {
  const file = new RotatingFile(auditPath(dataDir), onWriteError);
  return {
    note: (event: string, fields?: AuditFields): void => file.write(formatEvent(event, fields)),
    record: (event: string, lines: readonly AuditFields[]): void => file.write(formatRecords(event, lines)),
    read: (query: AuditQuery): Promise<readonly AuditLine[]> => readAuditLog(dataDir, query),
    close: (): void => file.close(),
  };
}

/** Creates an audit log that writes to standard output, for containers. */
export function createStdoutAuditLog(): AuditLog {
  return {
    note: (event, fields) => void process.stdout.write(formatEvent(event, fields)),
    record: (event, lines) => void process.stdout.write(formatRecords(event, lines)),
    read: () => {
      const problem = 'This hub writes its audit log to standard output (--audit stdout) and cannot read it back';
      return Promise.reject(new HubError('invalid', `${problem}. Check the container logs instead.`));
    },
    close: () => undefined,
  };
}

function isAbout(line: AuditLine, person: string): boolean {
  const { by, person: subject, client } = line;
  return by === person || subject === person || (typeof client === 'string' && getPersonName(client) === person);
}

/** Parses an audit log, skipping any incomplete lines left by a crash. */
function parseAuditLog(text: string): readonly AuditLine[] {
  return text.split('\n').flatMap((line) => (tryParseJson(line) as AuditLine | undefined) ?? []);
}

/** Removes the data that is needed only for restores. */
function toEvents(lines: readonly AuditLine[]): readonly AuditLine[] {
  return lines
    .filter(({ event }) => !RECOVERY_RECORDS.has(event))
    .map((line) => Object.fromEntries(Object.entries(line).filter(([field]) => field !== 'recorded')) as AuditLine);
}

/** Returns the most recent lines, oldest first. Reads only as many files as needed. */
async function readAuditLog(dataDir: string, { since = '', person }: AuditQuery): Promise<readonly AuditLine[]> {
  let events: readonly AuditLine[] = [];
  for (let rotationIndex = 0; rotationIndex < LOG_FILES && events.length < MAX_AUDIT_LINES; rotationIndex++) {
    const file = rotationIndex === 0 ? auditPath(dataDir) : `${auditPath(dataDir)}.${rotationIndex}`;
    const text = await fsp.readFile(file, 'utf8').catch(ignoreErrno('ENOENT')).catch(rethrowFileError('read', file));
    const lines = parseAuditLog(text ?? '');
    const matchingLines = lines.filter((line) => line.at >= since && (person === undefined || isAbout(line, person)));
    events = [...toEvents(matchingLines), ...events];
    if ((lines[0]?.at ?? '') < since) break;
  }
  return events.slice(-MAX_AUDIT_LINES);
}
