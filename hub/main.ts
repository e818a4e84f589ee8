/** Every `ctx hub …` command: arguments in, exit code out. This is the entry point of the `hub.js` bundle. */
import type { Command } from 'commander';
import { printError, createProgram } from '../core/command-line/program';
import { createProcessIo } from '../core/machine/terminal/process-io';
import type { ProgramIo } from '../core/base/program-io';
import type { HubCommandContext } from './commands/command-helpers';
import { addBackupCommand } from './commands/backup';
import { addClientCommands } from './commands/client';
import { addHubImportCommand, addRejectedCommand } from './commands/import';
import { addMarkCommands } from './commands/redact-and-hide';
import { addMoveCommand } from './commands/move-to-postgres';
import { addPeerCommands } from './commands/peer';
import { addPeopleCommands } from './commands/people';
import { addRepairCommands } from './commands/repair';
import { addRestoreCommand } from './commands/restore';
import { addStartCommand, addStopCommand } from './commands/start';
import { addHubStatusCommand } from './commands/status';
import { addHubOpenCommand, addTokenCommands } from './commands/token';
import { readFlagFromEnv } from './config/config';

declare const CTX_VERSION: string;

function readEnvironment(command: Command, { env }: ProgramIo): void {
  for (const option of command.options) {
    const name = option.attributeName();
    if (command.getOptionValueSource(name) === 'cli') continue;
    const value = readFlagFromEnv(option, env);
    if (value !== undefined) command.setOptionValueWithSource(name, value, 'env');
  }
}

/** In the order of the help. */
const COMMANDS: readonly ((hub: Command, context: HubCommandContext) => void)[] = [
  addStartCommand,
  addStopCommand,
  addHubStatusCommand,
  addPeopleCommands,
  addHubOpenCommand,
  addClientCommands,
  addTokenCommands,
  addRepairCommands,
  addMarkCommands,
  addBackupCommand,
  addRestoreCommand,
  addMoveCommand,
  addHubImportCommand,
  addPeerCommands,
  addRejectedCommand,
];

function buildProgram(context: HubCommandContext): Command {
  const hub = createProgram(
    'ctx hub',
    'Run and manage a hub: the server through which projects share entries.',
    context.io,
  );
  for (const add of COMMANDS) add(hub, context);
  return hub.hook('preAction', (_, command) => readEnvironment(command, context.io));
}

export async function program(argv: readonly string[], io: ProgramIo = createProcessIo()): Promise<number> {
  const context: HubCommandContext = { io, version: CTX_VERSION, argv, exit: { code: 0 } };
  try {
    await buildProgram(context).parseAsync([...argv], { from: 'user' });
    return context.exit.code;
  } catch (error) {
    return printError(error, io);
  }
}

/** The commands of `ctx hub`, for completion. */
export const commands = (io: ProgramIo): Command =>
  buildProgram({ io, version: CTX_VERSION, argv: [], exit: { code: 0 } });
