/** Reads a file's entries, with what is slow to work out from their text. */

import { getLineNumberAt, createLineCounter } from '../../base/blocks';
import { onHubError } from '../../base/errors';
import { readRegularFile } from '../../machine/files/regular-file';
import { sha256Hex } from '../../machine/files/sha256';
import type { ParsedFile } from '../../model/context-files/add-inputs';
import { findHiddenTextProblems } from '../../model/context-files/diagnose';
import type { FileTop } from '../../model/context-files/file-top';
import type { EntryType } from '../../model/entry/entry-types';
import { getDeclaredStage } from '../../model/entry/status';
import { REPLACES_MARKER } from '../../model/fields/markers';
import { type FileEntry, describeRecord, type EntryView } from '../../reading/view/entry-view';
import { getTextForms } from '../../stored-forms/shares/legacy-text';
import { parseTopOf, readContextFile } from '../project/context-file';
import { describeConflict, getLocalId } from '../project/local-entries';

export interface IndexedEntry extends Omit<FileEntry, 'content'>, Pick<EntryView, 'label' | 'path'> {
  /** Set if the file has no ID comment for it. */
  readonly isIdDerived?: true | undefined;
  /** The hash of the text that would be shared. */
  readonly sha256: string;
  /** The hash of its oldest legacy form, if it has one (see `TextForms`). That text may quote a retracted entry. */
  readonly legacySha256?: string | undefined;
  /** See `ItemFacts`. */
  readonly privateFile?: string | undefined;
  /** The length of the text, in characters. */
  readonly length: number;
  /** Set if the text may have a `Replaces` field. */
  readonly mayReplace?: true | undefined;
  /** A query needs the text of few entries, so it is decoded on demand. */
  readonly readText: () => string;
  /** Set if the text is from the stored index, so that saving it again needn't decode and encode it. */
  readonly readBytes?: () => Buffer;
}

interface FileWarning {
  /** Undefined if it is about the whole file. */
  readonly line?: number;
  readonly message: string;
}

export interface IndexedFile {
  readonly file: string;
  readonly type: EntryType;
  /** See `readTrustedStamp`. */
  readonly stamp: string;
  /** The hash of the whole file. */
  readonly sha256: string;
  /** Why some or all of its text isn't read. */
  readonly warning?: FileWarning | undefined;
  /** Set if it isn't UTF-8. */
  readonly isSkipped?: true | undefined;
  /** The message about its merge conflict. */
  readonly conflict?: string | undefined;
  readonly entries: readonly IndexedEntry[];
  /** Set if retracted entries were left out when the index was saved. */
  readonly isPartial?: true | undefined;
}

export const toFileEntry = (entry: IndexedEntry): FileEntry & { readonly hasLegacyForm: boolean } => ({
  ...entry,
  content: entry.readText(),
  hasLegacyForm: entry.legacySha256 !== undefined,
});

/** Identifies everything that an entry's status and terms depend on. */
export const getTextKey = ({ type, sha256, length, section = '', tags }: IndexedEntry): string =>
  [type, sha256, length, section, ...tags].join(' ');

/** Warns about text that looks like an entry, but doesn't parse as one. */
function describeHiddenText({ text, outline, document }: ParsedFile): FileWarning | undefined {
  const [first, ...others] = findHiddenTextProblems(document, text, outline);
  const moreNote = others.length === 0 ? '' : ` (and ${others.length} more: run "ctx doctor" or check your editor)`;
  return first && { line: getLineNumberAt(text, first.span.start), message: first.message + moreNote };
}

export const formatWarning = (file: string, { line, message }: FileWarning): string =>
  line === undefined ? message : `${file}:${line}: ${message}`;

/** @param knownEntries an entry that has the text of one of these isn't classified again */
async function indexEntries(
  source: ParsedFile,
  project: string,
  knownEntries: readonly IndexedEntry[],
): Promise<IndexedEntry[]> {
  const { findPrivateFile } = await import('../../documents/records/private-files');
  const { file, text, document } = source;
  const knownByText = new Map(knownEntries.map((entry) => [getTextKey(entry), entry]));
  const getLineNumber = createLineCounter(text);
  return document.entries.map((entry): IndexedEntry => {
    const { type, title, date, content, section, state, tags } = entry;
    const forms = getTextForms(entry);
    const unclassified = {
      id: getLocalId(entry, project),
      type,
      title,
      date,
      section,
      state,
      tags,
      file,
      line: getLineNumber(entry.span.start),
      sha256: sha256Hex(forms.content),
      privateFile: findPrivateFile(source),
      length: content.length,
      readText: () => content,
      legacySha256: forms.legacyContents?.map(sha256Hex)[0],
      isIdDerived: entry.id === undefined || undefined,
      mayReplace: content.includes(REPLACES_MARKER) || undefined,
      declaredStage: 'current',
    } as const;

    const knownEntry = knownByText.get(getTextKey(unclassified));
    const declaredStage = knownEntry?.declaredStage ?? getDeclaredStage({ type, content });
    const { label, path } = knownEntry ?? describeRecord({ type, content }) ?? {};
    return { ...unclassified, declaredStage, label, path };
  });
}

/** Whether the file is the known one, apart from its first entry. */
function hasOnlyNewTop(bytes: Buffer, { text, entry }: FileTop, known: IndexedFile): boolean {
  const introduction = Buffer.from(text.slice(0, entry.span.start));
  const rest = bytes.subarray(Buffer.byteLength(text));
  return sha256Hex(Buffer.concat([introduction, rest])) === known.sha256;
}

/**
 * Updates what is known of a file without parsing all of it. That is possible if it is unchanged, or only has a new
 * entry at the top, which moves the others down.
 */
async function reuseKnownFile(known: IndexedFile, project: string): Promise<IndexedFile | undefined> {
  const contents = await readRegularFile(known.file);
  if (contents === undefined || known.isPartial === true) return undefined;
  const sha256 = sha256Hex(contents.bytes);
  if (sha256 === known.sha256) return known;

  const top = parseTopOf(known.file, known.type, contents.bytes);
  if (top === undefined || !hasOnlyNewTop(contents.bytes, top, known) || describeHiddenText(top) !== undefined)
    return undefined;

  const { text, entry } = top;
  const addedLineCount = getLineNumberAt(text, text.length) - getLineNumberAt(text, entry.span.start);
  const movedEntries = known.entries.map((knownEntry) => ({ ...knownEntry, line: knownEntry.line + addedLineCount }));
  const entries = [...(await indexEntries(top, project, [])), ...movedEntries];
  const oldWarning = known.warning;
  const warning =
    oldWarning?.line === undefined ? oldWarning : { ...oldWarning, line: oldWarning.line + addedLineCount };
  return { ...known, sha256, warning, entries };
}

/**
 * @param known the file as it was last read
 * @throws HubError if the file can't be read. One that isn't UTF-8 is only skipped.
 */
export async function readIndexedFile(
  name: Pick<IndexedFile, 'file' | 'type' | 'stamp'>,
  project: string,
  known: IndexedFile | undefined,
): Promise<IndexedFile> {
  const { file, type } = name;
  const reusedFile = known && (await reuseKnownFile(known, project));
  if (reusedFile !== undefined) return { ...reusedFile, ...name };

  const contextFile = await readContextFile(file, type).catch(onHubError(() => 'not UTF-8' as const, 'bad_data'));
  if (contextFile === undefined) return { ...name, sha256: '', entries: [] };
  if (contextFile === 'not UTF-8') {
    const warning = { message: `${file} is not UTF-8 text and was skipped. Save it as UTF-8 in your editor.` };
    return { ...name, sha256: '', entries: [], warning, isSkipped: true };
  }

  const entries = await indexEntries(contextFile, project, known?.entries ?? []);
  const conflict = describeConflict(file, contextFile.text, contextFile.document.conflicts)?.message;
  return { ...name, sha256: sha256Hex(contextFile.text), warning: describeHiddenText(contextFile), conflict, entries };
}
