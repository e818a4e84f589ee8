/** Adds entries to `.context` files, looks them up in those files, and prepares them for sharing. */
import path from 'node:path';
import { v7 as uuid } from 'uuid';
import * as vscode from 'vscode';
import { addEntry, getLayout } from '../../core/client/project/context-file';
import { describeConflict, readLocalEntries, getLocalId } from '../../core/client/project/local-entries';
import { planEntryShare, type VersionOptions } from '../../core/client/publish/plan-share';
import { checkDraft, cleanDraft, copyEntryToDraft, formatLocalDate } from '../../core/markdown/draft';
import type { ContextEntry, Draft } from '../../core/markdown/model';
import { parseContext, getSharedContent } from '../../core/markdown/parse';
import { renderDraft } from '../../core/markdown/render';
import type { EntryType, PublishedEntry, StoredEntry } from '../../core/entry/entry';
import { toEntryTimestamp } from '../../core/entry/entry-time';
import { saveDocument } from '../common/save-document';
import { showIgnoredWarning } from '../project/ignored-warning';
import type { Project } from '../project/project';

/** Saves the unsaved edits in a project's `.context` folder. */
export async function saveContextFiles({ paths }: Project): Promise<void> {
  for (const document of vscode.workspace.textDocuments) {
    if (document.isDirty && document.uri.fsPath.startsWith(paths.contextDir + path.sep)) await saveDocument(document);
  }
}

/**
 * Adds the draft to its file, saving any unsaved edits first to avoid a conflict.
 * @returns the file path
 */
async function writeDraft(project: Project, draft: Draft): Promise<string> {
  const file = getLayout(project.paths, draft.type).getNewFile(draft);
  const dirtyDocument = vscode.workspace.textDocuments.find(({ uri, isDirty }) => isDirty && uri.fsPath === file);
  if (dirtyDocument !== undefined) await saveDocument(dirtyDocument);
  await addEntry(project.paths, draft);
  void showIgnoredWarning(project.paths, [file]);
  return file;
}

/**
 * Writes a new entry to its file.
 * @returns the entry to share
 */
export async function addLocally(
  project: Project,
  type: EntryType,
  { title = '', section, priority, ...fields }: Readonly<Record<string, string>>,
): Promise<PublishedEntry> {
  const baseFields = { type, id: uuid(), date: formatLocalDate(new Date()) };
  const draft = cleanDraft({ ...baseFields, title, fields, section, priority: priority === '' ? undefined : priority });
  checkDraft(draft, (field) => field);
  await writeDraft(project, draft);
  const savedEntry = (await readLocalEntries(project.paths, project.origin)).find(({ id }) => id === draft.id);
  if (savedEntry === undefined) throw new Error(`entry ${draft.id} is missing from the file it was just written to`);
  return toPublishable(project, savedEntry.entry);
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
  const draft = copyEntryToDraft(entry, { id: uuid(), date: formatLocalDate(new Date()) });
  const file = getLayout(project.paths, draft.type).getNewFile(draft);
  return (await confirm(renderDraft(draft), file)) ? writeDraft(project, draft) : undefined;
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

/**
 * Prepares an entry for sharing. If the entry was edited after it was shared, returns a new version of it.
 * @throws HubError `id_conflict` if the edit isn't based on the newest version, or another code for an invalid entry
 */
export function toPublishable(
  project: Project,
  entry: ContextEntry,
  options?: VersionOptions,
): Promise<PublishedEntry> {
  const id = getLocalId(entry, project.origin);
  const publishedEntry = {
    id,
    type: entry.type,
    content: getSharedContent(entry),
    timestamp: toEntryTimestamp(entry, new Date()),
  };
  return planEntryShare(project.folder, { ...publishedEntry, meta: { tool: 'vscode' } }, options);
}
