/** Tells the user when a sign-in has expired: once per hub, however many projects use it and however often they retry. */

import type * as vscode from 'vscode';
import { queueNotification } from '../common/notification-queue';
import { showPassingNotice } from '../common/passing-notice';
import { toStableCommand } from '../common/stable-command';
import { isSignInExpired } from './connection-status';
import type { WorkspaceProjects } from './projects';

export function watchSignInExpiry(projects: WorkspaceProjects): vscode.Disposable {
  const notifiedHubs = new Set<string>();
  return projects.onDidChange((project) => {
    if (project?.status.kind !== 'connected') return;
    const { hubId } = project.status.connection;
    const isAnyExpired = (): boolean =>
      projects.readers.some(({ connection, status }) => connection?.hubId === hubId && isSignInExpired(status));
    if (project.status.sync.phase === 'live' && !isAnyExpired()) notifiedHubs.delete(hubId);
    if (!isSignInExpired(project.status) || notifiedHubs.has(hubId)) return;
    notifiedHubs.add(hubId);
    const cause = { onDidChange: projects.onDidChange, lasts: isAnyExpired };
    const signIn = toStableCommand('Sign In', 'ctxHub.signIn', project.id);
    void queueNotification(() => showPassingNotice('Your sign-in to the hub has expired.', cause, signIn));
  });
}
