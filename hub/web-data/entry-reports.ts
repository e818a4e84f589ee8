/** Looks up the flags, replacements and references of indexed entries, limited to what one reader may see. */
import { lazy } from '../../core/base/lazy';
import { ENTRY_TYPES, entryKey, getTitle, type StoredEntry } from '../../core/entry/entry';
import { type EntryReports, getWarnings } from '../../core/entry/entry-warnings';
import { getUtcTimestamp } from '../../core/machine/cache-db/entry-cache';
import { selectFlags } from '../../core/machine/cache-db/flag-queries';
import { resolvePathTargets } from '../../core/machine/cache-db/path-targets';
import { selectNewestId, selectReplacingEntries } from '../../core/machine/cache-db/queries';
import type { Sqlite } from '../../core/machine/database/sqlite';
import { canRead, type ReadFilter } from '../../core/protocol/read-access';
import type { EntryDetail, EntryField, WarningRow } from '../../core/protocol/web-api';
import { indexReplacements, toProjectReplacements } from '../../core/review/findings';
import { splitAtReferences } from '../../core/review/references';
import { selectReferencedEntry, toEntryLink } from './index-queries';

export type ReportLookup = (entry: StoredEntry) => EntryReports;

/** Creates a lookup that is valid for one query. It loads nothing until it is first used. */
export function createReportLookup(sql: Sqlite, reader: ReadFilter): ReportLookup {
  const getNewestKey = (version: Pick<StoredEntry, 'origin' | 'id'>): string =>
    entryKey({ origin: version.origin, id: selectNewestId(sql, version) });
  const getFlags = lazy(() => selectFlags(sql));
  const getReplacements = lazy(() => {
    const replacingEntries = selectReplacingEntries(sql, { localSequences: [], types: ENTRY_TYPES })
      .filter(({ entry }) => canRead(reader, entry))
      .map(({ entry }) => ({ ...entry, title: getTitle(entry.content), date: getUtcTimestamp(entry) }));
    return indexReplacements(replacingEntries, '', getNewestKey);
  });
  return (entry) => {
    const flag = getFlags()[entryKey(entry)];
    const allReplacements = getReplacements().size === 0 ? [] : (getReplacements().get(getNewestKey(entry)) ?? []);
    const projectReplacements = toProjectReplacements(allReplacements, entry.origin);
    return { ...(flag && { flag }), ...(projectReplacements.length > 0 && { replaced_for: projectReplacements }) };
  };
}

export const toWarningRows = (sql: Sqlite, reports: EntryReports, reader: ReadFilter): readonly WarningRow[] =>
  getWarnings(reports).map(({ label, text, replacement }) => {
    const referencedEntry =
      replacement && selectReferencedEntry(sql, { origin: replacement.project, id: replacement.id }, reader);
    return { label, text, link: referencedEntry && toEntryLink(referencedEntry) };
  });

/** Splits a field that refers to other entries into text and links. @param origin the project of the field's entry */
export const toLinkedParts = (
  sql: Sqlite,
  field: EntryField,
  origin: string,
  reader: ReadFilter,
): EntryField['parts'] =>
  splitAtReferences(field.name, field.text, (reference) => {
    const referencedEntry = selectReferencedEntry(
      sql,
      { origin: reference.origin ?? origin, id: reference.id },
      reader,
    );
    return referencedEntry && toEntryLink(referencedEntry);
  });

export const toPathLinks = (sql: Sqlite, entry: StoredEntry, reader: ReadFilter): EntryDetail['paths'] =>
  [...resolvePathTargets(sql, entry)].flatMap(([text, { record, url }]) => {
    const target = record !== undefined && canRead(reader, record) ? toEntryLink(record) : url;
    return target === undefined ? [] : [[text, target] as const];
  });
