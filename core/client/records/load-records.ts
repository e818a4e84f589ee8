/**
 * Reads a working tree's decision records (ADRs) from their own files, without importing them. Parsing is slow, so
 * `checkRecords` first compares the files with a saved summary, and the records are parsed only if that is out of date
 * or the caller asks for them. It writes only to the user's ctx folder.
 */

import { lazy } from '../../base/lazy';
import type { RecordCollection } from '../../documents/records/record';
import type { Env } from '../../machine/files/platform';
import { sha256Hex } from '../../machine/files/sha256';
import type { ProjectPaths } from '../project/project-directory';
import { IndexPart } from '../state/index-folder';
import { listDocuments, createPathTest, type DocumentList } from './list-documents';
import type { TreeReading, TreeSummary, VersionReader } from './read-tree';
import { readHistoryHead } from './record-history';
import { digestProjectFile, refreshStamps } from './watched-paths';

/** What is known about the records without parsing them. */
export interface RecordSet extends Pick<TreeSummary, 'count' | 'recordFiles' | 'warnings' | 'doubts' | 'stamp'> {
  readonly documents: DocumentList;
  readonly read: () => Promise<TreeReading>;
}

const SAVED_SUMMARIES = new IndexPart<TreeSummary & { readonly listDigest: string }>('records');

/** Returns the saved summary, unless a file, a linked path or the commit that it was made from has changed. */
async function findValidSummary(
  paths: ProjectPaths,
  env: Env,
  documents: DocumentList,
  listDigest: string,
): Promise<TreeSummary | undefined> {
  const saved = SAVED_SUMMARIES.read(paths, env);
  if (saved?.listDigest !== listDigest) return undefined;
  const hasPath = createPathTest(paths.root, documents);
  if (saved.lookups.some(([file, exists]) => hasPath(file) !== exists)) return undefined;
  const files = refreshStamps(paths.root, saved.files, digestProjectFile);
  if (files === undefined || (saved.head !== undefined && saved.head !== (await readHistoryHead(paths.root))))
    return undefined;
  if (files !== saved.files) await SAVED_SUMMARIES.write(paths, env, { ...saved, files });
  return saved;
}

/**
 * Finds out whether anything has changed since the records were last read, and reads them only if so.
 * @param versionReader a faster way to find the retracted records, which ctx must not cache
 */
export async function checkRecords(paths: ProjectPaths, env: Env, versionReader?: VersionReader): Promise<RecordSet> {
  const documents = await listDocuments(paths, env);
  // The parsers are slow to load.
  const read = lazy(async () => (await import('./read-tree')).readTree(paths, env, documents, versionReader));

  if (!documents.mayHaveRecords)
    return {
      count: 0,
      recordFiles: { taken: [], doubtful: [], explanations: [] },
      warnings: [],
      doubts: [],
      stamp: '',
      documents,
      read,
    };

  // The summary is valid only for the same list of files.
  const listDigest = sha256Hex([...documents.files, ...documents.unreadableFolders].join('\0'));
  const saved = await findValidSummary(paths, env, documents, listDigest);
  const summary = saved ?? (await read()).summary;
  if (saved === undefined) await SAVED_SUMMARIES.write(paths, env, { ...summary, listDigest });
  return { ...summary, documents, read };
}

/** Parses only the files that have changed since the last call, in any process. */
export const loadRecords = async (
  paths: ProjectPaths,
  env: Env,
  versionReader?: VersionReader,
): Promise<RecordCollection> => (await (await checkRecords(paths, env, versionReader)).read()).collection;
