/**
 * Encodes log lines, locates their parts without parsing JSON, and computes the digest that chains each line to the
 * previous one (docs/reference/protocol/entries.md#line). Operates on bytes. See ADR-1.
 */

import { MAX_ID_LENGTH } from '../../base/limits';
import { tryParseJson } from '../../base/try-parse-json';
import { entryKey, type StoredEntry, type StoredMark } from '../entry/entry';

export const LF = 0x0a;
/** The byte used to overwrite retracted or redacted content. */
export const SPACE = 0x20;
export const QUOTE = 0x22;
export const COMMA = 0x2c;
export const BACKSLASH = 0x5c;

/** Computes a SHA-256 hash (FIPS 180-4) in the given encoding. */
export type Sha256 = (encoding: 'hex' | 'base64url', data: string | Uint8Array) => string;

export const DIGEST_PATTERN = /^(0|[1-9]\d{0,15})\.([A-Za-z0-9_-]{22})$/;

/** Base64url (RFC 4648, 5). */
const BASE64URL = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_';

/**
 * Formats a digest as `<first sequence of the batch>.<hash>`. The hash is truncated to 16 bytes (21 characters plus two
 * bits).
 */
export function formatDigest(batchFirstSequence: number, hash: string): string {
  const lastCharIndex = BASE64URL.indexOf(hash.charAt(21)) & 0b110000;
  return `${batchFirstSequence}.${hash.slice(0, 21)}${BASE64URL.charAt(lastCharIndex)}`;
}

/** Computes the digest of a hub's empty log, which is the starting point of the digest chain. */
export function computeEmptyLogDigest(hubId: string, sha256: Sha256): string {
  return formatDigest(0, sha256('base64url', `ctx-hub.v2\n${hubId}`));
}

/**
 * Computes a line's digest. The digest covers the content hash, which is at the start of `tail`, but not the content
 * itself. As a result, content can be redacted without breaking the chain.
 * @param previousDigest the previous line's digest, or {@link computeEmptyLogDigest}
 * @param head the line from `{` up to the content field
 * @param tail the line after the content field and its comma, up to the comma before `"digest"`
 */
export function computeLineDigest(
  sha256: Sha256,
  previousDigest: string,
  batchFirstSequence: number,
  head: string,
  tail: string,
): string {
  return formatDigest(
    batchFirstSequence,
    sha256('base64url', `${previousDigest}\n${batchFirstSequence}\n${head}${tail}`),
  );
}

/** The fields of an entry or mark, without the digest. Optional fields may be `undefined`. */
export type LineFields = Omit<
  StoredEntry,
  'type' | 'content' | 'content_sha256' | 'digest' | 'meta' | 'supersedes' | 'mark' | 'nonce'
> & {
  readonly type: StoredEntry['type'] | 'mark';
  /** See {@link encodeJsonString}. */
  readonly content: Uint8Array;
  readonly meta?: StoredEntry['meta'] | undefined;
  readonly supersedes?: StoredEntry['supersedes'] | undefined;
  /** Set only for marks. */
  readonly mark?: StoredMark | undefined;
  readonly nonce?: string | undefined;
};

export interface EncodedLine {
  /** The encoded line, without the trailing newline. */
  readonly bytes: Uint8Array;
  readonly digest: string;
  readonly contentHash: string;
}

const decoder = new TextDecoder('utf-8', { ignoreBOM: true });

/**
 * Encodes text as a JSON string without the quotes. This file uses `Buffer` because small buffers come from a pool,
 * whereas `TextEncoder` would allocate an `ArrayBuffer` for every entry.
 */
export const encodeJsonString = (text: string): Uint8Array => Buffer.from(JSON.stringify(text)).subarray(1, -1);

/**
 * Reverses {@link encodeJsonString}.
 * @returns `undefined` unless the bytes are exactly what that function would produce
 */
export function decodeJsonString(bytes: Uint8Array): string | undefined {
  const quotedText = `"${decoder.decode(bytes)}"`;
  const text = tryParseJson(quotedText) as string | undefined;
  return text?.isWellFormed() === true && JSON.stringify(text) === quotedText ? text : undefined;
}

export const hashContent = (sha256: Sha256, content: Uint8Array): string => sha256('base64url', content);

/**
 * Derives the random value that a line's digest covers. Without it, a reader could test guesses of a line that they
 * never got against the digests around it.
 * @param seed the batch's random value, which no reader gets
 */
export const deriveNonce = (sha256: Sha256, seed: string, sequence: number): string =>
  sha256('base64url', `${seed}\n${sequence}`).slice(0, 16);

function formatTail(entry: LineFields, contentHash: string): string {
  const { origin, client, timestamp, received_at, sequence, meta, supersedes, mark, nonce } = entry;
  return (
    `"content_sha256":"${contentHash}","origin":"${origin}","client":"${client}","timestamp":"${timestamp}"` +
    `,"received_at":"${received_at}","sequence":${sequence}` +
    (meta === undefined ? '' : `,"meta":${JSON.stringify(meta)}`) +
    (supersedes === undefined ? '' : `,"supersedes":"${supersedes}"`) +
    (mark === undefined ? '' : `,"mark":${JSON.stringify(mark)}`) +
    (nonce === undefined ? '' : `,"nonce":"${nonce}"`)
  );
}

/**
 * Encodes an entry with its fields in a fixed order, and chains its digest to the previous line's digest. Only
 * `content`, `meta` and `mark` may contain characters that need escaping in JSON.
 */
export function encodeLine(
  sha256: Sha256,
  entry: LineFields,
  previousDigest: string,
  batchFirstSequence: number,
): EncodedLine {
  const { id, type, content } = entry;
  const head = `{"id":"${id}","type":"${type}",`;
  const contentHash = hashContent(sha256, content);
  const tail = formatTail(entry, contentHash);
  const digest = computeLineDigest(sha256, previousDigest, batchFirstSequence, head, tail);
  const prefixBytes = Buffer.from(`${head}"content":"`);
  const suffixBytes = Buffer.from(`",${tail},"digest":"${digest}"}`);
  const bytes = Buffer.concat([prefixBytes, content, suffixBytes]);
  return { bytes, digest, contentHash };
}

/** The positions of a line's parts, as offsets into the buffer that contains the line. */
export interface LineParts {
  readonly start: number;
  /** The offset of the first byte after `{"id":"…","type":"…",`. */
  readonly headEnd: number;
  readonly idEnd: number;
  readonly typeStart: number;
  readonly typeEnd: number;
  /** The start of the content's JSON string, excluding the quote. */
  readonly contentStart: number;
  readonly contentEnd: number;
  /** The start of the content hash, which is {@link CONTENT_HASH_CHARS} characters long. */
  readonly contentHashStart: number;
  readonly originStart: number;
  readonly originEnd: number;
  readonly tailStart: number;
  readonly tailEnd: number;
  readonly sequence: number;
  /** The first sequence number of the line's batch, read from the digest. */
  readonly batchFirst: number;
  readonly digestStart: number;
  readonly digestEnd: number;
}

/** The length of `{"id":"`, which precedes the ID. */
const ID_START = 7;

const DOT = 0x2e;
const ZERO = 0x30;
const HASH_LENGTH = 22;
/** The length of a content hash: 32 bytes encoded as base64url. */
export const CONTENT_HASH_CHARS = 43;
const MAX_DIGITS = 16;
const MAX_TYPE_LENGTH = 16;

/** Converts ASCII text to bytes. */
const toBytes = (text: string): Uint8Array => Uint8Array.from(text, (char) => char.charCodeAt(0));
const ID_OPEN = toBytes('{"id":"');
const TYPE_OPEN = toBytes('","type":"');
const HEAD_CLOSE = toBytes('",');
const CONTENT_OPEN = toBytes('"content":"');
const CONTENT_HASH_OPEN = toBytes('"content_sha256":"');
const DIGEST_OPEN = toBytes(',"digest":"');
const LINE_CLOSE = toBytes('"}');
const ORIGIN_OPEN = toBytes('"origin":"');
const STAMP_PREFIXES = ['","client":"', '","timestamp":"', '","received_at":"'].map(toBytes);
const SEQUENCE_OPEN = toBytes('","sequence":');

function buildCharTable(pattern: RegExp): Uint8Array {
  return Uint8Array.from({ length: 256 }, (_, code) => (code < 128 && pattern.test(String.fromCharCode(code)) ? 1 : 0));
}
const ID_CHARS = buildCharTable(/[A-Za-z0-9._:-]/);
const TYPE_CHARS = buildCharTable(/[a-z]/);
const HASH_CHARS = buildCharTable(/[A-Za-z0-9_-]/);
const DIGITS = buildCharTable(/\d/);
/** The characters allowed in origin and client names, which never need escaping. */
const STAMP_CHARS = buildCharTable(/[^"\\\u0000-\u001f]/);

export function hasBytesAt(bytes: Uint8Array, offset: number, needle: Uint8Array): boolean {
  for (let i = 0; i < needle.length; i++) if (bytes[offset + i] !== needle[i]) return false;
  return true;
}

/** Returns the index of the first byte that isn't in the set, searching from `offset` up to `offset + limit`. */
function skipChars(bytes: Uint8Array, offset: number, charTable: Uint8Array, limit: number): number {
  const end = Math.min(bytes.length, offset + limit);
  while (offset < end && charTable[bytes[offset] ?? 0] === 1) offset++;
  return offset;
}

function readNumber(bytes: Uint8Array, start: number, end: number): number {
  let value = 0;
  for (let offset = start; offset < end; offset++) value = value * 10 + (bytes[offset] ?? 0) - ZERO;
  return value;
}

/**
 * Returns the index of a JSON string's closing quote, or -1.
 * @param start the index after the opening quote
 */
export function findStringEnd(bytes: Uint8Array, start: number): number {
  let offset = bytes.indexOf(QUOTE, start);
  while (offset !== -1) {
    let backslashCount = 0;
    while (bytes[offset - 1 - backslashCount] === BACKSLASH && offset - 1 - backslashCount >= start) backslashCount++;
    if (backslashCount % 2 === 0) return offset;
    offset = bytes.indexOf(QUOTE, offset + 1);
  }
  return -1;
}

/**
 * Reads `,"digest":"<batch>.<hash>"}` backward from the end of a line. Returns the index of the batch number's first
 * digit, or -1 if the line doesn't end like that.
 */
function findDigest(bytes: Uint8Array, start: number, end: number): number {
  const hashStart = end - LINE_CLOSE.length - HASH_LENGTH;
  if (hashStart <= start || !hasBytesAt(bytes, end - LINE_CLOSE.length, LINE_CLOSE)) return -1;
  if (bytes[hashStart - 1] !== DOT || skipChars(bytes, hashStart, HASH_CHARS, HASH_LENGTH) !== hashStart + HASH_LENGTH)
    return -1;
  let offset = hashStart - 1;
  while (offset > start && hashStart - 1 - offset < MAX_DIGITS && DIGITS[bytes[offset - 1] ?? 0] === 1) offset--;
  const fieldStart = offset - DIGEST_OPEN.length;
  return offset < hashStart - 1 && fieldStart > start && hasBytesAt(bytes, fieldStart, DIGEST_OPEN) ? offset : -1;
}

/** Returns the index of the sequence number's first digit, or -1. */
function findSequence(bytes: Uint8Array, originEnd: number, tailEnd: number): number {
  let offset = originEnd;
  for (const prefix of STAMP_PREFIXES) {
    if (!hasBytesAt(bytes, offset, prefix)) return -1;
    offset = skipChars(bytes, offset + prefix.length, STAMP_CHARS, tailEnd - offset);
  }
  return hasBytesAt(bytes, offset, SEQUENCE_OPEN) ? offset + SEQUENCE_OPEN.length : -1;
}

/** Reads the origin and ID that identify a line's entry. */
export function readEntryName(bytes: Uint8Array, parts: LineParts): { readonly origin: string; readonly id: string } {
  return {
    origin: readAscii(bytes, parts.originStart, parts.originEnd),
    id: readAscii(bytes, parts.start + ID_START, parts.idEnd),
  };
}

/** Reads a line's origin and ID as a single key. See `entryKey`. */
export const readEntryKey = (bytes: Uint8Array, parts: LineParts): string => entryKey(readEntryName(bytes, parts));

/** Whether the line was retracted or redacted. No other line has content that consists entirely of spaces. */
export function isRedactedLine(bytes: Uint8Array, { contentStart, contentEnd }: LineParts): boolean {
  if (bytes[contentEnd - 1] !== SPACE) return false;
  for (let offset = contentStart; offset < contentEnd; offset++) if (bytes[offset] !== SPACE) return false;
  return true;
}

/**
 * Finds the parts of a line without parsing its JSON.
 * @param end the index of the line's newline
 * @returns the parts, or a description of the problem if the line is malformed
 */
export function splitLine(bytes: Uint8Array, start = 0, end = bytes.length): LineParts | string {
  const digestStart = findDigest(bytes, start, end);
  if (digestStart === -1) return 'the trailing digest is missing';
  const tailEnd = digestStart - DIGEST_OPEN.length;

  const idEnd = skipChars(bytes, start + ID_START, ID_CHARS, MAX_ID_LENGTH);
  const typeStart = idEnd + TYPE_OPEN.length;
  const typeEnd = skipChars(bytes, typeStart, TYPE_CHARS, MAX_TYPE_LENGTH);
  const hasValidHead =
    hasBytesAt(bytes, start, ID_OPEN) &&
    idEnd > start + ID_START &&
    hasBytesAt(bytes, idEnd, TYPE_OPEN) &&
    typeEnd > typeStart &&
    hasBytesAt(bytes, typeEnd, HEAD_CLOSE);
  if (!hasValidHead) return 'the leading ID and type are missing';

  const headEnd = typeEnd + HEAD_CLOSE.length;
  if (!hasBytesAt(bytes, headEnd, CONTENT_OPEN)) return 'the content field is missing';
  const contentStart = headEnd + CONTENT_OPEN.length;
  const contentEnd = findStringEnd(bytes, contentStart);
  if (contentEnd === -1 || contentEnd + 2 > tailEnd || !hasBytesAt(bytes, contentEnd, HEAD_CLOSE))
    return 'the content string is unterminated';

  const tailStart = contentEnd + HEAD_CLOSE.length;
  const contentHashStart = tailStart + CONTENT_HASH_OPEN.length;
  const contentHashEnd = skipChars(bytes, contentHashStart, HASH_CHARS, CONTENT_HASH_CHARS);
  const hasHash =
    hasBytesAt(bytes, tailStart, CONTENT_HASH_OPEN) &&
    contentHashEnd === contentHashStart + CONTENT_HASH_CHARS &&
    hasBytesAt(bytes, contentHashEnd, HEAD_CLOSE);
  if (!hasHash) return 'the content hash is missing';

  const originFieldStart = contentHashEnd + HEAD_CLOSE.length;
  if (!hasBytesAt(bytes, originFieldStart, ORIGIN_OPEN)) return 'the origin field is missing';
  const originStart = originFieldStart + ORIGIN_OPEN.length;
  const originEnd = skipChars(bytes, originStart, STAMP_CHARS, tailEnd - originStart);
  const sequenceStart = findSequence(bytes, originEnd, tailEnd);
  const sequenceEnd = skipChars(bytes, sequenceStart, DIGITS, MAX_DIGITS);
  if (sequenceStart === -1 || sequenceEnd === sequenceStart) return 'the sequence field is missing';

  const digestEnd = end - LINE_CLOSE.length;
  const hashStart = digestEnd - HASH_LENGTH;
  return {
    start,
    headEnd,
    idEnd,
    typeStart,
    typeEnd,
    contentStart,
    contentEnd,
    contentHashStart,
    originStart,
    originEnd,
    tailStart,
    tailEnd,
    sequence: readNumber(bytes, sequenceStart, sequenceEnd),
    batchFirst: readNumber(bytes, digestStart, hashStart - 1),
    digestStart,
    digestEnd,
  };
}

export function readAscii(bytes: Uint8Array, start: number, end: number): string {
  let text = '';
  for (let offset = start; offset < end; offset++) text += String.fromCharCode(bytes[offset] ?? 0);
  return text;
}

// A position in a hub's log (docs/reference/protocol/wire.md#cursor): the last entry scanned, and its digest.

export interface Cursor {
  /** The sequence number, or 0 before the first entry. */
  readonly sequence: number;
  /** The digest of the line at `sequence`, or of the empty log if `sequence` is 0. */
  readonly digest: string;
}

/** Lists where each line starts and ends, without its line feed. Bytes after the last line feed aren't a line. */
export function* findLogLines(bytes: Uint8Array): Generator<readonly [start: number, end: number]> {
  let start = 0;
  for (let end = bytes.indexOf(LF); end !== -1; end = bytes.indexOf(LF, start)) {
    yield [start, end];
    start = end + 1;
  }
}
