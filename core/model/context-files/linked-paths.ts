/** Finds the files that an entry points to: its source, its `About` paths, relative links and paths in prose. */

import { blankFencedCode } from '../../base/code-fence';
import { getFolderPrefix } from '../../base/parent-folder';
import { PATH_WORD } from '../entry/path-words';
import { getSourcePath } from '../fields/parse';
import { parseRecordContent } from '../fields/record-content';
import { listAboutItems, LINE_SUFFIX } from './about-paths';
import { decodeHref, DOC_ROLE, expandTemplateLinks, toWikiHref, WIKI_LINK } from './site-links';

export interface LinkedPath {
  /** Relative to the entry's project, with `/` separators, and without `.` or `..` segments. */
  readonly path: string;
  /** The 1-based line that the entry points to. */
  readonly line?: number | undefined;
  /** True for a path in backticks, which is often an example. It leads only to a file that is known to exist. */
  readonly isUncertain?: boolean;
}

/** The most paths that are found in one text. Each costs a lookup, and the entry's text is untrusted. */
const MAX_LINKED_PATHS = 200;
/** The limit for a document's links is higher, because a handbook's index has hundreds. */
const MAX_DOCUMENT_LINKS = 2_000;
const MAX_SCANNED_LENGTH = 200_000;

/**
 * Matches a path from the home folder, or one with a character that marks a URL or a glob, or that no file name has.
 */
const NOT_A_PATH = /^~|[:*?\p{Cc}\p{Cs}]/u;

/**
 * Parses text such as `./src/pool.ts:10`.
 * @returns `undefined` for a URL, a glob, or a path that leaves the project
 */
function toLinkedPath(text: string): LinkedPath | undefined {
  const [suffix = ''] = LINE_SUFFIX.exec(text) ?? [];
  const path = text
    .slice(0, text.length - suffix.length)
    .replaceAll('\\', '/')
    .replace(/^\.?\//, '')
    .replace(/\/$/, '');
  const isInside = path.split('/').every((segment) => !/^[. ]*$/.test(segment));
  if (!isInside || NOT_A_PATH.test(path)) return undefined;

  const line = Number(/\d{1,9}/.exec(suffix)?.[0] ?? 0);
  return { path, line: line === 0 ? undefined : line };
}

/** Matches a link's destination, which may contain escapes and pairs of parentheses. */
export const LINK_DESTINATION = String.raw`(?:[^\s()<>\\]|\\.|\([^\s()<>]{0,200}\)){1,400}`;
/** Matches a tag such as `<img src="a.png"`. The groups are the text up to `=`, the quote and the destination. */
export const HTML_LINK =
  /(<(?:a|img|source|video)\s(?:[^<>]{0,400}?\s)?(?:href|src|srcset)=)(["']?)((?<=["'])[^"'<>\n]{1,400}|[^\s"'<>]{1,400})\2/gi;

export const IMAGE_LINK = /\.(?:png|svg|jpe?g|gif|webp|avif)(?:$|[?#\]])/i;

export const unescapeDestination = (text: string): string => text.replaceAll(/\\([()_*[\]#])/g, '$1');

/**
 * Resolves a relative link: `../b.md` in the folder `docs/adr/` is `docs/b.md`.
 * @returns `undefined` if the link leaves the project
 */
function resolveHref(href: string, folder: string): string | undefined {
  const [upwardSteps = ''] = /^(?:\.\.?\/)*/.exec(href) ?? [];
  const names = folder.split('/').slice(0, -1);
  const depth = names.length - (upwardSteps.split('../').length - 1);
  return depth < 0 ? undefined : [...names.slice(0, depth), href.slice(upwardSteps.length)].join('/');
}

/**
 * Finds the file that a link's destination names. If the folder of the entry's file isn't known, leading `../` steps
 * are taken to lead to the project's root: one from `.context/`, or three or more from `.context/entries/<type>/` and
 * below.
 */
function parseHref(href: string, folder: string | undefined): LinkedPath | undefined {
  // Drop a query or an anchor, but keep a line number such as `#L10`.
  const text = unescapeDestination(href).replace(/\?.*|#(?!L\d).*/, '');
  const isRelative = text !== '' && !text.startsWith('/') && !text.startsWith('#');
  const resolved = folder !== undefined && isRelative ? resolveHref(decodeHref(text), folder) : undefined;
  if (resolved !== undefined) return toLinkedPath(resolved);

  const pathFromRoot = text.replace(/^(?:(?:\.\.\/){3,}|\.\.\/)/, '');
  return toLinkedPath(decodeHref(pathFromRoot));
}

/**
 * Matches the destination in `[text](destination)` or `[label]: destination`, with or without angle brackets. A
 * footnote isn't a link definition, and neither is a line with more than a destination and a title.
 */
const HREF = new RegExp(
  String.raw`(?:\]\(|^ {0,3}\[(?!\^)[^[\]\n]{1,200}\]:[ \t]{0,9}(?=<|\S{1,400}(?:[ \t]{0,9}$|[ \t]{1,9}["'(])))(?:<([^<>\n]{1,400})>|(${LINK_DESTINATION}))`,
  'gm',
);
/** Matches `src/pool.ts`, but not `and/or`, `Node.js/React.js` and `example.org/index.html`. */
const FILE_IN_FOLDER = /^(?:\.\/)?\.?[^./]+\/.*[^/]\.[a-z][a-z\d]{0,7}$/;
/** Matches the name of a document or an image, such as `design.pdf`. */
const DOCUMENT = /^[^/]+\.(?:md|adoc|rst|png|svg|jpe?g|gif|pdf)$/;
/** Matches `` `src/pool.ts`, lines 10 ``, which the editor writes above code that was shared from a selection. */
const CODE_LOCATION = /`([^`\n]{1,400})`, lines? (\d{1,9})/g;

const CODE_SPAN = /`([^`\n]*)`/g;

/** Takes code in backticks for a possible path if it has no spaces, and has a `/` or an extension. */
function parseCodeSpan(text: string): LinkedPath | undefined {
  const linkedPath = /^\S{1,400}$/.test(text) ? toLinkedPath(text) : undefined;
  return linkedPath && /\/|.\.[a-z]/.test(linkedPath.path) ? { ...linkedPath, isUncertain: true } : undefined;
}

function listHrefs(prose: string): string[] {
  return [
    ...Array.from(prose.matchAll(HREF), ([, bracketed, href = bracketed ?? '']) => unescapeDestination(href)),
    ...Array.from(prose.matchAll(HTML_LINK), (match) => match[3] ?? ''),
  ];
}

/** Collects paths by how the text names them, up to the limit. */
class PathCollector {
  readonly paths = new Map<string, LinkedPath>();

  add(text: string, parse = toLinkedPath): void {
    const linkedPath = this.paths.size < MAX_LINKED_PATHS && !this.paths.has(text) ? parse(text) : undefined;
    if (linkedPath !== undefined) this.paths.set(text, linkedPath);
  }

  addMarkdown(text: string, folder: string | undefined): void {
    const markdown = blankFencedCode(text);
    const prose = markdown.replaceAll(CODE_SPAN, ' ');
    for (const href of listHrefs(prose)) this.add(href, () => parseHref(href, folder));

    // A part of a link's destination isn't a path of its own.
    const words = prose.replaceAll(HREF, ' ').replaceAll(HTML_LINK, ' ');
    for (const { 0: word, index } of words.matchAll(PATH_WORD)) {
      const file = word.replace(LINE_SUFFIX, '');
      const isDocumentInParentheses = words[index - 1] === '(' && DOCUMENT.test(file);
      if (FILE_IN_FOLDER.test(file) || isDocumentInParentheses) this.add(word);
    }

    for (const [, code = ''] of markdown.matchAll(CODE_SPAN)) this.add(code, parseCodeSpan);
  }
}

/**
 * Finds all the files that an entry points to.
 * @param linkFolder see {@link findLinkFolder}
 * @param replies the texts of its replies, whose links start from the same folder
 * @returns the paths by how the text names them: a word, the text of a code span, or a link's destination
 */
export function findLinkedPaths(
  content: string,
  linkFolder?: string,
  replies: readonly string[] = [],
): ReadonlyMap<string, LinkedPath> {
  const collector = new PathCollector();
  const source = getSourcePath(content) ?? '';
  const record = parseRecordContent(content);
  if (/\.\w+$/.test(source)) collector.add(source);

  const text = (record?.document ?? content).slice(0, MAX_SCANNED_LENGTH);
  for (const [, file = '', line = ''] of text.matchAll(CODE_LOCATION))
    collector.add(file, () => toLinkedPath(`${file}:${line}`));

  // People also separate paths with spaces alone.
  for (const item of listAboutItems(record === undefined ? text : content))
    for (const part of /\.\w+ /.test(item) ? item.split(' ') : [item]) collector.add(part);
  const folder = record === undefined ? linkFolder : getFolderPrefix(source);
  for (const markdown of [text, ...replies]) collector.addMarkdown(markdown, folder);
  return collector.paths;
}

/** A guide, or a record's document. */
export interface PageDocument {
  readonly path: string;
  readonly document: string;
}

/** Like {@link findLinkedPaths}, for a guide. */
export function findGuidePaths({ path, document }: PageDocument): ReadonlyMap<string, LinkedPath> {
  const collector = new PathCollector();
  collector.addMarkdown(document.slice(0, MAX_SCANNED_LENGTH), getFolderPrefix(path));
  // In a guide's text, this name means any README. A link to it is found as a link.
  collector.paths.delete('README.md');
  return collector.paths;
}

/** Matches `#setup` and `https://…`, but not `pool.ts:10`. */
const ANCHOR_OR_URL = /^(?:#|[a-z][a-z\d+]*:(?!\d))/i;
/** Matches `[[Setup]]` and `{{ url }}`, which name no file literally. */
const WIKI_OR_TEMPLATE = /^\[\[|\{[{%]/;

/** Lists a document's links within its project or site, each with the file that it names if taken literally. */
export function findDocumentLinks({ path, document }: PageDocument): ReadonlyMap<string, LinkedPath | undefined> {
  const markdown = blankFencedCode(expandTemplateLinks(document.slice(0, MAX_SCANNED_LENGTH)));
  const prose = markdown.replaceAll(CODE_SPAN, ' ');

  const roleHrefs = Array.from(markdown.matchAll(new RegExp(DOC_ROLE, 'g')), (match) => match[2] ?? match[3] ?? '');
  const hrefs = [...listHrefs(prose), ...roleHrefs].filter((href) => !ANCHOR_OR_URL.test(href));
  const wikiHrefs = Array.from(prose.matchAll(new RegExp(WIKI_LINK, 'g')), ([, target = '']) => toWikiHref(target));

  return new Map(
    [...new Set([...hrefs, ...wikiHrefs])]
      .slice(0, MAX_DOCUMENT_LINKS)
      .map((href) => [href, WIKI_OR_TEMPLATE.test(href) ? undefined : parseHref(href, getFolderPrefix(path))]),
  );
}

/** A quick test that rules out most entries before {@link findLinkFolder}. */
export const mayHaveRelativeLink = (content: string): boolean =>
  /(?:\]\(|\]: {0,9}|(?:href|src)=)["'<]?(?!["'<]?(?:[/# ]|https?:))/.test(content);

/**
 * Returns the folder of an entry's file if readers need it, because a link leads from there to a neighbor. Many people
 * write links from the project's root instead, so the neighbor must exist.
 * @param file a path in the project, with `/` separators
 */
export function findLinkFolder(content: string, file: string, exists: (file: string) => boolean): string | undefined {
  if (!mayHaveRelativeLink(content)) return undefined;
  const folder = getFolderPrefix(file);
  const guessedPaths = findLinkedPaths(content);
  const isNeeded = [...findLinkedPaths(content, folder)].some(
    ([text, { path }]) => path !== guessedPaths.get(text)?.path && exists(path),
  );
  return isNeeded ? folder : undefined;
}

/** @param filesUrl see `FileVia` */
export const toCodeHostUrl = (filesUrl: string, { path, line }: LinkedPath): string =>
  `${filesUrl}${path.split('/').map(encodeURIComponent).join('/')}${line === undefined ? '' : `#L${line}`}`;
