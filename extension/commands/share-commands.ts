/** The commands that write and share entries: a new one of each type, the selection, or one in the file. */
import fs from 'node:fs';
import path from 'node:path';
import { v7 as uuid } from 'uuid';
import * as vscode from 'vscode';
import { entriesLike } from '../../core/client/entry-search';
import { isCurrent } from '../../core/client/known-entries';
import { ownChanges } from '../../core/client/own-changes';
import { createContextFiles } from '../../core/client/project/context-file';
import { localEntries, setLocalNotes } from '../../core/client/project/local-entries';
import { checkFits, cleanDraft, localDate } from '../../core/context/draft';
import { isPlaceholder } from '../../core/context/fields';
import { insertEntry } from '../../core/context/insert';
import type { ContextEntry } from '../../core/context/model';
import { hasHeadingEntries } from '../../core/context/parse';
import { ENTRY_TYPES, type EntryType, type PublishedEntry, titleOf } from '../../core/entry';
import { typeFacts } from '../../core/entry-types';
import { HubError } from '../../core/errors';
import { referenceTo } from '../../core/review/references';
import { retired } from '../../core/review/verdicts';
import { standingOf } from '../../core/standing';
import { contextFile } from '../language/context-file';
import { emptyDraft, missingIn, plainOf, snippetOf } from '../language/skeleton';
import type { Project } from '../project/project';
import { addLocally, publishable, savedEntryAt } from '../share/local-entry';
import type { Sharing } from '../share/sharing';
import { confirm, inform, tick } from '../shared/editor';
import { FIELD_STEPS } from '../shared/fields';
import { listed } from '../shared/one-line';
import { type App, requireProject } from './app';

type Values = Readonly<Record<string, string>>;

/** Shares the entry if all required texts are given. Otherwise asks for them, or lets the user fill them in. */
export async function create(app: App, type: EntryType, given: Values): Promise<unknown> {
  const project = await requireProject(app);
  if (project === undefined) return undefined;
  const isComplete = FIELD_STEPS[type].every(([name]) => (given[name] ?? '') !== '');
  if (!isComplete && hasHeadingEntries(type)) return writeInFile(project, type, given);
  const { workspaceState } = app.context;
  const keep = (text?: string): void => void workspaceState.update(`title.${type}`, text);
  const title = isComplete ? given['title'] : await askTitle(type, workspaceState.get(`title.${type}`, ''), keep);
  if (title === undefined) return undefined;
  const entry = await addLocally(project, type, { ...given, title });
  keep();
  // Another extension may give all texts at once. Then there is nothing to ask.
  return app.sharing.send(project, isComplete ? entry : await withReplaced(project, entry, app.sharing), title);
}

/**
 * Escape, and a file that cannot be written, lose nothing of what was typed.
 * @param keep gets every change at once; `showInputBox` would tell the last one too late
 */
function askTitle(type: EntryType, kept: string, keep: (text: string) => void): Promise<string | undefined> {
  const box = vscode.window.createInputBox();
  const [[, prompt, example] = []] = FIELD_STEPS[type];
  box.title = `Share ${typeFacts(type).name}`;
  box.prompt = prompt;
  box.placeholder = example;
  box.value = kept;
  box.ignoreFocusOut = true;
  const asked = new Promise<string | undefined>((resolve) => {
    box.onDidChangeValue((text) => {
      box.validationMessage = undefined;
      keep(text);
    });
    box.onDidAccept(() => {
      if (isPlaceholder(box.value)) box.validationMessage = 'Write a sentence.';
      else resolve(box.value.trim());
    });
    box.onDidHide(() => resolve(undefined));
    box.show();
  });
  return asked.finally(() => box.dispose());
}

/** Inserts the entry with tab stops for the missing texts. The user shares it with the lens above it. */
async function writeInFile(project: Project, type: EntryType, given: Values): Promise<void> {
  const file = project.paths.files[type];
  if (!fs.existsSync(file)) await createContextFiles(project.paths);
  const document = await vscode.workspace.openTextDocument(file);
  const editor = await vscode.window.showTextDocument(document, { preview: false });
  const draft = cleanDraft(emptyDraft({ type, id: uuid(), date: localDate(new Date()) }, given));
  checkFits(draft, (field) => field);
  const { span, text } = insertEntry(document.getText(), draft);
  const range = new vscode.Range(document.positionAt(span.start), document.positionAt(span.end));
  if (!(await editor.insertSnippet(new vscode.SnippetString(snippetOf(type, text)), range))) {
    // The editor refuses a snippet when the user has opened another file meanwhile.
    const edit = new vscode.WorkspaceEdit();
    edit.replace(document.uri, range, plainOf(type, text));
    await vscode.workspace.applyEdit(edit);
  }
  // The lens is above the heading, and the editor may just have scrolled it out of view.
  const above = new vscode.Position(Math.max(0, range.start.line - 1), 0);
  editor.revealRange(new vscode.Range(above, above), vscode.TextEditorRevealType.AtTop);
}

export async function shareSelection(app: App): Promise<unknown> {
  const editor = vscode.window.activeTextEditor;
  const text = editor?.document.getText(editor.selection).trim() ?? '';
  if (text === '') return inform('Select the text to share first.');
  const items = ENTRY_TYPES.map((type) => ({ label: typeFacts(type).name, type }));
  const options = { title: 'Share Selection', placeHolder: 'What do you want to share it as?' };
  const type = (await vscode.window.showQuickPick(items, options))?.type;
  if (type === undefined) return undefined;
  // Items have only a title, and a title has only one line.
  return create(app, type, hasHeadingEntries(type) ? { context: text } : { title: text.replaceAll(/\s+/g, ' ') });
}

/** The place that the code lens passes, otherwise the cursor. */
function placeOf(argument: unknown): { readonly uri: vscode.Uri; readonly offset: number } | undefined {
  if (typeof argument === 'object' && argument !== null && 'uri' in argument && 'offset' in argument) {
    const { uri, offset } = argument;
    if (typeof uri === 'string' && typeof offset === 'number') return { uri: vscode.Uri.parse(uri, true), offset };
  }
  const editor = vscode.window.activeTextEditor;
  return editor && { uri: editor.document.uri, offset: editor.document.offsetAt(editor.selection.active) };
}

export async function shareExisting(app: App, argument: unknown): Promise<unknown> {
  const place = placeOf(argument);
  const file = place && contextFile(place.uri.fsPath);
  const project = place && app.projects.of(place.uri);
  if (place === undefined || file?.role !== 'truth' || project === undefined)
    return inform('Put the cursor into an entry in a .context file first.');
  if (path.relative(project.paths.contextDir, path.dirname(place.uri.fsPath)) !== '')
    return inform(`This entry is from another project than ${project.name}. Open its folder to share it.`);
  const entry = await savedEntryAt(file.type, place.uri, place.offset);
  if (entry === undefined) return inform('There is no entry at the cursor.');
  const missing = [...(isPlaceholder(entry.title) ? ['title'] : []), ...missingIn(entry)].join(', ');
  if (missing !== '')
    return inform(`Fill in ${missing} first: readers in other projects need it to understand the entry.`);
  return shareEntryOf(app, project, entry);
}

/** If another machine has shared the entry with other text, asks before this text supersedes it. */
async function shareEntryOf({ sharing }: App, project: Project, entry: ContextEntry): Promise<unknown> {
  try {
    const published = await publishable(project, entry);
    const isNew = project.shares.states[published.id] === undefined && published.supersedes === undefined;
    const next = isNew ? await withReplaced(project, published, sharing) : published;
    return await sharing.send(project, next, entry.title);
  } catch (error) {
    if (!(error instanceof HubError) || error.code !== 'id_conflict') throw error;
  }
  const question = 'Another machine of this project has shared this entry with different text.';
  const detail = 'You can make yours the newest version. Readers then see it instead of the other one.';
  if (!(await confirm(question, detail, 'Make Mine the Newest'))) return undefined;
  return sharing.send(project, await publishable(project, entry, true), entry.title);
}

/** Nobody knows ids by heart: the user ticks which of the nearest own entries it replaces. @returns what to share */
async function withReplaced(project: Project, entry: PublishedEntry, sharing: Sharing): Promise<PublishedEntry> {
  const { paths, origin } = project;
  const { id, content } = entry;
  const title = titleOf(content);
  const like = await entriesLike(paths, { id, title, content }, { project: origin, env: process.env });
  const own = like.filter((each) => each.source === 'local' && standingOf(each) !== 'past');
  if (own.length === 0) return entry;
  const items = own.map((each) => ({ label: listed(each.title), description: each.type, each }));
  const picked = await vscode.window.showQuickPick(items, {
    title: 'Does the new entry replace one of these?',
    placeHolder: 'Tick what no longer holds, if any',
    canPickMany: true,
  });
  if (picked === undefined || picked.length === 0) return entry;
  const open = vscode.workspace.textDocuments.filter(({ isDirty, uri }) => isDirty && uri.path.includes('/.context/'));
  for (const document of open) await document.save();
  const replaces = picked.map(({ each }) => referenceTo(each)).join('; ');
  await setLocalNotes(paths, entry, { replaces }, { project: origin });
  const today = localDate(new Date()).slice(0, 'YYYY-MM-DD'.length);
  for (const { each } of picked) await setLocalNotes(paths, each, retired(today, '', { id }), { project: origin });
  const written = new Map((await localEntries(paths, origin)).map((each) => [each.id, each.entry]));
  for (const { each } of picked) {
    const old = written.get(each.id);
    if (old === undefined || project.shares.states[each.id] === undefined) continue;
    const isNewest = await isCurrent(paths, each, process.env);
    await sharing.send(project, await publishable(project, old, isNewest), old.title);
  }
  const now = written.get(id);
  return now === undefined ? entry : publishable(project, now);
}

/** Nothing that has changed is sent by itself: an edit can hold what is not for everybody. */
export async function shareChanges({ sharing }: App, project: Project): Promise<void> {
  const { changed } = await ownChanges(project.folder, project.origin, new Date());
  if (changed.length === 0) {
    tick('Nothing has changed since it was shared');
    return;
  }
  const items = changed.map(({ type, title, state = 'open', next }) => ({
    label: listed(title),
    description: state === 'open' ? type : `${type}, ${state}`,
    // The beginning of what readers will get below the title.
    detail: listed(/\n[^]*/.exec(next.content)?.[0] ?? ''),
    picked: true,
    send: () => sharing.send(project, next, title),
  }));
  const picked = await vscode.window.showQuickPick(items, {
    title: 'Changed since they were shared',
    placeHolder: 'Other projects get the new text of these',
    canPickMany: true,
  });
  for (const { send } of picked ?? []) await send();
}
