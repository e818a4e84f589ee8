/** Starts an entry that the user finishes in its file: the project's next ADR, or a template in `.context`. */
import { v7 as uuid } from 'uuid';
import * as vscode from 'vscode';
import { prepareFileForDraft } from '../../core/client/project/context-file';
import type { EntryType } from '../../core/entry/entry';
import { getTypeInfo } from '../../core/entry/entry-types';
import { toPlainTitle } from '../../core/entry/untrusted-text';
import { checkDraftStructure, cleanDraft, formatLocalDate } from '../../core/markdown/draft';
import { addMetadataFields } from '../../core/markdown/metadata-fields';
import type { EntryView } from '../../core/view/entry-view';
import { FIELD_STEPS } from '../common/field-prompts';
import { createEmptyDraft } from '../language/snippets';
import { showIgnoredWarning } from '../project/ignored-warning';
import { openEditorCheckout } from '../project/open-checkout';
import type { Project } from '../project/project';
import { addRecord, choosePlace, openNewRecord } from '../records/new-record';
import { addCodeSelection, type CodeSelection } from '../share/code-selection';
import { EarlyTyping } from '../share/early-typing';
import { insertTemplate } from '../share/insert-template';
import { ensureContextFolder } from './app';

export type FieldValues = Readonly<Record<string, string>>;

interface DraftOptions {
  readonly values?: FieldValues;
  readonly code?: CodeSelection | undefined;
  /** The record that it replaces. */
  readonly predecessor?: EntryView;
  /** Otherwise, the title is the template's first tab stop. An ADR always needs it first, for its file name. */
  readonly asksForTitle?: boolean;
  /** Work on the project that runs while the user enters the title. The draft is written even if it fails. */
  readonly setup?: Promise<unknown>;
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

async function draftDecision(project: Project, options: DraftOptions, typing: EarlyTyping): Promise<void> {
  const { values: { title = '', ...fields } = {}, code, predecessor } = options;
  const entry = { title, fields, about: [code?.file ?? []].flat(), replaces: predecessor && [{ id: predecessor.id }] };
  const checkout = await openEditorCheckout(project.paths);
  const place = await choosePlace(checkout, entry, typing);
  if (place === undefined) return;
  if (place.folder === undefined) await insertDraft(project, 'decision', options, typing);
  else await openNewRecord((await addRecord(project, checkout, place.folder, entry)).file, typing);
  if (place.isNewChoice === true) await checkout.saveDecisionPlace(place.folder);
  await project.refreshRecords();
}

/** Nothing is shared until the user selects Share above the draft. */
export async function startDraft(project: Project, type: EntryType, options: DraftOptions = {}): Promise<void> {
  const { values = {}, predecessor } = options;
  // The replacement of an entry in `.context` goes there too.
  const mayBeRecord = type === 'decision' && values['replaces'] === undefined;
  const { asksForTitle = mayBeRecord && project.records.all.length > 0 } = options;
  const heading = predecessor
    ? `Replace ${predecessor.label ?? toPlainTitle(predecessor.title, 60)}`
    : `New ${getTypeInfo(type).name}`;
  const typing = new EarlyTyping(FIELD_STEPS[type][0]?.[1] ?? '');
  try {
    if (!asksForTitle) {
      await insertDraft(project, type, options, typing);
      return;
    }
    const title = (values['title'] ?? '') || (await typing.askTitle(heading));
    if (title === undefined) return;
    await options.setup?.catch(() => undefined);
    const titled = { ...options, values: { ...values, title } };
    await (mayBeRecord ? draftDecision(project, titled, typing) : insertDraft(project, type, titled, typing));
  } finally {
    await typing.stop();
  }
}
