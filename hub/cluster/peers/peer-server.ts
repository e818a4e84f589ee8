/** Accepts connections from peers that know the cluster's secret and belong to this cluster. */
import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { type WebSocket, WebSocketServer } from 'ws';
import { HubError, toWireCode } from '../../../core/base/errors';
import type { Trust } from '../../../core/protocol/token';
import { toWireError } from '../../../core/protocol/responses';
import { RejectionLog } from '../../monitoring/logger';
import type { Message } from '../raft/message';
import {
  decodeFrame,
  decodeMessage,
  encodeFrame,
  type Frame,
  MAX_PEER_FRAME_BYTES,
  PEER_HANDSHAKE_MS,
  watchPeerHeartbeat,
} from './frame';
import {
  dialSchema,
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

export interface PeerResponse {
  readonly body: unknown;
  readonly parts?: readonly Uint8Array[];
}

export interface PeerServerDeps {
  readonly secret: string;
  readonly identity: PeerIdentity;
  readonly commandVersion?: number | undefined;
  readonly trust: () => Trust;
  /** @returns the reason to reject this peer, or undefined to accept it */
  readonly refusal: (peer: PeerIdentity, commandVersion: number) => string | undefined;
  readonly message: (message: Message, from: PeerIdentity) => void;
  /** @throws HubError, which is sent back to the peer */
  readonly request: (name: string, body: unknown, parts: Frame['parts']) => Promise<PeerResponse>;
  /** Called when a peer's control connection closes or is lost. */
  readonly closed: (peer: PeerIdentity) => void;
  readonly warn: (message: string) => void;
  readonly crash: (error: unknown) => void;
}

type Challenge = Pick<ProofInput, 'channel' | 'acceptNonce' | 'trust'>;

const channelOf = (url: string | undefined): PeerChannel | undefined =>
  url === PEER_PATHS.control ? 'control' : url === PEER_PATHS.bulk ? 'bulk' : undefined;

export const isPeerPath = (url: string | undefined): boolean => channelOf(url) !== undefined;

export class PeerServer {
  private readonly server = new WebSocketServer({
    noServer: true,
    perMessageDeflate: false,
    maxPayload: MAX_PEER_FRAME_BYTES,
    handleProtocols: (offered) => (offered.has(PEER_SUBPROTOCOL) ? PEER_SUBPROTOCOL : false),
  });

  private readonly refusals: RejectionLog;
  private closing = false;

  constructor(private readonly parts: PeerServerDeps) {
    this.refusals = new RejectionLog(({ from, why, times }) =>
      parts.warn(`Rejected a peer at ${from}${times === 1 ? '' : ` ${times} more times`}: ${why}`),
    );
  }

  close(): void {
    this.closing = true;
    for (const ws of this.server.clients) ws.terminate();
    this.refusals.close();
  }

  /** @param admitted called once the peer has authenticated */
  upgrade(request: IncomingMessage, stream: Duplex, head: Buffer, admitted: () => void): void {
    const channel = channelOf(request.url);
    if (this.closing || channel === undefined) {
      stream.destroy();
      return;
    }
    const from = request.socket.remoteAddress ?? '';
    this.server.handleUpgrade(request, stream, head, (ws) => {
      ws.on('error', () => ws.terminate());
      const refuse = (why: string): void => {
        this.refusals.record(from, why);
        ws.terminate();
      };
      const proved = limitUnauthenticatedBytes(stream, () => refuse('too much data before authentication'));
      const late = setTimeout(() => ws.terminate(), PEER_HANDSHAKE_MS);
      const given = { channel, acceptNonce: createNonce(), trust: this.parts.trust() };
      ws.once('message', (data: Buffer) => {
        clearTimeout(late);
        proved();
        try {
          const peer = this.checkDial(ws, given, data, from);
          if (peer === undefined) return;
          admitted();
          this.serve(ws, channel, peer);
        } catch (error) {
          refuse(error instanceof HubError ? error.message : 'invalid handshake');
        }
      });
      ws.send(JSON.stringify({ nonce: given.acceptNonce }));
    });
  }

  /** @returns the peer's identity, or undefined if the peer authenticated but was then rejected and told why */
  private checkDial(ws: WebSocket, given: Challenge, data: Buffer, from: string): PeerIdentity | undefined {
    const { secret, identity, commandVersion, refusal } = this.parts;
    const dial = dialSchema.parse(JSON.parse(data.toString('utf8')));
    const common = { ...given, dialNonce: dial.nonce };
    if (!verifyProof(dial.mac, secret, { ...common, side: 'dial', identity: dial.identity })) {
      throw new HubError('unauthenticated', 'wrong cluster secret');
    }
    const refused = refusal(dial.identity, dial.commandVersion);
    if (refused !== undefined) {
      this.refusals.record(from, refused);
      ws.send(JSON.stringify({ refused }));
      ws.close();
      return undefined;
    }
    const mac = computeProof(secret, { ...common, side: 'accept', identity });
    ws.send(JSON.stringify({ mac, identity, commandVersion }));
    return dial.identity;
  }

  private serve(ws: WebSocket, channel: PeerChannel, peer: PeerIdentity): void {
    watchPeerHeartbeat(ws, 'accept', () => ws.terminate());
    ws.on('message', (data: Buffer) => this.take(ws, data, peer));
    ws.on('close', () => {
      if (channel === 'control' && !this.closing) this.parts.closed(peer);
    });
  }

  private take(ws: WebSocket, data: Buffer, peer: PeerIdentity): void {
    try {
      const { head, parts } = decodeFrame(data);
      if (typeof head !== 'object' || head === null) throw new HubError('invalid', 'missing frame header');
      if ('raft' in head) {
        const message = decodeMessage(head.raft, parts);
        if (message === undefined) return;
        if (message.from !== peer.node) throw new HubError('invalid', `it sent a message as node ${message.from}`);
        this.parts.message(message, peer);
      } else if ('request' in head && 'name' in head && typeof head.name === 'string') {
        const asked = this.parts.request(head.name, 'body' in head ? head.body : undefined, parts);
        void this.answer(ws, Number(head.request), asked);
      }
    } catch (error) {
      if (!(error instanceof HubError)) {
        this.parts.crash(error);
        return;
      }
      this.refusals.record(peer.address, error.message);
      ws.terminate();
    }
  }

  private async answer(ws: WebSocket, request: number, asked: Promise<PeerResponse>): Promise<void> {
    try {
      const { body, parts } = await asked;
      ws.send(encodeFrame({ answer: request, body }, parts), () => undefined);
    } catch (error) {
      if (!(error instanceof HubError)) this.parts.crash(error);
      else {
        const told = toWireError(error, toWireCode(error.code));
        ws.send(encodeFrame({ answer: request, error: told }), () => undefined);
      }
    }
  }
}
