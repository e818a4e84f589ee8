/**
 * Decides which log lines a reader receives: those with the requested types and projects, subject to the token's read
 * limits. Identical filters have the same key, so that listeners can share frames.
 *
 * Readers skip corrupt parts of the log. A reader that has skipped lines still receives the intact ones, but every
 * cursor sent to it afterward is altered to indicate the gap. After a repair, the hub no longer recognizes the altered
 * cursors, so the reader starts over and receives the recovered entries.
 */

import type { Cursor } from '../../../core/model/protocol/log-line';
import { canRead, type ReadFilter, toReadFilter, type ReadLimits } from '../../../core/model/protocol/read-access';
import { type LogLine, type LogReader, parseMark, parseLineTail } from '../../store/log-reader';

export interface LineFilter {
  readonly key: string;
  /** The requested filter, narrowed to the reader's permissions. */
  readonly effectiveFilter: ReadFilter;
  /** Everything that the reader is allowed to read, whether or not it was requested. */
  readonly permissions: ReadFilter;
  /** Whether the reader has skipped a corrupt part of the log. */
  readonly isPartial?: boolean;
}

export const getPartialFilter = (filter: LineFilter): LineFilter =>
  filter.isPartial === true ? filter : { ...filter, key: `${filter.key}/part`, isPartial: true };

/**
 * Converts between a normal cursor and one that indicates skipped lines, by reversing the hash in the cursor's digest.
 */
export function reverseCursorHash({ sequence, digest }: Cursor): Cursor {
  const hashStart = digest.indexOf('.') + 1;
  return { sequence, digest: digest.slice(0, hashStart) + Buffer.from(digest.slice(hashStart)).reverse().toString() };
}

/** Returns the cursor to send to a reader with this filter. */
export const toReaderCursor = ({ isPartial }: LineFilter, { sequence, digest }: Cursor): Cursor =>
  isPartial === true ? reverseCursorHash({ sequence, digest }) : { sequence, digest };

const formatNames = (names: ReadonlySet<string> | undefined): string =>
  names === undefined ? '*' : [...names].sort().join(' ');
const getFilterKey = ({ types, origins }: ReadFilter): string => `${formatNames(types)}:${formatNames(origins)}`;

type Names = ReadonlySet<string> | undefined;
function intersect(a: Names, b: Names): Names {
  if (a === undefined) return b;
  if (b === undefined) return a;
  return a.intersection(b);
}

/**
 * Creates a filter.
 * @param project the reader's project, whose entries are included regardless of the requested origins
 */
export function createLineFilter(
  requestedLimits: ReadLimits,
  permissions = toReadFilter(),
  project?: string,
): LineFilter {
  const { types, origins } = toReadFilter(requestedLimits, project);
  const effectiveFilter = {
    types: intersect(types, permissions.types),
    origins: intersect(origins, permissions.origins),
  };
  return { key: `${getFilterKey(effectiveFilter)}/${getFilterKey(permissions)}`, effectiveFilter, permissions };
}

export const matchesEverything = ({ effectiveFilter }: LineFilter): boolean =>
  effectiveFilter.types === undefined && effectiveFilter.origins === undefined;

/**
 * Whether the reader receives a line. A mark is sent to every client that is allowed to read the marked entry, even if
 * the client no longer subscribes to that entry's type.
 */
export function matchesLine({ effectiveFilter, permissions }: LineFilter, line: LogLine): boolean {
  return line.type === 'mark' ? canRead(permissions, parseMark(line)) : canRead(effectiveFilter, line);
}

/** Whether a line is a mark, a new version of an entry, or an entry with one of these IDs. */
export const isVersionOrListed = (line: LogLine, ids: ReadonlySet<string>): boolean =>
  line.type === 'mark' || ids.has(line.id) || parseLineTail(line).supersedes !== undefined;

/** The sequence numbers of the entries that are withheld from all readers. */
type HiddenSequences = ReadonlySet<number>;

export function filterLines(
  filter: LineFilter,
  lines: readonly LogLine[],
  hiddenSequences: HiddenSequences,
): readonly LogLine[] {
  const visibleLines =
    hiddenSequences.size === 0 ? lines : lines.filter(({ sequence }) => !hiddenSequences.has(sequence));
  return matchesEverything(filter) ? visibleLines : visibleLines.filter((line) => matchesLine(filter, line));
}

/**
 * Uses binary search to find the last line received before the given time. Every engine stores the time that each line
 * was received, and these times are in order unless a clock was set back.
 * @returns undefined if no entry is older
 */
export async function findLastBefore(
  { head, readAfter }: Pick<LogReader, 'head' | 'readAfter'>,
  time: string,
): Promise<Cursor | undefined> {
  let lastMatch: Cursor | undefined;
  let end = head().sequence;
  while ((lastMatch?.sequence ?? 0) < end) {
    const middle = Math.floor(((lastMatch?.sequence ?? 0) + end) / 2);
    const [line] = await readAfter(middle, 1);
    // A repair may have left a gap at this position.
    if (line === undefined || line.sequence > end) end = middle;
    else if (Date.parse(parseLineTail(line).received_at) < Date.parse(time)) lastMatch = line;
    else end = middle;
  }
  return lastMatch === undefined ? undefined : { sequence: lastMatch.sequence, digest: lastMatch.digest };
}
