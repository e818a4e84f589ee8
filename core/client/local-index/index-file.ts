/**
 * Stores a project's index in `~/.ctx/index`: a line of JSON, and then the term table and the texts, which are decoded
 * only if they are used. A file that is missing, unreadable or incomplete isn't an error, because it is just rebuilt.
 */
import { lazy } from '../../base/lazy';
import { readChecked } from '../../machine/files/regular-file';
import type { TermTable } from '../../search/term-table';
import type { EntryVersion } from '../outbox/entry-versions';
import type { IndexedFile, IndexedEntry } from './indexed-entry';
import { saveInIndexFolder } from '../state/index-folder';

export interface IndexData {
  /** Derived IDs depend on the project's name. */
  readonly project: string;
  readonly files: readonly IndexedFile[];
  /** The stamps of the ledger and the outbox. */
  readonly versionsStamp: string;
  /** Undefined if the user has no key, or the ledger can't be read. */
  readonly versions: readonly EntryVersion[] | undefined;
  /** Has a row for each entry of each file. Undefined until the project is first searched. */
  readonly readTerms: (() => TermTable) | undefined;
}

type StoredEntryRecord = Omit<IndexedEntry, 'file' | 'type' | 'readText'> & { readonly byteLength: number };

interface Header extends Pick<IndexData, 'project' | 'versionsStamp' | 'versions'> {
  readonly files: readonly (Omit<IndexedFile, 'entries'> & { readonly entries: readonly StoredEntryRecord[] })[];
  /** The lengths of the parts that follow: the table's vocabulary and row ends, its cells, and the texts. */
  readonly byteLengths: readonly [number, number, number];
}

function decode(bytes: Buffer): IndexData | undefined {
  const tableStart = bytes.indexOf('\n') + 1;
  const { byteLengths, files, ...header } = JSON.parse(bytes.toString('utf8', 0, tableStart)) as Header;
  const [tableLength, cellsLength, textsLength] = byteLengths;
  const [cellsStart, textsStart] = [tableStart + tableLength, tableStart + tableLength + cellsLength];
  if (textsStart + textsLength !== bytes.length) return undefined;
  const readTerms = lazy((): TermTable => {
    const cells = new Uint32Array(cellsLength / Uint32Array.BYTES_PER_ELEMENT);
    bytes.copy(new Uint8Array(cells.buffer), 0, cellsStart, textsStart);
    return { ...(JSON.parse(bytes.toString('utf8', tableStart, cellsStart)) as Omit<TermTable, 'cells'>), cells };
  });
  let offset = textsStart;
  return {
    ...header,
    files: files.map(({ entries, ...indexedFile }) => ({
      ...indexedFile,
      entries: entries.map((record) => {
        const [{ file, type }, start, end] = [indexedFile, offset, (offset += record.byteLength)];
        return Object.assign(record, { file, type, readText: () => bytes.toString('utf8', start, end) });
      }),
    })),
    readTerms: tableLength === 0 ? undefined : readTerms,
  };
}

function encode({ files, readTerms, ...data }: IndexData): Buffer {
  const texts: Buffer[] = [];
  const toRecord = ({ file: _file, type: _type, readText, ...entry }: IndexedEntry): StoredEntryRecord => {
    const text = Buffer.from(readText());
    texts.push(text);
    return { ...entry, byteLength: text.length };
  };
  const storedFiles = files.map((file) => ({ ...file, entries: file.entries.map(toRecord) }));
  const { cells = new Uint32Array(), ...table } = readTerms?.() ?? {};
  const tableBytes = Buffer.from(readTerms === undefined ? '' : JSON.stringify(table));
  const byteLengths = [
    tableBytes.length,
    cells.byteLength,
    texts.reduce((sum, { length }) => sum + length, 0),
  ] as const;
  const header = JSON.stringify({ ...data, files: storedFiles, byteLengths } satisfies Header);
  return Buffer.concat([Buffer.from(`${header}\n`), tableBytes, new Uint8Array(cells.buffer), ...texts]);
}

export function readIndexFile(file: string): IndexData | undefined {
  try {
    return decode(readChecked(file).bytes);
  } catch {
    return undefined;
  }
}

export const writeIndexFile = (file: string, data: IndexData): Promise<void> =>
  saveInIndexFolder(file, () => encode(data));
