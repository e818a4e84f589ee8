/** Finds the passage of a guide that matches a search best, and its line in the file. No I/O. */
import { type MarkdownBlock, scanBlocks } from '../base/blocks';
import type { GuideView } from '../guides/guide';
import { toFileLine } from '../guides/line-map';
import { findBestPassage, formatPassage, getPassageLength, PHRASE_WEIGHT, takeSentences, weighTerms } from './passage';
import type { Hit, Match } from './rank';
import { findLine, readSentences, type Sentence } from './sentences';

export interface GuidePassage {
  /** One escaped line, which starts with the section's headings. */
  readonly passage: string;
  readonly line: number;
}

/** Splitting a long page into sentences is slow, so only its most promising sections are split. */
const MAX_SECTIONS = 4;
/** A longer section counts as several. */
const MAX_SECTION_LENGTH = 8 * 1024;
const SECTION_FACTORS = [[/^(?:links|references|related|see also|(?:table of )?contents)$/i, 0.3]] as const;
/** A line in a table of contents has the right words, but no answer. Neither has a badge. */
const NAVIGATION = /^\[[^[\]]*\]\(#[^()]*\)$|^\[!\[/;
/** Site generators put a note between such lines. */
const CALLOUT_MARKER = /^:{3,}\w*/gm;

/** Cuts a long table, paragraph or code block into parts, at line ends if it has any. */
function splitBlock(document: string, block: MarkdownBlock): MarkdownBlock[] {
  const parts: MarkdownBlock[] = [];
  let { start } = block;
  while (block.kind !== 'heading' && block.end - start > MAX_SECTION_LENGTH) {
    const length = document.slice(start, start + MAX_SECTION_LENGTH).lastIndexOf('\n') + 1 || MAX_SECTION_LENGTH;
    parts.push({ ...block, start, end: start + length });
    start += length;
  }
  return [...parts, { ...block, start }];
}

function splitSections(document: string): MarkdownBlock[][] {
  const sections: MarkdownBlock[][] = [];
  for (const block of scanBlocks(document)) {
    if (block.kind === 'item' || NAVIGATION.test(document.slice(block.start, block.end))) continue;
    for (const part of splitBlock(document, block)) {
      const sectionStart = sections.at(-1)?.[0]?.start ?? -Infinity;
      if (part.kind === 'heading' || part.start - sectionStart > MAX_SECTION_LENGTH) sections.push([]);
      sections.at(-1)?.push(part);
    }
  }
  return sections;
}

/** Returns the blocks of the best sections, and the headings that they stand under. */
function selectBlocks(document: string, match: Match): MarkdownBlock[] {
  const weigh = weighTerms(match);
  const weighText = (text: string): number =>
    weigh(match.findTerms(text)) + PHRASE_WEIGHT * match.phrases.filter((phrase) => phrase.test(text)).length;
  let parents: readonly Extract<MarkdownBlock, { kind: 'heading' }>[] = [];
  const sections = splitSections(document).flatMap((blocks) => {
    const heading = blocks[0]?.kind === 'heading' ? blocks[0] : undefined;
    if (heading) parents = [...parents.filter(({ level }) => level < heading.level), heading];
    if (heading && blocks.length === 1) return [];
    const texts = blocks.map(({ start, end }) => document.slice(start, end));
    const weight = weighText(texts.join('\n')) + (heading ? weighText(texts[0] ?? '') : 0);
    return { blocks: [...parents, ...blocks], weight };
  });
  const best = sections.sort((a, b) => b.weight - a.weight).slice(0, MAX_SECTIONS);
  return [...new Set(best.flatMap(({ blocks }) => blocks))].sort((a, b) => a.start - b.start);
}

/** In a guide, the answer is often the command that follows the matching words. */
function addCode(passage: readonly Sentence[], sentences: readonly Sentence[], maxLength: number): readonly Sentence[] {
  const last = passage.at(-1);
  if (last === undefined || last.isCode) return passage;
  const start = sentences.indexOf(last) + 1;
  const next = sentences[start];
  const room = passage.reduce((rest, { text }) => rest - text.length, maxLength);
  const fits = next?.isCode === true && next.headings === last.headings && next.text.length <= room;
  return fits ? [...passage, ...takeSentences(sentences, start, room)] : passage;
}

/** @param position the result's place in its list, from 0 */
export function findGuidePassage({ entry, match }: Hit<GuideView>, position: number): GuidePassage {
  const { lineMap } = entry;
  const document = entry.document.replaceAll(CALLOUT_MARKER, '');
  const sentences = readSentences(document, selectBlocks(document, match));
  const maxLength = getPassageLength(position);
  const best =
    findBestPassage(sentences, match, maxLength, SECTION_FACTORS)?.sentences ?? takeSentences(sentences, 0, maxLength);
  return {
    passage: formatPassage(addCode(best, sentences, maxLength), maxLength),
    line: best[0] === undefined ? 1 : toFileLine(lineMap, findLine(document, best[0])),
  };
}
