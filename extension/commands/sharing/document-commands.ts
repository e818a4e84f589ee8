/** Share, Keep Without Sharing and Discard for an entry's own document. Only the first two write to the project. */

import * as vscode from 'vscode';
import { COLOR_CODES_NOTICE, hasColorCodes } from '../../../core/base/color-codes';
import { getErrorMessage, HubError, onHubError } from '../../../core/base/errors';
import type { ShareOutcome } from '../../../core/client/operations/change';
import { fromEntryDocument, parseNewDocument, toEntryDocument } from '../../../core/documents/authoring/entry-document';
import { readInputParts } from '../../../core/model/context-files/entry-input';
import { toLf } from '../../../core/model/context-files/fields';
import { showUntilEdited } from '../../common/passing-notice';
import { toMessageText, toMessageTitle } from '../../common/safe-text';
import { saveDocument } from '../../common/save-document';
import {
  confirmRisk,
  createDeclineAction,
  DISMISS_ACTION,
  showConfirmation,
  showInfo,
  showSuccess,
  showWarning,
} from '../../common/vscode-helpers';
import { showIgnoredWarning } from '../../project/ignored-warning';
import { openEditorCheckout } from '../../project/open-checkout';
import type { Project } from '../../project/project';
import { confirmOverwritingFile } from '../../share/changed-entry';
import { restoreImageLinks } from '../../share/document-images';
import { type EntryDocument, hasUserText } from '../../share/document-store';
import { addLocally, saveEntryFiles } from '../../share/local-entry';
import { describeGap } from '../../share/unfinished-entry';
import { type App, ensureContextFolder, requireTrust } from '../common/app';
import { shareWrittenEntry, type WrittenEntry } from './share-written';

interface WrittenDocument {
  readonly project: Project;
  readonly entry: WrittenEntry;
}

/**
 * @param args a row or a lens names the file, and a tab's button passes its URI. Only a command without arguments
 * means the active editor, because a menu passes `undefined` if its row is being redrawn.
 */
async function findDocument({ documents }: App, args: readonly unknown[]): Promise<EntryDocument | undefined> {
  const target = args.length === 0 ? vscode.window.activeTextEditor?.document.uri : args[0];
  const { file } = (target ?? {}) as { readonly file?: unknown };
  const uri = typeof file === 'string' ? vscode.Uri.file(file) : target;
  const document = uri instanceof vscode.Uri ? await documents.find(uri) : undefined;
  if (document === undefined) void showInfo("Open an entry's unfinished document, and try again.");
  return document;
}

async function writeNewEntry(project: Project, document: EntryDocument, text: string): Promise<WrittenEntry> {
  const { type, replaces, section, priority } = document;
  const predecessors = replaces === undefined ? undefined : [replaces];
  const entry = { ...parseNewDocument(type, text), type, section, priority, replaces: predecessors };
  await ensureContextFolder(project);
  const id = await addLocally(project, entry);
  return { id, type, title: entry.title, isAddition: true };
}

/** @returns undefined if the user has left the file as it is */
async function writeEdit(
  project: Project,
  { file, type }: EntryDocument,
  original: NonNullable<EntryDocument['original']>,
  text: string,
): Promise<WrittenEntry | undefined> {
  await saveEntryFiles(project);
  const checkout = await openEditorCheckout(project.paths);
  const foundItem = await checkout.findItem(original.id);
  if (foundItem?.location === undefined)
    throw new HubError('bad_data', "The entry is no longer in the project's files. It may be on another branch.");

  const item = await checkout.findItemToEdit(original.id);
  const textInFile = item.location?.text ?? '';
  const documentInFile = toEntryDocument(type, textInFile);
  const hasChanged = documentInFile !== toEntryDocument(type, original.text) && documentInFile !== text;
  if (hasChanged) {
    const mayOverwrite = await confirmOverwritingFile(file, item.title, documentInFile);
    if (!mayOverwrite) return undefined;
  }

  await checkout.change({ kind: 'edit', item, text: fromEntryDocument(type, textInFile, text) });
  if (hasColorCodes(text) && text !== documentInFile) void showWarning(COLOR_CODES_NOTICE);
  return { id: item.id, type, title: parseNewDocument(type, text).title, originalText: item.content };
}

/** Writes the entry, with copies of the files that were pasted into its document. */
async function writeWithFiles(
  project: Project,
  document: EntryDocument,
  documentText: string,
): Promise<WrittenEntry | undefined> {
  const { file, original } = document;
  const text = restoreImageLinks(documentText, document.images);
  const checkout = await openEditorCheckout(project.paths);
  return checkout.writeWithPastedFiles({ file, text, oldText: original?.text }, async (moved) => {
    // A pasted image may still be on its way to a remote machine, and would be deleted with the document.
    const detail = moved.warnings.join(' ');
    const keepEditing = createDeclineAction('Keep Editing');
    if (detail !== '' && !(await confirmRisk('Continue without these files?', detail, keepEditing, 'Continue')))
      return undefined;

    const entry = await (original === undefined
      ? writeNewEntry(project, document, moved.text)
      : writeEdit(project, document, original, moved.text));
    if (entry !== undefined && moved.createdFiles.length > 0)
      void showIgnoredWarning(project.paths, moved.createdFiles);
    return entry;
  });
}

/** Turns a document whose text has been written into an edit of its entry, so that it can't add the entry again. */
async function keepAsEdit(
  app: App,
  { project, entry }: WrittenDocument,
  document: EntryDocument,
  text: string,
): Promise<void> {
  const checkout = await openEditorCheckout(project.paths);
  const item = await checkout.findItem(entry.id);
  const { file, root, type, images } = document;
  const original = { id: entry.id, text: item?.location?.text ?? '' };
  await app.documents.store.update({ file, root, type, untouchedText: text, original, images });
}

/**
 * Closes and deletes a document whose entry has been written. A failure is only a warning, so that the entry is shared
 * even if its document is locked, as by a virus scanner on Windows.
 */
async function closeDocument(app: App, written: WrittenDocument, document: EntryDocument, text: string): Promise<void> {
  try {
    await app.documents.remove(document);
  } catch (error) {
    await keepAsEdit(app, written, document, text).catch(() => undefined);
    const problem = `The entry is saved, but its document couldn't be deleted. ${getErrorMessage(error)}`;
    void showWarning(toMessageText(problem), DISMISS_ACTION);
  }
}

/**
 * The documents that are being written. The shortcut can be pressed again before a document has closed, which would add
 * its entry twice.
 */
const filesInProgress = new Set<string>();

/**
 * Writes a document to its project, and closes the document. After a failure, the document stays as it is.
 * @param failure starts the message for a failure
 * @returns undefined if nothing was written. The user has been told why, or has canceled.
 */
async function writeDocument(
  app: App,
  args: readonly unknown[],
  failure: string,
): Promise<WrittenDocument | undefined> {
  const document = await findDocument(app, args);
  if (document === undefined || filesInProgress.has(document.file)) return undefined;
  const { file, root, type, original } = document;
  const project = app.projects.byId(root);
  if (project === undefined) throw new HubError('usage', `${failure} This entry belongs to ${root}. Open that folder.`);
  filesInProgress.add(file);
  try {
    if (!(await requireTrust())) return undefined;
    const textDocument = await vscode.workspace.openTextDocument(file);
    if (textDocument.isDirty) await saveDocument(textDocument);
    const text = toLf(textDocument.getText());
    const input = { ...parseNewDocument(type, text), type };
    const gap = describeGap(readInputParts(input));
    // An existing entry may always have been only a title.
    if (gap !== undefined && original === undefined) {
      await app.documents.show(document);
      showUntilEdited(textDocument, `${failure} ${gap}`);
      return undefined;
    }
    const entry = await writeWithFiles(project, document, text).catch(
      onHubError(({ message }) => void showWarning(`${failure} ${message} Your text is kept.`, DISMISS_ACTION)),
    );
    if (entry === undefined) return undefined;

    const written = { project, entry };
    const isUnchanged = toLf(textDocument.getText()) === text;
    if (isUnchanged) {
      await closeDocument(app, written, document, text);
    } else {
      await keepAsEdit(app, written, document, text);
      void showInfo('What you typed since is only in this document. Share or keep it again when you are done.');
    }
    return written;
  } finally {
    filesInProgress.delete(file);
  }
}

export async function openDocument(app: App, args: readonly unknown[]): Promise<void> {
  const document = await findDocument(app, args);
  if (document !== undefined) await app.documents.show(document);
}

export async function shareDocument(app: App, args: readonly unknown[]): Promise<ShareOutcome | undefined> {
  const written = await writeDocument(app, args, 'Not shared yet.');
  if (written === undefined) return undefined;
  return shareWrittenEntry(app, written.project, written.entry);
}

export async function keepDocument(app: App, args: readonly unknown[]): Promise<void> {
  const written = await writeDocument(app, args, 'Not saved yet.');
  if (written === undefined) return;
  const { project, entry } = written;
  // Only a new entry leaves "For you". An unshared edit stays there, because its readers still have the old text.
  if (entry.isAddition === true) await app.feed.keepUnshared(project, entry.id);
  showSuccess(`Saved in .context, not shared: ${toMessageTitle(entry.title, 60)}`);
}

export async function discardDocument(app: App, args: readonly unknown[]): Promise<void> {
  const document = await findDocument(app, args);
  if (document === undefined) return;
  const { file, type, original } = document;
  const text = (await vscode.workspace.openTextDocument(file)).getText();
  const { title } = parseNewDocument(type, text);
  const name = title === '' ? `this ${type}` : `"${toMessageTitle(title, 60)}"`;
  const question = original === undefined ? `Discard ${name}?` : `Discard your changes to ${name}?`;
  if (hasUserText(document, text) && !(await showConfirmation(question, "This can't be undone.", 'Discard'))) return;
  await app.documents.remove(document);
}
