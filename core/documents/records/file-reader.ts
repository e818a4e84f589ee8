/**
 * Reads and parses the files that may be decision records, for `readRecords`. A file's "facts" are what
 * `readRecordFile` finds in it, such as its title and status. Each file is parsed at most once, and not at all if the
 * cache has it.
 */

import { HubError } from '../../base/errors';
import { lazy } from '../../base/lazy';
import { MAX_CONTENT_BYTES } from '../../base/limits';
import { getParent } from '../../base/parent-folder';
import { findConflicts } from '../../model/context-files/conflict-markers';
import { toLf } from '../../model/context-files/fields';
import type { Candidate } from './candidates';
import type { ReadCandidate } from './discover';
import { decodeSource } from './formats/source-text';
import { getName } from './paths';
import { hasMark, listPossibleFields } from './private-pages';
import { type FileFacts, readRecordFile } from './read-file';
import type { FileTree } from './record';

/** A file's facts, and what they depend on apart from its text. It can be stored as JSON. */
export interface CachedFile extends Pick<Candidate, 'name' | 'mayBeLog'> {
  readonly facts: FileFacts;
  /** The paths whose existence the parser asked about, with the answers. */
  readonly lookups: readonly (readonly [path: string, exists: boolean])[];
}

/** Facts from earlier runs, for example in a `Map`. Its owner must drop changed files, and all after an upgrade. */
export interface FactsCache {
  get(path: string): CachedFile | undefined;
  set(path: string, file: CachedFile): unknown;
}

function listFilesAndFolders(files: readonly string[]): ReadonlySet<string> {
  const paths = new Set<string>();
  for (const file of files)
    for (let path = file; path !== '' && !paths.has(path); path = getParent(path)) paths.add(path);
  return paths;
}

/** Matches a path that is empty, absolute, or starts with `.` or `..` as a folder. */
const OUTSIDE_PROJECT = /^(?:$|\/|\.\.?(?:\/|$))/;

/** A mark applies to every record in its file, and so to a whole decision log. */
function addMarks(facts: FileFacts, path: string, text: string): FileFacts {
  const fields = listPossibleFields(path, toLf(text));
  const marks = (['private', 'draft'] as const).filter((mark) => hasMark(fields, mark));
  return marks.length === 0 ? facts : { ...facts, records: facts.records.map((record) => ({ ...record, marks })) };
}

export class FileReader {
  /** Why each unreadable file couldn't be read. */
  readonly errors = new Map<string, string>();
  private readonly facts = new Map<string, FileFacts>();
  private readonly getPaths = lazy(() => listFilesAndFolders(this.tree.paths));

  constructor(
    private readonly tree: FileTree,
    private readonly cache?: FactsCache,
  ) {}

  async load(candidates: readonly Candidate[]): Promise<void> {
    const missing = candidates.filter(
      (file) => !this.facts.has(file.path) && !this.errors.has(file.path) && !this.restore(file),
    );
    if (missing.length === 0) return;
    const contents = await this.tree.read(
      missing.map(({ path }) => path),
      MAX_CONTENT_BYTES,
    );
    for (const candidate of missing) {
      try {
        const bytes = contents.get(candidate.path)?.();
        if (bytes !== undefined) this.parse(candidate, decodeSource(bytes));
      } catch (error) {
        if (!(error instanceof HubError)) throw error;
        this.errors.set(candidate.path, error.message);
      }
    }
  }

  /** Returns the candidates that `load` could read, with their facts. */
  get(candidates: readonly Candidate[]): readonly ReadCandidate[] {
    const loaded: ReadCandidate[] = [];
    for (const candidate of candidates) {
      const facts = this.facts.get(candidate.path);
      if (facts !== undefined) loaded.push({ ...candidate, facts });
    }
    return loaded;
  }

  /**
   * Fills in a record's missing status, date and authors from a `kep.yaml` in its folder, as Kubernetes proposals have.
   */
  async addMetadata(files: readonly ReadCandidate[]): Promise<readonly ReadCandidate[]> {
    const toMetadataPath = ({ path }: Candidate): string => `${getParent(path)}/kep.yaml`;
    const described = files.filter((file) => file.name !== getName(file.path) && this.exists(toMetadataPath(file)));
    await this.load(described.map((file) => ({ ...file, path: toMetadataPath(file) })));
    return files.map((file) => {
      const [metadata] = this.facts.get(toMetadataPath(file))?.records ?? [];
      if (metadata === undefined) return file;
      const records = file.facts.records.map((record) => ({
        ...record,
        ...(record.status === undefined && { status: metadata.status, stage: metadata.stage }),
        date: record.date ?? metadata.date,
        authors: record.authors.length > 0 ? record.authors : metadata.authors,
      }));
      return { ...file, facts: { ...file.facts, records } };
    });
  }

  private exists(target: string): boolean {
    const path = target.replace(/\/$/, '');
    return !OUTSIDE_PROJECT.test(path) && (this.tree.exists?.(path) ?? this.getPaths().has(path));
  }

  /** Takes a file's facts from the cache if they are still valid, and returns whether it did. */
  private restore({ path, name, mayBeLog }: Candidate): boolean {
    const cached = this.cache?.get(path);
    const isValid =
      cached?.name === name &&
      cached.mayBeLog === mayBeLog &&
      cached.lookups.every(([target, exists]) => this.exists(target) === exists);
    if (isValid) this.facts.set(path, cached.facts);
    return isValid;
  }

  private parse({ path, name, mayBeLog }: Candidate, text: string): void {
    if (findConflicts(text).length > 0) throw new HubError('bad_data', 'It has an unresolved merge conflict.');
    const lookups = new Map<string, boolean>();
    // A `kep.yaml` is parsed as a record that has only front matter.
    const document = path.endsWith('.yaml') ? `---\n${text}\n---\n` : text;
    const parsed = readRecordFile({ path, name, mayBeLog }, document, (target) => {
      lookups.set(target, this.exists(target));
      return this.exists(target);
    });
    const facts = addMarks(parsed, path, document);
    this.facts.set(path, facts);
    this.cache?.set(path, { name, mayBeLog, facts, lookups: [...lookups] });
  }
}
