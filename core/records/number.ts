/** Finds a decision record by its number, as in `ADR 12`, however the number is padded. No I/O. */
import { getTitle } from '../entry/entry';
import { getSourcePath } from '../entry/record-source';

export interface RecordNumber {
  /** The lowercase word before the number, such as `rfc`. Empty if there is none. */
  readonly series: string;
  readonly value: number;
}

const MAX_DIGITS = 5;
/** These words stand for a record of any series. */
export const isGeneralSeries = (series: string): boolean => /^(?:adr|dr|decision|record|)$/.test(series);
const NUMBER_IN_QUERY = /(?<![\p{L}\p{N}])([a-z]{2,8})[-_ #]{0,2}(\d{1,5})(?![\p{L}\p{N}]|\.\d)|^\s*(\d{1,5})\s*$/giu;
/** Each number adds terms to the search. */
const MAX_QUERY_NUMBERS = 3;

export const findQueryNumbers = (text: string): readonly RecordNumber[] =>
  [...text.matchAll(NUMBER_IN_QUERY)].slice(0, MAX_QUERY_NUMBERS).map(([, series = '', digits, onlyDigits]) => ({
    series: series.toLowerCase(),
    value: Number(digits ?? onlyDigits),
  }));

/** Lists the ways in which a file name or a title may spell the number. */
export const listPaddings = ({ value }: RecordNumber): readonly string[] => [
  ...new Set(Array.from({ length: MAX_DIGITS }, (_, index) => String(value).padStart(index + 1, '0'))),
];

/** Matches `0012-queue.md`, `ADR-PAY-012.md` and `12/README.md`, but not a date. */
const NUMBER_IN_PATH =
  /(?:^|\/)(?:([^/]*)\/)?(?:([a-z]{2,8})[-_ ]?(?:[a-z]{1,8}[-_])?)?(?!\d{4}-\d\d-\d\d)(\d{1,5})(?!\d)[^/]*(?:\/(?:readme|index)\.\w+)?$/i;
const NUMBER_IN_LABEL = /^\W{0,2}([A-Z]{2,4})[-_ #]{0,2}(\d{1,5})(?![\p{L}\p{N}]|\.\d)/u;
const NUMBER_FIELD = /^\*\*Record\*\*: (.+)/m;

/** Reads the number from the name of the imported file. */
export function getFileNumber(source: string): RecordNumber | undefined {
  const [, folder = '', prefix, digits] = NUMBER_IN_PATH.exec(source.slice(-300)) ?? [];
  return digits === undefined
    ? undefined
    : { series: (prefix ?? folder.replace(/s$/i, '')).toLowerCase(), value: Number(digits) };
}

export function getRecordNumber(content: string): RecordNumber | undefined {
  const [, series, digits] = NUMBER_IN_LABEL.exec(NUMBER_FIELD.exec(content)?.[1] ?? '') ?? [];
  if (series !== undefined) return { series: series.toLowerCase(), value: Number(digits) };
  const fileNumber = getFileNumber(getSourcePath(content) ?? '');
  // A title such as "TLS 1 is disabled" also looks like a number, so only the usual series count.
  const [, titleSeries = '', titleDigits] = NUMBER_IN_LABEL.exec(getTitle(content)) ?? [];
  return (
    fileNumber ??
    (/^(?:A?DR|RFC)$/.test(titleSeries) ? { series: titleSeries.toLowerCase(), value: Number(titleDigits) } : undefined)
  );
}

export function hasRecordNumber(content: string, numbers: readonly RecordNumber[]): boolean {
  const candidates = numbers.filter(({ value }) => content.includes(String(value)));
  const own = candidates.length === 0 ? undefined : getRecordNumber(content);
  return candidates.some(
    ({ series, value }) => value === own?.value && (series === own.series || isGeneralSeries(series)),
  );
}
