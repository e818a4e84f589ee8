/** Tests `ctx init --one-file-per-entry`, which keeps pull requests that add entries from conflicting. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { clone, commit, git, tryGit } from '../../../support/git';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { hasGit, removeTempDirs, tempDir } from '../../../support/processes';
import {
  type CliProject,
  connect,
  DECISION_FIELDS,
  logOf,
  newProject,
  projectAt,
  succeeded,
} from '../../../support/projects';
import { story } from '../../../support/story';

const LEARNING_FIELDS = ['--context', 'It broke', '--lesson', 'Test it first', '--application', 'Add a test'];

const run = async (project: CliProject, ...words: string[]) => succeeded(await project.ctx(words));

async function listEntries(project: CliProject, ...words: string[]) {
  const { stdout } = await run(project, 'list', ...words, '--json');
  return (JSON.parse(stdout) as { entries: Record<'id' | 'title' | 'file' | 'standing' | 'state', string>[] }).entries;
}

async function findEntry(project: CliProject, title: string) {
  const entry = (await listEntries(project, '--local')).find((candidate) => candidate.title === title);
  assert.ok(entry, `no entry "${title}"`);
  return entry;
}

async function newRepository(name: string, ...options: string[]): Promise<CliProject> {
  const project = await newProject(name);
  git(project, 'init', '-q');
  await run(project, 'add', 'convention', 'An older convention');
  await run(project, 'init', ...options);
  commit(project);
  return project;
}

/**
 * Adds one entry of each type on each branch, and merges the branches as a Git host does.
 * @returns the conflicts
 */
async function mergeOnHost(project: CliProject, branches: number): Promise<number> {
  for (let at = 0; at < branches; at++) {
    git(project, 'checkout', '-qb', `branch-${at}`, 'main');
    await run(project, 'add', 'decision', 'The same title', ...DECISION_FIELDS);
    await run(project, 'add', 'learning', `Learning ${at}`, ...LEARNING_FIELDS);
    await run(project, 'add', 'convention', `Convention ${at}`);
    await run(project, 'add', 'task', `Task ${at}`);
    commit(project);
  }
  git(project, 'checkout', '-q', 'main');
  const host = { dir: tempDir(), env: project.env };
  git(host, 'clone', '-q', '--bare', project.dir, '.');
  let conflicts = 0;
  for (let at = 0; at < branches; at++) {
    const { status, stdout } = tryGit(host, 'merge-tree', '--write-tree', 'main', `branch-${at}`);
    if (status !== 0) conflicts++;
    else {
      const merged = git(host, 'commit-tree', stdout.trim(), '-p', 'main', '-p', `branch-${at}`, '-m', 'Merge');
      git(host, 'update-ref', 'refs/heads/main', merged.trim());
    }
  }
  git(project, 'pull', '-q', '--ff-only', host.dir, 'main');
  return conflicts;
}

describe('one file per entry (needs Git)', () => {
  before(function () {
    if (!hasGit) this.skip();
  });
  after(removeTempDirs);

  it('lets ten branches that each add every type of entry merge in a bare clone', async () => {
    assert.equal(await mergeOnHost(await newRepository('default-layout'), 2), 1);
    const project = await newRepository('shop', '--one-file-per-entry');
    const before = project.read('CONVENTIONS.md');
    assert.equal(await mergeOnHost(project, 10), 0);
    assert.equal((await listEntries(project, '--local')).length, 41);
    assert.equal(project.read('CONVENTIONS.md'), before);
  });

  it("leaves a title with a secret out of the file's name, where it would outlive the title's correction", async () => {
    const project = await newRepository('keys', '--one-file-per-entry');
    await run(project, 'add', 'convention', `Use ${['AKIA', 'QYLPMN5HHHFPZ', 'AM2'].join('')}`);
    await run(project, 'add', 'convention', 'Use rivers');
    const names = fs.readdirSync(path.join(project.dir, '.context'), { recursive: true }).join('\n');
    assert.match(names, /use-rivers/);
    assert.doesNotMatch(names, /akia/i);
  });

  describe('in a new repository with a remote', () => {
    function newClone(): CliProject {
      const project = projectAt(tempDir());
      git(project, 'init', '-q');
      git(project, 'remote', 'add', 'origin', 'https://git.example.org/acme/shop');
      return project;
    }

    it('is the default', async () => {
      const project = newClone();
      await run(project, 'init');
      commit(project);
      assert.equal(await mergeOnHost(project, 2), 0);
      assert.equal((await project.ctx(['init', '--one-file-per-type'])).code, 78);

      await run(project, 'init', 'services/api');
      assert.ok(fs.existsSync(path.join(project.dir, 'services/api/.context/entries/README.md')));
    });

    it('comes with the first entry, if another command has created the project', async () => {
      for (const words of [
        ['add', 'convention', 'Money is in cents'],
        ['import', 'AGENTS.md', '--yes'],
      ]) {
        const project = newClone();
        fs.mkdirSync(project.file(''));
        fs.writeFileSync(path.join(project.dir, 'AGENTS.md'), '# Style\n\n- Always keep money in cents\n');
        await run(project, ...words);
        assert.equal(fs.readdirSync(project.file('entries/conventions')).length, 1);
        assert.ok(!fs.existsSync(project.file('CONVENTIONS.md')));
      }
    });

    it('gives way to --one-file-per-type, which the project keeps', async () => {
      const project = newClone();
      await run(project, 'init', '--one-file-per-type');
      await run(project, 'init');
      await run(project, 'add', 'convention', 'Money is in cents');
      assert.match(project.read('CONVENTIONS.md'), /Money is in cents/);
    });
  });

  it('is suggested for any remote on the network', async () => {
    const project = await newRepository('shop');
    git(project, 'remote', 'add', 'origin', 'unset');
    for (const [url, isSuggested] of [
      ['git@github.com:acme/shop.git', true],
      ['https://GitLab.example.org/acme/shop', true],
      ['ssh://git@gitlab.com:22/acme/shop', true],
      ['https://git.example.org/acme/github-tools', true],
      ['forge:shop', true],
      ['file:///srv/shop', false],
      ['shop.git', false],
      ['/srv/github/shop', false],
    ] as const) {
      git(project, 'remote', 'set-url', 'origin', url);
      assert.equal((await run(project, 'init')).stderr.includes('--one-file-per-entry'), isSuggested, url);
    }
    git(project, 'remote', 'set-url', 'origin', 'https://github.com/acme/shop');
    assert.match((await run(project, 'init', '--one-file-per-entry')).stderr, /New entries go to their own files/);
    assert.doesNotMatch((await run(project, 'init')).stderr, /--one-file-per-entry/);
  });

  it('adds no templates to a project that has none', async () => {
    const project = await newRepository('shop', '--one-file-per-entry');
    git(project, 'rm', '-q', ':(glob).context/*.md');
    commit(project);
    await run(project, 'init');
    assert.equal(git(project, 'status', '--short'), '');
  });

  it('edits, searches and checks entries in either place', async () => {
    const project = await newRepository('shop', '--one-file-per-entry');
    await run(project, 'add', 'task', 'Rotate the signing key');
    await run(project, 'add', 'decision', 'Хранить время в UTC?', ...DECISION_FIELDS);
    const decision = await findEntry(project, 'Хранить время в UTC?');
    assert.match(decision.file, /entries[/\\]decisions[/\\][\d-]+-utc-\w{6}\.md$/);
    await run(project, 'task', 'done', 'signing key');
    assert.match(fs.readFileSync((await findEntry(project, 'Rotate the signing key')).file, 'utf8'), /- \[x\] Rotate/);
    await run(project, 'review', 'retire', decision.id);
    assert.match(fs.readFileSync(decision.file, 'utf8'), /\*\*Status\*\*: Retired/);
    await run(project, 'review', 'confirm', (await findEntry(project, 'An older convention')).id);
    assert.match(project.read('CONVENTIONS.md'), /\*\*Confirmed\*\*/);

    const folder = project.file('entries/conventions/by hand');
    fs.mkdirSync(folder, { recursive: true });
    fs.writeFileSync(path.join(folder, 'Money.MD'), '\uFEFF- Money is in cents\r\n');
    for (const ignored of ['README.md', '.#Money.md', 'notes.txt'])
      fs.writeFileSync(path.join(folder, ignored), '- No\n');
    const titles = (await listEntries(project, 'convention', '--local')).map(({ title }) => title);
    assert.deepEqual(titles, ['An older convention', 'Money is in cents']);
    assert.match((await run(project, 'search', 'cents')).stdout, /Money is in cents/);
    fs.appendFileSync(decision.file, '\n```\n');
    assert.match((await project.ctx(['doctor'])).stdout, /entries[/\\]decisions[/\\]\S+\.md:\d+: /);
  });

  it('updates an imported entry in its own file', async () => {
    const project = await newRepository('shop', '--one-file-per-entry');
    const source = path.join(project.dir, '0001-use-go.md');
    for (const reason of ['It is fast.', 'It is simple.']) {
      fs.writeFileSync(
        source,
        `# Use Go\n\nDate: 2020-01-02\n\n## Context\n\n${reason}\n\n## Decision\n\nWe use Go.\n`,
      );
      await run(project, 'import', source);
    }
    const [file = '', ...more] = fs.readdirSync(project.file('entries/decisions'));
    assert.deepEqual(more, []);
    assert.match(project.read(`entries/decisions/${file}`), /It is simple\./);
  });

  it("reviews an entry against the date of its file's first commit", async () => {
    const project = await newRepository('shop', '--one-file-per-entry');
    fs.mkdirSync(path.join(project.dir, 'src'));
    fs.writeFileSync(path.join(project.dir, 'src/money.ts'), 'export {};\n');
    await run(project, 'add', 'convention', 'Round amounts with `src/money.ts`');
    commit({ ...project, env: { ...project.env, GIT_COMMITTER_DATE: '2024-01-02T10:00:00Z' } });
    git(project, 'rm', '-q', 'src/money.ts');
    assert.match((await project.ctx(['review', '--diff', 'HEAD'])).stdout, /Round amounts/);
    commit(project);
    assert.match((await project.ctx(['review'])).stdout, /Round amounts/);
  });

  it("doesn't follow a linked entries folder", async () => {
    const project = await newRepository('shop');
    const outside = tempDir();
    fs.symlinkSync(outside, project.file('entries'), 'junction');
    for (const words of [['init', '--one-file-per-entry'], ['list']])
      assert.match((await project.ctx(words)).stderr, /entries is a symbolic link/);
    assert.deepEqual(fs.readdirSync(outside), []);
  });

  story('with a hub', () => {
    let hub: HubProcess;
    let shop: CliProject;
    let web: CliProject;

    const newJob = async (): Promise<CliProject> => {
      const job = clone(shop);
      await connect(job, hub);
      await run(job, 'connection', 'sync');
      return job;
    };
    const shareMerged = async () => run(await newJob(), 'share', '--merged');
    const received = async () => {
      await run(web, 'connection', 'sync');
      return (await listEntries(web, '--hub')).map(({ title, standing }) => `${title}: ${standing}`).toSorted();
    };

    before(async () => {
      hub = await startHub();
      shop = await newRepository('shop', '--one-file-per-entry');
      web = await newProject('web');
      await connect(web, hub);
      for (const title of ['Money is in cents', 'Names are English']) await run(shop, 'add', 'convention', title);
      commit(shop);
      await shareMerged();
    });
    after(() => (hub as HubProcess | undefined)?.stop());

    it('shares merged edits and removals once, and protects them from an old branch', async () => {
      const stale = await newJob();
      const { file, id } = await findEntry(shop, 'Money is in cents');
      fs.appendFileSync(file, '\n  Also in tests.\n');
      fs.rmSync((await findEntry(shop, 'Names are English')).file);
      commit(shop);
      await shareMerged();
      const expected = ['An older convention: holds', 'Money is in cents: holds', 'Names are English: past'];
      assert.deepEqual(await received(), expected);
      await shareMerged();
      fs.appendFileSync((await findEntry(stale, 'Money is in cents')).file, '\n  A different edit.\n');
      assert.equal((await stale.ctx(['share', '--id', id])).code, 65);
      assert.equal(logOf(hub).length, 5);
    });

    it('shares an edit from a clone whose history has the newest version', async () => {
      const colleague = await newJob();
      const { file, id } = await findEntry(colleague, 'Money is in cents');
      fs.writeFileSync(file, fs.readFileSync(file, 'utf8').replace('Also in tests.', 'Except in reports.'));
      await run(colleague, 'share', '--id', id);
      assert.match(logOf(hub).at(-1)?.content ?? '', /Except in reports/);
    });
  });
});
