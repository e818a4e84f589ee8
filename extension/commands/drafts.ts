/** Starts an entry that the user finishes in its file: the project's next ADR, or a template in `.context`. */

import { v7 as uuid } from 'uuid';
import * as vscode from 'vscode';
import { prepareFileForDraft } from '../../core/client/project/context-file';
import type { EntryType } from '../../core/entry/entry';
import { toPlainTitle } from '../../core/entry/untrusted-text';
import { checkDraftStructure, cleanDraft, formatLocalDate } from '../../core/markdown/draft';
import { addMetadataFields } from '../../core/markdown/metadata-fields';
import type { EntryView } from '../../core/view/entry-view';
import { getQuestion } from '../common/field-prompts';
import { createEmptyDraft } from '../language/snippets';
import { showIgnoredWarning } from '../project/ignored-warning';
import { openEditorCheckout } from '../project/open-checkout';
import type { Project } from '../project/project';
import { addRecord, choosePlace, openNewRecord } from '../records/new-record';
import { addCodeSelection, type CodeSelection } from '../share/code-selection';
import { EarlyTyping } from '../share/early-typing';
import { insertTemplate } from '../share/insert-template';
import type { SavedEntry } from '../share/saved-entry';
import { ensureContextFolder } from './app';

export type FieldValues = Readonly<Record<string, string>>;

export interface DraftOptions {
  readonly values?: FieldValues;
  readonly code?: CodeSelection | undefined;
  /** The record that it replaces. */
  readonly predecessor?: EntryView;
}

/** Inserts an entry template with tab stops for the missing values. */
async function insertDraft(
  project: Project,
  type: EntryType,
  { values = {}, code }: DraftOptions,
  typing: EarlyTyping,
): Promise<void> {
  const template = createEmptyDraft({ type, id: uuid(), date: formatLocalDate(new Date()) }, values);
  const emptyDraft = addMetadataFields(template, { replaces: values['replaces'] ?? '' });
  const draft = cleanDraft(code === undefined ? emptyDraft : addCodeSelection(emptyDraft, code));
  checkDraftStructure(draft, (field) => field);
  await ensureContextFolder(project);
  const file = await prepareFileForDraft(project.paths, { ...draft, title: values['title'] ?? '' });
  void showIgnoredWarning(project.paths, [file]);
  await insertTemplate(await vscode.workspace.openTextDocument(file), draft, typing.stop);
}

/**
 * Writes a decision as an ADR and opens it, if that is where the project keeps its decisions.
 * @returns `context` if the decision is yet to be written, or undefined if the user canceled
 */
export async function placeDecision(
  project: Project,
  { values: { title = '', ...fields } = {}, code, predecessor }: DraftOptions,
  typing: EarlyTyping,
): Promise<'record' | 'context' | undefined> {
  const entry = { title, fields, about: [code?.file ?? []].flat(), replaces: predecessor && [{ id: predecessor.id }] };
  const checkout = await openEditorCheckout(project.paths);
  const place = await choosePlace(checkout, entry, typing);
  if (place === undefined) return undefined;
  if (place.folder !== undefined)
    await openNewRecord((await addRecord(project, checkout, place.folder, entry)).file, typing);
  if (place.isNewChoice === true) await checkout.saveDecisionPlace(place.folder);
  if (place.folder === undefined) return 'context';
  await project.refreshRecords();
  return 'record';
}

/** Opens a template in `.context`. Nothing is shared until the user selects Share above it. */
export async function startDraft(project: Project, type: EntryType, options: DraftOptions): Promise<void> {
  const typing = new EarlyTyping(getQuestion(type, 'title'));
  await insertDraft(project, type, options, typing).finally(typing.stop);
}

/** Like {@link startDraft}, for a decision that may become an ADR, which needs its title first for its file name. */
export async function startDecision(project: Project, options: DraftOptions, saved?: SavedEntry): Promise<void> {
  const { values = {}, predecessor } = options;
  const heading = `Replace ${predecessor?.label ?? toPlainTitle(predecessor?.title ?? '', 60)}`;
  const typing = new EarlyTyping(getQuestion('decision', 'title'), saved);
  try {
    const title = values['title'] ?? (await typing.askTitle(heading));
    if (title === undefined) return;
    const titled = { ...options, values: { ...values, title } };
    const place = await placeDecision(project, titled, typing);
    if (place === 'context') await insertDraft(project, 'decision', titled, typing);
    if (place !== undefined) saved?.clear();
  } finally {
    await typing.stop();
  }
}
