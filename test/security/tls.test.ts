/**
 * Hubs require TLS 1.2 or later. Clients identify a hub by its key. If the hub has a certificate from a certificate
 * authority (CA), it is identified by host name in browsers, in agents, and in clients that have the `ca` setting.
 */

import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import fs from 'node:fs';
import type { IncomingMessage } from 'node:http';
import https from 'node:https';
import net from 'node:net';
import path from 'node:path';
import tls from 'node:tls';
import { getPeerKeyPin } from '../../core/machine/tls-pinning';
import { splitTrust } from '../../core/model/protocol/token';
import type { AlertCause } from '../../hub/monitoring/alerts';
import { watchCertificate } from '../../hub/runtime/health-checks';
import { makeAuthority, makePair, type Authority } from '../support/certificates';
import { hubCommand } from '../support/hub-log';
import { registerClient, startHub, type HubProcess } from '../support/hub-process';
import { ctx, removeTempDirs, tempDir, until, userEnv, type Finished } from '../support/processes';

/** [description, flags after `hub start`, message, exit code]. */
const BAD_FLAGS: readonly (readonly [string, readonly string[], RegExp, number])[] = [
  ['a certificate without its key', ['--tls-cert', 'good.cert.pem'], /--tls-cert and --tls-key/, 64],
  ['a file that is not there', ['--tls-cert', 'none.pem', '--tls-key', 'good.key.pem'], /none\.pem.*no such file/, 74],
  [
    'a file that is no certificate',
    ['--tls-cert', 'good.key.pem', '--tls-key', 'good.key.pem'],
    /no.* certificate/,
    78,
  ],
  [
    'a key of another one',
    ['--tls-cert', 'good.cert.pem', '--tls-key', 'other.key.pem'],
    /not the private key for/,
    78,
  ],
  ['half a chain', ['--tls-cert', 'half.cert.pem', '--tls-key', 'good.key.pem'], /half\.cert.*chain is corrupt/, 78],
  ['a file that is no key', ['--tls-cert', 'good.cert.pem', '--tls-key', 'good.cert.pem'], /private key in PEM/, 78],
];

describe('TLS', () => {
  let folder: string;
  let authority: Authority;
  let running: HubProcess | undefined;
  const hub = (args: readonly string[], env: Record<string, string> = {}): Promise<Finished> =>
    ctx(['hub', ...args], { cwd: folder, env: userEnv(folder, env) });
  const start = async (...args: string[]): Promise<HubProcess> => {
    running = await startHub({ args });
    return running;
  };
  const connect = async (options: tls.ConnectionOptions): Promise<tls.TLSSocket> => {
    const socket = tls.connect({ host: '127.0.0.1', port: running?.port ?? 0, ...options });
    await once(socket, 'secureConnect');
    return socket;
  };
  /** Makes a request the way Node's `fetch` does, verifying the certificate and supporting only HTTP/1.1. */
  const statusOf = async (url: string, { pem: ca }: Authority): Promise<number | undefined> => {
    const [answer] = (await once(https.get(url, { ca, agent: false }), 'response')) as [IncomingMessage];
    answer.resume();
    return answer.statusCode;
  };
  const withPair = (name: string): string[] => [
    ...['--tls-cert', path.join(folder, `${name}.cert.pem`)],
    ...['--tls-key', path.join(folder, `${name}.key.pem`)],
  ];

  before(async () => {
    folder = tempDir('ctx-tls');
    authority = await makeAuthority(folder, 'ours');
    await makePair(folder, 'good', { authority });
    await makePair(folder, 'other', { authority });
    const good = fs.readFileSync(path.join(folder, 'good.cert.pem'), 'utf8');
    fs.writeFileSync(path.join(folder, 'half.cert.pem'), `${good}\n${good.slice(0, good.length / 2)}`);
    await makePair(folder, 'elsewhere', { authority, names: ['elsewhere.example.org'], addresses: ['192.0.2.1'] });
    await makePair(folder, 'expired', { authority, fromDays: -10, toDays: -1 });
    await makePair(folder, 'early', { authority, fromDays: 1 });
    await makePair(folder, 'soon', { authority, toDays: 5 });
  });
  afterEach(async () => {
    await running?.stop();
    running = undefined;
  });
  after(removeTempDirs);

  it('requires a CA-signed certificate for the host name if the token does not pin the hub', async () => {
    const { port, adminToken } = await start(...withPair('good'));
    fs.writeFileSync(path.join(folder, 'bare'), splitTrust(adminToken).token);
    const list = (at: string, env = {}): Promise<Finished> =>
      hub(['client', 'list', '--addr', at, '--token-file', 'bare'], env);
    const known = { NODE_EXTRA_CA_CERTS: authority.file };
    assert.equal((await list(`localhost:${port}`, known)).code, 0);
    const unknown = await list(`localhost:${port}`);
    assert.equal(unknown.code, 77);
    assert.match(unknown.stderr, new RegExp(`Cannot verify .*localhost:${port}.*Nothing was sent.*admin\\.token`));
    await running?.stop();
    const elsewhere = await start(...withPair('elsewhere'));
    assert.equal((await list(`localhost:${elsewhere.port}`, known)).code, 77);
  });

  it("serves the hub key to clients and the operator's certificate to browsers, on TLS 1.2 and later", async () => {
    const { adminToken } = await start(...withPair('good'));
    const browser = await connect({ ca: authority.pem, servername: 'localhost' });
    const client = await connect({ rejectUnauthorized: false });
    assert.notEqual(getPeerKeyPin(browser), splitTrust(adminToken).trust);
    assert.equal(getPeerKeyPin(client), splitTrust(adminToken).trust);
    for (const socket of [browser, client]) socket.destroy();
    const version = async (wanted: tls.SecureVersion): Promise<string | null> => {
      // Without these settings, the local OpenSSL library would refuse to offer an old TLS version.
      const old = { minVersion: wanted, maxVersion: wanted, ciphers: 'DEFAULT@SECLEVEL=0' };
      const socket = await connect({ ...old, rejectUnauthorized: false });
      const protocol = socket.getProtocol();
      socket.destroy();
      return protocol;
    };
    await assert.rejects(version('TLSv1.1'), /alert protocol version/);
    assert.equal(await version('TLSv1.2'), 'TLSv1.2');
    assert.equal(await version('TLSv1.3'), 'TLSv1.3');
  });

  for (const keyType of ['rsa', 'ec'] as const) {
    it(`serves a certificate with an ${keyType} key to everything except ctx clients, by host name and by address`, async () => {
      const signer = keyType === 'rsa' ? await makeAuthority(folder, 'old', keyType) : authority;
      await makePair(folder, keyType, { authority: signer });
      const { port, dataDir, adminToken } = await start(...withPair(keyType));
      assert.equal(await statusOf(`https://localhost:${port}/healthz`, signer), 200);
      // Offer the same protocols as browsers, curl and Go.
      const offers = { ca: signer.pem, ALPNProtocols: ['h2', 'http/1.1'] };
      for (const maxVersion of ['TLSv1.2', 'TLSv1.3'] as const) (await connect({ ...offers, maxVersion })).destroy();
      const client = await connect({ rejectUnauthorized: false, ALPNProtocols: ['http/1.1'] });
      assert.equal(getPeerKeyPin(client), splitTrust(adminToken).trust);
      client.destroy();
      const { stdout } = await hubCommand(dataDir, 'invite', 'helper', '--agent');
      const [url = ''] = stdout.split('\n');
      assert.equal(url, `https://localhost:${port}/mcp`);
      assert.equal(await statusOf(url, signer), 405);
    });
  }

  it('serves the certificate to a browser whose ClientHello is fragmented', async () => {
    const { port } = await start(...withPair('good'));
    const relay = net.createServer((browser) => {
      const hub = net.connect(port, '127.0.0.1');
      browser.once('data', (hello: Buffer) => {
        hub.write(hello.subarray(0, 60));
        // A response to this request proves that the hub has read the first fragment.
        void fetch(`http://127.0.0.1:${port}/healthz`).then(() => {
          hub.write(hello.subarray(60));
          browser.pipe(hub).pipe(browser);
        });
      });
    });
    await once(relay.listen(0, '127.0.0.1'), 'listening');
    const at = (relay.address() as net.AddressInfo).port;
    (await connect({ port: at, ca: authority.pem, servername: 'localhost' })).destroy();
    relay.close();
  });

  it("serves a certificate for the hub's own key to all clients", async () => {
    const dataDir = path.join(tempDir('ctx-tls-own'), 'data');
    fs.mkdirSync(dataDir, { mode: 0o700 });
    fs.copyFileSync(path.join(folder, 'good.key.pem'), path.join(dataDir, 'hub.key'));
    running = await startHub({ dataDir, args: withPair('good') });
    assert.equal(await statusOf(`https://${running.address}/healthz`, authority), 200);
    assert.match((await registerClient(running, 'alpha')).clientId, /./);
  });

  for (const [what, flags, says, code] of BAD_FLAGS) {
    it(`start reports ${what}`, async () => {
      const dataDir = path.join(tempDir('ctx-tls-flags'), 'data');
      const refused = await hub(['start', '--port', '0', '--data-dir', dataDir, ...flags]);
      assert.equal(refused.code, code, refused.stderr);
      assert.match(refused.stderr, says);
      assert.equal(refused.stdout, '');
    });
  }

  for (const [name, says] of [
    ['soon', /expires in [345] days/],
    ['expired', /has expired/],
    ['early', /is not valid before/],
  ] as const) {
    it(`a certificate that is ${name} marks the hub as degraded, but does not block clients that don't need it`, async () => {
      const { dataDir, address } = await start(...withPair(name));
      const status = await hub(['status', '--exit-code', '--data-dir', dataDir]);
      assert.equal(status.code, 1);
      assert.match(status.stdout, says);
      assert.match((await registerClient({ address, adminToken: running?.adminToken ?? '' }, 'alpha')).clientId, /./);
    });
  }

  it('loads a renewed certificate, and reports mismatched files until both are replaced', async () => {
    const renewing = tempDir('ctx-tls-renew');
    const copy = (name: string, kind: 'cert' | 'key'): void =>
      fs.copyFileSync(path.join(folder, `${name}.${kind}.pem`), path.join(renewing, `now.${kind}.pem`));
    copy('soon', 'cert');
    copy('soon', 'key');
    const files = { certFile: path.join(renewing, 'now.cert.pem'), keyFile: path.join(renewing, 'now.key.pem') };
    let reported: AlertCause | undefined;
    const told = (fault: AlertCause | undefined): void => {
      reported = fault;
    };
    const renewed: string[] = [];
    const end = watchCertificate(files, told, ({ cert }) => void renewed.push(cert), 5);
    assert.deepEqual(renewed.splice(0), [fs.readFileSync(files.certFile, 'utf8')]);
    assert.match(reported?.what ?? '', /expires in/);
    copy('good', 'cert');
    await until('the mismatch is reported', () => (reported?.what ?? '').includes('not the private key'));
    copy('good', 'key');
    copy('half', 'cert');
    await until('half a chain is reported', () => (reported?.what ?? '').includes('chain is corrupt'));
    assert.deepEqual(renewed, []);
    copy('good', 'cert');
    await until('it is taken up', () => renewed.length > 0);
    await until('no problem is left', () => reported === undefined);
    end();
    const now = new X509Certificate(fs.readFileSync(files.certFile));
    assert.equal(new X509Certificate(renewed.join('')).fingerprint256, now.fingerprint256);
  });
});
