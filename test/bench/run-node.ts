/** Runs a Node script to completion, as a user would. */

import { spawn } from 'node:child_process';
import type { Sample } from './rounds';

export interface RunIn {
  readonly cwd: string;
  readonly env: NodeJS.ProcessEnv;
}

/**
 * Runs Node with the given arguments.
 * @throws Error containing stderr if the exit code is nonzero
 */
export function runNode(args: readonly string[], { cwd, env }: RunIn): Promise<void> {
  return new Promise((resolve, reject) => {
    const child = spawn(process.execPath, args, { cwd, env, stdio: ['ignore', 'ignore', 'pipe'] });
    let complaint = '';
    child.stderr.setEncoding('utf8').on('data', (text: string) => (complaint += text));
    child.once('error', reject);
    child.once('close', (code) => {
      if (code === 0) resolve();
      else reject(new Error(`${args.join(' ')} exited with ${String(code)}: ${complaint}`));
    });
  });
}

/** Runs the script repeatedly until the time slice ends. */
export async function repeat(sliceMs: number, run: () => Promise<void>): Promise<Sample> {
  const began = performance.now();
  let count = 0;
  do {
    await run();
    count += 1;
  } while (performance.now() - began < sliceMs);
  return { count, seconds: (performance.now() - began) / 1000 };
}
