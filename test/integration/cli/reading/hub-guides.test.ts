/** Other projects' guides reach the CLI and `ctx mcp`, but a query reaches the hub only with consent. */

import assert from 'node:assert/strict';
import { type AgentClient, startAgent } from '../../../support/agent-client';
import { hubCommand } from '../../../support/hub-log';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { MirroredRepository } from '../../../support/mirrored-repository';
import { preloading, removeTempDirs, until } from '../../../support/processes';
import { succeeded } from '../../../support/projects';
import { writeFiles } from '../../../support/record-repository';
import { secretSamples } from '../../../support/secret-samples';
import { story } from '../../../support/story';
import { type Folder, joinTeam, openFolder, startProject } from '../../../support/team';
import { hasTerminal, startOnTerminal } from '../../../support/terminal';

const NAME = 'shop/docs/scans.md';

async function search(folder: Folder, ...args: string[]): Promise<string> {
  const { stdout, stderr } = succeeded(await folder.run('search', 'uploads', '--limit=5', ...args));
  return stdout + stderr;
}

story("other projects' guides, on a hub on another machine", () => {
  let hub: HubProcess;
  let shop: MirroredRepository;
  let ada: Folder;
  let web: Folder;
  let agent: AgentClient;
  const ask = () => agent.call('search_team_knowledge', { query: 'uploads', limit: 5 });

  before(async () => {
    hub = await startHub({ env: preloading('other-host.cjs') });
    shop = await MirroredRepository.create('shop');
    writeFiles(shop.maintainer, { 'docs/scans.md': '# Virus scans\n\nUploads wait in quarantine.\n' });
    shop.push();
    ada = await joinTeam(hub, 'ada');
    web = await startProject(await joinTeam(hub, 'bob'), 'web');
    writeFiles(web, { 'README.md': '# Web\n\nUploads use a form.\n' });
    agent = await startAgent({ dir: web.cwd, env: web.env });
  });
  after(async () => {
    await agent.close();
    await hub.kill9();
    removeTempDirs();
  });

  it('tells a client that is already listening when the hub starts to offer guides', async () => {
    assert.doesNotMatch(await ask(), /guide-search/);
    succeeded(await hubCommand(hub.dataDir, 'mirror', `file://${shop.remote}`, '--guides', '--yes'));
    await until('the agent is told of the guides', async () => (await ask()).includes('guide-search --agents on'));
  });

  it("finds none without consent, which a yes to semantic search doesn't give", async () => {
    await web.print('connection', 'semantic-search', 'on');
    assert.match(await search(web), /^web {2}guide.*\n.*\nctx: warning: .*guide-search on\n$/);
    assert.match((await web.run('show', NAME)).stderr, /guide-search on/);
  });

  it('finds and shows them with consent, after its own', async () => {
    await web.print('connection', 'guide-search', 'on');
    assert.match(
      await search(web),
      /use a form\.\nshop {2}guide {2}Virus scans {2}shop\/docs\/scans\.md:3\n.*quarantine\.\n {4}\(changed [\d-]{10}\)\n$/,
    );
    assert.match(await web.print('show', `${NAME}:3`), /````text\n[^]*quarantine\.\n````/);
    for (const filter of ['--local', '--project=web', '--type=learning'])
      assert.doesNotMatch(await search(web, filter), /quarantine/);
    assert.match(await search(web, '--hub'), /^shop .*\n( .*\n)+$/);
  });

  it('says in one message that a guide is held back, or missing', async () => {
    writeFiles(shop.maintainer, { 'docs/keys.md': `# Keys\n\n${secretSamples(1)[0]?.text}\n` });
    shop.push();
    succeeded(await hubCommand(hub.dataDir, 'mirror', '--now'));
    assert.match((await web.run('show', 'shop/docs/keys.md')).stderr, /^ctx: This guide is held back.*\n$/);
    const { code, stderr } = await web.run('show', 'shop/docs/missing.md');
    assert.equal(code, 65);
    assert.match(stderr, /^ctx: No guide has this path(?!.*ctx list).*\n$/);
  });

  it("leads from a folder's name to its guides", async () => {
    const { code, stderr } = await web.run('show', 'shop/docs/');
    assert.equal(code, 65);
    assert.match(stderr, /names a folder.*: ctx search docs --type guide\n/);
    assert.match(await web.print('search', 'docs', '--type', 'guide'), /shop\/docs\//);
  });

  it('says that a guide is deprecated, and who owns it', async () => {
    writeFiles(shop.maintainer, {
      'docs/c#/tape.md': '---\nstatus: deprecated\nowner: Ops\n---\nRestore from tape.\n',
    });
    shop.push();
    succeeded(await hubCommand(hub.dataDir, 'mirror', '--now'));
    assert.match(await web.print('search', 'tape'), /shop\/docs\/c#\/tape\.md:5\n {4}\(deprecated · owner: Ops\)/);
    assert.match(await web.print('show', 'shop/docs/c#/tape.md:5'), /is deprecated[^]*owner: Ops/);
  });

  it("needs a separate yes for an agent's queries", async () => {
    assert.doesNotMatch(await ask(), /quarantine/);
    assert.match(await agent.refusal('get_team_entries', { ids: [NAME] }), /Only the user may allow/);
    await web.print('connection', 'guide-search', '--agents', 'on');
    assert.match(await ask(), /quarantine/);
    assert.match(await agent.call('get_team_entries', { ids: [NAME] }), /quarantine/);
  });

  it('asks once on a terminal, and takes Enter for no (not run without script)', async function () {
    if (!hasTerminal) this.skip();
    const first = startOnTerminal(['search', 'uploads'], ada);
    await first.says(/other projects' guides[^]*Send your search queries to this hub\?/);
    first.type('\r');
    assert.doesNotMatch(succeeded(await first.finished).stdout, /quarantine/);
    assert.doesNotMatch(await ada.look('search', 'uploads'), /Send your|quarantine/);
  });

  it("prefers a clone's file to the mirror's version of it", async () => {
    await ada.print('connection', 'guide-search', 'on');
    assert.equal((await search(shop.clone(ada, { name: 'copy' }))).match(/quarantine/g)?.length, 1);
    const clone = await shop.connect(ada);
    writeFiles(clone, { 'docs/scans.md': '# Virus scans\n\nNo longer needed.\n' });
    assert.doesNotMatch(await search(clone), /quarantine/);
    assert.match(await clone.print('show', NAME), /No longer needed/);
  });

  it('waits longer for a hub that is far away, if the user asks for that', async () => {
    const withWait = (seconds: string): Folder => openFolder(web.cwd, { ...web.env, CTX_WAIT_SECONDS: seconds });
    assert.match(await search(withWait('soon')), /Ignored CTX_WAIT_SECONDS/);
    if (process.platform === 'win32') return;
    delete web.env['CTX_WAIT_SECONDS'];
    hub.process.process.kill('SIGSTOP');
    const patient = search(withWait('30'));
    // This one starts later, so the first has waited for more than a second when it gives up.
    assert.match(await search(web), /set CTX_WAIT_SECONDS/);
    const afterTimeout = search(withWait('30'));
    hub.process.process.kill('SIGCONT');
    for (const text of await Promise.all([patient, afterTimeout])) assert.match(text, /^(?![^]*warning)[^]*quarantine/);
  });

  it('shows the rest, and says what is missing, while the hub is frozen or offline', async () => {
    const expected = /use a form[^]*Couldn't search other projects' guides/;
    if (process.platform !== 'win32') {
      hub.process.process.kill('SIGSTOP');
      assert.match(await search(web), expected);
      assert.match(await ask(), /^Couldn't search other projects' guides[^]*use a form/);
    }
    await hub.kill9();
    assert.match(await search(web), expected);
    assert.match((await web.run('show', NAME)).stderr, /^ctx: (?!.*search).*The hub can't be reached/m);
  });

  it('stops asking the hub, for agents too, when the user turns it off', async () => {
    await web.print('connection', 'guide-search', 'off');
    assert.doesNotMatch((await search(web)) + (await ask()), /Couldn't search/);
  });
});
