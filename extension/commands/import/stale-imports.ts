/** Reports imported ADRs and guideline files that have changed since the import, and offers to update their entries. */

import path from 'node:path';
import * as vscode from 'vscode';
import { getErrorMessage } from '../../../core/base/errors';
import { pluralize } from '../../../core/base/units';
import { getImportHistoryPath, readImportHistory } from '../../../core/client/project/import-history';
import { formatStaleSource, type StaleSource } from '../../../core/integrations/import/stale-source';
import { toStableCommand } from '../../common/stable-command';
import { ENTRY_FILE_GLOBS, showInfo, showSuccess, showWarning, watchFolder } from '../../common/vscode-helpers';
import type { Project } from '../../project/project';
import type { App } from '../common/app';
import { importWith, offerImported } from './import-entries';

/**
 * How long to wait for more changes. A checkout or a formatter changes many files at once, and each check starts a
 * process.
 */
const DEBOUNCE_MS = 1_000;
const DIAGNOSTIC_CODE = 'stale-import';

/** Imports the changed files again, and offers to share the entries that were added or updated. */
export async function updateImports(app: App, project: Project): Promise<void> {
  if (project.status.kind === 'noContext') return showInfo(`Nothing has been imported into ${project.name} yet.`);
  const result = await importWith(app, project, '--changed');
  const manualChanges = result.changes.filter(({ removed, conflicts }) => removed + conflicts > 0);
  if (manualChanges.length > 0)
    void showWarning(
      `Some entries in .context need to be edited by hand. ${manualChanges.map(formatStaleSource).join('; ')}.`,
    );
  if (result.entries.some(({ added, updated }) => added || updated)) await offerImported(app, project, result);
  else if (manualChanges.length === 0) showSuccess('Imported entries are up to date');
}

/** Watches one project's imported files, and shows a diagnostic for those that have changed. */
class ProjectWatcher implements vscode.Disposable {
  private readonly diagnostics = vscode.languages.createDiagnosticCollection('ctx imports');
  private readonly statusItem: vscode.StatusBarItem;
  private readonly watchers = new Map<string, vscode.Disposable>();
  private timer: NodeJS.Timeout | undefined;
  private checkQueue = Promise.resolve();
  private isDisposed = false;

  constructor(
    private readonly app: App,
    private readonly project: Project,
  ) {
    const { id, name, paths } = project;
    this.statusItem = Object.assign(
      vscode.window.createStatusBarItem(`ctxHub.imports.${id}`, vscode.StatusBarAlignment.Left, 7),
      {
        name: `ctx Hub: Changed Imports in ${name}`,
        command: toStableCommand('Update Imported Entries', 'ctxHub.updateImports', id),
      },
    );
    // The history changes with each import. The entries change when the user deletes one that is gone from its source.
    this.watch(paths.contextDir, `{${path.basename(getImportHistoryPath(paths))},${ENTRY_FILE_GLOBS}}`);
    this.schedule();
  }

  dispose(): void {
    this.isDisposed = true;
    clearTimeout(this.timer);
    vscode.Disposable.from(this.diagnostics, this.statusItem, ...this.watchers.values()).dispose();
  }

  private watch(folder: string, pattern: string): void {
    const key = path.join(folder, pattern);
    if (this.isDisposed || this.watchers.has(key)) return;
    this.watchers.set(
      key,
      watchFolder(folder, pattern, () => this.schedule()),
    );
  }

  private schedule(): void {
    clearTimeout(this.timer);
    this.timer = setTimeout(() => {
      this.checkQueue = this.checkQueue
        .then(() => this.check())
        .catch((error: unknown) => this.app.log.error(`failed to check imported files: ${getErrorMessage(error)}`));
    }, DEBOUNCE_MS);
  }

  private async check(): Promise<void> {
    const { paths } = this.project;
    const history = await readImportHistory(paths);
    for (const { source } of history.values()) {
      // Watch the whole folder for new decision records, except for the root, where other files change all the time.
      const folder = path.posix.dirname(source);
      if (!source.startsWith('../')) this.watch(path.join(paths.root, folder), folder === '.' ? source : '*');
    }
    const changes =
      history.size === 0 ? [] : (await importWith(this.app, this.project, '--changed', '--dry-run')).changes;
    if (!this.isDisposed) this.show(changes);
  }

  private show(changes: readonly StaleSource[]): void {
    const { name, paths } = this.project;
    this.diagnostics.clear();
    for (const change of changes) {
      const message = `The entries imported from this file are out of date (${formatStaleSource(change)}).`;
      const diagnostic = new vscode.Diagnostic(new vscode.Range(0, 0, 1, 0), message);
      Object.assign(diagnostic, {
        severity: vscode.DiagnosticSeverity.Information,
        source: 'ctx',
        code: DIAGNOSTIC_CODE,
      });
      this.diagnostics.set(vscode.Uri.file(path.join(paths.root, change.source)), [diagnostic]);
    }

    if (changes.length === 0) return this.statusItem.hide();
    this.statusItem.text = `$(sync) ${pluralize(changes.length, 'imported file')} changed`;
    this.statusItem.tooltip = `Update the entries that ${name} has imported from ${changes.length === 1 ? 'it' : 'them'}.`;
    this.statusItem.show();
  }
}

/** Keeps a watcher for each project of a trusted workspace. The check runs Git, so it needs trust. */
export function watchImports(app: App): vscode.Disposable {
  const watchers = new Map<Project, ProjectWatcher>();
  const update = (): void => {
    const trustedProjects = vscode.workspace.isTrusted ? app.projects.all : [];
    for (const [project, watcher] of watchers) {
      if (trustedProjects.includes(project)) continue;
      watcher.dispose();
      watchers.delete(project);
    }
    for (const project of trustedProjects) {
      if (!watchers.has(project)) watchers.set(project, new ProjectWatcher(app, project));
    }
  };
  const provideCodeActions: vscode.CodeActionProvider['provideCodeActions'] = ({ uri }, _, { diagnostics }) => {
    if (!diagnostics.some(({ code }) => code === DIAGNOSTIC_CODE)) return [];
    const projects = [...watchers.keys()].filter(({ paths }) => uri.fsPath.startsWith(paths.root + path.sep));
    const [innermost] = projects.sort((a, b) => b.paths.root.length - a.paths.root.length);
    const action = new vscode.CodeAction('Update imported entries', vscode.CodeActionKind.QuickFix);
    action.command = { title: action.title, command: 'ctxHub.updateImports', arguments: [innermost?.id] };
    return [action];
  };
  return vscode.Disposable.from(
    app.projects.onDidChange(update),
    vscode.languages.registerCodeActionsProvider({ scheme: 'file' }, { provideCodeActions }),
    { dispose: () => watchers.forEach((watcher) => watcher.dispose()) },
  );
}
