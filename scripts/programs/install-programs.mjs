// Installs one group of the programs that tests need. The test runners start this script in the background, so that
// downloads overlap with other work. Tests that lack a program are reported as not run.

import os from 'node:os';
import { isStrict } from '../prepare.mjs';
import { installMissing, TEST_PROGRAMS } from './debian.mjs';
import { canIsolate, installAgentPrograms } from './real-agents.mjs';
import { CURRENT_VERSION, ensureChrome, ensureServer, serverObstacle } from './vscode-server.mjs';

const GROUPS = {
  debian() {
    const problem = installMissing(TEST_PROGRAMS);
    if (problem !== undefined) throw new Error(problem);
    ensureChrome();
  },
  vscode: () => serverObstacle() === undefined && ensureServer(CURRENT_VERSION),
  agents: () => canIsolate() && installAgentPrograms(),
};

try {
  // Tests that are already running have deadlines, and unpacking doesn't.
  os.setPriority(Math.max(os.getPriority(), 5));
  await GROUPS[process.argv[2]]();
} catch (error) {
  console.log(`skipped: ${error.message}`);
  process.exitCode = isStrict ? 1 : 0;
}
