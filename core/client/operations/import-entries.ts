/**
 * Imports entries from other files, updates them when their source changes, and reports those that are gone from it.
 *
 * A "source" is such a file, for example an ADR or `AGENTS.md`. An "input" is an entry as the source has it now. The
 * "import history" is `.context/imported.jsonl`. Its row for each entry, an `ImportRecord`, has the hash of the
 * imported text, which shows whether the entry was edited since. Start at `importSources`.
 */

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
  InputFromSource,
} from '../../integrations/import/convert-sources';
import type { LinkedInput } from '../../integrations/import/link-replacements';
import {
  type ExistingEntry,
  listContentVariants,
  matchInputs,
  predictContent,
  type SourceInput,
} from '../../integrations/import/match-entries';
import { toRelativePath } from '../../machine/files/relative-path';
import { sha256 } from '../../machine/files/sha256';
import type { AddedEntry } from '../../model/context-files/add-inputs';
import { compareStrings } from '../../model/context-files/fields';
import { type ContextEntry, deriveId } from '../../model/context-files/model';
import { getEntryHeading, hasContent } from '../../model/context-files/parse';
import { ENTRY_TYPES, type EntryType } from '../../model/entry/entry';
import { getDeclaredStage } from '../../model/entry/status';
import { getSourcePath } from '../../model/fields/parse';
import { addEntries, type UpdateFileOptions, readContextFiles } from '../project/context-file';
import {
  createImportRecord,
  formatSourceLine,
  hashUnformatted,
  type ImportRecord,
  matchesImportRecord,
  parseImportHistory,
  readImportHistoryText,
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
  /** The inputs of the other files that were imported before. One is updated only if it is linked to these files. */
  readonly otherInputs?: readonly InputFromSource[];
  /** Whether the user has passed these files or their folders. */
  readonly isRequested?: boolean;
}

export interface ImportedEntry extends Pick<LinkedInput, 'source' | 'input' | 'linkedSources'> {
  readonly addedEntry: AddedEntry;
  /** Whether the user didn't ask for this ADR, but it replaces an imported one, or is replaced by one. */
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

/**
 * Gives each ADR that was imported before the ID of its existing entry. The ID must survive a rename of the source
 * file, because other ADRs refer to it.
 */
function reuseIds(
  { root }: ProjectPaths,
  existingEntries: readonly ExistingEntry[],
  inputs: readonly InputFromSource[],
): readonly InputFromSource[] {
  const records = inputs
    .filter(({ input }) => input.fields['source'] !== undefined)
    .map((sourceInput) => ({
      path: sourceInput.source,
      key: sourceInput.key,
      title: sourceInput.input.title,
      sourceInput,
    }));
  const sources = new Set(records.map((record) => record.path));

  const copies = [];
  for (const { id, title, content, source = getSourcePath(content) } of existingEntries) {
    if (id === undefined || source === undefined) continue;
    // A file that this import hasn't read keeps its copy.
    const isKept = !sources.has(source) && fs.existsSync(path.join(root, source));
    if (!isKept) copies.push({ id, ids: [id], path: source, title });
  }

  const ids = new Map([...matchRecords(records, copies, sha256)].map(([{ sourceInput }, { id }]) => [sourceInput, id]));
  return inputs.map((sourceInput) => {
    const { input } = sourceInput;
    const id = ids.get(sourceInput) ?? input.id;
    return id === input.id ? sourceInput : { ...sourceInput, input: { ...input, id } };
  });
}

interface ImportOptions extends UpdateFileOptions {
  /** The project's name, from which the IDs of handwritten entries are derived. A dry run doesn't need it. */
  readonly project?: string | undefined;
}

interface ImportRun extends LinkScope {
  readonly paths: ProjectPaths;
  readonly options: ImportOptions;
  /** The files whose text is the one that the history has. */
  readonly knownSources: ReadonlySet<string>;
  /** The import history to save for the next run. */
  readonly newHistory: Map<string, ImportRecord>;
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

/**
 * Gives an entry from a theme file, such as one in `.context/decisions/`, the ID that it had before it was moved there,
 * so that readers keep one copy.
 */
function keepFormerIds(
  { history, options }: ImportRun,
  existingEntries: readonly { readonly entry: ContextEntry; readonly source: string | undefined }[],
  inputs: readonly InputFromSource[],
): readonly InputFromSource[] {
  if (inputs.every(({ former }) => former === undefined)) return inputs;
  const { project = '' } = options;
  const entriesById = new Map(existingEntries.map((existing) => [getLocalId(existing.entry, project), existing]));
  // The project may have had another name at the last import.
  const importedIds = new Map(
    existingEntries.map(({ entry, source }) => [`${source ?? ''}\n${getEntryHeading(entry)}`, entry.id]),
  );

  const usedIds = new Set<string>();
  return inputs.map((sourceInput) => {
    const { source, input, former } = sourceInput;
    // The project may already have it under an ID of its own.
    if (former === undefined || history.has(input.id)) return sourceInput;
    const id =
      former.id ??
      importedIds.get(`${source}\n${former.heading}`) ??
      deriveId(project, input.type, former.heading, sha256);

    const existing = entriesById.get(id);
    const isOtherEntry =
      existing !== undefined && existing.source === undefined && !hasContent(existing.entry, predictContent(input));
    if (usedIds.has(id) || isOtherEntry) return sourceInput;
    usedIds.add(id);
    return { ...sourceInput, input: { ...input, id } };
  });
}

/** Carries an entry's row over to the new history, unless this import has written a newer one. */
function keepHistoryRow({ history, newHistory }: ImportRun, id: string): void {
  const row = history.get(id);
  if (row !== undefined && !newHistory.has(id)) newHistory.set(id, row);
}

function addSkippedSource(run: ImportRun, source: string, reason: string, { isQuiet = false } = {}): void {
  const skippedSource = { source, reason, isError: false };
  run.skippedSources.push(skippedSource);
  if (isQuiet) run.quietItems.add(skippedSource);
}

function addImportedEntry(
  run: ImportRun,
  sourceInput: Omit<LinkedInput, 'key' | 'sourceText'>,
  addedEntry: AddedEntry,
): void {
  const { source, input, linkedSources = [], unlinkedInput } = sourceInput;
  const isLinked = !run.sources.has(source);
  if (!isLinked || addedEntry.updated) run.entries.push({ source, input, addedEntry, isLinked, linkedSources });

  // A copy of the same text in another file doesn't become the entry's source.
  const isSource = addedEntry.id === input.id || addedEntry.added || addedEntry.updated;
  if (!isSource) {
    keepHistoryRow(run, addedEntry.id);
    return;
  }
  const unlinkedContent = unlinkedInput && predictContent(unlinkedInput);
  run.newHistory.set(
    addedEntry.id,
    createImportRecord(addedEntry.id, source, addedEntry.entry.ownContent, unlinkedContent),
  );
}

/** Whether the entry already has what has changed in its source, as after ctx has set the status in both. */
function isUpToDate(
  run: ImportRun,
  { source, input }: Pick<SourceInput, 'source' | 'input'>,
  entry: ContextEntry | undefined,
): boolean {
  if (entry === undefined || !run.knownSources.has(source)) return false;
  // Another ADR may have replaced this one, without a change to its file.
  return getDeclaredStage(entry) === getDeclaredStage({ type: input.type, content: predictContent(input) });
}

function addFailure(
  run: ImportRun,
  sourceInput: Omit<LinkedInput, 'key' | 'sourceText'>,
  error: HubError,
  entry: ContextEntry | undefined,
): void {
  const { source, input, unlinkedInput } = sourceInput;
  const { id } = input;
  if (error.code !== 'id_conflict') {
    run.skippedSources.push({ source, reason: error.message, isError: true });
    keepHistoryRow(run, id);
    return;
  }

  const record = run.history.get(id);
  const isSourceUnchanged =
    listContentVariants(sourceInput).some((text) => matchesImportRecord(record, text)) ||
    isUpToDate(run, sourceInput, entry);
  const reason = `Already imported as ${id}, but the source or the entry has changed since. The entry was not updated.`;
  addSkippedSource(run, source, reason, { isQuiet: isSourceUnchanged });
  if (!isSourceUnchanged && record !== undefined) run.conflicts.push(source);
  run.newHistory.set(
    id,
    createImportRecord(id, source, predictContent(input), unlinkedInput && predictContent(unlinkedInput)),
  );
}

/** Creates a function that finds the history row of an input that was imported before, and whose entry was deleted. */
function createDeletedRowFinder(
  { history, namedSources }: ImportRun,
  existingEntries: readonly ContextEntry[],
): (sourceInput: SourceInput) => ImportRecord | undefined {
  const ids = new Set(existingEntries.map(({ id }) => id));
  const deletedRecords = [...history.values()].filter(({ id }) => !ids.has(id));
  // A reworded guideline keeps its original ID, so a deleted one can only be recognized by its text.
  const recordsByKey = new Map(
    deletedRecords.flatMap((record) => [record.id, record.unformatted].map((key) => [key, record])),
  );
  return ({ source, input, content }) => {
    if (namedSources.has(source) || ids.has(input.id)) return undefined;
    return recordsByKey.get(input.id) ?? recordsByKey.get(hashUnformatted(content));
  };
}

/**
 * Imports the inputs of one entry type: chooses their IDs, links them, skips those that were deleted locally, writes
 * the new and changed ones, and records each outcome in `run`.
 */
async function importType(type: EntryType, allInputs: readonly InputFromSource[], run: ImportRun): Promise<void> {
  const { paths, options, history } = run;
  const inputsOfType = allInputs.filter(({ input }) => input.type === type);
  if (inputsOfType.length === 0) return;

  const existingEntries = await readExistingEntries(run, type);
  const entries = existingEntries.map(({ entry }) => entry);
  const renamedInputs = reuseIds(paths, existingEntries, keepFormerIds(run, existingEntries, inputsOfType));
  const linked = linkImportedRecords(run, entries, renamedInputs);
  run.notices.push(...linked.notices);
  for (const folder of new Set(linked.unlinkedSources.map((source) => path.posix.dirname(source)))) {
    const reason = "Some records here replace each other, but weren't linked when they were imported.";
    addSkippedSource(run, folder, `${reason} To link them, import them by name.`);
  }

  const inputs = linked.inputs
    .map((sourceInput) => {
      const { input, previousInput = input, legacyInput = input } = sourceInput;
      const previousContent = previousInput === input ? undefined : predictContent(previousInput);
      return {
        ...sourceInput,
        content: predictContent(input),
        previousContent,
        legacyContent: predictContent(legacyInput),
      };
    })
    // Sort oldest first, because each entry is inserted above the previous ones.
    .sort((a, b) => compareStrings(a.input.date, b.input.date));

  const findDeletedRow = createDeletedRowFinder(run, entries);
  const matches = matchInputs(inputs, existingEntries).filter((match) => {
    const record = match.kind === 'write' ? findDeletedRow({ ...match.sourceInput, input: match.input }) : undefined;
    if (record === undefined) return true;
    const { source, input } = match.sourceInput;
    const advice = 'To restore it, import this file by name.';
    addSkippedSource(run, source, `Skipped "${input.title}" because it was deleted locally. ${advice}`, {
      isQuiet: true,
    });
    keepHistoryRow(run, record.id);
    return false;
  });

  const mayReplace = (id: string, content: string): boolean => matchesImportRecord(history.get(id), content);
  const inputsToWrite = matches.filter((match) => match.kind === 'write').map(({ input }) => input);
  const outcomes = await addEntries(paths, type, inputsToWrite, { ...options, matchContent: true, mayReplace });
  const entriesById = new Map(entries.map((entry) => [entry.id, entry]));
  // There is one outcome for each match that had to be written, in the same order.
  let outcomeIndex = 0;
  for (const match of matches) {
    const { sourceInput } = match;
    if (match.kind === 'unchanged') {
      const { id = sourceInput.input.id, entry, file, line } = match.entry;
      addImportedEntry(run, sourceInput, { id, entry, file, line, added: false, updated: false });
      continue;
    }
    const outcome = outcomes[outcomeIndex++];
    if (outcome instanceof HubError) {
      addFailure(run, { ...sourceInput, input: match.input }, outcome, entriesById.get(match.input.id));
    } else if (outcome !== undefined) addImportedEntry(run, sourceInput, outcome);
  }
}

/** Keeps the history of files that this import got nothing from, or their deleted entries would come back later. */
function keepHistoryOfOtherSources(inputs: readonly InputFromSource[], run: ImportRun): void {
  const importedSources = new Set(inputs.map(({ source }) => source));
  for (const { id, source } of run.history.values()) {
    if (!importedSources.has(source) && fs.existsSync(path.join(run.paths.root, source))) keepHistoryRow(run, id);
  }
}

/** Reports entries that are no longer in their source file. */
async function reportRemovedEntries(notices: ImportNotice[], run: ImportRun): Promise<void> {
  const { paths, history, newHistory } = run;
  if (history.size === 0) return;

  const sourcesWithEntries = new Set([...newHistory.values(), ...run.entries].map(({ source }) => source));
  for (const type of ENTRY_TYPES) {
    for (const { id = '', title, file, line, source } of await readExistingEntries(run, type)) {
      if (source === undefined || newHistory.has(id)) continue;
      keepHistoryRow(run, id);
      if (!run.sources.has(source) && fs.existsSync(path.join(paths.root, source))) continue;
      // Deleting or emptying a whole source file usually means that the team has switched to `.context`.
      if (sourcesWithEntries.has(source)) run.removedEntries.push({ id, type, source });
      const location = `${toRelativePath(paths.root, file)}:${line}`;
      const text = `"${title}" was removed from this file but is still in ${location}. Delete it there if it no longer applies.`;
      notices.push({ source, text, needsReview: true });
    }
  }
}

/** Adds the notices about unchanged sources, and about index files, to the run's `quietItems`. */
function silenceRepeatedNotices(run: ImportRun, reportedItems: readonly (SkippedSource | ImportNotice)[]): void {
  const { entries, history, quietItems } = run;
  const unchangedSources = new Set([...entries, ...history.values()].map(({ source }) => source));
  for (const { source, addedEntry } of entries)
    if (addedEntry.added || addedEntry.updated) unchangedSources.delete(source);
  for (const notice of [...reportedItems, ...run.notices])
    if (unchangedSources.has(notice.source) || isIndexFile(path.posix.basename(notice.source))) quietItems.add(notice);
}

/**
 * Moves handwritten `.context` files out of the way, before their entries are written in ctx's format.
 * @returns a notice for each of those files
 */
function moveHandwrittenFiles(
  paths: ProjectPaths,
  files: ImportInput['files'],
  inputs: readonly InputFromSource[],
  options: ImportOptions,
): ImportNotice[] {
  const notices: ImportNotice[] = [];
  for (const { file, source, willMove } of files) {
    if (willMove !== true || !inputs.some((sourceInput) => sourceInput.source === source)) continue;
    const destination = path.resolve(paths.root, source);
    notices.push({ source, text: `contains the original handwritten ${path.basename(file)}`, needsReview: true });
    if (fs.existsSync(destination))
      throw new HubError('cannot_create', `${destination} already exists. Rename it and try again.`);
    if (!options.dryRun) fs.renameSync(file, destination);
  }
  return notices;
}

/**
 * Runs an import, writing each entry type's file only once. Only `Checkout` calls this.
 * @throws HubError if a `.context` file isn't writable
 */
export async function importSources(
  paths: ProjectPaths,
  { files, otherInputs = [], isRequested = false, ...parsedSources }: ImportInput,
  options: ImportOptions,
): Promise<ImportResult> {
  const { inputs } = parsedSources;
  const historyText = await readImportHistoryText(paths);
  const history = parseImportHistory(historyText);
  const skippedSources = [...parsedSources.skippedSources];
  const notices = [...parsedSources.notices];
  const reportedItems = [...skippedSources, ...notices];
  const namedSources = new Set(files.filter(({ isNamed }) => isNamed).map(({ source }) => source));

  notices.push(...moveHandwrittenFiles(paths, files, inputs, options));

  const historyLines = new Set(historyText.split('\n').map((line) => line.trim()));
  const knownSources = [...new Map(inputs.map(({ source, sourceText }) => [source, sourceText]))]
    .filter(([source, text]) => historyLines.has(formatSourceLine(source, text).trim()))
    .map(([source]) => source);

  const run: ImportRun = {
    paths,
    options,
    namedSources,
    isRequested,
    sources: new Set(files.map(({ source }) => source)),
    history,
    knownSources: new Set(knownSources),
    newHistory: new Map(),
    entries: [],
    removedEntries: [],
    conflicts: [],
    skippedSources,
    notices: [],
    quietItems: new Set(),
  };
  const allInputs = keepUnchangedCopies([...inputs, ...otherInputs], [...history.values()]);
  for (const type of ENTRY_TYPES) await importType(type, allInputs, run);
  notices.push(...run.notices);
  await reportRemovedEntries(notices, run);
  keepHistoryOfOtherSources(inputs, run);

  const { entries, newHistory, removedEntries, conflicts, quietItems } = run;
  const textsBySource = new Map(inputs.map(({ source, sourceText }) => [source, sourceText]));
  // These files still differ from their entries.
  for (const { source } of [...removedEntries, ...skippedSources.filter(({ isError }) => isError)])
    textsBySource.delete(source);
  if (!options.dryRun) await writeImportHistory(paths, newHistory, textsBySource);

  silenceRepeatedNotices(run, reportedItems);
  return { entries, removedEntries, conflicts, skippedSources, notices, quietItems };
}

/** Finds out what an import would do. It writes nothing, so it also works outside a project. */
export const previewImport = (paths: ProjectPaths, input: ImportInput, options: ImportOptions): Promise<ImportResult> =>
  importSources(paths, input, { ...options, dryRun: true });
