/** Removes an entry from a hand-edited file, and preserves all other text. */

import { THEMATIC_BREAK } from '../../base/block-starts';
import { getLineNumberAt } from '../../base/blocks';
import { HubError } from '../../base/errors';
import type { Span } from '../fields/fields';
import { type ParsedText, parseText } from './add-inputs';
import { applySplice, detectLineEnding } from './insert';
import type { ContextEntry, Splice } from './model';
import { isInside } from './outline';
import { hasHeadingEntries } from './parse';
import { findSkippedEntries } from './skipped-entries';

const LINE_ENDING = /\r\n|\n|\r/g;
const SEPARATOR = /^-[ \t]*-[ \t]*-[-\t ]*(?=[\r\n]|$)/;

const countLineEndings = (gap: string): number => gap.match(LINE_ENDING)?.length ?? 0;

/** Returns the end of the blank lines at an offset, without the indentation of the next line. */
function skipBlankLines(text: string, offset: number): number {
  const rest = text.slice(offset);
  const gap = rest.slice(0, rest.length - rest.trimStart().length);
  const isRestBlank = gap === rest;
  if (isRestBlank) return text.length;

  const lastLineEnding = Math.max(gap.lastIndexOf('\n'), gap.lastIndexOf('\r'));
  return offset + lastLineEnding + 1;
}

/**
 * Extends an entry's span by one of the two gaps around it, so that the text closes up. That is usually the gap below,
 * from `start` to `end`:
 *
 *     The previous entry's text.     <- previousEnd
 *     ---                            <- previousTextEnd
 *     ## [2027-01-04] The entry      <- start
 *     Its text.                      <- span.end
 *     ---
 *     ## [2027-01-03] The next one   <- end
 */
function findRemovedSpan({ text, document }: ParsedText, entry: ContextEntry): Span {
  const { type, span } = entry;
  const lineStart = Math.max(text.lastIndexOf('\n', span.start), text.lastIndexOf('\r', span.start)) + 1;
  const start = Math.max(lineStart, text.startsWith('\uFEFF') ? 1 : 0);
  const gapEnd = skipBlankLines(text, span.end);
  const separator = hasHeadingEntries(type) ? (SEPARATOR.exec(text.slice(gapEnd))?.[0] ?? '') : '';
  const end = separator === '' ? gapEnd : skipBlankLines(text, gapEnd + separator.length);
  const previousTextEnd = text.slice(0, start).trimEnd().length;
  const isFirstText = previousTextEnd === 0;
  if (isFirstText) return { start, end };

  const previousEnd = document.entries[document.entries.indexOf(entry) - 1]?.span.end ?? previousTextEnd;
  const followsSeparator = /^[-\s]*$/.test(text.slice(previousEnd, start));

  // If the file's footer starts with a rule of its own, such as `***`, the `---` above the entry is removed too.
  const [nextLine = ''] = /^.*/.exec(text.slice(end)) ?? [];
  if (entry.footer !== undefined && followsSeparator && THEMATIC_BREAK.test(nextLine))
    return { start: previousEnd, end: text.slice(0, end).trimEnd().length };

  // The last entry takes the gap above it along, and leaves the file's final line ending.
  if (end === text.length) return { start: followsSeparator ? previousEnd : previousTextEnd, end: span.end };

  // Keep the wider gap, so that the last item of a list leaves the blank line before the next heading.
  const isGapAfterWider =
    separator === '' &&
    countLineEndings(text.slice(span.end, end)) > countLineEndings(text.slice(previousTextEnd, start));
  return isGapAfterWider ? { start: previousTextEnd, end: span.end } : { start, end };
}

/**
 * Lists ways to remove an entry, the tidiest first. The later ones keep or add a `---`, which is needed if the text
 * below would otherwise become part of the entry above. Link definitions that other entries use (`keptSpans`) always
 * stay.
 */
function listRemovals(source: ParsedText, entry: ContextEntry): Splice[] {
  const { text } = source;
  const { type, span, keptSpans } = entry;
  const lineEnding = detectLineEnding(text);
  const keptTexts = keptSpans.map(({ start, end }) => text.slice(start, end));
  const keptText = keptTexts.join(lineEnding.repeat(2));
  if (!hasHeadingEntries(type)) {
    if (keptText === '') return [{ span: findRemovedSpan(source, entry), text: '' }];

    // Without a blank line above it, a link definition would continue the previous item.
    const start = text.slice(0, span.start).trimEnd().length;
    const end = skipBlankLines(text, span.end);
    const gapBefore = lineEnding.repeat(start === 0 ? 0 : 2);
    const gapAfter = lineEnding.repeat(end === text.length ? 1 : 2);
    return [{ span: { start, end }, text: gapBefore + keptText + gapAfter }];
  }

  const replaceWithSeparator = { span, text: ['---', ...keptTexts].join(lineEnding.repeat(2)) };
  if (keptText !== '') return [{ span, text: keptText }, replaceWithSeparator];

  const removedSpan = findRemovedSpan(source, entry);
  const removeOnlyEntry = { span: { start: span.start, end: skipBlankLines(text, span.end) }, text: '' };
  const isSeparatorOfFooter = entry.footer !== undefined && !text.slice(0, span.start).trimEnd().endsWith('---');
  if (isSeparatorOfFooter) return [removeOnlyEntry, replaceWithSeparator];
  return [{ span: removedSpan, text: '' }, removeOnlyEntry, replaceWithSeparator];
}

/**
 * Removes an entry in the first way that leaves the other entries as they are.
 * @returns the file's new text
 * @throws HubError `bad_data` if removing the entry would change or remove another one
 */
export function removeEntry(source: ParsedText, entry: ContextEntry): string {
  const skippedEntries = findSkippedEntries(source.document, source.text, source.outline);
  const swallowedEntry = skippedEntries.find(({ span }) => isInside(span.start, [entry.span]));
  if (swallowedEntry !== undefined) {
    const line = getLineNumberAt(source.text, swallowedEntry.span.start);
    const problem = `Removing this entry would also remove the one in line ${line}.`;
    throw new HubError('bad_data', problem, { advice: swallowedEntry.message });
  }

  const expectedEntries = source.document.entries.filter((candidate) => candidate !== entry);
  for (const splice of listRemovals(source, entry)) {
    const newText = applySplice(source.text, splice);
    const { entries } = parseText(entry.type, newText).document;
    const isIntact =
      entries.length === expectedEntries.length &&
      entries.every(({ content }, index) => content === expectedEntries[index]?.content);
    if (isIntact) return newText;
  }
  throw new HubError('bad_data', 'Removing this entry would change the one next to it. Delete it in your editor.');
}
