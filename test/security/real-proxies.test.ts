/** Everything that a team does with a hub, through real proxies that use the files in `deploy/`. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import fs from 'node:fs';
import type http from 'node:http';
import https from 'node:https';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { readHubFile } from '../../core/machine/local-hub/hub-file';
import { makeAuthority, makePair, type Pair } from '../support/certificates';
import { hasHaproxy, startHaproxy } from '../support/haproxy';
import { type HubProcess, registerClient, startHub } from '../support/hub-process';
import { hasNginx, startNginx } from '../support/nginx';
import { operate } from '../support/people';
import { freePort } from '../support/ports';
import { CTX, ctx, removeTempDirs, run, start, tempDir, until, userEnv } from '../support/processes';
import { succeeded } from '../support/projects';
import { fullScale } from '../support/scale';
import { CompanyProvider, signInWithFetch } from '../support/sign-in/company-provider';
import { readSignInUrl } from '../support/sign-in/joining';

interface Proxy {
  readonly name: string;
  readonly isAvailable: () => boolean;
  readonly start: (pair: Pair, listen: string, hub: string, usesTls: boolean) => Promise<() => Promise<unknown>>;
}

const NGINX: Proxy = {
  name: 'nginx',
  isAvailable: hasNginx,
  start: (pair, listen, hub, usesTls) => {
    const edit = (config: string): string => (usesTls ? config.replace('http://ctx_hub', 'https://ctx_hub') : config);
    return startNginx({ ...pair, listen, upstreams: [hub], edit });
  },
};

const HAPROXY: Proxy = {
  name: 'HAProxy',
  isAvailable: hasHaproxy,
  start: (pair, listen, hub, usesTls) =>
    startHaproxy({ ...pair, listen, server: usesTls ? `${hub} ssl verify none` : hub }),
};

function describeDeployment(proxy: Proxy, usesTls: boolean): void {
  let hub: HubProcess;
  let provider: CompanyProvider;
  let caFile: string;
  let address: string;
  let stopProxy: (() => Promise<unknown>) | undefined;

  before(async function () {
    if (!proxy.isAvailable()) this.skip();
    const folder = tempDir();
    const authority = await makeAuthority(folder, 'company');
    caFile = authority.file;
    const port = await freePort();
    address = `localhost:${port}`;
    // No request goes there, because the provider rejects localhost. The tests pass its response to the proxy.
    const redirectUri = 'https://hub.example.org/sign-in/callback';
    provider = await CompanyProvider.start(undefined, redirectUri);
    const ssoFlags = [...provider.hubFlags, '--sso-required', '--sso-web-redirect-uri', redirectUri];
    hub = await startHub({ args: ['--behind-proxy', '127.0.0.1', '--public-address', address, ...ssoFlags] });
    stopProxy = await proxy.start(
      await makePair(folder, 'proxy', { authority }),
      `127.0.0.1:${port}`,
      hub.address,
      usesTls,
    );
  });
  after(async () => {
    if (!proxy.isAvailable()) return;
    await stopProxy?.();
    provider.close();
    await hub.stop();
    removeTempDirs();
  });

  /** A project on a machine of its own, which trusts the proxy's certificate. */
  function createProject(name: string) {
    const home = tempDir('ctx-user');
    const cwd = path.join(home, name);
    fs.mkdirSync(path.join(cwd, '.context'), { recursive: true });
    return { cwd, env: userEnv(home, { NODE_EXTRA_CA_CERTS: caFile }) };
  }

  async function joinTeam(name: string) {
    const project = createProject(`${name}-shop`);
    const joining = run([process.execPath, CTX, 'join', `${address}/ca`, '--no-browser'], project);
    joining.process.stdin?.write(`${await signInWithFetch(await readSignInUrl(joining), name)}\n`);
    succeeded(await joining.finished);
    succeeded(await ctx(['init', '--share'], project));
    return project;
  }

  async function send(method: string, url: string, headers: Record<string, string> = {}, body?: string) {
    const options = { method, ca: fs.readFileSync(caFile), servername: 'localhost', agent: false, family: 4 };
    const browserHeaders = { host: 'hub.example.org', 'sec-fetch-site': 'same-origin' };
    const request = https.request(`https://${address}${url}`, {
      ...options,
      headers: { ...browserHeaders, ...headers },
    });
    if (headers['expect'] === undefined) request.end(body);
    else request.once('continue', () => request.end(body));
    const [response] = (await once(request, 'response')) as [http.IncomingMessage];
    const cookie = (response.headers['set-cookie'] ?? []).map((line) => line.split(';')[0]).join('; ');
    return {
      status: response.statusCode,
      location: response.headers.location ?? '',
      cookie,
      text: await text(response),
    };
  }

  it('lets users join, share and listen', async () => {
    const [ada, bob] = await Promise.all([joinTeam('ada'), joinTeam('bob')]);
    const listening = start(['connection', 'listen'], bob);
    try {
      await until('the listener is connected', async () => {
        const { status } = await operate<{ status: { listeners: number } }>(hub, 'status');
        return status.listeners === 1;
      });
      succeeded(await ctx(['add', 'convention', 'Store money as cents', '--share'], ada));
      await listening.says(/Store money as cents/);
    } finally {
      listening.process.kill();
      await listening.finished;
    }
  });

  it('signs a browser in from a link of any length, and returns to as much of it as fits', async () => {
    const search = (length: number): string => `/?q=${encodeURIComponent('時'.repeat(length))}`;
    for (const [page, expected] of [
      ['/e/1', '/e/1'],
      [search(60), search(60)],
      [search(166), search(166)],
      [search(400), '/'],
      [`/g/shop/${'a'.repeat(3_000)}.md`, '/'],
    ] as const) {
      const attempt = await send('GET', `/sign-in?next=${encodeURIComponent(page)}`);
      assert.equal(attempt.status, 302, `${page.length} characters`);
      const { search: query } = new URL(await signInWithFetch(attempt.location, 'mia'));
      const session = await send('GET', `/sign-in/callback${query}`, { cookie: attempt.cookie });
      assert.equal(session.location, expected);
      assert.equal((await send('GET', '/v1/entries', { cookie: session.cookie })).status, 200);
    }
  });

  it("opens the web UI in a browser that sends other applications' cookies", async () => {
    const cookie = ['a', 'b', 'c', 'd', 'e'].map((name) => `${name}=${'0'.repeat(3_000)}`).join('; ');
    assert.equal((await send('GET', '/', { cookie })).status, 200);
  });

  it('serves /mcp', async () => {
    const { token } = await registerClient(hub, 'agent', undefined, readHubFile(hub.dataDir)?.control_token);
    const headers = {
      authorization: `Bearer ${token}`,
      accept: 'application/json, text/event-stream',
      'content-type': 'application/json',
    };
    const list = JSON.stringify({ jsonrpc: '2.0', id: 1, method: 'tools/list' });
    assert.match((await send('POST', '/mcp', headers, list)).text, /search_team_knowledge/);
    assert.match(
      (await send('POST', '/mcp', { ...headers, expect: '100-continue' }, list)).text,
      /search_team_knowledge/,
    );
    assert.match((await send('POST', '/mcp', headers, '{bad')).text, /"code":-32700/);
  });

  it('answers the probes', async () => {
    for (const url of ['/readyz', '/healthz'])
      for (const method of ['GET', 'HEAD', 'OPTIONS'])
        assert.equal((await send(method, url)).status, 200, method + url);
  });

  it("accepts the admin and control tokens only on the hub's machine, and not through the proxy", async () => {
    const project = createProject('script');
    const tokenFile = path.join(project.cwd, 'token');
    fs.writeFileSync(tokenFile, hub.adminToken.split('.')[0] ?? '');
    assert.match(
      (await ctx(['connection', 'register', address, '--token-file', tokenFile], project)).stderr,
      /single sign-on/,
    );
    succeeded(await ctx(['connection', 'register', hub.address, '--token-file', hub.adminTokenFile], project));

    const hubFile = JSON.parse(fs.readFileSync(path.join(hub.dataDir, 'hub.json'), 'utf8')) as {
      control_token: string;
    };
    const authorization = `Bearer ${hubFile.control_token}`;
    assert.equal((await send('POST', '/v1/control/page_code', { authorization }, '{}')).status, 403);
    await operate(hub, 'people');
  });
}

for (const proxy of fullScale ? [NGINX, HAPROXY] : [NGINX]) {
  describe(`a hub behind ${proxy.name} (needs ${proxy.name})`, () => describeDeployment(proxy, false));
  describe(`a hub that ${proxy.name} reaches over TLS (needs ${proxy.name})`, () => describeDeployment(proxy, true));
}
