/** Reads a journal or log for `ctx hub import`. Each entry keeps its original project and client. */

import fs from 'node:fs/promises';
import * as z from 'zod';
import { HubError, getErrorMessage } from '../../core/base/errors';
import { sha256Hex } from '../../core/machine/files/sha256';
import {
  checkMeta,
  ENTRY_TYPES,
  entryKey,
  type EntryMeta,
  isEntryId,
  isNoteKind,
  normalizeContent,
  toProjectName,
  type StampedEntry,
} from '../../core/model/entry/entry';
import { decodeMark } from '../../core/model/entry/mark-form';
import { LF } from '../../core/model/protocol/log-line';
import { metaSchema, stampedFields, stampedMarkSchema } from '../../core/model/protocol/requests';
import { describeSchemaError } from '../../core/model/protocol/schemas';
import { nodeDisk } from '../data-dir/disk';
import type { StampedMark } from '../state/commands';
import { MAX_LINE_BYTES, readFileChunks, describeOversizedLine } from './integrity/read-chunks';
import { parseMarks } from './log-reader';

const stampedSchema = z.object(stampedFields);

const markLineSchema = z.looseObject({ type: z.literal('mark') });
const noteLineSchema = stampedMarkSchema.extend({ received_at: z.string() });
const erasedLineSchema = z.looseObject({ content: z.string().regex(/^ +$/) });

export type ImportLine = { readonly lineNumber: number; readonly entry: StampedEntry };
export type BadImportLine = { readonly lineNumber: number; readonly reason: string };

export interface ImportedNote {
  readonly note: StampedMark;
  /** When a hub first received it. */
  readonly at: string;
}
export type NoteImportLine = ImportedNote & { readonly lineNumber: number };

/** The string says why a line can't be imported. A line that only erases or hides others has nothing to import. */
type ParsedLine = StampedEntry | ImportedNote | string | undefined;

function parseNote(value: unknown): ParsedLine {
  const parseResult = noteLineSchema.safeParse(value);
  if (!parseResult.success) return describeSchemaError(parseResult.error);
  const { received_at, ...note } = parseResult.data;
  if (!isNoteKind(decodeMark(note.mark).kind)) return undefined;
  // A restatement stands for a flag or an answer whose text was erased.
  return { note, at: (note.mark.restates ?? note.mark.resent)?.at ?? received_at };
}

function parseEntry(text: string, converter: LegacyEntryConverter): ParsedLine {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    return getErrorMessage(error);
  }
  if (markLineSchema.safeParse(value).success) return parseNote(value);
  if (erasedLineSchema.safeParse(value).success) return 'its text was erased';
  // Lines from the original hub have no `client` field.
  if (typeof value === 'object' && value !== null && !('client' in value)) {
    const parseResult = legacyEntrySchema.safeParse(value);
    return parseResult.success ? converter.convert(parseResult.data) : describeSchemaError(parseResult.error);
  }
  const parseResult = stampedSchema.safeParse(value);
  return parseResult.success ? (parseResult.data as StampedEntry) : describeSchemaError(parseResult.error);
}

const decoder = new TextDecoder('utf-8', { fatal: true });

/** Like {@link parseEntry}, but returns undefined for a blank line. */
function parseLine(bytes: Uint8Array, converter: LegacyEntryConverter): ParsedLine {
  if (bytes.length > MAX_LINE_BYTES) return describeOversizedLine(bytes.length);
  let text: string;
  try {
    text = decoder.decode(bytes); // Drops the byte order mark that some editors write.
  } catch {
    return 'it is not valid UTF-8';
  }
  return text.trim() === '' ? undefined : parseEntry(text, converter);
}

/**
 * @param converter converts entries from the original hub
 * @param onRead called with the number of bytes read so far
 */
export async function* readImport(
  file: string,
  converter: LegacyEntryConverter,
  onRead: (bytes: number) => void,
): AsyncGenerator<ImportLine | NoteImportLine | BadImportLine> {
  let lineNumber = 0;
  for await (const { bytes, offset, problem } of readFileChunks(nodeDisk, await fs.realpath(file))) {
    onRead(offset + bytes.length);
    if (bytes.length === 0 && problem !== undefined) yield { lineNumber: ++lineNumber, reason: problem };
    for (let start = 0; start < bytes.length;) {
      const newlineIndex = bytes.indexOf(LF, start);
      const end = newlineIndex === -1 ? bytes.length : newlineIndex;
      const entry = parseLine(bytes.subarray(start, end), converter);
      lineNumber++;
      if (typeof entry === 'string') yield { lineNumber, reason: entry };
      else if (entry !== undefined) yield 'note' in entry ? { lineNumber, ...entry } : { lineNumber, entry };
      start = end + 1;
    }
  }
}

/** How each entry or note is withheld, by its `entryKey`. */
export type WithheldEntries = ReadonlyMap<string, 'redacted' | 'hidden' | 'erased_note'>;

/**
 * Finds the entries that a log or journal marks as redacted or hidden. The file may still contain their content.
 * @param previousWithheldEntries the result for older logs
 */
export async function readWithheldEntries(
  file: string,
  previousWithheldEntries: WithheldEntries = new Map(),
): Promise<WithheldEntries> {
  const withheld = new Map(previousWithheldEntries);
  for await (const { bytes } of readFileChunks(nodeDisk, await fs.realpath(file))) {
    for (const { kind, origin, ids, notes = [], awaited = [] } of parseMarks(bytes)) {
      for (const note of notes) withheld.set(entryKey(note), 'erased_note');
      for (const key of [...ids, ...awaited].map((id) => entryKey({ origin, id }))) {
        // Redaction is permanent, even if the entry is later hidden or unhidden.
        if (kind === 'redacted' || (kind === 'hidden' && withheld.get(key) !== 'redacted')) withheld.set(key, kind);
        else if (kind === 'shown' && withheld.get(key) === 'hidden') withheld.delete(key);
      }
    }
  }
  return withheld;
}

/** What a log's marks say about its notes, by the IDs of their lines. */
export interface NoteMarks {
  readonly hiddenIds: ReadonlySet<string>;
  /** The version to which an unhide has moved each note. */
  readonly targets: ReadonlyMap<string, string>;
}

export async function readNoteMarks(file: string): Promise<NoteMarks> {
  const hiddenIds = new Set<string>();
  const targets = new Map<string, string>();
  for await (const { bytes } of readFileChunks(nodeDisk, await fs.realpath(file))) {
    for (const { kind, ids, note_ids = [], moved_to } of parseMarks(bytes)) {
      // The next unhide decides anew which notes come with the entry.
      if (kind === 'hidden') for (const [id, target] of targets) if (ids.includes(target)) targets.delete(id);
      for (const id of note_ids) {
        if (moved_to !== undefined) targets.set(id, moved_to);
        else if (kind === 'hidden') hiddenIds.add(id);
        else hiddenIds.delete(id);
      }
    }
  }
  return { hiddenIds, targets };
}

/** The client name used for entries from the original hub, which didn't record client names. */
const LEGACY_CLIENT_NAME = 'original';
const NO_TEXT = '(no text)';

const legacyEntrySchema = z.looseObject({
  id: z.string().default(''),
  type: z.enum(ENTRY_TYPES),
  content: z.string(),
  origin: z.string(),
  timestamp: z.string(),
  meta: metaSchema.optional(),
  author: z.string().optional(),
});
type LegacyEntry = z.infer<typeof legacyEntrySchema>;

type Version = Pick<StampedEntry, 'id' | 'supersedes' | 'origin' | 'type'> & { readonly hash: string };

const deriveId = (...parts: readonly string[]): string => `o1-${sha256Hex(JSON.stringify(parts)).slice(0, 32)}`;

function convertContent(text: string): string {
  const content = normalizeContent(text.replaceAll('\0', '').toWellFormed());
  return content === '' ? NO_TEXT : content;
}

/** Returns the entry's metadata. Invalid metadata is dropped, because it is optional. */
function convertMeta({ author, meta }: LegacyEntry): EntryMeta | undefined {
  const mergedMeta = { ...(author === undefined ? {} : { display_name: author }), ...meta };
  try {
    checkMeta(mergedMeta);
  } catch (error) {
    if (error instanceof HubError) return undefined;
    throw error;
  }
  return Object.keys(mergedMeta).length === 0 ? undefined : mergedMeta;
}

/**
 * Converts entries from the original hub (docs/reference/protocol/hub-storage.md#importing-from-the-original-hub). Each
 * line's conversion depends only on earlier lines, so imports are repeatable.
 */
export class LegacyEntryConverter {
  /** Maps each renamed project's old name to its new name. */
  readonly renamedProjects = new Map<string, string>();
  changedIdCount = 0;
  changedContentCount = 0;
  /** The latest version of the entry with each ID. Several entries in the file may share an ID. */
  private readonly versions = new Map<string, Version>();

  convert(line: LegacyEntry): StampedEntry {
    const { type, timestamp } = line;
    const origin = toProjectName(line.origin);
    const content = convertContent(line.content);
    const { id, supersedes } = this.resolveVersion(line.id, { type, origin, content });
    const meta = convertMeta(line);

    if (origin !== line.origin) this.renamedProjects.set(line.origin, origin);
    if (id !== line.id) this.changedIdCount++;
    if (content !== line.content) this.changedContentCount++;

    return {
      id,
      type,
      content,
      origin,
      client: LEGACY_CLIENT_NAME,
      timestamp,
      ...(meta === undefined ? {} : { meta }),
      ...(supersedes === undefined ? {} : { supersedes }),
    };
  }

  /**
   * Chooses a line's ID. A line that repeats an ID with other content gets an ID derived from the previous one, and
   * supersedes that one if it has the same type and project. An exact repeat keeps its ID, so the hub skips it.
   */
  private resolveVersion(
    legacyId: string,
    { type, origin, content }: Pick<StampedEntry, 'type' | 'origin' | 'content'>,
  ): Version {
    const hash = sha256Hex(content);
    let baseId = legacyId;
    if (!isEntryId(legacyId)) baseId = legacyId === '' ? deriveId(origin, type, content) : deriveId(legacyId);
    const previousVersion = this.versions.get(baseId);
    const isSameEntry = previousVersion?.type === type && previousVersion.origin === origin;
    if (isSameEntry && previousVersion.hash === hash) return previousVersion;
    const version = {
      id: previousVersion === undefined ? baseId : deriveId(previousVersion.id, origin, type, content),
      ...(isSameEntry ? { supersedes: previousVersion.id } : {}),
      type,
      origin,
      hash,
    };
    this.versions.set(baseId, version);
    return version;
  }
}
