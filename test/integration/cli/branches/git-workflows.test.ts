/**
 * Tests how everyday Git workflows affect readers. Readers see only the newest version of an entry, no matter which
 * branch, clone or folder its author uses. Every scenario ends with no pending entries.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { projectPaths } from '../../../../core/client/project/project-directory';
import { readProjectStates } from '../../../../core/client/share-states/project-states';
import { ensureHubFolder } from '../../../../core/client/state/hub-folder';
import { startAgent } from '../../../support/agent-client';
import { clone, commit, edit, git } from '../../../support/git';
import { startHub, type HubProcess } from '../../../support/hub-process';
import { hasGit, removeTempDirs, tempDir } from '../../../support/processes';
import { connect, logOf, newProject, projectAt, succeeded, type CliProject } from '../../../support/projects';
import { scaled } from '../../../support/scale';

interface Listed {
  readonly title: string;
  readonly origin?: string;
  readonly source: 'local' | 'hub';
}

const LEARNING = ['--context', 'It broke', '--lesson', 'Look first', '--application', 'Look'];

describe('everyday Git workflows (needs Git)', () => {
  let hub: HubProcess;
  let web: CliProject;
  let shop: CliProject;
  let name: string;
  let number = 0;

  const status = async (project: CliProject): Promise<string> =>
    succeeded(await project.ctx(['status'])).stdout.replace(/\n\nUnread:[^]*/, '\n');
  const settled = async (project: CliProject): Promise<void> =>
    assert.match(await status(project), /^\S+ at \S+, as \S+: up to date\n$/);
  const hasOnlyDraft = async (project: CliProject): Promise<void> =>
    assert.match(await status(project), /^.*: up to date\n\nYour drafts.*\n.*Retry twice.*\n$/);
  const publish = async (project: CliProject): Promise<string> => {
    const { stdout, stderr } = succeeded(await project.ctx(['connection', 'publish', '--changed']));
    return stdout + stderr;
  };
  const add = async (project: CliProject, title: string, type = 'convention'): Promise<void> => {
    const fields = type === 'learning' ? LEARNING : [];
    succeeded(await project.ctx(['add', type, title, ...fields, '--share']));
  };
  const listed = async (project: CliProject, ...more: string[]): Promise<readonly Listed[]> => {
    succeeded(await project.ctx(['connection', 'sync']));
    const { stdout } = succeeded(await project.ctx(['list', '--json', ...more]));
    const { entries } = JSON.parse(stdout) as { entries: Listed[] };
    // The other scenarios use the same hub.
    return entries.filter(({ origin }) => project === web || origin === undefined || origin.endsWith(`-${number}`));
  };
  /** Returns the given projects' entries, as another project sees them. */
  const read = async (...origins: string[]): Promise<string[]> =>
    (await listed(web, '--hub'))
      .filter(({ origin = '' }) => (origins.length === 0 ? [name] : origins).includes(origin))
      .map(({ title }) => title)
      .sort();
  const titles = (entries: readonly Listed[], source?: Listed['source']): string[] =>
    entries.flatMap((entry) => (source === undefined || entry.source === source ? [entry.title] : [])).sort();

  before(async function () {
    if (!hasGit) return this.skip();
    hub = await startHub();
    web = await newProject('web');
    await connect(web, hub, ['--client', 'zoe@web']);
  });
  after(async () => {
    await (hub as HubProcess | undefined)?.kill9();
    removeTempDirs();
  });
  beforeEach(async () => {
    name = `shop-${++number}`;
    shop = await newProject(name);
    git(shop, 'init', '-q');
    await connect(shop, hub, ['--client', `ada@${number}`]);
    await add(shop, 'Retry three times');
    await add(shop, 'Ports start at 7000');
    commit(shop);
  });

  it('rebase: changes from both branches are shared once', async () => {
    git(shop, 'checkout', '-q', '-b', 'feature');
    edit(shop, 'CONVENTIONS.md', 'three times', 'twice');
    await publish(shop);
    commit(shop);
    git(shop, 'checkout', '-q', 'main');
    edit(shop, 'CONVENTIONS.md', 'at 7000', 'at 8000');
    await publish(shop);
    commit(shop);
    git(shop, 'checkout', '-q', 'feature');
    git(shop, 'rebase', '-q', 'main');
    await hasOnlyDraft(shop);
    assert.match(await publish(shop), /^No changes to share/);
    assert.deepEqual(await read(), ['Ports start at 8000', 'Retry twice']);
  });

  it('stash: stashed changes do not affect readers', async () => {
    edit(shop, 'CONVENTIONS.md', 'three times', 'twice');
    await add(shop, 'Logs are JSON');
    await publish(shop);
    git(shop, 'stash', '-q');
    assert.match(await publish(shop), /^No changes to share/);
    assert.doesNotMatch(await status(shop), /retract|--changed/);
    assert.deepEqual(await read(), ['Logs are JSON', 'Ports start at 7000', 'Retry twice']);
    git(shop, 'stash', 'pop', '-q');
    await settled(shop);
    edit(shop, 'CONVENTIONS.md', 'twice', 'once');
    git(shop, 'stash', '-q');
    assert.match(await publish(shop), /^No changes to share/);
  });

  it('cherry-pick: the same entry on two branches is one entry', async () => {
    git(shop, 'checkout', '-q', '-b', 'feature');
    await add(shop, 'Cookies need SameSite', 'learning');
    commit(shop);
    git(shop, 'checkout', '-q', 'main');
    git(shop, 'cherry-pick', 'feature');
    await settled(shop);
    edit(shop, 'LEARNINGS.md', 'Cookies need SameSite', 'Cookies need SameSite and Secure');
    await publish(shop);
    commit(shop);
    git(shop, 'checkout', '-q', 'feature');
    assert.match(await publish(shop), /^No changes to share/);
    assert.deepEqual(titles(await listed(shop, 'learning')), ['Cookies need SameSite']);
    assert.deepEqual((await read()).slice(0, 1), ['Cookies need SameSite and Secure']);
  });

  it('squash merge: the next edit is a new version, even if a teammate makes it', async () => {
    git(shop, 'checkout', '-q', '-b', 'feature');
    for (const [from, to] of [
      ['three times', 'twice'],
      ['twice', 'twice, with jitter'],
    ] as const) {
      edit(shop, 'CONVENTIONS.md', from, to);
      await publish(shop);
      commit(shop);
    }
    git(shop, 'checkout', '-q', 'main');
    git(shop, 'merge', '-q', '--squash', 'feature');
    await hasOnlyDraft(shop);
    commit(shop);
    git(shop, 'branch', '-qD', 'feature');
    const bob = clone(shop);
    await connect(bob, hub, ['--client', `bob@${number}`]);
    edit(bob, 'CONVENTIONS.md', 'twice, with jitter', 'twice, with full jitter');
    assert.match(await publish(bob), /full jitter/);
    assert.deepEqual(await read(), ['Ports start at 7000', 'Retry twice, with full jitter']);
    assert.match(await publish(shop), /^No changes to share/);
    commit(bob);
    git(shop, 'pull', '-q', '--ff-only', bob.dir, 'main');
    await settled(shop);
  });

  it('renamed fork: identical entries are listed once, and each project edits its own', async () => {
    const fork = clone(shop, { name: `fork-${number}` });
    await connect(fork, hub, ['--client', `eve@${number}`, '--project', `fork-${number}`]);
    assert.deepEqual(titles(await listed(fork, 'convention')), ['Ports start at 7000', 'Retry three times']);
    const id = logOf(hub).findLast(({ content }) => content === 'Retry three times')?.id ?? '?';
    succeeded(await fork.ctx(['connection', 'publish', '--id', id]));
    assert.deepEqual(await read(name, `fork-${number}`), ['Ports start at 7000', 'Retry three times']);
    edit(fork, 'CONVENTIONS.md', 'three times', 'for ever');
    await publish(fork);
    assert.deepEqual(await read(name, `fork-${number}`), [
      ...['Ports start at 7000', 'Retry for ever', 'Retry three times'],
    ]);
    await settled(shop);
  });

  it('a shallow clone in CI shares merged changes, and never an older version', async () => {
    const ci = async (): Promise<CliProject> => {
      const project = clone(shop, { words: ['--depth', '1'] });
      await connect(project, hub, ['--client', `ci@${number}`]);
      succeeded(await project.ctx(['connection', 'sync']));
      return project;
    };
    await settled(await ci());
    for (const [from, to] of [
      ['three times', 'twice'],
      ['twice', 'once'],
    ] as const) {
      edit(shop, 'CONVENTIONS.md', from, to);
      commit(shop);
      const runner = await ci();
      assert.match(succeeded(await runner.ctx(['share', '--merged'])).stdout, /^Shared \d+ entr/);
      await settled(runner);
    }
    assert.deepEqual(await read(), ['Ports start at 7000', 'Retry once']);
    // A delayed CI job runs for an older commit.
    git(shop, 'branch', 'late', 'HEAD~1');
    edit(shop, 'CONVENTIONS.md', 'once', 'never');
    await publish(shop);
    git(shop, 'stash', '-q');
    const late = clone(shop, { words: ['--depth', '1', '--branch', 'late'] });
    await connect(late, hub, ['--client', `late@${number}`]);
    assert.match(await publish(late), /^No changes to share/);
    succeeded(await late.ctx(['share', '--merged']));
    assert.deepEqual(await read(), ['Ports start at 7000', 'Retry never']);
  });

  it("a clone without earlier versions reads teammates' entries, and overwrites none of them", async () => {
    git(shop, 'config', 'uploadpack.allowFilter', 'true');
    edit(shop, 'CONVENTIONS.md', 'three times', 'twice');
    commit({ ...shop, env: { ...shop.env, GIT_COMMITTER_DATE: '2026-01-01T09:00:00Z' } });
    const bob = clone(shop, { words: ['--filter=blob:none'] });
    await connect(bob, hub, ['--client', `bob@${number}`]);
    // Edit the entry on a branch that Bob does not have.
    edit(shop, 'CONVENTIONS.md', 'twice', 'never');
    await publish(shop);
    await add(shop, 'Logs are JSON');
    await add(web, `Clocks drift ${number}`);
    succeeded(await bob.ctx(['connection', 'sync']));
    assert.match(succeeded(await bob.ctx(['search', 'clocks drift'])).stdout, new RegExp(`Clocks drift ${number}`));
    // An unrelated commit does not make Bob's version the newer one.
    fs.writeFileSync(path.join(bob.dir, 'README.md'), '# Shop\n');
    commit(bob);
    assert.match(await publish(bob), /Not shared, because a newer version exists[^]*Retry twice/);
    assert.deepEqual(await read(), ['Logs are JSON', 'Ports start at 7000', 'Retry never']);
    edit(bob, 'CONVENTIONS.md', 'twice', 'once');
    commit(bob);
    assert.match(await publish(bob), /Retry once/);
  });

  it('a submodule is a separate project', async () => {
    const platform = await newProject(`platform-${number}`);
    git(platform, 'init', '-q');
    git(platform, 'submodule', '--quiet', 'add', shop.dir, 'libs/shop');
    commit(platform);
    const inside = projectAt(path.join(platform.dir, 'libs/shop'), platform.env['HOME']);
    await connect(platform, hub, ['--client', `ada@p${number}`]);
    await connect(inside, hub, ['--client', `ada@s${number}`, '--project', name]);
    succeeded(await inside.ctx(['connection', 'sync']));
    await settled(inside);
    await add(platform, 'Services have owners');
    edit(inside, 'CONVENTIONS.md', 'three times', 'twice');
    await publish(inside);
    assert.deepEqual(await read(`platform-${number}`), ['Services have owners']);
    assert.deepEqual(await read(), ['Ports start at 7000', 'Retry twice']);
    assert.deepEqual(titles(await listed(inside, 'convention'), 'hub').includes('Services have owners'), true);
  });

  it('a monorepo with three projects: each has its own entries', async () => {
    const root = path.join(tempDir(), `mono-${number}`);
    fs.mkdirSync(root);
    const whole = projectAt(root);
    git(whole, 'init', '-q');
    const folders = ['apps/cart', 'apps/admin', 'services/api'].map((folder) => path.join(root, folder));
    const projects: CliProject[] = [];
    for (const dir of folders) {
      fs.mkdirSync(dir, { recursive: true });
      const project = projectAt(dir, whole.env['HOME']);
      succeeded(await project.ctx(['init', '.']));
      succeeded(await project.ctx(['connection', 'register', hub.address, '--token-file', hub.adminTokenFile]));
      await add(project, `${path.basename(dir)} has rules`);
      projects.push(project);
    }
    commit(whole);
    const [cart, admin] = projects;
    assert.ok(cart && admin);
    edit(cart, 'CONVENTIONS.md', 'has rules', 'has new rules');
    await publish(cart);
    for (const project of projects) await settled(project);
    assert.deepEqual(await read('cart', 'admin', 'api'), ['admin has rules', 'api has rules', 'cart has new rules']);
    const own = (await listed(admin, 'convention')).filter(({ source }) => source === 'local');
    assert.deepEqual(titles(own), ['admin has rules']);
  });

  it("a teammate's branch can be read before it is merged, and is listed once afterward", async () => {
    const bob = clone(shop);
    await connect(bob, hub, ['--client', `bob@${number}`]);
    git(bob, 'checkout', '-q', '-b', 'login');
    await add(bob, 'Cookies need SameSite', 'learning');
    commit(bob);
    const learnings = async (): Promise<readonly string[]> =>
      (await listed(shop, 'learning')).map(({ title, source }) => `${source}: ${title}`);
    assert.deepEqual(await learnings(), ['hub: Cookies need SameSite']);
    assert.match(succeeded(await shop.ctx(['search', 'cookies'])).stdout, /Cookies need SameSite/);
    await settled(shop);
    git(shop, 'pull', '-q', '--ff-only', bob.dir, 'login');
    assert.deepEqual(await learnings(), ['local: Cookies need SameSite']);
    await settled(shop);
    // A deliberately deleted entry is not restored. It is listed from the hub, because it is still shared.
    fs.writeFileSync(shop.file('LEARNINGS.md'), '# Learnings\n');
    commit(shop);
    assert.deepEqual(await learnings(), ['hub: Cookies need SameSite']);
    assert.match(await status(shop), /Deleted locally, but still shared.*\n.*Cookies need SameSite/);
  });

  it('an unrelated repository with the same name is treated as separate, and its entries are readable by all', async () => {
    const own = '- Every error answer has a code\n';
    fs.appendFileSync(shop.file('CONVENTIONS.md'), own);
    commit(shop);
    const { entries } = JSON.parse((await shop.ctx(['list', 'convention', '--json'])).stdout) as {
      entries: { id: string; title: string }[];
    };
    const plain = entries.find(({ title }) => title.startsWith('Every error'));
    succeeded(await shop.ctx(['connection', 'publish', '--id', plain?.id ?? '?']));
    const other = projectAt(path.join(tempDir(), 'acme', name));
    fs.mkdirSync(other.dir, { recursive: true });
    git(other, 'init', '-q');
    succeeded(await other.ctx(['init']));
    // The same heading without an ID, with different content below it.
    fs.appendFileSync(other.file('CONVENTIONS.md'), `${own}\n  **About**: src/errors.ts\n`);
    // A commit that is later than the share must not pass for the reviewed form of that entry.
    commit({ ...other, env: { ...other.env, GIT_COMMITTER_DATE: new Date(Date.now() + 5_000).toISOString() } });
    // The repository had no commits when it was first connected.
    await connect(shop, hub, ['--client', `ada@${number}`]);
    const register = ['connection', 'register', hub.address, '--token-file', hub.adminTokenFile];
    const { stderr } = succeeded(await other.ctx([...register, '--client', `eve@${number}`, '--project', name]));
    assert.match(stderr, new RegExp(`ada@${number} shares a different repository that is also named ${name}`));
    assert.match(stderr, new RegExp(`ctx connection register --project acme-${name}\n`));
    const seen = await listed(other, 'convention');
    assert.deepEqual(titles(seen, 'hub').slice(-2), ['Ports start at 7000', 'Retry three times']);
    await add(other, 'Seats need locks', 'learning');
    assert.match(await publish(other), /Not shared, because a newer version exists/);
    assert.deepEqual(titles(await listed(shop, 'learning'), 'hub'), ['Seats need locks']);
    await settled(shop);
    assert.ok((await read()).includes('Every error answer has a code'));
  });

  it("an unrelated repository with the same name doesn't overwrite a rule that has the same name", async () => {
    succeeded(await shop.ctx(['add', 'rule', 'tests', 'Add a unit test', '--share']));
    const other = projectAt(path.join(tempDir(), 'acme', name));
    fs.mkdirSync(other.dir, { recursive: true });
    git(other, 'init', '-q');
    succeeded(await other.ctx(['init']));
    succeeded(await other.ctx(['add', 'rule', 'tests', 'Test by hand']));
    commit({ ...other, env: { ...other.env, GIT_COMMITTER_DATE: new Date(Date.now() + 5_000).toISOString() } });
    await connect(other, hub, ['--client', `eve@${number}`, '--project', name]);
    succeeded(await other.ctx(['sync']));
    assert.match(await publish(other), /Not shared, because a newer version exists/);
    assert.ok(!logOf(hub).some(({ content }) => content.includes('Test by hand')));
  });

  it("a renamed project does not treat its own entries as another project's", async () => {
    edit(shop, 'CONVENTIONS.md', 'three times', 'twice');
    const register = ['connection', 'register', hub.address, '--token-file', hub.adminTokenFile];
    succeeded(await shop.ctx([...register, '--project', `store-${number}`]));
    assert.deepEqual(titles(await listed(shop, 'convention')).slice(0, 2), ['Ports start at 7000', 'Retry twice']);
    assert.deepEqual(
      (await listed(shop, '--hub')).filter(({ origin }) => origin === name),
      [],
    );
  });

  it('two worktrees on different branches never overwrite each other in repeated syncs', async () => {
    const tree = projectAt(path.join(tempDir(), 'tree'), shop.env['HOME']);
    git(shop, 'worktree', 'add', '-q', tree.dir, '-b', 'other');
    succeeded(await tree.ctx(['connection', 'register', hub.address, '--token-file', hub.adminTokenFile]));
    edit(tree, 'CONVENTIONS.md', 'three times', 'twice');
    await publish(tree);
    commit(tree);
    edit(shop, 'CONVENTIONS.md', 'at 7000', 'at 8000');
    await publish(shop);
    const before = logOf(hub).length;
    for (let turn = 0; turn < scaled(10, 100); turn++) {
      const project = [shop, tree][turn % 2] ?? shop;
      if (turn % 20 < 2) assert.match(await publish(project), /^No changes to share/);
      const folder = ensureHubFolder(projectPaths(project.dir), project.env);
      assert.ok((await readProjectStates(folder, name)).items.every(({ hasUnsharedEdit }) => !hasUnsharedEdit));
    }
    assert.equal(logOf(hub).length, before);
    assert.deepEqual(await read(), ['Ports start at 8000', 'Retry twice']);
  });

  it('two agents and a user working concurrently lose nothing, and each entry has one current version', async () => {
    const agents = await Promise.all([startAgent(shop), startAgent(shop)]);
    const id = logOf(hub).findLast(({ content }) => content === 'Retry three times')?.id ?? '?';
    await Promise.all([
      ...agents.flatMap((agent, at) => [
        agent.call('update_team_entry', { id, questions: [`Who asks, ${at}?`] }),
        agent.call('add_team_entry', { type: 'convention', title: `Agent ${at} was here`, share: true }),
      ]),
      add(shop, 'A person was here'),
      publish(shop),
    ]);
    await Promise.all(agents.map((agent) => agent.close()));
    await publish(shop);
    await settled(shop);
    const expected = ['A person was here', 'Agent 0 was here', 'Agent 1 was here', 'Ports start at 7000'];
    assert.deepEqual(await read(), [...expected, 'Retry three times']);
    assert.deepEqual(titles(await listed(shop, 'convention'), 'local'), [...expected, 'Retry three times']);
  });
});
