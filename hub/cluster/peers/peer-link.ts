/** An outgoing connection to one peer. Reconnects automatically until closed. */
import type { IncomingMessage } from 'node:http';
import { WebSocket } from 'ws';
import * as z from 'zod';
import { HubError } from '../../../core/base/errors';
import { parseHubAddress } from '../../../core/protocol/hub-address';
import { raceAbort, withTimeout } from '../../../core/machine/deadline';
import { EMPTY_CA_OPTIONS, getPeerKeyPin } from '../../../core/machine/tls-pinning';
import type { Trust } from '../../../core/protocol/token';
import { fromWireError, type WireError } from '../../../core/protocol/responses';
import { tryParseJson } from '../../../core/base/try-parse-json';
import {
  decodeFrame,
  encodeFrame,
  type Frame,
  MAX_PEER_FRAME_BYTES,
  PEER_HANDSHAKE_MS,
  watchPeerHeartbeat,
} from './frame';
import {
  acceptSchema,
  challengeSchema,
  limitUnauthenticatedBytes,
  verifyProof,
  createNonce,
  PEER_PATHS,
  PEER_SUBPROTOCOL,
  type PeerChannel,
  type PeerIdentity,
  computeProof,
  type ProofInput,
} from './handshake';

const RECONNECT_MIN_MS = 50;
const RECONNECT_MAX_MS = 500;
/** Raft messages are dropped once this many bytes are buffered. The consensus core retransmits them. */
const MAX_UNSENT_BYTES = 32 * 1024 * 1024;

export interface PeerLinkOptions {
  readonly address: string;
  readonly channel: PeerChannel;
  readonly secret: string;
  readonly identity: PeerIdentity;
  readonly commandVersion?: number | undefined;
  /** @returns the reason to reject the responding node, or undefined if it is the expected peer */
  readonly check: (peer: PeerIdentity, commandVersion: number) => string | undefined;
  readonly opened?: () => void;
  readonly closed?: () => void;
}

const answerSchema = z.object({ answer: z.int(), body: z.unknown().optional(), error: z.unknown().optional() });

interface Waiting {
  readonly resolve: (frame: Frame) => void;
  readonly reject: (error: HubError) => void;
}

const NO_NODE = 'the server is not a cluster node';

/** Describes a connection error. A server without the peer route is either a single hub or not a hub at all. */
function whyNot(error: Error): string {
  const [, status] = /^Unexpected server response: (404|[1-3]\d\d)$/.exec(error.message) ?? [];
  if (status !== undefined) return `${NO_NODE} (HTTP ${status})`;
  return error.message.includes('wrong version number') ? 'the server does not use TLS' : error.message;
}

export class PeerLink {
  private ws: WebSocket | undefined;
  private ready: WebSocket | undefined;
  private closing = false;
  private delayMs = RECONNECT_MIN_MS;
  private retry: NodeJS.Timeout | undefined;
  private requests = 0;
  private readonly waiting = new Map<number, Waiting>();
  /** The reason the last connection or connection attempt ended. */
  private why = 'not connected yet';
  /** The reason the current connection is closing. */
  private reason: string | undefined;
  /** The newest command version that the peer supports. Undefined until the first connection. */
  peerVersion: number | undefined;

  constructor(private readonly options: PeerLinkOptions) {
    this.dial();
  }

  get isOpen(): boolean {
    return this.ready !== undefined;
  }

  get downReason(): string | undefined {
    return this.isOpen ? undefined : this.why;
  }

  /** @returns false when the frame was dropped */
  send(frame: Buffer): boolean {
    const { ready } = this;
    if (ready === undefined || ready.bufferedAmount > MAX_UNSENT_BYTES) return false;
    ready.send(frame);
    return true;
  }

  /** @throws HubError from the peer, or `unreachable`. The outcome is `refused` only if the request wasn't sent. */
  async request(name: string, body: unknown, parts: readonly Uint8Array[] = [], timeoutMs = 5_000): Promise<Frame> {
    const { ready, waiting } = this;
    const { address } = this.options;
    if (ready === undefined) throw new HubError('unreachable', `${address} is not connected: ${this.why}.`);
    const request = ++this.requests;
    const answer = new Promise<Frame>((resolve, reject) => waiting.set(request, { resolve, reject }));
    ready.send(encodeFrame({ request, name, body }, parts));
    const late = (): HubError => new HubError('timeout', `${address} did not respond in time.`, { outcome: 'unknown' });
    return withTimeout(timeoutMs, late, undefined, (signal) => raceAbort(signal, answer)).finally(() => {
      waiting.delete(request);
    });
  }

  close(): void {
    this.closing = true;
    clearTimeout(this.retry);
    this.ws?.terminate();
  }

  private dial(): void {
    const { text } = parseHubAddress(this.options.address);
    const ws = new WebSocket(`wss://${text}${PEER_PATHS[this.options.channel]}`, PEER_SUBPROTOCOL, {
      perMessageDeflate: false,
      maxPayload: MAX_PEER_FRAME_BYTES,
      handshakeTimeout: PEER_HANDSHAKE_MS,
      followRedirects: false,
      // No CA is needed, because both handshake proofs cover the TLS key. The peer presents the hub key when the
      // connection doesn't use SNI.
      ...EMPTY_CA_OPTIONS,
      rejectUnauthorized: false,
      ...({ servername: '' } as object),
    });
    this.ws = ws;
    this.reason = undefined;
    let trust: Trust = '';
    let proved = (): void => undefined;
    ws.once('upgrade', ({ socket }: IncomingMessage) => {
      trust = getPeerKeyPin(socket);
      ws.once('open', () => {
        proved = limitUnauthenticatedBytes(socket, () => this.giveUp(ws, NO_NODE));
      });
    });
    ws.on('error', (error) => (this.reason ??= whyNot(error)));
    const late = setTimeout(() => this.giveUp(ws, 'it is not responding'), PEER_HANDSHAKE_MS);
    ws.on('close', () => {
      clearTimeout(late);
      this.down();
    });
    ws.once('message', (data: Buffer) => {
      this.prove(ws, data, trust, () => {
        clearTimeout(late);
        proved();
      });
    });
  }

  private prove(ws: WebSocket, data: Buffer, trust: Trust, done: () => void): void {
    const { secret, channel, identity, commandVersion } = this.options;
    try {
      const challenge = challengeSchema.parse(JSON.parse(data.toString('utf8')));
      const common = { channel, dialNonce: createNonce(), acceptNonce: challenge.nonce, trust };
      ws.once('message', (answer: Buffer) => {
        done();
        this.checkAnswer(ws, answer, common);
      });
      const mac = computeProof(secret, { ...common, side: 'dial', identity });
      ws.send(JSON.stringify({ nonce: common.dialNonce, identity, mac, commandVersion }));
    } catch {
      this.giveUp(ws, NO_NODE);
    }
  }

  private checkAnswer(ws: WebSocket, data: Buffer, common: Omit<ProofInput, 'side' | 'identity'>): void {
    const answer = acceptSchema.safeParse(tryParseJson(data.toString('utf8'))).data;
    if (answer === undefined) return this.giveUp(ws, NO_NODE);
    const { mac, identity, refused } = answer;
    if (mac === undefined || identity === undefined) return this.giveUp(ws, refused ?? 'it rejected the connection');
    if (!verifyProof(mac, this.options.secret, { ...common, side: 'accept', identity })) {
      return this.giveUp(ws, 'it does not know the cluster secret');
    }
    const wrong = this.options.check(identity, answer.commandVersion);
    if (wrong !== undefined) return this.giveUp(ws, wrong);
    this.peerVersion = answer.commandVersion;
    this.up(ws);
  }

  private giveUp(ws: WebSocket, why: string): void {
    this.reason ??= why;
    ws.terminate();
  }

  private up(ws: WebSocket): void {
    this.ready = ws;
    this.delayMs = RECONNECT_MIN_MS;
    watchPeerHeartbeat(ws, 'dial', () => this.giveUp(ws, 'it stopped responding'));
    ws.on('message', (data: Buffer) => this.takeAnswer(ws, data));
    this.options.opened?.();
  }

  private takeAnswer(ws: WebSocket, data: Buffer): void {
    try {
      const { head, parts } = decodeFrame(data);
      const { answer, body, error } = answerSchema.parse(head);
      const waiting = this.waiting.get(answer);
      if (error === undefined) waiting?.resolve({ head: body, parts });
      else waiting?.reject(fromWireError(error as WireError));
    } catch {
      this.giveUp(ws, 'it sent an invalid response');
    }
  }

  private down(): void {
    const wasReady = this.ready !== undefined;
    this.ready = undefined;
    const unnamed = wasReady
      ? 'the connection was lost'
      : 'it closed the connection; check that it has the same cluster secret';
    this.why = this.reason ?? unnamed;
    for (const { reject } of this.waiting.values()) {
      reject(new HubError('unreachable', `Lost the connection to ${this.options.address}.`, { outcome: 'unknown' }));
    }
    if (wasReady) this.options.closed?.();
    if (this.closing) return;
    this.retry = setTimeout(() => this.dial(), this.delayMs);
    this.delayMs = Math.min(RECONNECT_MAX_MS, this.delayMs * 2);
  }
}
