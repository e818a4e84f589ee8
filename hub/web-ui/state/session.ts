/** Starts the app, and signs the user in and out. */

import { computed } from '@preact/signals';
import { SIGN_IN_OPTIONS_PATH, type SignedOut, type SignInOptions } from '../../../core/model/protocol/browser-sign-in';
import { LATEST_PARAM, SECTION_PARAM } from '../../../core/model/protocol/entry-link';
import type * as page from '../../../core/model/protocol/web-api';
import { connect, disconnect } from './live';
import { loadForYou, loadGuide, loadOverview, loadResource, loadScreen } from './loading';
import * as requests from './requests';
import * as cache from './responses';
import * as route from './routing';

export async function startApp(): Promise<void> {
  // Load the screen now, and again whenever a part of the URL that affects its data changes.
  computed(() =>
    route.screen.value === 'entries'
      ? route.toQueryString({ ...route.filters.value, ...route.indexParams.value })
      : `${route.screen.value}/${route.openProject.value ?? route.adoptionQuery.value}`,
  ).subscribe(loadScreen);
  route.isStart.subscribe(loadOverview);

  // Load the page that is open beside the list.
  computed(() => route.currentUrl.value.pathname).subscribe(() => (requests.loadError.value = undefined));
  route.selectedSequence.subscribe((sequence) => {
    if (sequence > 0 && !cache.responses.peek().has(cache.getEntryPath(sequence)))
      void loadResource(cache.getEntryPath(sequence));
  });
  cache.openGuidePage.subscribe(() => void loadGuide());
  cache.selectedEntry.subscribe((entry) => {
    // A link to an entry's latest version is redirected there once the entry has loaded.
    if (!entry || !route.currentUrl.peek().searchParams.has(LATEST_PARAM)) return;
    const query = route.toQueryString({ ...route.filters.value, [SECTION_PARAM]: route.openSection.value });
    route.navigate(route.entryPage((entry.replaced_by ?? entry).sequence) + query, true);
  });

  // Find out who is signed in. For a visitor, remember the page, so that it can open after they sign in.
  if (cache.currentUser.peek() !== undefined) return;
  const signedInUser = await requests.getJson<page.SignedIn>(cache.SIGN_IN_PATH);
  if (!signedInUser) {
    if (route.screen.peek() !== 'join') localStorage.setItem(REQUESTED_PAGE_KEY, location.pathname + location.search);
    return;
  }
  if (route.screen.peek() === 'join') route.navigate('/', true);
  onSignedIn(signedInUser);
}

/**
 * @returns whether the code worked
 * @throws Error if the hub can't check the code now
 */
export async function signIn(code: string): Promise<boolean> {
  const response = await requests.post(cache.SIGN_IN_PATH, { code });
  if (response.status === requests.UNAVAILABLE) throw new Error('The hub can’t check the code.');
  if (response.ok) await startSession(response);
  return response.ok;
}

/** @throws Error with a message for the user */
export async function signInWithLink(secret: string): Promise<void> {
  const response = await requests.post(cache.SIGN_IN_PATH, { link: secret }).catch(() => undefined);
  if (response?.ok === true) return startSession(response, localStorage.getItem(REQUESTED_PAGE_KEY) ?? '/');
  if (response?.status === requests.UNAUTHENTICATED)
    throw new Error('This link is incomplete, or your access was revoked. Ask the user who invited you for a new one.');
  const body = (await response?.json().catch(() => undefined)) as { error?: { message: string } } | undefined;
  throw new Error(body?.error?.message ?? 'The hub isn’t responding. Open the link again in a moment.');
}

/** Storage key for the page that a visitor couldn't open. A sign-in link arrives later, and opens in another tab. */
const REQUESTED_PAGE_KEY = 'ctx-requested-page';

/** @param landingPage where to go, unless the URL already names a page */
async function startSession(response: Response, landingPage = '/'): Promise<void> {
  const { session, ...user } = (await response.json()) as page.SignedIn & { readonly session?: string };
  if (session !== undefined) sessionStorage.setItem(requests.TAB_SESSION_KEY, session);
  route.navigate(route.screen.peek() === 'join' ? landingPage : route.currentUrl.peek().href, true);
  onSignedIn(user);
}

export async function fetchSignInOptions(): Promise<SignInOptions | undefined> {
  return (await requests.getJson<SignInOptions>(SIGN_IN_OPTIONS_PATH)) ?? undefined;
}

/** @returns false if the hub didn't respond. Only the hub can clear the cookie, so the user is then still signed in. */
export async function signOut(): Promise<boolean> {
  const response = await requests.fetchFromHub(cache.SIGN_IN_PATH, { method: 'DELETE' }).catch(() => undefined);
  if (response?.ok !== true) return false;
  const { ended, reason = '' } = (await response.json()) as SignedOut;
  // That has the tab session, and the replies that weren't sent.
  sessionStorage.clear();
  requests.signOutReason.value = ended
    ? 'You’re signed out.'
    : `This browser is signed out, but the session wasn’t ended on the hub, so a copy of its cookie would still work. ${reason}`;
  requests.clearState();
  disconnect();
  return true;
}

function onSignedIn(user: page.SignedIn): void {
  cache.storeResponse(cache.SIGN_IN_PATH, user);
  requests.signOutReason.value = '';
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
  const check = (): void => void requests.getJson(cache.SIGN_IN_PATH).then((user) => Boolean(user) && callback());
  signInChannel.addEventListener('message', check);
  return () => signInChannel.removeEventListener('message', check);
}
