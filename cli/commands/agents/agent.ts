/**
 * Defines `ctx agent` and its subcommands. Each implementation is loaded on demand, because agents have to wait while a
 * hook runs.
 */

import { Argument, Option, type Command } from 'commander';
import { HubError } from '../../../core/base/errors';
import { AGENT_NAMES, type AgentName, AGENTS, CLIENT_NAMES } from '../../../core/client/agent-files/agent-configs';
import { getHookKind, HOOK_FORMATS, type HookOptions } from '../../agent-hooks/hook-options';
import { addCommand } from '../../common/output';
import type { CommandContext } from '../common/command-context';
import type { PacketOptions } from './agent-packet';
import type { SetupOptions } from './agent-setup';

type AgentOptions = PacketOptions & SetupOptions & HookOptions & { readonly print?: AgentName };

/** The options for printing context. They can't be combined with the setup options. */
const OUTPUT_OPTIONS = ['for', 'diff', 'hook', 'includeHub'];

const HELP = `
Without a subcommand, prints this project's entries as Markdown. --include-hub
adds entries from other projects, newest first and alternating between projects.
Each shared entry appears in a code block labeled with its project.

With --for or --diff, the most relevant entries come first: up to 5 shared
entries in full, then the titles of 40 more. The output never exceeds the
budget. Every 4 bytes of UTF-8 count as one token.

Examples:
  $ ctx agent install
  $ ctx agent --include-hub --budget 4000
  $ ctx agent --for "add a date column to the orders table"
  $ ctx agent --diff origin/main`;

const INSTALL_HELP = `
Detects your AI agents and configures them to search shared entries.

Examples:
  $ ctx agent install --dry-run
  $ ctx agent install
  $ ctx agent install claude cursor`;

const UNINSTALL_HELP = '\nExample:\n  $ ctx agent uninstall';
const CONFIG_HELP = '\nExample:\n  $ ctx agent config kiro';

function assertSupportedAgents(names: readonly string[], supportedNames: readonly string[]): void {
  const unknownName = names.find((name) => !supportedNames.includes(name));
  if (unknownName !== undefined)
    throw new HubError(
      'usage',
      `"${unknownName}" is not a supported agent. Allowed choices are ${supportedNames.join(', ')}.`,
    );
}

/** Also accepts an agent's title, such as "Claude Code" or claude-code. */
function toAgentName(text: string): AgentName {
  const toLetters = (name: string): string => name.toLowerCase().replaceAll(/[^a-z]/g, '');
  const agentName = CLIENT_NAMES.find((name) => [name, AGENTS[name].title].map(toLetters).includes(toLetters(text)));
  // An unknown name is rejected together with those from --client.
  return agentName ?? (text as AgentName);
}

async function runAgent(options: AgentOptions, context: CommandContext): Promise<void> {
  assertSupportedAgents(options.client ?? [], CLIENT_NAMES);
  if (options.install === true || options.uninstall === true)
    return (await import('./agent-setup')).runAgentSetup(options, context);
  if (options.print !== undefined) {
    assertSupportedAgents([options.print], AGENT_NAMES);
    (await import('./agent-setup')).printAgentConfig(options.print, context);
    return;
  }
  if (options.client !== undefined || options.dryRun === true)
    throw new HubError('usage', '--client and --dry-run require the install or uninstall subcommand.');
  if (options.hook === true) return (await import('../../agent-hooks/run-hook')).runHook(options, context.io);
  if (options.format !== undefined || getHookKind(options) !== 'session')
    throw new HubError('usage', '--format, --prompt, --subagent and --stop require --hook.');
  return (await import('./agent-packet')).printAgentPacket(options, context);
}

/**
 * Returns the options for a subcommand, and rejects any that the subcommand doesn't support. This check is needed
 * because Commander accepts the parent's options anywhere on the command line.
 */
function getSubcommandOptions(agentCommand: Command, subcommand: Command): AgentOptions {
  const unsupportedOption = agentCommand.options.find(
    (option) =>
      agentCommand.getOptionValueSource(option.attributeName()) === 'cli' &&
      !subcommand.options.some(({ long }) => long === option.long),
  );
  if (unsupportedOption !== undefined) subcommand.error(`error: unknown option '${unsupportedOption.long}'`);
  return agentCommand.opts<AgentOptions>();
}

export function addTo(program: Command, context: CommandContext): void {
  const agentCommand = addCommand(program, 'agent', 'Set up AI agents and print context for them', HELP)
    .option('--include-hub', 'Include entries from other projects')
    .option('--for <task>', 'Print entries relevant to this task')
    .addOption(
      new Option(
        '--diff [ref]',
        'Print entries relevant to the changes since a commit or branch (default: HEAD)',
      ).conflicts('for'),
    )
    .option('--budget <tokens>', 'Maximum number of tokens to print', '8000')
    .option('--json', 'Print the result as JSON')
    .option('--hook', "Run as an agent's session hook: print new entries and explain when to search")
    .option('--prompt', "With --hook, list entries that closely match the user's prompt")
    .addOption(new Option('--subagent', 'With --hook, explain to a subagent when to search').conflicts('prompt'))
    .addOption(
      new Option('--stop', 'With --hook, send new rule violations back to the agent').conflicts(['prompt', 'subagent']),
    )
    .addOption(new Option('--format <agent>', 'With --hook, the output format').choices(HOOK_FORMATS))
    .action((options: AgentOptions) => runAgent(options, context));

  // These options were the original form of the subcommands, and they still work.
  for (const option of [
    new Option('--install').conflicts(['uninstall', ...OUTPUT_OPTIONS]),
    new Option('--uninstall').conflicts(OUTPUT_OPTIONS),
    new Option('--client <names...>'),
    new Option('--dry-run'),
    new Option('--print <agent>').conflicts(['install', 'uninstall', 'client', 'dryRun', 'json', ...OUTPUT_OPTIONS]),
  ])
    agentCommand.addOption(option.hideHelp());

  for (const [name, description, help] of [
    ['install', 'Connect your AI agents to ctx', INSTALL_HELP],
    ['uninstall', "Remove ctx from your agents' configuration", UNINSTALL_HELP],
  ] as const) {
    const command = addCommand(agentCommand, name, description, help)
      .argument('[agent...]', `Limit the command to these agents, detected or not: ${CLIENT_NAMES.join(', ')}`)
      .option('--client <names...>', 'The same as naming the agents')
      .option('--dry-run', 'Only show what would change')
      .option('--json', 'Print the result as JSON');
    command.action((agentNames: readonly string[]) => {
      const options = getSubcommandOptions(agentCommand, command);
      const client = [...new Set([...(options.client ?? []), ...agentNames.map(toAgentName)])];
      return runAgent({ ...options, ...(client.length === 0 ? {} : { client }), [name]: true }, context);
    });
  }
  const configCommand = addCommand(
    agentCommand,
    'config',
    "Print an agent's configuration for manual setup",
    CONFIG_HELP,
  );
  configCommand
    .addArgument(new Argument('<agent>', 'The agent to configure').choices(AGENT_NAMES))
    .action((agentName: AgentName) =>
      runAgent({ ...getSubcommandOptions(agentCommand, configCommand), print: agentName }, context),
    );
}
