/**
 * Erases entry content from the files in a data directory (PROTOCOL.md, section "Redaction"). `entries.redacting`
 * journals the work so that the next start can finish it. The steps are: write the journal, delete the checkpoint
 * (which would no longer match), blank copies of the content in other files, and finally blank the content in the log.
 */
import path from 'node:path';
import {
  readAscii,
  CONTENT_HASH_CHARS,
  findStringEnd,
  LF,
  type LineParts,
  readEntryName,
  SPACE,
} from '../../core/protocol/log-line';
import type { Mark } from '../../core/entry/entry';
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
import { readFileChunks } from './integrity/read-chunks';
import {
  CONTENT_PREFIX,
  filterValidLocations,
  readPendingRedaction,
  type TextLocation,
} from './integrity/interrupted-writes';
import { parseMarks } from './log-reader';

export function locateText(bytes: Uint8Array, parts: LineParts, offset: number): TextLocation {
  const { start, contentStart, contentEnd, contentHashStart } = parts;
  return {
    ...readEntryName(bytes, parts),
    offset: offset + contentStart - start,
    length: contentEnd - contentStart,
    content_sha256: readAscii(bytes, contentHashStart, contentHashStart + CONTENT_HASH_CHARS),
  };
}

/** Journals the locations to blank. The journal must be durable before the log is modified. */
export async function beginRedaction(disk: Disk, files: DataFiles, places: readonly TextLocation[]): Promise<void> {
  const before = (await readPendingRedaction(disk, files)) ?? [];
  await replaceWholeFile(disk, files.redacting, Buffer.from(JSON.stringify([...before, ...places])));
  await removeIfExists(disk, files.index);
  await disk.syncFolder(files.folder);
}

type Range = Pick<TextLocation, 'offset' | 'length'>;

/**
 * Overwrites content with spaces. The caller must have checked that each range contains either the original content or
 * a partly blanked version of it.
 */
export async function blankTexts(log: DiskFile, places: readonly Range[]): Promise<void> {
  for (const { offset, length } of places) await writeFully(log, new Uint8Array(length).fill(SPACE), offset);
  await log.sync();
}

export async function endRedaction(disk: Disk, files: DataFiles): Promise<void> {
  await removeIfExists(disk, files.redacting);
  await disk.syncFolder(files.folder);
}

/** Finishes an interrupted redaction. Call this before reading the log, because content may be partly blanked. */
export async function resumeRedaction(disk: Disk, files: DataFiles): Promise<void> {
  const places = await readPendingRedaction(disk, files);
  if (places === undefined || (await disk.stat(files.entries)) === undefined) return;
  await removeIfExists(disk, files.index);
  await closeAfter(await disk.open(files.entries, 'update'), async (log) => {
    const there = await filterValidLocations(log, places);
    await blankCopies(disk, files, there, ({ offset, length }) => readFully(log, offset, length));
    await blankTexts(log, there);
  });
}

export const getRedactedSequences = (marks: readonly Mark[]): readonly number[] =>
  marks.flatMap(({ kind, sequences = [] }) => (kind === 'redacted' ? sequences : []));

export async function readRedactedSequences(disk: Disk, files: DataFiles): Promise<ReadonlySet<number>> {
  const found = new Set<number>();
  for await (const { bytes } of readFileChunks(disk, files.entries)) {
    for (const sequence of getRedactedSequences(parseMarks(bytes))) found.add(sequence);
  }
  return found;
}

const AFTER_TEXT = Buffer.from('","content_sha256":"');

/**
 * Blanks redacted content, including partly blanked content, in a copy of the log.
 * @param taken the sequence numbers to redact
 */
export async function redactCopy(disk: Disk, to: DataFiles, taken: ReadonlySet<number>): Promise<void> {
  if (taken.size === 0) return;
  const places: Range[] = [];
  for await (const { bytes, offset } of readFileChunks(disk, to.entries)) {
    for (let start = 0, end = bytes.indexOf(LF); end !== -1; start = end + 1, end = bytes.indexOf(LF, start)) {
      const text = bytes.indexOf(CONTENT_PREFIX, start) + CONTENT_PREFIX.length;
      // Search for the next field rather than the closing quote, because the backslash before an escaped quote may
      // already be blanked.
      const textEnd = bytes.indexOf(AFTER_TEXT, text);
      if (textEnd === -1 || textEnd > end) continue;
      const sequence = /"sequence":(\d+)/.exec(bytes.toString('latin1', textEnd, end))?.[1];
      if (taken.has(Number(sequence))) places.push({ offset: offset + text, length: textEnd - text });
    }
  }
  await closeAfter(await disk.open(to.entries, 'update'), (copy) => blankTexts(copy, places));
}

/** Other files that can contain copies of entries. */
const COPIES = /^entries\.jsonl\.(partial-.+|quarantine|rejected|restoring)$/;
const DISCARDED = path.join('raft', 'discarded.jsonl');

/**
 * Blanks copies of the content in other files. Call this before blanking the log, because the original content is
 * needed to find copies whose ID is corrupt.
 */
export async function blankCopies(
  disk: Disk,
  files: DataFiles,
  places: readonly TextLocation[],
  textAt: (place: TextLocation) => Promise<Uint8Array>,
): Promise<void> {
  const names = (await disk.list(files.folder)).filter((name) => COPIES.test(name));
  let texts: readonly (readonly [TextLocation, Uint8Array])[] | undefined;
  for (const name of [...names, DISCARDED]) {
    const copy = path.join(files.folder, name);
    const bytes = await readWholeFile(disk, copy);
    if (bytes === undefined || bytes.length === 0) continue;
    texts ??= await Promise.all(places.map(async (place) => [place, await textAt(place)] as const));
    const found = texts.flatMap(([place, text]) => copiesIn(bytes, place, text));
    if (found.length > 0) await closeAfter(await disk.open(copy, 'update'), (file) => blankTexts(file, found));
  }
}

/**
 * Finds copies of an entry. Lines are matched by ID, including torn lines. If a line's ID is corrupt, the line is
 * matched by content instead.
 */
function copiesIn(bytes: Buffer, { id, origin }: TextLocation, text: Uint8Array): readonly Range[] {
  const found: Range[] = [];
  const named = Buffer.from(`{"id":"${id}",`);
  for (let at = bytes.indexOf(named); at !== -1; at = bytes.indexOf(named, at + 1)) {
    const newline = bytes.indexOf(LF, at);
    const lineEnd = newline === -1 ? bytes.length : newline;
    const content = bytes.indexOf(CONTENT_PREFIX, at);
    if (content === -1 || content >= lineEnd) continue;
    const offset = content + CONTENT_PREFIX.length;
    const close = findStringEnd(bytes.subarray(0, lineEnd), offset);
    const rest = close === -1 ? '' : bytes.toString('utf8', close, lineEnd);
    const stated = /"origin":"([^"]*)"/.exec(rest)?.[1] ?? origin;
    if (stated === origin) found.push({ offset, length: (close === -1 ? lineEnd : close) - offset });
  }
  const same = Buffer.concat([CONTENT_PREFIX, text, Buffer.from('"')]);
  for (let at = bytes.indexOf(same); at !== -1; at = bytes.indexOf(same, at + same.length)) {
    found.push({ offset: at + CONTENT_PREFIX.length, length: text.length });
  }
  return found;
}
