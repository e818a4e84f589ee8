/** Commands for creating entries, from scratch or from the selected text, and for sharing new and existing entries. */
import path from 'node:path';
import * as vscode from 'vscode';
import { getLocalId } from '../../core/client/project/local-entries';
import type { Checkout } from '../../core/client/operations/checkout';
import { isPlaceholder } from '../../core/markdown/fields';
import type { ContextEntry, Splice } from '../../core/markdown/model';
import type { Span } from '../../core/text/fields';
import { hasHeadingEntries, parseContext } from '../../core/markdown/parse';
import { ENTRY_TYPES, type EntryType } from '../../core/entry/entry';
import { getTypeInfo } from '../../core/entry/entry-types';
import { HubError } from '../../core/base/errors';
import { type EntryReference, findReplacedReferences, formatReference } from '../../core/lifecycle/references';
import { belongsToProject, classifyContextFile } from '../language/context-file';
import { openEditorCheckout } from '../project/open-checkout';
import type { Project } from '../project/project';
import type { CodeSelection } from '../share/code-selection';
import { addLocally, saveAndFindEntry, saveEntryFiles } from '../share/local-entry';
import type { Sharing } from '../share/sharing';
import { resumeTemplate } from '../share/insert-template';
import { findGap, listTabStops, removeUnfilledFields } from '../share/unfinished-entry';
import { pickMany } from '../common/pick-many';
import { showPassingNotice } from '../common/passing-notice';
import { showInfo, showSuccess } from '../common/vscode-helpers';
import { FIELD_STEPS } from '../common/field-prompts';
import { toQuickPickText } from '../common/safe-text';
import { type App, chooseTrustedProject, ensureContextFolder, requireTrust } from './app';
import { type ConnectOptions, ensureConnected } from './connect';
import { toRelativePath } from '../../core/machine/files/relative-path';
import type { ProjectItem } from '../../core/client/share-states/project-item';
import type { SelectedEntry } from '../feed/entry-actions';
import { readEntry } from '../feed/entry-reader';
import { MISSING_ENTRY_MESSAGE } from '../feed/entry-uri';
import { findSimilarEntries } from '../../core/client/catalog/similar-entries';
import { isContextPath } from '../../core/code-links/file-links';
import { type FieldValues, startDraft } from './drafts';
import { addRecord, choosePlace } from '../records/new-record';
import { findFileRecord } from '../records/record-lenses';

/**
 * Creates an entry, and shares it if all required values are provided. If any are missing, prompts for them or inserts
 * a template.
 */
export async function newEntry(app: App, type: EntryType, values: FieldValues): Promise<unknown> {
  const project = await chooseTrustedProject(app);
  if (project === undefined) return undefined;
  // The title says what was decided, so the Decision field is optional.
  const isComplete = FIELD_STEPS[type].every(([name]) => name === 'decision' || (values[name] ?? '') !== '');
  if (!isComplete && hasHeadingEntries(type))
    return startDraft(project, type, { values, code: readSelectedCode(project), asksForTitle: true });
  const { workspaceState } = app.context;
  const saveDraft = (text?: string): void => void workspaceState.update(`title.${type}`, text);
  const title = isComplete ? values['title'] : await askTitle(type, workspaceState.get(`title.${type}`, ''), saveDraft);
  if (title === undefined) return undefined;
  const id = await saveNewEntry(project, type, { ...values, title });
  if (id === undefined) return undefined;
  saveDraft();
  // Skip the prompts when a keybinding or another extension provides every value.
  return shareLocalEntry(app.sharing, project, id, !isComplete);
}

export async function newEntryOfAnyType(app: App): Promise<unknown> {
  const type = await pickEntryType('New Entry');
  return type && newEntry(app, type, {});
}

/** @returns the new entry's ID, or undefined if the user canceled */
async function saveNewEntry(project: Project, type: EntryType, values: FieldValues): Promise<string | undefined> {
  if (type === 'decision') {
    const { title = '', ...fields } = values;
    const checkout = await openEditorCheckout(project.paths);
    const place = await choosePlace(checkout, { title });
    if (place === undefined) return undefined;
    if (place.folder !== undefined) return (await addRecord(project, checkout, place.folder, { title, fields })).id;
  }
  await ensureContextFolder(project);
  return addLocally(project, type, values);
}

/** Opens a template for an entry that takes the place of one of the project's own. */
export async function replaceEntry(app: App, { source, entry }: SelectedEntry): Promise<void> {
  const { owner, local, record } = (await readEntry(app.projects, { ...entry, source })) ?? {};
  if (owner === undefined || local === undefined) return void showInfo(MISSING_ENTRY_MESSAGE);
  const replaces = formatReference({ id: local.id, title: local.title });
  if (await requireTrust())
    await startDraft(owner, local.type, record ? { predecessor: record.entry } : { values: { replaces } });
}

/** Shares an entry that a teammate has edited too. The user is asked before it overwrites their version. */
export async function shareConflict(app: App, { source, entry }: SelectedEntry): Promise<unknown> {
  const project = app.projects.findOwner(source, entry.origin);
  if (project === undefined || !(await requireTrust())) return undefined;
  await saveEntryFiles(project);
  return shareLocalEntry(app.sharing, project, entry.id, false);
}

/** Shares one decision record, and connects the project first if needed. */
export async function shareRecord(app: App, { source, entry }: SelectedEntry): Promise<unknown> {
  const project = app.projects.findOwner(source, entry.origin);
  if (project === undefined || !(await requireTrust())) return undefined;
  await saveEntryFiles(project);
  return (await ensureConnected(app, project)) ? shareLocalEntry(app.sharing, project, entry.id, false) : undefined;
}

const projectsInSetup = new Set<Project>();

/** The first run: connects the project if needed, and opens a draft. */
export async function shareDecision(app: App, project: Project, options: ConnectOptions): Promise<void> {
  // The button stays visible while the hub starts, so it can be clicked again.
  if (projectsInSetup.has(project)) return;
  projectsInSetup.add(project);
  try {
    let onUnattended = (): void => undefined;
    const unattended = new Promise<true>((resolve) => (onUnattended = () => resolve(true)));
    const setup = ensureConnected(app, project, { ...options, onUnattended });
    // The user may type while the hub starts, but a question would close the title box.
    if (await Promise.race([unattended, setup]))
      await Promise.all([setup, startDraft(project, 'decision', { asksForTitle: true, setup })]);
  } finally {
    projectsInSetup.delete(project);
  }
}

/**
 * Prompts for a title. Restores the previous draft if the last attempt was canceled or couldn't be saved.
 * @param saveDraft called whenever the text changes, because `showInputBox` would report the final change too late
 */
function askTitle(type: EntryType, draft: string, saveDraft: (text: string) => void): Promise<string | undefined> {
  const inputBox = vscode.window.createInputBox();
  const [[, prompt, example] = []] = FIELD_STEPS[type];
  inputBox.title = `New ${getTypeInfo(type).name}: Save and Share`;
  inputBox.prompt = prompt;
  inputBox.placeholder = example;
  inputBox.value = draft;
  inputBox.ignoreFocusOut = true;
  const title = new Promise<string | undefined>((resolve) => {
    inputBox.onDidChangeValue((text) => {
      inputBox.validationMessage = undefined;
      saveDraft(text);
    });
    inputBox.onDidAccept(() => {
      if (isPlaceholder(inputBox.value)) inputBox.validationMessage = 'Enter a descriptive title.';
      else resolve(inputBox.value.trim());
    });
    inputBox.onDidHide(() => resolve(undefined));
    inputBox.show();
  });
  return title.finally(() => inputBox.dispose());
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
  return uri.scheme === 'file' && !file.startsWith('../') && !path.isAbsolute(file) ? file : undefined;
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

async function pickEntryType(title: string): Promise<EntryType | undefined> {
  const items = ENTRY_TYPES.map((type) => {
    const { name, icon } = getTypeInfo(type);
    return { label: name, description: TYPE_DESCRIPTIONS[type], iconPath: new vscode.ThemeIcon(icon), type };
  });
  // A page that is still loading takes the focus.
  const options = { title, placeHolder: 'Select a type', ignoreFocusOut: true };
  return (await vscode.window.showQuickPick(items, options))?.type;
}

/**
 * Opens a draft that contains the selected code. Nothing is shared until the user selects Share above the draft.
 * @param argument an entry type, which a keybinding can pass to skip the prompt
 */
export async function shareSelection(app: App, argument: unknown): Promise<void> {
  const editor = vscode.window.activeTextEditor;
  const parts = editor === undefined ? [] : readSelectedParts(editor);
  if (editor === undefined || parts.length === 0) return showInfo('Select the text to share first.');
  const project = await chooseTrustedProject(app);
  const type =
    project && (ENTRY_TYPES.find((entryType) => entryType === argument) ?? (await pickEntryType('Share Selection')));
  if (project === undefined || type === undefined) return;
  const { languageId, uri } = editor.document;
  await startDraft(project, type, { code: { language: languageId, file: toProjectPath(project, uri), parts } });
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

/** Shares the entry of an unfinished template's row. */
export async function shareUnfinished(
  app: App,
  { file, line }: { readonly file: string; readonly line: number },
): Promise<unknown> {
  const { document } = await vscode.window.showTextDocument(vscode.Uri.file(file));
  return shareExisting(app, {
    uri: document.uri.toString(),
    offset: document.offsetAt(new vscode.Position(line - 1, 0)),
  });
}

export async function shareExisting(app: App, argument: unknown): Promise<unknown> {
  const location = getLocation(argument);
  // A record that was just written may not be listed yet.
  if (location !== undefined && !classifyContextFile(location.uri.fsPath))
    await app.projects.findByUri(location.uri)?.refreshRecords();
  const record = location && findFileRecord(app.projects, location.uri);
  if (record !== undefined) return shareRecord(app, record);
  const file = location && classifyContextFile(location.uri.fsPath);
  const project = location && app.projects.findByUri(location.uri);
  if (location === undefined || file?.role !== 'own' || project === undefined)
    return showInfo('Place the cursor in an entry in a .context file first.');
  if (!belongsToProject(file, project.paths.root))
    return showInfo(`This entry doesn't belong to ${project.name}. Open its project folder to share it.`);
  if (!(await requireTrust())) return undefined;
  const document = await vscode.workspace.openTextDocument(location.uri);
  const draft = findEntryAt(file.type, document, location.offset);
  if (draft === undefined) return showInfo('There is no entry at the cursor.');
  const gap = findGap(draft);
  if (gap !== undefined) {
    await resumeTemplate(document, listTabStops(draft, gap));
    const { version } = document;
    const cause = { onDidChange: vscode.workspace.onDidChangeTextDocument, lasts: () => document.version === version };
    return void showPassingNotice(`Not shared yet. ${gap.message}`, cause);
  }
  await vscode.commands.executeCommand('leaveSnippet');
  await applySplices(document, removeUnfilledFields(document.getText(), draft));
  const entry = await saveAndFindEntry(file.type, location.uri, draft.span.start);
  if (entry === undefined) return showInfo('There is no entry at the cursor.');
  if (!(await ensureConnected(app, project))) {
    showSuccess('Saved in .context, not shared');
    return undefined;
  }
  return shareLocalEntry(app.sharing, project, getLocalId(entry, project.origin), true);
}

/** A cursor on the blank lines below an entry still counts as being in it. */
function findEntryAt(type: EntryType, document: vscode.TextDocument, offset: number): ContextEntry | undefined {
  const text = document.getText();
  const entry = parseContext(type, text).entries.findLast(({ span }) => span.start <= offset);
  return entry && text.slice(entry.span.end, offset).trim() === '' ? entry : undefined;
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

/** @param mayPrompt whether to ask which entries a new one replaces */
async function shareLocalEntry(sharing: Sharing, project: Project, id: string, mayPrompt: boolean): Promise<unknown> {
  const checkout = await openEditorCheckout(project.paths);
  const item = await checkout.findItem(id);
  const isNew = item?.versions.length === 0 && item.blocker === undefined;
  if (isNew && mayPrompt && !(await askForPredecessors(project, checkout, item))) return undefined;
  return sharing.share(project, await checkout.plan({ kind: 'share', ids: [id], isDeliberate: true }));
}

/** Asks what a new entry replaces, unless it says so itself. @returns false if the user canceled */
async function askForPredecessors(project: Project, checkout: Checkout, item: ProjectItem): Promise<boolean> {
  const picked = findReplacedReferences(item.content ?? '').length > 0 ? [] : await pickReplacedEntries(project, item);
  if (picked === undefined) {
    showSuccess('Saved in .context, not shared');
    return false;
  }
  if (picked.length === 0) return true;
  await saveEntryFiles(project);
  checkout.reload();
  const fields = { replaces: picked.map(formatReference).join('; ') };
  await checkout.change({ kind: 'update', updates: [{ id: item.id, fields }], isLocal: true });
  return true;
}

/** Offers the local entries that resemble a new one. @returns undefined if the user canceled */
async function pickReplacedEntries(
  project: Project,
  { id, title, content = '' }: ProjectItem,
): Promise<readonly EntryReference[] | undefined> {
  const similarEntries = await findSimilarEntries(project.openCatalog(), { id, title, content });
  const candidates = similarEntries.filter(
    (candidate) => candidate.source === 'local' && candidate.stage !== 'obsolete',
  );
  if (candidates.length === 0) return [];
  const items = candidates.map((candidate) => ({
    label: toQuickPickText(candidate.title),
    description: candidate.type,
    candidate,
  }));
  const pickedItems = await pickMany(items, {
    title: 'Does the new entry replace one of these?',
    placeholder: 'Select any entries this replaces, then press Enter to share',
  });
  return pickedItems?.map(({ candidate }) => ({ id: candidate.id, title: candidate.title }));
}
