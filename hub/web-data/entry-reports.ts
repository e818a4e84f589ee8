/** Converts an entry's warnings, notes, references and history for the web UI, limited to what one reader may see. */

import type { Sqlite } from '../../core/machine/database/sqlite';
import type { EntryType } from '../../core/model/entry/entry';
import { type EntryReports, getWarnings } from '../../core/model/entry/entry-warnings';
import { type Conversation, describeNote, formatNoteText, type Note } from '../../core/model/entry/notes';
import type { RelatedEntry } from '../../core/model/entry/stage';
import { escapeInvisible, toPlainTitle, toSingleLine } from '../../core/model/entry/untrusted-text';
import { splitAtReferences } from '../../core/model/lifecycle/references';
import { describeVersionChange, type VersionHistory } from '../../core/model/lifecycle/version-history';
import type { ReadFilter } from '../../core/model/protocol/read-access';
import type { EntryDetail, EntryField, WarningRow } from '../../core/model/protocol/web-api';
import { selectReferencedEntry, toEntryLink } from './index-queries';

export const toWarningRows = (sql: Sqlite, reports: EntryReports, readFilter: ReadFilter): readonly WarningRow[] =>
  getWarnings(reports).map(({ label, text, replacement }) => {
    const referencedEntry =
      replacement && selectReferencedEntry(sql, { origin: replacement.project, id: replacement.id }, readFilter);
    return {
      label,
      text,
      link: referencedEntry && { ...toEntryLink(referencedEntry), title: toPlainTitle(replacement.title) },
    };
  });

/**
 * Splits a field that refers to other entries into text and links.
 * @param origin the project of the field's entry
 */
export const toLinkedParts = (
  sql: Sqlite,
  field: EntryField,
  origin: string,
  readFilter: ReadFilter,
): EntryField['parts'] =>
  splitAtReferences(field.name, field.text, (reference) => {
    const referencedEntry = selectReferencedEntry(
      sql,
      { origin: reference.origin ?? origin, id: reference.id },
      readFilter,
    );
    return referencedEntry && toEntryLink(referencedEntry);
  });

function toNoteRow(note: Note): EntryDetail['notes'][number] {
  const { sequence, kind, client, at, format, stance, isOpen } = note;
  const text = kind === 'reply' ? escapeInvisible(note.text) : formatNoteText(note.text);
  return { sequence, kind, client, at, summary: describeNote(note), text, format, stance, open: isOpen };
}

type PageNotes = Pick<EntryDetail, 'notes' | 'omitted_notes' | 'conversation' | 'omitted_from_conversation'>;

export const toPageNotes = ({ notes, omitted, flagNotes }: Conversation): PageNotes => ({
  notes: flagNotes.notes.map(toNoteRow),
  omitted_notes: flagNotes.omitted,
  conversation: notes.map(toNoteRow),
  omitted_from_conversation: omitted,
});

const MAX_HISTORY_VERSIONS = 50;
const MAX_CHANGED_LINES = 20;
const MAX_CHANGED_LINE_LENGTH = 1_000;

/** Escapes a history, and limits it to what a page can show. */
export function toPageHistory(
  { versions, replaces, replaced_by }: VersionHistory,
  type: EntryType,
): EntryDetail['history'] {
  const toLines = (lines: readonly string[]): string[] => {
    const shown = lines.slice(0, MAX_CHANGED_LINES).map((line) => toSingleLine(line, MAX_CHANGED_LINE_LENGTH));
    if (lines.length > MAX_CHANGED_LINES) shown.push(`… and ${lines.length - MAX_CHANGED_LINES} more`);
    return shown;
  };
  const toLink = (entry: RelatedEntry): RelatedEntry => ({ ...entry, title: toPlainTitle(entry.title) });

  return {
    versions: versions.slice(-MAX_HISTORY_VERSIONS).map(({ sequence, received_at, removed, added, ...version }) => ({
      sequence,
      received_at,
      summary: describeVersionChange(version, type),
      removed: toLines(removed),
      added: toLines(added),
    })),
    omitted: Math.max(0, versions.length - MAX_HISTORY_VERSIONS),
    replaces: replaces.map(toLink),
    replaced_by: replaced_by.map(toLink),
  };
}
