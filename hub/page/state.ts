/** The state of the page: its address, the hub's answers, and whether the hub can be reached. */
import { computed, type ReadonlySignal, signal } from '@preact/signals';
import type { JSX } from 'preact';
import { ENTRY_TYPES } from '../../core/entry-types';
import type * as page from '../../core/page';
import type { Request } from '../../core/requests';
import type { Answer } from '../../core/wire';

/* Address: every state of the page is a link. */

const address = signal(new URL(location.href));

/** @param replace for states that need no history entry, such as each letter of a search */
export function go(href: string, replace = false): void {
  if (replace) history.replaceState(null, '', href);
  else history.pushState(null, '', href);
  address.value = new URL(location.href);
}
addEventListener('popstate', () => (address.value = new URL(location.href)));

const SCREENS = ['entries', 'overview', 'projects', 'hub', 'join'] as const;
export const screen = computed(
  () => SCREENS.find((each) => each === address.value.pathname.split('/')[1]) ?? 'entries',
);
/** The entry in the address; 0 = none. */
export const chosen = computed(() => Number(/^\/e\/(\d+)$/.exec(address.value.pathname)?.[1] ?? 0));

type Filters = Omit<page.EntryQuestion, 'after'>;

export const filters = computed<Filters>(() => {
  const given = address.value.searchParams;
  const [project, from, to] = ['project', 'from', 'to'].map((name) => given.get(name) ?? undefined);
  return { q: given.get('q') ?? '', type: ENTRY_TYPES.find((type) => type === given.get('type')), project, from, to };
});

function queryOf(wanted: Filters): string {
  const given = Object.entries(wanted).filter(([, value]) => value !== undefined && value !== '');
  return given.length === 0 ? '' : `?${new URLSearchParams(given as [string, string][]).toString()}`;
}

export const listHref = (changes: Partial<Filters> = {}): string => `/${queryOf({ ...filters.value, ...changes })}`;
export const entryHref = (sequence: number): string => `/e/${sequence}${queryOf(filters.value)}`;

/* The hub's answers. */

/** By path; null = this reader may not read it, or it does not exist. */
const answers = signal<ReadonlyMap<string, unknown>>(new Map());
const answerTo = <T>(path: string): ReadonlySignal<T | null | undefined> =>
  computed(() => answers.value.get(path) as T | null | undefined);
const keep = (path: string, answer: unknown): void => void (answers.value = new Map(answers.value).set(path, answer));

const SIGN_IN = '/v1/page/sign-in';
const ENTRIES = '/v1/entries';
const pathOf = (sequence: number | ''): string => `${ENTRIES}/${sequence}`;

/** Null = not signed in. */
export const me = answerTo<page.SignedIn>(SIGN_IN);
export const list = answerTo<page.EntryList>(ENTRIES);
export const projects = answerTo<readonly page.ProjectRow[]>('/v1/projects');
export const overview = answerTo<page.Overview>('/v1/overview');
export const hub = answerTo<page.HubOverview>('/v1/hub');
/** The open entry: the one in the address, or the best search result. */
export const entry = computed(() => {
  const sequence = chosen.value || (list.value?.first?.sequence ?? 0);
  return answers.value.get(pathOf(sequence)) as page.WholeEntry | null | undefined;
});
/** Whether an operator should look at the hub. */
export const hasProblems = computed(
  () => (hub.value?.problems.length ?? 0) > 0 || hub.value?.nodes.some(({ state }) => state === 'away') === true,
);
/** Whether nothing can be shown, because the operator has not approved this client yet. */
export const forbidden = signal(false);
export const offlineSince = signal<Date | undefined>(undefined);
/** The open dialog. It may show an invitation. */
export const dialog = signal<JSX.Element | undefined>(undefined);

/** The newest entry at the last visit. */
const SEEN = 'ctx-seen';
const seenBefore = Number(localStorage.getItem(SEEN) ?? Infinity);
export const isNew = ({ sequence }: page.EntryRow): boolean => sequence > seenBefore;

/** Nothing of the hub's stays in a tab whose user was signed out. */
export function forgetAll(): void {
  dialog.value = undefined;
  answers.value = new Map([[SIGN_IN, null]]);
}

const UNAUTHENTICATED = 401;
const FORBIDDEN = 403;
const NOT_FOUND = 404;

/** @returns null if there is nothing, undefined if there is no answer; the page then shows the reason */
async function ask<T>(path: string, signal?: AbortSignal): Promise<T | null | undefined> {
  try {
    const response = await fetch(path, { signal: signal ?? null });
    const answer = response.ok ? ((await response.json()) as T) : undefined;
    offlineSince.value = undefined;
    forbidden.value = response.status === FORBIDDEN;
    if (response.status === UNAUTHENTICATED) forgetAll();
    return response.status === NOT_FOUND ? null : answer;
  } catch {
    if (signal?.aborted !== true) offlineSince.value ??= new Date();
    return undefined;
  }
}

export async function load(path: string): Promise<void> {
  const answer = await ask(path);
  if (answer !== undefined) keep(path, answer);
}

/** Cancels a query when the next one starts. */
let asking = new AbortController();
const RETRY_MS = 400;
/** The query of the list, while all its rows may stay. */
let listed: string | undefined;

async function loadList(): Promise<void> {
  asking.abort();
  const { signal } = (asking = new AbortController());
  const query = queryOf(filters.peek());
  const found = await ask<page.EntryList>(ENTRIES + query, signal);
  if (!found || signal.aborted) return;
  const { first, incomplete } = found;
  if (first !== undefined) keep(pathOf(first.sequence), first);
  if (first !== undefined && query === '') localStorage.setItem(SEEN, String(first.last));
  // Somebody who has scrolled down keeps their place when an entry arrives.
  const before = listed === query ? (list.peek()?.rows ?? []) : [];
  const end = before.findIndex(({ sequence }) => sequence === found.rows.at(-1)?.sequence);
  keep(ENTRIES, { ...found, rows: [...found.rows, ...(end === -1 ? [] : before.slice(end + 1))] });
  listed = query;
  if (incomplete) setTimeout(() => signal.aborted || void loadList(), RETRY_MS);
}

let isLoadingMore = false;

export async function loadMore(): Promise<void> {
  const before = list.peek();
  if (isLoadingMore || !before || before.rows.length >= before.total) return;
  isLoadingMore = true;
  const query = queryOf(filters.peek());
  const more = await ask<page.EntryList>(`${ENTRIES}${query}${query === '' ? '?' : '&'}after=${before.rows.length}`);
  isLoadingMore = false;
  // Ignore the answer if the list has changed, because new entries may have moved the others down.
  if (!more || list.peek() !== before) return;
  const known = new Set(before.rows.map(({ sequence }) => sequence));
  const rows = [...before.rows, ...more.rows.filter(({ sequence }) => !known.has(sequence))];
  keep(ENTRIES, { ...before, total: more.total, rows });
}

export function refresh(): void {
  if (screen.peek() !== 'join') void (screen.peek() === 'entries' ? loadList() : load(`/v1/${screen.peek()}`));
}

export async function start(): Promise<void> {
  computed(() => (screen.value === 'entries' ? queryOf(filters.value) : screen.value)).subscribe(refresh);
  chosen.subscribe((sequence) => {
    if (sequence > 0 && !answers.peek().has(pathOf(sequence))) void load(pathOf(sequence));
  });
  if (me.peek() !== undefined) return;
  const known = await ask<page.SignedIn>(SIGN_IN);
  if (!known) return;
  if (screen.peek() === 'join') go('/', true);
  signedIn(known);
}

const post = (path: string, body: unknown): Promise<Response> =>
  fetch(path, { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) });

type Order = Extract<Request, { kind: 'person_invite' | 'person_remove' | 'mark' }>;
type Answers = { readonly person_invite: 'invited'; readonly person_remove: 'removed'; readonly mark: 'marked' };

/** Sends an operator's request, as `ctx hub …` does. @throws Error with what the hub has against it */
export async function order<K extends Order['kind']>(
  kind: K,
  body: Omit<Extract<Order, { kind: K }>, 'kind' | 'request'>,
): Promise<Extract<Answer, { kind: Answers[K] }>> {
  const response = await post('/v1/hub', { kind, ...body }).catch(() => {
    throw new Error('The hub does not answer. Try again in a moment.');
  });
  if (response.status === UNAUTHENTICATED) forgetAll();
  if (response.status === NOT_FOUND) throw new Error('Your rights as an operator have ended. Sign in again.');
  const answer: unknown = await response.json();
  if (!response.ok) throw new Error((answer as { error: { message: string } }).error.message);
  refresh();
  return answer as Extract<Answer, { kind: Answers[K] }>;
}

/* Sign-in. */

/** @returns whether the code worked */
export async function signIn(code: string): Promise<boolean> {
  const response = await post(SIGN_IN, { code });
  if (!response.ok) return false;
  go(screen.peek() === 'join' ? '/' : address.peek().href, true);
  signedIn((await response.json()) as page.SignedIn);
  return true;
}

export async function signOut(): Promise<void> {
  await fetch(SIGN_IN, { method: 'DELETE' });
  forgetAll();
  socket?.close();
}

function signedIn(known: page.SignedIn): void {
  keep(SIGN_IN, known);
  if (known.operator) void load('/v1/hub');
  connect();
}

/* New entries arrive over the WebSocket that all clients use. A hidden tab needs no connection. */

let socket: WebSocket | undefined;
let waitMs = 1_000;
const MAX_WAIT_MS = 15_000;
/** Many entries in a row cause only one request. */
const CALM_MS = 250;
let refreshing: ReturnType<typeof setTimeout> | undefined;

interface ServerMessage {
  readonly kind: string;
  readonly head?: unknown;
  readonly entries?: readonly { readonly mark?: unknown }[];
}

function receive({ kind, head, entries = [] }: ServerMessage): void {
  if (kind === 'hello') {
    socket?.send(JSON.stringify({ kind: 'listen', request: 1, cursor: head }));
    waitMs = 1_000;
    offlineSince.value = undefined;
  } else if (kind !== 'entries' || entries.length === 0) return;
  // What was taken back or hidden has to go at once. That may also have happened before the page listened.
  if (kind === 'hello' || entries.some(({ mark }) => mark !== undefined)) {
    const open = kind === 'hello' ? pathOf(entry.peek()?.sequence ?? 0) : undefined;
    answers.value = new Map([...answers.value].filter(([path]) => path === open || !path.startsWith(pathOf(''))));
    if (chosen.peek() > 0) void load(pathOf(chosen.peek()));
    listed = undefined;
  }
  refreshing ??= setTimeout(() => {
    refreshing = undefined;
    refresh();
  }, CALM_MS);
}

function connect(): void {
  if (socket !== undefined || document.hidden || me.peek() === null) return;
  const current = new WebSocket(location.origin.replace(/^http/, 'ws'), 'ctx-hub.v1');
  socket = current;
  current.onmessage = ({ data }: MessageEvent<string>) => receive(JSON.parse(data) as ServerMessage);
  current.onclose = () => {
    socket = undefined;
    if (document.hidden || me.peek() === null) return;
    offlineSince.value ??= new Date();
    // Finds out whether the hub is unreachable or the user was signed out.
    setTimeout(() => void ask(SIGN_IN).then(connect), waitMs);
    waitMs = Math.min(waitMs * 2, MAX_WAIT_MS);
  };
}

document.addEventListener('visibilitychange', () => {
  if (document.hidden) socket?.close();
  else if (me.peek()) {
    connect();
    refresh();
  }
});
