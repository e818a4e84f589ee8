/**
 * Builds the search index of a working tree's guides for `guide-index.ts`: it chooses the pages, parses them and counts
 * their terms. A guide whose file hasn't changed is taken from the previous index.
 */

import fs from 'node:fs';
import path from 'node:path';
import { setImmediate as yieldToEvents } from 'node:timers/promises';
import { HubError } from '../../base/errors';
import { findGuides, listPages, type Pages } from '../../documents/guides/find-guides';
import { toGuideName, toSearchableText } from '../../documents/guides/guide';
import { MAX_GUIDE_BYTES } from '../../documents/guides/limits';
import { countOmissions } from '../../documents/guides/page-summary';
import { parseGuide } from '../../documents/guides/parse-guide';
import { SETTINGS_FILE } from '../../documents/records/paths';
import type { FileTree, SkippedFile } from '../../documents/records/record';
import { toRelativePath } from '../../machine/files/relative-path';
import { countEntryTerms, TermTableBuilder } from '../../reading/search/term-table';
import type { ProjectPaths } from '../project/project-directory';
import type { RecordSet } from '../records/load-records';
import { readOnDemand, readRecordBytes } from '../records/record-bytes';
import { digestProjectFile, readStamp, type WatchedPath } from '../records/watched-paths';
import { isInsideFolder } from '../rules/rule-projects';
import type { GuideIndex, IndexedGuide, ProgressListener } from './indexed-guide';

/** Progress is reported from this many guides or bytes. Less than that is read in about half a second. */
const MIN_SLOW_COUNT = 200;
const MIN_SLOW_BYTES = 1024 * 1024;

const createReader =
  (root: string): FileTree['read'] =>
  (files, maxBytes) =>
    readOnDemand(files, (file) => readRecordBytes(root, file, maxBytes));

export function listCheckoutPages({ root }: ProjectPaths, { documents, recordFiles }: RecordSet): Promise<Pages> {
  const hasSettings = fs.existsSync(path.join(root, SETTINGS_FILE));
  const paths = hasSettings ? [SETTINGS_FILE, ...documents.files] : documents.files;
  return listPages({ paths, read: createReader(root) }, recordFiles.taken);
}

function readSize(file: string): number {
  try {
    return fs.lstatSync(file).size;
  } catch {
    return 0; // Reading the file reports the cause.
  }
}

/**
 * Explains why a symbolic link is skipped. One within the project is harmless, because its target is judged under its
 * own name.
 * @returns undefined for other files
 */
export function describeLink(root: string, file: string): SkippedFile | undefined {
  try {
    if (!fs.lstatSync(path.join(root, file)).isSymbolicLink()) return undefined;
    const target = toRelativePath(fs.realpathSync(root), fs.realpathSync(path.join(root, file)));
    return isInsideFolder(target)
      ? { path: file, message: `It is only a link to ${target || '.'}.`, isError: false }
      : { path: file, message: "It is a link out of the project, which ctx doesn't follow.", isError: true };
  } catch {
    return undefined;
  }
}

/** Call this before reading the file, so that a change in between is noticed next time. */
function watchFile(root: string, name: string, previous: WatchedPath | undefined): WatchedPath {
  const stamp = readStamp(path.join(root, name));
  return stamp !== '' && stamp === previous?.[1] ? previous : [name, stamp, digestProjectFile(path.join(root, name))];
}

/** @param previous supplies the guides whose files haven't changed */
export async function readGuides(
  project: ProjectPaths,
  records: RecordSet,
  previous: GuideIndex | undefined,
  onProgress?: ProgressListener,
): Promise<GuideIndex> {
  const { root } = project;
  const getSize = (file: string): number => readSize(path.join(root, file));
  const previousFiles = new Map(previous?.files.map((watched) => [watched[0], watched]));
  const files: WatchedPath[] = [];
  // The choice depends on every file whose size was needed, including the first that doesn't fit.
  const watchSize = (file: string): number => {
    files.push(watchFile(root, file, previousFiles.get(file)));
    return getSize(file);
  };

  const pages = await listCheckoutPages(project, records);
  const fileAccess = { read: createReader(root), readSizes: () => Promise.resolve(watchSize) };
  const { paths, leftOut, notes } = await findGuides(pages, fileAccess);

  const unchangedFiles = files.filter(([name, , digest]) => previousFiles.get(name)?.[2] === digest);
  const unchanged = new Set(unchangedFiles.map(([name]) => name));
  const previousRows = new Map(previous?.guides.map((guide, row) => [guide.path, { guide, row }]));
  const changedFiles = new Set(paths.filter((file) => !unchanged.has(file) || !previousRows.has(file)));
  const changedBytes = [...changedFiles].reduce((sum, file) => sum + Math.min(getSize(file), MAX_GUIDE_BYTES), 0);
  const report = changedFiles.size >= MIN_SLOW_COUNT || changedBytes >= MIN_SLOW_BYTES ? onProgress : undefined;

  const guides: IndexedGuide[] = [];
  const terms = new TermTableBuilder();
  const skipped: SkippedFile[] = [];
  let readCount = 0;
  for (const file of paths) {
    const kept = changedFiles.has(file) ? undefined : previousRows.get(file);
    if (previous && kept) {
      guides.push(kept.guide);
      terms.copyRow(previous.readTerms(), kept.row);
      continue;
    }

    report?.(readCount++, changedFiles.size);
    // The editor and the MCP server have other work to do.
    await yieldToEvents();
    try {
      const guide = parseGuide(file, readRecordBytes(root, file, MAX_GUIDE_BYTES));
      if (guide === undefined) {
        skipped.push({ path: file, message: 'It has no text of its own.', isError: false });
        continue;
      }
      const text = toSearchableText(guide);
      guides.push({
        ...toGuideName(guide),
        length: text.content.length,
        readJson: () => JSON.stringify(guide),
      });
      terms.addRow(countEntryTerms(text));
    } catch (error) {
      if (!(error instanceof HubError)) throw error;
      skipped.push(describeLink(root, file) ?? { path: file, message: error.message, isError: true });
    }
  }
  report?.(readCount, changedFiles.size);

  const table = terms.build();
  return {
    guides,
    readTerms: () => table,
    skipped,
    omissions: countOmissions(leftOut.values()),
    readReasonsJson: () => JSON.stringify([...leftOut].map(([file, omission]) => [file, omission.leftOut])),
    warnings: [...pages.errors.map((error) => `Ignored a setting. ${error}`), ...notes],
    files,
  };
}
