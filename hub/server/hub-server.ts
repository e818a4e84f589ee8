/** The hub's network server. It handles HTTP requests and turns each WebSocket connection into a session. */

import { once } from 'node:events';
import http, { type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { Logger } from 'pino';
import { type WebSocket, WebSocketServer } from 'ws';
import { HubError, onHubError } from '../../core/base/errors';
import { MAX_FRAME_BYTES } from '../../core/base/limits';
import { SUBPROTOCOL } from '../../core/model/protocol/responses';
import { isPeerPath, type PeerServer } from '../cluster/peers/peer-server';
import {
  CLOSE_TIMEOUT_MS,
  MAX_HEADER_BYTES,
  PROXY_IDLE_MS,
  type ServerLimits,
  UPGRADE_TIMEOUT_MS,
} from '../config/limits';
import { type Alerts, formatAlert } from '../monitoring/alerts';
import { getSender, hasProxyAddress, isFromThisMachine } from '../network/origin-guard';
import { addTls, type Certificate } from '../network/tls-certificate';
import type { SessionIdentity } from './common/authenticator';
import { type RejectionStatus, rejectUnreadable, rejectUpgrade } from './common/http-responses';
import { SessionSocket } from './entries/session-socket';
import { createHttpHandler, type Routes } from './http/http-routes';
import { Session, type SessionContext, type SessionPeer } from './sessions/session';
import type { SessionTable } from './sessions/session-table';
import { UnauthenticatedConnections } from './unauthenticated-connections';

interface HubServerDeps {
  readonly routes: Routes;
  readonly limits: ServerLimits;
  readonly sessions: SessionTable;
  readonly context: SessionContext;
  readonly log: Logger;
  readonly alerts: Alerts;
  readonly peerServer: PeerServer | undefined;
  readonly hubCertificate: Certificate;
}

/** How often the server checks for requests whose headers have timed out. */
const CHECK_INTERVAL_MS = 500;
const HTTP_OPTIONS: http.ServerOptions = {
  headersTimeout: UPGRADE_TIMEOUT_MS,
  requestTimeout: 2 * UPGRADE_TIMEOUT_MS,
  connectionsCheckingInterval: CHECK_INTERVAL_MS,
  keepAliveTimeout: UPGRADE_TIMEOUT_MS,
  maxHeaderSize: MAX_HEADER_BYTES,
  noDelay: true,
};

function createListenError(error: NodeJS.ErrnoException, host: string, port: number): HubError {
  const badAddressMessage = `${host} is not an address of this machine. Choose another --host.`;
  const messagesByCode: Readonly<Record<string, string>> = {
    EADDRINUSE: `Port ${host}:${port} is in use. Stop the process that is using it, or choose another --port.`,
    EACCES: `Permission denied to listen on ${host}:${port}. Choose a --port above 1023.`,
    EADDRNOTAVAIL: badAddressMessage,
    ENOTFOUND: badAddressMessage,
  };
  const message = messagesByCode[error.code ?? ''] ?? `Cannot listen on ${host}:${port}: ${error.message}.`;
  return new HubError('cannot_create', message, { cause: error });
}

/** Node has one keep-alive timeout for the whole server, and only a proxy may hold a connection for this long. */
function extendKeepAlive(socket: Socket, response: ServerResponse): void {
  response.setHeader('keep-alive', `timeout=${PROXY_IDLE_MS / 1_000}`);
  response.once('finish', () => {
    // Node has just set a timeout if the connection is idle, and clears it when the next request arrives.
    if ((socket.timeout ?? 0) > 0) socket.setTimeout(PROXY_IDLE_MS);
  });
}

export class HubServer {
  private readonly httpServer: http.Server;
  readonly useCertificate: (certificate: Certificate) => void;
  private readonly wsServer: WebSocketServer;
  readonly connections: UnauthenticatedConnections;

  constructor(private readonly deps: HubServerDeps) {
    this.connections = new UnauthenticatedConnections(deps.limits.maxSessions);
    deps.context.gate.onAuthenticated = (request) => this.connections.markAuthenticated(request);
    this.httpServer = http.createServer(HTTP_OPTIONS);
    this.httpServer.on('request', (request, response) => this.trackRequest(request, response));
    this.httpServer.on('request', createHttpHandler(deps.routes));
    this.useCertificate = addTls(this.httpServer, deps.hubCertificate);
    this.wsServer = new WebSocketServer({
      noServer: true,
      perMessageDeflate: false,
      maxPayload: MAX_FRAME_BYTES,
      clientTracking: false,
      // The closing handshake timeout. This option is missing from the type definitions.
      ...({ closeTimeout: CLOSE_TIMEOUT_MS } as object),
      handleProtocols: (protocols) => (protocols.has(SUBPROTOCOL) ? SUBPROTOCOL : false),
    });
    this.httpServer.on('connection', (socket: Socket) => this.connections.add(socket));
    this.httpServer.on('upgrade', (request, stream, head) => this.upgrade(request, stream, head));
    this.httpServer.on('clientError', (error, socket) => this.handleClientError(error, socket as Socket));
  }

  async listen(host: string, port: number): Promise<number> {
    await once(this.httpServer.listen({ host, port, backlog: 511 }), 'listening').catch((error: unknown) => {
      throw createListenError(error as NodeJS.ErrnoException, host, port);
    });
    return (this.httpServer.address() as AddressInfo).port;
  }

  /**
   * Stops accepting connections, and closes each session once its in-flight requests have finished. Called during
   * shutdown.
   */
  async close(message: string): Promise<void> {
    const closePromise = new Promise((resolve) => this.httpServer.close(resolve));
    this.connections.destroyAll();
    await this.deps.sessions.drain(message);
    this.deps.peerServer?.close();
    this.httpServer.closeAllConnections();
    await closePromise;
  }

  private trackRequest(request: IncomingMessage, response: ServerResponse): void {
    const isFromProxy = hasProxyAddress(this.deps.context.gate.guard, request);
    this.connections.startRequest(request, isFromProxy);
    response.once('close', () => this.connections.endRequest(request));
    if (isFromProxy && response.shouldKeepAlive) extendKeepAlive(request.socket, response);
  }

  private handleClientError({ code }: NodeJS.ErrnoException, socket: Socket): void {
    const { gate } = this.deps.context;
    if (code === 'HPE_HEADER_OVERFLOW') {
      gate.recordRejection(getSender(gate.guard, { headers: {}, socket }), 'headers too large');
      rejectUnreadable(socket, 431);
    } else rejectUnreadable(socket, code === 'ERR_HTTP_REQUEST_TIMEOUT' ? 408 : 400);
  }

  private upgrade(request: IncomingMessage, stream: Duplex, head: Buffer): void {
    stream.on('error', () => stream.destroy());
    const { peerServer, context } = this.deps;
    const { url = '/' } = request;
    if (!context.gate.passesGuard(request))
      return rejectUpgrade(stream, 403, context.gate.describeGuardViolation(request));
    if (peerServer !== undefined && isPeerPath(url)) {
      return peerServer.upgrade(request, stream, head, () => this.connections.markAuthenticated(request));
    }
    // A token in the URL is ignored.
    if (url !== '/' && url !== '') return rejectUpgrade(stream, url.startsWith('/?') ? 401 : 404);
    this.identify(request)
      .then((identity) => this.admit(identity, request, stream, head))
      .catch(onHubError((error) => rejectUpgrade(stream, 401, error), 'sign_in_expired'))
      .catch((error: unknown) => context.crash(error));
  }

  private async identify(request: IncomingMessage): Promise<SessionIdentity | RejectionStatus> {
    const { gate } = this.deps.context;
    const identity = await gate.identify(request);
    if (identity === 503) return 503;
    if (identity === undefined || identity.kind === 'control') return gate.rejectUnauthenticated(request);
    const protocols = (request.headers['sec-websocket-protocol'] ?? '').split(',').map((protocol) => protocol.trim());
    return protocols.includes(SUBPROTOCOL) ? identity : 426;
  }

  /**
   * Checks the session limits and registers the session in one atomic step. Otherwise, concurrent connections could all
   * pass the check.
   */
  private admit(
    identity: SessionIdentity | RejectionStatus,
    request: IncomingMessage,
    stream: Duplex,
    head: Buffer,
  ): void {
    const { context, sessions, limits } = this.deps;
    if (typeof identity === 'number') return rejectUpgrade(stream, identity);
    if (context.isStopping() || sessions.size >= limits.maxSessions)
      return rejectUpgrade(stream, 503, this.getBusyMessage());
    if (sessions.isFull(identity, limits.maxSessionsPerToken)) return rejectUpgrade(stream, 429);
    const { guard } = context.gate;
    const peer = { sender: getSender(guard, request), isLocal: isFromThisMachine(guard, request) };
    this.wsServer.handleUpgrade(request, stream, head, (ws) => this.openSession(ws, stream, identity, peer));
  }

  /** Returns a message that tells an authenticated caller why no session is available. */
  private getBusyMessage(): string {
    if (this.deps.context.isStopping()) return 'The hub is stopping. Try again in a moment.';
    const sessionAlert = this.deps.alerts.list().find(({ name }) => name === 'sessions');
    const advice = sessionAlert === undefined ? '' : `, or contact its operator: ${formatAlert(sessionAlert)}`;
    return `The hub has reached its session limit. Try again later${advice}`;
  }

  private openSession(ws: WebSocket, stream: Duplex, identity: SessionIdentity, peer: SessionPeer): void {
    const { sessions, context, log } = this.deps;
    const session = new Session(context, new SessionSocket(ws, stream), identity, peer);
    sessions.add(session);
    log.info({ session: identity.kind, client_id: identity.id, sessions: sessions.size }, 'session opened');
    ws.on('message', (data: Buffer, isBinary: boolean) => {
      if (isBinary) session.endWith(new HubError('invalid', 'Binary frames are not supported. Send JSON as text.'));
      else session.receive(data);
    });
    // `ws` handles protocol errors itself and sends the correct close code.
    ws.on('error', (error) => log.info({ client_id: identity.id, why: error.message }, 'session failed'));
    ws.on('close', (code) => {
      sessions.remove(session);
      session.stopListening();
      log.info({ client_id: identity.id, code, sessions: sessions.size }, 'session closed');
    });
    session.start();
  }
}
