/** The interface for checks that look at which files changed. */
import type { CheckBase } from './check-base';

/** A rename is a `delete` and an `add`. */
export interface PathChange {
  readonly path: string;
  readonly type: 'add' | 'edit' | 'delete';
  /** Whether an edit changes only the file's mode. */
  readonly isModeOnly?: boolean;
}

export interface CheckedChange {
  /** The changed files to report on: those that the rule applies to, and that no `ctx-ignore` excuses. */
  readonly files: readonly PathChange[];
  /** Everything in the change and in its branch, except for changes of mode alone. */
  readonly contentChanges: readonly PathChange[];
  /** The net effect of the branch, including this change. It can excuse a change, but never causes a violation. */
  readonly branch: ReadonlyMap<string, PathChange['type']>;
}

interface ChangeFinding {
  /** The changes that cause the violation. It is reported at the first one. */
  readonly changes: readonly [PathChange, ...PathChange[]];
  readonly detail: string;
}

export interface ChangeCheck extends CheckBase {
  readonly subject: 'change';
  /** Whether a later commit can meet the check, so that unfinished work gets only a notice. */
  readonly canBeMetLater?: boolean;
  readonly findViolations: (change: CheckedChange) => readonly ChangeFinding[];
}
