/**
 * Turns a page's file into a `Guide`: converts it to Markdown, removes comments and template code, and finds its title.
 * It uses the same converters for AsciiDoc and reStructuredText as decision records do. Start at `parseGuide`.
 */

import { scanBlocks } from '../../base/blocks';
import { HubError } from '../../base/errors';
import { getParent } from '../../base/parent-folder';
import { removeDocumentComments } from '../../model/context-files/comments';
import { findConflicts } from '../../model/context-files/conflict-markers';
import { toLf } from '../../model/context-files/fields';
import { removeFrontMatterComments } from '../../model/context-files/front-matter-comments';
import { omitImageData } from '../../model/entry/embedded-images';
import type { GuideFacts } from '../../model/protocol/guide-search';
import type { PageParts } from '../../stored-forms/front-matter-lines';
import { convertToMarkdown } from '../records/formats/markup-to-markdown';
import { decodeSource, isOnlyPointer, normalizeText } from '../records/formats/source-text';
import { convertFileNameToTitle } from '../records/formats/titles';
import { expandToctrees } from '../records/formats/toctree';
import { getName } from '../records/paths';
import { splitPage } from '../records/read-front-matter';
import { createHelperPrinter } from './erb-helpers';
import type { Guide } from './guide';
import { buildLineMap } from './line-map';
import { isTemplatedPage } from './page-names';
import { MAX_TITLE_LENGTH, toTitle } from './page-title';
import { sparePercentSigns } from './percent-signs';
import { readFacts } from './read-facts';
import { removeErb, removeSiteComments } from './site-code';

/** How far into a page its title is looked for. Badges and a logo may come first. */
const MAX_TITLE_OFFSET = 8 * 1024;

/**
 * The parsing steps that a mirror replaces with frozen ones (`hub/stored-forms/guide-readings.ts`), to recognize text
 * that was erased in another form.
 */
export interface Reading {
  /** Returns a page as Markdown with its front matter, without comments and template code. */
  readonly toMarkdown: (path: string, text: string) => string;
  readonly splitPage: (markdown: string) => PageParts;
  readonly toTitle: (markdown: string) => string;
  readonly readFacts: (fields: PageParts['fields']) => GuideFacts | undefined;
}

function toMarkdown(path: string, text: string): string {
  const isMdx = /\.mdx$/i.test(path);
  const markup = isTemplatedPage(path) ? removeErb(text, createHelperPrinter(text)) : text;
  const markdown = isMdx ? markup : convertToMarkdown(path, markup, { hasSiteLinks: true }).markdown;
  return expandToctrees(sparePercentSigns(removeDocumentComments(markdown, isMdx), removeSiteComments));
}

const CURRENT_READING: Reading = { toMarkdown, splitPage, toTitle, readFacts };

/** Names a page after its file, or a README after its folder. */
export function toFallbackTitle(path: string): string {
  const name = getName(path).replace(/\.erb$/i, '');
  const isIndex = /^(?:readme|_?index)\./i.test(name) && path.includes('/');
  return convertFileNameToTitle((isIndex ? getName(getParent(path)) : name).replace('.html.', '.')).replaceAll(
    /\s/g,
    ' ',
  );
}

/** Matches `<h1 align="center">Shop</h1>`, and captures the title. */
const HTML_TITLE = /<h1\b[^<>]*>([^]{1,1000}?)<\/h1>/i;

/**
 * Takes the title from the front matter, an `<h1>`, the first heading or the file's name, in that order. A first
 * heading such as "Installation" in the middle of a page names only its section.
 */
function splitTitle(
  path: string,
  { fields, body }: PageParts,
  reading: Reading,
): { readonly title: string; readonly body: string } {
  const statedTitle = reading.toTitle(fields.get('title') ?? '');
  const opening = body.slice(0, MAX_TITLE_OFFSET);
  const [first, ...others] = scanBlocks(opening).filter((block) => block.kind === 'heading');
  const htmlTitle = reading.toTitle(HTML_TITLE.exec(opening.slice(0, first?.start))?.[1] ?? '');
  const isTitle = first !== undefined && (first.level === 1 || others.every(({ level }) => level > first.level));
  const isOnTop = first?.level === 1 || body.slice(0, first?.start).trim() === '';
  const heading = isTitle && isOnTop ? reading.toTitle(body.slice(first.textStart, first.textEnd)) : '';
  const title = statedTitle || htmlTitle || heading || toFallbackTitle(path);
  const isRepeated = first !== undefined && title === heading && title.length < MAX_TITLE_LENGTH;
  return { title, body: isRepeated ? body.slice(0, first.start) + body.slice(first.end) : body };
}

/** Front matter is plain text, even if it looks like markup. */
const escapeMarkdown = (text: string): string => text.replaceAll(/[<[]|^[#>|`~=+*-]/g, '\\$&');

/** Puts the description above the text, as a site does, and the tags below it. */
function addFields(title: string, document: string, fields: PageParts['fields']): string {
  const description = fields.get('description') ?? '';
  const tags = fields.get('tags') ?? '';
  const isRepeated = ['', title].includes(description) || document.toLowerCase().includes(description.toLowerCase());
  const parts = [isRepeated ? '' : escapeMarkdown(description), document, tags && `Tags: ${escapeMarkdown(tags)}`];
  return parts.filter((part) => part !== '').join('\n\n');
}

/** Jekyll, Eleventy, Hugo, Docusaurus and Obsidian name a page with these. The first is its main address. */
const URL_FIELDS = ['permalink', 'url', 'slug', 'id', 'redirect_from', 'aliases'];
const MAX_URLS = 10;

function listUrls(fields: PageParts['fields']): string[] | undefined {
  const values = URL_FIELDS.flatMap((name) =>
    (fields.get(name) ?? '').split(', ').map((url) => (name === 'permalink' ? url.replace(/^(?=[^/])/, '/') : url)),
  );
  const urls = values.filter((url) => /^[\p{L}\p{N}_ ./-]{1,200}$/u.test(url));
  return urls.length === 0 ? undefined : urls.slice(0, MAX_URLS);
}

/** Matches a Docusaurus page that only leads to another, such as `<Redirect to="/setup" />`. */
const ONLY_REDIRECT = /^<Redirect [^<>]*>;?$/;

/**
 * @returns undefined if the file has no text of its own
 * @throws HubError if it isn't text, or exceeds a converter's limit
 */
export function parseGuide(path: string, bytes: Uint8Array, reading = CURRENT_READING): Guide | undefined {
  const source = toLf(decodeSource(bytes));
  if (source.includes('\0')) throw new HubError('bad_data', "It isn't text. Save it as UTF-8.");
  if (findConflicts(source).length > 0) throw new HubError('bad_data', 'It has an unresolved merge conflict.');

  // Unicode's line and paragraph separators become spaces, because editors don't treat them as line ends.
  const text = removeFrontMatterComments(normalizeText(source.replaceAll(/[\u2028\u2029]/g, ' ')));
  const markdown = reading.toMarkdown(path, text);
  if (markdown.trim() === '' || isOnlyPointer(source)) return undefined;

  const parts = reading.splitPage(omitImageData(markdown));
  const { title, body } = splitTitle(path, parts, reading);
  // Remove the `import` lines at the top. Docusaurus allows them in every Markdown file.
  const page = body.replace(/^(?:\s*import .*['"];?$)+/my, '');
  if (ONLY_REDIRECT.test(page.trim())) return undefined;

  const trimmed = page.slice(page.lastIndexOf('\n', page.search(/\S/)) + 1).trimEnd();
  const document = addFields(title, trimmed, parts.fields);
  const urls = listUrls(parts.fields);
  const facts = reading.readFacts(parts.fields);
  return {
    path,
    title,
    document,
    lineMap: buildLineMap(document, source),
    ...(urls && { urls }),
    ...(facts && { facts }),
  };
}
