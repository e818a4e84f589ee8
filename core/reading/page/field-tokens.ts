/**
 * Divides a paragraph's tokens among its fields. A field starts with a bold label, as in `**Status:** accepted`, and
 * `core/model/fields` finds them.
 */

import type { Token, Tokens } from 'marked';
import { type Field, findFields, type Span } from '../../model/fields/fields';

/** Removes a prefix from some inline text, and a line break after it. */
function removeStart(tokens: readonly Token[], prefix: RegExp): Token[] {
  const [first, ...rest] = tokens;
  const trimmed =
    first?.type === 'text' ? [{ ...first, text: (first as Tokens.Text).text.replace(prefix, '') }, ...rest] : tokens;
  const start = trimmed.findIndex((token) => token.type !== 'br' && (token.type !== 'text' || token.text !== ''));
  return start === -1 ? [] : trimmed.slice(start);
}

/** Leaves out the part of a token that is in the gap before the next field on its line. */
function removeSeparator(token: Token, start: number, gap: Span | undefined): Token[] {
  if (gap === undefined || start + token.raw.length <= gap.start) return [token];
  if (start >= gap.start) return [];
  if (token.type !== 'text') return [token];
  const raw = token.raw.slice(0, gap.start - start);
  return [{ type: 'text', raw, text: raw }];
}

/** @returns nothing unless the paragraph starts with a label */
export function splitFields({ raw, tokens }: Tokens.Paragraph): (Field & { readonly tokens: Token[] })[] {
  const starts = new Map(findFields(raw, { start: 0, end: raw.length }, []).map((field) => [field.span.start, field]));
  const fields: ReturnType<typeof splitFields> = [];
  let offset = 0;
  for (const token of tokens) {
    const start = offset;
    const field = token.type === 'strong' ? starts.get(start) : undefined;
    offset += token.raw.length;
    const previous = fields.at(-1);
    // Bold text that runs past the label would be lost with it.
    if (field !== undefined && offset <= field.valueStart) fields.push({ ...field, tokens: [] });
    else if (previous === undefined) return [];
    else previous.tokens.push(...removeSeparator(token, start, previous.gapAfter));
  }
  return fields.length < starts.size
    ? []
    : fields.map((field) => ({ ...field, tokens: removeStart(field.tokens, /^\s*:?\s*/) }));
}
