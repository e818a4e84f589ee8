/** Released versions share the cache, and don't know that it holds the terms of long entries a second time. */

import assert from 'node:assert/strict';
import path from 'node:path';
import { filesWith } from '../support/files-with';
import { type HubProcess, startHub } from '../support/hub-process';
import { removeTempDirs } from '../support/processes';
import { unpackReleasedProgram } from '../support/released';
import { joinTeam, openFolder, startProject } from '../support/team';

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

  it('give the score of 0.8.0, and are erased when 0.8.0 receives a retraction', async () => {
    const shop = await startProject(await joinTeam(hub, 'ada'), 'shop');
    const web = await startProject(await joinTeam(hub, 'bob'), 'web');
    const olderWeb = openFolder(web.cwd, web.env, unpackReleasedProgram('cfabd05'));
    const home = path.dirname(web.cwd);
    await shop.print('add', 'decision', 'Rotate keys', '-m', TEXT, '--share');
    await web.print('sync');
    assert.equal(filesWith(home, '\nquokka\t1').length, 1);
    const listScores = async (folder: typeof web): Promise<number[]> =>
      (await folder.json<{ entries: { score: number }[] }>('search', 'quokka keys')).entries.map(({ score }) => score);
    const scores = await listScores(web);
    assert.equal(scores.length, 1);
    assert.deepEqual(await listScores(olderWeb), scores);

    await shop.print('retract', '1');
    await olderWeb.print('sync');
    assert.deepEqual(filesWith(home, 'quokka'), []);
    assert.deepEqual(await listScores(web), []);
  });
});
