/** Declares `ctx check`. The implementation loads on demand, so that help and completion stay fast. */

import { type Command, Option } from 'commander';
import { addCommand, collectValues } from '../../common/output';
import type { CommandContext } from '../common/command-context';
import { SUMMARIES } from '../common/summaries';
import type { RunCheckOptions } from './run-check';

const HELP = `
By default, checks uncommitted changes, including untracked files, and reports
only the violations introduced by those changes. Outside a Git repository,
checks whole files. In a monorepo, the rules of every project around a file
apply to it.

--fix applies a followed rule's fix only if you name that rule with --rule.

To allow one violation, add a comment on its line or the line above:
  ctx-ignore <rule>: <reason>
For a rule about changes or commits, add that line to the commit message.

Exit codes:
  0   No errors
  1   Found errors or invalid rules (or warnings, with --strict)
  64+ The check couldn't run

Examples:
  $ ctx check
  $ ctx check --staged
  $ ctx check --base origin/main --format github
  $ ctx check --all db/
  $ ctx check --all --fix --rule timestamptz`;

export function addTo(program: Command, context: CommandContext): void {
  addCommand(program, 'check', SUMMARIES.check, HELP)
    .argument('[path...]', 'Limit the check to these files and folders')
    .option('--base <ref>', 'Check all changes since this branch diverged from <ref>')
    .option('--staged', 'Check staged changes, as in a pre-commit hook')
    .addOption(new Option('--all', 'Check whole files, including old violations').conflicts(['base', 'staged']))
    .option('--rule <name>', 'Check only this rule (repeatable)', collectValues)
    .addOption(new Option('--fix', "Apply the rules' fixes, then check again").conflicts('staged'))
    .option('--strict', 'Exit with code 1 for warnings as well as errors')
    .addOption(new Option('--format <format>', 'Output format').choices(['text', 'json', 'github']).conflicts('json'))
    .option('--json', 'Print the result as JSON')
    .action(async (args: string[], options: RunCheckOptions) => {
      const { runCheck } = await import('./run-check');
      await runCheck(args, options, context);
    });
}
