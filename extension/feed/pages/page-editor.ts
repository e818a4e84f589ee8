/** The editor that shows the page of an entry or a guide. It redraws the page after edits, retractions and flags. */

import * as vscode from 'vscode';
import { getErrorMessage } from '../../../core/base/errors';
import { escapeHtml } from '../../../core/reading/page/print-html';
import { findSection, listSections } from '../../../core/reading/page/sections';
import { toAnchorId } from '../../../core/reading/page/tree';
import { coalesce } from '../../common/coalesce';
import { toTabName } from '../../common/safe-text';
import { throttle } from '../../common/throttle';
import type { WorkspaceProjects } from '../../project/projects';
import { ENTRY_PAGE_EDITOR } from '../entries/entry-uri';
import { CONVERSATION_ID, getNoteId } from './conversation-html';
import { type PageContent, renderPageHtml } from './entry-page-html';
import { createEntryLoader } from './entry-renderer';
import { createGuideLoader } from './guide-renderer';
import { GUIDE_PAGE_EDITOR, GUIDE_SCHEME } from './guide-uri';
import { highlightCode } from './highlight-code';
import { LivePage } from './live-page';
import { textToHtml } from './page-html';
import { PAGE_COMMANDS } from './page-links';
import { forgetPlace, getPlace, onDidChangePlace, type RequestedPlace } from './page-places';

const REFRESH_MS = 300;

/** Finds the HTML ID of a heading, which may be given as its text or as its anchor. */
function findAnchorId(markdown: string, heading: string): string {
  const section = findSection(listSections(markdown), heading);
  return toAnchorId(section?.anchor ?? heading);
}

function findAnchor(
  { heading, showsAllNotes, noteSequence }: RequestedPlace,
  { parts }: PageContent,
  html: string,
): string | undefined {
  if (noteSequence !== undefined) {
    // If the note is older than those on the page, the conversation starts with a link to show it.
    const noteId = getNoteId(noteSequence);
    return html.includes(`id="${noteId}"`) ? noteId : CONVERSATION_ID;
  }
  return showsAllNotes === true ? CONVERSATION_ID : heading && findAnchorId(parts.body.text, heading);
}

/** Tells the page's script where to scroll to. An entry's own HTML can't contain this tag. */
function renderPlace(place: RequestedPlace, page: PageContent, html: string): string {
  const anchor = findAnchor(place, page, html) ?? '';
  return `<data id="place" data-anchor="${escapeHtml(anchor)}" data-request="${place.request}"></data>`;
}

async function renderPage(page: PageContent | string, place: RequestedPlace | undefined): Promise<string> {
  if (typeof page === 'string') return `<p>${textToHtml(page)}</p>`;
  const html = await renderPageHtml(page.parts, page.links, highlightCode);
  return place === undefined ? html : html.replace('</main>', () => `${renderPlace(place, page, html)}</main>`);
}

function showPage(projects: WorkspaceProjects, uri: vscode.Uri, panel: vscode.WebviewPanel, dist: vscode.Uri): void {
  const livePage = new LivePage(uri, panel, { commands: PAGE_COMMANDS, dist });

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
      return renderPage(page, place);
    };
    livePage.show(await loader.load(place).then(render).catch(describeError));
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
