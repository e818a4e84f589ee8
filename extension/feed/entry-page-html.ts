/** Renders an entry's page as HTML. Does not import `vscode`. */
import { Lexer, type Token, type Tokens, walkTokens } from 'marked';
import { wrapInFence } from '../../core/entry/untrusted-text';
import { getCodeLanguage } from './entry-markdown';
import { listFrontMatterRows } from '../../core/entry/front-matter-rows';
import type { PageLinks } from './inline-html';
import { createMarked, escapeHtml } from './page-html';
import type { EntryBody, PageParts } from './page-markdown';
import { findBlockAt } from './page-blocks';
import { lexPage } from '../../core/entry/page-tokens';
import { type Heading, renderComment, TextRenderer } from './text-html';

/** Renders a fenced code block as HTML, if it can. */
export type Highlighter = (fence: string) => PromiseLike<string | undefined>;

/** A shorter text fits on about two screens. */
const MIN_OUTLINED_LENGTH = 3_000;
const MIN_OUTLINE_HEADINGS = 3;
/** Each block takes a round trip to another extension. */
const MAX_HIGHLIGHTED_BLOCKS = 100;
/** A longer value in front matter isn't read as Markdown. */
const MAX_FACT_LENGTH = 2_000;

/** `core/diagrams/webview-main.ts` replaces these blocks. No text can write one, because its tags lose their classes. */
const DIAGRAM_START = '<pre><code class="language-mermaid">';

export const hasDiagram = (html: string): boolean => html.includes(DIAGRAM_START);

const marked = createMarked();

async function highlightBlocks(tokens: Token[], highlight: Highlighter): Promise<ReadonlyMap<Token, string>> {
  const blocks: Tokens.Code[] = [];
  void walkTokens(tokens, (token) => {
    if (token.type === 'code') blocks.push(token as Tokens.Code);
  });
  const highlighted = new Map<Token, string>();
  const highlightBlock = async (code: Tokens.Code): Promise<void> => {
    const language = getCodeLanguage(code.lang?.split(' ')[0]) ?? 'text';
    const html = language === 'text' ? undefined : await highlight(wrapInFence(code.text, language));
    // Other extensions add their own elements, or turn the block into a diagram, which would hide its text.
    const [block] = /<pre\b[^]*<\/pre>/.exec(html ?? '') ?? [];
    if (block !== undefined) highlighted.set(code, block);
  };
  await Promise.all(blocks.slice(0, MAX_HIGHLIGHTED_BLOCKS).map(highlightBlock));
  return highlighted;
}

/** A code host hides what follows the language, but agents read it. */
function renderCode({ text, lang = '' }: Tokens.Code, highlighted: string | undefined): string {
  const label = /^[\w+#-]{0,20}$/.test(lang) ? '' : `<p class="code-label muted">${escapeHtml(lang)}</p>`;
  if (/^mermaid(?:\s|$)/i.test(lang)) return `${label}${DIAGRAM_START}${escapeHtml(text)}</code></pre>`;
  return label + (highlighted ?? `<pre><code>${escapeHtml(text)}</code></pre>`);
}

function renderFacts({ frontMatter, fields }: EntryBody, renderer: TextRenderer): string {
  const renderValue = (value: string): string =>
    value.length > MAX_FACT_LENGTH ? escapeHtml(value) : renderer.renderInline(Lexer.lexInline(value));
  const toRow = (name: string, html: string): string =>
    `<tr><th scope="row">${escapeHtml(name)}</th><td>${html}</td></tr>`;
  const rows = listFrontMatterRows(frontMatter);
  const comments = rows.flatMap(([name, value]) => (name === '' ? value : []));
  const html = [
    ...rows.flatMap(([name, value]) => (name === '' ? [] : toRow(name, renderValue(value)))),
    ...fields.map(([name, value]) => toRow(name, renderer.renderReferences(name, value) ?? renderValue(value))),
  ].join('');
  return (
    (html && `<table class="facts">${html}</table>`) + (comments.length === 0 ? '' : renderComment(comments.join('\n')))
  );
}

/** @returns the outline for the margin of a wide page, and the one that a narrow page shows instead */
function renderOutline(headings: readonly Heading[], sections: PageParts['sections']): readonly [string, string] {
  const topLevel = headings.reduce((lowest, { level }) => Math.min(lowest, level), Infinity);
  const toItem = (kind: string, id: string, text: string): string =>
    `<li class="${kind}"><a href="#${escapeHtml(id)}">${escapeHtml(text)}</a></li>`;
  const items = [
    ...headings
      .filter(({ level }) => level <= topLevel + 1)
      .map(({ level, id, text }) => toItem(level === topLevel ? 'section' : 'subsection', id, text)),
    ...sections.map(({ title }, index) => toItem('related', `related-${index}`, title)),
  ].join('');
  return [
    `<nav class="outline" aria-label="Contents"><ul>${items}</ul></nav>`,
    `<details class="outline"><summary>Contents</summary><ul>${items}</ul></details>`,
  ];
}

export async function renderPageHtml(parts: PageParts, links: PageLinks, highlight: Highlighter): Promise<string> {
  const { title, byline, banner, actions, body, sections } = parts;
  const tokens = lexPage(body.text);
  const highlighted = await highlightBlocks(tokens, highlight);
  const renderer = new TextRenderer(tokens, {
    ...{ links, isRecord: body.isRecord },
    passage: body.passageLine === undefined ? undefined : findBlockAt(tokens, body.text, body.passageLine),
    renderCode: (code) => renderCode(code, highlighted.get(code)),
  });
  const facts = renderFacts(body, renderer);
  const text = renderer.render();
  const isLong = body.text.length >= MIN_OUTLINED_LENGTH && renderer.headings.length >= MIN_OUTLINE_HEADINGS;
  const [marginOutline, foldedOutline] = isLong ? renderOutline(renderer.headings, sections) : ['', ''];
  const renderPart = (name: string, markdown: string): string =>
    markdown && `<div class="${name}">${marked.parse(markdown, { async: false })}</div>`;
  const renderSection = ({ title: name, list }: PageParts['sections'][number], index: number): string =>
    `<section class="related muted"><h2 id="related-${index}">${name}</h2>${marked.parse(list, { async: false })}</section>`;
  return [
    '<main class="entry">',
    `<h1>${marked.parseInline(title, { async: false })}</h1>`,
    renderPart('byline muted', byline),
    renderPart('note', banner),
    renderPart('entry-actions', actions),
    facts + foldedOutline,
    // No text can have this tag, so none can end its element early.
    `<article class="entry-text">${text}</article>`,
    ...sections.map(renderSection),
    `</main>${marginOutline}`,
  ].join('\n');
}
