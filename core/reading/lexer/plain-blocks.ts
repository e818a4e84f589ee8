/** Turns HTML's blocks into Markdown's, for the surfaces that print only text. */

import type { Token, Tokens } from 'marked';
import { dedent } from './base/body';
import { type AnyToken, type NoteToken, toCode } from './base/tokens';
import { type ElementToken, nestElements } from './html-tokens';
import { getShownText } from './shown-text';

const BLOCK_TYPE = /^(?:space|paragraph|heading|code|hr|blockquote|list|table|def|note|footnote|verbatim)$/;
const BLOCK_ELEMENT =
  /^(?:article|aside|blockquote|caption|center|d[dlt]|details|div|fig\w+|h[\dr]|li|[ou]l|p|pre|section|summary|t(?:able|body|foot|head|[dhr]))$/;

const isElement = (token: AnyToken, names: RegExp): token is ElementToken =>
  token.type === 'element' && names.test((token as ElementToken).name);

function isBlock(token: AnyToken): boolean {
  if (token.type !== 'element') return BLOCK_TYPE.test(token.type) || token['block'] === true;
  return isElement(token, BLOCK_ELEMENT) || (token.tokens ?? []).some(isBlock);
}

const isBlank = ({ type, raw }: Token): boolean => type === 'setting' || raw.trim() === '';

function listRows(tokens: readonly Token[]): Token[] {
  const rows: Token[] = [];
  for (const token of tokens) {
    if (isElement(token, /^t(?:head|body|foot)$/)) for (const row of listRows(token.tokens)) rows.push(row);
    else if (!isBlank(token) && !isElement(token, /^col/)) rows.push(token);
  }
  return rows;
}

/**
 * Converts an HTML table to a Markdown one.
 * @returns undefined unless it has only rows, with only cells, which contain no code or table of their own
 */
function toTable({ raw, tokens }: ElementToken): Tokens.Table | undefined {
  const rows = listRows(tokens).map((row) => (isElement(row, /^tr$/) ? listRows(row.tokens) : [row]));
  const isSimple = (token: AnyToken): boolean =>
    !/^(?:code|table|list|note)$/.test(token.type) && (token.tokens ?? []).every(isSimple);
  if (rows.length === 0 || !rows.flat().every((cell) => isElement(cell, /^t[dh]$/) && isSimple(cell))) return undefined;
  const width = rows.reduce((most, { length }) => Math.max(most, length), 0);
  // Padding short rows must not multiply the table's size.
  if (width * rows.length > 4 * rows.flat().length) return undefined;
  const toCells = (row: readonly AnyToken[]): Tokens.TableCell[] =>
    Array.from({ length: width }, (_, column) => ({
      text: '',
      tokens: row[column]?.tokens ?? [],
      header: false,
      align: null,
    }));
  const [header = [], ...others] = rows.map(toCells);
  return { type: 'table', raw, align: [], header, rows: others };
}

function toList({ raw, name, attributes, tokens }: ElementToken): Tokens.List {
  const items = listRows(tokens).map((item): Tokens.ListItem => {
    const children = isElement(item, /^li$/) ? item.tokens : [item];
    return { type: 'list_item', raw: item.raw, text: '', task: false, loose: false, tokens: children };
  });
  const start = Number(attributes.get('start')) || 1;
  return { type: 'list', raw, ordered: name === 'ol', start, loose: false, items };
}

function convertElement(element: ElementToken): readonly Token[] {
  const { raw, name, tokens } = element;
  if (name === 'hr' || name === 'blockquote') return [{ type: name, raw, text: '', tokens }];
  if (/^h\d$/.test(name)) return [{ type: 'heading', raw, depth: Number(name[1]), text: '', tokens }];
  if (name === 'pre') return [toCode(raw, dedent(getShownText(tokens)))];
  if (name === 'ul' || name === 'ol') return [toList(element)];
  if (name === 'summary')
    return [{ type: 'note', raw, alert: undefined, title: tokens, tokens: [] } satisfies NoteToken];
  const table = name === 'table' ? toTable(element) : undefined;
  if (table !== undefined) return [table];
  // A link around blocks keeps its address.
  return toPlainBlocks(element.attributes.has('href') ? [...tokens, { ...element, tokens: [] }] : tokens);
}

/**
 * Returns only blocks. A paragraph may still have inline elements, and the children of a block aren't converted yet.
 */
export function toPlainBlocks(siblings: readonly Token[]): readonly Token[] {
  const blocks: Token[] = [];
  let inline: Token[] | undefined;
  for (const token of nestElements(siblings)) {
    if (isBlock(token)) {
      inline = undefined;
      for (const block of token.type === 'element' ? convertElement(token as ElementToken) : [token])
        blocks.push(block);
    } else if (token.type === 'text' && 'tokens' in token) {
      // The text of a tight list's item is a paragraph in all but name.
      inline = undefined;
      blocks.push(token);
    } else if (inline !== undefined) inline.push(token);
    else if (!isBlank(token) && token.type !== 'checkbox') {
      inline = [token];
      blocks.push({ type: 'paragraph', raw: token.raw, text: '', tokens: inline });
    }
  }
  return blocks;
}
