/**
 * `.context/imported.jsonl`, which records the source of each imported entry. The file is committed, so any later
 * import can distinguish changes in the source from local edits.
 *
 * Here, a "record" is a line of that file, and not an ADR. There is one for each entry, and each source file also has a
 * line with the hash of its whole text.
 */

import path from 'node:path';
import { isString, objectOf, optional } from '../../base/shape';
import { tryParseJson } from '../../base/try-parse-json';
import { writeFileAtomic } from '../../machine/files/atomic-file';
import { readRegularFile } from '../../machine/files/regular-file';
import { sha256 } from '../../machine/files/sha256';
import { compareStrings, toLf } from '../../model/context-files/fields';
import { toHashedForm } from '../../stored-forms/hashed-form';
import type { ProjectPaths } from './project-directory';

/** A stored record may have only `sha256`, the hash of the exact content. */
export interface ImportRecord {
  readonly id: string;
  readonly source: string;
  readonly sha256: string;
  readonly unformatted?: string | undefined;
  /** The `unformatted` hash without the references to other ADRs, if the content has any. */
  readonly unlinked?: string | undefined;
}

const isImportRecord = objectOf<ImportRecord>({
  id: isString,
  source: isString,
  sha256: isString,
  unformatted: optional(isString),
  unlinked: optional(isString),
});

/** Matches the line with the hash of a whole source file. See {@link formatSourceLine}. */
const SOURCE_LINE = /^\{"source":[^\n]*\n/gm;
const hasSource = objectOf({ source: isString });

function parseSource(line: string): string | undefined {
  const value = tryParseJson(line);
  return hasSource(value) ? value.source : undefined;
}

/** The records by entry ID. */
export type ImportHistory = ReadonlyMap<string, ImportRecord>;

const hashContent = (content: string): string => sha256('hex', content).slice(0, 32);

/** Returns a record's `unformatted` hash, which stays the same when a formatter rewrites the content. */
export const hashUnformatted = (content: string): string => hashContent(toHashedForm(content));

export const createImportRecord = (
  id: string,
  source: string,
  content: string,
  unlinkedContent?: string,
): ImportRecord => ({
  id,
  source,
  sha256: hashContent(content),
  unformatted: hashUnformatted(content),
  ...(unlinkedContent !== undefined && { unlinked: hashUnformatted(unlinkedContent) }),
});

/** Whether the content is what the record describes, apart from formatting. */
export const matchesImportRecord = (record: ImportRecord | undefined, content: string): boolean =>
  record?.sha256 === hashContent(content) || record?.unformatted === hashUnformatted(content);

export const getImportHistoryPath = ({ contextDir }: ProjectPaths): string => path.join(contextDir, 'imported.jsonl');

/**
 * Returns the line that records a source's text, so that a query can tell without parsing it that it hasn't changed.
 */
export const formatSourceLine = (source: string, text: string): string =>
  `${JSON.stringify({ source, file: hashContent(toLf(text)) })}\n`;

export const readImportHistoryText = async (paths: ProjectPaths): Promise<string> =>
  (await readRegularFile(getImportHistoryPath(paths)))?.bytes.toString('utf8') ?? '';

/** Ignores any lines that were corrupted by a Git merge. */
export function parseImportHistory(text: string): ImportHistory {
  const lines = text.split('\n').filter((line) => line !== '');
  const records = lines.map(tryParseJson).filter(isImportRecord);
  // `findImportRecord` finds a record by the start of its line, so the ID must be written first.
  return new Map(records.map(({ id, ...fields }) => [id, { id, ...fields }]));
}

export const readImportHistory = async (paths: ProjectPaths): Promise<ImportHistory> =>
  parseImportHistory(await readImportHistoryText(paths));

/**
 * Records that ctx itself has made the same change to these sources and to their entries, so that it isn't reported as
 * a change to import. A source that had already changed since its import stays reported.
 */
export async function recordSourceEdits(
  paths: ProjectPaths,
  edits: readonly { readonly path: string; readonly text: string; readonly previousText?: string }[],
): Promise<void> {
  const oldText = await readImportHistoryText(paths);
  let text = oldText;
  for (const edit of edits) {
    // An import reads the file without its byte order mark.
    const toLine = (sourceText = ''): string => formatSourceLine(edit.path, sourceText.replace(/^\uFEFF/, '')).trim();
    text = text.replace(toLine(edit.previousText), () => toLine(edit.text));
  }
  if (text !== oldText) await writeFileAtomic(getImportHistoryPath(paths), text);
}

/** @param textsBySource the files that this import has read */
export async function writeImportHistory(
  paths: ProjectPaths,
  history: ImportHistory,
  textsBySource: ReadonlyMap<string, string>,
): Promise<void> {
  const oldText = await readImportHistoryText(paths);
  const sourceLines = new Map((oldText.match(SOURCE_LINE) ?? []).map((line) => [parseSource(line), line]));
  for (const [source, text] of textsBySource) sourceLines.set(source, formatSourceLine(source, text));

  const sortedRecords = [...history.values()].sort(
    (a, b) => compareStrings(a.source, b.source) || compareStrings(a.id, b.id),
  );
  // Each source's hash has a line of its own after its records, so that a change to the source doesn't touch the
  // records of unchanged entries, which Git would then have to merge.
  const text = [...Map.groupBy(sortedRecords, ({ source }) => source)]
    .flatMap(([source, records]) => [
      ...records.map((record) => `${JSON.stringify(record)}\n`),
      sourceLines.get(source),
    ])
    .join('');

  // The hashes alone are no reason to change a file that was saved without them.
  if (text !== oldText && text.replaceAll(SOURCE_LINE, '') !== oldText)
    await writeFileAtomic(getImportHistoryPath(paths), text);
}
