/**
 * A small in-process hub with fault injection. The fake hub can drop connections, stall, reject requests, send
 * duplicates and lose entries (as if restored from an older backup). It uses the real wire protocol and an in-memory
 * log, and accepts any token of the form `project` or `project:client`.
 */

import { once } from 'node:events';
import https from 'node:https';
import type { AddressInfo } from 'node:net';
import { WebSocketServer, type WebSocket } from 'ws';
import { HubError, type WireCode } from '../../core/base/errors';
import {
  entryKey,
  type EntryType,
  type StoredMark,
  type PublishedEntry,
  type StoredEntry,
} from '../../core/model/entry/entry';
import { type Cursor, computeEmptyLogDigest } from '../../core/model/protocol/log-line';
import { parseRequest, type Request } from '../../core/model/protocol/requests';
import { toWireError, type PublishResult } from '../../core/model/protocol/responses';
import { TEST_KEY } from './certificates';
import { lineText } from './line-text';
import { sha256 } from './sha256';

interface Session {
  readonly ws: WebSocket;
  readonly project: string;
  readonly client: string;
  listen: { scanned: number; readonly types: readonly EntryType[] | undefined } | undefined;
}

export class FakeHub {
  id: string;
  log: StoredEntry[] = [];
  heartbeatMs = 15_000;
  /** The number of entries per `entries` message and per page. */
  pageEntries = 3;
  /** The session is cut after this many bytes. */
  cutAfterBytes: number | undefined;
  /** Whether the hub accepts connections but sends nothing. */
  mute = false;
  /** Whether the hub reads requests but never responds. */
  deaf = false;
  /** Whether the hub sends each batch twice, with earlier entries added to the start of the second copy. */
  repeats = false;
  /** The errors to return for upcoming publish requests, in order. An `undefined` item lets that request succeed. */
  refusals: ({ code: WireCode; retryAfterMs?: number; message?: string } | undefined)[] = [];
  /** The version of ctx that the hub reports. */
  version: string | undefined = '1.0.0';
  /** Kinds of request that the hub doesn't know. */
  unknownKinds: string[] = [];
  /** The kind of each request that has arrived. */
  readonly requests: string[] = [];
  /** The supported protocol versions. */
  versions = [1];
  /** How far the hub's clock is ahead of the system clock. */
  clockAheadMs = 0;
  /** The cluster addresses that the hub advertises. */
  cluster: string[] = [];
  /** Entries after this sequence number are withheld, and the hello message doesn't count them. */
  heldAt = Infinity;
  /** The HTTP status to return instead of upgrading the connection. */
  refuseUpgrade: number | undefined;
  /** The arrival time of each publish request, from `performance.now()`. */
  readonly published: number[] = [];
  private readonly server = https.createServer({ cert: TEST_KEY.cert, key: TEST_KEY.key });
  private readonly sockets = new WebSocketServer({ noServer: true, perMessageDeflate: false });
  private readonly openSessions = new Set<Session>();

  constructor(id = '11111111-1111-4111-8111-111111111111') {
    this.id = id;
    // Without a response, `ctx doctor` would wait for its timeout.
    this.server.on('request', (_request, response) => response.writeHead(404).end());
    this.server.on('upgrade', (request, socket, head) => {
      socket.on('error', () => undefined);
      if (this.refuseUpgrade !== undefined) {
        socket.end(`HTTP/1.1 ${this.refuseUpgrade} No\r\nConnection: close\r\n\r\n`);
        return;
      }
      const token = (request.headers.authorization ?? '').replace('Bearer ', '');
      const [project = '', client = 'ada@laptop'] = token.split(':');
      this.sockets.handleUpgrade(request, socket, head, (ws) =>
        this.accept({ ws, project, client, listen: undefined }),
      );
    });
  }

  /**
   * Starts listening.
   * @param port the port of a previous hub, or 0 for any free port
   */
  async listen(port = 0): Promise<string> {
    await new Promise<void>((resolve) => this.server.listen(port, '127.0.0.1', resolve));
    return this.address;
  }

  get address(): string {
    return `127.0.0.1:${(this.server.address() as AddressInfo).port}`;
  }

  get publishes(): number {
    return this.published.length;
  }

  get sessions(): number {
    return this.openSessions.size;
  }

  get listeners(): number {
    return [...this.openSessions].filter(({ listen }) => listen !== undefined).length;
  }

  get head(): Cursor {
    return this.at(this.log.length);
  }

  /** Releases withheld entries up to this sequence number. */
  holdAt(sequence: number): void {
    this.heldAt = sequence;
    this.feed();
  }

  /** Resolves once every client has answered a ping, which proves that it has completed the WebSocket handshake. */
  async pingAll(): Promise<void> {
    const pongs = [...this.openSessions].map(({ ws }) => once(ws, 'pong'));
    for (const { ws } of this.openSessions) ws.ping();
    await Promise.all(pongs);
  }

  cutAll(): void {
    for (const { ws } of this.openSessions) ws.terminate();
  }

  /** Stalls the current sessions in both directions, like half-open connections. */
  freeze(): void {
    for (const session of this.openSessions) {
      session.listen = undefined;
      session.ws.pause();
    }
  }

  /** Closes every session, as a hub does after revoking a token. */
  closeAll(code: number): void {
    for (const { ws } of this.openSessions) ws.close(code);
  }

  /** Restarts the hub as if it had been restored from an older backup. */
  restore(length: number): void {
    this.cutAll();
    this.log = this.log.slice(0, length);
  }

  async close(): Promise<void> {
    this.cutAll();
    this.sockets.close();
    await new Promise((resolve) => this.server.close(resolve));
  }

  /** Appends entries as if a client of `origin` had published them. */
  append(origin: string, ...entries: readonly PublishedEntry[]): void {
    this.store(origin, 'bob@desk', entries);
    this.feed();
  }

  /** Appends a mark, as if an operator or another user had marked the entries. */
  mark(kind: StoredMark['kind'], ...of: readonly [StoredEntry, ...StoredEntry[]]): void {
    const [{ origin, type }] = of;
    const mark = { kind, origin, type, ids: of.map(({ id }) => id) };
    const sequence = this.log.length + 1;
    const at = new Date().toISOString();
    const line = { id: `mark-${sequence}`, content: 'It was wrong.', origin: 'hub', client: 'operator', timestamp: at };
    const fields = { ...line, type: 'mark', received_at: at, sequence, mark } as const;
    this.log.push(JSON.parse(lineText(sha256, fields, this.head.digest, sequence).text) as StoredEntry);
    this.feed();
  }

  private at(sequence: number): Cursor {
    return { sequence, digest: this.log[sequence - 1]?.digest ?? computeEmptyLogDigest(this.id, sha256) };
  }

  private accept(session: Session): void {
    this.openSessions.add(session);
    const { ws, project, client } = session;
    ws.on('error', () => undefined);
    ws.on('close', () => this.openSessions.delete(session));
    ws.on('message', (data) => this.handle(session, data as Buffer));
    if (this.mute) return;
    const limits = { frame_bytes: 8 << 20, content_bytes: 1 << 20, batch_entries: 64, heartbeat_ms: this.heartbeatMs };
    this.send(session, {
      kind: 'hello',
      versions: this.versions,
      version: this.version,
      hub: this.id,
      role: 'leader',
      instance: '0123456789abcdef',
      head: this.at(Math.min(this.log.length, this.heldAt)),
      limits,
      cluster: this.cluster,
      identity: { kind: 'client', project, client },
      time: new Date(Date.now() + this.clockAheadMs).toISOString(),
    });
  }

  private send({ ws }: Session, message: object): void {
    const text = JSON.stringify(message);
    if (this.cutAfterBytes !== undefined) {
      this.cutAfterBytes -= text.length;
      if (this.cutAfterBytes < 0) {
        this.cutAfterBytes = undefined;
        ws.terminate();
        return;
      }
    }
    ws.send(text);
  }

  private handle(session: Session, data: Buffer): void {
    const message = JSON.parse(data.toString('utf8')) as { readonly kind: string; readonly request: number };
    this.requests.push(message.kind);
    if (this.deaf) return;
    try {
      this.answer(session, parseRequest(this.unknownKinds.includes(message.kind) ? { kind: 'unknown' } : message));
    } catch (error) {
      if (!(error instanceof HubError)) throw error;
      const wire = toWireError(error, error.code as WireCode);
      this.send(session, { kind: 'error', request: message.request, error: wire });
    }
  }

  private answer(session: Session, request: Request): void {
    const number = { request: request.request };
    switch (request.kind) {
      case 'publish':
        this.published.push(performance.now());
        this.refuse();
        this.send(session, {
          kind: 'published',
          ...number,
          results: this.store(session.project, session.client, request.entries),
        });
        this.feed();
        return;
      case 'listen': {
        const scanned = this.check(request.cursor);
        session.listen = { scanned, types: request.types };
        this.send(session, { kind: 'listening', ...number, head: this.head });
        this.feed();
        return;
      }
      case 'sync': {
        const { entries, cursor, more } = this.page(
          this.check(request.cursor),
          request.types,
          this.check(request.to ?? this.head),
        );
        this.send(session, { kind: 'page', ...number, entries, cursor, more });
        return;
      }
      default:
        throw new HubError('forbidden', 'The fake hub does not do that.');
    }
  }

  private refuse(): void {
    const refusal = this.refusals.shift();
    if (refusal === undefined) return;
    const { code, retryAfterMs, message = `test refusal ${code}` } = refusal;
    throw new HubError(code, message, retryAfterMs === undefined ? {} : { retryAfterMs });
  }

  private check(cursor: Cursor | undefined): number {
    if (cursor === undefined) return 0;
    if (this.at(cursor.sequence).digest !== cursor.digest || cursor.sequence > this.log.length) {
      throw new HubError('diverged', 'The cursor is not of this history.');
    }
    return cursor.sequence;
  }

  private store(origin: string, client: string, entries: readonly PublishedEntry[]): PublishResult[] {
    const batch = this.log.length + 1;
    return entries.map(({ id, type, content, timestamp, meta, supersedes }): PublishResult => {
      const known = this.log.find((entry) => entryKey(entry) === entryKey({ origin, id }));
      if (known !== undefined) {
        const same = known.type === type && known.content === content && known.supersedes === supersedes;
        if (same) return { id, sequence: known.sequence, duplicate: true };
        return { id, error: toWireError(new HubError('id_conflict', 'other content'), 'id_conflict') };
      }
      const sequence = this.log.length + 1;
      const received_at = new Date().toISOString();
      const stamped = {
        id,
        type,
        content,
        origin,
        client,
        timestamp,
        received_at,
        sequence,
        ...(meta && { meta }),
        ...(supersedes !== undefined && { supersedes }),
      };
      const { text } = lineText(sha256, stamped, this.head.digest, batch);
      this.log.push(JSON.parse(text) as StoredEntry);
      return { id, sequence, duplicate: false };
    });
  }

  private page(
    after: number,
    types: readonly EntryType[] | undefined,
    to: number,
  ): { entries: StoredEntry[]; cursor: Cursor; more: boolean } {
    const end = Math.min(to, after + this.pageEntries);
    const entries = this.log
      .slice(after, end)
      .filter(({ type, mark }) => mark !== undefined || (types?.includes(type) ?? true));
    return { entries, cursor: this.at(end), more: end < to };
  }

  private feed(): void {
    for (const session of this.openSessions) {
      const { listen } = session;
      const end = Math.min(this.log.length, this.heldAt);
      while (listen !== undefined && listen.scanned < end && session.ws.readyState === session.ws.OPEN) {
        const from = this.repeats ? Math.max(0, listen.scanned - 2) : listen.scanned;
        const { entries, cursor } = this.page(from, listen.types, end);
        this.send(session, { kind: 'entries', cursor, entries });
        if (cursor.sequence <= listen.scanned) break;
        listen.scanned = cursor.sequence;
      }
    }
  }
}
