/**
 * Matches an entry's `About` field, which lists the code that it applies to, against a file. The field may name lines
 * (`src/pool.ts:10-20`), a file, a folder or a glob. `file-links.ts` calls this.
 */

import { type AboutItem, parseAbout } from '../../model/context-files/about-paths';
import { compileGlobs, type PathMatcher } from '../../rules/patterns/globs';
import { splitLines } from './citations';
import type { LineRange } from './follow-lines';

export interface AboutMatch {
  readonly kind: 'lines' | 'file' | 'folder' | 'glob';
  /** As written. */
  readonly text: string;
  /** The lines that the author meant, which may have moved since. */
  readonly lines?: LineRange | undefined;
  /** Their text, if the entry quotes it. */
  readonly code?: readonly string[];
}

/** Whether an item is a glob. Brackets alone don't make one, because `app/[id]/page.tsx` is a real path. */
const isGlob = ({ path }: AboutItem): boolean => /[*?{]|^!/.test(path);

/** Makes paths comparable. Letter case is ignored, as it is on most people's file systems. */
export const toPathKey = (file: string): string => file.normalize('NFC').toLowerCase();

/**
 * Matches what the editor writes for code that was shared from a selection: its file and lines, and the fence below.
 */
const SELECTION = /`([^`\n]{1,400})`, lines? (\d{1,9})(?:[–-](\d{1,9}))?\r?\n\s{0,20}?(`{3,20})[^`\n]{0,40}\n/g;

const MAX_SELECTIONS = 20;

function findSelections(content: string, comparablePath: string): AboutMatch[] {
  return [...content.matchAll(SELECTION)].slice(0, MAX_SELECTIONS).flatMap((match) => {
    const [heading, file = '', first = '', last = first, fence = ''] = match;
    if (toPathKey(file) !== comparablePath) return [];
    const [code = ''] = content.slice(match.index + heading.length).split(fence, 1);
    const text = heading.slice(0, heading.search(/\r?\n/));
    return { kind: 'lines', text, lines: { start: Number(first), end: Number(last) }, code: splitLines(code.trim()) };
  });
}

/** Matches the folders at the start of a glob that have no wildcard: `src/pay/` in `src/pay/*.ts`. */
const GLOB_FOLDER = /^[^*?{[!]*\//;

export class AboutField {
  private readonly items: readonly AboutItem[];
  private readonly matchers = new Map<string, PathMatcher>();

  constructor(private readonly content: string) {
    this.items = parseAbout(content);
  }

  /**
   * Returns the most specific items that name a file or folder.
   * @param comparablePath see {@link toPathKey}
   * @throws HubError `bad_data` if a glob is invalid
   */
  match(comparablePath: string): AboutMatch[] {
    const getComparablePath = ({ path }: AboutItem): string => toPathKey(path).replace(/\/$/, '');
    const exactItems = this.items.filter((item) => getComparablePath(item) === comparablePath);
    const lineItems = exactItems.filter(({ lines }) => lines !== undefined);
    if (lineItems.length > 0) return lineItems.map(({ text, lines }) => ({ kind: 'lines', text, lines }));
    if (exactItems[0] !== undefined) {
      const selections = findSelections(this.content, comparablePath);
      return selections.length > 0 ? selections : [{ kind: 'file', text: exactItems[0].text }];
    }

    const folder = this.items.find((item) => comparablePath.startsWith(`${getComparablePath(item)}/`));
    const globs = this.items.filter(isGlob);
    const exclusions = globs.filter(({ path }) => path.startsWith('!'));
    // Compiling is slow, and most globs start with another folder.
    const mayMatch = ({ path }: AboutItem): boolean =>
      comparablePath.startsWith(toPathKey(GLOB_FOLDER.exec(path)?.[0] ?? ''));
    const candidates = globs.filter((glob) => !exclusions.includes(glob) && mayMatch(glob));

    if (folder !== undefined)
      return exclusions.length > 0 && !this.test(exclusions, comparablePath)
        ? []
        : [{ kind: 'folder', text: folder.text }];
    const glob = candidates.find((candidate) => this.test([candidate, ...exclusions], comparablePath));
    return glob === undefined ? [] : [{ kind: 'glob', text: glob.text }];
  }

  private test(globs: readonly AboutItem[], comparablePath: string): boolean {
    const patterns = globs.map(({ path }) => toPathKey(path));
    const matcher = this.matchers.get(patterns.join('\n')) ?? compileGlobs(patterns);
    this.matchers.set(patterns.join('\n'), matcher);
    return matcher(comparablePath);
  }
}
