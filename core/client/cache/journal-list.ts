/** Tracks the paths of this user's journals, so that `ctx retract` can list any that still contain retracted text. */

import fs from 'node:fs';
import { appendValues, readValues } from '../../machine/files/append-file';
import { withLock } from '../../machine/files/file-lock';
import { ctxHome, type Env } from '../../machine/files/platform';

const getListPath = (env: Env): string => ctxHome(env, 'journals.jsonl');

async function readPaths(env: Env): Promise<readonly string[]> {
  const records = (await readValues(getListPath(env))) as readonly ({ readonly path?: unknown } | null)[];
  return records.map((record) => record?.path).filter((file) => typeof file === 'string');
}

/** Lists the journals that still exist. */
export const listJournals = async (env: Env): Promise<readonly string[]> =>
  (await readPaths(env)).filter((file) => fs.existsSync(file));

export function recordJournal(env: Env, path: string): Promise<void> {
  return withLock(`${getListPath(env)}.lock`, { resourceName: 'the journal list' }, async () => {
    if (!(await readPaths(env)).includes(path)) await appendValues(getListPath(env), [{ path }]);
  });
}
