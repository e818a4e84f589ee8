/**
 * Whether the files that an entry names are still there, by the history of its repository. Quiet by default: a warning
 * that proves wrong is worse than none. Pure.
 */
import { getMetadataField } from '../markdown/metadata-fields';
import { groupBy } from '../base/group-by';

/** A file that was deleted or renamed, and does not exist now. */
export interface MissingFile {
  /** Path from the root of the repository, with `/`. */
  readonly path: string;
  /** `YYYY-MM-DD`. */
  readonly day: string;
  /** When it went; ms. */
  readonly at: number;
  /** Its path after a rename. */
  readonly to?: string | undefined;
}

/** Finds files by the end of their path, because people rarely write the whole path. */
export class FileHistory {
  private readonly now: ReadonlyMap<string, readonly string[]>;
  private readonly goneByName: ReadonlyMap<string, readonly MissingFile[]>;

  /** @param gone newest first */
  constructor(now: readonly string[], gone: readonly MissingFile[]) {
    this.now = groupBy(now, nameOf);
    this.goneByName = groupBy(gone, ({ path }) => nameOf(path));
  }

  has = (path: string): boolean => (this.now.get(nameOf(path)) ?? []).some((each) => endsWith(each, path));

  /** The last file with this path, if there is none now, unless several could be meant. */
  findMissing(path: string): MissingFile | undefined {
    const found = (this.goneByName.get(nameOf(path)) ?? []).filter((each) => isMeant(each.path, path));
    return new Set(found.map((each) => each.path)).size === 1 ? found[0] && this.lastOf(found[0]) : undefined;
  }

  /** A renamed file may be renamed again, or deleted. @param seen renames on two branches can form a circle */
  private lastOf(file: MissingFile, seen: readonly MissingFile[] = []): MissingFile {
    const { path, to = '' } = file;
    const next = this.goneByName.get(nameOf(to))?.find((each) => each.path === to && !seen.includes(each));
    return next === undefined || this.has(to) ? file : this.lastOf({ ...next, path }, [...seen, next]);
  }
}

/** Test data is named like the files of users, of which a text speaks much more often: only its whole path counts. */
const isMeant = (file: string, path: string): boolean =>
  /(?:^|\/)_*(?:test-?data|fixtures?|examples?|samples?)_*\//i.test(file) ? file === path : endsWith(file, path);

const nameOf = (path: string): string => path.slice(path.lastIndexOf('/') + 1);
const endsWith = (path: string, end: string): boolean => path === end || path.endsWith(`/${end}`);

const PATH = /(?<![\w/.@~$-])(?:\.\/)?((?:[\w@.-]+\/)*[\w@-][\w@.-]*\.[A-Za-z]\w{0,5})(?![\w/-]|\.\w|\()/g;
/** The text says itself that the file goes, or went. */
const LEAVES =
  /\b(?:remov|delet|drop|replac|migrat|renam|mov(?:e|ed|ing)\b|split|merg|eliminat|supersed|deprecat|retir|obsolet|legacy|former|previous|no longer|used to|instead of|old\b|consolidat|extract|inlin|rip)/i;

/** Plans and notes are filed away when the work is done, and the entry still holds. */
export const TEXT_FILE_PATTERN = /\.(?:md|mdx|txt|rst|adoc|org)$/i;

/** Tells what happened then, which stays true whatever becomes of the code. */
const STORY =
  /^\*\*(?:context|status|background|problem|issue|source|copied from|consolidated from|date|replaces|questions|history|links?|related|references?|see also|not confirmed)(?:\*\*[ \t]*:|:[ \t]*\*\*)[\s\S]*?(?=^\*\*[^*\n]+(?:\*\*:|:\*\*)|$(?![\s\S]))/gim;

/** What the pattern finds, except in sentences that send it away themselves. A name such as `merge.ts` does not. */
function named(content: string, pattern: RegExp): readonly string[] {
  const sentences = content.replaceAll(STORY, '').split(/\n|(?<=[.;!?])\s/);
  const holding = sentences.filter((sentence) => !LEAVES.test(sentence.replaceAll(PATH, '')));
  return holding.flatMap((sentence) => Array.from(sentence.matchAll(pattern), ([, name = '']) => name));
}

/** Each once. */
function filesIn(content: string): readonly string[] {
  const about = (getMetadataField(content, 'about') ?? '').split(/[,\s]+/);
  const files = about.map((each) => each.replace(/^(?:\.\/)+|^`|`$/g, '')).filter((each) => each !== '');
  return [...new Set([...files, ...named(content, PATH).filter((path) => !TEXT_FILE_PATTERN.test(path))])];
}

/** The last part of a name in a code span, such as `Cart.total()`, `@Cached` or `--max-items`. */
const CODE = /`[-@]*(?:\w+(?:[.#]|::|->))*([A-Za-z_][\w-]{2,})(?:\([^`]*\))?`/g;

/** Functions, classes and settings that an entry names. */
export const extractCodeNames = (content: string): readonly string[] => [...new Set(named(content, CODE))];

/** Files that the text names and that went later. @param since when it was written or last confirmed; ms */
export function findMissingFiles(content: string, since: number, history: FileHistory): readonly MissingFile[] {
  const files = filesIn(content);
  const gone = files.flatMap((path) => {
    const file = history.has(path) ? undefined : history.findMissing(path);
    return file !== undefined && file.at > since ? [file] : [];
  });
  // While most of its code is there, the entry may well hold.
  return gone.length < files.filter(history.has).length ? [] : gone;
}
