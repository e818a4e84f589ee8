/** The cache holds the terms of a long entry a second time, so a retraction must erase them too. */

import assert from 'node:assert/strict';
import path from 'node:path';
import { filesWith } from '../support/files-with';
import { type HubProcess, startHub } from '../support/hub-process';
import { removeTempDirs } from '../support/processes';
import { joinTeam, startProject } from '../support/team';

const TEXT = `${'Rotate every key after an incident. '.repeat(50)}The old one was quokka.`;

describe('stored term counts', () => {
  let hub: HubProcess;

  before(async () => {
    hub = await startHub();
  });
  after(async () => {
    await hub.stop();
    removeTempDirs();
  });

  it('are erased with their entry', async () => {
    const shop = await startProject(await joinTeam(hub, 'ada'), 'shop');
    const web = await startProject(await joinTeam(hub, 'bob'), 'web');
    const home = path.dirname(web.cwd);
    await shop.print('add', 'decision', 'Rotate keys', '-m', TEXT, '--share');
    await web.print('sync');
    assert.equal(filesWith(home, '\nquokka\t1').length, 1);
    const listScores = async (folder: typeof web): Promise<number[]> =>
      (await folder.json<{ entries: { score: number }[] }>('search', 'quokka keys')).entries.map(({ score }) => score);
    const scores = await listScores(web);
    assert.equal(scores.length, 1);

    await shop.print('retract', '1');
    await web.print('sync');
    assert.deepEqual(filesWith(home, 'quokka'), []);
    assert.deepEqual(await listScores(web), []);
  });
});
