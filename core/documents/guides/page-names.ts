/**
 * Small tests and conversions for a page's path. Every search loads this file, so the long lists of rules are in
 * `path-rules.ts` instead.
 */

import { isImportable } from '../records/formats/source-locations';

/** Middleman's pages can be guides, but never records. */
export const isTemplatedPage = (file: string): boolean => /\.(?:md|markdown)\.erb$/i.test(file);

/** Whether a file has a format that a guide can have. */
export const isPage = (file: string): boolean => isImportable(file) || isTemplatedPage(file);

/** `docs/logs.html.md.erb` becomes `docs/logs`. */
export const removeExtension = (file: string): string => file.replace(/(?:\.html)?\.\w+(?:\.erb)?$/i, '');

/** `Tech_docs` becomes `tech docs`, and `release-notes.html.md` becomes `release notes`. */
export const toWords = (name: string): string =>
  (isPage(name) ? removeExtension(name) : name)
    .toLowerCase()
    .replaceAll(/[-_. ]+/g, ' ')
    .trim();

/** Whether a page is its folder's front page, such as `README.md` or `_index.md`. */
export const isIndexName = (name: string): boolean => /^(?:readme(?:[-_][a-z]{3,})?|_?index)\./i.test(name);

/** Matches `2024-03-15`, `20240315`, `15.03.2024`, `2024-03`, `2024-Q1` or `2024-W11`. */
const DATE =
  /(?<!\d)(?:(?:19|20)\d\d([-_. ]?)[01]\d\1[0-3]\d|\d\d[-_.]\d\d[-_.]20\d\d|(?:19|20)\d\d[-_. ](?:[01]\d|[qh]\d|w\d\d?)(?!\d))/i;
const MONTH = '(?:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)(?:uary|ruary|ch|il|e|y|ust|t|tember|ober|ember)?';
/** Matches `march-2024`, `Mar 15, 2024`, `Q1 2024` or `2024-march`. */
const WRITTEN_DATE = new RegExp(
  `(?<![a-z])(?:${MONTH}|q[1-4])[-_. ](?:\\d\\d?[-_., ]+)?20\\d\\d|20\\d\\d[-_. ]${MONTH}(?![a-z])`,
  'i',
);

/** Whether a name has a day, a month or a quarter, or starts with a year. */
export const hasDate = (name: string): boolean =>
  DATE.test(name) || WRITTEN_DATE.test(name) || /^20[0-4]\d(?:[-_. ]|$)/.test(name);
