/**
 * Decides which lines of the log a reader gets: the types and projects that it asks for, as far as its token allows
 * them. Equal filters have the same key, so that listeners can share frames.
 *
 * Readers get past a damaged part of the log: they receive what is good, and from then on cursors that say that something
 * is missing. A repaired hub does not know these cursors, so such a reader begins again, and gets what the repair has
 * brought back.
 */
import { canRead, type ReadFilter, toReadFilter, type ReadLimits } from '../../core/protocol/read-access';
import type { Cursor } from '../../core/protocol/log-line';
import { type LogLine, type LogReader, parseMark, parseLineTail } from '../store/log-reader';

export interface LineFilter {
  readonly key: string;
  /** What the reader asks for, as far as it is granted. */
  readonly wanted: ReadFilter;
  /** Everything that the reader may read, even if it does not ask for it. */
  readonly granted: ReadFilter;
  /** Whether the reader has been led past a damaged part of the log. */
  readonly isPart?: boolean;
}

export const getPartialFilter = (filter: LineFilter): LineFilter =>
  filter.isPart === true ? filter : { ...filter, key: `${filter.key}/part`, isPart: true };

/** The same cursor for a reader that lacks something, and back: the hash in its digest is reversed. */
export function reverseCursorHash({ sequence, digest }: Cursor): Cursor {
  const dot = digest.indexOf('.') + 1;
  return { sequence, digest: digest.slice(0, dot) + Buffer.from(digest.slice(dot)).reverse().toString() };
}

/** The cursor that a reader with this filter is told. */
export const toReaderCursor = ({ isPart }: LineFilter, { sequence, digest }: Cursor): Cursor =>
  isPart === true ? reverseCursorHash({ sequence, digest }) : { sequence, digest };

const listed = (all: ReadonlySet<string> | undefined): string => (all === undefined ? '*' : [...all].sort().join(' '));
const keyOf = ({ types, origins }: ReadFilter): string => `${listed(types)}:${listed(origins)}`;

type Names = ReadonlySet<string> | undefined;
const common = (a: Names, b: Names): Names =>
  a === undefined || b === undefined ? (a ?? b) : new Set([...a].filter((each) => b.has(each)));

/** @param project always gets its own entries, whatever origins it asks for */
export function createLineFilter(asked: ReadLimits, granted = toReadFilter(), project?: string): LineFilter {
  const { types, origins } = toReadFilter(asked, project);
  const wanted = { types: common(types, granted.types), origins: common(origins, granted.origins) };
  return { key: `${keyOf(wanted)}/${keyOf(granted)}`, wanted, granted };
}

export const matchesEverything = ({ wanted }: LineFilter): boolean =>
  wanted.types === undefined && wanted.origins === undefined;

/**
 * Marks go to every client that may have the entry, even if it no longer asks for that type. No other client gets them.
 */
export function matchesLine({ wanted, granted }: LineFilter, line: LogLine): boolean {
  return line.type === 'mark' ? canRead(granted, parseMark(line)) : canRead(wanted, line);
}

/** Sequences that no reader gets. */
export type HiddenSequences = ReadonlySet<number>;

export function filterLines(
  filter: LineFilter,
  lines: readonly LogLine[],
  hidden: HiddenSequences,
): readonly LogLine[] {
  const shown = hidden.size === 0 ? lines : lines.filter(({ sequence }) => !hidden.has(sequence));
  return matchesEverything(filter) ? shown : shown.filter((line) => matchesLine(filter, line));
}

/**
 * Finds the last position before a time. Every engine stores the time at which the hub received an entry. The times are
 * in order except where a clock was set back, so a few short reads find the position.
 * @returns undefined if no entry is older
 */
export async function findLastBefore(
  { head, readAfter }: Pick<LogReader, 'head' | 'readAfter'>,
  time: string,
): Promise<Cursor | undefined> {
  let found: Cursor | undefined;
  let end = head().sequence;
  while ((found?.sequence ?? 0) < end) {
    const middle = Math.floor(((found?.sequence ?? 0) + end) / 2);
    const [line] = await readAfter(middle, 1);
    // A repair may have left a gap there.
    if (line === undefined || line.sequence > end) end = middle;
    else if (Date.parse(parseLineTail(line).received_at) < Date.parse(time)) found = line;
    else end = middle;
  }
  return found === undefined ? undefined : { sequence: found.sequence, digest: found.digest };
}
