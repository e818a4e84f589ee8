/** The interface for checks that look at a commit. */
import type { CheckBase } from './check-base';

export interface CheckedCommit {
  readonly message: string;
}

export interface CommitCheck extends CheckBase {
  readonly subject: 'commit';
  readonly findViolations: (commit: CheckedCommit) => readonly { readonly detail: string }[];
}
