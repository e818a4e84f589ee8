/** Chooses what a search result says: what was decided, and then the passage that matches best. No I/O. */
import { getTitle } from '../entry/entry';
import { getEntryKind, getPreviewText } from '../entry/entry-kind';
import { parseRecordContent, toProse } from '../text/record-content';
import { isBookkeepingField, renderLabel } from '../text/labels';
import { removeQuestions } from '../text/edit';
import { toSingleLine } from '../entry/untrusted-text';
import { extractSentences } from './excerpts';
import type { Hit, Match, SearchableEntry } from './rank';
import { findLine, type Sentence, readSentences } from './sentences';
import { parseEntryText } from '../text/parse';

/** The first results get a passage of up to this many characters. The others get one line. */
const PASSAGE_LENGTHS = [560, 320, 320];
export const DETAILED_RESULTS = PASSAGE_LENGTHS.length;
const LINE_LENGTH = 200;
const MAX_HEADING_LENGTH = 80;
const MAX_SCANNED_LENGTH = 64 * 1024;

/** A word that the title has is all over the text, so the query's other words say more about where the answer is. */
const TITLE_TERM_FACTOR = 0.5;
const CODE_FACTOR = 0.6;
/** Outweighs all terms together. */
export const PHRASE_WEIGHT = 1_000;
/** The first pattern that matches a passage's headings says how likely it is to hold what applies now. */
const SECTION_FACTORS: readonly (readonly [RegExp, number])[] = [
  [/^(?:status|date|source|links|references|related|see also|(?:table of )?contents)\b/i, 0.3],
  [/\b(?:options?|alternatives?|rejected|pros and cons)\b/i, 0.7],
  [/\b(?:context|background|problem|motivation|drivers)\b/i, 0.8],
  [/\b(?:decisions?|outcome|solution|proposal|lesson)\b/i, 1.2],
];

/** The lines of a record's header describe the record, and answer nothing. */
const HEADER_FIELD =
  /^(?:status|date|deciders|authors?|supersedes|superseded by|feature name|start date|rfc pr|issue tracking|tracking issue):/i;

interface Passage {
  readonly sentences: readonly Sentence[];
  readonly score: number;
}

const toComparable = (text: string): string => text.toLowerCase().replaceAll(/[\s\p{P}]+/gu, '');

/** Returns the sentences from `start` on that fit, within one section. */
export function takeSentences(sentences: readonly Sentence[], start: number, maxLength: number): readonly Sentence[] {
  const { headings, isCode, text = '' } = sentences[start] ?? {};
  let end = start + 1;
  let length = text.length;
  for (let next = sentences[end]; next !== undefined; next = sentences[++end]) {
    length += next.text.length + 1;
    if (next.headings !== headings || next.isCode !== isCode || length > maxLength) break;
  }
  return sentences.slice(start, end);
}

export const getPassageLength = (position: number): number => PASSAGE_LENGTHS[position] ?? LINE_LENGTH;

/** Returns a function that says how strongly some of the query's terms point to a passage. */
export function weighTerms({ findTerms, weights, content }: Match): (terms?: readonly string[]) => number {
  const titleTerms = new Set(findTerms(getTitle(content)));
  return (terms = []) =>
    [...new Set(terms)].reduce(
      (sum, term) => sum + (weights.get(term) ?? 0) * (titleTerms.has(term) ? TITLE_TERM_FACTOR : 1),
      0,
    );
}

export function findBestPassage(
  sentences: readonly Sentence[],
  match: Match,
  maxLength: number,
  sectionFactors = SECTION_FACTORS,
): Passage | undefined {
  const { findTerms, phrases } = match;
  const termsBySentence = new Map(sentences.map((sentence) => [sentence, findTerms(sentence.text)]));
  const weigh = weighTerms(match);
  let best: Passage | undefined;
  for (const [start, first] of sentences.entries()) {
    const phraseCount = phrases.filter((phrase) => phrase.test(first.text)).length;
    const ownWeight = weigh(termsBySentence.get(first)) + PHRASE_WEIGHT * phraseCount;
    const startsSection = first.headings !== sentences[start - 1]?.headings;
    if (ownWeight === 0 && !startsSection) continue;
    const taken = takeSentences(sentences, start, maxLength);
    // A standard heading such as "Context" says nothing about the topic, and the finder ignores it as a label.
    const headingTerms = findTerms(`\n${renderLabel(first.headings.at(-1) ?? '')}`);
    const weight = weigh([...headingTerms, ...taken.flatMap((sentence) => termsBySentence.get(sentence) ?? [])]);
    const [, factor = 1] = sectionFactors.find(([pattern]) => first.headings.some((name) => pattern.test(name))) ?? [];
    // A section that is named after the subject says more than a line that mentions it.
    const leadWeight = Math.max(ownWeight / 4, startsSection ? weigh(headingTerms) / 3 : 0);
    const score = (weight + leadWeight) * factor * (first.isCode ? CODE_FACTOR : 1);
    if (score > (best?.score ?? 0)) best = { sentences: taken, score };
  }
  return best;
}

/** The headings come first, so that a rejected option or an old state can't pass for the decision. */
export function formatPassage(sentences: readonly Sentence[], maxLength: number): string {
  const { headings = [], leadIns = [] } = sentences[0] ?? {};
  const names = [...headings, ...leadIns.map(({ text }) => text.replace(/[:.]$/, ''))];
  const heading = names.map((name) => toSingleLine(name, MAX_HEADING_LENGTH)).join(' › ');
  const isDangling = sentences.length > 1 && sentences.at(-1)?.text.endsWith(':') === true;
  const texts = (isDangling ? sentences.slice(0, -1) : sentences).map(({ text, isCode }, index, all) =>
    isCode || index === all.length - 1 || /[.!?:;,。]["”)]?$/.test(text) ? text : `${text};`,
  );
  return (heading === '' ? '' : `${heading}: `) + toSingleLine(texts.join(' '), maxLength + sentences.length);
}

interface Excerpts {
  readonly texts: string[];
  /** Where a record's matching passage starts. Line 1 is the first of its document, after any front matter. */
  readonly line?: number | undefined;
}

export function findExcerpts({ entry, match }: Hit<SearchableEntry>, position: number): Excerpts {
  const label = (text: string): string => (match.isDraft === true ? `(draft) ${text}` : text);
  const content = getPreviewText(getEntryKind(entry), match.content);
  const title = getTitle(content);
  const record = parseRecordContent(content);
  const hasConclusion =
    record !== undefined ||
    parseEntryText(content).fields.some(
      ({ key, value }) => key === 'lesson' || (key === 'decision' && !value.startsWith(title)),
    );
  const summary = hasConclusion ? extractSentences(content) : '';
  if (summary !== '' && position >= DETAILED_RESULTS) return { texts: [label(summary)] };
  const body = toProse(removeQuestions(content)).slice(title.length).replace(/^\n\n/, '');
  const shownText = toComparable(title + summary);
  const sentences = readSentences(body.slice(0, MAX_SCANNED_LENGTH)).filter(
    ({ text, isCode }) => (isCode || !HEADER_FIELD.test(text)) && !shownText.includes(toComparable(text)),
  );
  const maxLength = getPassageLength(position);
  const opening = sentences.findIndex(({ headings }) => !isBookkeepingField(headings.at(-1)?.toLowerCase() ?? ''));
  const best = findBestPassage(sentences, match, maxLength)?.sentences;
  const passage = best ?? (summary === '' && opening !== -1 ? takeSentences(sentences, opening, maxLength) : []);
  return {
    texts: [summary, formatPassage(passage, maxLength)].filter((text) => text !== '').map(label),
    line: record && best?.[0] && findLine(body, best[0]),
  };
}

/**
 * Returns up to two escaped lines to show below a result's title.
 * @param position the result's place in its list, from 0
 */
export const describeHit = (hit: Hit<SearchableEntry>, position: number): string[] => findExcerpts(hit, position).texts;

/** Chooses one line for a result: the decision, unless the passage adds more of the query than the title has. */
export function summarizeHit(hit: Hit<SearchableEntry>, position: number): string {
  const { findTerms, weights, content } = hit.match;
  const [decision = '', passage = ''] = describeHit(hit, position);
  const weigh = (terms: readonly string[]): number =>
    [...new Set(terms)].reduce((sum, term) => sum + (weights.get(term) ?? 0), 0);
  const titleTerms = findTerms(getTitle(content));
  const shownTerms = new Set([...titleTerms, ...findTerms(decision)]);
  return weigh(findTerms(passage).filter((term) => !shownTerms.has(term))) > weigh(titleTerms) ? passage : decision;
}
