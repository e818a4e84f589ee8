/** Replaces `fetch`, which ignores the user's proxy and the system's certificate authorities. */

import type { IncomingMessage } from 'node:http';
import { sendRequest } from './http-exchange';
import { describeRejection, openConnection, ProxyError, toAddress } from './outgoing-connection';
import { findProxy, mayNeedSystemProxy } from './proxy-settings';
import { openCertifiedTls } from './tls-pinning';

const MAX_REDIRECTS = 20;
const REDIRECT_STATUSES: ReadonlySet<number> = new Set([301, 302, 303, 307, 308]);
const EMPTY_STATUSES: ReadonlySet<number> = new Set([204, 205, 304]);

interface WebRequest {
  readonly url: URL;
  readonly method: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Buffer | undefined;
  readonly alwaysUsesProxy: boolean;
}

async function send(
  { url, method, headers, body, alwaysUsesProxy }: WebRequest,
  signal: AbortSignal,
): Promise<IncomingMessage> {
  if (!/^https?:$/.test(url.protocol)) throw new Error(`${url.protocol} addresses are not supported`);
  const address = toAddress(url);
  const isTls = url.protocol === 'https:';
  const proxy = findProxy(address, process.env, isTls ? 'HTTPS_PROXY' : 'HTTP_PROXY');
  const { socket, isProxied } = await openConnection({
    address,
    proxy,
    alwaysUsesProxy,
    handshake: isTls ? (tcpSocket, routeSignal) => openCertifiedTls(address, routeSignal, tcpSocket) : undefined,
    signal,
  });

  const isForwarded = isProxied && !isTls;
  const proxyLogin = isForwarded ? proxy?.login?.authorization : undefined;
  const allHeaders = {
    accept: '*/*',
    'user-agent': 'ctx-hub',
    ...headers,
    host: url.host,
    ...(proxyLogin !== undefined && { 'proxy-authorization': proxyLogin }),
  };
  const path = (isForwarded ? url.origin : '') + url.pathname + url.search;

  const message = await sendRequest(socket, { method, path, headers: allHeaders, body }, signal);
  if (!isForwarded || proxy === undefined || message.statusCode !== 407) return message;
  message.destroy();
  const challenge = `proxy-authenticate: ${message.headers['proxy-authenticate'] ?? ''}`;
  throw new ProxyError(proxy, describeRejection(proxy, '407', challenge));
}

/** Follows the rules of `fetch`: a login never goes to another origin, and most redirects turn a POST into a GET. */
function redirect(request: WebRequest, status: number, location: string): WebRequest {
  const url = new URL(location, request.url);
  const { authorization: _, ...publicHeaders } = request.headers;
  const headers = url.origin === request.url.origin ? request.headers : publicHeaders;
  const becomesGet = status === 303 || (status < 303 && request.method === 'POST');
  return becomesGet ? { ...request, url, headers, method: 'GET', body: undefined } : { ...request, url, headers };
}

function toResponse(message: IncomingMessage, signal: AbortSignal): Response {
  const { statusCode: status = 0, headersDistinct } = message;
  const headers = Object.entries(headersDistinct).map(([name, values = []]): [string, string] => [
    name,
    values.join(', '),
  ]);
  if (EMPTY_STATUSES.has(status)) {
    message.destroy();
    return new Response(null, { status, headers });
  }

  const chunks = message[Symbol.asyncIterator]() as AsyncIterator<Buffer, undefined>;
  const body = new ReadableStream<Uint8Array>({
    async pull(controller) {
      const { value } = await chunks.next().catch((error: unknown) => {
        signal.throwIfAborted();
        throw error;
      });
      if (value === undefined) controller.close();
      else controller.enqueue(value);
    },
    cancel: () => void message.destroy(),
  });
  return new Response(body, { status, headers });
}

/** Works like `fetch`. The caller must read or cancel the body, or abort the signal. */
export async function fetchUrl(
  url: string,
  options: RequestInit & { signal: AbortSignal; alwaysUsesProxy?: boolean },
): Promise<Response> {
  // Only the `fetch` that VS Code provides knows the system's proxy.
  if (mayNeedSystemProxy(toAddress(new URL(url)))) return fetch(url, options);

  const { signal, alwaysUsesProxy = false, ...init } = options;
  const original = new Request(url, init);
  const body = original.body === null ? undefined : Buffer.from(await original.arrayBuffer());
  let request: WebRequest = {
    url: new URL(url),
    method: original.method,
    headers: Object.fromEntries(original.headers),
    body,
    alwaysUsesProxy,
  };

  for (let redirectCount = 0; redirectCount <= MAX_REDIRECTS; redirectCount++) {
    const message = await send(request, signal);
    const { statusCode: status = 0 } = message;
    const { location } = message.headers;
    if (original.redirect === 'manual' || !REDIRECT_STATUSES.has(status) || location === undefined)
      return toResponse(message, signal);
    message.destroy();
    request = redirect(request, status, location);
  }
  throw new Error('too many redirects');
}
