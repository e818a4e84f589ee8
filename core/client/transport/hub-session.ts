/**
 * A single session with a hub. A session supports requests with timeouts, one `listen` call and a heartbeat check. It
 * never reconnects.
 */

import { WebSocket } from 'ws';
import { type ConnectStep, HubError, getErrorMessage } from '../../base/errors';
import { REQUEST_TIMEOUT_MS } from '../../base/limits';
import { formatSeconds } from '../../base/program-io';
import type { MirrorLabels } from '../../machine/cache-db/entry-cache';
import { raceAbort, withTimeout } from '../../machine/deadline';
import { asHubError } from '../../machine/files/file-errors';
import type { EntryName, PublishedEntry, ReplyFormat, Stance } from '../../model/entry/entry';
import { escapeLine } from '../../model/entry/untrusted-text';
import { parseHubAddress } from '../../model/protocol/hub-address';
import type { Cursor } from '../../model/protocol/log-line';
import type { MarkRequest, Request } from '../../model/protocol/requests';
import {
  type HubResponse,
  type ClientInfo,
  type EntriesPush,
  fromWireError,
  type Hello,
  type MarkReport,
  type MentionState,
  parseServerMessage,
  PROTOCOL_VERSION,
  type PublishResult,
  encodePublish,
  type ServerMessage,
  type StatusInfo,
  UNKNOWN_REQUEST,
} from '../../model/protocol/responses';
import { CERTIFICATE_AUTHORITY, parseToken, splitTrust, type Trust } from '../../model/protocol/token';
import { createOldHubError, createUnknownRequestError, isHubTooOld } from '../../model/protocol/upgrade/oldest-hub';
import type { MoveStamp } from '../state/hub-moves';
import { addMoveAdvice, createConnectError, createConnectTimeoutError, connectToHub } from './connect';
import { createCloseError, watchHubHeartbeat } from './session-close';

interface SessionOptions {
  readonly address: string;
  /** The token, which may include a trust suffix. See `withTrust`. */
  readonly token: string;
  /**
   * How to verify the hub's identity. Defaults to the token's trust suffix. If the token has no suffix, the hub is
   * verified through a certificate authority.
   */
  readonly trust?: Trust | undefined;
  /**
   * The expected hub ID. A hub with a different ID is rejected even if it has the same key, because it has different
   * entries.
   */
  readonly hubId?: string | undefined;
  readonly move?: MoveStamp | undefined;
  /** Set by `ctx hub status`, which an upgrade needs. */
  readonly acceptsOldHub?: boolean | undefined;
  readonly timeoutMs?: number | undefined;
  readonly openTimeoutMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

type WithoutRequestNumber<R> = R extends Request ? Omit<R, 'request'> : never;
export type RequestBody = WithoutRequestNumber<Request>;
type BodyOf<K extends Request['kind']> = Omit<Extract<Request, { kind: K }>, 'kind' | 'request'>;
type ResponseOf<K extends HubResponse['kind']> = Extract<HubResponse, { kind: K }>;
type WatchField = 'watch_leader' | 'watch_archived' | 'watch_held' | 'watch_guides' | 'watch_mentions';
type Watches = Partial<Record<WatchField, boolean>>;
export type FeedFilter = Omit<BodyOf<'listen'>, 'cursor' | WatchField>;

/**
 * Handles pushed entries. If the handler returns a promise, the session pauses until the promise settles. If the
 * promise rejects, the session closes.
 */
type EntriesHandler = (push: EntriesPush) => void | Promise<void>;

const CLOSE_GRACE_MS = 1_000;

/** Returns an error if the session has reached another hub than expected, or one that is too old. */
async function checkHub(session: HubSession, { hubId, acceptsOldHub }: SessionOptions): Promise<HubError | undefined> {
  const { hub, version } = await session.helloReceived;
  if (hubId !== undefined && hubId !== hub) {
    const problem = `The hub at ${session.address} has a different ID than the hub that this project was connected to.`;
    const advice = 'If the hub was replaced, reconnect this project: ctx connection register.';
    return new HubError('wrong_hub', problem, { step: 'protocol', advice });
  }
  if (acceptsOldHub === true || !isHubTooOld(version)) return undefined;
  return createOldHubError(`at ${session.address}`, version);
}

/**
 * Opens a session. Every session starts here, so a hub that is too old never gets an entry or a command.
 * @throws HubError, including the failed `step` if the hub couldn't be reached
 */
export async function openSession(options: SessionOptions): Promise<HubSession> {
  const address = parseHubAddress(options.address);
  const tokenParts = splitTrust(options.token);
  const { token } = tokenParts;
  const trust = options.trust ?? tokenParts.trust ?? CERTIFICATE_AUTHORITY;
  const timeoutMs = options.timeoutMs ?? REQUEST_TIMEOUT_MS;
  const openTimeoutMs = options.openTimeoutMs ?? timeoutMs;
  const { hubId } = options;

  // A timeout error says which step hung.
  let step: ConnectStep = 'dns';
  const onStep = (currentStep: ConnectStep): void => {
    step = currentStep;
  };
  const createTimeoutError = (): HubError => createConnectTimeoutError(address.text, step, openTimeoutMs);
  const open = async (signal: AbortSignal): Promise<HubSession> => {
    const ws = await connectToHub({ address, token, trust, signal, onStep });
    onStep('protocol');
    const session = new HubSession(ws, address.text, timeoutMs);
    const problem = await raceAbort(signal, checkHub(session, options).catch(asHubError), () => session.terminate());
    if (problem === undefined) return session;
    session.terminate();
    throw problem;
  };

  try {
    return await withTimeout(openTimeoutMs, createTimeoutError, options.signal, open);
  } catch (error) {
    if (!(error instanceof HubError)) {
      const message = `Connecting to the hub at ${address.text} was canceled: ${getErrorMessage(error)}.`;
      throw new HubError('unreachable', message, { cause: error });
    }
    const wasUsedBefore = hubId !== undefined || parseToken(token)?.kind === 'mac';
    if (!wasUsedBefore) throw error;
    throw addMoveAdvice(error, options.move?.is_local === false);
  }
}

/** Runs `useSession` once the session is open, and closes the session afterward. */
export async function withSession<T>(
  sessionPromise: Promise<HubSession>,
  useSession: (session: HubSession) => Promise<T>,
): Promise<T> {
  const session = await sessionPromise;
  try {
    return await useSession(session);
  } finally {
    await session.close();
  }
}

function encodeRequest(requestNumber: number, body: RequestBody): string {
  if (body.kind === 'publish') return encodePublish(requestNumber, body.entries);
  return JSON.stringify({ ...body, request: requestNumber });
}

interface PendingRequest {
  readonly resolve: (response: HubResponse) => void;
  readonly reject: (error: HubError) => void;
}

interface SessionEnd {
  readonly error: HubError;
  readonly addresses: readonly string[];
}

export class HubSession {
  /** Resolves with the hub's `hello`. Rejects if the session ends before the `hello` arrives. */
  readonly helloReceived: Promise<Hello>;
  /** Resolves with the close reason and any other addresses that the hub suggested. Never rejects. */
  readonly closed: Promise<SessionEnd>;
  /** How far the hub's clock was ahead of ours when the `hello` arrived, accurate to within half a round trip. */
  clockOffsetMs = 0;
  /** Whether the node can't reach a leader. Updated after the `hello` only while the session is listening. */
  isLeaderless = false;
  onLeaderChange: () => void = () => undefined;
  /**
   * Called while the session is listening, when the archived projects change, or the files that a mirror couldn't
   * publish (`held`). The session pauses until the promise settles.
   */
  onMirrorLabels: ((changes: MirrorLabels) => Promise<void>) | undefined;
  /** Called like `onMirrorLabels`, when the hub starts to offer guides. */
  onGuides: ((machine: string) => Promise<void>) | undefined;
  /** Called like `onMirrorLabels`, when the user's positions move, or another user takes their first name. */
  onMentionState: ((state: MentionState) => Promise<void>) | undefined;
  private receivedHello: Hello | undefined;
  private onHello: (hello: Hello) => void = () => undefined;
  private readonly pendingRequests = new Map<number | null, PendingRequest>();
  private requestCount = 0;
  private onEntries: EntriesHandler | undefined;
  private readonly inbox: ServerMessage[] = [];
  private isDraining = false;
  private isPaused = false;
  private suggestedAddresses: readonly string[] = [];
  /** The first error. It explains the end of the session better than `closeReason` does. */
  private failure: HubError | undefined;
  /** Set if the hub or this client has announced the end of the session. */
  private closeReason: HubError | undefined;

  constructor(
    private readonly ws: WebSocket,
    readonly address: string,
    private readonly timeoutMs: number,
  ) {
    ws.on('error', (error) => {
      this.failure ??= createConnectError(address, 'protocol', error.message, error);
    });
    ws.on('message', (data, isBinary) => this.receive(data as Buffer, isBinary));
    this.closed = new Promise((resolve) => {
      ws.once('close', (code: number, reason: Buffer) => {
        const end = this.handleClose(code, reason);
        resolve(end);
      });
    });
    const hello = new Promise<Hello>((resolve) => {
      this.onHello = resolve;
    });
    const rejectionOnClose = this.closed.then(({ error }) => Promise.reject(error));
    this.helloReceived = Promise.race([hello, rejectionOnClose]);
    ws.resume();
  }

  get hello(): Hello {
    if (this.receivedHello === undefined) throw new Error('session used before its hello was received');
    return this.receivedHello;
  }

  private handleClose(code: number, reason: Buffer): SessionEnd {
    const earlierError = this.failure ?? this.closeReason;
    const error = earlierError ?? createCloseError(this.address, code, reason.toString('utf8'));
    // The pending requests may or may not have taken effect.
    const unknownOutcomeError = new HubError(error.code, error.message, { cause: error, outcome: 'unknown' });
    for (const { reject } of this.pendingRequests.values()) reject(unknownOutcomeError);
    return { error, addresses: this.suggestedAddresses };
  }

  private receive(data: Buffer, isBinary: boolean): void {
    try {
      if (isBinary) throw createConnectError(this.address, 'protocol', 'the hub sent a binary frame');
      const json: unknown = JSON.parse(data.toString('utf8'));
      const message = parseServerMessage(json);
      this.inbox.push(message);
      if (!this.isDraining) void this.drainInbox();
    } catch (error) {
      const parseError = createConnectError(this.address, 'protocol', 'the hub sent a message that is not JSON', error);
      this.fail(error instanceof HubError ? error : parseError);
    }
  }

  /** Handles messages in order. The socket is paused while a handler is busy, so that messages don't pile up. */
  private async drainInbox(): Promise<void> {
    this.isDraining = true;
    try {
      for (;;) {
        const message = this.inbox.shift();
        if (message === undefined) break;
        const handlerPromise = this.handleMessage(message);
        if (handlerPromise === undefined) continue;
        this.isPaused = true;
        this.ws.pause();
        await handlerPromise;
      }
    } catch (error) {
      this.inbox.length = 0;
      this.fail(asHubError(error));
    }

    this.isDraining = false;
    if (this.isPaused) this.ws.resume();
    this.isPaused = false;
  }

  private handleMessage(message: ServerMessage): void | Promise<void> {
    switch (message.kind) {
      case 'hello':
        return this.handleHello(message);
      case 'entries':
        return this.onEntries?.(message);
      case 'leader':
        this.isLeaderless = message.leaderless;
        return this.onLeaderChange();
      case 'archived':
        return this.onMirrorLabels?.({ archived: message.projects });
      case 'held':
        return this.onMirrorLabels?.({ held: message.held });
      case 'guide_search':
        return this.onGuides?.(message.machine);
      case 'mention_state':
        return this.onMentionState?.(message);
      case 'going_away':
        this.suggestedAddresses = message.addresses;
        this.closeReason ??= new HubError('going_away', escapeLine(message.message));
        return;
      default: {
        const pendingRequest = this.pendingRequests.get(message.request);
        if (pendingRequest !== undefined) return pendingRequest.resolve(message);
        // If an error doesn't belong to any request, the hub is explaining why it's about to close the session.
        if (message.kind === 'error') this.failure ??= fromWireError(message.error);
      }
    }
  }

  private handleHello(hello: Hello): void {
    if (this.receivedHello !== undefined) return;
    if (!hello.versions.includes(PROTOCOL_VERSION)) {
      const message = `the hub uses protocol version ${hello.versions.join(', ')}, but this ctx uses ${PROTOCOL_VERSION}`;
      this.fail(createConnectError(this.address, 'protocol', message));
      return;
    }
    this.receivedHello = hello;
    this.isLeaderless = hello.leaderless === true;
    this.clockOffsetMs = Date.parse(hello.time) - Date.now();
    const onSilence = (silentMs: number): void =>
      this.fail(new HubError('unreachable', `The hub at ${this.address} did not respond for ${silentMs} ms.`));
    const stopWatching = watchHubHeartbeat(this.ws, hello.limits.heartbeat_ms, () => this.isPaused, onSilence);
    void this.closed.then(stopWatching);
    this.onHello(hello);
  }

  private fail(error: HubError): void {
    this.failure ??= error;
    this.ws.terminate();
  }

  /**
   * Sends a request.
   * @throws HubError if the hub returns an error, the request times out (`timeout`) or the session closes
   */
  async request<K extends HubResponse['kind']>(body: RequestBody, kind: K): Promise<ResponseOf<K>> {
    if (this.ws.readyState !== WebSocket.OPEN) {
      throw new HubError('unreachable', `The session with the hub at ${this.address} has ended.`);
    }

    this.requestCount++;
    const requestNumber = this.requestCount;
    const createTimeoutError = (): HubError => {
      const message = `The hub at ${this.address} did not respond to "${body.kind}" within ${formatSeconds(this.timeoutMs)}.`;
      return new HubError('timeout', message, { outcome: 'unknown' });
    };
    const responsePromise = new Promise<HubResponse>((resolve, reject) =>
      this.pendingRequests.set(requestNumber, { resolve, reject }),
    );
    this.ws.send(encodeRequest(requestNumber, body));

    const waitForResponse = (signal: AbortSignal): Promise<HubResponse> => raceAbort(signal, responsePromise);
    const waiting = withTimeout(this.timeoutMs, createTimeoutError, undefined, waitForResponse);
    const response = await waiting.finally(() => this.pendingRequests.delete(requestNumber));

    if (response.kind === 'error') {
      const { code, message } = response.error;
      if (code === 'invalid' && message.includes(UNKNOWN_REQUEST))
        throw createUnknownRequestError(`at ${this.address}`);
      throw fromWireError(response.error);
    }
    if (response.kind === kind) return response as ResponseOf<K>;
    const message = `The hub sent an unexpected "${response.kind}" response to "${body.kind}".`;
    throw new HubError('unsupported_version', message, { outcome: 'unknown' });
  }

  /**
   * Publishes entries. Per-entry errors are in the results.
   * @throws HubError if the whole request fails
   */
  async publish(entries: readonly PublishedEntry[]): Promise<readonly PublishResult[]> {
    const response = await this.request({ kind: 'publish', entries }, 'published');
    return response.results;
  }

  syncPage(body: BodyOf<'sync'>): Promise<ResponseOf<'page'>> {
    return this.request({ kind: 'sync', ...body }, 'page');
  }

  /**
   * Subscribes to entries. Call this at most once per session.
   * @returns the head of the hub's log when the subscription began
   */
  async listen(cursor: Cursor | undefined, filter: FeedFilter | undefined, onEntries: EntriesHandler): Promise<Cursor> {
    this.onEntries = onEntries;
    const watches: Watches = { watch_leader: true };
    if (this.onMirrorLabels !== undefined) {
      watches.watch_archived = true;
      watches.watch_held = true;
    }
    if (this.onGuides !== undefined) watches.watch_guides = true;
    if (this.onMentionState !== undefined) watches.watch_mentions = true;
    const response = await this.request({ kind: 'listen', ...filter, cursor, ...watches }, 'listening');
    return response.head;
  }

  /**
   * Adds a mark to the hub's log, which redacts, hides, unhides or flags entries.
   * @throws HubError `forbidden`, or `invalid` if no entry matches
   */
  mark(body: MarkRequest): Promise<MarkReport> {
    return this.request({ kind: 'mark', ...body }, 'marked');
  }

  reply(
    to: EntryName,
    text: string,
    format?: ReplyFormat,
    note_id?: string,
    stance?: Stance,
  ): Promise<ResponseOf<'replied'>> {
    return this.request({ kind: 'reply', to, text, format, stance, note_id }, 'replied');
  }

  eraseNote(sequence: number): Promise<MarkReport> {
    return this.request({ kind: 'note_erase', sequence }, 'marked');
  }

  async status(): Promise<StatusInfo> {
    const response = await this.request({ kind: 'status' }, 'status');
    return response.status;
  }

  async requestSignInCode(): Promise<string> {
    const response = await this.request({ kind: 'page_code' }, 'page_code');
    return response.code;
  }

  register(project: string, options: Omit<BodyOf<'register'>, 'project'> = {}): Promise<ResponseOf<'registered'>> {
    return this.request({ kind: 'register', project, ...options }, 'registered');
  }

  async listClients(): Promise<readonly ClientInfo[]> {
    const response = await this.request({ kind: 'client_list' }, 'clients');
    return response.clients;
  }

  /** Resolves when the hub responds to a ping or the session ends. */
  async ping(): Promise<void> {
    const pongPromise = new Promise<void>((resolve) => this.ws.once('pong', () => resolve()));
    this.ws.ping(undefined, undefined, () => undefined);
    await Promise.race([pongPromise, this.closed]);
  }

  /** Closes the session immediately, skipping the closing handshake that an unresponsive hub wouldn't complete. */
  terminate(): void {
    this.setClosedByClient();
    this.ws.terminate();
  }

  /**
   * Closes the session and resolves when the socket is closed.
   * @param graceMs how long to wait for the handshake
   */
  async close(graceMs = CLOSE_GRACE_MS): Promise<void> {
    this.setClosedByClient();
    this.ws.resume();
    this.ws.close(1000);
    const timer = setTimeout(() => this.ws.terminate(), graceMs);
    await this.closed;
    clearTimeout(timer);
  }

  private setClosedByClient(): void {
    this.closeReason = new HubError('going_away', 'The client closed the session.');
  }
}
