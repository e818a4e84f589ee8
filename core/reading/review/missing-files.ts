/**
 * Uses Git history to check whether the files mentioned in an entry still exist. Uncertain cases aren't reported,
 * because a false warning is worse than no warning.
 */

import { omitFields } from '../../model/fields/edit';
import { mayHaveAbout } from '../../model/fields/markers';
import { getField, parseEntryText } from '../../model/fields/parse';

/** A file that was deleted or renamed and no longer exists. */
export interface MissingFile {
  /** The path relative to the repository root, with `/` separators. */
  readonly path: string;
  /** The date of the deletion or rename, as `YYYY-MM-DD`. */
  readonly day: string;
  readonly removedAtMs: number;
  /** The new path, if the file was renamed. */
  readonly newPath?: string | undefined;
}

/** Looks up files by path suffix, because entries rarely contain full paths. */
export class FileHistory {
  private readonly currentFilesByName: ReadonlyMap<string, readonly string[]>;
  private readonly missingFilesByName: ReadonlyMap<string, readonly MissingFile[]>;

  /** @param missingFiles deleted and renamed files, newest first */
  constructor(currentFiles: readonly string[], missingFiles: readonly MissingFile[]) {
    this.currentFilesByName = Map.groupBy(currentFiles, getFileName);
    this.missingFilesByName = Map.groupBy(missingFiles, ({ path }) => getFileName(path));
  }

  has = (path: string): boolean =>
    (this.currentFilesByName.get(getFileName(path)) ?? []).some((currentPath) => hasPathSuffix(currentPath, path));

  /** Whether a text has the name of any removed file, or an `About` field, in which a name can have any form. */
  mayBeMentioned(text: string): boolean {
    if (this.missingFilesByName.size === 0) return false;
    return (
      mayHaveAbout(text) ||
      [...text.matchAll(FILE_PATH)].some(([path]) => this.missingFilesByName.has(getFileName(path)))
    );
  }

  /**
   * Returns the most recently removed file with this path. Returns `undefined` if a file with this path still exists or
   * if the path is ambiguous.
   */
  findMissing(path: string): MissingFile | undefined {
    const matches = (this.missingFilesByName.get(getFileName(path)) ?? []).filter((file) =>
      refersToFile(file.path, path),
    );
    const [newest] = matches;
    const isAmbiguous = new Set(matches.map((file) => file.path)).size > 1;
    return newest === undefined || isAmbiguous ? undefined : this.followRenames(newest);
  }

  /**
   * Follows a chain of renames to its end.
   * @param visitedFiles guards against cycles from renames on different branches
   */
  private followRenames(file: MissingFile, visitedFiles: readonly MissingFile[] = []): MissingFile {
    const { path, newPath = '' } = file;
    const nextRename = this.missingFilesByName
      .get(getFileName(newPath))
      ?.find((candidate) => candidate.path === newPath && !visitedFiles.includes(candidate));
    return nextRename === undefined || this.has(newPath)
      ? file
      : this.followRenames({ ...nextRename, path }, [...visitedFiles, nextRename]);
  }
}

/** Matches a path such as `testdata/app.ts` or `src/__fixtures__/app.ts`. */
const IN_FIXTURE_FOLDER = /(?:^|\/)_*(?:test-?data|fixtures?|examples?|samples?)_*\//i;

/**
 * Whether a path mentioned in an entry refers to this file. A test fixture matches only on its full path, because
 * fixtures often have the same names as the real files that entries refer to.
 */
const refersToFile = (file: string, path: string): boolean =>
  IN_FIXTURE_FOLDER.test(file) ? file === path : hasPathSuffix(file, path);

const getFileName = (path: string): string => path.slice(path.lastIndexOf('/') + 1);
const hasPathSuffix = (path: string, suffix: string): boolean => path === suffix || path.endsWith(`/${suffix}`);

/** Matches a path with an extension, such as `src/pay.ts`, but not a part of a URL, or a call such as `cart.add(`. */
const FILE_PATH = /(?<![\w/.@~$-])(?:\.\/)?((?:[\w@.-]+\/)*[\w@-][\w@.-]*\.[A-Za-z]\w{0,5})(?![\w/-]|\.\w|\()/g;
/** Matches sentences that describe removing a file. */
const REMOVAL_WORDS =
  /\b(?:remov|delet|drop|replac|migrat|renam|mov(?:e|ed|ing)\b|split|merg|eliminat|supersed|deprecat|retir|obsolet|legacy|former|previous|no longer|used to|instead of|old\b|consolidat|extract|inlin|rip)/i;

/**
 * Matches documentation files. Plans and notes are often archived after the work is done, and archiving them doesn't
 * make an entry stale.
 */
export const TEXT_FILE_PATTERN = /\.(?:md|mdx|txt|rst|adoc|org)$/i;

/** Matches descriptions of past events, which remain true no matter how the code changes. */
const HISTORY_FIELDS =
  /^(?:context|status|background|problem|issue|source|copied from|consolidated from|date|replaces|questions|history|links?|related|references?|see also|not confirmed)$/;

/**
 * Returns the pattern's matches, skipping sentences that describe a removal. Words that suggest a removal are ignored
 * inside file names, such as "merge" in `merge.ts`.
 */
function findMentions(content: string, pattern: RegExp): readonly string[] {
  const history = parseEntryText(content).fields.filter(({ key }) => HISTORY_FIELDS.test(key));
  const sentences = omitFields(content, history).split(/\n|(?<=[.;!?])\s/);
  const currentSentences = sentences.filter((sentence) => !REMOVAL_WORDS.test(sentence.replaceAll(FILE_PATH, '')));
  return currentSentences.flatMap((sentence) => Array.from(sentence.matchAll(pattern), ([, name = '']) => name));
}

/** Returns the unique file paths mentioned in the content. */
function findMentionedFiles(content: string): readonly string[] {
  const aboutPaths = (getField(content, 'about') ?? '').split(/[,\s]+/);
  const files = aboutPaths
    .map((aboutPath) => aboutPath.replace(/^(?:\.\/)+|^`|`$/g, ''))
    .filter((aboutPath) => aboutPath !== '');
  return [...new Set([...files, ...findMentions(content, FILE_PATH).filter((path) => !TEXT_FILE_PATTERN.test(path))])];
}

/** Captures the last part of an identifier in a code span, such as `Cart.total()`, `@Cached` or `--max-items`. */
const CODE_IDENTIFIER = /`[-@]*(?:\w+(?:[.#]|::|->))*([A-Za-z_][\w-]{2,})(?:\([^`]*\))?`/g;

/** Returns the functions, classes and settings that an entry mentions. */
export const extractCodeNames = (content: string): readonly string[] => [
  ...new Set(findMentions(content, CODE_IDENTIFIER)),
];

/**
 * Returns the mentioned files that were removed after `sinceMs`.
 * @param sinceMs when the entry was written or last confirmed, in ms
 */
export function findMissingFiles(content: string, sinceMs: number, history: FileHistory): readonly MissingFile[] {
  // Finding the mentions takes a parse, and few entries have the name of a removed file at all.
  if (!history.mayBeMentioned(content)) return [];

  const files = findMentionedFiles(content);
  const missingFiles: MissingFile[] = [];
  for (const path of files) {
    const file = history.has(path) ? undefined : history.findMissing(path);
    if (file !== undefined && file.removedAtMs > sinceMs) missingFiles.push(file);
  }

  // If most of the referenced files still exist, the entry probably still applies.
  return missingFiles.length < files.filter(history.has).length ? [] : missingFiles;
}
