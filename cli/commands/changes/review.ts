/** Defines `ctx review`, its subcommands and `ctx retire`. The implementation is loaded on demand. */

import type { Command } from 'commander';
import { groupCommands } from '../../../core/machine/command-line/program';
import { addCommand, type JsonFlag } from '../../common/output';
import type { CommandContext } from '../common/command-context';
import { SUMMARIES } from '../common/summaries';
import type { ReviewOptions } from './review-entries';

const HELP = `
Lists this project's flagged rules and the entries that need review. An entry is
listed if it was flagged or replaced, was shared but never merged, mentions
deleted code, or is a task that has been open for six months. Checks that need
Git history are skipped if the history isn't available. Retired and replaced
decisions are listed if code still cites them.

Confirm or retire each entry, or edit its Markdown file. Confirming or retiring
a shared entry also shares the new version, and clears its flag.

--diff lists the decisions about the changed code, and entries that mention code
that it removes. It also lists closely related decisions and conventions from
other projects.

Search questions help others find an entry. Write two short questions, worded
differently from the entry. --questions lists entries that have no questions,
and --answers adds questions from a file. Each line of the file contains an
entry ID followed by its questions, separated by tabs, commas or semicolons.
With a header row, the "id" and "question" columns can be in any order.

Examples:
  $ ctx review
  $ ctx retire 0198a2 "The API has a new version" --by 0199c1
  $ ctx review --diff origin/main --markdown
  $ ctx review --questions --json
  $ ctx review --questions --answers questions.tsv`;

const RETIRE_HELP = `
The entry stays readable. If it is shared, its retirement is shared too.

Examples:
  $ ctx retire 12 "Suppliers no longer accept faxes"
  $ ctx retire 12 "The API has a new version" --by 31`;

/** `ctx review` also has a `--json` option, so Commander stores a subcommand's value there. */
const getJsonFlag = (command: Command): JsonFlag => command.optsWithGlobals<JsonFlag>();

function addRetireCommand(parent: Command, context: CommandContext): void {
  addCommand(parent, 'retire', SUMMARIES.retire, RETIRE_HELP)
    .argument('<id>', 'Entry number, ID or ID prefix')
    .argument('[reason]', 'One-line reason')
    .option('--by <id>', 'The entry that replaces the retired one')
    .option('--json', 'Print the result as JSON')
    .action(async (id: string, reason: string | undefined, options: { readonly by?: string }, command: Command) => {
      const { applyVerdicts } = await import('./review-verdicts');
      await applyVerdicts([id], { reason, ...options }, getJsonFlag(command), context);
    });
}

export function addReviewCommand(program: Command, context: CommandContext): void {
  const reviewCommand = addCommand(program, 'review', SUMMARIES.review, HELP)
    .option('--diff [ref]', 'List entries related to the changes since a commit or branch (default: HEAD)')
    .option('--markdown', 'With --diff, print a pull request comment')
    .option('--questions', 'List entries that have no search questions')
    .option('--answers <file>', 'With --questions, add questions from a file (- for standard input)')
    .option('--limit <n>', 'Maximum number of entries', '20')
    .option('--json', 'Print the result as JSON')
    .action(async (options: ReviewOptions) => (await import('./review-entries')).runReview(options, context));

  const confirmHelp = '\nExample:\n  $ ctx review confirm 0198a2';
  addCommand(reviewCommand, 'confirm', 'Confirm that entries or rules still apply', confirmHelp)
    .argument('<id...>', 'Entry numbers, IDs, ID prefixes or rule names')
    .option('--json', 'Print the result as JSON')
    .action(async (ids: readonly string[], _options: object, command: Command) => {
      const { applyVerdicts } = await import('./review-verdicts');
      await applyVerdicts(ids, undefined, getJsonFlag(command), context);
    });

  addRetireCommand(reviewCommand, context);
  // `ctx review retire` is the original spelling of `ctx retire`. It still works, but the help lists only one.
  groupCommands(reviewCommand, { Commands: ['confirm'] });
  addRetireCommand(program, context);
}
