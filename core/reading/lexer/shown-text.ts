/** Prints inline tokens as plain text. */

import type { Token, Tokens } from 'marked';
import { decodeText, replaceSymbols } from '../../model/entry/text-symbols';
import type { AnyToken } from './base/tokens';
import { type ElementToken, nestElements } from './html-tokens';

/** Returns the words that a page shows for some tokens, of which a heading's anchor is made. */
export function getShownText(tokens: readonly Token[]): string {
  const texts = nestElements(tokens).map(({ type, raw, tokens: children, text = '' }: AnyToken) => {
    if (type === 'image' || type === 'comment') return '';
    if (children !== undefined) return getShownText(children);
    return type === 'text' ? decodeText({ raw, text }) : text;
  });
  return texts.join('');
}

/** Whether emphasis was meant. Markdown also finds it in `2*3*4`, globs and `__init__`, whose `*` or `_` must stay. */
function isWrittenAsEmphasis({ raw, text = '' }: AnyToken, before: string, after: string): boolean {
  if (raw.startsWith('_')) return !/[/.*-]/.test(before) && !/^__\S*$/.test(raw);
  const isAttached = (raw.startsWith('**') ? /[\d*/]/ : /[\w*/]/).test(before + after);
  return !isAttached && !/^\/|\/$/.test(text);
}

/** Whether a link was meant. Markdown also finds one in `handlers[0](event)` or a regex, whose characters must stay. */
export function isWrittenAsLink({ raw, href }: Tokens.Link, before = '', isDocument = false): boolean {
  if (!/^!?\[/.test(raw)) return false;
  const isAttached = /[\w\])]/.test(before);
  // A site's address may be a single word.
  const isAddress = /[./:#]/.test(href) || !raw.endsWith(')');
  if (/^https?:/.test(href)) return true;
  if (/[*[\]^$|]/.test(href)) return false;
  return isDocument ? isAddress || !isAttached : isAddress && !isAttached;
}

/** Prints an escaped character. A doubled backslash stays, because it is more often part of a Windows path. */
export const printEscape = ({ raw, text = '' }: AnyToken): string => (text === '\\' ? raw : text);

function printToken(token: AnyToken, before: string, after: string): string {
  const { type, raw, tokens, text = '' } = token;
  const inner = tokens === undefined || type === 'image' ? undefined : printTokens(tokens);
  switch (type) {
    case 'image':
    case 'comment':
      return '';
    case 'br':
      return ' ';
    case 'escape':
      return printEscape(token);
    case 'text':
      return inner ?? replaceSymbols(decodeText({ raw, text }));
    case 'strong':
    case 'em': {
      const delimiter = isWrittenAsEmphasis(token, before, after) ? '' : raw.slice(0, type === 'em' ? 1 : 2);
      return `${delimiter}${inner ?? ''}${delimiter}`;
    }
    // Without its tildes, the text would say the opposite.
    case 'del':
      return raw.startsWith('~~') ? `~~${inner ?? ''}~~` : `~${inner ?? ''}~`;
    case 'link':
      return raw.startsWith('[') && !isWrittenAsLink(token as Tokens.Link, before, true) ? raw : (inner ?? '');
    case 'element':
      return printElement(token as ElementToken, inner ?? '');
    default:
      return inner ?? text;
  }
}

function printElement({ name }: ElementToken, text: string): string {
  if (/^(?:del|s|strike)$/.test(name)) return `~~${text}~~`;
  return /^(?:br|p|li|div|t[dhr]|d[dt]|h\d|summary|pre)$/.test(name) ? ` ${text} ` : text;
}

const printTokens = (tokens: readonly Token[]): string =>
  nestElements(tokens)
    .map((token, index, all) => printToken(token, all[index - 1]?.raw.at(-1) ?? '', all[index + 1]?.raw[0] ?? ''))
    .join('');

/** Prints one line of a passage, without images and addresses. */
export const toReadableLine = (tokens: readonly Token[]): string => printTokens(tokens).replaceAll(/\s+/g, ' ').trim();
