/** The entry point of the `hub.js` bundle, which implements every `ctx hub` command. */

import type { Command } from 'commander';
import type { ProgramIo } from '../core/base/program-io';
import { type CommandGroups, printError, createProgram, groupCommands } from '../core/machine/command-line/program';
import { warnIfHomeIsRelative } from '../core/machine/files/home-warning';
import { createProcessIo } from '../core/machine/terminal/process-io';
import { addBackupCommand } from './commands/backup';
import { addChatCommands } from './commands/chat';
import { addClientCommands } from './commands/client';
import type { HubCommandContext } from './commands/command-helpers';
import { addConfirmAccessCommand } from './commands/confirm-access';
import { addHubImportCommand, addRejectedCommand } from './commands/import';
import { addLinkCommands } from './commands/link';
import { addMirrorCommand } from './commands/mirror';
import { addMoveCommand } from './commands/move-to-postgres';
import { addPeerCommands } from './commands/peer';
import { addPeopleCommands } from './commands/people';
import { addMarkCommands } from './commands/redact-and-hide';
import { addRepairCommands } from './commands/repair';
import { addRestoreCommand } from './commands/restore';
import { addSignInCommands } from './commands/sign-in';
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

/** The commands listed in `ctx hub --help`. */
const GROUPS: CommandGroups = {
  Run: ['start', 'stop', 'status', 'mirror', 'chat', 'open'],
  Users: ['invite', 'people', 'role', 'remove', 'client', 'token', 'audit'],
  'Sign-in': ['address', 'link', 'unlink', 'identity'],
  Moderation: ['hide', 'unhide', 'redact'],
  Data: ['backup', 'restore', 'confirm-access', 'verify', 'repair', 'import', 'move'],
  Cluster: ['peer', 'stepdown', 'recover', 'rejected'],
};
const COMMANDS: readonly ((hub: Command, context: HubCommandContext) => void)[] = [
  addStartCommand,
  addStopCommand,
  addHubStatusCommand,
  addMirrorCommand,
  addChatCommands,
  addPeopleCommands,
  addSignInCommands,
  addLinkCommands,
  addHubOpenCommand,
  addClientCommands,
  addTokenCommands,
  addRepairCommands,
  addMarkCommands,
  addBackupCommand,
  addRestoreCommand,
  addConfirmAccessCommand,
  addMoveCommand,
  addHubImportCommand,
  addPeerCommands,
  addRejectedCommand,
];

function buildProgram(context: HubCommandContext): Command {
  const hub = createProgram(
    'ctx hub',
    'Run and manage a hub, the server that stores and delivers shared entries',
    context.io,
    ['hub', ...context.argv],
  );
  for (const addCommand of COMMANDS) addCommand(hub, context);
  groupCommands(hub, GROUPS);
  return hub.hook('preAction', (_, command) => readEnvironment(command, context.io));
}

export async function program(argv: readonly string[], io: ProgramIo = createProcessIo()): Promise<number> {
  const context: HubCommandContext = { io, version: CTX_VERSION, argv, exit: { code: 0 } };
  if (!argv.includes('--daemon-child')) warnIfHomeIsRelative(io);
  try {
    await buildProgram(context).parseAsync([...argv], { from: 'user' });
    return context.exit.code;
  } catch (error) {
    return printError(error, io, ['hub', ...argv]);
  }
}

/** Returns the command tree of `ctx hub`, for shell completion. */
export const commands = (io: ProgramIo): Command =>
  buildProgram({ io, version: CTX_VERSION, argv: [], exit: { code: 0 } });
