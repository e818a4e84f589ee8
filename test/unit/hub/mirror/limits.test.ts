/** What a mirror accepts from an operator, and what it may use. */

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import fs from 'node:fs';
import https from 'node:https';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { hideLogins } from '../../../../core/machine/git/remote-url';
import { parseBranchName, parseMirrorAddress, parseRepositoryPath } from '../../../../hub/mirror/address';
import { MIB } from '../../../../hub/mirror/limits';
import { selectGitVariables, selectNodeOptions } from '../../../../hub/mirror/mirror-process';
import { checkBranch, fetchBranch, pruneClone } from '../../../../hub/mirror/process/clone';
import { makeAuthority, makePair } from '../../../support/certificates';
import { removeTempDirs, tempDir } from '../../../support/processes';
import { newUpstream } from '../../../support/upstream';

describe("a mirror's limits", () => {
  after(removeTempDirs);

  it('accepts the addresses that people clone', () => {
    const addresses = [
      'git@example.org:acme/shop.git',
      'work:acme/shop',
      'ssh://git@example.org:2222/acme/shop.git',
      'https://acme@example.org/acme/My%20Shop/_git/shop',
      'http://[::1]:3000/acme/shop',
      'https://example.org:8443/@acme/shop',
      'file:///srv/git/my shop.git',
    ];
    for (const address of addresses) assert.equal(parseMirrorAddress(` ${address}\n`, '/'), address);
    assert.equal(parseMirrorAddress('../shop', path.resolve('/a/b')), path.resolve('/a/shop'));
  });

  it('rejects options, helper programs and passwords, and never repeats a password', () => {
    const addresses = ['', '--upload-pack=x', 'ext::sh', 'ssh://-oProxyCommand=x/a', 'ftp://example.org/a', 'a\nb'];
    for (const address of addresses)
      assert.throws(() => parseMirrorAddress(address, '/'), /not a Git address/, address);
    const withPasswords = [
      'https://ada:hunter2@example.org/a',
      'https://ada:hun/ter2@example.org/a',
      'ada:hunter2@example.org:a',
      'https://example.org/a?t=hunter2',
    ];
    for (const address of withPasswords)
      assert.throws(() => parseMirrorAddress(address, '/'), /^(?!.*ter2).*contains a password/, address);
    assert.equal(hideLogins("for 'https://token@example.org/a@b'"), "for 'https://example.org/a@b'");
  });

  it('accepts paths and branches as people type them, but nothing outside the repository', () => {
    assert.deepEqual(
      ['./a\\b/', '/a', '.', ''].map((text) => parseRepositoryPath(text, '--folder')),
      ['a/b', 'a', '', ''],
    );
    assert.throws(() => parseRepositoryPath('a/../..', '--folder'), /inside the repository/);
    assert.equal(parseBranchName('refs/heads/release/1.x'), 'release/1.x');
    for (const name of ['', '-x', 'a:b', 'a*', 'a..b'])
      assert.throws(() => parseBranchName(name), /not a valid branch/);
  });

  it("passes none of the hub's secrets to Git", () => {
    const needed = {
      PATH: '/bin',
      CTX_GIT: '/git',
      HOME: '/home',
      SSH_AUTH_SOCK: 's',
      https_proxy: 'p',
      ELECTRON_RUN_AS_NODE: '1',
    };
    const others = { CTX_HUB_ENGINE_URL: 'u', PGPASSWORD: 'p', GIT_DIR: 'd', GIT_ASKPASS: 'a', NODE_OPTIONS: 'o' };
    assert.deepEqual(selectGitVariables({ ...needed, ...others }), needed);
  });

  it('gives the mirror process a small semi-space, or the size in NODE_OPTIONS, and no other option', () => {
    const others = '--inspect --max-old-space-size=8192 --require ./agent.js';
    assert.deepEqual(selectNodeOptions({}), ['--max-semi-space-size=4']);
    assert.deepEqual(selectNodeOptions({ NODE_OPTIONS: others }), ['--max-semi-space-size=4']);
    const env = { NODE_OPTIONS: `--max-semi-space-size=1 ${others}` };
    assert.deepEqual(selectNodeOptions(env), ['--max-semi-space-size=1']);
  });

  it("trusts an authority that is only in Git's folder of certificates or settings, and no unknown one", async function () {
    if (process.platform !== 'linux') return;
    const upstream = newUpstream('shop');
    const folder = tempDir('ctx-tls');
    const caFolder = tempDir('ctx-authorities');
    const authority = await makeAuthority(folder, 'company');
    const { certFile, keyFile } = await makePair(folder, 'host', { authority });
    upstream.git('update-server-info');
    const server = https.createServer(
      { cert: fs.readFileSync(certFile), key: fs.readFileSync(keyFile) },
      (_, response) => response.end(fs.readFileSync(path.join(upstream.dir, '.git/info/refs'))),
    );
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}/shop`;
    const check = (token?: string) =>
      checkBranch({ clone: path.join(tempDir(), 'shop'), url, token, branch: 'main' }, new AbortController().signal);
    const { env } = process;
    process.env = { ...env, GIT_SSL_CAPATH: caFolder };
    try {
      await assert.rejects(check(), /certificate authority/);
      fs.copyFileSync(authority.file, path.join(caFolder, 'company.pem'));
      // Only a Git that uses OpenSSL needs this.
      spawnSync('openssl', ['rehash', caFolder]);
      assert.equal((await check()).commit, upstream.git('rev-parse', 'HEAD').trim());
      // An organization without a token ignores most of the user's settings.
      process.env = { PATH: env['PATH'], HOME: folder };
      await assert.rejects(check(''), /certificate authority/);
      fs.writeFileSync(
        path.join(folder, '.gitconfig'),
        `[http "${url}"]\nsslCAInfo = ~/${path.basename(authority.file)}\n`,
      );
      await check('');
    } finally {
      process.env = env;
      server.close();
    }
  });

  it('keeps a clone if the connection fails, replaces a broken one, and deletes one that is too large', async () => {
    const upstream = newUpstream('shop');
    const { signal } = new AbortController();
    const source = { clone: path.join(tempDir('ctx-clones'), 'shop'), url: upstream.dir, branch: undefined };
    const fetch = async () => fetchBranch({ ...source, ...(await checkBranch(source, signal)) }, signal, MIB);
    await fetch();
    const unreachable = { ...source, url: `${upstream.dir}-away`, branch: 'main', commit: '0'.repeat(40) };
    await assert.rejects(fetchBranch(unreachable, signal), /Could not read from remote/);
    fs.writeFileSync(path.join(source.clone, '.git/HEAD.lock'), '');
    upstream.merge({ 'a.md': 'a' });
    assert.equal((await fetch()).commit, upstream.git('rev-parse', 'HEAD').trim());
    assert.deepEqual(fs.readdirSync(source.clone), ['.git']);
    upstream.merge({ 'video.bin': randomBytes(2 * MIB) });
    await assert.rejects(fetch(), /larger than 1 MiB/);
    assert.ok(!fs.existsSync(source.clone));
  });

  for (const isReplaced of [true, false]) {
    it(`prunes a commit that was ${isReplaced ? 'replaced' : 'dropped'} before another node published it`, async () => {
      const upstream = newUpstream('shop');
      const { signal } = new AbortController();
      const clone = path.join(tempDir('ctx-clones'), 'shop');
      const readHead = (): string => upstream.git('rev-parse', 'HEAD').trim();
      const hasCommit = (commit: string): boolean =>
        spawnSync('git', ['-C', clone, 'cat-file', '-e', commit]).status === 0;
      const follow = async (commit: string): Promise<void> => {
        await fetchBranch({ clone, url: upstream.dir, branch: 'main', commit, isExact: true }, signal);
        await pruneClone({ clone }, signal);
      };
      const published = readHead();
      upstream.merge({ 'mistake.txt': 'a' });
      const lost = readHead();
      await follow(published);
      assert.ok(hasCommit(lost));
      upstream.git('reset', '--hard', published);
      if (isReplaced) upstream.merge({ 'clean.txt': 'b' });
      await follow(readHead());
      assert.deepEqual([published, readHead(), lost].map(hasCommit), [true, true, false]);
    });
  }
});
