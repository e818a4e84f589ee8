/**
 * Runs `readRecords`, which does no I/O itself, on a working tree. It also tracks every file, path and commit that the
 * result depends on, so that `load-records.ts` can tell later whether the result is still valid.
 */

import { onHubError } from '../../base/errors';
import { listRecordContents } from '../../documents/records/content';
import type { CachedFile, FactsCache } from '../../documents/records/file-reader';
import { isDecisionsName } from '../../documents/records/formats/source-locations';
import { getName, isUnreadableDocument } from '../../documents/records/paths';
import { readRecords } from '../../documents/records/read-records';
import type { FileTree, RecordCollection, RecordFiles, RecordNote } from '../../documents/records/record';
import type { Env } from '../../machine/files/platform';
import { sha256Hex } from '../../machine/files/sha256';
import { readVersions, type VersionIndex } from '../outbox/entry-versions';
import { wasRetracted } from '../outbox/share-ledger';
import type { ProjectPaths } from '../project/project-directory';
import { findHubFolder, type HubFolder } from '../state/hub-folder';
import { IndexPart } from '../state/index-folder';
import { createPathTest, type DocumentList } from './list-documents';
import { readOnDemand, readRecordBytes } from './record-bytes';
import { findOrigins, readHistoryHead } from './record-history';
import { getRecordId } from './record-text';
import { digestProjectFile, readStamp, type WatchedPath } from './watched-paths';

export interface TreeSummary {
  readonly count: number;
  readonly recordFiles: RecordFiles;
  /** Messages about the records and settings that can't be read. */
  readonly warnings: readonly string[];
  /** Messages about files and folders that may be records, but were left out. */
  readonly doubts: readonly string[];
  /** Changes whenever a record does. */
  readonly stamp: string;
  readonly files: readonly WatchedPath[];
  /** The paths that records refer to, each with whether it existed. */
  readonly lookups: CachedFile['lookups'];
  /** Set if a date or an author comes from Git. See `readHistoryHead`. */
  readonly head: string | undefined;
}

export interface TreeReading {
  readonly collection: RecordCollection;
  readonly summary: TreeSummary;
  /** The records whose text was retracted. Their files may keep that text, but ctx's own caches must not. */
  readonly retractedPaths: ReadonlySet<string>;
}

type SavedFacts = readonly [
  file: string,
  { readonly stamp: string; readonly digest: string; readonly facts: CachedFile },
];

const SAVED_FACTS = new IndexPart<readonly SavedFacts[]>('record-facts');
const MAX_LISTED_PROBLEMS = 5;

/** Reads files for `readRecords`, caches what it parses from each, and tracks every file and path that it used. */
class WorkingTree implements FileTree, FactsCache {
  readonly paths: readonly string[];
  readonly watched = new Map<string, WatchedPath>();
  readonly lookups = new Map<string, boolean>();
  readonly facts: Map<string, SavedFacts[1]>;
  hasNewFacts = false;
  head: string | undefined;
  private readonly hasPath: (file: string) => boolean;

  constructor(
    private readonly project: ProjectPaths,
    private readonly env: Env,
    documents: DocumentList,
  ) {
    this.paths = documents.files;
    this.hasPath = createPathTest(project.root, documents);
    this.facts = new Map(SAVED_FACTS.read(project, env));
  }

  read(files: readonly string[], maxBytes: number) {
    return readOnDemand(files, (file) => {
      this.watch(file);
      return readRecordBytes(this.project.root, file, maxBytes);
    });
  }

  exists(file: string): boolean {
    const exists = this.lookups.get(file) ?? this.hasPath(file);
    this.lookups.set(file, exists);
    return exists;
  }

  async findOrigins(files: readonly string[]) {
    this.head = await readHistoryHead(this.project.root);
    return findOrigins(this.project, this.env, this.head, files);
  }

  get(file: string): CachedFile | undefined {
    const saved = this.facts.get(file);
    const [, stamp, digest] = this.watch(file);
    if (saved?.digest !== digest) return undefined;
    // A new stamp alone isn't worth saving all facts, so it waits for the next change.
    if (saved.stamp !== stamp) this.facts.set(file, { ...saved, stamp });
    return saved.facts;
  }

  set(file: string, facts: CachedFile): void {
    const [, stamp, digest] = this.watch(file);
    this.facts.set(file, { stamp, digest, facts });
    this.hasNewFacts = true;
  }

  /** Call this before reading the file, so that a change in between is noticed next time. */
  private watch(name: string): WatchedPath {
    const watched = this.watched.get(name) ?? this.readWatchedPath(name);
    this.watched.set(name, watched);
    return watched;
  }

  private readWatchedPath(name: string): WatchedPath {
    const file = `${this.project.root}/${name}`;
    const stamp = readStamp(file);
    const saved = this.facts.get(name);
    if (stamp !== '' && stamp === saved?.stamp) return [name, stamp, saved.digest];
    return [name, stamp, digestProjectFile(file)];
  }
}

/** Returns what earlier runs have parsed from the files that are unchanged. */
export const openSavedFacts = (paths: ProjectPaths, env: Env, documents: DocumentList): FactsCache =>
  new WorkingTree(paths, env, documents);

function formatProblems(problems: readonly RecordNote[]): string[] {
  const lines = problems.slice(0, MAX_LISTED_PROBLEMS).map(({ path, message }) => `Skipped ${path}. ${message}`);
  const moreCount = problems.length - lines.length;
  return moreCount === 0 ? lines : [...lines, `Skipped ${moreCount} more. To see them, run "ctx doctor".`];
}

function listProblems({ skipped, doubtful }: RecordCollection, { unreadableFolders }: DocumentList) {
  const advice = 'If it holds ADRs, list it under "records" in .context/project.yml.';
  return {
    warnings: formatProblems([
      ...unreadableFolders.filter(isDecisionsName).map((path) => ({ path, message: "The folder can't be read." })),
      ...skipped.filter(({ isError }) => isError),
    ]),
    doubts: formatProblems([
      ...doubtful.map(({ path }) => ({ path: path === '.' ? 'the top folder (".")' : path, message: advice })),
      ...skipped.filter(
        ({ path, isError }) => !isError && isUnreadableDocument(path) && path.includes('/') && /\d/.test(getName(path)),
      ),
    ]),
  };
}

/** Reads the project's shared versions. They need no text. */
export type VersionReader = (folder: HubFolder) => Promise<VersionIndex>;

async function listRetractedPaths(
  paths: ProjectPaths,
  env: Env,
  { records }: RecordCollection,
  versionReader: VersionReader,
): Promise<Set<string>> {
  const folder = records.length === 0 ? undefined : findHubFolder(paths, env);
  const versions = folder && (await versionReader(folder).catch(onHubError(() => undefined)));
  const retracted = records.filter((record) => {
    const chain = versions?.get(getRecordId(record)) ?? [];
    if (!chain.some(({ redacted }) => redacted === true)) return false;
    const contents = listRecordContents(record, getRecordId);
    return chain.at(-1)?.redacted === true || contents.some((content) => wasRetracted(chain, sha256Hex(content)));
  });
  return new Set(retracted.map(({ path }) => path));
}

export async function readTree(
  paths: ProjectPaths,
  env: Env,
  documents: DocumentList,
  versionReader: VersionReader = readVersions,
): Promise<TreeReading> {
  const tree = new WorkingTree(paths, env, documents);
  const collection = await readRecords(tree, { cache: tree });
  const retractedPaths = await listRetractedPaths(paths, env, collection, versionReader);
  const facts = [...tree.facts].filter(([file]) => tree.watched.has(file) && !retractedPaths.has(file));

  const { length: count } = collection.records;
  if (tree.hasNewFacts || facts.length < tree.facts.size) await SAVED_FACTS.write(paths, env, facts, count > 0);

  const summary = {
    count,
    recordFiles: collection.files,
    ...listProblems(collection, documents),
    stamp: sha256Hex(collection.records.map((record) => sha256Hex(JSON.stringify(record))).join()),
    files: [...tree.watched.values()],
    lookups: [...tree.lookups],
    head: tree.head,
  };
  return { collection, summary, retractedPaths };
}
