/** Quotes replies below a result. Each is one escaped line that starts with its writer, so none can imitate another. */

import { describeNote, getNoteDay, type Note } from '../../model/entry/notes';
import { toSingleLine } from '../../model/entry/untrusted-text';
import { previewNote, toOwnWords } from '../view/previews';
import type { Hit, Match } from './rank';

const MAX_QUOTE_LENGTH = 240;
/** How much of a long reply is quoted before its match. */
const LEAD_LENGTH = 80;

/** Finds where a text has a phrase of the query, or else its rarest term. */
function findMatchOffset(text: string, { phrases, weights, findTerms }: Match): number {
  const [phrase] = phrases;
  if (phrase !== undefined) return text.search(phrase);

  let best = { offset: 0, weight: 0 };
  for (const { 0: word, index } of text.matchAll(/\S{1,80}/g)) {
    const weight = Math.max(...findTerms(word).map((term) => weights.get(term) ?? 0));
    if (weight > best.weight) best = { offset: index, weight };
  }
  return best.offset;
}

/** Returns the part of a reply that has its match, as one escaped line. */
export function quoteReply(reply: Note, match: Match): string {
  const text = toOwnWords(reply);
  const offset = text.length > MAX_QUOTE_LENGTH ? findMatchOffset(text, match) : 0;
  if (offset < 2 * LEAD_LENGTH) return toSingleLine(text, MAX_QUOTE_LENGTH);
  const lead = text.slice(offset - LEAD_LENGTH, offset).replace(/^\S*\s*/, '');
  return `…${toSingleLine(lead + text.slice(offset), MAX_QUOTE_LENGTH)}`;
}

/** The writer comes first, because a list may shorten what comes before a match. */
const formatReply = (reply: Note, quote: string, remark = ''): string =>
  `${describeNote(reply)} on ${getNoteDay(reply)}${remark}${quote === '' ? '.' : `: ${quote}`}`;

/** Lists the reply that matches, and then the newest one if it came after the entry's text. */
export function listReplyLines({ match, newerReplies }: Hit<unknown>): string[] {
  const { reply } = match;
  const matchLines = reply === undefined ? [] : [formatReply(reply, quoteReply(reply, match))];
  if (newerReplies === undefined) return matchLines;

  const { count, newest } = newerReplies;
  const remark = count === 1 ? ', after this was written' : `, the last of ${count} newer replies`;
  if (newest.sequence === reply?.sequence) return [formatReply(reply, quoteReply(reply, match), remark)];
  return [...matchLines, formatReply(newest, previewNote(newest, MAX_QUOTE_LENGTH), remark)];
}
