/** Finds `@ada` in the text of an entry or a reply. */

import { scanBlocks } from '../../base/blocks';
import { lazy } from '../../base/lazy';
import { findCodeSpans } from '../fields/code-spans';
import { blankSpans, findLiteralText } from '../fields/literal-text';
import { getRecordBody, splitDocument } from '../fields/record-content';
import { findQuotations } from './quotations';

const NAME_SEPARATOR = /[._-]/;

const getFirstName = (user: string): string => user.split(NAME_SEPARATOR)[0] ?? user;

/**
 * Lists the names that mention a user after an `@`: the whole name, and its first part unless that is another user's
 * whole name.
 */
export function listNamesOf(user: string, isUser: (name: string) => boolean): string[] {
  const firstName = getFirstName(user);
  return firstName === user || isUser(firstName) ? [user] : [user, firstName];
}

/** Mentions all who may read the entry, unless a user has this name. */
export const EVERYONE = 'everyone';

/** Matches `@`, and the wide forms of it that East Asian keyboards type. */
export const AT_SIGN = /[@\uFF20\uFE6B]/;

export const hasAtSign = (text: string): boolean => AT_SIGN.test(text);

/** Spells text the way user names are spelled: in lowercase, without accents, and without wide forms. */
export const foldLetters = (text: string): string =>
  text
    .replaceAll(/[\uFE6B\uFF10-\uFF19\uFF20-\uFF3A\uFF41-\uFF5A]+/g, (wideText) => wideText.normalize('NFKC'))
    .toLowerCase()
    .normalize('NFD')
    .replaceAll(/([a-z])[\u0300-\u036F]+/g, '$1')
    .normalize('NFC');

const LATIN = String.raw`a-z0-9\u00DF-\u024F`;

/**
 * Matches a whole name in folded text. An email address has a word before it, a URL has a slash or an equals sign, and
 * a package name or a team continues after a slash. Two mentions may be joined, as in `@ada/@bob`. A name in another
 * script matches no user, but its writer needs a warning. Unicode classes are slow to compile, so this is lazy.
 */
const getMentionPattern = lazy(() => {
  const latinName = String.raw`[${LATIN}](?:[${LATIN}._-]{0,98}[${LATIN}])?(?![._-]{0,9}[${LATIN}])`;
  const otherName = String.raw`(?![${LATIN}])[\p{L}\p{M}]{1,100}(?![\p{L}\p{M}])`;
  const start = String.raw`(?<![${LATIN}.+%=@\\-]|[${LATIN}]_)@`;
  return new RegExp(String.raw`${start}(${latinName}|${otherName})(?!@|/[^\s@])`, 'gu');
});
/**
 * Matches text in which an `@` isn't a mention: a URL, a link's destination, or a path such as `node_modules/@types`.
 */
const ADDRESS = /(?:\b[a-z]{2,12}:\/\/|\bwww\.|\]\()[^\s)]*|(?<![\w@.-])[\w.-]{0,100}\/@\S*/g;

/** Matches the line break before a table's row. */
const ROW_START = /\n(?=[ \t]*\|)/;

/** Returns the text without a record's facts and without front matter. */
export const getBody = (content: string): string => getRecordBody(content) ?? splitDocument(content).body;

/**
 * Lists the paragraphs, headings, list items and table rows that have an `@`, without their comments. Quotations are
 * left out.
 */
export function listParagraphs(text: string): string[] {
  const ownText = blankSpans(blankSpans(text, findLiteralText(text).spans), findQuotations(text));
  return scanBlocks(text)
    .filter(({ kind }) => kind === 'paragraph' || kind === 'heading')
    .flatMap(({ start, end }) => ownText.slice(start, end).split(ROW_START))
    .filter(hasAtSign);
}

export function listNamesIn(paragraph: string): string[] {
  const prose = foldLetters(blankSpans(paragraph, findCodeSpans(paragraph))).replaceAll(ADDRESS, ' ');
  return Array.from(prose.matchAll(getMentionPattern()), ([, name = '']) => name);
}

/**
 * Lists the names that a text mentions outside code, comments, quotations, front matter, addresses and package names,
 * in their folded form.
 */
export function listMentions(content: string): string[] {
  if (!hasAtSign(content)) return [];
  const paragraphs = new Set(listParagraphs(getBody(content)));
  return [...new Set(paragraphs.values().flatMap(listNamesIn))];
}

/** @param names those that mean the user. See {@link listNamesOf}. */
export const mentionsUser = (content: string, names: readonly string[]): boolean =>
  listMentions(content).some((name) => names.includes(name));

/**
 * Finds the mention that is being typed at the end of a line.
 * @returns what follows its `@` so far, in its folded form
 */
export function findTypedMention(typedLine: string): string | undefined {
  const line = foldLetters(typedLine);
  const start = line.lastIndexOf('@');
  const typed = line.slice(start + 1);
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
