/** Shows the entries that are about a file, in one CodeLens above its first line. */
import * as vscode from 'vscode';
import { groupBy } from '../../core/base/group-by';
import { pluralize } from '../../core/base/units';
import type { EntryName } from '../../core/entry/entry';
import { getTypeInfo } from '../../core/entry/entry-types';
import { toPlainTitle } from '../../core/entry/untrusted-text';
import { toRelativePath } from '../../core/machine/files/relative-path';
import { isNamedByAbout, listAboutPaths } from '../../core/markdown/about-paths';
import { toQuickPickText } from '../common/safe-text';
import { throttle } from '../common/throttle';
import { getSetting, showInfo } from '../common/vscode-helpers';
import type { Project } from '../project/project';
import type { WorkspaceProjects } from '../project/projects';
import { entryUri, showEntry } from './entry-uri';
import { isLeftBehind } from '../../core/entry/share-notes';

const REFRESH_MS = 500;
const MAX_TOOLTIP_TITLES = 10;

interface EntryAboutFiles extends EntryName {
  readonly source: string;
  readonly title: string;
  readonly about: readonly string[];
}

/** Includes what teammates have shared from their clones, even if it hasn't been pulled yet. */
async function loadEntriesAboutFiles(project: Project): Promise<EntryAboutFiles[]> {
  const { id: source, origin } = project;
  const { entries } = await project.openCatalog().list({ project: origin, includesArchived: true });
  return entries.flatMap((entry) => {
    const { type, id, kind, stage, newer_version: newerVersion } = entry;
    const { title = entry.title, content = entry.content } = newerVersion ?? {};
    const about = listAboutPaths(content);
    const isListed =
      about.length > 0 && kind !== 'rule' && ['current', 'proposed'].includes(stage) && !isLeftBehind(entry);
    return isListed ? { source, origin, type, id, about, title } : [];
  });
}

export class FileEntries implements vscode.Disposable {
  /** Loaded when a file is shown, and forgotten when the entries may have changed. */
  private readonly entriesByProject = new Map<
    Project,
    { readonly shares: Project['shares']; readonly entries: Promise<readonly EntryAboutFiles[]> }
  >();
  private readonly subscriptions: vscode.Disposable;

  constructor(private readonly projects: WorkspaceProjects) {
    const changeEmitter = new vscode.EventEmitter<void>();
    const refreshThrottle = throttle(REFRESH_MS, () => changeEmitter.fire());
    const forget = (project: Project): void => {
      if (this.entriesByProject.delete(project)) refreshThrottle.changed();
    };
    this.subscriptions = vscode.Disposable.from(
      changeEmitter,
      new vscode.Disposable(() => refreshThrottle.close()),
      projects.onDidChange((project) => {
        if (project === undefined) refreshThrottle.changed();
        // `shares` is replaced whenever an entry file changes.
        else if (project.shares !== this.entriesByProject.get(project)?.shares) forget(project);
      }),
      projects.onFeedEvent(([project, event]) => {
        if (event.kind !== 'received' || event.entries.some(({ origin }) => origin === project.origin)) forget(project);
      }),
      vscode.workspace.onDidChangeConfiguration(
        (event) => event.affectsConfiguration('ctxHub.editor.showFileEntries') && changeEmitter.fire(),
      ),
      vscode.languages.registerCodeLensProvider(
        { scheme: 'file' },
        { onDidChangeCodeLenses: changeEmitter.event, provideCodeLenses: ({ uri }) => this.buildLenses(uri) },
      ),
    );
  }

  /** Opens the active file's only entry, or asks which one to open. */
  async show(): Promise<void> {
    const uri = vscode.window.activeTextEditor?.document.uri;
    const items = (uri === undefined ? [] : await this.listAbout(uri)).map((entry) => ({
      label: toQuickPickText(entry.title),
      description: entry.type,
      iconPath: new vscode.ThemeIcon(getTypeInfo(entry.type).icon),
      entry,
    }));
    if (items.length === 0) return showInfo('No entries are about this file.');
    const placeHolder = 'Select an entry about this file';
    const item = items.length === 1 ? items[0] : await vscode.window.showQuickPick(items, { placeHolder });
    if (item !== undefined) await showEntry(entryUri(item.entry.source, item.entry));
  }

  dispose(): void {
    this.subscriptions.dispose();
  }

  private async listAbout(uri: vscode.Uri): Promise<readonly EntryAboutFiles[]> {
    const project = this.projects.findByUri(uri);
    if (project === undefined) return [];
    const loaded = this.entriesByProject.get(project) ?? {
      shares: project.shares,
      entries: loadEntriesAboutFiles(project),
    };
    this.entriesByProject.set(project, loaded);
    const file = toRelativePath(project.paths.root, uri.fsPath);
    return (await loaded.entries).filter(({ about }) => isNamedByAbout(about, file));
  }

  private async buildLenses(uri: vscode.Uri): Promise<vscode.CodeLens[]> {
    const entries = getSetting('ctxHub.editor.showFileEntries') ? await this.listAbout(uri) : [];
    if (entries.length === 0) return [];
    const counts = [...groupBy(entries, ({ type }) => type)].map(([type, { length }]) => pluralize(length, type));
    const titles = entries.slice(0, MAX_TOOLTIP_TITLES).map(({ title }) => toPlainTitle(title));
    // VS Code forgets a lens's arguments when the lenses are refreshed, so the command uses the active editor.
    const command = { title: counts.join(', '), tooltip: titles.join('\n'), command: 'ctxHub.showFileEntries' };
    return [new vscode.CodeLens(new vscode.Range(0, 0, 0, 0), command)];
  }
}
