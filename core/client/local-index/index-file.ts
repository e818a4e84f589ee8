/** Stores the index of a project's entries or records in `~/.ctx/index`. */

import type { TermTable } from '../../reading/search/term-table';
import { saveInIndexFolder } from '../state/index-folder';
import type { IndexedFile, IndexedEntry } from './indexed-entry';
import type { IndexedVersions } from './indexed-versions';
import { encodeTextStore, readTextStore, type TextStore } from './text-store';

export interface IndexData {
  /** Derived IDs depend on the project's name. */
  readonly project: string;
  readonly files: readonly IndexedFile[];
  /** The stamps of the ledger and the outbox. */
  readonly versionsStamp: string;
  /** Undefined if the user has no key, or the ledger can't be read. */
  readonly versions: IndexedVersions | undefined;
  /** Has a row for each entry of each file. Undefined until the project is first searched. */
  readonly readTerms: (() => TermTable) | undefined;
}

type StoredEntryRecord = Omit<IndexedEntry, 'file' | 'type' | 'readText' | 'readBytes'> & {
  readonly byteLength: number;
};

interface Header extends Pick<IndexData, 'project' | 'versionsStamp' | 'versions'> {
  readonly files: readonly (Omit<IndexedFile, 'entries'> & { readonly entries: readonly StoredEntryRecord[] })[];
}

function restore({ header, readTerms, takeBytes }: TextStore): IndexData {
  const { files, ...data } = header as Header;
  const restoredFiles = files.map(({ entries, ...indexedFile }) => {
    const { file, type } = indexedFile;
    const restored = entries.map((record) => {
      const readBytes = takeBytes(record.byteLength);
      return Object.assign(record, { file, type, readBytes, readText: () => readBytes().toString() });
    });
    return { ...indexedFile, entries: restored };
  });
  return { ...data, files: restoredFiles, readTerms };
}

function encode({ files, readTerms, ...data }: IndexData): Buffer {
  return encodeTextStore(readTerms?.(), (addText): Header => {
    const toRecord = ({
      file: _file,
      type: _type,
      readText,
      readBytes,
      ...entry
    }: IndexedEntry): StoredEntryRecord => ({
      ...entry,
      byteLength: addText(readBytes?.() ?? readText()),
    });
    return { ...data, files: files.map((file) => ({ ...file, entries: file.entries.map(toRecord) })) };
  });
}

export const readIndexFile = (file: string): IndexData | undefined => readTextStore(file, restore);

export const writeIndexFile = (file: string, data: IndexData): Promise<void> =>
  saveInIndexFolder(file, () => encode(data));
