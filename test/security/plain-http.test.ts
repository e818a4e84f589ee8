/**
 * A hub requires TLS for network connections. Plain HTTP is accepted only from the hub's own machine and from the
 * operator's proxies.
 */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import http from 'node:http';
import https from 'node:https';
import os from 'node:os';
import { text } from 'node:stream/consumers';
import { WebSocket } from 'ws';
import { openSession } from '../../core/client/transport/hub-session';
import { SUBPROTOCOL } from '../../core/model/protocol/responses';
import { splitTrust } from '../../core/model/protocol/token';
import { hubCommand } from '../support/hub-log';
import { registerClient, startHub, type HubProcess } from '../support/hub-process';
import { removeTempDirs } from '../support/processes';

/** One of this machine's non-loopback addresses. Requests to this address look remote to the hub. */
const own = Object.values(os.networkInterfaces())
  .flatMap((addresses) => addresses ?? [])
  .find((network) => network.family === 'IPv4' && !network.internal)?.address;

describe('one port for TLS and plain HTTP', () => {
  let hub: HubProcess;
  let token: string;
  const get = (at: string, path: string, bearer?: string): Promise<number> =>
    fetch(`http://${at}:${hub.port}${path}`, {
      headers: bearer === undefined ? {} : { authorization: `Bearer ${bearer}` },
    }).then(({ status }) => status);

  before(async () => {
    hub = await startHub({ args: ['--host', '0.0.0.0'] });
    ({ token } = await registerClient({ ...hub, address: `127.0.0.1:${hub.port}` }, 'alpha'));
  });
  after(async () => {
    await hub.stop();
    removeTempDirs();
  });

  it('local curl can read health, and can read status and metrics with the admin token file as is', async () => {
    assert.equal(await get('127.0.0.1', '/healthz'), 200);
    assert.equal(await get('127.0.0.1', '/metrics', hub.adminToken), 200);
    assert.equal(await get('127.0.0.1', '/v1/status', splitTrust(hub.adminToken).token), 200);
    assert.equal(await get('127.0.0.1', '/v1/status', splitTrust(token).token), 403);
  });

  it('a body over the limit gets a 413 response, however large it is', async () => {
    for (const size of [2_000, 4_000_000]) {
      const options = { host: '127.0.0.1', port: hub.port, path: '/v1/identity', method: 'POST', agent: false };
      const request = https.request({ ...options, rejectUnauthorized: false }).end('x'.repeat(size));
      const [response] = (await once(request, 'response')) as [http.IncomingMessage];
      assert.match(`${response.statusCode} ${await text(response)}`, /^413 .*too_large/);
    }
  });

  it('a browser that is refused gets instructions, and a program gets JSON', async () => {
    const request = (accept: string): Promise<string> =>
      new Promise((resolve, reject) => {
        const headers = { accept, host: 'hub.example.org' };
        http
          .get({ host: '127.0.0.1', port: hub.port, path: '/e/12?latest', headers }, (response) => {
            void text(response).then((body) => resolve(`${response.statusCode} ${body}`), reject);
          })
          .on('error', reject);
      });
    assert.match(await request('text/html'), /^403 <!doctype html>[^]*<pre>ctx open 12</);
    assert.match(await request('*/*'), /^403 \{"error"/);
  });

  it('remote clients must use TLS', async function () {
    if (own === undefined) return this.skip();
    assert.equal(await get(own, '/healthz'), 403);
    await (await openSession({ address: `${own}:${hub.port}`, token })).close();
  });

  it('behind a TLS-terminating proxy, clients arrive over plain HTTP, and invitations include the proxy and its certificate', async () => {
    const args = ['--behind-proxy', '127.0.0.1', '--advertise', 'hub.example.org:443'];
    const behind = await startHub({ args });
    try {
      const client = await registerClient(behind, 'alpha');
      const ws = new WebSocket(`ws://${behind.address}`, SUBPROTOCOL, {
        headers: { authorization: `Bearer ${splitTrust(client.token).token}`, host: 'hub.example.org' },
      });
      const hello = await new Promise<Buffer>((resolve, reject) => ws.once('message', resolve).once('error', reject));
      assert.match(hello.toString('utf8'), /"project":"alpha"/);
      ws.terminate();
      const { stdout } = await hubCommand(behind.dataDir, 'invite', 'ada');
      assert.match(stdout, /ctx join hub\.example\.org:443\/[\w-]{22}\.ca\./);
    } finally {
      await behind.stop();
    }
  });
});
