/** A minimal hub session that sends numbered requests, publishes entries and parses the JSON responses. */

import type { Hello, PublishResult, ServerMessage } from '../../core/model/protocol/responses';
import { openHubSocket, type HubSocket } from './hub-socket';
import { payload } from './payload';

const ID_PREFIX = '0193f0a0-0000-7000-8000-';

/** Returns a benchmark entry as JSON, formatted the way a client sends it. Its ID looks like a version 7 UUID. */
export const entryText = (number: number): string =>
  `{"id":"${ID_PREFIX}${number.toString(16).padStart(12, '0')}","type":"decision","content":"${payload(number)}",` +
  '"timestamp":"2026-01-01T00:00:00Z"}';

/**
 * A counter that keeps IDs unique across sessions. If an ID were reused, the hub would acknowledge the entry without
 * writing anything.
 */
let published = 0;

interface Waiting {
  readonly resolve: (message: ServerMessage) => void;
  readonly reject: (error: Error) => void;
}

export class HubSession {
  private readonly answers = new Map<number, Waiting>();
  private socket: HubSocket | undefined;
  private receivedHello: Hello | undefined;
  private request = 0;

  static async open(port: number, token: string): Promise<HubSession> {
    const session = new HubSession();
    await session.connect(port, token);
    return session;
  }

  private async connect(port: number, token: string): Promise<void> {
    // The hub speaks first, so treat its hello message as the response to an imaginary request 0.
    const hello = new Promise<ServerMessage>((resolve, reject) => this.answers.set(0, { resolve, reject }));
    this.socket = await openHubSocket({
      port,
      token,
      onText: (text) => this.take(JSON.parse(text.toString('latin1')) as ServerMessage),
      onEnd: (error) => this.fail(error),
    });
    const first = await hello;
    if (first.kind !== 'hello') throw new Error(`expected hello from the hub, but got ${first.kind}`);
    this.receivedHello = first;
  }

  get hello(): Hello {
    if (this.receivedHello === undefined) throw new Error('the session is not open');
    return this.receivedHello;
  }

  private take(message: ServerMessage): void {
    const request = 'request' in message ? message.request : null;
    const number = message.kind === 'hello' ? 0 : request;
    if (number === null) return;
    const waiting = this.answers.get(number);
    this.answers.delete(number);
    if (message.kind === 'error') waiting?.reject(new Error(`${message.error.code}: ${message.error.message}`));
    else waiting?.resolve(message);
  }

  private fail(error: Error): void {
    for (const { reject } of this.answers.values()) reject(error);
    this.answers.clear();
  }

  private send(textOf: (request: number) => string): Promise<ServerMessage> {
    this.request += 1;
    const number = this.request;
    return new Promise((resolve, reject) => {
      this.answers.set(number, { resolve, reject });
      this.socket?.send(textOf(number));
    });
  }

  ask(request: object): Promise<ServerMessage> {
    return this.send((number) => JSON.stringify({ ...request, request: number }));
  }

  /**
   * Publishes many entries in one request.
   * @returns their sequence numbers
   */
  async publishMany(count: number): Promise<readonly number[]> {
    const entries = Array.from({ length: count }, () => entryText(++published));
    return sequencesOf(
      await this.send((request) => `{"kind":"publish","request":${request},"entries":[${entries.join(',')}]}`),
    );
  }

  /** Publishes one entry in one request. */
  readonly publish = (): Promise<readonly number[]> => this.publishMany(1);

  close(): void {
    this.socket?.close();
  }
}

function sequencesOf(answer: ServerMessage): readonly number[] {
  const results: readonly PublishResult[] = answer.kind === 'published' ? answer.results : [];
  const sequences = results.flatMap((result) => ('sequence' in result && !result.duplicate ? [result.sequence] : []));
  if (sequences.length === 0 || sequences.length !== results.length)
    throw new Error(`not stored: ${JSON.stringify(answer)}`);
  return sequences;
}
