/**
 * Adds inputs to a type's files in one pass, skipping duplicates, and returns a result for each input.
 *
 * An "input" is a new entry that isn't Markdown yet (`EntryInput`). This file only computes the files' new texts, and
 * its callers write them. Start at `addInputs`.
 */

import { createLineCounter } from '../../base/blocks';
import { HubError } from '../../base/errors';
import { checkContent, type EntryType } from '../entry/entry';
import { getParsedTitle } from './entry-input';
import { applySplices, closeEntry, insertEntries, detectLineEnding } from './insert';
import type { ContextDocument, ContextEntry, EntryInput, Splice } from './model';
import { type Outline, buildOutline } from './outline';
import { buildDocument, hasContent } from './parse';
import { renderInput } from './render';
import { FORMAT_HINTS } from './unparsed-text';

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
  /** Whether the input overwrote an existing version of the entry. */
  readonly updated: boolean;
}

export type AddOutcome = AddedEntry | HubError;

interface TargetFile {
  readonly type: EntryType;
  readonly file: string;
  /** Whether an entry with the same content but a different ID is a duplicate. */
  readonly matchContent: boolean;
  /**
   * Decides whether an input may replace an entry that has the same ID but different content. By default, entries are
   * never replaced.
   */
  readonly mayReplace?: ((id: string, content: string) => boolean) | undefined;
  /** Returns another form in which a file may have the same input. An entry with its ID and that text is unchanged. */
  readonly toOtherForm?: (input: EntryInput) => EntryInput;
}

/**
 * Reparses the edited text to verify that no other entry changed.
 * @throws HubError `invalid`
 */
function applyVerifiedSplices(
  originalFile: ParsedText,
  splices: readonly Splice[],
  inputs: readonly EntryInput[],
  expectedCount: number,
  { type, file }: TargetFile,
): ParsedText {
  const editedFile = parseText(type, applySplices(originalFile.text, splices));
  const { entries } = editedFile.document;
  const titlesById = new Map(entries.map(({ id, title }) => [id, title]));
  const misparsedInput = inputs.find(
    (input) => entries.length !== expectedCount || titlesById.get(input.id) !== getParsedTitle(input),
  );
  if (misparsedInput === undefined) return editedFile;
  throw new HubError(
    'invalid',
    `Cannot add the ${type} "${misparsedInput.title}" to ${file}: its text looks like Markdown structure. ` +
      'Start the title with a word.',
  );
}

/**
 * A new link definition would become part of an older entry that has the same label in brackets. And a new heading
 * would end an entry that has a `#` heading, such as a file's title with a status below it.
 */
function assertOthersUnchanged(
  oldEntries: readonly ContextEntry[],
  newEntries: readonly ContextEntry[],
  inputs: readonly EntryInput[],
): void {
  const otherEntries = newEntries.filter((entry) => !inputs.some(({ id }) => id === entry.id));
  const oldEntry = oldEntries.find(({ content }, index) => content !== otherEntries[index]?.content);
  if (oldEntry === undefined) return;
  const definesLink = inputs.some((input) => renderInput(input).includes(']:'));
  const advice = definesLink
    ? 'It defines a link label that the other entry uses too. Choose another label.'
    : `The new entry would go inside it. Edit the file so that each entry starts with ${FORMAT_HINTS[oldEntry.type]}.`;
  throw new HubError('invalid', `Adding this text would change the ${oldEntry.type} "${oldEntry.title}". ${advice}`);
}

/** @throws HubError `bad_data` (unclosed comment) or `invalid` */
function insertInputs(originalFile: ParsedText, inputs: readonly EntryInput[], target: TargetFile): ParsedText {
  if (inputs.length === 0) return originalFile;
  let splices: readonly Splice[];
  try {
    splices = insertEntries(originalFile.text, target.type, inputs, originalFile.outline);
  } catch (error) {
    if (!(error instanceof HubError) || error.code !== 'bad_data') throw error;
    throw new HubError('bad_data', `${target.file}: ${error.message}`, { cause: error });
  }

  const { entries } = originalFile.document;
  const editedFile = applyVerifiedSplices(originalFile, splices, inputs, entries.length + inputs.length, target);
  // Skip this check for an import, which matches content, because nobody is there to choose another label.
  if (!target.matchContent) assertOthersUnchanged(entries, editedFile.document.entries, inputs);
  return editedFile;
}

function replaceEntries(originalFile: ParsedText, inputs: readonly EntryInput[], target: TargetFile): ParsedText {
  if (inputs.length === 0) return originalFile;
  const { text, document } = originalFile;
  const spansById = new Map(document.entries.map(({ id, span }) => [id, span]));

  const splices: Splice[] = [];
  for (const input of inputs) {
    const span = spansById.get(input.id);
    if (span === undefined) continue;
    const markdown = closeEntry(input.type, renderInput(input), text.slice(0, span.start), text.slice(span.end));
    splices.push({ span, text: markdown.replaceAll('\n', detectLineEnding(text)) });
  }
  return applyVerifiedSplices(originalFile, splices, inputs, document.entries.length, target);
}

export function catchHubError<T>(action: () => T): T | HubError {
  try {
    return action();
  } catch (error) {
    if (error instanceof HubError) return error;
    throw error;
  }
}

/**
 * Returns the content that parsing will yield once the input is written to the file.
 * @throws HubError `invalid` or `too_large`
 */
function predictContent(input: EntryInput, target: TargetFile): string {
  const [entry] = insertInputs(parseText(target.type, ''), [input], target).document.entries;
  const content = entry?.content ?? '';
  checkContent(content);
  return content;
}

interface CheckedInput {
  readonly input: EntryInput;
  /** The content that parsing will yield once the input is written, or an error if the input can't be added. */
  readonly content: string | HubError;
}

/** Selects the valid inputs that duplicate neither an entry nor an earlier input. */
function selectNewInputs(
  { document }: ParsedText,
  inputs: readonly CheckedInput[],
  { matchContent }: TargetFile,
): EntryInput[] {
  const ids = new Set(document.entries.map(({ id }) => id));
  const contents = new Set<string | HubError>(matchContent ? document.entries.map(({ content }) => content) : []);

  const newInputs: EntryInput[] = [];
  for (const { input, content } of inputs) {
    if (content instanceof HubError || ids.has(input.id) || contents.has(content)) continue;
    ids.add(input.id);
    if (matchContent) contents.add(content);
    newInputs.push(input);
  }
  return newInputs;
}

/** Selects the inputs that have an entry's ID but other content, and may overwrite that entry. */
function selectReplacingInputs(
  { document }: ParsedText,
  inputs: readonly CheckedInput[],
  { mayReplace }: TargetFile,
): EntryInput[] {
  const entriesById = new Map(document.entries.map((entry) => [entry.id, entry]));

  const replacingInputs: EntryInput[] = [];
  for (const { input, content } of inputs) {
    const entry = entriesById.get(input.id);
    if (entry === undefined || content instanceof HubError || hasContent(entry, content)) continue;
    // Replacing an entry would also erase other text inside it, such as a commented-out entry.
    const texts = entry.keptSpans.length === 0 ? [entry.ownContent, entry.legacyContent] : [entry.legacyContent];
    if (texts.some((text) => mayReplace?.(input.id, text) === true)) replacingInputs.push(input);
  }
  return replacingInputs;
}

function createIdConflictError(file: string, line: number, id: string): HubError {
  return new HubError(
    'id_conflict',
    `${file}:${line} already has an entry with the ID ${id} and different content. Omit the ID to add a new entry, or edit the existing one ` +
      `and run "ctx share --id ${id}" to share it as a new version.`,
  );
}

function hasOtherForm(entry: ContextEntry, input: EntryInput, target: TargetFile): boolean {
  const { toOtherForm } = target;
  if (toOtherForm === undefined) return false;
  return catchHubError(() => hasContent(entry, predictContent(toOtherForm(input), target))) === true;
}

/**
 * Adds inputs to one file.
 * @returns the file if it changed, and one outcome per input
 */
function addToFile(originalFile: ParsedText, checkedInputs: readonly CheckedInput[], target: TargetFile) {
  const { file, matchContent } = target;
  const replacements = selectReplacingInputs(originalFile, checkedInputs, target);
  const replaceResult = catchHubError(() => replaceEntries(originalFile, replacements, target));
  const currentFile = replaceResult instanceof HubError ? originalFile : replaceResult;
  const newInputs = selectNewInputs(currentFile, checkedInputs, target);
  const insertResult = catchHubError(() => insertInputs(currentFile, newInputs, target));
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

  const addedInputs = new Set(newInputs);
  const updatedInputs = new Set(replacements);
  const outcomes = checkedInputs.map(({ input, content }): AddOutcome => {
    if (content instanceof HubError) return content;
    const sameIdMatch = entriesById.get(input.id);
    const isSame = ({ entry }: { readonly entry: ContextEntry }): boolean =>
      hasContent(entry, content) || hasOtherForm(entry, input, target);
    const match = sameIdMatch && isSame(sameIdMatch) ? sameIdMatch : (entriesByContent.get(content) ?? sameIdMatch);
    if (match === undefined) return insertResult as HubError;
    const id = match.entry.id ?? input.id;
    if (!isSame(match)) return createIdConflictError(file, match.line, id);
    return { ...match, id, added: addedInputs.has(input), updated: updatedInputs.has(input) };
  });
  return { changedFile: finalFile === originalFile ? undefined : finalFile, outcomes };
}

export interface AddInputsOptions extends Omit<TargetFile, 'file'> {
  /** Returns the file for a new entry. */
  readonly getNewFile: (input: EntryInput) => string;
  /** The initial text of a file that doesn't exist yet. */
  readonly template: string;
}

export interface FileChange {
  readonly file: string;
  readonly text: string;
  /** The new text as it was read back, so that the caller needn't parse it again. */
  readonly parsed?: ParsedText;
}

export interface Addition {
  readonly changes: readonly FileChange[];
  /** One outcome per input. An invalid input doesn't prevent the others from being added. */
  readonly outcomes: readonly AddOutcome[];
}

/**
 * Adds inputs to a type's files. An input that matches an existing entry goes to that entry's file.
 * @param inputs already cleaned and validated (see entry-input.ts)
 */
export function addInputs(
  files: readonly ParsedFile[],
  inputs: readonly EntryInput[],
  options: AddInputsOptions,
): Addition {
  const { type, matchContent, getNewFile, template } = options;
  const locatedEntries = files.flatMap(({ file, document }) => document.entries.map((entry) => ({ file, entry })));
  const checkedInputs = inputs.map((input) => {
    return { input, content: catchHubError(() => predictContent(input, { ...options, file: getNewFile(input) })) };
  });

  // If there are duplicates, the first one wins.
  locatedEntries.reverse();
  const fileById = new Map(locatedEntries.map(({ file, entry }) => [entry.id, file]));
  const fileByContent = new Map(matchContent ? locatedEntries.map(({ file, entry }) => [entry.content, file]) : []);
  const chooseFile = ({ input, content }: CheckedInput): string => {
    if (content instanceof HubError) return getNewFile(input);
    const file = fileById.get(input.id) ?? (matchContent ? fileByContent.get(content) : undefined);
    if (file !== undefined) return file;
    const newFile = getNewFile(input);
    fileById.set(input.id, newFile);
    fileByContent.set(content, newFile);
    return newFile;
  };

  const filesByPath = new Map(files.map((parsedFile) => [parsedFile.file, parsedFile]));
  const changes: FileChange[] = [];
  const outcomes = new Map<CheckedInput, AddOutcome | undefined>();
  for (const [file, fileInputs] of Map.groupBy(checkedInputs, chooseFile)) {
    const originalFile = filesByPath.get(file) ?? parseText(type, template);
    const { changedFile, outcomes: fileOutcomes } = addToFile(originalFile, fileInputs, { ...options, file });
    if (changedFile !== undefined) changes.push({ file, text: changedFile.text, parsed: changedFile });
    for (const [index, checkedInput] of fileInputs.entries()) outcomes.set(checkedInput, fileOutcomes[index]);
  }
  const orderedOutcomes = checkedInputs.map((checkedInput) => outcomes.get(checkedInput));
  return { changes, outcomes: orderedOutcomes.filter((outcome) => outcome !== undefined) };
}
