/**
 * Finds the passage of a text that matches a search best: the excerpt that is shown below a result's title. A result's
 * `position` is its index in the list of results, and earlier ones get longer passages.
 */

import { getTitle } from '../../model/entry/entry';
import { toSingleLine } from '../../model/entry/untrusted-text';
import { renderLabel } from '../../model/fields/labels';
import { measureShare } from './heading-fit';
import { fitSentences, type PassageLine, widenPassage } from './passage-lines';
import { toTitleKey } from './query';
import type { Match } from './rank';
import { CELL_SEPARATOR, type Sentence, toLabel } from './sentences';
import { markGaps, TableCompleter } from './table-rows';

/** How many rows of a terminal the text of each result gets. With their titles, the first five fit on a screen. */
const RESULT_ROWS = [10, 5, 3];
export const MIN_ROWS = 2;
/** How many results get more than the fewest rows. Later entries show only what was decided. */
export const DETAILED_RESULTS = RESULT_ROWS.length;
/** The length of a match in each of the first results. Words within so many characters count as one match. */
const MATCH_LENGTHS = [560, 320, 320];
const SOURCE_ROW_LENGTH = 100;
const MIN_MATCH_LENGTH = 200;
const MAX_HEADING_LENGTH = 80;
const MAX_TITLE_LENGTH = 400;

/** A word that the title has is all over the text, so the query's other words say more about where the answer is. */
const TITLE_TERM_FACTOR = 0.5;
/** A match in code is worth less than one in prose. */
const CODE_FACTOR = 0.6;
/** What a quoted phrase is worth. It outweighs all terms together. */
export const PHRASE_WEIGHT = 1_000;
/** The first pattern that matches a passage's headings says how likely it is to say what applies now. */
export type SectionFactors = readonly (readonly [RegExp, number])[];
const SECTION_FACTORS: SectionFactors = [
  [/^(?:status|date|source|links|references|related|see also|(?:table of )?contents)\b/i, 0.3],
  [/\b(?:options?|alternatives?|rejected|pros and cons)\b/i, 0.7],
  [/\b(?:context|background|problem|motivation|drivers)\b/i, 0.8],
  [/\b(?:decisions?|outcome|solution|proposal|lesson)\b/i, 1.2],
];

export interface Passage {
  /** The escaped headings above it. Without them, a rejected option could be mistaken for the decision. */
  readonly headings: readonly string[];
  /** What matches, with as much of its section as fits. */
  readonly lines: readonly PassageLine[];
  /** One escaped line for a list with little room: the headings, and the text from the match on. */
  readonly brief: string;
}

/** Returns the sentences from `start` on that fit, within one section. */
function takeSentences(sentences: readonly Sentence[], start: number, maxLength: number): readonly Sentence[] {
  const first = sentences[start];
  if (first === undefined) return [];

  let end = start + 1;
  let length = first.text.length;
  while (end < sentences.length) {
    const next = sentences[end];
    // The sentences of a section share one array of headings.
    if (next?.headings !== first.headings || next.isCode !== first.isCode) break;
    length += next.text.length + 1;
    if (length > maxLength) break;
    end++;
  }
  return sentences.slice(start, end);
}

export const getMatchLength = (position: number): number => MATCH_LENGTHS[position] ?? MIN_MATCH_LENGTH;
export const getResultRows = (position: number): number => RESULT_ROWS[position] ?? MIN_ROWS;

/** Estimates how many characters of source fill a result's rows. Markup makes that more than the rows show. */
export const getSourceLength = (position: number): number => getResultRows(position) * SOURCE_ROW_LENGTH;

/** Returns a function that says how strongly some of the query's terms point to a passage. */
export function weighTerms({ findTerms, weights, content }: Match): (terms?: readonly string[]) => number {
  const titleTerms = new Set(findTerms(getTitle(content)));
  return (terms = []) =>
    [...new Set(terms)].reduce(
      (sum, term) => sum + (weights.get(term) ?? 0) * (titleTerms.has(term) ? TITLE_TERM_FACTOR : 1),
      0,
    );
}

function findSectionFactor({ headings }: Sentence, sectionFactors: SectionFactors): number {
  for (const [pattern, factor] of sectionFactors) if (headings.some((name) => pattern.test(name))) return factor;
  return 1;
}

/** Drops the sentences at the end that add no term of the query. The first sentence always stays. */
function trimAfterLastNewTerm(
  sentences: readonly Sentence[],
  getTerms: (sentence: Sentence) => readonly string[],
): readonly Sentence[] {
  const seenTerms = new Set<string>();
  let end = 1;
  for (const [index, sentence] of sentences.entries()) {
    const seenCount = seenTerms.size;
    for (const term of getTerms(sentence)) seenTerms.add(term);
    if (seenTerms.size > seenCount) end = index + 1;
  }
  return sentences.slice(0, end);
}

/**
 * Lists the headings that a section starts with, and doesn't inherit. The page's title is inherited by all, so it is
 * no reason to prefer the first section.
 */
function listOwnHeadings(
  { headings }: Sentence,
  previous: Sentence | undefined,
  { content }: Match,
): readonly string[] {
  if (previous === undefined)
    return toTitleKey(headings[0] ?? '') === toTitleKey(getTitle(content).slice(0, MAX_TITLE_LENGTH))
      ? headings.slice(1)
      : headings;
  const firstOwn = headings.findIndex((name, level) => name !== previous.headings[level]);
  return headings.slice(firstOwn);
}

/**
 * Returns the sentences that match best, up to the last one that adds a word of the query. A passage may start at any
 * sentence that matches, and at the start of any section.
 * @param options `title` is the page's title, which counts as a heading of the first section
 */
export function findBestMatch(
  sentences: readonly Sentence[],
  match: Match,
  maxLength: number,
  { sectionFactors = SECTION_FACTORS, title = '' } = {},
): readonly Sentence[] | undefined {
  const { findTerms, phrases } = match;
  const termsBySentence = new Map(sentences.map((sentence) => [sentence, findTerms(sentence.text)]));
  const getTerms = (sentence: Sentence): readonly string[] => termsBySentence.get(sentence) ?? [];
  const weigh = weighTerms(match);
  // A standard heading such as "Context" says nothing about the topic. `findTerms` skips those if they are written as
  // labels at the start of a line.
  const findHeadingTerms = (names: readonly string[]): readonly string[] =>
    findTerms(names.map((name) => `\n${renderLabel(name)}`).join(''));

  /**
   * A section that is named after the subject says more than a line that mentions it, and that line says more than an
   * inherited heading. Of two such sections, the one whose heading has fewer other words wins.
   */
  const weighHeadings = (allTerms: readonly string[], ownHeadings: readonly string[]): number => {
    const ownWeight = weigh(findHeadingTerms(ownHeadings));
    const share = ownWeight === 0 ? 0 : Math.max(...ownHeadings.map((name) => measureShare(match, name)));
    return (weigh(allTerms) + ownWeight * (1 + share / 2)) / 6;
  };

  let best = { sentences: [] as readonly Sentence[], score: 0 };
  let headingTerms: readonly string[] = [];
  for (const [start, first] of sentences.entries()) {
    const phraseCount = phrases.filter((phrase) => phrase.test(first.text)).length;
    const firstSentenceWeight = weigh(getTerms(first)) + PHRASE_WEIGHT * phraseCount;
    const startsSection = first.headings !== sentences[start - 1]?.headings;
    if (firstSentenceWeight === 0 && !startsSection) continue;

    const titles = start === 0 && title !== '' ? [title] : [];
    if (startsSection) headingTerms = findHeadingTerms([...titles, ...first.headings]);
    const ownHeadings = startsSection ? [...titles, ...listOwnHeadings(first, sentences[start - 1], match)] : [];

    const taken = takeSentences(sentences, start, maxLength);
    const weight = weigh([...headingTerms, ...taken.flatMap(getTerms)]);
    // The start of a passage earns a bonus.
    const bonus = Math.max(firstSentenceWeight / 4, startsSection ? weighHeadings(headingTerms, ownHeadings) : 0);
    const score = (weight + bonus) * findSectionFactor(first, sectionFactors) * (first.isCode ? CODE_FACTOR : 1);
    if (score > best.score) best = { sentences: taken, score };
  }

  return best.score === 0 ? undefined : trimAfterLastNewTerm(best.sentences, getTerms);
}

const toHeading = (name: string): string => toSingleLine(name, MAX_HEADING_LENGTH);

/** Punctuation at the end of a line, perhaps inside a closing quote or bracket. */
const FINAL_PUNCTUATION = /[.!?:;,。…]["”)]?$/;

/** Adds a semicolon to each line that ends without punctuation, as is usual in a list or a table. Code gets none. */
const joinLines = (lines: readonly PassageLine[]): string =>
  lines
    .map(({ text, isCode }, index) =>
      isCode || index === lines.length - 1 || FINAL_PUNCTUATION.test(text) ? text : `${text};`,
    )
    .join(' ');

/** Formats sentences as one line, after their headings: `Setup › Linux: Run the installer.` */
function formatBrief(sentences: readonly Sentence[], maxLength: number): string {
  const { headings = [], leadIns = [] } = sentences[0] ?? {};
  const heading = [...headings, ...leadIns.map(({ text }) => text.replace(/[:.]$/, ''))].map(toHeading).join(' › ');
  const isDangling = sentences.length > 1 && sentences.at(-1)?.text.endsWith(':') === true;
  const text = joinLines(isDangling ? sentences.slice(0, -1) : sentences);
  // Each sentence may have gained a semicolon, which must not cause a cut.
  return (heading === '' ? '' : `${heading}: `) + fitSentences(text, maxLength + sentences.length);
}

/** Adds the code that follows the sentences, if it fits. In a guide, that command is often the answer. */
function addCode(taken: readonly Sentence[], sentences: readonly Sentence[], maxLength: number): readonly Sentence[] {
  const last = taken.at(-1);
  if (last === undefined || last.isCode) return taken;
  const start = sentences.indexOf(last) + 1;
  const next = sentences[start];
  const room = taken.reduce((rest, { text }) => rest - text.length, maxLength);
  const fits = next?.isCode === true && next.headings === last.headings && next.text.length <= room;
  return fits ? [...taken, ...takeSentences(sentences, start, room)] : taken;
}

/** @param matching consecutive sentences of one section */
export function buildPassage(
  sentences: readonly Sentence[],
  matching: readonly Sentence[],
  match: Match,
  position: number,
  rows = getResultRows(position),
): Passage {
  const [first] = matching;
  const maxLength = getMatchLength(position);
  const following = first === undefined ? [] : takeSentences(sentences, sentences.indexOf(first), maxLength);
  const tables = new TableCompleter(sentences, matching, match);
  const fitsBrief = (shown: readonly Sentence[]): boolean => joinLines(shown).length <= maxLength;
  const withCode = addCode(following, sentences, maxLength);
  const brief = markGaps(tables.complete(withCode, fitsBrief), sentences);
  return {
    headings: (first?.headings ?? []).map(toHeading),
    lines: widenPassage(sentences, matching, rows, tables),
    brief: formatBrief(brief, maxLength),
  };
}

const LIST_ITEM = /^(?:[- ]|\d+\. )/;

/** Lists a passage's lines with its heading at their start. */
export function listPassageLines({ headings, lines }: Passage): readonly PassageLine[] {
  const heading = headings.join(' › ');
  const [first, ...others] = lines;
  if (heading === '' || first === undefined) return lines;
  const startsWithProse = !first.isCode && !LIST_ITEM.test(first.text) && !first.text.includes(CELL_SEPARATOR);
  if (!startsWithProse) return [{ text: toLabel(heading), isCode: false }, ...lines];
  return [{ text: `${toLabel(heading)} ${first.text}`, isCode: false }, ...others];
}

/** Returns a whole passage as one line. */
export const toPassageText = (passage: Passage): string =>
  joinLines(listPassageLines(passage).map((line) => ({ ...line, text: line.text.trim() })));
