/**
 * Reads, compares and prints the number of a decision record, however it is spelled. The number can come from a file
 * name (`0012-queue.md`), a title ("ADR-12: Use a queue") or a search query ("adr 12").
 *
 * In the label `ADR-PAY-12`, `adr` is the series, `pay` is the area, and 12 is the value.
 */

import { getTitle } from '../../model/entry/entry';
import { RECORD_MARKER } from '../../model/fields/markers';
import { getSourcePath, listWrittenLines } from '../../model/fields/parse';
import { parseRecordContent } from '../../model/fields/record-content';

export interface RecordNumber {
  /** The lowercase word before the number, such as `rfc`. Empty if there is none. */
  readonly series: string;
  /** The lowercase team or topic in a number such as `ADR-PAY-12`. */
  readonly area?: string | undefined;
  /** How many words of the area precede the series: 1 in `SHOP-ADR-PAY-2`. Comparisons ignore it. */
  readonly seriesIndex?: number;
  readonly value: number;
}

const MAX_DIGITS = 5;
/** Whether a series is a general word, such as `adr`, which people use for a record of any series. */
export const isGeneralSeries = (series: string): boolean => /^(?:adr|dr|decision|record|)$/.test(series);
/** Whether a number is a real record's. Templates have none, or one such as 0 or 999. */
export const isRealNumber = (number: RecordNumber | undefined): boolean =>
  !/^(?:0|9{3,})$/.test(String(number?.value ?? 0));
/** Matches `adr 12` or `RFC-7` anywhere in a query, or a query that is only a number. */
const NUMBER_IN_QUERY = /(?<![\p{L}\p{N}])([a-z]{2,8})[-_ #]{0,2}(\d{1,5})(?![\p{L}\p{N}]|\.\d)|^\s*(\d{1,5})\s*$/giu;
/** Each number adds terms to the search. */
const MAX_QUERY_NUMBERS = 3;

/** Matches a label with an area, such as `SHOP-ADR-PAY-2`. */
const LONG_LABEL = /(?<![\w-])((?:[a-z]{1,12}[-_]){2,3})(\d{1,5})\b/gi;

/** Finds the record numbers that a search query may be asking for. */
export function findQueryNumbers(text: string): readonly RecordNumber[] {
  const numbers: RecordNumber[] = [];
  for (const [, words = '', digits = ''] of text.matchAll(LONG_LABEL)) numbers.push(toNumber(words, digits));
  for (const [, series = '', digits, onlyDigits] of text.matchAll(NUMBER_IN_QUERY))
    numbers.push({ series: series.toLowerCase(), value: Number(digits ?? onlyDigits) });
  return numbers.slice(0, MAX_QUERY_NUMBERS);
}

/** Lists the ways in which a file name or a title may spell the number: `12`, `012`, `0012` and `00012`. */
export const listPaddings = ({ value }: RecordNumber): readonly string[] => [
  ...new Set(Array.from({ length: MAX_DIGITS }, (_, index) => String(value).padStart(index + 1, '0'))),
];

/** Matches `ADR-12`, `Decision no. 12`, `#12` or `12`, but not a date or a version. Captures the word and digits. */
export const NUMBER = String.raw`(?:(\p{L}{1,10})(?:[-_][A-Z]{1,8})?[-_ #]{0,2}(?:(?:no|nr)\.? ?)?|#)?(\d{1,5})(?![\p{L}\p{N}]|[-./:]\d)`;
const LEADING_NUMBER = new RegExp(String.raw`^[\W_]{0,4}?${NUMBER}`, 'u');

/** Reads the number that a label or heading starts with, as in `ADR-12: Use a queue`. */
export function readLeadingNumber(text: string): RecordNumber | undefined {
  const [, series = '', digits] = LEADING_NUMBER.exec(text) ?? [];
  // In "Use 3 replicas", the number is a part of the title.
  const isOrdinaryWord = /^\p{Lu}?\p{Ll}+$/u.test(series) && !RECORD_WORD.test(series);
  if (digits === undefined || isOrdinaryWord) return undefined;
  return { series: toSeries(series), value: Number(digits) };
}

/** Matches a word for a record, such as "ADR", "RFCs" or "Decision". */
export const RECORD_WORD = /^(?:adr|rfc|dr|[tkp]ep|decision|record|entscheidung|d[ée]cisi[oó]n)s?$/i;
/** `ADRs` becomes `adr`. */
export const toSeries = (word: string): string => word.toLowerCase().replace(/(?<=..)s$/, '');

/** Reads the number of a record in a decision log (one file with many records), from its heading or from a field. */
export const getLogNumber = ({
  key,
  fields,
}: {
  readonly key: string;
  readonly fields: Readonly<Record<string, string>>;
}): RecordNumber | undefined => readLeadingNumber(key) ?? readLeadingNumber(fields['id'] ?? fields['number'] ?? '');

const KNOWN_SERIES = /^(?:[a-z]?adr|[a-z]?dr|ad|rf[cd]|[a-z]{1,2}ep|decision|record|proposal)$/;
/** Whether a word names a series, such as `adr`, `rfc` or `kep`. Words such as `step` and `keep` only look like one. */
const isKnownSeries = (word: string): boolean => KNOWN_SERIES.test(word) && !/^(?:st|de|ke|pr|gr)ep$/.test(word);

/** @param words what precedes the digits, such as `ADR-PAY-` or `PAY-ADR-` */
function toNumber(words: string, digits: string): RecordNumber {
  const names = words.toLowerCase().match(/[a-z]+/g) ?? ([] as string[]);
  const series = names.find(isKnownSeries) ?? names[0] ?? '';
  const area = names.filter((name) => name !== series && !/^(?:no|nr|record)$/.test(name)).join('-');
  const seriesIndex = names.indexOf(series);
  return { series, ...(area !== '' && { area }), ...(seriesIndex > 0 && { seriesIndex }), value: Number(digits) };
}

/** Matches up to three words before a number, such as `ADR-PAY-`. */
const WORDS = String.raw`(?:[a-z]{1,12}[-_ ]){0,2}[a-z]{1,12}[-_ #.:]{0,3}`;
const LABEL = new RegExp(String.raw`^\[?(${WORDS})(\d{1,6})\]?$`, 'i');

/** Reads a label as people type it: `ADR-41`, `adr 0041`, `ADR#41` or `ADR-PAY-12`. A bare number isn't a label. */
export function parseLabel(text: string): RecordNumber | undefined {
  const plainText = text
    .normalize('NFKC')
    .replaceAll(/[\p{Pd}−]/gu, '-')
    .trim();
  const [, words = '', digits] = LABEL.exec(plainText) ?? [];
  return digits === undefined ? undefined : toNumber(words, digits);
}

/** Prints a number as `ADR-12` or `SHOP-ADR-PAY-2`. A general word such as "decision" is printed as `ADR`. */
export function formatLabel({ series, area, seriesIndex = 0, value }: RecordNumber): string {
  const name = /^(?:decision|record|entscheidung|)$|[^a-z]/.test(series) ? 'adr' : series;
  const areaWords = area?.split('-') ?? [];
  const words = areaWords.toSpliced(seriesIndex, 0, name);
  return [...words, value].join('-').toUpperCase();
}

/** Whether a label may mean a record, as `ADR-12` may mean `ADR-PAY-12` or `DR-12`. */
export const fitsLabel = (wanted: RecordNumber, actual: RecordNumber): boolean =>
  wanted.value === actual.value &&
  (wanted.series === actual.series || isGeneralSeries(wanted.series)) &&
  (wanted.area === undefined || wanted.area === actual.area);

/** Matches the start of `2024-03-04`, or `4.3.2024`. */
const DATE = String.raw`(?:19|20)\d\d[-_./]\d|\d\d?[-_./]\d\d?[-_./](?:19|20)\d\d`;
/** Matches the start of `adr-0012b-queue.md`. It captures the words, the digits, and any letter right after them. */
const NUMBER_IN_NAME = new RegExp(String.raw`^\[?(${WORDS})?(?!${DATE})(\d{1,5}|0\d{5})(?!\d)(\p{L})?`, 'iu');

/** Reads `0012-queue.md` and `ADR-PAY-012.md`, but not a date, `2fa.md` or `use-3-replicas.md`. */
export function getNameNumber(name: string): RecordNumber | undefined {
  const [, words = '', digits, letter] = NUMBER_IN_NAME.exec(name) ?? [];
  if (digits === undefined) return undefined;
  const number = toNumber(words, digits);
  const isPadded = /^0\d/.test(digits);

  // Lowercase words before a short number, as in `adr-use-3-replicas.md`, are a title and not an area.
  const looksLikeLabel = number.area === undefined || digits.length > 2 || !/[a-z]/.test(words);
  if (isKnownSeries(number.series) && looksLikeLabel) return number;

  // Digits that run into a letter, as in `2fa.md`, are a word unless they are padded.
  if (words === '') return isPadded || letter === undefined ? number : undefined;

  // An unknown series needs another sign: padding (`infra-007-dns.md`), no title (`ops-7.md`) or capitals.
  const isWholeName = /^[a-z]{2,5}[-_]\d+(?:\.\w+)?$/i.test(name);
  const isCapitalized = /^[A-Z]{2,5}[-_]$/.test(words);
  const isPaddedLabel = isPadded && number.area === undefined;
  return isPaddedLabel || isWholeName || isCapitalized ? number : undefined;
}

/** Returns the series that a path's folders name, as `docs/rfcs` does. */
export const getFolderSeries = (file: string): string | undefined =>
  file
    .split('/')
    .slice(0, -1)
    .flatMap((folder) => folder.split(/[-_. ]/))
    .map(toSeries)
    .findLast(isKnownSeries);

/** Reads the number from a record's path, such as `rfcs/12/README.md`. */
export function getFileNumber(source: string): RecordNumber | undefined {
  const [name = '', folder = ''] = source.split('/').reverse();
  const isIndexFile = /^_?(?:readme|index)\.\w+$/i.test(name);
  const number = getNameNumber(isIndexFile ? folder : name);
  if (number === undefined) return undefined;
  if (number.series !== '') return number;
  return { ...number, series: getFolderSeries(source) ?? '' };
}

/** Matches the start of `ADR-12: Use a queue`. It captures the words, the digits, and any separator after them. */
const NUMBER_IN_TITLE = new RegExp(
  String.raw`^[[(#]?(${WORDS})?\[?(?!${DATE})(\d{1,6})(?:(?<=0\d\d)[a-z])?(?![\p{L}\p{N}%]|[.,/:]\d)([\]) ]{0,3}(?:[.:：)\]|·]|[–—-]{1,3}(?= )|[–—]|$))?[ _:–—-]{0,4}`,
  'iu',
);

/** Splits `ADR-12: Use a queue` into its number and the rest. "30 day refunds" and "TLS 1 is off" have no number. */
export function splitTitleNumber(title: string, nameNumber?: RecordNumber): { number?: RecordNumber; rest: string } {
  const [prefix, words = '', digits = '', separator] = NUMBER_IN_TITLE.exec(title) ?? [];
  if (prefix === undefined) return { rest: title };

  const number = toNumber(words, digits);
  const numbered = { number, rest: title.slice(prefix.length) };
  const unnumbered = { rest: title };
  const hasSeparator = separator !== undefined;
  const isPadded = /^0\d/.test(digits);
  const isConfirmed = number.value === nameNumber?.value || isPadded;

  // Bare digits, as in "12. Use a queue", need padding, the same number in the file name, or a separator.
  if (words === '') {
    if (isConfirmed) return numbered;
    const isYear = /^(?:19|20)\d\d$/.test(digits);
    return hasSeparator && !isYear ? numbered : unnumbered;
  }

  // "ADR 12" is always the record's own number, but "RFC 7807 error bodies" is about someone else's RFC.
  const isCapitalized = !/[a-z]/.test(words);
  const isSeries = isKnownSeries(number.series) && (number.area === undefined || isCapitalized);
  if (isSeries) {
    if (isGeneralSeries(number.series)) return numbered;
    if (hasSeparator && (nameNumber === undefined || number.area !== undefined)) return numbered;
  }

  // Any other label needs padding, or the same number in the file name.
  if (!isConfirmed) return unnumbered;
  if (isSeries || number.series === nameNumber?.series) return numbered;
  const looksLikeLabel = isCapitalized && (hasSeparator || digits.length > 2);
  return looksLikeLabel ? numbered : unnumbered;
}

/**
 * Chooses between the number in a record's file name and the one in its title or ID field. If they differ, the name
 * usually wins, because a copied record may still have the number of its original in its title.
 */
export function chooseNumber(name: string, title: string, idField = ''): RecordNumber | undefined {
  const inName = getNameNumber(name);
  const { number: inTitle, rest: titleText } = splitTitleNumber(title, inName);
  const stated = inTitle ?? splitTitleNumber(idField, inName).number;
  if (inName === undefined || stated === undefined) return inName ?? stated;

  if (stated.value === inName.value) {
    const statedSaysMore = inName.series === '' || stated.area !== undefined;
    return statedSaysMore ? stated : inName;
  }

  // They differ. In the name, a number without padding may be part of the subject, as in `3-tier-layout.md`.
  const hasShortNumber = /^[1-9]\d?\D/.test(name);
  const unpaddedDigits = /^[1-9]\d*/.exec(name)?.[0];
  const isNumberInTitleText = titleText.includes(`${unpaddedDigits ?? name} `);
  return hasShortNumber || isNumberInTitleText ? stated : inName;
}

/** Reads the number of the record that an entry came from. */
export function getRecordNumber(content: string): RecordNumber | undefined {
  const record = parseRecordContent(content);
  if (record !== undefined) return parseLabel(record.label ?? '');

  const [writtenLabel = ''] = listWrittenLines(content, RECORD_MARKER);
  const number = parseLabel(writtenLabel) ?? getFileNumber(getSourcePath(content) ?? '');
  if (number !== undefined) return number;

  // A title such as "TLS 1 is disabled" also looks like a number, so only the usual series count.
  const inTitle = readLeadingNumber(getTitle(content));
  return /^(?:a?dr|rfc)$/.test(inTitle?.series ?? '') ? inTitle : undefined;
}

/** Whether an entry came from a record with one of these numbers. */
export function hasRecordNumber(content: string, numbers: readonly RecordNumber[]): boolean {
  // Parse the entry only if its text has the digits at all.
  const candidates = numbers.filter(({ value }) => content.includes(String(value)));
  if (candidates.length === 0) return false;

  const actual = getRecordNumber(content);
  return actual !== undefined && candidates.some((wanted) => fitsLabel(wanted, actual));
}
