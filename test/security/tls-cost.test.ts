/**
 * T23: measures the hub's TLS overhead in CPU time, which other load barely affects. The same hub serves some listeners
 * over TLS and others without TLS, as it would behind a TLS-terminating proxy.
 */

import assert from 'node:assert/strict';
import { v7 as uuid } from 'uuid';
import { WebSocket } from 'ws';
import { openSession } from '../../core/client/transport/hub-session';
import { SUBPROTOCOL } from '../../core/model/protocol/responses';
import { splitTrust } from '../../core/model/protocol/token';
import { published } from '../support/hub-log';
import { registerClient, startHub, type HubProcess } from '../support/hub-process';
import { cpuMs } from '../support/process-stats';
import { removeTempDirs, until } from '../support/processes';
import { scaled } from '../support/scale';

const ROUNDS = scaled(2, 3);
const LISTENERS = scaled(250, 1_000);
const ENTRIES = 10;
const ARGS = ['--behind-proxy', '127.0.0.1', '--max-sessions', '3000', '--max-sessions-per-token', '3000'];

describe('T23: TLS overhead', () => {
  let hub: HubProcess;
  let token: string;

  before(async () => {
    hub = await startHub({ args: ARGS });
    ({ token } = await registerClient(hub, 'alpha'));
  });
  after(async () => {
    await hub.kill9();
    removeTempDirs();
  });

  const hubMs = (): number => cpuMs(hub.process.process.pid) ?? 0;

  /** @returns a session that has received the hub's hello message */
  function connect(scheme: 'ws' | 'wss'): Promise<WebSocket> {
    return new Promise((resolve, reject) => {
      const ws = new WebSocket(`${scheme}://${hub.address}`, SUBPROTOCOL, {
        headers: { authorization: `Bearer ${splitTrust(token).token}` },
        perMessageDeflate: false,
        rejectUnauthorized: false,
      });
      ws.once('message', () => resolve(ws)).once('error', reject);
    });
  }

  /** Opens connections a few at a time, so that none times out on a busy machine. */
  async function connections(scheme: 'ws' | 'wss', count: number): Promise<readonly WebSocket[]> {
    const open: WebSocket[] = [];
    const lane = async (): Promise<void> => {
      while (open.length < count) open.push(await connect(scheme));
    };
    await Promise.all(Array.from({ length: 10 }, lane));
    return open;
  }

  /** @returns the hub's CPU time for sending one entry to all listeners, in ms */
  async function fanOut(scheme: 'ws' | 'wss'): Promise<number> {
    let messages = 0;
    const open = await connections(scheme, LISTENERS);
    for (const ws of open) {
      ws.on('message', () => messages++);
      ws.send('{"kind":"listen","request":1}');
    }
    const session = await openSession({ address: hub.address, token });
    const publish = async (id: string): Promise<void> => {
      const before = messages;
      await session.publish([published(id, `Title\n\n${'x'.repeat(800)}`)]);
      await until('all have it', () => messages >= before + open.length, 30_000);
    };
    await until('all listen', () => messages >= open.length, 30_000);
    await publish(uuid());
    const before = hubMs();
    for (let at = 0; at < ENTRIES; at++) await publish(uuid());
    const spent = hubMs() - before;
    for (const ws of open) ws.terminate();
    await session.close();
    return spent / ENTRIES;
  }

  it('an entry costs the hub at most 2.5 times as much with TLS as without', async function () {
    if (process.platform !== 'linux') this.skip();
    let plain = 0;
    let secure = 0;
    // Alternate between TLS and plain connections, because a hub speeds up during its first minute.
    for (let round = 0; round < ROUNDS; round++) {
      plain += (await fanOut('ws')) / ROUNDS;
      secure += (await fanOut('wss')) / ROUNDS;
    }
    console.log(
      `      ${LISTENERS} listeners: ${secure.toFixed(1)} ms an entry with TLS, ${plain.toFixed(1)} ms without`,
    );
    // Even on a bare Node socket, TLS writes cost twice as much as unencrypted writes, regardless of the cipher.
    assert.ok(secure <= 2.5 * plain, `${secure} ms instead of ${plain} ms`);
  });

  it(`the hub accepts ${LISTENERS} clients within seconds of a restart`, async function () {
    if (process.platform !== 'linux') this.skip();
    const before = await connections('wss', LISTENERS);
    const gone = before.map((ws) => new Promise((resolve) => ws.once('close', resolve)));
    await hub.stop();
    await Promise.all(gone);
    hub = await startHub({ dataDir: hub.dataDir, args: [...ARGS, '--port', String(hub.port)] });
    const spent = hubMs();
    const began = performance.now();
    const back = await connections('wss', LISTENERS);
    const cpu = hubMs() - spent;
    const wall = performance.now() - began;
    for (const ws of back) ws.terminate();
    console.log(`      ${(cpu / 1_000).toFixed(1)} s of processor time, ${(wall / 1_000).toFixed(1)} s in all`);
    // On a dedicated machine, a hub needs less than 5 ms per client. Here, other tests run concurrently and compete for
    // CPU caches.
    assert.ok(cpu < 15 * LISTENERS, `${cpu} ms`);
  });
});
