/**
 * The layout of the files in `~/.ctx/index` that hold searchable text: a line of JSON, and then the term table and the
 * texts, which are decoded only if they are used.
 */

import { lazy } from '../../base/lazy';
import { readChecked } from '../../machine/files/regular-file';
import type { TermTable } from '../../reading/search/term-table';

/** The lengths of the parts that follow the header: the table's vocabulary and row ends, its cells, and the texts. */
type ByteLengths = readonly [number, number, number];

export interface TextStore {
  readonly header: unknown;
  readonly readTerms: (() => TermTable) | undefined;
  /** Returns a function that decodes the next text. Call it once for each text, in order. */
  readonly takeText: (byteLength: number) => () => string;
  /** Like `takeText`, but the function doesn't decode the text. */
  readonly takeBytes: (byteLength: number) => () => Buffer;
}

function decode(bytes: Buffer): TextStore {
  const tableStart = bytes.indexOf('\n') + 1;
  const { byteLengths, ...header } = JSON.parse(bytes.toString('utf8', 0, tableStart)) as { byteLengths: ByteLengths };
  const [tableLength, cellsLength, textsLength] = byteLengths;
  const cellsStart = tableStart + tableLength;
  const textsStart = cellsStart + cellsLength;
  if (textsStart + textsLength !== bytes.length) throw new RangeError('The file is incomplete.');

  const readTerms = lazy((): TermTable => {
    const cells = new Uint32Array(cellsLength / Uint32Array.BYTES_PER_ELEMENT);
    bytes.copy(new Uint8Array(cells.buffer), 0, cellsStart, textsStart);
    return { ...(JSON.parse(bytes.toString('utf8', tableStart, cellsStart)) as Omit<TermTable, 'cells'>), cells };
  });

  let offset = textsStart;
  const takeBytes = (byteLength: number): (() => Buffer) => {
    const start = offset;
    offset += byteLength;
    return () => bytes.subarray(start, start + byteLength);
  };
  const takeText = (byteLength: number): (() => string) => {
    const readBytes = takeBytes(byteLength);
    return () => readBytes().toString();
  };
  return { header, readTerms: tableLength === 0 ? undefined : readTerms, takeText, takeBytes };
}

/**
 * Reads an index file.
 * @returns undefined if it is missing, unreadable or incomplete. That isn't an error, because it is just rebuilt.
 */
export function readTextStore<T>(file: string, restore: (store: TextStore) => T): T | undefined {
  try {
    return restore(decode(readChecked(file).bytes));
  } catch {
    return undefined;
  }
}

/** @param buildHeader gets a function that stores a text, and returns the length to pass to `takeText` */
export function encodeTextStore(
  terms: TermTable | undefined,
  buildHeader: (addText: (text: string | Buffer) => number) => object,
): Buffer {
  const texts: Buffer[] = [];
  const header = buildHeader((text) => {
    const bytes = typeof text === 'string' ? Buffer.from(text) : text;
    texts.push(bytes);
    return bytes.length;
  });
  const { cells = new Uint32Array(), ...table } = terms ?? {};
  const tableBytes = Buffer.from(terms === undefined ? '' : JSON.stringify(table));
  const textsLength = texts.reduce((sum, { length }) => sum + length, 0);
  const byteLengths: ByteLengths = [tableBytes.length, cells.byteLength, textsLength];
  const headerBytes = Buffer.from(`${JSON.stringify({ ...header, byteLengths })}\n`);
  return Buffer.concat([headerBytes, tableBytes, new Uint8Array(cells.buffer), ...texts]);
}
