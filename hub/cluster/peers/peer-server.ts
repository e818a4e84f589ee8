/** Accepts connections from peers that know the cluster's secret and belong to this cluster. */

import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { type WebSocket, WebSocketServer } from 'ws';
import { HubError, toWireCode } from '../../../core/base/errors';
import { toWireError } from '../../../core/model/protocol/responses';
import type { Trust } from '../../../core/model/protocol/token';
import { RejectionLog } from '../../monitoring/logger';
import { COMMAND_VERSION } from '../../state/commands';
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

export interface PeerResponse {
  readonly body: unknown;
  readonly parts?: readonly Uint8Array[];
}

export interface PeerServerDeps {
  readonly secret: string;
  readonly identity: PeerIdentity;
  readonly commandVersion?: number | undefined;
  readonly getTrust: () => Trust;
  /** @returns the reason to reject this peer, or undefined to accept it */
  readonly findRejectionReason: (peer: PeerIdentity) => string | undefined;
  readonly onMessage: (message: Message, from: PeerIdentity) => void;
  /** @throws HubError, which is sent back to the peer */
  readonly handleRequest: (name: string, body: unknown, parts: Frame['parts']) => Promise<PeerResponse>;
  /** Called when a peer's control connection closes or is lost. */
  readonly onClose: (peer: PeerIdentity) => void;
  readonly warn: (message: string) => void;
  readonly crash: (error: unknown) => void;
}

type Challenge = Pick<ProofInput, 'channel' | 'acceptNonce' | 'trust'>;

function getChannel(url: string | undefined): PeerChannel | undefined {
  if (url === PEER_PATHS.control) return 'control';
  return url === PEER_PATHS.bulk ? 'bulk' : undefined;
}

export const isPeerPath = (url: string | undefined): boolean => getChannel(url) !== undefined;

export class PeerServer {
  private readonly server = new WebSocketServer({
    noServer: true,
    perMessageDeflate: false,
    maxPayload: MAX_PEER_FRAME_BYTES,
    handleProtocols: (protocols) => (protocols.has(PEER_SUBPROTOCOL) ? PEER_SUBPROTOCOL : false),
  });

  private readonly rejections: RejectionLog;
  private isClosing = false;

  constructor(private readonly deps: PeerServerDeps) {
    this.rejections = new RejectionLog(({ from, reason, count }) =>
      deps.warn(`Rejected a peer at ${from}${count === 1 ? '' : ` ${count} more times`}: ${reason}`),
    );
  }

  close(): void {
    this.isClosing = true;
    for (const ws of this.server.clients) ws.terminate();
    this.rejections.close();
  }

  /** @param onAuthenticated called once the peer has authenticated */
  upgrade(request: IncomingMessage, stream: Duplex, head: Buffer, onAuthenticated: () => void): void {
    const channel = getChannel(request.url);
    if (this.isClosing || channel === undefined) {
      stream.destroy();
      return;
    }
    const remoteAddress = request.socket.remoteAddress ?? '';
    this.server.handleUpgrade(request, stream, head, (ws) => {
      ws.on('error', () => ws.terminate());
      const reject = (reason: string): void => {
        this.rejections.record(remoteAddress, reason);
        ws.terminate();
      };

      const liftByteLimit = limitUnauthenticatedBytes(stream, () => reject('too much data before authentication'));
      const handshakeTimer = setTimeout(() => ws.terminate(), PEER_HANDSHAKE_MS);
      const challenge = { channel, acceptNonce: createNonce(), trust: this.deps.getTrust() };

      ws.once('message', (data: Buffer) => {
        clearTimeout(handshakeTimer);
        liftByteLimit();
        try {
          const peer = this.checkDial(ws, challenge, data, remoteAddress);
          if (peer === undefined) return;
          onAuthenticated();
          this.serve(ws, channel, peer);
        } catch (error) {
          reject(error instanceof HubError ? error.message : 'invalid handshake');
        }
      });
      ws.send(JSON.stringify({ nonce: challenge.acceptNonce }));
    });
  }

  /** @returns the peer's identity, or undefined if the peer authenticated but was then rejected and told why */
  private checkDial(
    ws: WebSocket,
    challenge: Challenge,
    data: Buffer,
    remoteAddress: string,
  ): PeerIdentity | undefined {
    const { secret, identity, commandVersion = COMMAND_VERSION, findRejectionReason } = this.deps;
    const dialMessage = dialSchema.parse(JSON.parse(data.toString('utf8')));
    const proofInput = { ...challenge, dialNonce: dialMessage.nonce };
    if (!verifyProof(dialMessage.mac, secret, { ...proofInput, side: 'dial', identity: dialMessage.identity })) {
      throw new HubError('unauthenticated', 'wrong cluster secret');
    }
    const mac = computeProof(secret, { ...proofInput, side: 'accept', identity });
    const rejectionReason =
      findRejectionReason(dialMessage.identity) ??
      findVersionMismatch(
        { address: identity.address, commandVersion },
        { address: dialMessage.identity.address, commandVersion: dialMessage.commandVersion },
      );
    if (rejectionReason !== undefined) {
      this.rejections.record(remoteAddress, rejectionReason);
      ws.send(JSON.stringify({ refused: rejectionReason, refused_by: { mac, identity, commandVersion } }));
      ws.close();
      return undefined;
    }
    ws.send(JSON.stringify({ mac, identity, commandVersion }));
    return dialMessage.identity;
  }

  private serve(ws: WebSocket, channel: PeerChannel, peer: PeerIdentity): void {
    watchPeerHeartbeat(ws, 'accept', () => ws.terminate());
    ws.on('message', (data: Buffer) => this.handleFrame(ws, data, peer));
    ws.on('close', () => {
      if (channel === 'control' && !this.isClosing) this.deps.onClose(peer);
    });
  }

  private handleFrame(ws: WebSocket, data: Buffer, peer: PeerIdentity): void {
    try {
      const { head, parts } = decodeFrame(data);
      if (typeof head !== 'object' || head === null) throw new HubError('invalid', 'missing frame header');
      if ('raft' in head) {
        const message = decodeMessage(head.raft, parts);
        if (message.from !== peer.node) throw new HubError('invalid', `it sent a message as node ${message.from}`);
        this.deps.onMessage(message, peer);
      } else if ('request' in head && 'name' in head && typeof head.name === 'string') {
        const responsePromise = this.deps.handleRequest(head.name, 'body' in head ? head.body : undefined, parts);
        void this.respond(ws, Number(head.request), responsePromise);
      }
    } catch (error) {
      if (!(error instanceof HubError)) {
        this.deps.crash(error);
        return;
      }
      this.rejections.record(peer.address, error.message);
      ws.terminate();
    }
  }

  private async respond(ws: WebSocket, requestNumber: number, responsePromise: Promise<PeerResponse>): Promise<void> {
    try {
      const { body, parts } = await responsePromise;
      ws.send(encodeFrame({ answer: requestNumber, body }, parts), () => undefined);
    } catch (error) {
      if (!(error instanceof HubError)) this.deps.crash(error);
      else {
        const wireError = toWireError(error, toWireCode(error.code));
        ws.send(encodeFrame({ answer: requestNumber, error: wireError }), () => undefined);
      }
    }
  }
}
