/** Finds `@ada` in an entry's text. */

import { scanBlocks } from '../../base/blocks';
import { blankFencedCode } from '../../base/code-fence';
import { findCodeSpans } from '../fields/code-spans';
import { blankSpans, findLiteralText } from '../fields/literal-text';
import { splitDocument, parseRecordContent } from '../fields/record-content';
import { getPersonName } from './entry';

/** Returns how a text mentions a client's user: `@ada` for `ada@laptop`. */
export const toMention = (client: string): string => `@${getPersonName(client)}`;

/**
 * Matches a whole name in lowercase text, because Unicode classes that ignore case are slow to compile.
 * An email address has a word before it, a URL has a slash or an equals sign, and a package name
 * or a team continues after a slash. Two mentions may be joined, as in `@ada/@bob`.
 */
const MENTION =
  /(?<![a-z0-9.+%=@\\-]|[a-z0-9]_)@([a-z0-9](?:[a-z0-9._-]{0,98}[a-z0-9])?)(?![._-]{0,9}[a-z0-9\u00C0-\u024F]|@|\/[^\s@])/g;
/**
 * Matches text in which an `@` isn't a mention: a URL, a link's destination, or a path such as `node_modules/@types`.
 */
const ADDRESS = /(?:\b[a-z]{2,12}:\/\/|\bwww\.|\]\()[^\s)]*|(?<![\w@.-])[\w.-]{0,100}\/@\S*/g;

function listProseBlocks(text: string): string[] {
  const visibleText = blankSpans(text, findLiteralText(text).spans);
  return scanBlocks(text)
    .filter(({ kind }) => kind === 'paragraph' || kind === 'heading')
    .map(({ start, end }) => visibleText.slice(start, end));
}

/** Whether an entry mentions a client's user, outside code, comments, addresses and package names. */
export function mentionsUser(content: string, client: string): boolean {
  const mention = toMention(client);
  const hasName = (text: string): boolean => text.includes('@') && text.toLowerCase().includes(mention);
  if (client === '' || !hasName(content)) return false;

  const document = parseRecordContent(content)?.document;
  const text = document === undefined ? content : splitDocument(document).body;
  return listProseBlocks(text)
    .filter(hasName)
    .map((block) => blankSpans(block, findCodeSpans(block)).toLowerCase().replaceAll(ADDRESS, ' '))
    .some((prose) => [...prose.matchAll(MENTION)].some(([match]) => match === mention));
}

/** Finds the first line below an entry's title that mentions a client's user. */
export function findMentionLine(content: string, client: string): string | undefined {
  const [, ...lines] = blankFencedCode(content).split('\n');
  return lines.find((line) => mentionsUser(line, client));
}
