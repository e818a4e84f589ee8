/** Tells a Git that can't run from a question that has no answer. Most queries treat both as "no". */

import fs from 'node:fs';
import path from 'node:path';
import type { AskGit } from '../../base/ask-git';
import { onHubError } from '../../base/errors';
import { isDirectory } from '../files/folders';
import { findRepositoryRoot } from './repository';
import { readSnapshot } from './snapshot';

/** @returns why Git can't read the repository that contains `cwd`, or undefined if it can or there is none */
export async function findGitFailure(cwd: string, askGit: AskGit): Promise<string | undefined> {
  const repository = findRepositoryRoot(cwd);
  if (repository === undefined) return undefined;
  // Git doesn't take such a folder for a repository either.
  const dotGitPath = path.join(repository, '.git');
  if (isDirectory(dotGitPath) && !fs.existsSync(path.join(dotGitPath, 'HEAD'))) return undefined;
  return askGit(readSnapshot, cwd).then(
    () => undefined,
    onHubError(({ problem }) => problem),
  );
}
