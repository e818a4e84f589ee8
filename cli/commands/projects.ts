/** `ctx projects`: lists the projects on the hub, from the local cache. */
import type { Command } from 'commander';
import { readProjectCache } from '../../core/client/cache/project-cache';
import { requireReadableProject } from '../../core/client/query/reader-project';
import { requireConnection } from '../../core/client/state/connection-file';
import { type ProjectTotals, selectProjectTotals } from '../../core/machine/cache-db/project-totals';
import { formatLocalDate } from '../../core/markdown/draft';
import { addCommand, createNoticePrinter, type JsonFlag, printResult, sanitizeLine } from '../common/output';
import { syncBeforeRead } from '../common/sync-before-read';
import type { CommandContext } from './command-context';

function formatTable(projects: readonly ProjectTotals[], currentName: string): string {
  const rows = [
    ['Project', 'Entries', 'Rules', 'Last activity'] as const,
    ...projects.map(
      ({ name, entries, rules, last_activity: time }) =>
        [
          `${sanitizeLine(name)}${name === currentName ? ' (this one)' : ''}`,
          String(entries),
          String(rules),
          time === null ? 'none' : formatLocalDate(new Date(time)).slice(0, 'YYYY-MM-DD'.length),
        ] as const,
    ),
  ];
  const width = rows.reduce((maxLength, [name]) => Math.max(maxLength, name.length), 0);
  const formatRow = ([name, entries, rules, day]: (typeof rows)[number]): string =>
    `${name.padEnd(width)}  ${entries.padStart(7)}  ${rules.padStart(5)}  ${day}\n`;
  return rows.map(formatRow).join('');
}

async function runProjects(flags: JsonFlag, { io }: CommandContext): Promise<void> {
  const paths = await syncBeforeRead(await requireReadableProject(io.cwd, io.env), io);
  const { project: currentName, types, origins, days } = await requireConnection(paths, io.env);
  const projects = (await readProjectCache(paths, io.env, createNoticePrinter(io), selectProjectTotals)) ?? [];
  // Outside a connected project, the name is empty.
  if (currentName !== '' && !projects.some(({ name }) => name === currentName))
    projects.push({ name: currentName, entries: 0, rules: 0, last_activity: null });
  const fields = { projects: projects.map((project) => ({ ...project, current: project.name === currentName })) };
  printResult(flags, io, 'projects', fields, projects.length === 0 ? '' : formatTable(projects, currentName));
  if (projects.length === 0) io.stderr('No project that you can read has shared anything yet.\n');
  if ((types ?? origins ?? days) !== undefined)
    io.stderr('Only entries that this project subscribes to are counted. See "ctx connection status".\n');
}

const HELP = `
Lists each project that has shared something you can read, most recently active
first. Works in any folder after "ctx join".

Example:
  $ ctx projects`;

export function addTo(program: Command, context: CommandContext): void {
  addCommand(program, 'projects', 'List the projects on your hub', HELP)
    .option('--json', 'Print the result as JSON')
    .action((flags: JsonFlag) => runProjects(flags, context));
}
