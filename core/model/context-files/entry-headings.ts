/**
 * Finds decision and learning headings: `## [2024-03-04] Title` and common handwritten variants. Runs in linear time.
 */

import type { HeadingBlock } from '../../base/blocks';
import { type EntryType, isCalendarDay } from '../entry/entry';
import { listTemplateFields } from '../fields/field-table';
import { toFieldKey, buildLabelPattern } from '../fields/labels';
import { findDate } from './dates';
import { findSectionEnds, getHeadingText, isInside, type Outline } from './outline';

/** Matches a leading date, either in brackets (the format that ctx writes) or without them. */
const DATE_PREFIX = /^(?:\[(\d{4}-\d{1,2}-\d{1,2}(?:-\w+)?)\][ \t]+|(\d{4}-\d\d-\d\d)(?:[ \t]*[:–—-]+)?[ \t]+)(?=\S)/;
const DATE = /^\d{4}-\d{2}-\d{2}(?:-(?:[01]\d|2[0-3])[0-5]\d[0-5]\d)?$/;

/** Matches a heading that has only a date and an optional remark. The subheadings below it are that day's entries. */
const DAY_HEADING = /^\[?(\d{4}-\d\d-\d\d)\]?(?:[ \t]*\(.*\))?$/;

/** Whether the text is a valid date in `YYYY-MM-DD` or `YYYY-MM-DD-HHMMSS` format. */
export const isEntryDate = (date: string): boolean => DATE.test(date) && isCalendarDay(date);

export const hasBracketedDate = (title: string): boolean => DATE_PREFIX.exec(title)?.[1] !== undefined;

export const removeHeadingDate = (title: string): string => title.replace(DATE_PREFIX, '');

export interface EntryHeading {
  readonly heading: HeadingBlock;
  /** May be invalid. */
  readonly writtenDate: string | undefined;
  /** The date from the heading or, if the heading has none, from the `Date` field. */
  readonly date: string | undefined;
  readonly titleStart: number;
  /** The offset of the next heading that isn't part of the entry. */
  readonly end: number;
}

/** Returns a valid date, ignoring a suffix that distinguishes same-day entries, as in `[2026-07-06-b]`. */
function toValidDate(writtenDate: string): string | undefined {
  if (isEntryDate(writtenDate)) return writtenDate;
  const [day = ''] = /^\d{4}-\d\d-\d\d(?=-[a-z])/i.exec(writtenDate) ?? [];
  return isEntryDate(day) ? day : undefined;
}

const BOLD_LABEL = buildLabelPattern(String.raw`([^*\n]{1,60}?)`);
/** Matches `**Status**: Accepted` or `Status: Accepted`, also as a list item. */
const LABEL = new RegExp(String.raw`^(?:[-*+][ \t]+)?(?:${BOLD_LABEL}|([A-Za-z]{4,20}):(?=[ \t]|$))(.*)$`, 'gm');

/** Returns the labels directly below a heading, with their values. */
function readLabelsBelow(
  text: string,
  heading: HeadingBlock,
  end: number,
  outline: Outline,
): ReadonlyMap<string, string> {
  const labels = new Map<string, string>();
  for (const match of text.slice(heading.end, end).matchAll(LABEL)) {
    const [, boldLabel, plainLabel = '', value = ''] = match;
    if (!isInside(heading.end + match.index, outline.opaqueBlocks))
      labels.set(toFieldKey(boldLabel ?? plainLabel), value);
  }
  return labels;
}

/**
 * Finds the headings that start entries. A level 2 heading with a date always starts an entry. Any other heading starts
 * an entry only if it is outside all entries and either has a date or is directly followed by entry fields.
 */
export function findEntryHeadings(text: string, type: EntryType, outline: Outline): readonly EntryHeading[] {
  const fields = listTemplateFields(type);
  const { headings, managedRegions } = outline;
  const sectionEnds = findSectionEnds(headings, text.length);
  const entryHeadings: EntryHeading[] = [];
  let currentEntryEnd = 0;
  let daySection: { readonly writtenDate: string; readonly level: number; readonly end: number } | undefined;

  for (const [index, heading] of headings.entries()) {
    if (isInside(heading.start, managedRegions)) continue;
    const title = getHeadingText(text, heading);
    const end = sectionEnds[index] ?? text.length;
    const nextHeading = headings[index + 1];
    const subheading = nextHeading !== undefined && nextHeading.level > heading.level ? nextHeading : undefined;
    const hasFieldBelow = subheading !== undefined && fields.includes(toFieldKey(getHeadingText(text, subheading)));

    // A heading that is only a day isn't an entry. It gives its date to the entries below it.
    const [, headingDay] = DAY_HEADING.exec(title) ?? [];
    if (headingDay !== undefined && subheading !== undefined && !hasFieldBelow && heading.start >= currentEntryEnd) {
      daySection = { writtenDate: headingDay, level: subheading.level, end };
      continue;
    }

    const inheritedDate =
      daySection !== undefined && heading.start < daySection.end && heading.level === daySection.level
        ? daySection.writtenDate
        : undefined;
    const [datePrefix = '', bracketedDate, bareDate = inheritedDate] = DATE_PREFIX.exec(title) ?? [];
    if (heading.start < currentEntryEnd && (heading.level !== 2 || bracketedDate === undefined)) continue;

    const writtenDate = bracketedDate ?? bareDate;
    let date = writtenDate === undefined ? undefined : toValidDate(writtenDate);
    if (writtenDate === undefined) {
      const labels = readLabelsBelow(text, heading, nextHeading?.start ?? text.length, outline);
      if (!hasFieldBelow && !fields.some((field) => labels.has(field))) continue;
      const labeledDate = findDate(labels.get('date') ?? '');
      date = labeledDate?.alternativeDay === undefined ? labeledDate?.day : undefined;
    }

    const previousEntry = entryHeadings.at(-1);
    // A nested entry ends the enclosing `# [date] Title` entry.
    if (previousEntry !== undefined && previousEntry.end > heading.start)
      entryHeadings[entryHeadings.length - 1] = { ...previousEntry, end: heading.start };
    entryHeadings.push({ heading, writtenDate, date, titleStart: heading.textStart + datePrefix.length, end });
    currentEntryEnd = end;
  }
  return entryHeadings;
}
