/** `ctx share` with `--id` more than once. */

import assert from 'node:assert/strict';
import { logEntries } from '../../../support/hub-log';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { removeTempDirs } from '../../../support/processes';
import { type Folder, joinTeam, startProject } from '../../../support/team';

describe('ctx share with several IDs', () => {
  let hub: HubProcess;
  let ada: Folder;

  const add = (id: string, ...flags: string[]): Promise<string> =>
    ada.print('add', 'learning', `About ${id}`, '-m', `The ${id} is slow.`, '--id', id, ...flags);
  const listShared = (...ids: string[]): string[] =>
    logEntries(hub.dataDir)
      .map(({ id }) => id)
      .filter((id) => ids.includes(id));

  before(async () => {
    hub = await startHub({ args: ['--no-rate-limit'] });
    ada = await startProject(await joinTeam(hub, 'ada'), 'shop');
  });
  after(async () => {
    await hub.stop();
    removeTempDirs();
  });

  it('shares each of them once', async () => {
    for (const id of ['cart', 'search', 'login']) await add(id);
    const output = await ada.print('share', '--id', 'cart', '--id', 'search', '--id', 'cart');
    assert.match(output, /^Shared as #\d+ \(cart\)\nShared as #\d+ \(search\)\n$/);
    assert.deepEqual(listShared('cart', 'search', 'login'), ['cart', 'search']);
  });

  it("shares none, and says why, if one is unknown or can't be sent", async () => {
    await add('queue');
    await add('vault', '--share');
    await ada.print('retract', 'vault');
    for (const [other, problem] of [
      ['missing', /no entry with the ID missing/],
      ['vault', /Nothing was shared, because of entry vault\. This text was retracted/],
    ] as const) {
      const { code, stderr } = await ada.run('share', '--id', 'queue', '--id', other);
      assert.notEqual(code, 0);
      assert.match(stderr, problem);
    }
    assert.deepEqual(listShared('queue'), []);
  });
});
