/** Keeps the links between open files and their projects' entries, and says when they may have changed. */

import * as vscode from 'vscode';
import { onHubError } from '../../core/base/errors';
import { CodeLinks } from '../../core/client/catalog/code-links';
import { MAX_CODE_BYTES } from '../../core/client/project/code-file';
import { toRelativePath } from '../../core/machine/files/relative-path';
import { splitLines } from '../../core/reading/code-links/citations';
import { type FileLink, isContextPath } from '../../core/reading/code-links/file-links';
import { throttle } from '../common/throttle';
import { getSetting } from '../common/vscode-helpers';
import type { Project } from '../project/project';
import type { WorkspaceProjects } from '../project/projects';

const REFRESH_MS = 500;

export interface LinkedDocument {
  readonly project: Project;
  /** Relative to the project, with forward slashes. */
  readonly file: string;
  readonly links: readonly FileLink[];
}

/** Whether the user's settings let ctx show entries in code editors. */
export const isShownInCode = (): boolean => getSetting('ctxHub.editor.showFileEntries');

export class DocumentLinks implements vscode.Disposable {
  /** Loaded when a file is shown, and forgotten when the entries may have changed. */
  private readonly loadedProjects = new Map<
    Project,
    { readonly shares: Project['shares']; readonly codeLinks: Promise<CodeLinks> }
  >();
  private results = new WeakMap<
    vscode.TextDocument,
    { readonly version: number; readonly result: Promise<LinkedDocument | undefined> }
  >();
  private readonly changeEmitter = new vscode.EventEmitter<void>();
  /** Fires for a change to the entries or the setting, but not to a document. */
  readonly onDidChange = this.changeEmitter.event;
  private readonly subscriptions: vscode.Disposable;

  constructor(private readonly projects: WorkspaceProjects) {
    const refreshThrottle = throttle(REFRESH_MS, () => this.changeEmitter.fire());
    const refresh = (): void => {
      this.results = new WeakMap();
      refreshThrottle.changed();
    };
    const forget = (project: Project): void => {
      if (this.loadedProjects.delete(project)) refresh();
    };
    this.subscriptions = vscode.Disposable.from(
      this.changeEmitter,
      new vscode.Disposable(() => refreshThrottle.close()),
      projects.onDidChange((project) => {
        if (project === undefined) refresh();
        // `shares` is replaced whenever an entry file changes.
        else if (project.shares !== this.loadedProjects.get(project)?.shares) forget(project);
      }),
      projects.onFeedEvent(([project, event]) => {
        if (event.kind !== 'received' || event.entries.some(({ origin }) => origin === project.origin)) forget(project);
      }),
      vscode.workspace.onDidGrantWorkspaceTrust(() => projects.all.forEach(forget)),
      vscode.workspace.onDidChangeConfiguration(
        (event) => event.affectsConfiguration('ctxHub.editor.showFileEntries') && this.changeEmitter.fire(),
      ),
    );
  }

  /** @returns undefined for a document that isn't a project's code */
  get(document: vscode.TextDocument): Promise<LinkedDocument | undefined> {
    const cached = this.results.get(document);
    if (cached?.version === document.version) return cached.result;
    // Ignore entries that can't be read, because the project already reports them.
    const result = this.find(document).catch(onHubError(() => undefined));
    this.results.set(document, { version: document.version, result });
    return result;
  }

  dispose(): void {
    this.subscriptions.dispose();
  }

  private async find(document: vscode.TextDocument): Promise<LinkedDocument | undefined> {
    const project = document.uri.scheme === 'file' ? this.projects.findByUri(document.uri) : undefined;
    const file = project && toRelativePath(project.paths.root, document.uri.fsPath);
    if (project === undefined || file === undefined || isContextPath(file)) return undefined;
    const loaded = this.loadedProjects.get(project) ?? {
      shares: project.shares,
      codeLinks: CodeLinks.load(project.openCatalog(), { followsLines: vscode.workspace.isTrusted }),
    };
    this.loadedProjects.set(project, loaded);
    const isHuge = document.offsetAt(new vscode.Position(document.lineCount, 0)) > MAX_CODE_BYTES;
    const lines = isHuge ? [] : splitLines(document.getText());
    return { project, file, links: await (await loaded.codeLinks).find({ file, lines }) };
  }
}
