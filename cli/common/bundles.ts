/** Loads the other bundles on demand, from the directory of the current bundle. */

import path from 'node:path';
import type { Command } from 'commander';
import type { ProgramIo } from '../../core/base/program-io';

function loadBundle(name: 'hub' | 'language-server' | 'mcp'): unknown {
  // oxlint-disable-next-line typescript/no-require-imports
  return require(path.join(__dirname, `${name}.js`));
}

/** Loads the bundle that implements `ctx hub`. */
export const loadHubBundle = () =>
  loadBundle('hub') as {
    readonly program: (argv: readonly string[], io?: ProgramIo) => Promise<number>;
    readonly commands: (io: ProgramIo) => Command;
  };

/**
 * Runs the language server on standard input and output. The process exits when the editor disconnects or requests a
 * shutdown.
 */
export function runLanguageServer(): Promise<never> {
  loadBundle('language-server');
  return new Promise(() => undefined);
}

/** Runs the MCP server on standard input and output. The process exits when the agent disconnects. */
export function runMcpServer(io?: ProgramIo, project?: string): Promise<never> {
  (loadBundle('mcp') as { readonly serve: (io?: ProgramIo, project?: string) => void }).serve(io, project);
  return new Promise(() => undefined);
}
