/** Reads a log or journal in chunks of whole lines, using bounded memory. */

import { MAX_FRAME_BYTES } from '../../../core/base/limits';
import { LF } from '../../../core/model/protocol/log-line';
import type { Disk, DiskFile } from '../../data-dir/disk';

/** The longest line that a hub can write. An entry fits in one frame, and the hub only adds short fields. */
export const MAX_LINE_BYTES = MAX_FRAME_BYTES + 64 * 1024;
const WINDOW_BYTES = 1024 * 1024;

export interface LineChunk {
  /** One or more whole lines, including newlines. The next chunk reuses this buffer. */
  readonly bytes: Buffer;
  readonly offset: number;
  /** Set if the line is too long (`bytes` is then empty) or the file ends mid-line. */
  readonly problem?: string;
}

export const MISSING_NEWLINE = 'it does not end with a newline';
export const describeOversizedLine = (length: number): string =>
  `it is ${length} bytes long, which exceeds the maximum entry size`;

/** @param endOffset the offset to stop at, which may be mid-line */
export async function* readChunks(file: DiskFile, startOffset = 0, endOffset = Infinity): AsyncGenerator<LineChunk> {
  let window = Buffer.alloc(WINDOW_BYTES);
  let filledBytes = 0;
  /** The file offset of the window's first byte, or of the oversized line being skipped. */
  let offset = startOffset;
  /** The number of bytes of the oversized line discarded so far. */
  let skippedBytes = 0;
  const drop = (byteCount: number): void => {
    window.copyWithin(0, byteCount, filledBytes);
    filledBytes -= byteCount;
  };

  for (let position = startOffset; position < endOffset;) {
    if (filledBytes === window.length) window = Buffer.concat([window], 2 * filledBytes);
    const bytesRead = await file.read(window.subarray(filledBytes, filledBytes + endOffset - position), position);
    if (bytesRead === 0) break;
    position += bytesRead;
    filledBytes += bytesRead;

    if (skippedBytes > 0) {
      const end = window.subarray(0, filledBytes).indexOf(LF) + 1;
      const droppedBytes = end === 0 ? filledBytes : end;
      skippedBytes += droppedBytes;
      drop(droppedBytes);
      if (end === 0) continue;
      yield { bytes: window.subarray(0, 0), offset, problem: describeOversizedLine(skippedBytes) };
      offset += skippedBytes;
      skippedBytes = 0;
    }

    const end = window.subarray(0, filledBytes).lastIndexOf(LF) + 1;
    if (end > 0) {
      yield { bytes: window.subarray(0, end), offset };
      drop(end);
      offset += end;
    } else if (filledBytes > MAX_LINE_BYTES) {
      skippedBytes = filledBytes;
      drop(filledBytes);
    }
  }

  if (skippedBytes > 0)
    yield { bytes: window.subarray(0, 0), offset, problem: describeOversizedLine(skippedBytes + filledBytes) };
  else if (filledBytes > 0) yield { bytes: window.subarray(0, filledBytes), offset, problem: MISSING_NEWLINE };
}

/** Reads a whole file. */
export async function* readFileChunks(disk: Disk, path: string): AsyncGenerator<LineChunk> {
  const file = await disk.open(path, 'read');
  try {
    yield* readChunks(file);
  } finally {
    await file.close();
  }
}
