/** The editor that shows another project's guide. Each page asks the hub, because this machine keeps no copy. */
import * as vscode from 'vscode';
import { getErrorMessage, onHubError } from '../../core/base/errors';
import { tryParseJson } from '../../core/base/try-parse-json';
import { readHubGuide } from '../../core/client/catalog/hub-guides';
import type { GuideView } from '../../core/guides/guide';
import { toTabName } from '../common/safe-text';
import type { WorkspaceProjects } from '../project/projects';
import { readAccess } from '../project/query-access';
import type { SourceId } from './entry-actions';
import { hasDiagram } from './entry-page-html';
import { renderGuideHtml } from './guide-page-html';
import { highlightCode } from './highlight-code';
import { createPageWriter, textToHtml } from './page-html';

const GUIDE_PAGE_EDITOR = 'ctxHubGuidePage';
const MISSING_GUIDE_HTML = '<p>This guide is no longer available.</p>';

/** A new page has no size until VS Code shows it. */
const REVEAL_PASSAGE = `
const passage = document.querySelector('.passage');
for (const details of document.querySelectorAll('details:has(.passage)')) details.open = true;
new ResizeObserver((_, observer) => {
  if (innerHeight === 0) return;
  observer.disconnect();
  passage?.scrollIntoView();
}).observe(document.body);`;

/** The address is stored in the URI query, because the path becomes the tab title. */
export const guideUri = (source: SourceId, { id, project, title }: GuideView, line: number): vscode.Uri =>
  vscode.Uri.from({
    scheme: 'ctx-hub-guide',
    path: `/${toTabName(project)}/${toTabName(title) || 'guide'}`,
    query: JSON.stringify({ source, id, line }),
  });

export async function showGuide(uri: vscode.Uri, preserveFocus: boolean): Promise<void> {
  await vscode.commands.executeCommand('vscode.openWith', uri, GUIDE_PAGE_EDITOR, { preview: true, preserveFocus });
}

async function loadPageHtml(projects: WorkspaceProjects, uri: vscode.Uri): Promise<string> {
  const { source, id, line } = (tryParseJson(uri.query) ?? {}) as Readonly<Record<string, unknown>>;
  const project = typeof source === 'string' ? projects.byId(source) : undefined;
  if (project === undefined || typeof id !== 'string' || typeof line !== 'number') return MISSING_GUIDE_HTML;
  const access = await readAccess(project, 'guide-search');
  if (access === undefined)
    return `<p>Can't show the guide, because ${textToHtml(project.name)} is not connected to a hub.</p>`;
  if (access.state === 'off' || access.state === 'unanswered') return "<p>Other projects' guides are turned off.</p>";
  return readHubGuide(access, id).then(
    (guide) => (guide === undefined ? MISSING_GUIDE_HTML : renderGuideHtml(guide, line, highlightCode)),
    onHubError(() => "<p>Couldn't get the guide from the hub. Close this page, and try again.</p>"),
  );
}

async function showPage(
  projects: WorkspaceProjects,
  uri: vscode.Uri,
  panel: vscode.WebviewPanel,
  dist: vscode.Uri,
): Promise<void> {
  const show = createPageWriter(panel, (html) => {
    panel.webview.options = {
      enableScripts: true,
      enableForms: false,
      localResourceRoots: hasDiagram(html) ? [dist] : [],
    };
    const url = panel.webview.asWebviewUri(vscode.Uri.joinPath(dist, 'diagrams.js')).toString();
    return hasDiagram(html) ? { url, code: REVEAL_PASSAGE } : REVEAL_PASSAGE;
  });
  const toErrorHtml = (error: unknown): string =>
    `<p>Couldn't show the guide. ${textToHtml(getErrorMessage(error))}</p>`;
  show(await loadPageHtml(projects, uri).catch(toErrorHtml));
}

export const provideGuidePages = (projects: WorkspaceProjects, extensionUri: vscode.Uri): vscode.Disposable =>
  vscode.window.registerCustomEditorProvider(
    GUIDE_PAGE_EDITOR,
    {
      openCustomDocument: (uri: vscode.Uri): vscode.CustomDocument => ({ uri, dispose: () => undefined }),
      // The search waits for its preview to open, so this must not wait for the hub.
      resolveCustomEditor: ({ uri }: vscode.CustomDocument, panel: vscode.WebviewPanel) =>
        void showPage(projects, uri, panel, vscode.Uri.joinPath(extensionUri, 'dist')),
    },
    {
      supportsMultipleEditorsPerDocument: true,
      // A page that loaded again would jump back to its passage.
      webviewOptions: { enableFindWidget: true, retainContextWhenHidden: true },
    },
  );
