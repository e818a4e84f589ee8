/**
 * Shares an entry that is already saved. If the hub is unreachable, the entry is queued and the user is warned once per
 * outage.
 */
import * as vscode from 'vscode';
import { shareEntry, type ShareOutcome } from '../../core/client/publish/share';
import type { PublishedEntry } from '../../core/entry/entry';
import { toPlainTitle } from '../../core/entry/untrusted-text';
import { findSecret } from '../../core/protocol/secret-scanner';
import type { HubService } from '../hub/hub-service';
import type { Project } from '../project/project';
import type { WorkspaceProjects } from '../project/projects';
import type { ConnectionInfo } from '../project/connection-status';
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

const NAMED_HUBS = 'namedHubs';
const WARN = 'ctxHub.connection.warnWhenUnreachable';

export const CONNECT_ACTIONS = [
  createAction('Start Sharing on This Machine', 'ctxHub.startSharing'),
  createAction('Connect to a Hub…', 'ctxHub.connect'),
];

async function mayShareSecret(content: string): Promise<boolean | undefined> {
  const secret = findSecret(content);
  // Don't prompt if the secret is a ctx token, because `shareEntry` always rejects entries that contain one.
  if (secret === undefined || secret.isOwnToken) return undefined;
  return showConfirmation(
    'This entry appears to contain a secret. Share it anyway?',
    `Line ${secret.line} looks like ${secret.kind}. The entry is saved in .context. If you share it, everyone on the hub can read it, and the hub will record that you allowed it.`,
    'Share Anyway',
  );
}

export class Sharing {
  /** The IDs of hubs that the user has already been warned about during the current outage. */
  private readonly told = new Set<string>();
  private readonly showLog: MessageAction;

  constructor(
    private readonly hub: HubService,
    private readonly memory: vscode.Memento,
    private readonly log: vscode.LogOutputChannel,
    projects: WorkspaceProjects,
  ) {
    this.showLog = { title: 'Show Log', run: () => log.show() };
    projects.onDidChange((project) => {
      // Once the hub responds, the outage is over. Reset the warning so that the next outage is reported too.
      const { status } = project ?? {};
      if (status?.kind === 'connected' && status.sync.phase === 'live') this.told.delete(status.connection.hubId);
    });
  }

  async send(project: Project, entry: PublishedEntry, title: string): Promise<ShareOutcome | undefined> {
    const { connection, name } = project;
    if (connection === undefined) {
      const why = `${name} is not connected to a hub, so other projects can't see this entry yet.`;
      void showInfo(`Saved in .context. ${why}`, ...CONNECT_ACTIONS);
      return undefined;
    }
    if (!(await this.hubIsKnown(project, connection))) return undefined;
    const isAllowed = await mayShareSecret(entry.content);
    if (isAllowed === false) return undefined;
    const allowed: PublishedEntry = isAllowed === true ? { ...entry, allow_secret: true } : entry;
    const outcome = await shareEntry(project.paths.root, allowed, { env: process.env });
    const isBack = outcome.kind === 'pending' && connection.isLocal && (await this.hub.revive());
    // Notify the running connection that the outbox changed.
    project.nudge();
    await project.refreshShares();
    if (outcome.kind === 'shared') showSuccess(`Shared as #${outcome.sequence}: ${toPlainTitle(title)}`);
    else if (outcome.kind === 'refused')
      void showError(`Saved in .context, but not shared: ${outcome.error.message}`, this.showLog);
    else if (!isBack) {
      this.log.warn(`${name}: not shared yet: ${outcome.reason.message}`);
      this.tellOutage(project, connection, outcome.reason.message);
    }
    return outcome;
  }

  /** Records that the user chose this hub explicitly, so that sharing the first entry doesn't require confirmation. */
  async nameHub(project: Project, address: string): Promise<void> {
    await this.memory.update(NAMED_HUBS, { ...this.memory.get(NAMED_HUBS, {}), [project.id]: address });
  }

  /** Asks the user to confirm the hub's address the first time an entry is shared from a workspace. */
  private async hubIsKnown(project: Project, { address, project: name }: ConnectionInfo): Promise<boolean> {
    if (this.memory.get<Readonly<Record<string, unknown>>>(NAMED_HUBS, {})[project.id] === address) return true;
    const detail = `The entry will be shared from project "${name}", and everyone connected to that hub can read it. You won't be asked again.`;
    if (!(await showConfirmation(`Share with the hub at ${address}?`, detail, 'Share'))) return false;
    await this.nameHub(project, address);
    return true;
  }

  private tellOutage(project: Project, { hubId, isLocal }: ConnectionInfo, reason: string): void {
    if (this.told.has(hubId) || !getSetting(WARN)) return;
    this.told.add(hubId);
    // Show only the first sentence of the error. The full message is in the log.
    const [summary = ''] = reason.split(/(?<=\.)\s/);
    void showWarning(
      `Saved in .context, not shared yet: ${summary} It will be sent when the hub is back online.`,
      isLocal
        ? createAction('Start Local Hub', 'ctxHub.startLocalHub')
        : { title: 'Retry', run: () => project.nudge() },
      this.showLog,
      {
        title: "Don't Show Again",
        run: () => vscode.workspace.getConfiguration().update(WARN, false, vscode.ConfigurationTarget.Global),
      },
    );
  }
}
