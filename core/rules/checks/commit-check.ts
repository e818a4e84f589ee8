/** The interface for checks that look at a commit. */

import { toSingleLine } from '../../model/entry/untrusted-text';
import type { CheckBase } from './check-base';

/** Identifies the commits in which ctx's CI job updates followed rules. */
export const UPDATE_AUTHOR = { name: 'ctx', email: 'ctx@noreply.invalid' };

export interface CommitAuthor {
  readonly authorName: string;
  readonly authorEmail: string;
}

export interface CheckedCommit extends CommitAuthor {
  /** The whole message, with normalized line endings and without the final one. */
  readonly message: string;
  readonly isMerge: boolean;
}

export interface CommitCheck extends CheckBase {
  readonly subject: 'commit';
  /** Whether only a person may meet the check, as with a sign-off. Agents aren't asked to. */
  readonly needsPerson?: boolean;
  readonly findViolations: (commit: CheckedCommit) => readonly { readonly detail: string }[];
}

const SHORT_ID_LENGTH = 7;
const MAX_SUBJECT_LENGTH = 60;

export const getCommitSubject = ({ message }: CheckedCommit): string => message.split('\n', 1).join('');

/** Names a commit as `git log --oneline` does. */
export const describeCommit = (commit: CheckedCommit & { readonly id: string }): string =>
  `${commit.id.slice(0, SHORT_ID_LENGTH)} ${toSingleLine(getCommitSubject(commit), MAX_SUBJECT_LENGTH)}`;

export const describeAuthor = ({ authorName, authorEmail }: CommitAuthor): string => `${authorName} <${authorEmail}>`;
