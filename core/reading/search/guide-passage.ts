/** Finds the passage of a guide that matches a search best, and its line in the file. */

import type { GuideView } from '../../documents/guides/guide';
import { toDocumentLine, toFileLine } from '../../documents/guides/line-map';
import { measureCoverage, measureShare } from './heading-fit';
import { type PartSearch, readBestPart, readNamedSection, readPartAt } from './page-parts';
import {
  buildPassage,
  findBestMatch,
  getMatchLength,
  getSourceLength,
  type Passage,
  type SectionFactors,
} from './passage';
import type { Hit } from './rank';

export interface GuidePassage extends Passage {
  /** The line of the file on which the match starts. */
  readonly line: number;
  /** The same line in the guide's `document`, whose lines may be shifted against the file's. See `line-map.ts`. */
  readonly documentLine: number;
}

/** If a title and the query each have more than this share of the other, the title heads the page's first section. */
const MIN_TITLE_COVERAGE = 0.5;
/** Lists of links have the right words but no answer, so their matches are discounted. */
const SECTION_FACTORS: SectionFactors = [[/^(?:links|references|related|see also|(?:table of )?contents)$/i, 0.3]];

/** @param position the result's place in its list, from 0 */
export function findGuidePassage({ entry, match, via }: Hit<GuideView>, position: number): GuidePassage {
  const { document, lineMap } = entry;
  // If the title is the question, the page starts with the answer, and later sections only repeat its words.
  const titleFit = Math.min(measureCoverage(match, entry.title), measureShare(match, entry.title));
  const title = titleFit > MIN_TITLE_COVERAGE ? entry.title : '';
  const search: PartSearch = {
    match,
    isGuide: true,
    // How many characters of the guide fit into the result. That depends on its position in the list.
    room: getSourceLength(position),
    // If no sentence matches, any may start the passage. Only entries have bookkeeping fields to skip.
    isOpening: () => true,
    findBest: (sentences, startsPage) =>
      findBestMatch(sentences, match, getMatchLength(position), {
        sectionFactors: SECTION_FACTORS,
        title: startsPage ? title : '',
      }),
  };

  // If only semantic search found the guide, and no keyword, show the part that the hub found similar to the query.
  const similarLine = via === 'meaning' ? entry.similar?.line : undefined;
  const similarPart =
    similarLine === undefined ? undefined : readPartAt(document, toDocumentLine(lineMap, similarLine), search);
  const part = similarPart ?? readNamedSection(document, search) ?? readBestPart(document, search);

  // Show the sentences that match the query, or else the part's first sentence.
  const { sentences = [], matching = [] } = part ?? {};
  const shownSentences = matching.length > 0 ? matching : sentences.slice(0, 1);
  const passage = buildPassage(sentences, shownSentences, match, position);

  const [firstSentence] = shownSentences;
  if (part === undefined || firstSentence === undefined) return { ...passage, line: 1, documentLine: 1 };
  const documentLine = part.findLine(firstSentence);
  return { ...passage, line: toFileLine(lineMap, documentLine), documentLine };
}
