/** Builds a page's links and images. An author's address is linked only if it is HTTPS, or the product resolves it. */

import { toWikiHref } from '../../model/context-files/site-links';
import { EMBEDDED_IMAGE_NOTE, isOmittedImage } from '../../model/entry/embedded-images';
import { hidesDestination } from '../../model/entry/link-labels';
import { splitAtPaths } from '../../model/entry/path-words';
import { replaceSymbols } from '../../model/entry/text-symbols';
import { toSafeLink } from '../../model/entry/untrusted-markdown';
import { escapeLine } from '../../model/entry/untrusted-text';
import { type Citation, findCitations } from '../code-links/citations';
import type { WikiLinkToken } from '../lexer/base/tokens';
import { markMentions, type PageMentions } from './mark-mentions';
import { element, type PageNode, toAnchorId } from './tree';

export type PageImage =
  | { readonly uri: string; readonly width?: number | undefined; readonly height?: number | undefined }
  | { readonly problem: string };

/** Where a path or a citation leads. */
export interface LinkTarget {
  readonly href: string;
  readonly tooltip: string;
  /** For a record, its title, which says more than its file name. */
  readonly title?: string;
  /** For a page on a code host. The entry's author names that host, so the reader must see it. */
  readonly host?: string;
  /** For a file in a checkout of the entry's project. */
  readonly readImage?: () => PageImage;
}

export const withoutImage = ({ readImage: _readImage, ...target }: LinkTarget): LinkTarget => target;

/** What a product can link to. */
export interface TextLinks extends PageMentions {
  /** By the text with which the page names each path. */
  readonly paths?: ReadonlyMap<string, LinkTarget> | undefined;
  /** Resolves a link's destination, in place of `paths`. */
  readonly findTarget?: ((href: string) => LinkTarget | undefined) | undefined;
  /** Finds the record that a line cites, such as `ADR-23`. */
  readonly findCited?: ((citation: Citation, line: string) => LinkTarget | undefined) | undefined;
  /** Finds an image that the hub publishes for this page. */
  readonly findImage?: ((src: string) => PageImage | undefined) | undefined;
  /** Follows the path of an image that leads nowhere. */
  readonly missingImageNote?: string;
}

export interface LinkScope extends TextLinks {
  /** The destination of the link around the text. A link can't have another inside it. */
  readonly outerHref?: string;
  /** Shows every destination in the text, and not only in a tooltip. */
  readonly showsDestinations: boolean;
}

/** A link or an image, in Markdown or in HTML. All of it is untrusted text. */
export interface Destination {
  readonly href: string;
  readonly title?: string | null | undefined;
  /** What the reader sees, as plain text. */
  readonly text: string;
  /** As it is written. */
  readonly raw?: string;
}

/** Splits a text between words, because `findCitations` takes a very long line for data. */
const LINE_PART = /.{1,1500}(?!\S)|[^]{1,1500}?(?=\n|$)|[^]{1,1500}/g;
/** Matches a link's text that is only words. It doesn't look like an address, so the host needn't be shown. */
const ORDINARY_WORDS = /^[\p{L}\p{N} ,'’-]+$/u;
const MAX_REPEATED_LENGTH = 500;

const buildNote = (text: string): PageNode => [' ', element('span', { class: 'muted' }, escapeLine(text))];

const buildAnchor = (label: PageNode, { href, tooltip, host }: LinkTarget, showsHost = true): PageNode => [
  element('a', { href, title: escapeLine(tooltip) }, label),
  showsHost && host !== undefined ? buildNote(`on ${host}`) : [],
];

function linkCitations(line: string, links: TextLinks): PageNode {
  const { findCited } = links;
  const buildWords = (text: string): PageNode => markMentions(replaceSymbols(text), links);
  const nodes: PageNode[] = [];
  let offset = 0;
  for (const citation of findCited === undefined ? [] : findCitations([line])) {
    const target = findCited?.(citation, line);
    if (target === undefined || citation.column < offset) continue;
    nodes.push(buildWords(line.slice(offset, citation.column)), buildAnchor(citation.text, target));
    offset = citation.column + citation.text.length;
  }
  return [nodes, buildWords(line.slice(offset))];
}

/** Shows a record's title in place of its path, unless the title precedes it, as in `Use a queue (adr/2.md)`. */
const getPathLabel = (path: string, { title }: LinkTarget, textBefore = ''): string =>
  title === undefined || textBefore.toLowerCase().endsWith(`${title.toLowerCase()} (`) ? path : title;

export function buildText(text: string, scope: LinkScope): PageNode {
  if (scope.outerHref !== undefined) return replaceSymbols(text);

  const parts = splitAtPaths(text, scope.paths ?? new Map<string, LinkTarget>());
  return parts.map(([part, target], index) => {
    if (target === undefined) return (part.match(LINE_PART) ?? []).map((line) => linkCitations(line, scope));
    const textBefore = parts[index - 1]?.[0];
    return buildAnchor(getPathLabel(part, target, textBefore), target);
  });
}

export function buildCodeSpan(text: string, { outerHref, paths, findCited }: LinkScope): PageNode {
  const code = element('code', {}, text);
  const citation = findCited && findCitations([text])[0];
  const target = paths?.get(text) ?? (citation?.text === text ? findCited?.(citation, text) : undefined);
  return target === undefined || outerHref !== undefined ? code : buildAnchor(code, target);
}

function resolveLink(href: string, url: URL | undefined, scope: LinkScope): LinkTarget | undefined {
  if (scope.outerHref !== undefined) return undefined;
  if (url !== undefined) return { href: url.href, tooltip: url.href };
  if (!href.startsWith('#')) return scope.findTarget?.(href) ?? scope.paths?.get(href);
  return scope.showsDestinations ? undefined : { href: `#${toAnchorId(href.slice(1))}`, tooltip: href };
}

/** Builds a link, or only its label if it leads nowhere. Agents read the destination, so people can see it too. */
export function buildLink(label: PageNode, { href, title, text }: Destination, scope: LinkScope): PageNode {
  const { showsDestinations, outerHref } = scope;
  const isInLink = outerHref !== undefined;
  const withTitle = (address: string): string => (title ? `${address} "${title}"` : address);
  const url = toSafeLink(href);
  const target = resolveLink(href, url, scope);
  const isBare = !title && [href, href.replace(/^(?:mailto:|http:\/\/(?=www))/, '')].includes(text);
  const address = buildNote(`(${withTitle(url?.href ?? href)})`);

  if (target === undefined) {
    // A reader may want to copy an address, but a path is of no use without its file.
    if (showsDestinations || text === '' || (URL.canParse(href) && !isInLink)) return isBare ? label : [label, address];
    // This tooltip covers that of the outer link.
    const place = isInLink ? `${outerHref.slice(0, MAX_REPEATED_LENGTH)}, shown as ${href}` : `Not found: ${href}`;
    const tooltip = escapeLine(withTitle(place));
    return element('span', { class: !isInLink && 'dead-link', title: tooltip }, label);
  }

  const showsHost = showsDestinations || !ORDINARY_WORDS.test(text);
  const shownLabel = text === '' && url === undefined ? [label, escapeLine(href)] : label;
  const anchor = buildAnchor(shownLabel, { ...target, tooltip: withTitle(target.tooltip) }, showsHost);
  if (showsDestinations && isBare) return url === undefined ? anchor : [anchor, buildNote(`(${url.host})`)];
  const showsAddress = showsDestinations || (url !== undefined && hidesDestination(text, url));
  return showsAddress ? [anchor, address] : anchor;
}

/** Builds `[[Page]]` or `[[Page|label]]`. The first stays as written if it leads nowhere, since it may be no link. */
export function buildWikiLink({ raw, href, text }: WikiLinkToken, scope: LinkScope): PageNode {
  if (!raw.includes('|') && resolveLink(href, undefined, scope) === undefined) return buildText(raw, scope);
  return buildLink(replaceSymbols(text), { href, title: raw, text }, scope);
}

/** Whether an image's source is a file, and not a URL. `ROOT:flow.png` is a file in an Antora module. */
const isFilePath = (href: string): boolean => !/^(?:$|#|\/\/|[\w+.-]+:\/\/|(?:https?|data|cid|blob):)/i.test(href);

/**
 * Shows an image that the hub publishes, or else one from the checkout. Any other image becomes its name or a link,
 * because loading it would tell its host who is reading.
 */
export function buildImage(image: Destination, scope: LinkScope, statedWidth = ''): PageNode {
  const { href, text, title, raw = '' } = image;
  const target = scope.paths?.get(href);
  const width = /^\d{1,4}(?:%|px)?$/.test(statedWidth) && statedWidth;
  const src = raw.startsWith('![[') && raw.endsWith(']]') ? toWikiHref(href) : href;
  const published = isFilePath(href) ? scope.findImage?.(src) : undefined;

  if (published !== undefined && 'uri' in published) {
    const size = width === false ? { width: published.width, height: published.height } : { width };
    const isInLink = scope.outerHref !== undefined;
    // The reader can enlarge one that has a tab stop. A tooltip would cover that of a link.
    const tooltip = escapeLine([text, title].filter(Boolean).join(': '));
    const focusAttributes = isInLink ? {} : { tabindex: 0, title: tooltip === '' ? false : tooltip };
    return element('img', { src: published.uri, alt: text, ...size, ...focusAttributes });
  }

  const result = target?.readImage?.() ?? published;
  if (result !== undefined && 'uri' in result) {
    const picture = element('img', { src: result.uri, alt: text, width });
    if (scope.outerHref !== undefined) return picture;
    return buildLink(picture, { href, title: title ?? text, text: 'Image' }, scope);
  }

  const name = text || (isOmittedImage(href) ? '' : href.split(/[?#]/, 1)[0]?.split('/').at(-1));
  const label = name ? `Image: ${replaceSymbols(name)}` : 'Image';
  const titledLabel = title ? `${label} "${title}"` : label;
  if (isOmittedImage(href)) return [titledLabel, buildNote(EMBEDDED_IMAGE_NOTE)];

  const isMissing = target === undefined && !/^(?:$|#|\/\/)/.test(href) && !URL.canParse(href);
  const note = result === undefined ? scope.missingImageNote : `isn’t shown: ${result.problem}`;
  if (isMissing && note !== undefined && scope.outerHref === undefined)
    return [titledLabel, buildNote(`(${href} ${note})`)];
  return [
    buildLink(label, { ...image, text: label }, scope),
    result === undefined ? [] : buildNote(`(${result.problem})`),
  ];
}
