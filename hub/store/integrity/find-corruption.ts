/**
 * Scans a log for corrupt regions and for the points where valid lines resume, without modifying the log. A line after
 * a corrupt region counts as valid only if the hash chain verifies it. Verification uses the previous line, or the next
 * line if the previous one is lost.
 */

import { tryParseJson } from '../../../core/base/try-parse-json';
import { sha256Hex } from '../../../core/machine/files/sha256';
import { type Cursor, LF, type LineParts, splitLine } from '../../../core/model/protocol/log-line';
import type { DataFiles } from '../../data-dir/data-directory';
import type { Disk } from '../../data-dir/disk';
import { closeAfter } from '../../data-dir/durable-file';
import type { Meta } from '../../data-dir/meta-file';
import { ChainChecker, readDigest, emptyLogEnd, hasIntactContent, type LogEnd, readLineType } from './hash-chain';
import { openRecoveredLog } from './interrupted-writes';
import { type LineChunk, readChunks } from './read-chunks';

export interface BadRegion {
  readonly offset: number;
  /** The region's length in bytes. The length is 0 if lines were deleted rather than corrupted. */
  readonly length: number;
  /** The 1-based number of the region's first line. */
  readonly lineNumber: number;
  readonly lineCount: number;
  readonly reason: string;
  /** The lost sequence numbers. Undefined if the region only contains extra lines. */
  readonly lostRange: { readonly first: number; readonly last: number } | undefined;
  /**
   * The SHA-256 of the first valid line after the region. Once the region is removed, the hash chain can no longer
   * verify that line.
   */
  readonly nextSha256: string | undefined;
  /**
   * Whether the hash chain verifies the first line after the region. If false, that line looks valid but can't be
   * verified.
   */
  readonly isNextLineVerified: boolean;
  readonly isAtEnd: boolean;
}

export interface BadLine {
  /** The 1-based line number. */
  readonly lineNumber: number;
  readonly offset: number;
  readonly reason: string;
  readonly expectedSequence: number;
}

/** The scan result. `head` is the last valid line in the file, and `end` is the last one before any corruption. */
export type LogScan = ReturnType<LogScanner['finish']>;

export interface ScanOptions {
  /** A verified position to start from. Defaults to the start of the log. */
  readonly from?: LogEnd | undefined;
  /** Called in order with each run of valid lines and their parsed parts, until the first corrupt line is reached. */
  readonly onLines?: (bytes: Uint8Array, parts: readonly LineParts[]) => void;
  readonly onProgress?: ((doneBytes: number, totalBytes: number) => void) | undefined;
}

/** A line that may be valid but can't be verified, because the previous line is lost. */
interface UnverifiedLine extends Cursor, Pick<BadLine, 'offset' | 'lineNumber'> {
  readonly end: number;
  /**
   * Whether the line belongs to a later batch than the one in which the region starts. If so, the region isn't a torn
   * write.
   */
  readonly isInLaterBatch: boolean;
  readonly sha256: string;
}

interface OpenRegion extends BadLine {
  /** The sequence number and digest stated in the previous line, if that line is readable. */
  statedCursor?: Cursor | undefined;
  unverifiedLine?: UnverifiedLine | undefined;
  /** The highest sequence number among the region's lines that belong to later batches. */
  lastLaterSequence: number;
}

class LogScanner {
  private readonly regions: BadRegion[] = [];
  private readonly gaps: Meta['gaps'];
  private readonly watermark: Meta['watermark'] | undefined;
  private lineNumber: number;
  private checker: ChainChecker;
  private openRegion: OpenRegion | undefined;
  private firstBadLine: BadLine | undefined;
  /** Whether a later batch follows the first bad line. */
  private hasLaterBatch = false;
  /** Whether a valid line ends at the watermark and matches its sequence and digest. */
  private hasSeenWatermark: boolean;

  constructor(
    private end: LogEnd,
    meta: Pick<Meta, 'gaps' | 'watermark'> | undefined,
    private readonly onLines: ScanOptions['onLines'],
  ) {
    this.gaps = meta?.gaps ?? [];
    this.watermark = meta?.watermark;
    this.checker = new ChainChecker(end, this.gaps);
    this.lineNumber = end.lines;
    this.hasSeenWatermark = this.isAtWatermark() || (this.watermark?.length ?? 0) < end.length;
  }

  visit({ bytes, offset, problem }: LineChunk): void {
    if (problem !== undefined) {
      this.checkLine(new Uint8Array(0), offset, problem);
      return;
    }
    const validLines: LineParts[] = [];
    let nextStart: number;
    for (let start = 0; start < bytes.length; start = nextStart) {
      nextStart = bytes.indexOf(LF, start) + 1;
      // After the first bad line, every line goes through the slower `checkLine`.
      const parts = this.firstBadLine === undefined ? this.checker.check(bytes, start, nextStart - 1) : undefined;
      if (parts === undefined || typeof parts === 'string')
        this.checkLine(bytes.subarray(start, nextStart - 1), offset + start);
      else {
        validLines.push(parts);
        this.end = { ...this.checker.head, length: offset + nextStart, lines: ++this.lineNumber };
        this.hasSeenWatermark ||= this.isAtWatermark();
      }
    }
    if (validLines.length > 0) this.onLines?.(bytes.subarray(0, this.end.length - offset), validLines);
  }

  private isAtWatermark(): boolean {
    const { sequence, digest, length } = this.end;
    return (
      length === this.watermark?.length && sequence === this.watermark.sequence && digest === this.watermark.digest
    );
  }

  /**
   * Checks a bad line, or any line after the first bad one. A valid line closes the open region, and a bad line opens
   * or extends one.
   *
   * @param problem the reason the bytes aren't a complete line, if any
   */
  private checkLine(line: Uint8Array, offset: number, problem?: string): void {
    this.lineNumber++;
    const { lineNumber, checker } = this;
    const { expectedSequence } = checker;
    const verdict = problem ?? checker.check(line, 0, line.length);
    const parts = problem ?? (typeof verdict === 'string' ? splitLine(line) : verdict);
    if (typeof verdict === 'string') this.firstBadLine ??= { lineNumber, offset, reason: verdict, expectedSequence };
    if (typeof parts !== 'string' && parts.batchFirst > (this.firstBadLine?.expectedSequence ?? Infinity))
      this.hasLaterBatch = true;
    if (typeof verdict !== 'string') this.closeRegion({ offset, lineNumber });
    else if (typeof parts === 'string') this.handleUnparsableLine(offset, verdict);
    else this.handleParsedLine(line, parts, this.ensureOpenRegion(offset, verdict), offset);
  }

  private ensureOpenRegion(offset: number, reason: string): OpenRegion {
    const { lineNumber } = this;
    const { expectedSequence } = this.checker;
    this.openRegion ??= { offset, lineNumber, reason, expectedSequence, lastLaterSequence: 0 };
    return this.openRegion;
  }

  /**
   * Handles an unparsable line. If the previous line looks valid, it is kept, and a new corrupt region starts at the
   * unparsable line.
   */
  private handleUnparsableLine(offset: number, reason: string): void {
    this.acceptUnverifiedLine();
    const openRegion = this.ensureOpenRegion(offset, reason);
    openRegion.statedCursor = undefined;
    openRegion.unverifiedLine = undefined;
  }

  /**
   * Handles a line that parses, but doesn't follow the last valid line. If it chains to the line just before it, the
   * region ends. Otherwise, it is remembered, so that the next line can be checked against it.
   */
  private handleParsedLine(line: Uint8Array, parts: LineParts, openRegion: OpenRegion, offset: number): void {
    const { statedCursor, unverifiedLine, expectedSequence } = openRegion;
    const cursor = { sequence: parts.sequence, digest: readDigest(line, parts) };
    if (
      statedCursor !== undefined &&
      statedCursor.sequence >= expectedSequence &&
      this.tryResumeChain(statedCursor, line)
    ) {
      this.closeRegion(
        unverifiedLine ?? { ...cursor, offset, lineNumber: this.lineNumber, sha256: sha256Hex(line) },
        unverifiedLine === undefined,
      );
      return;
    }

    openRegion.statedCursor = cursor;
    if (parts.batchFirst > expectedSequence)
      openRegion.lastLaterSequence = Math.max(openRegion.lastLaterSequence, parts.sequence);
    // The line is corrupt if the previous line is readable but doesn't chain to it, or if its sequence number says that
    // it directly follows the last valid line.
    const mayBeValid =
      statedCursor === undefined && parts.sequence > expectedSequence && this.isPlausible(line, parts, offset);
    openRegion.unverifiedLine = mayBeValid
      ? {
          ...cursor,
          offset,
          end: offset + line.length + 1,
          lineNumber: this.lineNumber,
          isInLaterBatch: parts.batchFirst > expectedSequence,
          sha256: sha256Hex(line),
        }
      : undefined;
  }

  /** Whether the line follows `previousCursor` in the hash chain. If so, verification continues from this line. */
  private tryResumeChain(previousCursor: Cursor, line: Uint8Array): boolean {
    const checker = new ChainChecker(previousCursor, this.gaps);
    if (typeof checker.check(line, 0, line.length) === 'string') return false;
    this.checker = checker;
    return true;
  }

  /** Whether a line looks valid on its own, without the hash chain. */
  private isPlausible(line: Uint8Array, parts: LineParts, offset: number): boolean {
    const { watermark } = this;
    if (readLineType(line, parts) === undefined || !hasIntactContent(line, parts)) return false;
    if (watermark !== undefined && offset < watermark.length && parts.sequence > watermark.sequence) return false;
    return tryParseJson(Buffer.from(line).toString('utf8')) !== undefined;
  }

  /** Ends the corrupt region just before the unverified line, unless that line could be part of a torn write. */
  private acceptUnverifiedLine(): void {
    const unverifiedLine = this.openRegion?.unverifiedLine;
    if (unverifiedLine === undefined) return;
    const { isInLaterBatch, digest, offset } = unverifiedLine;
    const isPastWatermark = digest !== this.watermark?.digest && offset >= (this.watermark?.length ?? 0);
    if (!isInLaterBatch && isPastWatermark) return;
    this.checker = new ChainChecker(unverifiedLine, this.gaps);
    this.closeRegion(unverifiedLine, false);
  }

  /**
   * Ends the open region, if any.
   * @param nextLine the first valid line after the region. Skipped sequence numbers count as lost.
   */
  private closeRegion(
    nextLine: Pick<UnverifiedLine, 'offset' | 'lineNumber'> & Partial<UnverifiedLine>,
    isNextLineVerified = true,
    isAtEnd = false,
  ): void {
    const { openRegion } = this;
    if (openRegion === undefined) return;
    this.openRegion = undefined;
    const { offset, lineNumber, reason, expectedSequence } = openRegion;
    const lastLostSequence = (nextLine.sequence ?? 0) - 1;
    this.regions.push({
      offset,
      length: nextLine.offset - offset,
      lineNumber,
      lineCount: nextLine.lineNumber - lineNumber,
      reason,
      lostRange: lastLostSequence < expectedSequence ? undefined : { first: expectedSequence, last: lastLostSequence },
      nextSha256: nextLine.sha256,
      isNextLineVerified,
      isAtEnd,
    });
  }

  finish(fileBytes: number) {
    // The last line can't be verified against a later line, because there isn't one.
    if (this.openRegion?.unverifiedLine?.end === fileBytes) this.acceptUnverifiedLine();
    const lastSequence = Math.max(this.watermark?.sequence ?? 0, this.openRegion?.lastLaterSequence ?? 0);
    this.closeRegion({ offset: fileBytes, lineNumber: this.lineNumber + 1, sequence: lastSequence + 1 }, true, true);
    const { regions, checker, end, firstBadLine, hasLaterBatch, hasSeenWatermark } = this;
    return {
      regions,
      head: checker.head,
      fileBytes,
      end,
      firstBadLine,
      hasLaterBatch,
      hasSeenWatermark,
    };
  }
}

/** @param meta the log's meta.json, if available */
export async function scanLog(
  disk: Disk,
  files: DataFiles,
  hubId: string,
  meta: Pick<Meta, 'gaps' | 'watermark'> | undefined,
  { from = emptyLogEnd(hubId), onLines, onProgress }: ScanOptions,
): Promise<LogScan> {
  return closeAfter(await openRecoveredLog(disk, files, meta?.watermark.length), async (log) => {
    const fileBytes = await log.size();
    const scanner = new LogScanner(from, meta, onLines);
    for await (const chunk of readChunks(log, from.length, fileBytes)) {
      onProgress?.(chunk.offset, fileBytes);
      scanner.visit(chunk);
    }
    return scanner.finish(fileBytes);
  });
}
