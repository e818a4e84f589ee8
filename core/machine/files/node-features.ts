/**
 * Checks that this Node.js can run ctx. The CLI's entry point includes this file, so it must use no syntax that an old
 * Node.js can't parse, such as `using`.
 */

import type { DatabaseSync } from 'node:sqlite';
import { HubError } from '../../base/errors';
import { lazy } from '../../base/lazy';
import { canRunOnNode, REQUIRED_NODE_VERSION } from '../../base/node-version';

/** Uses the features of full-text search that our schema needs. */
const FEATURE_PROBE = `create virtual table a using fts5(b); insert into a (a, rank) values ('secure-delete', 1)`;

/** @throws HubError `config` if this Node.js was built or started without SQLite, or with one that lacks FTS5 */
export const loadSqlite = lazy((): typeof DatabaseSync => {
  try {
    const sqlite = process.getBuiltinModule('node:sqlite');
    const probe = new sqlite.DatabaseSync(':memory:');
    probe.exec(FEATURE_PROBE);
    probe.close();
    return sqlite.DatabaseSync;
  } catch (error) {
    throw new HubError('config', `ctx needs SQLite with full-text search (FTS5), which ${process.execPath} lacks.`, {
      cause: error,
      advice: `Install Node.js ${REQUIRED_NODE_VERSION} from https://nodejs.org, and don't pass --no-experimental-sqlite.`,
    });
  }
});

/** @throws HubError `config` if this Node.js is too old, or lacks a feature */
export function requireUsableNode(): void {
  const { node } = process.versions;
  if (!canRunOnNode(node)) {
    const problem = `ctx requires Node.js ${REQUIRED_NODE_VERSION}, but ${process.execPath} is ${node}.`;
    throw new HubError('config', problem, { advice: 'Install it from https://nodejs.org.' });
  }
  loadSqlite();
}
