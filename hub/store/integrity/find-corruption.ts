/**
 * Scans a log for corrupt regions and for the points where valid lines resume, without modifying the log. A line after
 * a corrupt region counts as valid only if the hash chain verifies it. Verification uses the previous line, or the next
 * line if the previous one is lost.
 */
import { type Cursor, LF, type LineParts, splitLine } from '../../../core/protocol/log-line';
import { sha256Hex } from '../../../core/machine/files/sha256';
import type { DataFiles } from '../../data-dir/data-directory';
import type { Disk } from '../../data-dir/disk';
import type { Meta } from '../../data-dir/meta-file';
import { closeAfter } from '../../data-dir/durable-file';
import { tryParseJson } from '../../../core/base/try-parse-json';
import { ChainChecker, readDigest, emptyLogEnd, type LogEnd, readLineType } from './hash-chain';
import { type LineChunk, readChunks } from './read-chunks';
import { openRecoveredLog } from './interrupted-writes';

export interface BadRegion {
  readonly offset: number;
  /** The region's length in bytes. The length is 0 if lines were deleted rather than corrupted. */
  readonly length: number;
  /** The 1-based number of the region's first line. `lines` is the region's line count. */
  readonly lineNumber: number;
  readonly lines: number;
  readonly reason: string;
  /** The lost sequence numbers. Undefined if the region only contains extra lines. */
  readonly lost: { readonly first: number; readonly last: number } | undefined;
  /**
   * The SHA-256 of the first valid line after the region. Once the region is removed, the hash chain can no longer
   * verify that line.
   */
  readonly nextSha256: string | undefined;
  /**
   * Whether the hash chain verifies the first line after the region. If false, that line looks valid but can't be
   * verified.
   */
  readonly nextIsProven: boolean;
  readonly atEnd: boolean;
}

export interface BadLine {
  /** The 1-based line number. */
  readonly lineNumber: number;
  readonly offset: number;
  readonly reason: string;
  readonly expected: number;
}

/** The scan result. `head` is the last valid line in the file, and `end` is the last one before any corruption. */
export type Survey = ReturnType<Surveyor['finish']>;

export interface SurveyOptions {
  /** A verified position to start from. Defaults to the start of the log. */
  readonly from?: LogEnd | undefined;
  /** Called in order with each run of valid lines and their parsed parts, until the first corrupt line is reached. */
  readonly onLines?: (bytes: Uint8Array, parts: readonly LineParts[]) => void;
  readonly onProgress?: ((doneBytes: number, allBytes: number) => void) | undefined;
}

/** A line that may be valid but can't be verified, because the previous line is lost. */
interface Unproven extends Cursor, Pick<BadLine, 'offset' | 'lineNumber'> {
  readonly end: number;
  /**
   * Whether the line belongs to a later batch than the one in which the region starts. If so, the region isn't a torn
   * write.
   */
  readonly isLater: boolean;
  readonly sha256: string;
}

interface OpenRegion extends BadLine {
  /** The sequence number and digest stated in the previous line, if that line is readable. */
  stated?: Cursor | undefined;
  unproven?: Unproven | undefined;
  /** The highest sequence number among the region's lines that belong to later batches. */
  lastLater: number;
}

class Surveyor {
  private readonly regions: BadRegion[] = [];
  private readonly gaps: Meta['gaps'];
  private readonly mark: Meta['watermark'] | undefined;
  private lineNumber: number;
  private checker: ChainChecker;
  private open: OpenRegion | undefined;
  private firstBad: BadLine | undefined;
  /** Whether a later batch follows the first bad line. */
  private overtaken = false;
  /** Whether a valid line ends at the watermark and matches its sequence and digest. */
  private markSeen: boolean;

  constructor(
    private end: LogEnd,
    meta: Pick<Meta, 'gaps' | 'watermark'> | undefined,
    private readonly onLines: SurveyOptions['onLines'],
  ) {
    this.gaps = meta?.gaps ?? [];
    this.mark = meta?.watermark;
    this.checker = new ChainChecker(end, this.gaps);
    this.lineNumber = end.lines;
    this.markSeen = this.isAtMark() || (this.mark?.length ?? 0) < end.length;
  }

  visit({ bytes, offset, fault }: LineChunk): void {
    if (fault !== undefined) {
      this.line(new Uint8Array(0), offset, fault);
      return;
    }
    const good: LineParts[] = [];
    let next: number;
    for (let start = 0; start < bytes.length; start = next) {
      next = bytes.indexOf(LF, start) + 1;
      const parts = this.firstBad === undefined ? this.checker.check(bytes, start, next - 1) : '';
      if (typeof parts === 'string') this.line(bytes.subarray(start, next - 1), offset + start);
      else {
        good.push(parts);
        this.end = { ...this.checker.head, length: offset + next, lines: ++this.lineNumber };
        this.markSeen ||= this.isAtMark();
      }
    }
    if (good.length > 0) this.onLines?.(bytes.subarray(0, this.end.length - offset), good);
  }

  private isAtMark(): boolean {
    const { sequence, digest, length } = this.end;
    return length === this.mark?.length && sequence === this.mark.sequence && digest === this.mark.digest;
  }

  /** @param fault the reason the bytes aren't a complete line, if any */
  private line(line: Uint8Array, offset: number, fault?: string): void {
    this.lineNumber++;
    const { lineNumber, checker } = this;
    const { expected } = checker;
    const verdict = fault ?? checker.check(line, 0, line.length);
    const parts = fault ?? (typeof verdict === 'string' ? splitLine(line) : verdict);
    if (typeof verdict === 'string') this.firstBad ??= { lineNumber, offset, reason: verdict, expected };
    if (typeof parts !== 'string' && parts.batchFirst > (this.firstBad?.expected ?? Infinity)) this.overtaken = true;
    if (typeof verdict !== 'string') this.close({ offset, lineNumber });
    else if (typeof parts === 'string') this.unreadable(offset, verdict);
    else this.readable(line, parts, this.openAt(offset, verdict), offset);
  }

  private openAt(offset: number, reason: string): OpenRegion {
    const { lineNumber } = this;
    const { expected } = this.checker;
    return (this.open ??= { offset, lineNumber, reason, expected, lastLater: 0 });
  }

  /**
   * Handles an unparsable line. If the previous line looks valid, it is kept, and a new corrupt region starts at the
   * unparsable line.
   */
  private unreadable(offset: number, reason: string): void {
    this.keepUnproven();
    const open = this.openAt(offset, reason);
    open.stated = undefined;
    open.unproven = undefined;
  }

  private readable(line: Uint8Array, parts: LineParts, open: OpenRegion, offset: number): void {
    const { stated, unproven, expected } = open;
    const at = { sequence: parts.sequence, digest: readDigest(line, parts) };
    if (stated !== undefined && stated.sequence >= expected && this.follows(stated, line)) {
      this.close(
        unproven ?? { ...at, offset, lineNumber: this.lineNumber, sha256: sha256Hex(line) },
        unproven === undefined,
      );
      return;
    }
    open.stated = at;
    if (parts.batchFirst > expected) open.lastLater = Math.max(open.lastLater, parts.sequence);
    // The line is corrupt if the previous line is readable but doesn't chain to it, or if its sequence number says that
    // it directly follows the last valid line.
    const mayBeGood = stated === undefined && parts.sequence > expected && this.isPlausible(line, parts, offset);
    open.unproven = mayBeGood
      ? {
          ...at,
          offset,
          end: offset + line.length + 1,
          lineNumber: this.lineNumber,
          isLater: parts.batchFirst > expected,
          sha256: sha256Hex(line),
        }
      : undefined;
  }

  /** Whether the line follows `before` in the hash chain. If so, verification continues from this line. */
  private follows(before: Cursor, line: Uint8Array): boolean {
    const checker = new ChainChecker(before, this.gaps);
    if (typeof checker.check(line, 0, line.length) === 'string') return false;
    this.checker = checker;
    return true;
  }

  private isPlausible(line: Uint8Array, parts: LineParts, offset: number): boolean {
    const { mark } = this;
    if (readLineType(line, parts) === undefined) return false;
    if (mark !== undefined && offset < mark.length && parts.sequence > mark.sequence) return false;
    return tryParseJson(Buffer.from(line).toString('utf8')) !== undefined;
  }

  /** Ends the corrupt region just before the unverified line, unless that line could be part of a torn write. */
  private keepUnproven(): void {
    const unproven = this.open?.unproven;
    if (unproven === undefined) return;
    const { isLater, digest, offset } = unproven;
    if (!isLater && digest !== this.mark?.digest && offset >= (this.mark?.length ?? 0)) return;
    this.checker = new ChainChecker(unproven, this.gaps);
    this.close(unproven, false);
  }

  /**
   * Ends the open region, if any.
   * @param next the first valid line after the region. Skipped sequence numbers count as lost.
   */
  private close(
    next: Pick<Unproven, 'offset' | 'lineNumber'> & Partial<Unproven>,
    nextIsProven = true,
    atEnd = false,
  ): void {
    const { open } = this;
    if (open === undefined) return;
    this.open = undefined;
    const { offset, lineNumber, reason, expected } = open;
    const last = (next.sequence ?? 0) - 1;
    this.regions.push({
      offset,
      length: next.offset - offset,
      lineNumber,
      lines: next.lineNumber - lineNumber,
      reason,
      lost: last < expected ? undefined : { first: expected, last },
      nextSha256: next.sha256,
      nextIsProven,
      atEnd,
    });
  }

  finish(fileBytes: number) {
    // The last line can't be verified against a later line, because there isn't one.
    if (this.open?.unproven?.end === fileBytes) this.keepUnproven();
    const last = Math.max(this.mark?.sequence ?? 0, this.open?.lastLater ?? 0);
    this.close({ offset: fileBytes, lineNumber: this.lineNumber + 1, sequence: last + 1 }, true, true);
    const { regions, checker, end, firstBad, overtaken, markSeen } = this;
    return { regions, head: checker.head, fileBytes, end, firstBad, overtaken, markSeen };
  }
}

/** @param meta the log's meta.json, if available */
export async function surveyLog(
  disk: Disk,
  files: DataFiles,
  hubId: string,
  meta: Pick<Meta, 'gaps' | 'watermark'> | undefined,
  { from = emptyLogEnd(hubId), onLines, onProgress }: SurveyOptions,
): Promise<Survey> {
  return closeAfter(await openRecoveredLog(disk, files, meta?.watermark.length), async (log) => {
    const fileBytes = await log.size();
    const surveyor = new Surveyor(from, meta, onLines);
    for await (const stretch of readChunks(log, from.length, fileBytes)) {
      onProgress?.(stretch.offset, fileBytes);
      surveyor.visit(stretch);
    }
    return surveyor.finish(fileBytes);
  });
}
