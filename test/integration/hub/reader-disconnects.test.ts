/** The hub keeps serving other clients, no matter what a web UI user or an agent sends or when they disconnect. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import fs from 'node:fs';
import path from 'node:path';
import tls, { type TLSSocket } from 'node:tls';
import { openSession } from '../../../core/client/transport/hub-session';
import { machineId, processStartTime } from '../../../core/machine/files/platform';
import { splitTrust } from '../../../core/model/protocol/token';
import { type HubProcess, registerClient, startHub } from '../../support/hub-process';
import { removeTempDirs } from '../../support/processes';
import { shared } from '../../support/shared-entry';
import { type PageVisitor, visitPage } from '../../support/web-ui-client';

describe('a reader that disconnects or sends invalid requests', () => {
  let hub: HubProcess;
  let token: string;
  let page: PageVisitor;
  let requests: readonly string[];

  const connect = async (): Promise<TLSSocket> => {
    const socket = tls.connect({ host: '127.0.0.1', port: hub.port, rejectUnauthorized: false });
    socket.on('error', () => undefined);
    await once(socket, 'secureConnect');
    return socket;
  };
  const requestOf = (line: string, body = ''): string => {
    const origin = `https://${hub.address}`;
    const who =
      line === 'POST /mcp'
        ? `authorization: Bearer ${splitTrust(token).token}`
        : `cookie: ${page.headers['cookie'] ?? ''}`;
    const type = 'content-type: application/json\r\naccept: application/json, text/event-stream';
    const length = `content-length: ${Buffer.byteLength(body)}`;
    return [`${line} HTTP/1.1`, `host: ${hub.address}`, `origin: ${origin}`, who, type, length, '', body].join('\r\n');
  };
  const call = (name: string, args: object): string =>
    JSON.stringify({ jsonrpc: '2.0', id: 1, method: 'tools/call', params: { name, arguments: args } });
  const answerTo = async (request: string): Promise<string> => {
    const socket = await connect();
    socket.write(request);
    const [answer] = (await once(socket, 'data')) as [Buffer];
    socket.destroy();
    return answer.toString('latin1');
  };
  const statusOf = (answer: string): number => Number(answer.slice('HTTP/1.1 '.length, 'HTTP/1.1 200'.length));

  before(async () => {
    hub = await startHub({ args: ['--no-rate-limit'] });
    // Recreate the state that a web UI worker thread leaves behind when it exits mid-request.
    const { pid = 0 } = hub.process.process;
    const lock = { nonce: 'a'.repeat(16), pid, started: processStartTime(pid), machine: machineId() };
    fs.writeFileSync(path.join(hub.dataDir, 'entries.db-lock'), JSON.stringify(lock));
    ({ token } = await registerClient(hub, 'shop', 'ada@laptop'));
    const session = await openSession({ address: hub.address, token });
    const long = 'long words '.repeat(2_000).trim();
    await session.publish(
      Array.from({ length: 8 }, (_, at) => shared(`e-${at}`, { content: `Number ${at}\n\n${long}` })),
    );
    await session.close();
    page = await visitPage(hub.address, token);
    requests = [
      requestOf('GET /v1/entries?q=number'),
      requestOf('GET /v1/entries/1'),
      requestOf('GET /v1/overview'),
      requestOf('GET /v1/page/sign-in-options'),
      requestOf('GET /sign-in/callback'),
      requestOf('POST /v1/page/sign-in', '{"code":"00000-00000"}'),
      requestOf('POST /v1/hub', '{"kind":"mark"}'),
      requestOf('POST /mcp', call('search_team_knowledge', { query: 'number' })),
      requestOf('POST /mcp', call('get_team_entries', { ids: ['1', '2', '3'] })),
    ];
  });
  after(async () => {
    await (hub as HubProcess | undefined)?.kill9();
    removeTempDirs();
  });

  it('does not affect other clients, at any point in a request or response', async () => {
    for (const request of requests) {
      for (const part of [0.5, 0.99, 1]) {
        const socket = await connect();
        socket.write(request.slice(0, Math.ceil(request.length * part)));
        if (part === 0.99) socket.end();
        else socket.destroy();
      }
    }
    assert.deepEqual(await Promise.all(requests.map(async (request) => statusOf(await answerTo(request)))), [
      ...[200, 200, 200, 200, 403, 401, 404, 200, 200],
    ]);
  });

  it('gets a response to a malformed request, which is not logged', async () => {
    const bodies: readonly (readonly [string, number])[] = [
      ['[]', 400],
      ['{"jsonrpc":"2.0","id":{},"method":5}', 400],
      ['{"jsonrpc":"2.0","id":1,"method":"tools/call","params":[]}', 400],
      [call('none', {}), 200],
      [call('search_team_knowledge', { query: '"*^(', since: 'x', limit: -1 }), 200],
      [call('get_team_entries', { ids: [] }), 200],
    ];
    for (const [body, status] of bodies)
      assert.equal(statusOf(await answerTo(requestOf('POST /mcp', body))), status, body);
    for (const query of ['?after=9007199254740991&q=number', '?q=%00%ff%22*', '?from=9999-99-99&q=number']) {
      assert.equal((await page.get(`/v1/entries${query}`)).status, 200, query);
    }
    assert.doesNotMatch(hub.process.stderr(), /^[^{]/m);
  });

  it('does not prevent the hub from stopping', async () => {
    const sockets = await Promise.all(Array.from({ length: 5 * requests.length }, connect));
    for (const [at, socket] of sockets.entries()) socket.write(requests[at % requests.length] ?? '');
    // The hub is busy with the other requests by the time it has answered one.
    await Promise.race(sockets.map((socket) => new Promise((resolve) => socket.once('data', resolve))));
    const { code, stderr } = await hub.stop();
    assert.equal(code, 0, stderr);
  });
});
