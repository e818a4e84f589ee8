/** Sends one HTTP request over an open connection to a hub, and reads the response. */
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

/** The connection is closed afterward. */
export async function exchangeHttp(
  socket: Socket,
  { host, path, body, token }: HttpRequest,
  signal: AbortSignal,
): Promise<HttpResponse> {
  const headers = { host, connection: 'close' };
  const request = http.request({
    method: body === undefined ? 'GET' : 'POST',
    path,
    headers: token === undefined ? headers : { ...headers, authorization: `Bearer ${token}` },
    signal,
    createConnection: () => socket,
    socketPath: DUMMY_SOCKET_PATH,
  });
  // Ignore request errors here, because the response fails with the same error.
  request.on('error', () => undefined).end(body);
  const [response] = (await once(request, 'response')) as [http.IncomingMessage];
  let text = '';
  for await (const chunk of response.setEncoding('utf8')) {
    text += String(chunk);
    if (text.length > MAX_RESPONSE_BYTES) throw new Error('the response is too large');
  }
  return { status: response.statusCode ?? 0, body: text };
}
