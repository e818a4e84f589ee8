/**
 * Checks a checkout's "decision log", which here means all of its ADRs, for duplicate numbers, broken links and
 * forgotten proposals. It checks either the whole log or what a change adds. It needs no rule and no `.context`.
 */

import fs from 'node:fs';
import path from 'node:path';
import { isImportable } from '../../documents/records/formats/source-locations';
import { getFileNumber } from '../../documents/records/number';
import { getTopic, listSeries, type NamedRecord, type Series } from '../../documents/records/series';
import { listTreeEntries } from '../../machine/git/committed-tree';
import { findMergeTimes } from '../../machine/git/merge-times';
import { overlaps } from '../../reading/code-links/follow-lines';
import {
  findDuplicateNumbers,
  findOvertaken,
  hasPath,
  type LogFinding,
  toForgotten,
} from '../../reading/review/log-findings';
import type { EntryView } from '../../reading/view/entry-view';
import type { Catalog } from '../catalog/catalog';
import { findFreeNumbers, splitRecordPath } from '../records/numbering';
import { readChange } from './change-decisions';
import { createLinkReporter, listRecordLinks, type LocalRecord } from './record-links';

const selectRecords = (entries: readonly EntryView[]): LocalRecord[] =>
  entries.filter(hasPath).filter(({ isRecord }) => isRecord === true);

/** Suggests a number for each duplicate, starting with the one that a new record would get. */
async function reportDuplicates(
  catalog: Catalog,
  allSeries: readonly Series<NamedRecord>[],
  isNew?: (record: NamedRecord) => boolean,
): Promise<LogFinding[]> {
  const { root } = catalog.paths;
  const onNotice = catalog.options.onWarning;
  const findings: LogFinding[] = [];
  for (const series of allSeries) {
    const duplicates = findDuplicateNumbers(series, isNew);
    if (duplicates[0] === undefined) continue;

    const [folder] = splitRecordPath(duplicates[0].file);
    const sharedPaths = await catalog.listSharedRecordPaths();
    const numbers = await findFreeNumbers(duplicates.length, { root, folder, series, sharedPaths, onNotice });
    for (const [index, { file, label, other }] of duplicates.entries())
      findings.push({ kind: 'duplicate_number', file, line: 1, label, other, next: numbers[index] ?? 0 });
  }
  return findings;
}

/** @param entries the project's */
export async function checkLog(catalog: Catalog, entries: readonly EntryView[]): Promise<LogFinding[]> {
  const { root } = catalog.paths;
  const records = selectRecords(entries);
  if (records.length === 0) return [];

  const files = new Set(records.map((record) => record.path));
  const allSeries = listSeries(records);
  const overtaken = [...findOvertaken(allSeries)].reverse();
  const [links, mergeTimes] = await Promise.all([
    listRecordLinks(catalog, records),
    findMergeTimes(
      root,
      overtaken.map(([record]) => record.path),
    ),
  ]);

  const exists = (file: string): boolean => files.has(file) || fs.existsSync(path.join(root, file));
  const duplicates = await reportDuplicates(catalog, allSeries);
  const brokenLinks = links
    .filter(({ candidates }) => !candidates.some(exists))
    .map(createLinkReporter(root, [...files]));

  const forgottenProposals: LogFinding[] = [];
  for (const [{ path: file, title }, later] of overtaken) {
    const forgotten = toForgotten(later, mergeTimes.get(file), Date.now());
    if (forgotten === undefined) continue;
    forgottenProposals.push({ kind: 'forgotten_proposal', file, line: 1, title, ...forgotten });
  }
  return [...duplicates, ...brokenLinks, ...forgottenProposals];
}

/**
 * Labels another commit's files like the records whose names have the same form, without reading them. If
 * `0007-cache.md` is `ADR-7`, then `0008-queue.md` becomes `ADR-8`.
 */
function labelFiles(files: readonly string[], records: readonly NamedRecord[]): NamedRecord[] {
  const getForm = (file: string): string => JSON.stringify({ ...getFileNumber(file), value: 0 });
  const prefixesByForm = new Map<string, string>();
  for (const { path: file, label } of records) {
    if (label) prefixesByForm.set(getForm(file), label.replace(/(?<=-)\d+$/, ''));
  }

  const labeledFiles: NamedRecord[] = [];
  for (const file of files) {
    const number = isImportable(file) ? getFileNumber(file) : undefined;
    const prefix = prefixesByForm.get(getForm(file));
    if (number === undefined || prefix === undefined) continue;
    labeledFiles.push({ path: file, label: `${prefix}${number.value}` });
  }
  return labeledFiles;
}

/** Returns `docs` for a record in `docs/adr`, and `.` for one in the project's root. */
function getTopFolder(record: NamedRecord): string {
  const [topFolder = ''] = getTopic(record.path).split('/', 1);
  return topFolder === '' ? '.' : topFolder;
}

/**
 * Finds the warnings that the log would gain if a change were merged into its base as that is now.
 * @param diffArgs the result of `buildDiffArgs` for that base
 */
export async function checkLogChange(
  catalog: Catalog,
  base: string,
  diffArgs: readonly string[],
): Promise<LogFinding[]> {
  const { root } = catalog.paths;
  const records = selectRecords(await catalog.listOwn(['decision']));
  if (records.length === 0) return [];
  const changes = await readChange(root, diffArgs);
  if (changes.size === 0) return [];

  // Work out which records a merge would leave.
  const topFolders = [...new Set(records.map(getTopFolder))];
  const listFiles = async (commit = ''): Promise<ReadonlySet<string>> =>
    new Set((await listTreeEntries(root, commit, topFolders)).map((entry) => entry.path));
  const filesAtMergeBase = await listFiles(diffArgs.at(-1));
  const filesAtBase = await listFiles(base);

  const isHere = (file: string): boolean => fs.existsSync(path.join(root, file));
  // A merge drops a file that either side deleted, and keeps one that either side added.
  const survivesMerge = (file: string): boolean =>
    filesAtMergeBase.has(file) ? filesAtBase.has(file) && isHere(file) : filesAtBase.has(file) || isHere(file);
  const addedOnlyAtBase = [...filesAtBase].filter((file) => !filesAtMergeBase.has(file) && !isHere(file));
  const recordsAddedAtBase = labelFiles(addedOnlyAtBase, records);
  const merged = [...records.filter((record) => survivesMerge(record.path)), ...recordsAddedAtBase];

  const report = createLinkReporter(
    root,
    merged.map((record) => record.path),
  );
  // Report a broken link only if the change has written it, or has broken it.
  const brokenLinks: LogFinding[] = [];
  for (const link of await listRecordLinks(catalog, records)) {
    if (link.candidates.some(survivesMerge)) continue;
    const finding = report(link);
    const { isUntracked = false, ranges = [] } = changes.get(link.file) ?? {};
    const isWrittenByChange =
      isUntracked || ranges.some((range) => overlaps(range, { start: finding.line, end: finding.line }));
    const worksAtBase = link.candidates.some((file) => filesAtBase.has(file));
    if (isWrittenByChange || worksAtBase) brokenLinks.push(finding);
  }

  const duplicates = await reportDuplicates(catalog, listSeries(merged), (record) => !filesAtBase.has(record.path));
  return [...duplicates, ...brokenLinks];
}
