/** The share job changes nothing with another project's token, and still works after a rewrite or a move. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { clone, commit, git } from '../../../support/git';
import { logEntries } from '../../../support/hub-log';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { operate } from '../../../support/people';
import { hasGit, removeTempDirs, tempDir } from '../../../support/processes';
import { type CliProject, projectAt, succeeded } from '../../../support/projects';

describe("the share job's checkout (needs Git)", () => {
  let hub: HubProcess;

  const invite = async (project: string): Promise<string> =>
    (await operate<{ line: string }>(hub, 'invite', '--repository', project)).line;

  function write(repository: CliProject, file: string, text: string): void {
    fs.mkdirSync(path.dirname(path.join(repository.dir, file)), { recursive: true });
    fs.writeFileSync(path.join(repository.dir, file), text);
    commit(repository);
  }

  /** Each call starts another history. */
  function createRepository(rule: string, folder = '.'): CliProject {
    const repository = projectAt(tempDir());
    git(repository, 'init', '-q');
    write(repository, `${folder}/.context/rules/${rule}.md`, `# Mind the ${rule}\n`);
    return repository;
  }

  async function runJob(source: CliProject, name: string, line: string, { folder = '.', words = [] as string[] } = {}) {
    const checkout = clone(source, { words });
    git(checkout, 'remote', 'set-url', 'origin', `https://git.example/acme/${name}.git`);
    const job = projectAt(path.join(checkout.dir, folder));
    succeeded(await job.ctx(['join', line]));
    return { job, ...(await job.ctx(['share', '--merged'])) };
  }

  async function assertRefused(reason: RegExp, ...args: Parameters<typeof runJob>): Promise<CliProject> {
    const count = logEntries(hub.dataDir).length;
    const { job, code, stderr } = await runJob(...args);
    assert.equal(code, 78, stderr);
    assert.match(stderr, reason);
    assert.equal(logEntries(hub.dataDir).length, count);
    return job;
  }

  before(async function () {
    if (!hasGit) this.skip();
    hub = await startHub();
  });
  after(async () => {
    await (hub as HubProcess | undefined)?.stop();
    removeTempDirs();
  });

  it('follows a rewrite and a move, and refuses another repository until there is a new token', async () => {
    const line = await invite('shop');
    const shop = createRepository('cents');
    succeeded(await runJob(shop, 'shop', line, { words: ['--depth', '1'] }));
    succeeded(await runJob(shop, 'shop', line));

    const billing = createRepository('tabs');
    const job = await assertRefused(/this is another repository/, billing, 'billing', line);
    assert.equal((await job.ctx(['share', '--rules'])).code, 78);
    assert.match(succeeded(await job.ctx(['share', '--merged', '--dry-run'])).stderr, /another repository/);

    git(shop, 'commit', '-q', '--amend', '-m', 'Without the secret');
    succeeded(await runJob(shop, 'shop', line));
    succeeded(await runJob(shop, 'store', line));

    git(shop, 'commit', '-q', '--amend', '-m', 'Without another secret');
    await assertRefused(/replace its token: ctx hub invite --repository shop/, shop, 'market', line);
    const newLine = await invite('shop');
    succeeded(await runJob(shop, 'market', newLine));
    await assertRefused(/another repository/, billing, 'billing', newLine);
  });

  it('sends nothing from another repository with any other command', async () => {
    const line = await invite('desk');
    const { job: ownJob } = await runJob(createRepository('stamps'), 'desk', line);
    const job = await assertRefused(/another repository/, createRepository('keys'), 'door', line);

    const count = logEntries(hub.dataDir).length;
    const add = ['add', 'learning', 'Locks stick', '-m', 'Oil them.', '--share'];
    for (const command of [add, ['share'], ['sync']]) {
      const { code, stdout, stderr } = await job.ctx(command);
      assert.match(stdout + stderr, /token is for desk, but this is another repository/, command.join(' '));
      assert.notEqual(code, 0, command.join(' '));
    }
    assert.equal(logEntries(hub.dataDir).length, count);

    succeeded(await ownJob.ctx(add));
    assert.equal(logEntries(hub.dataDir).length, count + 1);
  });

  it("accepts a fork's own token, although its project file still names the original", async () => {
    const original = createRepository('ink');
    write(original, '.context/project.yml', 'name: press\norigin: git.example/acme/press\n');
    succeeded(await runJob(original, 'press', await invite('press')));
    succeeded(await runJob(original, 'press-fork', await invite('press-fork')));
    assert.equal(logEntries(hub.dataDir).at(-1)?.origin, 'press-fork');
  });

  it("refuses a monorepo's other project, and follows a folder that has moved", async () => {
    const mono = createRepository('routes', 'api');
    for (const name of ['api', 'app'])
      write(mono, `${name}/.context/project.yml`, `name: ${name}\norigin: git.example/acme/mono\nfolder: ${name}\n`);
    const line = await invite('api');
    await assertRefused(/token is for api, but .*project\.yml names app/, mono, 'mono', line, { folder: 'app' });
    succeeded(await runJob(mono, 'mono', line, { folder: 'api' }));

    fs.cpSync(path.join(mono.dir, 'api'), path.join(mono.dir, 'copy'), { recursive: true });
    commit(mono);
    await assertRefused(/another repository or folder/, mono, 'mono', line, { folder: 'copy' });
    git(mono, 'mv', 'api', 'server');
    commit(mono);
    succeeded(await runJob(mono, 'mono', line, { folder: 'server' }));
  });
});
