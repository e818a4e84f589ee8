/** The editor that shows the page of an entry or a guide. It redraws the page after edits, retractions and flags. */

import * as vscode from 'vscode';
import { getErrorMessage } from '../../../core/base/errors';
import { escapeInvisible } from '../../../core/model/entry/untrusted-text';
import { findSection, listSections } from '../../../core/reading/page/sections';
import { toAnchorId } from '../../../core/reading/page/tree';
import { coalesce } from '../../common/coalesce';
import { toTabName } from '../../common/safe-text';
import { throttle } from '../../common/throttle';
import type { ShownPage } from '../../webview/page-messages';
import { ENTRY_PAGE_EDITOR, parseEntryUri } from '../entries/entry-uri';
import { openConversationPage } from './conversation-pages';
import { createEntryLoader, type PageContent } from './entry-renderer';
import { createGuideLoader } from './guide-renderer';
import { GUIDE_PAGE_EDITOR, GUIDE_SCHEME } from './guide-uri';
import type { PageServices } from './load-conversation';
import { PAGE_COMMANDS } from './page-links';
import { forgetPlace, getPlace, onDidChangePlace, type RequestedPlace } from './page-places';

const REFRESH_MS = 300;
const GUIDE_POLL_MS = 15_000;

/** Finds the ID of the element to open at. A heading may be given as its text or as its anchor. */
function findAnchor({ heading, showsAllNotes, noteSequence }: RequestedPlace, markdown: string): string | undefined {
  if (showsAllNotes === true && noteSequence === undefined) return 'conversation';
  return heading && toAnchorId(findSection(listSections(markdown), heading)?.anchor ?? heading);
}

export function toShownPage(content: PageContent | string, place: RequestedPlace | undefined): ShownPage {
  if (typeof content === 'string') return { kind: 'message', text: escapeInvisible(content) };
  const { article, markdown } = content;
  return { kind: 'article', article, place: place && { request: place.request, anchor: findAnchor(place, markdown) } };
}

/** Calls back when a question on a page's entry starts or stops waiting, as it does with Done and Undo. */
export function onDidChangeQuestions(
  view: PageServices['view'],
  uri: vscode.Uri,
  listener: () => void,
): vscode.Disposable {
  const address = parseEntryUri(uri);
  const countOpen = (): number | undefined => address && view.model.findOpenMentions(address.source, address).length;
  let lastCount = countOpen();
  return view.onDidDraw(() => {
    if (countOpen() !== lastCount) listener();
    lastCount = countOpen();
  });
}

function showPage(services: PageServices, uri: vscode.Uri, panel: vscode.WebviewPanel, dist: vscode.Uri): void {
  const { projects, view } = services;
  const livePage = openConversationPage(uri, panel, { commands: PAGE_COMMANDS, dist });

  // Each draw loads the page. `place` is the heading or passage to scroll to.
  const isGuide = uri.scheme === GUIDE_SCHEME;
  const createLoader = isGuide ? createGuideLoader : createEntryLoader;
  const loader = createLoader(services, uri, () => draws.request());
  let place: RequestedPlace | undefined;
  const draws = coalesce(async () => {
    place = getPlace(uri);
    const describeError = (error: unknown): string =>
      `Couldn't show the ${isGuide ? 'guide' : 'entry'}. ${getErrorMessage(error)}`;
    const content = await loader.load(place).catch(describeError);
    // The tab starts out with the title in the URI, which an edit can't change.
    if (typeof content !== 'string' && content.title !== undefined) panel.title = toTabName(content.title);
    livePage.show(toShownPage(content, place));
  });

  // Draw again whenever the content may have changed.
  const drawThrottle = throttle(REFRESH_MS, draws.request);
  let wasVisible = panel.visible;
  const loadAgain = (): void => {
    loader.invalidate();
    drawThrottle.changed();
  };
  // A guide is never in the feed, so nothing says that it has changed.
  const poll = isGuide
    ? setInterval(() => panel.visible && vscode.window.state.focused && loadAgain(), GUIDE_POLL_MS)
    : undefined;
  const feedListeners = isGuide
    ? []
    : [
        projects.onFeedEvent(drawThrottle.changed),
        projects.onDidChange(drawThrottle.changed),
        onDidChangeQuestions(view, uri, drawThrottle.changed),
      ];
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
    clearInterval(poll);
    drawThrottle.close();
    draws.close();
    forgetPlace(uri, place);
  });
  draws.request();
}

export function providePages(services: PageServices, extensionUri: vscode.Uri): vscode.Disposable {
  const provider: vscode.CustomReadonlyEditorProvider = {
    openCustomDocument: (uri) => ({ uri, dispose: () => undefined }),
    // The search waits for its preview to open, so this must not wait for the hub.
    resolveCustomEditor: ({ uri }, panel) => showPage(services, uri, panel, vscode.Uri.joinPath(extensionUri, 'dist')),
  };
  // A page isn't retained while it is hidden, because VS Code would then take the focus from Search when a preview hides it.
  const options = { supportsMultipleEditorsPerDocument: true, webviewOptions: { enableFindWidget: true } };
  return vscode.Disposable.from(
    ...[ENTRY_PAGE_EDITOR, GUIDE_PAGE_EDITOR].map((editor) =>
      vscode.window.registerCustomEditorProvider(editor, provider, options),
    ),
  );
}
