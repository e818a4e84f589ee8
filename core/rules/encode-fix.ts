/** Turns a fixed text back into a file's bytes, and makes sure that only the fixed parts change. */

import { HubError } from '../base/errors';
import { toSingleLine } from '../model/entry/untrusted-text';
import type { TextFix } from './apply-fixes';
import { createLegacyDecoder, decodeSourceText, detectSourceEncoding, UNKNOWN_ENCODING } from './base/source-text';

type Encoder = (text: string) => Buffer;

const NON_ASCII_RUN = /[^\0-\x7F]+/g;
/** In Shift JIS, GBK and Big5, the second byte of a character can look like a digit, a letter or a backslash. */
const POSSIBLE_BYTE_PAIR = /^[^\0-\x7F][^\0-/]$/;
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

const characterTables = new Map<string, ReadonlyMap<string, string>>();

/**
 * Maps each non-ASCII character of a legacy encoding to its bytes, as a string with one character per byte. Node.js can
 * only decode these encodings, so the table is built by decoding every sequence of one or two bytes.
 */
function getCharacterTable(encoding: string): ReadonlyMap<string, string> {
  const cachedTable = characterTables.get(encoding);
  if (cachedTable !== undefined) return cachedTable;
  const decode = createLegacyDecoder(encoding);
  const table = new Map<string, string>();
  const addSequence = (...bytes: number[]): boolean => {
    const character = decode(Uint8Array.from(bytes));
    const isValid = character.length === 1 && character !== '\uFFFD';
    if (isValid && !table.has(character)) table.set(character, String.fromCodePoint(...bytes));
    return isValid;
  };
  for (let first = 0x80; first <= 0xff; first++) {
    if (!addSequence(first)) for (let second = 0x40; second <= 0xff; second++) addSequence(first, second);
  }
  characterTables.set(encoding, table);
  return table;
}

/** A character that can't be written safely is left out, so that the verification in {@link encodeFix} fails. */
function createLegacyEncoder(encoding: string, { originalText }: TextFix): Encoder {
  const table = getCharacterTable(encoding);
  // The decoder knows Microsoft's extension of each standard. Git would garble or reject the additional characters.
  const isStandard = (bytes: string): boolean =>
    /^(?:windows-|cp)\d/.test(encoding) || (!encoding.includes('ascii') && /^[\xA0-\xFF]$/.test(bytes));
  const existingCharacters = new Set(originalText);
  const encodeCharacter = (character: string): string => {
    const bytes = table.get(character) ?? '';
    return isStandard(bytes) || existingCharacters.has(character) ? bytes : '';
  };
  return (text) => Buffer.from(text.replaceAll(/[^\0-\x7F]/g, encodeCharacter), 'latin1');
}

/**
 * Creates an encoder for a file whose encoding is unknown. Legacy encodings agree on ASCII, so it writes ASCII as it is
 * and copies all other bytes from the original, in order. Returns undefined if an edit may split a character.
 */
function createCopyingEncoder(bytes: Buffer, { originalText, edits }: TextFix): Encoder | undefined {
  const maySplitCharacter = (offset: number): boolean =>
    offset > 0 && POSSIBLE_BYTE_PAIR.test(originalText.slice(offset - 1, offset + 1));
  if (edits.some(({ start, end }) => maySplitCharacter(start) || maySplitCharacter(end))) return undefined;
  const runs = bytes.toString('latin1').match(NON_ASCII_RUN) ?? [];
  return (text) => {
    let index = 0;
    const copiedText = text.replaceAll(NON_ASCII_RUN, () => runs[index++] ?? '');
    // A character that the fix removes may be something else in the file's real encoding. In that case, return no
    // bytes, so that the verification in `encodeFix` fails.
    return Buffer.from(index === runs.length ? copiedText : '', 'latin1');
  };
}

/**
 * Encodes the fixed text in the file's own encoding, and verifies the result by decoding it again.
 * @param bytes the content that the fix's original text was decoded from
 * @param declaredEncoding the file's `working-tree-encoding` attribute
 * @throws HubError `bad_data` unless the original text gives exactly these bytes, and the result gives the fixed text
 */
export function encodeFix(bytes: Buffer, fix: TextFix, declaredEncoding: string | undefined): Buffer {
  const encoding = ISO_2022_ESCAPE.test(fix.originalText) ? 'iso-2022' : detectSourceEncoding(bytes, declaredEncoding);
  const isUnknown = encoding === UNKNOWN_ENCODING;
  const createEncoder = (): Encoder | undefined => {
    if (encoding.includes('2022')) return undefined;
    if (isUnknown) return createCopyingEncoder(bytes, fix);
    return UNICODE_ENCODERS.get(encoding) ?? createLegacyEncoder(encoding, fix);
  };
  const encode = createEncoder();
  const byteOrderMark = ['', '\uFEFF'].find((mark) => encode?.(mark + fix.originalText).equals(bytes));
  const fixedBytes = byteOrderMark === undefined ? undefined : encode?.(byteOrderMark + fix.fixedText);
  if (fixedBytes !== undefined && decodeSourceText(fixedBytes, declaredEncoding) === fix.fixedText) return fixedBytes;
  throw new HubError(
    'bad_data',
    isUnknown
      ? 'Its encoding is unknown. Save it as UTF-8, or set working-tree-encoding in .gitattributes.'
      : `ctx can't write the fixed text in its encoding, ${toSingleLine(encoding, 40)}.`,
  );
}
