/** Sends one HTTP request over an open connection, and reads the response. */

import { once } from 'node:events';
import http from 'node:http';
import type { Socket } from 'node:net';
import { DUMMY_SOCKET_PATH } from './tls-pinning';

interface HttpRequest {
  readonly host: string;
  readonly path: string;
  /** Without a body, this is a GET request. */
  readonly body?: string | undefined;
  readonly token?: string | undefined;
}

export interface HttpResponse {
  readonly status: number;
  readonly body: string;
}

const MAX_RESPONSE_BYTES = 16 * 1024 * 1024;

/** Sends a request, and returns as soon as the response begins. The connection is closed afterward. */
export async function sendRequest(
  socket: Socket,
  {
    body,
    ...options
  }: { method: string; path: string; headers: Record<string, string>; body: string | Buffer | undefined },
  signal: AbortSignal,
): Promise<http.IncomingMessage> {
  const request = http.request({
    ...options,
    headers: { ...options.headers, connection: 'close' },
    signal,
    createConnection: () => socket,
    socketPath: DUMMY_SOCKET_PATH,
  });
  // Ignore request errors here, because the response fails with the same error.
  request.on('error', () => undefined).end(body);
  const [response] = (await once(request, 'response')) as [http.IncomingMessage];
  return response;
}

export async function exchangeHttp(
  socket: Socket,
  { host, path, body, token }: HttpRequest,
  signal: AbortSignal,
): Promise<HttpResponse> {
  const headers = token === undefined ? { host } : { host, authorization: `Bearer ${token}` };
  const response = await sendRequest(
    socket,
    { method: body === undefined ? 'GET' : 'POST', path, headers, body },
    signal,
  );
  let text = '';
  for await (const chunk of response.setEncoding('utf8')) {
    text += String(chunk);
    if (text.length > MAX_RESPONSE_BYTES) throw new Error('the response is too large');
  }
  return { status: response.statusCode ?? 0, body: text };
}
