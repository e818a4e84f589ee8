/** Runs the built `ctx` on a pseudo-terminal, using script(1) from util-linux. */

import { spawnSync } from 'node:child_process';
import { CACHED_CODE, CTX, run, type Finished, type RunOptions, type Running } from './processes';

/** Whether script(1) is installed and working. Without script(1), terminal tests are skipped with a message. */
export const hasTerminal = spawnSync('script', ['-qec', 'true', '/dev/null']).status === 0;

const quoted = (word: string): string => `'${word.replaceAll("'", `'\\''`)}'`;

export interface OnTerminal extends Running {
  /** Simulates typing: `\r` is the Enter key, and `\u0003` is Ctrl-C. */
  readonly type: (text: string) => void;
}

/**
 * Starts `ctx` with a terminal as stdin, stdout and stderr. {@link Running.stdout} contains the terminal output, with
 * CRLF line endings.
 * @param redirect shell text to append to the command, such as `2>file`
 */
export function startOnTerminal(
  args: readonly string[],
  options: Pick<RunOptions, 'cwd' | 'env'>,
  redirect = '',
): OnTerminal {
  // Use exec to replace the shell. Otherwise, dash would handle Ctrl-C itself and hide the command's exit status.
  const command = `exec ${[process.execPath, CTX, ...args].map(quoted).join(' ')} ${redirect}`;
  const env = { ...CACHED_CODE, ...(options.env ?? process.env), SHELL: '/bin/sh' };
  const running = run(['script', '-qec', command, '/dev/null'], { ...options, env });
  return { ...running, type: (text) => void running.process.stdin?.write(text) };
}

/** Runs `ctx` on a terminal and waits for it to exit. */
export function onTerminal(
  args: readonly string[],
  options: Pick<RunOptions, 'cwd' | 'env'>,
  redirect = '',
): Promise<Finished> {
  return startOnTerminal(args, options, redirect).finished;
}
