/** Chooses what an entry's result says: what was decided, and then the passage that matches best. */

import { getTitle } from '../../model/entry/entry';
import { getEntryKind, getPreviewText } from '../../model/entry/entry-kind';
import { removeQuestions } from '../../model/fields/edit';
import { isBookkeepingField } from '../../model/fields/field-table';
import { parseEntryText } from '../../model/fields/parse';
import { toPlainText } from '../../model/fields/plain';
import { parseRecordContent, toProse } from '../../model/fields/record-content';
import { extractSummary } from './excerpts';
import { readBestPart } from './page-parts';
import {
  buildPassage,
  DETAILED_RESULTS,
  findBestMatch,
  getMatchLength,
  getResultRows,
  getSourceLength,
  listPassageLines,
  MIN_ROWS,
  type Passage,
} from './passage';
import { countRows, fitSentences, fitToRows, type PassageLine } from './passage-lines';
import type { Hit, SearchableEntry } from './rank';
import { listReplyLines } from './reply-excerpts';
import type { Sentence } from './sentences';

const MAX_SCANNED_LENGTH = 64 * 1024;

/** The lines of a record's header describe the record, and answer nothing. */
const HEADER_FIELD =
  /^(?:status|date|deciders|authors?|supersedes|superseded by|feature name|start date|rfc pr|issue tracking|tracking issue):/i;

interface Excerpts {
  /** What was decided, or ''. */
  readonly summary: string;
  readonly passage?: Passage;
  /** Where a record's match starts. Line 1 is the first of its document, after any front matter. */
  readonly line?: number | undefined;
  /** What each excerpt starts with, if it comes from a draft. */
  readonly prefix: string;
}

interface HitExcerpts extends Excerpts {
  readonly replyLines: readonly string[];
}

const toComparable = (text: string): string => text.toLowerCase().replaceAll(/[\s\p{P}]+/gu, '');

/** Creates a test for the sentences that add to what a result already shows. */
function createNotYetShownTest(shownTexts: readonly string[]): (sentence: Sentence) => boolean {
  const shown = toComparable(shownTexts.join(''));
  return ({ text, isCode }) => {
    const words = toComparable(text);
    // A script needs its closing braces.
    if (isCode) return words === '' || !shown.includes(words);
    return !HEADER_FIELD.test(text) && !shown.includes(words);
  };
}

const isOpening = ({ headings }: Sentence): boolean => !isBookkeepingField(headings.at(-1)?.toLowerCase() ?? '');

function findTextExcerpts({ entry, match }: Hit<SearchableEntry>, position: number): Excerpts {
  const prefix = match.isDraft === true ? '(draft) ' : '';
  const content = getPreviewText(getEntryKind(entry), match.content);
  const title = getTitle(content);
  const record = parseRecordContent(content);

  const hasConclusion =
    record !== undefined ||
    parseEntryText(content).fields.some(
      ({ key, value }) => key === 'lesson' || (key === 'decision' && !value.startsWith(title)),
    );
  const summary = hasConclusion ? extractSummary(content, fitSentences) : '';
  if (summary !== '' && position >= DETAILED_RESULTS) return { summary, prefix };

  const body = toProse(removeQuestions(content)).slice(title.length).replace(/^\n\n/, '');
  // The summary may have gained an option's name, which the document's sentence lacks.
  const writtenSummary = toPlainText(record?.summary ?? '').slice(0, summary.length);
  const part = readBestPart(body.slice(0, MAX_SCANNED_LENGTH), {
    match,
    isGuide: false,
    room: getSourceLength(position),
    isWanted: createNotYetShownTest([title, summary, writtenSummary]),
    isOpening: summary === '' ? isOpening : undefined,
    findBest: (sentences) => findBestMatch(sentences, match, getMatchLength(position)),
  });

  const { sentences = [], matching: best = [] } = part ?? {};
  const matching = best.length > 0 ? best : sentences.filter(isOpening).slice(0, 1);
  if (matching.length === 0) return { summary, prefix };

  const rows = Math.max(MIN_ROWS, getResultRows(position) - countRows(summary));
  const passage = buildPassage(sentences, matching, match, position, rows);
  return { summary, prefix, passage, line: record && best[0] && part?.findLine(best[0]) };
}

/** @param position the result's place in its list, from 0 */
export const findExcerpts = (hit: Hit<SearchableEntry>, position: number): HitExcerpts => ({
  ...findTextExcerpts(hit, position),
  replyLines: listReplyLines(hit),
});

/** Lists the lines to show below a result's title. */
export function listEntryLines({ summary, passage, prefix, replyLines }: HitExcerpts, position: number): PassageLine[] {
  const text = position < DETAILED_RESULTS ? summary : fitToRows(summary, MIN_ROWS);
  const summaryLines = text === '' ? [] : [{ text, isCode: false }];
  const passageLines = passage === undefined ? [] : listPassageLines(passage);

  const addPrefix = (lines: readonly PassageLine[]): PassageLine[] =>
    lines.map((line, index) => (index === 0 ? { ...line, text: prefix + line.text } : line));
  return [
    ...addPrefix(summaryLines),
    ...addPrefix(passageLines),
    ...replyLines.map((line) => ({ text: line, isCode: false })),
  ];
}

const listTextLines = ({ summary, passage, prefix }: Excerpts): string[] =>
  [summary, passage?.brief ?? ''].filter((text) => text !== '').map((text) => prefix + text);

/** Returns up to two escaped lines to show below a result's title, in a list with little room. Replies share the last. */
export function toBriefLines(excerpts: HitExcerpts): string[] {
  const lines = listTextLines(excerpts);
  return excerpts.replyLines.length === 0 ? lines : [...lines.slice(-1), excerpts.replyLines.join(' · ')];
}

/** Chooses one line for a result: the decision, unless the passage adds more of the query than the title has. */
export function summarizeHit(hit: Hit<SearchableEntry>, position: number): string {
  const { findTerms, weights, content } = hit.match;
  const [decision = '', passage = ''] = listTextLines(findTextExcerpts(hit, position));
  const weigh = (terms: readonly string[]): number =>
    [...new Set(terms)].reduce((sum, term) => sum + (weights.get(term) ?? 0), 0);
  const titleTerms = findTerms(getTitle(content));
  const shownTerms = new Set([...titleTerms, ...findTerms(decision)]);
  const addedTerms = findTerms(passage).filter((term) => !shownTerms.has(term));
  return weigh(addedTerms) > weigh(titleTerms) ? passage : decision;
}
