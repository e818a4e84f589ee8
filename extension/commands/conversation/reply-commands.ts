/** Reply, and the other commands for an entry's conversation. */

import type * as vscode from 'vscode';
import type { Stance } from '../../../core/model/entry/entry';
import { canErase, describeNote, getNoteNoun, type Note } from '../../../core/model/entry/notes';
import { toPlainTitle, toSingleLine } from '../../../core/model/entry/untrusted-text';
import { capitalize } from '../../../core/model/fields/labels';
import type { ReceivedView } from '../../../core/reading/view/entry-view';
import { pickStep } from '../../common/pick-step';
import { toQuickPickText, toMessageText } from '../../common/safe-text';
import { showConfirmation, showInfo, showSuccess } from '../../common/vscode-helpers';
import type { SelectedEntry } from '../../feed/entries/entry-actions';
import { readEntry, type ReadingProject } from '../../feed/entries/entry-reader';
import {
  entryUri,
  findActivePage,
  MISSING_ENTRY_MESSAGE,
  parseEntryUri,
  showEntry,
} from '../../feed/entries/entry-uri';
import { focusReplyBox } from '../../feed/pages/conversation-pages';
import { readClientName } from '../../feed/pages/load-conversation';
import { setPlace } from '../../feed/pages/page-places';
import { formatDay } from '../../feed/pages/page-sections';
import { openEditorCheckout } from '../../project/open-checkout';
import { type App, requireTrust } from '../common/app';
import { NOT_SHARED_MESSAGE } from '../entries/feed-commands';
import { sendReply } from './reply-box';

/** @returns the entry as the hub has it, or `undefined` after saying why it takes no notes */
async function readShared({ projects }: App, { source, entry }: SelectedEntry) {
  const page = await readEntry(projects, { ...entry, source });
  if (page?.shared === undefined) return void showInfo(page === undefined ? MISSING_ENTRY_MESSAGE : NOT_SHARED_MESSAGE);
  return (await requireTrust()) ? { reader: page.reader, entry: page.shared.entry } : undefined;
}

/** Finds an entry's page. The active tab may show it under an earlier title, which is part of a page's URI. */
async function findPage(app: App, selected: SelectedEntry, entry: ReceivedView): Promise<vscode.Uri> {
  const activePage = findActivePage();
  const address = activePage && parseEntryUri(activePage);
  const shown = address && (await readEntry(app.projects, address))?.shared?.entry;
  const isActive = address?.source === selected.source && shown?.sequence === entry.sequence;
  return activePage !== undefined && isActive ? activePage : entryUri(selected.source, selected.entry);
}

/** Opens an entry's page, with the cursor in its reply box. */
export async function replyToEntry(app: App, selected: SelectedEntry, isObjection = false): Promise<void> {
  const { entry } = (await readShared(app, selected)) ?? {};
  if (entry === undefined) return;
  const uri = await findPage(app, selected, entry);
  await showEntry(uri);
  focusReplyBox(uri, isObjection);
}

/** Sends a reply that has only a stance. */
export async function sendStance(app: App, { source, entry }: SelectedEntry, stance: Stance): Promise<void> {
  const finish = await sendReply(app, { ...entry, source }, { text: '', stance });
  await finish();
}

async function confirmAndErase(reader: ReadingProject, note: Note): Promise<void> {
  const noun = getNoteNoun(note);
  const sentences = [
    `"${toSingleLine(note.text || describeNote(note), 200)}" will be deleted from the hub and other projects.`,
  ];
  if (noun === 'flag') sentences.push('The flag stays, without its text.');
  sentences.push("This can't be undone. If it contains a secret, rotate the secret: someone may already have read it.");
  if (!(await showConfirmation(`Erase your ${noun}?`, sentences.join(' '), 'Erase'))) return;

  const checkout = await openEditorCheckout(reader.paths);
  const warning = await checkout.eraseNote(note.sequence);
  if (warning !== undefined) void showInfo(toMessageText(warning, 400));
  showSuccess(noun === 'flag' ? "Flag's text erased" : `${capitalize(noun)} erased`);
}

/** @param sequence the note's number. Without it, the user picks one of their notes on the entry. */
export async function eraseNote(app: App, selected: SelectedEntry, sequence: unknown): Promise<void> {
  const { reader, entry } = (await readShared(app, selected)) ?? {};
  if (reader === undefined || entry === undefined) return;
  const client = await readClientName(reader);
  const { notes } = await reader.openCatalog().loadConversation(entry, Infinity);
  const ownNotes = notes.filter((note) => canErase(note, client));

  if (typeof sequence === 'number') {
    const note = ownNotes.find((own) => own.sequence === sequence);
    return note === undefined ? void showInfo('This text was already erased.') : confirmAndErase(reader, note);
  }
  if (ownNotes.length === 0) return void showInfo('You have no reply, flag or answer to erase on this entry.');

  const items = ownNotes.toReversed().map((note) => ({
    label: toQuickPickText(note.text || describeNote(note)),
    description: `${getNoteNoun(note)} · ${formatDay(note.at)}`,
    note,
  }));
  const options = { title: `Erase: ${toPlainTitle(entry.title, 60)}`, placeholder: 'Select what to erase' };
  await pickStep(items, options, ({ note }) => confirmAndErase(reader, note));
}

/** Shows the earlier notes too on the open page. */
export function showAllNotes(): void {
  const uri = findActivePage();
  if (uri !== undefined) setPlace(uri, { showsAllNotes: true });
}
