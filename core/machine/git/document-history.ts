/** Finds in Git's history who added a document, when, and what it was called before. */

import { lazy } from '../../base/lazy';
import type { FileOrigin } from '../../documents/records/record';
import { PLAIN_LOG } from './query';
import { parseRawLog, RAW_LOG } from './raw-log';
import { readGit, splitNul } from './stream';

const DOCUMENT_EXTENSIONS = ['md', 'markdown', 'mdown', 'mkd', 'mdx', 'mdc', 'adoc', 'asciidoc', 'asc', 'rst', 'rest'];
const PATHSPECS = DOCUMENT_EXTENSIONS.map((extension) => `:(icase)*.${extension}`);
const MAX_HISTORY_BYTES = 64 * 1024 * 1024;

/** Follows renames, which must be added newest first. */
export class FormerNames {
  readonly byName = new Map<string, string[]>();
  /** Maps the name that something had at this point in history to its current name. */
  private readonly currentNames: Map<string, string>;

  constructor(names: readonly string[]) {
    this.currentNames = new Map(names.map((name) => [name, name]));
  }

  /**
   * Records that something got its name by a rename, or by being created.
   * @param oldName undefined if it was created
   * @returns the current name, if it is one of those that are followed
   */
  add(name: string, oldName: string | undefined): string | undefined {
    const currentName = this.currentNames.get(name);
    if (currentName === undefined) return undefined;

    this.currentNames.delete(name);
    if (oldName === undefined) return currentName;
    this.currentNames.set(oldName, currentName);
    this.byName.set(currentName, [...(this.byName.get(currentName) ?? []), oldName]);
    return currentName;
  }
}

interface DocumentHistories {
  /** Newest first. */
  readonly formerPaths: ReadonlyMap<string, readonly string[]>;
  /** The commit that added each file, under any path. A file that isn't committed has none. */
  readonly origins: ReadonlyMap<string, FileOrigin>;
}

/** @throws HubError if Git fails, as it does before the first commit */
export type HistoryReader = (files: readonly string[]) => Promise<DocumentHistories>;

/**
 * Walks the history of `HEAD` at most once, which takes seconds in a large repository.
 * @param prefix the project's folder with a trailing slash, or ''. All paths are relative to it.
 */
export function createHistoryReader(repository: string, prefix: string): HistoryReader {
  const options = ['--topo-order', '-M', '-z', '--name-status', '--diff-filter=AR', '--format=%as %an'];
  const args = [...PLAIN_LOG, ...options, `--relative=${prefix}`, 'HEAD', '--', ...PATHSPECS];
  const readFields = lazy(async () => splitNul(await readGit(repository, args, { maxBytes: MAX_HISTORY_BYTES })));

  return async (files) => {
    const formerPaths = new FormerNames(files);
    const origins = new Map<string, FileOrigin>();
    const fields = (files.length === 0 ? [] : await readFields()).values();
    // A commit starts with its day and author. Then come `A` and a path for an addition, or `R100` and two for a
    // rename.
    let origin: FileOrigin = {};
    for (const field of fields) {
      const status = field.trim();
      const [, day, author] = /^(\d\S*)(?: (.+))?/.exec(status) ?? [];
      if (day !== undefined) origin = { day, author };
      if (!/^(?:A|R\d+)$/.test(status)) continue;

      const oldPath = status === 'A' ? undefined : fields.next().value;
      const file = formerPaths.add(fields.next().value ?? '', oldPath);
      if (file !== undefined) origins.set(file, origin);
    }
    return { formerPaths: formerPaths.byName, origins };
  };
}

/** Lists every content that a document has had in the history of `HEAD`. */
export type VersionLister = () => Promise<readonly { readonly path: string; readonly blob: string }[]>;

/** Like {@link createHistoryReader}, this walks the history at most once. */
export function createVersionLister(repository: string, prefix: string): VersionLister {
  const args = [...RAW_LOG, `--relative=${prefix}`, 'HEAD', '--', ...PATHSPECS];
  return lazy(async () => {
    const changes = parseRawLog(await readGit(repository, args, { maxBytes: MAX_HISTORY_BYTES }));
    // A merge's changes aren't listed, so its result appears only as the old side of a later change.
    return changes.flatMap(({ path, oldBlob, newBlob }) => [oldBlob, newBlob].map((blob) => ({ path, blob })));
  });
}
