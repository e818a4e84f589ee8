/** Which project a clone connects to, what a second project inherits, and `ctx projects`. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { commit, edit, git } from '../../../support/git';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { joined, operate } from '../../../support/people';
import { hasGit, removeTempDirs, tempDir } from '../../../support/processes';
import { type CliProject, connect, logOf, projectAt, succeeded } from '../../../support/projects';

describe('projects (needs Git)', () => {
  let hub: HubProcess;
  let lena: string;
  let nora: string;

  before(async function () {
    if (!hasGit) this.skip();
    hub = await startHub();
    const join = async (name: string): Promise<string> => (await joined(hub, name)).env['HOME'] ?? '';
    lena = await join('lena');
    nora = await join('nora');
  });
  after(async () => {
    if (hasGit) await hub.stop();
    removeTempDirs();
  });

  const run = async (project: CliProject, ...args: string[]) => succeeded(await project.ctx(args));
  const runJson = async <T>(project: CliProject, ...args: string[]): Promise<T> =>
    JSON.parse((await run(project, ...args, '--json')).stdout) as T;
  const register = async (project: CliProject, ...args: string[]): Promise<string> =>
    (await runJson<{ project: string }>(project, 'connection', 'register', ...args)).project;
  const share = async (project: CliProject, text: string): Promise<string> =>
    (await runJson<{ id: string }>(project, 'add', 'convention', text, '--share')).id;
  const readSharedText = (origin: string): string =>
    JSON.stringify(logOf(hub).filter((entry) => entry.origin === origin));

  function createRepository(name: string, home: string, origin = `https://git.example/acme/${name}.git`): CliProject {
    const project = projectAt(path.join(tempDir(), name), home);
    fs.mkdirSync(path.join(project.dir, '.context'), { recursive: true });
    git(project, 'init', '-q');
    git(project, 'remote', 'add', 'origin', origin);
    return project;
  }

  function commitReadme(project: CliProject): void {
    fs.writeFileSync(path.join(project.dir, 'README.md'), project.dir);
    commit(project);
  }

  async function createProject(name: string, origin?: string): Promise<CliProject> {
    const project = createRepository(name, lena, origin);
    await run(project, 'init', '--share', '--one-file-per-type');
    await share(project, `Keep ${name} simple`);
    commit(project);
    return project;
  }

  function cloneAs(source: CliProject, name: string, origin?: string): CliProject {
    const project = projectAt(path.join(tempDir(), name), nora);
    git(source, 'clone', '-q', source.dir, project.dir);
    git(project, 'remote', 'set-url', 'origin', origin ?? git(source, 'remote', 'get-url', 'origin').trim());
    return project;
  }

  it("gives a repository its own name if its folder has an unrelated repository's", async () => {
    const createNamesake = (owner: string, home: string): CliProject => {
      const project = createRepository('ledger', home, `https://git.example/${owner}/ledger.git`);
      commitReadme(project);
      return project;
    };
    assert.equal(await register(createNamesake('acme', lena)), 'ledger');

    const second = createNamesake('beta', nora);
    assert.match((await run(second, 'init', '--share')).stderr, /so this project is named beta-ledger/);
    commit(second);
    assert.equal(await register(cloneAs(second, 'ledger')), 'beta-ledger');
    assert.equal(await register(createNamesake('beta', lena)), 'beta-ledger', 'its history may have been rewritten');
    const onOtherServer = createRepository('ledger', lena, 'https://other.example/beta/ledger.git');
    commitReadme(onOtherServer);
    assert.equal(await register(onOtherServer), 'beta-ledger-2');

    const withAdminToken = createNamesake('gamma', tempDir());
    await connect(withAdminToken, hub);
    assert.match(withAdminToken.read('project.yml'), /name: gamma-ledger/);

    // A name from another hub isn't replaced unasked.
    const named = createNamesake('delta', nora);
    fs.writeFileSync(named.file('project.yml'), 'name: ledger\norigin: git.example/delta/ledger\n');
    assert.match((await named.ctx(['init', '--share'])).stderr, /a different history[^]*--project delta-ledger/);
    assert.equal(await register(named, '--project', 'ledger'), 'ledger');
    commit(named);
    assert.equal(await register(cloneAs(named, 'ledger')), 'ledger');
  });

  it('tells repositories apart by their remotes where a history is missing', async () => {
    const source = createRepository('stock', lena);
    commitReadme(source);
    const cloneShallow = (origin: string): CliProject => {
      const clone = projectAt(path.join(tempDir(), 'stock'), nora);
      git(source, 'clone', '-q', '--depth', '1', pathToFileURL(source.dir).href, clone.dir);
      git(clone, 'remote', 'set-url', 'origin', origin);
      fs.mkdirSync(path.join(clone.dir, '.context'), { recursive: true });
      return clone;
    };
    assert.equal(await register(source), 'stock');

    for (const spelling of ['git@work:Acme/stock', 'http://job:token@forge:3000/gitea/acme/stock.git/'])
      assert.equal(await register(cloneShallow(spelling)), 'stock', spelling);
    assert.equal(await register(createRepository('stock', nora)), 'stock');
    assert.equal(await register(createRepository('stock', nora, 'https://git.example/beta/stock')), 'beta-stock');
    const withoutRemote = createRepository('stock', nora);
    git(withoutRemote, 'remote', 'remove', 'origin');
    assert.notEqual(await register(withoutRemote), 'stock');

    // This could be a fork, or an unrelated repository.
    const asked = await cloneShallow('https://git.example/gamma/stock').ctx(['init', '--share']);
    assert.equal(asked.code, 78);
    assert.match(asked.stderr, /another remote[^]*--project stock\n.*--project gamma-stock/);

    fs.writeFileSync(source.file('project.yml'), 'name: stock\norigin: git.example/moved/stock\n');
    commit(source);
    assert.equal(await register(cloneShallow('https://git.example/moved/stock')), 'stock');
  });

  it("doesn't replace the repository token of another project with the folder's name", async () => {
    const invite = (project: CliProject) =>
      project.ctx(['hub', 'invite', '--repository', 'cart', '--data-dir', hub.dataDir]);
    const cart = createRepository('cart', lena);
    commitReadme(cart);
    succeeded(await invite(cart));
    succeeded(await invite(projectAt(tempDir(), lena)));

    const monorepo = createRepository('mono', lena);
    commitReadme(monorepo);
    const subfolder = projectAt(path.join(monorepo.dir, 'services', 'cart'), lena);
    fs.mkdirSync(subfolder.dir, { recursive: true });
    assert.match((await invite(subfolder)).stderr, /Another repository is named cart\. Its token was left alone/);
    const { lines } = await operate<{ lines: { client?: string }[] }>(hub, 'audit');
    assert.equal(lines.filter(({ client }) => client === 'repository@@cart').length, 2);
    succeeded(await invite(cart));
  });

  it('connects a clone in another folder to the same project, and records no credentials', async () => {
    const billing = await createProject('billing', 'https://lena:hunter2@git.example/acme/Payments.git');
    assert.match(billing.read('project.yml'), /^name: billing\norigin: git\.example\/acme\/payments\n$/m);
    const copy = cloneAs(billing, 'second-copy', 'git@git.example:acme/payments');
    await share(billing, 'Not pulled yet');
    const { stdout, stderr } = await run(copy, 'init', '--share');
    assert.match(stdout, /Registered project billing /);
    assert.doesNotMatch(stdout, /Not pulled yet/, "the project's own entry isn't from another project");
    assert.match(stderr, /already shares as billing and will be notified that you do too\.\n/);
    assert.equal(git(copy, 'status', '--porcelain'), '');
    assert.equal((await run(copy, 'list')).stdout.match(/Keep billing simple/g)?.length, 1);

    edit(copy, 'project.yml', 'name: billing', 'name: other');
    assert.equal(await register(copy), 'billing', 'only the first registration reads the file');
  });

  it('joins the project of another clone of the remote, and asks about a fork or several projects', async () => {
    const first = createRepository('depot-main', lena, 'https://git.example/acme/depot.git');
    commitReadme(first);
    assert.equal(await register(first), 'depot-main');
    const second = cloneAs(first, 'depot', 'git@git.example:acme/depot');
    assert.match((await run(second, 'init', '--share')).stderr, /already connected as depot-main/);
    assert.ok(!fs.existsSync(second.file('project.yml')));

    const listChoices = async (project: CliProject) =>
      (await project.ctx(['init', '--share'])).stderr.match(/(?<=--project )\S+/g);
    const fork = cloneAs(first, 'depot-main', 'https://git.example/nora/depot');
    assert.deepEqual(await listChoices(fork), ['depot-main', 'nora-depot-main']);
    assert.equal(await register(fork, '--project', 'fork'), 'fork');
    const forkClone = cloneAs(fork, 'work');
    await run(forkClone, 'init', '--share');
    assert.equal(await register(forkClone), 'fork');

    assert.equal(await register(second, '--project', 'depot'), 'depot');
    assert.deepEqual(await listChoices(cloneAs(first, 'third')), ['depot-main', 'depot', 'third']);
    assert.equal(await register(first), 'depot-main');

    const guest = await joined(hub, 'gus');
    await operate(hub, 'client', 'grant', 'gus', '--origins', 'other');
    const unreadable = projectAt(cloneAs(first, 'mine').dir, guest.env['HOME']);
    assert.doesNotMatch((await run(unreadable, 'init', '--share')).stderr, /depot-main/);
  });

  it("recognizes a repository whose address one user's Git rewrites to a mirror", async () => {
    const useMirror = (project: CliProject): CliProject => {
      git(project, 'config', 'url.https://cache.example/remote/.insteadOf', 'https://git.example/');
      return project;
    };
    const origin = 'https://git.example/acme/cached.git';
    const first = useMirror(createRepository('cached', lena));
    await register(first);
    commit(first);
    assert.equal(await register(cloneAs(first, 'cached', origin)), 'cached');
    assert.equal(await register(useMirror(cloneAs(first, 'cached', origin))), 'cached');
    const recordedByRelease = useMirror(cloneAs(first, 'cached', origin));
    edit(recordedByRelease, 'project.yml', 'git.example', 'cache.example/remote');
    assert.equal(await register(recordedByRelease), 'cached');
  });

  it("accepts an SSH alias for the recorded host, but not another server's HTTPS address", async () => {
    const search = await createProject('search', 'https://git.example/acme/search');
    assert.equal(await register(cloneAs(search, 'aliased', 'work:acme/search')), 'search');
    const sandbox = cloneAs(search, 'sandbox', 'https://sandbox.git.example/acme/search');
    assert.equal((await sandbox.ctx(['init', '--share'])).code, 78);
  });

  it("doesn't write the file in a second clone, where it would block a pull", async () => {
    await register(createRepository('fresh', lena));
    const second = createRepository('fresh', nora);
    await register(second);
    assert.ok(!fs.existsSync(second.file('project.yml')));
  });

  it('asks which project is meant if the file may have been copied, before it registers', async () => {
    const template = await createProject('template');
    const countClients = async (): Promise<number> =>
      (await operate<{ clients: unknown[] }>(hub, 'client', 'list')).clients.length;
    const clientCount = await countClients();
    const fork = cloneAs(template, 'app', 'https://git.example/nora/app');
    const unrelated = createRepository('unrelated', nora);
    fs.writeFileSync(unrelated.file('project.yml'), 'name: template\norigin: git.example/acme/unrelated\n');
    const service = projectAt(path.join(template.dir, 'service'), lena);
    fs.mkdirSync(path.join(service.dir, '.context'), { recursive: true });
    fs.copyFileSync(template.file('project.yml'), service.file('project.yml'));
    for (const project of [fork, unrelated, service]) {
      const { code, stderr } = await project.ctx(['init', '--share']);
      assert.equal(code, 78, stderr);
      assert.match(stderr, new RegExp(`--project template\n.* --project ${path.basename(project.dir)}\n`));
    }
    assert.equal(await countClients(), clientCount);

    await run(fork, 'init', '--share', '--project', 'app');
    assert.match(fork.read('project.yml'), /^name: app\norigin: git\.example\/nora\/app\n$/m);
    const renamed = cloneAs(template, 'starter', 'https://git.example/acme/starter');
    assert.equal(await register(renamed, '--project', 'template'), 'template');
    assert.equal(git(renamed, 'status', '--porcelain'), '');
  });

  it('names the cause of an invalid file or name, and starts no hub because of it', async () => {
    const project = createRepository('broken', nora);
    for (const text of ['name: [', '', 'name: ../x', '- a']) {
      fs.writeFileSync(project.file('project.yml'), text);
      const { code, stderr } = await project.ctx(['init', '--share']);
      assert.deepEqual([code, /project\.yml .*--project/.test(stderr)], [78, true], stderr);
    }
    assert.equal((await project.ctx(['init', '--share', '--project', 'a/b'])).code, 64);
    assert.ok(!fs.existsSync(path.join(nora, '.ctx/hub-data')));
    fs.writeFileSync(project.file('project.yml'), '\uFEFFname: 2048\r\norigin: git@git.example:acme/broken.git\r\n');
    assert.equal(await register(project), '2048');
  });

  it('never suggests the recorded name for a new project', async () => {
    for (const [origin, newName] of [
      ['/srv/forks/bob/../till.git', 'forks-till'],
      ['../till.git', 'new-till'],
    ]) {
      const project = createRepository('till', nora, origin);
      fs.writeFileSync(project.file('project.yml'), 'name: till\norigin: /srv/till\n');
      const { stderr } = await project.ctx(['init', '--share']);
      assert.deepEqual(stderr.match(/(?<=--project )\S+/g), ['till', newName]);
    }
  });

  it('names a project whose file has only other settings, and keeps those', async () => {
    const settings = ['guides: false\n', 'excludeGuides:\n  - docs/api\n', 'records: docs/adr\n'];
    for (const [index, setting] of settings.entries()) {
      const project = createRepository(`handbook${index}`, nora);
      fs.writeFileSync(project.file('project.yml'), setting);
      assert.equal(await register(project), `handbook${index}`);
      assert.ok(project.read('project.yml').startsWith(`${setting}name: handbook${index}\n`));
    }
  });

  it('works with a project that was connected without a project.yml', async () => {
    const legacy = createRepository('legacy', lena);
    await run(legacy, 'init', '--share');
    await share(legacy, 'Written without a name');
    fs.rmSync(legacy.file('project.yml'));
    commit(legacy);
    const copy = cloneAs(legacy, 'legacy-2');
    assert.match((await run(copy, 'init', '--share')).stdout, /Registered project legacy /);
    assert.equal(git(copy, 'status', '--porcelain'), '');
    const corrected = await run(copy, 'init', '--share', '--project', 'legacy');
    assert.doesNotMatch(corrected.stderr, /stay with/);
    assert.match(copy.read('project.yml'), /^name: legacy$/m);
    assert.equal((await run(copy, 'list')).stdout.match(/Written without a name/g)?.length, 1);

    const moved = projectAt(`${legacy.dir}-moved`, lena);
    fs.renameSync(legacy.dir, moved.dir);
    assert.equal(await register(moved), 'legacy');
  });

  it('says what stays behind, and keeps retracted text out of a second project in every clone', async () => {
    const web = await createProject('web');
    await run(web, 'rules', 'update', '--offline');
    fs.appendFileSync(web.file('CONVENTIONS.md'), '\n- Handwritten SECRET\n');
    await run(web, 'add', 'rule', 'leak', 'A SECRET rule', '--globs', '*.ts');
    const ids = [await share(web, 'A SECRET convention'), await share(web, 'Harmless at first')];
    commit(web);
    await run(web, 'share', '--merged');
    edit(web, 'CONVENTIONS.md', 'Harmless at first', 'Edited SECRET');
    await run(web, 'share', '--changed');
    commit(web);
    const handwrittenId = logOf(hub).find(({ content }) => content.includes('Handwritten'))?.id ?? '';
    for (const id of [...ids, handwrittenId, 'rule:leak']) await run(web, 'retract', id);

    const { stderr } = await run(web, 'connection', 'register', '--project', 'storefront');
    assert.match(stderr, /followers.*links and read limits stay with web/);
    commit(web);
    const newClone = cloneAs(web, 'web');
    assert.equal(await register(newClone), 'storefront');
    for (const args of [['--merged'], ['--rules'], ['--changed'], ['--id', ids[0] ?? '']]) {
      for (const project of [web, newClone]) await project.ctx(['share', ...args]);
    }
    assert.notEqual((await web.ctx(['share', '--id', ids[0] ?? '', '--replace'])).code, 0);
    const job = projectAt(cloneAs(web, 'job').dir);
    const { line } = await operate<{ line: string }>(hub, 'invite', '--repository', 'storefront');
    await run(job, 'join', line);
    await run(job, 'share', '--merged');
    assert.doesNotMatch(readSharedText('storefront'), /SECRET/);
    assert.match(readSharedText('storefront'), /Keep web simple/);

    const reader = await createProject('reader');
    for (const project of [web, newClone, reader]) {
      const { stdout } = await run(project, 'list');
      assert.equal(stdout.match(/Keep web simple/g)?.length, 1, stdout);
      assert.doesNotMatch(stdout, project === reader ? /SECRET|previous project/ : /previous project/);
    }

    edit(web, 'CONVENTIONS.md', 'A SECRET convention', 'A rewritten convention');
    await run(web, 'share', '--id', ids[0] ?? '', '--replace');
    assert.match((await run(reader, 'list')).stdout, /A rewritten convention/);
    assert.equal(await register(web, '--project', 'web'), 'web');
    await web.ctx(['share', '--merged']);
    assert.doesNotMatch(readSharedText('web'), /SECRET/);
  });

  it('carries retractions over when a fresh clone starts the second project', async () => {
    const api = await createProject('api');
    const id = await share(api, 'A SECRET convention');
    commit(api);
    await run(api, 'retract', id);
    const copy = cloneAs(api, 'api');
    await run(copy, 'init', '--share', '--project', 'gateway');
    await copy.ctx(['share', '--merged']);
    assert.match(readSharedText('gateway'), /Keep api simple/);
    assert.doesNotMatch(readSharedText('gateway'), /SECRET/);
  });

  it('lists the projects that a user can read, with their current entries and rules', async () => {
    const shop = await createProject('shop');
    for (const name of ['kept', 'deleted']) await run(shop, 'add', 'rule', name, name, '--globs', '*.ts', '--share');
    commit(shop);
    fs.rmSync(shop.file('rules/deleted.md'));
    edit(shop, 'CONVENTIONS.md', 'simple', 'small');
    commit(shop);
    await run(shop, 'share', '--changed');
    type Listing = { projects: { name: string; entries: number; rules: number; current: boolean }[] };
    const [newest] = (await runJson<Listing>(shop, 'projects')).projects;
    const lastActivity = logOf(hub).at(-1)?.received_at;
    assert.deepEqual(newest, { name: 'shop', entries: 1, rules: 1, last_activity: lastActivity, current: true });

    await createProject('private');
    const guest = await joined(hub, 'guest');
    await operate(hub, 'client', 'grant', 'guest', '--origins', 'shop');
    const outside = projectAt(tempDir(), guest.env['HOME']);
    assert.match(
      (await run(outside, 'projects')).stdout,
      /^Project +Entries +Rules +Last activity\nshop +1 +1 +\S+\n$/,
    );
  });
});
