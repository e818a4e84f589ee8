/** The `ctx rules` command group. Each action loads its code on demand, so that help and completion stay fast. */
import type { Command } from 'commander';
import { addCommand, type JsonFlag } from '../../common/output';
import type { CommandContext } from '../command-context';
import { addAdoptionCommand } from './adoption-command';
import { addFollowCommands } from './follow-commands';

interface RulesOptions extends JsonFlag {
  readonly draft?: boolean;
}

const HELP = `
Without a path, lists all rules. With paths, prints the full text of the rules
that apply to them. A path doesn't need to exist yet. You can also pass a
rule's name.

Rules are Markdown files in .context/rules/, and in the folders listed in
.context/rules.yml. Use "ctx add rule" to write one, and "ctx check" to find
violations.

Examples:
  $ ctx rules
  $ ctx rules db/0008_refunds.sql
  $ ctx rules follow platform`;

export function addTo(program: Command, context: CommandContext): void {
  const rules = addCommand(program, 'rules', 'Show the rules for this project or a file', HELP)
    .argument('[path...]', 'Show the rules for these files or folders')
    .option('--json', 'Print the result as JSON')
    .option('--draft', 'Print the steps with which an AI agent turns your guidelines into rules')
    .action(async (paths: string[], options: RulesOptions) => {
      if (options.draft === true) return (await import('./draft')).printDraftProcedure(options, context.io);
      const { listRules } = await import('./list-rules');
      await listRules(paths, options, context);
    });
  addFollowCommands(rules, context);
  addAdoptionCommand(rules, context);
}
