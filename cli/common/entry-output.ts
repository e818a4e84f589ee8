/** Formats lists of entries for the terminal and for `--json`. */
import type { KnownEntry } from '../../core/client/query/load-entries';
import { oneLine } from '../../core/entry/untrusted-text';
import { doubtIn, type Standing, standingOf } from '../../core/entry/status';

/** As in the answers with `--json`. */
export const withStanding = <E extends KnownEntry>(entry: E): E & { readonly standing: Standing } => ({
  ...entry,
  standing: standingOf(entry),
});

const MARKS = { open: '[ ] ', done: '[x] ', skipped: '[-] ' } as const;

/** Lines for a terminal. Type, date and project have columns before the title, so that a title cannot imitate them. */
export function entryLines(entries: readonly KnownEntry[], withType: boolean): string[] {
  const originWidth = entries.reduce((width, { origin = '' }) => Math.max(width, origin.length), 0);
  return entries.map((entry) => {
    const { id, name = id, type, date = '', title, state, origin = '', flag, content, replaced_for: by } = entry;
    const standing = standingOf(entry);
    const doubt = doubtIn(content) === undefined ? undefined : 'not confirmed';
    const replaced = by && `replaced by ${[...new Set(by.map(({ project }) => project))].join(', ')}`;
    const facts = [standing === 'holds' ? undefined : standing, doubt, flag?.kind, replaced];
    const words = facts.filter((word) => word !== undefined);
    const columns = [
      name,
      ...(withType ? [type.padEnd(10)] : []),
      date.slice(0, 10).padEnd(10),
      ...(originWidth === 0 ? [] : [origin.padEnd(originWidth)]),
      `${words.map((word) => `[${word}] `).join('')}${state === undefined ? '' : MARKS[state]}${oneLine(title)}`,
    ];
    return `${columns.join('  ')}\n`;
  });
}
