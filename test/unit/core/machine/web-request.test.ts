/** Tests requests to servers other than a hub, and the proxy settings that they share with connections to a hub. */

import assert from 'node:assert/strict';
import dns from 'node:dns';
import { once } from 'node:events';
import fs from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { mock } from 'node:test';
import { ApiClient } from '../../../../core/machine/api-client';
import { discoverProvider } from '../../../../core/machine/openid-provider';
import { findProxy, setEditorProxy } from '../../../../core/machine/proxy-settings';
import { parseUrlWithLogin } from '../../../../core/machine/url-with-login';
import { fetchUrl } from '../../../../core/machine/web-request';
import { parseHubAddress } from '../../../../core/model/protocol/hub-address';
import { makeAuthority, makePair } from '../../../support/certificates';
import { freePort } from '../../../support/ports';
import { removeTempDirs, tempDir } from '../../../support/processes';
import { seeded } from '../../../support/simulated-disk';

const decode = (header = ''): string => Buffer.from(header.replace('Basic ', ''), 'base64').toString();

describe('proxy settings', () => {
  const find = (env: Record<string, string>) => findProxy(parseHubAddress('hub.example'), env)?.login;

  it('accept a login as people type it', () => {
    for (const [typed, login] of [
      ['ada:50%off', 'ada:50%off'],
      ['ada:50%off%21', 'ada:50%off!'],
      [String.raw`CORP\ada:word`, String.raw`CORP\ada:word`],
      ['CORP%5Cada:w%C3%B6rd', String.raw`CORP\ada:wörd`],
      ['ada@corp.example:a@b/c#d?e+f', 'ada@corp.example:a@b/c#d?e+f'],
      ['ada:12/34', 'ada:12/34'],
      ['token', 'token:'],
      ['to/k+en=', 'to/k+en=:'],
      ['CORP/ada:word', 'CORP/ada:word'],
    ])
      for (const scheme of ['http://', ' HTTP://', '']) {
        const proxy = find({ HTTPS_PROXY: `${scheme}${typed}@proxy.example:3128/` });
        assert.deepEqual([proxy?.url.href, decode(proxy?.authorization)], ['http://proxy.example:3128/', login]);
      }
  });

  it('never leave a part of a password in the URL', () => {
    const random = seeded(1);
    const characters = String.raw`%@:/\#?[] é1x`;
    for (let round = 0; round < 2_000; round++) {
      const password = Array.from({ length: 6 }, () => characters[Math.floor(random() * characters.length)]).join('');
      const url = `http://ada:${password}@host:1/a`;
      assert.equal(find({ HTTPS_PROXY: url })?.url.href, 'http://host:1/a', password);
      const href = parseUrlWithLogin(url, 'http')?.url.href;
      if (href === undefined) assert.match(password, /^\d+[/?]|@.+[/?]/);
      else assert.equal(href, 'http://host:1/a', password);
    }
  });

  it("accept the quotes that cmd.exe and Docker's env files keep", () => {
    for (const quote of `"'`)
      assert.equal(find({ HTTPS_PROXY: `${quote}http://ada:x@a.example:1${quote}` })?.url.href, 'http://a.example:1/');
  });

  it("reject an @ that may end a mirror's login or belong to its path", () => {
    for (const rest of [
      'ada:pw@mirror.example/hf/@team',
      'ada:p/w@mirror.example/hf/@team',
      'Zm9vYmFy/c2VjcmV0@mirror.example',
      'mirror.example:8443/hf/@team',
      'mirror/hf@latest',
      '[::1]:8443/hf@v1',
      'mirror.example?token=a@secret',
    ])
      for (const scheme of ['https://', '']) assert.equal(parseUrlWithLogin(scheme + rest, 'https'), undefined, rest);
    assert.equal(parseUrlWithLogin('a%2Fb@host/%40team', 'https')?.url.href, 'https://host/%40team');
  });

  it('treat an empty variable as unset', () => {
    assert.equal(find({ HTTPS_PROXY: '', https_proxy: 'a.example' })?.url.host, 'a.example');
    assert.equal(find({ HTTPS_PROXY: ' ', ALL_PROXY: '', all_proxy: 'b.example' })?.url.host, 'b.example');
    assert.equal(find({ HTTPS_PROXY: 'a.example', NO_PROXY: '', no_proxy: '.example' }), undefined);
  });
});

describe('fetchUrl', () => {
  const servers: http.Server[] = [];
  const signal = new AbortController().signal;
  async function serve(listener: http.RequestListener): Promise<string> {
    const server = http.createServer(listener);
    servers.push(server);
    await once(server.listen(0, '127.0.0.1'), 'listening');
    return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  }
  const echo: http.RequestListener = (request, response) => {
    const { method, url, headers } = request;
    const logins = [headers.authorization, decode(headers['proxy-authorization'])];
    void text(request).then((body) => response.end([method, url, ...logins, body].filter(Boolean).join(' ')));
  };
  /** Gives every name a loopback address, because a loopback URL would bypass the proxy. */
  const resolveNamesLocally = (latencyMs = 0) =>
    mock.method(dns, 'lookup', (_name: string, { all }: dns.LookupOptions, done: (...result: unknown[]) => void) =>
      setTimeout(done, latencyMs, null, all === true ? [{ address: '127.0.0.1', family: 4 }] : '127.0.0.1', 4),
    );
  after(removeTempDirs);
  afterEach(() => {
    setEditorProxy({ proxySupport: 'off' });
    mock.restoreAll();
    for (const server of servers.splice(0)) server.close().closeAllConnections();
  });

  it('follows redirects like fetch, and keeps a login from other servers', async () => {
    const other = await serve(echo);
    const origin = await serve((request, response) => {
      const [, status, place] = request.url?.split('/') ?? [];
      if (place === undefined) echo(request, response);
      else
        response
          .writeHead(Number(status), { location: { here: '/end', there: `${other}/end` }[place] ?? request.url })
          .end();
    });
    const options = { method: 'POST', headers: { authorization: 'secret' }, body: 'text', signal };
    for (const [path, expected] of [
      ['307/here', 'POST /end secret text'],
      ['308/there', 'POST /end text'],
      ['302/here', 'GET /end secret'],
      ['303/there', 'GET /end'],
      ['204/here', ''],
    ])
      assert.equal(await (await fetchUrl(`${origin}/${path}`, options)).text(), expected);
    assert.equal((await fetchUrl(`${origin}/302/here`, { signal, redirect: 'manual' })).status, 302);
    await assert.rejects(fetchUrl(`${origin}/302/loop`, { signal }), /too many redirects/);
  });

  it('sends plain HTTP to the proxy without a tunnel', async () => {
    setEditorProxy({ proxy: (await serve(echo)).replace('//', '//ada:50%off@') });
    const response = await fetchUrl('http://mirror.invalid/file?a=1', { signal, alwaysUsesProxy: true });
    assert.equal(await response.text(), 'GET http://mirror.invalid/file?a=1 ada:50%off');
  });

  it("reports a proxy's demand for a login as the proxy's error", async () => {
    for (const [scheme, advice] of [
      ['Basic', /the proxy 127\S* \(http\.proxy\) rejected .* 407: add your user name/],
      ['NTLM', /only Basic authentication/],
    ] as const) {
      const proxy = await serve((_, response) => response.writeHead(407, { 'proxy-authenticate': scheme }).end());
      setEditorProxy({ proxy });
      await assert.rejects(fetchUrl('http://mirror.invalid/', { signal, alwaysUsesProxy: true }), advice);
    }
  });

  it('shows plain HTTP to the proxy only if the direct route fails, not if it is slow', async () => {
    const origin = (await serve((_, response) => response.end('direct'))).replace('127.0.0.1', 'forge.invalid');
    setEditorProxy({ proxy: await serve((_, response) => response.end('proxied')) });
    resolveNamesLocally(400);
    assert.equal(await (await fetchUrl(origin, { signal })).text(), 'direct');
    mock.restoreAll();
    const closedPort = await freePort();
    resolveNamesLocally();
    assert.equal(await (await fetchUrl(`http://forge.invalid:${closedPort}`, { signal })).text(), 'proxied');
  });

  it('leads to advice about an unknown certificate authority, also if a proxy rejects the host', async () => {
    const folder = tempDir();
    const { certFile, keyFile } = await makePair(folder, 'forge', { authority: await makeAuthority(folder, 'acme') });
    const server = https.createServer({ cert: fs.readFileSync(certFile), key: fs.readFileSync(keyFile) });
    servers.push(server);
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const { port } = server.address() as AddressInfo;
    const proxy = await serve(echo);
    servers.at(-1)?.on('connect', (_, socket) => socket.end('HTTP/1.1 403 Forbidden\r\n\r\n'));
    setEditorProxy({ proxy });
    resolveNamesLocally();
    for (const [host, expected] of [
      ['127.0.0.1', /NODE_EXTRA_CA_CERTS/],
      ['forge.invalid', /HTTP 403.*NODE_EXTRA_CA_CERTS/],
    ] as const) {
      const baseUrl = `https://${host}:${port}`;
      const client = new ApiClient({ baseUrl, token: '', permissionAdvice: '', signal });
      await assert.rejects(client.call('POST', '/comments'), expected);
      await assert.rejects(discoverProvider({ issuer: baseUrl, client_id: 'ctx' }), expected);
    }
  });

  it('fails if the body is cut off, and stops with the reason of its signal', async () => {
    const origin = await serve(({ url }, response) => {
      response.writeHead(200, { 'content-length': 9 }).write('part', () => url === '/cut' && response.destroy());
    });
    await assert.rejects(async () => (await fetchUrl(`${origin}/cut`, { signal })).text(), /aborted/);
    const controller = new AbortController();
    const response = await fetchUrl(origin, { signal: controller.signal });
    controller.abort(new Error('too slow'));
    await assert.rejects(response.text(), /too slow/);
  });
});
