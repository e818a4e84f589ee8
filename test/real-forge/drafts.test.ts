/** Decisions in pull requests on a real Gitea, as a reader in another repository sees them. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { assertJob, createCiToken } from '../support/code-host/hosted-project';
import { logEntries } from '../support/hub-log';
import { type HubProcess, startHub } from '../support/hub-process';
import { CTX, removeTempDirs, tempDir } from '../support/processes';
import { projectAt } from '../support/projects';
import { story } from '../support/story';
import { type Folder, joinTeam, readDecisions, startProject } from '../support/team';
import { ForgeRepository, publishRelease, RELEASE_TAG } from './forge-repository';
import { GiteaRunner } from './gitea-runner';
import { GiteaServer } from './gitea-server';
import { FORGE_HINT, hasForgePrograms } from './programs';

const ctx = (repository: ForgeRepository, ...args: readonly string[]): Promise<string> =>
  repository.run(process.execPath, CTX, ...args);

async function reword(repository: ForgeRepository, from: string, to: string): Promise<void> {
  const text = fs.readFileSync(path.join(repository.dir, '.context/DECISIONS.md'), 'utf8');
  assert.ok(text.includes(from), text);
  await repository.push({ '.context/DECISIONS.md': text.replace(from, to) });
}

describe(`drafts on Gitea${FORGE_HINT}`, function () {
  this.timeout(600_000);
  let gitea: GiteaServer;
  let hub: HubProcess;
  let runner: GiteaRunner;
  let reader: Folder;

  const invite = (...args: readonly string[]): Promise<string> => createCiToken(hub, projectAt(tempDir()), ...args);

  before(async function () {
    if (!hasForgePrograms) this.skip();
    [gitea, hub] = await Promise.all([GiteaServer.start(), startHub()]);
    runner = await new GiteaRunner(gitea, { actionPath: await publishRelease(gitea), usesAct: () => false }).start();
    reader = await startProject(await joinTeam(hub, 'cy'), 'web');
  });
  after(async () => {
    await (runner as GiteaRunner | undefined)?.stop();
    await Promise.all([(gitea as GiteaServer | undefined)?.stop(), (hub as HubProcess | undefined)?.stop()]);
    removeTempDirs();
  });

  for (const hasJob of [true, false]) {
    story(hasJob ? 'with the share job' : 'without the share job', () => {
      const name = hasJob ? 'shop' : 'billing';
      let author: ForgeRepository;
      let reviewer: ForgeRepository;
      let number = 0;

      const read = (): Promise<string[]> => readDecisions(reader, name);
      const readCurrent = async (): Promise<string[]> => (await read()).filter((line) => line.startsWith('current'));

      async function propose(id: string, text: string, replaced: string): Promise<void> {
        await author.switchTo(`try-${id}`, 'main');
        const flags = ['--id', id, '--replaces', `${name}/${replaced}`, '--share'];
        await ctx(author, 'add', 'decision', `Ship by ${id}`, '-m', text, ...flags);
        await author.push();
        ({ number } = await gitea.openPull(name, `try-${id}`));
      }

      /** Lets the job, or else a clone that only fetches, see the default branch's last commit. */
      async function noticePush(): Promise<void> {
        if (hasJob) assertJob(await runner.waitForJob(name, 'share', 'push'), 0);
        else {
          await reviewer.git('fetch', '--quiet');
          await ctx(reviewer, 'sync');
        }
      }

      async function merge(): Promise<void> {
        await gitea.merge(name, number);
        await noticePush();
      }

      before(async () => {
        author = await ForgeRepository.create(gitea, name);
        await ctx(author, 'join', await invite(`ada-${name}`));
        await ctx(author, 'init', '--share', '--one-file-per-type');
        await ctx(author, 'add', 'decision', 'Ship by road', '-m', 'Use trucks.', '--id', 'road', '--share');
        if (hasJob) {
          await ctx(author, 'ci', 'setup', '--from', `acme/ctx-hub@${RELEASE_TAG}`, '--host', 'gitea', '--connect');
          const secret = { data: await invite('--repository', name) };
          await gitea.api('operator', `PUT /repos/acme/${name}/actions/secrets/CTX_SHARE`, secret);
        }
        await author.push();
        reviewer = await ForgeRepository.clone(gitea, name);
        await ctx(reviewer, 'join', await invite(`bob-${name}`));
        await ctx(reviewer, 'init', '--share');
        await noticePush();
      });

      it('is a draft while its pull request is open', async () => {
        await propose('rail', 'Use trains.', 'road');
        if (hasJob) assertJob(await runner.waitForJob(name, 'check', 'pull_request'), 0);
        await reviewer.switchTo('try-rail');
        await ctx(reviewer, 'sync');
        assert.deepEqual(await read(), ['current: Use trucks.', 'draft: Use trains.']);
        assert.match(await reader.print('show', `${name}/rail`), /draft.*try-rail/i);
      });

      it('counts after its squash merge', async () => {
        await merge();
        assert.deepEqual(await read(), ['current: Use trains.', 'obsolete: Use trucks.']);
        const { versions } = await reader.json<{ versions: { change: string }[] }>('history', `${name}/rail`);
        assert.deepEqual(
          versions.map(({ change }) => change),
          ['shared', 'merged'],
        );
      });

      it('leaves the team a current decision at every step if a reviewer rewords it', async () => {
        await propose('sea', 'Use ships.', 'rail');
        await reviewer.switchTo('try-sea');
        await reword(reviewer, 'Use ships.', 'Use ferries.');
        assert.deepEqual(await readCurrent(), ['current: Use trains.']);
        await merge();
        if (!hasJob) {
          await author.switchTo('main');
          await ctx(author, 'sync');
          assert.deepEqual(await readCurrent(), ['current: Use trains.']);
          assert.match(await ctx(author, 'status'), /Merged with other wording.*ctx share --changed\n.*Ship by sea/);
          await ctx(author, 'share', '--changed');
        }
        assert.deepEqual(await read(), ['current: Use ferries.', 'obsolete: Use trains.', 'obsolete: Use trucks.']);
      });

      it('keeps the text that counts until an edit is merged', async () => {
        await author.switchTo('night', 'main');
        await reword(author, 'Use ferries.', 'Use night ferries.');
        await ctx(author, 'share', '--changed');
        ({ number } = await gitea.openPull(name, 'night'));
        assert.deepEqual(await readCurrent(), ['current: Use ferries.']);
        await merge();
        assert.deepEqual(await readCurrent(), ['current: Use night ferries.']);
      });

      it('never counts if its pull request is closed, whatever is merged later', async () => {
        await propose('air', 'Use planes.', 'sea');
        await gitea.api('developer', `PATCH /repos/acme/${name}/pulls/${number}`, { state: 'closed' });
        await gitea.api('developer', `DELETE /repos/acme/${name}/branches/try-air`);
        await reviewer.switchTo('main');
        await reviewer.push({ 'notes.txt': 'Unrelated work\n' });
        await noticePush();
        await author.git('fetch', '--quiet', '--prune');
        await ctx(author, 'sync');
        assert.deepEqual(await read(), [
          'current: Use night ferries.',
          'draft: Use planes.',
          'obsolete: Use trains.',
          'obsolete: Use trucks.',
        ]);
      });

      it('sends nothing more when the other clones catch up', async () => {
        const lineCount = logEntries(hub.dataDir).length;
        for (const repository of [author, reviewer]) {
          await repository.switchTo('main');
          await ctx(repository, 'sync');
          assert.match(await ctx(repository, 'share', '--changed'), /^No changes to share/);
        }
        assert.equal(logEntries(hub.dataDir).length, lineCount);
      });
    });
  }
});
