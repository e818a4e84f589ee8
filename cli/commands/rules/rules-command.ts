/** The `ctx rules` command group. Each action loads its code on demand, so that help and completion stay fast. */

import { type Command, Option } from 'commander';
import { HubError } from '../../../core/base/errors';
import { addCommand, type JsonFlag } from '../../common/output';
import type { CommandContext } from '../common/command-context';
import { SUMMARIES } from '../common/summaries';
import type { AdoptionOptions } from './adoption';
import { addFollowCommands } from './follow-commands';

interface RulesOptions extends JsonFlag {
  readonly draft?: boolean;
  readonly try?: boolean;
  readonly changed?: boolean;
  readonly base?: string;
  readonly commits?: number;
}

const HELP = `
Without a path, lists all rules. With paths, prints the full text of the rules
that apply to them. A path doesn't need to exist yet. You can also pass a
rule's name.

Rules are Markdown files in .context/rules/, and in the folders listed in
.context/rules.yml. Use "ctx add rule" to write one, and "ctx check" to find
violations. To turn the guidelines in AGENTS.md into rules, tell your AI agent
to run "ctx rules --draft".

Examples:
  $ ctx rules
  $ ctx rules db/0008_refunds.sql
  $ ctx rules --try no-console
  $ ctx rules --changed --base origin/main
  $ ctx rules follow platform`;

const MODES = ['draft', 'try', 'changed'] as const;

const createModeOption = (name: (typeof MODES)[number], description: string): Option =>
  new Option(`--${name}`, description).conflicts(MODES.filter((otherMode) => otherMode !== name));

const MAX_TRIED_COMMITS = 10_000;

function parseCommitCount(text: string): number {
  const count = Number(text.replaceAll(/[,_]/g, ''));
  if (Number.isInteger(count) && count >= 1 && count <= MAX_TRIED_COMMITS) return count;
  throw new HubError('usage', `--commits needs a whole number from 1 to ${MAX_TRIED_COMMITS}.`);
}

async function runRules(args: readonly string[], options: RulesOptions, context: CommandContext): Promise<void> {
  if (options.base !== undefined && options.changed !== true) throw new HubError('usage', '--base needs --changed.');
  if (options.commits !== undefined && options.try !== true) throw new HubError('usage', '--commits needs --try.');
  if (options.draft === true && args.length > 0) throw new HubError('usage', '--draft takes no paths.');
  if (options.draft === true) return (await import('./draft')).printDraftProcedure(options, context.io);
  if (options.try === true) return (await import('./try')).tryProjectRules(args, options, context);
  if (options.changed === true) return (await import('./checklist')).printChecklist(args, options, context);
  const paths = (await import('./guessed-verb')).dropGuessedVerb(args, context.io);
  return (await import('./list-rules')).listRules(paths, options, context);
}

/**
 * Rejects options such as `--try` in front of a subcommand. The subcommand would ignore them, and write files although
 * the user only wanted to look.
 */
function rejectModeOptions(rulesCommand: Command, subcommand: Command): void {
  const option = [...MODES, 'base', 'commits'].find((name) => rulesCommand.getOptionValue(name) !== undefined);
  if (option !== undefined)
    throw new HubError('usage', `--${option} doesn't work with "ctx rules ${subcommand.name()}".`);
}

const ADOPTION_HELP = `
Without an argument, summarizes every source. With a source, lists its rules and
its followers. With a rule, shows its state in each project: current, behind,
off with the reason, or not following.

The report covers the projects on the hub that you can read. A follower of a Git
repository is shown as pinned, because the hub can't tell whether it is behind.

Examples:
  $ ctx rules adoption
  $ ctx rules adoption platform
  $ ctx rules adoption platform/timestamptz
  $ ctx rules adoption --project shop`;

function addAdoptionCommand(rulesCommand: Command, context: CommandContext): void {
  addCommand(rulesCommand, 'adoption', 'Show which projects follow which rules', ADOPTION_HELP)
    .argument('[source-or-rule]', 'A source, a rule name, or <source>/<rule>')
    .option('--project <name>', 'Show the state of each rule in this project')
    .option('--json', 'Print the result as JSON')
    .action(async (target: string | undefined, _options: unknown, command: Command) => {
      await (await import('./adoption')).showAdoption(target, command.optsWithGlobals<AdoptionOptions>(), context);
    });
}

export function addTo(program: Command, context: CommandContext): void {
  const rulesCommand = addCommand(program, 'rules', SUMMARIES.rules, HELP)
    .argument('[path...]', 'Show the rules for these files or folders')
    .option('--json', 'Print the result as JSON')
    .addOption(createModeOption('draft', 'Print the steps with which an AI agent turns your guidelines into rules'))
    .addOption(createModeOption('try', "Try the named rules, or all, on today's code and recent commits"))
    .option('--commits <count>', 'With --try, how many commits to try. Defaults to 100', parseCommitCount)
    .addOption(createModeOption('changed', 'List the rules without a check that apply to the changed files'))
    .option('--base <ref>', 'With --changed, include everything since your branch left this one')
    .hook('preSubcommand', rejectModeOptions)
    .action((args: string[], options: RulesOptions) => runRules(args, options, context));
  addFollowCommands(rulesCommand, context);
  addAdoptionCommand(rulesCommand, context);
}
