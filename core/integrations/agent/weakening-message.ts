/** Builds the part of the stop hook's message that says how an agent's changes weaken the rules. */

import { toSingleLine, wrapInFence } from '../../model/entry/untrusted-text';
import { describeCommit } from '../../rules/checks/commit-check';
import type { CommitViolation, FileViolation } from '../../rules/evaluate-change';
import type { Weakening } from '../../rules/weakening';

interface WeakeningWithViolations extends Weakening {
  readonly hiddenViolations: readonly FileViolation[];
  readonly hiddenCommits: readonly CommitViolation[];
}

export const WEAKENING_OPENING = "Your changes weaken this project's rules. Unless the user asked for that, undo it";
const ADVICE = `${WEAKENING_OPENING} and fix the violations that it hides. Either way, tell the user.`;
const MAX_WEAKENINGS = 5;
const MAX_HIDDEN_VIOLATIONS = 3;
const MAX_LINE_LENGTH = 160;

const describeHiddenViolations = ({ hiddenViolations, hiddenCommits }: WeakeningWithViolations): string[] => [
  ...hiddenViolations.map(({ file, line, message }) => `${file}:${line}: ${message}`),
  ...hiddenCommits.map(({ commit, rule }) => `commit ${describeCommit(commit)}: ${rule.title}`),
];

export function formatWeakeningMessage(weakenings: readonly WeakeningWithViolations[]): string {
  if (weakenings.length === 0) return '';
  const sortedWeakenings = weakenings
    .map((weakening) => ({ ...weakening, descriptions: describeHiddenViolations(weakening) }))
    .sort((a, b) => b.descriptions.length - a.descriptions.length);
  const lines = sortedWeakenings
    .slice(0, MAX_WEAKENINGS)
    .flatMap(({ file, message, descriptions }) => [
      toSingleLine(`${file}: ${message}`, MAX_LINE_LENGTH),
      ...descriptions
        .slice(0, MAX_HIDDEN_VIOLATIONS)
        .map((description) => `  ${toSingleLine(`Hides ${description}`, MAX_LINE_LENGTH)}`),
    ]);
  const isTruncated =
    sortedWeakenings.length > MAX_WEAKENINGS ||
    sortedWeakenings.some(({ descriptions }) => descriptions.length > MAX_HIDDEN_VIOLATIONS);
  return `${ADVICE}\n${wrapInFence(lines.join('\n'))}\n${isTruncated ? 'Run `ctx check` to see the rest.\n' : ''}`;
}
