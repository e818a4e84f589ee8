/** Finds in Git's history what files and entries were called before. */
import { lazy } from '../../../core/base/lazy';
import { getLocalId } from '../../../core/client/project/local-entries';
import { ENTRY_TYPES, type EntryType } from '../../../core/entry/entry';
import { PLAIN_LOG } from '../../../core/git/query';
import { readGit, splitNul, streamGitLines } from '../../../core/git/stream';
import { parseContext } from '../../../core/markdown/parse';
import { computeSimilarity } from '../../../core/search/query';
import { MAX_LISTING_BYTES } from '../limits';
import { getEntryFolder, getMainFile } from './read-entries';

const DOCUMENT_EXTENSIONS = ['md', 'markdown', 'mdx', 'mdc', 'adoc', 'asciidoc', 'rst'];
const MIN_TITLE_SIMILARITY = 0.5;
/** A change to more entries in one place is a rewrite, and comparing all of its pairs would take quadratic time. */
const MAX_HUNK_ENTRIES = 20;
const LOG = [...PLAIN_LOG, '--topo-order', '--format=', '-M'];

/** Follows renames, which must be added newest first. */
class FormerNames {
  readonly byName = new Map<string, string[]>();
  /** Maps the name that something had at this point in history to its current name. */
  private readonly currentNames: Map<string, string>;

  constructor(names: readonly string[]) {
    this.currentNames = new Map(names.map((name) => [name, name]));
  }

  /**
   * @param oldName undefined if this is where the name began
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

interface FileHistories {
  /** Newest first. */
  readonly formerPaths: ReadonlyMap<string, readonly string[]>;
  /** The day on which each file was first committed, under any path. */
  readonly firstDays: ReadonlyMap<string, string>;
}

export type HistoryReader = (files: readonly string[]) => Promise<FileHistories>;

/** Walks the history at most once, which takes seconds in a large repository. Paths are relative to the project. */
export function createHistoryReader(clone: string, prefix: string): HistoryReader {
  const pathspecs = DOCUMENT_EXTENSIONS.map((extension) => `:(icase)*.${extension}`);
  const options = ['-z', '--name-status', '--diff-filter=AR', '--format=%as', `--relative=${prefix}`];
  const readFields = lazy(async () =>
    splitNul(await readGit(clone, [...LOG, ...options, 'HEAD', '--', ...pathspecs], { maxBytes: MAX_LISTING_BYTES })),
  );
  return async (files) => {
    const formerPaths = new FormerNames(files);
    const firstDays = new Map<string, string>();
    const fields = (files.length === 0 ? [] : await readFields()).values();
    let day = '';
    for (const field of fields) {
      const status = field.trim();
      if (/^\d/.test(status)) day = status;
      if (!/^[AR]/.test(status)) continue;
      const oldPath = status.startsWith('R') ? fields.next().value : undefined;
      const file = formerPaths.add(fields.next().value ?? '', oldPath);
      if (file !== undefined) firstDays.set(file, day);
    }
    return { formerPaths: formerPaths.byName, firstDays };
  };
}

/** Pairs the entries whose first lines a hunk has replaced: those that have kept their date, or most of their title. */
function findRenames(type: EntryType, hunk: readonly string[], project: string): [string, string][] {
  const [removed = [], added = []] = ['-', '+'].map((sign) => {
    const lines = hunk.filter((line) => line.startsWith(sign)).map((line) => line.slice(1));
    return lines.length === 0 ? [] : parseContext(type, lines.join('\n')).entries.filter(({ id }) => id === undefined);
  });
  if (removed.length > MAX_HUNK_ENTRIES || added.length > MAX_HUNK_ENTRIES) return [];
  const isOnlyLine = hunk.length === 2;
  return added.flatMap((entry) => {
    const oldEntry = removed.find(
      ({ title, date }) =>
        computeSimilarity(title, entry.title) >= MIN_TITLE_SIMILARITY ||
        (date !== undefined && date === entry.date && (isOnlyLine || date.length > 'YYYY-MM-DD'.length)),
    );
    return oldEntry === undefined ? [] : [[getLocalId(entry, project), getLocalId(oldEntry, project)]];
  });
}

/** Returns the former IDs of entries that have no ID comment, and so get a new ID with each new heading. */
export async function readFormerIds(
  clone: string,
  prefix: string,
  project: string,
  entries: readonly { readonly id: string; readonly type: EntryType }[],
): Promise<ReadonlyMap<string, readonly string[]>> {
  const formerIds = new FormerNames(entries.map(({ id }) => id));
  for (const type of ENTRY_TYPES.filter((candidate) => entries.some((entry) => entry.type === candidate))) {
    const pathspecs = [getMainFile(type), getEntryFolder(type)].map((file) => `:(literal)${prefix}${file}`);
    let hunk: string[] | undefined;
    const endHunk = (): void => {
      const isReplacement = hunk?.[0]?.startsWith('-') === true && hunk.at(-1)?.startsWith('+') === true;
      for (const [id, oldId] of isReplacement ? findRenames(type, hunk ?? [], project) : [])
        if (id !== oldId) formerIds.add(id, oldId);
    };
    for await (const line of streamGitLines(clone, [...LOG, '--patch', '--unified=0', 'HEAD', '--', ...pathspecs])) {
      if (/^[-+]/.test(line)) hunk?.push(line);
      else if (!line.startsWith('\\')) {
        endHunk();
        hunk = line.startsWith('@@') ? [] : undefined;
      }
    }
    endHunk();
  }
  return formerIds.byName;
}
