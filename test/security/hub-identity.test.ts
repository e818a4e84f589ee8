/**
 * T01: a client sends no secrets until the hub has proved its identity, even if another program has taken over the
 * hub's port.
 */

import assert from 'node:assert/strict';
import https from 'node:https';
import net from 'node:net';
import tls from 'node:tls';
import { TEST_KEY } from '../support/certificates';
import { connectionOf } from '../support/connection';
import { onEachLayout } from '../support/deployments';
import { until } from '../support/processes';
import { connect, newProject, succeeded, type CliProject } from '../support/projects';

/**
 * A server that has taken over the hub's port. `received` contains plain text if the server was able to decrypt the
 * traffic.
 */
interface Impostor {
  readonly received: () => string;
  readonly connections: () => number;
  readonly close: () => Promise<void>;
}

async function serve(server: net.Server, port: number, received: () => string): Promise<Impostor> {
  const sockets = new Set<net.Socket>();
  server.on('connection', (socket: net.Socket) => sockets.add(socket.on('error', () => undefined)));
  await new Promise<void>((resolve) => server.listen(port, '127.0.0.1', resolve));
  const close = async (): Promise<void> => {
    const closed = new Promise((resolve) => server.close(resolve));
    for (const socket of sockets) socket.destroy();
    await closed;
  };
  return { received, connections: () => sockets.size, close };
}

/** Starts an impostor that uses TLS with its own key, and would accept any token. */
function withAnotherKey(port: number): Promise<Impostor> {
  let received = '';
  const server = https.createServer({ cert: TEST_KEY.cert, key: TEST_KEY.key }, (_request, response) => response.end());
  server.on('secureConnection', (socket) => {
    socket.on('data', (data: Buffer) => (received += data.toString('latin1')));
  });
  return serve(server, port, () => received);
}

/** Creates an impostor that responds to every connection with the same bytes. */
function withBytes(answer: Buffer): (port: number) => Promise<Impostor> {
  return (port) => {
    let received = '';
    const server = net.createServer((socket) => {
      socket.on('data', (data) => {
        received += data.toString('latin1');
        socket.write(answer);
      });
    });
    return serve(server, port, () => received);
  };
}

/** Records the real hub's side of a handshake. */
function recorded(port: number): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const heard: Buffer[] = [];
    const between = net.createServer((client) => {
      const hub = net.connect(port, '127.0.0.1');
      hub.on('data', (data) => heard.push(data));
      client.pipe(hub).pipe(client);
      for (const socket of [client, hub]) socket.on('error', () => undefined);
    });
    between.listen(0, '127.0.0.1', () => {
      const at = (between.address() as net.AddressInfo).port;
      const socket = tls.connect({ port: at, host: '127.0.0.1', rejectUnauthorized: false }, () => {
        socket.destroy();
        between.close(() => resolve(Buffer.concat(heard)));
      });
      socket.once('error', reject);
    });
  });
}

const IMPOSTORS: Readonly<Record<string, (answer: Buffer) => (port: number) => Promise<Impostor>>> = {
  'with another key': () => withAnotherKey,
  'that speak plain HTTP': () =>
    withBytes(Buffer.from('HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\n\r\n')),
  'that repeat an answer of the hub': withBytes,
};

onEachLayout('T01: nothing is sent before the hub proves its identity', (layout) => {
  let project: CliProject;
  let ports: readonly number[];
  let answer: Buffer;

  before(async () => {
    const { hubs } = layout();
    project = await newProject('alpha');
    await connect(project, hubs[0]);
    // The hub's processes may have only just started, so they may not have discovered each other yet.
    await until('the client knows all addresses', async () => {
      succeeded(await project.ctx(['connection', 'sync']));
      return (await connectionOf(project)).peers?.length === hubs.length - 1;
    });
    ports = hubs.map(({ port }) => port);
    answer = await recorded(hubs[0].port);
    assert.ok(answer.length > 100);
    await Promise.all(hubs.map((hub) => hub.stop()));
  });

  for (const [name, kind] of Object.entries(IMPOSTORS)) {
    it(`impostors ${name} get no token, and commands exit with 77 and report the address`, async () => {
      const { token } = await connectionOf(project);
      const impostors = await Promise.all(ports.map(kind(answer)));
      const received = (): string => impostors.map((impostor) => impostor.received()).join('');
      const asked = (): number => impostors.reduce((sum, impostor) => sum + impostor.connections(), 0);
      try {
        for (const args of [['connection', 'status'], ['connection', 'sync'], ['doctor']]) {
          const before = asked();
          const { code, stdout, stderr } = await project.ctx(args);
          assert.equal(code, 77, `${args.join(' ')}: ${stdout}${stderr}`);
          assert.match(stdout + stderr, new RegExp(`127\\.0\\.0\\.1:(?:${ports.join('|')}) is the hub:`));
          assert.ok(asked() >= before + ports.length, 'all were asked');
        }
        assert.doesNotMatch(received(), /authorization|bearer|GET /i);
        assert.ok(!received().includes(token));
      } finally {
        await Promise.all(impostors.map((impostor) => impostor.close()));
      }
    });
  }

  it('the real hub is recognized when it returns', async () => {
    await layout().restart();
    succeeded(await project.ctx(['connection', 'sync']));
  });
});
