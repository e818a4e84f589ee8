/** Finds the question that comes with a mention, which is the paragraph around it. */

import { lazy } from '../../base/lazy';
import { blankSpans } from '../fields/literal-text';
import { parseEntryText } from '../fields/parse';
import { getRecordBody } from '../fields/record-content';
import { AT_SIGN, foldLetters, getBody, hasAtSign, listNamesIn, listParagraphs } from './mentions';

const CHECKBOX = /^\[[ x-]\]/i;
const getWordPattern = lazy(() => /[\p{L}\p{N}]+/gu);

/**
 * Lists the words of each paragraph that mentions one of these names. A checkbox and the entry's status aren't words
 * of the question, even if they are in its paragraph.
 */
export function listQuestionWords(content: string, names: readonly string[]): ReadonlySet<string>[] {
  if (!hasAtSign(content)) return [];
  const text = getBody(content);
  const statusSpans = parseEntryText(text)
    .findAll('status')
    .filter(({ value }) => !hasAtSign(value))
    .map(({ span }) => span);
  return listParagraphs(blankSpans(text, statusSpans))
    .filter((paragraph) => listNamesIn(paragraph).some((name) => names.includes(name)))
    .map((paragraph) => new Set(foldLetters(paragraph.replace(CHECKBOX, '')).match(getWordPattern())));
}

/** Finds the first paragraph of a note that mentions a name. */
export const findMentioningParagraph = (text: string, name: string): string | undefined =>
  listParagraphs(text)
    .find((paragraph) => listNamesIn(paragraph).includes(name))
    ?.trim();

/** Finds the first paragraph below an entry's title that mentions a name. */
export const findQuestion = (content: string, name: string): string | undefined =>
  findMentioningParagraph(getRecordBody(content) ?? content.replace(/^.*/, ''), name);

/** Matches an `@` and the rest of its word, which may be an address. */
const AT_WORD = /(?<!\S)\S*?[@\uFF20\uFE6B]\S*/g;

/** Finds the `@` with which a paragraph first mentions a name. */
export function findMentionOffset(paragraph: string, name: string): number | undefined {
  for (const { 0: word, index } of paragraph.matchAll(AT_WORD)) {
    if (listNamesIn(word).includes(name)) return index + word.search(AT_SIGN);
  }
  return undefined;
}
