/** Git operations on `.context` files: merging branches loses no entries, and conflicts are never shared. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { ctxHome } from '../../../../core/machine/files/platform';
import { findGit } from '../../../../core/machine/git/process';
import { renderIdComment } from '../../../../core/model/context-files/comments';
import { commit, git, tryGit } from '../../../support/git';
import { logEntries } from '../../../support/hub-log';
import { startHub } from '../../../support/hub-process';
import { CTX, hasGit, removeTempDirs, tempDir } from '../../../support/processes';
import { connect, DECISION_FIELDS, newProject, projectAt, succeeded, type CliProject } from '../../../support/projects';

describe('branches (needs Git)', () => {
  let shop: CliProject;

  const titles = async (project: CliProject, type: string): Promise<string[]> => {
    const { stdout } = succeeded(await project.ctx(['list', type, '--json']));
    return (JSON.parse(stdout) as { entries: { title: string }[] }).entries.map(({ title }) => title).sort();
  };
  /** Makes each change on its own branch, starting from the same commit. */
  async function onBranches(one: () => unknown, two: () => unknown): Promise<void> {
    git(shop, 'checkout', '-q', '-b', 'one');
    await one();
    commit(shop);
    git(shop, 'checkout', '-q', 'main');
    git(shop, 'checkout', '-q', '-b', 'two');
    await two();
    commit(shop);
  }

  before(function () {
    if (!hasGit) this.skip();
  });
  beforeEach(async () => {
    shop = await newProject('shop');
    git(shop, 'init', '-q');
    succeeded(await shop.ctx(['init']));
    succeeded(await shop.ctx(['add', 'task', 'Write the docs']));
    succeeded(await shop.ctx(['add', 'task', 'Renew the certificate']));
    commit(shop);
  });
  afterEach(removeTempDirs);

  it('merges decisions with identical fields intact, in either direction and by rebase', async () => {
    const decide = (title: string): Promise<unknown> => shop.ctx(['add', 'decision', title, ...DECISION_FIELDS]);
    await onBranches(
      () => decide('Store timestamps in UTC'),
      () => decide('Store prices in cents'),
    );
    assert.equal(tryGit(shop, 'merge', '-q', 'one', '-m', 'both').status, 0);
    const both = ['Store prices in cents', 'Store timestamps in UTC'];
    assert.deepEqual(await titles(shop, 'decision'), both);
    const text = shop.read('DECISIONS.md');
    for (const field of ['Context', 'Rationale', 'Consequence']) {
      // The field appears once in each entry, and once in the comment that explains the format.
      assert.equal(text.match(new RegExp(`^\\*\\*${field}\\*\\*`, 'gm'))?.length, 3, text);
    }
    git(shop, 'checkout', '-q', 'one');
    assert.equal(tryGit(shop, 'rebase', '-q', 'two~1').status, 0);
    assert.deepEqual(await titles(shop, 'decision'), both);
  });

  it('merges adjacent tasks that were completed on different branches', async () => {
    await onBranches(
      () => shop.ctx(['task', 'done', 'docs']),
      () => shop.ctx(['task', 'done', 'certificate']),
    );
    assert.equal(tryGit(shop, 'merge', '-q', 'one', '-m', 'both').status, 0);
    assert.equal(shop.read('TASKS.md').match(/^- \[x\]/gm)?.length, 2);
  });

  it('gives a teammate without ctx an ordinary conflict, and loses neither side', async () => {
    await onBranches(
      () => shop.ctx(['add', 'task', 'One']),
      () => shop.ctx(['add', 'task', 'Two']),
    );
    const clone = path.join(tempDir(), 'clone');
    git(shop, 'clone', '-q', shop.dir, clone);
    const bob = projectAt(clone);
    assert.equal(tryGit(bob, 'merge', '-q', 'origin/one').status, 1);
    assert.match(bob.read('TASKS.md'), /^<{7} [^]*^={7}$[^]*^>{7} /m);
    git(bob, 'merge', '--abort');
    // When Bob adds his first entry, ctx also sets up his clone.
    succeeded(await bob.ctx(['add', 'learning', 'L', '--context', 'c', '--lesson', 'l', '--application', 'a']));
    commit(bob);
    assert.equal(tryGit(bob, 'merge', '-q', 'origin/one', '-m', 'both').status, 0);
    assert.equal((await titles(bob, 'task')).length, 4);
    // After ctx is uninstalled, Git falls back to its built-in merge.
    git(bob, 'reset', '-q', '--hard', 'HEAD~1');
    const config = path.join(clone, '.git', 'config');
    fs.writeFileSync(
      config,
      fs.readFileSync(config, 'utf8').replaceAll('ctx.js', 'gone.js').replaceAll('ctx-hub', 'gone'),
    );
    assert.equal(tryGit(bob, 'merge', '-q', 'origin/one').status, 1);
    assert.match(bob.read('TASKS.md'), /^<{7} [^]*One[^]*^>{7} /m);
  });

  describe('after an update has removed the ctx that set up the merge driver', () => {
    const pathWithoutCtx = `${path.dirname(findGit() ?? '')}:/usr/bin:/bin`;
    const setDriver = (command: string): unknown => git(shop, 'config', 'merge.ctx.driver', command);
    const readDriver = (): string => git(shop, 'config', 'merge.ctx.driver').trim();
    const merge = (): number | null => tryGit(shop, 'merge', '-q', 'one', '-m', 'both').status;

    beforeEach(async () => {
      await onBranches(
        () => shop.ctx(['add', 'task', 'One']),
        () => shop.ctx(['add', 'task', 'Two']),
      );
    });

    it("merges with the extension's launcher or with ctx-hub on the PATH, but not with another ctx", function () {
      if (process.platform === 'win32') this.skip();
      setDriver(readDriver().replaceAll(path.dirname(CTX), '/removed'));
      const bin = tempDir();
      const launcher = `#!/bin/sh\nexec '${process.execPath}' '${CTX}' "$@"\n`;
      fs.writeFileSync(path.join(bin, 'ctx'), '#!/bin/sh\n', { mode: 0o755 });
      shop = { ...shop, env: { ...shop.env, PATH: `${bin}:${pathWithoutCtx}` } };
      assert.equal(merge(), 1);
      for (const file of [ctxHome(shop.env, 'bin', 'ctx'), path.join(bin, 'ctx-hub')]) {
        git(shop, 'reset', '-q', '--hard', 'ORIG_HEAD');
        fs.mkdirSync(path.dirname(file), { recursive: true });
        fs.writeFileSync(file, launcher, { mode: 0o755 });
        assert.equal(merge(), 0, file);
        fs.rmSync(file);
      }
    });

    it('prefers the ctx that set it up to a leftover launcher, and ignores a launcher in the repository', function () {
      if (process.platform === 'win32') this.skip();
      const mergeWithLauncherIn = (CTX_HOME: string): void => {
        const launcher = path.resolve(shop.dir, CTX_HOME, 'bin/ctx');
        fs.mkdirSync(path.dirname(launcher), { recursive: true });
        fs.writeFileSync(launcher, '#!/bin/sh\n', { mode: 0o755 });
        shop = { ...shop, env: { ...shop.env, CTX_HOME, PATH: pathWithoutCtx } };
        merge();
        assert.match(shop.read('TASKS.md'), /One/, CTX_HOME);
        git(shop, 'reset', '-q', '--hard', 'ORIG_HEAD');
      };
      mergeWithLauncherIn(tempDir());
      setDriver(readDriver().replaceAll(path.dirname(CTX), '/removed'));
      mergeWithLauncherIn('.ctx');
    });

    it("leaves a user's own command alone, even if it contains ours", async () => {
      const staleDriver = readDriver().replaceAll('ctx.js', 'gone.js');
      git(shop, 'config', 'merge.backup.driver', staleDriver);
      for (const [index, command] of ['ctx merge-file %A %O %B %P', `cp %A ours.bak; ${staleDriver}`].entries()) {
        setDriver(command);
        succeeded(await shop.ctx(['add', 'task', `Task ${index}`]));
        assert.equal(readDriver(), command);
      }
    });

    it('repairs its own command in status, doctor and sync, and leaves it alone in other commands', async () => {
      const driver = readDriver();
      const released = `ELECTRON_RUN_AS_NODE=1 '${process.execPath}' '${CTX}' merge-file %A %O %B %P; case $? in 0) exit 0;; 3) exit 1;; esac; git merge-file %A %O %B`;
      for (const [command, staleDriver] of [
        ['status', released],
        ['doctor', driver.replaceAll(process.execPath, `${process.execPath}-gone`)],
        ['sync', driver.replaceAll('ctx.js', 'gone.js')],
      ] as const) {
        setDriver(staleDriver);
        await shop.ctx([command]);
        assert.equal(readDriver(), driver, command);
      }
      assert.equal(merge(), 0);
      assert.equal((await titles(shop, 'task')).length, 4);
      setDriver(released);
      succeeded(await shop.ctx(['uninstall', '--dry-run']));
      succeeded(await shop.ctx(['list']));
      assert.equal(readDriver(), released);
    });
  });

  it('reports a conflict instead of repeating an entry that both sides add in different places', async () => {
    const lines = ['- One', '- Two', '- Three', '- Four', '- Five'];
    const added = (text: string): string => `- ${text} ${renderIdComment('same')}`;
    const versions = { ours: [added('Use tabs'), ...lines], base: lines, theirs: [...lines, added('Use spaces')] };
    for (const [name, items] of Object.entries(versions))
      fs.writeFileSync(shop.file(name), `# Conventions\n\n## General\n\n${items.join('\n')}\n`);
    const { code } = await shop.ctx([
      'merge-file',
      ...Object.keys(versions).map(shop.file),
      shop.file('CONVENTIONS.md'),
    ]);
    assert.notEqual(code, 0);
    assert.match(shop.read('ours'), /^<{7} [^]*tabs[^]*spaces[^]*^>{7} /m);
  });

  it('stops a merge and a rebase that would file an addition under a renamed heading, and says why', async () => {
    const write = (text: string) => () => fs.writeFileSync(shop.file('CONVENTIONS.md'), `# Conventions\n\n${text}`);
    write('## Sandbox\n\n- One\n- Two\n')();
    commit(shop);
    // These changes are far enough apart for Git's own merge to be clean.
    await onBranches(write('## Live\n\n- One\n- Two\n'), write('## Sandbox\n\n- One\n- Two\n- Wipe it\n'));
    for (const command of ['merge', 'rebase']) {
      const { status, stderr } = tryGit(shop, command, 'one');
      assert.equal(status, 1);
      assert.match(stderr, /"Wipe it" was put under a heading that the other side removed or renamed/);
      assert.match(
        shop.read('CONVENTIONS.md'),
        /- Two\n<{7} ours\n(?:- Wipe it\n={7}|={7}\n- Wipe it)\n>{7} theirs\n$/,
      );
      git(shop, command, '--abort');
    }
  });

  for (const size of [3, 32])
    it(`writes and recognizes markers of ${size} characters, if conflict-marker-size says so`, async () => {
      const write = (text: string) => () => fs.writeFileSync(shop.file('CONVENTIONS.md'), `# Conventions\n\n${text}`);
      fs.writeFileSync(path.join(shop.dir, '.gitattributes'), `*.md conflict-marker-size=${size}\n`);
      write('## Sandbox\n\n- One\n- Two\n- Three\n')();
      commit(shop);
      // The first conflict is between lines, and the second between entries.
      await onBranches(write('## Sandbox\n\n- 1\n- Two\n'), write('## Sandbox\n\n- Uno\n- Two\n- Three!\n'));
      assert.equal(tryGit(shop, 'merge', 'one').status, 1);
      const markers = shop.read('CONVENTIONS.md').match(/^[<=>]+/gm) ?? [];
      assert.deepEqual(new Set(markers.map(({ length }) => length)), new Set([size]));

      await connect(shop, await startHub());
      const id = /"id": ?"(.+?)"/.exec((await shop.ctx(['list', 'convention', '--json'])).stdout)?.[1] ?? '';
      const { code, stderr } = await shop.ctx(['share', '--id', id]);
      assert.equal(code, 65);
      assert.match(stderr, /merge conflict/);
    });

  it("gives a file that isn't UTF-8 Git's own merge, byte for byte", async () => {
    const merge = async (encoding: BufferEncoding): Promise<{ code: unknown; stderr: string; text: string }> => {
      const versions = { ours: '- Tea\n- Café\n- B\n', base: '- A\n- Café\n- B\n', theirs: '- A\n- Café\n- Milk\n' };
      for (const [name, text] of Object.entries(versions)) fs.writeFileSync(shop.file(name), text, encoding);
      const files = [...Object.keys(versions), 'CONVENTIONS.md'].map(shop.file);
      const { code, stderr } = await shop.ctx(['merge-file', ...files]);
      return { code, stderr, text: fs.readFileSync(shop.file('ours'), encoding) };
    };
    const latin = await merge('latin1');
    assert.deepEqual([latin.code, latin.text], [0, '- Tea\n- Café\n- Milk\n']);
    const wide = await merge('utf16le');
    assert.deepEqual([wide.code, wide.text], [3, '- Tea\n- Café\n- B\n']);
    assert.match(wide.stderr, /^ctx: [^\n]*binary file[^\n]*\n$/);
  });

  it('shares nothing from a file with an unresolved conflict, and adds nothing between the markers', async () => {
    const hub = await startHub();
    await connect(shop, hub);
    const reword = (words: string): void => {
      const file = shop.file('TASKS.md');
      fs.writeFileSync(file, fs.readFileSync(file, 'utf8').replace('Write the docs', words));
    };
    await onBranches(
      () => reword('Write short docs'),
      () => reword('Write long docs'),
    );
    assert.equal(tryGit(shop, 'merge', '-q', 'one').status, 1);
    const marked = /^<{7} [^]*^>{7} .*$/m;
    const conflict = marked.exec(shop.read('TASKS.md'))?.[0] ?? '';
    assert.match(conflict, /short docs[^]*long docs|long docs[^]*short docs/);
    assert.doesNotMatch(conflict, /certificate/);
    const { entries } = JSON.parse((await shop.ctx(['list', 'task', '--json'])).stdout) as {
      entries: { id: string }[];
    };
    for (const { id } of entries) {
      const refused = await shop.ctx(['connection', 'publish', '--id', id]);
      assert.equal(refused.code, 65);
      assert.match(refused.stderr, /TASKS\.md has a merge conflict at line \d+/);
    }
    succeeded(await shop.ctx(['add', 'task', 'Added meanwhile', '--share']));
    assert.equal(marked.exec(shop.read('TASKS.md'))?.[0], conflict);
    assert.match((await shop.ctx(['doctor'])).stdout, /TASKS\.md:\d+: Unresolved merge conflict/);
    assert.deepEqual(
      logEntries(hub.dataDir).map(({ content }) => content),
      ['Added meanwhile'],
    );
    await hub.kill9();
  });
});
