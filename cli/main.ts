#!/usr/bin/env node
/** The entry point of `ctx`. Keep this file small, because Node.js compiles it on every start. See ADR-5. */

import { HubError } from '../core/base/errors';
import type { Program } from '../core/base/program-io';
import { requireUsableNode } from '../core/machine/files/node-features';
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

function main(argv: readonly string[]): void {
  // This comes first, because an old Node.js can't even parse the other bundles.
  try {
    requireUsableNode();
  } catch (error) {
    if (!(error instanceof HubError)) throw error;
    process.stderr.write(`${error.message}\n`);
    process.exitCode = error.codeInfo.exit;
    return;
  }

  // Scripts often ask for the version, so it is printed before anything else is loaded.
  if (argv.length === 1 && (argv[0] === '--version' || argv[0] === '-V')) process.stdout.write(`${CTX_VERSION}\n`);
  else void start(argv).then((exitCode) => (process.exitCode = exitCode));
}

if (require.main === module) main(process.argv.slice(2));
