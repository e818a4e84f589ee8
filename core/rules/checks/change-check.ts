/** The interface for checks that look at which files changed. */

import { pluralize } from '../../base/units';
import type { LineCondition } from './changed-lines';
import type { CheckBase } from './check-base';
import type { CommitAuthor } from './commit-check';

/** A rename is a `delete` and an `add`. */
export interface PathChange {
  readonly path: string;
  readonly type: 'add' | 'edit' | 'delete';
  /** Whether an edit changes only the file's mode. */
  readonly isModeOnly?: boolean;
}

/** For each condition, the files that meet it, each with a line that does. */
export type TriggeringLines = ReadonlyMap<LineCondition, ReadonlyMap<string, string>>;

export interface CheckedChange {
  /** The changed files to report on: those that the rule applies to, and that no `ctx-ignore` excuses. */
  readonly files: readonly PathChange[];
  /** Everything in the change and in its branch, except for changes of mode alone. */
  readonly contentChanges: readonly PathChange[];
  /** The net effect of the branch, including this change. It can excuse a change, but never causes a violation. */
  readonly branch: ReadonlyMap<string, PathChange['type']>;
  readonly triggeringLines?: TriggeringLines | undefined;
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
  /** Whether adding or editing a file meets the check. */
  readonly isRequiredFile?: (path: string) => boolean;
  /** Whether editing a file is always a violation, so that a fix must leave the file alone. */
  readonly forbidsEdits?: boolean;
  /** The conditions for which the check needs `triggeringLines`. No file is read for a check without any. */
  readonly lineConditions?: readonly LineCondition[];
  readonly isExemptAuthor?: ((author: CommitAuthor) => boolean) | undefined;
  readonly findViolations: (change: CheckedChange) => readonly ChangeFinding[];
}

/** Names the files of a finding, which is reported at the first one. */
export const describeChangedFiles = ({ length }: readonly PathChange[]): string =>
  length === 1 ? 'This file' : `This file and ${pluralize(length - 1, 'other')}`;
