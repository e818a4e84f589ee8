/** Declares `ctx rules adoption`. Its implementation loads on demand. */
import type { Command } from 'commander';
import { addCommand } from '../../common/output';
import type { CommandContext } from '../command-context';
import type { AdoptionOptions } from './adoption';

const HELP = `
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

export function addAdoptionCommand(rulesCommand: Command, context: CommandContext): void {
  addCommand(rulesCommand, 'adoption', 'Show which projects follow which rules', HELP)
    .argument('[source-or-rule]', 'A source, a rule name, or <source>/<rule>')
    .option('--project <name>', 'Show the state of each rule in this project')
    .option('--json', 'Print the result as JSON')
    .action(async (target: string | undefined, _options: unknown, command: Command) => {
      await (await import('./adoption')).showAdoption(target, command.optsWithGlobals<AdoptionOptions>(), context);
    });
}
