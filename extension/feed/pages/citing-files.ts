/** Finds the files in a checkout whose code cites one of its records. */

import path from 'node:path';
import { onHubError } from '../../../core/base/errors';
import type { Catalog } from '../../../core/client/catalog/catalog';
import { CodeLinks } from '../../../core/client/catalog/code-links';
import { readCodeText } from '../../../core/client/project/code-file';
import { parseLabel } from '../../../core/documents/records/number';
import { listMatchingFiles } from '../../../core/machine/git/grep';
import { findRepositoryRoot } from '../../../core/machine/git/repository';
import { buildSeriesPattern, findCitations, toCitedName } from '../../../core/reading/code-links/citations';
import { isCode } from '../../../core/reading/code-links/file-links';
import { createMentionTest } from '../../../core/reading/code-links/mentions';
import type { EntryView } from '../../../core/reading/view/entry-view';

export interface CitingFile {
  /** Relative to the project, with forward slashes. */
  readonly file: string;
  /** The line of its first citation, from 1. */
  readonly line: number;
  readonly count: number;
}

export interface CitingFiles {
  /** The file with the most citations comes first. */
  readonly files: readonly CitingFile[];
  /** Why the list may lack files. */
  readonly problem?: string | undefined;
}

const MAX_READ_FILES = 500;

/** Lists the files that have the record's number or name. Most of them cite it. */
async function listCandidates(root: string, { label = '', path: file = '', number }: EntryView): Promise<string[]> {
  const value = parseLabel(label)?.value;
  const { name } = toCitedName(file);
  const patterns: string[] = [];
  // These patterns match a label such as `ADR-012`, the file's name, and a link that ends in `/e/12`.
  if (value !== undefined) patterns.push(`(${buildSeriesPattern([label])})(.*[^0-9])?0*${value}([^0-9]|$)`);
  if (name !== '') patterns.push(name.replaceAll(/[^\p{L}\p{N}_-]/gu, '.'));
  if (number !== undefined) patterns.push(`/(e|entry/[^/]+)/${number}([^0-9]|$)`);
  if (patterns.length === 0) return [];

  // Markdown isn't code, and the records themselves would take most of the time.
  return (await listMatchingFiles(root, patterns, [':(exclude)*.md'])).filter(isCode);
}

async function search(catalog: Catalog, record: EntryView): Promise<CitingFiles> {
  const { root } = catalog.paths;
  const candidates = findRepositoryRoot(root) === undefined ? [] : await listCandidates(root, record);
  if (candidates.length === 0) return { files: [] };

  // Also load the other records with the same number, because they make a citation ambiguous.
  const links = await CodeLinks.load(catalog, { isCandidate: createMentionTest(record), followsLines: false });
  const isRecord = ({ path: file, label }: EntryView): boolean => file === record.path && label === record.label;
  const files: CitingFile[] = [];
  for (const file of candidates.slice(0, MAX_READ_FILES)) {
    const { lines } = readCodeText(path.join(root, file));
    const cited = await links.findCited(file, findCitations(lines), { lines });
    const citingLines = cited
      .filter(({ entry, isAmbiguous }) => isRecord(entry) && isAmbiguous !== true)
      .map(({ citation }) => citation?.line)
      .filter((citingLine) => citingLine !== undefined);
    const [line] = citingLines;
    if (line !== undefined) files.push({ file, line, count: new Set(citingLines).size });
  }

  const problem = candidates.length > MAX_READ_FILES ? `Only ${MAX_READ_FILES} files were read.` : undefined;
  return { files: files.sort((a, b) => b.count - a.count), problem };
}

/** Finds the files that cite a record. The search uses Git, so it finds none outside a repository. */
export const findCitingFiles = (catalog: Catalog, record: EntryView): Promise<CitingFiles> =>
  search(catalog, record).catch(
    onHubError(({ message }) => ({ files: [], problem: `Can't search the code. ${message}` })),
  );
