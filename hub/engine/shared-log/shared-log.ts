/**
 * The interface for a log shared by several hub processes. It stores log lines
 * (docs/reference/protocol/entries.md#line) as opaque bytes.
 *
 * It also stores the client table, which has the hub's users and tokens, as one row per client, user or other item. A
 * process's "turn" is the time for which it has the write lock. `shared-engine.ts` uses this interface, and
 * `postgres/postgres-log.ts` implements it.
 */

import type { Cursor } from '../../../core/model/protocol/log-line';
import { type ClientTable, withEndedSessions, withErasedLines, withSharedItems } from '../../state/client-table';
import type { EndedSession } from '../../state/ended-sessions';
import type { HashGroup } from '../../state/erased-lines';
import type { LogLine } from '../../state/hub-state';
import type { ClientRecord, PersonRecord } from '../../state/records';
import type { SharedItem } from '../../state/shared-items';
import { withCurrentName } from '../../state/stored-forms/repository-client';

/** Thrown when the log is unreachable or stops responding. */
export class LogUnreachableError extends Error {
  /** @param mayHaveSucceeded whether the request may have taken effect, or still may */
  constructor(
    message: string,
    readonly mayHaveSucceeded = false,
  ) {
    super(message);
  }
}

export interface Position {
  readonly head: Cursor;
  readonly clientsVersion: number;
  /** Whether the log still has the line at the given position, unchanged. */
  readonly isSameHistory: boolean;
}

type Row = ClientRecord | PersonRecord | HashGroup | SharedItem | readonly EndedSession[];

/**
 * The new state of a client, a user, a group of hashes or a shared item, which is absent if that was removed. A user's
 * ID is `person:<name>`, a group's is its key, and an item's is `item:<key>`.
 */
export interface ClientChange {
  readonly id: string;
  readonly record: Row | undefined;
}

/**
 * Operations on the log. Each can throw `LogUnreachableError`, or `HubError` if the request was definitely rejected.
 */
export interface LogStatements {
  /**
   * Returns the log's current position.
   * @param cursor the last position that the caller has seen
   */
  readonly readPosition: (cursor: Cursor) => Promise<Position>;
  /**
   * @param expectedHead the log head that the lines were planned against
   * @param redactedSequences the sequence numbers of the entries to redact in the same step
   * @returns true once the lines are durable; false, with nothing changed, if another process appended first or one of
   * the IDs is already in the log
   */
  readonly append: (
    expectedHead: Cursor,
    lines: readonly LogLine[],
    redactedSequences: readonly number[],
  ) => Promise<boolean>;
  /**
   * Updates the client table.
   * @returns the same as `append`
   */
  readonly changeClients: (oldTable: ClientTable, newTable: ClientTable) => Promise<boolean>;
  /** Makes everything read in this turn as durable as an append, so that responses can rely on it. Ends the turn. */
  readonly confirm: () => Promise<void>;
  readonly findByIds: (ids: readonly string[]) => Promise<readonly LogLine[]>;
  /**
   * Reads the lines after `sequence`, stopping at `lastSequence` or after about `maxBytes`. Returns at least one line
   * if any exist.
   */
  readonly readAfter: (sequence: number, lastSequence: number, maxBytes: number) => Promise<readonly LogLine[]>;
  /** Reads the lines with these sequence numbers, in log order. */
  readonly readLines: (sequences: readonly number[]) => Promise<readonly LogLine[]>;
  readonly marks: () => Promise<readonly LogLine[]>;
  readonly readClientChanges: (version: number) => Promise<readonly ClientChange[]>;
}

/** A connection to the shared log. Its methods throw the same errors as {@link LogStatements}. */
export interface SharedLog {
  readonly hubId: string;
  /** Statements that run without the write lock. */
  readonly statements: LogStatements;
  /**
   * Runs `work` while holding the write lock (a "turn"). An append ends the turn. A process that loses a race to append
   * has to catch up before it retries, so without the lock it would keep losing to processes that are up to date.
   * @param work must use only the statements passed to it
   */
  readonly withWriteLock: <T>(work: (statements: LogStatements) => Promise<T>) => Promise<T>;
  /** Performs a throwaway write. Fails like an append if the disk is full. */
  readonly tryWriting: () => Promise<void>;
  /** Calls the listener whenever another process may have written to the log, and at least every two seconds. */
  readonly onWake: (listener: () => void) => void;
  readonly close: () => Promise<void>;
}

// Conversion between the client table and row-level changes.

/** The prefix for user row IDs. Client IDs are hexadecimal, so they can't collide with user row IDs. */
const PERSON_ID_PREFIX = 'person:';

/** All ended sessions share one row, because a deleted row would leave a marker behind. */
export const ENDED_SESSIONS_ID = 'ended_sessions';

type Rows = ReadonlyMap<string, Row>;

function toClientRows({ records, people, erasedLines = [], endedSessions, sharedItems = [] }: ClientTable): Rows {
  const rows = new Map<string, Row>();
  for (const record of records) rows.set(record.id, record);
  for (const person of people) rows.set(`${PERSON_ID_PREFIX}${person.name}`, person);
  for (const group of erasedLines) rows.set(group.key, group);
  for (const item of sharedItems) rows.set(`item:${item.key}`, item);
  if (endedSessions !== undefined) rows.set(ENDED_SESSIONS_ID, endedSessions);
  return rows;
}

/** Returns the changes from `oldTable` to `newTable`. Records are immutable, so they are compared by identity. */
export function diffClientTables(oldTable: ClientTable, newTable: ClientTable): readonly ClientChange[] {
  const oldRows = toClientRows(oldTable);
  const newRows = toClientRows(newTable);
  return [...new Set([...oldRows.keys(), ...newRows.keys()])]
    .map((id) => ({ id, record: newRows.get(id) }))
    .filter(({ id, record }) => oldRows.get(id) !== record);
}

// Stored rows have no tag, so each kind is recognized by its shape.
const isEndedSessions = (row: Row): row is readonly EndedSession[] => Array.isArray(row);
const isPerson = (row: Row): row is PersonRecord => 'machines' in row;
const isSharedItem = (row: Row): row is SharedItem => 'revision' in row;
const isHashGroup = (row: Row): row is HashGroup => 'hashes' in row;
const isClient = (row: Row): row is ClientRecord => 'token_digest' in row;

export function withChanges(table: ClientTable, version: number, changes: readonly ClientChange[]): ClientTable {
  const rows = new Map(toClientRows(table));
  for (const { id, record } of changes) {
    if (record === undefined) rows.delete(id);
    else rows.set(id, isClient(record) ? withCurrentName(record) : record);
  }

  const records: ClientRecord[] = [];
  const people: PersonRecord[] = [];
  const groups: HashGroup[] = [];
  const items: SharedItem[] = [];
  let endedSessions: ClientTable['endedSessions'];
  for (const row of rows.values()) {
    if (isEndedSessions(row)) endedSessions = row;
    else if (isPerson(row)) people.push(row);
    else if (isSharedItem(row)) items.push(row);
    else if (isHashGroup(row)) groups.push(row);
    else records.push(row);
  }

  const tableWithItems = withSharedItems({ version, records, people }, items);
  const tableWithGroups = withErasedLines(tableWithItems, groups);
  return withEndedSessions(tableWithGroups, endedSessions);
}
