/** Detects changes to a repository's branches, stashes and history, without reading the history. */

import path from 'node:path';
import type { AskGit } from '../../base/ask-git';
import { getFileStamp } from '../files/file-watch';
import { sha256Hex } from '../files/sha256';
import { findGitCommonDir, findGitDir, findRepositoryRoot } from './repository';
import { findSnapshot } from './snapshot';

/** Returns a value that changes after a commit, checkout, fetch or stash, and when a branch is deleted. */
export async function readRefsStamp(cwd: string, askGit: AskGit): Promise<string> {
  const repository = findRepositoryRoot(cwd);
  const refs = repository && (await findSnapshot(cwd, askGit))?.refsHash;
  if (repository === undefined || refs === undefined) return '';
  // Dropping an older stash and deepening a shallow clone change no ref.
  const files = ['logs/refs/stash', 'reftable/tables.list', 'shallow'].map((name) =>
    path.join(findGitCommonDir(repository), name),
  );
  return sha256Hex([refs, ...files.map(getFileStamp)].join('\n'));
}

/** Lists files of which one usually changes along with the result of {@link readRefsStamp}, for a file watcher. */
export function listRefFiles(cwd: string): string[] {
  const repository = findRepositoryRoot(cwd);
  if (repository === undefined) return [];
  try {
    const gitDir = findGitDir(repository);
    const commonDir = findGitCommonDir(repository);
    return [
      // With reftable, this is the only one that changes.
      ...[...new Set([gitDir, commonDir])].map((dir) => path.join(dir, 'reftable/tables.list')),
      ...['HEAD', 'logs/HEAD', 'FETCH_HEAD'].map((name) => path.join(gitDir, name)),
      ...['config', 'packed-refs', 'refs/heads', 'refs/remotes/origin', 'refs/remotes/upstream', 'refs/stash'].map(
        (name) => path.join(commonDir, name),
      ),
    ];
  } catch {
    return []; // The link to the Git directory is unreadable.
  }
}
