/** Detects `.context` files that Git ignores. Nobody else would ever get the entries and rules in them. */

import path from 'node:path';
import type { AskGit } from '../../base/ask-git';
import { toRelativePath } from '../../machine/files/relative-path';
import { askAfresh } from '../../machine/git/answers';
import { findRepositoryRoot } from '../../machine/git/repository';
import { type IgnoreMatch, listIgnoreMatches } from '../../machine/git/working-files';
import { escapeLine } from '../../model/entry/untrusted-text';
import { CONTEXT_DIR, type ProjectPaths } from './project-directory';

export interface IgnoredFiles {
  readonly problem: string;
  readonly advice: string;
}

/** Stands for all entry files, whether or not the project has it. */
const TYPICAL_FILE = `${CONTEXT_DIR}/DECISIONS.md`;

const toProjectPaths = ({ root }: ProjectPaths, files: readonly string[]): string[] =>
  files.map((file) => toRelativePath(root, path.resolve(root, file)));

/** Returns a name for the project's own folder, unless that is the repository's root. */
const nameProjectFolder = ({ root }: ProjectPaths): string | undefined =>
  findRepositoryRoot(root) === root ? undefined : `../${path.basename(root)}`;

/** Both functions below ask this same question, so that writing a file and sharing it start Git once for it. */
async function listMatches(paths: ProjectPaths, files: readonly string[], askGit: AskGit): Promise<IgnoreMatch[]> {
  if (findRepositoryRoot(paths.root) === undefined) return [];
  const names = new Set([nameProjectFolder(paths), ...files, TYPICAL_FILE].filter((name) => name !== undefined));
  return askGit(listIgnoreMatches, paths.root, [...names]);
}

/**
 * Whether Git ignores the project's entries as a whole.
 * @param files those that the command works on
 */
export async function areEntriesIgnored(
  paths: ProjectPaths,
  files: readonly string[],
  askGit: AskGit,
): Promise<boolean> {
  const matches = await listMatches(paths, toProjectPaths(paths, files), askGit);
  return matches.some(({ file }) => file === TYPICAL_FILE);
}

/**
 * Describes the first of the files that Git ignores and doesn't track.
 * @param files absolute, or relative to the project's root. They don't have to exist.
 */
export async function findIgnoredFiles(
  paths: ProjectPaths,
  files: readonly string[],
  askGit: AskGit = askAfresh,
): Promise<IgnoredFiles | undefined> {
  if (files.length === 0) return undefined;
  const relativePaths = new Set(toProjectPaths(paths, files));
  const matches = await listMatches(paths, [...relativePaths], askGit);
  // If the whole project is ignored, it isn't part of that repository, as when the home folder is a repository.
  const projectFolder = nameProjectFolder(paths);
  if (matches.some(({ file }) => file === projectFolder)) return undefined;
  const [firstMatch, ...otherMatches] = matches.filter(({ file }) => relativePaths.has(file));
  if (firstMatch === undefined) return undefined;

  const { ignoreFile, line, pattern, file } = firstMatch;
  const [subject, pronoun] =
    otherMatches.length === 0 ? [file, 'it'] : [`${file} and ${otherMatches.length} more`, 'they'];
  return {
    problem: escapeLine(`Git ignores ${subject}, so ${pronoun} won't be committed`),
    advice: escapeLine(`Remove or narrow the pattern "${pattern}" in ${ignoreFile}:${line}.`),
  };
}
