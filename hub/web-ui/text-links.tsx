/**
 * Renders the links, paths and citations in an entry's text. Most entries show every destination, because agents read
 * it. A record is shown as on its code host, and has its Markdown source below.
 */
import type { ComponentChildren, JSX } from 'preact';
import { findCitations, isExternalNumber } from '../../core/code-links/citations';
import { hidesDestination } from '../../core/entry/link-labels';
import { splitAtPaths } from '../../core/entry/path-words';
import { toSafeLink } from '../../core/entry/untrusted-markdown';
import type { EntryDetail, EntryLink } from '../../core/protocol/web-api';
import { Link } from './components';
import { entryPage } from './state';
import { sectionHref, SectionLink } from './text-anchors';

/** The entry or guide that a text belongs to. */
export interface PageText
  extends Pick<EntryDetail, 'origin' | 'fields'>, Partial<Pick<EntryDetail, 'front_matter' | 'paths' | 'citations'>> {
  /** The path of its URL. */
  readonly page: string;
  readonly findGuide?: (href: string) => string | undefined;
  /** Where the line ends that a search result points to. */
  readonly passageOffset?: number | undefined;
}

export interface TextLinks {
  readonly source: PageText;
  readonly isRecord: boolean;
  readonly paths: ReadonlyMap<string, EntryLink | string>;
  readonly citations: ReadonlyMap<string, EntryLink>;
}

/** A link or an image, in Markdown or in HTML. */
export interface Destination {
  readonly href: string;
  readonly title?: string | null | undefined;
  /** What the reader sees, as plain text. */
  readonly text: string;
}

export const createTextLinks = (source: PageText, isRecord: boolean): TextLinks => ({
  source,
  isRecord,
  paths: new Map(source.paths),
  citations: new Map(source.citations),
});

export const renderNote = (text: string): JSX.Element => <span class="host"> {text}</span>;

export const renderDestination = ({ href, title }: Destination, suffix = ''): JSX.Element =>
  renderNote(`(${[href + suffix, ...(title ? [`"${title}"`] : [])].join(' ')})`);

const renderExternalLink = (href: string, children: ComponentChildren): JSX.Element => (
  <a href={href} title={href} target="_blank" rel="noopener noreferrer">
    {children}
  </a>
);

const renderEntryLink = ({ sequence, title }: EntryLink, children: ComponentChildren, section = ''): JSX.Element => (
  <Link href={sectionHref(entryPage(sequence), section)} title={title}>
    {children}
  </Link>
);

/** The entry's author names the code host, so the reader must see which one it is. */
const describeHost = (url: string): string => `on ${new URL(url).host}`;

export function renderPath(children: ComponentChildren, target: EntryLink | string | undefined): ComponentChildren {
  if (typeof target !== 'string') return target === undefined ? children : renderEntryLink(target, children);
  return [renderExternalLink(target, children), renderNote(describeHost(target))];
}

/** Splits a text between words, because `findCitations` takes a very long line for data. */
const TEXT_PART = /[^]{1,1500}(?!\S)|[^]{1,1500}/g;

function linkCitations(text: string, { citations, source }: TextLinks): ComponentChildren {
  if (citations.size === 0) return text;
  return (text.match(TEXT_PART) ?? []).map((part) => {
    const children: ComponentChildren[] = [];
    let offset = 0;
    for (const citation of findCitations([part])) {
      const target = citations.get(citation.text);
      if (target === undefined || citation.column < offset || isExternalNumber(citation, part, source.origin)) continue;
      children.push(part.slice(offset, citation.column), renderEntryLink(target, citation.text));
      offset = citation.column + citation.text.length;
    }
    return [...children, part.slice(offset)];
  });
}

export const linkText = (text: string, links: TextLinks): ComponentChildren =>
  splitAtPaths(text, links.paths).map(([part, target]) =>
    target === undefined ? linkCitations(part, links) : renderPath(part, target),
  );

function renderRecordLink(link: Destination, children: ComponentChildren, links: TextLinks): ComponentChildren {
  const { href, text } = link;
  const url = toSafeLink(href);
  if (url !== undefined)
    return [renderExternalLink(url.href, children), hidesDestination(text, url) && renderNote(`(${url.href})`)];
  const [file = '', section = ''] = href.split('#', 2);
  if (href.startsWith('#'))
    return (
      <SectionLink page={links.source.page} section={section}>
        {children}
      </SectionLink>
    );
  const guidePage = links.source.findGuide?.(file);
  if (guidePage !== undefined) return <Link href={sectionHref(guidePage, section)}>{children}</Link>;
  const target = links.paths.get(href);
  // A link written for the project's website, such as `0023-queue.html`, names no file.
  const record = typeof target === 'object' ? target : URL.canParse(href) ? undefined : links.citations.get(file);
  if (record !== undefined) return renderEntryLink(record, children, section);
  if (typeof target === 'string') {
    const fileUrl = section === '' || target.includes('#') ? target : `${target}#${section}`;
    // Ordinary words claim no more here than in a link to any other site.
    return /^[\p{L}\p{N} ,'’-]+$/u.test(text) ? renderExternalLink(fileUrl, children) : renderPath(children, fileUrl);
  }
  return href.replace(/^(?:mailto:|http:\/\/(?=www))/, '') === text ? children : [children, renderDestination(link)];
}

/** An image is a link too, because loading it would tell its host who is reading. */
export function renderLink(link: Destination, children: ComponentChildren, links: TextLinks): ComponentChildren {
  if (links.isRecord) return renderRecordLink(link, children, links);
  const url = toSafeLink(link.href);
  const isBare = link.text === link.href && !link.title;
  if (url !== undefined)
    return [renderExternalLink(url.href, children), isBare ? renderNote(`(${url.host})`) : renderDestination(link)];
  const target = links.paths.get(link.href);
  if (isBare) return renderPath(children, target);
  return typeof target === 'string'
    ? [renderExternalLink(target, children), renderDestination(link, ` ${describeHost(target)}`)]
    : [renderPath(children, target), renderDestination(link)];
}
