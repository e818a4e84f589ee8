/**
 * Dispatches the command line and maps errors to exit codes. For fast startup, only the requested command's modules are
 * initialized.
 */

import type { Command } from 'commander';
import type { ProgramIo } from '../core/base/program-io';
import { type CommandGroups, printError, createProgram, groupCommands } from '../core/machine/command-line/program';
import { warnIfHomeIsRelative } from '../core/machine/files/home-warning';
import { createProcessIo } from '../core/machine/terminal/process-io';
import type { CommandContext } from './commands/common/command-context';
import { SUMMARIES } from './commands/common/summaries';
import { loadHubBundle } from './common/bundles';
import { withGitMemory } from './common/git-memory';
import { HELP_TOPICS } from './help-topics';

declare const CTX_VERSION: string;

const EVERYDAY_COMMANDS: CommandGroups = { 'Everyday commands': Object.keys(SUMMARIES) };

/** The other commands in `ctx --help`. Unlisted commands are either aliases or servers that other programs start. */
const OTHER_COMMANDS: CommandGroups = {
  'Set up': ['join', 'import', 'agent', 'ci', 'completion', 'doctor', 'uninstall'],
  Entries: ['list', 'history', 'task', 'flag', 'retract', 'delete', 'withdraw'],
  Hub: ['projects', 'sync', 'open', 'connection', 'hub'],
};

const FOOTER = `
Examples:
  $ ctx init --share
  $ ctx add decision "Use Stripe" -m "Cheapest for EU cards" --share
  $ ctx feed
  $ ctx reply 12 --agree
  $ ctx search time zones

Command help: ctx <command> --help
Help topics:  ctx help ${[...HELP_TOPICS.keys()].join(' | ')}`;

const TYPE_COMMANDS = ['decision', 'learning', 'convention', 'task'];

interface CommandModule {
  readonly addTo: (program: Command, context: CommandContext) => void;
}

/** Each module, with the top-level commands that need it. */
const MODULES: readonly (readonly [words: readonly string[], load: () => Promise<CommandModule>])[] = [
  [['init'], () => import('./commands/setup/init')],
  [['add', ...TYPE_COMMANDS], () => import('./commands/add/add')],
  [['add'], () => import('./commands/rules/add-rule-command')],
  [['edit'], () => import('./commands/changes/edit')],
  [['withdraw'], () => import('./commands/changes/withdraw')],
  [['accept'], () => import('./commands/changes/accept')],
  [['delete'], () => import('./commands/changes/delete')],
  [['import'], () => import('./commands/add/import')],
  [['list', 'show', ...TYPE_COMMANDS], () => import('./commands/reading/list-and-show')],
  [['history'], () => import('./commands/reading/history')],
  [['feed'], () => import('./commands/feed/feed')],
  [['search'], () => import('./commands/reading/search')],
  [['why'], () => import('./commands/reading/why')],
  [['task'], () => import('./commands/changes/task-state')],
  [['reply'], () => import('./commands/feed/reply')],
  [['retract', 'flag'], () => import('./commands/changes/flag-and-retract')],
  [['review', 'retire'], async () => ({ addTo: (await import('./commands/changes/review')).addReviewCommand })],
  [['rules'], () => import('./commands/rules/rules-command')],
  [['check'], () => import('./commands/rules/check-command')],
  [['ci'], () => import('./commands/ci/ci-command')],
  [['open'], () => import('./commands/reading/open')],
  [['agent'], () => import('./commands/agents/agent')],
  [['join'], () => import('./commands/setup/join')],
  [['connection', 'share', 'publish', 'sync', 'listen', 'register'], () => import('./commands/connection/program')],
  [['status'], async () => ({ addTo: (await import('./commands/connection/status')).addStatusCommand })],
  [['projects'], () => import('./commands/reading/projects')],
  [['uninstall'], () => import('./commands/setup/uninstall')],
  [['doctor'], () => import('./doctor/doctor')],
  [['mcp', 'lsp'], () => import('./commands/agents/mcp-and-lsp')],
  // Completion needs every command. An empty word list here causes all modules to be loaded.
  [[], () => import('./completion')],
];

async function addCommands(program: Command, commandName: string, context: CommandContext): Promise<void> {
  const neededModules = MODULES.filter(([commandNames]) => commandNames.includes(commandName));
  for (const [, load] of neededModules.length === 0 ? MODULES : neededModules) (await load()).addTo(program, context);
  // A placeholder for the command list. The hub bundle implements this command.
  program.command('hub').description('Run and manage a hub');
}

async function buildProgram(args: readonly string[], context: CommandContext): Promise<Command> {
  const [commandName = ''] = args;
  // Commander would also find `-V` among a command's arguments, at the start of a text such as "-Very good".
  const hasCommand = commandName !== '' && !commandName.startsWith('-');
  const program = createProgram(
    'ctx',
    'Share decisions and lessons across your projects and AI agents',
    context.io,
    args,
  ).version(CTX_VERSION, hasCommand ? '--version' : '-V, --version', 'Show the version');
  if (args.every((argument) => argument === '--help' || argument === '-h')) {
    for (const [name, summary] of Object.entries(SUMMARIES)) program.command(name).description(summary);
  } else {
    await addCommands(program, commandName, context);
  }
  groupCommands(program, EVERYDAY_COMMANDS, OTHER_COMMANDS);
  return program.addHelpText('after', FOOTER);
}

/** These commands remember Git's answers in all of their forms. Others may call `withGitMemory` themselves. */
const QUICK_COMMANDS = ['init', 'list', 'show', 'history', 'feed', 'search', 'why', 'projects', 'sync'];

export async function run(argv: readonly string[], io: ProgramIo = createProcessIo()): Promise<number> {
  const topic = argv[0] === 'help' ? HELP_TOPICS.get(argv[1] ?? '') : undefined;
  if (topic !== undefined) {
    io.stdout(topic);
    return 0;
  }

  const args = argv[0] === 'help' ? [...argv.slice(1), '--help'] : [...argv];
  const [commandName = '', ...commandArgs] = args;
  const commandIo = QUICK_COMMANDS.includes(commandName) ? withGitMemory(io) : io;
  const context: CommandContext = { io: commandIo, version: CTX_VERSION, exit: { code: 0 }, run };

  try {
    if (commandName === 'hub') return await loadHubBundle().program(commandArgs, io);
    // The hub and the MCP server have their own entry points, which print this warning.
    if (commandName !== 'mcp') warnIfHomeIsRelative(io);
    if (commandName === 'merge-file')
      return (await import('./commands/setup/git-merge-driver')).runMergeDriver(commandArgs, io);
    if (['status', 'sync', 'doctor'].includes(commandName))
      (await import('../core/client/project/merge-driver-setup')).repairMergeDriver(io.cwd);
    await (await buildProgram(args, context)).parseAsync(args, { from: 'user' });
    return context.exit.code;
  } catch (error) {
    return printError(error, io, args);
  }
}
