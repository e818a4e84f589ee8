/** Builds the message that sends an agent back to fix its rule violations. */

import { utf8Length } from '../../model/entry/entry';
import { toSingleLine, wrapInFence } from '../../model/entry/untrusted-text';
import { describeCommit } from '../../rules/checks/commit-check';
import type { CommitViolation, FileViolation } from '../../rules/evaluate-change';
import { BINARY_OPENING, IGNORE_OPENING } from './notice-message';
import { REMINDER_OPENING } from './reminder-message';
import { WEAKENING_OPENING } from './weakening-message';

type Violation = FileViolation | CommitViolation;

const MESSAGE_OPENING = "Your changes break this project's rules.";
const FIX_ADVICE = [
  'Fix these violations, then finish. If one is a false match or the user asked for it, leave it and tell the user.',
  "Don't edit or turn off a rule, or add a ctx-ignore comment, unless the user agrees.",
].join(' ');
const COMMIT_ADVICE = "The listed commits aren't pushed, so you can reword them.";
/** Agents move longer hook output to a file. */
const MAX_LIST_BYTES = 6_000;
const MAX_VIOLATIONS_PER_RULE = 10;
const MAX_REASON_LENGTH = 300;
const MAX_EXCERPT_LENGTH = 120;

function formatViolation(violation: Violation): string {
  // A check that has a message doesn't quote its pattern, so only the message says what is required.
  const { message } = violation.check;
  const prefix = message === undefined ? '' : `${toSingleLine(message, MAX_REASON_LENGTH)}: `;
  if ('commit' in violation)
    return `  commit ${describeCommit(violation.commit)}: ${prefix}${toSingleLine(violation.detail, MAX_REASON_LENGTH)}`;

  const { file, line, column, detail, lineText, followingLines = [] } = violation;
  const path = toSingleLine(file, 200);
  if (detail !== undefined) return `  ${path}: ${prefix}${toSingleLine(detail, MAX_REASON_LENGTH)}`;

  const excerptStart = lineText.length > MAX_EXCERPT_LENGTH ? Math.max(0, column - MAX_EXCERPT_LENGTH / 3) : 0;
  const excerpt = lineText.slice(excerptStart, excerptStart + 2 * MAX_EXCERPT_LENGTH).toWellFormed();
  return `  ${path}:${line}: ${prefix}${toSingleLine([excerpt, ...followingLines].join(' '), MAX_EXCERPT_LENGTH)}`;
}

/** Lists violations by rule, errors first. */
export function formatStopMessage(violations: readonly Violation[]): string {
  const groups = [...Map.groupBy(violations, ({ rule }) => rule)].sort(
    ([a], [b]) => Number(b.severity === 'error') - Number(a.severity === 'error'),
  );

  const sections: string[] = [];
  let listedCount = 0;
  for (const [{ id, severity, title, body, file }, ruleViolations] of groups) {
    const shownViolations = ruleViolations.slice(0, MAX_VIOLATIONS_PER_RULE);
    const lines = [`${id} (${severity}, in ${toSingleLine(file, 200)}): ${toSingleLine(title, MAX_REASON_LENGTH)}`];
    if (body !== '') lines.push(toSingleLine(body, MAX_REASON_LENGTH));
    lines.push(...shownViolations.map(formatViolation));

    const section = lines.join('\n');
    if (sections.length > 0 && utf8Length([...sections, section].join('\n\n')) > MAX_LIST_BYTES) break;
    sections.push(section);
    listedCount += shownViolations.length;
  }

  const moreHint =
    listedCount === violations.length ? '' : `Run \`ctx check\` to see ${violations.length - listedCount} more.\n`;
  const advice = violations.some((violation) => 'commit' in violation) ? `${FIX_ADVICE} ${COMMIT_ADVICE}` : FIX_ADVICE;
  return `${MESSAGE_OPENING} ${advice}\n${wrapInFence(sections.join('\n\n'))}\n${moreHint}`;
}

/** Whether a prompt contains a message from ctx's own stop hook. */
export const isStopMessage = (prompt: string): boolean =>
  [`${MESSAGE_OPENING} Fix these violations`, WEAKENING_OPENING, IGNORE_OPENING, BINARY_OPENING, REMINDER_OPENING].some(
    (opening) => prompt.includes(opening),
  );
