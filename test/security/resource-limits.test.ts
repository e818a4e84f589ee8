/** A client that exceeds a limit doesn't affect any other client. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import net from 'node:net';
import type { Duplex } from 'node:stream';
import { readJoinedHubs } from '../../core/client/state/joined-hubs';
import { openSession } from '../../core/client/transport/hub-session';
import type { Cursor } from '../../core/model/protocol/log-line';
import { withTrust } from '../../core/model/protocol/token';
import { errorOf } from '../support/access';
import { registerClient, startHub, type HubProcess } from '../support/hub-process';
import { joined, type Machine } from '../support/people';
import { removeTempDirs, until } from '../support/processes';
import { rawSession, upgradeStatus, type Message, type RawSession } from '../support/raw-session';
import { scaled } from '../support/scale';
import { shared } from '../support/shared-entry';

function connect(port: number): Promise<net.Socket> {
  return new Promise((resolve, reject) => {
    const socket = net.connect(port, '127.0.0.1', () => resolve(socket));
    socket.on('error', reject);
  });
}

const isClosed = (socket: net.Socket): boolean => socket.destroyed || socket.readableEnded;

function residentBytes(pid: number | undefined): number | undefined {
  try {
    const status = fs.readFileSync(`/proc/${pid ?? 0}/status`, 'utf8');
    return Number(/^VmRSS:\s+(\d+) kB/m.exec(status)?.[1]) * 1_024;
  } catch {
    return undefined; // Only Linux reports this.
  }
}

describe('limits', () => {
  let hub: HubProcess;
  let sockets: net.Socket[] = [];
  let sessions: RawSession[] = [];

  afterEach(async () => {
    for (const socket of sockets) socket.destroy();
    for (const session of sessions) session.ws.terminate();
    sockets = [];
    sessions = [];
    await hub.stop();
  });
  after(removeTempDirs);

  const raw = async (token: string): Promise<RawSession> => {
    const session = await rawSession(hub.address, token);
    sessions.push(session);
    return session;
  };

  it('allows eight sessions per token, returns 429 for the ninth, and still serves other tokens', async () => {
    hub = await startHub();
    const { token } = await registerClient(hub, 'alpha');
    const other = await registerClient(hub, 'beta');
    for (let i = 0; i < 8; i++) await raw(token);
    assert.equal(await upgradeStatus(hub.address, { token }), 429);
    assert.equal(await upgradeStatus(hub.address, { token: other.token }), 101);
    sessions[0]?.ws.close();
    await until('one is free again', async () => (await upgradeStatus(hub.address, { token })) === 101);
  });

  /** Connects another project on this machine. */
  const tokenFor = async ({ env }: Machine, project: string): Promise<string> => {
    const [known] = await readJoinedHubs(env);
    assert.ok(known);
    const session = await openSession({ address: hub.address, token: withTrust(known.token, known.trust) });
    const { token } = await session.request({ kind: 'register', project }, 'registered');
    await session.close();
    return token;
  };

  it('allows 100 sessions per user across all their tokens, and still serves other users', async () => {
    hub = await startHub({ args: ['--max-sessions-per-token', '50'] });
    const ada = await joined(hub, 'ada');
    const tokens = [await tokenFor(ada, 'alpha'), await tokenFor(ada, 'beta'), await tokenFor(ada, 'gamma')] as const;
    for (const token of tokens.slice(0, 2)) await Promise.all(Array.from({ length: 50 }, () => raw(token)));
    assert.equal(await upgradeStatus(hub.address, { token: tokens[2] }), 429);
    const other = await tokenFor(await joined(hub, 'bob'), 'alpha');
    assert.equal(await upgradeStatus(hub.address, { token: other }), 101);
    sessions[0]?.ws.close();
    await until('one is free again', async () => (await upgradeStatus(hub.address, { token: tokens[2] })) === 101);
  });

  it("one user's flood of requests does not lock other users out of the web UI", async () => {
    hub = await startHub();
    const codeOf = async (session: RawSession, request: number): Promise<string | undefined> =>
      (await session.ask({ kind: 'page_code', request }))['code'] as string | undefined;
    const calm = await codeOf(await raw((await registerClient(hub, 'calm')).token), 1);
    const flood = await raw((await registerClient(hub, 'flood')).token);
    for (let request = 1; request <= 1_100; request++) flood.send({ kind: 'page_code', request });
    // The first message is the hello.
    await until('all are answered', () => flood.messages.length > 1_100, 60_000);
    const code = flood.messages.find(({ request }) => request === 1)?.['code'] as string | undefined;
    const home = `http://127.0.0.1:${hub.port}`;
    const cookieFor = async (code?: string): Promise<string> => {
      const body = JSON.stringify({ code });
      const answer = await fetch(`${home}/v1/page/sign-in`, { method: 'POST', headers: { origin: home }, body });
      assert.equal(answer.status, 200);
      return answer.headers.get('set-cookie')?.split(';')[0] ?? '';
    };
    const others = await cookieFor(calm);
    const cookie = await cookieFor(code);
    const question = `GET /v1/entries?q=a HTTP/1.1\r\nhost: 127.0.0.1:${hub.port}\r\norigin: ${home}\r\ncookie: `;
    const socket = await connect(hub.port);
    sockets.push(socket);
    let answers = '';
    socket.on('data', (data: Buffer) => (answers += data.toString('latin1')));
    // Pipeline all the requests, even though no browser would do this.
    socket.write(`${question}${cookie}\r\n\r\n`.repeat(100));
    const one = await fetch(`${home}/v1/entries?q=a`, { headers: { origin: home, cookie: others } });
    assert.equal(one.status, 200);
    const statuses = await until('all are answered', () => {
      const found = [...answers.matchAll(/HTTP\/1\.1 (\d+)/g)].map(([, status]) => status);
      return found.length === 100 ? found : undefined;
    });
    assert.deepEqual([...new Set(statuses)], ['200', '429']);
  });

  it("an operator's expensive requests count toward the limit too", async () => {
    hub = await startHub();
    const session = await raw(hub.adminToken);
    const ask = (request: number): Promise<Message> => session.ask({ kind: 'audit', request });
    const answers = await Promise.all(Array.from({ length: 60 }, (_, at) => ask(at + 1)));
    const refused = answers.filter((answer) => errorOf(answer).code === 'rate_limited');
    assert.ok(refused.length > 0 && refused.length <= 10, String(refused.length));
  });

  it('returns 503 once the total session limit is reached', async () => {
    hub = await startHub({ args: ['--max-sessions', '3'] });
    const { token } = await registerClient(hub, 'alpha');
    for (let i = 0; i < 3; i++) await raw(token);
    assert.equal(await upgradeStatus(hub.address, { token }), 503);
  });

  it('closes 400 half-open connections within 6 s, and serves other clients in the meantime', async () => {
    hub = await startHub();
    const { token } = await registerClient(hub, 'alpha');
    for (let i = 0; i < 400; i++) {
      const socket = await connect(hub.port);
      sockets.push(socket);
      socket.resume();
      socket.on('error', () => undefined);
      // Half of the connections send nothing at all, and half send an incomplete request.
      if (i % 2 === 0) socket.write('GET / HTTP/1.1\r\nHost: localhost\r\nX-');
    }
    const drip = setInterval(
      () => sockets.filter((socket) => socket.writable).forEach((socket) => socket.write('a')),
      1_000,
    );
    const session = await raw(token);
    await session.next((message) => message['kind'] === 'hello');
    assert.ok(!sockets.every(isClosed), 'the client had to wait for the half-open connections');
    await until('all half-open ones are closed', () => sockets.every(isClosed), 15_000);
    clearInterval(drip);
    assert.equal((await session.ask({ kind: 'status', request: 1 }))['kind'], 'status');
  });

  it('responds to excessive publishing with rate_limited and a retry delay, without affecting other clients', async () => {
    hub = await startHub({ args: ['--publish-burst', '64', '--publish-rate', '100'] });
    const { token } = await registerClient(hub, 'flood');
    const other = await registerClient(hub, 'calm');
    const session = await openSession({ address: hub.address, token });
    const batch = (from: number) => Array.from({ length: 64 }, (_, i) => shared(`f-${from + i}`));
    await session.publish(batch(0));
    const refused = await session.publish(batch(64)).then(
      () => undefined,
      (error: unknown) => error as { code: string; retryAfterMs: number; outcome: string },
    );
    assert.deepEqual([refused?.code, refused?.outcome], ['rate_limited', 'refused']);
    const wait = refused?.retryAfterMs ?? 0;
    assert.ok(wait > 0 && wait <= 640);
    const calm = await openSession({ address: hub.address, token: other.token });
    await calm.publish([shared('calm')]);
    await until('it passes after the wait', () =>
      session.publish(batch(64)).then(
        () => true,
        () => false,
      ),
    );
    await Promise.all([session.close(), calm.close()]);
  });

  it('50 stalled listeners use no extra memory, stay connected, and resume without a gap', async () => {
    hub = await startHub({ args: ['--no-rate-limit', '--max-sessions-per-token', '100'] });
    const { token } = await registerClient(hub, 'alpha');
    const publisher = await openSession({ address: hub.address, token, timeoutMs: 60_000 });
    const content = `Long\n\n${'x'.repeat(10_000)}`;
    const publish = async (from: number, count: number): Promise<void> => {
      for (let at = from; at < from + count; at += 64) {
        await publisher.publish(Array.from({ length: 64 }, (_, i) => shared(`s-${at + i}`, { content })));
      }
    };
    await publish(0, 640);
    for (let i = 0; i < 50; i++) {
      const session = await raw(token);
      await session.ask({ kind: 'listen', request: 1 });
      session.ws.pause();
    }
    const before = residentBytes(hub.process.process.pid);
    const more = scaled(1_600, 6_400);
    await publish(640, more);
    const after = residentBytes(hub.process.process.pid);
    if (before !== undefined && after !== undefined) {
      assert.ok(after - before < 100 * 1024 * 1024, `grew by ${Math.round((after - before) / 1024 / 1024)} MiB`);
    }
    const one = sessions[7];
    one?.ws.resume();
    const sequences = (): number[] =>
      (one?.messages ?? [])
        .filter((message) => message['kind'] === 'entries')
        .flatMap((message) => message['entries'] as readonly { sequence: number }[])
        .map((entry) => entry.sequence);
    await until('it has caught up', () => sequences().length >= 640 + more, 60_000);
    assert.deepEqual(
      sequences(),
      Array.from({ length: 640 + more }, (_, i) => i + 1),
    );
    await publisher.close();
  });

  it('a client that never reads blocks neither other clients nor shutdown, even if it violates the protocol', async () => {
    hub = await startHub({ args: ['--no-rate-limit'] });
    const { token } = await registerClient(hub, 'alpha');
    const publisher = await openSession({ address: hub.address, token });
    const content = `Long\n\n${'x'.repeat(20_000)}`;
    await publisher.publish(Array.from({ length: 40 }, (_, i) => shared(`l-${i}`, { content })));
    const other = await raw(token);
    let stream: Duplex | undefined;
    const breaker = await rawSession(hub.address, token, {
      finishRequest: (request) => {
        request.once('upgrade', ({ socket }) => (stream = socket));
        request.end();
      },
    });
    sessions.push(breaker);
    const stalled = [breaker, await raw(token)];
    const pages = 60;
    for (const session of stalled) {
      session.ws.pause();
      for (let request = 1; request <= pages; request++) session.send({ kind: 'sync', request });
    }
    // The hub serves sessions round-robin, so once these requests complete, it has tried to send the same number of
    // pages to the stalled sessions.
    for (let request = 1; request <= pages; request++) await other.ask({ kind: 'sync', request });
    // Send both messages in one TCP segment, so that the second message reaches the hub even though the hub has stopped
    // reading.
    stream?.cork();
    breaker.send({ kind: 'status', request: pages + 1 });
    breaker.sendText('x');
    stream?.uncork();
    assert.equal((await other.ask({ kind: 'status', request: pages + 1 }))['kind'], 'status');
    breaker.ws.resume();
    assert.equal((await breaker.closed).code, 4400);
    await publisher.close();
    const { code, stderr } = await hub.stop();
    assert.equal(code, 0);
    assert.doesNotMatch(stderr, /"why":"(?:stalled|silent)"/, 'the hub waited until the client timed out');
  });

  it('a listener that starts during a burst of publishes receives every entry once', async () => {
    hub = await startHub({ args: ['--no-rate-limit', '--max-sessions-per-token', '400'] });
    const { token } = await registerClient(hub, 'alpha');
    const publisher = await openSession({ address: hub.address, token, timeoutMs: 60_000 });
    const total = scaled(1_000, 3_000);
    const starts: Promise<{ from: number; got: number[] }>[] = [];
    const begin = async (cursor: Cursor | undefined): Promise<{ from: number; got: number[] }> => {
      const session = await openSession({ address: hub.address, token, timeoutMs: 60_000 });
      const got: number[] = [];
      await session.listen(cursor, undefined, (push) => void got.push(...push.entries.map((entry) => entry.sequence)));
      await until('it is up to date', () => got.at(-1) === total, 60_000);
      await session.close();
      return { from: cursor?.sequence ?? 0, got };
    };
    for (let at = 0; at < total; at += 10) {
      const storm = publisher.publish(Array.from({ length: 10 }, (_, i) => shared(`w-${at + i}`)));
      if (starts.length < scaled(50, 200))
        starts.push(begin(at % 20 === 0 ? undefined : (await publisher.status()).head));
      await storm;
    }
    for (const { from, got } of await Promise.all(starts)) {
      assert.deepEqual(
        got,
        Array.from({ length: total - from }, (_, i) => from + i + 1),
      );
    }
    await publisher.close();
  });
});
