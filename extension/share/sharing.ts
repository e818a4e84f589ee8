/**
 * Shares entries that are already saved. If the hub is unreachable, the entries are queued and the user is warned once per
 * outage.
 */
import * as vscode from 'vscode';
import { getErrorMessage } from '../../core/base/errors';
import { shareEntries, type ShareOutcome } from '../../core/client/publish/share';
import { pluralize } from '../../core/base/units';
import { getTitle, type PublishedEntry } from '../../core/entry/entry';
import { toPlainTitle } from '../../core/entry/untrusted-text';
import { findSecret } from '../../core/protocol/secret-scanner';
import { identifyHub } from '../../core/protocol/token';
import type { HubService } from '../hub/hub-service';
import type { Project } from '../project/project';
import { showFollowUpOffers } from './follow-up-offers';
import type { WorkspaceProjects } from '../project/projects';
import { type ConnectionInfo, isLocalHubStopped } from '../project/connection-status';
import {
  showError,
  showConfirmation,
  showInfo,
  createAction,
  type MessageAction,
  getSetting,
  showSuccess,
  showWarning,
} from '../common/vscode-helpers';

const TRUSTED_HUBS_KEY = 'namedHubs';
const WARN_SETTING = 'ctxHub.connection.warnWhenUnreachable';

/** A longer timeout than usual, because a checklist can send hundreds of entries. */
const BULK_TIMEOUT_MS = 60_000;

/** @param project the project to connect. Defaults to the project of the active editor. */
export const createConnectActions = (project?: Project): readonly MessageAction[] => [
  createAction('Start Sharing on This Machine', 'ctxHub.startSharing', project?.id),
  createAction('Connect to a Hub…', 'ctxHub.connect', undefined, project?.id),
];

export const CONNECT_ACTIONS = createConnectActions();

/** @param isOneOfMany names the entry in the prompt */
async function confirmSecret(entry: PublishedEntry, isOneOfMany: boolean): Promise<boolean | undefined> {
  const secret = findSecret(entry.content);
  // Don't prompt if the secret is a ctx token, because `shareEntries` always rejects entries that contain one.
  if (secret === undefined || secret.isCtxToken) return undefined;
  const subject = isOneOfMany ? `"${toPlainTitle(getTitle(entry.content), 60)}"` : 'This entry';
  return showConfirmation(
    `${subject} appears to contain a secret. Share it anyway?`,
    `Line ${secret.line} looks like ${secret.kind}. The entry is saved in .context. If you share it, everyone on the hub can read it, and the hub will record that you allowed it.`,
    'Share Anyway',
  );
}

export class Sharing {
  /** The IDs of hubs that the user has already been warned about during the current outage. */
  private readonly warnedHubs = new Set<string>();
  private readonly showLogAction: MessageAction;
  private readonly shareEmitter = new vscode.EventEmitter<Project>();
  /** Fires when the hub has accepted an entry that the user shared in this window. */
  readonly onDidShare = this.shareEmitter.event;

  constructor(
    private readonly hub: HubService,
    private readonly workspaceState: vscode.Memento,
    private readonly log: vscode.LogOutputChannel,
    projects: WorkspaceProjects,
  ) {
    this.showLogAction = { title: 'Show Log', run: () => log.show() };
    projects.onDidChange((project) => {
      // Once the hub responds, the outage is over. Reset the warning so that the next outage is reported too.
      const { status } = project ?? {};
      if (status?.kind === 'connected' && status.sync.phase === 'live') this.warnedHubs.delete(status.connection.hubId);
    });
  }

  /** @returns `undefined` if the project isn't connected or the user canceled */
  async share(project: Project, entry: PublishedEntry): Promise<ShareOutcome | undefined> {
    return (await this.shareAll(project, [entry]))[0];
  }

  /** Shares entries in one request, and reports the result in one message. @returns the outcomes of those it sent */
  async shareAll(project: Project, entries: readonly PublishedEntry[]): Promise<readonly ShareOutcome[]> {
    const { connection, name } = project;
    if (connection === undefined) {
      const explanation = `${name} is not connected to a hub, so other projects can't see this entry yet.`;
      void showInfo(`Saved in .context. ${explanation}`, ...createConnectActions(project));
      return [];
    }
    if (entries.length === 0 || !(await this.confirmHub(project, connection))) return [];
    const allowedEntries: PublishedEntry[] = [];
    for (const entry of entries) {
      const isAllowed = await confirmSecret(entry, entries.length > 1);
      if (isAllowed !== false) allowedEntries.push(isAllowed === true ? { ...entry, allow_secret: true } : entry);
    }
    if (allowedEntries.length === 0) return [];
    const timeoutMs = allowedEntries.length > 1 ? BULK_TIMEOUT_MS : undefined;
    const progress = { location: vscode.ProgressLocation.Window, title: 'Sharing' };
    const outcomes = await vscode.window.withProgress(progress, () =>
      shareEntries(project.paths.root, allowedEntries, { env: process.env, tool: 'vscode', timeoutMs }),
    );
    const pendingOutcome = outcomes.find((outcome) => outcome.kind === 'pending');
    const wasRestarted = pendingOutcome !== undefined && connection.isLocal && (await this.hub.restartIfCrashed());
    // Notify the running connection that the outbox changed.
    project.syncNow();
    await project.refreshShares();
    this.reportOutcomes(allowedEntries, outcomes);
    if (outcomes.some(({ kind }) => kind === 'shared')) this.shareEmitter.fire(project);
    if (pendingOutcome !== undefined && !wasRestarted) {
      const reason = isLocalHubStopped(project.status) ? 'The local hub is stopped.' : pendingOutcome.reason.message;
      this.log.warn(`${name}: not shared yet: ${pendingOutcome.reason.message}`);
      if (pendingOutcome.reason.code === 'sign_in_expired') {
        const signIn = createAction('Sign In', 'ctxHub.signIn', project.id);
        void showInfo('Saved in .context. It will be shared when you sign in again.', signIn);
      } else this.warnAboutOutage(project, connection, reason);
    }
    void showFollowUpOffers(project, outcomes).catch((error: unknown) =>
      this.log.warn(`${name}: ${getErrorMessage(error)}`),
    );
    return outcomes;
  }

  private reportOutcomes(entries: readonly PublishedEntry[], outcomes: readonly ShareOutcome[]): void {
    const titles = new Map(entries.map(({ id, content }) => [id, toPlainTitle(getTitle(content))]));
    const sharedOutcomes = outcomes.filter((outcome) => outcome.kind === 'shared');
    const rejections = outcomes.filter((outcome) => outcome.kind === 'refused');
    const [firstShared, firstRejection] = [sharedOutcomes[0], rejections[0]];
    const audience = firstShared?.isPrivate === true ? ' (only on this machine)' : '';
    if (sharedOutcomes.length > 1) showSuccess(`Shared ${sharedOutcomes.length} entries${audience}`);
    else if (firstShared !== undefined)
      showSuccess(`Shared as #${firstShared.sequence}: ${titles.get(firstShared.id) ?? ''}${audience}`);
    if (firstRejection === undefined) return;
    for (const { id, error } of rejections) this.log.warn(`not shared: ${titles.get(id) ?? id}: ${error.message}`);
    const summary =
      entries.length === 1
        ? 'Saved in .context, but not shared'
        : `${pluralize(rejections.length, 'entry was', 'entries were')} not shared. "${titles.get(firstRejection.id) ?? ''}"`;
    void showError(`${summary}: ${firstRejection.error.message}`, this.showLogAction);
  }

  /** Records that the user chose this hub explicitly, so that sharing the first entry doesn't require confirmation. */
  async trustHub(project: Project, { address, trust }: Pick<ConnectionInfo, 'address' | 'trust'>): Promise<void> {
    await this.workspaceState.update(TRUSTED_HUBS_KEY, {
      ...this.workspaceState.get(TRUSTED_HUBS_KEY, {}),
      [project.id]: identifyHub(trust, address),
    });
  }

  /** Asks the user to confirm the hub's address the first time an entry is shared from a workspace. */
  private async confirmHub(project: Project, { address, trust, project: name }: ConnectionInfo): Promise<boolean> {
    const trustedHub = this.workspaceState.get<Readonly<Record<string, unknown>>>(TRUSTED_HUBS_KEY, {})[project.id];
    if (trustedHub === trust || trustedHub === address) return true;
    const detail = `What you share comes from project "${name}", and everyone connected to that hub can read it. You won't be asked again.`;
    if (!(await showConfirmation(`Share with the hub at ${address}?`, detail, 'Share'))) return false;
    await this.trustHub(project, { address, trust });
    return true;
  }

  private warnAboutOutage(project: Project, { hubId, isLocal }: ConnectionInfo, reason: string): void {
    if (this.warnedHubs.has(hubId) || !getSetting(WARN_SETTING)) return;
    this.warnedHubs.add(hubId);
    // Show only the first sentence of the error. The full message is in the log.
    const [summary = ''] = reason.split(/(?<=\.)\s/);
    void showWarning(
      `Saved in .context, not shared yet: ${summary} It will be sent when the hub is back online.`,
      isLocal
        ? createAction('Start Local Hub', 'ctxHub.startLocalHub')
        : { title: 'Retry', run: () => project.syncNow() },
      this.showLogAction,
      {
        title: "Don't Show Again",
        run: () => vscode.workspace.getConfiguration().update(WARN_SETTING, false, vscode.ConfigurationTarget.Global),
      },
    );
  }
}
