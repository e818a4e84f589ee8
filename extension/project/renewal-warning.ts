/** Warns that a sign-in was not renewed: once per window, however many projects use it and however often they connect. */
import { queueNotification } from '../common/notification-queue';
import { createAction, showWarning } from '../common/vscode-helpers';

const shownWarnings = new Set<string>();

export function showRenewalWarning(projectId: string, warning: string): void {
  if (shownWarnings.has(warning)) return;
  shownWarnings.add(warning);
  void queueNotification(() => showWarning(warning, createAction('Sign In', 'ctxHub.signIn', projectId)));
}
