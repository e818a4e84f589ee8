/**
 * Notifications that go away with their cause. An extension can close only a progress notification, which has links
 * instead of buttons, and room for about 55 characters.
 */

import * as vscode from 'vscode';
import { toMessageText } from './safe-text';

/**
 * How long a notice stays at most, because it has no close button. The status bar or the feed still shows the cause.
 */
const MAX_VISIBLE_MS = 30_000;

export interface NoticeCause {
  /** Fires whenever the cause may have gone. */
  readonly onDidChange: vscode.Event<unknown>;
  readonly lasts: () => boolean;
}

/** @param actions commands without arguments, see `toStableCommand` */
export async function showPassingNotice(
  message: string,
  { onDidChange, lasts }: NoticeCause,
  ...actions: readonly vscode.Command[]
): Promise<void> {
  if (!lasts()) return;
  const links = actions.map(({ title, command }) => `[${title}](command:${command})`).join(' · ');
  const title = `${toMessageText(message)} ${links}`.trimEnd();
  await vscode.window.withProgress({ location: vscode.ProgressLocation.Notification, title }, (progress) => {
    // Fill the progress bar, so that it isn't animated.
    progress.report({ increment: 100 });
    return new Promise<void>((resolve) => {
      const close = (): void => {
        clearTimeout(timer);
        listener.dispose();
        resolve();
      };
      const timer = setTimeout(close, MAX_VISIBLE_MS);
      const listener = onDidChange(() => {
        if (!lasts()) close();
      });
    });
  });
}

/** Shows a problem with a document's text until the user types. */
export function showUntilEdited(document: vscode.TextDocument, message: string): void {
  const { version } = document;
  const lasts = (): boolean => document.version === version;
  void showPassingNotice(message, { onDidChange: vscode.workspace.onDidChangeTextDocument, lasts });
}
