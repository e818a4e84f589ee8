/** Implements `ctx task done`, `ctx task skip` and `ctx task reopen`. */

import path from 'node:path';
import type { Command } from 'commander';
import { HubError, onHubError } from '../../../core/base/errors';
import type { ProgramIo } from '../../../core/base/program-io';
import type { Checkout } from '../../../core/client/operations/checkout';
import { findTask } from '../../../core/model/context-files/insert';
import type { TaskState } from '../../../core/model/context-files/model';
import { withGitMemory } from '../../common/git-memory';
import { printResult, type JsonFlag, sanitizeLine } from '../../common/output';
import type { CommandContext } from '../common/command-context';
import { findOwnId, openCurrentCheckout } from '../common/own-item';
import { describeOutcome, printShareHint } from '../common/share-report';
import { findOtherTask, replyToTask } from './other-task';

const HELP = `
For this project's task, changes only its checkbox in .context/TASKS.md. For
another project's task, "done" and "reopen" send a reply, and that project's
users tick it. Shells treat #5 as a comment, so write a number as 5 or '#5'.

Exit codes:
  0   Success, even if nothing changed
  64  Several tasks match
  65  No task matches`;

const SUBCOMMANDS: readonly (readonly [verb: string, state: TaskState, description: string, done: string])[] = [
  ['done', 'done', 'Mark a task as done', 'Done'],
  ['skip', 'skipped', 'Mark a task as skipped', 'Skipped'],
  ['reopen', 'open', 'Reopen a task', 'Reopened'],
];

const isNumber = (text: string): boolean => /^#?\d+$/.test(text.trim());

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
  const numberedId = isNumber(text) ? await findByIdentifier().catch(onHubError(() => undefined)) : undefined;
  try {
    return numberedId ?? findTask(await listTasks(), text, state).id;
  } catch (error) {
    const id = error instanceof HubError && error.code === 'bad_data' ? await findByIdentifier() : undefined;
    if (id === undefined) throw error;
    return id;
  }
}

type Subcommand = (typeof SUBCOMMANDS)[number];

async function changeOwnTask(text: string, subcommand: Subcommand, flags: JsonFlag, io: ProgramIo): Promise<void> {
  const [verb, state, , successLabel] = subcommand;
  const checkout = await openCurrentCheckout({ io: withGitMemory(io) });
  const taskId = await findTaskId(checkout, text, verb, state);
  // Only the hub knows whether a user of another project has finished it.
  if (state === 'open') await checkout.receive();
  const { catalog } = checkout;
  const history = await catalog.history({ origin: catalog.project, id: taskId }).catch(onHubError(() => undefined));
  const isDoneElsewhere = history?.entry.done_by !== undefined;
  if (isDoneElsewhere && state === 'open') return replyToTask({ entry: history.entry, catalog }, 'reopen', flags, io);

  const update = { id: taskId, state, sharesState: isDoneElsewhere };
  const [step] = (await checkout.change({ kind: 'update', updates: [update] })).steps;
  if (step?.location === undefined) throw new Error('expected a task in a file');
  const { id, title, isChanged } = step;
  const { file, line } = step.location;
  const location = sanitizeLine(`${path.relative(io.cwd, file)}:${line}`);
  const summary = `${isChanged ? successLabel : `Already ${state}`}: ${sanitizeLine(title)} (${location})`;
  const shareText = step.outcome === undefined ? '' : `.${describeOutcome(step.outcome)}`;
  printResult(
    flags,
    io,
    'task_state',
    { id, title, state, file, line, changed: isChanged },
    `${summary}${shareText}\n`,
  );
  if (isChanged && step.outcome === undefined) await printShareHint(checkout, [id], io);
}

async function runTaskState(text: string, subcommand: Subcommand, flags: JsonFlag, io: ProgramIo): Promise<void> {
  const [verb] = subcommand;
  if (verb !== 'done' && verb !== 'reopen') return changeOwnTask(text, subcommand, flags, io);

  // A number may also be a word in the title of one of the project's own tasks.
  const numbered = isNumber(text) ? await findOtherTask(text, io, false) : undefined;
  if (numbered !== undefined) return replyToTask(numbered, verb, flags, io);
  await changeOwnTask(text, subcommand, flags, io).catch(
    onHubError(async (error) => {
      const isUnmatched = !isNumber(text) && (error.code === 'bad_data' || error.code === 'config');
      const task = isUnmatched ? await findOtherTask(text, io, verb === 'done') : undefined;
      if (task === undefined) throw error;
      await replyToTask(task, verb, flags, io);
    }),
  );
}

/** Adds the subcommands to `task`, which `add.ts` has already created. */
export function addTo(program: Command, context: CommandContext): void {
  const { io } = context;
  const taskCommand = program.commands.find((command) => command.name() === 'task');
  for (const subcommand of SUBCOMMANDS) {
    const [verb, , description] = subcommand;
    taskCommand
      ?.command(verb)
      .aliases(verb === 'done' ? ['complete'] : [])
      .description(description)
      .argument('<id or text...>', 'Task number, ID, ID prefix or words from the title')
      .option('--json', 'Print the result as JSON')
      .addHelpText('after', `${HELP}\n\nExample:\n  $ ctx task ${verb} "signing key"`)
      .action((words: readonly string[], flags: JsonFlag) => runTaskState(words.join(' '), subcommand, flags, io));
  }
}
