/** The editor that shows an entry's page. It follows edits, retractions and flags. */
import * as vscode from 'vscode';
import { getErrorMessage } from '../../core/base/errors';
import { coalesce } from '../common/coalesce';
import { createPageWriter, textToHtml } from './page-html';
import { throttle } from '../common/throttle';
import type { WorkspaceProjects } from '../project/projects';
import { CitingSearch } from './citing-search';
import { hasDiagram, renderPageHtml } from './entry-page-html';
import { readEntry } from './entry-reader';
import { describePage } from './entry-renderer';
import { ENTRY_PAGE_EDITOR, MISSING_ENTRY_MESSAGE, parseEntryUri } from './entry-uri';
import { highlightCode } from './highlight-code';
import { PAGE_COMMANDS } from './page-links';

const REFRESH_MS = 300;

async function loadPageHtml(projects: WorkspaceProjects, uri: vscode.Uri, search: CitingSearch): Promise<string> {
  const address = parseEntryUri(uri);
  const entry = address && (await readEntry(projects, address));
  const page = entry && (await describePage(entry, search));
  return page === undefined ? `<p>${MISSING_ENTRY_MESSAGE}</p>` : renderPageHtml(page.parts, page.links, highlightCode);
}

function showPage(projects: WorkspaceProjects, uri: vscode.Uri, panel: vscode.WebviewPanel, dist: vscode.Uri): void {
  const show = createPageWriter(panel, (html) => {
    // Only a page with a diagram can run a script, or load any file.
    const enableScripts = hasDiagram(html);
    const localResourceRoots = enableScripts ? [dist] : [];
    panel.webview.options = { enableCommandUris: PAGE_COMMANDS, enableScripts, enableForms: false, localResourceRoots };
    return enableScripts
      ? { url: panel.webview.asWebviewUri(vscode.Uri.joinPath(dist, 'diagrams.js')).toString() }
      : undefined;
  });
  const search = new CitingSearch(() => draws.request());
  const draws = coalesce(async () => {
    const html = await loadPageHtml(projects, uri, search).catch(
      (error: unknown) => `<p>Couldn't show the entry. ${textToHtml(getErrorMessage(error))}</p>`,
    );
    show(html);
  });
  const drawThrottle = throttle(REFRESH_MS, draws.request);
  let wasVisible = panel.visible;
  const searchAgain = (): void => {
    search.invalidate();
    drawThrottle.changed();
  };
  const listeners = [
    projects.onFeedEvent(drawThrottle.changed),
    projects.onDidChange(drawThrottle.changed),
    vscode.workspace.onDidSaveTextDocument(() => panel.visible && searchAgain()),
    panel.onDidChangeViewState(() => {
      if (panel.visible && !wasVisible) searchAgain();
      wasVisible = panel.visible;
    }),
  ];
  panel.onDidDispose(() => {
    vscode.Disposable.from(...listeners).dispose();
    drawThrottle.close();
    draws.close();
  });
  draws.request();
}

export const provideEntryPages = (projects: WorkspaceProjects, extensionUri: vscode.Uri): vscode.Disposable =>
  vscode.window.registerCustomEditorProvider(
    ENTRY_PAGE_EDITOR,
    {
      openCustomDocument: (uri: vscode.Uri): vscode.CustomDocument => ({ uri, dispose: () => undefined }),
      resolveCustomEditor: ({ uri }: vscode.CustomDocument, panel: vscode.WebviewPanel) =>
        showPage(projects, uri, panel, vscode.Uri.joinPath(extensionUri, 'dist')),
    },
    { supportsMultipleEditorsPerDocument: true, webviewOptions: { enableFindWidget: true } },
  );
