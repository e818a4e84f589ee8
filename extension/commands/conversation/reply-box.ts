/** Does the work of the reply box on an entry's page: it keeps the draft, lists users and sends the reply. */

import * as vscode from 'vscode';
import { getErrorMessage, HubError } from '../../../core/base/errors';
import { SavedText } from '../../common/text-prompt';
import { showSuccess, showWarning } from '../../common/vscode-helpers';
import { readEntry } from '../../feed/entries/entry-reader';
import { type EntryAddress, MISSING_ENTRY_MESSAGE, parseEntryUri } from '../../feed/entries/entry-uri';
import { type LivePage, onReplyBoxRequest, type ReplyBoxEvent } from '../../feed/pages/live-page';
import { openEditorCheckout } from '../../project/open-checkout';
import { addMentionSummary, listUserNames, warnAboutMentions } from '../../share/mentions';
import { type App, requireTrust } from '../common/app';
import { describeUnsentNote } from './note-prompt';

/** @returns a function that marks the entry as read, and says whom the reply mentions */
async function sendReply(app: App, address: EntryAddress, text: string): Promise<() => Promise<void>> {
  if (!(await requireTrust())) throw new HubError('forbidden', 'To reply, trust this workspace.');
  const { reader, shared } = (await readEntry(app.projects, address)) ?? {};
  if (reader === undefined || shared === undefined) throw new HubError('bad_data', MISSING_ENTRY_MESSAGE);
  // The user has seen the replies above the box. One that arrives from now on stays unread.
  const { notes } = await reader.openCatalog().loadConversation(shared.entry, 1);
  const lastSeenNote = notes.at(-1)?.sequence ?? 0;

  const checkout = await openEditorCheckout(reader.paths);
  await checkout.reply(shared.entry, text);
  return async () => {
    await app.feed.markRead(shared.entry, lastSeenNote);
    const { type, origin } = shared.entry;
    const mentions = await checkout.describeMentions([{ content: text, type, origin }]);
    showSuccess(addMentionSummary('Replied', mentions.summary));
    warnAboutMentions(mentions);
  };
}

function reportFailure(page: LivePage, error: unknown): undefined {
  const problem = describeUnsentNote(error, 'reply');
  if (page.isVisible) page.respond({ kind: 'failed', problem });
  else void showWarning(problem);
}

/** Nothing is queued, so the text stays in the box until the hub has it. */
async function sendDraft(
  app: App,
  page: LivePage,
  address: EntryAddress,
  saved: SavedText,
  text: string,
): Promise<void> {
  const finish = await sendReply(app, address, text).catch((error: unknown) => reportFailure(page, error));
  if (finish === undefined) return;
  // A page that is hidden or closed by now can't clear its draft.
  if (saved.value === text) saved.value = '';
  page.respond({ kind: 'sent', text });
  await finish();
}

async function saveDraft({ panel }: LivePage, saved: SavedText, text: string): Promise<void> {
  saved.value = text;
  // Like an edited file, a page with a draft isn't replaced by the next preview.
  const isPreview = panel.active && vscode.window.tabGroups.activeTabGroup.activeTab?.isPreview === true;
  if (isPreview && text !== '') await vscode.commands.executeCommand('workbench.action.keepEditor');
}

async function handleRequest(app: App, { page, request }: ReplyBoxEvent): Promise<void> {
  const address = parseEntryUri(page.uri);
  if (address === undefined) return;
  if (request.kind === 'listUsers') {
    const project = app.projects.byId(address.source);
    page.respond({ kind: 'users', users: project === undefined ? [] : await listUserNames(project) });
    return;
  }

  const saved = new SavedText(app.context.workspaceState, `reply.${request.draft}`);
  if (request.kind === 'loadDraft') page.respond({ kind: 'draft', text: saved.value });
  else if (request.kind === 'send') await sendDraft(app, page, address, saved, request.text);
  else await saveDraft(page, saved, request.text);
}

export const serveReplyBoxes = (app: App): vscode.Disposable =>
  onReplyBoxRequest((event) =>
    handleRequest(app, event).catch((error: unknown) => app.log.warn(`reply box: ${getErrorMessage(error)}`)),
  );
