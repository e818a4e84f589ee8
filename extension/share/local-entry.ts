/** Adds entries to `.context` files, and looks them up in those files. */
import path from 'node:path';
import * as vscode from 'vscode';
import { describeConflict } from '../../core/client/project/local-entries';
import { type EntryUpdate, requireAddedEntry } from '../../core/client/operations/change';
import type { ContextEntry } from '../../core/markdown/model';
import { parseContext } from '../../core/markdown/parse';
import type { EntryType, StoredEntry } from '../../core/entry/entry';
import { saveDocument } from '../common/save-document';
import { showIgnoredWarning } from '../project/ignored-warning';
import { openEditorCheckout } from '../project/open-checkout';
import type { Project } from '../project/project';
import type { Checkout } from '../../core/client/operations/checkout';
import { getEntryStatus } from '../../core/entry/status';
import { findReplacedReferences } from '../../core/review/references';

/** Saves the unsaved edits in a project's `.context` folder. */
export async function saveContextFiles({ paths }: Project): Promise<void> {
  for (const document of vscode.workspace.textDocuments) {
    if (document.isDirty && document.uri.fsPath.startsWith(paths.contextDir + path.sep)) await saveDocument(document);
  }
}

/**
 * Writes a new entry to its file.
 * @returns the entry's ID
 */
export async function addLocally(
  project: Project,
  type: EntryType,
  { title = '', body, section, priority, ...fields }: Readonly<Record<string, string>>,
): Promise<string> {
  await saveTypeFile(project, type);
  const input = { type, title, body, fields, section, priority: priority === '' ? undefined : priority };
  const checkout = await openEditorCheckout(project.paths);
  const { id, file } = requireAddedEntry(
    await checkout.change({ kind: 'add', entry: input, formatLabel: (field) => field }),
  );
  void showIgnoredWarning(project.paths, [file]);
  return id;
}

/**
 * Marks the entries that new ones replace as superseded in their files, as adding a replacement does. The retirements
 * are then shared together with the new entries.
 */
export async function retirePredecessors(
  project: Project,
  checkout: Checkout,
  newIds: readonly string[],
): Promise<void> {
  // A proposal replaces nothing until it is accepted.
  const currentEntries = (await checkout.listEntries()).filter(({ entry }) => getEntryStatus(entry) === 'holds');
  const updates: EntryUpdate[] = [];
  for (const { id, entry } of currentEntries.filter((candidate) => newIds.includes(candidate.id))) {
    for (const reference of findReplacedReferences(entry.content).filter(({ origin }) => origin === undefined)) {
      const old = await checkout.findItem(reference.id);
      if (old !== undefined && old.id !== id && currentEntries.some((candidate) => candidate.id === old.id))
        updates.push({ id: old.id, verdict: { kind: 'retire', by: { id } } });
    }
  }
  if (updates.length === 0) return;
  await saveContextFiles(project);
  checkout.reload();
  await checkout.change({ kind: 'update', updates, isLocal: true });
}

/** Saves any unsaved edits to the file that a new entry goes into, to avoid a conflict. */
async function saveTypeFile({ paths }: Project, type: EntryType): Promise<void> {
  const document = vscode.workspace.textDocuments.find(({ uri }) => uri.fsPath === paths.files[type]);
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
