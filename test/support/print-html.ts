/** Prints page trees as HTML or as text, so that a test can read them without a browser. */

import type { ArticleData, PageHeader } from '../../core/reading/page/page-data';
import type { CodeBlock, PageNode } from '../../core/reading/page/tree';

export const escapeHtml = (text: string): string =>
  text.replaceAll(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`);

const printPlainCode = ({ code }: CodeBlock): string => `<pre><code>${escapeHtml(code)}</code></pre>`;

export function printHtml(node: PageNode, printCode = printPlainCode): string {
  if (typeof node === 'string') return escapeHtml(node);
  if ('code' in node) return printCode(node);
  if (!('tag' in node)) return node.map((child) => printHtml(child, printCode)).join('');
  const attributes = Object.entries(node.attributes).map(([name, value]) =>
    value === true ? ` ${name}` : ` ${name}="${escapeHtml(String(value))}"`,
  );
  const start = `<${node.tag}${attributes.join('')}>`;
  return /^(?:w?br|hr|img|input)$/.test(node.tag)
    ? start
    : `${start}${printHtml(node.children, printCode)}</${node.tag}>`;
}

export function printText(node: PageNode): string {
  if (typeof node === 'string') return node;
  if ('code' in node) return node.code;
  return 'tag' in node ? printText(node.children) : node.map(printText).join('');
}

/** Prints the caveat and the notices, each on its own line. */
export const printNotices = ({ caveat = [], notices }: Pick<PageHeader, 'caveat' | 'notices'>): string =>
  [caveat, ...notices].map(printText).join('\n').trim();

/** Prints every tree of a page, in the page's order. */
export function printArticle({
  title,
  facts,
  caveat = [],
  notices,
  actions = [],
  text,
  sections = [],
}: ArticleData): string {
  return printHtml([title, facts, caveat, notices, actions, text.body, sections.map(({ items }) => items)]);
}
