/** Reply, and the other commands for an entry's conversation. */

import { getNoteNoun, type Note } from '../../core/model/entry/notes';
import { toPlainTitle, toSingleLine } from '../../core/model/entry/untrusted-text';
import { capitalize } from '../../core/model/fields/labels';
import { pickStep } from '../common/pick-step';
import { toQuickPickText } from '../common/safe-text';
import { SavedText } from '../common/text-prompt';
import { showConfirmation, showInfo, showSuccess } from '../common/vscode-helpers';
import { canErase } from '../feed/conversation-html';
import type { SelectedEntry } from '../feed/entry-actions';
import { readEntry, type ReadingProject } from '../feed/entry-reader';
import { findActivePage, MISSING_ENTRY_MESSAGE } from '../feed/entry-uri';
import { readClientName } from '../feed/load-conversation';
import { setPlace } from '../feed/page-places';
import { formatDay } from '../feed/page-sections';
import { openEditorCheckout } from '../project/open-checkout';
import { addMentionSummary, listUserNames, warnAboutMentions } from '../share/mentions';
import { type App, requireTrust } from './app';
import { NOT_SHARED_MESSAGE } from './feed-commands';
import { askAndSendNote } from './note-prompt';

/** @returns the entry as the hub has it, or `undefined` after saying why it takes no notes */
async function readShared({ projects }: App, { source, entry }: SelectedEntry) {
  const page = await readEntry(projects, { ...entry, source });
  if (page?.shared === undefined) return void showInfo(page === undefined ? MISSING_ENTRY_MESSAGE : NOT_SHARED_MESSAGE);
  return (await requireTrust()) ? { reader: page.reader, entry: page.shared.entry } : undefined;
}

export async function replyToEntry(app: App, selected: SelectedEntry): Promise<void> {
  const { reader, entry } = (await readShared(app, selected)) ?? {};
  if (reader === undefined || entry === undefined) return;
  const project = app.projects.byId(reader.id);
  // A reply that arrives while the user types stays unread.
  const { notes } = await reader.openCatalog().loadConversation(entry, 1);
  const lastSeenNote = notes.at(-1)?.sequence ?? 0;

  await askAndSendNote({
    noun: 'reply',
    title: `Reply: ${toPlainTitle(entry.title, 60)}`,
    prompt: 'Everyone who can read the entry will see your reply. Type @ to mention someone.',
    saved: new SavedText(app.context.workspaceState, `reply.${entry.origin}/${entry.first_id}`),
    listNames: project && (() => listUserNames(project)),
    send: async (text) => (await openEditorCheckout(reader.paths)).reply(entry, text),
    onSent: async (text) => {
      await app.feed.markRead(entry, lastSeenNote);
      const checkout = await openEditorCheckout(reader.paths);
      const mentions = await checkout.describeMentions([{ content: text, type: entry.type, origin: entry.origin }]);
      showSuccess(addMentionSummary('Replied', mentions.summary));
      warnAboutMentions(mentions);
    },
  });
}

async function confirmAndErase(reader: ReadingProject, note: Note): Promise<void> {
  const noun = getNoteNoun(note);
  const sentences = [`"${toSingleLine(note.text, 200)}" will be deleted from the hub and other projects.`];
  if (noun === 'flag') sentences.push('The flag stays, without its text.');
  sentences.push("This can't be undone. If it contains a secret, rotate the secret: someone may already have read it.");
  if (!(await showConfirmation(`Erase your ${noun}?`, sentences.join(' '), 'Erase'))) return;

  const checkout = await openEditorCheckout(reader.paths);
  await checkout.eraseNote(note.sequence);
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
    label: toQuickPickText(note.text),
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
