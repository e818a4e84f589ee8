/** Finds `@ada` in the text of an entry or a reply. */

import { scanBlocks } from '../../base/blocks';
import { blankFencedCode } from '../../base/code-fence';
import { findCodeSpans } from '../fields/code-spans';
import { blankSpans, findLiteralText } from '../fields/literal-text';
import { getRecordBody } from '../fields/record-content';
import { getPersonName } from './entry';

const NAME_SEPARATOR = /[._-]/;

const getFirstName = (user: string): string => user.split(NAME_SEPARATOR)[0] ?? user;

/** Returns the shortest mention of a client's user, with which the longer one starts: `@ada` for `ada-king@laptop`. */
export const toMention = (client: string): string => `@${getFirstName(getPersonName(client))}`;

/** Lists the names that mention a user after an `@`: the whole name, and its first part. */
export const listNamesOf = (user: string): string[] => [user, getFirstName(user)];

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

/**
 * Lists the names that a text mentions outside code, comments, addresses and package names, in lowercase.
 * @param prefix skips the paragraphs without it, which is faster
 */
export function listMentions(content: string, prefix = '@'): string[] {
  const hasPrefix = (text: string): boolean => text.includes('@') && text.toLowerCase().includes(prefix);
  if (!hasPrefix(content)) return [];

  const text = getRecordBody(content) ?? content;
  const names = new Set<string>();
  for (const block of listProseBlocks(text).filter(hasPrefix)) {
    const prose = blankSpans(block, findCodeSpans(block)).toLowerCase().replaceAll(ADDRESS, ' ');
    for (const [, name = ''] of prose.matchAll(MENTION)) names.add(name);
  }
  return [...names];
}

/** Whether an entry or a reply mentions a client's user. */
export function mentionsUser(content: string, client: string): boolean {
  if (client === '') return false;
  const names = listNamesOf(getPersonName(client));
  return listMentions(content, toMention(client)).some((name) => names.includes(name));
}

/** Lists the paragraphs that may have a mention, in a form that rewrapping them doesn't change. */
export const listMentioningParagraphs = (content: string): string[] =>
  (getRecordBody(content) ?? content)
    .split(/\n[ \t]*\n/)
    .filter((paragraph) => paragraph.includes('@'))
    .map((paragraph) => paragraph.replaceAll(/\s+/g, ' ').trim());

/** Finds the first line below an entry's title that mentions a client's user. */
export function findMentionLine(content: string, client: string): string | undefined {
  const body = getRecordBody(content);
  const lines = blankFencedCode(body ?? content)
    .split('\n')
    .slice(body === undefined ? 1 : 0);
  return lines.find((line) => mentionsUser(line, client));
}

/**
 * Finds the mention that is being typed at the end of a line.
 * @returns what follows its `@` so far, in lowercase
 */
export function findTypedMention(line: string): string | undefined {
  const start = line.lastIndexOf('@');
  const typed = line.slice(start + 1).toLowerCase();
  if (start === -1 || !/^[a-z0-9._-]*$/.test(typed)) return undefined;

  // Let the reader of mentions judge the place, with a name that no one has. It can't see an unclosed code span.
  const before = line.slice(0, start).trimStart();
  const isInCode = before.split('`').length % 2 === 0;
  const probe = 'typed-mention';
  return !isInCode && listMentions(`${before}@${probe}`).includes(probe) ? typed : undefined;
}

/** Lists the users whose name starts with the typed text, and then those with a later part that does. */
export function completeMention(typed: string, users: readonly string[]): string[] {
  const byStart = users.filter((user) => user.startsWith(typed));
  const byPart = users.filter((user) => user.split(NAME_SEPARATOR).some((part) => part.startsWith(typed)));
  return [...new Set([...byStart, ...byPart])];
}
