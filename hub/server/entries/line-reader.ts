/** Reads the log in bounded ranges for listeners and `sync`, skipping corrupt parts. */

import { HubError } from '../../../core/base/errors';
import type { WithheldVersion } from '../../../core/model/entry/version-chains';
import type { Cursor } from '../../../core/model/protocol/log-line';
import type { HiddenEntries } from '../../engine/hidden-entries';
import { findWithheldParents } from '../../engine/withheld-parents';
import type { LogLine, LogReader } from '../../store/log-reader';
import { PerUserQueue } from '../common/per-user-queue';
import {
  filterLines,
  isVersionOrListed,
  type LineFilter,
  getPartialFilter,
  toReaderCursor,
  reverseCursorHash,
} from './line-filter';

const READ_BYTES = 256 * 1024;
const PAGE_BYTES = 512 * 1024;
/**
 * The maximum number of bytes scanned per page. If nothing matches, the page is empty but its cursor still advances.
 */
const SCAN_BYTES = 4 * 1024 * 1024;

const sumBytes = (lines: readonly LogLine[]): number => lines.reduce((sum, line) => sum + line.bytes.length, 0);

interface PageOptions {
  /** The last line to read. Defaults to the end of the log. */
  readonly to?: Cursor | undefined;
  /** If set, the first version of an entry is sent only if its ID is in this list. Later versions are always sent. */
  readonly versions_and?: readonly string[] | undefined;
}

export class LineReader {
  private readonly userQueue = new PerUserQueue();

  constructor(
    private readonly log: LogReader,
    private readonly hiddenEntries: Pick<HiddenEntries, 'sequences' | 'keys' | 'toPublicLines'>,
  ) {}

  filterVisible(filter: LineFilter, lines: readonly LogLine[]): readonly LogLine[] {
    return this.hiddenEntries.toPublicLines(filterLines(filter, lines, this.hiddenEntries.sequences));
  }

  findWithheldParents(filter: LineFilter, lines: readonly LogLine[]): Promise<readonly WithheldVersion[]> {
    return findWithheldParents(this.log, this.hiddenEntries.keys, this.filterVisible(filter, lines));
  }

  /**
   * Returns the position to read from, which is just after the cursor or, without a cursor, the start of the log.
   * @throws HubError `diverged` if the cursor doesn't match
   */
  async resolveStart(cursor: Cursor | undefined, filter: LineFilter) {
    const { log } = this;
    if (cursor === undefined) return { position: 0, filter };
    const position = cursor.sequence;
    // If the cursor's line is corrupt, the cursor can't be verified.
    const isUnverifiable = position > 0 && (await log.readCorrupt?.(position - 1)) !== undefined;
    if (!isUnverifiable && (await log.hasCursor(cursor))) return { position, filter };
    // A reader that has skipped corrupt lines has an altered cursor. See line-filter.ts.
    if (isUnverifiable || (log.isCorrupt?.() === true && (await log.hasCursor(reverseCursorHash(cursor))))) {
      return { position, filter: getPartialFilter(filter) };
    }
    throw new HubError(
      'diverged',
      `The cursor at sequence ${cursor.sequence} does not match this hub's log (it ends at ${log.head().sequence}): ` +
        'the hub was restored. Sync again from the beginning.',
    );
  }

  /**
   * Reads a range of lines. Reads are queued per user, so that one user's sessions can't starve other users. In the
   * result, `lastSequence` is the last position that was read.
   */
  read(owner: string, position: number, maxBytes: number) {
    return this.userQueue.run(owner, async () => {
      try {
        const lines = await this.log.readAfter(position, maxBytes);
        return { lines, lastSequence: lines.at(-1)?.sequence ?? position, isIntact: true };
      } catch (error) {
        const intactPart = await this.log.readCorrupt?.(position);
        if (intactPart === undefined) throw error;
        return { ...intactPart, isIntact: false };
      }
    });
  }

  /**
   * Handles a `sync` request. Both the bytes sent and the bytes scanned are limited.
   * @throws HubError see {@link resolveStart}
   */
  async readPage(
    requestedFilter: LineFilter,
    owner: string,
    cursor: Cursor | undefined,
    { to, versions_and }: PageOptions,
  ) {
    const ids = versions_and && new Set(versions_and);
    let { position, filter } = await this.resolveStart(cursor, requestedFilter);
    const lastSequence =
      to === undefined ? this.log.head().sequence : (await this.resolveStart(to, requestedFilter)).position;

    let endCursor = cursor;
    let scannedBytes = 0;
    let pageBytes = 0;
    const lines: LogLine[] = [];
    while (position < lastSequence && scannedBytes < SCAN_BYTES && pageBytes < PAGE_BYTES) {
      const range = await this.read(owner, position, READ_BYTES);
      if (range.lastSequence === position) break;
      const scannedLines = range.lines.filter((line) => line.sequence <= lastSequence);

      if (!range.isIntact) filter = getPartialFilter(filter);
      const matchingLines = this.filterVisible(filter, scannedLines).filter(
        (line) => ids === undefined || isVersionOrListed(line, ids),
      );
      lines.push(...matchingLines);

      scannedBytes += sumBytes(scannedLines);
      pageBytes += sumBytes(matchingLines);
      position = Math.min(range.lastSequence, lastSequence);
      const lastLine = scannedLines.at(-1);
      if (lastLine !== undefined) endCursor = toReaderCursor(filter, lastLine);
    }

    const withheld = await this.findWithheldParents(filter, lines);
    return {
      // An entry may have been hidden in the meantime.
      lines: this.filterVisible(filter, lines),
      withheld,
      cursor: endCursor ?? to ?? toReaderCursor(filter, this.log.head()),
      hasMore: position < lastSequence,
    };
  }
}
