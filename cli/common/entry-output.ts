/** Formats lists of entries for the terminal. */

import type { ProgramIo } from '../../core/base/program-io';
import { shellCommand } from '../../core/base/shell-quote';
import type { Catalog } from '../../core/client/catalog/catalog';
import { listMirroredGuides } from '../../core/client/catalog/hub-guides';
import { formatLocalDay } from '../../core/model/context-files/entry-input';
import { isProjectName } from '../../core/model/entry/entry';
import { formatWarning, getWarnings, listLabels } from '../../core/model/entry/entry-warnings';
import { isDocument } from '../../core/model/entry/stage-notes';
import { toSingleLine, toTitleLine } from '../../core/model/entry/untrusted-text';
import { chooseWording, WORDING } from '../../core/model/entry/wording';
import { getStaleNote } from '../../core/model/fields/parse';
import type { EntryQuery } from '../../core/reading/view/entry-query';
import { type EntryView, getOriginBeside } from '../../core/reading/view/entry-view';
import { withPrintableLabels } from './command-names';
import { pluralize, sanitizeLine } from './output';
import { formatRow, getTerminalStyle, type RowPart } from './terminal-style';

const TASK_CHECKBOXES = { open: '[ ] ', done: '[x] ', skipped: '[-] ' } as const;

export const getCheckbox = ({ state }: EntryView): string => (state === undefined ? '' : TASK_CHECKBOXES[state]);

/** Formats an entry's stage and warnings as a prefix for its title, as in `[proposed] `. */
export function formatLabels(entry: EntryView, wording = WORDING): string {
  const staleLabels = getStaleNote(entry.content) === undefined ? [] : ['not confirmed'];
  // A task's checkbox already shows whether it is finished, so leave out its stage.
  const isTask = entry.state !== undefined;
  const labels = listLabels(isTask ? { content: '' } : entry, getWarnings(entry, wording), wording);
  return [...labels, ...staleLabels].map((label) => `[${label}] `).join('');
}

/** The length of a UUID. A longer ID shifts only its own row. */
const MAX_ID_WIDTH = 36;

const getMaxLength = (texts: readonly string[]): number => texts.reduce((max, { length }) => Math.max(max, length), 0);

/**
 * Formats entries for a terminal. The type, date and project come before the title, so that a title can't spoof them.
 * Each warning gets an indented line below the entry.
 * @param ids the identifier to show for each entry
 */
export function formatEntryLines(
  entries: readonly EntryView[],
  showsType: boolean,
  io: ProgramIo,
  ids: readonly string[],
): string[] {
  const style = getTerminalStyle(io);
  const wording = chooseWording(io);
  const idWidth = Math.min(getMaxLength(ids), MAX_ID_WIDTH);
  const origins = entries.map((entry, index) => getOriginBeside(ids[index] ?? '', entry));
  const originWidth = getMaxLength(origins);

  return entries.map((entry, index) => {
    const { kind, date = '', title } = entry;
    const columns: RowPart[] = [
      [`${(ids[index] ?? '').padEnd(idWidth)}  `, 'yellow'],
      [showsType ? `${kind.padEnd(10)}  ` : '', 'dim'],
      [`${date.slice(0, 10).padEnd(10)}  `, 'dim'],
      [originWidth === 0 ? '' : `${(origins[index] ?? '').padEnd(originWidth)}  `, 'cyan'],
      [formatLabels(entry, wording), 'yellow'],
      [getCheckbox(entry) + toTitleLine(title)],
    ];
    const warningRows = getWarnings(entry, wording).map((warning): RowPart[] => [
      [`    ${formatWarning(warning)}`, 'dim'],
    ]);
    return [columns, ...warningRows].map((parts) => formatRow(parts, style)).join('');
  });
}

/** Formats entries for standard output: in a terminal, with the shortest identifiers and in its width. */
export async function formatEntryRows(
  catalog: Catalog,
  entries: readonly EntryView[],
  { types }: EntryQuery,
  io: ProgramIo,
): Promise<string[]> {
  const ids = io.stdoutIsTty ? await catalog.listShortIds(entries) : catalog.listPipedIds(entries);
  const showsType = types === undefined && !entries.every(isDocument);
  return formatEntryLines(await withPrintableLabels(entries, catalog, io), showsType, io, ids);
}

/** Suggests what to try when no entries of a project match: its guides if it has any, or else checking its name. */
async function describeProject({ reader, options }: Catalog, project: string): Promise<string> {
  const mirrored = isProjectName(project) ? await listMirroredGuides(reader, options.env, project) : undefined;
  const guides = mirrored?.guides ?? [];
  const first = guides.find(({ path }) => /^(?:readme|index)\.\w+$/i.test(path)) ?? guides[0];
  if (first === undefined) return 'Run "ctx projects" to see the project names.';
  const command = shellCommand`ctx show ${`${project}/${first.path}`}`;
  return `It has ${pluralize(guides.length, 'guide')}, which "ctx search" finds. To read one: ${sanitizeLine(command)}`;
}

/** Explains a result that the filters have left empty. */
export async function describeEmptyFilter(
  catalog: Catalog,
  { kind, project, since, stage, author }: EntryQuery,
): Promise<string> {
  const projectText = project === undefined ? '' : ` from the project "${project}"`;
  const authorText = author === undefined ? '' : ` by "${toSingleLine(author)}"`;
  const sinceText = since === undefined ? '' : ` since ${formatLocalDay(since)}`;
  const stageName = stage === 'obsolete' ? 'retired or replaced' : stage;
  const stageText = stageName === undefined ? '' : `${stageName} `;
  const kindText = kind === undefined ? 'entries' : `${kind}s`;
  const advice = project === undefined ? '' : ` ${await describeProject(catalog, project)}`;
  return `There are no ${stageText}${kindText}${authorText}${projectText}${sinceText}.${advice}`;
}
