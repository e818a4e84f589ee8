/** Messages whose advice depends on the user's situation. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { followAdvice } from '../../../support/advice';
import { commit, git } from '../../../support/git';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { operate } from '../../../support/people';
import { removeTempDirs } from '../../../support/processes';
import { formatAdr, writeFiles } from '../../../support/record-repository';
import { type Folder, joinTeam, openFolder, startProject } from '../../../support/team';
import { hasTerminal, startOnTerminal } from '../../../support/terminal';

const TRAINS = 'docs/adr/0001-use-trains.md';
const ADRS = { [TRAINS]: formatAdr('1. Use trains'), 'docs/adr/0002-use-boats.md': formatAdr('2. Use boats') };
const formatKey = (ending: string): string => ['AKIA', 'QYLPMN5HHHFPZ', ending].join('');

describe('advice that fits the case (needs Git)', () => {
  let hub: HubProcess;
  let ada: Folder;

  before(async () => {
    hub = await startHub();
    ada = await joinTeam(hub, 'ada');
  });
  after(async () => {
    await hub.stop();
    removeTempDirs();
  });

  async function startWithFiles(name: string, files: Readonly<Record<string, string>>): Promise<Folder> {
    const project = await startProject(ada, name);
    writeFiles(project, files);
    commit(project);
    return project;
  }

  it("sends a command for the hub's machine to the hub that this machine uses", async () => {
    for (const command of ['hub mirror', 'hub mirror --now', 'hub chat', 'hub peer list']) {
      const { code, stderr } = await ada.run(...command.split(' '));
      assert.equal(code, 69, stderr);
      assert.ok(stderr.includes(`machine of the hub at ${hub.address}`), stderr);
      assert.doesNotMatch(stderr, /ctx hub start/);
    }
    assert.match((await ada.run('hub', 'mirror', '--data-dir', 'other')).stderr, /ctx hub start/);
  });

  it('says what a file is, if it is given in place of an entry', async () => {
    const guide = '# Deploy\n\nRun the script to deploy the shop to production.\n';
    const shop = await startWithFiles('guides', { 'docs/deploy.md': guide, 'notes.txt': 'Ice melts.\n' });
    for (const command of ['share docs/deploy.md', 'share --id docs/deploy.md'])
      assert.match((await shop.run(...command.split(' '))).stderr, /docs\/deploy\.md is a guide.*--guides/);
    for (const command of ['edit', 'delete', 'retire'])
      assert.match((await shop.run(command, 'docs/deploy.md')).stderr, /docs\/deploy\.md is a guide/);
    assert.match((await shop.run('share', '--id', 'notes.txt')).stderr, /ctx add learning --file notes\.txt --share/);
    assert.match((await shop.run('share', 'docs/none.md')).stderr, /no ADR at docs\/none\.md/);
  });

  it('says that an ADR was redacted, also in a clone that never received it', async () => {
    const shop = await startWithFiles('redacted', ADRS);
    await shop.print('share', 'ADR-1');
    await operate(hub, 'redact', 'redacted/ADR-1');

    const bob = await joinTeam(hub, 'bob');
    git(bob, 'clone', '-q', shop.cwd, 'clone');
    const clone = openFolder(path.join(bob.cwd, 'clone'), bob.env);
    await clone.print('init', '--share', '--project', 'redacted');
    const { code, stderr } = await clone.run('share', 'ADR-1');
    assert.equal(code, 65);
    assert.match(stderr, /was retracted/);

    writeFiles(clone, { [TRAINS]: formatAdr('1. Use trains', 'Accepted', 'Now it is safe.') });
    await followAdvice((await clone.run('share', 'ADR-1')).stderr, 'ctx share --id', clone);
    assert.match(await ada.print('show', 'redacted/ADR-1'), /Now it is safe/);
  });

  it('mentions the ADRs that --type leaves out', async () => {
    const shop = await startWithFiles('types', ADRS);
    const { stdout, stderr } = await shop.run('share', '--type', 'decision');
    assert.equal(stdout, 'No decisions in .context to share\n');
    assert.match(stderr, /Left out 2 ADRs/);
    await followAdvice(stderr, 'ctx share docs', shop);
    assert.match((await shop.run('share', '--type', 'decision')).stderr, /Left out 1 ADR\b/);
    assert.doesNotMatch((await shop.run('share', '--type', 'task')).stderr, /ADR/);
  });

  it("gives a secret's line in the file that the entry was imported from", async () => {
    const rules = ['Always use tabs.', `Always test with ${formatKey('AM2')}.`, `Never use ${formatKey('BN3')} here.`];
    const toText = (lines: readonly string[]): string => `# Agents\n\n## Rules\n\n- ${lines.join('\n- ')}\n`;
    const shop = await startWithFiles('imports', { 'AGENTS.md': toText(rules) });
    await shop.print('import', 'AGENTS.md');
    const { entries } = await shop.json<{ entries: { id: string; title: string }[] }>('list', 'convention');
    const id = entries.find(({ title }) => title.startsWith('Never'))?.id ?? '';
    assert.match((await shop.run('share', '--id', id)).stderr, /Line 7 of AGENTS\.md .*ctx import AGENTS\.md/);

    // Now only the copy has this secret.
    writeFiles(shop, { 'AGENTS.md': toText(rules.slice(0, 2)) });
    assert.match((await shop.run('share', '--id', id)).stderr, /Line \d+ of \.context/);
  });

  it("has the project's name in the JSON of init --share", async () => {
    const web = openFolder(path.join(ada.cwd, '../web'), ada.env);
    git(web, 'init', '-q');
    const { name, project } = await web.json<Record<string, string>>('init', '--share', '--project', 'storefront');
    assert.deepEqual([name, project], ['storefront', fs.realpathSync(web.cwd)]);
  });

  it('says that a new client awaits approval', async () => {
    const strictHub = await startHub({ args: ['--approve-registrations'] });
    try {
      const shop = openFolder(path.join(ada.cwd, '../pending'), ada.env);
      await shop.print('init');
      const tokenFile = path.join(strictHub.dataDir, 'admin.token');
      const { stdout, stderr } = await shop.run('register', strictHub.address, '--token-file', tokenFile, '--json');
      assert.equal((JSON.parse(stdout) as { pending_approval?: boolean }).pending_approval, true);
      assert.match(stderr, /ctx hub client approve/);
    } finally {
      await strictHub.stop();
    }
  });

  describe('after a move to another hub', () => {
    let oldHub: HubProcess;
    before(async () => (oldHub = await startHub()));
    after(() => oldHub.stop());

    /** Has one shared entry and one shared ADR, beside a retracted entry and one that was never shared. */
    async function prepareMove(name: string): Promise<Folder> {
      const shop = openFolder(path.join(ada.cwd, '..', name), ada.env);
      git(shop, 'init', '-q');
      writeFiles(shop, ADRS);
      await shop.print('init');
      commit(shop);
      await shop.print('register', oldHub.address, '--token-file', path.join(oldHub.dataDir, 'admin.token'));
      for (const id of ['kept', 'erased', 'local']) await shop.print('add', 'learning', id, '-m', 'Text.', '--id', id);
      await shop.print('share', '--id', 'kept', '--id', 'erased', '--id', 'ADR-1');
      await shop.print('retract', 'erased');
      return shop;
    }

    async function listTitles(name: string): Promise<string[]> {
      const { entries } = await ada.json<{ entries: { title: string }[] }>('list', '--project', name);
      return entries.map(({ title }) => title).sort();
    }

    it('says what was shared only with the previous hub', async () => {
      const shop = await prepareMove('moved');
      const { stderr } = await shop.run('register', hub.address);
      assert.ok(stderr.includes(`2 entries were shared with ${oldHub.address}, but not with this hub`), stderr);
      await followAdvice(stderr, 'ctx share --id', shop);
      assert.deepEqual(await listTitles('moved'), ['Use trains', 'kept']);
      assert.doesNotMatch((await shop.run('register')).stderr, /not with this hub/);
    });

    it('offers to share it', async function () {
      if (!hasTerminal) this.skip();
      const running = startOnTerminal(['init', '--share'], await prepareMove('offered'));
      await running.says(/Share them .*\[y\/N\]/, 60_000);
      running.type('y\r');
      assert.equal((await running.finished).code, 0);
      assert.deepEqual(await listTitles('offered'), ['Use trains', 'kept']);
    });
  });
});
