/**
 * `~/.ctx/index`, which caches what is slow to work out from a project's files. Deleting it never changes an answer.
 */

import fs from 'node:fs';
import path from 'node:path';
import { DAY_MS } from '../../base/units';
import { writeFileAtomic } from '../../machine/files/atomic-file';
import { rethrowFileError } from '../../machine/files/file-errors';
import { type Env, ctxHome, createPrivateDir, PRIVATE_FILE_MODE } from '../../machine/files/platform';
import { readChecked, listDirectory } from '../../machine/files/regular-file';
import { sha256Hex } from '../../machine/files/sha256';
import type { ProjectPaths } from '../project/project-directory';

declare const CTX_VERSION: string;

/** Increase this number when the layout, the parser, the statuses or the terms change within a release. */
const FORMAT = 16;
/** An index that isn't rewritten for this long is deleted, because that of a deleted project would keep its text. */
const MAX_AGE_MS = 30 * DAY_MS;

const getIndexDir = (env: Env): string => ctxHome(env, 'index');

/** @param part names one of the project's other files, beside the index of its entries */
export const getIndexPath = ({ root }: ProjectPaths, env: Env, part?: string): string =>
  path.join(
    getIndexDir(env),
    `${sha256Hex(root).slice(0, 16)}-${CTX_VERSION}-${FORMAT}${part === undefined ? '' : `-${part}`}`,
  );

function removeExpiredFiles(dir: string): void {
  for (const file of listDirectory(dir).map((name) => path.join(dir, name)))
    if (Date.now() - fs.statSync(file).mtimeMs > MAX_AGE_MS) fs.rmSync(file);
}

/** Whether this user owns a folder. sudo can keep $HOME, and root's files would then be in its owner's way. */
function isOwnedByUser(dir: string): boolean {
  const { uid } = fs.statSync(dir);
  return process.getuid === undefined || uid === process.getuid();
}

/**
 * Writes a file in the index folder, and deletes expired ones. Never fails.
 * @param createsHome whether to save the file even if this user has no ctx folder yet
 */
export async function saveInIndexFolder(
  file: string,
  encode: () => Buffer | string,
  createsHome = false,
): Promise<void> {
  const dir = path.dirname(file);
  const home = path.dirname(dir);
  try {
    if (createsHome && !fs.existsSync(home) && isOwnedByUser(path.dirname(home))) await createPrivateDir(home);
    if (!isOwnedByUser(home)) return;
    await createPrivateDir(dir);
    await writeFileAtomic(file, encode(), { mode: PRIVATE_FILE_MODE });
    removeExpiredFiles(dir);
  } catch {
    // Reading must work on a full or read-only disk.
  }
}

/** One JSON value for each project. It is also kept in memory, so an editor stays quick with a read-only home. */
export class IndexPart<T> {
  private readonly valuesByFile = new Map<string, T>();

  constructor(private readonly name: string) {}

  read(paths: ProjectPaths, env: Env): T | undefined {
    const file = getIndexPath(paths, env, this.name);
    try {
      const value =
        this.valuesByFile.get(file) ?? (JSON.parse(readChecked(file).bytes.toString()) as { value: T }).value;
      this.valuesByFile.set(file, value);
      return value;
    } catch {
      return undefined;
    }
  }

  write(paths: ProjectPaths, env: Env, value: T, createsHome = false): Promise<void> {
    const file = getIndexPath(paths, env, this.name);
    this.valuesByFile.set(file, value);
    return saveInIndexFolder(file, () => JSON.stringify({ value }), createsHome);
  }
}

/**
 * Deletes the indexes of all of the user's projects.
 * @throws HubError if one remains
 */
export const removeIndexFiles = (env: Env): Promise<void> =>
  fs.promises
    // Another process may be writing an index.
    .rm(getIndexDir(env), { recursive: true, force: true, maxRetries: 3 })
    .catch(rethrowFileError('delete', getIndexDir(env)));
