/** Formats lists of entries for the terminal and for `--json`. */
import type { ProjectEntry } from '../../core/client/query/load-entries';
import { formatWarning, getWarnings } from '../../core/entry/entry-warnings';
import { toSingleLine } from '../../core/entry/untrusted-text';
import { getStaleNote, type EntryStatus, getEntryStatus } from '../../core/entry/status';

/** Converts an entry to its `--json` form. */
export const toEntryJson = <E extends ProjectEntry>(entry: E): E & { readonly standing: EntryStatus } => ({
  ...entry,
  standing: getEntryStatus(entry),
});

const TASK_CHECKBOXES = { open: '[ ] ', done: '[x] ', skipped: '[-] ' } as const;

/** The length of a UUID. A longer ID shifts only its own row. */
const MAX_ID_WIDTH = 36;

/**
 * Formats entries for a terminal. The type, date and project come before the title, so that a title can't spoof them.
 * Each warning gets an indented line below the entry.
 */
export function formatEntryLines(entries: readonly ProjectEntry[], showsType: boolean): string[] {
  const longestIdLength = entries.reduce((length, { id, name = id }) => Math.max(length, name.length), 0);
  const idWidth = Math.min(longestIdLength, MAX_ID_WIDTH);
  const originWidth = entries.reduce((width, { origin = '' }) => Math.max(width, origin.length), 0);
  return entries.map((entry) => {
    const { id, name = id, kind, date = '', title, state, origin = '', content } = entry;
    const status = getEntryStatus(entry);
    const staleLabel = getStaleNote(content) === undefined ? undefined : 'not confirmed';
    const warnings = getWarnings(entry);
    const optionalLabels = [status === 'holds' ? undefined : status, staleLabel, ...warnings.map(({ label }) => label)];
    const labels = optionalLabels.filter((label) => label !== undefined);
    const columns = [
      name.padEnd(idWidth),
      ...(showsType ? [kind.padEnd(10)] : []),
      date.slice(0, 10).padEnd(10),
      ...(originWidth === 0 ? [] : [origin.padEnd(originWidth)]),
      `${labels.map((label) => `[${label}] `).join('')}${state === undefined ? '' : TASK_CHECKBOXES[state]}${toSingleLine(title)}`,
    ];
    return `${[columns.join('  '), ...warnings.map((warning) => `    ${formatWarning(warning)}`)].join('\n')}\n`;
  });
}
