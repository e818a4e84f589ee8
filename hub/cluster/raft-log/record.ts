/**
 * The record format for Raft log segments. Each record consists of `ctxr`, the length, the body's CRC-32 and the body.
 * The body starts with the number of bytes in the segment that were durable when the record was written. Invalid data
 * within those bytes indicates corruption rather than a torn write.
 */

import path from 'node:path';
import { crc32 } from 'node:zlib';
import * as z from 'zod';
import { HubError } from '../../../core/base/errors';
import type { ConfigurationChange } from '../raft/configuration';
import type { RaftEntry } from '../raft/message';

export const RAFT_LOG_FORMAT = 1;

const RECORD_TYPES = ['header', 'hard-state', 'entry', 'base', 'restore'] as const;

export interface LogRecord {
  readonly type: (typeof RECORD_TYPES)[number];
  readonly payload: Uint8Array;
}

export interface ReadRecord extends LogRecord {
  readonly durableBytes: number;
  readonly end: number;
}

const MAGIC = Buffer.from('ctxr');
/** The size of a record's header: the magic number, length and CRC. */
const RECORD_HEADER_BYTES = 12;
/** The size of the header inside a record's body: the durable offset (6 bytes) and type (1 byte). */
const BODY_HEADER_BYTES = 7;

export function encodeRecord(durableBytes: number, { type, payload }: LogRecord): Uint8Array {
  const bytes = Buffer.allocUnsafe(RECORD_HEADER_BYTES + BODY_HEADER_BYTES + payload.length);
  bytes.set(MAGIC, 0);
  bytes.writeUInt32BE(BODY_HEADER_BYTES + payload.length, 4);
  bytes.writeUIntBE(durableBytes, RECORD_HEADER_BYTES, 6);
  bytes[RECORD_HEADER_BYTES + 6] = RECORD_TYPES.indexOf(type);
  bytes.set(payload, RECORD_HEADER_BYTES + BODY_HEADER_BYTES);
  bytes.writeUInt32BE(crc32(bytes.subarray(RECORD_HEADER_BYTES)), 8);
  return bytes;
}

export function readRecord(bytes: Buffer, offset: number): ReadRecord | undefined {
  const bodyStart = offset + RECORD_HEADER_BYTES;
  if (bodyStart + BODY_HEADER_BYTES > bytes.length || MAGIC.compare(bytes, offset, offset + MAGIC.length) !== 0)
    return undefined;
  const length = bytes.readUInt32BE(offset + 4);
  const end = bodyStart + length;
  if (length < BODY_HEADER_BYTES || end > bytes.length) return undefined;
  if (crc32(bytes.subarray(bodyStart, end)) !== bytes.readUInt32BE(offset + 8)) return undefined;
  const type = RECORD_TYPES[bytes[bodyStart + 6] ?? RECORD_TYPES.length];
  if (type === undefined) return undefined;
  const payload = bytes.subarray(bodyStart + BODY_HEADER_BYTES, end);
  return { type, payload, durableBytes: bytes.readUIntBE(bodyStart, 6), end };
}

/** Finds the next valid record at or after an offset, skipping any invalid bytes. */
export function findRecord(bytes: Buffer, startOffset: number): ReadRecord | undefined {
  for (let offset = bytes.indexOf(MAGIC, startOffset); offset !== -1; offset = bytes.indexOf(MAGIC, offset + 1)) {
    const record = readRecord(bytes, offset);
    if (record !== undefined) return record;
  }
  return undefined;
}

export interface Segment {
  readonly number: number;
  /** The highest entry index in the segment, or 0 if it has no entries. */
  lastIndex: number;
}

export const segmentPath = (folder: string, segmentNumber: number): string =>
  path.join(folder, `${String(segmentNumber).padStart(8, '0')}.log`);

export const parseSegmentNumbers = (names: readonly string[]): readonly number[] =>
  names
    .filter((name) => /^\d{8}\.log$/.test(name))
    .map((name) => Number.parseInt(name, 10))
    .sort((a, b) => a - b);

export const encodeJsonPayload = (value: object): Uint8Array => Buffer.from(JSON.stringify(value));

/** Decodes a payload. No validation is needed, because the checksum has already been verified. */
export const decodeJsonPayload = (payload: Uint8Array): unknown => JSON.parse(Buffer.from(payload).toString('utf8'));

/** The size of the header before an entry's data: the term (6 bytes), index (6 bytes) and kind (1 byte). */
const ENTRY_HEADER_BYTES = 13;
const ENTRY_KINDS = ['no-op', 'data', 'configuration'] as const;

/** A stored configuration change. The format allows for joint consensus (thesis §4.3), which ctx doesn't use. */
const changeSchema = z.object({
  transition: z.literal('auto'),
  changes: z.tuple([z.object({ kind: z.enum(['add-voter', 'add-learner', 'remove']), node: z.int().min(1) })]),
  context: z.string().optional(),
});

function encodeChange({ kind, node, context }: ConfigurationChange): Uint8Array {
  const encodedContext = context === undefined ? undefined : Buffer.from(context).toString('base64');
  return encodeJsonPayload({ transition: 'auto', changes: [{ kind, node }], context: encodedContext });
}

function decodeChange(data: Uint8Array): ConfigurationChange {
  const { context, changes } = changeSchema.parse(decodeJsonPayload(data));
  return context === undefined ? changes[0] : { ...changes[0], context: Buffer.from(context, 'base64') };
}

function encodePayload(entry: RaftEntry): ArrayLike<number> {
  if (entry.kind === 'configuration') return encodeChange(entry.change);
  return entry.kind === 'data' ? entry.data : [];
}

export function encodeEntry(entry: RaftEntry): Uint8Array {
  const data = encodePayload(entry);
  const bytes = Buffer.allocUnsafe(ENTRY_HEADER_BYTES + data.length);
  bytes.writeUIntBE(entry.term, 0, 6);
  bytes.writeUIntBE(entry.index, 6, 6);
  bytes[12] = ENTRY_KINDS.indexOf(entry.kind);
  bytes.set(data, ENTRY_HEADER_BYTES);
  return bytes;
}

export function decodeEntry(bytes: Uint8Array): RaftEntry {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const kind = ENTRY_KINDS[buffer[12] ?? ENTRY_KINDS.length];
  if (kind === undefined) throw new HubError('bad_data', 'Invalid Raft entry.');
  const position = { term: buffer.readUIntBE(0, 6), index: buffer.readUIntBE(6, 6) };
  const data = buffer.subarray(ENTRY_HEADER_BYTES);
  if (kind === 'no-op') return { ...position, kind };
  if (kind === 'data') return { ...position, kind, data };
  try {
    return { ...position, kind, change: decodeChange(data) };
  } catch (cause) {
    throw new HubError('bad_data', `Raft entry ${position.index} is not a valid single-member change.`, { cause });
  }
}
