/**
 * Builds the environment for a Git command. Git passes variables to its hooks that are valid only in the folder where
 * the hook starts. Elsewhere, they make Git mistake the current folder for the root, or read another repository.
 */

import fs from 'node:fs';
import path from 'node:path';
import type { Env } from '../files/platform';
import { findGitDir, findRepositoryRoot } from './repository';

/** Variables that tell Git which repository to use, such as `GIT_DIR`. */
const REPOSITORY_VARIABLES =
  /^GIT_(?:DIR|(?:IMPLICIT_)?WORK_TREE|INDEX_FILE|COMMON_DIR|NAMESPACE|PREFIX|SHALLOW_FILE|QUARANTINE_PATH|.*OBJECT_DIRECTOR.*)$/i;
/** Variables that change how Git reads our paths or formats a diff. Some editors set them. */
const FORMAT_VARIABLES = /^GIT_(?:\w+_PATHSPECS|DIFF_OPTS)$/i;

const omitVariables = (env: Env, namePattern: RegExp): Env =>
  Object.fromEntries(Object.entries(env).filter(([name]) => !namePattern.test(name)));

/** Returns an environment in which Git finds the repository from its working directory alone. */
export const omitRepositoryVariables = (env: Env): Env =>
  omitVariables(omitVariables(env, FORMAT_VARIABLES), REPOSITORY_VARIABLES);

/** Returns the index that a hook was given, unless the hook runs for another repository, such as a superproject. */
function findHookIndex(
  repository: string,
  { GIT_INDEX_FILE: indexPath = '', GIT_DIR: gitDir }: Env,
): string | undefined {
  if (indexPath === '') return undefined;
  const file = path.resolve(repository, indexPath);
  try {
    const ownGitDir = fs.realpathSync.native(findGitDir(repository));
    const folder = fs.realpathSync.native(path.dirname(file));
    if (fs.existsSync(path.join(folder, 'HEAD'))) return folder === ownGitDir ? file : undefined;

    // The index is outside any Git directory, so only `GIT_DIR` can tell which repository it belongs to.
    if (gitDir === undefined) return file;
    const hookGitDir = fs.realpathSync.native(path.resolve(repository, gitDir));
    return hookGitDir === ownGitDir ? file : undefined;
  } catch {
    // A path that doesn't exist here was relative to another repository.
    return undefined;
  }
}

/**
 * Returns the environment for running Git on the repository that contains `cwd`. Keeps a hook's index, because
 * `git commit -a` and `git commit <path>` stage their changes in a temporary one.
 */
export function buildGitEnvironment(cwd: string, env: Env = process.env): Env {
  const repository = findRepositoryRoot(cwd);
  // Without a `.git`, the variables are the only way to find the repository.
  if (repository === undefined) return omitVariables(env, FORMAT_VARIABLES);
  return { ...omitRepositoryVariables(env), GIT_INDEX_FILE: findHookIndex(repository, env) };
}
