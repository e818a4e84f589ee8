/** Tests how ctx reaches a remote Git source. A script replaces ssh, and runs Git on this machine. */

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';
import {
  assertNoChange,
  listRuleTitles,
  newRepository,
  TIMESTAMP_RULE,
  writeProjectFile,
  writeRule,
} from '../../../support/followed-rules';
import { commit, git } from '../../../support/git';
import { hasGit, removeTempDirs, tempDir } from '../../../support/processes';
import { type CliProject, succeeded } from '../../../support/projects';
import { runCommand } from '../../../support/run-command';

describe('following a remote Git source (needs Git and a POSIX shell)', function () {
  this.timeout(60_000);
  let source: CliProject;
  let shop: CliProject;
  let folder: string;
  let address: string;
  const inFolder = (name: string): string => path.join(folder, name);
  const configure = (file: string, key: string, value: string): string =>
    git(shop, 'config', '--file', inFolder(file), '--add', key, value);
  const follow = async (...options: string[]): Promise<string[]> => {
    succeeded(await shop.ctx(['rules', 'follow', address, ...options]));
    return Object.keys(await listRuleTitles(shop));
  };

  beforeEach(async function () {
    if (!hasGit || process.platform === 'win32') this.skip();
    source = await newRepository('platform');
    shop = await newRepository('shop');
    folder = tempDir();
    const env = { ...shop.env, GIT_CONFIG_GLOBAL: inFolder('global'), GIT_SSH_COMMAND: undefined };
    const { dir } = shop;
    shop = { ...shop, env, ctx: (args) => runCommand(args, { cwd: dir, env }) };
    const script = `[ "$1" = -G ] && exit\nfor last; do :; done\nsh -c "$last" | tee -a '${inFolder('received')}'`;
    fs.writeFileSync(inFolder('ssh'), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
    configure('global', 'core.sshCommand', inFolder('ssh'));
    address = `git@127.0.0.1:${source.dir}`;
    writeRule(source, 'timestamptz', TIMESTAMP_RULE);
    commit(source);
  });
  after(removeTempDirs);

  it('downloads only the rules, including linked ones', async () => {
    git(source, 'config', 'uploadpack.allowFilter', 'true');
    writeProjectFile(source, 'video.bin', randomBytes(500_000));
    writeProjectFile(source, '.context/rules/diagram.png', randomBytes(500_000));
    writeProjectFile(source, '.context/rules.yml', 'folders: [standards]\n');
    writeProjectFile(source, 'docs/style.md', '# Keep functions short\n');
    writeProjectFile(source, 'standards/logs.md', '# Log in JSON\n');
    fs.symlinkSync('../docs/style.md', path.join(source.dir, 'standards/style.md'));
    commit(source);
    assert.deepEqual(await follow(), ['platform/logs', 'platform/style', 'platform/timestamptz']);
    assert.ok(fs.statSync(inFolder('received')).size < 50_000);
  });

  it("follows either hash function, whatever the user's default is, and a bare repository in a folder", async () => {
    configure('global', 'safe.bareRepository', 'explicit');
    for (const [hash, defaultHash] of [
      ['sha1', 'sha256'],
      ['sha256', 'sha1'],
    ] as const) {
      const bare = inFolder(`${hash}.git`);
      fs.rmSync(path.join(source.dir, '.git'), { recursive: true });
      git(source, 'init', '-q', `--object-format=${hash}`);
      commit(source);
      git(source, 'clone', '-q', '--bare', '.', bare);
      shop.env['GIT_DEFAULT_HASH'] = defaultHash;
      assert.ok(
        (await follow('--name', hash, '--ref', git(source, 'rev-parse', '--short', 'HEAD').trim())).includes(
          `${hash}/timestamptz`,
        ),
      );
      succeeded(await shop.ctx(['rules', 'follow', bare, '--name', `bare-${hash}`]));
      succeeded(await shop.ctx(['rules', 'unfollow', hash]));
    }
  });

  it("downloads everything from a server that can filter, but can't send single files", async () => {
    git(source, 'config', 'uploadpack.allowFilter', 'true');
    configure('global', 'protocol.version', '0');
    assert.deepEqual(await follow(), ['platform/timestamptz']);
  });

  for (const canFilter of [true, false]) {
    it(`accepts a short ID of an old commit on any branch, ${canFilter ? 'with' : 'without'} filters`, async () => {
      git(source, 'config', 'uploadpack.allowFilter', String(canFilter));
      git(source, 'switch', '-qc', 'next');
      writeRule(source, 'logs', '# Log in JSON\n');
      commit(source);
      const id = git(source, 'rev-parse', '--short=7', 'HEAD').trim();
      writeRule(source, 'later', '# Later\n');
      commit(source);
      git(source, 'switch', '-q', 'main');
      assert.deepEqual(await follow('--ref', id.toUpperCase()), ['platform/logs', 'platform/timestamptz']);
      git(source, 'branch', 'cafe');
      assert.deepEqual(await follow('--ref', 'cafe'), ['platform/timestamptz']);
      const output = await assertNoChange(shop, 65, 'rules', 'follow', address, '--ref', '0123456789');
      assert.match(output, /no commit named "0123456789"/);
    });
  }

  it("uses the settings that the user's configuration includes for the project's folder", async () => {
    configure('global', 'core.sshCommand', 'false');
    configure('office', 'core.sshCommand', `"${inFolder('ssh')}"`);
    configure('office', `url.${path.dirname(address)}/.insteadOf`, 'git@127.0.0.1:office/');
    configure('global', `includeIf.gitdir:${shop.dir}/.path`, inFolder('office'));
    address = 'git@127.0.0.1:office/platform';
    assert.deepEqual(await follow(), ['platform/timestamptz']);
  });

  it("uses the repository's own URL rewrites, but names its programs instead of running them", async () => {
    git(shop, 'config', 'core.sshCommand', `touch '${inFolder('ran')}'; false`);
    git(shop, 'config', `url.${address}.insteadOf`, 'git@127.0.0.1:platform');
    address = 'git@127.0.0.1:platform';
    assert.deepEqual(await follow(), ['platform/timestamptz']);
    fs.rmSync(source.dir, { recursive: true });
    assert.match(await assertNoChange(shop, 69, 'rules', 'update'), /core\.sshcommand.*includeIf/);
    assert.ok(!fs.existsSync(inFolder('ran')));
  });

  it('explains that --folder names a file, and suggests unfollowing only a followed source', async () => {
    const followFolder = (name: string) => assertNoChange(shop, 65, 'rules', 'follow', address, '--folder', name);
    assert.match(await followFolder('.context/rules/timestamptz.md'), /--folder \.context\/rules --only timestamptz/);
    git(source, 'rm', '-rq', '.context/rules');
    commit(source);
    assert.doesNotMatch(await followFolder('docs'), /unfollow/);
  });

  it('removes the temporary files that a killed update left behind', async () => {
    await follow();
    commit(shop);
    for (const file of ['.context/followed/.platform.md', '.AGENTS.md'])
      writeProjectFile(shop, `${file}.0123456789ab.tmp`, 'partial');
    writeRule(source, 'logs', '# Log in JSON\n');
    commit(source);
    succeeded(await shop.ctx(['rules', 'update']));
    assert.equal(git(shop, 'ls-files', '--others', '--exclude-standard'), '');
  });
});
