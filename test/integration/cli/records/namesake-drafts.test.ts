/** Two branches each share an ADR-2, and one of the authors uses that name. */

import assert from 'node:assert/strict';
import path from 'node:path';
import { startAgent } from '../../../support/agent-client';
import { commit, git } from '../../../support/git';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { removeTempDirs } from '../../../support/processes';
import { formatAdr, writeFiles } from '../../../support/record-repository';
import { type Folder, joinTeam, openFolder, startProject } from '../../../support/team';

const KAFKA = 'docs/adr/0002-kafka.md';
const REDIS = 'docs/adr/0002-redis.md';
const LISTS_BOTH = /ambiguous.*0002-redis\.md, docs\/adr\/0002-kafka\.md/;

describe('two drafts with one name', () => {
  let hub: HubProcess;
  let bob: Folder;

  async function shareDraft(folder: Folder, branch: string, file: string): Promise<void> {
    git(folder, 'switch', '-qc', branch);
    writeFiles(folder, { [file]: formatAdr(`Use ${branch}`, 'Proposed') });
    commit(folder);
    await folder.print('share', file);
  }

  before(async () => {
    hub = await startHub();
    const ada = await startProject(await joinTeam(hub, 'ada'), 'shop');
    writeFiles(ada, { 'docs/adr/0001-postgres.md': formatAdr('Use Postgres') });
    commit(ada);
    const home = await joinTeam(hub, 'bob');
    git(home, 'clone', '-q', ada.cwd, 'shop');
    bob = openFolder(path.join(home.cwd, 'shop'), home.env);
    await bob.print('connection', 'register', '--project', 'shop', '--no-input');
    await shareDraft(ada, 'kafka', KAFKA);
    await shareDraft(bob, 'redis', REDIS);
  });
  after(async () => {
    await hub.stop();
    removeTempDirs();
  });

  it('is refused by a command that writes, which takes either path instead', async () => {
    const COMMANDS = [
      ['reply', 'ADR-2', 'Fine with me.'],
      ['accept', 'shop/adr-0002'],
      ['add', 'decision', 'Use both', '-m', 'Why not.', '--replaces', 'ADR-2'],
    ];
    for (const args of COMMANDS) {
      const { code, stderr } = await bob.run(...args);
      assert.equal(code, 64, stderr);
      assert.match(stderr, LISTS_BOTH);
    }
    assert.equal(git(bob, 'status', '--porcelain', 'docs'), '');

    assert.match(await bob.print('reply', KAFKA, 'Fine with me.'), /Use kafka/);
    const reply = await bob.print('reply', REDIS, 'Please review.');
    assert.match(reply, /Use redis/);
    assert.doesNotMatch(reply, /ADR-2/);
    assert.match(await bob.print('show', 'ADR-2'), /Use redis/);
  });

  it("is refused by an agent's tool", async () => {
    const agent = await startAgent({ dir: bob.cwd, env: bob.env });
    const call = agent.call('flag_team_entry', { id: 'ADR-2', flag: 'outdated', reason: 'It is out of date.' });
    assert.match(await call.catch(String).finally(() => agent.close()), LISTS_BOTH);
  });
});
