/** Loads the other bundles from the folder of this one, only for the commands that need them. */
import path from 'node:path';
import type { Command } from 'commander';
import type { ProgramIo } from '../../core/base/program-io';

function load(name: 'hub' | 'language-server' | 'mcp'): unknown {
  // eslint-disable-next-line @typescript-eslint/no-require-imports
  return require(path.join(__dirname, `${name}.js`));
}

/** Runs all `ctx hub …` commands, and names them for completion. */
export const loadHubBundle = () =>
  load('hub') as {
    readonly program: (argv: readonly string[], io?: ProgramIo) => Promise<number>;
    readonly commands: (io: ProgramIo) => Command;
  };

/** Runs the language server on the standard streams. The process ends when the editor ends or asks for it. */
export function runLanguageServer(): Promise<never> {
  load('language-server');
  return new Promise(() => undefined);
}

/** Runs the MCP server on this process's standard streams. It ends the process when the agent ends. */
export function runMcpServer(io?: ProgramIo, project?: string): Promise<never> {
  (load('mcp') as { readonly serve: (io?: ProgramIo, project?: string) => void }).serve(io, project);
  return new Promise(() => undefined);
}
