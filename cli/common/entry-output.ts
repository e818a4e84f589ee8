/** Formats lists of entries for the terminal and for `--json`. */
import type { ProgramIo } from '../../core/base/program-io';
import type { ProjectPaths } from '../../core/client/project/project-directory';
import type { EntryScope, ProjectEntry } from '../../core/client/query/load-entries';
import { listShortIds } from '../../core/client/query/short-ids';
import { getIdTime } from '../../core/entry/entry-time';
import { formatLocalDay } from '../../core/markdown/draft';
import { formatWarning, getWarnings, listLabels } from '../../core/entry/entry-warnings';
import { toSingleLine } from '../../core/entry/untrusted-text';
import { getStaleNote } from '../../core/entry/stale-note';
import type { EntryStatus } from '../../core/entry/status';
import type { EntryFilter } from './entry-options';
import { formatRow, getTerminalStyle, PIPED_STYLE, type RowPart } from './terminal-style';
import { getStage, type Stage, toReleasedText } from '../../core/entry/stage';
import { isAuthor } from '../../core/entry/stage-notes';

/** Converts an entry to its `--json` form. */
export const toEntryJson = <E extends ProjectEntry>(entry: E): E & { readonly standing: EntryStatus } => ({
  ...entry,
  stage: getEntryStage(entry),
  ...toReleasedText(entry),
});

/** A finished task is obsolete, as it is for readers elsewhere. An earlier version has the stage of its entry. */
const getEntryStage = (entry: ProjectEntry): Stage =>
  (entry.state ?? 'open') === 'open' ? (entry.stage ?? getStage(entry)) : 'obsolete';

/** Returns the test for `--status` and `--author`, if either was given. */
export function createEntryTest({ stage, author }: EntryFilter): ((entry: ProjectEntry) => boolean) | undefined {
  if (stage === undefined && author === undefined) return undefined;
  return (entry) =>
    (stage === undefined || getEntryStage(entry) === stage) && (author === undefined || isAuthor(author, entry));
}

const TASK_CHECKBOXES = { open: '[ ] ', done: '[x] ', skipped: '[-] ' } as const;

/** The length of a UUID. A longer ID shifts only its own row. */
const MAX_ID_WIDTH = 36;

/**
 * Formats entries for a terminal. The type, date and project come before the title, so that a title can't spoof them.
 * Each warning gets an indented line below the entry.
 * @param ids the identifier to show for each entry
 */
export function formatEntryLines(
  entries: readonly ProjectEntry[],
  showsType: boolean,
  style = PIPED_STYLE,
  ids = entries.map(({ id, name = id }) => name),
): string[] {
  const idWidth = Math.min(
    ids.reduce((width, { length }) => Math.max(width, length), 0),
    MAX_ID_WIDTH,
  );
  const originWidth = entries.reduce((width, { origin = '' }) => Math.max(width, origin.length), 0);
  return entries.map((entry, index) => {
    const { kind, date = '', title, state, origin = '', content } = entry;
    const warnings = getWarnings(entry);
    const staleLabels = getStaleNote(content) === undefined ? [] : ['not confirmed'];
    // Scripts may look for the released label.
    const labels = [...listLabels(entry, warnings), ...staleLabels].map((label) =>
      style === PIPED_STYLE && ['obsolete', 'earlier version'].includes(label) ? 'past' : label,
    );
    const columns: RowPart[] = [
      [`${(ids[index] ?? '').padEnd(idWidth)}  `, 'yellow'],
      [showsType ? `${kind.padEnd(10)}  ` : '', 'dim'],
      [`${date.slice(0, 10).padEnd(10)}  `, 'dim'],
      [originWidth === 0 ? '' : `${origin.padEnd(originWidth)}  `, 'cyan'],
      [labels.map((label) => `[${label}] `).join(''), 'yellow'],
      [`${state === undefined ? '' : TASK_CHECKBOXES[state]}${toSingleLine(title)}`],
    ];
    const warningRows = warnings.map((warning): RowPart[] => [[`    ${formatWarning(warning)}`, 'dim']]);
    return [columns, ...warningRows].map((parts) => formatRow(parts, style)).join('');
  });
}

/** Formats entries for standard output: in a terminal, with the shortest identifiers and in its width. */
export async function formatEntryRows(
  entries: readonly ProjectEntry[],
  { paths, scope }: { readonly paths: ProjectPaths; readonly scope: EntryScope },
  io: ProgramIo,
): Promise<string[]> {
  const ids = io.stdoutIsTty ? await listShortIds(entries, paths, scope) : undefined;
  return formatEntryLines(entries, scope.types.length > 1, getTerminalStyle(io), ids);
}

/** Explains a result that the filters have left empty. */
export function describeEmptyFilter({ kind, project, since, stage, author }: EntryFilter): string {
  const projectText = project === undefined ? '' : ` from the project "${project}"`;
  const authorText = author === undefined ? '' : ` by "${toSingleLine(author)}"`;
  const sinceText = since === undefined ? '' : ` since ${formatLocalDay(since)}`;
  const advice = project === undefined ? '' : ' Run "ctx projects" to see the project names.';
  return `There are no ${stage === undefined ? '' : `${stage} `}${kind === undefined ? 'entries' : `${kind}s`}${authorText}${projectText}${sinceText}.${advice}`;
}

/** Gives an undated local entry, such as a convention, the day on which its ID was created, for `--since`. */
export function withInferredDate(entry: ProjectEntry): ProjectEntry {
  const timeMs = entry.date === undefined ? getIdTime(entry.id) : undefined;
  return timeMs === undefined ? entry : { ...entry, date: formatLocalDay(new Date(timeMs)) };
}
