/** A reference to an entry says nothing about whether a branch has deleted it or brought it back. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { commit, edit, git } from '../../../support/git';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { hasGit, removeTempDirs } from '../../../support/processes';
import { type CliProject, logOf } from '../../../support/projects';
import { createTwoClones, json, type ListedEntry, output } from '../../../support/two-clones';

const TITLE = 'Retry policy';
const FORMS = {
  'with an ID comment': `## [2026-01-05] ${TITLE}\n\n<!-- ctx:id=retry -->\n\nRetry twice.`,
  'without an ID comment': `## [2026-01-05] ${TITLE}\n\nRetry twice.`,
  'without a date': `## ${TITLE}\n\n**Context**: Retry twice.`,
  "under a day's heading": `## 2026-01-05\n\n### ${TITLE}\n\nRetry twice.`,
};

for (const [form, text] of Object.entries(FORMS))
  describe(`an entry ${form} that a teammate has deleted (needs Git)`, () => {
    let hub: HubProcess;
    let [ada, bob] = [] as unknown as [CliProject, CliProject];
    let id: string;
    let count = 0;

    const readState = async (): Promise<string | undefined> =>
      (await json<{ states: ListedEntry[] }>(bob, 'status')).states.find(({ title }) => title === TITLE)?.share_state;

    before(async function () {
      if (!hasGit) return this.skip();
      hub = await startHub();
    });
    after(async () => {
      await (hub as HubProcess | undefined)?.kill9();
      removeTempDirs();
    });
    beforeEach(async () => {
      const team = await createTwoClones(hub, `shop-${++count}`);
      ({ ada, bob } = team);
      fs.appendFileSync(ada.file('DECISIONS.md'), `\n---\n\n${text}\n`);
      id = (await team.find(ada, TITLE, 'list', '--local'))?.id ?? '';
      await output(ada, 'share', '--id', id);
      commit(ada);
      git(ada, 'push', '-q');
      git(bob, 'pull', '-q');
      await output(ada, 'delete', id, '--share');
      await output(bob, 'sync');
    });

    it('is not taken for restored because later commits refer to it', async () => {
      for (const name of ['once', 'never']) {
        const args = ['--id', `retry-${name}`, '--status', 'Proposed', '--replaces', id];
        await output(bob, 'add', 'decision', `Retry ${name}`, '-m', 'It is cheaper.', ...args);
        commit(bob);
      }
      edit(bob, 'DECISIONS.md', 'twice', 'three times');
      assert.equal(await readState(), 'diverged');
      await bob.ctx(['share', '--changed']);
      assert.match(logOf(hub).at(-1)?.content ?? '', /Retired/);
    });

    it('is edited once a commit has brought it back, even if a later title contains its title', async () => {
      commit(ada);
      git(ada, 'push', '-q');
      git(bob, 'pull', '-q');
      git(bob, 'revert', '--no-edit', 'HEAD');
      await output(bob, 'add', 'decision', `${TITLE} for uploads`, '-m', 'Retry for an hour.');
      commit(bob);
      edit(bob, 'DECISIONS.md', 'twice', 'three times');
      assert.equal(await readState(), 'edited');
    });
  });
