#!/usr/bin/env node
/** The entry point of `ctx`. Keep this file small, because Node.js compiles it on every start. See ADR-5. */

import type { Program } from '../core/base/program-io';
import { loadCommands } from './code-cache';
import { loadHubBundle, runMcpServer } from './common/bundles';
import type * as Commands from './run';

declare const CTX_VERSION: string;

const loadCommandModule = (argv?: readonly string[]) => loadCommands(argv) as typeof Commands;

let commandModule: typeof Commands | undefined;
/** Runs a command in the current process, for tests that import this file. */
export const run: Program = (argv, io) => {
  commandModule ??= loadCommandModule();
  return commandModule.run(argv, io);
};

/** Starts a command. The hub and the MCP server are long-running, so they skip the main bundle to save memory. */
function start(argv: readonly string[]): Promise<number> {
  if (argv[0] === 'hub') return loadHubBundle().program(argv.slice(1));
  if (argv.join(' ') === 'mcp' && !process.stdin.isTTY) return runMcpServer();
  return loadCommandModule(argv).run(argv);
}

if (require.main === module) {
  const argv = process.argv.slice(2);
  // Scripts often ask for the version, so it is printed before anything else is loaded.
  if (argv.length === 1 && (argv[0] === '--version' || argv[0] === '-V')) process.stdout.write(`${CTX_VERSION}\n`);
  else void start(argv).then((exitCode) => (process.exitCode = exitCode));
}
