/**
 * Tests which peers can connect to a cluster node over TLS, and which messages the node accepts from them. Every
 * message in these tests either requires the cluster secret or is rejected.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import https from 'node:https';
import type net from 'node:net';
import path from 'node:path';
import tls from 'node:tls';
import { WebSocket, WebSocketServer } from 'ws';
import { getPeerKeyPin } from '../../core/machine/tls-pinning';
import type { Trust } from '../../core/model/protocol/token';
import { encodeFrame, encodeMessage } from '../../hub/cluster/peers/frame';
import {
  createNonce,
  PEER_PATHS,
  PEER_SUBPROTOCOL,
  computeProof,
  type PeerIdentity,
  type ProofInput,
} from '../../hub/cluster/peers/handshake';
import { PeerLink } from '../../hub/cluster/peers/peer-link';
import { COMMAND_VERSION } from '../../hub/state/commands';
import { makeAuthority, makePair, TEST_KEY } from '../support/certificates';
import { startCluster, type ClusterNode, type TestCluster } from '../support/cluster-processes';
import { hubCommand, readJson } from '../support/hub-log';
import { removeTempDirs, tempDir, until } from '../support/processes';

interface Status {
  readonly status: { readonly problems: readonly string[] };
  readonly peers: readonly { readonly reachable: boolean; readonly role?: string }[];
}

/** Builds the connecting side's response to the challenge. */
type Dial = (acceptNonce: string, trust: Trust) => object;

describe('cluster peer authentication', () => {
  let cluster: TestCluster;
  let node: ClusterNode;
  let secret = '';
  /** The identity of another node in the cluster. */
  let other: PeerIdentity;

  before(async () => {
    cluster = await startCluster(3);
    const [first, second] = cluster.nodes;
    assert.ok(first !== undefined && second !== undefined);
    node = first;
    secret = fs.readFileSync(cluster.secretFile, 'utf8').trim();
    const { uid, address, joined } = readJson(path.join(second.dataDir, 'raft', 'node.json')) as unknown as {
      uid: string;
      address: string;
      joined: { cluster: string; node: number };
    };
    other = { uid, address, ...joined };
    await until('one leads', async () => (await statusOf(first)).peers.some(({ role }) => role === 'leader'), 30_000);
  });
  after(async () => {
    await Promise.all(cluster.nodes.map(({ hub }) => hub.kill9()));
    removeTempDirs();
  });

  async function statusOf(asked: ClusterNode): Promise<Status> {
    return JSON.parse((await hubCommand(asked.dataDir, 'status', '--json')).stdout) as Status;
  }

  const allReachable = async (): Promise<boolean> => (await statusOf(node)).peers.every(({ reachable }) => reachable);
  const said = (): string => node.hub.process.stderr();
  const proved = (of: Partial<ProofInput> & Pick<ProofInput, 'acceptNonce' | 'trust'>, key = secret): object => {
    const dialNonce = createNonce();
    const identity = of.identity ?? other;
    const mac = computeProof(key, { side: 'dial', channel: 'bulk', dialNonce, identity, ...of });
    return { nonce: of.dialNonce ?? dialNonce, identity, mac, commandVersion: COMMAND_VERSION };
  };

  /**
   * Responds to the challenge once, and leaves the connection open unless the node closes it.
   * @returns the node's reply
   */
  async function dial(say: Dial): Promise<{ ws: WebSocket; answer: Promise<Record<string, unknown> | undefined> }> {
    const ws = new WebSocket(`wss://${node.address}${PEER_PATHS.bulk}`, PEER_SUBPROTOCOL, {
      rejectUnauthorized: false,
    });
    let trust = '';
    ws.once('upgrade', ({ socket }) => (trust = getPeerKeyPin(socket)));
    ws.on('error', () => undefined);
    const next = (): Promise<Record<string, unknown> | undefined> =>
      new Promise((resolve) => {
        ws.once('message', (data: Buffer) => resolve(JSON.parse(data.toString('utf8')) as Record<string, unknown>));
        ws.once('close', () => resolve(undefined));
      });
    const challenge = await next();
    const answer = next();
    ws.send(JSON.stringify(say(String(challenge?.['nonce']), trust)));
    return { ws, answer };
  }

  /** Returns the node's reply, or undefined if the node closed the connection without replying. */
  async function answerTo(say: Dial): Promise<Record<string, unknown> | undefined> {
    const { ws, answer } = await dial(say);
    const told = await answer;
    ws.terminate();
    return told;
  }

  it('nodes connect over TLS, and a peer that knows the secret receives a proof in return', async () => {
    await until('all see each other', allReachable, 30_000);
    const told = await answerTo((acceptNonce, trust) => proved({ acceptNonce, trust }));
    assert.match(String(told?.['mac']), /^[0-9a-f]{64}$/);
  });

  it('ignores a wrong secret, a replayed or reflected proof, and a proof for another certificate or channel', async () => {
    const wrong = await answerTo((acceptNonce, trust) => proved({ acceptNonce, trust }, 'x'.repeat(40)));
    let heard: object = {};
    const first = await answerTo((acceptNonce, trust) => (heard = proved({ acceptNonce, trust })));
    assert.ok(first?.['mac'] !== undefined, 'what is repeated was good once');
    const repeated = await answerTo(() => heard);
    const reflected = await answerTo((acceptNonce, trust) => proved({ acceptNonce, trust, side: 'accept' }));
    const elsewhere = await answerTo((acceptNonce) => proved({ acceptNonce, trust: 'AB:CD' }));
    const clear = await answerTo((acceptNonce) => proved({ acceptNonce, trust: '' }));
    const channel = await answerTo((acceptNonce, trust) => proved({ acceptNonce, trust, channel: 'control' }));
    const nonsense = await answerTo(() => ({ hello: 'hub' }));
    assert.deepEqual(
      [wrong, repeated, reflected, elsewhere, clear, channel, nonsense],
      Array.from({ length: 7 }, () => undefined),
    );
    // Each reason is logged once, even after many attempts, so that rejected peers cannot fill the log.
    for (const why of ['wrong cluster secret', 'invalid handshake']) {
      await until('the log names it', () => said().includes(`Rejected a peer at 127.0.0.1: ${why}`));
      assert.equal(said().split(`Rejected a peer at 127.0.0.1: ${why}`).length, 2);
    }
  });

  it("limits an unauthenticated peer's frames to the size of a proof, whichever side connected", async () => {
    const ws = new WebSocket(`wss://${node.address}${PEER_PATHS.bulk}`, PEER_SUBPROTOCOL, {
      rejectUnauthorized: false,
    });
    ws.on('error', () => undefined);
    const hungUp = new Promise((resolve) => ws.once('close', resolve));
    await new Promise((resolve) => ws.once('open', resolve));
    // An authenticated peer may send a frame of any length. Before authentication, the node does not wait for the end
    // of a long frame.
    ws.send(Buffer.alloc(1024 * 1024), { fin: false });
    await until('the log names it', () => said().includes('too much data before authentication'));
    await hungUp;

    const server = https.createServer({ cert: TEST_KEY.cert, key: TEST_KEY.key }).listen(0, '127.0.0.1');
    const place = new WebSocketServer({ server, handleProtocols: () => PEER_SUBPROTOCOL });
    let closed = 0;
    place.on('connection', (socket) => {
      socket.on('close', () => closed++);
      socket.on('error', () => undefined);
      socket.send(Buffer.alloc(1024 * 1024), { fin: false });
    });
    await new Promise((resolve) => place.once('listening', resolve));
    const { port } = place.address() as net.AddressInfo;
    const common = { channel: 'bulk', secret, identity: other, findRejectionReason: () => undefined } as const;
    const link = new PeerLink({ ...common, address: `127.0.0.1:${port}` });
    try {
      await until('it was tried twice', () => closed > 1);
      assert.equal(link.downReason, 'the server is not a cluster node');
    } finally {
      link.close();
      place.close();
      server.close();
    }
  });

  it('tells a node from another cluster, or with another data directory, why it is rejected', async () => {
    const ask = (identity: PeerIdentity) => answerTo((acceptNonce, trust) => proved({ acceptNonce, trust, identity }));
    const foreign = await ask({ ...other, cluster: '11111111-1111-4111-8111-111111111111' });
    assert.match(String(foreign?.['refused']), /another cluster/);
    const wiped = await ask({ ...other, uid: '11111111-1111-4111-8111-111111111111' });
    assert.match(String(wiped?.['refused']), /has a different data directory/);
    assert.equal(foreign?.['mac'] ?? wiped?.['mac'], undefined);
  });

  it('rejects a man in the middle that relays the traffic but lacks the certificate', async () => {
    const folder = tempDir('ctx-between');
    const pair = await makePair(folder, 'between', { authority: await makeAuthority(folder, 'theirs') });
    const open = new Set<net.Socket>();
    let tries = 0;
    const between = tls.createServer(
      { cert: fs.readFileSync(pair.certFile), key: fs.readFileSync(pair.keyFile) },
      (socket) => {
        tries++;
        const onward = tls.connect({ port: node.hub.port, host: '127.0.0.1', rejectUnauthorized: false });
        for (const side of [socket, onward]) {
          open.add(side);
          side.on('error', () => undefined);
        }
        socket.pipe(onward).pipe(socket);
      },
    );
    await new Promise<void>((resolve) => between.listen(0, '127.0.0.1', resolve));
    const { port } = between.address() as net.AddressInfo;
    const common = { channel: 'bulk', secret, identity: other, findRejectionReason: () => undefined } as const;
    const direct = new PeerLink({ ...common, address: node.address });
    const cut = new PeerLink({ ...common, address: `127.0.0.1:${port}` });
    try {
      await until('the straight way works', () => direct.isOpen);
      await until('the other was tried and refused', () => tries > 2);
      assert.match(said(), /Rejected a peer at 127\.0\.0\.1: wrong cluster secret/);
      assert.equal(cut.isOpen, false);
      assert.ok(open.size > 0);
    } finally {
      direct.close();
      cut.close();
      for (const socket of open) socket.destroy();
      between.close();
    }
  });

  it('logs and ignores invalid messages from a node, and the cluster keeps working', async () => {
    const { ws, answer } = await dial((acceptNonce, trust) => proved({ acceptNonce, trust }));
    assert.ok((await answer)?.['mac'] !== undefined);
    const entry = {
      id: 'forged',
      type: 'decision',
      content: 'Forged',
      timestamp: '2026-01-31T09:30:00Z',
      client: 'x',
      origin: 'alpha","sequence":1,"x":"',
    };
    const at = '2026-01-31T09:30:00.000Z';
    const data = Buffer.from(JSON.stringify({ v: 1, at, commands: [{ kind: 'publish', entries: [entry] }] }));
    const term = 1_000;
    ws.send(
      encodeMessage({
        kind: 'append',
        from: other.node,
        to: 1,
        term,
        previous: { term: 1, index: 1 },
        commit: 2,
        entries: [{ kind: 'data', term, index: 2, data }],
      }),
    );
    await until('it is named', () => said().includes(`Rejected a message from node ${other.node}: Raft entry 2: `));
    assert.match(said(), /origin: is not a valid name/);
    // Send invalid requests, and messages that impersonate another node.
    for (const name of ['lines', 'admin', 'propose', 'nothing']) {
      ws.send(encodeFrame({ request: 1, name, body: { after: 'x' } }));
    }
    const hungUp = new Promise((resolve) => ws.once('close', resolve));
    ws.send(encodeMessage({ kind: 'heartbeat', from: other.node + 1, to: 1, term, commit: 9 }));
    await hungUp;
    await until('the log says so', () => said().includes('it sent a message as node'));
    await until('all see each other', allReachable, 30_000);
    assert.ok(!fs.readFileSync(path.join(node.dataDir, 'entries.jsonl'), 'utf8').includes('forged'));
    const stepped = await until('leadership still moves', async () => {
      const answered = await hubCommand(node.dataDir, 'stepdown');
      return answered.code === 0 ? answered : undefined;
    });
    assert.match(stepped.stdout, /is now the leader/);
    await until('nothing is wrong any more', async () => (await statusOf(node)).status.problems.length === 0, 30_000);
  });
});
