/** A teammate's edit is corrected, and then retracted. The first version must not come back beside the correction. */

import assert from 'node:assert/strict';
import { projectPaths } from '../../../../core/client/project/project-directory';
import { requireConnection } from '../../../../core/client/state/connection-file';
import type { EntryList } from '../../../../core/model/protocol/web-api';
import { clone, commit, edit, git } from '../../../support/git';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { hasGit, removeTempDirs } from '../../../support/processes';
import { type CliProject, connect, newProject } from '../../../support/projects';
import { createTwoClones, json, output } from '../../../support/two-clones';
import { visitPage } from '../../../support/web-ui-client';

describe('an entry whose middle versions were retracted (needs Git)', () => {
  let hub: HubProcess;
  let clones: Awaited<ReturnType<typeof createTwoClones>>;
  let [early, late, staleClone] = [] as unknown as [CliProject, CliProject, CliProject];

  async function shareEdit(project: CliProject, oldWord: string, newWord: string): Promise<void> {
    git(project, 'pull', '-q');
    await output(project, 'sync');
    edit(project, 'DECISIONS.md', oldWord, newWord);
    await output(project, 'share', '--changed');
    commit(project);
    git(project, 'push', '-q');
  }

  async function readWords(reader: CliProject): Promise<unknown[]> {
    await output(reader, 'sync');
    const { entries } = await json<{ entries: { content: string }[] }>(reader, 'list', '--project', 'shop');
    return entries.map(({ content }) => /after (\w+)/.exec(content)?.[1]);
  }

  before(async function () {
    if (!hasGit) return this.skip();
    hub = await startHub();
    clones = await createTwoClones(hub, 'shop');
    const { ada, bob, remote, id } = clones;
    early = await newProject('early');
    late = await newProject('late');
    staleClone = clone(remote);
    await connect(early, hub, ['--client', 'eve@early']);
    await shareEdit(bob, 'thirty', 'secret');
    await shareEdit(bob, 'secret', 'hidden');
    await shareEdit(ada, 'hidden', 'ninety');
    await output(early, 'sync');
    await output(bob, 'retract', id);
    await connect(late, hub, ['--client', 'eve@late']);
    await connect(staleClone, hub, ['--client', 'cy@shop']);
  });
  after(async () => {
    await (hub as HubProcess | undefined)?.kill9();
    removeTempDirs();
  });

  it('is listed once by a reader that had received them', async () => {
    assert.deepEqual(await readWords(early), ['ninety']);
  });

  it('is listed once by a reader that never received them', async () => {
    assert.deepEqual(await readWords(late), ['ninety']);
  });

  it('is behind in a clone that has only the first version', async () => {
    await output(staleClone, 'sync');
    assert.equal(await clones.stateOf(staleClone), 'behind');
    git(staleClone, 'pull', '-q');
    assert.equal(await clones.stateOf(staleClone), 'shared');
  });

  for (const when of ['had', 'never'] as const)
    it(`is shared in a new clone on a machine that ${when} received them, and can be edited there`, async () => {
      const { remote, id, stateOf } = clones;
      const reader = when === 'had' ? early : late;
      await output(reader, 'sync');
      const newClone = clone(remote, { home: reader.env['HOME'] ?? '' });
      await connect(newClone, hub, ['--client', 'eve@shop']);
      await output(newClone, 'sync');
      assert.equal(await stateOf(newClone), 'shared');
      await output(newClone, 'share', '--id', id);
      edit(newClone, 'DECISIONS.md', 'Give up', 'Stop');
      assert.equal(await stateOf(newClone), 'edited');
    });

  it('is listed once in the web UI', async () => {
    const { token, trust } = await requireConnection(projectPaths(late.dir), late.env);
    const { body } = await (await visitPage(hub.address, token, trust)).get('/v1/entries?project=shop');
    assert.deepEqual(
      (body as EntryList).rows.map(({ passage }) => /after (\w+)/.exec(passage.join(''))?.[1]),
      ['ninety'],
    );
  });
});
