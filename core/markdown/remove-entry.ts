/** Removes an entry from a hand-edited file, and preserves all other text. No I/O. */
import { HubError } from '../base/errors';
import { type ParsedText, parseText } from './add-drafts';
import { applySplice } from './insert';
import type { ContextEntry, Span } from './model';
import { hasHeadingEntries } from './parse';

const LINE_ENDING = /\r\n|\n|\r/g;
const SEPARATOR = /^-[ \t]*-[ \t]*-[-\t ]*(?=[\r\n]|$)/;

const countLineEndings = (gap: string): number => gap.match(LINE_ENDING)?.length ?? 0;

/** Returns the end of the blank lines at an offset, without the indentation of the next line. */
function skipBlankLines(text: string, offset: number): number {
  const rest = text.slice(offset);
  const gap = rest.slice(0, rest.length - rest.trimStart().length);
  return gap === rest ? text.length : offset + Math.max(gap.lastIndexOf('\n'), gap.lastIndexOf('\r')) + 1;
}

/** Extends an entry's span by one of the two gaps around it, so that the text closes up. */
function findRemovedSpan({ text, document }: ParsedText, entry: ContextEntry): Span {
  const { type, span } = entry;
  const lineStart = Math.max(text.lastIndexOf('\n', span.start), text.lastIndexOf('\r', span.start)) + 1;
  const start = Math.max(lineStart, text.startsWith('\uFEFF') ? 1 : 0);
  const gapEnd = skipBlankLines(text, span.end);
  const separator = hasHeadingEntries(type) ? (SEPARATOR.exec(text.slice(gapEnd))?.[0] ?? '') : '';
  const end = separator === '' ? gapEnd : skipBlankLines(text, gapEnd + separator.length);
  const previousTextEnd = text.slice(0, start).trimEnd().length;
  if (previousTextEnd === 0) return { start, end };

  const previousEnd = document.entries[document.entries.indexOf(entry) - 1]?.span.end ?? previousTextEnd;
  const followsSeparator = /^[-\s]*$/.test(text.slice(previousEnd, start));
  if (end === text.length) return { start: followsSeparator ? previousEnd : previousTextEnd, end: span.end };
  // Keep the wider gap, so that the last item of a list leaves the blank line before the next heading.
  const isGapAfterWider =
    separator === '' &&
    countLineEndings(text.slice(span.end, end)) > countLineEndings(text.slice(previousTextEnd, start));
  return isGapAfterWider ? { start: previousTextEnd, end: span.end } : { start, end };
}

/** @returns the file's new text @throws HubError `bad_data` if removing the entry would change another one */
export function removeEntry(source: ParsedText, entry: ContextEntry): string {
  const newText = applySplice(source.text, { span: findRemovedSpan(source, entry), text: '' });
  const expectedEntries = source.document.entries.filter((candidate) => candidate !== entry);
  const { entries } = parseText(entry.type, newText).document;
  const isIntact =
    entries.length === expectedEntries.length &&
    entries.every(({ content }, index) => content === expectedEntries[index]?.content);
  if (isIntact) return newText;
  throw new HubError('bad_data', 'Removing this entry would change the one next to it. Delete it in your editor.');
}
