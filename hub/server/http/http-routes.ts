/**
 * HTTP routes. The health, readiness, identity and sign-in routes are public. The hello, status and metrics routes
 * require a token. The control route accepts only local requests.
 */

import type { IncomingMessage, ServerResponse } from 'node:http';
import type { HubError } from '../../../core/base/errors';
import { IDENTITY_PATH } from '../../../core/model/protocol/hub-identity';
import type { Hello, StatusInfo } from '../../../core/model/protocol/responses';
import { JOB_SIGN_IN_PATH, SIGN_IN_PATH } from '../../../core/model/protocol/sign-in';
import { MAX_CONTROL_BODY_BYTES } from '../../config/limits';
import { isFromThisMachine } from '../../network/origin-guard';
import type { RequestGate } from '../access/request-gate';
import type { Identity, SessionIdentity } from '../common/authenticator';
import {
  allowOnly,
  sendJson,
  sendText,
  readJsonBody,
  rejectRequest,
  type Reply,
  sendReply,
} from '../common/http-responses';
import { hasPermission } from '../sessions/permissions';
import { isFromBrowser, sendGuardPage } from './guard-page';
import { rejectUnknownUrl } from './web-ui-files';
import type { WebUiRoutes } from './web-ui-routes';

export type ControlAction = (parameters: Readonly<Record<string, unknown>>) => Promise<object>;

export interface Routes {
  readonly gate: RequestGate;
  readonly health: () => { readonly ok: boolean };
  readonly isReady: () => boolean;
  /** `hello`, `status` and `metrics` are undefined until the hub is ready. */
  readonly hello?: (identity: SessionIdentity) => Hello;
  readonly status?: (identity: Identity) => StatusInfo;
  readonly metrics?: () => Promise<string>;
  readonly findTrustError?: (identity: Identity) => HubError | undefined;
  /** Whether the request carries the metrics-only token. */
  readonly hasMetricsToken?: (request: IncomingMessage) => boolean;
  readonly control: ReadonlyMap<string, ControlAction>;
  readonly webUi?: WebUiRoutes;
  readonly openIdSignIn?: (request: IncomingMessage, response: ServerResponse) => Promise<Reply>;
  readonly proveIdentity?: (request: IncomingMessage, response: ServerResponse) => Promise<Reply>;
  readonly crash: (error: unknown) => void;
}

async function handleControl(
  action: ControlAction | undefined,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<Reply> {
  if (action === undefined) return 404;
  if (request.method !== 'POST') return allowOnly(response, 'POST');
  const parameters = await readJsonBody(request, MAX_CONTROL_BODY_BYTES);
  return parameters === undefined ? 413 : action(parameters);
}

const LOST_UPGRADE_MESSAGE =
  'A proxy in front of the hub does not pass WebSocket upgrades. It must forward the Upgrade and Connection headers over HTTP/1.1.';

/** The only control action that other hub processes can request. */
const NODE_ACTION = 'audit_here';
/** Matches the paths that need a token. For `/v1/control/stop`, the group captures the action, `stop`. */
const KNOWN_PATH = /^\/(?:readyz|metrics|v1\/(?:hello|status)|v1\/control\/([a-z_]+))$/;

/** Load balancers differ in the method that they probe with. HAProxy's default is OPTIONS. */
const PROBE_METHODS = ['GET', 'HEAD', 'OPTIONS'];

function answerProbe({ method = '' }: IncomingMessage, response: ServerResponse, isOk: boolean, body: object): void {
  response.setHeader('allow', PROBE_METHODS.join(', '));
  if (PROBE_METHODS.includes(method)) sendJson(response, isOk ? 200 : 503, body);
  else rejectRequest(response, 405);
}

function sendReadiness({ isReady }: Routes, request: IncomingMessage, response: ServerResponse): void {
  const ready = isReady();
  answerProbe(request, response, ready, { ready });
}

/**
 * Probes from Kubernetes and load balancers have no credentials, and use plain HTTP by default. They skip the origin
 * guard, because they send no secret and learn only whether the hub is ready.
 */
const isReadinessProbe = ({ method = '', url, headers }: IncomingMessage): boolean =>
  PROBE_METHODS.includes(method) &&
  url === '/readyz' &&
  headers.authorization === undefined &&
  headers.origin === undefined;

async function sendMetrics(renderMetrics: () => Promise<string>, response: ServerResponse): Promise<Reply> {
  sendText(response, 200, 'text/plain; version=0.0.4', await renderMetrics());
  return undefined;
}

function handleHello(routes: Routes, identity: Identity, request: IncomingMessage, response: ServerResponse): Reply {
  if (identity.kind === 'control') return 403;
  const hello = routes.hello?.(identity);
  if (hello === undefined) return 503;

  const isUnchanged = request.headers['if-none-match'] === `"${hello.etag ?? ''}"`;
  if (!isUnchanged) return hello;
  response.writeHead(304, { 'cache-control': 'no-store' }).end();
  return undefined;
}

/** @param action the control action that the path names, if any */
function isAllowed(
  { gate }: Routes,
  identity: Identity,
  request: IncomingMessage,
  action: string | undefined,
): boolean {
  if (identity.credential === 'node') return action === NODE_ACTION;

  // `/v1/hello` needs the same permission as a session's `status` request. The other paths need `figures`.
  const permission = request.url === '/v1/hello' ? 'status' : 'figures';
  if (!hasPermission(identity, permission)) return false;

  // Apart from `NODE_ACTION` above, control actions are only for an operator on the hub's own machine.
  return action === undefined || (identity.credential === 'control' && isFromThisMachine(gate.guard, request));
}

/** Handles a request for a path that `KNOWN_PATH` matches. */
async function handleRequest(routes: Routes, request: IncomingMessage, response: ServerResponse): Promise<Reply> {
  const { gate, status, metrics } = routes;
  const path = request.url ?? '';
  if (path === '/metrics' && metrics !== undefined && routes.hasMetricsToken?.(request) === true) {
    gate.onAuthenticated(request);
    return sendMetrics(metrics, response);
  }

  const identity = await gate.identify(request);
  if (identity === 503) return 503;
  if (identity === undefined) return gate.rejectUnauthenticated(request);

  const [, action] = KNOWN_PATH.exec(path) ?? [];
  if (!isAllowed(routes, identity, request, action)) return 403;
  if (action !== undefined) return handleControl(routes.control.get(action), request, response);

  if (path === '/readyz') {
    sendReadiness(routes, request, response);
    return undefined;
  }
  if (request.method !== 'GET') return allowOnly(response, 'GET');

  const trustError = routes.findTrustError?.(identity);
  if (trustError !== undefined) throw trustError;
  if (path === '/v1/hello') return handleHello(routes, identity, request, response);
  if (path === '/metrics') return metrics === undefined ? 503 : sendMetrics(metrics, response);

  // Only `/v1/status` is left.
  return status === undefined ? 503 : { schemaVersion: 1, kind: 'hub_status', status: status(identity) };
}

export function createHttpHandler(routes: Routes): (request: IncomingMessage, response: ServerResponse) => void {
  return (request, response) => {
    request.on('error', () => response.destroy());
    if (isReadinessProbe(request)) return sendReadiness(routes, request, response);
    if (!routes.gate.passesGuard(request)) {
      if (isFromBrowser(request) && request.headers.origin === undefined) return sendGuardPage(request, response);
      return rejectRequest(response, 403, routes.gate.describeGuardViolation(request));
    }

    if (request.url === '/healthz') {
      const health = routes.health();
      return answerProbe(request, response, health.ok, health);
    }
    if (request.url === SIGN_IN_PATH || request.url === JOB_SIGN_IN_PATH || request.url === IDENTITY_PATH) {
      const handle = request.url === IDENTITY_PATH ? routes.proveIdentity : routes.openIdSignIn;
      return sendReply(handle?.(request, response) ?? Promise.resolve(503), request, response, routes.crash);
    }

    // Node handles a real upgrade elsewhere. If its key arrives here, a proxy has dropped the other upgrade headers.
    if (request.headers['sec-websocket-key'] !== undefined) return rejectRequest(response, 400, LOST_UPGRADE_MESSAGE);
    if (routes.webUi?.handle(request, response) === true) return undefined;
    if (!KNOWN_PATH.test(request.url ?? '')) return rejectUnknownUrl(request, response);
    return sendReply(handleRequest(routes, request, response), request, response, routes.crash);
  };
}
