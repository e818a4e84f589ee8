/**
 * Output helpers for commands. Data goes to standard output, and everything else to standard error. Untrusted text
 * passes through {@link sanitizeLine} or {@link sanitizeBlock}, so that an entry can't control the terminal.
 */
import { escapeLine, escapeInvisible } from '../../core/entry/untrusted-text';
import type { ProgramIo } from '../../core/base/program-io';
import { findSecret } from '../../core/protocol/secret-scanner';

export {
  addCommand,
  collectValues,
  printResult,
  formatJsonOutput,
  type JsonFlag,
} from '../../core/command-line/program';
export { pluralize } from '../../core/base/units';

/** Escapes untrusted text, such as an entry or file name, for display on one line. */
export const sanitizeLine = escapeLine;

/** Escapes untrusted text, preserving newlines and tabs. */
export const sanitizeBlock = escapeInvisible;

/** Formats removed and added lines like a patch. Everything between the first and last change counts as changed. */
export function formatLineDiff(oldText: string, newText: string): string {
  const [oldLines, newLines] = [oldText.split(/(?<=\n)/), newText.split(/(?<=\n)/)];
  const isSameLine = (a: string | undefined, b: string | undefined): boolean => a !== undefined && a === b;
  while (isSameLine(oldLines[0], newLines[0])) [oldLines, newLines].forEach((lines) => lines.shift());
  while (isSameLine(oldLines.at(-1), newLines.at(-1))) [oldLines, newLines].forEach((lines) => lines.pop());
  const formatLines = (prefix: string, lines: readonly string[]): string[] =>
    lines.filter((line) => line !== '').map((line) => `  ${prefix} ${sanitizeBlock(line.replace(/\r?\n$/, ''))}\n`);
  return [...formatLines('-', oldLines), ...formatLines('+', newLines)].join('');
}

export const createNoticePrinter =
  ({ stderr }: Pick<ProgramIo, 'stderr'>) =>
  (message: string): void =>
    stderr(`ctx: warning: ${sanitizeLine(message)}\n`);

/**
 * Sanitizes the title of a new entry. A title that contains a secret is hidden, because terminals and CI servers store
 * command output.
 */
export function sanitizeTitle(title: string): string {
  return findSecret(title) === undefined ? sanitizeLine(title) : '(a title that contains a secret)';
}
