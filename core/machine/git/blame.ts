/** Finds the commits that last changed a file's lines. */

import path from 'node:path';
import { onHubError } from '../../base/errors';
import { isShallowClone } from './process';
import { buildNoProgramArgs, queryGit } from './query';

export interface CommittedLine {
  readonly text: string;
  /** When the line was last changed, in epoch milliseconds. For an uncommitted line, this is the current time. */
  readonly timeMs: number;
}

/**
 * Returns a file's lines, each with the time of its last change.
 * @throws HubError `config`
 */
export async function readCommittedLines(file: string): Promise<readonly CommittedLine[]> {
  // `--porcelain` describes each commit only once. With `--line-porcelain`, a long file takes seconds.
  const blame = await queryGit(path.dirname(file), ['blame', '--porcelain', '--', path.basename(file)]);

  // Each line's text is indented by a tab. Above it are its commit's ID and, the first time, that commit's details.
  const timesByCommit = new Map<string, number>();
  const lines: CommittedLine[] = [];
  let commit = '';
  for (const row of blame.split(/\r?\n/)) {
    const [key = '', value] = row.split(' ', 2);
    if (row.startsWith('\t')) lines.push({ text: row.slice(1), timeMs: timesByCommit.get(commit) ?? 0 });
    else if (key === 'committer-time') timesByCommit.set(commit, Number(value) * 1_000);
    else if (/^[\da-f]{40,}$/.test(key)) commit = key;
  }
  return lines;
}

export interface LineOrigin {
  readonly commit: string;
  /** Whether it is the first commit of a shallow clone, which seems to add everything. */
  readonly isCutOff: boolean;
}

/**
 * Finds the commit that wrote a line.
 * @returns undefined if the line isn't committed, or if `git blame` fails
 */
export async function findLineOrigin(root: string, file: string, line: number): Promise<LineOrigin | undefined> {
  const git = (args: readonly string[]): Promise<string> => queryGit(root, args).catch(onHubError(() => ''));
  // `-C` follows an entry that has moved to a file of its own.
  const options = ['--porcelain', '--no-textconv', '--ignore-revs-file=', '-w', '-C', `-L${line},${line}`];
  const blame = await git([...(await buildNoProgramArgs(root)), 'blame', ...options, '--', file]);

  // The ID of an uncommitted line is all zeros.
  const [commit] = /^(?!0+ )[\da-f]{40,}/.exec(blame) ?? [];
  if (commit === undefined) return undefined;
  return { commit, isCutOff: blame.includes('\nboundary\n') && (await isShallowClone(git)) };
}
