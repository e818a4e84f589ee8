/**
 * Decodes text as UTF-8, or as the UTF-16 that its byte order mark declares, which Windows PowerShell writes. Nothing is
 * guessed, because a wrong guess would be published. See `core/rules/base/source-text.ts` for the files being checked.
 */

import { HubError } from './errors';

/** The number of bytes at the start of a file to search for a NUL byte. Git detects binary files the same way. */
export const BINARY_PROBE_BYTES = 8000;

export function detectBomEncoding(bytes: Uint8Array): 'utf-8' | 'utf-16le' | 'utf-16be' {
  if (bytes[0] === 0xff && bytes[1] === 0xfe) return 'utf-16le';
  return bytes[0] === 0xfe && bytes[1] === 0xff ? 'utf-16be' : 'utf-8';
}

const createEncodingError = (subject: string): HubError =>
  new HubError('bad_data', `${subject} is not UTF-8 text.`, { advice: 'Save it as UTF-8.' });

/**
 * Decodes text that may be shared or written back.
 * @throws HubError `bad_data` if any byte is invalid
 */
export function decodeStrictly(bytes: Uint8Array, subject = 'The file'): string {
  try {
    return new TextDecoder(detectBomEncoding(bytes), { fatal: true }).decode(bytes);
  } catch {
    throw createEncodingError(subject);
  }
}

/** Decodes text that is only searched, compared or shown. Invalid bytes become U+FFFD. */
export const decodeLeniently = (bytes: Uint8Array): string => new TextDecoder(detectBomEncoding(bytes)).decode(bytes);

const isBinaryContent = (bytes: Uint8Array): boolean =>
  detectBomEncoding(bytes) === 'utf-8' && bytes.subarray(0, BINARY_PROBE_BYTES).includes(0);

/** Like {@link decodeLeniently}, but returns undefined for binary data. */
export const decodeTextFile = (bytes: Uint8Array): string | undefined =>
  isBinaryContent(bytes) ? undefined : decodeLeniently(bytes);

/**
 * Like {@link decodeStrictly}, but also rejects binary data. That includes UTF-16 without a byte order mark, whose bytes
 * can be valid UTF-8.
 */
export function requireText(bytes: Uint8Array, subject = 'The file'): string {
  const text = decodeStrictly(bytes, subject);
  if (text.slice(0, BINARY_PROBE_BYTES).includes('\0')) throw createEncodingError(subject);
  return text;
}

/** Removes a byte order mark and converts CRLF and CR to LF. Line numbers are the ones that an editor shows. */
export function normalizeNewlines(text: string): string {
  const textWithoutBom = text.replace(/^\uFEFF/, '');
  // Most files have no CR, and `includes` finds that out much faster than a regular expression.
  return textWithoutBom.includes('\r') ? textWithoutBom.replaceAll(/\r\n?/g, '\n') : textWithoutBom;
}

/** Replaces tabs in indentation with spaces. YAML forbids tabs there, but editors insert them. */
export const expandIndentTabs = (text: string): string =>
  // With the `m` flag, `^` would also match after U+2028, which YAML reads as text.
  text.replaceAll(/(?:^|[\r\n])[ \t]+/g, (indent) => indent.replaceAll('\t', '    '));
