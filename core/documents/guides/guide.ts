/** A guide is a page that ctx finds and shows. It is never a decision, never news, and never in the hub's log. */

import type { Abridgment, GuideFacts, PageSimilarity } from '../../model/protocol/guide-search';
import { DEPRECATED_LABEL, describeFacts } from './guide-facts';
import type { LineMap } from './line-map';
import { removeExtension } from './page-names';

export interface Guide {
  /** Relative to the project, with `/` separators. */
  readonly path: string;
  /** One line of plain text. */
  readonly title: string;
  /**
   * Markdown with LF line ends, without the title and comments. Of the front matter, it has the description and tags.
   */
  readonly document: string;
  /** Where the document's lines are in the file. */
  readonly lineMap: LineMap;
  readonly facts?: GuideFacts | undefined;
  /** The day of its last commit, as `YYYY-MM-DD`, if Git knows it. */
  readonly changed?: string | undefined;
  /** The other addresses that its front matter gives it on its site. One without a leading slash is in its folder. */
  readonly urls?: readonly string[] | undefined;
  /** For a mirrored guide, the ID of its last commit. */
  readonly commit?: string | undefined;
  /** For a mirrored guide, its project's folder on the code host. See `FileVia`. */
  readonly filesUrl?: string | undefined;
}

/** What a link or a tree needs to know about a guide. */
export type GuideName = Pick<Guide, 'path' | 'title' | 'urls'> & Pick<GuideFacts, 'deprecated'>;

export const toGuideName = ({ path, title, urls, facts }: Omit<Guide, 'document' | 'lineMap'>): GuideName => ({
  path,
  title,
  urls,
  deprecated: facts?.deprecated,
});

/** The pages of one project that a reader can read, other than its shared records. */
export interface ProjectPages extends Pick<Guide, 'filesUrl'> {
  readonly guides: readonly GuideName[];
  /** For a checkout, its folder. */
  readonly root?: string;
  /** For a checkout, its decision records, which may not be shared. */
  readonly recordPaths?: readonly string[];
}

export const NO_PAGES: ProjectPages = { guides: [] };

/** A guide as a search ranks it and a reader gets it. */
export interface GuideView extends Guide {
  readonly abridged?: Abridgment | undefined;
  /** Set if the hub's model has compared it with the query. */
  readonly similar?: PageSimilarity | undefined;
  readonly type: 'guide';
  readonly project: string;
  /** The absolute path, if the guide is in this checkout. */
  readonly file: string | undefined;
  /** The project, if the guide isn't in this checkout. */
  readonly origin: string | undefined;
  /** What `ctx show` and agents call it. */
  readonly id: string;
  /** The title, and then the document. */
  readonly content: string;
  /** The path without its extension, whose words are searched too. */
  readonly section: string;
}

export const toSearchableText = ({ path, title, document }: Guide): Pick<GuideView, 'content' | 'section'> => ({
  content: `${title}\n\n${document}`,
  section: removeExtension(path),
});

export const toGuideView = (guide: Guide, project: string, file?: string): GuideView => ({
  ...guide,
  ...toSearchableText(guide),
  type: 'guide',
  project,
  file,
  origin: file === undefined ? project : undefined,
  id: file === undefined ? `${project}/${guide.path}` : guide.path,
});

/** Lists what is shown with a guide's name, such as `deprecated`, `changed 2026-11-02` and its owner. */
export function listGuideDetails(
  { changed, facts }: Pick<Guide, 'changed' | 'facts'>,
  formatDay = (day: string): string => day,
): string[] {
  const details: string[] = [];
  if (facts?.deprecated) details.push(DEPRECATED_LABEL);
  if (changed !== undefined) details.push(`changed ${formatDay(changed)}`);
  return [...details, ...describeFacts(facts, formatDay)];
}

/** @param guide the hub's version of a guide in the checkout */
export const describeLaterVersion = ({ changed = '' }: Pick<Guide, 'changed'>): string =>
  `The hub has a later version, from ${changed}. Pull to get it.`;

export const isGuideView = (result: { readonly type: string }): result is GuideView => result.type === 'guide';

const CONTENTS_STEM = 'summary|toc|table[-_ ]of[-_ ]contents|contents|sidebar|nav(?:bar)?';
const FILE_EXTENSION = String.raw`\.[^/]+`;
/** Matches `SUMMARY.md`, `docs/toc.md` or `_sidebar.md`. */
const CONTENTS_NAME = new RegExp(`(?:^|/)_?(?:${CONTENTS_STEM})${FILE_EXTENSION}$`, 'i');
/** Matches a line that is neither blank nor a heading. */
const TEXT_LINE = /^\s*[^\s#]/;
const ITEM_OR_LINK_START = /^\s*(?:[-*+]|\d+\.|\[)/;
/** Matches a part of `[Setup](setup.md)`, `[[Setup]]` or AsciiDoc's `xref:setup.adoc[]`. */
const LINK_MARKUP = /\]\(|\]\]|xref:/;

/** Whether a page is named like a table of contents and is mostly links. It has no answers, so search skips it. */
export function isTableOfContents({ path, document }: Pick<Guide, 'path' | 'document'>): boolean {
  if (!CONTENTS_NAME.test(path)) return false;

  const lines = document.split('\n').filter((line) => TEXT_LINE.test(line));
  const linkLines = lines.filter((line) => ITEM_OR_LINK_START.test(line) && LINK_MARKUP.test(line));
  return 2 * linkLines.length > lines.length;
}

/** Whether a page has nothing but its title, and perhaps headings. */
export const isPlaceholderPage = ({ document }: Pick<Guide, 'document'>): boolean => !/^[ \t]*[^\s#]/m.test(document);

/** Where on a page a reader wants to start. */
export interface PagePlace {
  /** A line of its file. */
  readonly line?: number | undefined;
  /** An anchor, or a heading's words. */
  readonly heading?: string | undefined;
}

export interface GuideReference {
  /** With `/` separators. It may start with a project's name. */
  readonly name: string;
  readonly line: number | undefined;
}

/** Matches the code that a search result prints for an invisible character, such as `\u{200b}`. See `escapeLine`. */
const ESCAPE_CODE = /\\u\{([\da-f]{1,5})\}/g;

/** Matches `:41`, `:41-45`, `#L41` or `#retries` at the end of a name, and captures the first line's number. */
const PLACE_SUFFIX = /(?:(?::|#L)(\d{1,9})(?:[-:]L?\d{1,9})?|#[^#/.]*)$/;

/** Accepts a place as a result prints it or a link has it: `docs/jobs.md:41` or `docs\jobs.md#L41`. */
export function parseGuideReference(text: string): GuideReference {
  const restore = (_code: string, digits: string): string => String.fromCodePoint(Number.parseInt(digits, 16));
  const place = text.trim().replaceAll(ESCAPE_CODE, restore).replaceAll('\\', '/');
  const [suffix = '', line] = PLACE_SUFFIX.exec(place) ?? [];
  return { name: place.slice(0, place.length - suffix.length), line: line === undefined ? undefined : Number(line) };
}
