/** `ctx projects`: lists the projects on the hub, from the local cache. */

import type { Command } from 'commander';
import { onHubError } from '../../../core/base/errors';
import type { ProjectTotals } from '../../../core/client/catalog/catalog';
import { listMirroredGuides } from '../../../core/client/catalog/hub-guides';
import { requireHubProject } from '../../../core/client/setup/reader-project';
import { requireConnection } from '../../../core/client/state/connection-file';
import { formatLocalDate } from '../../../core/model/context-files/entry-input';
import { describeMirrorState } from '../../../core/model/entry/mirror-notes';
import type { MirrorInfo } from '../../../core/model/protocol/mirror';
import { fetchMirrors } from '../../common/hub-mirrors';
import { openCatalog } from '../../common/open-catalog';
import { addCommand, createNoticePrinter, type JsonFlag, printResult, sanitizeLine } from '../../common/output';
import { syncBeforeRead } from '../../common/sync-before-read';
import type { CommandContext } from '../common/command-context';

type ListedProject = ProjectTotals & { readonly guides: number | undefined; readonly mirror: MirrorInfo | undefined };

function formatLastActivity(time: ListedProject['last_activity'], guideCount: number): string {
  if (time !== null) return formatLocalDate(new Date(time)).slice(0, 'YYYY-MM-DD'.length);
  // The hub doesn't report when guides last changed.
  return guideCount > 0 ? '-' : 'none';
}

function describeState(mirror: MirrorInfo | undefined, archived: ListedProject['archived']): string {
  if (mirror !== undefined) return describeMirrorState(mirror);
  return archived === undefined ? '' : 'archived';
}

function formatTable(projects: readonly ListedProject[], currentName: string): string {
  const rows = [
    ['Project', 'Entries', 'Rules', 'Guides', 'Last activity', ''] as const,
    ...projects.map(
      ({ name, entries, rules, guides = 0, last_activity: time, mirror, archived }) =>
        [
          `${sanitizeLine(name)}${name === currentName ? ' (this one)' : ''}`,
          String(entries),
          String(rules),
          String(guides),
          formatLastActivity(time, guides),
          describeState(mirror, archived),
        ] as const,
    ),
  ];

  const width = rows.reduce((maxLength, [name]) => Math.max(maxLength, name.length), 0);
  const hasGuides = projects.some(({ guides = 0 }) => guides > 0);
  const formatRow = ([name, entries, rules, guides, day, state]: (typeof rows)[number]): string => {
    const cells = [name.padEnd(width), entries.padStart(7), rules.padStart(5)];
    if (hasGuides) cells.push(guides.padStart(6));
    if (state === '') cells.push(day);
    else cells.push(day.padEnd(13), state);
    return `${cells.join('  ')}\n`;
  };
  return rows.map(formatRow).join('');
}

async function runProjects(flags: JsonFlag, { io }: CommandContext): Promise<void> {
  const paths = await syncBeforeRead(await requireHubProject(io.cwd, io.env), io);
  const connection = await requireConnection(paths, io.env);
  const { project: currentName, types, origins, days } = connection;
  const warn = onHubError(({ message }) => {
    createNoticePrinter(io)(message);
    return [];
  });
  const catalog = await openCatalog(paths, io);
  const totals = await catalog.listProjects().catch(warn);

  const mirrorList = await fetchMirrors(paths, io.env, io.signal).catch(
    onHubError(() =>
      createNoticePrinter(io)("The hub didn't answer, so this list can't show guides or the state of mirrors."),
    ),
  );
  const mirrors = new Map(mirrorList?.map((mirror) => [mirror.project, mirror]));
  const guides = mirrors.size === 0 ? undefined : await listMirroredGuides(paths, io.env);
  if (guides?.notice !== undefined) createNoticePrinter(io)(guides.notice);

  // This project and the mirrored ones are listed even if they have no entries. Outside a connected project,
  // `currentName` is empty.
  const namesWithEntries = new Set(totals.map(({ name }) => name));
  const emptyNames = [...new Set([currentName, ...mirrors.keys()])].filter(
    (name) => name !== '' && !namesWithEntries.has(name),
  );
  const projects = [
    ...totals,
    ...emptyNames.map((name) => ({
      name,
      entries: 0,
      rules: 0,
      last_activity: null,
      archived: mirrors.get(name)?.archived,
    })),
  ].map((project) => ({
    ...project,
    guides: guides?.counts.get(project.name),
    current: project.name === currentName,
    mirror: mirrors.get(project.name),
  }));

  printResult(flags, io, 'projects', { projects }, projects.length === 0 ? '' : formatTable(projects, currentName));
  if (projects.length === 0) io.stderr('No project that you can read has shared anything yet.\n');
  if (types !== undefined || origins !== undefined || days !== undefined)
    io.stderr('Only entries that this project subscribes to are counted. See "ctx connection status".\n');
}

const HELP = `
Lists each project that has shared something you can read, most recently active
first. Works in any folder, once you have joined or started a hub.

Example:
  $ ctx projects`;

export function addTo(program: Command, context: CommandContext): void {
  addCommand(program, 'projects', 'List the projects on your hub', HELP)
    .option('--json', 'Print the result as JSON')
    .action((flags: JsonFlag) => runProjects(flags, context));
}
