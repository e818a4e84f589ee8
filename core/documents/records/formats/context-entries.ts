/** Reads a file outside `.context` that is in ctx's own format. */

import { removeHtmlComments } from '../../../model/context-files/comments';
import { splitContent } from '../../../model/context-files/entry-input';
import { getEntryHeading, parseContext } from '../../../model/context-files/parse';
import type { EntryType } from '../../../model/entry/entry';
import { toSkippedText } from './markdown-writer';
import { NO_ENTRIES, type ParsedEntries, type ParsedEntry } from './parsed-entries';

/** Matches the start of `## [2024-03-04] Use UTC`. */
const BRACKETED_DATE_HEADING = /^#+[ \t]+\[\d/;

/** Matches the file's title, a horizontal rule or a link definition. */
const LAYOUT_LINE = /^# .*$|^[-* \t]+$|^\[[^[\]]+\]: .*$/gm;

/** Reads entries in the `## [date] Title` format that `ctx` writes. */
export function readContextEntries(type: EntryType, text: string, isThemeFile: boolean): ParsedEntries {
  const contextEntries = parseContext(type, text).entries;
  // Files with unbracketed or missing dates are decision logs, not ctx files.
  const isContextFormat =
    type === 'learning' || contextEntries.some(({ span }) => BRACKETED_DATE_HEADING.test(text.slice(span.start)));
  if (!isContextFormat) return NO_ENTRIES;

  const entries = contextEntries.map(({ id, title, date, content }): ParsedEntry => {
    const { body } = splitContent(content);
    const entry = { type, key: `[${date ?? ''}] ${title}`, id, title, fields: {}, body, isContextFormat: true };
    const former = isThemeFile && { former: { id, heading: getEntryHeading({ title, date }) } };
    return { ...entry, ...former, date: date === undefined ? undefined : { day: date, text: date } };
  });

  const textsBetween = contextEntries.map(({ span }, index) =>
    text.slice(contextEntries[index - 1]?.span.end ?? 0, span.start),
  );
  const textOutsideEntries = [...textsBetween, text.slice(contextEntries.at(-1)?.span.end ?? 0)].join('\n');
  const { text: visibleText, comments } = removeHtmlComments(textOutsideEntries, true);
  const leftoverText = visibleText.replaceAll(LAYOUT_LINE, '').trim();
  const skippedTexts = leftoverText === '' ? [] : [{ description: 'the text between entries', text: leftoverText }];
  return { entries, skippedTexts: [...skippedTexts, ...toSkippedText('comments', comments)] };
}
