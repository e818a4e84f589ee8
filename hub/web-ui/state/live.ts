/** Live updates use the same WebSocket protocol as other clients. A tab disconnects while it is hidden. */

import { signal } from '@preact/signals';
import { isNoteKind, type StoredMark } from '../../../core/model/entry/entry';
import { decodeMark } from '../../../core/model/entry/mark-form';
import { TAB_SESSION_PROTOCOL } from '../../../core/model/protocol/web-api';
import * as load from './loading';
import { isBehind, isOffline, TAB_SESSION_KEY } from './requests';
import * as cache from './responses';
import { openProject } from './routing';

let socket: WebSocket | undefined;
export const isConnected = signal(false);
let reconnectTimer: ReturnType<typeof setTimeout> | undefined;
let reconnectDelayMs = 1_000;
const MAX_RECONNECT_DELAY_MS = 5_000;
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
  readonly removed?: boolean;
  readonly entries?: readonly { readonly mark?: StoredMark; readonly origin?: string }[];
}

/** Reloads what is on screen, where it stays meanwhile. Any new version or note may change it, or a cached entry. */
function refreshSoon(): void {
  refreshTimer ??= setTimeout(() => {
    refreshTimer = undefined;
    cache.dropResponses((path) => path.startsWith(cache.getEntryPath('')) && !cache.isShown(path));
    void load.reloadOpenEntry();
    if (cache.entryWithAllNotes.peek() !== undefined) load.showAllNotes();
    if (isScreenStale) load.refresh();
    else load.loadForYou();
    isScreenStale = false;
    if (cache.rulesExist.peek()?.exist !== true) void load.loadResource(cache.RULES_EXIST_PATH);
  }, REFRESH_DELAY_MS);
}

/** Reloads all that is on screen, and drops the rest. */
function refreshAll(): void {
  cache.dropResponses((path) => !cache.isShown(path));
  load.forgetListedQuery();
  void load.loadGuide();
  if (cache.mentions.peek() !== undefined) void load.loadMentions();
  void load.loadResource(cache.RULES_EXIST_PATH);
  isScreenStale = true;
  refreshSoon();
}

/** Handles a WebSocket message. A mark is a log entry that flags, replies to, hides, unhides or redacts others. */
function receive({ kind, head, leaderless = false, removed = false, entries = [] }: ServerMessage): void {
  if (kind === 'mention_state') load.loadForYou();
  if (kind === 'hello' || kind === 'leader') isBehind.value = leaderless;
  if (kind === 'hello') {
    const watches = { watch_leader: true, watch_mentions: true, watch_guides: true };
    socket?.send(JSON.stringify({ kind: 'listen', request: 1, cursor: head, ...watches }));
    reconnectDelayMs = 1_000;
    isConnected.value = true;
  }

  const markKinds = entries.flatMap(({ mark }) => (mark === undefined ? [] : decodeMark(mark).kind));
  if (removed || !markKinds.every(isNoteKind)) {
    cache.noteErasure();
    // It takes several requests, and may already have the text from one of them.
    load.abortListRequest();
  }
  // Before a `hello`, the tab may have missed anything.
  if (kind === 'hello' || kind === 'guides_changed' || markKinds.some((mark) => mark !== 'reply')) refreshAll();
  if (entries.length === 0) return;

  // A project's home page doesn't change when other projects get entries.
  const project = openProject.peek();
  isScreenStale ||= project === undefined || markKinds.length > 0 || entries.some(({ origin }) => origin === project);
  refreshSoon();
}

function reconnectSoon(): void {
  if (reconnectTimer !== undefined || cache.currentUser.peek() === null) return;
  reconnectTimer = setTimeout(() => void reconnect(), reconnectDelayMs);
  reconnectDelayMs = Math.min(reconnectDelayMs * 2, MAX_RECONNECT_DELAY_MS);
}

/** Whether a request has got no answer since the last reload. The socket may have stayed open. */
let hasMissedAnswer = false;
isOffline.subscribe((value) => {
  hasMissedAnswer ||= value;
  if (value) reconnectSoon();
});

async function reconnect(): Promise<void> {
  // This request reveals whether the hub is unreachable, or the user has been signed out or has another role.
  await load.loadResource(cache.SIGN_IN_PATH);
  reconnectTimer = undefined;
  if (isOffline.peek()) {
    reconnectSoon();
    return;
  }
  if (hasMissedAnswer && cache.currentUser.peek()) refreshAll();
  hasMissedAnswer = false;
  connect();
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
    isConnected.value = false;
    if (!document.hidden) reconnectSoon();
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
