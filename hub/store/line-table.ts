/** Tracks each log line's offset, and each block's CRC-32 at the time the block was verified. */

import { crc32 } from 'node:zlib';

const INITIAL_CAPACITY = 1024;
/** The table's growth factor. A log can have millions of lines, so the factor is kept well below 2 to save memory. */
const GROWTH_FACTOR = 1.25;
/** A block is full when it has this many lines or this many bytes. */
const BLOCK_LINES = 64;
const BLOCK_BYTES = 64 * 1024;

export interface LineBlock {
  readonly number: number;
  /** The block's range of line ordinals, from `first` (inclusive) to `end` (exclusive). */
  readonly first: number;
  end: number;
  readonly offset: number;
  endOffset: number;
  crc: number;
}

function extendCrc(block: LineBlock | undefined, bytes: Uint8Array): void {
  if (block !== undefined) block.crc = crc32(bytes, block.crc);
}

export class LineTable {
  /** The blocks in order. The last one grows with the log. */
  readonly blocks: LineBlock[] = [];
  private lengths = new Uint32Array(INITIAL_CAPACITY);
  /** The number of lines. */
  count = 0;
  /** The total size of the lines, in bytes. */
  length = 0;

  /**
   * Appends verified lines.
   * @param lengths the line lengths, including newlines
   */
  append(bytes: Uint8Array, lengths: Iterable<number>): void {
    let block = this.blocks.at(-1);
    let crcOffset = 0;
    let endOffset = 0;

    for (const length of lengths) {
      if (
        block === undefined ||
        block.end - block.first >= BLOCK_LINES ||
        block.endOffset - block.offset >= BLOCK_BYTES
      ) {
        extendCrc(block, bytes.subarray(crcOffset, endOffset));
        crcOffset = endOffset;
        const { count, length: offset } = this;
        block = { number: this.blocks.length, first: count, end: count, offset, endOffset: offset, crc: 0 };
        this.blocks.push(block);
      }

      if (this.count === this.lengths.length) {
        const largerLengths = new Uint32Array(Math.ceil(this.count * GROWTH_FACTOR) + INITIAL_CAPACITY);
        largerLengths.set(this.lengths);
        this.lengths = largerLengths;
      }

      this.lengths[this.count] = length;
      block.end = ++this.count;
      this.length += length;
      block.endOffset = this.length;
      endOffset += length;
    }
    extendCrc(block, bytes.subarray(crcOffset, endOffset));
  }

  getLength(ordinal: number): number {
    if (ordinal < 0 || ordinal >= this.count) throw new Error(`no line ${ordinal} in the log`);
    return this.lengths[ordinal] ?? 0;
  }

  getOffset(ordinal: number): number {
    const { first, offset } = this.findBlock(ordinal);
    return this.lengths.subarray(first, ordinal).reduce((sum, length) => sum + length, offset);
  }

  findBlock(ordinal: number): LineBlock {
    return this.findLastBlock('first', ordinal);
  }

  blockAt(offset: number): LineBlock {
    return this.findLastBlock('offset', offset);
  }

  /** Finds the last block that starts at or before the given ordinal or offset. */
  private findLastBlock(key: 'first' | 'offset', value: number): LineBlock {
    let low = 0;
    let high = this.blocks.length - 1;
    while (low < high) {
      const middle = (low + high + 1) >>> 1;
      if ((this.blocks[middle]?.[key] ?? 0) <= value) low = middle;
      else high = middle - 1;
    }
    const block = this.blocks[low];
    if (block === undefined) throw new Error('the log has no lines');
    return block;
  }

  snapshot(): { readonly lengths: Uint32Array; readonly crcs: Uint32Array } {
    return { lengths: this.lengths.slice(0, this.count), crcs: Uint32Array.from(this.blocks, ({ crc }) => crc) };
  }

  /** Restores the table from a {@link snapshot}. Returns undefined if the block count doesn't match. */
  static restore(lengths: Uint32Array, crcs: Uint32Array): LineTable | undefined {
    const table = new LineTable();
    table.append(new Uint8Array(0), lengths);
    if (table.blocks.length !== crcs.length) return undefined;
    for (const block of table.blocks) block.crc = crcs[block.number] ?? 0;
    return table;
  }
}
