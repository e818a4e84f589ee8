/** Reads a file's entries, with what is slow to work out from their text. */

import { getLineNumberAt, createLineCounter } from '../../base/blocks';
import { onHubError } from '../../base/errors';
import { readRegularFile } from '../../machine/files/regular-file';
import { sha256Hex } from '../../machine/files/sha256';
import { findHiddenTextProblems } from '../../model/context-files/diagnose';
import type { EntryType } from '../../model/entry/entry-types';
import { getDeclaredStage } from '../../model/entry/status';
import { REPLACES_MARKER } from '../../model/fields/markers';
import { type FileEntry, describeRecord, type EntryView } from '../../reading/view/entry-view';
import { type ContextFile, readContextFile } from '../project/context-file';
import { getTextForms } from '../project/legacy-text';
import { describeConflict, getLocalId } from '../project/local-entries';

export interface IndexedEntry extends Omit<FileEntry, 'content'>, Pick<EntryView, 'label' | 'path'> {
  /** Set if the file has no ID comment for it. */
  readonly isIdDerived?: true | undefined;
  /** The hash of the text that would be shared. */
  readonly sha256: string;
  /** The hash of its legacy form, if it has one (see `TextForms`). That text may quote a retracted entry. */
  readonly legacySha256?: string | undefined;
  /** The length of the text, in characters. */
  readonly length: number;
  /** Set if the text may have a `Replaces` field. */
  readonly mayReplace?: true | undefined;
  /** A query needs the text of few entries, so it is decoded on demand. */
  readonly readText: () => string;
}

export interface IndexedFile {
  readonly file: string;
  readonly type: EntryType;
  /** See `readTrustedStamp`. */
  readonly stamp: string;
  /** The hash of the whole file. */
  readonly sha256: string;
  /** Why some or all of its text isn't read. */
  readonly warning?: string | undefined;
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
function describeHiddenText({ file, text, outline, document }: ContextFile): string | undefined {
  const [first, ...others] = findHiddenTextProblems(document, text, outline);
  const moreNote = others.length === 0 ? '' : ` (and ${others.length} more: run "ctx doctor" or check your editor)`;
  return first && `${file}:${getLineNumberAt(text, first.span.start)}: ${first.message}${moreNote}`;
}

/**
 * @param known the file as it was last read. Only the entries that differ from it are classified again.
 * @throws HubError if the file can't be read. One that isn't UTF-8 is only skipped.
 */
export async function readIndexedFile(
  name: Pick<IndexedFile, 'file' | 'type' | 'stamp'>,
  project: string,
  known: IndexedFile | undefined,
): Promise<IndexedFile> {
  const { file, type } = name;
  const { bytes = '' } = (known && (await readRegularFile(file))) ?? {};
  if (known?.sha256 === sha256Hex(bytes) && known.isPartial !== true) return { ...known, ...name };

  const contextFile = await readContextFile(file, type).catch(onHubError(() => 'not UTF-8' as const, 'bad_data'));
  if (contextFile === undefined) return { ...name, sha256: '', entries: [] };
  if (contextFile === 'not UTF-8') {
    const warning = `${file} is not UTF-8 text and was skipped. Save it as UTF-8 in your editor.`;
    return { ...name, sha256: '', entries: [], warning, isSkipped: true };
  }

  const knownEntries = new Map(known?.entries.map((entry) => [getTextKey(entry), entry]));
  const getLineNumber = createLineCounter(contextFile.text);
  const entries = contextFile.document.entries.map((entry): IndexedEntry => {
    const { title, date, content, section, state, tags } = entry;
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
      length: content.length,
      readText: () => content,
      legacySha256: forms.legacyContent === undefined ? undefined : sha256Hex(forms.legacyContent),
      isIdDerived: entry.id === undefined || undefined,
      mayReplace: content.includes(REPLACES_MARKER) || undefined,
      declaredStage: 'current',
    } as const;

    const knownEntry = knownEntries.get(getTextKey(unclassified));
    const declaredStage = knownEntry?.declaredStage ?? getDeclaredStage({ type, content });
    const { label, path } = knownEntry ?? describeRecord({ type, content }) ?? {};
    return { ...unclassified, declaredStage, label, path };
  });

  const conflict = describeConflict(file, contextFile.text, contextFile.document.conflicts)?.message;
  return { ...name, sha256: sha256Hex(contextFile.text), warning: describeHiddenText(contextFile), conflict, entries };
}
