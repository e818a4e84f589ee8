/** A peer link that is down reports why it closed. A link that is up doesn't report a reason. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import http from 'node:http';
import https from 'node:https';
import type { AddressInfo, Socket } from 'node:net';
import { WebSocketServer } from 'ws';
import {
  computeProof,
  createNonce,
  dialSchema,
  PEER_SUBPROTOCOL,
  type PeerIdentity,
} from '../../../../../hub/cluster/peers/handshake';
import { PeerLink } from '../../../../../hub/cluster/peers/peer-link';
import { PeerServer } from '../../../../../hub/cluster/peers/peer-server';
import { addTls } from '../../../../../hub/network/tls-certificate';
import { TEST_KEY } from '../../../../support/certificates';
import { freePort } from '../../../../support/ports';
import { until } from '../../../../support/processes';

const SECRET = '5ec2e7'.repeat(10);
const DEADLINE_MS = 30_000;

/**
 * Starts a peer with the given secret.
 * @returns a function that closes all connections and the port
 */
async function peerAt(
  port: number,
  secret: string,
  warn: (message: string) => void = () => undefined,
  dialled: () => void = () => undefined,
): Promise<() => Promise<void>> {
  const door = new PeerServer({
    secret,
    identity: { cluster: 'c', node: 2, uid: 'u-2', address: '' },
    getTrust: () => TEST_KEY.trust,
    findRejectionReason: () => undefined,
    onMessage: () => undefined,
    onClose: () => undefined,
    warn,
    handleRequest: () => Promise.reject(new Error('nobody asks')),
    crash: () => undefined,
  });
  const server = http.createServer();
  addTls(server, TEST_KEY);
  const sockets = new Set<Socket>();
  server.on('connection', (socket: Socket) => sockets.add(socket));
  server.on('upgrade', (request, stream, head) => {
    dialled();
    door.upgrade(request, stream, head, () => undefined);
  });
  await new Promise<void>((resolve) => server.listen(port, '127.0.0.1', resolve));
  return async () => {
    const closed = new Promise((resolve) => server.close(resolve));
    for (const socket of sockets) socket.destroy();
    await closed;
  };
}

describe('a peer link', function () {
  this.timeout(2 * DEADLINE_MS);

  it('reports the latest error while it is down, and none while it is up', async () => {
    const port = await freePort();
    const link = new PeerLink({
      address: `127.0.0.1:${port}`,
      channel: 'bulk',
      secret: SECRET,
      findRejectionReason: () => undefined,
      identity: { cluster: 'c', node: 1, uid: 'u-1', address: '' },
    });
    const says = (what: RegExp): Promise<unknown> =>
      until(String(what), () => what.test(link.downReason ?? 'nothing'), DEADLINE_MS);
    try {
      await says(/ECONNREFUSED/);
      const stranger = await peerAt(port, 'x'.repeat(40));
      await says(/closed the connection; check that it has the same cluster secret/);
      await stranger();
      await says(/ECONNREFUSED/);
      const peer = await peerAt(port, SECRET);
      await until('it is up', () => link.isOpen, DEADLINE_MS);
      assert.equal(link.downReason, undefined);
      await peer();
      await until('it is down', () => !link.isOpen, DEADLINE_MS);
      assert.equal(link.downReason, 'the connection was lost');
      await says(/ECONNREFUSED/);
    } finally {
      link.close();
    }
  });

  it('with the wrong secret is reported once by the node it dials, however often it retries', async () => {
    const port = await freePort();
    const said: string[] = [];
    let dials = 0;
    const stop = await peerAt(
      port,
      SECRET,
      (message) => said.push(message),
      () => dials++,
    );
    const link = new PeerLink({
      address: `127.0.0.1:${port}`,
      channel: 'bulk',
      secret: 'x'.repeat(40),
      findRejectionReason: () => undefined,
      identity: { cluster: 'c', node: 1, uid: 'u-1', address: '' },
    });
    try {
      await until('it has dialled again and again', () => dials >= 5, DEADLINE_MS);
      assert.deepEqual(said, ['Rejected a peer at 127.0.0.1: wrong cluster secret']);
    } finally {
      link.close();
      await stop();
    }
  });

  it('believes who refused it only with a proof of the cluster secret', async () => {
    const identity = { cluster: 'recovered', node: 2, uid: 'u-2', address: '' };
    for (const [secret, expected] of [
      [SECRET, [identity]],
      ['guessed', []],
    ] as const) {
      const server = https.createServer(TEST_KEY).listen(0, '127.0.0.1');
      await once(server, 'listening');
      new WebSocketServer({ server, handleProtocols: () => PEER_SUBPROTOCOL }).on('connection', (ws) => {
        const acceptNonce = createNonce();
        ws.send(JSON.stringify({ nonce: acceptNonce }));
        ws.once('message', (data: Buffer) => {
          const dialNonce = dialSchema.parse(JSON.parse(data.toString())).nonce;
          const input = {
            side: 'accept',
            channel: 'bulk',
            dialNonce,
            acceptNonce,
            identity,
            trust: TEST_KEY.trust,
          } as const;
          ws.send(JSON.stringify({ refused: 'no', refused_by: { identity, mac: computeProof(secret, input) } }));
        });
      });
      const refusers: PeerIdentity[] = [];
      const link = new PeerLink({
        address: `127.0.0.1:${(server.address() as AddressInfo).port}`,
        channel: 'bulk',
        secret: SECRET,
        identity: { cluster: 'c', node: 1, uid: 'u-1', address: '' },
        findRejectionReason: () => undefined,
        onRefusedBy: (peer) => refusers.push(peer),
      });
      await until('it is refused', () => link.downReason === 'no', DEADLINE_MS).finally(() => {
        link.close();
        server.close();
      });
      assert.deepEqual(refusers.slice(0, 1), expected);
    }
  });
});
