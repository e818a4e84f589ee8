/** A user, a hub and the model's mirror are on three networks, which only a real proxy with a password connects. */

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { makeAuthority, makePair } from '../support/certificates';
import { canCreateLan, type Host, Lan } from '../support/lan';
import { MODEL_DIR, requireModel } from '../support/model';
import { ctx, removeTempDirs, run, start, tempDir, userEnv } from '../support/processes';
import { succeeded } from '../support/projects';
import { story } from '../support/story';

const HUB = 'hub.example.org:9900';
const PASSWORDS = /hunter|YWRhOmh1bnRlc|Y3R4Omh1bnRlc/;

/** Asks for a login over HTTPS, and then redirects to a file server without TLS, as a mirror with a CDN may. */
const MIRROR = `
const [folder, certFile, keyFile] = process.argv.slice(1);
const fs = require('node:fs');
require('node:http').createServer(({ url, headers }, response) => {
  if (headers.authorization) response.writeHead(400).end();
  else fs.createReadStream(folder + url).pipe(response);
}).listen(80);
require('node:https').createServer({ cert: fs.readFileSync(certFile), key: fs.readFileSync(keyFile) }, ({ url, headers }, response) => {
  if (headers.authorization !== 'Basic ' + btoa('ctx:hunter3%')) response.writeHead(401).end();
  else response.writeHead(302, { location: 'http://mirror.example.org' + url.replace(/.*resolve.[^/]+/, '') }).end();
}).listen(443, () => console.log('ready'));`;

story('a company whose only route is a proxy with a password (needs root and tinyproxy)', function () {
  this.timeout(300_000);
  let lan: Lan | undefined;
  let [server, laptop] = [] as unknown as [Host, Host];
  let folder = '';
  let caFile = '';
  let invitation = '';
  let allOutput = '';

  function optionsFor(host: Host, login: string | undefined) {
    const home = path.join(folder, host === server ? 'server' : 'laptop');
    const cwd = path.join(home, 'shop');
    fs.mkdirSync(cwd, { recursive: true });
    const proxy = login === undefined ? '' : `http://${login}@10.0.${host === server ? 1 : 0}.1:3128`;
    const env = userEnv(home, {
      ...Object.fromEntries(['HTTPS', 'HTTP', 'ALL', 'NO'].map((name) => [`${name}_PROXY`, ''])),
      https_proxy: proxy,
      http_proxy: proxy,
      all_proxy: '',
      no_proxy: '',
      HF_ENDPOINT: 'https://ctx:hunter3%@mirror.example.org',
      NODE_EXTRA_CA_CERTS: caFile,
    });
    return { cwd, env, wrap: host.wrap };
  }
  async function attempt(host: Host, login: string | undefined, ...args: string[]) {
    const result = await ctx(args, optionsFor(host, login));
    allOutput += result.stdout + result.stderr;
    return result;
  }
  const type = async (host: Host, ...args: string[]) => succeeded(await attempt(host, 'ada:hunter%2D2', ...args));

  before(async function () {
    if (!canCreateLan() || spawnSync('tinyproxy', ['-v']).status !== 0) this.skip();
    requireModel.call(this);
    folder = tempDir();
    const authority = await makeAuthority(folder, 'company');
    const { certFile, keyFile } = await makePair(folder, 'mirror', { authority, names: ['mirror.example.org'] });
    caFile = authority.file;
    lan = await Lan.create({ 'hub.example.org': '10.0.1.2', 'mirror.example.org': '10.0.2.2' });
    laptop = await lan.boot('10.0.0.2');
    server = await lan.boot('10.0.1.2');
    const proxy = await lan.boot('10.0.0.1');
    const mirror = await lan.boot('10.0.2.2');
    proxy.configure('addr add 10.0.1.1/24 dev eth0', 'addr add 10.0.2.1/24 dev eth0');
    const config = path.join(folder, 'tinyproxy.conf');
    fs.writeFileSync(config, 'Port 3128\nTimeout 600\nBasicAuth ada hunter-2\nConnectPort 443\nConnectPort 9900\n');
    await run([...proxy.wrap, 'tinyproxy', '-d', '-c', config], { cwd: folder }).says(/Accepting connections/);
    await run([...mirror.wrap, process.execPath, '-e', MIRROR, MODEL_DIR, certFile, keyFile], { cwd: folder }).says(
      /ready/,
    );
  });
  after(async () => {
    await lan?.close();
    removeTempDirs();
  });

  it('downloads the model only with the right password', async () => {
    const startArgs = ['hub', 'start', '--daemon', '--host', '0.0.0.0', '--semantic-search'];
    for (const [login, problem] of [
      [undefined, /no route to host/],
      ['ada:hunter-1', /check the user name and password/],
    ] as const) {
      assert.match((await attempt(server, login, ...startArgs)).stderr, problem);
      await type(server, 'hub', 'stop');
    }
    assert.match((await type(server, ...startArgs)).stderr, /semantic search is ready/);
  });

  it('joins only with the right password', async () => {
    const { stdout } = await type(server, 'hub', 'invite', 'bob', '--address', HUB, '--json');
    invitation = (JSON.parse(stdout) as { line: string }).line;
    assert.match((await attempt(laptop, undefined, 'join', invitation)).stderr, /no route to host/);
    assert.match(
      (await attempt(laptop, 'ada:hunter-1', 'join', invitation)).stderr,
      /check the user name and password/,
    );
    await type(laptop, 'join', invitation);
    await type(laptop, 'init', '--share');
  });

  it('shares, listens and searches by meaning', async () => {
    const listener = start(['connection', 'listen'], optionsFor(laptop, 'ada:hunter-2'));
    await listener.says(/up to date/, 60_000);
    await type(laptop, 'add', 'convention', 'Name servers after rivers', '--share');
    await type(server, 'init', '--share', '--project', 'billing');
    await type(server, 'add', 'convention', 'Store timestamps in UTC', '--share');
    await listener.says(/Store timestamps in UTC/, 60_000);
    allOutput += listener.stdout() + listener.stderr();
    assert.match((await type(server, 'list', '--all')).stdout, /after rivers/);
    await type(laptop, 'connection', 'semantic-search', 'on');
    assert.match((await type(laptop, 'search', 'time zone for dates')).stdout, /UTC/);
    await type(laptop, 'doctor');
    await type(laptop, 'connection', 'status', '--json');
  });

  it('has shown and stored no password', () => {
    const files = ['server', 'laptop']
      .flatMap((home) => fs.readdirSync(path.join(folder, home), { recursive: true, withFileTypes: true }))
      .filter((file) => file.isFile() && !file.parentPath.includes(`${path.sep}model`))
      .map((file) => path.join(file.parentPath, file.name));
    assert.ok(files.some((file) => file.endsWith('hub.log')));
    assert.doesNotMatch(allOutput, PASSWORDS);
    for (const file of files) assert.ok(!PASSWORDS.test(fs.readFileSync(file, 'latin1')), file);
  });
});
