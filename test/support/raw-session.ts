/** A raw WebSocket connection to a hub, for tests that send invalid or unusual messages. */

import { WebSocket, type ClientOptions } from 'ws';
import { SUBPROTOCOL } from '../../core/model/protocol/responses';
import { splitTrust } from '../../core/model/protocol/token';

/** A message from the hub, as parsed JSON. */
export type Message = Readonly<Record<string, unknown>>;

export interface RawSession {
  readonly ws: WebSocket;
  readonly messages: readonly Message[];
  readonly send: (message: unknown) => void;
  readonly sendText: (text: string) => void;
  /** Waits for the first matching message, including messages already received. */
  readonly next: (fits: (message: Message) => boolean, deadlineMs?: number) => Promise<Message>;
  /** Sends a request and returns the response, even if it is an error. */
  readonly ask: (request: Message & { readonly request: number }) => Promise<Message>;
  readonly closed: Promise<{ readonly code: number; readonly reason: string }>;
}

export interface RawOptions extends ClientOptions {
  readonly token?: string;
  readonly protocols?: readonly string[];
  readonly path?: string;
}

function socketOf(address: string, options: RawOptions): WebSocket {
  const { token, protocols = [SUBPROTOCOL], path = '/', headers = {}, ...rest } = options;
  return new WebSocket(`wss://${address}${path}`, [...protocols], {
    perMessageDeflate: false,
    rejectUnauthorized: false,
    ...rest,
    headers: { ...(token === undefined ? {} : { authorization: `Bearer ${splitTrust(token).token}` }), ...headers },
  });
}

/** Returns the HTTP status for a WebSocket upgrade request, which is 101 if the hub accepted the request. */
export function upgradeStatus(address: string, options: RawOptions): Promise<number> {
  const ws = socketOf(address, options);
  return new Promise((resolve, reject) => {
    ws.once('open', () => {
      ws.terminate();
      resolve(101);
    });
    ws.once('unexpected-response', (request, response) => {
      response.resume();
      request.destroy();
      resolve(response.statusCode ?? 0);
    });
    ws.once('error', reject);
  });
}

export async function rawSession(address: string, token: string, options: RawOptions = {}): Promise<RawSession> {
  const ws = socketOf(address, { ...options, token });
  const messages: Message[] = [];
  const waiting = new Set<() => void>();
  ws.on('message', (data) => {
    messages.push(JSON.parse((data as Buffer).toString('utf8')) as Message);
    for (const check of [...waiting]) check();
  });
  const closed = new Promise<{ code: number; reason: string }>((resolve) => {
    ws.once('close', (code, reason) => {
      resolve({ code, reason: reason.toString('utf8') });
      for (const check of [...waiting]) check();
    });
  });
  await new Promise<void>((resolve, reject) => {
    ws.once('open', resolve);
    ws.once('error', reject);
  });
  ws.on('error', () => undefined); // `closed` reports it.
  const next = (fits: (message: Message) => boolean, deadlineMs = 10_000): Promise<Message> =>
    new Promise((resolve, reject) => {
      const done = (): void => {
        clearTimeout(timer);
        waiting.delete(check);
      };
      const check = (): void => {
        const found = messages.find(fits);
        if (found !== undefined) {
          done();
          resolve(found);
        } else if (ws.readyState === WebSocket.CLOSED) {
          done();
          reject(new Error(`the session was closed before that; it said ${JSON.stringify(messages).slice(0, 2_000)}`));
        }
      };
      const timer = setTimeout(() => {
        done();
        reject(new Error(`not said within ${deadlineMs} ms; it said ${JSON.stringify(messages).slice(0, 2_000)}`));
      }, deadlineMs);
      waiting.add(check);
      check();
    });
  const send = (message: unknown): void => ws.send(JSON.stringify(message));
  return {
    ws,
    messages,
    send,
    sendText: (text) => ws.send(text),
    next,
    ask: ({ kind, request: number, ...members }) => {
      const request = { kind, request: number, ...members };
      send(request);
      return next((message) => message['request'] === request.request && message['kind'] !== 'hello');
    },
    closed,
  };
}
