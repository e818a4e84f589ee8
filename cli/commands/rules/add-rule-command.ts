/** Declares `ctx add rule`. The implementation loads on demand, so that adding an entry doesn't load the rule engine. */

import { type Command, Option } from 'commander';
import { addCommand, collectValues } from '../../common/output';
import type { CommandContext } from '../common/command-context';
import type { AddRuleOptions } from './add-rule';

const HELP = `
Writes .context/rules/<name>.md. Without --globs, the rule applies to every
change. Patterns use RE2 syntax; start one with (?i) to ignore case. Options
that take a pattern, a glob or an example can be repeated. --when, --unless,
--skip, --message and --fix apply to each --forbid and --require pattern.

Examples:
  $ ctx add rule changelog "Describe every change in CHANGELOG.md"
  $ ctx add rule timestamptz "Use TIMESTAMPTZ, never TIMESTAMP" \\
      --globs '**/*.sql' --forbid '(?i)\\bTIMESTAMP\\b' --severity error
  $ ctx add rule no-unwrap "Return errors instead of calling unwrap" \\
      --globs '*.rs' --forbid '\\.unwrap\\(\\)' --skip tests,comments`;

export function addTo(program: Command, context: CommandContext): void {
  const parentCommand = program.commands.find((command) => command.name() === 'add') ?? program.command('add');
  addCommand(parentCommand, 'rule', 'Add a rule for people, agents and "ctx check"', HELP)
    .argument('<name>', 'A short name, such as no-console')
    .argument('<title>', 'The rule in one sentence')
    .option('--body <text>', 'Why the rule exists, and any other details')
    .option('--globs <globs>', 'Files that the rule applies to. Start a glob with ! to exclude files', collectValues)
    .option('--forbid <pattern>', 'A pattern that must not appear on any line', collectValues)
    .option('--multiline-forbid <pattern>', 'Like --forbid, but it and --unless also see the next lines', collectValues)
    .option('--lines <count>', 'How many lines --multiline-forbid sees at a time. Defaults to 5')
    .option('--require <pattern>', 'A pattern that each file must contain', collectValues)
    .option('--when <pattern>', 'Check only files that contain this pattern', collectValues)
    .option('--unless <pattern>', 'Allow a match if its line or the comment above it has this pattern', collectValues)
    .option('--skip <parts>', 'Skip any of tests, generated, comments and strings', collectValues)
    .option('--message <text>', 'Text to report instead of the title')
    .option('--fix <text>', 'Text that replaces a forbidden match. $1 is the first group')
    .option('--max-lines <count>', 'The most lines that a file may have')
    .option('--forbid-change <types>', 'Forbid any of add, edit and delete for these files', collectValues)
    .option('--require-change <globs>', 'Files that must also change when these files do', collectValues)
    .option('--also-change <globs>', 'Like --require-change, with the next four conditions', collectValues)
    .option('--on <types>', 'Only if a file has one of these changes: add, edit, delete', collectValues)
    .option('--added-line <pattern>', 'Only if an added line matches', collectValues)
    .option('--removed-line <pattern>', 'Only if a removed line matches', collectValues)
    .option('--except-authors <name>', 'A commit author, such as a bot, who is exempt', collectValues)
    .option('--only-changed-by <name>', 'A commit author who alone may change these files. Takes --on', collectValues)
    .option('--forbid-commit <pattern>', 'A pattern that no commit message may contain', collectValues)
    .option('--require-commit <pattern>', 'A pattern that each commit message must contain', collectValues)
    .addOption(
      new Option('--severity <level>', 'Severity of a violation. Defaults to warning').choices(['warning', 'error']),
    )
    .option('--pass <text>', 'An example that follows the rule', collectValues)
    .option('--fail <text>', 'An example that breaks the rule', collectValues)
    .addOption(new Option('--dry-run', "Only try the rule on today's code and recent commits").conflicts('share'))
    .option('--force', 'Replace an existing rule with this name')
    .option('--share', 'Also share the rule so that other projects can follow it')
    .option('--json', 'Print the result as JSON')
    .action(async (name: string, title: string, options: AddRuleOptions) => {
      const { addRule } = await import('./add-rule');
      await addRule(name, title, options, context);
    });
}
