/**
 * The file with one project's guides: a checksum, a line of JSON, the term table's cells and the texts. Every change
 * replaces the whole file, so no removed text or term stays behind.
 */

import { createHash } from 'node:crypto';
import fs from 'node:fs';
import type { Guide } from '../../core/documents/guides/guide';
import type { TermTable } from '../../core/reading/search/term-table';

/**
 * Increase this when the layout changes. Other formats then fail the checksum, and are rebuilt. For new search terms,
 * increase `PARSER_VERSION` instead, because a mirror without stored kept lines recovers them from this file.
 */
const FORMAT = 1;
const CHECKSUM_BYTES = 32;

export interface GuideInfo extends Pick<Guide, 'path' | 'title' | 'urls' | 'changed' | 'facts'> {
  readonly hash: string;
  /** The length of the searchable text, in characters. */
  readonly length: number;
}

/** A guide that is part of a decision record. It is taken down when that record is withheld. */
export interface Chapter {
  readonly path: string;
  readonly recordIds: readonly string[];
}

export interface GuideFile {
  /** In the order of the table's rows. */
  readonly guides: readonly { readonly info: GuideInfo; readonly json: Buffer }[];
  readonly terms: TermTable;
  readonly chapters: readonly Chapter[];
}

interface Header extends Omit<TermTable, 'cells'> {
  readonly guides: readonly (readonly [info: GuideInfo, byteLength: number])[];
  /** Missing in a file that was saved without chapters. */
  readonly chapters?: readonly Chapter[];
}

export interface TextRange {
  readonly start: number;
  readonly byteLength: number;
}

const computeChecksum = (parts: readonly Uint8Array[]): Buffer =>
  parts.reduce((hash, part) => hash.update(part), createHash('sha256').update(`guides ${FORMAT}\n`)).digest();

export const encodeGuide = ({ path, title, document, lineMap, facts, changed, commit, filesUrl }: Guide): Buffer =>
  Buffer.from(JSON.stringify({ path, title, document, lineMap, facts, changed, commit, filesUrl }));

export const decodeGuide = (json: Buffer): Guide => JSON.parse(json.toString()) as Guide;

/** Writes the file without an fsync. If a crash tears it, the checksum reveals that, and it is rebuilt. */
export function writeGuideFile(file: string, { guides, chapters, terms: { cells, ...table } }: GuideFile): void {
  const header: Header = { ...table, chapters, guides: guides.map(({ info, json }) => [info, json.length]) };
  const texts = guides.map(({ json }) => json);
  const parts = [Buffer.from(`${JSON.stringify(header)}\n`), new Uint8Array(cells.buffer), ...texts];
  fs.writeFileSync(file, Buffer.concat([computeChecksum(parts), ...parts]), { mode: 0o600 });
}

/** @throws if the file is missing or corrupt */
export function readGuideFile(file: string): GuideFile & { readonly ranges: readonly TextRange[] } {
  const bytes = fs.readFileSync(file);
  if (!computeChecksum([bytes.subarray(CHECKSUM_BYTES)]).equals(bytes.subarray(0, CHECKSUM_BYTES)))
    throw new Error(`${file} is corrupt.`);

  const cellsStart = bytes.indexOf('\n', CHECKSUM_BYTES) + 1;
  const header = JSON.parse(bytes.toString('utf8', CHECKSUM_BYTES, cellsStart)) as Header;
  const { vocabulary, rowEnds, chapters = [] } = header;

  const cells = new Uint32Array(rowEnds.at(-1) ?? 0);
  let end = cellsStart + bytes.copy(new Uint8Array(cells.buffer), 0, cellsStart);

  const ranges: TextRange[] = [];
  const guides = header.guides.map(([info, byteLength]) => {
    ranges.push({ start: end, byteLength });
    end += byteLength;
    return { info, json: bytes.subarray(end - byteLength, end) };
  });
  return { guides, chapters, ranges, terms: { vocabulary, cells, rowEnds } };
}

export function readGuide(file: string, { start, byteLength }: TextRange): Guide {
  const descriptor = fs.openSync(file, 'r');
  try {
    const bytes = Buffer.allocUnsafe(byteLength);
    return decodeGuide(bytes.subarray(0, fs.readSync(descriptor, bytes, 0, byteLength, start)));
  } finally {
    fs.closeSync(descriptor);
  }
}
