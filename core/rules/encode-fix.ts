/** Turns a fixed text back into a file's bytes, and makes sure that only the fixed parts change. */

import { HubError } from '../base/errors';
import { toSingleLine } from '../model/entry/untrusted-text';
import type { TextFix } from './apply-fixes';
import { decodeSourceText, detectSourceEncoding, UNDECODED_ADVICE } from './base/source-text';

type Encoder = (text: string) => Buffer;

/** ISO-2022 writes Japanese and Korean text with ASCII bytes only, after an escape sequence. */
const ISO_2022_ESCAPE = /\x1B\$[@B()]/;

const encodeUtf16: Encoder = (text) => Buffer.from(text, 'utf16le');
function encodeUtf32(text: string): Buffer {
  const bytes = Buffer.alloc(4 * text.length);
  let length = 0;
  for (const character of text) length = bytes.writeUInt32LE(character.codePointAt(0) ?? 0, length);
  return bytes.subarray(0, length);
}

const UNICODE_ENCODERS = new Map<string, Encoder>([
  ['utf-8', (text) => Buffer.from(text)],
  ['utf-16le', encodeUtf16],
  ['utf-16be', (text) => encodeUtf16(text).swap16()],
  ['utf-32le', encodeUtf32],
  ['utf-32be', (text) => encodeUtf32(text).swap32()],
]);

/** Node.js can write only Latin-1 of the legacy encodings. It serves where the file's encoding agrees with it. */
const encodeLatin1: Encoder = (text) => Buffer.from(text, 'latin1');

function findEncoder(encoding: string): Encoder | undefined {
  // `TextDecoder` takes ASCII for Windows-1252, so it would accept bytes that Git rejects.
  if (encoding.includes('2022') || encoding.includes('ascii')) return undefined;
  return UNICODE_ENCODERS.get(encoding) ?? encodeLatin1;
}

/**
 * Encodes the fixed text in the file's own encoding, and verifies the result by decoding it again.
 * @param bytes the content that the fix's original text was decoded from
 * @param declaredEncoding the file's `working-tree-encoding` attribute
 * @throws HubError `bad_data` unless the original text gives exactly these bytes, and the result gives the fixed text
 */
export function encodeFix(bytes: Buffer, fix: TextFix, declaredEncoding: string | undefined): Buffer {
  const encoding = ISO_2022_ESCAPE.test(fix.originalText) ? 'iso-2022' : detectSourceEncoding(bytes, declaredEncoding);
  const encode = findEncoder(encoding);
  const byteOrderMark = ['', '\uFEFF'].find((mark) => encode?.(mark + fix.originalText).equals(bytes));
  const fixedBytes = byteOrderMark === undefined ? undefined : encode?.(byteOrderMark + fix.fixedText);
  if (fixedBytes !== undefined && decodeSourceText(fixedBytes, declaredEncoding) === fix.fixedText) return fixedBytes;
  if (encoding === 'utf-8') throw new HubError('bad_data', `It is not UTF-8 text. ${UNDECODED_ADVICE}`);
  throw new HubError('bad_data', `ctx can't write the fixed text in its encoding, ${toSingleLine(encoding, 40)}.`);
}
