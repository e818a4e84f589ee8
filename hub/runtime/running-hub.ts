/**
 * Wires together a running hub's components (engine, clients, feed, request gate and server) and closes them on
 * shutdown.
 */

import type { Logger } from 'pino';
import { onHubError } from '../../core/base/errors';
import { HEARTBEAT_INTERVAL_MS, MAX_BATCH_ENTRIES, MAX_CONTENT_BYTES, MAX_FRAME_BYTES } from '../../core/base/limits';
import { sha256Hex } from '../../core/machine/files/sha256';
import { hashHostName } from '../../core/machine/host-name-hash';
import { deriveInstanceId } from '../../core/machine/local-hub/hub-file';
import { createHubAddress, parseHubAddress } from '../../core/model/protocol/hub-address';
import type { PublicAddress } from '../../core/model/protocol/public-address';
import { NO_ACCESS, type ReadFilter } from '../../core/model/protocol/read-access';
import { type Hello, PROTOCOL_VERSION, type StatusInfo } from '../../core/model/protocol/responses';
import { CERTIFICATE_AUTHORITY } from '../../core/model/protocol/token';
import type { HubOverview } from '../../core/model/protocol/web-api';
import { ChatAdmin } from '../chat/chat-admin';
import type { ChatContext } from '../chat/chat-context';
import { ChatPoster } from '../chat/chat-poster';
import type { HubConfig } from '../config/config';
import { dataFiles } from '../data-dir/data-directory';
import { readFreeBytes } from '../data-dir/disk';
import { markArrivedEntries } from '../engine/later-versions';
import { LogSummary } from '../engine/log-summary';
import { ProjectLines } from '../engine/project-lines';
import { startTeamMentions } from '../engine/team-mentions';
import { WithheldBodies } from '../engine/withheld-bodies';
import type { WithheldRecorder } from '../engine/withheld-recorder';
import { getGuideFolder, GuideStore } from '../guides/guide-store';
import { ReadableGuides } from '../guides/readable-guides';
import { MirrorGuideMarker } from '../mirror/mark-guides';
import { MirrorService } from '../mirror/mirror-service';
import { OrganizationService } from '../mirror/organization/organization-service';
import { Organizations } from '../mirror/organization/organizations';
import { SharedState } from '../mirror/sharing/shared-state';
import { type AlertCause, type Alerts, formatAlert } from '../monitoring/alerts';
import type { AuditLog } from '../monitoring/audit-log';
import { findAdvertisedAddresses, findTrustedOrigin, findWebAddress } from '../network/advertised-addresses';
import type { HubKey, OperatorCertificate } from '../network/tls-certificate';
import { SemanticService } from '../semantic/semantic-service';
import { removeVectors } from '../semantic/vector-file';
import { AuditReader, deriveNodeToken } from '../server/access/audit-reader';
import { ClientAdmin } from '../server/access/client-admin';
import { LastSeen } from '../server/access/last-seen';
import { MirrorAdmin } from '../server/access/mirror-admin';
import { PeopleAdmin } from '../server/access/people-admin';
import { RequestGate } from '../server/access/request-gate';
import { SignInCodes } from '../server/access/sign-in-codes';
import { WebUiSignIn } from '../server/access/web-ui-sign-in';
import {
  Authenticator,
  findTrustError,
  hasBearerSecret,
  type Identity,
  type StoredToken,
  type SessionIdentity,
} from '../server/common/authenticator';
import type { HubContext } from '../server/common/hub-context';
import { RateLimiter } from '../server/common/rate-limiter';
import { findMentionState } from '../server/conversations/for-you';
import { findUserList } from '../server/conversations/mention-names';
import { DailyQuota } from '../server/entries/daily-quota';
import { EntryMarker } from '../server/entries/entry-marker';
import { Feed } from '../server/entries/feed';
import { listHiddenUpdates } from '../server/entries/hide-reports';
import {
  listReadableArchivedProjects,
  listReadableMirrors,
  findReadableHeldFiles,
} from '../server/entries/readable-mirrors';
import type { Routes } from '../server/http/http-routes';
import { proveIdentity } from '../server/http/identity-route';
import { ReadableImages } from '../server/http/image-routes';
import { handleSignIn } from '../server/http/sign-in-routes';
import { WebSignInRoutes } from '../server/http/web-sign-in-routes';
import { WebUiRoutes } from '../server/http/web-ui-routes';
import { HubServer } from '../server/hub-server';
import { hasPermission } from '../server/sessions/permissions';
import type { SessionContext } from '../server/sessions/session';
import { SessionTable } from '../server/sessions/session-table';
import { ProviderKeys } from '../sign-in/provider-keys';
import type { SignInContext } from '../sign-in/sign-in-context';
import { isRemovedUser } from '../state/user-rows';
import { moveDoneLists } from '../upgrade/done-lists';
import { eraseLeftoverReplies } from '../upgrade/leftover-replies';
import { shareLists } from '../upgrade/share-lists';
import { UpgradeJob } from '../upgrade/upgrade-job';
import { HubStats, type NodeSample, toNodeSamples, toPersonRows } from '../web-data/hub-stats';
import { IndexService } from '../web-data/index-service';
import { createSaltSource } from '../withholding/project-salts';
import { listNodeAlerts } from '../worker/node-program';
import { adminTokenPath, createAdminToken } from './admin-token';
import { watchChats } from './chat-health';
import { createControlActions, type RotatedToken } from './control-actions';
import { Metrics } from './metrics';
import { watchMirrors } from './mirror-health';
import type { OpenedEngine } from './open-engine';
import { dismissLoss } from './recovery-report';

export interface RunningHubDeps {
  readonly config: HubConfig;
  readonly version: string;
  readonly nonce: string;
  readonly openedEngine: OpenedEngine;
  readonly alerts: Alerts;
  readonly key: HubKey;
  readonly adminToken: StoredToken;
  readonly controlToken: StoredToken;
  readonly readerToken: StoredToken;
  readonly audit: AuditLog;
  readonly withheldRecorder: WithheldRecorder;
  readonly log: Logger;
  readonly stop: () => void;
  readonly crash: (error: unknown) => void;
}

/** How often open sessions are checked for expiry, and rechecked while this node can't trust its tokens. */
const TRUST_CHECK_MS = 500;

/** An account can sign in or renew this many times at once, and then once a minute. */
const SIGN_IN_BURST = 60;

/** The fraction of the session limit at which the hub raises an alert. */
const SESSION_ALERT_RATIO = 0.9;

/** Keeps `hello` small even after a badly corrupt log was repaired. */
const MAX_REPORTED_GAPS = 1_000;

const getTimestamp = (): string => new Date().toISOString();

function toPublicIdentity(identity: SessionIdentity): Hello['identity'] {
  switch (identity.kind) {
    case 'client':
      return { kind: 'client', project: identity.project, client: identity.client, role: identity.role };
    case 'machine':
      return { kind: 'machine', client: identity.client, role: identity.role };
    case 'invitation':
      return { kind: 'invitation', person: identity.person };
    case 'admin':
      return { kind: 'admin' };
  }
}

export class RunningHub {
  private readonly metrics = new Metrics();
  private webAddress: Readonly<Record<'cert' | 'origin', string | undefined>> | undefined;
  private readonly startedAt = getTimestamp();
  private readonly instanceId: string;
  private readonly getSalt: HubContext['getSalt'];
  private readonly auth: Authenticator;
  private readonly feed: Feed;
  private readonly sessions: SessionTable;
  private readonly server: HubServer;
  private readonly semantic: SemanticService | undefined;
  private readonly guides: GuideStore;
  private readonly mirrors: MirrorService;
  private readonly organizations: OrganizationService;
  private readonly chatPoster: ChatPoster;
  private readonly chats: ChatAdmin;
  private readonly upgradeJobs: readonly UpgradeJob[];
  private readonly trustCheckTimer = setInterval(() => this.checkSessions(), TRUST_CHECK_MS).unref();
  /** The components to close, in order, once the server has closed. */
  private readonly components: readonly ({ close: () => void | Promise<void> } | undefined)[];
  private isStopping = false;
  private adminToken: StoredToken;
  private certificate: OperatorCertificate | undefined;
  /** The `host:port` address, set once the server is listening. */
  address = '';

  constructor(
    private readonly deps: RunningHubDeps,
    private readonly isOnlyHere: boolean,
  ) {
    const { log, config, crash, key, alerts, openedEngine } = deps;
    const { engine, hiddenEntries } = openedEngine;
    this.instanceId = deriveInstanceId(deps.nonce);
    this.getSalt = createSaltSource(deps.key.key);
    this.adminToken = deps.adminToken;
    this.auth = new Authenticator(
      engine.clients,
      () => this.adminToken,
      deps.controlToken,
      () => deriveNodeToken(this.getSigningKey()),
      deps.readerToken,
    );

    this.feed = new Feed(engine, hiddenEntries);
    const sessions = new SessionTable(log, () => this.feed.sendCursors());
    this.sessions = sessions;
    engine.onCommit(() => void markArrivedEntries(engine, hiddenEntries).catch(crash));
    engine.onClients(() => sessions.recheck());
    engine.onClients(() => sessions.reportArchived());
    engine.onClients(() => sessions.reportHeld());
    engine.onClients(() => sessions.reportMentions());
    engine.positions.on('moved', (change) => sessions.reportMentions(change));
    engine.onClients(() => void this.forgetRemovedUsers().catch(crash));
    engine.onClients(() => {
      const mirrorsWithGuides = engine.clients
        .listMirrors()
        .filter(({ last_pass, archived_at }) => last_pass?.has_guides === true && archived_at === undefined);
      sessions.reportGuides(mirrorsWithGuides.map(({ project }) => project));
    });

    const stats = new HubStats(
      { nodes: () => this.getNodeSamples(), log: engine, listeners: () => this.feed.counts().listeners },
      crash,
    );
    this.guides = new GuideStore(config.dataDir, engine.clients, (err) =>
      log.error({ err }, 'the guide index worker failed; it will restart on the next query'),
    );
    const context = this.createContext(stats, () => searchIndex);
    this.guides.onChange = (project, publisher) => {
      if (this.mirrors.isRunHere(project)) context.mirrorAdmin.reportGuides(project, publisher);
    };

    const searchIndex: IndexService = new IndexService({
      file: dataFiles(config.dataDir).searchIndex,
      log: engine,
      hiddenSequences: hiddenEntries.sequences,
      hiddenKeys: hiddenEntries.keys,
      toPublicLines: (lines) => hiddenEntries.toPublicLines(lines),
      listArchivedProjects: engine.clients.listArchivedProjects,
      findHeldFiles: (reader) => findReadableHeldFiles(engine.clients, reader),
      findUsers: (reader, isWriter) => findUserList(engine.clients.table, reader, isWriter),
      warn: (err) => log.error({ err }, 'the search index worker failed; it will restart on the next query'),
      report: (cause) => alerts.report('search index', cause),
    });
    const semantic = this.startSemanticSearch();
    this.semantic = semantic;
    this.guides.onWrite = (project, hasRemoved) => {
      semantic?.updateGuides(project);
      sessions.reportGuideChange(project, hasRemoved);
    };
    this.guides.onDiscard = (project) => semantic?.awaitGuides(project);

    const sharedState = new SharedState(context.engine, config.dataDir, shareLists);
    const organizations = new Organizations(sharedState, () => this.mirrors.listPublishing());
    this.mirrors = new MirrorService(context, organizations, this.guides, sharedState, log);
    this.organizations = new OrganizationService(organizations, this.mirrors, log);

    const chatContext = this.createChatContext(context, searchIndex);
    this.chatPoster = new ChatPoster(chatContext);
    this.chats = new ChatAdmin(chatContext, this.chatPoster);

    const webUi = new WebUiRoutes(
      context,
      new WebSignInRoutes(context, () => this.getSigningKey()),
      searchIndex,
      semantic,
      (identity) => this.getGuides(identity),
      (identity) =>
        new ReadableImages(this.mirrors.context.guides.images, this.getGuides(identity), () =>
          this.getReadFilter(identity),
        ),
      () => this.getOverview(context, stats),
    );
    this.server = new HubServer({
      sessions,
      limits: config.limits,
      log,
      alerts,
      context,
      hubCertificate: key,
      peerServer: openedEngine.cluster?.peerServer,
      routes: this.createRoutes(context, webUi),
    });

    const { gate, lastSeen, quota } = context;
    const startedAt = new Date().toISOString();
    this.upgradeJobs = [
      new UpgradeJob(engine, () => startTeamMentions(engine, startedAt), crash),
      new UpgradeJob(engine, () => eraseLeftoverReplies(engine, context.summary, hiddenEntries), crash),
      new UpgradeJob(engine, () => moveDoneLists(engine).then(() => true), crash),
    ];
    this.components = [
      ...this.upgradeJobs,
      gate,
      lastSeen,
      quota,
      searchIndex,
      this.guides,
      semantic,
      stats,
      this.feed,
    ];
    this.registerMetrics(gate);
    watchMirrors(engine.clients, this.mirrors, this.organizations, alerts, this.metrics);
    watchChats(this.chats, alerts, this.metrics);
    alerts.addSource(() => this.getSessionAlerts());
    alerts.addSource(listNodeAlerts);
  }

  /** Closes the sessions whose tokens have expired or can't be trusted, and tells listeners if this node is behind. */
  private checkSessions(): void {
    const { engine } = this.deps.openedEngine;
    if (engine.getTokenTrustError() !== undefined) this.sessions.recheck();
    else this.sessions.closeExpired();

    const { mayBeBehind = false, writeFailure } = engine.status();
    // Wait until writes fail, so that a normal election doesn't send every listener looking for another node.
    if (!mayBeBehind || writeFailure !== undefined) this.sessions.reportLeader(mayBeBehind);
  }

  private startSemanticSearch(): SemanticService | undefined {
    const { config, log, alerts, openedEngine } = this.deps;
    const vectorFile = dataFiles(config.dataDir).vectors;
    if (config.model === undefined) {
      removeVectors(vectorFile);
      return undefined;
    }
    return new SemanticService({
      options: { ...config.model, vectorFile, guideFolder: getGuideFolder(config.dataDir) },
      log: openedEngine.engine,
      hiddenSequences: openedEngine.hiddenEntries.sequences,
      logger: log,
      report: (cause) => alerts.report('semantic search', cause),
    });
  }

  /** Creates the context shared by sessions, the web UI and local control. */
  private createContext(stats: HubStats, getSearchIndex: () => IndexService): SessionContext & SignInContext {
    const { audit, log, config, crash, key, openedEngine } = this.deps;
    const { engine, hiddenEntries } = openedEngine;
    const { auth, feed, metrics } = this;
    const summary = new LogSummary(engine);
    const withheldBodies = new WithheldBodies(engine, hiddenEntries);
    withheldBodies.follow();
    const needsApproval = config.approveRegistrations;
    const context: HubContext = {
      getSalt: this.getSalt,
      engine,
      hiddenEntries,
      summary,
      withheldBodies,
      lines: new ProjectLines(engine),
      listGuideHolds: (project) => this.mirrors.listGuideHolds(project),
      audit,
      withheldRecorder: this.deps.withheldRecorder,
      auth,
      needsApproval,
      sso: config.sso,
      crash,
    };

    const clientAdmin = new ClientAdmin(context);
    const peopleAdmin = new PeopleAdmin({
      ...context,
      clientAdmin,
      isOnlyHere: this.isOnlyHere,
      getConnectionInfo: () => ({ ...this.getPublicAddress(), certificate: this.certificate?.cert }),
    });

    const signIn = new WebUiSignIn(
      auth,
      engine.hubId,
      () => this.getSigningKey(),
      new SignInCodes(engine, () => this.getSigningKey()),
    );
    const signInLimiter = new RateLimiter(SIGN_IN_BURST, 1 / 60);
    const { publishBurst, publishPerSecond, publishBytesPerDay } = config.limits;

    return {
      ...context,
      engine: { ...engine, propose: metrics.withTiming(engine.propose, stats.recordPublishLatency) },
      feed,
      getSearchIndex,
      clientAdmin,
      peopleAdmin,
      mirrorAdmin: new MirrorAdmin(context, (project) => this.guides.isPublished(project)),
      entryMarker: new EntryMarker(context, new MirrorGuideMarker(() => this.mirrors)),
      auditReader: new AuditReader(context, key.trust, () => this.getSigningKey()),
      keys: new ProviderKeys(() => performance.now(), config.sso?.client),
      hubKey: key.key,
      consumeSignIn: (subject) => signInLimiter.tryConsume(subject, 1, performance.now()),
      now: () => new Date(),
      getAddress: () => this.getPublicAddress(),
      getWebAddress: () => this.getWebAddress(),
      signIn,
      gate: new RequestGate(config.guard, auth, audit, log, signIn, engine.refreshClients),
      rateLimiter: new RateLimiter(publishBurst, publishPerSecond),
      quota: publishBurst === 0 ? undefined : new DailyQuota(engine, publishBytesPerDay),
      lastSeen: new LastSeen(engine),
      clock: { now: () => Date.now(), monotonic: () => performance.now() },
      hello: (identity) => this.buildHello(identity),
      getGuideOffer: (identity) => this.getGuideOffer(identity),
      status: (identity) => this.status(identity),
      isStopping: () => this.isStopping,
      countEvent: metrics.countEvent,
    };
  }

  private createChatContext({ engine, hiddenEntries, audit }: HubContext, index: IndexService): ChatContext {
    return {
      engine,
      hiddenEntries,
      audit,
      index,
      log: this.deps.log,
      getLinkedHub: () => ({ hubId: engine.hubId, webAddress: this.getWebAddress() }),
      findTrustedOrigin: () => findTrustedOrigin(this.getPublicAddress(), this.certificate?.cert),
      catchUp: () => engine.catchUp().then(this.mirrors.context.sync),
    };
  }

  /**
   * Returns the key for web UI sessions and for requests between the hub's processes. The hub key isn't enough, because
   * it is in every backup. The second part is a secret that all processes share and no backup contains.
   */
  private getSigningKey(): string {
    const { key, config } = this.deps;
    return `${key.key}\n${config.cluster?.secret ?? this.adminToken.digest}`;
  }

  /** Returns what the identity may read right now. That is nothing if its user was removed while the request waited. */
  private getReadFilter(identity: SessionIdentity): ReadFilter {
    return this.auth.findOwner(identity) === undefined ? NO_ACCESS : this.auth.getReadFilter(identity);
  }

  private getGuides(identity: SessionIdentity): ReadableGuides {
    const { guides, deps } = this;
    const getFilter = (): ReadFilter => this.getReadFilter(identity);
    return new ReadableGuides(guides, deps.openedEngine.engine.clients, getFilter, this.semantic);
  }

  private getGuideOffer(identity: SessionIdentity): Hello['guide_search'] {
    return this.getGuides(identity).listProjects().length > 0 ? { machine: hashHostName() } : undefined;
  }

  private getPublicAddress(): PublicAddress {
    const { config, key, openedEngine } = this.deps;
    return {
      addresses: config.publicAddresses ?? findAdvertisedAddresses(this.address, openedEngine.engine.addresses()),
      // Behind a proxy, clients see the proxy's certificate instead of the hub key.
      trust: config.behindProxy ? CERTIFICATE_AUTHORITY : key.trust,
    };
  }

  private getWebAddress(): string | undefined {
    const cert = this.certificate?.cert;
    // Every session asks, so don't list the network interfaces or parse the certificate each time.
    if (this.webAddress === undefined || this.webAddress.cert !== cert)
      this.webAddress = { cert, origin: findWebAddress(this.getPublicAddress(), cert) };
    return this.webAddress.origin;
  }

  private async getOverview({ engine, peopleAdmin }: SessionContext, stats: HubStats): Promise<HubOverview> {
    return {
      ...(await stats.overview()),
      database: engine.status().database,
      problems: this.deps.alerts.list().map(formatAlert),
      sso_required: this.deps.config.sso?.isRequired,
      people: toPersonRows(peopleAdmin.listPeople(), (name) => engine.clients.person(name) !== undefined),
    };
  }

  private createRoutes(context: SessionContext & SignInContext, webUi: WebUiRoutes): Routes {
    const { gate, signIn, lastSeen } = context;
    const { config, alerts, openedEngine, crash, stop } = this.deps;
    // The sign-in code grants no additional access, because an operator on the hub's machine can already read the admin
    // token.
    const createSignInCode = async () => ({
      code: await signIn.codes.create({ kind: 'admin', id: this.adminToken.id }),
      port: parseHubAddress(this.address).port,
    });
    return {
      gate,
      webUi,
      proveIdentity: (request, response) => {
        const claim = { hub: openedEngine.engine.hubId, addresses: config.publicAddresses ?? [] };
        return proveIdentity(claim, this.deps.key.key, request, response);
      },
      openIdSignIn: (request, response) => handleSignIn(context, request, response),
      crash,
      control: createControlActions({
        ...context,
        openedEngine,
        mirrors: this.mirrors,
        organizations: this.organizations,
        chats: this.chats,
        stop,
        createSignInCode,
        dismissLoss: () => dismissLoss(alerts, config.dataDir),
        rotateAdminToken: () => this.rotateAdminToken(),
      }),
      health: () => {
        const alertNames = alerts.list().map(({ name }) => name);
        return { ok: true, degraded: alertNames.length > 0, instance: this.instanceId, troubles: alertNames };
      },
      isReady: () => !this.isStopping && openedEngine.engine.status().writeFailure === undefined,
      status: (identity) => this.status(identity),
      findTrustError: (identity) => findTrustError(openedEngine.engine, identity),
      hello: (identity) => {
        lastSeen.record(identity.id);
        return this.buildHello(identity);
      },
      metrics: () => this.metrics.render(),
      hasMetricsToken: ({ headers }) => hasBearerSecret(headers.authorization, config.metricsToken),
    };
  }

  /** Each node does this for itself, and at each start, so a failure is made up for. */
  private async forgetRemovedUsers(): Promise<void> {
    const { positions, clients } = this.deps.openedEngine.engine;
    const names = positions.names.filter((name) => isRemovedUser(clients.table, name));
    if (names.length > 0) await positions.forget(names).catch(onHubError(({ message }) => this.deps.log.warn(message)));
  }

  async listen(host: string, port: number): Promise<number> {
    await this.mirrors.prepare();
    await this.forgetRemovedUsers();
    for (const job of this.upgradeJobs) await job.start();
    const boundPort = await this.server.listen(host, port);
    this.address = createHubAddress(host, boundPort);
    this.mirrors.start();
    this.organizations.start();
    this.chatPoster.start();
    return boundPort;
  }

  status(identity: Identity): StatusInfo {
    const { openedEngine, config, version } = this.deps;
    const alerts = this.deps.alerts.list();
    const { engine, database, role } = openedEngine.engine.status();
    const notes = openedEngine.engine.notes?.() ?? [];

    return {
      hub: openedEngine.engine.hubId,
      instance: this.instanceId,
      version,
      engine,
      role,
      head: openedEngine.engine.head(),
      address: this.address,
      // Don't expose server paths to clients.
      ...(identity.kind === 'client' ? {} : { data_dir: config.dataDir, database }),
      pid: process.pid,
      started_at: this.startedAt,
      sessions: this.sessions.size,
      listeners: this.feed.counts().listeners,
      clients: this.countActiveClients(),
      semantic_search: this.semantic?.status(),
      mirrors: listReadableMirrors(openedEngine.engine.clients, this.auth, identity),
      problems: alerts.map(formatAlert),
      troubles: alerts,
      hidden_updates: listHiddenUpdates({ hiddenEntries: openedEngine.hiddenEntries, auth: this.auth }, identity),
      ...(notes.length > 0 && { notes }),
    };
  }

  useCertificate(certificate: OperatorCertificate): void {
    this.certificate = certificate;
    this.server.useCertificate(certificate);
    this.deps.log.info({ valid_to: certificate.validTo }, 'certificate in use');
  }

  /** Replaces the admin token and closes sessions that use the old token. */
  replaceAdminToken(adminToken: StoredToken): void {
    this.adminToken = adminToken;
    this.sessions.recheck();
  }

  private async rotateAdminToken(): Promise<RotatedToken> {
    const { config, key, audit, openedEngine } = this.deps;
    const { storedToken, tokenText } = await createAdminToken(config.secretsDir, key.trust);
    this.replaceAdminToken(storedToken);
    audit.note('admin_token_made', { token_id: storedToken.id });
    const { engine } = openedEngine;
    const otherNodes = (engine.listRunningNodes?.() ?? []).filter(({ id }) => id !== engine.nodeId);
    return {
      token: tokenText,
      file: adminTokenPath(config.secretsDir),
      engine: engine.status().engine,
      other_nodes: [...new Set(engine.listOtherProcessNames?.() ?? otherNodes.map(({ address }) => address))],
    };
  }

  /** Finishes in-flight requests, then closes the sessions and the log. */
  async close(): Promise<void> {
    const { engine } = this.deps.openedEngine;
    await Promise.all([this.organizations.close(), this.mirrors.close(), this.chatPoster.close()]);
    await engine.handOver();
    this.isStopping = true;
    clearInterval(this.trustCheckTimer);
    await this.server.close('The hub is stopping. Try again in a moment, or use another hub address.');
    for (const component of this.components) await component?.close();
    await engine.close();
  }

  /** Returns the node samples for the web UI. A hub that shares a database reports only itself. */
  private async getNodeSamples(): Promise<readonly NodeSample[]> {
    const { openedEngine, config } = this.deps;
    if (openedEngine.cluster !== undefined) return toNodeSamples(await openedEngine.cluster.members());
    const free_bytes = await readFreeBytes(config.dataDir);
    return [{ name: this.address, state: 'leads', behind: 0, free_bytes }];
  }

  private countActiveClients(): number {
    return this.deps.openedEngine.engine.clients.list().filter((record) => record.revoked_at === undefined).length;
  }

  private buildHello(identity: SessionIdentity): Hello {
    const { engine } = this.deps.openedEngine;
    const { role, mayBeBehind } = engine.status();
    const gaps = (engine.gaps?.() ?? []).slice(-MAX_REPORTED_GAPS).map(({ first, last }) => ({ first, last }));
    const archived = listReadableArchivedProjects(engine.clients, this.auth, identity);

    const helloFields: Omit<Hello, 'time'> = {
      kind: 'hello',
      versions: [PROTOCOL_VERSION],
      version: this.deps.version,
      hub: engine.hubId,
      role,
      instance: this.instanceId,
      head: engine.head(),
      limits: {
        frame_bytes: MAX_FRAME_BYTES,
        content_bytes: MAX_CONTENT_BYTES,
        batch_entries: MAX_BATCH_ENTRIES,
        heartbeat_ms: HEARTBEAT_INTERVAL_MS,
      },
      // The reader token in hub.json works only on this node, so its holder isn't told about the others.
      cluster: identity.credential === 'host' ? [] : engine.addresses(),
      web_address: this.getWebAddress(),
      ...(mayBeBehind === true && { leaderless: true }),
      ...(gaps.length > 0 && { gaps }),
      ...(this.semantic && { semantic_search: { machine: hashHostName() } }),
      guide_search: this.getGuideOffer(identity),
      drafts: 'supported',
      ...(identity.kind === 'client' && engine.clients.findMirror(identity.project) && { mirrored: true }),
      hides:
        identity.kind === 'client' ? this.deps.openedEngine.hiddenEntries.getHideRevision(identity.project) : undefined,
      ...(archived.length > 0 && { archived }),
      held: findReadableHeldFiles(engine.clients, this.auth.getReadFilter(identity)),
      mention_state: findMentionState({ engine, auth: this.auth }, identity),
      identity: toPublicIdentity(identity),
      access: this.auth.access(identity),
      ...(identity.kind === 'client' && hasPermission(identity, 'publish') && { salt: this.getSalt(identity.project) }),
      ...(identity.kind === 'client' ? { sharing: engine.clients.listProjectUsers(identity.project) } : {}),
    };
    return { ...helloFields, etag: sha256Hex(JSON.stringify(helloFields)).slice(0, 32), time: getTimestamp() };
  }

  private getSessionAlerts(): readonly AlertCause[] {
    const { maxSessions } = this.deps.config.limits;
    const { size } = this.sessions;
    if (size < maxSessions * SESSION_ALERT_RATIO) return [];
    const consequence = size < maxSessions ? 'the limit is almost reached' : 'new sessions are being rejected';
    return [{ name: 'sessions', what: `${size} of ${maxSessions} sessions are open: ${consequence}.` }];
  }

  private registerMetrics(gate: RequestGate): void {
    const { metrics, feed, sessions, server } = this;
    const { openedEngine, alerts, config } = this.deps;
    const { engine, cluster } = openedEngine;
    metrics.addMetric('sessions', 'Open sessions.', () => sessions.size);
    metrics.addMetric('listeners', 'Sessions listening for new entries.', () => feed.counts().listeners);
    metrics.addMetric('lagging_listeners', 'Listeners that are catching up.', () => feed.counts().lagging);
    metrics.addMetric('feed_frames_total', 'Frames written to listeners.', () => feed.counts().frames);
    metrics.addMetric(
      'unauthenticated_connections',
      'Connections without a valid token.',
      () => server.connections.count,
    );
    metrics.addMetric('auth_failures_total', 'Requests without a valid token.', () => gate.failureCount);

    metrics.addMetric('clients', 'Registered clients.', () => this.countActiveClients());
    metrics.addMetric('log_sequence', 'Entries in the log.', () => engine.head().sequence);
    metrics.addMetric('write_fault', '1 if the hub cannot write, otherwise 0.', () =>
      engine.status().writeFailure ? 1 : 0,
    );
    metrics.addMetric('leader', '1 if this hub is the leader, otherwise 0.', () =>
      engine.status().role === 'leader' ? 1 : 0,
    );

    metrics.addMetric('problems', 'Active alerts, as shown by ctx hub status.', () => alerts.list().length);
    metrics.addAlertMetrics(alerts);
    metrics.addMetric('sessions_limit', 'Maximum number of open sessions.', () => config.limits.maxSessions);

    if (config.database === undefined) {
      metrics.addMetric('log_bytes', 'Log size in bytes.', () => engine.durableEnd().length);
    }
    metrics.addMetric('disk_free_bytes', 'Free disk space for the data directory.', () =>
      readFreeBytes(config.dataDir),
    );
    if (config.certificate !== undefined) {
      const getExpirySeconds = (): number => (this.certificate?.validTo.getTime() ?? 0) / 1_000;
      metrics.addMetric(
        'certificate_expires_timestamp_seconds',
        'TLS certificate expiration, in Unix time.',
        getExpirySeconds,
      );
    }
    if (cluster !== undefined) metrics.addClusterMetrics(cluster);
  }
}
