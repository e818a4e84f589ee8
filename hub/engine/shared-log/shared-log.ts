/** A log that several hub processes share. It stores the bytes of PROTOCOL.md, whose meaning only the engine knows. */
import type { Cursor } from '../../../core/protocol/log-line';
import type { ClientTable } from '../../state/client-table';
import type { LogLine } from '../../state/hub-state';
import { type ClientRecord, type PersonRecord, withCurrentName } from '../../state/records';

/** The log could not be reached, or stopped answering. */
export class LogUnreachableError extends Error {
  /** @param isMaybeDone whether the request may have taken effect, or still may */
  constructor(
    message: string,
    readonly isMaybeDone = false,
  ) {
    super(message);
  }
}

export interface Position {
  readonly head: Cursor;
  /** Version of the client table. */
  readonly clients: number;
  /** Whether the log still has the line at the given position, unchanged. */
  readonly isSameHistory: boolean;
}

/** The new state of a client or person; absent when it was removed. A person has the id `person:<name>`. */
export interface ClientChange {
  readonly id: string;
  readonly record: ClientRecord | PersonRecord | undefined;
}

/** Every method may throw `Unreached`, or a `HubError` when the log has definitely refused the request. */
export interface LogStatements {
  /** @param own a position in the log that the caller has seen */
  readonly position: (own: Cursor) => Promise<Position>;
  /**
   * @param after the head for which the lines were planned
   * @param redacted sequences of entries whose text is taken back in the same step
   * @returns true when the lines are durable; false if another process was first, or the log has one of the ids. Then
   *   nothing was changed
   */
  readonly append: (after: Cursor, lines: readonly LogLine[], redacted: readonly number[]) => Promise<boolean>;
  /**
   * From then on, processes that are too old for the tokens in `after` see a different history, and exit.
   * @returns like `append`
   */
  readonly changeClients: (before: ClientTable, after: ClientTable) => Promise<boolean>;
  /** Makes everything read in this turn as durable as an append, so that answers can rely on it. Ends the turn. */
  readonly confirm: () => Promise<void>;
  readonly withIds: (ids: readonly string[]) => Promise<readonly LogLine[]>;
  /** Lines after `sequence` up to `last`: at least one if there is one, and at most about `maxBytes`. */
  readonly readAfter: (sequence: number, last: number, maxBytes: number) => Promise<readonly LogLine[]>;
  readonly marks: () => Promise<readonly LogLine[]>;
  readonly clientsAfter: (version: number) => Promise<readonly ClientChange[]>;
}

/** Its methods fail like the statements. */
export interface SharedLog {
  readonly hubId: string;
  /** Outside a turn. */
  readonly statements: LogStatements;
  /**
   * Waits for its turn, then does the work while no other process appends. A process that has lost a race needs a turn:
   * it has to read first, so it would lose repeatedly to processes that do not. An append ends the turn.
   * @param work uses only the statements that it is given
   */
  readonly exclusively: <T>(work: (turn: LogStatements) => Promise<T>) => Promise<T>;
  /** Writes something that is not kept. Fails like an append if there is no space. */
  readonly tryWriting: () => Promise<void>;
  /** Calls the listener when other processes may have written, at least every two seconds. */
  readonly onWake: (listener: () => void) => void;
  readonly close: () => Promise<void>;
}

// Converts between the client table and changes of single rows.

/** A client's id never begins like this, because it consists of hex digits. */
const PERSON = 'person:';

type Rows = ReadonlyMap<string, ClientRecord | PersonRecord>;

export const toClientRows = ({ records, people }: Pick<ClientTable, 'records' | 'people'>): Rows =>
  new Map<string, ClientRecord | PersonRecord>([
    ...records.map((record) => [record.id, record] as const),
    ...people.map((person) => [`${PERSON}${person.name}`, person] as const),
  ]);

/** The changes from `before` to `after`. Records are immutable, so an unchanged record is the same object. */
export function diffClientTables(before: ClientTable, after: ClientTable): readonly ClientChange[] {
  const [old, now] = [toClientRows(before), toClientRows(after)];
  return [...new Set([...old.keys(), ...now.keys()])]
    .map((id) => ({ id, record: now.get(id) }))
    .filter(({ id, record }) => old.get(id) !== record);
}

export function withChanges(table: ClientTable, version: number, changes: readonly ClientChange[]): ClientTable {
  const rows = new Map(toClientRows(table));
  for (const { id, record } of changes) {
    if (record === undefined) rows.delete(id);
    else rows.set(id, record);
  }
  const records: ClientRecord[] = [];
  const people: PersonRecord[] = [];
  for (const record of rows.values()) {
    if ('machines' in record) people.push(record);
    else records.push(withCurrentName(record));
  }
  return { version, records, people };
}
