/** Clients with special needs: Safari, a browser behind a forwarded port, and strict MCP clients. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import http from 'node:http';
import https from 'node:https';
import { text } from 'node:stream/consumers';
import WebSocket from 'ws';
import { openSession } from '../../../core/client/transport/hub-session';
import { type HubProcess, registerClient, startHub } from '../../support/hub-process';
import { removeTempDirs } from '../../support/processes';
import { connect, newProject, succeeded } from '../../support/projects';

const WEBKIT = 'Mozilla/5.0 (Macintosh; Intel Mac OS X 10_15_7) AppleWebKit/605.1.15 (KHTML, like Gecko)';
const SAFARI = `${WEBKIT} Version/18.5 Safari/605.1.15`;
const CHROME = `${WEBKIT} Chrome/140.0.0.0 Safari/537.36`;

describe('HTTP clients', () => {
  let hub: HubProcess;
  let token: string;
  before(async () => {
    hub = await startHub();
    ({ token } = await registerClient(hub, 'shop'));
  });
  after(async () => {
    await hub.kill9();
    removeTempDirs();
  });

  async function send(path: string, headers: Record<string, string>, body?: object) {
    const request = http.request({ host: '127.0.0.1', port: hub.port, path, headers, method: body ? 'POST' : 'GET' });
    const [response] = (await once(request.end(JSON.stringify(body)), 'response')) as [http.IncomingMessage];
    return { status: response.statusCode, headers: response.headers, body: await text(response) };
  }

  async function signIn(agent: string) {
    const client = await openSession({ address: hub.address, token });
    const code = await client.requestSignInCode();
    await client.close();
    const answer = await send('/v1/page/sign-in', { origin: `http://${hub.address}`, 'user-agent': agent }, { code });
    return { cookie: answer.headers['set-cookie'], ...(JSON.parse(answer.body) as { session?: string }) };
  }

  it('ctx open uses localhost, and a browser behind a forwarded port is redirected to that same port', async () => {
    const project = await newProject('billing');
    await connect(project, hub);
    assert.equal(succeeded(await project.ctx(['open', '--no-browser'])).stdout, `http://localhost:${hub.port}\n`);
    const { headers } = await send('/join', { host: 'localhost:4321', 'user-agent': CHROME });
    assert.equal(headers.location, 'http://ctx-hub.localhost:4321/join');
  });

  it('Safari stays on localhost and signs in without a cookie, which other local servers would receive', async () => {
    assert.equal((await send('/join', { host: `localhost:${hub.port}`, 'user-agent': SAFARI })).status, 200);
    const { cookie, session = '' } = await signIn(SAFARI);
    assert.equal(cookie, undefined);
    assert.equal((await send('/v1/projects', { 'ctx-session': session })).status, 200);
    assert.equal((await send('/v1/projects', { 'ctx-session': session.slice(0, -1) })).status, 401);
    assert.equal((await send('/v1/projects', { 'ctx-session': session, origin: 'http://localhost:1' })).status, 403);
    const socket = new WebSocket(`ws://${hub.address}`, ['ctx-hub.v1', `ctx-session.${session}`]);
    await once(socket, 'open');
    assert.equal(socket.protocol, 'ctx-hub.v1');
    socket.terminate();
  });

  it('other browsers get only the cookie, which scripts cannot read', async () => {
    const { cookie, session } = await signIn(CHROME);
    assert.match(String(cookie), /HttpOnly/);
    assert.equal(session, undefined);
  });

  it('/mcp announces no tool changes, answers batches and names the method that it allows', async () => {
    const headers = {
      authorization: `Bearer ${token}`,
      accept: 'application/json, text/event-stream',
      'content-type': 'application/json',
    };
    const post = async (body: object): Promise<string> => {
      const request = https.request(`https://${hub.address}/mcp`, {
        method: 'POST',
        headers,
        rejectUnauthorized: false,
      });
      const [response] = (await once(request.end(JSON.stringify(body)), 'response')) as [http.IncomingMessage];
      return text(response);
    };
    const params = { protocolVersion: '2025-03-26', capabilities: {}, clientInfo: { name: 'test', version: '1' } };
    assert.match(await post({ jsonrpc: '2.0', id: 1, method: 'initialize', params }), /"listChanged":false/);
    const batch = await post([1, 2].map((id) => ({ jsonrpc: '2.0', id, method: 'tools/list' })));
    assert.equal(batch.match(/"name":"get_team_entries"/g)?.length, 2, batch);
    const rejected = await send('/mcp', {});
    assert.deepEqual([rejected.status, rejected.headers.allow], [405, 'POST']);
  });
});
