/** Implements `ctx task done`, `ctx task skip` and `ctx task reopen`. */

import path from 'node:path';
import type { Command } from 'commander';
import { HubError, onHubError } from '../../../core/base/errors';
import type { Checkout } from '../../../core/client/operations/checkout';
import { findTask } from '../../../core/model/context-files/insert';
import type { TaskState } from '../../../core/model/context-files/model';
import { withGitMemory } from '../../common/git-memory';
import { printResult, type JsonFlag, sanitizeLine } from '../../common/output';
import type { CommandContext } from '../common/command-context';
import { findOwnId, openCurrentCheckout } from '../common/own-item';
import { printShareHint } from '../common/share-report';

const HELP = `
This command changes only the task's checkbox in .context/TASKS.md. Shells treat
#5 as a comment, so write a task number as 5 or '#5'.

Exit codes:
  0   Success, even if nothing changed
  64  Several tasks match
  65  No task matches`;

const SUBCOMMANDS: readonly (readonly [verb: string, state: TaskState, description: string, done: string])[] = [
  ['done', 'done', 'Mark a task as done', 'Done'],
  ['skip', 'skipped', 'Mark a task as skipped', 'Skipped'],
  ['reopen', 'open', 'Reopen a task', 'Reopened'],
];

/**
 * Accepts words from the title, in addition to any identifier.
 * @throws HubError unless exactly one task matches
 */
async function findTaskId(checkout: Checkout, text: string, verb: string, state: TaskState): Promise<string> {
  const listTasks = async () => (await checkout.listEntries()).filter(({ entry }) => entry.type === 'task');
  const findByIdentifier = async (): Promise<string | undefined> => {
    const id = await findOwnId(checkout, text, `task ${verb}`);
    return (await listTasks()).find((task) => task.id === id)?.id;
  };

  // Try words from the title first, because looking up an identifier may sync. But try a number as an identifier first,
  // because it may also be a word in another task's title.
  const isNumber = /^#?\d+$/.test(text.trim());
  const numberedId = isNumber ? await findByIdentifier().catch(onHubError(() => undefined)) : undefined;
  try {
    return numberedId ?? findTask(await listTasks(), text, state).id;
  } catch (error) {
    const id = error instanceof HubError && error.code === 'bad_data' ? await findByIdentifier() : undefined;
    if (id === undefined) throw error;
    return id;
  }
}

/** Adds the subcommands to `task`, which `add.ts` has already created. */
export function addTo(program: Command, context: CommandContext): void {
  const { io } = context;
  const taskCommand = program.commands.find((command) => command.name() === 'task');
  for (const [verb, state, description, successLabel] of SUBCOMMANDS) {
    taskCommand
      ?.command(verb)
      .aliases(verb === 'done' ? ['complete'] : [])
      .description(description)
      .argument('<id or text...>', 'Task number, ID, ID prefix or words from the title')
      .option('--json', 'Print the result as JSON')
      .addHelpText('after', `${HELP}\n\nExample:\n  $ ctx task ${verb} "signing key"`)
      .action(async (words: readonly string[], flags: JsonFlag) => {
        const checkout = await openCurrentCheckout({ io: withGitMemory(io) });
        const update = { id: await findTaskId(checkout, words.join(' '), verb, state), state };
        const [step] = (await checkout.change({ kind: 'update', updates: [update] })).steps;
        if (step?.location === undefined) throw new Error('expected a task in a file');
        const { id, title, isChanged } = step;
        const { file, line } = step.location;
        const location = sanitizeLine(`${path.relative(io.cwd, file)}:${line}`);
        const text = `${isChanged ? successLabel : `Already ${state}`}: ${sanitizeLine(title)} (${location})\n`;
        printResult(flags, io, 'task_state', { id, title, state, file, line, changed: isChanged }, text);
        if (isChanged) await printShareHint(checkout, [id], io);
      });
  }
}
