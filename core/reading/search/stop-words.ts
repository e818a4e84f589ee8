/**
 * Common words that say nothing about a query's topic. One language's common words are another's subjects, as `MIT`,
 * `war` and `ci` are, so a list other than the English one applies only to a query that is in its language.
 */

import { deu, fra, ita, nld, pol, por, rus, spa, ukr } from 'stopword';
import { lazy } from '../../base/lazy';
import type * as EnglishWords from './english-words';
import { ASCII_ONLY, foldWord } from './words';

/** The library's English list lacks many words that frame a question, such as `use`, `need` and `why`. */
const ENGLISH_STOP_WORDS: ReadonlySet<string> = new Set(
  `a about after again all also always am an and another any anybody anyone anything are aren as at be because been before
  being between both but by can cannot could couldn did didn do does doesn doing don done during each either else ever every
  everybody everyone everything for from further get gets getting give go goes going got had has hasn have haven having he
  her here hers him his how however i if in instead into is isn it its itself just let ll made make makes many may me might
  mine more most much must my need needs neither never no nobody none nor not nothing now of off often on once one only onto
  or other others otherwise our ours out over own per please put rather really s same say says shall she should shouldn
  since so some somebody someone something still such t take than that the their theirs them themselves then there these
  they thing things this those though through thus to too under until up upon us use used uses using ve very via want wants
  was wasn way we were weren what when where whether which while who whom whose why will with within without won would
  wouldn yes yet you your yours`.split(/\s+/),
);

export const isEnglishStopWord = (word: string): boolean => ENGLISH_STOP_WORDS.has(word.toLowerCase());

const getOtherLists = lazy(() =>
  [deu, rus, ukr, fra, spa, por, ita, nld, pol].map(
    (words): ReadonlySet<string> => new Set(foldWord(words.join(' ')).split(' ')),
  ),
);

/** One word of four letters tells a language, and so do `wo ist`. Neither `mit` nor `ai ci` does. */
const MIN_EVIDENCE = 3;

const weighSpellings = (words: readonly string[]): number => words.reduce((sum, word) => sum + word.length - 1, 0);

/** Whether some of a list's words show that a query is in the list's language. */
function isEnoughEvidence(words: readonly string[]): boolean {
  if (!words.every((word) => ASCII_ONLY.test(word))) return true;
  if (weighSpellings(words) < MIN_EVIDENCE) return false;

  // A word that English has too, such as `pour`, only adds to other evidence. That dictionary is large, so it is asked last.
  // oxlint-disable-next-line typescript/no-require-imports -- Search is synchronous, so it can't use import().
  const { isEnglishWord } = require('./english-words') as typeof EnglishWords;
  const telling = words.filter((word) => !isEnglishWord(word.toLowerCase()));
  return telling.length > 0 && weighSpellings(telling) + (words.length - telling.length) >= MIN_EVIDENCE;
}

/** Capitals mark an acronym, a name or a German noun. Only the first word of a question has one without being any. */
function mayBeCommon(word: string, index: number): boolean {
  const letters = index === 0 ? word.slice(1) : word;
  return letters === letters.toLowerCase();
}

/** Creates the test for the stop words among a query's words. The language with most of them is the query's. */
export function createStopWordTest(words: readonly string[]): (word: string) => boolean {
  const candidates = [...new Set(words.filter(mayBeCommon))];
  let mostCount = candidates.filter(isEnglishStopWord).length;
  let otherStopWords: readonly string[] = [];
  for (const list of getOtherLists()) {
    const listed = candidates.filter((word) => list.has(foldWord(word)));
    if (listed.length <= mostCount || !isEnoughEvidence(listed.filter((word) => !isEnglishStopWord(word)))) continue;
    mostCount = listed.length;
    otherStopWords = listed;
  }
  return (word) => isEnglishStopWord(word) || otherStopWords.includes(word);
}
