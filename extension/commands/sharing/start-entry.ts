/** Starts an entry that the user finishes in the editor: in its own document, or as the project's next ADR. */

import { renderNewDocument } from '../../../core/documents/authoring/entry-document';
import type { EntryInput } from '../../../core/model/context-files/model';
import type { EntryType } from '../../../core/model/entry/entry';
import { toPlainTitle } from '../../../core/model/entry/untrusted-text';
import type { EntryView } from '../../../core/reading/view/entry-view';
import { getQuestion } from '../../common/field-prompts';
import { openEditorCheckout } from '../../project/open-checkout';
import type { Project } from '../../project/project';
import { addRecord, choosePlace, openNewRecord } from '../../records/new-record';
import { addCodeSelection, type CodeSelection } from '../../share/code-selection';
import type { DocumentPurpose } from '../../share/document-store';
import { EarlyTyping } from '../../share/early-typing';
import { toNewEntry } from '../../share/local-entry';
import { listUserNames } from '../../share/mentions';
import type { SavedEntry } from '../../share/saved-entry';
import { startWriting } from '../../share/start-writing';
import type { App } from '../common/app';

export type FieldValues = Readonly<Record<string, string>>;

export interface StartOptions {
  readonly values?: FieldValues;
  readonly code?: CodeSelection | undefined;
  /** The ADR that the new entry replaces. */
  readonly predecessor?: EntryView;
  /** The entry in `.context` that the new entry replaces. */
  readonly replaces?: DocumentPurpose['replaces'];
}

/** Opens a new entry's own document. Nothing reaches the project until the user shares or keeps the entry. */
export async function startDocument(app: App, project: Project, type: EntryType, options: StartOptions): Promise<void> {
  const title = options.values?.['title'] ?? '';
  const firstField = title === '' ? 'title' : 'context';
  const typing = new EarlyTyping(getQuestion(type, firstField));
  try {
    await createDocument(app, project, type, options, typing);
  } finally {
    await typing.stop();
  }
}

/** Like {@link startDocument}, for a decision that may become an ADR. The title comes first, as it names the file. */
export async function startDecision(
  app: App,
  project: Project,
  options: StartOptions,
  saved?: SavedEntry,
): Promise<void> {
  const { values = {}, predecessor } = options;
  const predecessorTitle = predecessor?.title ?? '';
  const predecessorName = predecessor?.label ?? toPlainTitle(predecessorTitle, 60);

  const typing = new EarlyTyping(getQuestion('decision', 'title'), saved);
  try {
    let title = values['title'];
    title ??= await typing.askTitle(`Replace ${predecessorName}`, () => listUserNames(project));
    if (title === undefined) return;

    const optionsWithTitle = { ...options, values: { ...values, title } };
    const place = await placeDecision(project, optionsWithTitle, typing);
    if (place === undefined) return;
    if (place === 'context') await createDocument(app, project, 'decision', optionsWithTitle, typing);
    saved?.clear();
  } finally {
    await typing.stop();
  }
}

/**
 * Writes a decision as an ADR and opens it, if that is where the project keeps its decisions.
 * @returns `record` if an ADR was opened, `context` if the caller has yet to write the decision to `.context`, or
 * undefined if the user canceled
 */
export async function placeDecision(
  project: Project,
  options: StartOptions,
  typing: EarlyTyping,
): Promise<'record' | 'context' | undefined> {
  const { values = {}, code, predecessor } = options;
  const about = code?.file === undefined ? [] : [code.file];
  const replaces = predecessor === undefined ? undefined : [{ id: predecessor.id }];
  const entry = { ...toNewEntry('decision', values), about, replaces };

  const checkout = await openEditorCheckout(project.paths);
  const place = await choosePlace(checkout, entry, typing);
  if (place === undefined) return undefined;

  const { folder, isNewChoice } = place;
  if (folder !== undefined) {
    const record = await addRecord(project, checkout, folder, entry);
    await openNewRecord(record.file, typing);
  }

  if (isNewChoice === true) await checkout.saveDecisionPlace(folder);
  if (folder === undefined) return 'context';
  await project.refreshRecords();
  return 'record';
}

async function createDocument(
  app: App,
  project: Project,
  type: EntryType,
  options: StartOptions,
  typing: EarlyTyping,
): Promise<void> {
  const { text, cursor } = layOutDocument(type, options);
  const { values = {}, replaces } = options;
  const { title = '', section, priority } = values;
  // `untouchedText` tells later whether the user has written anything. A title is already the user's writing, so then
  // it is empty.
  const untouchedText = title === '' ? text : '';
  const purpose = { root: project.id, type, untouchedText, replaces, section, priority };
  const { file } = await app.documents.create(purpose, text);
  await startWriting(file, cursor, typing);
}

/** Lays out a new document, with the cursor where the user continues: in the title, or else at the end of the reason. */
function layOutDocument(type: EntryType, options: StartOptions): { text: string; cursor: number } {
  const { values = {}, code } = options;
  // The section and the priority are stored with the document, and not in its text.
  const { title = '', context = '', section: _section, priority: _priority, ...fields } = values;
  const input: EntryInput = { type, id: '', date: '', title, fields };
  const heading = renderNewDocument({ ...input, fields: {} });
  const inputWithCode = code === undefined ? input : addCodeSelection(input, code);
  const rest = renderNewDocument(inputWithCode).slice(heading.length);
  const opening = heading + context;
  const text = rest === '' ? `${opening}\n` : `${opening}\n\n${rest}`;
  const cursor = title === '' ? '# '.length : opening.length;
  return { text, cursor };
}
