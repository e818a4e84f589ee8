/**
 * Output helpers for commands. Data goes to standard output, and everything else to standard error. Untrusted text
 * passes through {@link sanitizeLine} or {@link sanitizeBlock}, so that an entry can't control the terminal.
 */

import type { ProgramIo } from '../../core/base/program-io';
import { escapeLine, escapeInvisible } from '../../core/model/entry/untrusted-text';
import { hideSecretTitle } from '../../core/model/protocol/secret-scanner';

export {
  addCommand,
  collectValues,
  printResult,
  formatJsonOutput,
  type JsonFlag,
} from '../../core/machine/command-line/program';
export { pluralize } from '../../core/base/units';

/** Escapes untrusted text, such as an entry or file name, for display on one line. */
export const sanitizeLine = escapeLine;

/** Escapes untrusted text, preserving newlines and tabs. */
export const sanitizeBlock = escapeInvisible;

export const createNoticePrinter =
  ({ stderr }: Pick<ProgramIo, 'stderr'>) =>
  (message: string): void =>
    stderr(`ctx: warning: ${sanitizeLine(message)}\n`);

/** Sanitizes a title for a message, and hides one that contains a secret. */
export const sanitizeTitle = (title: string): string => sanitizeLine(hideSecretTitle(title));

/** Formats one `name: value` line for each defined field. */
export function formatFieldLines(fields: Readonly<Record<string, string | undefined>>): string {
  const lines = Object.entries(fields).map(
    ([name, value]) => value && `${`${name}:`.padEnd(10)}${sanitizeLine(value)}\n`,
  );
  return lines.join('');
}
