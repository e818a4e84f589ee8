/**
 * Loads the entries that an identifier such as `#12`, `ADR-7` or the start of an ID may mean, from a project's files
 * and its cache. `lookUpEntries` then chooses among them.
 */

import path from 'node:path';
import { selectEntriesByReference } from '../../machine/cache-db/queries';
import { selectReferencedRecords } from '../../machine/cache-db/record-queries';
import { toRelativePath } from '../../machine/files/relative-path';
import type { EntrySource } from '../../machine/lookup/entry-source';
import { createEntryTest } from '../../reading/view/entry-query';
import type { EntryView } from '../../reading/view/entry-view';
import { isReferenced, type RecordReference } from '../../reading/view/record-reference';
import type { IndexedEntry } from '../local-index/indexed-entry';
import type { CatalogSource } from './catalog-source';
import { sortInFileOrder } from './list-entries';

/** Loads the entries that the references may mean. See `selectEntriesByReference` for their forms. */
export function loadByReferences(source: CatalogSource, references: readonly string[]): Promise<EntryView[]> {
  // Keep only the ID or number: "web/01ab" -> "01ab".
  const parts = references.map((reference) => reference.replace(/^.*[/*]/, ''));
  const isNamed = (id: string): boolean => parts.some((part) => id.startsWith(part) || id.endsWith(part));
  const numbers = new Set(parts.map(Number));

  return source.read({ includesTwins: true }, ({ sql, view, files, localEntries, describeLocal, describeReceived }) => {
    const isMeant = ({ id }: IndexedEntry): boolean =>
      isNamed(id) ||
      (files.versions?.get(id) ?? []).some((version) => isNamed(version.id) || numbers.has(version.sequence ?? 0));
    const rows =
      sql === undefined ? [] : references.flatMap((reference) => selectEntriesByReference(sql, view, reference));
    const local = describeLocal(sortInFileOrder(localEntries.filter(isMeant), source.options.paths));

    const rowsBySequence = new Map(rows.map((row) => [row.entry.sequence, row]));
    for (const { sequence = 0 } of local) rowsBySequence.delete(sequence);
    return [...local, ...describeReceived([...rowsBySequence.values()])];
  });
}

/**
 * Loads the decision records that a label or path may mean. If this project has records of its own, a name without a
 * project never means another project's.
 * @param skipsFiles returns only what the hub has besides this checkout's files
 */
function loadRecords(
  source: CatalogSource,
  reference: RecordReference,
  { skipsFiles = false } = {},
): Promise<EntryView[]> {
  const { project } = source.options;
  return source.read({ project: reference.project }, ({ sql, view, localEntries, describeLocal, describeReceived }) => {
    const includesThisProject = reference.project === undefined || reference.project === project;
    const projectEntries = includesThisProject ? localEntries : [];
    const matches = skipsFiles ? [] : projectEntries.filter((entry) => isReferenced(entry, reference));
    if (matches.length > 0 || sql === undefined || !view.types.includes('decision')) return describeLocal(matches);

    const hasOwnRecords = !skipsFiles && projectEntries.some(({ label }) => label !== undefined);
    const origin = hasOwnRecords ? project : reference.project;
    const localSequences = new Set(view.localSequences);
    const rows = selectReferencedRecords(sql, { ...reference, project: origin });
    const entries = describeReceived(rows.filter(({ entry }) => !localSequences.has(entry.sequence)));
    return entries.filter(createEntryTest({}, project));
  });
}

export function toEntrySource(source: CatalogSource): EntrySource {
  const { paths, project, cwd = paths.root } = source.options;
  return {
    loadEntries: (references) => loadByReferences(source, references),
    loadRecords: (reference) => loadRecords(source, reference),
    checkout: {
      project,
      loadVersions: async () => (await source.loadIndex()).versions,
      loadRecordsElsewhere: (reference) => loadRecords(source, reference, { skipsFiles: true }),
      loadRules: async () => {
        const { allEntries, originsBySource } = await source.loadRules();
        return { entries: source.describeRules(allEntries), originsBySource };
      },
      toProjectPath: (file) => toRelativePath(paths.root, path.resolve(cwd, file)),
    },
  };
}
