/** Mirrors of private repositories on a real Gitea, over HTTP and over SSH. */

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
import { formatAdr } from '../support/upstream';
import { ForgeRepository } from './forge-repository';
import { GiteaServer } from './gitea-server';
import { createCleanEnv, FORGE_HINT, hasForgePrograms, runProgram } from './programs';

const CRON = 'docs/adr/0001-cron.md';

describe(`mirrors of Gitea${FORGE_HINT}`, function () {
  this.timeout(600_000);
  let gitea: GiteaServer;
  let hub: HubProcess;
  let home: string;
  let reader: Folder;

  const mirror = (...args: readonly string[]): Promise<Finished> => hubCommand(hub.dataDir, 'mirror', ...args);
  const runAsHub = async (...command: readonly string[]): Promise<string> =>
    succeeded(await runProgram(command, { cwd: home, env: createCleanEnv(home) })).stdout;

  async function readStages(project: string): Promise<string[]> {
    await reader.print('sync');
    const { entries } = await reader.json<{ entries: { stage: string; title: string }[] }>(
      'list',
      '--project',
      project,
    );
    return entries.map(({ stage, title }) => `${stage}: ${title}`).sort();
  }

  /**
   * Grants access step by step, and checks the advice before each.
   * @returns a function that revokes it
   */
  const protocols: Record<string, (name: string) => Promise<{ url: string; revoke: () => Promise<unknown> }>> = {
    http: async (name) => {
      const url = `${gitea.url}/acme/${name}.git`;
      assert.match((await mirror(url, '--yes')).stderr, /could not read Username.*credential helper/);
      const store = (token: string): Promise<void> =>
        fs.promises.writeFile(path.join(home, '.git-credentials'), `${gitea.url.replace('//', `//bot:${token}@`)}\n`);
      await runAsHub('git', 'config', '--global', 'credential.helper', 'store');
      await store(gitea.tokens.bot);
      return { url, revoke: () => store('0'.repeat(40)) };
    },
    ssh: async (name) => {
      const url = `ssh://git@127.0.0.1:${gitea.sshPort}/acme/${name}.git`;
      await runAsHub('ssh-keygen', '-q', '-t', 'ed25519', '-N', '', '-f', 'deploy-key');
      // SSH ignores HOME, and must not read the real user's files.
      const options = `-F none -i ${home}/deploy-key -o IdentitiesOnly=yes -o UserKnownHostsFile=${home}/known_hosts`;
      await runAsHub('git', 'config', '--global', 'core.sshCommand', `ssh ${options}`);
      assert.match((await mirror(url, '--yes')).stderr, /Host key verification failed.*known_hosts/);
      fs.writeFileSync(
        path.join(home, 'known_hosts'),
        await runAsHub('ssh-keyscan', '-p', `${gitea.sshPort}`, '127.0.0.1'),
      );
      assert.match((await mirror(url, '--yes')).stderr, /Permission denied.*deploy key/);
      const key = { title: 'hub', read_only: true, key: fs.readFileSync(path.join(home, 'deploy-key.pub'), 'utf8') };
      const { id } = await gitea.api<{ id: number }>('operator', `POST /repos/acme/${name}/keys`, key);
      return { url, revoke: () => gitea.api('operator', `DELETE /repos/acme/${name}/keys/${id}`) };
    },
  };

  before(async function () {
    if (!hasForgePrograms) this.skip();
    home = tempDir('ctx-hub');
    const options = { dataDir: path.join(home, 'data'), env: { HOME: home } };
    [gitea, hub] = await Promise.all([GiteaServer.start({ hasSsh: true }), startHub(options)]);
    reader = await startProject(await joinTeam(hub, 'cy'), 'web');
  });
  after(async () => {
    await Promise.all([(gitea as GiteaServer | undefined)?.stop(), (hub as HubProcess | undefined)?.stop()]);
    removeTempDirs();
  });

  for (const [name, grantAccess] of Object.entries(protocols)) {
    story(`over ${name}`, () => {
      const merged = ['current: Use a queue', 'obsolete: Run jobs with cron'];
      let author: ForgeRepository;
      let revoke: () => Promise<unknown>;

      it('says which credential is missing, and publishes the records once the hub has it', async () => {
        author = await ForgeRepository.create(gitea, name);
        await author.push({ [CRON]: formatAdr('Run jobs with cron') });
        const access = await grantAccess(name);
        revoke = access.revoke;
        succeeded(await mirror(access.url, '--yes'));
        assert.deepEqual(await readStages(name), ['current: Run jobs with cron']);
      });

      it('publishes a pull request only once it is merged, without any command', async () => {
        await author.switchTo('queue', 'main');
        await author.push({
          [CRON]: formatAdr('Run jobs with cron', undefined, 'Superseded by [ADR 2](0002-queue.md)'),
          'docs/adr/0002-queue.md': formatAdr('Use a queue'),
        });
        const { number } = await gitea.openPull(name, 'queue');
        succeeded(await mirror('--now'));
        assert.deepEqual(await readStages(name), ['current: Run jobs with cron']);
        await gitea.merge(name, number);
        await until('the merge arrives', async () => (await readStages(name)).join() === merged.join(), 180_000);
      });

      it('becomes stale when its access is revoked, keeps the entries, and stores no token', async () => {
        await revoke();
        const { code, stdout } = await mirror('--now');
        assert.equal(code, 69);
        assert.match(stdout, /read access/);
        await expectHealth(hub, { alerts: ['mirror'], ready: true });
        assert.deepEqual(await readStages(name), merged);
        assert.deepEqual(filesWith(hub.dataDir, gitea.tokens.bot), []);
        succeeded(await mirror('--remove', name));
        await expectHealthy(hub);
      });
    });
  }
});
