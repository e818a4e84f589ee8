/** Loads what is on screen, and reloads it after the user has changed something. */

import { computed, signal } from '@preact/signals';
import type { AdoptionReport, SourceAdoption } from '../../../core/model/protocol/adoption-api';
import { ID_PARAM } from '../../../core/model/protocol/entry-link';
import type { Request } from '../../../core/model/protocol/requests';
import type { HubResponse } from '../../../core/model/protocol/responses';
import type * as page from '../../../core/model/protocol/web-api';
import { FOR_YOU_PATH } from '../../../core/model/protocol/web-api';
import { getJson, handleUnauthenticated, loadError, NOT_FOUND, post, UNAUTHENTICATED } from './requests';
import * as cache from './responses';
import * as route from './routing';

export async function loadResource(path: string): Promise<void> {
  const body = await getJson(path);
  if (body !== undefined) cache.storeResponse(path, body);
}

const RETRY_MS = 400;
/** One timer per path, because a project's index and an entry's mentions can be on screen together. */
const indexRetryTimers = new Map<string, ReturnType<typeof setTimeout>>();

/** Loads a list, and repeats that while the hub is indexing and the list is still on screen. */
async function loadIndexList(getPath: () => string): Promise<void> {
  const path = getPath();
  await loadResource(path);
  if ((cache.responses.peek().get(path) as page.IndexList | null | undefined)?.incomplete !== true) return;
  clearTimeout(indexRetryTimers.get(path));
  indexRetryTimers.set(
    path,
    setTimeout(() => path === getPath() && void loadIndexList(getPath), RETRY_MS),
  );
}

export const showAllNotes = (): void => void loadResource(cache.allNotesPath.peek());
export const loadMentions = (): Promise<void> => loadIndexList(() => cache.mentionsPath.peek());

/** Aborts the current list request when a new one starts. */
let listRequest = new AbortController();
/** The query that produced the current list. This value is cleared when the list's rows may be stale. */
let listedQuery: string | undefined;
export const abortListRequest = (): void => listRequest.abort();
export const forgetListedQuery = (): void => (listedQuery = undefined);

/** The query of the rows on screen. Unlike `listedQuery`, it stays set in a live update, which shouldn't dim them. */
const shownQuery = signal<string | undefined>(undefined);
/** Whether the rows on screen belong to an earlier search or filter. */
export const isListLoading = computed(() => shownQuery.value !== route.toApiQuery(route.filters.value));

let pendingAction: { readonly query: string; readonly run: () => void } | undefined;

/** Runs an action as soon as the list matches the search box. While the user types, the list lags behind. */
export function whenListed(run: () => void): void {
  const query = route.toApiQuery(route.filters.peek());
  if (query === listedQuery) run();
  else pendingAction = { query, run };
}

async function loadList(): Promise<void> {
  listRequest.abort();
  listRequest = new AbortController();
  const { signal } = listRequest;
  const query = route.toApiQuery(route.filters.peek());
  const recentPaths = Object.keys(cache.RECENT_COUNTS).map(cache.getRecentPath);
  const [list, ...recentLists] = await Promise.all(
    [cache.ENTRIES_PATH + query, ...(query === '' ? recentPaths : [])].map((path) =>
      getJson<page.EntryList>(path, signal),
    ),
  );
  if (!list || signal.aborted || cache.currentUser.peek() === null) return;

  // Keep the rows that were loaded during scrolling, so the user doesn't lose their place when a new entry arrives.
  const shownList = shownQuery.peek() === query ? cache.entryList.peek() : undefined;
  const hasMore = list.rows.length < list.total;
  const previousRows = listedQuery === query && hasMore ? (shownList?.rows ?? []) : [];
  const overlapIndex = previousRows.findIndex(({ sequence }) => sequence === list.rows.at(-1)?.sequence);
  const scrolledRows = overlapIndex === -1 ? [] : previousRows.slice(overlapIndex + 1);
  let wholeList: page.EntryList | undefined = { ...list, rows: [...list.rows, ...scrolledRows] };
  // Those that can't be kept are loaded again.
  for (let loaded = 0; shownList && loaded < countRows(wholeList).loaded;) {
    ({ loaded } = countRows(wholeList));
    if (loaded < Math.min(countRows(shownList).loaded, countRows(list).total))
      wholeList = await addNextRows(wholeList, query, signal);
    if (wholeList === undefined) return;
  }

  cache.storeResponse(cache.ENTRIES_PATH, wholeList);
  for (const [index, path] of recentPaths.entries()) cache.storeResponse(path, recentLists[index]);
  const { first, incomplete } = list;
  if (first !== undefined) cache.storeResponse(cache.getEntryPath(first.sequence), first);
  if (first !== undefined && query === '') localStorage.setItem(cache.LAST_SEEN_KEY, String(first.last));

  listedQuery = query;
  shownQuery.value = query;
  if (pendingAction?.query === query && route.screen.peek() === 'entries') pendingAction.run();
  pendingAction = undefined;

  // The hub is still indexing, so ask again, unless another request has replaced this one by then.
  if (incomplete || recentLists.some((recent) => recent?.incomplete === true))
    setTimeout(() => signal.aborted || void loadList(), RETRY_MS);
}

export async function loadGuide(): Promise<void> {
  const requested = cache.openGuidePage.peek();
  if (requested === undefined) {
    cache.storeResponse(cache.GUIDE_PATH, undefined);
    return;
  }
  // The page is `/g/<project>/<path>`, and is already percent-encoded. But an address that was typed may contain `&` or
  // `+`, which have a meaning in a query.
  const [, , project = '', ...segments] = requested.replaceAll(/[&+]/g, encodeURIComponent).split('/');
  const path = `${cache.GUIDE_PATH}?project=${project}&path=${segments.join('/')}&guides=none`;
  let problem = 'missing';
  const guide = await getJson(path, undefined, (body) => (problem = 'held' in body ? 'held' : 'missing'));
  if (guide !== undefined && requested === cache.openGuidePage.peek() && cache.currentUser.peek() !== null)
    cache.storeResponse(cache.GUIDE_PATH, { page: requested, guide: guide ?? undefined, problem });
}

/** Counts the loaded and total rows for paging. These are entries, unless the list is filtered to guides. */
export function countRows({ rows, total, guides = [], guide_total = 0 }: page.EntryList): {
  loaded: number;
  total: number;
} {
  return route.filters.value.type === 'guide'
    ? { loaded: guides.length, total: guide_total }
    : { loaded: rows.length, total };
}

async function addNextRows(list: page.EntryList, query: string, signal?: AbortSignal) {
  const path = `${cache.ENTRIES_PATH}${query}${query === '' ? '?' : '&'}after=${countRows(list).loaded}`;
  const nextPage = await getJson<page.EntryList>(path, signal);
  if (!nextPage) return undefined;
  const loadedSequences = new Set(list.rows.map(({ sequence }) => sequence));
  const rows = [...list.rows, ...nextPage.rows.filter(({ sequence }) => !loadedSequences.has(sequence))];
  return { ...list, total: nextPage.total, rows, guides: [...(list.guides ?? []), ...(nextPage.guides ?? [])] };
}

let isLoadingMore = false;

export async function loadMore(): Promise<void> {
  const previousList = cache.entryList.peek();
  if (isLoadingMore || !previousList) return;
  const { loaded, total } = countRows(previousList);
  if (loaded >= total) return;
  isLoadingMore = true;
  const query = route.toApiQuery(route.filters.peek());
  const list = await addNextRows(previousList, query);
  isLoadingMore = false;
  if (!list || query !== route.toApiQuery(route.filters.peek())) return;
  if (cache.entryList.peek() === previousList && listedQuery === query) cache.storeResponse(cache.ENTRIES_PATH, list);
  // New entries may have shifted the offsets. Ask again, because a reader at the list's end can't scroll any further.
  else if (pendingAction === undefined) whenListed(() => void loadMore());
}

async function loadAdoption(): Promise<void> {
  const query = route.adoptionQuery.peek();
  const report = await getJson<AdoptionReport>(cache.RULES_PATH + query);
  if (report && query === route.adoptionQuery.peek()) cache.storeResponse(cache.RULES_PATH, { query, report });
}

export async function fetchRuleAdoption(
  source: string,
  rule: string,
  signal: AbortSignal,
): Promise<SourceAdoption | undefined> {
  const report = await getJson<AdoptionReport>(cache.RULES_PATH + route.toQueryString({ source, rule }), signal);
  return report?.sources.find(({ kind }) => kind === 'hub');
}

/**
 * Loads the overview on the first screen, and drops it elsewhere, because an old copy could show an entry that has
 * since been retracted.
 */
export function loadOverview(): void {
  if (route.isStart.peek()) void loadResource(cache.OVERVIEW_PATH);
  else cache.storeResponse(cache.OVERVIEW_PATH, undefined);
}

export function loadForYou(): void {
  const user = cache.currentUser.peek();
  if (user && user.replies !== 'no_user') void loadIndexList(() => FOR_YOU_PATH);
}

/** For each version that an open page has moved on to, the version that the reader opened. */
const openedSequences = new Map<number, number>();
/** Stays the same while a page follows its entry, so that the reader keeps their place and their reply. */
export const getPageKey = (sequence: number): number => openedSequences.get(sequence) ?? sequence;

/** Reloads the open entry, and moves on to its new version if it has got one. */
export async function reloadOpenEntry(): Promise<void> {
  const sequence = route.selectedSequence.peek();
  if (sequence === 0) return;
  const shown = cache.selectedEntry.peek();
  const wasNewest = Boolean(shown) && shown?.replaced_by === undefined;
  await loadResource(cache.getEntryPath(sequence));

  const newer = cache.selectedEntry.peek()?.replaced_by;
  if (!wasNewest || newer === undefined || location.pathname === route.pinnedPath) return;
  const newerPath = cache.getEntryPath(newer.sequence);
  if (cache.entryWithAllNotes.peek()) await loadResource(`${newerPath}?notes=all`);
  await loadResource(newerPath);
  if (route.selectedSequence.peek() !== sequence || !cache.responses.peek().get(newerPath)) return;
  openedSequences.set(newer.sequence, getPageKey(sequence));
  const query = new URLSearchParams(location.search);
  query.delete(ID_PARAM);
  route.navigate(route.entryPage(newer.sequence) + route.toQueryString(Object.fromEntries(query)), true);
}

export function refresh(): void {
  loadScreen();
  loadOverview();
  loadForYou();
}

export function loadScreen(): void {
  loadError.value = undefined;
  if (route.indexedProject.peek() !== undefined)
    void loadIndexList(() => cache.getProjectPath(route.indexedProject.peek()));

  const name = route.screen.peek();
  if (name === 'rules') {
    void loadAdoption();
    return;
  }
  // The join screen has no data, "For you" is always loaded, and a project's home page has only the index that was requested above.
  if (name === 'join' || name === 'for-you' || route.openProject.peek() !== undefined) return;
  void (name === 'entries' ? loadList() : loadResource(`/v1/${name}`));
}

interface ResponseKinds {
  readonly person_invite: 'invited';
  readonly person_role: 'person';
  readonly person_remove: 'removed';
  readonly mark: 'marked';
  readonly unhide_notes: 'unhide_notes';
  readonly reply: 'replied';
  readonly note_erase: 'marked';
  readonly user_names: 'user_names';
  readonly positions_add: 'positions_added';
}

/** Creates a function that sends a request as a session would, and throws an error with the hub's message. */
function createSender(path: string) {
  return async <K extends keyof ResponseKinds>(
    kind: K,
    body: Omit<Extract<Request, { kind: K }>, 'kind' | 'request'>,
  ): Promise<Extract<HubResponse, { kind: ResponseKinds[K] }>> => {
    const unreachable = new Error('The hub isn’t responding. Try again in a moment.');
    const response = await post(path, { kind, ...body }, kind === 'positions_add').catch(() =>
      Promise.reject(unreachable),
    );
    if (response.status === UNAUTHENTICATED) await handleUnauthenticated(response);
    if (response.status === NOT_FOUND) throw new Error('You no longer have operator permissions. Sign in again.');
    // A proxy's error isn't JSON.
    const result: unknown = await response.json().catch(() => Promise.reject(unreachable));
    if (!response.ok) throw new Error((result as { error: { message: string } }).error.message);
    if (kind === 'positions_add') loadForYou();
    else if (kind !== 'user_names') refresh();
    return result as Extract<HubResponse, { kind: ResponseKinds[K] }>;
  };
}

export const sendAdminRequest = createSender('/v1/hub');
export const sendUserRequest = createSender(FOR_YOU_PATH);
