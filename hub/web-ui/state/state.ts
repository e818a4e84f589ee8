/** Web UI state: the current URL, cached API responses and connection status. */

import { computed, type ReadonlySignal, signal } from '@preact/signals';
import type { JSX } from 'preact';
import { toGuidePage } from '../../../core/documents/guides/guide-link';
import { findFrontPage } from '../../../core/documents/guides/guide-tree';
import { decodeHref } from '../../../core/model/context-files/site-links';
import type { StoredMark } from '../../../core/model/entry/entry';
import { ENTRY_KINDS, type EntryKind } from '../../../core/model/entry/entry-kind';
import { decodeMark } from '../../../core/model/entry/mark-form';
import type { AdoptionReport, SourceAdoption } from '../../../core/model/protocol/adoption-api';
import { SIGN_IN_OPTIONS_PATH, type SignedOut, type SignInOptions } from '../../../core/model/protocol/browser-sign-in';
import { ID_PARAM, LATEST_PARAM, SECTION_PARAM } from '../../../core/model/protocol/entry-link';
import type { Request } from '../../../core/model/protocol/requests';
import type { HubResponse } from '../../../core/model/protocol/responses';
import type * as page from '../../../core/model/protocol/web-api';
import {
  BEHIND_HEADER,
  FOR_YOU_PATH,
  TAB_SESSION_HEADER,
  TAB_SESSION_PROTOCOL,
} from '../../../core/model/protocol/web-api';
import { savePlace, stopReturning } from './place';

/* Routing. Every UI state has its own URL. */

// The first screen has taken the place of the Overview screen.
if (location.pathname === '/overview') history.replaceState(null, '', `/${location.hash}`);

const currentUrl = signal(new URL(location.href));
/**
 * Whether the page that is opening should take the focus. It shouldn't if it opens only because the selection in a list
 * has moved.
 */
export const isPageFocusDue = signal(true);

/** A link from elsewhere to one version stays on it. Any other open page follows its entry. */
const pinnedPath = currentUrl.peek().searchParams.has(LATEST_PARAM) ? undefined : location.pathname;

/**
 * Goes to a URL within the web UI.
 * @param replace replaces the current history entry instead of adding one, for example on each keystroke of a search
 */
export function navigate(href: string, replace = false): void {
  if (!replace) savePlace();
  stopReturning();
  history[replace ? 'replaceState' : 'pushState'](null, '', href);
  // A replacement normally leaves the focus alone. But one that happens before the page's title has appeared only
  // tidies the URL that the reader has opened, so the page still takes the focus.
  isPageFocusDue.value =
    !replace || (isPageFocusDue.peek() && document.getElementById('title') === null && isPageOpen.peek());
  currentUrl.value = new URL(location.href);
}
addEventListener('popstate', () => {
  isPageFocusDue.value = true;
  currentUrl.value = new URL(location.href);
});

const SCREENS = ['entries', 'projects', 'rules', 'hub', 'for-you', 'join'] as const;
export const screen = computed(
  () => SCREENS.find((name) => name === currentUrl.value.pathname.split('/')[1]) ?? 'entries',
);
/** The sequence number of the entry in the URL, or 0 if there is none. */
export const selectedSequence = computed(() => Number(/^\/e\/(\d+)$/.exec(currentUrl.value.pathname)?.[1] ?? 0));

/** The project whose home page is open. */
export const openProject = computed(() => /^\/projects\/([^/]+)$/.exec(currentUrl.value.pathname)?.[1]);
export const stageFilter = computed(() => currentUrl.value.searchParams.get('stage') ?? undefined);
export const projectHref = (project: string, stage?: string): string =>
  `/projects/${project}${toQueryString({ stage })}`;

/**
 * The list's filters, as the page's URL has them. Its `type` is the API's `kind`, because to a user, a rule is a type
 * like any other.
 */
type Filters = Omit<page.WebQuery, 'after' | 'type' | 'kind' | 'guides'> & { readonly type?: ResultKind | undefined };
export type ResultKind = EntryKind | 'guide';

/** The path in its repository of the guide or folder in the URL, or '' if there is none. */
export const guidePath = computed(() => decodeHref(/^\/g\/[^/]+\/(.+)/.exec(currentUrl.value.pathname)?.[1] ?? ''));
export const openFolder = computed(() => (guidePath.value.endsWith('/') ? guidePath.value : undefined));

/** The open guide's project, unless the guide was opened from a search or a filtered list. */
const guideProject = computed(() => {
  const { pathname, searchParams } = currentUrl.value;
  const isFromList =
    openFolder.value === undefined && ['q', 'type', 'from', 'to'].some((name) => searchParams.has(name));
  // A guide's URL is `/g/<project>/<path>`.
  return isFromList ? undefined : /^\/g\/([^/]+)\//.exec(pathname)?.[1]?.toLowerCase();
});
export const openSection = computed(() => currentUrl.value.searchParams.get(SECTION_PARAM) ?? undefined);

export const filters = computed<Filters>(() => {
  const params = currentUrl.value.searchParams;
  const [project, from, to] = ['project', 'from', 'to'].map((name) => params.get(name) ?? undefined);
  const type = [...ENTRY_KINDS, 'guide' as const].find((kind) => kind === params.get('type'));
  return { q: params.get('q') ?? '', type, project: openProject.value ?? guideProject.value ?? project, from, to };
});

function toQueryString(filter: Readonly<Record<string, string | undefined>>): string {
  const params = Object.entries(filter).filter(([, value]) => value !== undefined && value !== '');
  return params.length === 0 ? '' : `?${new URLSearchParams(params as [string, string][]).toString()}`;
}

const toApiQuery = ({ type: kind, ...otherFilters }: Filters): string =>
  toQueryString({ ...otherFilters, ...(kind === 'guide' ? { guides: 'only' } : { kind }) });

export const listHref = (changes: Partial<Filters> = {}): string =>
  `/${toQueryString({ ...filters.value, ...changes })}`;
/** Returns the URL of a search for `q`. Clearing the search in a project with guides leads back to its home page. */
export function searchHref(q: string): string {
  const { project, ...otherFilters } = { ...filters.value, q };
  const home = responses.value.get(getProjectPath(project)) as page.ProjectHome | null | undefined;
  const isBackInTree = project !== undefined && home?.guides !== undefined && toQueryString(otherFilters) === '';
  return isBackInTree ? projectHref(project) : listHref({ q });
}
/** Returns a page's URL with the current filters, so that the list beside the page stays the same. */
export function pageHref(path: string, line = 0): string {
  // A folder, a home page and a guide of the indexed project need no filters, because their path implies the list.
  const isImplied =
    path.endsWith('/') || path.startsWith('/projects/') || path.startsWith(`/g/${indexedProject.value ?? ''}/`);
  const list = isImplied ? {} : { ...filters.value, ...indexParams.value };
  return path + toQueryString({ ...list, line: line > 0 ? String(line) : undefined });
}
export const entryPage = (sequence: number): string => `/e/${sequence}`;
export const entryHref = (sequence: number): string => pageHref(entryPage(sequence));
/** Whether the URL names an entry or a guide. */
export const isPageOpen = computed(() => selectedSequence.value > 0 || currentUrl.value.pathname.startsWith('/g/'));

export const TIMELINE_HREF = '/?list=all';
/** Whether this is the first screen, which has no search, no filter and nothing open. */
export const isStart = computed(
  () =>
    screen.value === 'entries' &&
    !isPageOpen.value &&
    toQueryString(filters.value) === '' &&
    currentUrl.value.searchParams.get('list') !== 'all',
);

/** The project whose index is on screen: on its home page, or beside a page that was opened from there. */
export const indexedProject = computed(() => {
  const isOpenedFromIndex = isPageOpen.value && currentUrl.value.searchParams.get('list') === 'index';
  if (isOpenedFromIndex) return filters.value.project;
  return openProject.value ?? guideProject.value;
});
/** The query parameters that keep a project's index beside a page that is opened from it. */
const indexParams = computed(() =>
  indexedProject.value === undefined ? {} : { project: indexedProject.value, list: 'index', stage: stageFilter.value },
);
/** Leads from an open page back to the list that it was opened from. */
export const backHref = (): string =>
  indexedProject.value === undefined ? listHref() : projectHref(indexedProject.value, stageFilter.value);

/** The Rules screen's location: a source, a list or drill-down, and the list's filters. */
type RulesView = Readonly<
  Partial<Record<'source' | 'view' | 'rule' | 'follower' | 'state' | 'find', string | undefined>>
>;

export const rulesView = computed<RulesView>(() => Object.fromEntries(currentUrl.value.searchParams));
export const rulesHref = (view: RulesView): string => `/rules${toQueryString(view)}`;

/** The query for the adoption report. The summary covers all sources, so switching between them needs no request. */
const adoptionQuery = computed(() => {
  const { source, rule, follower: project } = rulesView.value;
  return (rule ?? project) === undefined ? '' : toQueryString({ source, rule, project });
});

/* API responses. */

/** Cached responses, keyed by path. A null value means that the resource doesn't exist or isn't accessible. */
const responses = signal<ReadonlyMap<string, unknown>>(new Map());
const responseFor = <T>(path: string): ReadonlySignal<T | null | undefined> =>
  computed(() => responses.value.get(path) as T | null | undefined);
const storeResponse = (path: string, response: unknown): void => {
  responses.value = new Map(responses.value).set(path, response);
};

const SIGN_IN_PATH = '/v1/page/sign-in';
const ENTRIES_PATH = '/v1/entries';
const getEntryPath = (sequence: number | ''): string => `${ENTRIES_PATH}/${sequence}`;

/** The signed-in user, or null if no user is signed in. */
export const currentUser = responseFor<page.SignedIn>(SIGN_IN_PATH);
export const entryList = responseFor<page.EntryList>(ENTRIES_PATH);
/** How many entries of each kind the first screen lists. */
const RECENT_COUNTS = { decision: 8, convention: 5, learning: 5 } as const;
export type RecentKind = keyof typeof RECENT_COUNTS;
const getRecentPath = (kind: string): string => `${ENTRIES_PATH}?kind=${kind}`;
/** Lists the current entries for the first screen. One with a warning, such as a draft retirement, is only in the timeline. */
export function listRecent(kind: RecentKind): page.EntryList['rows'] {
  const { rows = [] } = (responses.value.get(getRecentPath(kind)) as page.EntryList | null | undefined) ?? {};
  return rows
    .filter(({ stage, warnings }) => stage === 'current' && warnings.length === 0)
    .slice(0, RECENT_COUNTS[kind]);
}
export const recentDecisions = computed(() => listRecent('decision'));
export const forYou = responseFor<page.ForYouList>(FOR_YOU_PATH);
export const projects = responseFor<readonly page.ProjectRow[]>('/v1/projects');
const getProjectPath = (project = ''): string => `/v1/projects/${project}`;
export const projectHome = computed(
  () => responses.value.get(getProjectPath(indexedProject.value)) as page.ProjectHome | null | undefined,
);
const OVERVIEW_PATH = '/v1/overview';
export const overview = responseFor<page.Overview>(OVERVIEW_PATH);
export const hubOverview = responseFor<page.HubOverview>('/v1/hub');
const RULES_PATH = '/v1/rules';
const RULES_EXIST_PATH = `${RULES_PATH}?exist`;
export const rulesExist = responseFor<{ readonly exist: boolean }>(RULES_EXIST_PATH);
/** Only the latest report is kept, because an earlier one may contain text that has since been retracted. */
const latestAdoption = responseFor<{ readonly query: string; readonly report: AdoptionReport }>(RULES_PATH);
export const adoptionReport = computed(() =>
  latestAdoption.value?.query === adoptionQuery.value ? latestAdoption.value.report : undefined,
);

type Result = page.EntryRow | page.GuideRow;

/** The rows on screen: the entries, with each guide inserted at its position. */
export const results = computed(() => {
  const rows: Result[] = [...(entryList.value?.rows ?? [])];
  for (const guide of entryList.value?.guides ?? []) rows.splice(guide.position - 1, 0, guide);
  return rows;
});
export const resultHref = (row: Result): string =>
  pageHref('sequence' in row ? entryPage(row.sequence) : toGuidePage(row), row.line);
export const isSelected = (row: Result): boolean =>
  'sequence' in row ? row.sequence === selectedEntry.value?.sequence : toGuidePage(row) === openGuidePage.value;

/** The first row of the list if it is a guide. It is shown beside the list until the reader opens a page. */
const topGuide = computed(() => {
  if (screen.value !== 'entries' || isPageOpen.value || isStart.value) return undefined;
  const [first] = results.value;
  return first === undefined || 'sequence' in first ? undefined : first;
});
/** The open guide: the one in the URL, the top search result, or the open project's front page. */
export const openGuidePage = computed(() => {
  if (openFolder.value !== undefined) return undefined;
  const guide = openProject.value === undefined ? topGuide.value : findFrontPage(projectHome.value?.guides ?? []);
  return guide ? toGuidePage(guide) : /^\/g\/.+/.exec(currentUrl.value.pathname)?.[0];
});
/** The line to show of the open guide's file or record's document, or 0. */
export const passageLine = computed(() => topGuide.value?.line ?? Number(currentUrl.value.searchParams.get('line')));
const GUIDE_PATH = '/v1/guide';
/**
 * The response for the guide that was requested last. Other guides aren't cached, because no message tells a tab that a
 * guide has changed or was removed.
 */
const latestGuide = responseFor<{
  readonly page: string;
  readonly guide: page.GuideDetail | undefined;
  /** The reason that the guide can't be shown. */
  readonly problem: 'missing' | 'held' | 'failed';
}>(GUIDE_PATH);
/** The response for the open guide, or undefined while it loads. */
export const guideResponse = computed(() =>
  latestGuide.value?.page === openGuidePage.value ? latestGuide.value : undefined,
);

/** The open entry: the one in the URL, or the top search result. */
const requestedEntry = computed(() => {
  if (screen.value !== 'entries' || isStart.value) return undefined;
  if ((openGuidePage.value ?? openFolder.value) !== undefined) return undefined;
  const sequence = selectedSequence.value || (entryList.value?.first?.sequence ?? 0);
  return responses.value.get(getEntryPath(sequence)) as page.EntryDetail | null | undefined;
});
/** Whether the link's entry ID differs from that of the entry that now has the link's number. */
export const isLinkRenumbered = computed(() => {
  const linkedId = currentUrl.value.searchParams.get(ID_PARAM);
  const { id, link_ids = [id] } = requestedEntry.value ?? {};
  return linkedId !== null && id !== undefined && !link_ids.includes(linkedId);
});
export const selectedEntry = computed(() => (isLinkRenumbered.value ? null : requestedEntry.value));
const allNotesPath = computed(() => `${getEntryPath(selectedEntry.value?.sequence ?? 0)}?notes=all`);
/** The open entry, once the reader has asked for its earlier notes. */
export const entryWithAllNotes = computed(
  () => responses.value.get(allNotesPath.value) as page.EntryDetail | null | undefined,
);
export const showAllNotes = (): void => void loadResource(allNotesPath.peek());
const mentionsPath = computed(() => `${getEntryPath(selectedEntry.value?.sequence ?? 0)}/mentions`);
export const mentions = computed(() => responses.value.get(mentionsPath.value) as page.IndexList | null | undefined);
/** Whether the hub needs an operator's attention. */
export const hasProblems = computed(
  () =>
    (hubOverview.value?.problems.length ?? 0) > 0 ||
    hubOverview.value?.nodes.some(({ state }) => state === 'away') === true,
);
/** Whether access is denied because an operator hasn't approved this client yet. */
export const isForbidden = signal(false);
export const offlineSince = signal<Date | undefined>(undefined);
/** The dialog that is currently open. Its content may include an invitation. */
export const dialog = signal<JSX.Element | undefined>(undefined);

/** Storage key for the sequence number of the newest entry that the user saw on their previous visit. */
const LAST_SEEN_KEY = 'ctx-seen';
const lastSeenSequence = Number(localStorage.getItem(LAST_SEEN_KEY) ?? Infinity);
export const isNew = (row: page.EntryRow): boolean => (row.news_sequence ?? 0) > lastSeenSequence;

/** Storage key for the tab session, which the hub gives to a browser that can't keep the cookie. */
const TAB_SESSION_KEY = 'ctx-session';

/** Sends a request to the hub, with the tab session if there is one. */
export function fetchFromHub(path: string, init: RequestInit): Promise<Response> {
  const headers = new Headers(init.headers);
  const session = sessionStorage.getItem(TAB_SESSION_KEY);
  if (session !== null) headers.set(TAB_SESSION_HEADER, session);
  // Under the page's `no-referrer` policy, some browsers send `Origin: null`, which the hub rejects.
  return fetch(path, { ...init, headers, referrerPolicy: 'same-origin' });
}

/** Whether the hub's node is behind: it says that it may lack newer entries, or it refuses requests for that reason. */
export const isBehind = signal(false);
/** Why the hub failed to load something for this screen, which would otherwise just stay empty. */
export const loadError = signal<string | undefined>(undefined);

export const hasTabSession = (): boolean => sessionStorage.getItem(TAB_SESSION_KEY) !== null;

/** Clears all hub data from the tab after sign-out. */
export function clearState(): void {
  dialog.value = undefined;
  responses.value = new Map([[SIGN_IN_PATH, null]]);
}

/** Why the hub ended the session, for the sign-in screen. */
export const signOutReason = signal('');
export const SESSION_ENDED = 'Your session has ended, or your access was revoked.';

async function handleUnauthenticated(response: Response): Promise<void> {
  const { error } = (await response
    .clone()
    .json()
    .catch(() => ({}))) as { error?: { code: string; message: string } };
  if (error?.code === 'sign_in_expired') signOutReason.value = error.message;
  else if (currentUser.peek()) signOutReason.value = SESSION_ENDED;
  clearState();
}

const UNAUTHENTICATED = 401;
const SERVER_ERROR = 500;
const FORBIDDEN = 403;
const NOT_FOUND = 404;
const UNAVAILABLE = 503;

interface ServerError {
  readonly code?: string;
  readonly message?: string;
}

/** Returns the error in a 5xx response, if it comes from the hub itself. A proxy's error has a different body. */
async function readServerError(response: Response): Promise<ServerError | undefined> {
  if (response.status < SERVER_ERROR) return undefined;
  const body = (await response.json().catch(() => undefined)) as { error?: ServerError } | undefined;
  return body?.error;
}

let pendingCount = 0;

/** Shows a bar at the top of the window while a request is on its way. */
function countPending(change: 1 | -1): void {
  pendingCount += change;
  document.body.classList.toggle('loading', pendingCount > 0);
}

/**
 * Requests JSON from the hub, and updates the connection status from the outcome.
 * @param onNotFound receives the body of a 404 response, which says why
 * @returns null if not found, or undefined if the request failed, in which case the UI shows why
 */
async function getJson<T>(
  path: string,
  signal?: AbortSignal,
  onNotFound?: (body: object) => void,
): Promise<T | null | undefined> {
  countPending(1);
  try {
    const response = await fetchFromHub(path, { signal: signal ?? null });
    const body = response.ok ? ((await response.json()) as T) : undefined;
    offlineSince.value = undefined;
    isForbidden.value = response.status === FORBIDDEN;
    const error = await readServerError(response);
    // A node that is past `--max-auth-age` sends this error without the header.
    isBehind.value = response.headers.has(BEHIND_HEADER) || error?.code === 'no_leader';
    if (error !== undefined) loadError.value = error.message;
    if (response.status === UNAUTHENTICATED) await handleUnauthenticated(response);
    if (response.status !== NOT_FOUND) return body;
    onNotFound?.((await response.json()) as object);
    return null;
  } catch {
    if (signal?.aborted !== true) offlineSince.value ??= new Date();
    return undefined;
  } finally {
    countPending(-1);
  }
}

export async function loadResource(path: string): Promise<void> {
  const body = await getJson(path);
  if (body !== undefined) storeResponse(path, body);
}

const RETRY_MS = 400;
/** One timer per path, because a project's index and an entry's mentions can be on screen together. */
const indexRetryTimers = new Map<string, ReturnType<typeof setTimeout>>();

/** Loads a list, and repeats that while the hub is indexing and the list is still on screen. */
async function loadIndexList(getPath: () => string): Promise<void> {
  const path = getPath();
  await loadResource(path);
  if ((responses.peek().get(path) as page.IndexList | null | undefined)?.incomplete !== true) return;
  clearTimeout(indexRetryTimers.get(path));
  indexRetryTimers.set(
    path,
    setTimeout(() => path === getPath() && void loadIndexList(getPath), RETRY_MS),
  );
}

export const loadMentions = (): Promise<void> => loadIndexList(() => mentionsPath.peek());

/** Aborts the current list request when a new one starts. */
let listRequest = new AbortController();
/** The query that produced the current list. This value is cleared when the list's rows may be stale. */
let listedQuery: string | undefined;

/** The query of the rows on screen. Unlike `listedQuery`, it stays set in a live update, which shouldn't dim them. */
const shownQuery = signal<string | undefined>(undefined);
/** Whether the rows on screen belong to an earlier search or filter. */
export const isListLoading = computed(() => shownQuery.value !== toApiQuery(filters.value));

let pendingAction: { readonly query: string; readonly run: () => void } | undefined;

/** Runs an action as soon as the list matches the search box. While the user types, the list lags behind. */
export function whenListed(run: () => void): void {
  const query = toApiQuery(filters.peek());
  if (query === listedQuery) run();
  else pendingAction = { query, run };
}

async function loadList(): Promise<void> {
  listRequest.abort();
  listRequest = new AbortController();
  const { signal } = listRequest;
  const query = toApiQuery(filters.peek());
  const recentPaths = Object.keys(RECENT_COUNTS).map(getRecentPath);
  const [list, ...recentLists] = await Promise.all(
    [ENTRIES_PATH + query, ...(query === '' ? recentPaths : [])].map((path) => getJson<page.EntryList>(path, signal)),
  );
  if (!list || signal.aborted || currentUser.peek() === null) return;

  for (const [index, path] of recentPaths.entries()) storeResponse(path, recentLists[index]);
  const { first, incomplete } = list;
  if (first !== undefined) storeResponse(getEntryPath(first.sequence), first);
  if (first !== undefined && query === '') localStorage.setItem(LAST_SEEN_KEY, String(first.last));

  // Keep the rows that were loaded during scrolling, so the user doesn't lose their place when a new entry arrives.
  const hasMore = list.rows.length < list.total;
  const previousRows = listedQuery === query && hasMore ? (entryList.peek()?.rows ?? []) : [];
  const overlapIndex = previousRows.findIndex(({ sequence }) => sequence === list.rows.at(-1)?.sequence);
  const scrolledRows = overlapIndex === -1 ? [] : previousRows.slice(overlapIndex + 1);
  storeResponse(ENTRIES_PATH, { ...list, rows: [...list.rows, ...scrolledRows] });

  listedQuery = query;
  shownQuery.value = query;
  if (pendingAction?.query === query && screen.peek() === 'entries') pendingAction.run();
  pendingAction = undefined;

  // The hub is still indexing, so ask again, unless another request has replaced this one by then.
  if (incomplete || recentLists.some((recent) => recent?.incomplete === true))
    setTimeout(() => signal.aborted || void loadList(), RETRY_MS);
}

async function loadGuide(): Promise<void> {
  const requested = openGuidePage.peek();
  if (requested === undefined) {
    storeResponse(GUIDE_PATH, undefined);
    return;
  }
  // The page is `/g/<project>/<path>`, and is already percent-encoded. But an address that was typed may contain `&` or
  // `+`, which have a meaning in a query.
  const [, , project = '', ...segments] = requested.replaceAll(/[&+]/g, encodeURIComponent).split('/');
  const path = `${GUIDE_PATH}?project=${project}&path=${segments.join('/')}&guides=none`;
  let problem = 'failed';
  const guide = await getJson(path, undefined, (body) => (problem = 'held' in body ? 'held' : 'missing'));
  if (requested === openGuidePage.peek() && currentUser.peek() !== null)
    storeResponse(GUIDE_PATH, { page: requested, guide: guide ?? undefined, problem });
}

/** Counts the loaded and total rows for paging. These are entries, unless the list is filtered to guides. */
export function countRows({ rows, total, guides = [], guide_total = 0 }: page.EntryList): {
  loaded: number;
  total: number;
} {
  return filters.value.type === 'guide'
    ? { loaded: guides.length, total: guide_total }
    : { loaded: rows.length, total };
}

let isLoadingMore = false;

export async function loadMore(): Promise<void> {
  const previousList = entryList.peek();
  if (isLoadingMore || !previousList) return;
  const { loaded, total } = countRows(previousList);
  if (loaded >= total) return;
  isLoadingMore = true;
  const query = toApiQuery(filters.peek());
  const nextPage = await getJson<page.EntryList>(`${ENTRIES_PATH}${query}${query === '' ? '?' : '&'}after=${loaded}`);
  isLoadingMore = false;
  // Discard the response if the list changed, because new entries may have shifted the offsets.
  if (!nextPage || entryList.peek() !== previousList) return;
  const loadedSequences = new Set(previousList.rows.map(({ sequence }) => sequence));
  const rows = [...previousList.rows, ...nextPage.rows.filter(({ sequence }) => !loadedSequences.has(sequence))];
  const guides = [...(previousList.guides ?? []), ...(nextPage.guides ?? [])];
  storeResponse(ENTRIES_PATH, { ...previousList, total: nextPage.total, rows, guides });
}

async function loadAdoption(): Promise<void> {
  const query = adoptionQuery.peek();
  const report = await getJson<AdoptionReport>(RULES_PATH + query);
  if (report && query === adoptionQuery.peek()) storeResponse(RULES_PATH, { query, report });
}

export async function fetchRuleAdoption(
  source: string,
  rule: string,
  signal: AbortSignal,
): Promise<SourceAdoption | undefined> {
  const report = await getJson<AdoptionReport>(RULES_PATH + toQueryString({ source, rule }), signal);
  return report?.sources.find(({ kind }) => kind === 'hub');
}

/**
 * Loads the overview on the first screen, and drops it elsewhere, because an old copy could show an entry that has
 * since been retracted.
 */
function loadOverview(): void {
  if (isStart.peek()) void loadResource(OVERVIEW_PATH);
  else storeResponse(OVERVIEW_PATH, undefined);
}

function loadForYou(): void {
  const user = currentUser.peek();
  if (user && user.replies !== 'no_user') void loadIndexList(() => FOR_YOU_PATH);
}

/** For each version that an open page has moved on to, the version that the reader opened. */
const openedSequences = new Map<number, number>();
/** Stays the same while a page follows its entry, so that the reader keeps their place and their reply. */
export const getPageKey = (sequence: number): number => openedSequences.get(sequence) ?? sequence;

/** Reloads the open entry, and moves on to its new version if it has got one. */
async function reloadOpenEntry(): Promise<void> {
  const sequence = selectedSequence.peek();
  if (sequence === 0) return;
  const shown = selectedEntry.peek();
  const wasNewest = Boolean(shown) && shown?.replaced_by === undefined;
  await loadResource(getEntryPath(sequence));

  const newer = selectedEntry.peek()?.replaced_by;
  if (!wasNewest || newer === undefined || location.pathname === pinnedPath) return;
  await loadResource(getEntryPath(newer.sequence));
  if (selectedSequence.peek() !== sequence || !responses.peek().get(getEntryPath(newer.sequence))) return;
  openedSequences.set(newer.sequence, getPageKey(sequence));
  const query = new URLSearchParams(location.search);
  query.delete(ID_PARAM);
  navigate(entryPage(newer.sequence) + toQueryString(Object.fromEntries(query)), true);
}

export function refresh(): void {
  loadScreen();
  loadOverview();
  loadForYou();
}

function loadScreen(): void {
  loadError.value = undefined;
  if (indexedProject.peek() !== undefined) void loadIndexList(() => getProjectPath(indexedProject.peek()));

  const name = screen.peek();
  if (name === 'rules') {
    void loadAdoption();
    return;
  }
  // The join screen has no data, "For you" is always loaded, and a project's home page has only the index that was requested above.
  if (name === 'join' || name === 'for-you' || openProject.peek() !== undefined) return;
  void (name === 'entries' ? loadList() : loadResource(`/v1/${name}`));
}

export async function startApp(): Promise<void> {
  // Load the screen now, and again whenever a part of the URL that affects its data changes.
  computed(() =>
    screen.value === 'entries'
      ? toQueryString({ ...filters.value, ...indexParams.value })
      : `${screen.value}/${openProject.value ?? adoptionQuery.value}`,
  ).subscribe(loadScreen);
  isStart.subscribe(loadOverview);

  // Load the page that is open beside the list.
  selectedSequence.subscribe((sequence) => {
    if (sequence > 0 && !responses.peek().has(getEntryPath(sequence))) void loadResource(getEntryPath(sequence));
  });
  openGuidePage.subscribe(() => void loadGuide());
  selectedEntry.subscribe((entry) => {
    // A link to an entry's latest version is redirected there once the entry has loaded.
    if (!entry || !currentUrl.peek().searchParams.has(LATEST_PARAM)) return;
    const query = toQueryString({ ...filters.value, [SECTION_PARAM]: openSection.value });
    navigate(entryPage((entry.replaced_by ?? entry).sequence) + query, true);
  });

  // Find out who is signed in. For a visitor, remember the page, so that it can open after they sign in.
  if (currentUser.peek() !== undefined) return;
  const signedInUser = await getJson<page.SignedIn>(SIGN_IN_PATH);
  if (!signedInUser) {
    if (screen.peek() !== 'join') localStorage.setItem(REQUESTED_PAGE_KEY, location.pathname + location.search);
    return;
  }
  if (screen.peek() === 'join') navigate('/', true);
  onSignedIn(signedInUser);
}

/** @param keepalive finishes a small request even if the tab is closed */
const post = (path: string, body: unknown, keepalive = false): Promise<Response> =>
  fetchFromHub(path, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(body),
    keepalive,
  });

interface ResponseKinds {
  readonly person_invite: 'invited';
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

/* Sign-in. */

/**
 * @returns whether the code worked
 * @throws Error if the hub can't check the code now
 */
export async function signIn(code: string): Promise<boolean> {
  const response = await post(SIGN_IN_PATH, { code });
  if (response.status === UNAVAILABLE) throw new Error('The hub can’t check the code.');
  if (response.ok) await startSession(response);
  return response.ok;
}

/** @throws Error with a message for the user */
export async function signInWithLink(secret: string): Promise<void> {
  const response = await post(SIGN_IN_PATH, { link: secret }).catch(() => undefined);
  if (response?.ok === true) return startSession(response, localStorage.getItem(REQUESTED_PAGE_KEY) ?? '/');
  if (response?.status === UNAUTHENTICATED)
    throw new Error('This link is incomplete, or your access was revoked. Ask the user who invited you for a new one.');
  const body = (await response?.json().catch(() => undefined)) as { error?: { message: string } } | undefined;
  throw new Error(body?.error?.message ?? 'The hub isn’t responding. Open the link again in a moment.');
}

/** Storage key for the page that a visitor couldn't open. A sign-in link arrives later, and opens in another tab. */
const REQUESTED_PAGE_KEY = 'ctx-requested-page';

/** @param landingPage where to go, unless the URL already names a page */
async function startSession(response: Response, landingPage = '/'): Promise<void> {
  const { session, ...user } = (await response.json()) as page.SignedIn & { readonly session?: string };
  if (session !== undefined) sessionStorage.setItem(TAB_SESSION_KEY, session);
  navigate(screen.peek() === 'join' ? landingPage : currentUrl.peek().href, true);
  onSignedIn(user);
}

export async function fetchSignInOptions(): Promise<SignInOptions | undefined> {
  return (await getJson<SignInOptions>(SIGN_IN_OPTIONS_PATH)) ?? undefined;
}

/** @returns false if the hub didn't respond. Only the hub can clear the cookie, so the user is then still signed in. */
export async function signOut(): Promise<boolean> {
  const response = await fetchFromHub(SIGN_IN_PATH, { method: 'DELETE' }).catch(() => undefined);
  if (response?.ok !== true) return false;
  const { ended, reason = '' } = (await response.json()) as SignedOut;
  // That has the tab session, and the replies that weren't sent.
  sessionStorage.clear();
  signOutReason.value = ended
    ? 'You’re signed out.'
    : `This browser is signed out, but the session wasn’t ended on the hub, so a copy of its cookie would still work. ${reason}`;
  clearState();
  socket?.close();
  return true;
}

function onSignedIn(user: page.SignedIn): void {
  storeResponse(SIGN_IN_PATH, user);
  signOutReason.value = '';
  localStorage.removeItem(REQUESTED_PAGE_KEY);
  if (user.operator) void loadResource('/v1/hub');
  loadForYou();
  connect();
  signInChannel.postMessage('signed in');
}

const signInChannel = new BroadcastChannel('ctx-sign-in');

/** Calls back when another tab has signed this browser in. Returns a function that stops that. */
export function onSignInElsewhere(callback: () => void): () => void {
  // A tab session isn't shared, so ask the hub.
  const check = (): void => void getJson(SIGN_IN_PATH).then((user) => Boolean(user) && callback());
  signInChannel.addEventListener('message', check);
  return () => signInChannel.removeEventListener('message', check);
}

/* Live updates use the same WebSocket protocol as other clients. A tab disconnects while it is hidden. */

let socket: WebSocket | undefined;
let reconnectDelayMs = 1_000;
const MAX_RECONNECT_DELAY_MS = 15_000;
/** How long to wait before refreshing, so that a burst of new entries triggers only one request. */
const REFRESH_DELAY_MS = 250;
let refreshTimer: ReturnType<typeof setTimeout> | undefined;
let isScreenStale = false;
/** How often a hidden tab updates the count in its title. */
const HIDDEN_POLL_MS = 60_000;
export const isTabHidden = signal(document.hidden);

interface ServerMessage {
  readonly kind: string;
  readonly head?: unknown;
  readonly leaderless?: boolean;
  readonly entries?: readonly { readonly mark?: StoredMark; readonly origin?: string }[];
}

/**
 * Drops the cached entries and projects.
 * @param keptPaths what stays on screen until it has been reloaded
 */
function dropCachedPages(keptPaths: readonly string[]): void {
  // The open project stays until it is reloaded, so that the reader keeps their place.
  const isOpen = (path: string): boolean => keptPaths.includes(path) || path === getProjectPath(indexedProject.peek());
  const mayBeStale = (path: string): boolean => path.startsWith(getEntryPath('')) || path.startsWith(getProjectPath());
  responses.value = new Map([...responses.value].filter(([path]) => isOpen(path) || !mayBeStale(path)));
}

/** Reloads the open entry while it stays on screen. Any new version or note may change it, or a cached page. */
function refreshPages(): void {
  const openPath = getEntryPath(selectedEntry.peek()?.sequence ?? 0);
  // A project's page is reloaded whenever it opens.
  const projectPaths = [...responses.peek().keys()].filter((path) => path.startsWith(getProjectPath()));
  dropCachedPages([openPath, mentionsPath.peek(), allNotesPath.peek(), ...projectPaths]);
  void reloadOpenEntry();
  if (entryWithAllNotes.peek() !== undefined) showAllNotes();
}

/** Drops and reloads everything that may have text that was redacted or hidden. See {@link dropCachedPages}. */
function dropStaleResponses(keptPaths: readonly string[]): void {
  dropCachedPages(keptPaths);
  void reloadOpenEntry();
  void loadGuide();
  listedQuery = undefined;
  void loadResource(RULES_EXIST_PATH);
  if (screen.peek() !== 'rules') storeResponse(RULES_PATH, undefined);
}

/**
 * Handles a WebSocket message: `hello` on connecting, `leader` when the node gains or loses its leader, and `entries`
 * for new entries. A mark is a log entry that hides, unhides or redacts other entries.
 */
function receive({ kind, head, leaderless = false, entries = [] }: ServerMessage): void {
  if (kind === 'mention_state') loadForYou();
  if (kind === 'hello' || kind === 'leader') isBehind.value = leaderless;
  if (kind === 'hello') {
    socket?.send(
      JSON.stringify({ kind: 'listen', request: 1, cursor: head, watch_leader: true, watch_mentions: true }),
    );
    reconnectDelayMs = 1_000;
    offlineSince.value = undefined;
  } else if (kind !== 'entries' || entries.length === 0) return;

  // A reply takes no text away, so the open entry can stay on screen while it is reloaded.
  const hasMark = entries.some(({ mark }) => mark !== undefined && decodeMark(mark).kind !== 'reply');
  if (hasMark) {
    // Cancel a pending list request. Its response has the whole text of its first entry, and could bring that text back.
    listRequest.abort();
    dropStaleResponses([]);
  }
  // Entries may have been redacted or hidden while the tab was disconnected.
  if (kind === 'hello') dropStaleResponses([getEntryPath(selectedEntry.peek()?.sequence ?? 0)]);

  // A project's home page doesn't change when other projects get entries.
  const project = openProject.peek();
  isScreenStale ||=
    project === undefined ||
    kind === 'hello' ||
    entries.some(({ origin, mark }) => origin === project || mark !== undefined);

  refreshTimer ??= setTimeout(() => {
    refreshTimer = undefined;
    refreshPages();
    if (isScreenStale) refresh();
    else loadForYou();
    isScreenStale = false;
    if (rulesExist.peek()?.exist !== true) void loadResource(RULES_EXIST_PATH);
  }, REFRESH_DELAY_MS);
}

function connect(): void {
  if (socket !== undefined || document.hidden || currentUser.peek() === null) return;
  const session = sessionStorage.getItem(TAB_SESSION_KEY);
  const protocols = ['ctx-hub.v1', ...(session === null ? [] : [TAB_SESSION_PROTOCOL + session])];
  const newSocket = new WebSocket(location.origin.replace(/^http/, 'ws'), protocols);
  socket = newSocket;
  newSocket.onmessage = ({ data }: MessageEvent<string>) => receive(JSON.parse(data) as ServerMessage);
  newSocket.onclose = () => {
    socket = undefined;
    if (document.hidden || currentUser.peek() === null) return;
    offlineSince.value ??= new Date();
    // This request reveals whether the hub is unreachable, or the user has been signed out or has another role.
    setTimeout(() => void loadResource(SIGN_IN_PATH).then(connect), reconnectDelayMs);
    reconnectDelayMs = Math.min(reconnectDelayMs * 2, MAX_RECONNECT_DELAY_MS);
  };
}

setInterval(() => document.hidden && loadForYou(), HIDDEN_POLL_MS);

document.addEventListener('visibilitychange', () => {
  isTabHidden.value = document.hidden;
  if (document.hidden) socket?.close();
  else if (currentUser.peek()) {
    connect();
    refresh();
  }
});
