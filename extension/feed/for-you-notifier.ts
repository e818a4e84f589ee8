/**
 * Notifies the user of new mentions and replies. Only the window that has the focus does so, and it records what it has
 * announced for the other windows. So whatever arrives while no window has the focus becomes one notification.
 */

import * as vscode from 'vscode';
import { getErrorMessage } from '../../core/base/errors';
import { claimAnnouncements } from '../../core/client/catalog/user-feed';
import { requireConnection } from '../../core/client/state/connection-file';
import { createAction, getSetting, showInfo } from '../common/vscode-helpers';
import type { Project } from '../project/project';
import { toSelectedEntry } from './entries/entry-actions';
import { findActivePage, parseEntryUri } from './entries/entry-uri';
import { describeMessage, listUnreadMessages, summarizeMessages, type UnreadMessage } from './for-you-notice';
import type { LoadedReadState } from './model/read-state';

/** @returns the project's position in the hub's log, or undefined until it has caught up */
export const findLivePosition = ({ status }: Project): number | undefined =>
  status.kind === 'connected' && status.sync.phase === 'live' ? status.sync.cursor?.sequence : undefined;

/** Whether the user is looking at the entry's page, where they see the message arrive. */
function isOnActivePage({ entry }: UnreadMessage): boolean {
  const uri = findActivePage();
  const page = uri && parseEntryUri(uri);
  return page?.origin === entry.origin && [entry.id, entry.first_id].includes(page.id);
}

function show(project: Project, messages: readonly UnreadMessage[]): Promise<void> | undefined {
  const newest = messages.findLast(({ isMention }) => isMention) ?? messages.at(-1);
  if (newest === undefined) return undefined;
  if (messages.some(({ entry }) => entry.sequence !== newest.entry.sequence))
    return showInfo(summarizeMessages(messages), createAction('Open', 'ctxHub.showWhatsNew'));

  const selected = toSelectedEntry({ source: project.id, entry: newest.entry });
  return showInfo(
    describeMessage(newest, messages.length - 1),
    createAction('Reply', 'ctxHub.feed.reply', selected),
    createAction('Open', 'ctxHub.feed.openEntry', selected),
  );
}

export class ForYouNotifier {
  private readonly focusListener: vscode.Disposable;
  /** Whether something has arrived while the window didn't have the focus. */
  private isWaitingForFocus = false;
  private readonly syncingProjects = new WeakSet<Project>();

  /** @param reload has {@link update} called again, with what is still unread by then */
  constructor(
    private readonly log: vscode.LogOutputChannel,
    reload: () => void,
  ) {
    this.focusListener = vscode.window.onDidChangeWindowState(({ focused }) => {
      if (!focused || !this.isWaitingForFocus) return;
      this.isWaitingForFocus = false;
      reload();
    });
  }

  /** Whether a notification waits for the project's sync, after which {@link update} must be called again. */
  isWaitingForSync(project: Project): boolean {
    return this.syncingProjects.has(project);
  }

  update(project: Project, state: LoadedReadState): void {
    this.syncingProjects.delete(project);
    const messages = listUnreadMessages(state);
    if (messages.length === 0 || !getSetting('ctxHub.feed.notify')) return;
    // Wait for the whole sync, or each of its batches would be a notification.
    const position = findLivePosition(project);
    if (position === undefined || state.lastSequence < position) {
      this.syncingProjects.add(project);
      return;
    }

    if (!vscode.window.state.focused) {
      this.isWaitingForFocus = true;
      return;
    }
    this.announce(project, messages).catch((error: unknown) =>
      this.log.warn(`${project.name}: can't notify you of mentions and replies: ${getErrorMessage(error)}`),
    );
  }

  dispose(): void {
    this.focusListener.dispose();
  }

  private async announce(project: Project, messages: readonly UnreadMessage[]): Promise<void> {
    const connection = await requireConnection(project.paths, process.env);
    const newMessages = await claimAnnouncements(process.env, connection, messages);
    const unseenMessages = newMessages.filter((message) => !isOnActivePage(message));
    await show(project, unseenMessages);
  }
}
