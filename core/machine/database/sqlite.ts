/**
 * Opens files with Node's built-in SQLite. SQLite's own locks are turned off, so only `database.ts`, which takes our
 * lock, may open a file.
 */

import path from 'node:path';
import type { StatementSync } from 'node:sqlite';
import { loadSqlite } from '../files/node-features';

export type SqlValue = string | number | null;
export type SqlRow = Readonly<Record<string, SqlValue>>;

/** An open database. All calls are synchronous. */
export interface Sqlite {
  /** Runs one statement and returns its rows. */
  readonly all: (sql: string, ...values: readonly SqlValue[]) => readonly SqlRow[];
  /** Runs one statement that returns no rows. */
  readonly run: (sql: string, ...values: readonly SqlValue[]) => void;
  /** Runs any number of statements without parameters. */
  readonly exec: (sql: string) => void;
  /** Closes the database, rolling back any uncommitted transaction. */
  readonly close: () => void;
}

/** Whether a write has failed because the file was opened read-only, as on a full or read-only disk. */
export const isReadOnlyError = (error: unknown): boolean =>
  error instanceof Error && error.message.includes('readonly database');

/**
 * Converts a path to a SQLite URI. `pathToFileURL` would turn the server of a Windows network path into the URI's host,
 * which SQLite rejects, so the server stays in the path.
 */
export function toSqliteUri(file: string, platformPath: path.PlatformPath = path): string {
  const escapedPath = platformPath
    .resolve(file)
    .replaceAll(platformPath.sep, '/')
    .replaceAll(/[%?#]/g, encodeURIComponent);
  return `file://${escapedPath.startsWith('/') ? '' : '/'}${escapedPath}`;
}

/** Opens a database, creating the file if it's missing. */
export function openSqlite(file: string, isReadOnly: boolean): Sqlite {
  const Handle = loadSqlite();
  // OS file locks are unreliable on network drives, and we already hold our own lock.
  const handle = new Handle(`${toSqliteUri(file)}?${isReadOnly ? 'immutable' : 'nolock'}=1`);

  const statements = new Map<string, StatementSync>();
  const prepare = (sql: string): StatementSync => {
    const statement = statements.get(sql) ?? handle.prepare(sql);
    statements.set(sql, statement);
    return statement;
  };

  return {
    all: (sql, ...values) => prepare(sql).all(...values) as readonly SqlRow[],
    run: (sql, ...values) => void prepare(sql).run(...values),
    exec: (sql) => handle.exec(sql),
    close: () => handle.close(),
  };
}
