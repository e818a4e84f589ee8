/** Tests connecting to a hub that is reachable only through an HTTP proxy, as is common on corporate networks. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import net from 'node:net';
import os from 'node:os';
import { connectToHub, dialHub, dialWithTimeout } from '../../../../core/client/transport/connect';
import { findProxy, getEditorProxyVariables, setEditorProxy } from '../../../../core/machine/proxy-settings';
import { parseHubAddress } from '../../../../core/model/protocol/hub-address';
import { CERTIFICATE_AUTHORITY, splitTrust } from '../../../../core/model/protocol/token';
import { freePorts } from '../../../support/cluster-processes';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { ctx, removeTempDirs, type Finished } from '../../../support/processes';
import { newProject, succeeded, type CliProject } from '../../../support/projects';

/** One of this machine's non-loopback addresses. A loopback address would bypass the proxy. */
const OWN = Object.values(os.networkInterfaces())
  .flatMap((addresses) => addresses ?? [])
  .find(({ internal, family }) => !internal && family === 'IPv4')?.address;
const LOGIN = `Basic ${Buffer.from('ada:se cret').toString('base64')}`;

describe('a hub behind an HTTP proxy', () => {
  let hub: HubProcess;
  let proxy: net.Server;
  let project: CliProject;
  let address = '';
  let proxyPort = 0;
  const asked: string[] = [];

  before(async function () {
    if (OWN === undefined) {
      console.log('      NOT RUN: this machine has only loopback addresses');
      this.skip();
    }
    hub = await startHub();
    // Nothing listens on this port, so the hub is reachable only through the proxy.
    const [closed = 0] = await freePorts(1);
    address = `${OWN}:${closed}`;
    proxy = net.createServer((client) => {
      client
        .on('error', () => undefined)
        .once('data', (head) => {
          const [line = '', ...headers] = head.toString('latin1').split('\r\n');
          asked.push(line);
          if (!headers.includes(`Proxy-Authorization: ${LOGIN}`)) {
            client.end('HTTP/1.1 407 Proxy Authentication Required\r\nContent-Length: 0\r\n\r\n');
            return;
          }
          const onward = net.connect(hub.port, '127.0.0.1', () => {
            client.write('HTTP/1.1 200 Connection established\r\n\r\n');
            client.pipe(onward).pipe(client);
          });
          onward.on('error', () => client.destroy());
        });
    });
    await new Promise<void>((resolve) => proxy.listen(0, '127.0.0.1', resolve));
    proxyPort = (proxy.address() as net.AddressInfo).port;
    project = await newProject('alpha');
  });
  after(async () => {
    (proxy as net.Server | undefined)?.close();
    await (hub as HubProcess | undefined)?.stop();
    removeTempDirs();
  });

  const run = (args: readonly string[], env: Record<string, string>): Promise<Finished> =>
    ctx(args, { cwd: project.dir, env: { ...project.env, ...env } });
  const register = (env: Record<string, string>): Promise<Finished> =>
    run(['connection', 'register', address, '--token-file', hub.adminTokenFile], env);

  it('is reached through HTTPS_PROXY with a username and password, and the proxy sees only the address', async () => {
    const env = { HTTPS_PROXY: `http://ada:se%20cret@127.0.0.1:${proxyPort}` };
    succeeded(await register(env));
    succeeded(await run(['connection', 'publish', 'learning', 'Through the proxy'], env));
    assert.deepEqual([...new Set(asked)], [`CONNECT ${address} HTTP/1.1`]);
  });

  it('is reached through the proxy if a firewall accepts the connection, and then resets, ignores or answers it', async () => {
    const trust = splitTrust(hub.adminToken).trust ?? '';
    const [port = 0] = await freePorts(1);
    const dial = () => dialWithTimeout(parseHubAddress(`${OWN}:${port}`), trust, 30_000, undefined);
    try {
      setEditorProxy({ proxy: `ada:se cret@127.0.0.1:${proxyPort}` });
      for (const block of [
        (socket: net.Socket) => socket.resetAndDestroy(),
        () => undefined,
        (socket: net.Socket) => socket.end('HTTP/1.1 403 Blocked\r\n\r\n'),
      ]) {
        const firewall = net.createServer((socket) =>
          socket.on('error', () => undefined).once('data', () => block(socket)),
        );
        await once(firewall.listen(port, OWN), 'listening');
        (await dial()).destroy();
        // This also shows that the losing connection is closed.
        await once(firewall.close(), 'close');
      }
    } finally {
      setEditorProxy({ proxySupport: 'off' });
    }
  });

  it('is not reached through the proxy if NO_PROXY lists it', async () => {
    const before = asked.length;
    const [host = ''] = address.split(':');
    for (const except of [host, `10.0.0.1, ${address}`, `${host}/32`, '*']) {
      const { code } = await register({ HTTPS_PROXY: `127.0.0.1:${proxyPort}`, NO_PROXY: except });
      assert.equal(code, 69, except);
    }
    assert.equal(asked.length, before);
  });

  it("is reached through VS Code's http.proxy, unless http.noProxy or http.proxySupport prevents that", async () => {
    const options = { address: parseHubAddress(address), trust: splitTrust(hub.adminToken).trust ?? '' };
    const dial = async (): Promise<unknown> =>
      (await dialHub({ ...options, signal: AbortSignal.timeout(30_000) })).destroy();
    const settings = { proxy: `http://ada:se%20cret@127.0.0.1:${proxyPort}` };
    try {
      setEditorProxy({});
      await assert.rejects(dial(), /set http\.proxy: .* PAC file/);
      setEditorProxy(settings);
      await dial();
      succeeded(await register(getEditorProxyVariables()));
      setEditorProxy({ proxy: `http://127.0.0.1:${proxyPort}` });
      await assert.rejects(dial(), /\(http\.proxy\) rejected/);
      const hosts = ['example.org', options.address.host];
      // VS Code passes on a setting of the wrong type.
      for (const exception of [
        { noProxy: hosts },
        { noProxy: hosts.join() },
        { proxy: false },
        { proxySupport: 'off' },
      ]) {
        setEditorProxy({ ...settings, ...exception });
        assert.equal(findProxy(options.address, {}), undefined);
      }
    } finally {
      setEditorProxy({ proxySupport: 'off' });
    }
  });

  it("points an invited user to the company's certificate authority, and only an operator to the admin token", async () => {
    const { token } = splitTrust(hub.adminToken);
    const options = {
      address: parseHubAddress(hub.address),
      trust: CERTIFICATE_AUTHORITY,
      signal: AbortSignal.timeout(30_000),
    };
    await assert.rejects(
      dialHub(options),
      ({ message }: Error) => message.includes('NODE_EXTRA_CA_CERTS') && !message.includes('admin'),
    );
    await assert.rejects(connectToHub({ ...options, token }), /admin\.token/);
  });

  it('reports a proxy that denies access, is another kind of server or is invalid, and never shows the password', async () => {
    for (const [proxyUrl, says] of [
      [`http://ada:wrong@127.0.0.1:${proxyPort}`, /HTTP 407: check the user name and password/],
      [`127.0.0.1:${proxyPort}`, /HTTP 407: add your user name and password/],
      ['http://ada:wrong', /in HTTPS_PROXY can't be used: it is not a valid URL/],
      [`socks5://ada:wrong@127.0.0.1:${proxyPort}`, /only http:\/\/ and https:\/\/ proxy URLs are supported/],
      [`https://ada:wrong@127.0.0.1:${proxyPort}`, /doesn't support TLS, so start its URL with http:\/\//],
      [`http://ada:wrong@${address}`, /is unreachable/],
    ] as const) {
      const { code, stderr } = await register({ https_proxy: proxyUrl });
      assert.equal(code, 69, stderr);
      assert.match(stderr, says);
      assert.doesNotMatch(stderr, /wrong/);
    }
  });
});
