/** Prints a page tree as HTML. */

import type { CodeBlock, PageNode } from './tree';

export const escapeHtml = (text: string): string =>
  text.replaceAll(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`);

export function printHtml(node: PageNode, printCode: (block: CodeBlock) => string): string {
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
