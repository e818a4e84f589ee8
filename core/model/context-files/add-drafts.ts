/** Adds drafts to a type's files in one pass, skipping duplicates, and returns a result for each draft. */

import { createLineCounter } from '../../base/blocks';
import { HubError } from '../../base/errors';
import { groupBy } from '../../base/group-by';
import { checkContent, type EntryType } from '../entry/entry';
import { getParsedTitle } from './draft';
import { applySplices, closeEntry, insertEntries, detectLineEnding } from './insert';
import { toLegacyDraft } from './legacy-draft';
import type { ContextDocument, ContextEntry, Draft, Splice } from './model';
import { type Outline, buildOutline } from './outline';
import { buildDocument, hasContent } from './parse';
import { renderDraft } from './render';

export interface ParsedText {
  /** Includes the byte order mark, if there is one. */
  readonly text: string;
  readonly outline: Outline;
  readonly document: ContextDocument;
}

export function parseText(type: EntryType, text: string): ParsedText {
  const outline = buildOutline(text);
  return { text, outline, document: buildDocument(type, text, outline) };
}

export interface ParsedFile extends ParsedText {
  readonly file: string;
}

export interface AddedEntry {
  readonly entry: ContextEntry;
  readonly id: string;
  readonly file: string;
  /** The 1-based line number of the entry's heading or bullet. */
  readonly line: number;
  /** False if an identical entry already existed, in which case nothing was written. */
  readonly added: boolean;
  /** Whether the draft overwrote an existing version of the entry. */
  readonly updated: boolean;
}

export type AddOutcome = AddedEntry | HubError;

interface TargetFile {
  readonly type: EntryType;
  readonly file: string;
  /** Whether an entry with the same content but a different ID counts as a duplicate. */
  readonly matchContent: boolean;
  /**
   * Decides whether a draft may replace an entry that has the same ID but different content. By default, entries are
   * never replaced.
   */
  readonly mayReplace?: ((id: string, content: string) => boolean) | undefined;
}

/**
 * Reparses the edited text to verify that no other entry changed.
 * @throws HubError `invalid`
 */
function applyVerifiedSplices(
  originalFile: ParsedText,
  splices: readonly Splice[],
  drafts: readonly Draft[],
  expectedCount: number,
  { type, file }: TargetFile,
): ParsedText {
  const editedFile = parseText(type, applySplices(originalFile.text, splices));
  const { entries } = editedFile.document;
  const titlesById = new Map(entries.map(({ id, title }) => [id, title]));
  const misparsedDraft = drafts.find(
    (draft) => entries.length !== expectedCount || titlesById.get(draft.id) !== getParsedTitle(draft),
  );
  if (misparsedDraft === undefined) return editedFile;
  throw new HubError(
    'invalid',
    `Cannot add the ${type} "${misparsedDraft.title}" to ${file}: its text looks like Markdown structure. ` +
      'Start the title with a word.',
  );
}

/** A new link definition would become part of an older entry that has the same label in brackets. */
function assertOthersUnchanged(
  oldEntries: readonly ContextEntry[],
  newEntries: readonly ContextEntry[],
  drafts: readonly Draft[],
): void {
  const otherEntries = newEntries.filter((entry) => !drafts.some(({ id }) => id === entry.id));
  const oldEntry = oldEntries.find(({ content }, index) => content !== otherEntries[index]?.content);
  if (oldEntry === undefined) return;
  const advice = 'It defines a link label that the other entry uses too. Choose another label.';
  throw new HubError('invalid', `Adding this text would change the ${oldEntry.type} "${oldEntry.title}". ${advice}`);
}

/** @throws HubError `bad_data` (unclosed comment) or `invalid` */
function insertDrafts(originalFile: ParsedText, drafts: readonly Draft[], target: TargetFile): ParsedText {
  if (drafts.length === 0) return originalFile;
  let splices: readonly Splice[];
  try {
    splices = insertEntries(originalFile.text, target.type, drafts, originalFile.outline);
  } catch (error) {
    if (!(error instanceof HubError) || error.code !== 'bad_data') throw error;
    throw new HubError('bad_data', `${target.file}: ${error.message}`, { cause: error });
  }
  const { entries } = originalFile.document;
  const editedFile = applyVerifiedSplices(originalFile, splices, drafts, entries.length + drafts.length, target);
  // An import can't ask its author to reword a record.
  if (!target.matchContent) assertOthersUnchanged(entries, editedFile.document.entries, drafts);
  return editedFile;
}

function replaceEntries(originalFile: ParsedText, drafts: readonly Draft[], target: TargetFile): ParsedText {
  if (drafts.length === 0) return originalFile;
  const { text, document } = originalFile;
  const spansById = new Map(document.entries.map(({ id, span }) => [id, span]));
  const splices = drafts.flatMap((draft) => {
    const span = spansById.get(draft.id);
    if (span === undefined) return [];
    const markdown = closeEntry(draft.type, renderDraft(draft), text.slice(0, span.start), text.slice(span.end));
    return [{ span, text: markdown.replaceAll('\n', detectLineEnding(text)) }];
  });
  return applyVerifiedSplices(originalFile, splices, drafts, document.entries.length, target);
}

function catchHubError<T>(action: () => T): T | HubError {
  try {
    return action();
  } catch (error) {
    if (error instanceof HubError) return error;
    throw error;
  }
}

/**
 * Returns the content that parsing will yield once the draft is written to the file.
 * @throws HubError `invalid` or `too_large`
 */
function predictContent(draft: Draft, target: TargetFile): string {
  const [entry] = insertDrafts(parseText(target.type, ''), [draft], target).document.entries;
  const content = entry?.content ?? '';
  checkContent(content);
  return content;
}

interface CheckedDraft {
  readonly draft: Draft;
  /** The content that parsing will yield once the draft is written, or an error if the draft can't be added. */
  readonly content: string | HubError;
}

function selectNewDrafts(
  { document }: ParsedText,
  drafts: readonly CheckedDraft[],
  { matchContent }: TargetFile,
): Draft[] {
  const ids = new Set(document.entries.map(({ id }) => id));
  const contents = new Set<string | HubError>(matchContent ? document.entries.map(({ content }) => content) : []);
  return drafts.flatMap(({ draft, content }) => {
    if (content instanceof HubError || ids.has(draft.id) || contents.has(content)) return [];
    ids.add(draft.id);
    if (matchContent) contents.add(content);
    return [draft];
  });
}

function selectReplacingDrafts(
  { document }: ParsedText,
  drafts: readonly CheckedDraft[],
  { mayReplace }: TargetFile,
): Draft[] {
  const entriesById = new Map(document.entries.map((entry) => [entry.id, entry]));
  return drafts.flatMap(({ draft, content }) => {
    const entry = entriesById.get(draft.id);
    if (entry === undefined || content instanceof HubError || hasContent(entry, content)) return [];
    // Replacing an entry would also erase other text inside it, such as a commented-out entry.
    const texts = entry.keptSpans.length === 0 ? [entry.ownContent, entry.legacyContent] : [entry.legacyContent];
    return texts.some((text) => mayReplace?.(draft.id, text) === true) ? [draft] : [];
  });
}

function createIdConflictError(file: string, line: number, id: string): HubError {
  return new HubError(
    'id_conflict',
    `${file}:${line} already has an entry with the ID ${id} and different content. Omit the ID to add a new entry, or edit the existing one ` +
      `and run "ctx share --id ${id}" to share it as a new version.`,
  );
}

/**
 * Adds drafts to one file.
 * @returns the file if it changed, and one outcome per draft
 */
function addToFile(originalFile: ParsedText, checkedDrafts: readonly CheckedDraft[], target: TargetFile) {
  const { file, matchContent } = target;
  const replacements = selectReplacingDrafts(originalFile, checkedDrafts, target);
  const replaceResult = catchHubError(() => replaceEntries(originalFile, replacements, target));
  const currentFile = replaceResult instanceof HubError ? originalFile : replaceResult;
  const newDrafts = selectNewDrafts(currentFile, checkedDrafts, target);
  const insertResult = catchHubError(() => insertDrafts(currentFile, newDrafts, target));
  const finalFile = insertResult instanceof HubError ? currentFile : insertResult;

  const getLineNumber = createLineCounter(finalFile.text);
  // If there are duplicates, the first one wins.
  const locatedEntries = finalFile.document.entries
    .map((entry) => ({ entry, file, line: getLineNumber(entry.span.start) }))
    .reverse();
  const entriesById = new Map(locatedEntries.map((locatedEntry) => [locatedEntry.entry.id, locatedEntry]));
  const entriesByContent = new Map(
    matchContent ? locatedEntries.map((locatedEntry) => [locatedEntry.entry.content, locatedEntry]) : [],
  );
  const addedDrafts = new Set(newDrafts);
  const updatedDrafts = new Set(replacements);
  const outcomes = checkedDrafts.map(({ draft, content }): AddOutcome => {
    if (content instanceof HubError) return content;
    const sameIdMatch = entriesById.get(draft.id);
    const isSame = ({ entry }: { readonly entry: ContextEntry }): boolean =>
      hasContent(entry, content) ||
      catchHubError(() => hasContent(entry, predictContent(toLegacyDraft(draft), target))) === true;
    const match = sameIdMatch && isSame(sameIdMatch) ? sameIdMatch : (entriesByContent.get(content) ?? sameIdMatch);
    if (match === undefined) return insertResult as HubError;
    const id = match.entry.id ?? draft.id;
    if (!isSame(match)) return createIdConflictError(file, match.line, id);
    return { ...match, id, added: addedDrafts.has(draft), updated: updatedDrafts.has(draft) };
  });
  return { changedFile: finalFile === originalFile ? undefined : finalFile, outcomes };
}

export interface AddDraftsOptions extends Omit<TargetFile, 'file'> {
  /** Returns the file for a new entry. */
  readonly getNewFile: (draft: Draft) => string;
  /** The initial text of a file that doesn't exist yet. */
  readonly template: string;
}

export interface FileChange {
  readonly file: string;
  readonly text: string;
  /** The new text as it was read back, so that its next reader needn't parse it again. */
  readonly parsed?: ParsedText;
}

export interface Addition {
  readonly changes: readonly FileChange[];
  /** One outcome per draft. An invalid draft doesn't prevent the others from being added. */
  readonly outcomes: readonly AddOutcome[];
}

/**
 * Adds drafts to a type's files. A draft that matches an existing entry goes to that entry's file.
 * @param drafts already cleaned and validated (see draft.ts)
 */
export function addDrafts(files: readonly ParsedFile[], drafts: readonly Draft[], options: AddDraftsOptions): Addition {
  const { type, matchContent, getNewFile, template } = options;
  const locatedEntries = files.flatMap(({ file, document }) => document.entries.map((entry) => ({ file, entry })));
  const checkedDrafts = drafts.map((draft) => {
    return { draft, content: catchHubError(() => predictContent(draft, { ...options, file: getNewFile(draft) })) };
  });

  // If there are duplicates, the first one wins.
  locatedEntries.reverse();
  const fileById = new Map(locatedEntries.map(({ file, entry }) => [entry.id, file]));
  const fileByContent = new Map(matchContent ? locatedEntries.map(({ file, entry }) => [entry.content, file]) : []);
  const chooseFile = ({ draft, content }: CheckedDraft): string => {
    if (content instanceof HubError) return getNewFile(draft);
    const file = fileById.get(draft.id) ?? (matchContent ? fileByContent.get(content) : undefined);
    if (file !== undefined) return file;
    const newFile = getNewFile(draft);
    fileById.set(draft.id, newFile);
    fileByContent.set(content, newFile);
    return newFile;
  };

  const filesByPath = new Map(files.map((parsedFile) => [parsedFile.file, parsedFile]));
  const changes: FileChange[] = [];
  const outcomes = new Map<CheckedDraft, AddOutcome | undefined>();
  for (const [file, fileDrafts] of groupBy(checkedDrafts, chooseFile)) {
    const originalFile = filesByPath.get(file) ?? parseText(type, template);
    const { changedFile, outcomes: fileOutcomes } = addToFile(originalFile, fileDrafts, { ...options, file });
    if (changedFile !== undefined) changes.push({ file, text: changedFile.text, parsed: changedFile });
    for (const [index, checkedDraft] of fileDrafts.entries()) outcomes.set(checkedDraft, fileOutcomes[index]);
  }
  return { changes, outcomes: checkedDrafts.flatMap((checkedDraft) => outcomes.get(checkedDraft) ?? []) };
}
