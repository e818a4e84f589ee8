/**
 * Cuts a large guide down to the parts that may match a query. Spelling, headings and passages all read a candidate's
 * text, and reading a few large pages whole takes seconds. The keyword score still comes from the whole page.
 *
 * The page is split into parts of a few kilobytes. A "probe" is a quick pattern for one of the query's words or
 * phrases, and the parts that match the most probes are kept.
 */

import { createLineCounter, getLineNumberAt } from '../../base/blocks';
import { type Guide, type GuideView, toSearchableText } from '../../documents/guides/guide';
import { type LineMap, toFileLine } from '../../documents/guides/line-map';
import { containsPhrases } from './field-labels';
import type { GuideCandidates } from './guide-candidates';
import { createHeadingTest, findLandmarks, getFence, listHeadingLines } from './landmarks';
import { type Query, toStemPrefix } from './query';
import { getSearchLabels } from './rank';
import { toSearchedText } from './searched-text';
import { MAX_CORRECTED_WORDS } from './spelling';

const MAX_WHOLE_LENGTH = 32 * 1024;
const EXCERPT_LENGTH = 16 * 1024;
/** A part ends at the first heading after its minimum length, and otherwise at the last break before its maximum. */
const MIN_PART_LENGTH = 1024;
const MAX_PART_LENGTH = 4 * 1024;
/** Each probe is run on the whole page. */
const MAX_PROBES = 30;

interface Part {
  readonly start: number;
  readonly text: string;
  /** The headings that it starts under. */
  readonly parents: readonly string[];
  /** The line that opens the code block that it starts in. */
  readonly fenceLine: string | undefined;
}

/** Returns where to cut a text: at its last paragraph break, or else its last line break, or else its last space. */
function findBreak(text: string): number {
  const breaks = ['\n\n', '\n', ' '].map((separator) => text.lastIndexOf(separator) + 1);
  return breaks.find((offset) => offset > MIN_PART_LENGTH) ?? text.length;
}

function splitParts(document: string): { readonly parts: Part[]; readonly headings: string[] } {
  const parts: Part[] = [];
  const headings: string[] = [];
  let parents: string[] = [];
  let fenceLine: string | undefined;
  let open: Omit<Part, 'text'> = { start: 0, parents, fenceLine };

  const cutAt = (end: number): void => {
    parts.push({ ...open, text: document.slice(open.start, end) });
    open = { start: end, parents, fenceLine };
  };
  const cutLongPart = (end: number): void => {
    while (end - open.start > MAX_PART_LENGTH)
      cutAt(open.start + findBreak(document.slice(open.start, open.start + MAX_PART_LENGTH)));
  };

  for (const landmark of findLandmarks(document)) {
    cutLongPart(landmark.start);
    if (landmark.kind === 'fence') {
      fenceLine = landmark.openingLine;
      continue;
    }
    // The index of the space in `## Title` is the heading's level.
    parents = parents.filter((heading) => heading.indexOf(' ') < landmark.level);
    if (landmark.start - open.start >= MIN_PART_LENGTH) cutAt(landmark.start);
    parents = [...parents, landmark.line];
    headings.push(landmark.line);
  }

  cutLongPart(document.length);
  cutAt(document.length);
  return { parts, headings };
}

/** Lists quick patterns for what the query may match. They match more than the ranking does. */
function listProbes({ terms, phrases, keywords = [], words = [] }: Query, document: string): RegExp[] {
  const toPattern = (text: string): string => text.replaceAll(/[^\p{L}\p{N}]/gu, '.');
  const texts = new Set([...terms.map((term) => toStemPrefix(term)), ...keywords.map(({ typed }) => typed)]);
  const probes = [...texts].slice(0, MAX_PROBES).map((text) => new RegExp(toPattern(text), 'i'));

  // For a word that the page lacks, allow any two neighboring letters to be wrong.
  const typos = words
    .filter(({ mayHaveTypo, term }) => mayHaveTypo && !new RegExp(toPattern(toStemPrefix(term)), 'i').test(document))
    .slice(-MAX_CORRECTED_WORDS)
    .map(({ text }) => Array.from(text, (_, index) => `${text.slice(0, index)}.{0,3}${text.slice(index + 2)}`))
    .map((patterns) => new RegExp(patterns.join('|').replace(/^\.\{0,3\}/, ''), 'i'));
  return [...phrases, ...probes, ...typos];
}

/** Finds the part with the heading that the query is, and the next one, in case the heading ends its part. */
function findNamedParts(parts: readonly Part[], { text }: Query): Part[] {
  const isQuery = createHeadingTest(text);
  const index = parts.findIndex((part) => listHeadingLines(`${part.fenceLine ?? ''}\n${part.text}`).some(isQuery));
  return index === -1 ? [] : parts.slice(index, index + 2);
}

/** Selects the named parts, the best part for each probe, and then the best of the others. A rarer probe weighs more. */
function selectParts(parts: readonly Part[], probes: readonly RegExp[], named: readonly Part[]): Part[] {
  const scores = new Map(parts.map((part) => [part, 0]));
  const texts = parts.map(({ text }) => toSearchedText(text));
  const matchesByProbe = probes.map((probe) => {
    const matches = parts.filter((_, index) => probe.test(texts[index] ?? ''));
    const weight = Math.log(1 + parts.length / matches.length);
    for (const part of matches) {
      const isInHeading = part.text.match(/^#.*/gm)?.some((heading) => probe.test(heading)) === true;
      scores.set(part, (scores.get(part) ?? 0) + (isInHeading ? 2 * weight : weight));
    }
    return matches;
  });

  const sortByScore = (list: readonly Part[]) => list.toSorted((a, b) => (scores.get(b) ?? 0) - (scores.get(a) ?? 0));
  const bestParts = matchesByProbe.map((matches) => sortByScore(matches)[0]).filter((part) => part !== undefined);
  const selected = new Set([...named, ...bestParts]);

  let length = [...selected].reduce((sum, { text }) => sum + text.length, 0);
  for (const part of sortByScore(parts)) {
    if (length >= EXCERPT_LENGTH) break;
    if (!selected.has(part)) length += part.text.length;
    selected.add(part);
  }
  return parts.filter((part) => selected.has(part));
}

/** Joins the selected parts into a document, with a map of its lines. At a gap, code blocks are closed and reopened. */
function joinParts(
  guide: Guide,
  parts: readonly Part[],
  selected: readonly Part[],
): Pick<Guide, 'document' | 'lineMap'> {
  const countLines = createLineCounter(guide.document);
  const lineMap: (readonly [line: number, shift: number])[] = [];
  let document = '';
  /** The part that follows the text so far. */
  let [next] = parts;

  for (const part of selected) {
    if (part !== next) {
      // Repeating the headings starts a new section, so that no passage spans the gap.
      const opening = part.parents.length === 0 ? ['…', ''] : part.parents;
      document += ['', getFence(next?.fenceLine), '', ...opening, part.fenceLine ?? '', ''].join('\n');
    }
    const line = getLineNumberAt(document, document.length);
    lineMap.push(
      ...moveLines(guide.lineMap, countLines(part.start), getLineNumberAt(part.text, part.text.length), line),
    );
    document += part.text;
    next = parts[parts.indexOf(part) + 1];
  }
  return { document, lineMap };
}

/** Returns the map of some lines that are moved from one line of a document to another. */
function moveLines(map: LineMap, from: number, count: number, to: number): LineMap {
  const mappedLines = map.map(([line]) => line).filter((line) => line > from && line < from + count);
  const anchors = [from, ...mappedLines];
  return anchors.map((line) => [line - from + to, toFileLine(map, line) - (line - from + to)]);
}

/** Lists the excerpt's headings that the whole page has more than once. */
function listRepeatedHeadings(headings: readonly string[], excerpt: string): string[] {
  const groups = Map.groupBy(headings, (line) => line.replace(/^#+/, '').trim().toLowerCase());
  const shownLines = new Set(listHeadingLines(excerpt));
  const repeatedGroups = [...groups].filter(
    ([, lines]) => lines.length > 1 && lines.some((line) => shownLines.has(line)),
  );
  return repeatedGroups.map(([text]) => text);
}

function abridgeGuide(guide: GuideView, query: Query): GuideView {
  if (guide.document.length <= MAX_WHOLE_LENGTH || guide.abridged !== undefined) return guide;
  const { parts, headings } = splitParts(guide.document);
  const selected = selectParts(parts, listProbes(query, guide.document), findNamedParts(parts, query));
  const excerpt = joinParts(guide, parts, selected);
  const { content } = toSearchableText({ ...guide, ...excerpt });
  // A phrase may span two parts.
  if (!containsPhrases(`${content}\n${getSearchLabels(guide)}`, query.phrases)) return guide;
  const abridged = {
    length: guide.content.length,
    repeated_headings: listRepeatedHeadings(headings, excerpt.document),
  };
  return { ...guide, ...excerpt, content, abridged };
}

export const abridgeCandidates = <C extends GuideCandidates>(candidates: C, query: Query): C => ({
  ...candidates,
  termCounts: new Map([...candidates.termCounts].map(([guide, counts]) => [abridgeGuide(guide, query), counts])),
});
