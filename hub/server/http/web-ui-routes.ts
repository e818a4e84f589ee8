/**
 * Serves the web UI: public static files, and the entries that a signed-in user can read
 * (docs/reference/protocol/wire.md#web-ui).
 */

import type { IncomingMessage, ServerResponse } from 'node:http';
import { HubError, onHubError } from '../../../core/base/errors';
import { normalizeProjectName, parseProjectFilter } from '../../../core/machine/lookup/typed-names';
import { isEntryType, isProjectName } from '../../../core/model/entry/entry';
import { isEntryKind } from '../../../core/model/entry/entry-kind';
import { SIGN_IN_OPTIONS_PATH, SSO_CALLBACK_PATH, SSO_START_PATH } from '../../../core/model/protocol/browser-sign-in';
import {
  GUIDE_LIST_PATH,
  GUIDE_READ_PATH,
  HELD_GUIDE_NOTICE,
  GUIDE_SEARCH_PATH,
} from '../../../core/model/protocol/guide-search';
import { IMAGE_PATH, IMAGE_READ_PATH, type ImagePage } from '../../../core/model/protocol/images';
import { formatPendingApproval } from '../../../core/model/protocol/read-access';
import { parseRequest } from '../../../core/model/protocol/requests';
import { getPersonName, includesRole, isRepositoryClient } from '../../../core/model/protocol/roles';
import { parseWithSchema } from '../../../core/model/protocol/schemas';
import { SIMILAR_PATH, type SimilarFinder } from '../../../core/model/protocol/semantic-search';
import {
  type EntryDetail,
  FOR_YOU_PATH,
  BEHIND_HEADER,
  BEHIND_NOTICE,
  type WebQuery,
  type HubOverview,
  WEB_UI_HOST,
  PROJECT_WEEKS,
  type ProjectHome,
  type ProjectRow,
  type TextTargets,
} from '../../../core/model/protocol/web-api';
import type { ReadableGuides } from '../../guides/readable-guides';
import type { AgentQuery } from '../../mcp/mcp-route';
import { isSharedHostName, getSender, needsTabSession } from '../../network/origin-guard';
import type { SemanticService } from '../../semantic/semantic-service';
import { describeMirror } from '../../state/mirrors';
import { AdoptionIndex } from '../../web-data/adoption-index';
import type { IndexService, WebReader } from '../../web-data/index-service';
import { findGuideDetail, listProjectGuides } from '../../web-data/query-guides';
import { findTrustError, type SessionIdentity } from '../common/authenticator';
import {
  allowOnly,
  readJsonBody,
  readJsonValue,
  rejectRequest,
  type RejectionStatus,
  type Reply,
  sendJson,
  sendReply,
} from '../common/http-responses';
import { PerUserQueue } from '../common/per-user-queue';
import { RateLimiter } from '../common/rate-limiter';
import { findRecipient } from '../conversations/for-you';
import { listHiddenUpdates } from '../entries/hide-reports';
import { ADMIN_REQUESTS, handleAdminRequest, isAdminRequest } from '../sessions/admin-requests';
import { getRequestCost, hasPermission, requirePermission } from '../sessions/permissions';
import type { SessionContext } from '../sessions/session';
import { answerGuideList, answerGuideRead, answerGuideSearch, MAX_GUIDE_REQUEST_BYTES } from './guide-requests';
import { answerImageRead, type ReadableImages, sendImage } from './image-routes';
import { SIMILAR_REQUEST } from './similar-request';
import type { WebSignInRoutes } from './web-sign-in-routes';
import { sendRedirect, serveDiagramScript, serveFile, SHELL_PATH } from './web-ui-files';
import { requireUserRequest } from './web-user-requests';

/** The path of the diagram worker's script, which includes a hash. */
declare const CTX_DIAGRAMS_URL: string;

/** The paths that the web UI gets its data from, such as `/v1/entries/42/mentions` and `/v1/projects/app`. */
const DATA_PATH =
  /^\/v1\/(page\/sign-in|entries(?:\/\d{1,16}(?:\/mentions)?)?|overview|projects(?:\/[\w.-]+)?|guide|image|rules|hub|for-you)$/;
const DAY_PATTERN = /^\d{4}-\d{2}-\d{2}$/;
const WEB_SIGN_IN_PATH = '/v1/page/sign-in';
const JSON_RPC_PARSE_ERROR = -32_700;
const MAX_QUERY_LENGTH = 400;
const MAX_BODY_BYTES = 16 * 1024;
/** Room for a reply that is far too long, so that its writer is told the limit. */
const MAX_USER_REQUEST_BYTES = 256 * 1024;
/** The maximum number of queued queries per user. A browser sends only a few at a time. */
const MAX_QUEUED_QUERIES = 32;
/** Through a proxy with HTTP/2, a browser asks for all of a page's images at once. */
const MAX_QUEUED_IMAGES = 512;

/** Per user. An editor sends a query whenever its user pauses while typing. */
const QUERY_BURST = 120;
const QUERIES_PER_SECOND = 10;

/**
 * Parses a query string.
 * @returns undefined for a query that the web UI would never send
 */
function parseQuery(params: URLSearchParams): WebQuery | undefined {
  const [type, kind, from, to] = ['type', 'kind', 'from', 'to'].map((name) => params.get(name) ?? undefined);
  const project = parseProjectFilter(params.get('project'));
  const guides = params.get('guides') ?? undefined;
  if (guides !== undefined && guides !== 'only') return undefined;
  const after = Number(params.get('after') ?? 0);
  if (type !== undefined && !isEntryType(type)) return undefined;
  if (kind !== undefined && !isEntryKind(kind)) return undefined;
  if (project !== undefined && !isProjectName(project)) return undefined;
  if (!Number.isSafeInteger(after) || after < 0) return undefined;
  if (![from, to].every((day) => day === undefined || DAY_PATTERN.test(day))) return undefined;
  return { from, to, q: (params.get('q') ?? '').slice(0, MAX_QUERY_LENGTH), type, kind, project, guides, after };
}

const toEmptyRow = (project: string, createdAt: string): Omit<ProjectRow, 'people'> => ({
  project,
  total: 0,
  types: [],
  kinds: [],
  weeks: Array.from({ length: PROJECT_WEEKS }, () => 0),
  last_at: createdAt.slice(0, 10),
  last_received_at: createdAt,
});

export class WebUiRoutes {
  private readonly userQueue = new PerUserQueue(MAX_QUEUED_QUERIES);
  /** Separate, so that a user's searches don't wait for their images. */
  private readonly imageQueue = new PerUserQueue(MAX_QUEUED_IMAGES);
  private readonly queryLimiter = new RateLimiter(QUERY_BURST, QUERIES_PER_SECOND);
  private readonly adoptionIndex: AdoptionIndex;

  constructor(
    private readonly context: SessionContext,
    private readonly signInRoutes: WebSignInRoutes,
    private readonly searchIndex: IndexService,
    private readonly semantic: SemanticService | undefined,
    private readonly getGuides: (identity: SessionIdentity) => ReadableGuides,
    private readonly getImages: (identity: SessionIdentity) => ReadableImages,
    private readonly getOverview: () => Promise<HubOverview>,
  ) {
    this.adoptionIndex = new AdoptionIndex(context.engine, context.hiddenEntries.sequences);
  }

  /**
   * Handles a request.
   * @returns whether the path belongs to the web UI
   */
  handle(request: IncomingMessage, response: ServerResponse): boolean {
    const [path = '', ...queryParts] = (request.url ?? '').split('?');
    const query = new URLSearchParams(queryParts.join('?'));
    const send = (replyPromise: Promise<Reply>): void => sendReply(replyPromise, request, response, this.context.crash);

    if (path === '/mcp') send(this.handleMcp(request, response));
    else if (path === SIMILAR_PATH) send(this.handleSimilar(request, response));
    else if (path === GUIDE_SEARCH_PATH) send(this.handleGuides(answerGuideSearch, request, response));
    else if (path === GUIDE_READ_PATH) send(this.handleGuides(answerGuideRead, request, response));
    else if (path === GUIDE_LIST_PATH) send(this.handleGuides(answerGuideList, request, response));
    else if (path === IMAGE_READ_PATH) send(this.handleImages(request, response));
    else if (path === SIGN_IN_OPTIONS_PATH) send(Promise.resolve(this.signInRoutes.describeOptions(request, response)));
    else if (path === SSO_START_PATH) send(this.signInRoutes.startSso(query, request, response));
    else if (path === SSO_CALLBACK_PATH) send(this.signInRoutes.finishSso(query, request, response));
    else if (DATA_PATH.test(path)) send(this.handleData(path, query, request, response));
    else if (SHELL_PATH.test(path)) this.serveShell(request, response);
    else if (path === CTX_DIAGRAMS_URL) send(serveDiagramScript(request, response));
    else if (path.startsWith('/page/')) serveFile(path, request, response);
    else return false;
    return true;
  }

  private serveShell(request: IncomingMessage, response: ServerResponse): void {
    const { host = '' } = request.headers;
    // Redirect to the dedicated host name, because a cookie on a shared name would be sent to every local server.
    if (!isSharedHostName(host) || needsTabSession(request.headers)) return serveFile('/', request, response);
    const portSuffix = /:\d+$/.exec(host)?.[0] ?? '';
    const location = `http://${WEB_UI_HOST}${portSuffix}${request.url ?? '/'}`;
    sendRedirect(response, location);
  }

  /** Handles a data request. Every route except sign-in and sign-out requires a signed-in user. */
  private async handleData(
    path: string,
    query: URLSearchParams,
    request: IncomingMessage,
    response: ServerResponse,
  ): Promise<Reply> {
    const { gate, engine, signIn, auth } = this.context;
    if (path === WEB_SIGN_IN_PATH && request.method !== 'GET') return this.signInRoutes.signInOrOut(request, response);
    const takesPosts = path === '/v1/hub' || path === FOR_YOU_PATH;
    const isPost = takesPosts && request.method === 'POST';
    if (request.method !== 'GET' && !isPost) return allowOnly(response, takesPosts ? 'GET, POST' : 'GET');

    const identity = await gate.identify(request);
    if (identity === 503) return 503;
    if (identity === undefined) signIn.rejectIfExpired(request.headers);
    // Require the cookie, because a token such as the admin token may have fewer permissions than a browser session.
    if (identity?.credential !== 'page') return 401;
    this.requireTrust(identity);

    if (engine.status().mayBeBehind === true) response.setHeader(BEHIND_HEADER, 'true');
    const renewedCookie = signIn.renewCookie(request.headers);
    if (renewedCookie !== undefined) response.setHeader('set-cookie', renewedCookie);

    const operator = hasPermission(identity, 'page_hub') ? identity : signIn.identifyAdmin(request.headers);
    const isOperator = operator !== undefined;
    if (path === WEB_SIGN_IN_PATH) return this.signInRoutes.describeUser(identity, isOperator);
    if (path === '/v1/hub') {
      if (!isOperator) return 404;
      if (isPost) return this.administer(operator, request);
      return { ...(await this.getOverview()), hidden_updates: listHiddenUpdates(this.context, operator) };
    }

    if (!hasPermission(identity, 'page_entries') || auth.access(identity)?.pending === true) return 403;
    if (isPost) return this.handleUserRequest(identity, request);
    if (path === IMAGE_PATH)
      return this.imageQueue.run(identity.person ?? identity.id, () =>
        sendImage(this.getImages(identity), query, request, response),
      );

    // Look up read access when the query runs, because it can change while the query is queued.
    const runQuery = (): Promise<Reply> =>
      this.runQuery(
        path,
        query,
        { ...auth.getReadFilter(identity), isOperator, isWriter: includesRole(identity.role, 'writer') },
        identity,
        response,
      );
    // Asking whether rules exist can scan the whole log. It gets its own queue, so that the first screen doesn't wait.
    const queueSuffix = path === '/v1/rules' && query.has('exist') ? ' rules' : '';
    return this.userQueue.run((identity.person ?? identity.id) + queueSuffix, runQuery);
  }

  /**
   * Checks a POST request from a program that reads with a token.
   * @returns its identity, or the status to reject it with
   */
  private async identifyReader(
    action: 'mcp' | 'similar' | 'guides',
    request: IncomingMessage,
    response: ServerResponse,
  ): Promise<SessionIdentity | RejectionStatus> {
    const { gate, auth } = this.context;
    if (request.method !== 'POST') return allowOnly(response, 'POST');
    const identity = await gate.identify(request);
    if (identity === 503) return 503;
    if (identity === undefined || identity.kind === 'control') return gate.rejectUnauthenticated(request);
    requirePermission(identity, action);
    if (auth.access(identity)?.pending === true) throw new HubError('forbidden', formatPendingApproval(identity.id));
    this.requireTrust(identity);
    return identity;
  }

  /** @throws HubError `no_leader` */
  private requireTrust(identity: SessionIdentity): void {
    const error = findTrustError(this.context.engine, identity);
    if (error !== undefined) throw error;
  }

  /** @returns undefined if semantic search is off */
  private createSimilarFinder(identity: SessionIdentity): SimilarFinder | undefined {
    const { semantic, queryLimiter, context } = this;
    if (semantic === undefined) return undefined;
    return async (text, filters) => {
      queryLimiter.spend(identity, 1, performance.now());
      return semantic.findSimilar(text, context.auth.getReadFilter(identity), filters);
    };
  }

  private async handleSimilar(request: IncomingMessage, response: ServerResponse): Promise<Reply> {
    const identity = await this.identifyReader('similar', request, response);
    if (typeof identity === 'number') return identity;
    const findSimilar = this.createSimilarFinder(identity);
    if (findSimilar === undefined) {
      rejectRequest(response, 404, 'Semantic search is off on this hub.');
      return undefined;
    }
    const body = await readJsonBody(request, MAX_BODY_BYTES);
    if (body === undefined) return 413;
    const { query, ...filter } = parseWithSchema(SIMILAR_REQUEST, body, 'invalid', 'Invalid request');
    return findSimilar(query, [filter]);
  }

  private async handleGuides(
    answer: (readable: ReadableGuides, body: unknown) => Promise<Reply>,
    request: IncomingMessage,
    response: ServerResponse,
  ): Promise<Reply> {
    const identity = await this.identifyReader('guides', request, response);
    if (typeof identity === 'number') return identity;
    const body = await readJsonBody(request, MAX_GUIDE_REQUEST_BYTES);
    if (body === undefined) return 413;
    this.queryLimiter.spend(identity, 1, performance.now());
    return this.userQueue.run(identity.person ?? identity.id, () => answer(this.getGuides(identity), body));
  }

  private async handleImages(request: IncomingMessage, response: ServerResponse): Promise<Reply> {
    const identity = await this.identifyReader('guides', request, response);
    if (typeof identity === 'number') return identity;
    const body = await readJsonBody(request, MAX_BODY_BYTES);
    if (body === undefined) return 413;
    return this.imageQueue.run(identity.person ?? identity.id, () => answerImageRead(this.getImages(identity), body));
  }

  private async handleMcp(request: IncomingMessage, response: ServerResponse): Promise<Reply> {
    const { auth, engine, lastSeen } = this.context;
    const identity = await this.identifyReader('mcp', request, response);
    if (typeof identity === 'number') return identity;

    // The body may be an array, because MCP revision 2025-03-26 allows batches.
    const message = await readJsonValue(request, MAX_BODY_BYTES).catch(onHubError((error) => error, 'invalid'));
    if (message === undefined) return 413;
    if (message instanceof HubError) {
      sendJson(response, 400, {
        jsonrpc: '2.0',
        id: null,
        error: { code: JSON_RPC_PARSE_ERROR, message: message.problem },
      });
      return undefined;
    }
    lastSeen.record(identity.id);

    // Import lazily, because most hubs have no remote MCP clients.
    const { handleMcpRequest } = await import('../../mcp/mcp-route');
    const runQuery: AgentQuery = async (query) => {
      const text = await this.userQueue.run(identity.person ?? identity.id, () =>
        this.searchIndex.queryForAgent(
          query,
          auth.getReadFilter(identity),
          this.getGuides(identity),
          this.createSimilarFinder(identity),
        ),
      );
      return engine.status().mayBeBehind === true ? `Warning: ${BEHIND_NOTICE}\n\n${text}` : text;
    };
    return handleMcpRequest(runQuery, request, message, response);
  }

  /**
   * Handles an operator's request from the web UI. The rules and the response are the same as for a request sent in a
   * session.
   */
  private async administer(identity: SessionIdentity, request: IncomingMessage): Promise<Reply> {
    const { auth, gate, rateLimiter } = this.context;
    const parameters = await readJsonBody(request, MAX_BODY_BYTES);
    if (parameters === undefined) return 413;
    // The operator may have been removed while the body was being received.
    const owner = auth.findOwner(identity);
    if (owner?.digest !== identity.digest || owner.role !== 'operator') return 401;
    const adminRequest = parseRequest({ ...parameters, request: 0 });
    if (!isAdminRequest(adminRequest) || ADMIN_REQUESTS[adminRequest.kind].isInWebUi !== true) return 400;
    rateLimiter.spend(identity, getRequestCost(adminRequest.kind, identity), performance.now());
    return handleAdminRequest(this.context, adminRequest, identity, getSender(gate.guard, request));
  }

  /** Handles a reply, or another request that any user may send from the web UI. */
  private async handleUserRequest(identity: SessionIdentity, request: IncomingMessage): Promise<Reply> {
    const { auth, gate, rateLimiter } = this.context;
    const parameters = await readJsonBody(request, MAX_USER_REQUEST_BYTES);
    if (parameters === undefined) return 413;
    // The user may have been removed, or have become a reader, while the body was being received.
    const owner = auth.findOwner(identity);
    if (owner?.digest !== identity.digest) return 401;
    const caller = owner.role === 'reader' ? { ...identity, role: owner.role } : identity;

    const userRequest = parseRequest({ ...parameters, request: 0 });
    if (!isAdminRequest(userRequest)) return 400;
    requireUserRequest(caller, userRequest.kind);
    rateLimiter.spend(caller, getRequestCost(userRequest.kind, caller), performance.now());
    return handleAdminRequest(this.context, userRequest, caller, getSender(gate.guard, request));
  }

  private async runQuery(
    path: string,
    query: URLSearchParams,
    reader: WebReader,
    identity: SessionIdentity,
    response: ServerResponse,
  ): Promise<Reply> {
    const guides = this.getGuides(identity);
    if (path === '/v1/guide') return this.describeGuide(query, reader, identity, response);
    if (path === '/v1/projects') return this.listProjects(reader, guides);
    if (path === '/v1/rules') {
      const [source, rule] = ['source', 'rule'].map((name) => query.get(name) ?? undefined);
      const project = parseProjectFilter(query.get('project'));
      const report = await this.adoptionIndex.report({ source, rule, project }, reader);
      return query.has('exist') ? { exist: report.sources.length > 0 } : report;
    }
    if (path === '/v1/overview') return this.searchIndex.overview(reader);
    if (path === FOR_YOU_PATH) {
      const recipient = findRecipient(this.context, identity);
      return recipient === undefined ? 404 : this.searchIndex.forYou(recipient, reader);
    }

    // The remaining paths are `/v1/projects/<name>`, `/v1/entries/<name>/mentions`, `/v1/entries/<name>` and
    // `/v1/entries`.
    const [, , collection, name, part] = path.split('/');
    if (name !== undefined && collection === 'projects')
      return this.describeProject(normalizeProjectName(name), reader, guides);
    if (part === 'mentions') return (await this.searchIndex.mentions(Number(name), reader)) ?? 404;
    if (name !== undefined) return this.describeEntry(Number(name), query, reader, identity);

    const entryQuery = parseQuery(query);
    if (entryQuery === undefined) return 400;
    const list = await this.searchIndex.list(entryQuery, reader, guides, this.createSimilarFinder(identity));
    return { ...list, first: list.first && (await this.addImages(list.first, identity)) };
  }

  private async listProjects(reader: WebReader, guides: ReadableGuides): Promise<readonly ProjectRow[]> {
    const rows = await this.searchIndex.projects(reader);
    const guideCounts = await guides.count();

    // A project whose guides are on another node has no count. Its page says where they are.
    const guideOnlyRows = guides
      .listProjects()
      .filter((project) => guideCounts.get(project) !== 0 && !rows.some((row) => row.project === project))
      .map((project) => toEmptyRow(project, this.context.engine.clients.findMirror(project)?.created_at ?? ''));

    const listUsers = (project: string): readonly string[] =>
      this.context.engine.clients
        .listProjectUsers(project)
        .filter((client) => !isRepositoryClient({ client, project }))
        .map(getPersonName);
    return [...rows, ...guideOnlyRows].map((row) => ({
      ...row,
      guides: guideCounts.get(row.project) === 0 ? undefined : guideCounts.get(row.project),
      people: [...new Set(listUsers(row.project))],
      mirror: this.findMirror(row.project),
    }));
  }

  /** Describes a project's home page. A project that the reader can't read looks like one that doesn't exist. */
  private async describeProject(project: string, reader: WebReader, guides: ReadableGuides): Promise<ProjectHome> {
    const list = await this.searchIndex.project(project, reader);
    const guideList = await listProjectGuides(project, guides);
    const isEmpty = list.rows.length === 0 && guideList.guides === undefined;
    return { ...list, ...guideList, mirror: isEmpty ? undefined : this.findMirror(project) };
  }

  private async listImages(page: ImagePage, identity: SessionIdentity): Promise<Pick<TextTargets, 'images'>> {
    const listed = await this.getImages(identity).list(page);
    return { images: listed && { page, listed: listed === 'unread' ? undefined : listed } };
  }

  private async addImages(
    { record_hash: record, ...entry }: EntryDetail,
    identity: SessionIdentity,
  ): Promise<EntryDetail> {
    if (record === undefined) return entry;
    return { ...entry, ...(await this.listImages({ project: entry.origin, record }, identity)) };
  }

  private async describeEntry(
    sequence: number,
    query: URLSearchParams,
    reader: WebReader,
    identity: SessionIdentity,
  ): Promise<Reply> {
    const noteLimit = query.get('notes') === 'all' ? Infinity : undefined;
    const detail = await this.searchIndex.entry(sequence, reader, this.getGuides(identity), noteLimit);
    return detail === undefined ? 404 : this.addImages(detail, identity);
  }

  private async describeGuide(
    query: URLSearchParams,
    reader: WebReader,
    identity: SessionIdentity,
    response: ServerResponse,
  ): Promise<Reply> {
    const project = normalizeProjectName(query.get('project') ?? '');
    const request = { project, path: query.get('path') ?? '', hasList: query.get('guides') !== 'none' };
    const guide = await findGuideDetail(request, this.getGuides(identity), (view, pages) =>
      this.searchIndex.guideLinks(view, pages, reader),
    );
    if (guide === undefined) return 404;
    if (guide !== 'held')
      return {
        ...guide,
        mirror: this.findMirror(project),
        ...(await this.listImages({ project, path: guide.path }, identity)),
      };
    sendJson(response, 404, { error: { code: 'invalid', message: HELD_GUIDE_NOTICE }, held: true });
    return undefined;
  }

  private findMirror(project: string): ProjectRow['mirror'] {
    const record = this.context.engine.clients.findMirror(project);
    return record && describeMirror(record, Date.now());
  }
}
