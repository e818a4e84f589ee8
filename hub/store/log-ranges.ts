/** Looks up and reads log entries. Never serves bytes that changed after they were verified. */
import { setImmediate } from 'node:timers/promises';
import { crc32 } from 'node:zlib';
import { entryKey } from '../../core/entry/entry';
import { HubError, onHubError } from '../../core/base/errors';
import {
  readAscii,
  CONTENT_HASH_CHARS,
  type Cursor,
  isRedactedLine,
  SPACE,
  splitLine,
} from '../../core/protocol/log-line';
import { type AlertCause, ALERTS, formatAlert } from '../monitoring/alerts';
import type { Meta } from '../data-dir/meta-file';
import type { IndexedEntry } from '../state/hub-state';
import { ChainChecker, emptyLogEnd } from './integrity/hash-chain';
import type { TextLocation } from './integrity/interrupted-writes';
import type { IndexTables } from './checkpoint';
import type { LineBlock } from './line-table';
import type { LogFile } from './log-file';
import { type LogLine, type PartialRead, StoredLine, parseLineTail } from './log-reader';
import { blankTexts, locateText } from './redaction';

export function toIndexedEntry(line: StoredLine): IndexedEntry {
  const { bytes, parts } = line;
  return {
    sequence: parts.sequence,
    type: readAscii(bytes, parts.typeStart, parts.typeEnd),
    supersedes: parseLineTail(line).supersedes,
    contentHash: readAscii(bytes, parts.contentHashStart, parts.contentHashStart + CONTENT_HASH_CHARS),
    isBlank: isRedactedLine(bytes, parts),
  };
}

type ReadBlock = LineBlock & { readonly bytes: Uint8Array };
type FoundText = { readonly sequence: number; readonly place: TextLocation; readonly isBlank: boolean };

export class LogRanges {
  private readonly damaged = new Map<number, AlertCause>();
  /** Settles when the redaction in progress has finished blanking its content. */
  private rewriting: Promise<void> | undefined;
  private rewrites = 0;
  protected isClosing = false;

  constructor(
    readonly log: LogFile,
    protected readonly tables: IndexTables,
    private readonly atStart: Meta,
    protected readonly warn: (message: string) => void,
  ) {}

  get isCorrupt(): boolean {
    return this.damaged.size > 0;
  }

  get alerts(): readonly AlertCause[] {
    return [...this.log.alerts, ...this.damaged.values()];
  }

  protected index(bytes: Uint8Array, added: readonly LogLine[]): void {
    const { lines, ids, marks } = this.tables;
    added.forEach((line, i) => {
      ids.add(entryKey(line), lines.count + i);
      if (line.type === 'mark') marks.push(lines.count + i);
    });
    lines.append(
      bytes,
      added.map((line) => line.bytes.length + 1),
    );
  }

  private linesUpTo(sequence: number): number {
    let lines = sequence;
    for (const gap of this.atStart.gaps) {
      if (gap.first <= sequence) lines -= Math.min(gap.last, sequence) - gap.first + 1;
    }
    return Math.min(lines, this.tables.lines.count);
  }

  /** Reads at least one whole line, up to roughly `maxBytes`. Stops before a corrupt block. */
  async readAfter(sequence: number, maxBytes: number): Promise<readonly LogLine[]> {
    const { lines } = this.tables;
    const first = this.linesUpTo(sequence);
    let end = first;
    for (let bytes = 0; end < lines.count; end++) {
      bytes += lines.lengthOf(end);
      if (end > first && bytes > maxBytes) break;
    }
    return first === end ? [] : this.read(first, end);
  }

  /** Returns the intact lines after `sequence` in a corrupt block, and the block's last sequence number. */
  async readCorrupt(sequence: number): Promise<PartialRead | undefined> {
    const { lines } = this.tables;
    const first = this.linesUpTo(sequence);
    const block = first < lines.count ? lines.blockOf(first) : undefined;
    if (block === undefined || !this.damaged.has(block.number)) return undefined;
    const lineAt = (ordinal: number): Promise<StoredLine | undefined> =>
      this.readOne(ordinal).catch(onHubError(() => undefined));
    const bytes = await this.log.read(block.offset, block.endOffset);
    const good: LogLine[] = [];
    // Verify each line against the sequence number and digest stated in the previous line.
    let before: Cursor | undefined =
      block.first === 0 ? emptyLogEnd(this.atStart.hub_id) : await lineAt(block.first - 1);
    for (let [ordinal, at] = [block.first, 0]; ordinal < block.end; ordinal++) {
      const end = at + lines.lengthOf(ordinal) - 1;
      const line = typeof splitLine(bytes, at, end) === 'string' ? undefined : new StoredLine(bytes.subarray(at, end));
      const isGood =
        before !== undefined && typeof new ChainChecker(before, this.atStart.gaps).check(bytes, at, end) !== 'string';
      if (isGood && line !== undefined && line.sequence > sequence) good.push(line);
      before = line;
      at = end + 1;
    }
    const next = block.end < lines.count ? await lineAt(block.end) : undefined;
    const last = next === undefined ? before?.sequence : next.sequence - 1;
    return { lines: good, last: Math.max(last ?? 0, good.at(-1)?.sequence ?? 0, sequence + 1) };
  }

  /** Reads the blocks that contain these lines. Retries if a redaction ran during the read. */
  private async blocksOf(first: number, end: number): Promise<readonly ReadBlock[]> {
    const { lines } = this.tables;
    for (;;) {
      await this.rewriting;
      const { rewrites } = this;
      // Copy the blocks, because the last one keeps growing.
      const blocks = lines.blocks
        .slice(lines.blockOf(first).number, lines.blockOf(end - 1).number + 1)
        .map((block) => ({ ...block }));
      const start = blocks[0]?.offset ?? 0;
      const bytes = await this.log.read(start, blocks.at(-1)?.endOffset ?? start);
      if (rewrites !== this.rewrites) continue;
      return blocks.map((block) => ({
        ...block,
        bytes: bytes.subarray(block.offset - start, block.endOffset - start),
      }));
    }
  }

  private async read(first: number, end: number): Promise<readonly StoredLine[]> {
    const found: StoredLine[] = [];
    for (const block of await this.blocksOf(first, end)) {
      const fault = this.faultIn(block);
      if (fault !== undefined && found.length === 0) throw fault;
      if (fault !== undefined) break;
      for (let [ordinal, at] = [block.first, 0]; ordinal < Math.min(end, block.end); ordinal++) {
        const next = at + this.tables.lines.lengthOf(ordinal);
        if (ordinal >= first) found.push(new StoredLine(block.bytes.subarray(at, next - 1)));
        at = next;
      }
    }
    return found;
  }

  private async readBlock({ first }: LineBlock): Promise<ReadBlock> {
    const [block] = await this.blocksOf(first, first + 1);
    if (block === undefined) throw new Error(`no line ${first} in the log`);
    return block;
  }

  private async readOne(ordinal: number): Promise<StoredLine> {
    const [line] = await this.read(ordinal, ordinal + 1);
    if (line === undefined) throw new Error(`no line ${ordinal} in the log`);
    return line;
  }

  /** @returns an error if the block has changed since the hub verified it */
  private faultIn(block: ReadBlock): HubError | undefined {
    if (crc32(block.bytes) !== block.crc) this.noteDamage(block, 'the data changed after the hub verified it');
    const fault = this.damaged.get(block.number);
    return fault && new HubError('store_failed', fault.what, { advice: ALERTS.log_damaged });
  }

  /** Marks the block as corrupt so that it is no longer served. */
  private noteDamage({ number, first, end, offset, endOffset }: LineBlock, reason: string): void {
    if (this.damaged.has(number)) return;
    const where = `lines ${first + 1} to ${end} at bytes ${offset} to ${endOffset}`;
    const what = `${this.log.path} is corrupt (${where}: ${reason}). The hub is not serving those lines.`;
    this.damaged.set(number, { name: 'log_damaged', what });
    this.warn(formatAlert({ name: 'log_damaged', what }));
  }

  /**
   * Verifies the log in the background. Background verification is needed when the hub starts from a checkpoint,
   * because startup then skips most lines.
   */
  protected async verifyAll(): Promise<void> {
    for (const block of [...this.tables.lines.blocks]) {
      if (this.isClosing) return;
      await this.readBlock(block)
        .then((read) => void this.faultIn(read))
        .catch(onHubError(({ message }) => this.noteDamage(block, message)));
      // Yield to the event loop.
      await setImmediate();
    }
  }

  async digestAt(sequence: number): Promise<string | undefined> {
    const ordinal = this.linesUpTo(sequence) - 1;
    const line = ordinal < 0 ? undefined : await this.readOne(ordinal);
    return line?.sequence === sequence ? line.digest : undefined;
  }

  async marks(): Promise<readonly LogLine[]> {
    const found: LogLine[] = [];
    for (const ordinal of this.tables.marks) found.push(await this.readOne(ordinal));
    return found;
  }

  /** Locates the content of these entries, including already blanked content. Skips corrupt blocks. */
  protected async textsOf(sequences: readonly number[]): Promise<readonly FoundText[]> {
    const { lines } = this.tables;
    const places: FoundText[] = [];
    for (const sequence of new Set(sequences)) {
      const ordinal = this.linesUpTo(sequence) - 1;
      if (ordinal < 0 || this.damaged.has(lines.blockOf(ordinal).number)) continue;
      const { bytes, parts } = await this.readOne(ordinal);
      if (parts.sequence !== sequence) continue;
      places.push({
        sequence,
        place: locateText(bytes, parts, lines.offsetOf(ordinal)),
        isBlank: isRedactedLine(bytes, parts),
      });
    }
    return places;
  }

  /**
   * Blanks entry content. Reads are blocked until blanking is done.
   * @throws a file system error, or HubError for a corrupt block
   */
  protected async blank(places: readonly TextLocation[]): Promise<void> {
    const { lines } = this.tables;
    const blocks = new Map<LineBlock, ReadBlock>();
    for (const { offset, length } of places) {
      const block = lines.blockAt(offset);
      const read = blocks.get(block) ?? (await this.readBlock(block));
      const fault = blocks.has(block) ? undefined : this.faultIn(read);
      if (fault !== undefined) throw fault;
      blocks.set(block, read);
      read.bytes.fill(SPACE, offset - block.offset, offset - block.offset + length);
    }
    this.rewrites++;
    const written = this.log.rewrite((file) => blankTexts(file, places));
    this.rewriting = written.then(
      () => {
        for (const [block, { bytes }] of blocks) block.crc = crc32(bytes);
      },
      () => undefined,
    );
    await this.rewriting;
    this.rewriting = undefined;
    await written;
  }

  /** @throws HubError `store_failed` if the entry may be in a corrupt block */
  async find(key: string): Promise<StoredLine | undefined> {
    for (const ordinal of this.tables.ids.candidates(key) ?? []) {
      const line = await this.readOne(ordinal);
      if (entryKey(line) === key) return line;
    }
    return undefined;
  }

  /** Looks up several keys, and returns the entries that exist. */
  async known(keys: readonly string[]): Promise<ReadonlyMap<string, IndexedEntry | HubError>> {
    const found = new Map<string, IndexedEntry | HubError>();
    for (const key of keys) {
      // Fast path: almost every key is new, and a new key needs no disk read.
      if (this.tables.ids.candidates(key) === undefined) continue;
      const entry = await this.find(key)
        .then((line) => line && toIndexedEntry(line))
        .catch(onHubError((error) => error));
      if (entry !== undefined) found.set(key, entry);
    }
    return found;
  }
}
