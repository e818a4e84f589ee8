/**
 * Decodes the files being checked. Git calls every file with a NUL byte binary. That isn't good enough for a check,
 * because most compilers and interpreters accept such a file.
 */

import { isUtf8 } from 'node:buffer';
import { BINARY_PROBE_BYTES } from '../../base/decode';
import { HubError } from '../../base/errors';
import { toSingleLine } from '../../model/entry/untrusted-text';

/** UTF-32 comes first, because its little-endian mark starts with that of UTF-16. */
const WIDE_ENCODINGS: readonly { name: string; byteOrderMark: string }[] = [
  { name: 'utf-32le', byteOrderMark: '\xFF\xFE\0\0' },
  { name: 'utf-32be', byteOrderMark: '\0\0\xFE\xFF' },
  { name: 'utf-16le', byteOrderMark: '\xFF\xFE' },
  { name: 'utf-16be', byteOrderMark: '\xFE\xFF' },
];

/** Binary formats that start with a line of text, or that can consist mostly of text. */
const BINARY_SIGNATURE =
  /^(?:%PDF-|%!PS-Adobe-|!<arch>\n|P[4-7]\s|SQLite format 3|\x89PNG|GIF8[79]a|\xFF\xD8\xFF|RIFF|PK\x03\x04|\x1F\x8B|\x7FELF|\0asm|[^]{257}ustar)/;
const TEXT_FIRST_LINE = /^(?:\xEF\xBB\xBF)?[\t -~]{4,}\r?\n/;
const CONTROL_CHARACTERS = /[\x01-\x08\x0E-\x1A\x1C-\x1F]/g;
/** The share of control characters that text may have. For comparison, it is one in ten for random bytes. */
const MAX_CONTROL_FRACTION = 0.02;
const MAX_STRAY_NUL_RUNS = 3;

/** The names that iconv knows, and so Git, but `TextDecoder` doesn't. */
const ENCODING_ALIASES: Readonly<Record<string, string>> = {
  cp932: 'shift_jis',
  cp936: 'gbk',
  cp949: 'euc-kr',
  cp950: 'big5',
  cp874: 'windows-874',
  eucjp: 'euc-jp',
  euckr: 'euc-kr',
};
/** `TextDecoder` takes these names for Windows-1252, but Git doesn't. */
const LATIN_1_NAME = /^(?:latin-?1|l1|iso[-_]?8859[-_]?1|cp819)$/;

const toBuffer = (bytes: Uint8Array): Buffer => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
/** Returns the start of a file with one character for each byte. */
const readSample = (bytes: Uint8Array): string => toBuffer(bytes).toString('latin1', 0, BINARY_PROBE_BYTES);
const countMatches = (text: string, pattern: RegExp): number => text.match(pattern)?.length ?? 0;

/** `TextDecoder` doesn't support UTF-32. */
function decodeUtf32(bytes: Uint8Array, isLittleEndian: boolean): string {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  let text = '';
  for (let offset = 0; offset + 4 <= bytes.length; offset += 4) {
    const codePoint = view.getUint32(offset, isLittleEndian);
    text += codePoint > 0x10ffff ? '\uFFFD' : String.fromCodePoint(codePoint);
  }
  return text.replace(/^\uFEFF/, '');
}

/** Returns the form of UTF-16 or UTF-32 that a byte order mark declares. */
function findWideEncoding(sample: string): string | undefined {
  // Wide text has a NUL byte in every space and line break. Without one, the mark was put in front of ordinary text.
  if (!sample.includes('\0') && /[ \n]|^..[!-~]+$/.test(sample)) return undefined;
  return WIDE_ENCODINGS.find(({ byteOrderMark }) => sample.startsWith(byteOrderMark))?.name;
}

/** Whether a file is binary, as opposed to text with stray NUL bytes or in a wide encoding. Reads only its start. */
export function looksBinary(bytes: Uint8Array): boolean {
  if (!toBuffer(bytes).subarray(0, BINARY_PROBE_BYTES).includes(0)) return false;
  const sample = readSample(bytes);
  if (BINARY_SIGNATURE.test(sample)) return true;
  if (TEXT_FIRST_LINE.test(sample) || findWideEncoding(sample) !== undefined) return false;
  const textLength = sample.replaceAll('\0', '').length;
  const unusualCount =
    countMatches(sample, CONTROL_CHARACTERS) + Math.max(0, countMatches(sample, /\0+/g) - MAX_STRAY_NUL_RUNS);
  return unusualCount >= textLength * MAX_CONTROL_FRACTION;
}

/** Whether content that passes for text may be binary after all. It is still checked, but never fixed. */
export const mayBeBinary = (text: string): boolean =>
  // DOS programs end a text file with Ctrl+Z.
  BINARY_SIGNATURE.test(text) || text.includes('\0') || text.replace(/\x1A$/, '').search(CONTROL_CHARACTERS) !== -1;

export const isUnicodeEncoding = (name: string): boolean => /^(?:utf|ucs)-?(?:8|16|32|2|4)/i.test(name);

/** Returns the lowercase name of the encoding in which {@link decodeSourceText} reads the content. */
export function detectSourceEncoding(bytes: Uint8Array, declaredEncoding = 'utf-8'): string {
  const name = declaredEncoding.toLowerCase();
  if (!isUnicodeEncoding(name)) return name;
  // An attribute can be wrong, so it is trusted only if the file has the NUL bytes that wide text has.
  const statedEncoding = WIDE_ENCODINGS.find((encoding) => name.startsWith(encoding.name) && bytes.includes(0))?.name;
  return statedEncoding ?? findWideEncoding(readSample(bytes)) ?? 'utf-8';
}

/**
 * Decodes content for which {@link looksBinary} is false. Invalid bytes become U+FFFD.
 * @param declaredEncoding the encoding that `working-tree-encoding` declares.
 * @throws HubError `config` if the declared encoding isn't supported
 */
export function decodeSourceText(bytes: Uint8Array, declaredEncoding?: string): string {
  const name = detectSourceEncoding(bytes, declaredEncoding);
  if (name === 'utf-8') return new TextDecoder().decode(bytes);
  if (name.startsWith('utf-32')) return decodeUtf32(bytes, name === 'utf-32le');
  if (LATIN_1_NAME.test(name)) return toBuffer(bytes).toString('latin1');
  try {
    return new TextDecoder(ENCODING_ALIASES[name] ?? name).decode(bytes);
  } catch {
    throw new HubError(
      'config',
      `ctx can't read the encoding "${toSingleLine(declaredEncoding ?? name, 40)}". Check it with --staged.`,
    );
  }
}

/** Whether {@link decodeSourceText} has replaced bytes, as opposed to finding U+FFFD in valid UTF-8. */
export const hasUndecodedBytes = (bytes: Uint8Array, text: string): boolean =>
  text.includes('\uFFFD') && !isUtf8(bytes);

export const UNDECODED_ADVICE = 'Save it as UTF-8, or set working-tree-encoding in .gitattributes.';

const LINE = /[^\r\n]+/g;
const maskNonAscii = (line: string): string => line.replaceAll(/[^\0-\x7F]+/g, '\uFFFD');

/**
 * Replaces each line of a previous version with the current line that has the same ASCII text, if one of the two has
 * bytes that couldn't be decoded. Otherwise, saving a file as UTF-8 would make the old violations on those lines new.
 */
export function alignUndecodedLines(previousText: string, currentText: string): string {
  if (!previousText.includes('\uFFFD') && !currentText.includes('\uFFFD')) return previousText;
  const currentLines = new Set(currentText.match(LINE));
  const linesByMask = new Map([...currentLines].map((line) => [maskNonAscii(line), line]));
  return previousText.replaceAll(LINE, (line) => {
    if (currentLines.has(line)) return line;
    const currentLine = linesByMask.get(maskNonAscii(line)) ?? line;
    return line.includes('\uFFFD') || currentLine.includes('\uFFFD') ? currentLine : line;
  });
}
