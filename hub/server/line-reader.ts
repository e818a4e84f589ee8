/** Reads the log for listeners and for `sync`, in ranges of limited size, and past its damaged parts. */
import { HubError } from '../../core/base/errors';
import type { Cursor } from '../../core/protocol/log-line';
import { PerUserQueue } from '../base/per-user-queue';
import type { LogLine, LogReader } from '../store/log-reader';
import {
  filterLines,
  type HiddenSequences,
  type LineFilter,
  getPartialFilter,
  toReaderCursor,
  reverseCursorHash,
} from './line-filter';

const READ_BYTES = 256 * 1024;
const PAGE_BYTES = 512 * 1024;
/** If the filter removes everything, the page is empty, but its cursor has advanced. */
const SCAN_BYTES = 4 * 1024 * 1024;

const bytesOf = (lines: readonly LogLine[]): number => lines.reduce((sum, line) => sum + line.bytes.length, 0);

export class LineReader {
  private readonly turns = new PerUserQueue();

  constructor(
    private readonly log: LogReader,
    private readonly hidden: HiddenSequences,
  ) {}

  visible(filter: LineFilter, lines: readonly LogLine[]): readonly LogLine[] {
    return filterLines(filter, lines, this.hidden);
  }

  /** After the cursor, or at the beginning of the log without one. @throws HubError `diverged` if it is not of this log */
  async startingAt(cursor: Cursor | undefined, filter: LineFilter) {
    const { log } = this;
    if (cursor === undefined) return { position: 0, filter };
    const position = cursor.sequence;
    // Nobody can tell whether the log still has this line.
    const isUnknown = position > 0 && (await log.readDamaged?.(position - 1)) !== undefined;
    if (!isUnknown && (await log.knows(cursor))) return { position, filter };
    if (isUnknown || (log.isDamaged?.() === true && (await log.knows(reverseCursorHash(cursor))))) {
      return { position, filter: getPartialFilter(filter) };
    }
    throw new HubError(
      'diverged',
      `The cursor at sequence ${cursor.sequence} does not match this hub's log (it ends at ${log.head().sequence}): ` +
        'the hub was restored. Read again from the start.',
    );
  }

  /** For one person after the other, so that nobody's many sessions hold up those of others. `last`: how far it was read */
  read(owner: string, position: number, maxBytes: number) {
    return this.turns.run(owner, async () => {
      try {
        const lines = await this.log.readAfter(position, maxBytes);
        return { lines, last: lines.at(-1)?.sequence ?? position, isWhole: true };
      } catch (error) {
        const part = await this.log.readDamaged?.(position);
        if (part === undefined) throw error;
        return { ...part, isWhole: false };
      }
    });
  }

  /**
   * Answers a `sync`. Both the bytes sent and the bytes scanned are limited.
   * @param to the last line to read; by default the end of the log @throws HubError see {@link startingAt}
   */
  async page(given: LineFilter, owner: string, cursor: Cursor | undefined, to: Cursor | undefined) {
    let { position, filter } = await this.startingAt(cursor, given);
    const last = to === undefined ? this.log.head().sequence : (await this.startingAt(to, given)).position;
    let end = cursor;
    let scanned = 0;
    let kept = 0;
    const lines: LogLine[] = [];
    while (position < last && scanned < SCAN_BYTES && kept < PAGE_BYTES) {
      const range = await this.read(owner, position, READ_BYTES);
      if (range.last === position) break;
      const read = range.lines.filter((line) => line.sequence <= last);
      if (!range.isWhole) filter = getPartialFilter(filter);
      const wanted = this.visible(filter, read);
      lines.push(...wanted);
      scanned += bytesOf(read);
      kept += bytesOf(wanted);
      position = Math.min(range.last, last);
      const tip = read.at(-1);
      if (tip !== undefined) end = toReaderCursor(filter, tip);
    }
    return { lines, cursor: end ?? to ?? toReaderCursor(filter, this.log.head()), more: position < last };
  }
}
