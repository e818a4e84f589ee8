/** Tells a file that is missing from one that a sparse checkout leaves out. */

import fs from 'node:fs';
import path from 'node:path';
import { HubError } from '../../base/errors';
import { shellQuote } from '../../base/shell-quote';
import { toRelativePath } from '../files/relative-path';
import { findGitDir, findRepositoryRoot } from './repository';
import { readGit, splitNul } from './stream';

/** Lists the files that match the pathspecs, and that Git tracks but hasn't checked out. */
export async function listOmittedFiles(repository: string, pathspecs: readonly string[]): Promise<string[]> {
  if (!fs.existsSync(path.join(findGitDir(repository), 'info/sparse-checkout'))) return [];

  // With `-t`, Git puts `S` before each file that the checkout skips.
  return splitNul(await readGit(repository, ['ls-files', '-t', '-z', '--', ...pathspecs]))
    .filter((record) => record.startsWith('S '))
    .map((record) => record.slice('S '.length))
    .filter((file) => !fs.existsSync(path.join(repository, file)));
}

/** @param consequence completes the sentence that names the file */
export function createSparseError(omittedFile: string, consequence: string): HubError {
  const included = omittedFile.includes('/') ? path.posix.dirname(omittedFile) : `/${omittedFile}`;
  return new HubError('config', `This sparse checkout leaves out ${omittedFile}, so ${consequence}.`, {
    advice: `Run "git sparse-checkout add ${shellQuote(included)}" in the repository's root.`,
  });
}

/**
 * Call this before creating a file: if Git tracks it, the new file would replace it in the next commit.
 * @param location the absolute path of a file or folder
 * @throws HubError `config` if a sparse checkout leaves out any file there
 */
export async function requireCheckedOut(location: string): Promise<void> {
  const repository = findRepositoryRoot(location);
  if (repository === undefined) return;
  const [omittedFile] = await listOmittedFiles(repository, [`:(literal)${toRelativePath(repository, location)}`]);
  if (omittedFile !== undefined) throw createSparseError(omittedFile, "ctx can't write there safely");
}
