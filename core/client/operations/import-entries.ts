/** Imports entries from other files, updates them when their source changes, and reports those that are gone from it. */

import fs from 'node:fs';
import path from 'node:path';
import { createLineCounter } from '../../base/blocks';
import { HubError } from '../../base/errors';
import { isIndexFile } from '../../documents/records/formats/source-locations';
import { matchRecords } from '../../documents/records/identity';
import type {
  SkippedSource,
  ParsedSources,
  ImportNotice,
  DraftFromSource,
} from '../../integrations/import/convert-sources';
import type { LinkedDraft } from '../../integrations/import/link-replacements';
import {
  type ExistingEntry,
  listContentVariants,
  matchDrafts,
  predictContent,
  type SourceDraft,
} from '../../integrations/import/match-entries';
import { toRelativePath } from '../../machine/files/relative-path';
import { sha256 } from '../../machine/files/sha256';
import type { AddedEntry } from '../../model/context-files/add-drafts';
import { compareStrings } from '../../model/context-files/fields';
import { type ContextEntry, deriveId } from '../../model/context-files/model';
import { getEntryHeading, hasContent } from '../../model/context-files/parse';
import { ENTRY_TYPES, type EntryType } from '../../model/entry/entry';
import { getSourcePath } from '../../model/fields/parse';
import { addEntries, type UpdateFileOptions, readContextFiles } from '../project/context-file';
import {
  createImportRecord,
  hashUnformatted,
  type ImportRecord,
  matchesImportRecord,
  readImportHistory,
  writeImportHistory,
} from '../project/import-history';
import { getLocalId } from '../project/local-entries';
import type { ProjectPaths } from '../project/project-directory';
import { keepUnchangedCopies } from '../project/unchanged-copies';
import { type LinkScope, linkImportedRecords } from './link-imported-records';

/** The files to import, and what they contain. */
export interface ImportInput extends ParsedSources {
  readonly files: readonly {
    readonly file: string;
    /** The path to show and record. */
    readonly source: string;
    /** Whether the user listed it explicitly. */
    readonly isNamed: boolean;
    /** Whether it is a handwritten `.context` file, which moves to `source`. */
    readonly willMove?: boolean;
  }[];
  /** The drafts of the other files that were imported before. One is updated only if it is linked to these files. */
  readonly otherDrafts?: readonly DraftFromSource[];
  /** Whether the user has passed these files or their folders. */
  readonly isRequested?: boolean;
}

export interface ImportedEntry extends Pick<LinkedDraft, 'source' | 'draft' | 'linkedSources'> {
  readonly addedEntry: AddedEntry;
  /** Whether the user didn't ask for this record, but it replaces an imported one, or is replaced by one. */
  readonly isLinked?: boolean;
}

export interface ImportResult {
  readonly entries: readonly ImportedEntry[];
  /** Entries that are gone from a source that still has other entries. */
  readonly removedEntries: readonly { readonly id: string; readonly type: EntryType; readonly source: string }[];
  /** The source of each entry that wasn't updated because it was also edited locally. Each is reported only once. */
  readonly conflicts: readonly string[];
  readonly skippedSources: readonly SkippedSource[];
  readonly notices: readonly ImportNotice[];
  /**
   * The skipped sources and the notices that don't need reporting, because they were reported before or need no
   * attention.
   */
  readonly quietItems: ReadonlySet<SkippedSource | ImportNotice>;
}

/** Gives each record the ID of its copy, which stays when the file is renamed, because other records refer to it. */
function reuseIds(
  { root }: ProjectPaths,
  existingEntries: readonly ExistingEntry[],
  drafts: readonly DraftFromSource[],
): readonly DraftFromSource[] {
  const records = drafts
    .filter(({ draft }) => draft.fields['source'] !== undefined)
    .map((sourceDraft) => ({
      path: sourceDraft.source,
      key: sourceDraft.key,
      title: sourceDraft.draft.title,
      sourceDraft,
    }));
  const sources = new Set(records.map((record) => record.path));

  const copies = [];
  for (const { id, title, content, source = getSourcePath(content) } of existingEntries) {
    if (id === undefined || source === undefined) continue;
    // A file that this import hasn't read keeps its copy.
    const isKept = !sources.has(source) && fs.existsSync(path.join(root, source));
    if (!isKept) copies.push({ id, ids: [id], path: source, title });
  }

  const ids = new Map([...matchRecords(records, copies, sha256)].map(([{ sourceDraft }, { id }]) => [sourceDraft, id]));
  return drafts.map((sourceDraft) => {
    const { draft } = sourceDraft;
    const id = ids.get(sourceDraft) ?? draft.id;
    return id === draft.id ? sourceDraft : { ...sourceDraft, draft: { ...draft, id } };
  });
}

interface ImportOptions extends UpdateFileOptions {
  /** The project's name, from which the IDs of handwritten entries are derived. A dry run doesn't need it. */
  readonly project?: string | undefined;
}

interface ImportRun extends LinkScope {
  readonly paths: ProjectPaths;
  readonly options: ImportOptions;
  /** The import history to save for the next run. */
  readonly records: Map<string, ImportRecord>;
  readonly removedEntries: ImportResult['removedEntries'][number][];
  readonly conflicts: string[];
  readonly entries: ImportedEntry[];
  readonly skippedSources: SkippedSource[];
  readonly notices: ImportNotice[];
  readonly quietItems: Set<SkippedSource | ImportNotice>;
}

/** Reads a type's entries, each with its location and the file that it was imported from. */
async function readExistingEntries({ paths, history }: ImportRun, type: EntryType) {
  return (await readContextFiles(paths, type)).flatMap(({ file, text, document }) => {
    const getLineNumber = createLineCounter(text);
    return document.entries.map((entry) => {
      const { id, title, content, ownContent, legacyContent } = entry;
      return {
        id,
        title,
        content: ownContent,
        contents: [content, ownContent, legacyContent],
        entry,
        file,
        line: getLineNumber(entry.span.start),
        source: history.get(id ?? '')?.source,
      };
    });
  });
}

/** Gives an entry from a theme file the ID that it had before it was moved there, so that readers keep one copy. */
function keepFormerIds(
  { history, options }: ImportRun,
  existingEntries: readonly { readonly entry: ContextEntry; readonly source: string | undefined }[],
  drafts: readonly DraftFromSource[],
): readonly DraftFromSource[] {
  if (drafts.every(({ former }) => former === undefined)) return drafts;
  const { project = '' } = options;
  const entriesById = new Map(existingEntries.map((existing) => [getLocalId(existing.entry, project), existing]));
  // The project may have had another name at the last import.
  const importedIds = new Map(
    existingEntries.map(({ entry, source }) => [`${source ?? ''}\n${getEntryHeading(entry)}`, entry.id]),
  );

  const usedIds = new Set<string>();
  return drafts.map((sourceDraft) => {
    const { source, draft, former } = sourceDraft;
    // Version 0.4.0 and earlier imported it with an ID of its own.
    if (former === undefined || history.has(draft.id)) return sourceDraft;
    const id =
      former.id ??
      importedIds.get(`${source}\n${former.heading}`) ??
      deriveId(project, draft.type, former.heading, sha256);

    const existing = entriesById.get(id);
    const isOtherEntry =
      existing !== undefined && existing.source === undefined && !hasContent(existing.entry, predictContent(draft));
    if (usedIds.has(id) || isOtherEntry) return sourceDraft;
    usedIds.add(id);
    return { ...sourceDraft, draft: { ...draft, id } };
  });
}

/** Carries an entry's record over to the new history, unless this import has written a newer one. */
function keepRecord({ history, records }: ImportRun, id: string): void {
  const record = history.get(id);
  if (record !== undefined && !records.has(id)) records.set(id, record);
}

function recordSkip(run: ImportRun, source: string, reason: string, isQuiet: boolean): void {
  const skippedSource = { source, reason, isError: false };
  run.skippedSources.push(skippedSource);
  if (isQuiet) run.quietItems.add(skippedSource);
}

function recordImportedEntry(
  run: ImportRun,
  sourceDraft: Omit<LinkedDraft, 'key' | 'sourceText'>,
  addedEntry: AddedEntry,
): void {
  const { source, draft, linkedSources = [], unlinkedDraft } = sourceDraft;
  const isLinked = !run.sources.has(source);
  if (!isLinked || addedEntry.updated) run.entries.push({ source, draft, addedEntry, isLinked, linkedSources });

  // A copy of the same text in another file doesn't become the entry's source.
  const isSource = addedEntry.id === draft.id || addedEntry.added || addedEntry.updated;
  if (!isSource) {
    keepRecord(run, addedEntry.id);
    return;
  }
  const unlinkedContent = unlinkedDraft && predictContent(unlinkedDraft);
  run.records.set(
    addedEntry.id,
    createImportRecord(addedEntry.id, source, addedEntry.entry.ownContent, unlinkedContent),
  );
}

function recordFailure(run: ImportRun, sourceDraft: Omit<LinkedDraft, 'key' | 'sourceText'>, error: HubError): void {
  const { source, draft, unlinkedDraft } = sourceDraft;
  const { id } = draft;
  if (error.code !== 'id_conflict') {
    run.skippedSources.push({ source, reason: error.message, isError: true });
    keepRecord(run, id);
    return;
  }

  const record = run.history.get(id);
  const isSourceUnchanged = listContentVariants(sourceDraft).some((text) => matchesImportRecord(record, text));
  const reason = `Already imported as ${id}, but the source or the entry has changed since. The entry was not updated.`;
  recordSkip(run, source, reason, isSourceUnchanged);
  if (!isSourceUnchanged && record !== undefined) run.conflicts.push(source);
  run.records.set(
    id,
    createImportRecord(id, source, predictContent(draft), unlinkedDraft && predictContent(unlinkedDraft)),
  );
}

/** Creates a function that finds a draft's record if the draft was imported before, and its entry was deleted since. */
function createDeletedRecordFinder(
  { history, namedSources }: ImportRun,
  existingEntries: readonly ContextEntry[],
): (sourceDraft: SourceDraft) => ImportRecord | undefined {
  const ids = new Set(existingEntries.map(({ id }) => id));
  const deletedRecords = [...history.values()].filter(({ id }) => !ids.has(id));
  // A reworded guideline keeps its original ID, so a deleted one can only be recognized by its text.
  const recordsByKey = new Map(
    deletedRecords.flatMap((record) => [record.id, record.unformatted].map((key) => [key, record])),
  );
  return ({ source, draft, content }) => {
    if (namedSources.has(source) || ids.has(draft.id)) return undefined;
    return recordsByKey.get(draft.id) ?? recordsByKey.get(hashUnformatted(content));
  };
}

async function importType(type: EntryType, allDrafts: readonly DraftFromSource[], run: ImportRun): Promise<void> {
  const { paths, options, history } = run;
  const draftsOfType = allDrafts.filter(({ draft }) => draft.type === type);
  if (draftsOfType.length === 0) return;

  const existingEntries = await readExistingEntries(run, type);
  const entries = existingEntries.map(({ entry }) => entry);
  const renamedDrafts = reuseIds(paths, existingEntries, keepFormerIds(run, existingEntries, draftsOfType));
  const linked = linkImportedRecords(run, entries, renamedDrafts);
  run.notices.push(...linked.notices);
  for (const folder of new Set(linked.unlinkedSources.map((source) => path.posix.dirname(source)))) {
    const reason = "Some records here replace each other, but weren't linked when they were imported.";
    recordSkip(run, folder, `${reason} To link them, import them by name.`, false);
  }

  const drafts = linked.drafts
    .map((sourceDraft) => {
      const { draft, previousDraft = draft, legacyDraft = draft } = sourceDraft;
      const previousContent = previousDraft === draft ? undefined : predictContent(previousDraft);
      return {
        ...sourceDraft,
        content: predictContent(draft),
        previousContent,
        legacyContent: predictContent(legacyDraft),
      };
    })
    // Sort oldest first, because each entry is inserted above the previous ones.
    .sort((a, b) => compareStrings(a.draft.date, b.draft.date));

  const findDeletedRecord = createDeletedRecordFinder(run, entries);
  const matches = matchDrafts(drafts, existingEntries).filter((match) => {
    const record = match.kind === 'write' ? findDeletedRecord({ ...match.sourceDraft, draft: match.draft }) : undefined;
    if (record === undefined) return true;
    const { source, draft } = match.sourceDraft;
    const advice = 'To restore it, import this file by name.';
    recordSkip(run, source, `Skipped "${draft.title}" because it was deleted locally. ${advice}`, true);
    keepRecord(run, record.id);
    return false;
  });

  const mayReplace = (id: string, content: string): boolean => matchesImportRecord(history.get(id), content);
  const draftsToWrite = matches.filter((match) => match.kind === 'write').map(({ draft }) => draft);
  const outcomes = await addEntries(paths, type, draftsToWrite, { ...options, matchContent: true, mayReplace });
  let outcomeIndex = 0;
  for (const match of matches) {
    const { sourceDraft } = match;
    if (match.kind === 'unchanged') {
      const { id = sourceDraft.draft.id, entry, file, line } = match.entry;
      recordImportedEntry(run, sourceDraft, { id, entry, file, line, added: false, updated: false });
      continue;
    }
    const outcome = outcomes[outcomeIndex++];
    if (outcome instanceof HubError) recordFailure(run, { ...sourceDraft, draft: match.draft }, outcome);
    else if (outcome !== undefined) recordImportedEntry(run, sourceDraft, outcome);
  }
}

/** Keeps the history of files that this import got nothing from, or their deleted entries would come back later. */
function keepRecordsOfOtherSources(drafts: readonly DraftFromSource[], run: ImportRun): void {
  const importedSources = new Set(drafts.map(({ source }) => source));
  for (const { id, source } of run.history.values()) {
    if (!importedSources.has(source) && fs.existsSync(path.join(run.paths.root, source))) keepRecord(run, id);
  }
}

/** Reports entries that are no longer in their source file. */
async function reportRemovedEntries(notices: ImportNotice[], run: ImportRun): Promise<void> {
  const { paths, history, records } = run;
  if (history.size === 0) return;

  const sourcesWithEntries = new Set([...records.values(), ...run.entries].map(({ source }) => source));
  for (const type of ENTRY_TYPES) {
    for (const { id = '', title, file, line, source } of await readExistingEntries(run, type)) {
      if (source === undefined || records.has(id)) continue;
      keepRecord(run, id);
      if (!run.sources.has(source) && fs.existsSync(path.join(paths.root, source))) continue;
      // Deleting or emptying a whole source file usually means that the team has switched to `.context`.
      if (sourcesWithEntries.has(source)) run.removedEntries.push({ id, type, source });
      const location = `${toRelativePath(paths.root, file)}:${line}`;
      const text = `"${title}" was removed from this file but is still in ${location}. Delete it there if it no longer applies.`;
      notices.push({ source, text, needsReview: true });
    }
  }
}

/**
 * Runs an import, writing each entry type's file only once. Only `Checkout` calls this.
 * @throws HubError if a `.context` file isn't writable
 */
export async function importSources(
  paths: ProjectPaths,
  { files, otherDrafts = [], isRequested = false, ...parsedSources }: ImportInput,
  options: ImportOptions,
): Promise<ImportResult> {
  const { drafts } = parsedSources;
  const history = await readImportHistory(paths);
  const skippedSources = [...parsedSources.skippedSources];
  const notices = [...parsedSources.notices];
  const reportedItems = [...skippedSources, ...notices];
  const namedSources = new Set(files.filter(({ isNamed }) => isNamed).map(({ source }) => source));

  for (const { file, source, willMove } of files) {
    if (willMove !== true || !drafts.some((sourceDraft) => sourceDraft.source === source)) continue;
    const destination = path.resolve(paths.root, source);
    notices.push({ source, text: `contains the original handwritten ${path.basename(file)}`, needsReview: true });
    if (fs.existsSync(destination))
      throw new HubError('cannot_create', `${destination} already exists. Rename it and try again.`);
    if (!options.dryRun) fs.renameSync(file, destination);
  }

  const run: ImportRun = {
    paths,
    options,
    namedSources,
    isRequested,
    sources: new Set(files.map(({ source }) => source)),
    history,
    records: new Map(),
    entries: [],
    removedEntries: [],
    conflicts: [],
    skippedSources,
    notices: [],
    quietItems: new Set(),
  };
  const allDrafts = keepUnchangedCopies([...drafts, ...otherDrafts], [...history.values()]);
  for (const type of ENTRY_TYPES) await importType(type, allDrafts, run);
  notices.push(...run.notices);
  await reportRemovedEntries(notices, run);
  keepRecordsOfOtherSources(drafts, run);

  const { entries, records, removedEntries, conflicts, quietItems } = run;
  const textsBySource = new Map(drafts.map(({ source, sourceText }) => [source, sourceText]));
  // These files still differ from their entries.
  for (const { source } of [...removedEntries, ...skippedSources.filter(({ isError }) => isError)])
    textsBySource.delete(source);
  if (!options.dryRun) await writeImportHistory(paths, records, textsBySource);

  const unchangedSources = new Set([...entries, ...history.values()].map(({ source }) => source));
  for (const { source, addedEntry } of entries)
    if (addedEntry.added || addedEntry.updated) unchangedSources.delete(source);
  for (const notice of [...reportedItems, ...run.notices])
    if (unchangedSources.has(notice.source) || isIndexFile(path.posix.basename(notice.source))) quietItems.add(notice);
  return { entries, removedEntries, conflicts, skippedSources, notices, quietItems };
}

/** Finds out what an import would do. It writes nothing, so it also works outside a project. */
export const previewImport = (paths: ProjectPaths, input: ImportInput, options: ImportOptions): Promise<ImportResult> =>
  importSources(paths, input, { ...options, dryRun: true });
