/** Drafts and queued text that nobody wants anymore, with two clones and a reader in another project. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { DAY_MS } from '../../../../core/base/units';
import { startAgent } from '../../../support/agent-client';
import { commit, git } from '../../../support/git';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { MirroredRepository, replaceText } from '../../../support/mirrored-repository';
import { operate } from '../../../support/people';
import { removeTempDirs, tempDir, userEnv } from '../../../support/processes';
import { succeeded } from '../../../support/projects';
import { story } from '../../../support/story';
import { TcpProxy } from '../../../support/tcp-proxy';
import { type Folder, joinTeam, openFolder, readDecisions, startProject } from '../../../support/team';

const DECISIONS = '.context/DECISIONS.md';

describe('abandoned drafts (needs Git)', () => {
  let hub: HubProcess;
  let link: TcpProxy;
  let homes: Record<'ada' | 'bob', Folder>;
  let reader: Folder;
  const readRealTime = Date.now;

  before(async () => {
    hub = await startHub({ args: ['--no-rate-limit'] });
    link = await TcpProxy.listen(hub.port);
    const home = tempDir('ctx-user');
    homes = { ada: await joinTeam(hub, 'ada'), bob: openFolder(path.join(home, 'elsewhere'), userEnv(home)) };
    await homes.bob.print(
      'join',
      (await operate<{ line: string }>(hub, 'invite', 'bob', '--address', link.address)).line,
    );
    reader = await startProject(await joinTeam(hub, 'cy'), 'web');
  });
  afterEach(() => {
    Date.now = readRealTime;
    link.refuses = false;
  });
  after(async () => {
    await link.close();
    await hub.stop();
    removeTempDirs();
  });

  for (const project of ['plain', 'mirrored'])
    story(`in a ${project} project`, () => {
      let repository: MirroredRepository;
      let ada: Folder;
      let bob: Folder;
      const read = (): Promise<string[]> => readDecisions(reader, project);
      const show = (id: string): Promise<string> => reader.print('show', `${project}/${id}`);
      const listStates = async (): Promise<string[]> =>
        (await ada.json<{ drafts: { abandoned?: string }[] }>('status')).drafts.map(
          ({ abandoned }) => abandoned ?? 'open',
        );
      const merge = async (folder: Folder): Promise<void> => {
        if (project === 'mirrored') await repository.merge(hub, folder);
        else repository.push(folder);
        await folder.print('sync');
      };

      it('tells the author of a revert, but not while the text is uncommitted or on another branch', async () => {
        repository = await MirroredRepository.create(project);
        if (project === 'mirrored') succeeded(await repository.add(hub));
        ada = await repository.connect(homes.ada);
        bob = await repository.connect(homes.bob);
        await ada.print('share', '--id', 'road');
        git(ada, 'switch', '-qc', 'try');
        replaceText(ada, DECISIONS, 'trucks', 'vans');
        await ada.print('share', '--id', 'road');
        assert.deepEqual(await listStates(), ['open']);
        commit(ada);
        git(ada, 'push', '-q', 'origin', 'try');
        git(ada, 'branch', 'copy');
        git(ada, 'revert', '--no-edit', 'HEAD');
        assert.deepEqual(await listStates(), ['open']);
        git(ada, 'branch', '-qD', 'copy');
        assert.match(await ada.print('status'), /\(reverted\)\n.*ctx withdraw \d+ --branch try/);
      });

      it('lets a teammate withdraw an edit, but not offline or twice', async () => {
        assert.match(await bob.print('show', 'road'), /draft edit/i);
        link.refuses = true;
        assert.equal((await bob.run('withdraw', 'road')).code, 69);
        const { stderr } = await bob.run('flag', 'road', 'none');
        assert.equal(stderr.match(/Cannot connect/g)?.length, 1, stderr);
        link.refuses = false;
        await bob.print('sync');
        assert.match(await show('road'), /vans/);
        await bob.print('withdraw', 'road');
        for (const text of [await show('road'), await bob.print('show', 'road')])
          assert.doesNotMatch(text, /vans|draft/i);
        assert.match(await ada.print('status'), /Road.*withdrawn by bob/);
        assert.match(await reader.print('history', `${project}/road`), /bob withdrew the draft/);
        assert.equal((await bob.run('withdraw', 'road')).code, 65);
      });

      it('hides a replacement after 30 days from everyone but its author', async () => {
        await ada.print(
          'add',
          'decision',
          'Rail',
          '-m',
          'Use trains.',
          '--id',
          'rail',
          '--replaces',
          'road',
          '--share',
        );
        commit(ada);
        git(ada, 'tag', 'fork');
        git(ada, 'switch', '-q', 'main');
        assert.deepEqual(await listStates(), ['open', 'open']);
        git(ada, 'push', '-q', 'origin', ':try');
        git(ada, 'branch', '-qD', 'try');
        assert.deepEqual(await listStates(), ['branch_gone', 'branch_gone']);
        // The commands run in this process.
        Date.now = () => readRealTime() + 31 * DAY_MS;
        for (const folder of [reader, bob]) {
          const { stdout, stderr } = await folder.run('search', 'trains trucks', '--project', project);
          assert.doesNotMatch(stdout, /Rail|draft/i);
          assert.match(stderr, /1 expired draft was left out/);
        }
        assert.doesNotMatch(await reader.print('feed', '--since', '90d', '--project', project), /Rail/);
        assert.match(await ada.print('status'), /Rail.*expired/);
      });

      it('withdraws it with its retirement, shows it if it is shared again, and counts it once it is merged', async () => {
        const agent = await startAgent({ dir: bob.cwd, env: bob.env });
        const { text } = await agent
          .attempt('update_team_entry', { id: `${project}/rail`, state: 'withdrawn' })
          .finally(agent.close);
        assert.match(text, /Withdrew ada's draft/);
        assert.deepEqual(await read(), ['current: Use trucks.']);
        assert.doesNotMatch(await show('road'), /draft/i);
        git(ada, 'switch', '-qc', 'try', 'fork');
        await ada.print('sync');
        await ada.print('share', '--id', 'rail');
        assert.deepEqual(await read(), ['current: Use trucks.', 'draft: Use trains.']);
        await ada.print('withdraw', 'rail');
        assert.deepEqual(await read(), ['current: Use trucks.']);
        await ada.print('share', '--id', 'rail');
        assert.deepEqual(await read(), ['current: Use trucks.', 'draft: Use trains.']);
        git(ada, 'reset', '-q', '--soft', 'main');
        await bob.print('delete', 'rail', '--share');
        await merge(ada);
        assert.deepEqual(await read(), ['current: Use trains.', 'obsolete: Use trucks.']);
        assert.deepEqual(await listStates(), []);
      });

      if (project === 'plain')
        it('makes a draft of a change to a learning or task only once that was merged', async () => {
          const shareEdit = (from: string, to: string): Promise<string> => {
            replaceText(ada, '.context/LEARNINGS.md', from, to);
            return ada.print('share', '--id', 'batch');
          };
          await ada.print('add', 'learning', 'Batches', '--lesson', 'Send forty.', '--id', 'batch', '--share');
          await ada.print('add', 'task', 'Buy tickets', '--id', 'tickets', '--share');
          assert.doesNotMatch(await shareEdit('forty', 'fifty'), /draft/);
          await merge(ada);
          assert.match(await shareEdit('fifty', 'sixty'), /as a draft/);
          await ada.print('task', 'done', 'tickets');
          assert.match(await ada.print('share', '--id', 'tickets'), /as a draft/);
          await merge(ada);
          assert.deepEqual(await listStates(), []);
          assert.doesNotMatch(await show('batch'), /fifty/);
        });
      else
        it('rejects the queued draft of an ADR that was merged under another name', async () => {
          git(bob, 'pull', '-q');
          link.refuses = true;
          assert.equal((await bob.run('add', 'decision', 'Ships', '-m', 'Use barges.', '--adr', '--share')).code, 75);
          commit(bob);
          const file = git(bob, 'ls-files', '*-ships.md').trim();
          fs.renameSync(path.join(bob.cwd, file), path.join(bob.cwd, path.dirname(file), '0009-boats.md'));
          await repository.merge(hub, bob);
          link.refuses = false;
          await bob.run('sync');
          assert.doesNotMatch((await read()).join(), /draft/);
          const [, id = ''] = /already merged as .*0009.* --rejected (\S+)/.exec(await bob.print('status')) ?? [];
          await bob.print('withdraw', '--rejected', id);
          assert.doesNotMatch(await bob.print('status'), /Rejected/);
        });
    });

  it('sends text that a role refused only if its author shares it again', async () => {
    const dee = await startProject(await joinTeam(hub, 'dee'), 'ideas');
    await operate(hub, 'role', 'dee', 'reader');
    const refused = await dee.run('add', 'decision', 'Air', '-m', 'Use planes.', '--id', 'air', '--share');
    assert.equal(refused.code, 77);
    assert.match(refused.stderr, /ctx withdraw --rejected air/);
    await operate(hub, 'role', 'dee', 'writer');
    await dee.print('sync');
    assert.match(await dee.print('status'), /Rejected: air/);
    await dee.print('add', 'decision', 'Sea', '-m', 'Use ships.', '--share');
    assert.deepEqual(await readDecisions(reader, 'ideas'), ['current: Use ships.']);
    await dee.print('share', '--id', 'air');
    assert.doesNotMatch(await dee.print('status'), /Rejected/);
  });
});
