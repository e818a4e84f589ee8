/** Reads commits with their authors, messages and files. */

import { normalizeNewlines } from '../../base/decode';
import type { BranchCommit } from '../../rules/evaluate-change';
import { PLAIN_LOG, queryGit } from './query';
import { readGit, splitNul, tryGit } from './stream';

export interface LoggedCommit extends BranchCommit {
  readonly parents: readonly string[];
  /** In seconds since the epoch. Amending or rebasing a commit keeps this time. */
  readonly authorTimeSeconds: number;
}

/** The commit's ID, its parents, the author's time, name and email address, and the message. */
const LOG_FIELDS = ['%H', '%P', '%at', '%an', '%ae', '%B'];

/**
 * Reads commits with their files, oldest first.
 * @param revisions arguments for `git log`
 */
export async function readCommitLog(repository: string, revisions: readonly string[]): Promise<LoggedCommit[]> {
  const formatOptions = [
    '-z',
    `--format=%x00${LOG_FIELDS.join('%x00')}`,
    '--encoding=UTF-8',
    '--reverse',
    '--topo-order',
  ];
  const fileOptions = ['--name-only', '--no-renames', '--root'];
  const fields = splitNul(
    await readGit(repository, [...PLAIN_LOG, ...formatOptions, ...fileOptions, ...revisions, '--']),
  );

  const commits: LoggedCommit[] = [];
  // Each record is an empty field, the fields of the format, and the files.
  for (let start = 1; start < fields.length;) {
    const nextRecordStart = fields.indexOf('', start + LOG_FIELDS.length);
    const end = nextRecordStart === -1 ? fields.length : nextRecordStart;

    const [id = '', parentIds = '', authorTimeText, authorName = '', authorEmail = '', body = '', ...paths] =
      fields.slice(start, end);
    const parents = parentIds === '' ? [] : parentIds.split(' ');
    commits.push({
      id,
      parents,
      isMerge: parents.length > 1,
      authorTimeSeconds: Number(authorTimeText),
      authorName,
      authorEmail,
      message: normalizeNewlines(body).trimEnd(),
      // Git prints a line feed between the message and the first file.
      files: paths.map((file, index) => (index === 0 ? file.replace(/^\n/, '') : file)),
    });

    start = end + 1;
  }
  return commits;
}

/** Reads only the given commits. A merge lists the files that it brings in. */
export const readListedCommits = (repository: string, ids: readonly string[]): Promise<LoggedCommit[]> =>
  readCommitLog(repository, ['--first-parent', '-m', '--no-walk', ...ids]);

/** Reads the latest commits up to `tip` that deleted files, with only those files. */
export const readDeletingCommits = (repository: string, tip: string, maxCount: number): Promise<LoggedCommit[]> =>
  readCommitLog(repository, ['--first-parent', '-m', '--diff-filter=D', `--max-count=${maxCount}`, tip]);

/**
 * Returns the messages of the commits that HEAD has and `ref` lacks, except for merges.
 * @throws HubError `config`
 */
export const readCommitMessages = (cwd: string, ref: string): Promise<string> =>
  queryGit(cwd, ['log', '--no-merges', '--format=%B', `${ref}..HEAD`, '--']);

/** Lists the files that differ between a commit and its parent, or none if Git fails. */
export async function listCommitFiles(
  repository: string,
  commit: string,
  parent: string | undefined,
): Promise<string[]> {
  const commits = parent === undefined ? [commit] : [parent, commit];
  const args = ['diff-tree', '-r', '-z', '--root', '--name-only', '--no-commit-id', ...commits];
  return splitNul((await tryGit(repository, args)) ?? '');
}
