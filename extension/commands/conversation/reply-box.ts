/** Does the work of the conversation on an entry's page: it keeps the draft, lists users and sends the reply. */

import * as vscode from 'vscode';
import { getErrorMessage, HubError } from '../../../core/base/errors';
import type { Stance } from '../../../core/model/entry/entry';
import { SavedText } from '../../common/text-prompt';
import { showSuccess, showWarning } from '../../common/vscode-helpers';
import { readEntry } from '../../feed/entries/entry-reader';
import { type EntryAddress, MISSING_ENTRY_MESSAGE, parseEntryUri } from '../../feed/entries/entry-uri';
import { type ConversationPage, serveConversations } from '../../feed/pages/conversation-pages';
import { setPlace } from '../../feed/pages/page-places';
import { openEditorCheckout } from '../../project/open-checkout';
import { addMentionSummary, listUserNames, warnAboutMentions } from '../../share/mentions';
import type { ConversationRequest } from '../../webview/page-messages';
import { type App, requireTrust } from '../common/app';
import { describeUnsentNote } from './note-prompt';

const SUCCESS_MESSAGES: Readonly<Record<Stance | 'reply', string>> = {
  reply: 'Replied',
  agree: 'Agreed',
  object: 'Objected',
  done: 'Marked as done',
  reopen: 'Reopened',
};

interface NewReply {
  readonly text: string;
  readonly stance?: Stance | undefined;
}

/** @returns a function that marks the entry as read, and says whom the reply mentions */
export async function sendReply(
  app: App,
  address: EntryAddress,
  { text, stance }: NewReply,
): Promise<() => Promise<void>> {
  if (!(await requireTrust())) throw new HubError('forbidden', 'To reply, trust this workspace.');
  const { reader, shared } = (await readEntry(app.projects, address)) ?? {};
  if (reader === undefined || shared === undefined) throw new HubError('bad_data', MISSING_ENTRY_MESSAGE);
  // The user has seen the replies above the box. One that arrives from now on stays unread.
  const { notes } = await reader.openCatalog().loadConversation(shared.entry, 1);
  const lastSeenNote = notes.at(-1)?.sequence ?? 0;

  const checkout = await openEditorCheckout(reader.paths);
  await checkout.reply(shared.entry, text, stance);
  return async () => {
    await app.feed.markRead(shared.entry, lastSeenNote);
    const { type, origin } = shared.entry;
    const mentions = await checkout.describeMentions([{ content: text, type, origin }]);
    showSuccess(addMentionSummary(SUCCESS_MESSAGES[stance ?? 'reply'], mentions.summary));
    warnAboutMentions(mentions);
  };
}

/** Nothing is queued, so the text stays in the box until the hub has it. */
async function sendDraft(
  app: App,
  page: ConversationPage,
  address: EntryAddress,
  saved: SavedText,
  reply: NewReply,
): Promise<void> {
  const { loadCount } = page;
  const finish = await sendReply(app, address, reply).catch((error: unknown) => {
    const problem = describeUnsentNote(error, 'reply');
    if (!page.isVisible || page.loadCount !== loadCount) void showWarning(problem);
    throw new Error(problem);
  });
  // A page that is hidden or closed by now can't clear its draft.
  if (saved.value === reply.text) saved.value = '';
  finish().catch((error: unknown) => app.log.warn(`reply box: ${getErrorMessage(error)}`));
}

async function saveDraft({ panel }: ConversationPage, saved: SavedText, text: string): Promise<void> {
  saved.value = text;
  // Like an edited file, a page with a draft isn't replaced by the next preview.
  const isPreview = panel.active && vscode.window.tabGroups.activeTabGroup.activeTab?.isPreview === true;
  if (isPreview && text !== '') await vscode.commands.executeCommand('workbench.action.keepEditor');
}

/** The last attempt to send each draft. */
const sending = new Map<string, Promise<void>>();

async function respond(
  app: App,
  uri: vscode.Uri,
  page: ConversationPage,
  request: ConversationRequest,
): Promise<unknown> {
  const address = parseEntryUri(uri);
  if (address === undefined) return undefined;
  const project = app.projects.byId(address.source);
  const openDraft = (draft: string): SavedText => new SavedText(app.context.workspaceState, `reply.${draft}`);
  switch (request.kind) {
    case 'listUsers':
      return project === undefined ? [] : listUserNames(project);
    case 'loadDraft':
      // A page that has loaded again must not get a text that is about to be sent.
      await sending.get(request.draft);
      return openDraft(request.draft).value;
    case 'saveDraft':
      return saveDraft(page, openDraft(request.draft), request.text);
    case 'send': {
      const sent = sendDraft(app, page, address, openDraft(request.draft), request);
      sending.set(
        request.draft,
        sent.catch(() => undefined),
      );
      return sent;
    }
    case 'showAll':
      setPlace(uri, { showsAllNotes: true });
      return undefined;
    case 'erase':
      return vscode.commands.executeCommand('ctxHub.feed.eraseNote', uri, request.sequence);
    case 'markDone':
      return vscode.commands.executeCommand('ctxHub.feed.markDone', uri);
  }
}

export const serveReplyBoxes = (app: App): vscode.Disposable => serveConversations((...args) => respond(app, ...args));
