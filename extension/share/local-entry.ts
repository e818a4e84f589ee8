/** Adds entries to `.context` files, and looks them up in those files. */

import path from 'node:path';
import * as vscode from 'vscode';
import { COLOR_CODES_NOTICE } from '../../core/base/color-codes';
import { type NewEntry, requireAddedEntry } from '../../core/client/operations/change';
import { describeConflict } from '../../core/client/project/local-entries';
import { isMainFile } from '../../core/client/project/project-directory';
import { losesColorCodes } from '../../core/model/context-files/entry-input';
import type { ContextEntry } from '../../core/model/context-files/model';
import { parseContext } from '../../core/model/context-files/parse';
import type { EntryType, StoredEntry } from '../../core/model/entry/entry';
import type { PlacementFieldName } from '../../core/model/fields/field-table';
import { saveDocument } from '../common/save-document';
import { showWarning } from '../common/vscode-helpers';
import { showIgnoredWarning } from '../project/ignored-warning';
import { openEditorCheckout } from '../project/open-checkout';
import type { Project } from '../project/project';

/** Saves the unsaved edits in a project's `.context` folder and in its decision records. */
export async function saveEntryFiles({ paths, records }: Project): Promise<void> {
  const isEntryFile = (file: string): boolean =>
    file.startsWith(paths.contextDir + path.sep) ||
    records.all.some((record) => path.join(paths.root, record.path) === file);
  for (const document of vscode.workspace.textDocuments) {
    if (document.isDirty && isEntryFile(document.uri.fsPath)) await saveDocument(document);
  }
}

/** Sorts the values of prompts or of a keybinding into the parts of an entry. */
export function toNewEntry(type: EntryType, values: Readonly<Record<string, string>>): NewEntry {
  const { title = '', body, section, priority, ...fields } = values;
  const placement = { section, priority: priority === '' ? undefined : priority } satisfies Record<
    PlacementFieldName,
    unknown
  >;
  return { type, title, body, fields, ...placement };
}

/**
 * Writes a new entry to its file.
 * @returns the entry's ID
 */
export async function addLocally(project: Project, entry: NewEntry): Promise<string> {
  if (entry.replaces === undefined) await saveTypeFile(project, entry.type);
  // A replacement changes its predecessor, which may be in another file.
  else await saveEntryFiles(project);
  const checkout = await openEditorCheckout(project.paths);
  const result = await checkout.change({ kind: 'add', entry, formatLabel: (field) => field });
  const { id, file, notes = [] } = requireAddedEntry(result);
  for (const note of notes) void showWarning(note);
  void showIgnoredWarning(project.paths, [file]);
  if (losesColorCodes(entry)) void showWarning(COLOR_CODES_NOTICE);
  return id;
}

/** Saves any unsaved edits to the file that a new entry goes into, to avoid a conflict. */
async function saveTypeFile({ paths }: Project, type: EntryType): Promise<void> {
  const document = vscode.workspace.textDocuments.find(({ uri }) => isMainFile(paths, type, uri.fsPath));
  if (document?.isDirty === true) await saveDocument(document);
}

/**
 * Copies a received entry into the project and gives the copy a new ID.
 * @param confirm previews the text and asks for confirmation
 * @returns the file path, or `undefined` if the user canceled
 */
export async function copyLocally(
  project: Project,
  entry: StoredEntry,
  confirm: (text: string, file: string) => Promise<boolean>,
): Promise<string | undefined> {
  const checkout = await openEditorCheckout(project.paths);
  const plan = await checkout.plan({ kind: 'copy', entry });
  if (!(await confirm(plan.text, plan.file))) return undefined;
  await saveTypeFile(project, entry.type);
  const { file } = requireAddedEntry(await checkout.apply(plan));
  void showIgnoredWarning(project.paths, [file]);
  return file;
}

/**
 * Saves the file, so that the text on disk matches the shared text, and returns the entry at the offset.
 * @throws if the file has a merge conflict
 */
export async function saveAndFindEntry(
  type: EntryType,
  uri: vscode.Uri,
  offset: number,
): Promise<ContextEntry | undefined> {
  const document = await vscode.workspace.openTextDocument(uri);
  const parseEntries = (): readonly ContextEntry[] => parseContext(type, document.getText()).entries;
  // A formatter may move the entry when the file is saved.
  const index = parseEntries().findIndex(({ span }) => span.start <= offset && offset <= span.end);
  if (document.isDirty) await saveDocument(document);
  const conflict = describeConflict(document.fileName, document.getText());
  if (conflict !== undefined) throw conflict;
  return parseEntries()[index];
}
