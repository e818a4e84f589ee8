/** Renders the text, links and images on an entry's page. This module has no side effects. */
import type { Citation } from '../../core/code-links/citations';
import { EMBEDDED_IMAGE_NOTE, isOmittedImage } from '../../core/entry/embedded-images';
import { hidesDestination } from '../../core/entry/link-labels';
import { toAnchorId } from '../../core/entry/page-anchors';
import { splitAtPaths } from '../../core/entry/path-words';
import { replaceSymbols } from '../../core/entry/text-symbols';
import { toSafeLink } from '../../core/entry/untrusted-markdown';
import { toPlainTitle } from '../../core/entry/untrusted-text';
import type { EntryLinks, LinkedEntry } from './entry-markdown';
import { codeToHtml, escapeHtml, textToHtml } from './page-html';

export type PageImage = { readonly uri: string } | { readonly problem: string };

/** Where a path in an entry leads. */
export interface PathLink {
  readonly href: string;
  readonly tooltip: string;
  /** For a record, its title, which says more than its file name. */
  readonly title?: string;
  /** For a page on a code host. The entry's author names that host, so the reader must see it. */
  readonly host?: string;
  /** For a file in a checkout of the entry's project. */
  readonly readImage?: () => PageImage;
}

interface Mention extends Pick<Citation, 'column' | 'text'> {
  readonly cited: LinkedEntry;
}

export interface PageLinks extends EntryLinks {
  /** By the text that stands for each path. */
  readonly paths?: ReadonlyMap<string, PathLink>;
  /** Finds the records that a line names, such as `ADR-23`, from left to right. */
  readonly findMentions?: (line: string) => readonly Mention[];
}

/** A link or an image, in Markdown or in HTML. All of it is untrusted text. */
export interface Destination {
  readonly href: string;
  readonly title?: string | null | undefined;
  /** What the reader sees, as plain text. */
  readonly text: string;
}

/** Splits a text between words, because `findCitations` takes a very long line for data. */
const LINE_PART = /.{1,1500}(?!\S)|[^]{1,1500}?(?=\n|$)|[^]{1,1500}/g;

const proseToHtml = (text: string): string => escapeHtml(replaceSymbols(text));

const toAnchor = (label: string, href: string, tooltip: string): string =>
  `<a href="${escapeHtml(href)}" title="${textToHtml(tooltip)}">${label}</a>`;

const toNote = (html: string): string => ` <span class="muted">${html}</span>`;

export const renderEntryLink = (label: string, entry: LinkedEntry, { getHref }: PageLinks): string =>
  getHref === undefined ? label : toAnchor(label, getHref(entry), toPlainTitle(entry.title));

const renderPathLink = (label: string, { href, tooltip, host }: PathLink): string =>
  toAnchor(label, href, tooltip) + (host === undefined ? '' : toNote(`on ${textToHtml(host)}`));

function linkMentions(line: string, links: PageLinks): string {
  let html = '';
  let offset = 0;
  for (const { column, text, cited } of links.findMentions?.(line) ?? []) {
    html += proseToHtml(line.slice(offset, column)) + renderEntryLink(proseToHtml(text), cited, links);
    offset = column + text.length;
  }
  return html + proseToHtml(line.slice(offset));
}

/** An import turns a link into its text and its path, as in `Use a queue (adr/2.md)`. That text may be the title. */
const getPathLabel = (path: string, { title }: PathLink, textBefore = ''): string =>
  title === undefined || textBefore.toLowerCase().endsWith(`${title.toLowerCase()} (`) ? path : title;

/** @param links absent inside a link, which can't have another */
export function renderText(text: string, links: PageLinks | undefined): string {
  if (links === undefined) return proseToHtml(text);
  return splitAtPaths(text, links.paths ?? new Map<string, PathLink>())
    .map(([part, pathLink], index, parts) =>
      pathLink === undefined
        ? part.replaceAll(LINE_PART, (line) => linkMentions(line, links))
        : renderPathLink(escapeHtml(getPathLabel(part, pathLink, parts[index - 1]?.[0])), pathLink),
    )
    .join('');
}

export function renderCodeSpan(text: string, links: PageLinks | undefined): string {
  const html = `<code>${escapeHtml(text)}</code>`;
  const pathLink = links?.paths?.get(text);
  if (pathLink !== undefined) return renderPathLink(html, pathLink);
  const [mention] = links?.findMentions?.(text) ?? [];
  return links !== undefined && mention?.text === text ? renderEntryLink(html, mention.cited, links) : html;
}

/** The reader can see every destination, if only in a tooltip, because agents read it. */
export function renderLink(label: string, { href, title, text }: Destination, links: PageLinks | undefined): string {
  const withTitle = (tooltip: string): string => (title ? `${tooltip} (${title})` : tooltip);
  const renderAddress = (address: string): string =>
    toNote(`(${codeToHtml(title ? `${address} "${title}"` : address)})`);
  const url = toSafeLink(href);
  const pathLink = links?.paths?.get(href);
  if (links !== undefined && href.startsWith('#'))
    return toAnchor(label, `#${toAnchorId(href.slice(1))}`, withTitle(href));
  if (links !== undefined && url !== undefined)
    return (
      toAnchor(label, url.href, withTitle(url.href)) + (hidesDestination(text, url) ? renderAddress(url.href) : '')
    );
  if (pathLink !== undefined)
    return renderPathLink(label || textToHtml(href), { ...pathLink, tooltip: withTitle(pathLink.tooltip) });
  // A reader may want to copy an address, but a path is of no use without its file.
  if (!URL.canParse(href) && label !== '')
    return `<span class="dead-link" title="${textToHtml(withTitle(`Not found: ${href}`))}">${label}</span>`;
  return href.replace(/^(?:mailto:|http:\/\/(?=www))/, '') === text && !title ? label : label + renderAddress(href);
}

/** Any image outside the checkout is a link, because loading it would tell its host who is reading. */
export function renderImage(image: Destination, links: PageLinks, isInLink: boolean, width = ''): string {
  const { href, text } = image;
  const result = links.paths?.get(href)?.readImage?.();
  const outerLinks = isInLink ? undefined : links;
  if (result !== undefined && 'uri' in result) {
    const size = /^\d{1,4}(?:%|px)?$/.test(width) ? ` width="${width}"` : '';
    const html = `<img src="${escapeHtml(result.uri)}" alt="${escapeHtml(text)}"${size}>`;
    return isInLink ? html : renderLink(html, { ...image, title: image.title ?? text }, links);
  }
  const label = text === '' ? 'Image' : `Image: ${text}`;
  if (isOmittedImage(href))
    return proseToHtml(image.title ? `${label} "${image.title}"` : label) + toNote(EMBEDDED_IMAGE_NOTE);
  const link = renderLink(proseToHtml(label), { ...image, text: label }, outerLinks);
  return result === undefined ? link : link + toNote(`(${result.problem})`);
}
