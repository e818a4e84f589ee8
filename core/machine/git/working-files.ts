/** Asks Git about the files of a working tree: which are tracked, ignored or unmerged, and where its own are. */

import path from 'node:path';
import { onHubError } from '../../base/errors';
import { runGit } from './query';
import { readGit, splitNul, tryGit } from './stream';

/** For each path, `git check-ignore --verbose` prints the ignore file, line number, pattern and path. */
const IGNORE_RECORD = /([^\0]*)\0([^\0]*)\0([^\0]*)\0([^\0]*)\0/gy;

export interface IgnoreMatch {
  readonly ignoreFile: string;
  readonly line: string;
  readonly pattern: string;
  readonly file: string;
}

/** Lists the given files that Git ignores and doesn't track, each with the pattern that ignores it. */
export async function listIgnoreMatches(cwd: string, files: readonly string[]): Promise<IgnoreMatch[]> {
  const input = files.map((name) => `${name}\0`).join('');
  // Git exits with an error if no path is ignored, and stops at a path that leads through a link.
  const args = ['check-ignore', '--verbose', '--stdin', '-z'];
  const result = await runGit(cwd, args, { input }).catch(onHubError(() => undefined));
  const output = result?.stdout.toString() ?? '';
  return [...output.matchAll(IGNORE_RECORD)]
    .map(([, ignoreFile = '', line = '', pattern = '', file = '']) => ({ ignoreFile, line, pattern, file }))
    .filter(({ pattern }) => !pattern.startsWith('!'));
}

/** Lists the non-ignored files that match any of the pathspecs, or none if Git fails. */
export async function listPathspecFiles(cwd: string, pathspecs: readonly string[]): Promise<string[]> {
  const args = ['ls-files', '-z', '--cached', '--others', '--exclude-standard', '--', ...pathspecs];
  return splitNul((await tryGit(cwd, args)) ?? '');
}

/** Finds a tracked file in one of the repository's folders, ignoring the case of the folder's name. */
export async function findFirstTrackedFile(repository: string, folder: string): Promise<string | undefined> {
  // The repository may belong to another user, for example in a container.
  const args = ['-c', 'safe.directory=*', 'ls-files', '-z', '--', `:(top,literal,icase)${folder}`];
  const env = { GIT_INDEX_FILE: undefined };
  const [firstFile] = ((await runGit(repository, args, { env }))?.stdout.toString() ?? '').split('\0');
  return firstFile === '' ? undefined : firstFile;
}

/** @throws HubError `config` */
export async function listUnmergedFiles(repository: string): Promise<ReadonlySet<string>> {
  const records = splitNul(await readGit(repository, ['ls-files', '-z', '--unmerged']));
  return new Set(records.map((record) => record.slice(record.indexOf('\t') + 1)));
}

/**
 * Returns the absolute path of a file in the repository's Git folder.
 * @throws HubError `config`
 */
export const resolveGitPath = async (repository: string, name: string): Promise<string> =>
  path.resolve(repository, (await readGit(repository, ['rev-parse', '--git-path', name])).trim());
