/** Divides a paragraph's tokens among the fields that `core/model/fields` finds in it. */

import type { Token, Tokens } from 'marked';
import { type Field, findFields } from '../../model/fields/fields';

/** Removes a mark from the start of some inline text, and a line break after it. */
function removeStart(tokens: readonly Token[], mark: RegExp): Token[] {
  const [first, ...rest] = tokens;
  const trimmed =
    first?.type === 'text' ? [{ ...first, text: (first as Tokens.Text).text.replace(mark, '') }, ...rest] : tokens;
  const start = trimmed.findIndex((token) => token.type !== 'br' && (token.type !== 'text' || token.text !== ''));
  return start === -1 ? [] : trimmed.slice(start);
}

/** @returns nothing unless the paragraph starts with a label */
export function splitFields({ raw, tokens }: Tokens.Paragraph): (Field & { readonly tokens: Token[] })[] {
  const starts = new Map(findFields(raw, { start: 0, end: raw.length }, []).map((field) => [field.span.start, field]));
  const fields: ReturnType<typeof splitFields> = [];
  let offset = 0;
  for (const token of tokens) {
    const field = token.type === 'strong' ? starts.get(offset) : undefined;
    offset += token.raw.length;
    // Bold text that runs past the label would be lost with it.
    if (field !== undefined && offset <= field.valueStart) fields.push({ ...field, tokens: [] });
    else if (fields.length === 0) return [];
    else fields.at(-1)?.tokens.push(token);
  }
  return fields.length < starts.size
    ? []
    : fields.map((field) => ({ ...field, tokens: removeStart(field.tokens, /^\s*:?\s*/) }));
}
