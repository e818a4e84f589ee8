/**
 * Prints a page tree as Markdown, which is all that a hover takes. No text in it can become markup. This module has no
 * side effects.
 */

import { escapeLine, wrapInFence } from '../../../core/model/entry/untrusted-text';
import { type ArticleData, joinFacts } from '../../../core/reading/page/page-data';
import { type CodeBlock, element, type PageElement, type PageNode } from '../../../core/reading/page/tree';

type Leaf = string | PageElement | CodeBlock;

const EMPHASIS: Readonly<Partial<Record<string, string>>> = { strong: '**', b: '**', em: '*', i: '*', del: '~~' };
const BLOCK_TAG = /^(?:p|h\d|[ou]l|blockquote|table|pre|hr|div|details|summary|d[ldt]|figure)$/;
const INLINE_TAG = /^(?:a|code|br|input|img)$/;

/**
 * Escapes every character that has a special meaning in Markdown, whether inline or at the start of a line. Also breaks
 * up a bare URL, which would swallow the backtick or backslash that protects the text after it.
 */
export const escapeMarkdown = (text: string): string =>
  text
    .replaceAll(/[\\`*_[\]<>&~$|^!]|:(?=\/\/)|(?<=www)\./gi, String.raw`\$&`)
    .replaceAll(/^([ \t]*)([-+=#:])/gm, String.raw`$1\$2`)
    .replaceAll(/^([ \t]*\d+)([.)])/gm, String.raw`$1\$2`)
    .replaceAll(/^[ \t]+/gm, ' ');

function getText(node: PageNode): string {
  if (typeof node === 'string') return node;
  if ('code' in node) return node.code;
  return 'tag' in node ? getText(node.children) : node.map(getText).join('');
}

/** Unwraps the elements that Markdown lacks, and joins adjacent texts, so that a URL can't hide from the escaping. */
function flatten(node: PageNode, leaves: Leaf[] = []): Leaf[] {
  const last = leaves.at(-1);
  if (typeof node === 'string' && typeof last === 'string') leaves[leaves.length - 1] = last + node;
  else if (typeof node === 'string' || 'code' in node) leaves.push(node);
  else if (!('tag' in node)) for (const child of node) flatten(child, leaves);
  else if (isPrinted(node)) leaves.push(node);
  else flatten(node.children, leaves);
  return leaves;
}

function isPrinted({ tag, attributes, children }: PageElement): boolean {
  if (tag === 'a') return String(attributes['href']).startsWith('https:');
  if (tag === 'code' || tag in EMPHASIS) return getText(children).trim() !== '';
  return BLOCK_TAG.test(tag) || INLINE_TAG.test(tag);
}

/** The delimiter is longer than any run of backticks in the text, and spaces keep it apart from other backticks. */
function toCodeSpan(text: string): string {
  const delimiter = '`'.repeat(Math.max(0, ...(text.match(/`+/g) ?? []).map(({ length }) => length)) + 1);
  const padding = /^`|`$|^ .* $/s.test(text) ? ' ' : '';
  return delimiter + padding + text.replaceAll('\n', ' ') + padding + delimiter;
}

function printLeaf(leaf: Leaf): string {
  if (typeof leaf === 'string') return escapeMarkdown(leaf);
  if ('code' in leaf || leaf.tag === 'code') return toCodeSpan(getText(leaf));
  const { tag, attributes, children } = leaf;
  if (tag === 'br') return '\\\n';
  if (tag === 'input') return attributes['checked'] === true ? '☑ ' : '☐ ';

  const text = printLine(children);
  // Four tildes would start a code block.
  if (tag !== 'a') return text.startsWith('~') ? text : `${EMPHASIS[tag] ?? ' '}${text}${EMPHASIS[tag] ?? ' '}`;
  const destination = String(attributes['href'])
    .replaceAll(/[\\|`<>]/g, encodeURIComponent)
    .replaceAll('&', '&amp;');
  const title = escapeLine(String(attributes['title'])).replaceAll(/[\\|`"&<>]/g, (sign) => `&#${sign.charCodeAt(0)};`);
  return `[${text}](<${destination}> "${title}")`;
}

/** Adjacent code spans get a space between them. Otherwise their backticks would merge, and neither would be code. */
function printInline(node: PageNode): string {
  let markdown = '';
  for (const part of flatten(node).map(printLeaf))
    markdown += markdown.endsWith('`') && part.startsWith('`') ? ` ${part}` : part;
  return markdown;
}

const printLine = (node: PageNode): string => printInline(node).replaceAll(/\\?\n/g, ' ');

/** Finds the outermost elements with these tags. */
function findElements(node: PageNode, tags: readonly string[]): PageElement[] {
  if (typeof node === 'string' || 'code' in node) return [];
  if (!('tag' in node)) return node.flatMap((child) => findElements(child, tags));
  return tags.includes(node.tag) ? [node] : findElements(node.children, tags);
}

/** Escapes the pipes in a cell, because a pipe ends a cell even inside a code span. */
function printTable({ children }: PageElement): string {
  const printCell = (cell: PageElement): string =>
    printLine(cell).replaceAll(/\\.|\|/g, (match) => (match === '|' ? String.raw`\|` : match));
  const rows = findElements(children, ['tr']).map((row) => findElements(row.children, ['th', 'td']).map(printCell));
  const width = Math.max(1, ...rows.map(({ length }) => length));
  const [head = [], ...body] = rows;
  const lines = [
    Array.from({ length: width }, (_, index) => head[index] ?? ''),
    Array<string>(width).fill('---'),
    ...body,
  ];
  return lines.map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}

function printList({ tag, attributes, children }: PageElement): string {
  const items = findElements(children, ['li']).map((item, index) => {
    const marker = tag === 'ol' ? `${Number(attributes['start'] ?? 1) + index}. ` : '- ';
    return marker + printMarkdown(item.children).replaceAll('\n', `\n${' '.repeat(marker.length)}`);
  });
  return items.join('\n');
}

function printBlock(block: PageElement | CodeBlock): string {
  // VS Code would draw a `math` or `mermaid` block instead of showing its source.
  if ('code' in block)
    return wrapInFence(block.code, /^(?!(?:math|mermaid)$)[a-z][a-z\d+#-]{0,19}$/.exec(block.language)?.[0]);
  const { tag, attributes, children } = block;
  if (tag === 'pre') return wrapInFence(getText(children));
  if (tag === 'hr') return '***';
  if (tag === 'table') return printTable(block);
  if (tag === 'ul' || tag === 'ol') return printList(block);
  if (tag === 'blockquote') return printMarkdown(children).replaceAll(/^/gm, '> ');
  if (attributes['class'] === 'field') return printLine(element('strong', {}, children));
  return /^h\d$/.test(tag) ? `#### ${printLine(children)}` : printMarkdown(children);
}

export function printMarkdown(node: PageNode): string {
  const blocks: string[] = [];
  let inline: Leaf[] = [];
  for (const leaf of flatten(node)) {
    if (typeof leaf === 'string' || ('tag' in leaf && !BLOCK_TAG.test(leaf.tag))) inline.push(leaf);
    else {
      blocks.push(printInline(inline).trim(), printBlock(leaf));
      inline = [];
    }
  }
  return [...blocks, printInline(inline).trim()].filter((block) => block !== '').join('\n\n');
}

/** @param event what has last happened to the entry, and when */
export function toHoverMarkdown({ title, facts, caveat, notices, text }: ArticleData, event = ''): string {
  const warnings = (caveat === undefined ? notices : [caveat, ...notices]).map((notice) =>
    element('p', {}, '⚠ ', notice),
  );
  const parts = [
    element('p', {}, joinFacts(facts)),
    element('p', {}, event),
    warnings.length === 0 ? [] : element('blockquote', {}, warnings),
    text.body,
  ];
  return `### ${printLine(title)}\n\n${printMarkdown(parts)}`;
}
