/** Version 0.9.0 reports some harmless text as a secret, and its hub scans whatever it is sent. */

import assert from 'node:assert/strict';
import { type HubProcess, startHub } from '../support/hub-process';
import { removeTempDirs } from '../support/processes';
import { unpackReleasedProgram } from '../support/released';
import { joinTeam, startProject } from '../support/team';

describe('text that only a hub of 0.9.0 takes for a secret', () => {
  let hub: HubProcess;

  after(async () => {
    await hub.stop();
    removeTempDirs();
  });

  it('is shared with --allow-secret', async () => {
    hub = await startHub({ program: unpackReleasedProgram('19596d6') });
    const project = await startProject(await joinTeam(hub, 'ada'), 'shop');
    const add = (title: string, ...flags: readonly string[]) =>
      project.run('add', 'learning', title, '-m', 'Use https://example.org/login?r=%2Fleave%2F.', '--share', ...flags);
    const rejected = await add('Book leave');
    assert.match(rejected.stderr, /--allow-secret/);
    assert.notEqual(rejected.code, 0);
    const allowed = await add('Book holidays', '--allow-secret');
    assert.equal(allowed.code, 0, allowed.stderr);
    const { entries } = JSON.parse(await project.print('list', '--json')) as {
      entries: { id: string; title: string }[];
    };
    const id = entries.find(({ title }) => title === 'Book leave')?.id ?? '';
    await project.print('share', '--id', id, '--allow-secret');
    const reader = await startProject(await joinTeam(hub, 'bob'), 'web');
    assert.equal((await reader.print('list')).match(/Book (?:leave|holidays)/g)?.length, 2);
  });
});
