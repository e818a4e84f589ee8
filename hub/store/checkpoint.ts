/**
 * Reads and writes `entries.index`, a cache of the log's index tables that lets startup skip most of a long log.
 *
 * The file has the SHA-256 of the rest in hex, a line with the JSON header, and three arrays of 32-bit words: each
 * line's length, each block's CRC, and each line's ID fingerprint. An ordinal is a line's 0-based position in the log.
 */

import { randomInt } from 'node:crypto';
import * as z from 'zod';
import { sha256Hex } from '../../core/machine/files/sha256';
import { LF } from '../../core/model/protocol/log-line';
import { cursorSchema } from '../../core/model/protocol/schemas';
import type { DataFiles } from '../data-dir/data-directory';
import type { Disk } from '../data-dir/disk';
import { readWholeFile, replaceWholeFile } from '../data-dir/durable-file';
import { IdTable } from './id-table';
import type { LogEnd } from './integrity/hash-chain';
import { LineTable } from './line-table';

const CHECKPOINT_FORMAT = 3;
const HASH_CHARS = 64;

const headerSchema = z.object({
  format: z.literal(CHECKPOINT_FORMAT),
  hub_id: z.string(),
  seed: z.int().min(0),
  blocks: z.int().min(0),
  marks: z.array(z.int().min(0)),
  end: cursorSchema.extend({ length: z.int().min(0), lines: z.int().min(0) }),
});

export interface IndexTables {
  readonly lines: LineTable;
  readonly ids: IdTable;
  /** Ordinals of the lines that are marks. */
  readonly marks: number[];
}

export interface Checkpoint extends IndexTables {
  readonly end: LogEnd;
}

export function createEmptyTables(): IndexTables {
  return { lines: new LineTable(), ids: new IdTable(randomInt(2 ** 32)), marks: [] };
}

const asBytes = (words: Uint32Array): Uint8Array => new Uint8Array(words.buffer, words.byteOffset, words.byteLength);

export async function writeCheckpoint(
  disk: Disk,
  files: DataFiles,
  hubId: string,
  checkpoint: Checkpoint,
): Promise<void> {
  const { lines, ids, marks, end } = checkpoint;
  const { lengths, crcs } = lines.snapshot();
  const fingerprints = new Uint32Array(lines.count);
  ids.forEach((fingerprint, ordinal) => (fingerprints[ordinal] = fingerprint));
  const header = { format: CHECKPOINT_FORMAT, hub_id: hubId, seed: ids.seed, blocks: crcs.length, marks, end };
  const body = Buffer.concat([
    Buffer.from(`${JSON.stringify(header)}\n`),
    ...[lengths, crcs, fingerprints].map(asBytes),
  ]);
  await replaceWholeFile(disk, files.index, Buffer.concat([Buffer.from(sha256Hex(body)), body]));
}

/** @returns undefined if there is no valid checkpoint for this hub */
export async function readCheckpoint(disk: Disk, files: DataFiles, hubId: string): Promise<Checkpoint | undefined> {
  const bytes = (await readWholeFile(disk, files.index)) ?? Buffer.alloc(0);
  const body = bytes.subarray(HASH_CHARS);
  const headerEnd = body.indexOf(LF);
  if (headerEnd === -1 || sha256Hex(body) !== bytes.toString('latin1', 0, HASH_CHARS)) return undefined;
  const parseResult = headerSchema.safeParse(JSON.parse(body.toString('utf8', 0, headerEnd)));
  if (!parseResult.success || parseResult.data.hub_id !== hubId) return undefined;
  const { seed, blocks: blockCount, marks, end } = parseResult.data;
  // Copy the data, because a Uint32Array must be aligned.
  const words = new Uint32Array(end.lines * 2 + blockCount);
  if (body.length !== headerEnd + 1 + words.byteLength) return undefined;
  asBytes(words).set(body.subarray(headerEnd + 1));
  const lines = LineTable.restore(words.subarray(0, end.lines), words.subarray(end.lines, end.lines + blockCount));
  if (lines?.length !== end.length) return undefined;
  const ids = new IdTable(seed, end.lines);
  ids.addFingerprints(words.subarray(end.lines + blockCount));
  return { lines, ids, marks, end };
}
