/**
 * Helpers for HTTP requests and responses. Each error status code has a default message that reveals nothing about
 * the hub's tokens.
 */

import http, { type IncomingMessage, type ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';
import { finished } from 'node:stream/promises';
import { HubError } from '../../../core/base/errors';
import { toWireError } from '../../../core/model/protocol/responses';
import { parseStrictJson } from '../../../core/model/protocol/strict-json';
import { MAX_HEADER_BYTES } from '../../config/limits';

const REJECTIONS = {
  400: { code: 'invalid', message: 'Invalid request.' },
  401: { code: 'unauthenticated', message: 'A valid token is required.' },
  403: { code: 'forbidden', message: 'This token or session is not allowed to make this request.' },
  404: { code: 'invalid', message: 'Not found.' },
  405: { code: 'invalid', message: 'Method not allowed.' },
  408: { code: 'timeout', message: 'The request did not arrive in time.' },
  413: { code: 'too_large', message: 'The request is too large.' },
  426: { code: 'unsupported_version', message: 'Use the WebSocket subprotocol ctx-hub.v1.' },
  429: { code: 'rate_limited', message: 'This token has too many open sessions.' },
  431: {
    code: 'too_large',
    message: `The request's headers are larger than ${MAX_HEADER_BYTES / 1024} KiB. Delete this site's cookies, and try again.`,
  },
  503: { code: 'going_away', message: 'The hub cannot check this request right now. Try again, or use another node.' },
} as const;

export type RejectionStatus = keyof typeof REJECTIONS;

function buildRejection(status: RejectionStatus, reason: string | HubError = REJECTIONS[status].message) {
  const error =
    typeof reason === 'string'
      ? { ...REJECTIONS[status], message: reason }
      : { code: reason.code, message: reason.problem };
  const body = `${JSON.stringify({ error })}\n`;
  const headers = {
    connection: 'close',
    'content-type': 'application/json',
    'content-length': String(Buffer.byteLength(body)),
    ...(status === 401 ? { 'www-authenticate': 'Bearer' } : {}),
    ...(status === 426 ? { upgrade: 'websocket' } : {}),
    ...(status === 429 || status === 503 ? { 'retry-after': '1' } : {}),
  };
  return { body, headers };
}

function formatRejection(status: RejectionStatus, reason?: string | HubError): string {
  const { body, headers } = buildRejection(status, reason);
  const headerLines = Object.entries(headers).map(([name, value]) => `${name}: ${value}\r\n`);
  const statusLine = `HTTP/1.1 ${status} ${http.STATUS_CODES[status] ?? ''}\r\n`;
  return `${statusLine}${headerLines.join('')}\r\n${body}`;
}

/**
 * Rejects a WebSocket upgrade and closes the connection.
 * @param reason overrides the default message
 */
export function rejectUpgrade(stream: Duplex, status: RejectionStatus, reason?: string | HubError): void {
  stream.end(formatRejection(status, reason), () => stream.destroy());
}

/** Rejects a request that couldn't be parsed, and closes the connection without waiting for the client to read. */
export function rejectUnreadable(stream: Duplex, status: RejectionStatus): void {
  if (stream.writable && stream.writableLength === 0) stream.write(formatRejection(status));
  stream.destroy();
}

/** @param message overrides the default message */
export function rejectRequest(response: ServerResponse, status: RejectionStatus, message?: string): void {
  const { body, headers } = buildRejection(status, message);
  response.writeHead(status, headers).end(body);
}

/**
 * Sets the `Allow` header, which HTTP requires in a 405 response.
 * @returns the status to reply with
 */
export function allowOnly(response: ServerResponse, methods: string): 405 {
  response.setHeader('allow', methods);
  return 405;
}

export function sendText(response: ServerResponse, status: number, contentType: string, body: string): void {
  response
    .writeHead(status, {
      'content-type': contentType,
      'content-length': String(Buffer.byteLength(body)),
      'cache-control': 'no-store',
      'x-content-type-options': 'nosniff',
    })
    .end(body);
}

export const sendJson = (response: ServerResponse, status: number, value: object): void =>
  sendText(response, status, 'application/json', `${JSON.stringify(value)}\n`);

/** A response body, a rejection status, or undefined if the response has already been sent. */
export type Reply = object | RejectionStatus | undefined;

/**
 * Sends the reply once it is ready.
 * @param crash called for unexpected errors other than connection errors
 */
export function sendReply(
  replyPromise: Promise<Reply>,
  request: IncomingMessage,
  response: ServerResponse,
  crash: (error: unknown) => void,
): void {
  replyPromise.then(
    (reply) => {
      if (typeof reply === 'number') rejectRequest(response, reply);
      else if (reply !== undefined) sendJson(response, 200, reply);
    },
    (error: unknown) => {
      if (error instanceof HubError) {
        sendJson(response, error.codeInfo.http, { error: toWireError(error, error.code) });
        return;
      }
      // A client that drops its connection isn't a fault of the hub.
      const isConnectionError = request.errored !== null && error === request.errored;
      if (!isConnectionError) crash(error);
    },
  );
}

const DISCARD_BODY_MS = 1_000;

/**
 * Reads the body as any JSON value.
 * @returns undefined if the body is too large
 * @throws HubError `invalid`
 */
export async function readJsonValue(request: IncomingMessage, maxBytes: number): Promise<unknown> {
  const chunks: Buffer[] = [];
  let totalBytes = 0;
  for await (const chunk of request.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
    totalBytes += chunk.length;
    if (totalBytes > maxBytes) break;
    chunks.push(chunk);
  }
  if (totalBytes > maxBytes) {
    // Closing a socket that has unread data resets the connection, and the client would lose the response.
    await finished(request.resume(), { signal: AbortSignal.timeout(DISCARD_BODY_MS) }).catch(() => undefined);
    return undefined;
  }
  return totalBytes === 0 ? {} : parseStrictJson(Buffer.concat(chunks).toString('utf8'));
}

/**
 * Reads the body as a JSON object.
 * @returns undefined if the body is too large
 * @throws HubError `invalid`
 */
export async function readJsonBody(
  request: IncomingMessage,
  maxBytes: number,
): Promise<Readonly<Record<string, unknown>> | undefined> {
  const value = await readJsonValue(request, maxBytes);
  if (value === undefined) return undefined;
  if (typeof value === 'object' && value !== null && !Array.isArray(value)) return { ...value };
  throw new HubError('invalid', 'The body must be a JSON object.');
}
