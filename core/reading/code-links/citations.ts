/**
 * Finds the "citations" in a file: the places that may refer to an entry, such as `ADR-12`, `docs/adr/0012-queue.md` or
 * a link to the web UI. It knows no entries. `cited-records.ts` looks up which decision a number or a path means.
 */

import { isIndexPage } from '../../base/index-page';
import { parseLabel, type RecordNumber } from '../../documents/records/number';
import { RECORD_EXTENSION } from '../../model/entry/record-source';
import { type ParsedEntryLink, parseEntryLink } from '../../model/protocol/entry-link';

export type CitationTarget =
  | { readonly kind: 'number'; readonly number: RecordNumber }
  | { readonly kind: 'path'; readonly name: string; readonly folder: string | undefined }
  | { readonly kind: 'link'; readonly link: ParsedEntryLink };

export interface Citation {
  /** As written. */
  readonly text: string;
  /** 1-based. */
  readonly line: number;
  /** 0-based, in UTF-16 code units. */
  readonly column: number;
  readonly target: CitationTarget;
}

/** A longer line is data or generated code. */
const MAX_LINE_LENGTH = 2_000;
const MAX_URL_LENGTH = 400;

/** Rules out `ADR12abc`, `ADR 1.2` and `ADR-2024-01-05`. */
const NUMBER_END = String.raw`(?![\p{L}\p{N}]|\.\d|-\d\d-\d\d)`;
/** Matches `ADR-12`, `adr 0012`, `@ADR(12)` and `ADR-PAY-012`. */
const NUMBER = new RegExp(
  String.raw`(?<![\p{L}\p{N}])(adr|rfc)s?(?:[-_]([a-z]{1,8})[-_]|[-_ #(:–‑\u00a0]{1,2}|(?=\d{3}))(\d{1,5})${NUMBER_END}`,
  'giu',
);
/**
 * Matches a label of any other series, such as `WEB-012` or `SHOP-ADR-PAY-2`, and also `UTF-8`, which no record has.
 */
const LABEL = new RegExp(
  String.raw`(?<![\p{L}\p{N}-])(?!(?:ADR|RFC)S?-(?:[A-Z]{1,8}-)?\d)[A-Z]{2,12}(?:-[A-Z]{1,12}){0,2}-\d{1,5}${NUMBER_END}`,
  'gu',
);
/** Continues a list such as `ADR 0012/0013 and 0020`. Without a leading zero, the number may be anything. */
const NEXT_NUMBER = new RegExp(String.raw`(?: ?[/+&] ?|,? and |, ?)(0\d{2,4})${NUMBER_END}`, 'uy');
const PATH_OR_URL = /[\p{L}\p{N}_@~.:/\\?&=%-]+/gu;
/** Matches `0012-queue` or `adr-12-queue`. */
const NUMBERED_NAME = /^(?:[a-z]{1,8}[-_])?\d{2,}[-_]\p{L}/u;

/** Reduces a path to its lowercase name and folder: `../adr/0012-Queue.md` gives `0012-queue` in `adr`. */
export function toCitedName(file: string): { readonly name: string; readonly folder: string | undefined } {
  const parts = file.toLowerCase().replace(RECORD_EXTENSION, '').split(/[/\\]/);
  const names = parts.filter((part) => !/^\.{0,2}$/.test(part));
  // Some teams give each record a folder of its own.
  if (isIndexPage(names.at(-1) ?? '')) names.pop();
  return { name: names.at(-1) ?? '', folder: names.at(-2) };
}

function parseWord(word: string): CitationTarget | undefined {
  const link = word.includes('://') ? parseEntryLink(word) : undefined;
  if (link !== undefined) return { kind: 'link', link };
  const file = word.replace(/\?.*|:\d{1,9}$/, '');
  const { name, folder } = toCitedName(file);
  // Two of these signs are enough. A site leaves out the extension, and a bare `setup.md` could be any file.
  const evidence = [NUMBERED_NAME.test(name), RECORD_EXTENSION.test(file), folder !== undefined];
  return evidence.filter(Boolean).length >= 2 ? { kind: 'path', name, folder } : undefined;
}

/** Finds paths and URLs first, then labels such as `WEB-12`, and then ADR and RFC numbers. No two of them overlap. */
function findInLine(text: string, line: number): Citation[] {
  const citations: Citation[] = [];
  for (const { 0: match, index: column } of text.matchAll(PATH_OR_URL)) {
    const word = match.replace(/(?<![.:?])[.:?]+$/, '');
    const target = /[./\\]/.test(word) ? parseWord(word) : undefined;
    if (target !== undefined) citations.push({ text: word, line, column, target });
  }

  const isTaken = (column: number): boolean =>
    citations.some((other) => other.column <= column && column < other.column + other.text.length);
  for (const { 0: label, index: column } of text.matchAll(LABEL)) {
    const number = isTaken(column) ? undefined : parseLabel(label);
    if (number !== undefined) citations.push({ text: label, line, column, target: { kind: 'number', number } });
  }

  for (const { 0: match, 1: series = '', 2: area, 3: digits, index: column } of text.matchAll(NUMBER)) {
    if (isTaken(column)) continue;
    const toTarget = (value = ''): CitationTarget => ({
      kind: 'number',
      number: { series: series.toLowerCase(), area: area?.toLowerCase(), value: Number(value) },
    });
    const closing = match.includes('(') && text[column + match.length] === ')' ? ')' : '';
    citations.push({ text: match + closing, line, column, target: toTarget(digits) });

    NEXT_NUMBER.lastIndex = column + match.length;
    for (let next = NEXT_NUMBER.exec(text); next !== null; next = NEXT_NUMBER.exec(text)) {
      const [, value = ''] = next;
      citations.push({ text: value, line, column: NEXT_NUMBER.lastIndex - value.length, target: toTarget(value) });
    }
  }

  return citations.sort((a, b) => a.column - b.column);
}

/** Builds a pattern for the words that may precede these records' numbers in a citation. */
export function buildSeriesPattern(labels: readonly string[]): string {
  const words = new Set(['adr', 'rfc']);
  for (const label of labels) {
    const [prefix] = /^(?!ADR|RFC)[A-Z]+-/.exec(label) ?? [];
    if (prefix !== undefined) words.add(prefix);
  }
  return [...words].join('|');
}

/**
 * Builds a pattern that matches every line that may cite one of these records, and rules out most others. It ignores
 * case, and is also a POSIX extended regular expression, for `git grep`.
 */
export const buildCitationHint = (labels: readonly string[]): string =>
  String.raw`${buildSeriesPattern(labels)}|[0-9][0-9][-_][^0-9 ]|\.(md|markdown|adoc|asciidoc|rst|html)|/e/[0-9]|ctx-hub/entry/`;
const HINT = new RegExp(buildCitationHint([]), 'i');

export const mayHaveCitation = (line: string): boolean =>
  line.length <= MAX_LINE_LENGTH && (HINT.test(line) || /[A-Z]-\d/.test(line));

export const splitLines = (text: string): string[] => text.split(/\r\n?|\n/);

/** @param firstLine the number of the first of these lines */
export function findCitations(lines: readonly string[], firstLine = 1): Citation[] {
  const citations: Citation[] = [];
  for (const [index, text] of lines.entries()) {
    if (!mayHaveCitation(text)) continue;
    for (const citation of findInLine(text, firstLine + index)) citations.push(citation);
  }
  return citations;
}

/** Splits the address of a project's folder into its repository and its path, because a link may name any branch. */
const FILES_URL = /^(.+?\/)(?:-\/)?(?:blob|src(?:\/branch)?)\/[^/]+(\/.*)$/;

function isInProject(url: string, filesUrl: string): boolean {
  const [, repository, folder = ''] = FILES_URL.exec(filesUrl.toLowerCase()) ?? [];
  return repository !== undefined && url.startsWith(repository) && url.includes(folder, repository.length);
}

const URL_AT_END = /https?:\/\/[^\s()<>"|]*$/;

/** Matches a text that ends like `see billing/`, and captures the word. */
const WORD_AND_SLASH_AT_END = /(?:^|[\s(`[])([a-z][a-z._-]{0,60})\/$/;

/** Matches the rest of a link's label and the start of its URL, as in `: Use a queue](https://example.com)`. */
const REST_OF_URL_LABEL = /^[^[\]]{0,200}\]\(<?https?:/;

/**
 * Whether a record's number, alone or in a file name, may be another project's, as in `billing/ADR-93`,
 * `[ADR 93](https://…)` or a URL. Many repositories have records with the same file name.
 * @param filesUrl see `FileVia`. Without it, no URL is known to be the project's.
 */
export function isExternalNumber(
  { target, column, text }: Citation,
  line: string,
  project: string | undefined,
  filesUrl = '',
): boolean {
  if (target.kind === 'link') return false;
  const end = column + text.length;

  const word = line.slice(line.lastIndexOf(' ', column) + 1, end);
  const [url] = URL_AT_END.exec(word.slice(-MAX_URL_LENGTH).toLowerCase()) ?? [];
  if (url !== undefined) return !isInProject(url, filesUrl);

  // A word and a slash before the number name a project, as in `billing/ADR-93`.
  const [, prefix] = WORD_AND_SLASH_AT_END.exec(line.slice(Math.max(0, column - 64), column)) ?? [];
  const isOtherProject = prefix !== undefined && prefix !== project && !/^(?:adr|rfc|decision|doc)s?$/.test(prefix);
  const isLabelOfUrl = REST_OF_URL_LABEL.test(line.slice(end));
  return isOtherProject || isLabelOfUrl;
}

/** Tools such as adr-tools and MADR give every repository a record with such a name. */
const BOILERPLATE_NAME = /record-architecture-decisions|use-markdown-[a-z-]{0,30}decision-records/;
const MAX_PATH_DEPTH = 12;

/** Lists the paths in a repository that a cited URL may end in, longest first. */
export function listUrlPaths({ target, text }: Citation): string[] {
  if (target.kind !== 'path' || BOILERPLATE_NAME.test(target.name)) return [];
  const names = /^https?:\/\/[^/]+\/([^?]+)/.exec(text)?.[1]?.split('/').slice(-MAX_PATH_DEPTH) ?? [];
  return names.map((_, index) => names.slice(index).join('/'));
}
