/**
 * Erases entry content from the files in a data directory (docs/reference/protocol/entries.md#redaction).
 * `entries.redacting` journals the work so that the next start can finish it. The steps are: write the journal, delete
 * the checkpoint (which would no longer match), blank copies of the content in other files, and finally blank the
 * content in the log.
 */

import path from 'node:path';
import { tryParseJson } from '../../core/base/try-parse-json';
import { entryKey, type Mark } from '../../core/model/entry/entry';
import {
  readAscii,
  CONTENT_HASH_CHARS,
  findStringEnd,
  findLogLines,
  LF,
  type LineParts,
  readEntryName,
  SPACE,
} from '../../core/model/protocol/log-line';
import type { DataFiles } from '../data-dir/data-directory';
import type { Disk, DiskFile } from '../data-dir/disk';
import {
  closeAfter,
  readFully,
  readWholeFile,
  removeIfExists,
  replaceWholeFile,
  writeFully,
} from '../data-dir/durable-file';
import {
  CONTENT_PREFIX,
  filterValidLocations,
  readPendingRedaction,
  type TextLocation,
} from './integrity/interrupted-writes';
import { readFileChunks } from './integrity/read-chunks';
import { parseMarks, parseTail } from './log-reader';
import { findQuarantinedVersions, type VersionLink } from './quarantined-versions';

export function locateText(bytes: Uint8Array, parts: LineParts, offset: number): TextLocation {
  const { start, contentStart, contentEnd, contentHashStart } = parts;
  return {
    ...readEntryName(bytes, parts),
    supersedes: parseTail(bytes, parts).supersedes,
    offset: offset + contentStart - start,
    length: contentEnd - contentStart,
    content_sha256: readAscii(bytes, contentHashStart, contentHashStart + CONTENT_HASH_CHARS),
  };
}

/** Journals the locations to blank. The journal must be durable before the log is modified. */
export async function beginRedaction(disk: Disk, files: DataFiles, locations: readonly TextLocation[]): Promise<void> {
  const pendingLocations = (await readPendingRedaction(disk, files)) ?? [];
  await replaceWholeFile(
    disk,
    files.redactionJournal,
    Buffer.from(JSON.stringify([...pendingLocations, ...locations])),
  );
  await removeIfExists(disk, files.index);
  await disk.syncFolder(files.folder);
}

type Range = Pick<TextLocation, 'offset' | 'length'>;

/**
 * Overwrites content with spaces. The caller must have checked that each range contains either the original content or
 * a partly blanked version of it.
 */
export async function blankTexts(log: DiskFile, locations: readonly Range[]): Promise<void> {
  for (const { offset, length } of locations) await writeFully(log, new Uint8Array(length).fill(SPACE), offset);
  await log.sync();
}

export async function endRedaction(disk: Disk, files: DataFiles): Promise<void> {
  await removeIfExists(disk, files.redactionJournal);
  await disk.syncFolder(files.folder);
}

/** Finishes an interrupted redaction. Call this before reading the log, because content may be partly blanked. */
export async function resumeRedaction(disk: Disk, files: DataFiles): Promise<void> {
  const locations = await readPendingRedaction(disk, files);
  if (locations === undefined || (await disk.stat(files.entries)) === undefined) return;
  await removeIfExists(disk, files.index);
  await closeAfter(await disk.open(files.entries, 'update'), async (log) => {
    const validLocations = await filterValidLocations(log, locations);
    await blankCopies(disk, files, validLocations, ({ offset, length }) => readFully(log, offset, length));
    await blankTexts(log, validLocations);
  });
}

export const getRedactedSequences = (marks: readonly Mark[]): readonly number[] =>
  marks.filter(({ kind }) => kind === 'redacted').flatMap(({ sequences = [] }) => sequences);

export async function readRedactedSequences(disk: Disk, files: DataFiles): Promise<ReadonlySet<number>> {
  const sequences = new Set<number>();
  for await (const { bytes } of readFileChunks(disk, files.entries)) {
    for (const sequence of getRedactedSequences(parseMarks(bytes))) sequences.add(sequence);
  }
  return sequences;
}

const CONTENT_SUFFIX = Buffer.from('","content_sha256":"');

/**
 * Blanks redacted content, including partly blanked content, in a copy of the log.
 * @param redactedSequences the sequence numbers to redact
 */
export async function redactCopy(disk: Disk, files: DataFiles, redactedSequences: ReadonlySet<number>): Promise<void> {
  if (redactedSequences.size === 0) return;
  const locations: Range[] = [];
  for await (const { bytes, offset } of readFileChunks(disk, files.entries)) {
    for (const [start, end] of findLogLines(bytes)) {
      const textStart = bytes.indexOf(CONTENT_PREFIX, start) + CONTENT_PREFIX.length;
      // Search for the next field rather than the closing quote, because the backslash before an escaped quote may
      // already be blanked.
      const textEnd = bytes.indexOf(CONTENT_SUFFIX, textStart);
      if (textEnd === -1 || textEnd > end) continue;
      const sequence = /"sequence":(\d+)/.exec(bytes.toString('latin1', textEnd, end))?.[1];
      if (redactedSequences.has(Number(sequence)))
        locations.push({ offset: offset + textStart, length: textEnd - textStart });
    }
  }
  await closeAfter(await disk.open(files.entries, 'update'), (copy) => blankTexts(copy, locations));
}

/** Other files that can contain copies of entries. */
const COPY_FILE_PATTERN = /^entries\.jsonl\.(partial-.+|quarantine|rejected|restoring|new)$/;
const DISCARDED_FILE = path.join('raft', 'discarded.jsonl');

/**
 * Blanks copies of the content in other files. Call this before blanking the log, because the original content is
 * needed to find copies whose ID is corrupt.
 */
export async function blankCopies(
  disk: Disk,
  files: DataFiles,
  locations: readonly TextLocation[],
  readContent: (location: TextLocation) => Promise<Uint8Array>,
): Promise<void> {
  const names = (await disk.list(files.folder)).filter((name) => COPY_FILE_PATTERN.test(name));
  let texts: readonly (readonly [TextLocation, Uint8Array])[] | undefined;
  for (const name of [...names, DISCARDED_FILE]) {
    const copyFile = path.join(files.folder, name);
    const bytes = await readWholeFile(disk, copyFile);
    if (bytes === undefined || bytes.length === 0) continue;
    texts ??= await Promise.all(locations.map(async (location) => [location, await readContent(location)] as const));
    const ranges = texts.flatMap(([location, text]) => findCopies(bytes, location, text));
    for (const version of findOtherVersions(name, bytes, locations)) ranges.push(...findCopiesById(bytes, version));
    if (ranges.length > 0) await closeAfter(await disk.open(copyFile, 'update'), (file) => blankTexts(file, ranges));
  }
}

/** Finds the versions of erased entries that only this file has. */
function findOtherVersions(
  name: string,
  bytes: Buffer,
  erasedVersions: readonly VersionLink[],
): readonly VersionLink[] {
  if (name.endsWith('.quarantine')) return findQuarantinedVersions(bytes, erasedVersions);
  return name === DISCARDED_FILE || name.endsWith('.rejected') ? findUncommittedEdits(bytes, erasedVersions) : [];
}

/**
 * Finds the later versions of erased ones among a node's discarded entries. They were written before the erasure, so
 * they may have its text, and the entrance would reject them.
 */
function findUncommittedEdits(bytes: Buffer, erasedVersions: readonly VersionLink[]): VersionLink[] {
  const lines = bytes.toString('utf8').split('\n');
  const versions = lines.map((line) => tryParseJson(line) as VersionLink | undefined);
  const erasedKeys = new Set(erasedVersions.map(entryKey));
  const edits: VersionLink[] = [];
  // A node stores an edit after the version that it supersedes.
  for (const version of versions) {
    if (version?.supersedes === undefined) continue;
    if (!erasedKeys.has(entryKey({ origin: version.origin, id: version.supersedes }))) continue;
    erasedKeys.add(entryKey(version));
    edits.push(version);
  }
  return edits;
}

/** Finds the content of a version's lines, including torn ones. */
function findCopiesById(bytes: Buffer, { id, origin }: VersionLink): Range[] {
  const ranges: Range[] = [];
  const idPrefix = Buffer.from(`{"id":"${id}",`);
  for (
    let matchOffset = bytes.indexOf(idPrefix);
    matchOffset !== -1;
    matchOffset = bytes.indexOf(idPrefix, matchOffset + 1)
  ) {
    const newlineIndex = bytes.indexOf(LF, matchOffset);
    const lineEnd = newlineIndex === -1 ? bytes.length : newlineIndex;
    const contentFieldOffset = bytes.indexOf(CONTENT_PREFIX, matchOffset);
    if (contentFieldOffset === -1 || contentFieldOffset >= lineEnd) continue;
    const offset = contentFieldOffset + CONTENT_PREFIX.length;
    const closingQuote = findStringEnd(bytes.subarray(0, lineEnd), offset);
    // A discarded entry has its origin before the content, and a log line after it.
    const statedOrigin = /"origin":"([^"]*)"/.exec(bytes.toString('utf8', matchOffset, lineEnd))?.[1] ?? origin;
    if (statedOrigin === origin)
      ranges.push({ offset, length: (closingQuote === -1 ? lineEnd : closingQuote) - offset });
  }
  return ranges;
}

/** Finds copies of an entry. If a line's ID is corrupt, the line is matched by content instead. */
function findCopies(bytes: Buffer, version: VersionLink, text: Uint8Array): readonly Range[] {
  const ranges = findCopiesById(bytes, version);
  const contentField = Buffer.concat([CONTENT_PREFIX, text, Buffer.from('"')]);
  for (
    let matchOffset = bytes.indexOf(contentField);
    matchOffset !== -1;
    matchOffset = bytes.indexOf(contentField, matchOffset + contentField.length)
  ) {
    ranges.push({ offset: matchOffset + CONTENT_PREFIX.length, length: text.length });
  }
  return ranges;
}
