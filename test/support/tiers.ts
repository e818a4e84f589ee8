/** Asks `.ci/run` what it would run. */

import { execFileSync } from 'node:child_process';

/** Lists the checks and suites by name, and the test files by path. */
export function listCiParts(...options: readonly string[]): ReadonlySet<string> {
  const output = execFileSync(process.execPath, ['scripts/tests/ci.mjs', ...options, '--list'], { encoding: 'utf8' });
  return new Set(output.trimEnd().split('\n'));
}
