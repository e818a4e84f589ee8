/** `ctx hub mirror --org` with a real Gitea, whose pages have three repositories. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { filesWith } from '../support/files-with';
import { expectHealth, expectHealthy } from '../support/hub-health';
import { hubCommand } from '../support/hub-log';
import { type HubProcess, startHub } from '../support/hub-process';
import { type Finished, removeTempDirs, tempDir, until } from '../support/processes';
import { succeeded } from '../support/projects';
import { story } from '../support/story';
import { type Folder, joinTeam, startProject } from '../support/team';
import { formatAdr, newUpstream, type Upstream } from '../support/upstream';
import { GiteaServer } from './gitea-server';
import { FORGE_HINT, hasForgePrograms } from './programs';

const withRecord = (title: string, number = 1) => ({ [`docs/adr/000${number}-record.md`]: formatAdr(title) });

story(`a Gitea organization${FORGE_HINT}`, function () {
  this.timeout(600_000);
  let gitea: GiteaServer;
  let hub: HubProcess;
  let reader: Folder;
  let tokenFile: string;
  const upstreams = new Map<string, Upstream>();

  const mirror = (...args: readonly string[]): Promise<Finished> => hubCommand(hub.dataDir, 'mirror', ...args);
  const edit = (name: string, fields: object) => gitea.api('operator', `PATCH /repos/acme/${name}`, fields);

  async function push(name: string, files: Record<string, string>): Promise<void> {
    const upstream = upstreams.get(name) ?? newUpstream(name);
    upstreams.set(name, upstream);
    upstream.merge(files);
    upstream.git('push', '-q', gitea.getGitUrl('developer', name), 'main');
    const isKnown = async () => !(await gitea.api<{ empty: boolean }>('operator', `GET /repos/acme/${name}`)).empty;
    await until('Gitea has seen the push', isKnown);
  }

  async function create(name: string, files: Record<string, string>, isPrivate = false): Promise<void> {
    await gitea.createRepository(name, isPrivate);
    await push(name, files);
  }

  /** Five in a row are enough to leave one page of the list empty. */
  async function createUnreadable(): Promise<void> {
    const teams = await gitea.api<{ id: number; name: string }[]>('operator', 'GET /orgs/acme/teams');
    const { id, name } = teams.find((team) => team.name === 'writers') ?? assert.fail();
    await gitea.api('operator', `PATCH /teams/${id}`, { name, permission: 'write', includes_all_repositories: false });
    for (let number = 1; number <= 5; number++) await gitea.createRepository(`board-${number}`);
    assert.equal((await gitea.request('bot', 'GET /repos/acme/board-1')).status, 404);
  }

  async function read(): Promise<string[]> {
    await reader.print('sync');
    const { entries } = await reader.json<{ entries: { origin: string; title: string; archived?: true }[] }>('list');
    return entries.map(({ origin, title, archived }) => `${origin}: ${title}${archived ? ' (archived)' : ''}`).sort();
  }

  async function saveNewToken(name: string): Promise<string> {
    const token = await gitea.createToken('bot', name, ['read:organization', 'read:repository']);
    fs.writeFileSync(tokenFile, `${token}\n`);
    return token;
  }

  before(async function () {
    if (!hasForgePrograms) this.skip();
    const home = tempDir('ctx-hub');
    tokenFile = path.join(home, 'token');
    [gitea, hub] = await Promise.all([
      GiteaServer.start(),
      startHub({ dataDir: path.join(home, 'data'), env: { HOME: home } }),
    ]);
    reader = await startProject(await joinTeam(hub, 'cy'), 'web');
  });
  after(async () => {
    await Promise.all([(gitea as GiteaServer | undefined)?.stop(), (hub as HubProcess | undefined)?.stop()]);
    removeTempDirs();
  });

  it("is mirrored with one command, although the token can't read some repositories", async () => {
    for (const name of ['shop', 'billing', 'legacy']) await create(name, withRecord(`Build ${name}`));
    await create('payroll', withRecord('Pay monthly'), true);
    await create('site', { 'blog/0001-hello.md': '# Hello\n' });
    await create('tools', { 'main.go': 'package main\n' });
    await gitea.createRepository('empty', false);
    await gitea.api('operator', 'POST /repos/acme/shop/forks', {});
    await gitea.api('operator', 'POST /repos/operator/shop/forks', { organization: 'acme', name: 'shop-fork' });
    await createUnreadable();
    await saveNewToken('hub');
    const { stderr } = succeeded(await mirror('--org', `${gitea.url}/acme`, '--token-file', tokenFile, '--yes'));
    assert.match(stderr, /Found: 8 repositories[^]*Left out: 3 without records or .context, 1 private .*, 1 fork\n/);
    assert.match(stderr, /Not listed: 5 repositories that the hub can't read/);
    assert.doesNotMatch(stderr, /sign-in/);
    assert.deepEqual(await read(), ['billing: Build billing', 'legacy: Build legacy', 'shop: Build shop']);
  });

  it('follows a creation, a first record, a rename and an archive', async () => {
    await gitea.createRepository('mobile', false);
    await gitea.api('operator', 'PUT /repos/acme/mobile/teams/writers');
    await push('mobile', withRecord('Use Swift'));
    await push('tools', withRecord('Use Go'));
    await push('shop', withRecord('Use a queue', 2));
    await edit('shop', { name: 'store' });
    await edit('legacy', { archived: true });
    succeeded(await mirror('--now'));
    assert.deepEqual(await read(), [
      'billing: Build billing',
      'legacy: Build legacy (archived)',
      'mobile: Use Swift',
      'shop: Build shop',
      'shop: Use a queue',
      'tools: Use Go',
    ]);
  });

  it('pauses a repository while it or the whole organization is private', async () => {
    await edit('billing', { private: true });
    await push('billing', withRecord('Round half to even', 2));
    assert.match((await mirror('--now')).stdout, /billing: paused[^]*repository is private/);
    await gitea.api('operator', 'PATCH /orgs/acme', { visibility: 'limited' });
    await edit('billing', { private: false });
    assert.equal((await mirror('--now')).stdout.match(/repository is private/g)?.length, 4);
    assert.doesNotMatch((await read()).join(), /Round half/);
    await gitea.api('operator', 'PATCH /orgs/acme', { visibility: 'public' });
    succeeded(await mirror('--now'));
    assert.match((await read()).join(), /Round half/);
  });

  it('changes nothing after the token is revoked, and continues with a new one', async () => {
    const entries = await read();
    const token = fs.readFileSync(tokenFile, 'utf8').trim();
    await gitea.deleteToken('bot', 'hub');
    const { code, stdout } = await mirror('--now');
    assert.match(stdout, /acme: failing[^]*status 401/);
    assert.deepEqual(
      [code, await read(), stdout.includes(token), filesWith(hub.dataDir, token)],
      [77, entries, false, []],
    );
    await expectHealth(hub, { alerts: ['mirror'], ready: true });
    await saveNewToken('next');
    succeeded(await mirror('--now'));
    await expectHealthy(hub);
  });

  it('reports its new name, under which it keeps its projects', async () => {
    const entries = await read();
    await gitea.api('operator', 'POST /orgs/acme/rename', { new_name: 'apex' });
    assert.match((await mirror('--now')).stdout, /acme was renamed to http:\S+\/apex/);
    await mirror('--org', `${gitea.url}/apex`, '--token-file', tokenFile, '--yes');
    assert.match(succeeded(await mirror('--remove', `${gitea.url}/acme`)).stdout, /removed 0 mirrors/);
    succeeded(await mirror('--now'));
    assert.deepEqual(await read(), entries);
  });
});
