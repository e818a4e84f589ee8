/** Tells apart the statuses that have the same stage, such as "Rejected" and "Superseded". */

import { lazy } from '../../base/lazy';
import { REPLACED } from './partial-replacement';
import { classifyStatusText } from './status';
import * as words from './status-words';
import { buildPhrasePattern, foldText } from './status-words';

export type StatusKind = 'accepted' | 'proposed' | 'deprecated' | 'rejected' | 'superseded';

const MAX_STATUS_WORDS = 3;

/** Returns the first words of a text, as few as state its status: "In force" for "In force since May". */
export function readStatusWords(text: string): string | undefined {
  const stage = classifyStatusText(text);
  if (stage === undefined) return undefined;
  const textWords = text.split(' ');
  for (let count = 1; count <= Math.min(MAX_STATUS_WORDS, textWords.length); count++) {
    const start = textWords.slice(0, count).join(' ');
    if (classifyStatusText(start) === stage) return start;
  }
  return undefined;
}

const matchAny = (phrases: string): ((text: string) => boolean) => {
  const getPattern = lazy(() => new RegExp(buildPhrasePattern(phrases), 'u'));
  return (text) => getPattern().test(foldText(text));
};

export const isRejection = matchAny(words.REJECTED_WORDS);
const isCompletion = matchAny(words.COMPLETED_WORDS);
const isPostponement = matchAny(`${words.POSTPONED_WORDS}, ${words.POSTPONED_WORDS_CJK.replaceAll(' ', ',')}`);
const SUCCESSION = new RegExp(`(?!obsolet|deprecated|reversed)${REPLACED}|${words.REPLACED_WORDS_CJK}`, 'iu');

/** @returns undefined for an unknown status, or one that says more than any kind, as "Implemented" and "On hold" do */
export function getStatusKind(status: string): StatusKind | undefined {
  const stage = classifyStatusText(status);
  if (stage === undefined) return undefined;
  if (stage === 'current') return isCompletion(status) ? undefined : 'accepted';
  if (stage === 'proposed') return isPostponement(status) ? undefined : 'proposed';
  if (isRejection(status)) return 'rejected';
  return SUCCESSION.test(status) ? 'superseded' : 'deprecated';
}
