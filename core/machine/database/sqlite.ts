/**
 * A common interface for two SQLite builds. Node's built-in SQLite is used if it has the features we need, and a
 * WebAssembly build is the fallback. The two builds use incompatible locks, so this module may be used only by
 * `database.ts`, which takes its own lock.
 */
/* oxlint-disable typescript/no-require-imports -- Each build is loaded lazily and synchronously. */
import fs from 'node:fs';
import path from 'node:path';
import type v8 from 'node:v8';
import type threads from 'node:worker_threads';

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
 * The statement interface common to both builds. One build takes SQL parameters as separate arguments, and the other
 * takes them as an array.
 */
interface Statement {
  readonly all: (...values: unknown[]) => unknown[];
  readonly run: (...values: unknown[]) => unknown;
  readonly finalize?: () => void;
}

interface DatabaseHandle {
  readonly exec: (sql: string) => void;
  readonly prepare: (sql: string) => Statement;
  readonly close: () => void;
}

interface SqliteBuild {
  readonly open: (file: string, isReadOnly: boolean) => DatabaseHandle;
  readonly toArguments: (values: readonly SqlValue[]) => readonly unknown[];
}

/**
 * Tests the full-text search features that our schema uses, then closes the handle.
 * @throws if a feature is missing
 */
function probeFeatures(handle: DatabaseHandle): void {
  try {
    handle.exec(`begin; create virtual table a using fts5(b); insert into a (a, rank) values ('secure-delete', 1);
      insert into a values (1); select * from a; commit`);
  } finally {
    handle.close();
  }
}

/**
 * The URI of an in-memory database. A build without URI support looks for a directory named `file:` and fails, so no
 * file is created.
 */
const PROBE_URI = 'file:///probe?mode=memory';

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

/** @returns `undefined` if `node:sqlite` is missing or lacks a feature: Node 22.13 to 22.15 and 23 have no FTS5 */
function loadNodeBuild(): SqliteBuild | undefined {
  const emitWarning = process.emitWarning.bind(process);
  try {
    // Suppress the "experimental feature" warning that Node would otherwise print on every run.
    process.emitWarning = () => undefined;
    const { DatabaseSync } = require('node:sqlite') as { readonly DatabaseSync: new (name: string) => DatabaseHandle };
    probeFeatures(new DatabaseSync(PROBE_URI));
    return {
      // OS file locks are unreliable on network drives, and we already hold our own lock.
      open: (file, isReadOnly) => new DatabaseSync(`${toSqliteUri(file)}?${isReadOnly ? 'immutable' : 'nolock'}=1`),
      toArguments: (values) => values,
    };
  } catch {
    return undefined;
  } finally {
    process.emitWarning = emitWarning;
  }
}

/**
 * Disables WebAssembly optimization. Optimizing takes half a second of CPU time and delays the exit of a finished
 * command. A function is also validated only when it is first called, which most of SQLite's never are.
 */
function disableWasmOptimization(): void {
  const { setFlagsFromString } = require('node:v8') as typeof v8;
  setFlagsFromString('--no-wasm-dynamic-tiering --no-wasm-tier-up --wasm-lazy-validation');
  // Restore the flags on exit, because V8 accepts the code cache only if it was created with the default flags.
  process.prependOnceListener('exit', () =>
    setFlagsFromString('--wasm-dynamic-tiering --wasm-tier-up --no-wasm-lazy-validation'),
  );
}

function loadWasmBuild(): SqliteBuild {
  // The hub searches in a long-running worker thread, where optimization pays off.
  if ((require('node:worker_threads') as typeof threads).isMainThread) disableWasmOptimization();
  // Load the WebAssembly build lazily, because loading is slow and most processes don't need this build.
  const { Database } = require('node-sqlite3-wasm') as {
    readonly Database: new (file: string, options: { readonly readOnly: boolean }) => DatabaseHandle;
  };

  // Compile what every query needs now, so that it doesn't happen while other processes are waiting for the lock.
  const warmUp = new Database(':memory:', { readOnly: false });
  warmUp.exec('select 1 from sqlite_master');
  warmUp.close();

  return {
    open: (file, readOnly) => {
      const handle = new Database(file, { readOnly });
      const { mkdirSync } = fs;
      try {
        // node-sqlite3-wasm locks a database by creating a directory. After a crash, the stale directory looks like an
        // active writer and blocks journal rollback. We already hold our own lock, so stub out `mkdirSync` while the
        // library acquires its exclusive lock, which it does only once.
        fs.mkdirSync = () => undefined;
        handle.exec('pragma locking_mode = exclusive; pragma user_version');
        return handle;
      } catch (error) {
        handle.close();
        throw error;
      } finally {
        fs.mkdirSync = mkdirSync;
      }
    },
    toArguments: (values) => [values],
  };
}

/** `node` uses the built-in SQLite if it's usable. Tests pass `wasm` to force the fallback. */
export type SqliteDriver = 'node' | 'wasm';

const builds = new Map<SqliteDriver, SqliteBuild>();

function getBuild(driver: SqliteDriver): SqliteBuild {
  const build = builds.get(driver) ?? (driver === 'node' ? loadNodeBuild() : undefined) ?? loadWasmBuild();
  builds.set(driver, build);
  return build;
}

/** Preloads a SQLite build. Loading can take longer than any transaction, so call this before taking the lock. */
export const loadSqlite = (driver: SqliteDriver = 'node'): void => void getBuild(driver);

/** Opens a database, creating the file if it's missing. */
export function openSqlite(file: string, isReadOnly: boolean, driver: SqliteDriver = 'node'): Sqlite {
  const { open, toArguments } = getBuild(driver);
  const handle = open(file, isReadOnly);

  const statements = new Map<string, Statement>();
  const prepare = (sql: string): Statement => {
    const statement = statements.get(sql) ?? handle.prepare(sql);
    statements.set(sql, statement);
    return statement;
  };

  return {
    all: (sql, ...values) => prepare(sql).all(...toArguments(values)) as readonly SqlRow[],
    run: (sql, ...values) => void prepare(sql).run(...toArguments(values)),
    exec: (sql) => handle.exec(sql),
    close: () => {
      for (const statement of statements.values()) {
        try {
          statement.finalize?.();
        } catch {
          // Finalizing a statement rethrows the error from its last run.
        }
      }
      handle.close();
    },
  };
}
