/**
 * Finds decision and learning headings: `## [2024-03-04] Title` and common handwritten variants. Runs in linear time.
 */
import { type EntryType, isCalendarDay } from '../entry/entry';
import { getTypeInfo } from '../entry/entry-types';
import type { HeadingBlock } from './blocks';
import { findDate } from './dates';
import { fieldKey } from './fields';
import { findSectionEnds, headingText, isInside, type Outline } from './outline';

/** Matches a leading date, either in brackets (the format that ctx writes) or without them. */
const DATED = /^(?:\[(\d{4}-\d{1,2}-\d{1,2}(?:-\w+)?)\][ \t]+|(\d{4}-\d\d-\d\d)(?:[ \t]*[:–—-]+)?[ \t]+)(?=\S)/;
const DATE = /^\d{4}-\d{2}-\d{2}(?:-(?:[01]\d|2[0-3])[0-5]\d[0-5]\d)?$/;

/** Matches a heading that has only a date and an optional remark. The subheadings below it are that day's entries. */
const DAY = /^\[?(\d{4}-\d\d-\d\d)\]?(?:[ \t]*\(.*\))?$/;

/** Whether the text is a valid date in `YYYY-MM-DD` or `YYYY-MM-DD-HHMMSS` format. */
export const isEntryDate = (date: string): boolean => DATE.test(date) && isCalendarDay(date);

/** Returns the date at the start of a heading, without validating it. */
export function parseHeadingDate(title: string): string | undefined {
  const [, bracketed, bare] = DATED.exec(title) ?? [];
  return bracketed ?? bare;
}

export interface EntryHeading {
  readonly heading: HeadingBlock;
  /** The date as written, which may be invalid. */
  readonly written: string | undefined;
  /** The date from the heading or, if the heading has none, from the `Date` field. */
  readonly date: string | undefined;
  readonly titleStart: number;
  /** The offset of the next heading that isn't part of the entry. */
  readonly end: number;
}

/** Returns a valid date, ignoring a suffix that distinguishes same-day entries, as in `[2026-07-06-b]`. */
function dayOf(written: string): string | undefined {
  if (isEntryDate(written)) return written;
  const [day = ''] = /^\d{4}-\d\d-\d\d(?=-[a-z])/i.exec(written) ?? [];
  return isEntryDate(day) ? day : undefined;
}

const LABEL = /^(?:[-*+][ \t]+)?(?:\*\*([^*\n]{1,60}?)(?::[ \t]*\*\*|\*\*[ \t]*:)|([A-Za-z]{4,20}):(?=[ \t]|$))(.*)$/gm;

/** Returns the labels directly below a heading, with their values. */
function labelsBelow(text: string, heading: HeadingBlock, end: number, outline: Outline): ReadonlyMap<string, string> {
  const found = new Map<string, string>();
  for (const match of text.slice(heading.end, end).matchAll(LABEL)) {
    const [, bold, plain = '', value = ''] = match;
    if (!isInside(heading.end + match.index, outline.opaque)) found.set(fieldKey(bold ?? plain), value);
  }
  return found;
}

/**
 * Finds the headings that start entries. A level 2 heading with a date always starts an entry. Any other heading starts
 * an entry only if it is outside all entries and either has a date or is directly followed by entry fields.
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
    // A nested entry ends the enclosing `# [date] Title` entry.
    if (last !== undefined && last.end > heading.start) found[found.length - 1] = { ...last, end: heading.start };
    found.push({ heading, written, date, titleStart: heading.textStart + whole.length, end });
    openEnd = end;
  }
  return found;
}
