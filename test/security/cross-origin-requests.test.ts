/**
 * A web page in a developer's browser cannot use the hub, even with a host name that resolves to 127.0.0.1.
 */

import assert from 'node:assert/strict';
import http from 'node:http';
import { registerClient, startHub, type HubProcess } from '../support/hub-process';
import { removeTempDirs } from '../support/processes';
import { upgradeStatus } from '../support/raw-session';

const ALLOWED = 'https://ok.example.org';

const REFUSED_ORIGINS = [
  'https://evil.example',
  'null',
  'https://ok.example.org.evil.example',
  'https://OK.example.org',
  'https://ok.example.org.',
  'https://ok.example.org:444',
  'http://ok.example.org',
  'http://localhost:9900',
];

const REFUSED_HOSTS = [
  'rebind.evil.example',
  '127.0.0.1.nip.io',
  'localhost.evil.example',
  'hub.example.org.evil.example',
  'hub.example.org.',
];

describe('cross-origin requests', () => {
  let hub: HubProcess;
  let token: string;

  const get = (headers: Record<string, string>): Promise<number> =>
    new Promise((resolve, reject) => {
      http
        .get({ host: '127.0.0.1', port: hub.port, path: '/healthz', headers }, (response) => {
          response.resume();
          resolve(response.statusCode ?? 0);
        })
        .once('error', reject);
    });
  const upgrade = (headers: Record<string, string>): Promise<number> => upgradeStatus(hub.address, { token, headers });

  before(async () => {
    hub = await startHub({ args: ['--allow-origin', ALLOWED] });
    ({ token } = await registerClient(hub, 'alpha'));
  });
  after(async () => {
    await hub.stop();
    removeTempDirs();
  });

  it('accepts requests with no origin or an allowed origin', async () => {
    assert.equal(await upgrade({}), 101);
    assert.equal(await upgrade({ origin: ALLOWED }), 101);
    assert.equal(await get({ origin: ALLOWED }), 200);
  });

  for (const origin of REFUSED_ORIGINS) {
    it(`origin ${origin} gets 403, for both WebSocket and HTTP requests`, async () => {
      assert.equal(await upgrade({ origin }), 403);
      assert.equal(await get({ origin }), 403);
    });
  }

  for (const host of REFUSED_HOSTS) {
    it(`host ${host} gets 403 without TLS, because the browser has not verified the host name`, async () => {
      assert.equal(await get({ host }), 403);
    });
  }

  it('accepts host names that refer only to this machine', async () => {
    for (const host of ['localhost', `127.0.0.1:${hub.port}`, '[::1]:1', 'ctx-hub.localhost:9900']) {
      assert.equal(await get({ host }), 200, host);
    }
  });

  it('does not reveal to a rejected origin whether its token is valid', async () => {
    const bad = await upgradeStatus(hub.address, { token: 'nonsense', headers: { origin: 'https://evil.example' } });
    assert.equal(bad, 403);
  });
});
