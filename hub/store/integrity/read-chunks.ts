/** Reads a log or a journal as runs of whole lines, in bounded memory. */
import { LF } from '../../../core/protocol/log-line';
import { MAX_FRAME_BYTES } from '../../../core/base/limits';
import type { Disk, DiskFile } from '../../data-dir/disk';

/** No hub writes a longer line: an entry arrives in one frame, and the hub adds only short fields. */
export const MAX_LINE_BYTES = MAX_FRAME_BYTES + 64 * 1024;
const WINDOW_BYTES = 1024 * 1024;

export interface LineChunk {
  /** One or more whole lines, each with its line feed. The next stretch overwrites them. */
  readonly bytes: Buffer;
  readonly offset: number;
  /** Why this is no line: it is too long, and `bytes` is empty; or the file ends within it. */
  readonly fault?: string;
}

export const MISSING_NEWLINE = 'it does not end with a line feed';
export const describeOversizedLine = (length: number): string => `it is ${length} bytes long, more than any entry`;

/** @param to offset where to stop; the last line may be incomplete there */
export async function* readChunks(file: DiskFile, from = 0, to = Infinity): AsyncGenerator<LineChunk> {
  let window = Buffer.alloc(WINDOW_BYTES);
  let filled = 0;
  /** That of the window's first byte, or of a line that is too long. */
  let offset = from;
  /** Bytes of that line so far. They are not kept. */
  let skipped = 0;
  const drop = (bytes: number): void => {
    window.copyWithin(0, bytes, filled);
    filled -= bytes;
  };
  for (let position = from; position < to;) {
    if (filled === window.length) window = Buffer.concat([window], 2 * filled);
    const read = await file.read(window.subarray(filled, filled + to - position), position);
    if (read === 0) break;
    position += read;
    filled += read;
    if (skipped > 0) {
      const end = window.subarray(0, filled).indexOf(LF) + 1;
      const rest = end === 0 ? filled : end;
      skipped += rest;
      drop(rest);
      if (end === 0) continue;
      yield { bytes: window.subarray(0, 0), offset, fault: describeOversizedLine(skipped) };
      offset += skipped;
      skipped = 0;
    }
    const end = window.subarray(0, filled).lastIndexOf(LF) + 1;
    if (end > 0) {
      yield { bytes: window.subarray(0, end), offset };
      drop(end);
      offset += end;
    } else if (filled > MAX_LINE_BYTES) {
      skipped = filled;
      drop(filled);
    }
  }
  if (skipped > 0) yield { bytes: window.subarray(0, 0), offset, fault: describeOversizedLine(skipped + filled) };
  else if (filled > 0) yield { bytes: window.subarray(0, filled), offset, fault: MISSING_NEWLINE };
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
