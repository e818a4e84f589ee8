/** The editor that shows the page of an entry, a guide or a rule. It draws the page again when that may have changed. */

import * as vscode from 'vscode';
import { getErrorMessage } from '../../../core/base/errors';
import { escapeInvisible } from '../../../core/model/entry/untrusted-text';
import type { ArticleData } from '../../../core/reading/page/page-data';
import { findSection, listSections } from '../../../core/reading/page/sections';
import { toAnchorId } from '../../../core/reading/page/tree';
import { coalesce } from '../../common/coalesce';
import { toTabName } from '../../common/safe-text';
import { throttle } from '../../common/throttle';
import type { ShownPage } from '../../webview/page-messages';
import { openConversationPage } from './conversation-pages';
import { forgetPlace, getPlace, onDidChangePlace, type RequestedPlace } from './page-places';

const REFRESH_MS = 300;

export interface PageContent {
  /** An entry's title as it is written, for its tab. */
  readonly title?: string;
  readonly article: ArticleData;
  /** The text in which to look for a heading. */
  readonly markdown: string;
}

export interface OpenPage {
  readonly uri: vscode.Uri;
  readonly panel: vscode.WebviewPanel;
  /** Loads and draws the page again. Calls in quick succession are combined. */
  readonly redraw: () => void;
}

export interface PageLoader {
  /** @returns the page, or the reason why there is none */
  load(place: RequestedPlace | undefined): Promise<PageContent | string>;
  /** Makes the next load look again for what is slow to find. */
  invalidate(): void;
  /** They end with the page. */
  readonly subscriptions: readonly vscode.Disposable[];
}

export interface PageKind {
  /** The custom editor's ID in the manifest. */
  readonly editor: string;
  readonly noun: string;
  /** The only commands that its links can run. */
  readonly commands: readonly string[];
  /** The folder of the script that draws diagrams, if it can have any. */
  readonly dist?: vscode.Uri;
  readonly createLoader: (page: OpenPage) => PageLoader;
}

/** Finds the ID of the element to open at. A heading may be given as its text or as its anchor. */
function findAnchor({ heading, showsAllNotes, noteSequence }: RequestedPlace, markdown: string): string | undefined {
  if (showsAllNotes === true && noteSequence === undefined) return 'conversation';
  return heading && toAnchorId(findSection(listSections(markdown), heading)?.anchor ?? heading);
}

function toShownPage(content: PageContent | string, place: RequestedPlace | undefined): ShownPage {
  if (typeof content === 'string') return { kind: 'message', text: escapeInvisible(content) };
  const { article, markdown } = content;
  return { kind: 'article', article, place: place && { request: place.request, anchor: findAnchor(place, markdown) } };
}

function showPage(kind: PageKind, uri: vscode.Uri, panel: vscode.WebviewPanel): void {
  const livePage = openConversationPage(uri, panel, kind);

  // Each draw loads the page. `place` is the heading or passage to scroll to.
  let place: RequestedPlace | undefined;
  const draws = coalesce(async () => {
    place = getPlace(uri);
    const describeError = (error: unknown): string => `Couldn't show the ${kind.noun}. ${getErrorMessage(error)}`;
    const content = await loader.load(place).catch(describeError);
    // The tab starts out with the title in the URI, which an edit can't change.
    if (typeof content !== 'string' && content.title !== undefined) panel.title = toTabName(content.title);
    livePage.show(toShownPage(content, place));
  });
  const drawThrottle = throttle(REFRESH_MS, draws.request);
  const loader = kind.createLoader({ uri, panel, redraw: drawThrottle.changed });

  // Files may have changed, also while the page was hidden.
  let wasVisible = panel.visible;
  const loadAgain = (): void => {
    loader.invalidate();
    drawThrottle.changed();
  };
  const listeners = [
    ...loader.subscriptions,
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

export function providePages(kind: PageKind): vscode.Disposable {
  const provider: vscode.CustomReadonlyEditorProvider = {
    openCustomDocument: (uri) => ({ uri, dispose: () => undefined }),
    // The search waits for its preview to open, so this must not wait for the hub.
    resolveCustomEditor: ({ uri }, panel) => showPage(kind, uri, panel),
  };
  // A page isn't retained while it is hidden, because VS Code would then take the focus from Search when a preview hides it.
  const options = { supportsMultipleEditorsPerDocument: true, webviewOptions: { enableFindWidget: true } };
  return vscode.window.registerCustomEditorProvider(kind.editor, provider, options);
}
