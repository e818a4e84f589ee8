/** The search quick pick. It searches as the user types, using the same ranking as `ctx search`. */

import * as vscode from 'vscode';
import { describeExpiredDrafts } from '../../../core/reading/search/expired-drafts';
import { showInfo } from '../../common/vscode-helpers';
import { CONNECT_ACTIONS } from '../../share/sharing';
import type { App } from '../common/app';
import { searchAsTyped, toSearchText } from './search-batches';
import { addHubResults } from './search-hub-results';
import { describeResults, type HitItem, toHitItem } from './search-items';
import { Preview } from './search-preview';
import { SearchStatus } from './search-status';
import { dropDuplicates, type ProjectHit, WindowSearch } from './window-search';

/** The previous search's text. It is kept only in memory, because a query may quote a secret. */
let lastQuery = '';

/**
 * Runs one search at a time until the results match the current input.
 * @param onHits called whenever the results are updated
 */
async function updateResults(
  windowSearch: WindowSearch,
  pick: vscode.QuickPick<HitItem>,
  onHits: () => void,
): Promise<void> {
  pick.busy = true;
  for (let text: string | undefined; text !== pick.value;) {
    text = pick.value;
    const isEmpty = text.trim() === '';
    if (isEmpty) pick.items = [];
    const batches = searchAsTyped<ProjectHit, HitItem>(
      text,
      async (query, shownHits) => dropDuplicates(await windowSearch.search(query), shownHits),
      toHitItem,
    );
    for await (const items of isEmpty ? [] : batches) {
      if (pick.value !== text) break;
      const activeItems = pick.activeItems.filter((item) => items.includes(item));
      pick.items = items;
      if (activeItems.length > 0) pick.activeItems = activeItems;
      onHits();
    }
    pick.title = isEmpty ? undefined : describeResults(pick.items);
  }
  pick.busy = false;
}

/** Returns the selected text or, if there is none and `fallsBackToWord` is set, the word at the cursor. */
function readSelection(fallsBackToWord: boolean): string {
  const editor = vscode.window.activeTextEditor;
  if (editor === undefined) return '';
  const { document, selection } = editor;
  const range = selection.isEmpty && fallsBackToWord ? document.getWordRangeAtPosition(selection.active) : selection;
  return range === undefined ? '' : toSearchText(document.getText(range));
}

export async function showSearch(app: App, fallsBackToWord = false): Promise<void> {
  const uri = await app.pages.preview(() => pickResult(app, readSelection(fallsBackToWord) || lastQuery));
  if (uri !== undefined) await app.pages.markRead(uri);
}

/** @returns the page that the user has opened, if any */
async function pickResult(app: App, query: string): Promise<vscode.Uri | undefined> {
  const quickPick = vscode.window.createQuickPick<HitItem>();
  // Turn off `sortByLabel` so that VS Code doesn't re-sort the results by match position. This property is missing from
  // the type definitions.
  Object.assign(quickPick, { sortByLabel: false });
  quickPick.placeholder = 'Search entries and guides from all projects';
  // A preview takes the focus while it loads, which would close the search.
  quickPick.ignoreFocusOut = true;
  quickPick.value = query;

  const status = new SearchStatus(quickPick);
  const windowSearch = new WindowSearch(app.projects.readers, status);
  const preview = new Preview();
  let hubRequests = new AbortController();
  try {
    const chosenItem = await new Promise<HitItem | undefined>((resolve, reject) => {
      /** The query that produced the current results. This value lags behind the input box while the user is typing. */
      let resultsQuery = '';
      let isAcceptPending = false;
      // If the user presses Enter before the results match the input, accept once they do.
      const accept = (): void => {
        isAcceptPending = resultsQuery !== quickPick.value;
        if (isAcceptPending) return;
        const item = quickPick.activeItems.find((active) => quickPick.items.includes(active)) ?? quickPick.items[0];
        if (item !== undefined) resolve(item);
      };
      const onHits = (): void => {
        resultsQuery = quickPick.value;
        if (isAcceptPending) accept();
      };

      const search = async (): Promise<void> => {
        await updateResults(windowSearch, quickPick, onHits);
        const { signal } = hubRequests;
        const expiredNotice =
          quickPick.value.trim() === '' ? undefined : describeExpiredDrafts(windowSearch.expiredCount);
        const notices = await addHubResults(app, windowSearch, quickPick, signal);
        if (!signal.aborted) status.setNotices(notices.concat(expiredNotice ?? []));
      };
      // The quick pick is already open, so that nothing that the user types during the indexing is lost.
      const start = async (): Promise<void> => {
        quickPick.busy = true;
        if (!(await windowSearch.isEmpty())) return search();
        void showInfo('There are no entries or guides yet.', ...CONNECT_ACTIONS);
        resolve(undefined);
      };

      quickPick.onDidChangeValue(() => {
        hubRequests.abort();
        hubRequests = new AbortController();
        isAcceptPending = false;
        if (!quickPick.busy) search().catch(reject);
      });
      quickPick.onDidChangeActive(([item]) => {
        if (item !== undefined) preview.schedule(item.page);
      });
      quickPick.onDidAccept(accept);
      quickPick.onDidHide(() => resolve(undefined));
      quickPick.show();
      start().catch(reject);
    });

    hubRequests.abort();
    // Close the search unless a page was chosen, because an action asks its own questions.
    if (chosenItem?.page === undefined) quickPick.hide();
    await preview.close(app, chosenItem?.page);
    await chosenItem?.action?.();
    return chosenItem?.page?.uri;
  } finally {
    hubRequests.abort();
    lastQuery = quickPick.value;
    quickPick.dispose();
  }
}
