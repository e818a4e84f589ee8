/** The hub accepts tokens in only one header, and all authentication errors look the same. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import https from 'node:https';
import path from 'node:path';
import tls from 'node:tls';
import { SUBPROTOCOL } from '../../core/model/protocol/responses';
import { formatToken, parseToken, splitTrust, type Token } from '../../core/model/protocol/token';
import { registerClient, startHub, type HubProcess, type RegisteredClient } from '../support/hub-process';
import { removeTempDirs } from '../support/processes';
import { rawSession, upgradeStatus } from '../support/raw-session';

const token = (text: string): Token => {
  const parsed = parseToken(splitTrust(text).token);
  assert.ok(parsed);
  return parsed;
};

describe('authentication', () => {
  let hub: HubProcess;
  let client: RegisteredClient;

  /**
   * Sends an upgrade request with the given header lines.
   * @returns the raw response
   */
  const upgradeBytes = (lines: readonly string[], target = '/'): Promise<string> =>
    new Promise((resolve, reject) => {
      let answer = '';
      const socket = tls.connect({ port: hub.port, host: '127.0.0.1', rejectUnauthorized: false }, () => {
        socket.write(
          [
            `GET ${target} HTTP/1.1`,
            `Host: 127.0.0.1:${hub.port}`,
            'Connection: Upgrade',
            'Upgrade: websocket',
            'Sec-WebSocket-Version: 13',
            'Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==',
            `Sec-WebSocket-Protocol: ${SUBPROTOCOL}`,
            ...lines,
            '',
            '',
          ].join('\r\n'),
        );
      });
      socket.setEncoding('utf8').on('data', (text: string) => {
        answer += text;
        if (answer.startsWith('HTTP/1.1 101')) socket.destroy();
      });
      socket.once('close', () => resolve(answer));
      socket.once('error', reject);
    });

  before(async () => {
    hub = await startHub();
    client = await registerClient(hub, 'alpha');
  });
  after(async () => {
    await hub.stop();
    removeTempDirs();
  });

  it('returns an identical response for every failure', async () => {
    const good = token(client.token);
    const admin = token(hub.adminToken);
    const wrongCheck = client.token.replace(/.(?=\.)/, (last) => (last === '0' ? '1' : '0'));
    const control = JSON.parse(fs.readFileSync(path.join(hub.dataDir, 'hub.json'), 'utf8')) as {
      control_token: string;
    };
    const faults: readonly (readonly string[])[] = [
      [],
      ['Authorization: Bearer'],
      ['Authorization: Bearer '],
      [`Authorization: ${client.token}`],
      [`Authorization: bearer ${client.token}`],
      [`Authorization: Basic ${client.token}`],
      [`Authorization: Bearer  ${client.token}`],
      [`Authorization: Bearer ${wrongCheck}`],
      [`Authorization: Bearer ${formatToken({ ...good, secret: admin.secret })}`],
      [`Authorization: Bearer ${formatToken({ ...good, id: 'f'.repeat(16) })}`],
      [`Authorization: Bearer ${formatToken({ ...good, kind: 'adm' })}`],
      [`Authorization: Bearer ${control.control_token}`],
      [`Cookie: token=${client.token}`],
      [`X-Token: ${client.token}`],
    ];
    const answers = await Promise.all(faults.map((lines) => upgradeBytes(lines)));
    assert.match(answers[0] ?? '', /^HTTP\/1\.1 401 Unauthorized\r\n/);
    assert.deepEqual([...new Set(answers)], [answers[0]]);
    assert.match(await upgradeBytes([`Authorization: Bearer ${client.token}`]), /^HTTP\/1\.1 101 /);
  });

  it('ignores a token in the URL, and never logs it', async () => {
    const answer = await upgradeBytes([], `/?token=${client.token}`);
    assert.match(answer, /^HTTP\/1\.1 401 /);
    const secret = token(client.token).secret;
    const kept = fs
      .readdirSync(hub.dataDir)
      .map((name) => fs.readFileSync(path.join(hub.dataDir, name), 'utf8'))
      .concat(hub.process.stderr(), hub.process.stdout());
    assert.ok(kept.every((text) => !text.includes(secret)));
  });

  it('reports a wrong path or subprotocol only after checking the token', async () => {
    assert.equal(await upgradeStatus(hub.address, { token: client.token, protocols: ['other.v9'] }), 426);
    assert.equal(await upgradeStatus(hub.address, { token: client.token, path: '/else' }), 404);
    assert.equal(await upgradeStatus(hub.address, { token: 'nonsense', protocols: ['other.v9'] }), 401);
  });

  it('delays responses to invalid tokens, but not to a valid token from the same address', async () => {
    for (let i = 0; i < 12; i++) await upgradeStatus(hub.address, { token: 'guess' });
    const begun = performance.now();
    const guess = upgradeStatus(hub.address, { token: 'guess' }).then(() => performance.now() - begun);
    const session = await rawSession(hub.address, client.token);
    await session.next((message) => message['kind'] === 'hello');
    const valid = performance.now() - begun;
    session.ws.terminate();
    const late = await guess;
    assert.ok(late >= 950, `a guess was answered after ${late} ms`);
    assert.ok(valid < late, `the valid token took ${valid} ms`);
  });

  it('health shows ok, degraded, instance and alert names to anyone, but details require a token', async () => {
    const get = (target: string, bearer?: string): Promise<{ status: number; body: string }> =>
      new Promise((resolve, reject) => {
        const headers = bearer === undefined ? {} : { authorization: `Bearer ${bearer}` };
        https
          .get({ host: '127.0.0.1', port: hub.port, path: target, headers, rejectUnauthorized: false }, (response) => {
            let body = '';
            response.setEncoding('utf8').on('data', (text: string) => (body += text));
            response.once('end', () => resolve({ status: response.statusCode ?? 0, body }));
          })
          .once('error', reject);
      });
    const health = await get('/healthz');
    assert.deepEqual(Object.keys(JSON.parse(health.body) as object), ['ok', 'degraded', 'instance', 'troubles']);
    for (const target of ['/metrics', '/v1/status']) {
      assert.equal((await get(target)).status, 401, target);
      assert.equal((await get(target, client.token)).status, 200, target);
    }
    assert.ok(!(await get('/v1/status', client.token)).body.includes('data_dir'));
    assert.match((await get('/metrics', client.token)).body, /^ctx_hub_sessions \d+$/m);
    for (const bearer of [client.token, hub.adminToken]) {
      assert.equal((await get('/v1/control/stop', bearer)).status, 403);
    }
  });
});
