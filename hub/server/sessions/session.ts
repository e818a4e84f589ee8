/**
 * A WebSocket session, which reads requests and responds to them. The session applies backpressure when needed, and
 * rechecks its token on every message. An error in one request doesn't affect other requests.
 */

import { type ErrorCode, HubError, toWireCode } from '../../../core/base/errors';
import type { Clock } from '../../../core/base/program-io';
import { SerialQueue } from '../../../core/base/serial-queue';
import type { HeldFiles } from '../../../core/model/entry/held-files';
import type { Cursor } from '../../../core/model/protocol/log-line';
import { accessKey } from '../../../core/model/protocol/read-access';
import { parseRequest, type Request } from '../../../core/model/protocol/requests';
import { type HubResponse, type Hello, type StatusInfo, toWireError } from '../../../core/model/protocol/responses';
import { parseStrictJson } from '../../../core/model/protocol/strict-json';
import { MAX_PENDING_REQUEST_BYTES, MAX_PENDING_REQUESTS, MAX_UNSENT_RESPONSE_BYTES } from '../../config/limits';
import { mayReadGuides } from '../../guides/readable-guides';
import type { Sender } from '../../network/origin-guard';
import type { ProjectNote } from '../../state/client-directory';
import type { UserPositions } from '../../store/position-table';
import type { LastSeen } from '../access/last-seen';
import { checkNameIsFree } from '../access/project-names';
import type { RequestGate } from '../access/request-gate';
import type { WebUiSignIn } from '../access/web-ui-sign-in';
import {
  type ClientIdentity,
  findTrustError,
  getAuditName,
  hasExpired,
  type SessionIdentity,
} from '../common/authenticator';
import type { RateLimiter } from '../common/rate-limiter';
import { findMentionState, getUserName } from '../conversations/for-you';
import type { DailyQuota } from '../entries/daily-quota';
import type { FeedListener } from '../entries/feed';
import { createLineFilter, findLastBefore, type LineFilter } from '../entries/line-filter';
import { handlePublish } from '../entries/publish';
import { listReadableArchivedProjects, findReadableHeldFiles } from '../entries/readable-mirrors';
import { encodeEntriesFrame, encodePageFrame, type SessionSocket, encodeTextFrame } from '../entries/session-socket';
import { type AdminContext, handleAdminRequest, type HubAdminRequest, isAdminRequest } from './admin-requests';
import { getRequestCost, requirePermission } from './permissions';

export interface SessionContext extends AdminContext {
  readonly lastSeen: LastSeen;
  readonly gate: RequestGate;
  readonly signIn: WebUiSignIn;
  readonly rateLimiter: RateLimiter;
  /** The daily publishing quota. Undefined if rate limiting is disabled. */
  readonly quota: DailyQuota | undefined;
  readonly clock: Clock;
  readonly getWebAddress: () => string | undefined;
  readonly hello: (identity: SessionIdentity) => Hello;
  readonly getGuideOffer: (identity: SessionIdentity) => Hello['guide_search'];
  readonly status: (identity: SessionIdentity) => StatusInfo;
  readonly isStopping: () => boolean;
  readonly countEvent: (event: 'request' | 'error' | 'refused entry', code?: ErrorCode) => void;
}

type RequestOfKind<K extends Request['kind']> = Extract<Request, { kind: K }>;
type ReadRequest = RequestOfKind<'listen' | 'sync'>;

/** Extracts the `request` number from an invalid request, if present. */
function getRequestNumber(value: unknown): number | null {
  if (typeof value !== 'object' || value === null || !('request' in value)) return null;
  const { request: requestNumber } = value;
  if (typeof requestNumber !== 'number') return null;
  return Number.isSafeInteger(requestNumber) && requestNumber >= 0 ? requestNumber : null;
}

const REVOKED_ERROR = new HubError('unauthenticated', 'This token was revoked or replaced.');

/** This error makes the client reconnect, and it renews its sign-in first if it can. */
const EXPIRED_ERROR = new HubError('going_away', 'The sign-in has expired. Reconnect to continue.');

export interface SessionPeer {
  readonly sender: Sender;
  /** Whether the client runs on the hub's machine. */
  readonly isLocal: boolean;
}

export class Session {
  /** The size in bytes of each pending request, by request number. */
  private readonly pendingRequests = new Map<number, number>();
  private pendingBytes = 0;
  private isPaused = false;
  private listener: FeedListener | undefined;
  /** Serializes page reads, to limit memory use. */
  private readonly pageQueue = new SerialQueue();
  private readonly entranceQueue = new SerialQueue();
  private idleWaiters: (() => void)[] = [];
  /**
   * Whether a request to revoke permissions is in progress. Tracking this state lets operators who revoke their own
   * permissions receive the response before their session closes.
   */
  private isRevokingAccess = false;
  /**
   * The permissions at the time the session opened. If the permissions change, the session closes and the client
   * reconnects.
   */
  private readonly initialPermissions: string;
  /** The token's expiry as of the last check. */
  private expiresAt: string | undefined;
  // The `watches…` fields say which notifications the client asked for in its `listen` request.
  private watchesLeader = false;
  /** What the client was last told about this node. */
  private isLeaderless = false;
  private watchesArchived = false;
  private watchesHeld = false;
  private watchesGuides = false;
  private knowsOfGuides = false;
  private userName: string | undefined;
  private watchesMentions = false;
  /** The `mention_state` that the client was last told, as JSON. */
  private reportedMentions: string | undefined;
  /** The archived projects that the client was last told about. */
  private reportedArchived: readonly string[] = [];
  /** The hub's whole list when it was last compared. While the hub still has the same array, nothing has changed. */
  private comparedArchived: readonly string[] | undefined;
  /** The held files that the client knows of, and the notes that they were last compared with. */
  private reportedHeld: HeldFiles = {};
  private comparedNotes: readonly ProjectNote[] | undefined;

  constructor(
    private readonly context: SessionContext,
    readonly socket: SessionSocket,
    readonly identity: SessionIdentity,
    private readonly peer: SessionPeer,
  ) {
    this.initialPermissions = this.getPermissionsKey();
  }

  start(): void {
    if (this.closeIfUnauthorized()) return;
    const hello = this.context.hello(this.identity);
    this.isLeaderless = hello.leaderless === true;
    this.reportedArchived = hello.archived ?? [];
    this.reportedHeld = hello.held ?? {};
    this.reportedMentions = JSON.stringify(hello.mention_state);
    this.knowsOfGuides = hello.guide_search !== undefined;
    this.socket.send(encodeTextFrame(JSON.stringify(hello)));
    this.recordSeen();
  }

  receive(data: Buffer): void {
    if (!this.socket.isOpen() || this.closeIfUnauthorized()) return;
    this.context.countEvent('request');
    let requestNumber: number | null = null;
    try {
      const message = parseStrictJson(data.toString('utf8'));
      requestNumber = getRequestNumber(message);
      const request = parseRequest(message);
      this.beginRequest(request, data.length);
    } catch (error) {
      if (requestNumber === null) this.endWith(error);
      else this.fail(requestNumber, error);
    }
  }

  /** Closes the session if its token or access has changed, or if this node may have missed such a change. */
  recheck(): void {
    if (!this.socket.isOpen() || this.isRevokingAccess) return;
    if (this.closeIfUnauthorized()) return;
    if (this.getPermissionsKey() === this.initialPermissions) return;
    // The client reconnects automatically and picks up its new permissions.
    this.endWith(new HubError('going_away', "An operator changed this client's permissions. Reconnect to continue."));
  }

  /** Closes the session once its token has expired. A listener sends no requests, so call this regularly. */
  checkExpiry(): void {
    if (this.socket.isOpen() && hasExpired(this.expiresAt)) this.closeIfUnauthorized();
  }

  /** Tells a listener that this node has fallen behind, or has caught up. Otherwise, it would just seem quiet. */
  reportLeader(isLeaderless: boolean): void {
    if (!this.watchesLeader || isLeaderless === this.isLeaderless || !this.socket.isOpen()) return;
    this.isLeaderless = isLeaderless;
    this.socket.send(encodeTextFrame(JSON.stringify({ kind: 'leader', leaderless: isLeaderless })));
  }

  /** Tells a listener that there are now guides to search. An editor may keep its session for days. */
  reportGuides(): void {
    if (!this.watchesGuides || this.knowsOfGuides || !this.socket.isOpen()) return;
    const offer = this.context.getGuideOffer(this.identity);
    if (offer === undefined) return;
    this.knowsOfGuides = true;
    this.socket.send(encodeTextFrame(JSON.stringify({ kind: 'guide_search', ...offer })));
  }

  /** Tells a tab of the web UI to reload its guides. No line in the log says that they have changed. */
  reportGuideChange(project: string, removed: boolean): void {
    if (!this.watchesGuides || this.identity.credential !== 'page' || !this.socket.isOpen()) return;
    if (mayReadGuides(this.context.auth.getReadFilter(this.identity), project))
      this.socket.send(encodeTextFrame(JSON.stringify({ kind: 'guides_changed', removed })));
  }

  /** Tells a listener that a project was archived, or no longer is. No line in the log says so. */
  reportArchived(): void {
    const { engine, auth } = this.context;
    const allArchived = engine.clients.listArchivedProjects();
    if (!this.watchesArchived || allArchived === this.comparedArchived || !this.socket.isOpen()) return;
    this.comparedArchived = allArchived;
    const projects = listReadableArchivedProjects(engine.clients, auth, this.identity);
    if (projects.join() === this.reportedArchived.join()) return;
    this.reportedArchived = projects;
    this.socket.send(encodeTextFrame(JSON.stringify({ kind: 'archived', projects })));
  }

  /** Tells a listener that a mirror has started or stopped holding back a file. */
  reportHeld(): void {
    const { engine, auth } = this.context;
    const allNotes = engine.clients.listReaderNotes();
    if (!this.watchesHeld || allNotes === this.comparedNotes || !this.socket.isOpen()) return;
    this.comparedNotes = allNotes;
    const held = findReadableHeldFiles(engine.clients, auth.getReadFilter(this.identity)) ?? {};
    if (JSON.stringify(held) === JSON.stringify(this.reportedHeld)) return;
    this.reportedHeld = held;
    this.socket.send(encodeTextFrame(JSON.stringify({ kind: 'held', held })));
  }

  /** Tells a listener what its user has read or is done with, perhaps on another machine. No line in the log says so. */
  reportMentions(moved?: UserPositions): void {
    if (!this.watchesMentions || !this.socket.isOpen()) return;
    if (moved !== undefined && moved.name !== this.userName) return;
    const state = findMentionState(this.context, this.identity);
    if (JSON.stringify(state) === this.reportedMentions) return;
    this.reportedMentions = JSON.stringify(state);
    const positions = state && moved?.positions;
    this.socket.send(encodeTextFrame(JSON.stringify({ kind: 'mention_state', ...state, positions })));
  }

  /** Ends the session if its token has expired, was revoked or can't be trusted. Returns whether it did. */
  private closeIfUnauthorized(): boolean {
    const owner = this.context.auth.findOwner(this.identity);
    const isCurrent = owner?.digest === this.identity.digest;
    if (isCurrent) this.expiresAt = owner.expiresAt;
    const rejection = hasExpired(this.expiresAt) ? EXPIRED_ERROR : REVOKED_ERROR;
    const error = isCurrent ? findTrustError(this.context.engine, this.identity) : rejection;
    if (error !== undefined) this.endWith(error);
    return error !== undefined;
  }

  private getPermissionsKey(): string {
    const {
      context: { auth, engine },
      identity,
    } = this;
    // Mirroring is part of the key, so that a client reconnects and learns whether its versions become drafts.
    const isMirrored = identity.kind === 'client' && engine.clients.findMirror(identity.project) !== undefined;
    return `${auth.role(identity)} ${accessKey(auth.access(identity))} ${isMirrored}`;
  }

  /** Resolves when all in-flight requests have completed. */
  whenIdle(): Promise<void> {
    if (this.pendingRequests.size === 0) return Promise.resolve();
    return new Promise((resolve) => this.idleWaiters.push(resolve));
  }

  goAway(message: string): void {
    const addresses = this.context.engine.otherAddresses();
    this.socket.send(encodeTextFrame(JSON.stringify({ kind: 'going_away', message, addresses })));
    this.socket.close(1001, message);
  }

  endWith(error: unknown): void {
    this.stopListening();
    const hubError = this.fail(null, error);
    if (hubError !== undefined) this.socket.close(hubError.codeInfo.close, hubError.message);
  }

  stopListening(): void {
    if (this.listener !== undefined) this.context.feed.removeListener(this.listener);
  }

  /**
   * Records the client as active. Call this when the session opens and periodically afterward, because a session can
   * last for days.
   */
  recordSeen(): void {
    const { clock, lastSeen } = this.context;
    if (clock.now() > (this.identity.webSessionEndMs ?? Infinity)) this.endWith(REVOKED_ERROR);
    else lastSeen.record(this.identity.id);
  }

  private beginRequest(request: Request, bytes: number): void {
    const requestNumber = request.request;
    if (this.pendingRequests.has(requestNumber)) {
      throw new HubError('invalid', `Request number ${requestNumber} is still in progress. Use a new number.`);
    }
    requirePermission(this.identity, request.kind);
    if (this.context.isStopping()) throw new HubError('going_away', 'The hub is stopping. Try again in a moment.');
    this.pendingRequests.set(requestNumber, bytes);
    this.pendingBytes += bytes;
    this.throttle();
    this.handle(request)
      .catch((error: unknown) => this.fail(requestNumber, error))
      .finally(() => {
        this.pendingBytes -= bytes;
        this.pendingRequests.delete(requestNumber);
        if (this.pendingRequests.size === 0) for (const resolve of this.idleWaiters.splice(0)) resolve();
        if (this.isPaused) this.throttle();
      });
  }

  /** Pauses reading while too many requests are pending or too many responses are unsent. */
  private throttle(): void {
    // A closing socket immediately reports that it has drained, even though it still buffers the data.
    if (!this.socket.isOpen()) return;
    const isBufferFull = this.socket.unsentBytes() > MAX_UNSENT_RESPONSE_BYTES;
    if (isBufferFull) void this.socket.waitForDrain(MAX_UNSENT_RESPONSE_BYTES / 2).then(() => this.throttle());
    const isBusy = this.pendingRequests.size >= MAX_PENDING_REQUESTS || this.pendingBytes >= MAX_PENDING_REQUEST_BYTES;
    const shouldPause = isBusy || isBufferFull;
    if (shouldPause === this.isPaused) return;
    this.isPaused = shouldPause;
    if (shouldPause) this.socket.ws.pause();
    else this.socket.ws.resume();
  }

  private async handle(request: Request): Promise<void> {
    const { context, identity } = this;
    this.spend(getRequestCost(request.kind, identity));
    if (isAdminRequest(request)) return this.administer(request);
    switch (request.kind) {
      case 'publish':
        return this.publish(request);
      case 'listen':
        return this.listen(request);
      case 'sync':
        return this.pageQueue.run(() => this.sync(request));
      case 'status':
        this.respond({ kind: 'status', request: request.request, status: context.status(identity) });
        break;
      case 'page_code':
        return context.signIn.codes
          .create(this.identity.kind === 'machine' ? this.identity : this.requireClient())
          .then((code) => this.respond({ kind: 'page_code', request: request.request, code }));
      case 'register':
        return this.register(request);
    }
  }

  private async administer(request: HubAdminRequest): Promise<void> {
    const { identity, peer } = this;
    this.isRevokingAccess = request.kind === 'person_remove' || request.kind === 'person_role';
    try {
      const response = await handleAdminRequest(this.context, request, identity, peer.sender);
      this.respond({ ...response, request: request.request });
    } finally {
      this.isRevokingAccess = false;
      this.recheck();
    }
  }

  private requireClient(): ClientIdentity {
    if (this.identity.kind !== 'client') throw new Error('expected a client token after the permission check');
    return this.identity;
  }

  private async publish(request: RequestOfKind<'publish'>): Promise<void> {
    const { entries } = request;
    const requestNumber = request.request;
    const { quota, countEvent } = this.context;
    const identity = this.requireClient();

    try {
      this.spend(entries.length);
      const quotaOwner = identity.person ?? identity.client;
      const requestBytes = this.pendingRequests.get(requestNumber) ?? 0;
      await quota?.assertAvailable(quotaOwner, requestBytes);

      const results = await handlePublish(this.context, identity, entries, {
        sender: 'session',
        queue: this.entranceQueue,
      });
      for (const result of results) {
        if ('error' in result) countEvent('refused entry', result.error.code);
      }
      this.respond({ kind: 'published', request: requestNumber, results });
    } catch (error) {
      if (error instanceof HubError) entries.forEach(() => countEvent('refused entry', error.code));
      throw error;
    }
  }

  private spend(cost: number): void {
    this.context.rateLimiter.spend(this.identity, cost, this.context.clock.monotonic());
  }

  /**
   * Builds the line filter for a read request.
   * @throws HubError `forbidden` if the client hasn't been approved yet
   */
  private buildFilter(request: ReadRequest): LineFilter {
    const { auth } = this.context;
    if (auth.access(this.identity)?.pending === true) {
      throw new HubError(
        'forbidden',
        `This client can publish but cannot read until an operator approves it. On the hub's machine, run: ctx hub client approve ${this.identity.id}`,
      );
    }
    const project = this.identity.kind === 'client' ? this.identity.project : undefined;
    return createLineFilter(request, auth.getReadFilter(this.identity), project);
  }

  private async findStartCursor({ cursor, since }: ReadRequest): Promise<Cursor | undefined> {
    return cursor ?? (since === undefined ? undefined : findLastBefore(this.context.engine, since));
  }

  private async listen(request: RequestOfKind<'listen'>): Promise<void> {
    const { feed, engine } = this.context;
    const assertNotListening = (): void => {
      if (this.listener === undefined) return;
      throw new HubError('invalid', 'This session is already listening. Open another session.');
    };
    assertNotListening();

    const filter = this.buildFilter(request);
    const startCursor = await this.findStartCursor(request);
    const listener = await feed.listen(
      this.socket,
      filter,
      startCursor,
      (error) => this.endWith(error),
      getAuditName(this.identity),
    );

    // Check again, because the session's state may have changed while the cursor was being validated.
    assertNotListening();
    if (!this.socket.isOpen()) return;
    this.listener = listener;
    this.watchesLeader = request.watch_leader === true;
    this.watchesArchived = request.watch_archived === true;
    this.watchesHeld = request.watch_held === true;
    this.watchesGuides = request.watch_guides === true;
    this.watchesMentions = request.watch_mentions === true;
    this.userName = getUserName(this.identity);

    // These may have changed since the `hello`.
    this.reportArchived();
    this.reportHeld();
    this.reportGuides();
    this.reportMentions();

    this.respond({ kind: 'listening', request: request.request, head: engine.head() });
    // Send the starting cursor, because the client needs to know its position even if no entries follow.
    if (startCursor !== undefined && request.cursor === undefined)
      this.socket.send(encodeEntriesFrame([], startCursor));
    feed.catchUp(listener);
  }

  private async sync(request: RequestOfKind<'sync'>): Promise<void> {
    try {
      await this.socket.waitForDrain(MAX_UNSENT_RESPONSE_BYTES);
      if (!this.socket.isOpen()) return;
      const { lineReader } = this.context.feed;
      const page = await lineReader.readPage(
        this.buildFilter(request),
        getAuditName(this.identity),
        await this.findStartCursor(request),
        request,
      );
      this.socket.send(encodePageFrame(request.request, page.lines, page.cursor, page.hasMore, page.withheld));
    } catch (error) {
      this.fail(request.request, error);
    }
  }

  private async register({
    request: requestNumber,
    project,
    repository,
    remote,
    host,
    has_no_commits,
    client = '',
    client_id,
    control_token = '',
    unless_taken,
  }: RequestOfKind<'register'>): Promise<void> {
    const { auth, clientAdmin, engine, sso } = this.context;
    const isLocal = this.peer.isLocal && auth.authenticate(`Bearer ${control_token}`)?.credential === 'control';
    if (sso?.isRequired === true && this.identity.kind === 'admin' && !isLocal)
      throw this.context.peopleAdmin.createSignInRequiredError();
    const registration = { project, repository, remote, host };
    if (unless_taken !== undefined)
      await checkNameIsFree(engine, project, { repository, remote, host, has_no_commits }, unless_taken);
    const { clientId, token, ...otherFields } =
      this.identity.kind === 'machine'
        ? await clientAdmin.registerFrom(this.identity, registration, client_id)
        : await clientAdmin.register(registration, client);
    this.respond({
      kind: 'registered',
      request: requestNumber,
      token,
      client_id: clientId,
      hub: engine.hubId,
      ...otherFields,
    });
  }

  private respond(response: HubResponse): void {
    this.socket.sendSoon(encodeTextFrame(JSON.stringify(response)));
  }

  private fail(requestNumber: number | null, error: unknown): HubError | undefined {
    if (!(error instanceof HubError)) {
      this.context.crash(error);
      return undefined;
    }
    this.context.countEvent('error', error.code);
    if (error.code === 'forbidden') {
      this.context.gate.recordRejection(this.peer.sender, `forbidden to ${getAuditName(this.identity)}`, {
        message: error.message,
      });
    }
    this.respond({ kind: 'error', request: requestNumber, error: toWireError(error, toWireCode(error.code)) });
    return error;
  }
}
