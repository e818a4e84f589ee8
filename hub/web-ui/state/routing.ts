/** The current URL, and what it opens. Every UI state has its own URL. */

import { computed, signal } from '@preact/signals';
import { decodeHref } from '../../../core/model/context-files/site-links';
import { ENTRY_KINDS, type EntryKind } from '../../../core/model/entry/entry-kind';
import { LATEST_PARAM, SECTION_PARAM } from '../../../core/model/protocol/entry-link';
import type * as page from '../../../core/model/protocol/web-api';
import { savePlace, stopReturning } from './place';

// The first screen has taken the place of the Overview screen.
if (location.pathname === '/overview') history.replaceState(null, '', `/${location.hash}`);

export const currentUrl = signal(new URL(location.href));
/**
 * Whether the page that is opening should take the focus. It shouldn't if it opens only because the selection in a list
 * has moved.
 */
export const isPageFocusDue = signal(true);

const [arrival] = performance.getEntriesByType('navigation') as PerformanceNavigationTiming[];
const isFromLink = arrival?.type === 'navigate' && !currentUrl.peek().searchParams.has(LATEST_PARAM);
/** A link from elsewhere to one version stays on it. Any other open page follows its entry, as does a reloaded one. */
export let pinnedPath = isFromLink ? location.pathname : undefined;

/**
 * Goes to a URL within the web UI.
 * @param replace replaces the current history entry instead of adding one, for example on each keystroke of a search
 */
export function navigate(href: string, replace = false): void {
  if (!replace) savePlace();
  if (!replace) pinnedPath = undefined;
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
/** The position in the log of the reply that a search has found, or 0. */
export const openNote = computed(() => Number(currentUrl.value.searchParams.get('note')));
export const openSection = computed(() => currentUrl.value.searchParams.get(SECTION_PARAM) ?? undefined);

export const filters = computed<Filters>(() => {
  const params = currentUrl.value.searchParams;
  const [project, from, to] = ['project', 'from', 'to'].map((name) => params.get(name) ?? undefined);
  const type = [...ENTRY_KINDS, 'guide' as const].find((kind) => kind === params.get('type'));
  return { q: params.get('q') ?? '', type, project: openProject.value ?? guideProject.value ?? project, from, to };
});

export function toQueryString(filter: Readonly<Record<string, string | undefined>>): string {
  const params = Object.entries(filter).filter(([, value]) => value !== undefined && value !== '');
  return params.length === 0 ? '' : `?${new URLSearchParams(params as [string, string][]).toString()}`;
}

export const toApiQuery = ({ type: kind, ...otherFilters }: Filters): string =>
  toQueryString({ ...otherFilters, ...(kind === 'guide' ? { guides: 'only' } : { kind }) });

export const listHref = (changes: Partial<Filters> = {}): string =>
  `/${toQueryString({ ...filters.value, ...changes })}`;
/** Returns a page's URL with the current filters, so that the list beside the page stays the same. */
export function pageHref(path: string, line = 0, note?: number): string {
  // A folder, a home page and a guide of the indexed project need no filters, because their path implies the list.
  const isImplied =
    path.endsWith('/') || path.startsWith('/projects/') || path.startsWith(`/g/${indexedProject.value ?? ''}/`);
  const list = isImplied ? {} : { ...filters.value, ...indexParams.value };
  return path + toQueryString({ ...list, line: line > 0 ? String(line) : undefined, note: note?.toString() });
}
export const entryPage = (sequence: number): string => `/e/${sequence}`;
export const entryHref = (sequence: number): string => pageHref(entryPage(sequence));
/** Whether the URL names an entry or a guide. */
export const isPageOpen = computed(() => selectedSequence.value > 0 || currentUrl.value.pathname.startsWith('/g/'));

export const TASKS_HREF = '/for-you?list=tasks';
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
export const indexParams = computed(() =>
  indexedProject.value === undefined ? {} : { project: indexedProject.value, list: 'index', stage: stageFilter.value },
);
/** Leads from an open page back to the list that it was opened from. */
export function backHref(): string {
  if (currentUrl.value.searchParams.get('list') === 'for-you') return '/for-you';
  return indexedProject.value === undefined ? listHref() : projectHref(indexedProject.value, stageFilter.value);
}

/** The Rules screen's location: a source, a list or drill-down, and the list's filters. */
type RulesView = Readonly<
  Partial<Record<'source' | 'view' | 'rule' | 'follower' | 'state' | 'find', string | undefined>>
>;

export const rulesView = computed<RulesView>(() => Object.fromEntries(currentUrl.value.searchParams));
export const rulesHref = (view: RulesView): string => `/rules${toQueryString(view)}`;

/** The query for the adoption report. The summary covers all sources, so switching between them needs no request. */
export const adoptionQuery = computed(() => {
  const { source, rule, follower: project } = rulesView.value;
  return (rule ?? project) === undefined ? '' : toQueryString({ source, rule, project });
});
