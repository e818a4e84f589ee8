/** The daily commands of a connection without the word `connection`: `ctx status`, `ctx publish --changed`, … */
import type { Command } from 'commander';

const SHORT = new Map([
  ['status', 'show what has changed since it was shared, and what waits'],
  ['publish', 'share what waits or has changed'],
  ['sync', 'receive new entries and send yours, once'],
  ['listen', 'receive new entries as they come'],
  ['register', 'connect this project to a hub'],
]);

/** The words after `ctx connection` for which `name` is short. */
export const expandAlias = (name: string): readonly string[] | undefined =>
  SHORT.has(name) ? [name, ...(name === 'status' ? ['--brief'] : [])] : undefined;

/** Only for the list of commands in --help. */
export function addAliasHelp(program: Command): void {
  for (const [name, description] of SHORT) program.command(name).description(description);
}
