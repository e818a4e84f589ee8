/**
 * Names a new record like the others in its folder. It splits their names into parts, as in `ADR-` `012` `-` `queue`
 * `.md`, takes the most common shape as its model, and fills that with the next number or today's date.
 */

import { countFitting } from '../../../base/count-fitting';
import { getNameNumber } from '../number';
import { findMostCommon } from './status-style';

interface NameParts {
  /** The text before the number or date, such as `ADR-`. */
  readonly prefix: string;
  readonly digits: string | undefined;
  readonly date: string | undefined;
  /** Set if the name has both a date and a number. */
  readonly pair?: { readonly isDateFirst: boolean; readonly between: string } | undefined;
  readonly separator: string;
  readonly slug: string;
  /** Such as `.md` or `/README.md`. */
  readonly ending: string;
}

/** Keeps paths well below the Windows limit of 260 characters. */
const MAX_SLUG_LENGTH = 60;
/** How many of the latest names show how a name is spelled. Older ones are ignored, because habits change. */
const RECENT_COUNT = 7;
/** How many of the latest names decide the scheme. If three of them differ from the older ones, it has changed. */
const SCHEME_COUNT = 5;
const YEAR = String.raw`(?:19|20)\d\d`;
const DAY = String.raw`${YEAR}[-_.]?[01]\d[-_.]?[0-3]\d`;
/** Matches a time such as `-1430` after a day. Four digits that start with `00` are more likely a number. */
const TIME = String.raw`(?![-_.]00\d\d\D)[-_.T]?(?:[01]\d|2[0-3])(?:[-_.]?[0-5]\d){1,2}(?!\d)`;
const DATE = String.raw`${DAY}(?:${TIME})?|(?:${YEAR}[-_.][01]\d|\d\d[-_.]\d\d[-_.]${YEAR}|[12]\d[01]\d[0-3]\d)(?!\d)`;
/**
 * Matches the start of a name, and captures its prefix, its date or number, and the separator. The prefix includes the
 * year of a number that starts again each year, as in `2024-007`.
 */
const SERIAL = new RegExp(
  String.raw`^(\[?(?:[a-z]{1,12}[-_. ]{1,3}){0,2}[a-z]{0,8}(?:${YEAR}[-_](?=0\d\d))?)(?:(${DATE})|(\d{1,6})(?!\d))(\]?[-_. ]*)`,
  'i',
);
const NUMBER_AFTER_DATE = /^([-_. ]+(?:(?:adr|rfc|dr)[-_ ]?)?)(\d{1,5})([-_. ]+|$)/i;
const DATE_AFTER_NUMBER = new RegExp(String.raw`^([-_. ]+)(${DAY})([-_. ]+|$)`);
/** A number this far above those of the folder's records is a year or a placeholder. */
const MAX_NUMBER_GAP = 1_000;

/** Matches the `.md` in `0012-queue.md`, or the `/README.md` in `0012-queue/README.md`. */
const FILE_ENDING = /(?:\/[^/]+)?\.\w+$/;

/** Splits a name into the parts that the next name copies. For the number that a record has, see `number.ts`. */
export function parseName(name: string): NameParts {
  const ending = FILE_ENDING.exec(name)?.[0] ?? '';
  const stem = name.slice(0, name.length - ending.length);
  const [start = '', prefix = '', date, digits, separator = ''] = SERIAL.exec(stem) ?? [];
  // The digit in `use-s3.md` numbers nothing.
  if (digits !== undefined && digits.length < 3 && getNameNumber(stem) === undefined && !/^[A-Z]{2}/.test(prefix))
    return { prefix: '', date, digits: undefined, separator: '', slug: stem, ending };
  return { prefix, date, digits, separator, slug: stem.slice(start.length), ending };
}

/** Moves a number after the date, or a date after the number, out of the slug. */
function parsePair(parts: NameParts): NameParts {
  const isDateFirst = parts.date !== undefined;
  const rest = parts.separator + parts.slug;
  const [start, between = '', second, separator = ''] =
    (isDateFirst ? NUMBER_AFTER_DATE : DATE_AFTER_NUMBER).exec(rest) ?? [];
  if (start === undefined) return parts;
  const digits = isDateFirst ? second : parts.digits;
  const date = isDateFirst ? parts.date : second;
  return { ...parts, digits, date, pair: { isDateFirst, between }, separator, slug: rest.slice(start.length) };
}

/**
 * Whether the numbers after the dates are the records' numbers. In `2024-03-11-12-factors.md`, the 12 belongs to the
 * title.
 */
function areSerialNumbers(pairs: readonly NameParts[]): boolean {
  const numbers = pairs.map(({ digits }) => Number(digits));
  const isRun = numbers.length > 2 && Math.max(...numbers) - Math.min(...numbers) < 2 * numbers.length;
  return (
    isRun ||
    pairs.some(({ digits, pair }) => digits?.startsWith('0') === true || /^\W*_*[a-z]/i.test(pair?.between ?? ''))
  );
}

interface Scheme {
  readonly model: NameParts;
  /** The latest names that follow the scheme. */
  readonly siblings: readonly NameParts[];
  readonly parse: (name: string) => NameParts;
}

function findScheme(names: readonly string[]): Scheme {
  const pairs = names
    .slice(0, SCHEME_COUNT)
    .map((name) => parsePair(parseName(name)))
    .filter(({ pair }) => pair !== undefined);
  const hasPairs =
    2 * pairs.length > Math.min(names.length, SCHEME_COUNT) &&
    (pairs[0]?.pair?.isDateFirst === false || areSerialNumbers(pairs));
  const parse = (name: string): NameParts => (hasPairs ? parsePair(parseName(name)) : parseName(name));

  const parts = names.map(parse);
  const getShape = ({ prefix, date, digits, ending }: NameParts): string =>
    [prefix, !date, !digits, ending.includes('/')].join();
  const model = findMostCommon(parts.slice(0, SCHEME_COUNT), getShape) ?? parseName('0000-title.md');
  return { model, siblings: parts.filter((part) => getShape(part) === getShape(model)).slice(0, RECENT_COUNT), parse };
}

/** Writes a date like most of the others. Unless one of them shows otherwise, the day precedes the month. */
function formatDate(now: string, dates: readonly string[]): string {
  const [year = '', month = '', dayOfMonth = ''] = now.split('-');
  const model = findMostCommon(dates, (date) => date.length) ?? '';
  if (new RegExp(`^${DAY}`).test(model)) {
    const digits = now.match(/\d/g) ?? [];
    return model.replaceAll(/\d/g, () => digits.shift() ?? '0');
  }

  const separator = /\D/.exec(model)?.[0] ?? '';
  if (/^\d\d\D/.test(model)) {
    const isMonthFirst = dates.some((date) => Number(date.split(separator)[1]) > 12);
    return (isMonthFirst ? [month, dayOfMonth, year] : [dayOfMonth, month, year]).join(separator);
  }

  const text = [year, month, dayOfMonth].join(separator);
  if (model.length === 'YYMMDD'.length) return text.slice(2);
  return model.length === 'YYYY-MM'.length ? text.slice(0, model.length) : text;
}

const getPrefix = ({ model }: Scheme, now: string): string => model.prefix.replace(/\d{4}/, now.slice(0, 4));

function getDate({ model, siblings }: Scheme, now: string): string | undefined {
  const dates = siblings.map(({ date }) => date).filter((date) => date !== undefined);
  return model.date && formatDate(now, dates);
}

const findHighest = (parts: readonly NameParts[]): number =>
  parts.reduce((max, { digits = '0' }) => Math.max(max, Number(digits)), 0);

/** Matches `0099` or `999`. A draft on a branch often has such a number until it is merged. */
const PARKED_NUMBER = /^0*99+$/;

/**
 * Lists the numbers that the next records get, or none if the names have no numbers.
 * @see nameRecord for the parameters
 */
export function listFreeNumbers(
  count: number,
  now: string,
  names: readonly string[],
  takenNames: readonly string[],
): number[] {
  const scheme = findScheme(names);
  const { model, siblings, parse } = scheme;
  if (model.digits === undefined) return [];

  const prefix = getPrefix(scheme, now);
  const firstDays = new Set(siblings.filter(({ digits }) => Number(digits) === 1).map(({ date }) => date));
  // Some teams count only within a day.
  const day = firstDays.size > 1 ? getDate(scheme, now) : undefined;
  const isRival = ({ date }: NameParts): boolean => day === undefined || date === day;

  const records = names.map(parse);
  const limit = findHighest(records) + MAX_NUMBER_GAP;
  const taken = takenNames
    .flatMap((name) => [name, name.slice(name.indexOf('/') + 1)].map(parse))
    .filter((part) => /^(?:adr.?)?$/i.test(part.prefix) || part.prefix.toLowerCase() === prefix.toLowerCase())
    .filter((part) => !/^(?:adr.)?template$/i.test(part.slug) && Number(part.digits) < limit && isRival(part));

  const highest = findHighest([
    ...taken.filter(({ digits = '' }) => !PARKED_NUMBER.test(digits)),
    ...records.filter((part) => part.prefix === prefix && isRival(part)),
  ]);

  const takenNumbers = new Set(taken.map(({ digits }) => Number(digits)));
  const numbers: number[] = [];
  for (let number = highest + 1; numbers.length < count; number++) if (!takenNumbers.has(number)) numbers.push(number);
  return numbers;
}

/** Finds a start or an end that most slugs share, such as the `adr-` or the `.en` of `adr-cron.en.md`, or else ''. */
function findAffix(slugs: readonly string[], pattern: RegExp): string {
  const affixes = slugs.map((slug) => pattern.exec(slug)?.[0] ?? '');
  const affix = findMostCommon(affixes) ?? '';
  return affixes.filter((other) => other === affix).length > Math.max(1, slugs.length / 2) ? affix : '';
}

/** Turns a title into the words of a file name, with the joiner and the letter case of the other slugs. */
function toSlug(title: string, slugs: readonly string[]): string {
  const joiner = findMostCommon(slugs.flatMap((slug) => slug.match(/[-_ ]/g) ?? [])) ?? '-';
  const keepsCase = slugs.filter((slug) => /^\p{Lu}/u.test(slug)).length > slugs.length / 2;
  const plainTitle = title
    .normalize('NFKD')
    .replaceAll(/(?<=[a-z])\p{M}+|['’]/giu, '')
    .normalize('NFC');
  const words = (keepsCase ? plainTitle : plainTitle.toLowerCase()).match(/[\p{L}\p{N}][\p{L}\p{N}\p{M}]{0,59}/gu) ?? [
    'decision',
  ];
  // The last word has no joiner.
  const wordCount = countFitting(words, (word) => word.length + 1, MAX_SLUG_LENGTH + 1);
  return words.slice(0, Math.max(1, wordCount)).join(joiner);
}

/**
 * @param names the paths of the folder's records from that folder, newest first
 * @param takenNames the paths of all files whose numbers are in use, including those on other branches
 * @param now `YYYY-MM-DD-HHMMSS`
 * @returns the path from the folder, the number as it is written there, and the name up to the number's end
 */
export function nameRecord(
  title: string,
  now: string,
  names: readonly string[],
  takenNames: readonly string[],
): { readonly name: string; readonly digits: string | undefined; readonly numbered: string | undefined } {
  const scheme = findScheme(names);
  const { model, siblings } = scheme;
  const [number] = listFreeNumbers(1, now, names, takenNames);
  const digits = model.digits && String(number).padStart(model.digits.length, '0');
  const date = getDate(scheme, now);
  const { isDateFirst = false, between = '' } = model.pair ?? {};

  const prefix = getPrefix(scheme, now);
  const start = prefix + (isDateFirst ? [date, digits] : [digits, date]).join(between);

  const separator = findMostCommon(siblings.map((part) => part.separator)) ?? '-';
  const slugs = siblings.map((part) => part.slug);
  const words =
    findAffix(slugs, /^(?:adr|rfc|decision)[-_ ]/i) + toSlug(title, slugs) + findAffix(slugs, /\.[a-z]{2,3}$/);
  const slug = model.slug === '' ? model.separator : separator + words;
  const ending = /\.(?:mdx?|markdown)$/i.test(model.ending) ? model.ending : model.ending.replace(/\.\w+$/, '.md');
  return { name: start + slug + ending, digits, numbered: digits && (isDateFirst ? start : prefix + digits) };
}

/** Returns a record's name without its extension, or the name of its own folder. */
export const getStem = (name: string): string => name.slice(0, name.length - parseName(name).ending.length);
