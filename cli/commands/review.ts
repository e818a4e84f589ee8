/** The options of `ctx review`. The code that runs them is loaded on demand. */
import type { Command } from 'commander';
import { addCommand, type JsonFlag } from '../common/output';
import type { CommandContext } from './command-context';
import type { ReviewOptions } from './review-entries';

const HELP = `
Lists this project's entries that need a second look, worst first, and why: somebody has flagged them, another entry replaces them,
the code that they name is gone, or a task has been open for half a year. What git cannot tell is left out.

For each: "ctx review confirm ID" if it still holds, "ctx review retire ID" if not, or correct it in its file. Both write into the
file, and send the new version at once if the entry was shared.

Changes:
  --diff names entries whose code a change removes, and decisions and conventions of other projects about the same subject. Only what
  clearly fits is named.

Questions:
  Two short questions that an entry answers, in other words than its own, let others find it. --questions prints entries without
  them, in batches. --answers reads lines of an id and its questions, separated by tabs, and writes them into the entries.

Examples:
  $ ctx review
  $ ctx review retire 0198a2 "The API has a new version" --by 0199c1
  $ ctx review --diff origin/main --markdown
  $ ctx review --questions --json
  $ ctx review --questions --answers questions.tsv`;

export function addReviewCommand(program: Command, context: CommandContext): void {
  const review = addCommand(program, 'review', "list this project's entries that may no longer hold", HELP)
    .option('--diff [ref]', 'what entries say about the changes since a commit or branch (default: HEAD)')
    .option('--markdown', 'with --diff: at most ten lines for a merge request, or nothing')
    .option('--questions', 'entries without questions that they answer')
    .option('--answers <file>', 'with --questions: read them from a file (- = standard input)')
    .option('--limit <n>', 'maximum number of entries', '20')
    .option('--json', 'print one line of JSON')
    .action(async (options: ReviewOptions) => (await import('./review-entries')).runReview(options, context));
  // `--json` may also stand before the verb, where it is an option of `review`.
  const flagsOf = (command: Command): JsonFlag => command.optsWithGlobals<JsonFlag>();
  const confirming = '\nExample:\n  $ ctx review confirm 0198a2';
  addCommand(review, 'confirm', 'say that entries still hold; readers see the date', confirming)
    .argument('<id...>', 'ids, or the beginnings of ids')
    .option('--json', 'print one line of JSON')
    .action(async (ids: readonly string[], _options: object, command: Command) => {
      const { recordVerdicts } = await import('./review-entries');
      await recordVerdicts(ids, undefined, flagsOf(command), context);
    });
  const retiring = '\nExample:\n  $ ctx review retire 0198a2 "The API has a new version" --by 0199c1';
  const about = 'say in its file, and to readers if it was shared, that an entry no longer holds';
  addCommand(review, 'retire', about, retiring)
    .argument('<id>', 'its id, or the beginning of it')
    .argument('[reason]', 'why, in one line')
    .option('--by <id>', 'the entry that replaces it')
    .option('--json', 'print one line of JSON')
    .action(async (id: string, reason: string | undefined, options: { readonly by?: string }, command: Command) => {
      const { recordVerdicts } = await import('./review-entries');
      await recordVerdicts([id], { reason, ...options }, flagsOf(command), context);
    });
}
