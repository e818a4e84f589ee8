/**
 * Builds the parts of the stop hook's message about changes that escape the checks: an added `ctx-ignore`, or a file
 * that looks binary. The stop hook runs when an agent is about to finish.
 */

import { toSingleLine, wrapInFence } from '../../model/entry/untrusted-text';
import { describeCommit } from '../../rules/checks/commit-check';
import type { BranchCommit } from '../../rules/evaluate-change';
import type { RuleProblem } from '../../rules/formats/model';

/** A `ctx-ignore` in a file or in a commit message. */
export type AddedIgnore = { readonly reference: string; readonly reason: string } & (
  | { readonly file: string; readonly line: number }
  | { readonly commit: BranchCommit }
);

export const IGNORE_OPENING =
  "Your changes add exceptions to this project's rules. Unless the user agreed, remove them";
export const BINARY_OPENING = "This project's rules cover these files, but they look binary. Save them as text";
const MAX_ITEMS = 5;
const MAX_LINE_LENGTH = 200;

function formatList(advice: string, items: readonly string[]): string {
  if (items.length === 0) return '';
  const lines = items.slice(0, MAX_ITEMS).map((item) => toSingleLine(item, MAX_LINE_LENGTH));
  const moreHint = items.length > MAX_ITEMS ? `Run \`ctx check\` to see ${items.length - MAX_ITEMS} more.\n` : '';
  return `${advice}\n${wrapInFence(lines.join('\n'))}\n${moreHint}`;
}

export const formatIgnoreMessage = (ignores: readonly AddedIgnore[]): string =>
  formatList(
    `${IGNORE_OPENING} and fix the violations. Either way, tell the user.`,
    ignores.map((ignore) => {
      const location = 'commit' in ignore ? `commit ${describeCommit(ignore.commit)}` : `${ignore.file}:${ignore.line}`;
      return `${location}: Ignores ${ignore.reference}: ${ignore.reason}`;
    }),
  );

export const formatBinaryMessage = (files: readonly RuleProblem[]): string =>
  formatList(
    `${BINARY_OPENING}, or tell the user that they weren't checked.`,
    files.map(({ file }) => file),
  );
