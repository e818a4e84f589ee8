/** Every share also sends what was queued earlier, so it must say if the hub rejects any of that. */

import assert from 'node:assert/strict';
import { edit } from '../../../support/git';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { hasGit, removeTempDirs } from '../../../support/processes';
import { createTwoClones, output } from '../../../support/two-clones';

const COMMANDS: Readonly<Record<string, { readonly args: string; readonly code: number }>> = {
  'a new entry': { args: 'add convention Tabs --share', code: 0 },
  'a new entry, with JSON output': { args: 'add convention Tabs --share --json', code: 0 },
  'a new rule': { args: 'add rule tabs Tabs --body Indent. --share', code: 0 },
  'an entry by its ID': { args: 'share --id spaces', code: 0 },
  'the outbox': { args: 'share', code: 65 },
};

describe('a queued edit that a teammate has overtaken (needs Git)', () => {
  let hub: HubProcess;
  let count = 0;

  before(async function () {
    if (!hasGit) this.skip();
    hub = await startHub();
  });
  after(async () => {
    await (hub as HubProcess | undefined)?.stop();
    removeTempDirs();
  });

  for (const [name, { args, code }] of Object.entries(COMMANDS))
    it(`is reported once when the user shares ${name}`, async () => {
      const { ada, bob, id } = await createTwoClones(hub, `shop${++count}`);
      await output(bob, 'add', 'convention', 'Spaces', '--id', 'spaces');
      await output(bob, 'sync');
      edit(ada, 'DECISIONS.md', 'thirty', 'ninety');
      await output(ada, 'share', '--changed');
      await hub.stop();
      edit(bob, 'DECISIONS.md', 'Give up', 'Stop');
      assert.equal((await bob.ctx(['share', '--changed'])).code, 75);
      assert.match((await bob.ctx(['share', '--id', id])).stderr, /^Entry #\d+ is queued/m);
      hub = await startHub({ dataDir: hub.dataDir, args: ['--port', String(hub.port)] });

      const done = await bob.ctx(args.split(' '));
      assert.equal(done.stderr.match(new RegExp(`was rejected.* newer version of entry ${id}`, 'g'))?.length, 1);
      assert.doesNotMatch(done.stderr, /entry r1-/i);
      assert.equal(done.code, code);
    });

  it('is reported as still queued if there is nothing new to share, and the hub is down', async () => {
    const { bob } = await createTwoClones(hub, `shop${++count}`);
    await output(bob, 'sync');
    await hub.stop();
    edit(bob, 'DECISIONS.md', 'Give up', 'Stop');
    assert.equal((await bob.ctx(['share', '--changed'])).code, 75);
    const { code, stderr } = await bob.ctx(['share', '--changed']);
    hub = await startHub({ dataDir: hub.dataDir, args: ['--port', String(hub.port)] });

    assert.match(stderr, /^1 entry is still queued: .*hub/m);
    assert.equal(code, 0);
  });
});
