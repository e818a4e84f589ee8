/** Detects `.context` files that Git ignores. Nobody else would ever get the entries and rules in them. */

import path from 'node:path';
import { toRelativePath } from '../../machine/files/relative-path';
import { findRepositoryRoot } from '../../machine/git/repository';
import { listIgnoreMatches } from '../../machine/git/working-files';
import { escapeLine } from '../../model/entry/untrusted-text';
import { type ProjectPaths } from './project-directory';

export interface IgnoredFiles {
  readonly problem: string;
  readonly advice: string;
}

/**
 * Describes the first of the files that Git ignores and doesn't track.
 * @param files absolute, or relative to the project's root. They don't have to exist.
 */
export async function findIgnoredFiles(
  paths: ProjectPaths,
  files: readonly string[],
): Promise<IgnoredFiles | undefined> {
  const repository = findRepositoryRoot(paths.root);
  if (repository === undefined || files.length === 0) return undefined;

  const relativePaths = files.map((file) => toRelativePath(paths.root, path.resolve(paths.root, file)));
  const rootPathspec = repository === paths.root ? undefined : `../${path.basename(paths.root)}`;
  const names = rootPathspec === undefined ? relativePaths : [rootPathspec, ...relativePaths];
  const [firstMatch, ...otherMatches] = await listIgnoreMatches(paths.root, names);
  // If the whole project is ignored, it isn't part of that repository, as when the home folder is a repository.
  if (firstMatch === undefined || firstMatch.file === rootPathspec) return undefined;

  const { ignoreFile, line, pattern, file } = firstMatch;
  const [subject, pronoun] =
    otherMatches.length === 0 ? [file, 'it'] : [`${file} and ${otherMatches.length} more`, 'they'];
  return {
    problem: escapeLine(`Git ignores ${subject}, so ${pronoun} won't be committed`),
    advice: escapeLine(`Remove or narrow the pattern "${pattern}" in ${ignoreFile}:${line}.`),
  };
}
