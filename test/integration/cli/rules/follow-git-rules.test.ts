/** Tests following rules from a Git repository, without a hub. */

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import https from 'node:https';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { makeAuthority, makePair } from '../../../support/certificates';
import {
  assertNoChange,
  listRuleTitles,
  newRepository,
  readProjectFile,
  runJson,
  snapshotRuleFiles,
  type SourceJson,
  summarizeChanges,
  TIMESTAMP_RULE,
  updateSource,
  writeProjectFile,
  writeRule,
} from '../../../support/followed-rules';
import { clone, commit, edit, git } from '../../../support/git';
import { hasGit, removeTempDirs, tempDir } from '../../../support/processes';
import { type CliProject, succeeded } from '../../../support/projects';
import { runCommand } from '../../../support/run-command';

describe('following a Git repository (needs Git)', () => {
  let source: CliProject;
  let shop: CliProject;
  const follow = async (...options: readonly string[]): Promise<SourceJson> =>
    (await runJson<{ source: SourceJson }>(shop, 'rules', 'follow', source.dir, ...options)).source;

  beforeEach(async function () {
    if (!hasGit) this.skip();
    source = await newRepository('platform');
    shop = await newRepository('shop');
    writeRule(source, 'timestamptz', TIMESTAMP_RULE);
    writeRule(source, 'changelog', '# Describe every change\n');
    commit(source);
  });
  after(removeTempDirs);

  it('pins the committed rules, and checks them offline in a fresh clone with an empty home', async () => {
    writeRule(source, 'draft', '# Not committed\n');
    const followed = await follow();
    assert.deepEqual(summarizeChanges(followed), ['added platform/changelog', 'added platform/timestamptz']);
    assert.equal(followed.version, git(source, 'rev-parse', 'HEAD').trim());
    commit(shop);
    fs.rmSync(source.dir, { recursive: true });
    const fresh = clone(shop, { words: ['-c', 'core.autocrlf=true'] });
    writeProjectFile(fresh, 'db/orders.sql', 'created_at TIMESTAMP\n');
    const { code, stdout, stderr } = await fresh.ctx(['check']);
    assert.equal(code, 1);
    assert.match(stdout, /^db.orders\.sql:1:12 .*platform\/timestamptz$/m);
    assert.doesNotMatch(stdout + stderr, /AGENTS\.md|followed/);
    await assertNoChange(fresh, 0, 'rules', 'update', '--offline', '--check');
    await assertNoChange(fresh, 69, 'rules', 'update');
  });

  it('shows edits, renames and deletions with their author, and ignores other commits', async () => {
    writeRule(source, 'old', '# Going away\n');
    commit(source);
    await follow();
    writeProjectFile(source, 'README.md', 'Standards\n');
    commit(source);
    await assertNoChange(shop, 0, 'rules', 'update', '--check');
    await assertNoChange(shop, 0, 'rules', 'update');
    edit(source, 'rules/timestamptz.md', 'by an hour', 'by two hours');
    git(source, 'mv', '.context/rules/changelog.md', '.context/rules/changes.md');
    git(source, 'rm', '-q', '.context/rules/old.md');
    commit(source);
    assert.match(await assertNoChange(shop, 1, 'rules', 'update', '--check'), /\+ Two regions disagreed by two hours/);
    const update = await updateSource(shop);
    const expected = ['changed platform/timestamptz', 'removed platform/old', 'renamed platform/changes'];
    assert.deepEqual(summarizeChanges(update), expected);
    assert.deepEqual(new Set(update.changes.map(({ author }) => author)), new Set(['ada']));
    assert.doesNotMatch(readProjectFile(shop, 'AGENTS.md'), /Going away/);
  });

  it('pins a rule that ctx may have misread, says so, and still checks the others', async () => {
    writeRule(source, 'wip', '---\nforbids: WIP\n---\n# Finish your work\n');
    commit(source);
    const followed = await follow();
    assert.ok(summarizeChanges(followed).includes('added platform/wip'));
    assert.match(followed.warnings.join(), /"wip" may not work as intended.*Did you mean "forbid"/);
    succeeded(await shop.ctx(['check']));
    writeProjectFile(shop, 'db/orders.sql', 'created_at TIMESTAMP\n');
    assert.match((await shop.ctx(['check'])).stdout, /platform\/timestamptz$/m);
  });

  it('warns that an exception stops applying when its rule is renamed', async () => {
    await follow();
    const config = shop.read('rules.yml');
    succeeded(await shop.ctx(['rules', 'off', 'changelog', 'We use release notes']));
    git(source, 'mv', '.context/rules/changelog.md', '.context/rules/changes.md');
    commit(source);
    assert.match((await updateSource(shop)).warnings.join(), /platform\/changelog.*platform\/changes.*rules\.yml/);
    succeeded(await shop.ctx(['rules', 'on', 'changelog']));
    assert.equal(shop.read('rules.yml'), config);
  });

  it('selects a ref, a folder or named rules, and is not transitive', async () => {
    git(source, 'tag', 'v1');
    writeProjectFile(source, '.cursor/rules/Größe.mdc', '---\nglobs: *.css\n---\nUse rem\n');
    writeProjectFile(source, '.context/rules.yml', 'folders: .cursor/rules\n');
    const upstream = await newRepository('upstream');
    writeRule(upstream, 'theirs', '# From further up\n');
    commit(upstream);
    succeeded(await source.ctx(['rules', 'follow', upstream.dir]));
    commit(source);
    const names = async (...options: readonly string[]): Promise<string> =>
      follow(...options).then(async () =>
        Object.keys(await listRuleTitles(shop))
          .sort()
          .join(' '),
      );
    assert.equal(await names(), 'platform/changelog platform/größe platform/timestamptz');
    assert.equal(await names('--ref', 'v1'), 'platform/changelog platform/timestamptz');
    assert.equal(await names('--folder', '.cursor/rules'), 'platform/größe');
    assert.equal(await names('--only', 'changelog'), 'platform/changelog');
    for (const option of ['--only', '--ref', '--folder']) {
      await assertNoChange(shop, 65, 'rules', 'follow', source.dir, option, 'missing');
    }
    await assertNoChange(shop, 73, 'rules', 'follow', upstream.dir, '--name', 'platform');
  });

  it('never deletes a rule because of a typo or a moved folder in the source', async () => {
    await follow();
    edit(source, 'rules/timestamptz.md', '(?i)', '(?i)(');
    commit(source);
    assert.match(await assertNoChange(shop, 0, 'rules', 'update'), /Kept the pinned version of "timestamptz"/);
    git(source, 'mv', '.context/rules', 'standards');
    commit(source);
    assert.match(await assertNoChange(shop, 65, 'rules', 'update'), /--folder standards/);
  });

  it('fails the check on a conflicted, edited or missing file, and repairs it by updating', async () => {
    await follow();
    const good = snapshotRuleFiles(shop);
    const text = shop.read('followed/platform.md');
    const damaged = [`<<<<<<< HEAD\n${text}=======\n>>>>>>> main\n`, text.replace('error', 'warning'), '', undefined];
    for (const content of damaged) {
      if (content === undefined) fs.rmSync(shop.file('followed/platform.md'));
      else fs.writeFileSync(shop.file('followed/platform.md'), content);
      assert.match(await assertNoChange(shop, 1, 'check'), /ctx rules update platform/);
      await assertNoChange(shop, 65, 'rules', 'update', '--offline');
      const { changes, warnings } = await updateSource(shop);
      if (content !== undefined && changes.some(({ kind }) => kind === 'added'))
        assert.match(warnings.join(), /listed as added/);
      assert.deepEqual(snapshotRuleFiles(shop), good);
    }
  });

  it('records exceptions, keeps comments in rules.yml, and unfollows without a trace', async () => {
    writeProjectFile(shop, '.context/rules.yml', '# Ask the platform team first\r\nindex:\r\n\tlines: 20 # short\r\n');
    await follow();
    writeProjectFile(shop, 'legacy/a.sql', 'at TIMESTAMP\n');
    await assertNoChange(shop, 1, 'check');
    succeeded(
      await shop.ctx(['rules', 'off', 'timestamptz', 'Frozen: see #12', '--path', 'legacy/', '--until', '2999-01-01']),
    );
    await assertNoChange(shop, 0, 'check', '--strict');
    succeeded(await shop.ctx(['rules', 'off', 'platform/changelog', 'No customers']));
    assert.doesNotMatch(readProjectFile(shop, 'AGENTS.md'), /Describe every change/);
    await assertNoChange(shop, 65, 'rules', 'off', 'unknown', 'Why not');
    await assertNoChange(shop, 64, 'rules', 'off', 'changelog', ' ');
    await assertNoChange(shop, 64, 'rules', 'off', 'changelog', 'Old', '--until', '2001-01-01');
    assert.equal((await runJson<{ removed: number }>(shop, 'rules', 'on', 'timestamptz')).removed, 1);
    await assertNoChange(shop, 1, 'check');
    succeeded(await shop.ctx(['rules', 'unfollow', 'platform']));
    assert.deepEqual(Object.keys(snapshotRuleFiles(shop)), ['.context/rules.yml']);
    assert.match(shop.read('rules.yml'), /^# Ask the platform team first\r\n[^]*lines: 20 # short\r\n/);
    assert.doesNotMatch(shop.read('rules.yml'), /changelog/);
  });

  it('warns about a linked subfolder, and keeps the pinned rules when the rule folder becomes a link (needs POSIX symlinks)', async function () {
    if (process.platform === 'win32') this.skip();
    writeProjectFile(source, '.context/rules.yml', 'folders: standards\n');
    writeProjectFile(source, 'standards/review.md', '# Ask for a review\n');
    commit(source);
    await follow();
    fs.symlinkSync('../../standards', source.file('rules/linked'));
    commit(source);
    assert.match((await updateSource(shop)).warnings.join(), /Skipped \.context\/rules\/linked/);
    fs.renameSync(source.file('rules'), path.join(source.dir, 'moved'));
    fs.symlinkSync('../moved', source.file('rules'));
    commit(source);
    await assertNoChange(shop, 65, 'rules', 'update');
  });

  it('limits the size of the patterns of all sources together', async () => {
    const patterns = Array.from({ length: 20 }, (_, index) => `'${index}x{999}'`).join(', ');
    for (const name of 'abcdef') writeRule(source, name, `---\nforbid: [${patterns}]\n---\n# Large\n`);
    commit(source);
    await follow();
    assert.match(await assertNoChange(shop, 65, 'rules', 'follow', source.dir, '--name', 'second'), /200000/);
    // Two branches can each add a source.
    fs.copyFileSync(shop.file('followed/platform.md'), shop.file('followed/second.md'));
    const config = shop.read('rules.yml');
    fs.appendFileSync(
      shop.file('rules.yml'),
      config.replace('sources:\n', '').replace('name: platform', 'name: second'),
    );
    assert.match(await assertNoChange(shop, 1, 'check'), /second\.md:1 {2}error .*200000/);
  });

  it('changes nothing while rules.yml has a mistake', async () => {
    await follow();
    edit(shop, 'rules.yml', 'sources', 'soruces');
    for (const args of [['update'], ['update', '--offline'], ['unfollow', 'platform'], ['follow', source.dir]]) {
      assert.match(await assertNoChange(shop, 65, 'rules', ...args), /rules\.yml:1: /);
    }
  });

  it("doesn't let a source forge a command in a CI log", async () => {
    await follow();
    writeRule(source, 'changelog', '# ##[error]title\n\n::error::body\u001b[2J\n');
    commit(source);
    const diff = await assertNoChange(shop, 1, 'rules', 'update', '--check');
    writeProjectFile(source, '.context/rules.yml', '"##[error]key": 1\n');
    commit(source);
    const output = diff + (await assertNoChange(shop, 65, 'rules', 'update'));
    assert.match(output, /title[^]*body[^]*key/);
    assert.doesNotMatch(output, /##\[|^\s*::|\u001b/m);
  });

  it('rejects other transports, options and passwords before it runs Git', async () => {
    const marker = path.join(tempDir(), 'ran');
    const addresses = [
      ...[
        `ext::touch ${marker}`,
        `--upload-pack=touch ${marker}`,
        'ssh://-oProxyCommand=false/a',
        '-oProxyCommand=false:a',
      ],
      ...['http://127.0.0.1:1/a', 'git://127.0.0.1:1/a', `file://${source.dir}`, 'https://ada:hunter2@127.0.0.1:1/a'],
    ];
    const items = [...addresses.map((git) => ({ git })), { git: source.dir, ref: `--output=${marker}` }];
    for (const item of items) {
      writeProjectFile(shop, '.context/rules.yml', JSON.stringify({ sources: [{ name: 'bad', ...item }] }));
      assert.doesNotMatch(await assertNoChange(shop, 78, 'rules', 'update'), /hunter2/);
    }
    assert.ok(!fs.existsSync(marker));
  });

  it('neither reads nor writes through a link that leaves the repository (needs POSIX symlinks)', async function () {
    if (process.platform === 'win32') this.skip();
    const outside = tempDir();
    fs.writeFileSync(path.join(outside, 'private.md'), '# Private notes\n');
    fs.symlinkSync(path.join(outside, 'private.md'), source.file('rules/leak.md'));
    commit(source);
    fs.symlinkSync(outside, shop.file('followed'));
    await assertNoChange(shop, 73, 'rules', 'follow', source.dir);
    fs.rmSync(shop.file('followed'));
    fs.symlinkSync(path.join(outside, 'private.md'), path.join(shop.dir, 'AGENTS.md'));
    assert.deepEqual(summarizeChanges(await follow()), ['added platform/changelog', 'added platform/timestamptz']);
    assert.deepEqual(fs.readdirSync(outside), ['private.md']);
    assert.equal(fs.readFileSync(path.join(outside, 'private.md'), 'utf8'), '# Private notes\n');
  });

  it("fetches over ssh with the user's own ssh command, also inside a Git hook (needs a POSIX shell)", async function () {
    if (process.platform === 'win32') this.skip();
    const ssh = path.join(tempDir(), 'ssh');
    fs.writeFileSync(ssh, '#!/bin/sh\nfor last; do :; done\nexec sh -c "$last"\n', { mode: 0o755 });
    const env = { ...shop.env, GIT_SSH_COMMAND: ssh, GIT_DIR: path.join(shop.dir, '.git') };
    for (const address of [`git@127.0.0.1:${source.dir}`, `ssh://git@127.0.0.1${source.dir}`]) {
      succeeded(await runCommand(['rules', 'follow', address], { cwd: shop.dir, env }));
      assert.equal(Object.keys(await listRuleTitles(shop)).length, 2);
      succeeded(await shop.ctx(['rules', 'unfollow', 'platform']));
    }
    assert.ok(!fs.existsSync(path.join(shop.dir, '.git/FETCH_HEAD')));
  });

  it('fetches over https, and fails without a prompt when the server denies access (needs Git with curl)', async function () {
    const helpers = git(shop, '--list-cmds=main,others');
    if (!/^remote-https$/m.test(helpers)) this.skip();
    const folder = tempDir();
    const authority = await makeAuthority(folder, 'ca');
    const { certFile, keyFile } = await makePair(folder, 'git', { authority });
    let isDenied = false;
    const server = https.createServer(
      { cert: fs.readFileSync(certFile), key: fs.readFileSync(keyFile) },
      (request, response) => {
        if (isDenied) return void response.writeHead(401, { 'www-authenticate': 'Basic realm="git"' }).end();
        const isDiscovery = request.method === 'GET';
        void request.toArray().then((chunks: Buffer[]) => {
          const args = ['upload-pack', '--stateless-rpc', ...(isDiscovery ? ['--advertise-refs'] : []), source.dir];
          const { stdout } = spawnSync('git', args, { input: Buffer.concat(chunks) });
          response.setHeader(
            'content-type',
            `application/x-git-upload-pack-${isDiscovery ? 'advertisement' : 'result'}`,
          );
          response.end(Buffer.concat([Buffer.from(isDiscovery ? '001e# service=git-upload-pack\n0000' : ''), stdout]));
        });
      },
    );
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    try {
      const env = { ...shop.env, GIT_SSL_CAINFO: authority.file, GIT_ASKPASS: undefined, no_proxy: '127.0.0.1' };
      const trusting: CliProject = { ...shop, ctx: (args) => runCommand(args, { cwd: shop.dir, env }) };
      const { port } = server.address() as AddressInfo;
      succeeded(await trusting.ctx(['rules', 'follow', `https://127.0.0.1:${port}/team/platform.git`]));
      assert.deepEqual(Object.keys(await listRuleTitles(shop)), ['platform/changelog', 'platform/timestamptz']);
      isDenied = true;
      await assertNoChange(trusting, 69, 'rules', 'update');
    } finally {
      server.closeAllConnections();
      server.close();
    }
  });
});
