/** A command sends only its own change, and a replaced entry is retired for readers only with its replacement. */

import assert from 'node:assert/strict';
import { startAgent } from '../../../support/agent-client';
import { edit } from '../../../support/git';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { hasGit, removeTempDirs } from '../../../support/processes';
import { logOf } from '../../../support/projects';
import { createTwoClones, output } from '../../../support/two-clones';

describe('an edit that was not shared (needs Git)', () => {
  let hub: HubProcess;
  let count = 0;
  const setUp = () => createTwoClones(hub, `shop${++count}`);
  const readTexts = (): string =>
    logOf(hub)
      .flatMap(({ origin, content }) => (origin === `shop${count}` ? content : []))
      .join('\n');
  const addAir = ['add', 'decision', 'Wait for ever', '-m', 'Payments are slow.', '--id', 'wait'];

  before(async function () {
    if (!hasGit) this.skip();
    hub = await startHub();
  });
  after(async () => {
    await (hub as HubProcess | undefined)?.stop();
    removeTempDirs();
  });

  for (const flags of [[], ['--share']]) {
    it(`stays private when its entry is replaced with "add --replaces ${flags.join()}"`, async () => {
      const { ada, id } = await setUp();
      edit(ada, 'DECISIONS.md', 'seconds.', 'seconds. The vendor overcharges.');
      await output(ada, ...addAir, '--replaces', id, ...flags);
      await output(ada, 'sync');
      assert.match(ada.read('DECISIONS.md'), /Superseded by \(wait\)/);
      assert.doesNotMatch(readTexts(), /vendor/);
    });
  }

  it('stays private when an agent adds a search question', async () => {
    const { ada, id } = await setUp();
    edit(ada, 'DECISIONS.md', 'seconds.', 'seconds. The vendor overcharges.');
    const agent = await startAgent(ada);
    const result = await agent.call('update_team_entry', { id, questions: ['How long?'] }).finally(agent.close);
    assert.match(ada.read('DECISIONS.md'), /How long\?/);
    assert.doesNotMatch(readTexts(), /vendor/);
    assert.doesNotMatch(result, /Readers will receive/);
  });
});
