/**
 * `npm run package:cli` creates a tarball that installs `ctx` on a server that has only Node. The installation needs no network
 * access, scripts or other packages.
 */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { listDocPages } from '../../support/doc-pages';
import { brokenLinks } from '../../support/links';
import { removeTempDirs, tempDir, userEnv } from '../../support/processes';

const npm = (args: readonly string[], cwd: string, env: NodeJS.ProcessEnv = process.env): string =>
  execFileSync('npm', args, {
    cwd,
    env,
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'pipe'],
    shell: process.platform === 'win32',
  });

describe('the npm package', () => {
  const place = tempDir('ctx-pack');
  const env = userEnv(path.join(place, 'home'));
  const prefix = path.join(place, 'prefix');
  const run = (args: readonly string[], cwd: string, name = 'ctx'): string =>
    execFileSync(
      process.platform === 'win32' ? path.join(prefix, `${name}.cmd`) : path.join(prefix, 'bin', name),
      args,
      {
        cwd,
        env,
        encoding: 'utf8',
        stdio: ['ignore', 'pipe', 'pipe'],
        shell: process.platform === 'win32',
      },
    );

  before(() => {
    fs.mkdirSync(path.join(place, 'home'));
    execFileSync(process.execPath, ['scripts/release/package-cli.mjs', '--no-build', '--out', place]);
    const tarball = fs.readdirSync(place).find((name) => name.endsWith('.tgz'));
    assert.ok(tarball, 'the script made a tarball');
    npm(
      ['install', '--global', '--prefix', prefix, '--offline', '--ignore-scripts', path.join(place, tarball)],
      place,
      env,
    );
  });
  after(removeTempDirs);

  it('installs ctx and ctx-hub, which print the version', () => {
    const { version } = JSON.parse(fs.readFileSync('package.json', 'utf8')) as { version: string };
    for (const name of ['ctx', 'ctx-hub']) assert.equal(run(['--version'], place, name).trim(), version);
  });

  it('contains only bundles and docs, and has no dependencies or scripts', () => {
    const dir = path.join(prefix, process.platform === 'win32' ? '' : 'lib', 'node_modules', 'ctx-hub');
    const files = fs.readdirSync(dir, { recursive: true, encoding: 'utf8' }).sort();
    const unexpected = files.filter(
      (name) =>
        !/^(dist([\\/]((ctx|diagrams|english-words|hub|language-server|mcp|mirror|model|names|page-index|(more-)?commands)\.js|onnxruntime\.wasm|ThirdPartyNotices\.txt))?|[A-Z][A-Za-z]+(\.md|\.txt)?|package\.json|docs([\\/][a-z]+)*([\\/][A-Za-z\d-]+\.md)?|media([\\/]pictures([\\/][a-z-]+\.(png|gif))?)?|agent-plugin([\\/].+)?|deploy([\\/](ctx-hub\.service|nginx\.conf|haproxy\.cfg|prometheus-alerts\.yaml))?)$/.test(
          name,
        ),
    );
    assert.deepEqual(unexpected, []);
    assert.deepEqual(brokenLinks('README.md', files), []);
    for (const page of listDocPages()) assert.ok(fs.existsSync(path.join(dir, page)), page);
    const linkingPages = listDocPages().filter((page) => /\]\([^#]/.test(fs.readFileSync(page, 'utf8')));
    assert.deepEqual(
      linkingPages.flatMap((page) => brokenLinks(page, files).map((link) => `${page}: ${link}`)),
      [],
    );
    for (const name of ['ctx', 'commands', 'diagrams', 'english-words', 'hub', 'language-server', 'mcp', 'page-index'])
      assert.ok(fs.existsSync(path.join(dir, 'dist', `${name}.js`)), name);
    for (const name of ['.claude-plugin/plugin.json', '.mcp.json', 'skills/team-knowledge/SKILL.md'])
      assert.ok(fs.existsSync(path.join(dir, 'agent-plugin', name)), name);
    assert.ok(fs.existsSync(path.join(dir, 'deploy', 'ctx-hub.service')));
    const manifest = JSON.parse(fs.readFileSync(path.join(dir, 'package.json'), 'utf8')) as Record<string, unknown>;
    assert.deepEqual([manifest['dependencies'], manifest['scripts']], [undefined, undefined]);
  });

  it('runs a hub and shares and syncs entries between two projects', () => {
    const dataDir = path.join(place, 'hub-data');
    const alpha = path.join(place, 'alpha');
    const beta = path.join(place, 'beta');
    for (const dir of [alpha, beta]) fs.mkdirSync(dir);
    const started = run(['hub', 'start', '--daemon', '--port', '0', '--data-dir', dataDir], place);
    const address = /listening on (\S+)/.exec(started)?.[1];
    assert.ok(address, started);
    try {
      for (const dir of [alpha, beta]) {
        run(['init'], dir);
        run(['connection', 'register', address, '--token-file', path.join(dataDir, 'admin.token')], dir);
      }
      const fields = [
        '--context',
        'Clocks differed',
        '--rationale',
        'UTC has no changes',
        '--consequence',
        'Convert on display',
      ];
      run(['add', 'decision', 'Store timestamps in UTC', ...fields, '--share'], alpha);
      run(['connection', 'sync'], beta);
      const received = fs.readdirSync(path.join(beta, '.context/hub'), { recursive: true, encoding: 'utf8' });
      const mirror = received.find((name) => name.endsWith('decisions.md')) ?? 'decisions.md';
      assert.match(fs.readFileSync(path.join(beta, '.context/hub', mirror), 'utf8'), /Store timestamps in UTC/);
    } finally {
      run(['hub', 'stop', '--data-dir', dataDir], place);
    }
  });
});
