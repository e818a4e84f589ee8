/** Declares the commands that follow rule sources and save exceptions. Their implementations load on demand. */

import type { Command } from 'commander';
import { addCommand, collectValues, type JsonFlag } from '../../common/output';
import type { CommandContext } from '../common/command-context';
import type { OffOptions } from './exceptions';
import type { FollowOptions, UpdateOptions } from './follow';

const FOLLOW_HELP = `
The source is a project on your hub, or a Git repository: an https or ssh
address, or a path that contains a slash. Without a source, lists the projects
on the hub that share rules.

Writes .context/rules.yml, .context/followed/<name>.md and the index in
AGENTS.md. Review these files before you commit them, because your agents will
follow these rules. To change a source's options, run this command again.

Examples:
  $ ctx rules follow platform
  $ ctx rules follow https://example.org/standards.git --ref v2
  $ ctx rules follow ../standards --folder .cursor/rules --only sql,docker`;

const UPDATE_HELP = `
Fetches the sources, shows what changed and who changed it, then rewrites the
generated files. If a source can't be read, nothing changes.

Examples:
  $ ctx rules update
  $ ctx rules update platform --check
  $ ctx rules update --offline`;

const OFF_HELP = `
Records an exception in .context/rules.yml. To exempt a single line, add the
comment "ctx-ignore <rule>: <reason>" on that line or the line above.

Examples:
  $ ctx rules off platform/changelog "This service has no customers"
  $ ctx rules off timestamptz "Frozen schema" --path db/legacy/ \\
      --until 2030-03-31`;

/**
 * Adds the subcommands. Each action also reads its parent's options, because `ctx rules` has its own `--json` option
 * and Commander matches that one first.
 */
export function addFollowCommands(rulesCommand: Command, context: CommandContext): void {
  const addSubcommand = (name: string, summary: string, help: string): Command =>
    addCommand(rulesCommand, name, summary, help).option('--json', 'Print the result as JSON');

  addSubcommand('follow', 'Follow rules from a project or Git repository', FOLLOW_HELP)
    .argument('[source]', 'A project name, a Git address or a path')
    .option('--name <name>', "Prefix for the followed rules' IDs. Defaults to the source's name")
    .option('--ref <ref>', 'A branch, tag or commit of the Git repository')
    .option('--folder <path>', 'Follow only the rules in this folder within the source')
    .option('--only <rules>', 'Follow only these comma-separated rules', collectValues)
    .option('--dry-run', "Only try the source's rules on today's code and recent commits")
    .action(async (source: string | undefined, _options: unknown, command: Command) => {
      const { followSource, listOfferedSources } = await import('./follow');
      const options = command.optsWithGlobals<FollowOptions>();
      await (source === undefined ? listOfferedSources(options, context) : followSource(source, options, context));
    });

  addSubcommand('unfollow', 'Stop following a rule source', '\nExample:\n  $ ctx rules unfollow platform')
    .argument('<source>', 'Name of the source, as listed in .context/rules.yml')
    .action(async (source: string, _options: unknown, command: Command) => {
      await (await import('./follow')).unfollowSource(source, command.optsWithGlobals<JsonFlag>(), context);
    });

  addSubcommand('update', 'Update followed rules and the index in AGENTS.md', UPDATE_HELP)
    .argument('[source...]', 'Fetch only these sources')
    .option('--check', 'Exit with code 1 if a file is out of date, without changing anything')
    .option('--offline', 'Only regenerate the index, without fetching')
    .action(async (sources: string[], _options: unknown, command: Command) => {
      await (await import('./follow')).updateSources(sources, command.optsWithGlobals<UpdateOptions>(), context);
    });

  addSubcommand('off', 'Turn a rule off for this project', OFF_HELP)
    .argument('<rule>', 'A rule ID or name')
    .argument('<reason>', "Why the rule doesn't apply here")
    .option('--path <glob>', 'Turn the rule off only for these files (repeatable)', collectValues)
    .option('--until <date>', 'The last day of the exception, as YYYY-MM-DD')
    .action(async (rule: string, reason: string, _options: unknown, command: Command) => {
      await (await import('./exceptions')).turnRuleOff(rule, reason, command.optsWithGlobals<OffOptions>(), context);
    });

  addSubcommand('on', "Remove a rule's exceptions", '\nExample:\n  $ ctx rules on platform/changelog')
    .argument('<rule>', 'A rule ID or name')
    .action(async (rule: string, _options: unknown, command: Command) => {
      await (await import('./exceptions')).turnRuleOn(rule, command.optsWithGlobals<JsonFlag>(), context);
    });
}
