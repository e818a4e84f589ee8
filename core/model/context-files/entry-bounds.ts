/**
 * Defines which text belongs to an entry, for sharing, editing and deleting (docs/reference/file-format.md).
 * Commented-out entries, the file's footer and other entries' link definitions don't.
 *
 * `parse.ts` calls this in two steps. It first finds each entry's "extent", which is where its text starts and ends.
 * `findEntryBounds` then assigns the link definitions, such as `[spec]: https://…`, which may be anywhere in the file.
 *
 * A "separator" is the `---` line between entries. The "footer" is text below the last entry that is about the whole
 * file, such as `---` followed by `*Last updated in May*`.
 */

import { findLineSpans, type HeadingBlock, type MarkdownBlock } from '../../base/blocks';
import type { Span } from '../fields/fields';
import { buildLabelPattern } from '../fields/labels';
import { findLinkReferences, isFootnote, type LinkDefinition, type LinkReference } from './link-definitions';
import { filterWithinSpan, findFirstIndexFrom, isInside, type Outline } from './outline';

const SEPARATOR = /^ {0,3}-[ \t]*-[ \t]*-[-\t ]*$/;

export const isSeparator = (line: string): boolean => SEPARATOR.test(line);

/** Yields the lines of a range, from the last to the first. Skips blank lines, and leaves out trailing whitespace. */
function* listLinesBackward(text: string, start: number, end: number): Generator<Span> {
  for (let offset = end; offset > start;) {
    let lineStart = offset;
    while (lineStart > start && text[lineStart - 1] !== '\n' && text[lineStart - 1] !== '\r') lineStart--;
    const { length } = text.slice(lineStart, offset).trimEnd();
    if (length > 0) yield { start: lineStart, end: lineStart + length };
    offset = lineStart - 1;
  }
}

/** Returns the end of the content in a range, excluding trailing blank lines, `---` separators and `skippedSpans`. */
export function findContentEnd(text: string, start: number, end: number, skippedSpans: readonly Span[] = []): number {
  for (const line of listLinesBackward(text, start, end)) {
    if (!isSeparator(text.slice(line.start, line.end)) && !isInside(line.end - 1, skippedSpans)) return line.end;
  }
  return start;
}

/** Sorts spans, and joins those that overlap. */
function mergeSpans(spans: readonly Span[]): Span[] {
  const merged: Span[] = [];
  for (const { start, end } of spans.toSorted((a, b) => a.start - b.start)) {
    const previous = merged.at(-1);
    if (previous === undefined || previous.end < start) merged.push({ start, end });
    else merged[merged.length - 1] = { start: previous.start, end: Math.max(previous.end, end) };
  }
  return merged;
}

const isClosedComment = (block: MarkdownBlock): boolean => block.kind === 'html' && block.isComment && block.isClosed;

/** Matches a heading in a comment, and captures its `#` marks and the start of its date, if it has one. */
const COMMENTED_HEADING = /^[ \t]*(?:<!-{2,}[ \t]*)?(#{1,6})[ \t]+(\[\d{4}-\d)?/gm;

/**
 * Finds where the author meant a comment to end. To Markdown, the `-->` of a commented-out entry's ID comment ends the
 * whole comment, but the author means the matching one.
 */
function findIntendedCommentEnd(text: string, comment: Span, limit: number): number {
  let depth = 0;
  for (const { 0: marker, index } of text.slice(comment.start, limit).matchAll(/<!--|-->/g)) {
    depth += marker === '<!--' ? 1 : -1;
    if (depth === 0) return Math.max(comment.end, comment.start + index + marker.length);
  }
  return findContentEnd(text, comment.end, limit);
}

/**
 * Finds the comments in a range that hide an entry. Some editors comment out each line separately, so the comments that
 * directly follow such a one are joined with it.
 */
function findComments(
  text: string,
  range: Span,
  blocks: readonly MarkdownBlock[],
  hidesEntry: (comment: string) => boolean,
): Span[] {
  const spans: Span[] = [];
  for (const comment of filterWithinSpan(blocks, range)) {
    // A comment that is never closed hides its entries too.
    if (comment.kind !== 'html' || !comment.isComment) continue;
    const previous = spans.at(-1);
    if (previous !== undefined && comment.start < previous.end) continue;
    const followsEntry = previous !== undefined && text.slice(previous.end, comment.start).trim() === '';
    if (!followsEntry && !hidesEntry(text.slice(comment.start, comment.end))) continue;
    const start = followsEntry ? (spans.pop()?.start ?? 0) : comment.start;
    spans.push({ start, end: findIntendedCommentEnd(text, comment, range.end) });
  }
  return spans;
}

/**
 * Finds the comments in a range that contain an entry's heading.
 * @param level the heading level of the entry that the range belongs to
 */
export const findCommentedOutEntries = (
  text: string,
  range: Span,
  blocks: readonly MarkdownBlock[],
  level = 2,
): Span[] =>
  findComments(text, range, blocks, (comment) =>
    [...comment.matchAll(COMMENTED_HEADING)].some(
      ([, hashes = '', date]) => date !== undefined || (hashes.length > 1 && hashes.length <= Math.max(2, level)),
    ),
  );

/** Matches a comment that starts with a list marker, such as `<!-- - [ ] Old task -->`. */
const COMMENTED_ITEM = /^\s*<!-{2,}\s*(?:[-*+]|\d{1,9}[.)])[ \t]/;

/** Finds the comments in a convention or task that start with a list item. */
export const findCommentedOutItems = (text: string, range: Span, blocks: readonly MarkdownBlock[]): Span[] =>
  findComments(text, range, blocks, (comment) => COMMENTED_ITEM.test(comment));

const ENTRY_FIELDS =
  '(?:status|context|decision|rationale|consequence|lesson|application|question|about|replace|(?:not )?confirmed|source|copied from|code)s?';
/** Matches a subheading or a field that only an entry has. A footer may have a label such as `**Last updated**`. */
const ENTRY_TEXT = new RegExp(String.raw`^(?:#{3,6}[ \t]|${buildLabelPattern(ENTRY_FIELDS)})`, 'im');

/** Returns the offset of a block's `---` line, unless it has none, or the line underlines a title. */
function findSeparator(text: string, block: MarkdownBlock): number | undefined {
  // To Markdown, `---` directly below text makes that text a heading. It is meant as a separator if the text starts
  // with `*` or `[`, has several lines, or ends like a sentence.
  const isBelowSentence =
    block.kind === 'heading' &&
    block.isSetext &&
    /^[*[]|[\r\n]|[.!?]$/.test(text.slice(block.textStart, block.textEnd));
  if (block.depth > 0 || (block.kind !== 'rule' && !isBelowSentence)) return undefined;
  const [line = block] = listLinesBackward(text, block.start, block.end);
  return isSeparator(text.slice(line.start, line.end)) ? line.start : undefined;
}

export const findLastSeparator = (text: string, blocks: readonly MarkdownBlock[]): number | undefined =>
  blocks.map((block) => findSeparator(text, block)).findLast((offset) => offset !== undefined);

/**
 * Returns the offset of the line that starts a file's footer.
 * @param visibleEnd where its last visible text ends
 */
function findFooterStart(text: string, visibleEnd: number, blocks: readonly MarkdownBlock[]): number | undefined {
  const separator = findLastSeparator(text, blocks);
  // `***` and `___` don't separate entries, so they start a footer only below the last `---`.
  const otherRule = blocks.findLast(
    ({ kind, depth, start, end }) => kind === 'rule' && depth === 0 && start > (separator ?? 0) && end < visibleEnd,
  );
  return [separator, otherRule?.start].find(
    (start) => start !== undefined && start < visibleEnd && !ENTRY_TEXT.test(text.slice(start, visibleEnd)),
  );
}

export const FOOTER_NOTICE =
  'The text below this line is the file\'s footer, and is not shared. If it belongs to the entry, add "---" below it.';

/** An entry, before the link definitions are assigned. */
export interface EntryExtent {
  /** From the heading or bullet to the end of the entry's text. */
  readonly span: Span;
  /** The offset of the next heading, or the end of the list item. */
  readonly limit: number;
  readonly commentedEntries: readonly Span[];
  /** Visible text below the last entry of a file. */
  readonly footer?: Span | undefined;
}

interface HeadingRange {
  readonly heading: HeadingBlock;
  /** The offset of the next heading that isn't part of the entry. */
  readonly limit: number;
  readonly idSpan: Span | undefined;
  /** Whether it is the last entry of a file with a title or introduction. An entry's own file has no footer. */
  readonly mayHaveFooter: boolean;
}

/** Finds where a decision or learning ends. */
export function findHeadingExtent(
  text: string,
  { heading, limit, idSpan, mayHaveFooter }: HeadingRange,
  outline: Outline,
  definitions: readonly LinkDefinition[],
): EntryExtent {
  const range = { start: heading.end, end: limit };
  // Every search parses every entry, and nearly all of them have nothing but visible text beside their ID comment.
  const hasOnlyVisibleText = [outline.opaqueBlocks, outline.managedRegions, definitions].every((spans) =>
    filterWithinSpan<Span>(spans, range).every(({ start, end }) => start === idSpan?.start && end === idSpan.end),
  );
  if (hasOnlyVisibleText && !mayHaveFooter) {
    const end = findContentEnd(text, Math.max(heading.end, idSpan?.end ?? 0), limit);
    return { span: { start: heading.start, end }, limit, commentedEntries: [] };
  }

  const commentedEntries = findCommentedOutEntries(text, range, outline.opaqueBlocks, heading.level);
  const hasIdOutsideComments = idSpan !== undefined && !isInside(idSpan.start, commentedEntries);
  const minEnd = Math.max(heading.end, hasIdOutsideComments ? idSpan.end : 0);
  const otherSpans = mergeSpans([...commentedEntries, ...filterWithinSpan(outline.managedRegions, range)]);
  const invisibleSpans = mergeSpans([
    ...otherSpans,
    ...filterWithinSpan(outline.opaqueBlocks, range).filter((block) => block.depth === 0 && isClosedComment(block)),
    ...filterWithinSpan(definitions, range),
  ]);
  let visibleEnd = findContentEnd(text, minEnd, limit, invisibleSpans);

  const entryBlocks = (mayHaveFooter ? filterWithinSpan(outline.blocks, { start: minEnd, end: limit }) : []).filter(
    ({ end }) => !isInside(end - 1, otherSpans),
  );
  const footerStart = findFooterStart(text, visibleEnd, entryBlocks);
  const footer = footerStart === undefined ? undefined : { start: footerStart, end: visibleEnd };
  if (footer !== undefined) visibleEnd = findContentEnd(text, minEnd, footer.start, invisibleSpans);

  // Comments and definitions below the visible text belong to the entry, up to its separator.
  const separatorLine = [...findLineSpans(text, visibleEnd, footer?.start ?? limit)].find(
    ([start, end]) => isSeparator(text.slice(start, end)) && !isInside(start, invisibleSpans),
  );
  const endWithoutSeparator = footer?.start ?? (mayHaveFooter ? visibleEnd : limit);
  const separator = separatorLine?.[0] ?? endWithoutSeparator;
  const end = findContentEnd(text, visibleEnd, separator, otherSpans);
  return { span: { start: heading.start, end }, limit, commentedEntries, footer };
}

export interface EntryBounds extends EntryExtent {
  /** Text inside the span that isn't part of the entry. Sorted. */
  readonly excludedSpans: readonly Span[];
  /**
   * Text inside the span that deleting the entry must leave: the excluded spans, and definitions that others use too.
   */
  readonly keptSpans: readonly Span[];
  /** The definitions outside the span that the entry uses, in file order. */
  readonly borrowedDefinitions: readonly Span[];
}

/** The entry index used for text that is in no entry. */
const OUTSIDE_ENTRIES = -1;

/** Footnotes can use other definitions. Without a limit, every entry of a file could get a copy of all of them. */
const MAX_INDIRECT_REFERENCES = 50;

/**
 * Creates a function that lists the definitions which an entry's references need. For each label, it prefers a
 * definition in that entry, then one outside all entries, and then one in another entry.
 */
function createResolver(
  extents: readonly EntryExtent[],
  definitions: readonly LinkDefinition[],
  references: readonly LinkReference[],
) {
  const entrySpans = extents.map(({ span }) => span);
  const mapByLabel = (candidates: readonly LinkDefinition[]): ReadonlyMap<string, LinkDefinition> =>
    new Map(candidates.toReversed().map((definition) => [definition.label, definition]));
  const looseDefinitions = mapByLabel(definitions.filter(({ start }) => !isInside(start, entrySpans)));
  const allDefinitions = mapByLabel(definitions);

  return (entryReferences: readonly LinkReference[], entryRange: Span): ReadonlySet<LinkDefinition> => {
    const entryDefinitions = mapByLabel(filterWithinSpan(definitions, entryRange));
    const usedDefinitions = new Set<LinkDefinition>();
    const queue = [...entryReferences];
    const maxLength = entryReferences.length * (1 + MAX_INDIRECT_REFERENCES);
    for (const { label, isShortcut } of queue) {
      // Each entry numbers its own sources, so a bare `[1]` doesn't refer to another entry's.
      const isCitation = isShortcut && /^\d+$/.test(label);
      const definition =
        entryDefinitions.get(label) ??
        looseDefinitions.get(label) ??
        (isCitation ? undefined : allDefinitions.get(label));
      if (definition === undefined || usedDefinitions.has(definition)) continue;
      usedDefinitions.add(definition);
      if (!isFootnote(definition)) continue;
      for (let index = findFirstIndexFrom(references, definition.start); queue.length < maxLength; index++) {
        const reference = references[index];
        if (reference === undefined || reference.start >= definition.end) break;
        queue.push(reference);
      }
    }
    return usedDefinitions;
  };
}

/**
 * Assigns the link definitions. An entry's own definition of a label comes first, so entries can reuse labels.
 * @param extents all entries of the file, in order
 */
export function findEntryBounds(
  text: string,
  extents: readonly EntryExtent[],
  outline: Outline,
  allDefinitions: readonly LinkDefinition[],
): EntryBounds[] {
  const commentedEntries = extents.flatMap((extent) => extent.commentedEntries);
  if (allDefinitions.length === 0 && commentedEntries.length === 0)
    return extents.map((extent) => ({ excludedSpans: [], keptSpans: [], borrowedDefinitions: [], ...extent }));

  const isVisible = ({ start }: Span): boolean => !isInside(start, commentedEntries);
  const definitions = allDefinitions.filter(isVisible);
  const references =
    definitions.length === 0 ? [] : findLinkReferences(text, outline.blocks, definitions).filter(isVisible);
  const resolve = createResolver(extents, definitions, references);

  const entrySpans = extents.map(({ span }) => span);
  // Group the references by the index of their entry.
  const referencesByEntry = Map.groupBy(
    references.filter(({ start }) => !isInside(start, definitions)),
    ({ start }) => (isInside(start, entrySpans) ? findFirstIndexFrom(entrySpans, start + 1) - 1 : OUTSIDE_ENTRIES),
  );
  const usedDefinitions = extents.map(({ span, limit }, index) =>
    resolve(referencesByEntry.get(index) ?? [], { start: span.start, end: limit }),
  );

  const listBorrowed = ({ span }: EntryExtent, index: number): LinkDefinition[] =>
    [...(usedDefinitions[index] ?? [])]
      .filter(({ start }) => !isInside(start, [span]))
      .sort((a, b) => a.start - b.start);
  const usedElsewhere = new Set([
    ...extents.flatMap(listBorrowed),
    ...resolve(referencesByEntry.get(OUTSIDE_ENTRIES) ?? [], { start: 0, end: 0 }),
  ]);

  return extents.map((extent, index) => {
    // A definition in this entry is lent if other text uses it, and foreign if only other text does.
    const lentDefinitions = filterWithinSpan(definitions, extent.span).filter((definition) =>
      usedElsewhere.has(definition),
    );
    const foreignDefinitions = lentDefinitions.filter((definition) => usedDefinitions[index]?.has(definition) !== true);
    const foreignSpans = mergeSpans([...extent.commentedEntries, ...foreignDefinitions]);
    const { start, end } = extent.span;
    const span =
      foreignDefinitions.length === 0 ? extent.span : { start, end: findContentEnd(text, start, end, foreignSpans) };
    return {
      ...extent,
      span,
      excludedSpans: filterWithinSpan(foreignSpans, span),
      keptSpans: filterWithinSpan(mergeSpans([...foreignSpans, ...lentDefinitions]), span),
      borrowedDefinitions: listBorrowed(extent, index),
    };
  });
}

/** Returns the parts of a span that remain without the excluded blocks and the whitespace above them. */
export function subtractBlocks(text: string, span: Span, excludedSpans: readonly Span[]): Span[] {
  const parts: Span[] = [];
  let offset = span.start;
  for (const { start, end } of filterWithinSpan(excludedSpans, span)) {
    const textBefore = text.slice(offset, start);
    parts.push({ start: offset, end: offset + textBefore.trimEnd().length });
    offset = end;
  }
  return [...parts, { start: offset, end: span.end }];
}
