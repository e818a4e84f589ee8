/**
 * One interface for two builds of SQLite: Node's own if it has the features we need, otherwise one in WebAssembly. Their
 * locks do not see each other, so only `database.ts` uses this, under a lock of ours.
 */
/* eslint-disable @typescript-eslint/no-require-imports -- Each is loaded only if it is needed, and without waiting. */
import fs from 'node:fs';
import { pathToFileURL } from 'node:url';
import type v8 from 'node:v8';
import type threads from 'node:worker_threads';

export type SqlValue = string | number | null;
export type SqlRow = Readonly<Record<string, SqlValue>>;

/** An open file. All calls block. */
export interface Sqlite {
  /** The rows that one statement finds. */
  readonly all: (sql: string, ...values: readonly SqlValue[]) => readonly SqlRow[];
  /** For one statement without an answer. */
  readonly run: (sql: string, ...values: readonly SqlValue[]) => void;
  /** For any number of statements without values. */
  readonly exec: (sql: string) => void;
  /** Undoes a transaction that was not committed. */
  readonly close: () => void;
}

/** What both builds have in common. One takes values as arguments, the other as a list. */
interface Statement {
  readonly all: (...values: unknown[]) => unknown[];
  readonly run: (...values: unknown[]) => unknown;
  readonly finalize?: () => void;
}

interface Handle {
  readonly exec: (sql: string) => void;
  readonly prepare: (sql: string) => Statement;
  readonly close: () => void;
}

interface Build {
  readonly open: (file: string, isReadOnly: boolean) => Handle;
  readonly given: (values: readonly SqlValue[]) => readonly unknown[];
}

/** Exercises full-text search the way our schema uses it, then closes the handle. @throws if a feature is missing */
function probeFeatures(handle: Handle): void {
  try {
    handle.exec(`begin; create virtual table a using fts5(b); insert into a (a, rank) values ('secure-delete', 1);
      insert into a values (1); select * from a; commit`);
  } finally {
    handle.close();
  }
}

/** An in-memory database. A build without URI support looks for a directory named `file:`, so it creates nothing. */
const PROBE_URI = 'file:///probe?mode=memory';

/** @returns `undefined` if `node:sqlite` is missing or lacks a feature: Node 22.13 to 22.15 and 23 have no FTS5 */
function nodeBuild(): Build | undefined {
  const emitWarning = process.emitWarning.bind(process);
  try {
    // Every start would print that the module may still change.
    process.emitWarning = () => undefined;
    const { DatabaseSync } = require('node:sqlite') as { readonly DatabaseSync: new (name: string) => Handle };
    probeFeatures(new DatabaseSync(PROBE_URI));
    return {
      // Locks of the system fail on network drives, and ours is held anyway.
      open: (file, isReadOnly) =>
        new DatabaseSync(`${pathToFileURL(file).href}?${isReadOnly ? 'immutable' : 'nolock'}=1`),
      given: (values) => values,
    };
  } catch {
    return undefined;
  } finally {
    process.emitWarning = emitWarning;
  }
}

/** Optimizing WebAssembly takes half a second of processor time, for which even a command that is done would wait. */
function withoutOptimizing(): void {
  const { setFlagsFromString } = require('node:v8') as typeof v8;
  setFlagsFromString('--no-wasm-dynamic-tiering --no-wasm-tier-up');
  // The next command takes compiled code that is kept only if it was made under the usual settings.
  process.prependOnceListener('exit', () => setFlagsFromString('--wasm-dynamic-tiering --wasm-tier-up'));
}

function wasmBuild(): Build {
  // A hub searches in a thread, and runs for long.
  if ((require('node:worker_threads') as typeof threads).isMainThread) withoutOptimizing();
  // Most processes do not need it, and loading it takes a while.
  const { Database } = require('node-sqlite3-wasm') as {
    readonly Database: new (file: string, options: { readonly readOnly: boolean }) => Handle;
  };
  // What it compiles at the first use, it compiles now, and not while others wait for the file.
  probeFeatures(new Database(':memory:', { readOnly: false }));
  return {
    open: (file, readOnly) => {
      const handle = new Database(file, { readOnly });
      const { mkdirSync } = fs;
      try {
        // Its own lock is a folder, which it takes for the sign of a living writer: it would never undo what a killed
        // one has begun. So it gets none, and asks only once.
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
    given: (values) => [values],
  };
}

/** `wasm` is for tests: others take Node's own build if it is usable. */
export type SqliteDriver = 'node' | 'wasm';

const builds = new Map<SqliteDriver, Build>();

function buildNamed(name: SqliteDriver): Build {
  const known = builds.get(name) ?? (name === 'node' ? nodeBuild() : undefined) ?? wasmBuild();
  builds.set(name, known);
  return known;
}

/** Loading a build can take longer than any transaction, so do it before the lock is held. */
export const loadSqlite = (build: SqliteDriver = 'node'): void => void buildNamed(build);

/** Creates the file if it is missing. */
export function openSqlite(file: string, isReadOnly: boolean, build: SqliteDriver = 'node'): Sqlite {
  const { open, given } = buildNamed(build);
  const handle = open(file, isReadOnly);
  const statements = new Map<string, Statement>();
  const prepared = (sql: string): Statement => {
    const known = statements.get(sql) ?? handle.prepare(sql);
    statements.set(sql, known);
    return known;
  };
  return {
    all: (sql, ...values) => prepared(sql).all(...given(values)) as readonly SqlRow[],
    run: (sql, ...values) => void prepared(sql).run(...given(values)),
    exec: (sql) => handle.exec(sql),
    close: () => {
      for (const statement of statements.values()) {
        try {
          statement.finalize?.();
        } catch {
          // It repeats the error of its last run.
        }
      }
      handle.close();
    },
  };
}
