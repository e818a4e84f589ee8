/** Keeps a project's unread entries in step with the read mark that all windows and `ctx feed` share. */

import type * as vscode from 'vscode';
import { getErrorMessage } from '../../../core/base/errors';
import { SerialQueue } from '../../../core/base/serial-queue';
import { watchFiles } from '../../../core/machine/files/file-watch';
import { throttle } from '../../common/throttle';
import type { Project } from '../../project/project';
import { moveWorkspaceReadMark } from '../upgrade/workspace-read-mark';
import type { LoadedReadState } from './read-state';

const RELOAD_THROTTLE_MS = 300;

export interface ReadServices {
  readonly workspaceState: vscode.Memento;
  readonly log: vscode.LogOutputChannel;
  readonly loadReadState: (project: Project) => Promise<LoadedReadState | undefined>;
}

export class ReadTracker {
  private readonly queue = new SerialQueue();
  private readonly reloadThrottle = throttle(RELOAD_THROTTLE_MS, () => this.enqueueLoad());
  private watcher: { readonly key: string; readonly stop: () => void } | undefined;
  private isLoadWaiting = false;
  private pendingWriteCount = 0;
  private hasLoaded = false;
  private isClosed = false;

  constructor(
    private readonly project: Project,
    private readonly services: ReadServices,
    private readonly show: (state: LoadedReadState) => void,
  ) {}

  reload(): void {
    this.reloadThrottle.changed();
  }

  /** Resolves once the read mark has been loaded, or has failed to load. */
  async loadOnce(): Promise<void> {
    if (this.hasLoaded) return;
    this.enqueueLoad();
    await this.queue.run(() => Promise.resolve());
  }

  /**
   * Saves a change to the read mark, which the feed already shows. If it fails, the reload shows the entries as unread
   * again.
   */
  async write(change: () => Promise<void>): Promise<void> {
    this.pendingWriteCount++;
    await this.queue.run(change).finally(() => {
      this.pendingWriteCount--;
      this.reload();
    });
  }

  close(): void {
    this.isClosed = true;
    this.reloadThrottle.close();
    this.watcher?.stop();
  }

  private enqueueLoad(): void {
    if (this.isLoadWaiting) return;
    this.isLoadWaiting = true;
    const { log } = this.services;
    this.queue
      .run(() => this.load())
      .catch((error: unknown) =>
        log.warn(`${this.project.name}: can't load unread entries: ${getErrorMessage(error)}`),
      );
  }

  private async load(): Promise<void> {
    this.isLoadWaiting = false;
    await moveWorkspaceReadMark(this.project, this.services.workspaceState);
    const state = await this.services.loadReadState(this.project);
    if (state === undefined || this.isClosed) return;
    if (this.watcher?.key !== state.files.join()) {
      this.watcher?.stop();
      this.watcher = { key: state.files.join(), stop: watchFiles(state.files, () => this.reload()) };
    }
    // Don't show this state while a change is waiting to be written, because the state is older than that change.
    if (this.pendingWriteCount === 0) this.show(state);
    this.hasLoaded = true;
  }
}
