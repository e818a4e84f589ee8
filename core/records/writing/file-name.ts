/** Names a new record like the others in its folder. No I/O. */
import { findMostCommon } from './status-style';
import { getNameNumber } from '../number';

interface NameParts {
  /** The text before the number or date, such as `ADR-`. */
  readonly prefix: string;
  readonly digits: string | undefined;
  readonly date: string | undefined;
  readonly separator: string;
  readonly slug: string;
  /** Such as `.md` or `/README.md`. */
  readonly ending: string;
}

/** Keeps paths well below the Windows limit of 260 characters. */
const MAX_SLUG_LENGTH = 60;
/** The spelling of names drifts, so only the latest ones count. */
const RECENT_COUNT = 7;
const YEAR = String.raw`(?:19|20)\d\d`;
const DAY = String.raw`${YEAR}[-_.]?[01]\d[-_.]?[0-3]\d`;
/** Four digits that start with `00` are more likely a number. */
const TIME = String.raw`(?![-_.]00\d\d\D)[-_.T]?(?:[01]\d|2[0-3])(?:[-_.]?[0-5]\d){1,2}(?!\d)`;
const DATE = String.raw`${DAY}(?:${TIME})?|(?:${YEAR}[-_.][01]\d|\d\d[-_.]\d\d[-_.]${YEAR}|[12]\d[01]\d[0-3]\d)(?!\d)`;
/** The prefix includes the year of a number that starts again each year, as in `2024-007`. */
const SERIAL = new RegExp(
  String.raw`^(\[?(?:[a-z]{1,12}[-_. ]){0,2}[a-z]{0,8}(?:${YEAR}[-_](?=0\d\d))?)(?:(${DATE})|(\d{1,6})(?!\d))(\]?[-_. ]*)`,
  'i',
);
/** A number this far above those of the folder's records is a year or a placeholder. */
const MAX_NUMBER_GAP = 1_000;

/** Splits a name into the parts that the next name copies. For the number that a record has, see `number.ts`. */
export function parseName(name: string): NameParts {
  const ending = /(?:\/[^/]+)?\.\w+$/.exec(name)?.[0] ?? '';
  const stem = name.slice(0, name.length - ending.length);
  const [start = '', prefix = '', date, digits, separator = ''] = SERIAL.exec(stem) ?? [];
  // The digit in `use-s3.md` numbers nothing.
  if (digits !== undefined && digits.length < 3 && getNameNumber(stem) === undefined && !/^[A-Z]{2}/.test(prefix))
    return { prefix: '', date, digits: undefined, separator: '', slug: stem, ending };
  return { prefix, date, digits, separator, slug: stem.slice(start.length), ending };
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

function findNextNumber(prefix: string, records: readonly NameParts[], takenNames: readonly string[]): number {
  const findHighest = (parts: readonly NameParts[]): number =>
    parts.reduce((max, { digits = '0' }) => Math.max(max, Number(digits)), 0);
  const limit = findHighest(records) + MAX_NUMBER_GAP;
  const taken = takenNames
    .flatMap((name) => [name, name.slice(name.indexOf('/') + 1)].map(parseName))
    .filter((part) => /^(?:adr.?)?$/i.test(part.prefix) || part.prefix.toLowerCase() === prefix.toLowerCase())
    .filter(({ slug, digits }) => !/^(?:adr.)?template$/i.test(slug) && Number(digits) < limit);
  // A draft on a branch is often parked at 99 or 999.
  const highest = findHighest(taken.filter(({ digits = '' }) => !/^0*99+$/.test(digits)));
  const isTaken = (number: number): boolean => taken.some(({ digits }) => Number(digits) === number);
  const next = Math.max(highest, findHighest(records.filter((part) => part.prefix === prefix))) + 1;
  return isTaken(next) ? next + 1 : next;
}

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
  let length = -1;
  return words.filter((word, index) => (length += word.length + 1) <= MAX_SLUG_LENGTH || index === 0).join(joiner);
}

/**
 * @param names the paths of the folder's records from that folder, newest first
 * @param takenNames the paths of all files whose numbers are in use, including those on other branches
 * @param now `YYYY-MM-DD-HHMMSS`
 * @returns the path from the folder, and the number as it is written there
 */
export function nameRecord(
  title: string,
  now: string,
  names: readonly string[],
  takenNames: readonly string[],
): { readonly name: string; readonly digits: string | undefined } {
  const parts = names.map(parseName);
  const getShape = ({ prefix, date, digits, ending }: NameParts): string =>
    [prefix, !date, !digits, ending.includes('/')].join();
  const model = findMostCommon(parts, getShape) ?? parseName('0000-title.md');
  const siblings = parts.filter((part) => getShape(part) === getShape(model)).slice(0, RECENT_COUNT);
  const prefix = model.prefix.replace(/\d{4}/, now.slice(0, 4));
  const digits = model.digits && String(findNextNumber(prefix, parts, takenNames)).padStart(model.digits.length, '0');
  const date =
    model.date &&
    formatDate(
      now,
      siblings.flatMap((part) => part.date ?? []),
    );
  const separator = findMostCommon(siblings.map((part) => part.separator)) ?? '-';
  const slug =
    model.slug === ''
      ? model.separator
      : separator +
        toSlug(
          title,
          siblings.map((part) => part.slug),
        );
  const ending = /\.(?:mdx?|markdown)$/i.test(model.ending) ? model.ending : model.ending.replace(/\.\w+$/, '.md');
  return { name: `${prefix}${digits ?? date ?? ''}${slug}${ending}`, digits };
}
