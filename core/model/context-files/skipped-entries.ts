/**
 * Finds the entries that are written correctly, but in a place where the parser doesn't look, such as between the
 * markers of an index. It takes each line that looks like the start of an entry and isn't one, and asks what hides it.
 * The parser itself can't read them, because the hashes of shared entries depend on how it has always read a file.
 *
 * Comments are left to `unparsed-text.ts`. Runs in linear time.
 */

import type { OpaqueBlock } from '../../base/blocks';
import type { Span } from '../fields/fields';
import { ID_PREFIX, parseIdComment } from './comments';
import { removeHeadingDate } from './entry-headings';
import type { ContextDocument } from './model';
import { findFirstIndexFrom, getHeadingText, isAboutFile, isIndexSection, isInside, type Outline } from './outline';
import { hasHeadingEntries } from './parse';
import { separateTags } from './tags';

export interface SkippedEntry {
  readonly title: string;
  /** Its first line. */
  readonly span: Span;
  /** Says why it is skipped, and what to do. */
  readonly message: string;
}

/** Each captures what precedes the marks, such as indentation or `>`, then the marks, and then the title. */
const HEADING_LINE = /^([ \t>]*(?:[-*+][ \t]+)?)(#{1,6})(?:[ \t]+|(?=\[))(\S.*)/gm;
const TASK_LINE = /^([ \t>]*)((?:[-*+]|\d{1,9}[.)])[ \t]+\[[ xX-]\])[ \t]+(\S.*)/gm;
const CONVENTION_LINE = /^([ \t>]*)([-*+])[ \t]+(\S.*)/gm;

const FIELD_LINE = /^[ \t>]*\*\*(?:context|decision|rationale|lesson)\b/im;
const TEXT_OR_ID = /^[\s>]*(?:[^\s<>]|<!-- ctx:id=)/;
const LINK = /\]\(|\]\[|\[\[/;

/** A line that looks like the start of an entry. */
interface Candidate {
  readonly span: Span;
  readonly prefix: string;
  readonly marks: string;
  readonly title: string;
  readonly hasDate: boolean;
  readonly hasId: boolean;
  readonly hasField: boolean;
}

/** What is around a candidate. */
interface Surroundings {
  readonly block: OpaqueBlock | undefined;
  /** The first line of the managed region. */
  readonly regionMarker: string | undefined;
  readonly section: string;
  readonly isInEntry: boolean;
  readonly followsSeparator: boolean;
}

function findSpanAt<T extends Span>(spans: readonly T[], offset: number): T | undefined {
  const span = spans[findFirstIndexFrom(spans, offset + 1) - 1];
  return span !== undefined && offset < span.end ? span : undefined;
}

/** Lists the lines that look like the start of an entry, but aren't one, and aren't an item's details either. */
function listCandidates({ type, entries }: ContextDocument, text: string): Candidate[] {
  const usesHeadings = hasHeadingEntries(type);
  const itemLine = type === 'task' ? TASK_LINE : CONVENTION_LINE;
  const matches = [...text.matchAll(usesHeadings ? HEADING_LINE : itemLine)];
  const entrySpans = entries.map(({ span }) => span);

  const candidates: Candidate[] = [];
  for (const [index, match] of matches.entries()) {
    const [line, prefix = '', marks = '', rest = ''] = match;
    const span = { start: match.index + prefix.length, end: match.index + line.length };
    const entrySpan = findSpanAt(entrySpans, span.start);
    if (entrySpan !== undefined && (!usesHeadings || entrySpan.start >= match.index)) continue;

    const textBelow = usesHeadings ? text.slice(span.end, matches[index + 1]?.index) : '';
    // A heading alone is a line of an index, and not a complete entry.
    const hasSubheading = (matches[index + 1]?.[2]?.length ?? 0) > marks.length;
    if (usesHeadings && !hasSubheading && !TEXT_OR_ID.test(textBelow)) continue;

    const datedTitle = rest.slice(0, parseIdComment(rest)?.span.start).trim();
    const title = usesHeadings ? removeHeadingDate(datedTitle) : datedTitle;
    candidates.push({
      span,
      prefix,
      marks,
      title: type === 'task' ? separateTags(title).text.trim() : title,
      hasDate: title !== datedTitle,
      hasId: rest.includes(ID_PREFIX) || /^[\s>]*<!-- ctx:id=/.test(textBelow),
      hasField: FIELD_LINE.test(textBelow),
    });
  }
  return candidates;
}

/** Far enough to see a `---` line and the blank lines below it. */
const SEPARATOR_LOOKBEHIND = 40;

function findSurroundings(text: string, outline: Outline, entrySpans: readonly Span[], offset: number): Surroundings {
  const { headings, managedRegions, opaqueBlocks, blocks } = outline;
  const region = findSpanAt(managedRegions, offset);
  const markerBlock = region && blocks[findFirstIndexFrom(blocks, region.start)];
  const heading = headings[findFirstIndexFrom(headings, offset) - 1];
  const textAbove = text.slice(Math.max(0, offset - SEPARATOR_LOOKBEHIND), offset);
  return {
    block: findSpanAt(opaqueBlocks, offset),
    regionMarker: markerBlock && /^<!--\s*([\w:.-]{1,60})/.exec(text.slice(markerBlock.start, markerBlock.end))?.[1],
    section: heading === undefined ? '' : getHeadingText(text, heading),
    isInEntry: isInside(offset, entrySpans),
    followsSeparator: textAbove.trimEnd().endsWith('---'),
  };
}

/** Whether a heading inside an entry is meant to start the next one, instead of a section, a quote or an example. */
function startsNextEntry(candidate: Candidate, { block, followsSeparator }: Surroundings): boolean {
  if (!candidate.hasDate || candidate.prefix.trim() !== '') return false;
  if (candidate.hasId) return true;
  if (candidate.marks.length > 2) return followsSeparator && candidate.hasField;
  if (block?.kind === 'code') return followsSeparator;
  const lacksOnlySpace = block === undefined && candidate.prefix === '';
  return lacksOnlySpace || followsSeparator || candidate.hasField;
}

/** Any list item looks like a convention, so it counts only in the places where someone may add one by mistake. */
function isMeantAsConvention({ prefix, title, hasId }: Candidate, around: Surroundings): boolean {
  if (hasId) return true;
  if (prefix !== '' || LINK.test(title)) return false;
  if (around.regionMarker !== undefined) return /^index:/i.test(around.regionMarker);
  return around.block?.kind === 'html' || isIndexSection(around.section);
}

function isMeantAsEntry({ type }: ContextDocument, candidate: Candidate, around: Surroundings, outline: Outline) {
  const { block } = around;
  if (block !== undefined && (!block.isClosed || (block.kind === 'html' && block.isComment))) return false;

  // Code is usually an example of the format, unless the fence is around the whole file.
  if (block?.kind === 'code' && block.isFenced)
    return outline.blocks.length === 1 || (candidate.hasId && !around.isInEntry && !isAboutFile(around.section));
  if (around.isInEntry) return startsNextEntry(candidate, around);
  const isSetOff = block?.kind === 'code' || candidate.prefix.includes('>');
  if (isSetOff && isAboutFile(around.section)) return false;

  if (type === 'convention') return isMeantAsConvention(candidate, around);
  if (type === 'task') return true;
  const isTemplate = candidate.title.startsWith('[');
  return (
    candidate.hasDate || candidate.hasId || (candidate.hasField && !isTemplate && around.regionMarker !== undefined)
  );
}

function explainSkip({ type }: ContextDocument, { prefix }: Candidate, around: Surroundings): string {
  const { block, regionMarker, section } = around;
  if (regionMarker !== undefined)
    return `is ignored because it is below "<!-- ${regionMarker} -->", in a region that another tool may overwrite. Move it below the end marker.`;
  if (block?.kind === 'html') return 'is ignored because it is inside HTML. Add a blank line above it.';
  if (block?.kind === 'code' && block.isFenced) return 'is ignored because it is in a code block. Remove the fences.';
  if (!hasHeadingEntries(type) && prefix === '' && isIndexSection(section))
    return `is ignored because "${section}" is the file's table of contents. Move it, or rename the section.`;

  const effect = around.isInEntry ? 'is read as part of the one above it' : 'is ignored';
  return `${effect}. Start its line with "${hasHeadingEntries(type) ? '##' : '-'} ", without indentation or ">".`;
}

export function findSkippedEntries(document: ContextDocument, text: string, outline: Outline): SkippedEntry[] {
  const { type, entries, sections } = document;
  const candidates = listCandidates(document, text);
  const entrySpans = entries.map(({ span }) => span);
  // An index repeats the titles of entries or sections.
  const knownTitles = new Set([...entries, ...sections].map(({ title }) => title));

  const skippedEntries: SkippedEntry[] = [];
  for (const candidate of candidates) {
    const { title, span } = candidate;
    const around = findSurroundings(text, outline, entrySpans, span.start);
    if (!isMeantAsEntry(document, candidate, around, outline)) continue;
    if (knownTitles.has(title) && !candidate.hasId && !candidate.hasField) continue;

    // A heading that the parser has seen, and hasn't taken for an entry, is judged by `unparsed-text.ts`.
    const isSeenHeading = isInside(span.start, outline.headings) && around.regionMarker === undefined;
    if (isSeenHeading && !around.isInEntry) continue;
    skippedEntries.push({ title, span, message: `This ${type} ${explainSkip(document, candidate, around)}` });
  }
  return skippedEntries;
}
