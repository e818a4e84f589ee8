/** The workspace's projects, one per `.context` folder. Several workspace folders can belong to one project. */

import path from 'node:path';
import * as vscode from 'vscode';
import { getErrorMessage } from '../../core/base/errors';
import { SerialQueue } from '../../core/base/serial-queue';
import {
  findProject,
  chooseProjectRoot,
  projectPaths,
  type ProjectPaths,
} from '../../core/client/project/project-directory';
import { ensureReadOnlyProject } from '../../core/client/setup/reader-project';
import { readJoinedHubs } from '../../core/client/state/joined-hubs';
import { userHome } from '../../core/machine/files/platform';
import type { HubService } from '../hub/hub-service';
import { type FeedEvent, OpenProject, type Project } from './project';

/**
 * Returns the paths for the project that contains `dir`. If no project does, returns the paths for a new project in
 * `dir`.
 */
const resolveProjectPaths = (dir: string): ProjectPaths =>
  findProject(dir, userHome(process.env)) ?? projectPaths(chooseProjectRoot(dir));

export class WorkspaceProjects implements vscode.Disposable {
  private readonly byRoot = new Map<string, Project>();
  private readonly changeEmitter = new vscode.EventEmitter<Project | undefined>();
  private readonly feedEmitter = new vscode.EventEmitter<readonly [Project, FeedEvent]>();
  private readonly folderListener = vscode.workspace.onDidChangeWorkspaceFolders(() => this.update());
  /** Another window or a terminal may have joined a hub. */
  private readonly focusListener = vscode.window.onDidChangeWindowState(
    ({ focused }) => focused && this.updateHubReader(),
  );
  private readonly readerQueue = new SerialQueue();
  /** How many updates are still loading their projects. Until they have loaded, none of them looks connected. */
  private loadingCount = 0;
  private isClosed = false;
  /**
   * The user's read-only project. It is set while no project in the window is connected, so that the feed can still
   * show a hub that the user has joined. It has no files, and can't write.
   */
  hubReader: Project | undefined;
  /** Fires with the project that changed, or with `undefined` when a project is added or removed. */
  readonly onDidChange = this.changeEmitter.event;
  readonly onFeedEvent = this.feedEmitter.event;

  constructor(
    private readonly log: vscode.LogOutputChannel,
    private readonly hub: HubService,
  ) {}

  get all(): readonly Project[] {
    return [...this.byRoot.values()];
  }

  /** The projects through which the feed receives entries: the window's own, and {@link hubReader} if there is one. */
  get readers(): readonly Project[] {
    return this.hubReader === undefined ? this.all : [...this.all, this.hubReader];
  }

  /** The project that contains the active editor's file. Falls back to the first project. */
  get current(): Project | undefined {
    return this.active ?? this.all[0];
  }

  get active(): Project | undefined {
    const uri = vscode.window.activeTextEditor?.document.uri;
    return uri && this.findByUri(uri);
  }

  findByUri(uri: vscode.Uri): Project | undefined {
    if (uri.scheme !== 'file') return undefined;
    // Even if the window shows only a subfolder of the project, the user can open the project's `.context` files.
    const dir = vscode.workspace.getWorkspaceFolder(uri)?.uri.fsPath ?? path.dirname(uri.fsPath);
    return this.byRoot.get(resolveProjectPaths(dir).root);
  }

  byId(id: string): Project | undefined {
    return id === this.hubReader?.id ? this.hubReader : this.byRoot.get(id);
  }

  /**
   * Lists the projects that use the same hub as a given project, except for the one named `origin`. On another hub,
   * that name would refer to a different project.
   */
  listPeers(id: string, origin: string): Project[] {
    const hubId = this.byId(id)?.connection?.hubId;
    return this.all.filter(
      ({ connection }) => connection !== undefined && connection.hubId === hubId && connection.project !== origin,
    );
  }

  /**
   * Finds the project that an entry belongs to, if it is in this window.
   * @param id the project that received it
   */
  findOwner(id: string, origin: string): Project | undefined {
    const receiver = this.byId(id);
    if (receiver?.origin === origin) return receiver;
    const hubId = receiver?.connection?.hubId;
    return this.all.find(
      ({ connection }) => connection !== undefined && connection.hubId === hubId && connection.project === origin,
    );
  }

  /** Adds and removes projects to match the workspace's folders. */
  async update(): Promise<void> {
    const folders = (vscode.workspace.workspaceFolders ?? []).filter(({ uri }) => uri.scheme === 'file');
    const folderProjects = folders.map(({ uri, name }) => ({ paths: resolveProjectPaths(uri.fsPath), name }));

    for (const [root, project] of this.byRoot) {
      if (folderProjects.some(({ paths }) => paths.root === root)) continue;
      this.byRoot.delete(root);
      this.feedEmitter.fire([project, { kind: 'gone' }]);
      void project.close();
    }

    const addedProjects: Project[] = [];
    for (const { paths, name } of folderProjects) {
      if (this.byRoot.has(paths.root)) continue;
      const project = this.open(paths, name);
      this.byRoot.set(paths.root, project);
      addedProjects.push(project);
    }
    this.changeEmitter.fire(undefined);

    this.loadingCount++;
    const loads = addedProjects.map((project) => project.refresh().then(() => project.refreshRecords()));
    await Promise.all(loads).finally(() => this.loadingCount--);
    await this.updateHubReader();
  }

  /**
   * Reloads all projects and reconnects immediately.
   * @param reloadEntries see {@link Project.refresh}
   */
  async refreshAll(reloadEntries = false): Promise<void> {
    await Promise.all(this.readers.map((project) => project.refresh(reloadEntries)));
    await this.updateHubReader();
    for (const project of this.readers) project.syncNow();
  }

  async close(): Promise<void> {
    this.isClosed = true;
    await Promise.all(this.readers.map((project) => project.close()));
  }

  dispose(): void {
    void this.close();
    vscode.Disposable.from(this.folderListener, this.focusListener, this.changeEmitter, this.feedEmitter).dispose();
  }

  private open(paths: ProjectPaths, name: string): Project {
    return new OpenProject(paths, name, {
      log: this.log,
      hub: this.hub,
      changedProject: (changed) => {
        this.changeEmitter.fire(changed);
        if (changed !== this.hubReader) void this.updateHubReader();
      },
      emit: (sourceProject, event) => this.feedEmitter.fire([sourceProject, event]),
    });
  }

  /**
   * Whether no project has a connection, so that the feed should read a joined hub directly. A project whose connection
   * file was ignored rules this out, because it needs the welcome view, which explains the problem.
   */
  private get needsHubReader(): boolean {
    const isUnconnected = ({ status }: Project): boolean =>
      status.kind === 'noContext' || status.kind === 'notConnected';
    return vscode.workspace.isTrusted && !this.isClosed && this.all.every(isUnconnected);
  }

  private async updateHubReader(): Promise<void> {
    // A job that hasn't started yet will see this change too.
    if (this.loadingCount > 0 || this.readerQueue.size > 1) return;
    await this.readerQueue
      .run(() => (this.needsHubReader ? this.openHubReader() : this.closeHubReader()))
      .catch((error: unknown) => this.log.warn(`can't read the hub that you joined: ${getErrorMessage(error)}`));
  }

  private async openHubReader(): Promise<void> {
    const hasJoined = (await readJoinedHubs(process.env)).length > 0;
    const paths = hasJoined ? await ensureReadOnlyProject(process.env) : undefined;
    if (paths === undefined) return this.closeHubReader();
    if (this.hubReader !== undefined || !this.needsHubReader) return;

    this.hubReader = this.open(paths, 'Your hub');
    await this.hubReader.refresh();
  }

  private async closeHubReader(): Promise<void> {
    const { hubReader } = this;
    if (hubReader === undefined) return;
    this.hubReader = undefined;
    this.feedEmitter.fire([hubReader, { kind: 'gone' }]);
    this.changeEmitter.fire(undefined);
    await hubReader.close();
  }
}
