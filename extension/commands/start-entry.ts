/** Starts an entry that the user finishes in the editor: in its own document, or as the project's next ADR. */

import type { EntryType } from '../../core/entry/entry';
import { toPlainTitle } from '../../core/entry/untrusted-text';
import { renderNewDocument } from '../../core/markdown/entry-document';
import type { Draft } from '../../core/markdown/model';
import type { EntryView } from '../../core/view/entry-view';
import { getQuestion } from '../common/field-prompts';
import { openEditorCheckout } from '../project/open-checkout';
import type { Project } from '../project/project';
import { addRecord, choosePlace, openNewRecord } from '../records/new-record';
import { addCodeSelection, type CodeSelection } from '../share/code-selection';
import type { DocumentPurpose } from '../share/document-store';
import { EarlyTyping } from '../share/early-typing';
import type { SavedEntry } from '../share/saved-entry';
import { startWriting } from '../share/start-writing';
import type { App } from './app';

export type FieldValues = Readonly<Record<string, string>>;

export interface StartOptions {
  readonly values?: FieldValues;
  readonly code?: CodeSelection | undefined;
  /** The record that it replaces. */
  readonly predecessor?: EntryView;
  /** The entry in `.context` that it replaces. */
  readonly replaces?: DocumentPurpose['replaces'];
}

/** Lays out a new document, with the cursor where the user continues: in the title, or else at the end of the reason. */
function layOutDocument(type: EntryType, { values = {}, code }: StartOptions): { text: string; cursor: number } {
  const { title = '', context = '', section: _section, priority: _priority, ...fields } = values;
  const draft: Draft = { type, id: '', date: '', title, fields };
  const heading = renderNewDocument({ ...draft, fields: {} });
  const rest = renderNewDocument(code === undefined ? draft : addCodeSelection(draft, code)).slice(heading.length);
  const opening = heading + context;
  const text = rest === '' ? `${opening}\n` : `${opening}\n\n${rest}`;
  return { text, cursor: title === '' ? '# '.length : opening.length };
}

async function createDocument(
  { documents }: App,
  project: Project,
  type: EntryType,
  options: StartOptions,
  typing: EarlyTyping,
): Promise<void> {
  const { text, cursor } = layOutDocument(type, options);
  const { values = {}, replaces } = options;
  const { title = '', section, priority } = values;
  const untouchedText = title === '' ? text : '';
  const { file } = await documents.create({ root: project.id, type, untouchedText, replaces, section, priority }, text);
  await startWriting(file, cursor, typing);
}

/**
 * Writes a decision as an ADR and opens it, if that is where the project keeps its decisions.
 * @returns `context` if the decision is yet to be written, or undefined if the user canceled
 */
export async function placeDecision(
  project: Project,
  { values = {}, code, predecessor }: StartOptions,
  typing: EarlyTyping,
): Promise<'record' | 'context' | undefined> {
  const { title = '', ...fields } = values;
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

/** Opens a new entry's own document. Nothing reaches the project until the user shares or keeps it. */
export async function startDocument(app: App, project: Project, type: EntryType, options: StartOptions): Promise<void> {
  const typing = new EarlyTyping(getQuestion(type, options.values?.['title'] ? 'context' : 'title'));
  await createDocument(app, project, type, options, typing).finally(typing.stop);
}

/** Like {@link startDocument}, for a decision that may become an ADR, which needs its title first for its file name. */
export async function startDecision(
  app: App,
  project: Project,
  options: StartOptions,
  saved?: SavedEntry,
): Promise<void> {
  const { values = {}, predecessor } = options;
  const heading = `Replace ${predecessor?.label ?? toPlainTitle(predecessor?.title ?? '', 60)}`;
  const typing = new EarlyTyping(getQuestion('decision', 'title'), saved);
  try {
    const title = values['title'] ?? (await typing.askTitle(heading));
    if (title === undefined) return;
    const titled = { ...options, values: { ...values, title } };
    const place = await placeDecision(project, titled, typing);
    if (place === 'context') await createDocument(app, project, 'decision', titled, typing);
    if (place !== undefined) saved?.clear();
  } finally {
    await typing.stop();
  }
}
