/** Parses dates in common formats: `2024-03-04`, `26/03/2018`, `4. März 2024`, `March 4th, 2024`, `2024年3月4日`. */

import { NO_BREAK_SPACES } from '../../base/blocks';
import { lazy } from '../../base/lazy';
import { isCalendarDay } from '../entry/entry';
import { removeAccents } from './fields';

export interface FoundDate {
  /** `YYYY-MM-DD` or `YYYY-MM-DD-HHMMSS`. */
  readonly day: string;
  /** The date as written. */
  readonly text: string;
  /** Which comes first in the date, the day or the month. Set only if the order is unambiguous. */
  readonly order?: 'day' | 'month' | undefined;
  /** The alternative interpretation of an ambiguous date such as `05/02/2018`. */
  readonly alternativeDay?: string | undefined;
  readonly isMonthOnly?: boolean;
}

const LANGUAGES = ['en', 'de', 'de-AT', 'fr', 'es', 'pt', 'it', 'nl', 'pl'];

const normalizeWord = (word: string): string => removeAccents(word).replaceAll('.', '').toLowerCase();

/** Maps month names to numbers, covering long, short, standalone and inflected forms. */
function buildMonthNumbers(): ReadonlyMap<string, number> {
  const numbersByName = new Map<string, number>([['setiembre', 9]]);
  for (const language of LANGUAGES) {
    for (const monthStyle of ['long', 'short'] as const) {
      for (const dayStyle of [undefined, 'numeric'] as const) {
        const formatter = new Intl.DateTimeFormat(language, { month: monthStyle, day: dayStyle, timeZone: 'UTC' });
        for (let monthNumber = 1; monthNumber <= 12; monthNumber++) {
          const parts = formatter.formatToParts(Date.UTC(2024, monthNumber - 1, 1));
          const name = parts.find(({ type }) => type === 'month')?.value ?? '';
          if (/^\p{L}/u.test(name)) numbersByName.set(normalizeWord(name), monthNumber);
        }
      }
    }
  }
  return numbersByName;
}

const getMonthNumbers = lazy(buildMonthNumbers);

const ENGLISH_MONTHS = 'january february march april may june july august september october november december'.split(
  ' ',
);

/**
 * Returns a month's number. English is tried first, because loading the other languages is slow.
 * @returns 0 if the word isn't a month
 */
function getMonthNumber(name: string): number {
  const index = ENGLISH_MONTHS.findIndex((month) => month === name || month.slice(0, 3) === name);
  return index === -1 ? (getMonthNumbers().get(name) ?? 0) : index + 1;
}

/**
 * Formats a date.
 * @param month a number or a name
 * @returns `undefined` if the date doesn't exist
 */
function formatValidDay(year: string, month: string, day = '1'): string | undefined {
  const monthNumber = /^\d/.test(month) ? month : String(getMonthNumber(normalizeWord(month)));
  const fullYear = year.length < 4 ? `20${year.slice(-2)}` : year;
  const date = `${fullYear}-${monthNumber.padStart(2, '0')}-${day.padStart(2, '0')}`;
  return isCalendarDay(date) ? date : undefined;
}

/**
 * Matches a Latin letter, which is enough for these languages. A pattern with all of Unicode's letters compiles slowly.
 */
const LETTER = String.raw`[a-z\u00C0-\u024F]`;
const MONTH = String.raw`(?<month>${LETTER}{3,12})\.?`;
const DAY = String.raw`(?<day>\d{1,2})(?:st|nd|rd|th|er|[.ºª°])?`;

/** The supported date formats. A date without a day is read as the first of the month. */
const DATE_FORMATS: readonly RegExp[] = [
  // 2024-03-04, 2024/3/4 and 2024年3月4日
  /(?<![\d.])(?<year>\d{4})(?:[-/.]|年 ?)(?<month>\d{1,2})(?:[-/.]|月 ?)(?<day>\d{1,2})(?!\d)(?: ?日)?/gu,
  // 26/03/2018, 3-4-24 and 4.3.2024
  /(?<![\d./-])(?<first>\d{1,2})(?<sep>[-/.])(?<second>\d{1,2})\k<sep>(?<year>\d{4}|\d{2})(?![\d/-]|\.\d)/gu,
  // 4 March 2024, 4. März 2024 and 4 de marzo de 2024
  new RegExp(String.raw`(?<!\d)${DAY}[ -]?(?:(?:de|of) )?${MONTH},?[ -](?:de )?(?<year>\d{4}|['’]\d\d)(?!\d)`, 'giu'),
  // March 4th, 2024
  new RegExp(String.raw`(?<!${LETTER})${MONTH} ${DAY},? (?<year>\d{4})(?!\d)`, 'giu'),
  // 2024-Mar-04
  new RegExp(String.raw`(?<!\d)(?<year>\d{4})[ -]${MONTH}[ -]${DAY}(?!\d)`, 'giu'),
  // 20240304
  /(?<!\d)(?<year>20\d\d)(?<month>\d\d)(?<day>\d\d)(?!\d)/gu,
  // March 2024
  new RegExp(String.raw`(?<!${LETTER})${MONTH} (?:de )?(?<year>\d{4})(?!\d)`, 'giu'),
  // 2024-03
  /(?<![\d./-])(?<year>\d{4})[-/](?<month>\d{2})(?![\d/-])/gu,
];

type DateReading = Omit<FoundDate, 'text'> | undefined;

/** Turns the groups of one of {@link DATE_FORMATS} into a date, unless that day doesn't exist. */
function interpretDate({
  year = '',
  month = '',
  day,
  first: firstNumber,
  sep: separator,
  second: secondNumber = '',
}: Record<string, string>): DateReading {
  if (firstNumber === undefined) {
    const isoDay = formatValidDay(year, month, day);
    if (isoDay === undefined) return undefined;
    return day === undefined ? { day: isoDay, isMonthOnly: true } : { day: isoDay };
  }

  // `3/4/2024` is ambiguous, but dates written with periods always put the day first.
  const dayFirstDate = formatValidDay(year, secondNumber, firstNumber);
  const monthFirstDate = separator === '.' ? undefined : formatValidDay(year, firstNumber, secondNumber);
  if (dayFirstDate === undefined)
    return monthFirstDate === undefined ? undefined : { day: monthFirstDate, order: 'month' };
  if (monthFirstDate === undefined) return { day: dayFirstDate, order: 'day' };
  return dayFirstDate === monthFirstDate
    ? { day: dayFirstDate }
    : { day: dayFirstDate, alternativeDay: monthFirstDate };
}

/** Only the start of a long text is searched for a date. */
const MAX_SEARCHED_LENGTH = 2_000;

/** Finds the first valid date in a text, in any of the formats. */
export function findDate(text: string): FoundDate | undefined {
  const leadingText = text.slice(0, MAX_SEARCHED_LENGTH).replaceAll(NO_BREAK_SPACES, ' ');
  if (!/\d\d/.test(leadingText)) return undefined;

  let earliestIndex = Infinity;
  let earliestDate: FoundDate | undefined;
  for (const dateFormat of DATE_FORMATS) {
    for (const match of leadingText.matchAll(dateFormat)) {
      if (match.index >= earliestIndex) break;
      const date = interpretDate(match.groups ?? {});
      if (date === undefined) continue;
      earliestIndex = match.index;
      earliestDate = { ...date, text: match[0] };
      break;
    }
  }
  return earliestDate;
}

/** Matches a time of day in clock, YAML or Jekyll format. */
const TIME = String.raw`[T, ]{0,3}\d{1,2}:\d\d(?::\d\d(?:[.,]\d+)?)?(?: ?(?:[AP]M|Z|UTC|[+-]\d\d:?\d\d))?`;

/** Whether the text contains only a date, making it redundant with the entry's date. */
export function isOnlyDate(text: string, { text: dateText }: FoundDate): boolean {
  const remainingText = text.replaceAll(NO_BREAK_SPACES, ' ').replace(dateText, '');
  return !/[\p{L}\p{N}]/u.test(remainingText.replace(new RegExp(TIME, 'i'), ''));
}

/** Matches the time and punctuation after a date, but not the opening markers of any bold text that follows. */
const AFTER_DATE = new RegExp(String.raw`^(?:${TIME})?((?:[\s\])|:\uFF1A–—-]|[*_]+(?![*_\p{L}\p{N}"'(\x60]))*)`, 'iu');

export interface DatedText {
  readonly date: FoundDate;
  /** The text after the date, time and surrounding punctuation. */
  readonly remainder: string;
  /**
   * Whether punctuation separates the date from the text. If not, the line is an ordinary sentence, such as `2025-05-02
   * was a Friday`.
   */
  readonly isSeparated: boolean;
}

/** Matches what may precede the date: nothing, or a weekday in English, German or French, such as `Fri` or `Montag`. */
const WEEKDAY = /^(?:(?:mon|tue|wed|thu|fri|sat|sun|mo|di|mi|do|fr|sa|so|lu|ma|me|je|ve)\p{L}{0,8})?$/iu;

/** Reads `[2025-05-02 09:12] - Use Redis` and `2025-05-02: Use Redis`. */
export function parseDatedText(text: string): DatedText | undefined {
  const leadingText = text.slice(0, 40);
  const date = /\d/.test(leadingText) ? findDate(leadingText) : undefined;
  if (date === undefined) return undefined;

  const dateIndex = text.indexOf(date.text);
  if (dateIndex === -1) return undefined;
  const wordBeforeDate = text.slice(0, dateIndex).replaceAll(/[\s[(*_.,]/g, '');
  if (!WEEKDAY.test(wordBeforeDate)) return undefined;

  const remainingText = text.slice(dateIndex + date.text.length);
  const [dateSuffix = '', punctuation = ''] = AFTER_DATE.exec(remainingText) ?? [];
  const remainder = remainingText.slice(dateSuffix.length);
  return remainder.trim() === '' ? undefined : { date, remainder, isSeparated: punctuation.trim() !== '' };
}
