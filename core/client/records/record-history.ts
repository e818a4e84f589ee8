/**
 * Asks Git's history about a checkout's decision records: when and by whom each was added (its "origin"), and which
 * paths it had before. Walking the history is slow, so the answers are saved with the commit that they are for.
 */

import fs from 'node:fs';
import path from 'node:path';
import { onHubError } from '../../base/errors';
import type { FileOrigin } from '../../documents/records/record';
import type { Env } from '../../machine/files/platform';
import { readSmallFile } from '../../machine/files/regular-file';
import { keepCommittedFiles } from '../../machine/git/committed-files';
import { createHistoryReader } from '../../machine/git/document-history';
import { findAddedAndRemovedFiles } from '../../machine/git/file-changes';
import { readFolderPrefix, readRepositoryId } from '../../machine/git/file-history';
import { isGitEnabled } from '../../machine/git/process';
import { findRepositoryRoot, findGitCommonDir, findGitDir } from '../../machine/git/repository';
import { findHead } from '../../machine/git/revisions';
import type { ProjectPaths } from '../project/project-directory';
import { IndexPart } from '../state/index-folder';

interface SavedOrigins {
  readonly head: string;
  readonly origins: readonly (readonly [file: string, origin: FileOrigin])[];
}

/** What {@link readHistoryHead} returns if there is no usable history. It is saved like a commit, so it is a string. */
export const NO_HISTORY = '';

const MAX_PATH_ARGUMENTS = 50;

const SAVED_ORIGINS = new IndexPart<SavedOrigins>('origins');
const SAVED_RENAMES = new IndexPart<{
  readonly head: string;
  readonly paths: readonly (readonly [file: string, formerPaths: readonly string[]])[];
}>('renames');
const SAVED_IDS = new IndexPart<{ readonly head: string; readonly id: string | undefined }>('repository');

/** Reads `HEAD` without starting Git, which works unless its branch is packed. */
function readLooseHead(repository: string): string | undefined {
  try {
    const commonDir = findGitCommonDir(repository);
    if (fs.existsSync(path.join(commonDir, 'shallow'))) return NO_HISTORY;
    // `HEAD` has either a commit ID, or a line such as "ref: refs/heads/main" that names the file with the ID.
    const head = readSmallFile(path.join(findGitDir(repository), 'HEAD'));
    const [, ref] = /^ref: (refs\/.+)/.exec(head) ?? [];
    return /^[\da-f]{40,}/.exec(ref === undefined ? head : readSmallFile(path.join(commonDir, ref)))?.[0];
  } catch {
    return undefined;
  }
}

/**
 * Returns the commit that is checked out, or {@link NO_HISTORY} if there is no usable history. That includes a shallow
 * clone, whose first commit seems to add every file.
 */
export async function readHistoryHead(root: string): Promise<string> {
  const repository = findRepositoryRoot(root);
  if (repository === undefined || !isGitEnabled()) return NO_HISTORY;
  return readLooseHead(repository) ?? (await findHead(root)) ?? NO_HISTORY;
}

/** Keeps the origins of the files that no commit between the two heads adds or removes. */
async function keepValidOrigins(root: string, saved: SavedOrigins | undefined, head: string) {
  if (saved === undefined || saved.head === head) return new Map(saved?.origins);
  const changedFiles = await findAddedAndRemovedFiles(root, saved.head, head);
  return new Map(changedFiles === undefined ? [] : saved.origins.filter(([file]) => !changedFiles.has(file)));
}

/** Drops the files that aren't committed yet, because looking for one would walk the whole history. */
async function keepCommitted(root: string, files: readonly string[]): Promise<readonly string[]> {
  if (files.length === 0 || files.length > MAX_PATH_ARGUMENTS) return files;
  return keepCommittedFiles(root, files);
}

/**
 * Reads the files' history, or returns undefined if a partial clone lacks it. The records then have only the facts that
 * they state.
 */
async function tryReadHistory(root: string, files: readonly string[]) {
  const readHistory = createHistoryReader(findRepositoryRoot(root) ?? root, await readFolderPrefix(root));
  return readHistory(files).catch(onHubError(() => undefined));
}

/** Finds the paths that these files had before Git shows a rename, newest first. */
export async function findFormerPaths(
  paths: ProjectPaths,
  env: Env,
  files: readonly string[],
): Promise<ReadonlyMap<string, readonly string[]>> {
  const head = await readHistoryHead(paths.root);
  const saved = SAVED_RENAMES.read(paths, env);
  const formerPaths = new Map(saved?.head === head ? saved.paths : []);
  if (head === NO_HISTORY || files.every((file) => formerPaths.has(file))) return formerPaths;

  const history = await tryReadHistory(paths.root, await keepCommitted(paths.root, files));
  if (history === undefined) return formerPaths;
  for (const file of files) formerPaths.set(file, history.formerPaths.get(file) ?? []);
  await SAVED_RENAMES.write(paths, env, { head, paths: [...formerPaths] });
  return formerPaths;
}

/**
 * Finds the day on which each file was first committed, and its author.
 * @param head see {@link readHistoryHead}
 */
export async function findOrigins(
  paths: ProjectPaths,
  env: Env,
  head: string,
  files: readonly string[],
): Promise<ReadonlyMap<string, FileOrigin>> {
  if (head === NO_HISTORY) return new Map();
  const { root } = paths;
  const saved = SAVED_ORIGINS.read(paths, env);
  const origins = await keepValidOrigins(root, saved, head);
  const unknownFiles = await keepCommitted(
    root,
    files.filter((file) => !origins.has(file)),
  );

  if (unknownFiles.length > 0) {
    const history = await tryReadHistory(root, unknownFiles);
    if (history === undefined) return origins;
    for (const file of unknownFiles) origins.set(file, history.origins.get(file) ?? {});
  }
  if (unknownFiles.length > 0 || saved?.head !== head)
    await SAVED_ORIGINS.write(paths, env, { head, origins: [...origins] }, true);
  return origins;
}

/** Like `readRepositoryId`, for a clone that has no `.context/hub` in which to save it. */
export async function findRepositoryId(paths: ProjectPaths, env: Env): Promise<string | undefined> {
  const head = await readHistoryHead(paths.root);
  const saved = SAVED_IDS.read(paths, env);
  if (saved?.head === head) return saved.id;
  const id = await readRepositoryId(paths.root);
  await SAVED_IDS.write(paths, env, { head, id });
  return id;
}
