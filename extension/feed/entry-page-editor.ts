/** The editor that shows an entry's page. It follows edits, retractions and flags. */
import * as vscode from 'vscode';
import { getErrorMessage } from '../../core/base/errors';
import { coalesce } from '../common/coalesce';
import { createPageWriter, textToHtml } from './page-html';
import { throttle } from '../common/throttle';
import type { WorkspaceProjects } from '../project/projects';
import { renderPageHtml } from './entry-page-html';
import { readEntry } from './entry-reader';
import { describeEntry } from './entry-renderer';
import { ENTRY_PAGE_EDITOR, MISSING_ENTRY_MESSAGE, parseEntryUri } from './entry-uri';
import { PAGE_COMMANDS } from './page-links';

const REFRESH_MS = 300;

/** Borrows the highlighter of VS Code's Markdown preview, which may be disabled. */
const highlightCode = (fence: string): Thenable<string | undefined> =>
  vscode.commands.executeCommand<string>('markdown.api.render', fence).then(undefined, () => undefined);

async function loadPageHtml(projects: WorkspaceProjects, uri: vscode.Uri): Promise<string> {
  const address = parseEntryUri(uri);
  const entry = address && (await readEntry(projects, address));
  const parts = entry && (await describeEntry(entry));
  return parts === undefined ? `<p>${MISSING_ENTRY_MESSAGE}</p>` : renderPageHtml(parts, highlightCode);
}

function showPage(projects: WorkspaceProjects, uri: vscode.Uri, panel: vscode.WebviewPanel): void {
  panel.webview.options = { enableCommandUris: PAGE_COMMANDS, localResourceRoots: [] };
  const show = createPageWriter(panel);
  const draws = coalesce(async () => {
    const html = await loadPageHtml(projects, uri).catch(
      (error: unknown) => `<p>Couldn't show the entry. ${textToHtml(getErrorMessage(error))}</p>`,
    );
    show(html);
  });
  const drawThrottle = throttle(REFRESH_MS, draws.request);
  const listeners = [projects.onFeedEvent(drawThrottle.changed), projects.onDidChange(drawThrottle.changed)];
  panel.onDidDispose(() => {
    vscode.Disposable.from(...listeners).dispose();
    drawThrottle.close();
    draws.close();
  });
  draws.request();
}

export const provideEntryPages = (projects: WorkspaceProjects): vscode.Disposable =>
  vscode.window.registerCustomEditorProvider(
    ENTRY_PAGE_EDITOR,
    {
      openCustomDocument: (uri: vscode.Uri): vscode.CustomDocument => ({ uri, dispose: () => undefined }),
      resolveCustomEditor: ({ uri }: vscode.CustomDocument, panel: vscode.WebviewPanel) =>
        showPage(projects, uri, panel),
    },
    { supportsMultipleEditorsPerDocument: true, webviewOptions: { enableFindWidget: true } },
  );
