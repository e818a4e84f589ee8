/** Decodes rule files and ctx's other text files. See `source-text.ts` for the files being checked. */

/** The number of bytes at the start of a file to search for a NUL byte. Git detects binary files the same way. */
export const BINARY_PROBE_BYTES = 8000;

export function detectBomEncoding(bytes: Uint8Array): string {
  if (bytes[0] === 0xff && bytes[1] === 0xfe) return 'utf-16le';
  return bytes[0] === 0xfe && bytes[1] === 0xff ? 'utf-16be' : 'utf-8';
}

const isBinaryContent = (bytes: Uint8Array): boolean =>
  detectBomEncoding(bytes) === 'utf-8' && bytes.subarray(0, BINARY_PROBE_BYTES).includes(0);

/**
 * Decodes UTF-8, or UTF-16 with a byte order mark (the format that Windows PowerShell writes). Returns undefined for
 * binary data.
 */
export function decodeTextFile(bytes: Uint8Array): string | undefined {
  return isBinaryContent(bytes) ? undefined : new TextDecoder(detectBomEncoding(bytes)).decode(bytes);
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

/** Returns the line number of the first Git conflict marker. */
export function findConflictMarkerLine(text: string): number | undefined {
  const index = text.split('\n').findIndex((line) => /^(?:<{7}|>{7}) /.test(line));
  return index === -1 ? undefined : index + 1;
}
