/**
 * Opens every outgoing connection to a hub, an OpenID provider, a code host or the model's server, directly or through
 * the user's proxy. TLS runs inside the tunnel, so the proxy sees only encrypted data.
 */

import { once } from 'node:events';
import net from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import type { HubAddress } from '../model/protocol/hub-address';
import { raceAbort } from './deadline';
import { getErrno } from './files/file-errors';
import type { ProxySetting } from './proxy-settings';
import { isPlainTextError, openCertifiedTls } from './tls-pinning';

/** How long to wait for a direct connection before also trying the proxy. */
const PROXY_DELAY_MS = 300;
const MAX_RESPONSE_BYTES = 16 * 1024;

const ERRNO_DESCRIPTIONS: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'connection refused',
  ECONNRESET: 'connection reset',
  ENOTFOUND: 'unknown host name',
  EAI_AGAIN: 'the DNS server did not respond',
  EHOSTUNREACH: 'no route to host',
  ENETUNREACH: 'no route to host',
  ETIMEDOUT: 'no response',
};

export function describeSocketError(error: unknown): string {
  if (isPlainTextError(error)) return "the server doesn't support TLS";
  if (error instanceof AggregateError && error.errors.length > 0) return describeSocketError(error.errors[0]);
  return error instanceof Error ? (ERRNO_DESCRIPTIONS[getErrno(error) ?? ''] ?? error.message) : String(error);
}

/** The proxy didn't provide a connection. The message names the proxy, but never its login. */
export class ProxyError extends Error {
  constructor({ variable, login }: ProxySetting, reason: string) {
    super(`the proxy ${login === undefined ? `in ${variable}` : `${login.url.host} (${variable})`} ${reason}`);
  }
}

/** The proxy failed, and so did the direct route. */
export class NoRouteError extends Error {
  constructor(
    readonly directError: unknown,
    proxyError: ProxyError,
  ) {
    super(`unreachable both directly and through a proxy: ${proxyError.message}`);
  }
}

export function toAddress({ protocol, hostname, port: portText }: URL): HubAddress {
  const port = Number(portText || (protocol === 'https:' ? 443 : 80));
  return { host: hostname.replace(/^\[(.*)\]$/, '$1'), port, text: `${hostname}:${port}` };
}

async function connectTcp({ host, port }: HubAddress, signal: AbortSignal, onLookup?: () => void): Promise<net.Socket> {
  const socket = net.connect({ host, port, noDelay: true });
  socket.once('lookup', () => onLookup?.()).on('error', () => undefined);
  await raceAbort(signal, once(socket, 'connect'), () => socket.destroy());
  return socket;
}

/**
 * Asks the proxy to connect to an address, with an HTTP `CONNECT` request. Doesn't use `http.request`, because VS Code
 * patches that function.
 */
function requestTunnel(socket: net.Socket, proxy: ProxySetting, { text }: HubAddress): Promise<void> {
  const { authorization } = proxy.login ?? {};
  const loginHeader = authorization === undefined ? '' : `Proxy-Authorization: ${authorization}\r\n`;
  socket.write(`CONNECT ${text} HTTP/1.1\r\nHost: ${text}\r\n${loginHeader}\r\n`);
  return new Promise((resolve, reject) => {
    const fail = (reason: string): void => reject(new ProxyError(proxy, reason));
    let response = '';
    // A server sends nothing before the TLS handshake, so no data follows the proxy's response.
    socket.on('data', (chunk: Buffer) => {
      response += chunk.toString('latin1');
      if (!response.includes('\r\n\r\n') && response.length < MAX_RESPONSE_BYTES) return;
      socket.removeAllListeners('data').pause();
      const [, status] = /^HTTP\/1\.\d (\d{3})/.exec(response) ?? [];
      if (status?.startsWith('2') === true) resolve();
      else fail(status === undefined ? 'is not an HTTP proxy' : describeRejection(proxy, status, response));
    });
    socket.on('error', () => undefined).on('close', () => fail('closed the connection'));
  });
}

/**
 * Says that the proxy rejected a request, and what to do about it.
 * @param response the text of the response's headers
 */
export function describeRejection({ variable, login }: ProxySetting, status: string, response: string): string {
  const describe = (hint: string): string => `rejected the request with HTTP ${status}: ${hint}`;
  // Tinyproxy answers a wrong password with 401.
  if (status !== '407' && status !== '401')
    return describe(
      `contact its administrator, or add the host to ${variable === 'http.proxy' ? 'http.noProxy' : 'NO_PROXY'}`,
    );
  if (/^proxy-authenticate:\s*(?:ntlm|negotiate)/im.test(response) && !/\bbasic\b/i.test(response))
    return describe('ctx supports only Basic authentication, so use a local relay such as Px or Cntlm');
  return describe(
    `${login?.authorization === undefined ? 'add your user name and password to' : 'check the user name and password in'} the proxy URL`,
  );
}

/** @param target where the tunnel leads. Without one, the connection ends at the proxy. */
async function connectProxy(proxy: ProxySetting, target: HubAddress | undefined, signal: AbortSignal) {
  const { url } = proxy.login ?? {};
  if (url === undefined) throw new ProxyError(proxy, "can't be used: it is not a valid URL");
  if (!/^https?:$/.test(url.protocol))
    throw new ProxyError(proxy, "can't be used: only http:// and https:// proxy URLs are supported");
  const address = toAddress(url);
  const socket = await connectTcp(address, signal)
    .then<net.Socket>((tcpSocket) =>
      url.protocol === 'https:' ? openCertifiedTls(address, signal, tcpSocket) : tcpSocket,
    )
    .catch((error: unknown) => {
      signal.throwIfAborted();
      if (isPlainTextError(error)) throw new ProxyError(proxy, "doesn't support TLS, so start its URL with http://");
      throw new ProxyError(proxy, `is unreachable: ${describeSocketError(error)}`);
    });
  if (target !== undefined) await raceAbort(signal, requestTunnel(socket, proxy, target), () => socket.destroy());
  return socket;
}

interface ConnectionOptions {
  readonly address: HubAddress;
  readonly proxy: ProxySetting | undefined;
  /** By default, the direct route is tried first, because a proxy is often set even if it can't reach a nearby server. */
  readonly alwaysUsesProxy?: boolean;
  /**
   * Starts TLS and verifies the server. A route is chosen only after that, because a firewall may accept a connection
   * and then block it. Without a handshake, a proxy isn't asked for a tunnel, and expects plain HTTP requests.
   */
  readonly handshake?: ((socket: net.Socket, signal: AbortSignal) => Promise<net.Socket>) | undefined;
  readonly signal: AbortSignal;
  readonly onLookup?: () => void;
}

interface OutgoingConnection {
  readonly socket: net.Socket;
  readonly isProxied: boolean;
}

/**
 * Returns the first route that works. Nothing has been sent to the server yet.
 * @throws NoRouteError if the proxy failed too, and otherwise the error of the socket, the handshake or the signal
 */
export async function openConnection(options: ConnectionOptions): Promise<OutgoingConnection> {
  const { address, proxy, alwaysUsesProxy = false, handshake, onLookup } = options;
  const loserController = new AbortController();
  const signal = AbortSignal.any([options.signal, loserController.signal]);
  const tryRoute = async (via: ProxySetting | undefined): Promise<OutgoingConnection> => {
    const socket = await (via
      ? connectProxy(via, handshake && address, signal)
      : connectTcp(address, signal, onLookup));
    return { socket: (await handshake?.(socket, signal)) ?? socket, isProxied: via !== undefined };
  };
  if (proxy === undefined || alwaysUsesProxy) return tryRoute(proxy);

  const direct = tryRoute(undefined);
  // A proxy can read plain HTTP, including its tokens, so a slow direct route is no reason to use it.
  const headStart =
    handshake === undefined ? direct : Promise.race([direct, delay(PROXY_DELAY_MS, undefined, { signal })]);
  const proxied = headStart
    .catch(() => undefined)
    .then((connection) => {
      if (connection === undefined) signal.throwIfAborted();
      return connection ?? tryRoute(proxy);
    });

  try {
    const winner = await Promise.any([direct, proxied]);
    // The other route may have connected at the same moment.
    const closeIfUnused = ({ socket }: OutgoingConnection): unknown => socket === winner.socket || socket.destroy();
    for (const attempt of [direct, proxied]) attempt.then(closeIfUnused, () => undefined);
    return winner;
  } catch (error) {
    const [directError, proxyError] = (error as AggregateError).errors as readonly unknown[];
    // If the tunnel worked, its error is about the server, while the direct route's may be about a firewall.
    throw proxyError instanceof ProxyError ? new NoRouteError(directError, proxyError) : proxyError;
  } finally {
    loserController.abort();
  }
}
