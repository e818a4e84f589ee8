/** Makes untrusted lines safe to print in a terminal or a CI log. */

import type { ProgramIo } from '../../../core/base/program-io';
import { defuseLogCommands } from '../../common/log-commands';
import { sanitizeLine } from '../../common/output';

export const toSafeLines = (lines: readonly string[]): string =>
  lines.map((line) => `${defuseLogCommands(sanitizeLine(line))}\n`).join('');

export function printWarnings(io: ProgramIo, messages: readonly string[]): void {
  if (messages.length > 0) io.stderr(toSafeLines(messages.map((message) => `ctx: warning: ${message}`)));
}
