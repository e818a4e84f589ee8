/** The options of `ctx agent`. Agents wait for its hooks, so only the wanted part is loaded. */
import { Option, type Command } from 'commander';
import { HubError } from '../../core/base/errors';
import { AGENT_NAMES, type AgentName, CLIENT_NAMES } from '../agent-setup/agent-configs';
import type { HookFormat, HookOptions } from './agent-hook';
import type { PacketOptions } from './agent-packet';
import type { SetupOptions } from './agent-setup';
import { addCommand } from '../common/output';
import type { CommandContext } from './command-context';

const HOOK_FORMATS: readonly HookFormat[] = ['claude', 'copilot', 'cursor', 'antigravity', 'cline', 'text'];

type AgentOptions = PacketOptions & SetupOptions & HookOptions & { readonly print?: AgentName };

/** Options that print something to read. */
const ANSWERS = ['for', 'diff', 'hook', 'includeHub'];

const HELP = `
This project's entries come first, then those of other projects (--include-hub), each in a fence below its origin. Projects take
turns, the newest entries first. With --for or --diff, the most helpful entries come first: up to 5 shared entries in full, and the
titles of 40 more. The output never exceeds the budget; a token counts as 4 bytes of UTF-8.

Examples:
  $ ctx agent --include-hub --budget 4000
  $ ctx agent --for "add a date column to the orders table" --budget 4000
  $ ctx agent --diff origin/main
  $ ctx agent --install --dry-run      show what would change
  $ ctx agent --install
  $ ctx agent --uninstall              restore the files
  $ ctx agent --print kiro             what to write by hand for another agent`;

async function run(options: AgentOptions, context: CommandContext): Promise<void> {
  if (options.install === true || options.uninstall === true)
    return (await import('./agent-setup')).runAgentSetup(options, context);
  if (options.print !== undefined) {
    (await import('./agent-setup')).printAgentConfig(options.print, context);
    return;
  }
  if (options.client !== undefined || options.dryRun === true)
    throw new HubError('usage', '--client and --dry-run go with --install or --uninstall.');
  if (options.hook === true) return (await import('./agent-hook')).runHook(options, context.io);
  if (options.format !== undefined || options.prompt === true)
    throw new HubError('usage', '--format and --prompt go with --hook.');
  return (await import('./agent-packet')).printAgentPacket(options, context);
}

export function addTo(program: Command, context: CommandContext): void {
  const option = (flags: string, what: string, conflicts: readonly string[] = []): Option =>
    new Option(flags, what).conflicts([...conflicts]);
  addCommand(program, 'agent', 'print what an AI agent should know about this project, as Markdown', HELP)
    .option('--include-hub', 'include entries of other projects, fenced as data')
    .option('--for <task>', 'print entries that help with this task, in your own words')
    .addOption(
      option('--diff [ref]', 'print entries that help with the changes since a commit or branch (default: HEAD)', [
        'for',
      ]),
    )
    .option('--budget <tokens>', 'print at most this many tokens', '8000')
    .option('--json', 'print one line of JSON')
    .addOption(
      option('--install', 'set up the AI agents found here to search shared entries', ['uninstall', ...ANSWERS]),
    )
    .addOption(option('--uninstall', 'undo --install', ANSWERS))
    .addOption(option('--client <names...>', 'only these agents, found or not').choices(CLIENT_NAMES))
    .option('--dry-run', 'with --install or --uninstall: only show what would change')
    .addOption(
      option('--print <agent>', 'print what to write where for this agent, found or not', [
        ...['install', 'uninstall', 'client', 'dryRun', 'json'],
        ...ANSWERS,
      ]).choices(AGENT_NAMES),
    )
    .option('--hook', 'for agents that start a session: print what is new and when to search')
    .option('--prompt', 'with --hook: name entries that clearly fit what the user asks for')
    .addOption(option('--format <agent>', 'with --hook: the form of the answer').choices(HOOK_FORMATS))
    .action((options: AgentOptions) => run(options, context));
}
