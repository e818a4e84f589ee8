/**
 * Loads the search index of a working tree's guides, which are pages such as a README. The index is saved between
 * commands, and is only a cache: if it is missing or out of date, `read-guides.ts` builds it again.
 */

import path from 'node:path';
import { SETTINGS_FILE } from '../../documents/records/paths';
import type { Env } from '../../machine/files/platform';
import { sha256Hex } from '../../machine/files/sha256';
import { encodeTextStore, readTextStore, type TextStore } from '../local-index/text-store';
import type { ProjectPaths } from '../project/project-directory';
import type { RecordSet } from '../records/load-records';
import { digestProjectFile, refreshStamps } from '../records/watched-paths';
import { getIndexPath, saveInIndexFolder } from '../state/index-folder';
import type { GuideIndex, IndexedGuide, ProgressListener } from './indexed-guide';

interface SavedIndex extends GuideIndex {
  /** A hash of what decides which files are guides: the settings, the list of documents, and which of them are ADRs. */
  readonly key: string;
}

interface Header extends Omit<SavedIndex, 'guides' | 'readTerms' | 'readReasonsJson'> {
  readonly reasonsLength: number;
  readonly guides: readonly (Omit<IndexedGuide, 'readJson'> & { readonly byteLength: number })[];
}

/** Less text is quick to read, so it isn't worth creating the user's ctx folder to cache it. */
const MIN_SLOW_LENGTH = 8 * 1024;

function restore({ header, readTerms, takeText }: TextStore): SavedIndex | undefined {
  const { guides, reasonsLength, ...index } = header as Header;
  const restored = guides.map((guide) => Object.assign(guide, { readJson: takeText(guide.byteLength) }));
  return readTerms && { ...index, guides: restored, readTerms, readReasonsJson: takeText(reasonsLength) };
}

const encode = ({ guides, readTerms, readReasonsJson, ...index }: SavedIndex): Buffer =>
  encodeTextStore(readTerms(), (addText): Header => ({
    ...index,
    guides: guides.map(({ readJson, ...guide }) => ({ ...guide, byteLength: addText(readJson()) })),
    reasonsLength: addText(readReasonsJson()),
  }));

/** Keeps each index in memory, because an editor searches at every keystroke. */
const indexesByFile = new Map<string, SavedIndex>();

/** Reads only the guides that have changed since the last call, in any process. */
export async function loadGuideIndex(
  paths: ProjectPaths,
  env: Env,
  records: RecordSet,
  onProgress?: ProgressListener,
): Promise<GuideIndex> {
  const file = getIndexPath(paths, env, 'guides');
  const settingsDigest = digestProjectFile(path.join(paths.root, SETTINGS_FILE));
  const selectionHash = sha256Hex(JSON.stringify([settingsDigest, records.documents.files, records.recordFiles]));

  const previous = indexesByFile.get(file) ?? readTextStore(file, restore);
  const files =
    previous?.key === selectionHash ? refreshStamps(paths.root, previous.files, digestProjectFile) : undefined;
  // The parsers are slow to load.
  const read = async () => (await import('./read-guides')).readGuides(paths, records, previous, onProgress);
  const index = previous && files ? { ...previous, files } : { ...(await read()), key: selectionHash };
  indexesByFile.set(file, index);

  if (index.files !== previous?.files) {
    const isSlow = index.guides.reduce((sum, { length }) => sum + length, 0) >= MIN_SLOW_LENGTH;
    await saveInIndexFolder(file, () => encode(index), isSlow);
  }
  return index;
}
