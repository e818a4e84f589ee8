/** The cached API responses, and what the screens show of them. */

import { computed, type ReadonlySignal, signal } from '@preact/signals';
import type { JSX } from 'preact';
import { toGuidePage } from '../../../core/documents/guides/guide-link';
import { findFrontPage } from '../../../core/documents/guides/guide-tree';
import type { AdoptionReport } from '../../../core/model/protocol/adoption-api';
import { ID_PARAM } from '../../../core/model/protocol/entry-link';
import type * as page from '../../../core/model/protocol/web-api';
import { FOR_YOU_PATH } from '../../../core/model/protocol/web-api';
import { savePlace, startReturning } from './place';
import * as route from './routing';

/** Cached responses, keyed by path. A null value means that the resource doesn't exist or isn't accessible. */
export const responses = signal<ReadonlyMap<string, unknown>>(new Map());
const responseFor = <T>(path: string): ReadonlySignal<T | null | undefined> =>
  computed(() => responses.value.get(path) as T | null | undefined);
export const storeResponse = (path: string, response: unknown): void => {
  responses.value = new Map(responses.value).set(path, response);
};

export const SIGN_IN_PATH = '/v1/page/sign-in';
export const ENTRIES_PATH = '/v1/entries';
export const getEntryPath = (sequence: number | ''): string => `${ENTRIES_PATH}/${sequence}`;

/** The signed-in user, or null if no user is signed in. */
export const currentUser = responseFor<page.SignedIn>(SIGN_IN_PATH);
export const entryList = responseFor<page.EntryList>(ENTRIES_PATH);
/** How many entries of each kind the first screen lists. */
export const RECENT_COUNTS = { decision: 8, convention: 5, learning: 5 } as const;
export type RecentKind = keyof typeof RECENT_COUNTS;
export const getRecentPath = (kind: string): string => `${ENTRIES_PATH}?kind=${kind}`;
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
export const getProjectPath = (project = ''): string => `/v1/projects/${project}`;
export const projectHome = computed(
  () => responses.value.get(getProjectPath(route.indexedProject.value)) as page.ProjectHome | null | undefined,
);
export const OVERVIEW_PATH = '/v1/overview';
export const overview = responseFor<page.Overview>(OVERVIEW_PATH);
export const hubOverview = responseFor<page.HubOverview>('/v1/hub');
export const RULES_PATH = '/v1/rules';
export const RULES_EXIST_PATH = `${RULES_PATH}?exist`;
export const rulesExist = responseFor<{ readonly exist: boolean }>(RULES_EXIST_PATH);
/** Only the latest report is kept, because an earlier one may contain text that has since been retracted. */
const latestAdoption = responseFor<{ readonly query: string; readonly report: AdoptionReport }>(RULES_PATH);
export const adoptionReport = computed(() =>
  latestAdoption.value?.query === route.adoptionQuery.value ? latestAdoption.value.report : undefined,
);

type Result = page.EntryRow | page.GuideRow;

/** The rows on screen: the entries, with each guide inserted at its position. */
export const results = computed(() => {
  const rows: Result[] = [...(entryList.value?.rows ?? [])];
  for (const guide of entryList.value?.guides ?? []) rows.splice(guide.position - 1, 0, guide);
  return rows;
});
export const resultHref = (row: Result): string =>
  'sequence' in row
    ? route.pageHref(route.entryPage(row.sequence), row.line, row.note)
    : route.pageHref(toGuidePage(row), row.line);
export const isSelected = (row: Result): boolean =>
  'sequence' in row ? row.sequence === selectedEntry.value?.sequence : toGuidePage(row) === openGuidePage.value;

/** The first row of the list if it is a guide. It is shown beside the list until the reader opens a page. */
const topGuide = computed(() => {
  if (route.screen.value !== 'entries' || route.isPageOpen.value || route.isStart.value) return undefined;
  const [first] = results.value;
  return first === undefined || 'sequence' in first ? undefined : first;
});
/** The open guide: the one in the URL, the top search result, or the open project's front page. */
export const openGuidePage = computed(() => {
  if (route.openFolder.value !== undefined) return undefined;
  const guide = route.openProject.value === undefined ? topGuide.value : findFrontPage(projectHome.value?.guides ?? []);
  return guide ? toGuidePage(guide) : /^\/g\/.+/.exec(route.currentUrl.value.pathname)?.[0];
});
/** The line to show of the open guide's file or record's document, or 0. */
export const passageLine = computed(
  () => topGuide.value?.line ?? Number(route.currentUrl.value.searchParams.get('line')),
);
export const GUIDE_PATH = '/v1/guide';
/** The response for the guide that was requested last. */
const latestGuide = responseFor<{
  readonly page: string;
  readonly guide: page.GuideDetail | undefined;
  /** The reason that the guide can't be shown. */
  readonly problem: 'missing' | 'held';
}>(GUIDE_PATH);
/** The response for the open guide, or undefined while it loads. */
export const guideResponse = computed(() =>
  latestGuide.value?.page === openGuidePage.value ? latestGuide.value : undefined,
);

/** The open entry: the one in the URL, or the top search result. */
const requestedEntry = computed(() => {
  if (route.screen.value !== 'entries' || route.isStart.value) return undefined;
  if ((openGuidePage.value ?? route.openFolder.value) !== undefined) return undefined;
  const sequence = route.selectedSequence.value || (entryList.value?.first?.sequence ?? 0);
  return responses.value.get(getEntryPath(sequence)) as page.EntryDetail | null | undefined;
});
/** Whether the link's entry ID differs from that of the entry that now has the link's number. */
export const isLinkRenumbered = computed(() => {
  const linkedId = route.currentUrl.value.searchParams.get(ID_PARAM);
  const { id, link_ids = [id] } = requestedEntry.value ?? {};
  return linkedId !== null && id !== undefined && !link_ids.includes(linkedId);
});
export const selectedEntry = computed(() => (isLinkRenumbered.value ? null : requestedEntry.value));
/** The path of the URL of the open guide or entry. */
export const openPagePath = computed(() => openGuidePage.value ?? route.entryPage(selectedEntry.value?.sequence ?? 0));
export const allNotesPath = computed(() => `${getEntryPath(selectedEntry.value?.sequence ?? 0)}?notes=all`);
/** The open entry, once the reader has asked for its earlier notes. */
export const entryWithAllNotes = computed(
  () => responses.value.get(allNotesPath.value) as page.EntryDetail | null | undefined,
);
export const mentionsPath = computed(() => `${getEntryPath(selectedEntry.value?.sequence ?? 0)}/mentions`);
export const mentions = computed(() => responses.value.get(mentionsPath.value) as page.IndexList | null | undefined);

/** Whether what the URL names hasn't been loaded. */
export const isScreenBlank = computed(() => {
  if ((route.openProject.value ?? route.openFolder.value) !== undefined) return projectHome.value === undefined;
  if (route.isPageOpen.value) return selectedEntry.value === undefined && guideResponse.value === undefined;
  if (route.screen.value === 'rules') return adoptionReport.value === undefined;
  return responses.value.get(`/v1/${route.screen.value}`) === undefined;
});

/** These have no text of an entry or a guide. */
const TEXTLESS_PATHS = [SIGN_IN_PATH, RULES_EXIST_PATH, '/v1/hub', '/v1/projects'];

export function dropResponses(isDropped: (path: string, body: unknown) => boolean): void {
  const kept = [...responses.peek()].filter(([path, body]) => TEXTLESS_PATHS.includes(path) || !isDropped(path, body));
  if (kept.length < responses.peek().size) responses.value = new Map(kept);
}

/** Whether a response is on screen. Such a one is replaced in place, so that the reader keeps their place. */
export function isShown(path: string): boolean {
  const entryPath = getEntryPath(route.selectedSequence.peek() || (selectedEntry.peek()?.sequence ?? 0));
  const projectPath = getProjectPath(route.indexedProject.peek());
  const pagePaths = [entryPath, allNotesPath.peek(), mentionsPath.peek(), projectPath, GUIDE_PATH, OVERVIEW_PATH];
  return [...pagePaths, FOR_YOU_PATH].includes(path) || path.split('?')[0] === `/v1/${route.screen.peek()}`;
}

/** How often the hub has taken text away. A response that was requested before that may still have the text. */
export let erasureCount = 0;
/** For each such response, the number of the first erasure since it arrived. */
const outdatedBy = new WeakMap<object, number>();
/** How long such a response stays on screen if its replacement doesn't come. */
const MAX_OUTDATED_MS = 5_000;

export function noteErasure(): void {
  const erasure = ++erasureCount;
  for (const body of responses.peek().values())
    if (body instanceof Object && !outdatedBy.has(body)) outdatedBy.set(body, erasure);
  setTimeout(() => dropOutdated(erasure), MAX_OUTDATED_MS);
}

export function dropOutdated(lastErasure = erasureCount): void {
  const previous = responses.peek();
  dropResponses((_, body) => (outdatedBy.get(body as object) ?? Infinity) <= lastErasure);
  if (responses.peek() === previous) return;
  // The panes are emptied only in the next render. When they fill again, the reader is back at their place.
  savePlace();
  startReturning();
}

/** Whether the hub needs an operator's attention. */
export const hasProblems = computed(
  () =>
    (hubOverview.value?.problems.length ?? 0) > 0 ||
    hubOverview.value?.nodes.some(({ state }) => state === 'away') === true,
);
/** The dialog that is currently open. Its content may include an invitation. */
export const dialog = signal<JSX.Element | undefined>(undefined);

/** Storage key for the sequence number of the newest entry that the user saw on their previous visit. */
export const LAST_SEEN_KEY = 'ctx-seen';
const lastSeenSequence = Number(localStorage.getItem(LAST_SEEN_KEY) ?? Infinity);
export const isNew = (row: page.EntryRow): boolean => (row.news_sequence ?? 0) > lastSeenSequence;

/** Returns the URL of a search for `q`. Clearing the search in a project with guides leads back to its home page. */
export function searchHref(q: string): string {
  const { project, ...otherFilters } = { ...route.filters.value, q };
  const home = responses.value.get(getProjectPath(project)) as page.ProjectHome | null | undefined;
  const isBackInTree = project !== undefined && home?.guides !== undefined && route.toQueryString(otherFilters) === '';
  return isBackInTree ? route.projectHref(project) : route.listHref({ q });
}
