/**
 * A single session with a hub. A session supports requests with timeouts, one `listen` call and a heartbeat check. It
 * never reconnects.
 */
import { WebSocket } from 'ws';
import type { PublishedEntry } from '../../entry/entry';
import { type ConnectStep, HubError, getErrorMessage } from '../../base/errors';
import { escapeLine } from '../../entry/untrusted-text';
import { parseHubAddress } from '../../protocol/hub-address';
import { REQUEST_TIMEOUT_MS } from '../../base/limits';
import type { Cursor } from '../../protocol/log-line';
import { formatSeconds } from '../../base/program-io';
import { CERTIFICATE_AUTHORITY, splitTrust, type Trust } from '../../protocol/token';
import type { MarkRequest, Request } from '../../protocol/requests';
import {
  type HubResponse,
  type ClientInfo,
  type EntriesPush,
  fromWireError,
  type Hello,
  type MarkReport,
  parseServerMessage,
  PROTOCOL_VERSION,
  type PublishResult,
  encodePublish,
  type ServerMessage,
  type StatusInfo,
} from '../../protocol/responses';
import { raceAbort, withTimeout } from '../../machine/deadline';
import { asHubError } from '../../machine/files/file-errors';
import { createConnectError, createConnectTimeoutError, connectToHub } from './connect';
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
   * The expected hub ID. A hub with a different ID is rejected even if it has the same key, because it holds different
   * entries.
   */
  readonly hubId?: string | undefined;
  readonly timeoutMs?: number | undefined;
  readonly openMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

type WithoutNumber<R> = R extends Request ? Omit<R, 'request'> : never;
export type RequestBody = WithoutNumber<Request>;
type BodyOf<K extends Request['kind']> = Omit<Extract<Request, { kind: K }>, 'kind' | 'request'>;
type AnswerOf<K extends HubResponse['kind']> = Extract<HubResponse, { kind: K }>;
export type FeedFilter = Omit<BodyOf<'listen'>, 'cursor'>;

/**
 * Handles pushed entries. If the handler returns a promise, the session pauses until the promise settles. If the
 * promise rejects, the session closes.
 */
type EntriesHandler = (push: EntriesPush) => void | Promise<void>;

const CLOSE_GRACE_MS = 1_000;

/** Opens a session. @throws HubError, including the failed `step` if the hub couldn't be reached */
export async function openSession(options: SessionOptions): Promise<HubSession> {
  const address = parseHubAddress(options.address);
  const { token, trust = CERTIFICATE_AUTHORITY } = splitTrust(options.token);
  const { timeoutMs = REQUEST_TIMEOUT_MS, openMs = timeoutMs, hubId } = options;
  let step: ConnectStep = 'dns';
  const onStep = (now: ConnectStep): void => void (step = now);
  const late = (): HubError => createConnectTimeoutError(address.text, step, openMs);
  try {
    return await withTimeout(openMs, late, options.signal, async (signal) => {
      const ws = await connectToHub({ address, token, trust: options.trust ?? trust, signal, onStep });
      step = 'protocol';
      const session = new HubSession(ws, address.text, timeoutMs);
      const { hub } = await raceAbort(signal, session.greeted, () => session.terminate());
      if (hubId === undefined || hubId === hub) return session;
      session.terminate();
      const fact = `The hub at ${address.text} has a different ID than the hub that this project was connected to.`;
      const advice = 'If the hub was replaced, reconnect this project: ctx connection register.';
      throw new HubError('wrong_hub', fact, { step: 'protocol', advice });
    });
  } catch (error) {
    if (error instanceof HubError) throw error;
    const what = `Connecting to the hub at ${address.text} was canceled: ${getErrorMessage(error)}.`;
    throw new HubError('unreachable', what, { cause: error });
  }
}

export async function withSession<T>(
  opening: Promise<HubSession>,
  work: (session: HubSession) => Promise<T>,
): Promise<T> {
  const session = await opening;
  try {
    return await work(session);
  } finally {
    await session.close();
  }
}

interface Waiting {
  readonly resolve: (answer: HubResponse) => void;
  readonly reject: (error: HubError) => void;
}

export class HubSession {
  /** Resolves with the hub's `hello`. Rejects if the session ends before the `hello` arrives. */
  readonly greeted: Promise<Hello>;
  /** Resolves with the close reason and any other addresses that the hub suggested. Never rejects. */
  readonly closed: Promise<{ readonly error: HubError; readonly addresses: readonly string[] }>;
  /** How far the hub's clock was ahead of ours when the `hello` arrived, accurate to within half a round trip. */
  clockOffsetMs = 0;
  private receivedHello: Hello | undefined;
  private onHello: (hello: Hello) => void = () => undefined;
  private readonly waiting = new Map<number | null, Waiting>();
  private requests = 0;
  private onEntries: EntriesHandler | undefined;
  private readonly inbox: ServerMessage[] = [];
  private isBusy = false;
  private isHeld = false;
  private addresses: readonly string[] = [];
  private fault: HubError | undefined;
  private farewell: HubError | undefined;

  constructor(
    private readonly ws: WebSocket,
    readonly address: string,
    private readonly timeoutMs: number,
  ) {
    ws.on('error', (error) => (this.fault ??= createConnectError(address, 'protocol', error.message, error)));
    ws.on('message', (data, isBinary) => this.receive(data as Buffer, isBinary));
    this.closed = new Promise((resolve) => {
      ws.once('close', (code: number, reason: Buffer) => {
        const error = this.fault ?? this.farewell ?? createCloseError(address, code, reason.toString('utf8'));
        // The pending requests may or may not have taken effect.
        const unknown = new HubError(error.code, error.message, { cause: error, outcome: 'unknown' });
        for (const { reject } of this.waiting.values()) reject(unknown);
        resolve({ error, addresses: this.addresses });
      });
    });
    const hello = new Promise<Hello>((resolve) => (this.onHello = resolve));
    this.greeted = Promise.race([hello, this.closed.then(({ error }) => Promise.reject(error))]);
    ws.resume();
  }

  get hello(): Hello {
    if (this.receivedHello === undefined) throw new Error('session used before its hello was received');
    return this.receivedHello;
  }

  private receive(data: Buffer, isBinary: boolean): void {
    try {
      if (isBinary) throw createConnectError(this.address, 'protocol', 'the hub sent a binary frame');
      this.inbox.push(parseServerMessage(JSON.parse(data.toString('utf8'))));
      if (!this.isBusy) void this.handleAll();
    } catch (error) {
      const foreign = createConnectError(this.address, 'protocol', 'the hub sent a message that is not JSON', error);
      this.fail(error instanceof HubError ? error : foreign);
    }
  }

  /** Handles messages in order. The socket is paused while a handler is busy, so that messages don't pile up. */
  private async handleAll(): Promise<void> {
    this.isBusy = true;
    try {
      for (let next = this.inbox.shift(); next !== undefined; next = this.inbox.shift()) {
        const handled = this.handle(next);
        if (handled === undefined) continue;
        this.isHeld = true;
        this.ws.pause();
        await handled;
      }
    } catch (error) {
      this.inbox.length = 0;
      this.fail(asHubError(error));
    }
    this.isBusy = false;
    if (this.isHeld) this.ws.resume();
    this.isHeld = false;
  }

  private handle(message: ServerMessage): void | Promise<void> {
    switch (message.kind) {
      case 'hello':
        return this.greet(message);
      case 'entries':
        return this.onEntries?.(message);
      case 'going_away':
        this.addresses = message.addresses;
        this.farewell ??= new HubError('going_away', escapeLine(message.message));
        return;
      default: {
        const waiting = this.waiting.get(message.request);
        waiting?.resolve(message);
        // If an error doesn't belong to any request, the hub is explaining why it's about to close the session.
        if (waiting === undefined && message.kind === 'error') this.fault ??= fromWireError(message.error);
      }
    }
  }

  private greet(hello: Hello): void {
    if (this.receivedHello !== undefined) return;
    if (!hello.versions.includes(PROTOCOL_VERSION)) {
      const what = `the hub uses protocol version ${hello.versions.join(', ')}, but this ctx uses ${PROTOCOL_VERSION}`;
      this.fail(createConnectError(this.address, 'protocol', what));
      return;
    }
    this.receivedHello = hello;
    this.clockOffsetMs = Date.parse(hello.time) - Date.now();
    const onSilence = (ms: number): void =>
      this.fail(new HubError('unreachable', `The hub at ${this.address} did not respond for ${ms} ms.`));
    void this.closed.then(watchHubHeartbeat(this.ws, hello.limits.heartbeat_ms, () => this.isHeld, onSilence));
    this.onHello(hello);
  }

  private fail(error: HubError): void {
    this.fault ??= error;
    this.ws.terminate();
  }

  /**
   * Sends a request.
   * @throws HubError if the hub returns an error, the request times out (`timeout`) or the session closes
   */
  async request<K extends HubResponse['kind']>(body: RequestBody, kind: K): Promise<AnswerOf<K>> {
    if (this.ws.readyState !== WebSocket.OPEN) {
      throw new HubError('unreachable', `The session with the hub at ${this.address} has ended.`);
    }
    const request = ++this.requests;
    const late = (): HubError => {
      const what = `The hub at ${this.address} did not respond to "${body.kind}" within ${formatSeconds(this.timeoutMs)}.`;
      return new HubError('timeout', what, { outcome: 'unknown' });
    };
    const answered = new Promise<HubResponse>((resolve, reject) => this.waiting.set(request, { resolve, reject }));
    this.ws.send(body.kind === 'publish' ? encodePublish(request, body.entries) : JSON.stringify({ ...body, request }));
    const answer = await withTimeout(this.timeoutMs, late, undefined, (signal) => raceAbort(signal, answered)).finally(
      () => this.waiting.delete(request),
    );
    if (answer.kind === 'error') throw fromWireError(answer.error);
    if (answer.kind === kind) return answer as AnswerOf<K>;
    const what = `The hub sent an unexpected "${answer.kind}" response to "${body.kind}".`;
    throw new HubError('unsupported_version', what, { outcome: 'unknown' });
  }

  /** Publishes entries. Per-entry errors are in the results. @throws HubError if the whole request fails */
  async publish(entries: readonly PublishedEntry[]): Promise<readonly PublishResult[]> {
    return (await this.request({ kind: 'publish', entries }, 'published')).results;
  }

  syncPage(request: BodyOf<'sync'>): Promise<AnswerOf<'page'>> {
    return this.request({ kind: 'sync', ...request }, 'page');
  }

  /**
   * Subscribes to entries. Call this at most once per session.
   * @returns the head of the hub's log when the subscription began
   */
  async listen(cursor: Cursor | undefined, wanted: FeedFilter | undefined, onEntries: EntriesHandler): Promise<Cursor> {
    this.onEntries = onEntries;
    return (await this.request({ kind: 'listen', ...wanted, cursor }, 'listening')).head;
  }

  /** @throws HubError `forbidden`, or `invalid` if no entry matches */
  mark(order: MarkRequest): Promise<MarkReport> {
    return this.request({ kind: 'mark', ...order }, 'marked');
  }

  async status(): Promise<StatusInfo> {
    return (await this.request({ kind: 'status' }, 'status')).status;
  }

  async pageCode(): Promise<string> {
    return (await this.request({ kind: 'page_code' }, 'page_code')).code;
  }

  register(project: string, more: Omit<BodyOf<'register'>, 'project'> = {}): Promise<AnswerOf<'registered'>> {
    return this.request({ kind: 'register', project, ...more }, 'registered');
  }

  async clientList(): Promise<readonly ClientInfo[]> {
    return (await this.request({ kind: 'client_list' }, 'clients')).clients;
  }

  /** Resolves when the hub responds to a ping or the session ends. */
  async answers(): Promise<void> {
    const answered = new Promise<void>((resolve) => this.ws.once('pong', () => resolve()));
    this.ws.ping(undefined, undefined, () => undefined);
    await Promise.race([answered, this.closed]);
  }

  /** Closes the session immediately, skipping the closing handshake that an unresponsive hub wouldn't complete. */
  terminate(): void {
    this.leave();
    this.ws.terminate();
  }

  /** Closes the session and resolves when the socket is closed. @param graceMs how long to wait for the handshake */
  async close(graceMs = CLOSE_GRACE_MS): Promise<void> {
    this.leave();
    this.ws.resume();
    this.ws.close(1000);
    const timer = setTimeout(() => this.ws.terminate(), graceMs);
    await this.closed;
    clearTimeout(timer);
  }

  private leave(): void {
    this.farewell = new HubError('going_away', 'The client closed the session.');
  }
}
