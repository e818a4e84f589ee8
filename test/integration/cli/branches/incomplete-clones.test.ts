/** A shallow or partial clone replaces a shared version only with an edit that is based on it. */

import assert from 'node:assert/strict';
import { clone, commit, edit, git } from '../../../support/git';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { hasGit, removeTempDirs } from '../../../support/processes';
import { connect, logOf } from '../../../support/projects';
import { createTwoClones, output } from '../../../support/two-clones';

describe('a clone without the whole history (needs Git)', () => {
  let hub: HubProcess;
  before(async function () {
    if (!hasGit) this.skip();
    hub = await startHub();
  });
  after(async () => {
    await (hub as HubProcess | undefined)?.stop();
    removeTempDirs();
  });

  for (const [name, option] of [
    ['shallow', '--depth=1'],
    ['blobless', '--filter=blob:none'],
    ['treeless', '--filter=tree:0'],
  ] as const) {
    it(`shares an edit of the newest text, and not of an older one, in a ${name} clone`, async () => {
      const { ada, remote, id } = await createTwoClones(hub, name);
      const files = ['DECISIONS.md', 'rules/timeout.md'];
      const change = (project: typeof ada, from: string, to: string): void => {
        for (const file of files) edit(project, file, `${from} seconds`, `${to} seconds`);
      };
      const shareAsAda = async (from: string, to: string): Promise<void> => {
        change(ada, from, to);
        await output(ada, 'share', '--changed');
        commit(ada);
        git(ada, 'push', '-q');
      };
      const countVersions = (text: string): number =>
        logOf(hub).filter(({ origin, content }) => origin === name && content.includes(text)).length;
      await output(ada, 'add', 'rule', 'timeout', 'Wait thirty seconds', '--share');
      commit(ada);
      await shareAsAda('thirty', 'forty');
      git(remote, 'config', 'uploadpack.allowFilter', 'true');
      const stale = clone(remote, { words: [option] });
      const fresh = clone(remote, { words: [option] });
      await connect(stale, hub, ['--client', `stale@${name}`]);
      await connect(fresh, hub, ['--client', `fresh@${name}`]);
      await shareAsAda('forty', 'ninety');

      change(stale, 'forty', 'ten');
      commit({ ...stale, env: { ...stale.env, GIT_COMMITTER_DATE: `${Math.floor(Date.now() / 1000) + 60} +0000` } });
      assert.match(await output(stale, 'share', '--changed'), /Not shared, because a newer version exists/);
      for (const reference of [id, 'rule:timeout']) {
        const { code, stderr } = await stale.ctx(['share', '--id', reference]);
        assert.equal(code, 65);
        assert.match(stderr, name === 'shallow' ? /git fetch --unshallow/ : /git fetch --refetch --no-filter/);
      }
      assert.equal(countVersions('ten seconds'), 0);

      git(fresh, 'pull', '-q');
      change(fresh, 'ninety', 'eighty');
      await output(fresh, 'share', '--changed');
      assert.equal(countVersions('eighty seconds'), 2);
    });
  }
});
