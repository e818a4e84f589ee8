/** Looks up and reads log entries. Never serves bytes that changed after they were verified. */

import { setImmediate } from 'node:timers/promises';
import { crc32 } from 'node:zlib';
import { HubError, onHubError } from '../../core/base/errors';
import { entryKey } from '../../core/model/entry/entry';
import {
  readAscii,
  CONTENT_HASH_CHARS,
  type Cursor,
  isRedactedLine,
  SPACE,
  splitLine,
} from '../../core/model/protocol/log-line';
import type { Meta } from '../data-dir/meta-file';
import { type AlertCause, ALERTS, formatAlert } from '../monitoring/alerts';
import type { IndexedEntry } from '../state/hub-state';
import type { IndexTables } from './checkpoint';
import { ChainChecker, emptyLogEnd } from './integrity/hash-chain';
import type { TextLocation } from './integrity/interrupted-writes';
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
type ContentLocation = { readonly sequence: number; readonly location: TextLocation; readonly isBlank: boolean };

/** Lines that are looked up one after another are often in the same few blocks. */
const MAX_CACHED_BLOCKS = 8;

export class LogRanges {
  /** The verified blocks that single lines were last read from, by block number. */
  private readonly cachedBlocks = new Map<number, ReadBlock>();
  private readonly corruptBlocks = new Map<number, AlertCause>();
  /** Settles when the redaction in progress has finished blanking its content. */
  private pendingRewrite: Promise<void> | undefined;
  private rewriteCount = 0;
  protected isClosing = false;

  constructor(
    readonly log: LogFile,
    protected readonly tables: IndexTables,
    private readonly initialMeta: Meta,
    protected readonly warn: (message: string) => void,
  ) {}

  get isCorrupt(): boolean {
    return this.corruptBlocks.size > 0;
  }

  get alerts(): readonly AlertCause[] {
    return [...this.log.alerts, ...this.corruptBlocks.values()];
  }

  protected indexLines(bytes: Uint8Array, newLines: readonly LogLine[]): void {
    const { lines, ids, marks } = this.tables;
    newLines.forEach((line, index) => {
      ids.add(entryKey(line), lines.count + index);
      if (line.type === 'mark') marks.push(lines.count + index);
    });
    lines.append(
      bytes,
      newLines.map((line) => line.bytes.length + 1),
    );
  }

  /** Counts the lines up to and including a sequence number. That is fewer than the number if the log has gaps. */
  private countLinesUpTo(sequence: number): number {
    let lineCount = sequence;
    for (const gap of this.initialMeta.gaps) {
      if (gap.first <= sequence) lineCount -= Math.min(gap.last, sequence) - gap.first + 1;
    }
    return Math.min(lineCount, this.tables.lines.count);
  }

  /** Reads at least one whole line, up to roughly `maxBytes`. Stops before a corrupt block. */
  async readAfter(sequence: number, maxBytes: number): Promise<readonly LogLine[]> {
    const { lines } = this.tables;
    const firstOrdinal = this.countLinesUpTo(sequence);
    let endOrdinal = firstOrdinal;
    for (let bytes = 0; endOrdinal < lines.count; endOrdinal++) {
      bytes += lines.getLength(endOrdinal);
      if (endOrdinal > firstOrdinal && bytes > maxBytes) break;
    }
    return firstOrdinal === endOrdinal ? [] : this.read(firstOrdinal, endOrdinal);
  }

  /** Returns the intact lines after `sequence` in a corrupt block, and the block's last sequence number. */
  async readCorrupt(sequence: number): Promise<PartialRead | undefined> {
    const { lines } = this.tables;
    const firstOrdinal = this.countLinesUpTo(sequence);
    const block = firstOrdinal < lines.count ? lines.findBlock(firstOrdinal) : undefined;
    if (block === undefined || !this.corruptBlocks.has(block.number)) return undefined;

    const tryReadLine = (ordinal: number): Promise<StoredLine | undefined> =>
      this.readLine(ordinal).catch(onHubError(() => undefined));
    const bytes = await this.log.read(block.offset, block.endOffset);
    const intactLines: LogLine[] = [];
    // Verify each line against the sequence number and digest stated in the previous line.
    let previousLine: Cursor | undefined =
      block.first === 0 ? emptyLogEnd(this.initialMeta.hub_id) : await tryReadLine(block.first - 1);
    for (let ordinal = block.first, offset = 0; ordinal < block.end; ordinal++) {
      const end = offset + lines.getLength(ordinal) - 1;
      const line =
        typeof splitLine(bytes, offset, end) === 'string' ? undefined : new StoredLine(bytes.subarray(offset, end));
      const isIntact =
        previousLine !== undefined &&
        typeof new ChainChecker(previousLine, this.initialMeta.gaps).check(bytes, offset, end) !== 'string';
      if (isIntact && line !== undefined && line.sequence > sequence) intactLines.push(line);
      previousLine = line;
      offset = end + 1;
    }

    const nextLine = block.end < lines.count ? await tryReadLine(block.end) : undefined;
    const lastSequence = nextLine === undefined ? previousLine?.sequence : nextLine.sequence - 1;
    return {
      lines: intactLines,
      lastSequence: Math.max(lastSequence ?? 0, intactLines.at(-1)?.sequence ?? 0, sequence + 1),
    };
  }

  /** Reads the blocks that contain these lines. Retries if a redaction ran during the read. */
  private async readBlocks(firstOrdinal: number, endOrdinal: number): Promise<readonly ReadBlock[]> {
    const { lines } = this.tables;
    for (;;) {
      await this.pendingRewrite;
      const { rewriteCount } = this;
      // Copy the blocks, because the last one keeps growing.
      const blocks = lines.blocks
        .slice(lines.findBlock(firstOrdinal).number, lines.findBlock(endOrdinal - 1).number + 1)
        .map((block) => ({ ...block }));
      const start = blocks[0]?.offset ?? 0;
      const bytes = await this.log.read(start, blocks.at(-1)?.endOffset ?? start);
      if (rewriteCount !== this.rewriteCount) continue;
      return blocks.map((block) => ({
        ...block,
        bytes: bytes.subarray(block.offset - start, block.endOffset - start),
      }));
    }
  }

  private async read(firstOrdinal: number, endOrdinal: number): Promise<readonly StoredLine[]> {
    const lines: StoredLine[] = [];
    for (const block of await this.readBlocks(firstOrdinal, endOrdinal)) {
      const error = this.checkBlock(block);
      if (error !== undefined && lines.length === 0) throw error;
      if (error !== undefined) break;
      for (let ordinal = block.first, offset = 0; ordinal < Math.min(endOrdinal, block.end); ordinal++) {
        const nextOffset = offset + this.tables.lines.getLength(ordinal);
        if (ordinal >= firstOrdinal) lines.push(new StoredLine(block.bytes.subarray(offset, nextOffset - 1)));
        offset = nextOffset;
      }
    }
    return lines;
  }

  private async readBlock({ first: firstOrdinal }: LineBlock): Promise<ReadBlock> {
    const [block] = await this.readBlocks(firstOrdinal, firstOrdinal + 1);
    if (block === undefined) throw new Error(`no line ${firstOrdinal} in the log`);
    return block;
  }

  private async readLine(ordinal: number): Promise<StoredLine> {
    const { lines } = this.tables;
    const block = await this.readCachedBlock(ordinal);
    const start = lines.getOffset(ordinal) - block.offset;
    // Copy the line, so that a caller who keeps many scattered lines doesn't keep all their blocks in memory.
    return new StoredLine(Buffer.from(block.bytes.subarray(start, start + lines.getLength(ordinal) - 1)));
  }

  /** @throws HubError if the block with this line is corrupt */
  private async readCachedBlock(ordinal: number): Promise<ReadBlock> {
    const { cachedBlocks, rewriteCount } = this;
    const lineBlock = this.tables.lines.findBlock(ordinal);
    const cachedBlock = cachedBlocks.get(lineBlock.number);
    // The last block may have grown since it was cached.
    if (cachedBlock !== undefined && ordinal < cachedBlock.end) return cachedBlock;

    const block = await this.readBlock(lineBlock);
    const error = this.checkBlock(block);
    if (error !== undefined) throw error;
    // If a redaction has started meanwhile, these bytes may have the erased text.
    if (rewriteCount !== this.rewriteCount) return block;

    cachedBlocks.set(block.number, block);
    const [oldestNumber = 0] = cachedBlocks.keys();
    if (cachedBlocks.size > MAX_CACHED_BLOCKS) cachedBlocks.delete(oldestNumber);
    return block;
  }

  /** @returns an error if the block has changed since the hub verified it */
  private checkBlock(block: ReadBlock): HubError | undefined {
    if (crc32(block.bytes) !== block.crc) this.markCorrupt(block, 'the data changed after the hub verified it');
    const alert = this.corruptBlocks.get(block.number);
    return alert && new HubError('store_failed', alert.what, { advice: ALERTS.log_damaged });
  }

  /** Marks the block as corrupt so that it is no longer served. */
  private markCorrupt({ number, first: firstOrdinal, end, offset, endOffset }: LineBlock, reason: string): void {
    if (this.corruptBlocks.has(number)) return;
    this.cachedBlocks.delete(number);
    const location = `lines ${firstOrdinal + 1} to ${end} at bytes ${offset} to ${endOffset}`;
    const message = `${this.log.path} is corrupt (${location}: ${reason}). The hub is not serving those lines.`;
    this.corruptBlocks.set(number, { name: 'log_damaged', what: message });
    this.warn(formatAlert({ name: 'log_damaged', what: message }));
  }

  /**
   * Verifies the log in the background. Background verification is needed when the hub starts from a checkpoint,
   * because startup then skips most lines.
   */
  protected async verifyAll(): Promise<void> {
    for (const block of [...this.tables.lines.blocks]) {
      if (this.isClosing) return;
      await this.readBlock(block)
        .then((loadedBlock) => void this.checkBlock(loadedBlock))
        .catch(onHubError(({ message }) => this.markCorrupt(block, message)));
      // Yield to the event loop.
      await setImmediate();
    }
  }

  async digestAt(sequence: number): Promise<string | undefined> {
    const [line] = await this.readLines([sequence]);
    return line?.digest;
  }

  async readLines(sequences: readonly number[]): Promise<readonly LogLine[]> {
    const lines: LogLine[] = [];
    for (const sequence of sequences.toSorted((a, b) => a - b)) {
      const ordinal = this.countLinesUpTo(sequence) - 1;
      const line = ordinal < 0 ? undefined : await this.readLine(ordinal);
      if (line?.sequence === sequence) lines.push(line);
    }
    return lines;
  }

  async marks(): Promise<readonly LogLine[]> {
    const marks: LogLine[] = [];
    for (const ordinal of this.tables.marks) marks.push(await this.readLine(ordinal));
    return marks;
  }

  /** Locates the content of these entries, including already blanked content. Skips corrupt blocks. */
  protected async locateContent(sequences: readonly number[]): Promise<readonly ContentLocation[]> {
    const { lines } = this.tables;
    const locations: ContentLocation[] = [];
    for (const sequence of new Set(sequences)) {
      const ordinal = this.countLinesUpTo(sequence) - 1;
      if (ordinal < 0 || this.corruptBlocks.has(lines.findBlock(ordinal).number)) continue;
      const { bytes, parts } = await this.readLine(ordinal);
      if (parts.sequence !== sequence) continue;
      locations.push({
        sequence,
        location: locateText(bytes, parts, lines.getOffset(ordinal)),
        isBlank: isRedactedLine(bytes, parts),
      });
    }
    return locations;
  }

  /**
   * Blanks entry content. Reads are blocked until blanking is done.
   * @throws a file system error, or HubError for a corrupt block
   */
  protected async blankContent(locations: readonly TextLocation[]): Promise<void> {
    const { lines } = this.tables;
    const blocks = new Map<LineBlock, ReadBlock>();
    for (const { offset, length } of locations) {
      const block = lines.blockAt(offset);
      const loadedBlock = blocks.get(block) ?? (await this.readBlock(block));
      const error = blocks.has(block) ? undefined : this.checkBlock(loadedBlock);
      if (error !== undefined) throw error;
      blocks.set(block, loadedBlock);
      loadedBlock.bytes.fill(SPACE, offset - block.offset, offset - block.offset + length);
    }

    this.rewriteCount++;
    this.cachedBlocks.clear();
    const writePromise = this.log.rewrite((file) => blankTexts(file, locations));
    this.pendingRewrite = writePromise.then(
      () => {
        for (const [block, { bytes }] of blocks) block.crc = crc32(bytes);
      },
      () => undefined,
    );
    await this.pendingRewrite;
    this.pendingRewrite = undefined;
    await writePromise;
  }

  /** @throws HubError `store_failed` if the entry may be in a corrupt block */
  async find(key: string): Promise<StoredLine | undefined> {
    for (const ordinal of this.tables.ids.candidates(key) ?? []) {
      const line = await this.readLine(ordinal);
      if (entryKey(line) === key) return line;
    }
    return undefined;
  }

  /** Looks up several keys, and returns the entries that exist. */
  async findEntries(keys: readonly string[]): Promise<ReadonlyMap<string, IndexedEntry | HubError>> {
    const entries = new Map<string, IndexedEntry | HubError>();
    for (const key of keys) {
      // Fast path: almost every key is new, and a new key needs no disk read.
      if (this.tables.ids.candidates(key) === undefined) continue;
      const entry = await this.find(key)
        .then((line) => line && toIndexedEntry(line))
        .catch(onHubError((error) => error));
      if (entry !== undefined) entries.set(key, entry);
    }
    return entries;
  }
}
