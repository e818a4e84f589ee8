/**
 * The output of every command: data on standard output, everything else on standard error, and JSON in one format.
 * Untrusted text passes through {@link sanitizeLine} or {@link sanitizeBlock}, so that no entry can control a terminal.
 */
import { escapeLine, escapeInvisible } from '../../core/entry/untrusted-text';
import type { ProgramIo } from '../../core/base/program-io';
import { findSecret } from '../../core/protocol/secret-scanner';

export { addCommand, printResult, formatJsonOutput, type JsonFlag } from '../../core/command-line/program';
export { pluralize } from '../../core/base/units';

/** Formats untrusted text, such as entries and file names, for one line. */
export const sanitizeLine = escapeLine;

/** The same for several lines. Line feeds and tabs stay. */
export const sanitizeBlock = escapeInvisible;

/** The removed and added lines, in the format of a patch. What is between two changes counts as changed. */
export function formatLineDiff(before: string, after: string): string {
  const [old, now] = [before.split(/(?<=\n)/), after.split(/(?<=\n)/)];
  const same = (a: string | undefined, b: string | undefined): boolean => a !== undefined && a === b;
  while (same(old[0], now[0])) [old, now].forEach((lines) => lines.shift());
  while (same(old.at(-1), now.at(-1))) [old, now].forEach((lines) => lines.pop());
  const marked = (mark: string, lines: readonly string[]): string[] =>
    lines.filter((line) => line !== '').map((line) => `  ${mark} ${sanitizeBlock(line.replace(/\r?\n$/, ''))}\n`);
  return [...marked('-', old), ...marked('+', now)].join('');
}

export const createNoticePrinter =
  ({ stderr }: Pick<ProgramIo, 'stderr'>) =>
  (message: string): void =>
    stderr(`ctx: warning: ${sanitizeLine(message)}\n`);

/** For a title that is being written: terminals and build servers store their output, so it must have no secret. */
export function sanitizeTitle(title: string): string {
  return findSecret(title) === undefined ? sanitizeLine(title) : '(a title that contains a secret)';
}

/** A larger difference between two clocks is reported. */
const SKEW_MS = 5 * 60 * 1000;

export const isClockSkewed = (differenceMs: number): boolean => Math.abs(differenceMs) > SKEW_MS;
