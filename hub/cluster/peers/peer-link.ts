/** An outgoing connection to one peer. Reconnects automatically until closed. */

import type { IncomingMessage } from 'node:http';
import { WebSocket } from 'ws';
import * as z from 'zod';
import { HubError } from '../../../core/base/errors';
import { tryParseJson } from '../../../core/base/try-parse-json';
import { raceAbort, withTimeout } from '../../../core/machine/deadline';
import { EMPTY_CA_OPTIONS, getPeerKeyPin, isPlainTextError } from '../../../core/machine/tls-pinning';
import { parseHubAddress } from '../../../core/model/protocol/hub-address';
import { fromWireError, type WireError } from '../../../core/model/protocol/responses';
import type { Trust } from '../../../core/model/protocol/token';
import { COMMAND_VERSION } from '../../state/commands';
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
  findVersionMismatch,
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
  readonly findRejectionReason: (peer: PeerIdentity) => string | undefined;
  /** Called when a node that knows the secret has rejected the connection. */
  readonly onRefusedBy?: (peer: PeerIdentity) => void;
  readonly onOpen?: () => void;
  readonly onClose?: () => void;
}

const responseSchema = z.object({ answer: z.int(), body: z.unknown().optional(), error: z.unknown().optional() });

interface PendingRequest {
  readonly resolve: (frame: Frame) => void;
  readonly reject: (error: HubError) => void;
}

const NOT_A_NODE_REASON = 'the server is not a cluster node';

/** Describes a connection error. A server without the peer route is either a single hub or not a hub at all. */
function describeConnectionError(error: Error): string {
  const [, status] = /^Unexpected server response: (404|[1-3]\d\d)$/.exec(error.message) ?? [];
  if (status !== undefined) return `${NOT_A_NODE_REASON} (HTTP ${status})`;
  return isPlainTextError(error) ? 'the server does not use TLS' : error.message;
}

export class PeerLink {
  private ws: WebSocket | undefined;
  private openSocket: WebSocket | undefined;
  private isClosing = false;
  private reconnectDelayMs = RECONNECT_MIN_MS;
  private retryTimer: NodeJS.Timeout | undefined;
  private requestCount = 0;
  private readonly pendingRequests = new Map<number, PendingRequest>();
  /** The reason the last connection or connection attempt ended. */
  private lastDownReason = 'not connected yet';
  /** The reason the current connection is closing. */
  private closeReason: string | undefined;
  /** The peer's command version, if the current attempt has shown that it differs. */
  private closeVersion: number | undefined;
  /** The peer's command version, if the link is down because it differs. */
  otherVersion: number | undefined;

  constructor(private readonly options: PeerLinkOptions) {
    this.dial();
  }

  get isOpen(): boolean {
    return this.openSocket !== undefined;
  }

  get downReason(): string | undefined {
    return this.isOpen ? undefined : this.lastDownReason;
  }

  /** @returns false when the frame was dropped */
  send(frame: Buffer): boolean {
    const { openSocket } = this;
    if (openSocket === undefined || openSocket.bufferedAmount > MAX_UNSENT_BYTES) return false;
    openSocket.send(frame);
    return true;
  }

  /** @throws HubError from the peer, or `unreachable`. The outcome is `refused` only if the request wasn't sent. */
  async request(name: string, body: unknown, parts: readonly Uint8Array[] = [], timeoutMs = 5_000): Promise<Frame> {
    const { openSocket, pendingRequests } = this;
    const { address } = this.options;
    if (openSocket === undefined)
      throw new HubError('unreachable', `${address} is not connected: ${this.lastDownReason}.`);
    const requestNumber = ++this.requestCount;
    const response = new Promise<Frame>((resolve, reject) => pendingRequests.set(requestNumber, { resolve, reject }));
    openSocket.send(encodeFrame({ request: requestNumber, name, body }, parts));
    const createTimeoutError = (): HubError =>
      new HubError('timeout', `${address} did not respond in time.`, { outcome: 'unknown' });
    return withTimeout(timeoutMs, createTimeoutError, undefined, (signal) => raceAbort(signal, response)).finally(
      () => {
        pendingRequests.delete(requestNumber);
      },
    );
  }

  close(): void {
    this.isClosing = true;
    clearTimeout(this.retryTimer);
    this.ws?.terminate();
  }

  private dial(): void {
    const { text: hostAndPort } = parseHubAddress(this.options.address);
    const ws = new WebSocket(`wss://${hostAndPort}${PEER_PATHS[this.options.channel]}`, PEER_SUBPROTOCOL, {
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
    this.closeReason = undefined;

    let trust: Trust = '';
    let liftByteLimit = (): void => undefined;
    ws.once('upgrade', ({ socket }: IncomingMessage) => {
      trust = getPeerKeyPin(socket);
      ws.once('open', () => {
        liftByteLimit = limitUnauthenticatedBytes(socket, () => this.disconnect(ws, NOT_A_NODE_REASON));
      });
    });
    ws.on('error', (error) => (this.closeReason ??= describeConnectionError(error)));

    const handshakeTimer = setTimeout(() => this.disconnect(ws, 'it is not responding'), PEER_HANDSHAKE_MS);
    ws.on('close', () => {
      clearTimeout(handshakeTimer);
      this.handleClose();
    });
    ws.once('message', (data: Buffer) => {
      this.sendProof(ws, data, trust, () => {
        clearTimeout(handshakeTimer);
        liftByteLimit();
      });
    });
  }

  private sendProof(ws: WebSocket, data: Buffer, trust: Trust, onResponse: () => void): void {
    const { secret, channel, identity, commandVersion = COMMAND_VERSION } = this.options;
    try {
      const challenge = challengeSchema.parse(JSON.parse(data.toString('utf8')));
      const proofInput = { channel, dialNonce: createNonce(), acceptNonce: challenge.nonce, trust };
      ws.once('message', (response: Buffer) => {
        onResponse();
        this.checkHandshakeResponse(ws, response, proofInput);
      });
      const mac = computeProof(secret, { ...proofInput, side: 'dial', identity });
      ws.send(JSON.stringify({ nonce: proofInput.dialNonce, identity, mac, commandVersion }));
    } catch {
      this.disconnect(ws, NOT_A_NODE_REASON);
    }
  }

  private checkHandshakeResponse(ws: WebSocket, data: Buffer, proofInput: Omit<ProofInput, 'side' | 'identity'>): void {
    const response = acceptSchema.safeParse(tryParseJson(data.toString('utf8'))).data;
    if (response === undefined) return this.disconnect(ws, NOT_A_NODE_REASON);
    const { mac, identity, refused: rejectionReason, refused_by: refuser } = response;
    const isProved = (proof: string, peer: PeerIdentity): boolean =>
      verifyProof(proof, this.options.secret, { ...proofInput, side: 'accept', identity: peer });
    if (refuser !== undefined && isProved(refuser.mac, refuser.identity)) {
      this.options.onRefusedBy?.(refuser.identity);
      const { identity: peer, commandVersion } = refuser;
      if (commandVersion !== undefined && this.rejectOtherVersion(ws, peer, commandVersion)) return;
    }
    if (mac === undefined || identity === undefined)
      return this.disconnect(ws, rejectionReason ?? 'it rejected the connection');
    if (!isProved(mac, identity)) return this.disconnect(ws, 'it does not know the cluster secret');
    const mismatchReason = this.options.findRejectionReason(identity);
    if (mismatchReason !== undefined) return this.disconnect(ws, mismatchReason);
    if (!this.rejectOtherVersion(ws, identity, response.commandVersion)) this.handleOpen(ws);
  }

  /** @returns whether the expected peer has another version */
  private rejectOtherVersion(ws: WebSocket, peer: PeerIdentity, peerVersion: number): boolean {
    const { identity, address, commandVersion = COMMAND_VERSION, findRejectionReason } = this.options;
    const local = { address: identity.address, commandVersion };
    const reason = findVersionMismatch(local, { address, commandVersion: peerVersion });
    if (reason === undefined || findRejectionReason(peer) !== undefined) return false;
    this.closeVersion = peerVersion;
    this.disconnect(ws, reason);
    return true;
  }

  private disconnect(ws: WebSocket, reason: string): void {
    this.closeReason ??= reason;
    ws.terminate();
  }

  private handleOpen(ws: WebSocket): void {
    this.openSocket = ws;
    this.otherVersion = undefined;
    this.reconnectDelayMs = RECONNECT_MIN_MS;
    watchPeerHeartbeat(ws, 'dial', () => this.disconnect(ws, 'it stopped responding'));
    ws.on('message', (data: Buffer) => this.handleResponse(ws, data));
    this.options.onOpen?.();
  }

  private handleResponse(ws: WebSocket, data: Buffer): void {
    try {
      const { head, parts } = decodeFrame(data);
      const { answer: requestNumber, body, error } = responseSchema.parse(head);
      const pendingRequest = this.pendingRequests.get(requestNumber);
      if (error === undefined) pendingRequest?.resolve({ head: body, parts });
      else pendingRequest?.reject(fromWireError(error as WireError));
    } catch {
      this.disconnect(ws, 'it sent an invalid response');
    }
  }

  private handleClose(): void {
    const wasOpen = this.openSocket !== undefined;
    this.openSocket = undefined;
    const defaultReason = wasOpen
      ? 'the connection was lost'
      : 'it closed the connection; check that it has the same cluster secret';
    this.lastDownReason = this.closeReason ?? defaultReason;
    this.otherVersion = this.closeVersion;
    this.closeVersion = undefined;
    for (const { reject } of this.pendingRequests.values()) {
      reject(new HubError('unreachable', `Lost the connection to ${this.options.address}.`, { outcome: 'unknown' }));
    }
    if (wasOpen) this.options.onClose?.();
    if (this.isClosing) return;
    this.retryTimer = setTimeout(() => this.dial(), this.reconnectDelayMs);
    this.reconnectDelayMs = Math.min(RECONNECT_MAX_MS, this.reconnectDelayMs * 2);
  }
}
