/** Finds the passage of a guide that matches a search best, and its line in the file. No I/O. */

import { type HeadingBlock, type MarkdownBlock, scanBlocks } from '../base/blocks';
import type { GuideView } from '../guides/guide';
import { toFileLine } from '../guides/line-map';
import { measureCoverage } from './heading-fit';
import {
  buildPassage,
  findBestMatch,
  getMatchLength,
  type Passage,
  PHRASE_WEIGHT,
  type SectionFactors,
  weighTerms,
} from './passage';
import type { Hit, Match } from './rank';
import { findLine, readSentences } from './sentences';

export interface GuidePassage extends Passage {
  /** The line of the file on which the match starts. */
  readonly line: number;
  readonly documentLine: number;
}

/** Splitting a long page into sentences is slow, so only its most promising sections are split. */
const MAX_SECTIONS = 4;
/** A longer section counts as several. */
const MAX_SECTION_LENGTH = 8 * 1024;
const MIN_TITLE_COVERAGE = 0.5;
/** A shorter section may only introduce its subsections. */
const MAX_INTRODUCTION_LENGTH = 1_000;
const SECTION_FACTORS: SectionFactors = [[/^(?:links|references|related|see also|(?:table of )?contents)$/i, 0.3]];
/** A line in a table of contents has the right words, but no answer. Neither has a badge or a breadcrumb trail. */
const NAVIGATION = /^\[[^[\]]*\]\(#[^()]*\)$|^\[!\[|^\[[^[\]]*\]\([^()]*\) [/>›] [^.\n]{0,200}$/;

/** Cuts a long table, paragraph or code block into parts, at line ends if it has any. */
function splitBlock(document: string, block: MarkdownBlock): MarkdownBlock[] {
  const parts: MarkdownBlock[] = [];
  let { start } = block;
  while (block.kind !== 'heading' && block.kind !== 'item' && block.end - start > MAX_SECTION_LENGTH) {
    const length = document.slice(start, start + MAX_SECTION_LENGTH).lastIndexOf('\n') + 1 || MAX_SECTION_LENGTH;
    parts.push({ ...block, start, end: start + length });
    start += length;
  }
  return [...parts, { ...block, start }];
}

function splitSections(document: string): MarkdownBlock[][] {
  const sections: MarkdownBlock[][] = [];
  for (const block of scanBlocks(document)) {
    const textStart = block.kind === 'item' ? block.contentStart : block.start;
    if (NAVIGATION.test(document.slice(textStart, block.end))) continue;
    for (const part of splitBlock(document, block)) {
      const sectionStart = sections.at(-1)?.[0]?.start ?? -Infinity;
      if (part.kind === 'heading' || part.start - sectionStart > MAX_SECTION_LENGTH) sections.push([]);
      sections.at(-1)?.push(part);
    }
  }
  return sections;
}

/** Returns the blocks of the first and the best sections, the headings that they stand under, and what follows a short one. */
function selectBlocks(document: string, match: Match): MarkdownBlock[] {
  const weigh = weighTerms(match);
  const getText = (blocks: readonly MarkdownBlock[]): string =>
    blocks.flatMap(({ kind, start, end }) => (kind === 'item' ? [] : document.slice(start, end))).join('\n');
  const countPhrases = (text: string): number => match.phrases.filter((phrase) => phrase.test(text)).length;
  let parents: readonly { readonly block: HeadingBlock; readonly terms: readonly string[] }[] = [];
  const sections = splitSections(document).flatMap((blocks, index, all) => {
    const heading = blocks[0]?.kind === 'heading' ? blocks[0] : undefined;
    if (heading) {
      const terms = [...new Set(match.findTerms(getText([heading])))];
      parents = [...parents.filter(({ block }) => block.level < heading.level), { block: heading, terms }];
    }
    if (heading && blocks.length === 1) return [];
    const text = getText(heading ? blocks.slice(1) : blocks);
    const headingTerms = parents.flatMap(({ terms }) => terms);
    const weight =
      weigh([...headingTerms, ...match.findTerms(text)]) +
      weigh(headingTerms) +
      PHRASE_WEIGHT * countPhrases(getText(blocks));
    const next = text.length < MAX_INTRODUCTION_LENGTH ? (all[index + 1] ?? []) : [];
    return { blocks: [...parents.map(({ block }) => block), ...blocks, ...next], weight };
  });
  const best = [...sections.slice(0, 1), ...sections.toSorted((a, b) => b.weight - a.weight).slice(0, MAX_SECTIONS)];
  return [...new Set(best.flatMap(({ blocks }) => blocks))].sort((a, b) => a.start - b.start);
}

/** @param position the result's place in its list, from 0 */
export function findGuidePassage({ entry, match }: Hit<GuideView>, position: number): GuidePassage {
  const { document, lineMap } = entry;
  // If the title is the question, the page starts with the answer, and later sections only repeat its words.
  const title = measureCoverage(match, entry.title) > MIN_TITLE_COVERAGE ? entry.title : '';
  const sentences = readSentences(document, selectBlocks(document, match), false);
  const matching =
    findBestMatch(sentences, match, getMatchLength(position), { sectionFactors: SECTION_FACTORS, title }) ??
    sentences.slice(0, 1);
  const documentLine = matching[0] === undefined ? 1 : findLine(document, matching[0]);
  return {
    ...buildPassage(sentences, matching, position),
    line: matching.length === 0 ? 1 : toFileLine(lineMap, documentLine),
    documentLine,
  };
}
