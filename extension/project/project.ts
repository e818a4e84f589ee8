/**
 * One of the window's projects: its `.context` folder, decision records, hub connection and share state. It watches the
 * project's files, runs its sync client, and notifies the views through `WorkspaceProjects`.
 *
 * The "reports" are the flags on the project's shared entries, and their replacements by other entries.
 */

import fs from 'node:fs';
import * as vscode from 'vscode';
import { HubError, getErrorMessage, onHubError } from '../../core/base/errors';
import { SerialQueue } from '../../core/base/serial-queue';
import { pluralize } from '../../core/base/units';
import { getConnectionKey } from '../../core/client/cache/active-connection';
import { hasNarrowSubscription } from '../../core/client/cache/project-cache';
import { SyncClient } from '../../core/client/cache/sync-client';
import { Catalog } from '../../core/client/catalog/catalog';
import { describeLostNotes } from '../../core/client/catalog/user-feed';
import { promoteDrafts } from '../../core/client/operations/promote-drafts';
import { assertNotTracked } from '../../core/client/project/hub-directory';
import type { ProjectPaths } from '../../core/client/project/project-directory';
import { migrateMovedProject } from '../../core/client/setup/moved-project';
import {
  type Connection,
  findPreviousFolder,
  LOST_KEY_ADVICE,
  LOST_KEY_REASON,
  wasConnectedWithAnotherKey,
  readConnection,
  readProjectName,
  writeConnection,
} from '../../core/client/state/connection-file';
import { findHubFolder, ensureHubFolder, type HubFolder } from '../../core/client/state/hub-folder';
import { userKeyPath } from '../../core/client/state/signed-file';
import { getFileStamp, watchFiles } from '../../core/machine/files/file-watch';
import { listRefFiles } from '../../core/machine/git/refs-stamp';
import { ENTRY_TYPES, type StoredEntry } from '../../core/model/entry/entry';
import { toSingleLine } from '../../core/model/entry/untrusted-text';
import { WORDING } from '../../core/model/entry/wording';
import type { SyncSnapshot } from '../../core/model/sync/sync-state';
import type { SequencedMark } from '../../core/model/sync/validate-incoming';
import type { ReceivedView } from '../../core/reading/view/entry-view';
import { queueNotification } from '../common/notification-queue';
import {
  createAction,
  DISMISS_ACTION,
  ENTRY_FILE_GLOBS,
  type MessageAction,
  showInfo,
  showWarning,
  watchFolder,
} from '../common/vscode-helpers';
import type { HubService } from '../hub/hub-service';
import { type ConnectionInfo, type ProjectStatus } from './connection-status';
import type { ProjectRecords } from './read-records';
import { NO_SHARES, readShares, type Shares } from './read-share-states';
import { RecordWatcher } from './record-watcher';

const shownWarnings = new Set<string>();

/** Warns once per window, however many projects use the hub and however often they connect. */
function showWarningOnce(warning: string, action: MessageAction): void {
  if (shownWarnings.has(warning)) return;
  shownWarnings.add(warning);
  void queueNotification(() => showWarning(warning, action));
}

/** An event about entries received from other projects. */
export type FeedEvent =
  /** Anything in the cache or in the decision records may have changed. */
  | { readonly kind: 'loaded' }
  | { readonly kind: 'received'; readonly entries: readonly StoredEntry[] }
  /**
   * Entries were hidden or retracted, or their flags or replacements may have changed. `marks` has the log lines that
   * say so, if any.
   */
  | { readonly kind: 'marked'; readonly marks: readonly SequencedMark[] }
  /** The project was removed from the workspace. */
  | { readonly kind: 'gone' };

interface ProjectServices {
  readonly log: vscode.LogOutputChannel;
  readonly hub: HubService;
  /** Called when the status or share state changes. */
  readonly changedProject: (project: Project) => void;
  readonly emit: (project: Project, event: FeedEvent) => void;
}

/** What one sync client has reported so far. */
interface SyncProgress {
  /** The cursor's position when the reports were last reloaded. */
  reportedSequence: number | undefined;
  outboxSize: number;
}

export type CatalogListeners = Pick<Catalog['options'], 'onProgress' | 'onWarning'>;

const { env } = process;

/** The read-only view of a project that other modules use. */
export type Project = Readonly<OpenProject>;

export class OpenProject {
  status: ProjectStatus = { kind: 'noContext' };
  shares: Shares = NO_SHARES;
  /** The project's shared entries that have a flag or a replacement. */
  reported: readonly ReceivedView[] = [];
  readonly id: string;
  private readonly watchers: vscode.Disposable[];
  private readonly recordWatcher: RecordWatcher;
  private readonly logInfo: (message: string) => void;
  private activeSync: { readonly client: SyncClient; readonly key: string } | undefined;
  private readonly warnings = new Set<string>();
  private readonly jobQueue = new SerialQueue();
  private connectionWatcher: { readonly file: string; readonly stop: () => void } | undefined;
  /** Reports load in their own queue, so that a slow cache doesn't delay sharing or connecting. */
  private readonly reportQueue = new SerialQueue();
  private readonly draftQueue = new SerialQueue();
  /** The ledger as of the last read of the share state. */
  private ledgerStamp = '';
  /** The name in the connection file, which also applies in Restricted Mode, or else the default name. */
  private storedName: string;
  private isClosed = false;
  /** Whether the user has already been asked about reusing a previous connection. */
  private hasPrompted = false;

  constructor(
    readonly paths: ProjectPaths,
    readonly name: string,
    private readonly services: ProjectServices,
  ) {
    this.id = paths.root;
    this.storedName = name;
    this.logInfo = (message) => services.log.info(`${name}: ${message}`);

    this.recordWatcher = new RecordWatcher(paths.root, {
      openCatalog: () => this.openCatalog(),
      log: this.logInfo,
      onChange: () => {
        this.emit({ kind: 'loaded' });
        void this.refreshShares();
      },
    });

    this.watchers = [
      this.recordWatcher,
      watchFolder(paths.contextDir, `{${ENTRY_FILE_GLOBS},rules/**/*.md}`, () => this.refresh()),
      watchFolder(paths.hubDir, '*/connection.jsonl', () => this.refresh()),
      watchFolder(paths.hubDir, '*/{outbox,shared,rejected}.jsonl', () => this.refreshShares()),
      // A commit, a fetch or a deleted branch can change an entry's state without changing its file.
      new vscode.Disposable(watchFiles(listRefFiles(paths.root), () => void this.refreshShares())),
    ];
  }

  /** The folder that stores this user's connection and received entries. */
  get folder(): HubFolder {
    return ensureHubFolder(this.paths, env);
  }

  get connection(): ConnectionInfo | undefined {
    return this.status.kind === 'connected' ? this.status.connection : undefined;
  }

  get records(): ProjectRecords {
    return this.recordWatcher.records;
  }

  /** Whether there is anything to read: a `.context` folder, or decision records. */
  get hasContent(): boolean {
    return this.status.kind !== 'noContext' || this.records.all.length > 0;
  }

  /** The project's name on the hub. */
  get origin(): string {
    return this.connection?.project ?? this.storedName;
  }

  /** Opens the local and received entries as they are now. The log gets each warning once. */
  openCatalog(listeners: CatalogListeners = {}): Catalog {
    const onWarning = (message: string): void => {
      if (!this.warnings.has(message)) this.logInfo(message);
      this.warnings.add(message);
      listeners.onWarning?.(message);
    };
    return new Catalog({ paths: this.paths, project: this.origin, env, onWarning, onProgress: listeners.onProgress });
  }

  /**
   * Reloads the project's files, and connects or disconnects as needed.
   * @param reloadEntries also reloads the received entries
   */
  refresh(reloadEntries = false): Promise<void> {
    return this.enqueue(async () => {
      await this.load();
      if (!reloadEntries) return;
      this.showReceived();
      void this.refreshRecords();
    });
  }

  /** Reloads the share state without waiting for the file watcher. */
  refreshShares(): Promise<void> {
    this.promoteMergedDrafts();
    return this.enqueue(() => this.readShares());
  }

  /** Reloads the decision records without waiting for the file watcher. */
  refreshRecords(): Promise<void> {
    return this.recordWatcher.reload();
  }

  /** Sends pending entries now, reconnecting immediately if necessary. */
  syncNow(): void {
    this.activeSync?.client.flush();
  }

  close(): Promise<void> {
    this.isClosed = true;
    this.connectionWatcher?.stop();
    vscode.Disposable.from(...this.watchers.splice(0)).dispose();
    return this.enqueue(() => this.disconnect());
  }

  /** Turns drafts into regular entries once they are merged, which a fetch or a teammate's new version may show. */
  private promoteMergedDrafts(): void {
    // A job that hasn't started yet will see this change too.
    if (this.draftQueue.size > 1 || this.status.kind !== 'connected' || this.status.sync.phase !== 'live') return;
    const promote = async (): Promise<void> => {
      if (this.isClosed) return;
      for (const { title, isRetired } of await promoteDrafts(this.paths, {
        env,
        tool: 'vscode',
        onNotice: this.logInfo,
      }))
        this.logInfo(`merged, and ${isRetired ? 'now retired' : 'no longer a draft'}: ${toSingleLine(title)}`);
    };
    this.draftQueue.run(promote).catch((error: unknown) => this.logInfo(getErrorMessage(error)));
  }

  private enqueue(work: () => Promise<void>): Promise<void> {
    return this.jobQueue.run(work).catch((error: unknown) => {
      this.services.log.error(`${this.name}: ${getErrorMessage(error)}`);
    });
  }

  private setStatus(status: ProjectStatus): void {
    this.status = status;
    if (!this.isClosed) this.services.changedProject(this);
  }

  private emit(event: FeedEvent): void {
    if (!this.isClosed) this.services.emit(this, event);
  }

  private async load(): Promise<void> {
    if (this.isClosed) return;
    this.storedName = await readProjectName(this.paths, env, () => undefined);
    await this.readShares();
    this.reloadReports();
    await this.updateConnection();
  }

  private async updateConnection(): Promise<void> {
    if (this.isClosed) return;
    const hasContextDir = fs.existsSync(this.paths.contextDir);
    // In an untrusted workspace, show only cached entries.
    if (!hasContextDir || !vscode.workspace.isTrusted)
      return this.showDisconnected({ kind: hasContextDir ? 'notConnected' : 'noContext' });
    try {
      const connection = await readConnection(this.paths, env);
      if (connection === undefined) {
        await this.explainNotConnected();
        return;
      }
      await assertNotTracked(this.paths);
      await this.connect(connection);
    } catch (error) {
      if (!(error instanceof HubError)) throw error;
      await this.showDisconnected({ kind: 'foreign', reason: error.message });
    }
  }

  /**
   * If the folder was connected to a hub before being moved or copied, asks the user once whether to reuse that
   * connection. If the user's key is gone, explains why the project is no longer connected.
   */
  private async explainNotConnected(): Promise<void> {
    const previousFolder = await findPreviousFolder(this.paths, env);
    await this.showDisconnected({ kind: 'notConnected' });
    if (this.hasPrompted) return;

    if (previousFolder === undefined) {
      this.hasPrompted = await wasConnectedWithAnotherKey(this.paths, env);
      if (this.hasPrompted)
        void showWarning(
          `${this.name} is not connected to a hub. ${LOST_KEY_REASON}. ${LOST_KEY_ADVICE}, then connect again.`,
        );
      return;
    }

    this.hasPrompted = true;
    void showInfo(`${this.name} was connected to a hub at its previous location, ${previousFolder.realRoot}.`, {
      title: 'Reuse Connection',
      run: () => this.enqueue(() => migrateMovedProject(previousFolder, env).then(() => this.load())),
    });
  }

  private async showDisconnected(status: ProjectStatus): Promise<void> {
    await this.disconnect();
    this.showReceived();
    this.setStatus(status);
  }

  private showReceived(): void {
    this.emit({ kind: 'loaded' });
    this.reloadReports();
  }

  /** Reloads flags and replacements from the cache, because they depend on all versions of an entry. */
  private reloadReports(): void {
    // A job that hasn't started yet will see this change too.
    if (this.reportQueue.size > 1) return;
    const reload = async (): Promise<void> => {
      if (this.isClosed) return;
      this.recordWatcher.reloadIfAny();
      this.reported = await this.openCatalog()
        .listReported(this.origin)
        .catch(onHubError(() => []));
      // Emit this even without marks, to make the feed reload. The project's own shares raise no `received` event.
      this.emit({ kind: 'marked', marks: [] });
    };
    this.reportQueue.run(reload).catch((error: unknown) => this.logInfo(getErrorMessage(error)));
  }

  private async connect(storedConnection: Connection): Promise<void> {
    const { hub } = this.services;
    const localHubId = await hub.localId();
    const isLocal = localHubId === storedConnection.hub_id;
    const localHub = isLocal ? await hub.find() : undefined;
    const address = localHub?.address ?? storedConnection.hub_addr;
    const connection = { ...storedConnection, hub_addr: address };
    if (address !== storedConnection.hub_addr) {
      // The local hub has moved to another port.
      await writeConnection(this.paths, env, connection);
      this.logInfo(`the local hub is now at ${address}`);
    }

    const key = getConnectionKey(connection);
    if (this.activeSync?.key === key) return;
    await this.disconnect();

    const info: ConnectionInfo = {
      address,
      project: connection.project,
      client: connection.client,
      hubId: connection.hub_id,
      trust: connection.trust,
      isLocal,
      types: connection.types ?? ENTRY_TYPES,
      hasNarrowSubscription: hasNarrowSubscription(connection),
    };
    const idleSnapshot = { phase: 'idle', address: undefined, cursor: undefined, head: undefined, outbox: 0 } as const;
    this.setStatus({ kind: 'connected', connection: info, sync: idleSnapshot });
    this.showReceived();

    const client = this.createSyncClient(info);
    this.activeSync = { client, key };
    client.start();
  }

  /** The client stores what it receives in the cache. Its callbacks then notify the views. */
  private createSyncClient(connection: ConnectionInfo): SyncClient {
    const progress: SyncProgress = { reportedSequence: undefined, outboxSize: 0 };
    return new SyncClient({
      projectDir: this.paths.root,
      env,
      wording: WORDING,
      onChange: (sync) => this.handleSyncChange(connection, sync, progress),
      onEntries: (entries) => this.emit({ kind: 'received', entries }),
      onMarks: (marks) => {
        this.emit({ kind: 'marked', marks });
        this.reloadReports();
      },
      onCacheReplaced: () => this.showReceived(),
      onResync: () => this.showReceived(),
      log: this.logInfo,
      onRenewalFailed: ({ problem }) => {
        this.logInfo(problem);
        showWarningOnce(problem, createAction('Sign In', 'ctxHub.signIn', this.id));
      },
      onLostNotes: (notes) => {
        const content = describeLostNotes(notes).join('\n');
        const run = async () => vscode.window.showTextDocument(await vscode.workspace.openTextDocument({ content }));
        void showWarning(`The hub has lost ${pluralize(notes.length, 'note')} of yours.`, { title: 'Show Text', run });
      },
      onSharing: (message) => void showInfo(`${this.name}: ${message}`, DISMISS_ACTION),
    });
  }

  private handleSyncChange(connection: ConnectionInfo, sync: SyncSnapshot, progress: SyncProgress): void {
    const isHubShutDown = connection.isLocal && this.services.hub.isShutDown;
    this.setStatus({ kind: 'connected', connection, sync, isHubShutDown });
    // `offerRestart` speaks for the local hub.
    if (sync.lastError?.subcode === 'hub_too_old' && !connection.isLocal)
      showWarningOnce(`${sync.lastError.message} Shared entries stay queued until then.`, DISMISS_ACTION);

    // Watch the cursor, because the project's own new versions can clear a flag but raise no other event.
    if (sync.phase === 'live' && sync.cursor?.sequence !== progress.reportedSequence) {
      // A client reports only what is newer than the cache that it opened. So a flag that a command stored while the
      // client was starting raises no event of its own.
      if (progress.reportedSequence === undefined) this.emit({ kind: 'loaded' });
      progress.reportedSequence = sync.cursor?.sequence;
      this.reloadReports();
      const hasLedgerChanged = getFileStamp(this.folder.ledger.file) !== this.ledgerStamp;
      if (hasLedgerChanged) void this.refreshShares();
      else this.promoteMergedDrafts();
    }

    // Don't rely on the file watcher to notice that entries were sent, because it drops events under load.
    if (sync.outbox < progress.outboxSize) void this.refreshShares();
    progress.outboxSize = sync.outbox;
    // Another window may have restarted the local hub on a different port.
    if (sync.phase === 'waiting') void this.enqueue(() => this.updateConnection());
  }

  private async disconnect(): Promise<void> {
    const previousSync = this.activeSync;
    this.activeSync = undefined;
    await previousSync?.client.close();
  }

  private async readShares(): Promise<void> {
    const folder = findHubFolder(this.paths, env);
    // Watch this file directly, because VS Code's file watcher drops events under load and users can disable it.
    const file = folder?.connection.file ?? userKeyPath(env);
    if (!this.isClosed && this.connectionWatcher?.file !== file) {
      this.connectionWatcher?.stop();
      this.connectionWatcher = { file, stop: watchFiles([file], () => void this.refresh()) };
    }
    this.ledgerStamp = folder === undefined ? '' : getFileStamp(folder.ledger.file);
    this.shares = folder === undefined ? NO_SHARES : await readShares(folder);
    this.recordWatcher.reloadIfAny();
    if (!this.isClosed) this.services.changedProject(this);
  }
}
