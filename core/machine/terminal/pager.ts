/** Shows text that doesn't fit the terminal in the user's pager, as Git does. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import type { ProgramIo } from '../../base/program-io';
import { findCommand, isWindows, omitRunAsNode } from '../files/platform';

/** The shell's exit codes for a command that it can't run. */
const NOT_RUN_CODES: readonly unknown[] = isWindows ? [1, 9009] : [126, 127];

const ignore = (): void => undefined;

/** Returns the pager's command, or undefined if the text should be printed directly. */
function findPager({ env, stdinIsTty, stdoutIsTty, stdoutRows = 0 }: ProgramIo, lineCount: number): string | undefined {
  const rows = Number(env['LINES']) || stdoutRows;
  // The prompt takes a row too. A terminal without a size or a keyboard belongs to a program, which can't quit a pager.
  if (!stdinIsTty || !stdoutIsTty || env['TERM'] === 'dumb' || rows <= 0 || lineCount < rows) return undefined;
  const command = (env['CTX_PAGER'] ?? env['PAGER'] ?? (findCommand('less', env) === undefined ? '' : 'less')).trim();
  // As in Git, an empty setting or `cat` turns the pager off.
  return command === '' || command === 'cat' ? undefined : command;
}

export async function printPaged(text: string, io: ProgramIo): Promise<void> {
  const command = findPager(io, text.split('\n').length - 1);
  if (command === undefined) {
    io.stdout(text);
    return;
  }

  // `less` needs -R to show colors, and `lv` needs -c. The last variable keeps cmd.exe from running a `less.bat` in the
  // repository instead of the real pager.
  const env = {
    LV: '-c',
    ...omitRunAsNode(io.env),
    LESS: `${io.env['LESS'] ?? '-FX'} -R`,
    NoDefaultCurrentDirectoryInExePath: '1',
  };
  const pager = spawn(command, { env, cwd: io.cwd, shell: true, stdio: ['pipe', 'inherit', 'inherit'] });
  // The user may quit before the pager has read everything.
  pager.stdin.on('error', ignore).end(text);

  // Ctrl-C is meant for the pager. If ctx exited, the shell and the pager would both read the keyboard.
  process.on('SIGINT', ignore);
  const hasRun = await once(pager, 'exit').then(
    ([code]) => !NOT_RUN_CODES.includes(code),
    () => false,
  );
  process.off('SIGINT', ignore);
  if (hasRun) return;

  io.stderr(`ctx: warning: the pager (${command}) could not be started. Check CTX_PAGER and PAGER.\n`);
  io.stdout(text);
}
