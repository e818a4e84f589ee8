/** The interface for checks that look at which files changed. */
import type { CheckBase } from './check-base';

/** A rename is a `delete` and an `add`. */
export interface PathChange {
  readonly path: string;
  readonly type: 'add' | 'edit' | 'delete';
}

export interface CheckedChange {
  /** The changed files that the rule applies to. */
  readonly files: readonly PathChange[];
  /** Everything that the branch changes, in any path. It can excuse a change, but never causes a violation. */
  readonly branch: readonly PathChange[];
}

export interface ChangeCheck extends CheckBase {
  readonly subject: 'change';
  readonly findViolations: (change: CheckedChange) => readonly { readonly file: string; readonly detail: string }[];
}
