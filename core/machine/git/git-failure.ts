/** Tells a Git that can't run from a question that has no answer. Most queries treat both as "no". */

import fs from 'node:fs';
import path from 'node:path';
import { onHubError } from '../../base/errors';
import { toSingleLine } from '../../model/entry/untrusted-text';
import { isDirectory } from '../files/folders';
import { hasGitSucceeded } from './process';
import { runGit } from './query';
import { findRepositoryRoot } from './repository';

const MAX_REASON_LENGTH = 200;

async function tryRepository(cwd: string): Promise<string | undefined> {
  const result = await runGit(cwd, ['rev-parse', '--git-dir']);
  if (result === undefined) return "Git wasn't found";
  if (hasGitSucceeded(result)) return undefined;
  const [firstLine = ''] = result.stderr.trim().split('\n');
  return `Git can't run here (${toSingleLine(firstLine || result.description, MAX_REASON_LENGTH)})`;
}

/** @returns why Git can't read the repository that contains `cwd`, or undefined if it can or there is none */
export async function findGitFailure(cwd: string): Promise<string | undefined> {
  const repository = findRepositoryRoot(cwd);
  if (repository === undefined) return undefined;
  // Git doesn't take such a folder for a repository either.
  const dotGitPath = path.join(repository, '.git');
  if (isDirectory(dotGitPath) && !fs.existsSync(path.join(dotGitPath, 'HEAD'))) return undefined;
  return tryRepository(cwd).catch(onHubError(({ problem }) => `Git can't run here (${problem})`));
}
