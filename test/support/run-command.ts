/**
 * Runs commands of the built `ctx` as test steps. To save startup time, a command runs inside the test process when
 * possible, with the same bundle, arguments and output. `test/integration/cli/command-line/json-output.test.ts` runs the commands
 * in real processes.
 */

import { createRequire } from 'node:module';
import type { Program } from '../../core/base/program-io';
import { ctx, CTX, IN_EDITOR, type Finished, type RunOptions } from './processes';

/**
 * Environment variables that affect the whole process. A command that changes one of them must run in a separate
 * process.
 */
const OF_THE_PROCESS = ['NODE_OPTIONS', 'PATH', 'TZ'] as const;
/** Commands that keep running until they are stopped. */
const LASTING: ReadonlySet<string | undefined> = new Set(['start', 'listen', 'mcp', 'lsp', 'open']);

export async function runCommand(args: readonly string[], options: Omit<RunOptions, 'wrap'>): Promise<Finished> {
  const { cwd, env = process.env, stdin = '', program = CTX } = options;
  const isSame = OF_THE_PROCESS.every((name) => env[name] === process.env[name]);
  if (args.slice(0, 2).some((word) => LASTING.has(word)) || !isSame || IN_EDITOR) return ctx(args, options);
  const { run } = createRequire(program)(program) as { run: Program };
  let stdout = '';
  let stderr = '';
  // Save the umask, because commands that write private files change it for the whole process.
  const mask = process.umask(0o022);
  try {
    const code = await run(args, {
      stdout: (text) => {
        stdout += text;
      },
      stderr: (text) => {
        stderr += text;
      },
      readStdin: () => Promise.resolve(stdin),
      env,
      cwd,
      stdinIsTty: false,
      stdoutIsTty: false,
      stderrIsTty: false,
      signal: new AbortController().signal,
    });
    return { code, signal: null, stdout, stderr };
  } finally {
    process.umask(mask);
  }
}
