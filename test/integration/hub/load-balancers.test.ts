/** HTTP as load balancers use it: pooled connections, large headers and forwarded addresses. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import fs from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import net from 'node:net';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { MAX_UNAUTHENTICATED } from '../../../hub/config/limits';
import { type HubProcess, registerClient, startHub } from '../../support/hub-process';
import { operate } from '../../support/people';
import { removeTempDirs, until } from '../../support/processes';

/** An address of this machine that isn't the proxy's. */
const STRANGER = '127.0.0.2';
const PING = JSON.stringify({ jsonrpc: '2.0', id: 1, method: 'ping' });

async function readResponse(request: http.ClientRequest) {
  const [response] = (await once(request, 'response')) as [http.IncomingMessage];
  return { status: response.statusCode, headers: response.headers, text: await text(response) };
}

describe('a hub behind a load balancer (needs Linux)', () => {
  let hub: HubProcess;
  let mcpHeaders: Record<string, string>;

  before(async function () {
    if (process.platform !== 'linux') this.skip();
    // With so few sessions, new connections get no grace period.
    hub = await startHub({ args: ['--behind-proxy', '127.0.0.1', '--max-sessions', '20'] });
    mcpHeaders = {
      authorization: `Bearer ${(await registerClient(hub, 'shop')).token}`,
      accept: 'application/json, text/event-stream',
      'content-type': 'application/json',
    };
  });
  after(async () => {
    if (process.platform === 'linux') await hub.stop();
    removeTempDirs();
  });

  const requestOverTls = (url: string, options: https.RequestOptions): http.ClientRequest =>
    https.request(`https://${hub.address}${url}`, {
      method: 'POST',
      rejectUnauthorized: false,
      agent: false,
      ...options,
    });
  const readAudit = (): Record<string, unknown>[] =>
    fs
      .readFileSync(path.join(hub.dataDir, 'audit.jsonl'), 'utf8')
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as Record<string, unknown>);

  /** Opens more silent connections than the hub keeps, and waits until it has evicted the first. */
  async function crowd(): Promise<void> {
    const sockets: net.Socket[] = [];
    while (sockets.length < MAX_UNAUTHENTICATED + 5) {
      const socket = net.connect({ host: '127.0.0.1', port: hub.port, localAddress: STRANGER });
      sockets.push(socket.on('error', () => undefined).resume());
      await once(socket, 'connect');
    }
    await until('the oldest connection is evicted', () => sockets[0]?.closed);
    assert.equal(sockets.at(-1)?.closed, false, 'the connections timed out instead');
    for (const socket of sockets) socket.destroy();
  }

  it("keeps the proxy's idle connection after a stranger's, and after a slow header, have timed out", async () => {
    const probe = async (localAddress: string) => {
      const socket = net.connect({ host: '127.0.0.1', port: hub.port, localAddress });
      socket.write('GET /readyz HTTP/1.1\r\nHost: hub.example.org\r\n\r\n');
      const seconds = Number(/^keep-alive: timeout=(\d+)/im.exec(String(await once(socket, 'data')))?.[1]);
      return { socket: socket.resume(), seconds };
    };
    const pooled = await probe('127.0.0.1');
    assert.ok(pooled.seconds > 60, `${pooled.seconds} s`);
    await crowd();

    const slow = await probe('127.0.0.1');
    const stranger = await probe(STRANGER);
    slow.socket.write('GET /readyz HTTP/1.1\r\nX-');
    await until('both have timed out', () => slow.socket.closed && stranger.socket.closed, 15_000);
    assert.equal(pooled.socket.closed, false);
    pooled.socket.destroy();
  });

  for (const localAddress of ['127.0.0.1', STRANGER]) {
    it(`never evicts an authenticated request from ${localAddress} that is in flight`, async () => {
      const request = requestOverTls('/mcp', { localAddress, headers: { ...mcpHeaders, expect: '100-continue' } });
      const response = readResponse(request);
      await once(request, 'continue');
      await crowd();
      request.end(PING);
      assert.equal((await response).status, 200);
    });
  }

  it("answers a bad /mcp body with JSON-RPC's own error", async () => {
    for (const [body, code] of [
      ['{bad', -32_700],
      ['['.repeat(1_000), -32_700],
      ['null', -32_600],
      ['{"id":1}', -32_600],
      ['{"jsonrpc":"2.0","id":1,"method":"nothing"}', -32_601],
    ] as const) {
      const response = await readResponse(requestOverTls('/mcp', { headers: mcpHeaders }).end(body));
      assert.match(response.text, new RegExp(`"jsonrpc":"2.0".*"code":${code}`), body);
    }
  });

  it('says that headers are too large, to the browser and in its log', async () => {
    const request = http.get(`http://${hub.address}/`, {
      agent: false,
      headers: { cookie: `a=${'0'.repeat(17_000)}` },
    });
    const response = await readResponse(request);
    assert.equal(response.status, 431);
    assert.match(response.text, /16 KiB.*cookies/);
    await hub.process.says(/headers too large/);
  });

  it('treats a request over TLS with any forwarding header as remote', async () => {
    const hubFile = JSON.parse(fs.readFileSync(path.join(hub.dataDir, 'hub.json'), 'utf8')) as {
      control_token: string;
    };
    const control = async (more: Record<string, string>) => {
      const headers = { authorization: `Bearer ${hubFile.control_token}`, ...more };
      return (await readResponse(requestOverTls('/v1/control/page_code', { headers }).end('{}'))).status;
    };
    assert.equal(await control({}), 200);
    for (const name of ['X-Forwarded-For', 'X-Forwarded-Proto', 'X-Forwarded-Host', 'Forwarded', 'X-Real-IP', 'Via'])
      for (const value of ['127.0.0.1', '']) assert.equal(await control({ [name]: value }), 403, name);
  });

  it("logs an address that was forwarded over TLS beside the socket's, and counts failures by the socket's", async () => {
    for (const forwarded of ['203.0.113.1', '203.0.113.2']) {
      const headers = { authorization: 'Bearer wrong', 'x-forwarded-for': forwarded };
      assert.equal((await readResponse(requestOverTls('/mcp', { headers }).end(PING))).status, 401);
    }
    const { link } = await operate<{ link: string }>(hub, 'invite', 'lena', '--browser');
    const headers = { 'sec-fetch-site': 'same-origin', 'x-forwarded-for': '203.0.113.3' };
    await readResponse(
      requestOverTls('/v1/page/sign-in', { headers }).end(JSON.stringify({ link: new URL(link).hash.slice(1) })),
    );

    await until('the join is logged', () => readAudit().some(({ event }) => event === 'join'));
    const events = readAudit().filter(({ event, why }) => event === 'join' || why === 'token');
    assert.deepEqual(
      events.map(({ from, forwarded_for }) => [from, forwarded_for]),
      [
        ['127.0.0.1', '203.0.113.1'],
        ['127.0.0.1', '203.0.113.3'],
      ],
    );
  });
});
