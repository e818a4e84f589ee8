/** Finds and runs the programs that scripts/programs/real-forge.mjs installs. */

import path from 'node:path';
import { CACHED_CODE, type Finished, run } from '../support/processes';

const FOLDER = process.env['CTX_FORGE_PROGRAMS'] ?? '';

export const hasForgePrograms = FOLDER !== '';
/** The end of a suite's title, which explains why the suite is skipped. */
export const FORGE_HINT = hasForgePrograms
  ? ''
  : ' (run "node scripts/programs/real-forge.mjs" on Linux, with micromamba, curl and jq)';
export const CONDA_BIN = path.join(FOLDER, 'conda/bin');
export const GITLAB_CI_LOCAL = path.join(FOLDER, 'node_modules/gitlab-ci-local/dist/index.js');

/** Returns an environment with none of this machine's settings, proxies or credentials. */
export const createCleanEnv = (home: string): Record<string, string> => ({
  CTX_CODE_CACHE: CACHED_CODE['CTX_CODE_CACHE'] ?? '',
  PATH: `${path.dirname(process.execPath)}:/usr/local/bin:/usr/bin:/bin`,
  HOME: home,
  NO_COLOR: '1',
  GIT_CONFIG_NOSYSTEM: '1',
  GIT_TERMINAL_PROMPT: '0',
});

/** Runs a program without input. Doesn't block, because the test's CI runner must keep working meanwhile. */
export function runProgram(command: readonly string[], options: Parameters<typeof run>[1]): Promise<Finished> {
  const running = run(command, options);
  running.process.stdin?.end();
  return running.finished;
}
