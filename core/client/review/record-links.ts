/** Finds the links to decision records that lead nowhere, in other records and in code. */

import path from 'node:path';
import { onHubError } from '../../base/errors';
import { lazy } from '../../base/lazy';
import { getParent } from '../../base/parent-folder';
import { isImportable } from '../../documents/records/formats/source-locations';
import { getName, isSerialName, toNameWords } from '../../documents/records/paths';
import type { NamedRecord } from '../../documents/records/series';
import { findMatchingLines } from '../../machine/git/grep';
import { findRepositoryRoot } from '../../machine/git/repository';
import { parseRecordContent } from '../../model/fields/record-content';
import { findCitations } from '../../reading/code-links/citations';
import { isCode } from '../../reading/code-links/file-links';
import type { LogFinding } from '../../reading/review/log-findings';
import type { EntryView } from '../../reading/view/entry-view';
import { isTestPath } from '../../rules/syntax/test-code';
import type { Catalog } from '../catalog/catalog';
import { NOT_CODE, readLines } from './change-decisions';

export type LocalRecord = EntryView & NamedRecord;

export interface RecordLink {
  readonly file: string;
  /** Unknown for a record, until the link turns out to be broken. */
  readonly line?: number;
  readonly target: string;
  /** The files that the target may mean. Code often leaves out the first folders. */
  readonly candidates: readonly string[];
}

/** A `git grep` pattern for a path to a numbered document, such as `/0007-cache.md`. */
const CITED_PATH = String.raw`/[^/ ]*[0-9][0-9][^/ ]*\.(md|markdown|adoc|rst)`;
/** Matches a name that is only an example, such as `0001-title.md`, `0001-xxx.md` or `{number}.md`. */
const PLACEHOLDER = /\.\.\.|…|(?:^|\d[-_])(?:example|template|title|slug|foo|x+)\.|[{<*]/i;

const isRecordName = (file: string): boolean =>
  isImportable(file) && isSerialName(getName(file)) && !PLACEHOLDER.test(getName(file));
const endsWithPath = (file: string, end: string): boolean => `/${file}`.endsWith(`/${end}`);

async function listCitedPaths({ paths: { root }, warn }: Catalog): Promise<Omit<RecordLink, 'candidates'>[]> {
  if (findRepositoryRoot(root) === undefined) return [];
  const result = await findMatchingLines(root, CITED_PATH, NOT_CODE).catch(onHubError(() => undefined));
  if (result === undefined || result.hasFailed) warn('Skipped the paths that code cites, because "git grep" failed.');
  return (result?.lines ?? [])
    .filter(({ file }) => isCode(file) && !isTestPath(file) && !/fixture/i.test(file))
    .flatMap(({ file, line, text }) =>
      findCitations([text]).map((citation) => ({
        file,
        line,
        // "../adr/0007-cache.md:12" -> "adr/0007-cache.md"
        target: citation.text.replace(/^(?:\.{0,2}\/)+|:\d+$/g, ''),
      })),
    );
}

export async function listRecordLinks(catalog: Catalog, records: readonly LocalRecord[]): Promise<RecordLink[]> {
  const folders = [...new Set(records.map((record) => getParent(record.path)))];
  const folderNames = new Set(folders.map(getName));
  const fileNames = new Set(records.map((record) => getName(record.path)));
  const isInLog = (target: string): boolean =>
    folderNames.has(getName(getParent(target))) || fileNames.has(getName(target));
  // Lists the full paths that a shortened one may mean: "adr/0007-cache.md" -> "docs/adr/0007-cache.md".
  const complete = (target: string): string[] =>
    folders
      .filter((folder) => endsWithPath(folder, getParent(target)))
      .map((folder) => path.posix.join(folder, getName(target)));

  // The field lists paths in backticks: "`a.md`, `b.md`".
  const inRecords = records.flatMap(({ path: file, content }) =>
    (parseRecordContent(content)?.fields.get('Links')?.slice(1, -1).split('`, `') ?? [])
      .filter((target) => isRecordName(target) && isInLog(target))
      .map((target) => ({ file, target, candidates: [target, ...complete(target)] })),
  );

  const inCode = (await listCitedPaths(catalog))
    .filter(({ target }) => isRecordName(target))
    .map((link) => ({ ...link, candidates: complete(link.target) }));
  return [...inRecords, ...inCode.filter(({ candidates }) => candidates.length > 0)];
}

/**
 * Creates a function that describes a broken link.
 * @param files the records, of which one may be meant
 */
export function createLinkReporter(root: string, files: readonly string[]): (link: RecordLink) => LogFinding {
  // Suggest the only record with the same words in its name, or else the only one with the same number.
  const getWords = (file: string): string => toNameWords(getName(file).replace(/^\D*[\d-]+/, ''));
  const getDigits = (file: string): string | undefined => /^\D*\d[\d-]*\d/.exec(getName(file))?.[0];
  const listIndexes = lazy(() =>
    [getWords, getDigits].map((getPart) => ({ getPart, filesByPart: Map.groupBy(files, getPart) })),
  );
  return ({ file, line, target }) => {
    const matches = listIndexes().map(({ getPart, filesByPart }) =>
      (filesByPart.get(getPart(target)) ?? []).filter((match) => match !== file),
    );
    const findLine = (): number => readLines(root, file).findIndex((text) => text.includes(getName(target))) + 1;
    const suggestion = matches.find(({ length }) => length === 1)?.[0];
    return { kind: 'broken_link', file, line: line ?? Math.max(1, findLine()), target, suggestion };
  };
}
