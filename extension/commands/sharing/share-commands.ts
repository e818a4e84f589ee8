/** Commands for creating entries, from scratch or from the selected text, and for sharing new and existing entries. */

import path from 'node:path';
import * as vscode from 'vscode';
import { HubError } from '../../../core/base/errors';
import { getLocalId } from '../../../core/client/project/local-entries';
import { toRelativePath } from '../../../core/machine/files/relative-path';
import { parseText } from '../../../core/model/context-files/add-inputs';
import { findEntryTails } from '../../../core/model/context-files/loose-sections';
import type { ContextEntry, Splice } from '../../../core/model/context-files/model';
import { hasHeadingEntries } from '../../../core/model/context-files/parse';
import { ENTRY_TYPES, type EntryType } from '../../../core/model/entry/entry';
import { getTypeInfo } from '../../../core/model/entry/entry-types';
import { listAskedFields } from '../../../core/model/fields/field-table';
import type { Span } from '../../../core/model/fields/fields';
import { getField } from '../../../core/model/fields/parse';
import { isContextPath } from '../../../core/reading/code-links/file-links';
import { pickAndContinue, type TakeEarlyText } from '../../common/early-text';
import { showUntilEdited } from '../../common/passing-notice';
import { showInfo, showSuccess } from '../../common/vscode-helpers';
import type { SelectedEntry } from '../../feed/entries/entry-actions';
import { readEntry } from '../../feed/entries/entry-reader';
import { MISSING_ENTRY_MESSAGE } from '../../feed/entries/entry-uri';
import { belongsToProject, classifyContextFile } from '../../language/context-file';
import { openEditorCheckout } from '../../project/open-checkout';
import type { Project } from '../../project/project';
import { addRecord, choosePlace } from '../../records/new-record';
import { findFileRecord } from '../../records/record-lenses';
import type { CodeSelection } from '../../share/code-selection';
import { addLocally, saveAndFindEntry, saveEntryFiles, toNewEntry } from '../../share/local-entry';
import { shareWithPredecessors } from '../../share/predecessors';
import { SavedEntry } from '../../share/saved-entry';
import { shareLocalEntry } from '../../share/share-entry';
import { describeGapInFile, removeUnfilledFields } from '../../share/unfinished-entry';
import { type App, chooseTrustedProject, ensureContextFolder, requireTrust } from '../common/app';
import { type ConnectOptions, ensureConnected } from '../hubs/connect';
import { shareFromPrompts } from './share-prompts';
import { type FieldValues, startDecision, startDocument } from './start-entry';

/**
 * Chooses the project after the user has picked an entry type. The list of types stays open to catch what the user
 * types early. Close it first if a question about trust or a message comes next, because the list would cover that.
 */
async function chooseProjectAfterPick(app: App, takeEarlyText?: TakeEarlyText): Promise<Project | undefined> {
  if (!vscode.workspace.isTrusted || app.projects.all.length === 0) await takeEarlyText?.();
  return chooseTrustedProject(app);
}

/**
 * Creates an entry from prompts, or from the values that a keybinding or another extension gives. If the values have a
 * title but not the rest, the user finishes the entry in the editor.
 */
export async function newEntry(
  app: App,
  type: EntryType,
  values: FieldValues,
  takeEarlyText?: TakeEarlyText,
): Promise<unknown> {
  const project = await chooseProjectAfterPick(app, takeEarlyText);
  if (project === undefined) return undefined;
  const code = hasHeadingEntries(type) ? readSelectedCode(project) : undefined;
  const hasValue = (name: string): boolean => (values[name] ?? '') !== '';
  if (!hasValue('title')) return shareFromPrompts(app, project, type, { values, code, takeEarlyText });

  const isComplete = listAskedFields(type).every(hasValue);
  if (!isComplete && type === 'decision') return startDecision(app, project, { values, code });
  if (!isComplete) return startDocument(app, project, type, { values, code });

  const id = await saveNewEntry(project, type, values);
  if (id === undefined) return undefined;
  return shareLocalEntry(app.sharing, project, id, { isAddition: true });
}

export const newEntryOfAnyType = (app: App): Promise<unknown> =>
  pickEntryType((type, takeEarlyText) => newEntry(app, type, {}, takeEarlyText));

/** @returns the new entry's ID, or undefined if the user canceled */
async function saveNewEntry(project: Project, type: EntryType, values: FieldValues): Promise<string | undefined> {
  const entry = toNewEntry(type, values);
  if (type === 'decision') {
    const checkout = await openEditorCheckout(project.paths);
    const place = await choosePlace(checkout, entry);
    if (place === undefined) return undefined;
    if (place.folder !== undefined) {
      const record = await addRecord(project, checkout, place.folder, entry);
      return record.id;
    }
  }
  await ensureContextFolder(project);
  return addLocally(project, entry);
}

/** Starts an entry that takes the place of one of the project's own. */
export async function replaceEntry(app: App, { source, entry }: SelectedEntry): Promise<void> {
  const { owner, local, record } = (await readEntry(app.projects, { ...entry, source })) ?? {};
  if (owner === undefined || local === undefined) return void showInfo(MISSING_ENTRY_MESSAGE);
  if (!(await requireTrust())) return;
  const { id, type, title } = local;
  if (record !== undefined)
    return startDecision(app, owner, { predecessor: record.entry }, new SavedEntry(app.context.workspaceState, id));
  // The replacement of an entry in `.context` goes there too. Its status is shown, so that the user can only propose it.
  const status = type === 'decision' ? 'Accepted' : '';
  // Keep the files that the old entry is about, so that their code still shows a lens.
  const values = { about: getField(local.content, 'about') ?? '', status };
  return startDocument(app, owner, type, { values, replaces: { id, title } });
}

/** Shares an entry that a teammate has edited too. The user is asked before it overwrites their version. */
export async function shareConflict(app: App, { source, entry }: SelectedEntry): Promise<unknown> {
  const project = app.projects.findOwner(source, entry.origin);
  if (project === undefined || !(await requireTrust())) return undefined;
  await saveEntryFiles(project);
  return shareLocalEntry(app.sharing, project, entry.id);
}

/** Shares one decision record, and connects the project first if needed. */
export async function shareRecord(app: App, { source, entry }: SelectedEntry): Promise<unknown> {
  const project = app.projects.findOwner(source, entry.origin);
  if (project === undefined || !(await requireTrust())) return undefined;
  await saveEntryFiles(project);
  if (!(await ensureConnected(app, project))) return undefined;
  return shareLocalEntry(app.sharing, project, entry.id);
}

const projectsInSetup = new Set<Project>();

/** The first run: connects the project if needed, and asks for the decision. */
export async function shareDecision(app: App, project: Project, options: ConnectOptions): Promise<void> {
  // The button stays visible while the hub starts, so it can be clicked again.
  if (projectsInSetup.has(project)) return;
  projectsInSetup.add(project);
  try {
    let onUnattended = (): void => undefined;
    const unattended = new Promise<true>((resolve) => (onUnattended = () => resolve(true)));
    const setup = ensureConnected(app, project, { ...options, onUnattended });

    // Ask for the title as soon as connecting needs no question, so that the user can type while the hub starts.
    // Otherwise, wait until it is done, because a question would close the title box.
    const canAskForTitle = await Promise.race([unattended, setup]);
    if (!canAskForTitle) return;
    const sharing = shareFromPrompts(app, project, 'decision', { code: readSelectedCode(project), setup });
    await Promise.all([setup, sharing]);
  } finally {
    projectsInSetup.delete(project);
  }
}

/** Reads every selection. One that starts in or right after a line's indentation includes the whole indentation. */
function readSelectedParts({ document, selections }: vscode.TextEditor): CodeSelection['parts'] {
  return selections
    .toSorted((a, b) => a.start.compareTo(b.start))
    .map(({ start, end }) => {
      const isAtIndent = start.character <= document.lineAt(start).firstNonWhitespaceCharacterIndex;
      const range = new vscode.Range(isAtIndent ? start.with({ character: 0 }) : start, end);
      return { text: document.getText(range), line: start.line + 1 };
    })
    .filter(({ text }) => text.trim() !== '');
}

/** Returns a file's path within the project. Paths outside the project aren't shared, because they may be private. */
function toProjectPath({ paths }: Project, uri: vscode.Uri): string | undefined {
  const file = toRelativePath(paths.root, uri.fsPath);
  const isOutside = file.startsWith('../') || path.isAbsolute(file);
  return uri.scheme === 'file' && !isOutside ? file : undefined;
}

/** Returns the selection if it is in the project's code, since the new entry is then most likely about it. */
function readSelectedCode(project: Project): CodeSelection | undefined {
  const editor = vscode.window.activeTextEditor;
  const file = editor && toProjectPath(project, editor.document.uri);
  if (editor === undefined || file === undefined || isContextPath(file)) return undefined;
  const parts = readSelectedParts(editor);
  return parts.length === 0 ? undefined : { language: editor.document.languageId, file, parts };
}

const TYPE_DESCRIPTIONS: Readonly<Record<EntryType, string>> = {
  decision: 'What you chose and why, as an ADR if the project has them',
  learning: 'Something that you found out',
  convention: 'How your team does something, in one line',
  task: 'Something to do, in one line',
};

export const listTypeItems = (): (vscode.QuickPickItem & { readonly type: EntryType })[] =>
  ENTRY_TYPES.map((type) => {
    const { name, icon } = getTypeInfo(type);
    const iconPath = new vscode.ThemeIcon(icon);
    // People also answer "What do you want to share?" with a title, which then needs a type.
    return { label: name, description: TYPE_DESCRIPTIONS[type], iconPath, type, alwaysShow: true };
  });

export const PICKER_LABELS = { title: 'Share', placeholder: 'What do you want to share?' };

const pickEntryType = (next: (type: EntryType, takeEarlyText: TakeEarlyText) => unknown): Promise<unknown> =>
  pickAndContinue(listTypeItems(), PICKER_LABELS, ({ type }, takeEarlyText) => next(type, takeEarlyText));

/**
 * Asks for an entry that contains the selected code.
 * @param argument an entry type, which a keybinding can pass to skip the prompt
 */
export async function shareSelection(app: App, argument: unknown, takeEarlyText?: TakeEarlyText): Promise<unknown> {
  const editor = vscode.window.activeTextEditor;
  const parts = editor === undefined ? [] : readSelectedParts(editor);
  if (editor === undefined || parts.length === 0) return showInfo('Select the text to share first.');
  const type = ENTRY_TYPES.find((entryType) => entryType === argument);
  if (type === undefined) return pickEntryType((picked, take) => shareSelection(app, picked, take));
  const project = await chooseProjectAfterPick(app, takeEarlyText);
  if (project === undefined) return undefined;
  const { languageId, uri } = editor.document;
  const code = { language: languageId, file: toProjectPath(project, uri), parts };
  return shareFromPrompts(app, project, type, { code, takeEarlyText });
}

/** Returns the location passed by the CodeLens, or the cursor position if no location was passed. */
function getLocation(argument: unknown): { readonly uri: vscode.Uri; readonly offset: number } | undefined {
  if (typeof argument === 'object' && argument !== null && 'uri' in argument && 'offset' in argument) {
    const { uri, offset } = argument;
    if (typeof uri === 'string' && typeof offset === 'number') return { uri: vscode.Uri.parse(uri, true), offset };
  }
  const editor = vscode.window.activeTextEditor;
  return editor && { uri: editor.document.uri, offset: editor.document.offsetAt(editor.selection.active) };
}

/** Shares the decision record or the entry that is at the cursor, or at the location that a CodeLens passes. */
export async function shareExisting(app: App, argument: unknown): Promise<unknown> {
  const location = getLocation(argument);

  // A decision record is shared as a whole file. One that was just written may not be listed yet, so refresh the list.
  if (location !== undefined && !classifyContextFile(location.uri.fsPath))
    await app.projects.findByUri(location.uri)?.refreshRecords();
  const record = location && findFileRecord(app.projects, location.uri);
  if (record !== undefined) return shareRecord(app, record);

  // Otherwise, the file must be one of this project's own `.context` files.
  const file = location && classifyContextFile(location.uri.fsPath);
  const project = location && app.projects.findByUri(location.uri);
  if (location === undefined || file?.role !== 'own' || project === undefined)
    return showInfo('Place the cursor in an entry in a .context file first.');
  if (!belongsToProject(file, project.paths.root))
    return showInfo(`This entry doesn't belong to ${project.name}. Open its project folder to share it.`);
  if (!(await requireTrust())) return undefined;

  // Check that the entry is finished.
  const document = await vscode.workspace.openTextDocument(location.uri);
  const unsavedEntry = findEntryAt(file.type, document, location.offset);
  if (unsavedEntry === undefined) return showInfo('There is no entry at the cursor.');
  const gap = describeGapInFile(unsavedEntry);
  if (gap !== undefined) {
    showUntilEdited(document, `Not shared yet. ${gap}`);
    return undefined;
  }

  // Remove what is left of the template, and save the file.
  await vscode.commands.executeCommand('leaveSnippet');
  await applySplices(document, removeUnfilledFields(document.getText(), unsavedEntry));
  const entry = await saveAndFindEntry(file.type, location.uri, unsavedEntry.span.start);
  if (entry === undefined) return showInfo('There is no entry at the cursor.');

  if (!(await ensureConnected(app, project))) {
    showSuccess('Saved in .context, not shared');
    return undefined;
  }
  return shareWithPredecessors(app.sharing, project, getLocalId(entry, project.origin));
}

/** Finds the entry at an offset. That includes the blank lines below an entry, and a section that was typed there. */
export function findEntryAt(type: EntryType, document: vscode.TextDocument, offset: number): ContextEntry | undefined {
  const text = document.getText();
  const { document: context, outline } = parseText(type, text);
  const tails = findEntryTails(context, text, outline);
  const getEnd = (entry: ContextEntry): number => tails.get(entry)?.sections.at(-1)?.end ?? entry.span.end;
  const entriesAbove = context.entries.filter(({ span }) => span.start <= offset);
  const entry = entriesAbove.find((candidate) => offset <= getEnd(candidate)) ?? entriesAbove.at(-1);
  if (entry === undefined) return undefined;
  const textBetween = text.slice(getEnd(entry), offset);
  return textBetween.trim() === '' ? entry : undefined;
}

const toRange = (document: vscode.TextDocument, { start, end }: Span): vscode.Range =>
  new vscode.Range(document.positionAt(start), document.positionAt(end));

/** @throws HubError `io_failed` if the user has typed in the meantime */
async function applySplices(document: vscode.TextDocument, splices: readonly Splice[]): Promise<void> {
  if (splices.length === 0) return;
  const edit = new vscode.WorkspaceEdit();
  for (const { span, text } of splices) edit.replace(document.uri, toRange(document, span), text);
  if (!(await vscode.workspace.applyEdit(edit)))
    throw new HubError('io_failed', 'The entry changed while it was being shared. Share it again.');
}
