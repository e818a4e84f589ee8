/** Renders the page of an entry or a guide as HTML. Does not import `vscode`. */

import { describeReplyCount } from '../../../core/model/entry/notes';
import { wrapInFence, toPlainTitle } from '../../../core/model/entry/untrusted-text';
import { capitalize } from '../../../core/model/fields/labels';
import { splitAtReferences } from '../../../core/model/lifecycle/references';
import { buildPage } from '../../../core/reading/page/build-page';
import { buildAnchor, type TextLinks } from '../../../core/reading/page/links';
import { buildOutlineItem } from '../../../core/reading/page/outline';
import { escapeHtml, printHtml } from '../../../core/reading/page/print-html';
import type { CodeBlock, PageNode } from '../../../core/reading/page/tree';
import { CONVERSATION_ID } from './conversation-html';
import { getCodeLanguage, type EntryLinks } from './entry-markdown';
import type { ConversationPlace } from './load-conversation';
import { createMarked } from './page-html';
import type { PageParts } from './page-markdown';

export interface PageLinks extends EntryLinks, TextLinks {}

export interface PageContent {
  /** An entry's title as it is written, for its tab. */
  readonly title?: string;
  readonly parts: PageParts;
  readonly links: PageLinks;
}

export interface PageLoader {
  /** @returns the page, or the reason why there is none */
  load(place: ConversationPlace | undefined): Promise<PageContent | string>;
  /** Makes the next load look again for what is slow to find. */
  invalidate(): void;
}

/** Renders a fenced code block as HTML, if it can. */
export type Highlighter = (fence: string) => PromiseLike<string | undefined>;

/** How many code blocks of a page are highlighted. Each one takes a round trip to another extension. */
const MAX_HIGHLIGHTED_BLOCKS = 100;

/**
 * Starts a code block that `core/reading/diagrams/webview-main.ts` replaces with a diagram. An entry's own HTML can't
 * imitate it, because its tags lose their classes.
 */
const DIAGRAM_START = '<pre><code class="language-mermaid">';

export const hasDiagram = (html: string): boolean => html.includes(DIAGRAM_START);

const marked = createMarked();

async function highlightBlock({ code, language }: CodeBlock, highlight: Highlighter): Promise<string | undefined> {
  const name = getCodeLanguage(language) ?? 'text';
  const html = name === 'text' || name === 'mermaid' ? undefined : await highlight(wrapInFence(code, name));
  // Keep only the `<pre>` element. Other extensions add their own elements, or turn the block into a diagram, which
  // would hide its text.
  return /<pre\b[^]*<\/pre>/.exec(html ?? '')?.[0];
}

function buildReferences(name: string, value: string, { resolve, getHref }: EntryLinks): PageNode | undefined {
  return splitAtReferences(name, value, resolve)?.map((part) => {
    if (typeof part === 'string') return part;
    const title = toPlainTitle(part.title);
    return getHref === undefined ? title : buildAnchor(title, { href: getHref(part), tooltip: title });
  });
}

function renderLabels({ lead, draftLabel }: PageParts): string {
  const labels: string[] = [];
  const draftText = draftLabel && capitalize(draftLabel.label);
  if (lead !== undefined && lead.status !== draftText)
    labels.push(`<span class="status ${lead.tone}">${escapeHtml(lead.status)}</span> `);
  if (draftLabel !== undefined)
    labels.push(
      `<span class="status uncertain" title="${escapeHtml(draftLabel.text)}">${escapeHtml(draftText ?? '')}</span> `,
    );
  return labels.join('');
}

function renderByline(parts: PageParts): string {
  const { byline, sections } = parts;
  const details = [marked.parseInline(byline, { async: false })];
  if (parts.replyCount !== undefined) {
    const count = describeReplyCount(parts.replyCount);
    details.push(parts.conversation === undefined ? count : `<a href="#${CONVERSATION_ID}">${count}</a>`);
  }
  for (const [index, { shortcut }] of sections.entries()) {
    if (shortcut !== undefined) details.push(`<a href="#related-${index}">${shortcut}</a>`);
  }
  return `<p class="byline muted">${renderLabels(parts)}${details.join(' · ')}</p>`;
}

async function buildBody({ body }: PageParts, links: PageLinks, highlight: Highlighter) {
  const form = body.isDocument ? 'document' : 'fields';
  const page = buildPage({ ...body, form, buildReferences: (...field) => buildReferences(...field, links) }, links);
  const blocks = page.codeBlocks.slice(0, MAX_HIGHLIGHTED_BLOCKS);
  const highlighted = await Promise.all(blocks.map((block) => highlightBlock(block, highlight)));
  const printCode = (block: CodeBlock): string =>
    highlighted[blocks.indexOf(block)] ??
    `${block.language === 'mermaid' ? DIAGRAM_START : '<pre><code>'}${escapeHtml(block.code)}</code></pre>`;
  // An entry's own HTML can't contain an `<article>` tag, so it can't end this element early.
  return { page, printCode, text: `<article class="entry-text">${printHtml(page.body, printCode)}</article>` };
}

const renderPart = (name: string, markdown: string): string =>
  markdown && `<div class="${name}">${marked.parse(markdown, { async: false })}</div>`;

export interface ListedChange {
  readonly html: string;
  /** Whether the user has read the earlier text, so that the change is all that they need. */
  readonly isEnough: boolean;
}

interface ListedEntryOptions {
  /** Leads to the entry's page. */
  readonly href: string;
  /** Plain text to show instead of a long text. */
  readonly summary: string | undefined;
  readonly change?: ListedChange | undefined;
  /** HTML to show above the text. */
  readonly note?: string | undefined;
}

/** Renders an entry for a list. */
export async function renderListedEntryHtml(
  { parts, links }: PageContent,
  { href, summary, change, note = '' }: ListedEntryOptions,
  highlight: Highlighter,
): Promise<string> {
  const renderLink = (label: string): string => `<a href="${escapeHtml(href)}" class="open">${label}</a>`;
  const title = marked.parseInline(parts.title, { async: false });
  const renderText = async (): Promise<string> => {
    if (change?.isEnough === true) return '';
    if (summary === undefined) return (await buildBody(parts, links, highlight)).text;
    return `<article class="entry-text"><p>${escapeHtml(summary)} ${renderLink('Read more')}</p></article>`;
  };
  return [
    // A link can't have another inside it.
    `<h3 class="title">${title.includes('<a ') ? `${title} ${renderLink('Open')}` : renderLink(title)}</h3>`,
    renderByline(parts),
    renderPart('note', parts.banner),
    note,
    await renderText(),
    change?.html ?? '',
    renderPart('entry-actions', parts.actions),
  ].join('\n');
}

export async function renderPageHtml(parts: PageParts, links: PageLinks, highlight: Highlighter): Promise<string> {
  const { title, lead, banner, actions, sections } = parts;
  const { page, printCode, text } = await buildBody(parts, links, highlight);
  const relatedItems = sections.map((section, index) => buildOutlineItem(`related-${index}`, section.title, 'related'));
  const outline = page.outline.length === 0 ? '' : `<ul>${printHtml([page.outline, relatedItems], printCode)}</ul>`;
  const renderSection = ({ title: name, list }: PageParts['sections'][number], index: number): string =>
    `<section class="related muted"><h2 id="related-${index}">${name}</h2>${marked.parse(list, { async: false })}</section>`;

  return [
    '<main class="entry">',
    `<h1>${marked.parseInline(title, { async: false })}</h1>`,
    renderByline(parts),
    renderPart('note', banner),
    lead?.sentence ? `<p class="lead ${lead.tone}">${escapeHtml(lead.sentence)}</p>` : '',
    renderPart('entry-actions', actions),
    printHtml(page.frontMatter, printCode),
    // A narrow page shows this outline instead of the one in the margin.
    outline && `<details class="outline"><summary>Contents</summary>${outline}</details>`,
    text,
    parts.conversation ?? '',
    ...sections.map(renderSection),
    '</main>',
    outline && `<nav class="outline" aria-label="Contents">${outline}</nav>`,
  ].join('\n');
}
