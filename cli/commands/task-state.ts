/** `ctx task done`, `skip` and `reopen`. */
import path from 'node:path';
import type { Command } from 'commander';
import { setLocalTaskState } from '../../core/client/project/local-entries';
import type { TaskState } from '../../core/markdown/model';
import { printResult, type JsonFlag, sanitizeLine } from '../common/output';
import { type CommandContext, requireCurrentProject } from './command-context';
import { collectEntries, resolveProjectName, stripProjectPrefix } from './entry-lookup';
import { printPublishHint } from './share-report';

const HELP = `
Name the task by its number on the hub, its id, the beginning of its id, or words of its title. A shell takes #5 for a comment, so
write 5 or '#5'. Only the checkbox in .context/TASKS.md changes.

Exit codes: 0 done, even if nothing had to change; 64 several tasks match; 65 no task matches`;

const COMMANDS: readonly (readonly [verb: string, state: TaskState, what: string, done: string])[] = [
  ['done', 'done', 'mark a task as done: [x]', 'Done'],
  ['skip', 'skipped', 'mark a task as skipped: [-]', 'Skipped'],
  ['reopen', 'open', 'mark a task as open again: [ ]', 'Open again'],
];

/** Adds them to the command `task`, which already exists. */
export function addTo(program: Command, context: CommandContext): void {
  const { io } = context;
  const noun = program.commands.find((command) => command.name() === 'task');
  for (const [verb, state, what, done] of COMMANDS) {
    noun
      ?.command(verb)
      .aliases(verb === 'done' ? ['complete'] : [])
      .description(what)
      .argument('<id or text...>', 'number, id or words of the title')
      .option('--json', 'print one line of JSON')
      .addHelpText('after', `${HELP}\n\nExample:\n  $ ctx task ${verb} "signing key"`)
      .action(async (words: readonly string[], flags: JsonFlag) => {
        const paths = requireCurrentProject(context);
        const by = { project: await resolveProjectName(paths, context), signal: io.signal };
        const wanted = stripProjectPrefix(words.join(' '), by.project);
        const number = /^#?(\d{1,15})$/.exec(wanted.trim())?.[1];
        const tasks = number === undefined ? [] : await collectEntries(['task'], {}, false, context);
        const numbered = tasks.find(({ shared_as = [] }) => shared_as.includes(Number(number)));
        const task = await setLocalTaskState(paths, numbered ? numbered.id : wanted, state, by);
        const { id, title, file, line, changed } = task;
        const where = sanitizeLine(`${path.relative(io.cwd, file)}:${line}`);
        const text = `${changed ? done : `Was already ${state}`}: ${sanitizeLine(title)} (${where})\n`;
        printResult(flags, io, 'task_state', { id, title, state, file, line, changed }, text);
        if (changed) await printPublishHint(paths, [id], io);
      });
  }
}
