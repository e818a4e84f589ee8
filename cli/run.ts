/** The command line: maps arguments to commands, and errors to exit codes. Each command initializes only its own modules. */
import type { Command } from 'commander';
import { printError, createProgram } from '../core/command-line/program';
import { createProcessIo } from '../core/machine/terminal/process-io';
import type { ProgramIo } from '../core/base/program-io';
import type { CommandContext } from './commands/command-context';
import { loadHubBundle } from './common/bundles';
import { addAliasHelp, expandAlias } from './common/command-aliases';

declare const CTX_VERSION: string;

const EXAMPLES = `
Examples:
  $ ctx init
  $ ctx add decision "Store timestamps in UTC" --context "…" --rationale "…" --consequence "…" --share
  $ ctx list decision
  $ ctx connection register hub.example.org --token-file admin.token
  $ ctx connection listen
  $ ctx hub start --daemon
More about a command: ctx <command> --help`;

const NOUNS = ['decision', 'learning', 'convention', 'task'];

interface CommandModule {
  readonly addTo: (program: Command, context: CommandContext) => void;
}

/** The first words after `ctx`, and where their commands are, in the order of --help. */
const MODULES: readonly (readonly [words: readonly string[], load: () => Promise<CommandModule>])[] = [
  [['init'], () => import('./commands/init')],
  [['add', ...NOUNS], () => import('./commands/add')],
  [['import'], () => import('./commands/import')],
  [['list', 'show', ...NOUNS], () => import('./commands/list-and-show')],
  [['search'], () => import('./commands/search')],
  [['task'], () => import('./commands/task-state')],
  [['retract', 'flag'], () => import('./commands/flag-and-retract')],
  [['review'], async () => ({ addTo: (await import('./commands/review')).addReviewCommand })],
  [['open'], () => import('./commands/open')],
  [['agent'], () => import('./commands/agent')],
  [['join'], () => import('./commands/join')],
  [['doctor'], () => import('./doctor/doctor')],
  [['mcp', 'lsp'], () => import('./commands/mcp-and-lsp')],
  // Its script has the commands of all others.
  [[], () => import('./completion')],
];

async function programFor(first: string, context: CommandContext): Promise<Command> {
  const program = createProgram('ctx', 'Share what a project learns with other projects, through a hub.', context.io)
    .version(CTX_VERSION)
    .addHelpText('after', EXAMPLES);
  const wanted = MODULES.filter(([words]) => words.includes(first));
  for (const [, load] of wanted.length === 0 ? MODULES : wanted) (await load()).addTo(program, context);
  // Only for the list of commands in --help. Other programs run these commands.
  addAliasHelp(program);
  program.command('connection').description('connect this project to a hub, share and receive entries');
  program.command('hub').description('run and manage a hub');
  return program;
}

export async function run(argv: readonly string[], io: ProgramIo = createProcessIo()): Promise<number> {
  const words = argv[0] === 'help' ? [...argv.slice(1), '--help'] : [...argv];
  const [first = '', ...rest] = words;
  const context: CommandContext = { io, version: CTX_VERSION, exit: { code: 0 }, run };
  try {
    if (first === 'hub') return await loadHubBundle().program(rest, io);
    if (first === 'merge-file')
      return (await import('../core/client/project/git-merge-driver')).runMergeDriver(rest, io.cwd);
    const short = first === 'connection' ? [] : expandAlias(first);
    if (short === undefined) await (await programFor(first, context)).parseAsync(words, { from: 'user' });
    else {
      const { createConnectionProgram } = await import('./commands/connection/program');
      await createConnectionProgram(context).parseAsync([...short, ...rest], { from: 'user' });
    }
    return context.exit.code;
  } catch (error) {
    return printError(error, io);
  }
}
