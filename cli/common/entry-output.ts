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

const MARKS = { open: '[ ] ', done: '[x] ', skipped: '[-] ' } as const;

/**
 * Formats entries for a terminal. The type, date and project come before the title, so that a title can't spoof them.
 * Each warning gets an indented line below the entry.
 */
export function formatEntryLines(entries: readonly ProjectEntry[], withType: boolean): string[] {
  const originWidth = entries.reduce((width, { origin = '' }) => Math.max(width, origin.length), 0);
  return entries.map((entry) => {
    const { id, name = id, kind, date = '', title, state, origin = '', content } = entry;
    const status = getEntryStatus(entry);
    const doubt = getStaleNote(content) === undefined ? undefined : 'not confirmed';
    const warnings = getWarnings(entry);
    const info = [status === 'holds' ? undefined : status, doubt, ...warnings.map(({ label }) => label)];
    const words = info.filter((word) => word !== undefined);
    const columns = [
      name,
      ...(withType ? [kind.padEnd(10)] : []),
      date.slice(0, 10).padEnd(10),
      ...(originWidth === 0 ? [] : [origin.padEnd(originWidth)]),
      `${words.map((word) => `[${word}] `).join('')}${state === undefined ? '' : MARKS[state]}${toSingleLine(title)}`,
    ];
    return `${[columns.join('  '), ...warnings.map((warning) => `    ${formatWarning(warning)}`)].join('\n')}\n`;
  });
}
