/**
 * A teammate's edit is neither overwritten nor overlooked.
 * `test/integration/modules/client/share-states/histories.test.ts` has more histories.
 */

import assert from 'node:assert/strict';
import { commit, edit, git } from '../../../support/git';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { hasGit, removeTempDirs } from '../../../support/processes';
import { type CliProject, logOf } from '../../../support/projects';
import { createTwoClones, json, type ListedEntry, output } from '../../../support/two-clones';

for (const kind of ['decision', 'rule'] as const)
  describe(`a ${kind} that a teammate has edited (needs Git)`, () => {
    const file = kind === 'rule' ? 'rules/timeouts.md' : 'DECISIONS.md';
    let hub: HubProcess;
    let [ada, bob] = [] as unknown as [CliProject, CliProject];
    let id: string;
    let count = 0;

    const readStates = async (): Promise<unknown[]> =>
      (await json<{ states: ListedEntry[] }>(bob, 'status')).states.map(({ share_state }) => share_state);

    before(async function () {
      if (!hasGit) return this.skip();
      hub = await startHub();
    });
    after(async () => {
      await (hub as HubProcess | undefined)?.kill9();
      removeTempDirs();
    });
    beforeEach(async () => {
      ({ ada, bob, id } = await createTwoClones(hub, `shop-${++count}`));
      if (kind === 'rule') {
        id = 'rule:timeouts';
        await output(
          ada,
          'add',
          'rule',
          'timeouts',
          'Set timeouts',
          '--body',
          'Give up after thirty seconds.',
          '--share',
        );
        commit(ada);
        git(ada, 'push', '-q');
        git(bob, 'pull', '-q');
      }
      edit(ada, file, 'thirty', 'ninety');
      await output(ada, 'share', '--changed');
      await output(bob, 'sync');
    });

    it("isn't overwritten by old text after a retirement that was undone", async () => {
      await output(bob, 'delete', id, '--share');
      git(bob, 'restore', '.');
      edit(bob, file, 'Give up', 'Stop');
      assert.deepEqual(await readStates(), ['diverged']);
      assert.equal((await bob.ctx(['share', '--id', id])).code, 65);
      assert.match(logOf(hub).at(-1)?.content ?? '', /Retired/);
    });

    it('stays retired if it is retired before it is pulled', async () => {
      const name = kind === 'rule' ? ['retries', 'Retry once', '--body'] : ['Retry once', '-m'];
      const added = await json<{ id: string }>(ada, 'add', kind, ...name, 'Then give up.', '--share');
      commit(ada);
      git(ada, 'push', '-q');
      await output(bob, 'sync');
      await output(bob, 'delete', kind === 'rule' ? 'rule:retries' : added.id, '--share');
      git(bob, 'pull', '-q');
      assert.deepEqual(await readStates(), ['behind']);
      await bob.ctx(['share', '--changed']);
      assert.match(logOf(hub).at(-1)?.content ?? '', /Retired/);
    });
  });
