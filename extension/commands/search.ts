/** Searches all projects in the window as the user types, using the same ranking as `ctx search`. */
import { setTimeout as delay } from 'node:timers/promises';
import * as vscode from 'vscode';
import { entryKey } from '../../core/entry/entry';
import { formatWarning, getWarnings, listLabels } from '../../core/entry/entry-warnings';
import { getKindInfo } from '../../core/entry/entry-kind';
import { describeCorrections } from '../../core/entry/search-corrections';
import type { Meaning } from '../../core/search/meaning';
import { type Hit, parseQuery, type Query } from '../../core/search/search';
import { entryUri, findTab, showEntry } from '../feed/entry-uri';
import type { Project } from '../project/project';
import { CONNECT_ACTIONS } from '../share/sharing';
import { showInfo } from '../common/vscode-helpers';
import { toQuickPickText, withoutIcons } from '../common/safe-text';
import type { App } from './app';
import { MAX_SEARCH_HITS, searchAsTyped, toSearchText } from './search-batches';
import { findProjectToOffer, findSimilar, toggleSemanticSearch } from './semantic-search';
import { getRequestedVersion } from '../../core/client/catalog/find-entry';
import { type EntryView, getShortName } from '../../core/view/entry-view';
import { describeHit } from '../../core/search/passage';
import { findMissingWords } from '../../core/search/weak-match';
import { toNamedHit } from '../../core/search/rank';
import { formatLabeledTitle } from '../../core/code-links/link-text';
import { toSingleLine } from '../../core/entry/untrusted-text';

/** Debounces the preview, so that typing or holding down an arrow key doesn't open every result. */
const PREVIEW_DELAY_MS = 300;

/** A query goes to the hub only once the user pauses. */
const SEMANTIC_DELAY_MS = 150;

const ENTRY_NUMBER = /^\s*#?\d{1,15}\s*$/;

/** It is kept only in memory, because a query may quote a secret. */
let lastQuery = '';

/** A search hit and the workspace project it was found in. */
interface ProjectHit {
  readonly project: Project;
  readonly hit: Hit<EntryView>;
}

interface HitItem extends vscode.QuickPickItem {
  readonly hit?: Hit<EntryView>;
  /** The URI to open: the entry's page. Absent for an action. */
  readonly uri?: vscode.Uri;
  readonly show: (preserveFocus: boolean) => Promise<void>;
}

function describeResults(items: readonly HitItem[]): string | undefined {
  const hits = items.flatMap(({ hit }) => hit ?? []);
  if (hits.length === 0) return 'No results. Try different keywords.';
  const missingWords = findMissingWords(hits);
  // A title has room for about 80 characters.
  if (missingWords !== undefined)
    return `Only weak matches. The best one lacks: ${toSingleLine(missingWords.join(', '), 40)}`;
  return describeCorrections(hits) || undefined;
}

/** A row has room for one excerpt: the passage that matches, or else the decision. */
const getExcerpt = (hit: Hit<EntryView>, position: number): string =>
  (describeHit(hit, position).at(-1) ?? '').replace(/^Decision(?: Outcome)? › |^Chosen option: /i, '');

function toHitItem({ project, hit }: ProjectHit, position: number): HitItem {
  const { entry, via } = hit;
  const { kind, origin = project.origin, date } = entry;
  const labels = listLabels(entry, getWarnings(entry));
  // The label says enough about an archived project, so its entries keep their excerpts.
  const warnings = getWarnings({ ...entry, archived: undefined });
  if (via === 'meaning') labels.unshift('related');
  const excerpts = warnings.length === 0 ? [getExcerpt(hit, position)] : warnings.map(formatWarning);
  const day = date?.slice(0, 'YYYY-MM-DD'.length) ?? '';
  const label = entry.label && getShortName(entry, project.origin);
  const uri = entryUri(project.id, { ...entry, origin });
  return {
    uri,
    hit,
    show: (preserveFocus) => showEntry(uri, preserveFocus),
    label: toQuickPickText(formatLabeledTitle({ ...entry, label })),
    description: labels.join(' · '),
    detail: withoutIcons(
      [...(label === undefined ? [origin, day] : []), ...excerpts].filter((text) => text !== '').join(' · '),
    ),
    iconPath: new vscode.ThemeIcon(warnings.length === 0 ? getKindInfo(kind).icon : 'warning'),
    // Without `alwaysShow`, VS Code hides items that don't contain the typed text.
    alwaysShow: true,
  };
}

const getHitKey = ({ project, hit: { entry } }: ProjectHit): string =>
  entryKey({ id: entry.first_id ?? entry.id, origin: entry.origin ?? project.origin });

/** Projects often receive the same entries. */
function dropDuplicates(hits: readonly ProjectHit[], knownHits: readonly ProjectHit[]): readonly ProjectHit[] {
  const seenKeys = new Set(knownHits.map(getHitKey));
  return hits.filter((result) => seenKeys.size < seenKeys.add(getHitKey(result)).size);
}

/**
 * Searches several projects.
 * @returns hits ordered by score
 */
async function searchProjects(
  projects: readonly Project[],
  query: Query,
  getMeaning?: (project: Project) => Meaning | undefined,
): Promise<readonly ProjectHit[]> {
  const hitsByProject = await Promise.all(
    projects.map(async (project) => {
      const hits = await project
        .openCatalog()
        .search(query, { limit: MAX_SEARCH_HITS }, { meaning: getMeaning?.(project) });
      return hits.map((hit): ProjectHit => ({ project, hit }));
    }),
  );
  return dropDuplicates(
    hitsByProject.flat().toSorted((a, b) => b.hit.score - a.hit.score),
    [],
  );
}

/** Finds the entry with a number, such as `#320`. It comes before the entries that mention the number. */
async function findByNumber(projects: readonly Project[], text: string): Promise<readonly ProjectHit[]> {
  if (!ENTRY_NUMBER.test(text)) return [];
  const hits = await Promise.all(
    projects.map(async (project) => {
      const [found] = await project.openCatalog().get([text], { requiresFullId: true });
      const entry = found && getRequestedVersion(text, found);
      return entry === undefined ? [] : { project, hit: toNamedHit(entry) };
    }),
  );
  return dropDuplicates(hits.flat(), []);
}

/** Previews the highlighted result, and returns to the previous editor if the user cancels. */
class Preview {
  private timer: NodeJS.Timeout | undefined;
  private openedUri: vscode.Uri | undefined;
  private pendingPreview: Promise<void> | undefined;
  private readonly editor = vscode.window.activeTextEditor;
  private readonly selection = this.editor?.selection;

  schedule({ uri, show }: HitItem): void {
    clearTimeout(this.timer);
    if (uri === undefined) return;
    this.timer = setTimeout(() => {
      // If the entry was already open before the preview, leave it open afterward.
      if (findTab(uri) === undefined) this.openedUri = uri;
      this.pendingPreview = show(true);
    }, PREVIEW_DELAY_MS);
  }

  async close(chosen: HitItem | undefined): Promise<void> {
    clearTimeout(this.timer);
    await this.pendingPreview;
    const tab =
      this.openedUri?.toString() === chosen?.uri?.toString() ? undefined : this.openedUri && findTab(this.openedUri);
    if (tab?.isPreview === true) await vscode.window.tabGroups.close(tab);
    if (chosen !== undefined) await chosen.show(false);
    else if (this.pendingPreview !== undefined) await this.restoreEditor();
  }

  /** A preview can replace the editor's tab or move its cursor. */
  private async restoreEditor(): Promise<void> {
    const { editor, selection } = this;
    if (editor === undefined || selection === undefined) return;
    await vscode.window.showTextDocument(editor.document.uri, { selection, preview: true });
  }
}

/**
 * Runs one search at a time until the results match the current input.
 * @param onHits called whenever the results are updated
 */
async function updateResults(
  projects: readonly Project[],
  pick: vscode.QuickPick<HitItem>,
  onHits: () => void,
): Promise<void> {
  pick.busy = true;
  for (let text: string | undefined; text !== pick.value;) {
    text = pick.value;
    const isEmpty = text.trim() === '';
    if (isEmpty) pick.items = [];
    const numberedHits = await findByNumber(projects, text);
    const batches = searchAsTyped<ProjectHit, HitItem>(
      text,
      async (query, knownHits) =>
        dropDuplicates([...numberedHits, ...(await searchProjects(projects, query))], knownHits),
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

const getItemKey = ({ uri, label }: HitItem): string => `${uri?.toString() ?? ''} ${label}`;

/** Ranks the keyword results on the screen again with the hub's model, or offers to turn that on. */
async function addRelatedResults(
  app: App,
  projects: readonly Project[],
  pick: vscode.QuickPick<HitItem>,
  signal: AbortSignal,
): Promise<void> {
  const text = pick.value;
  const hasPaused = await delay(SEMANTIC_DELAY_MS, true, { signal }).catch(() => false);
  if (!hasPaused || text.trim() === '' || ENTRY_NUMBER.test(text)) return;
  const responses = await findSimilar(projects, text, signal);
  const getMeaning = (project: Project): Meaning | undefined => {
    const similar = responses.get(project)?.similar;
    return similar && { text, similar };
  };
  const hits = projects.some(getMeaning) ? await searchProjects(projects, parseQuery(text), getMeaning) : [];
  const offeredProject = await findProjectToOffer(app, projects, pick.items.length + hits.length > 0);
  if (signal.aborted) return;
  const shownItems = new Map(pick.items.map((item) => [getItemKey(item), item]));
  const rankedItems = hits.map(toHitItem).map((item) => shownItems.get(getItemKey(item)) ?? item);
  const items = [...new Set([...rankedItems, ...pick.items])].slice(0, MAX_SEARCH_HITS);
  const notice = [...responses.values()].find((response) => response.notice !== undefined)?.notice;
  pick.title = notice ?? describeResults(items);
  if (offeredProject !== undefined) {
    const detail = 'Also find entries that say the same in other words';
    const show = (): Promise<void> => toggleSemanticSearch(app, offeredProject);
    items.push({
      label: 'Turn On Semantic Search…',
      detail,
      iconPath: new vscode.ThemeIcon('sparkle'),
      alwaysShow: true,
      show,
    });
  } else if (hits.length === 0) return;
  // Keep the highlight only if the user has moved it.
  const activeItems = pick.activeItems.filter((item) => item !== pick.items[0]);
  pick.items = items;
  if (activeItems.length > 0) pick.activeItems = activeItems;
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
  const projects = app.projects.all.filter(({ hasContent }) => hasContent);
  if (projects.length === 0) return showInfo('There are no entries yet.', ...CONNECT_ACTIONS);
  const uri = await app.pages.preview(() => pickResult(app, projects, readSelection(fallsBackToWord) || lastQuery));
  if (uri !== undefined) await app.pages.markRead(uri);
}

/** @returns the page that the user has opened, if any */
async function pickResult(app: App, projects: readonly Project[], query: string): Promise<vscode.Uri | undefined> {
  const quickPick = vscode.window.createQuickPick<HitItem>();
  // Turn off `sortByLabel` so that VS Code doesn't re-sort the results by match position. This property is missing from
  // the type definitions.
  Object.assign(quickPick, { sortByLabel: false });
  quickPick.placeholder = 'Search entries from all projects';
  // A preview takes the focus while it loads, which would close the search.
  quickPick.ignoreFocusOut = true;
  quickPick.value = query;
  const preview = new Preview();
  let semanticSearch = new AbortController();
  try {
    const chosenItem = await new Promise<HitItem | undefined>((resolve, reject) => {
      /** The query that produced the current results. This value lags behind the input box while the user is typing. */
      let resultsQuery = '';
      let isAcceptPending = false;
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
      const search = (): void => {
        updateResults(projects, quickPick, onHits)
          .then(() => addRelatedResults(app, projects, quickPick, semanticSearch.signal))
          .catch(reject);
      };
      quickPick.onDidChangeValue(() => {
        semanticSearch.abort();
        semanticSearch = new AbortController();
        isAcceptPending = false;
        if (!quickPick.busy) search();
      });
      quickPick.onDidChangeActive(([item]) => {
        if (item !== undefined) preview.schedule(item);
      });
      quickPick.onDidAccept(accept);
      quickPick.onDidHide(() => resolve(undefined));
      quickPick.show();
      if (quickPick.value !== '') search();
    });
    semanticSearch.abort();
    // An action asks its own questions.
    if (chosenItem?.uri === undefined) quickPick.hide();
    await preview.close(chosenItem);
    return chosenItem?.uri;
  } finally {
    semanticSearch.abort();
    lastQuery = quickPick.value;
    quickPick.dispose();
  }
}
