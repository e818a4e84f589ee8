/** Verifies the log's hash chain by checking each line's format, sequence number and digest. */

import { sha256, sha256Hex } from '../../../core/machine/files/sha256';
import { isEntryType, type LineType } from '../../../core/model/entry/entry';
import {
  readAscii,
  type Cursor,
  formatDigest,
  computeEmptyLogDigest,
  hasBytesAt,
  isRedactedLine,
  type LineParts,
  splitLine,
} from '../../../core/model/protocol/log-line';
import type { Gap, Watermark } from '../../data-dir/meta-file';

export interface LogEnd extends Cursor {
  readonly length: number;
  readonly lines: number;
}

export const toWatermark = ({ sequence, digest, length }: LogEnd): Watermark => ({ sequence, digest, length });

export function emptyLogEnd(hubId: string): LogEnd {
  return { sequence: 0, digest: computeEmptyLogDigest(hubId, sha256), length: 0, lines: 0 };
}

export function readLineType(bytes: Uint8Array, { typeStart, typeEnd }: LineParts): LineType | undefined {
  const type = readAscii(bytes, typeStart, typeEnd);
  return type === 'mark' || isEntryType(type) ? type : undefined;
}

/** Returns the digest stored in a line, without verifying it. */
export const readDigest = (bytes: Uint8Array, { digestStart, digestEnd }: LineParts): string =>
  readAscii(bytes, digestStart, digestEnd);

/** Whether a line's content matches its hash, or was redacted. Unlike the digest, this needs no previous line. */
export function hasIntactContent(bytes: Uint8Array, parts: LineParts): boolean {
  const contentHash = Buffer.from(sha256('base64url', bytes.subarray(parts.contentStart, parts.contentEnd)));
  return hasBytesAt(bytes, parts.contentHashStart, contentHash) || isRedactedLine(bytes, parts);
}

export class ChainChecker {
  private readonly gaps: ReadonlyMap<number, Gap>;

  /** @param head the position before the first line to check. Advances with each valid line. */
  constructor(
    public head: Cursor,
    gaps: readonly Gap[],
  ) {
    this.gaps = new Map(gaps.map((gap) => [gap.first, gap]));
  }

  get expectedSequence(): number {
    const { sequence } = this.head;
    return (this.gaps.get(sequence + 1)?.last ?? sequence) + 1;
  }

  /**
   * Checks a line. A valid line becomes the new head.
   * @returns the line's parts, or the reason that the line is invalid
   */
  check(bytes: Uint8Array, start: number, end: number): LineParts | string {
    const parts = splitLine(bytes, start, end);
    if (typeof parts === 'string') return parts;
    const { sequence, batchFirst } = parts;
    const { expectedSequence, head } = this;
    if (sequence !== expectedSequence) return `expected sequence ${expectedSequence} but found ${sequence}`;

    // The first line after a gap has no previous line to chain to, so the gap records that line's hash instead.
    const anchorHash = this.gaps.get(head.sequence + 1)?.next_sha256;
    let digest: string;
    if (anchorHash === undefined) {
      const chainInput = Buffer.concat([
        Buffer.from(`${head.digest}\n${batchFirst}\n`),
        bytes.subarray(start, parts.headEnd),
        bytes.subarray(parts.tailStart, parts.tailEnd),
      ]);
      digest = formatDigest(batchFirst, sha256('base64url', chainInput));
      if (!hasBytesAt(bytes, parts.digestStart, Buffer.from(digest))) {
        return 'its digest does not match the hash chain';
      }
    } else {
      // Skip this check for a redacted line, because the recorded hash may cover the original content.
      if (!isRedactedLine(bytes, parts) && sha256Hex(bytes.subarray(start, end)) !== anchorHash) {
        return 'it is not the line that followed the recorded gap';
      }
      digest = readDigest(bytes, parts);
    }

    if (!hasIntactContent(bytes, parts)) return 'its content does not match its hash';
    this.head = { sequence, digest };
    return parts;
  }
}
