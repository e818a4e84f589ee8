/** Live updates use the same WebSocket protocol as other clients. A tab disconnects while it is hidden. */

import { signal } from '@preact/signals';
import type { StoredMark } from '../../../core/model/entry/entry';
import { decodeMark } from '../../../core/model/entry/mark-form';
import { TAB_SESSION_PROTOCOL } from '../../../core/model/protocol/web-api';
import * as load from './loading';
import { isBehind, offlineSince, TAB_SESSION_KEY } from './requests';
import * as cache from './responses';
import { indexedProject, openProject, screen } from './routing';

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
  const isOpen = (path: string): boolean =>
    keptPaths.includes(path) || path === cache.getProjectPath(indexedProject.peek());
  const mayBeStale = (path: string): boolean =>
    path.startsWith(cache.getEntryPath('')) || path.startsWith(cache.getProjectPath());
  cache.responses.value = new Map([...cache.responses.value].filter(([path]) => isOpen(path) || !mayBeStale(path)));
}

/** Reloads the open entry while it stays on screen. Any new version or note may change it, or a cached page. */
function refreshPages(): void {
  const openPath = cache.getEntryPath(cache.selectedEntry.peek()?.sequence ?? 0);
  // A project's page is reloaded whenever it opens.
  const projectPaths = [...cache.responses.peek().keys()].filter((path) => path.startsWith(cache.getProjectPath()));
  dropCachedPages([openPath, cache.mentionsPath.peek(), cache.allNotesPath.peek(), ...projectPaths]);
  void load.reloadOpenEntry();
  if (cache.entryWithAllNotes.peek() !== undefined) load.showAllNotes();
}

/** Drops and reloads everything that may have text that was redacted or hidden. See {@link dropCachedPages}. */
function dropStaleResponses(keptPaths: readonly string[]): void {
  dropCachedPages(keptPaths);
  void load.reloadOpenEntry();
  void load.loadGuide();
  load.forgetListedQuery();
  void load.loadResource(cache.RULES_EXIST_PATH);
  if (screen.peek() !== 'rules') cache.storeResponse(cache.RULES_PATH, undefined);
}

/**
 * Handles a WebSocket message: `hello` on connecting, `leader` when the node gains or loses its leader, and `entries`
 * for new entries. A mark is a log entry that hides, unhides or redacts other entries.
 */
function receive({ kind, head, leaderless = false, entries = [] }: ServerMessage): void {
  if (kind === 'mention_state') load.loadForYou();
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
    load.abortListRequest();
    dropStaleResponses([]);
  }
  // Entries may have been redacted or hidden while the tab was disconnected.
  if (kind === 'hello') dropStaleResponses([cache.getEntryPath(cache.selectedEntry.peek()?.sequence ?? 0)]);

  // A project's home page doesn't change when other projects get entries.
  const project = openProject.peek();
  isScreenStale ||=
    project === undefined ||
    kind === 'hello' ||
    entries.some(({ origin, mark }) => origin === project || mark !== undefined);

  refreshTimer ??= setTimeout(() => {
    refreshTimer = undefined;
    refreshPages();
    if (isScreenStale) load.refresh();
    else load.loadForYou();
    isScreenStale = false;
    if (cache.rulesExist.peek()?.exist !== true) void load.loadResource(cache.RULES_EXIST_PATH);
  }, REFRESH_DELAY_MS);
}

export function connect(): void {
  if (socket !== undefined || document.hidden || cache.currentUser.peek() === null) return;
  const session = sessionStorage.getItem(TAB_SESSION_KEY);
  const protocols = ['ctx-hub.v1', ...(session === null ? [] : [TAB_SESSION_PROTOCOL + session])];
  const newSocket = new WebSocket(location.origin.replace(/^http/, 'ws'), protocols);
  socket = newSocket;
  newSocket.onmessage = ({ data }: MessageEvent<string>) => receive(JSON.parse(data) as ServerMessage);
  newSocket.onclose = () => {
    socket = undefined;
    if (document.hidden || cache.currentUser.peek() === null) return;
    offlineSince.value ??= new Date();
    // This request reveals whether the hub is unreachable, or the user has been signed out or has another role.
    setTimeout(() => void load.loadResource(cache.SIGN_IN_PATH).then(connect), reconnectDelayMs);
    reconnectDelayMs = Math.min(reconnectDelayMs * 2, MAX_RECONNECT_DELAY_MS);
  };
}

export const disconnect = (): void => socket?.close();

setInterval(() => document.hidden && load.loadForYou(), HIDDEN_POLL_MS);

document.addEventListener('visibilitychange', () => {
  isTabHidden.value = document.hidden;
  if (document.hidden) socket?.close();
  else if (cache.currentUser.peek()) {
    connect();
    load.refresh();
  }
});
