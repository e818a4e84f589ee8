/** Finds headings of decisions and learnings: `## [2024-03-04] Title`, and what people write instead. Linear. */
import { type EntryType, isCalendarDay } from '../entry/entry';
import { getTypeInfo } from '../entry/entry-types';
import type { HeadingBlock } from './blocks';
import { findDate } from './dates';
import { fieldKey } from './fields';
import { findSectionEnds, headingText, isInside, type Outline } from './outline';

/** In brackets, as ctx writes it, or in front of the title. */
const DATED = /^(?:\[(\d{4}-\d{1,2}-\d{1,2}(?:-\w+)?)\][ \t]+|(\d{4}-\d\d-\d\d)(?:[ \t]*[:–—-]+)?[ \t]+)(?=\S)/;
const DATE = /^\d{4}-\d{2}-\d{2}(?:-(?:[01]\d|2[0-3])[0-5]\d[0-5]\d)?$/;

/** Only a day, and perhaps a remark: the headings below it are the entries of that day. */
const DAY = /^\[?(\d{4}-\d\d-\d\d)\]?(?:[ \t]*\(.*\))?$/;

/** Whether it is `YYYY-MM-DD` or `YYYY-MM-DD-HHMMSS`, with a day that exists. */
export const isEntryDate = (date: string): boolean => DATE.test(date) && isCalendarDay(date);

/** The date at the beginning of a heading, even if that day does not exist. */
export function parseHeadingDate(title: string): string | undefined {
  const [, bracketed, bare] = DATED.exec(title) ?? [];
  return bracketed ?? bare;
}

export interface EntryHeading {
  readonly heading: HeadingBlock;
  /** As written, even if that day does not exist. */
  readonly written: string | undefined;
  /** Without a date in the heading, it is that of the field `Date`. */
  readonly date: string | undefined;
  readonly titleStart: number;
  /** Where the next heading begins that is not part of the entry. */
  readonly end: number;
}

/** `[2026-07-06-b]` tells two entries of a day apart. */
function dayOf(written: string): string | undefined {
  if (isEntryDate(written)) return written;
  const [day = ''] = /^\d{4}-\d\d-\d\d(?=-[a-z])/i.exec(written) ?? [];
  return isEntryDate(day) ? day : undefined;
}

const LABEL = /^(?:[-*+][ \t]+)?(?:\*\*([^*\n]{1,60}?)(?::[ \t]*\*\*|\*\*[ \t]*:)|([A-Za-z]{4,20}):(?=[ \t]|$))(.*)$/gm;

/** The labels directly below a heading, with the rest of their lines. */
function labelsBelow(text: string, heading: HeadingBlock, end: number, outline: Outline): ReadonlyMap<string, string> {
  const found = new Map<string, string>();
  for (const match of text.slice(heading.end, end).matchAll(LABEL)) {
    const [, bold, plain = '', value = ''] = match;
    if (!isInside(heading.end + match.index, outline.opaque)) found.set(fieldKey(bold ?? plain), value);
  }
  return found;
}

/**
 * A heading of level 2 with a date is always an entry. Any other one is an entry if it is not within another, and has a
 * date or an entry's fields directly below it.
 */
export function findEntryHeadings(text: string, type: EntryType, outline: Outline): readonly EntryHeading[] {
  const { fields } = getTypeInfo(type);
  const { headings, managed } = outline;
  const ends = findSectionEnds(headings, text.length);
  const found: EntryHeading[] = [];
  let openEnd = 0;
  let day: { readonly written: string; readonly level: number; readonly end: number } | undefined;
  for (const [at, heading] of headings.entries()) {
    if (isInside(heading.start, managed)) continue;
    const title = headingText(text, heading);
    const end = ends[at] ?? text.length;
    const next = headings[at + 1];
    const below = next !== undefined && next.level > heading.level ? next : undefined;
    const hasFieldBelow = below !== undefined && fields.includes(fieldKey(headingText(text, below)));
    const [, only] = DAY.exec(title) ?? [];
    if (only !== undefined && below !== undefined && !hasFieldBelow && heading.start >= openEnd) {
      day = { written: only, level: below.level, end };
      continue;
    }
    const ofDay = day !== undefined && heading.start < day.end && heading.level === day.level ? day.written : undefined;
    const [whole = '', bracketed, bare = ofDay] = DATED.exec(title) ?? [];
    if (heading.start < openEnd && (heading.level !== 2 || bracketed === undefined)) continue;
    const written = bracketed ?? bare;
    let date = written === undefined ? undefined : dayOf(written);
    if (written === undefined) {
      const labels = labelsBelow(text, heading, next?.start ?? text.length, outline);
      if (!hasFieldBelow && !fields.some((field) => labels.has(field))) continue;
      const named = findDate(labels.get('date') ?? '');
      date = named?.other === undefined ? named?.day : undefined;
    }
    const last = found.at(-1);
    // An entry below `# [date] Title` ends it.
    if (last !== undefined && last.end > heading.start) found[found.length - 1] = { ...last, end: heading.start };
    found.push({ heading, written, date, titleStart: heading.textStart + whole.length, end });
    openEnd = end;
  }
  return found;
}
