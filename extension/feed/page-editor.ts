/** The editor that shows the page of an entry or a guide. It redraws the page after edits, retractions and flags. */

import * as vscode from 'vscode';
import { getErrorMessage } from '../../core/base/errors';
import { escapeHtml } from '../../core/reading/page/print-html';
import { findSection, listSections } from '../../core/reading/page/sections';
import { toAnchorId } from '../../core/reading/page/tree';
import { coalesce } from '../common/coalesce';
import { toTabName } from '../common/safe-text';
import { throttle } from '../common/throttle';
import type { WorkspaceProjects } from '../project/projects';
import { CONVERSATION_ID } from './conversation-html';
import { hasDiagram, type PageContent, renderPageHtml } from './entry-page-html';
import { createEntryLoader } from './entry-renderer';
import { ENTRY_PAGE_EDITOR } from './entry-uri';
import { createGuideLoader } from './guide-renderer';
import { GUIDE_PAGE_EDITOR, GUIDE_SCHEME } from './guide-uri';
import { highlightCode } from './highlight-code';
import { createPageWriter, textToHtml } from './page-html';
import { PAGE_COMMANDS } from './page-links';
import { forgetPlace, getPlace, onDidChangePlace, type RequestedPlace } from './page-places';

const REFRESH_MS = 300;

/** Starts the element that tells the page's script where to scroll to. An entry's own HTML can't contain this tag. */
const PLACE_START = '<data id="place"';

/**
 * The script that scrolls a page. Every redraw and every return to its tab loads the page again, so the script goes
 * back to where the reader was, or else to the requested heading or passage. It repeats that on every resize until the
 * reader moves, because a new page has no size at first.
 */
const REVEAL_PLACE = `
const { anchor, request } = document.getElementById('place').dataset;
const editor = acquireVsCodeApi();
const saved = editor.getState();
const target = document.getElementById(anchor) ?? document.querySelector('.passage') ?? document.body;
for (const details of document.querySelectorAll('details')) if (details.contains(target)) details.open = true;
let hasMoved = false;
const save = () => hasMoved && innerHeight > 0 && editor.setState({ request, top: scrollY });
const move = () => {
  hasMoved = true;
  save();
};
for (const type of ['wheel', 'pointerdown', 'keydown']) addEventListener(type, move, true);
addEventListener('scroll', save);
new ResizeObserver(() => {
  if (innerHeight === 0 || hasMoved) return;
  if (saved?.request === request) scrollTo(0, saved.top);
  else if (request !== '') target.scrollIntoView();
}).observe(document.body);`;

/**
 * Gives a guide the scrolling script even if no position was requested. VS Code restores a page's position only
 * roughly, and a guide can be very long.
 */
const NO_PLACE: RequestedPlace = { request: '' };

/** Finds the HTML ID of a heading, which may be given as its text or as its anchor. */
function findAnchorId(markdown: string, heading: string): string {
  const section = findSection(listSections(markdown), heading);
  return toAnchorId(section?.anchor ?? heading);
}

function renderPlace({ heading, showsAllNotes, request }: RequestedPlace, { parts }: PageContent): string {
  const anchor = showsAllNotes === true ? CONVERSATION_ID : heading && findAnchorId(parts.body.text, heading);
  return `${PLACE_START} data-anchor="${escapeHtml(anchor ?? '')}" data-request="${request}"></data>`;
}

async function renderPage(page: PageContent | string, place: RequestedPlace | undefined): Promise<string> {
  if (typeof page === 'string') return `<p>${textToHtml(page)}</p>`;
  const html = await renderPageHtml(page.parts, page.links, highlightCode);
  return place === undefined ? html : html.replace('</main>', () => `${renderPlace(place, page)}</main>`);
}

/**
 * Gives a page only the permissions that its HTML needs. It runs a script only for a diagram or its position, and loads
 * a file only for a diagram.
 * @returns the page's script, if it needs one
 */
function configureWebview(webview: vscode.Webview, html: string, dist: vscode.Uri) {
  const code = html.includes(PLACE_START) ? REVEAL_PLACE : undefined;
  const url = webview.asWebviewUri(vscode.Uri.joinPath(dist, 'diagrams.js')).toString();
  const script = hasDiagram(html) ? { url, code } : code;
  webview.options = {
    enableCommandUris: PAGE_COMMANDS,
    enableScripts: script !== undefined,
    enableForms: false,
    localResourceRoots: hasDiagram(html) ? [dist] : [],
  };
  return script;
}

function showPage(projects: WorkspaceProjects, uri: vscode.Uri, panel: vscode.WebviewPanel, dist: vscode.Uri): void {
  const show = createPageWriter(panel, (html) => configureWebview(panel.webview, html, dist));

  // Each draw loads the page and renders it. `place` is the heading or passage to scroll to.
  const isGuide = uri.scheme === GUIDE_SCHEME;
  const createLoader = isGuide ? createGuideLoader : createEntryLoader;
  const loader = createLoader(projects, uri, () => draws.request());
  let place: RequestedPlace | undefined;
  const draws = coalesce(async () => {
    place = getPlace(uri);
    const describeError = (error: unknown): string =>
      `<p>Couldn't show the ${isGuide ? 'guide' : 'entry'}. ${textToHtml(getErrorMessage(error))}</p>`;
    const render = (page: PageContent | string): Promise<string> => {
      // The tab starts out with the title in the URI, which an edit can't change.
      if (typeof page !== 'string' && page.title !== undefined) panel.title = toTabName(page.title);
      return renderPage(page, isGuide ? (place ?? NO_PLACE) : place);
    };
    show(await loader.load(place).then(render).catch(describeError));
  });

  // Draw again whenever the content may have changed.
  const drawThrottle = throttle(REFRESH_MS, draws.request);
  let wasVisible = panel.visible;
  const loadAgain = (): void => {
    loader.invalidate();
    drawThrottle.changed();
  };
  // A guide is never in the feed.
  const feedListeners = isGuide
    ? []
    : [projects.onFeedEvent(drawThrottle.changed), projects.onDidChange(drawThrottle.changed)];
  const listeners = [
    ...feedListeners,
    onDidChangePlace((key) => {
      if (key === uri.toString()) draws.request();
    }),
    vscode.workspace.onDidSaveTextDocument(() => {
      if (panel.visible) loadAgain();
    }),
    panel.onDidChangeViewState(() => {
      if (panel.visible && !wasVisible) loadAgain();
      wasVisible = panel.visible;
    }),
  ];

  panel.onDidDispose(() => {
    vscode.Disposable.from(...listeners).dispose();
    drawThrottle.close();
    draws.close();
    forgetPlace(uri, place);
  });
  draws.request();
}

export function providePages(projects: WorkspaceProjects, extensionUri: vscode.Uri): vscode.Disposable {
  const provider: vscode.CustomReadonlyEditorProvider = {
    openCustomDocument: (uri) => ({ uri, dispose: () => undefined }),
    // The search waits for its preview to open, so this must not wait for the hub.
    resolveCustomEditor: ({ uri }, panel) => showPage(projects, uri, panel, vscode.Uri.joinPath(extensionUri, 'dist')),
  };
  // A page isn't retained while it is hidden, because VS Code would then take the focus from Search when a preview hides it.
  const options = { supportsMultipleEditorsPerDocument: true, webviewOptions: { enableFindWidget: true } };
  return vscode.Disposable.from(
    ...[ENTRY_PAGE_EDITOR, GUIDE_PAGE_EDITOR].map((editor) =>
      vscode.window.registerCustomEditorProvider(editor, provider, options),
    ),
  );
}
