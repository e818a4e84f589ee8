/** Implements `ctx task done`, `ctx task skip` and `ctx task reopen`. */
import path from 'node:path';
import type { Command } from 'commander';
import { setLocalTaskState } from '../../core/client/project/local-entries';
import type { TaskState } from '../../core/markdown/model';
import { printResult, type JsonFlag, sanitizeLine } from '../common/output';
import { type CommandContext, requireCurrentProject } from './command-context';
import { collectEntries, resolveProjectName, stripProjectPrefix } from './entry-lookup';
import { printShareHint } from './share-report';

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
        const paths = requireCurrentProject(context);
        const options = { project: await resolveProjectName(paths, context), signal: io.signal };
        const reference = stripProjectPrefix(words.join(' '), options.project);
        const sequenceText = /^#?(\d{1,15})$/.exec(reference.trim())?.[1];
        const tasks = sequenceText === undefined ? [] : await collectEntries(['task'], {}, false, context);
        const taskBySequence = tasks.find(({ shared_as = [] }) => shared_as.includes(Number(sequenceText)));
        const task = await setLocalTaskState(paths, taskBySequence ? taskBySequence.id : reference, state, options);
        const { id, title, file, line, changed: isChanged } = task;
        const location = sanitizeLine(`${path.relative(io.cwd, file)}:${line}`);
        const text = `${isChanged ? successLabel : `Already ${state}`}: ${sanitizeLine(title)} (${location})\n`;
        printResult(flags, io, 'task_state', { id, title, state, file, line, changed: isChanged }, text);
        if (isChanged) await printShareHint(paths, [id], io);
      });
  }
}
