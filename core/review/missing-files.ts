/**
 * Uses Git history to check whether the files mentioned in an entry still exist. Uncertain cases aren't reported,
 * because a false warning is worse than no warning. No I/O.
 */
import { getMetadataField } from '../markdown/metadata-fields';
import { groupBy } from '../base/group-by';

/** A file that was deleted or renamed and no longer exists. */
export interface MissingFile {
  /** The path relative to the repository root, with `/` separators. */
  readonly path: string;
  /** The date of the deletion or rename, as `YYYY-MM-DD`. */
  readonly day: string;
  /** The time of the deletion or rename, in ms. */
  readonly at: number;
  /** The new path, if the file was renamed. */
  readonly to?: string | undefined;
}

/** Looks up files by path suffix, because entries rarely contain full paths. */
export class FileHistory {
  private readonly now: ReadonlyMap<string, readonly string[]>;
  private readonly goneByName: ReadonlyMap<string, readonly MissingFile[]>;

  /** @param gone deleted and renamed files, newest first */
  constructor(now: readonly string[], gone: readonly MissingFile[]) {
    this.now = groupBy(now, nameOf);
    this.goneByName = groupBy(gone, ({ path }) => nameOf(path));
  }

  has = (path: string): boolean => (this.now.get(nameOf(path)) ?? []).some((each) => endsWith(each, path));

  /**
   * Returns the most recently removed file with this path. Returns `undefined` if a file with this path still exists or
   * if the path is ambiguous.
   */
  findMissing(path: string): MissingFile | undefined {
    const found = (this.goneByName.get(nameOf(path)) ?? []).filter((each) => isMeant(each.path, path));
    return new Set(found.map((each) => each.path)).size === 1 ? found[0] && this.lastOf(found[0]) : undefined;
  }

  /** Follows a chain of renames to its end. @param seen guards against cycles from renames on different branches */
  private lastOf(file: MissingFile, seen: readonly MissingFile[] = []): MissingFile {
    const { path, to = '' } = file;
    const next = this.goneByName.get(nameOf(to))?.find((each) => each.path === to && !seen.includes(each));
    return next === undefined || this.has(to) ? file : this.lastOf({ ...next, path }, [...seen, next]);
  }
}

/**
 * Whether a path mentioned in an entry refers to this file. A test fixture matches only on its full path, because
 * fixtures often have the same names as the real files that entries refer to.
 */
const isMeant = (file: string, path: string): boolean =>
  /(?:^|\/)_*(?:test-?data|fixtures?|examples?|samples?)_*\//i.test(file) ? file === path : endsWith(file, path);

const nameOf = (path: string): string => path.slice(path.lastIndexOf('/') + 1);
const endsWith = (path: string, end: string): boolean => path === end || path.endsWith(`/${end}`);

const PATH = /(?<![\w/.@~$-])(?:\.\/)?((?:[\w@.-]+\/)*[\w@-][\w@.-]*\.[A-Za-z]\w{0,5})(?![\w/-]|\.\w|\()/g;
/** Matches sentences that describe removing a file. */
const LEAVES =
  /\b(?:remov|delet|drop|replac|migrat|renam|mov(?:e|ed|ing)\b|split|merg|eliminat|supersed|deprecat|retir|obsolet|legacy|former|previous|no longer|used to|instead of|old\b|consolidat|extract|inlin|rip)/i;

/**
 * Matches documentation files. Plans and notes are often archived after the work is done, and archiving them doesn't
 * make an entry stale.
 */
export const TEXT_FILE_PATTERN = /\.(?:md|mdx|txt|rst|adoc|org)$/i;

/** Matches descriptions of past events, which remain true no matter how the code changes. */
const STORY =
  /^\*\*(?:context|status|background|problem|issue|source|copied from|consolidated from|date|replaces|questions|history|links?|related|references?|see also|not confirmed)(?:\*\*[ \t]*:|:[ \t]*\*\*)[\s\S]*?(?=^\*\*[^*\n]+(?:\*\*:|:\*\*)|$(?![\s\S]))/gim;

/**
 * Returns the pattern's matches, skipping sentences that describe a removal. Words that suggest a removal are ignored
 * inside file names, such as "merge" in `merge.ts`.
 */
function named(content: string, pattern: RegExp): readonly string[] {
  const sentences = content.replaceAll(STORY, '').split(/\n|(?<=[.;!?])\s/);
  const holding = sentences.filter((sentence) => !LEAVES.test(sentence.replaceAll(PATH, '')));
  return holding.flatMap((sentence) => Array.from(sentence.matchAll(pattern), ([, name = '']) => name));
}

/** Returns the unique file paths mentioned in the content. */
function filesIn(content: string): readonly string[] {
  const about = (getMetadataField(content, 'about') ?? '').split(/[,\s]+/);
  const files = about.map((each) => each.replace(/^(?:\.\/)+|^`|`$/g, '')).filter((each) => each !== '');
  return [...new Set([...files, ...named(content, PATH).filter((path) => !TEXT_FILE_PATTERN.test(path))])];
}

/** Captures the last part of an identifier in a code span, such as `Cart.total()`, `@Cached` or `--max-items`. */
const CODE = /`[-@]*(?:\w+(?:[.#]|::|->))*([A-Za-z_][\w-]{2,})(?:\([^`]*\))?`/g;

/** Returns the functions, classes and settings that an entry mentions. */
export const extractCodeNames = (content: string): readonly string[] => [...new Set(named(content, CODE))];

/**
 * Returns the mentioned files that were removed after `since`.
 * @param since when the entry was written or last confirmed, in ms
 */
export function findMissingFiles(content: string, since: number, history: FileHistory): readonly MissingFile[] {
  const files = filesIn(content);
  const gone = files.flatMap((path) => {
    const file = history.has(path) ? undefined : history.findMissing(path);
    return file !== undefined && file.at > since ? [file] : [];
  });
  // If most of the referenced files still exist, the entry probably still applies.
  return gone.length < files.filter(history.has).length ? [] : gone;
}
