/** The interface for checks that look at a commit. */
import type { CheckBase } from './check-base';

/** Identifies the commits in which ctx's CI job updates followed rules. */
export const UPDATE_AUTHOR = { name: 'ctx', email: 'ctx@noreply.invalid' };

export interface CheckedCommit {
  /** The whole message, with normalized line endings and without the final one. */
  readonly message: string;
  readonly authorName: string;
  readonly authorEmail: string;
  readonly isMerge: boolean;
}

export interface CommitCheck extends CheckBase {
  readonly subject: 'commit';
  /** Whether only a person may meet the check, as with a sign-off. Agents aren't asked to. */
  readonly needsPerson?: boolean;
  readonly findViolations: (commit: CheckedCommit) => readonly { readonly detail: string }[];
}
