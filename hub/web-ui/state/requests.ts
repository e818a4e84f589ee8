/** Sends requests to the hub, and keeps the connection status that their outcomes imply. */

import { signal } from '@preact/signals';
import { BEHIND_HEADER, TAB_SESSION_HEADER } from '../../../core/model/protocol/web-api';
import { currentUser, dialog, dropOutdated, erasureCount, responses, SIGN_IN_PATH } from './responses';

/** Whether access is denied because an operator hasn't approved this client yet. */
export const isForbidden = signal(false);
/** Whether the latest request got no answer from the hub. */
export const isOffline = signal(false);

/** Storage key for the tab session, which the hub gives to a browser that can't keep the cookie. */
export const TAB_SESSION_KEY = 'ctx-session';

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

export async function handleUnauthenticated(response: Response): Promise<void> {
  const { error } = (await response
    .clone()
    .json()
    .catch(() => ({}))) as { error?: { code: string; message: string } };
  if (error?.code === 'sign_in_expired') signOutReason.value = error.message;
  else if (currentUser.peek()) signOutReason.value = SESSION_ENDED;
  clearState();
}

export const UNAUTHENTICATED = 401;
const FORBIDDEN = 403;
export const NOT_FOUND = 404;
export const UNAVAILABLE = 503;

/** A hub that is frozen, or behind a broken network, never refuses a request. */
const TIMEOUT_MS = 30_000;

let pendingCount = 0;
/** How many requests have got no answer. One that was sent before the last of them doesn't show that the hub is back. */
let failureCount = 0;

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
export async function getJson<T>(
  path: string,
  signal?: AbortSignal,
  onNotFound?: (body: object) => void,
): Promise<T | null | undefined> {
  countPending(1);
  const erasuresBefore = erasureCount;
  const failuresBefore = failureCount;
  try {
    const signals = [AbortSignal.timeout(TIMEOUT_MS), ...(signal ? [signal] : [])];
    const response = await fetchFromHub(path, { signal: AbortSignal.any(signals) });
    if (response.status === UNAUTHENTICATED) await handleUnauthenticated(response);
    isForbidden.value = response.status === FORBIDDEN;
    const isDenied = response.status === UNAUTHENTICATED || response.status === FORBIDDEN;
    // A proxy that can't reach the hub sends an error that isn't in the hub's format, so this throws.
    const body = (isDenied ? undefined : await response.json()) as T & { error: { code: string; message: string } };
    const problem = response.ok || isDenied || response.status === NOT_FOUND ? undefined : body.error.message;
    if (erasureCount !== erasuresBefore) return await getJson(path, signal, onNotFound);

    if (failureCount === failuresBefore) isOffline.value = false;
    // A node that is past `--max-auth-age` sends this error without the header.
    isBehind.value = response.headers.has(BEHIND_HEADER) || (problem !== undefined && body.error.code === 'no_leader');
    if (response.ok) return body;
    if (response.status === NOT_FOUND) {
      onNotFound?.(body);
      return null;
    }
    loadError.value = problem;
  } catch {
    if (signal?.aborted === true) return undefined;
    failureCount++;
    isOffline.value = true;
  } finally {
    countPending(-1);
  }
  dropOutdated();
  return undefined;
}

/** @param keepalive finishes a small request even if the tab is closed */
export const post = (path: string, body: unknown, keepalive = false): Promise<Response> =>
  fetchFromHub(path, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(body),
    keepalive,
  });
