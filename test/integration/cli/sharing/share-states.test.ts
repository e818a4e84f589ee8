/** Every surface gives the same answer about how an entry in a clone relates to what the team has shared. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { followAdvice } from '../../../support/advice';
import { startAgent } from '../../../support/agent-client';
import { commit, edit, git } from '../../../support/git';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { hasGit, removeTempDirs } from '../../../support/processes';
import { type CliProject, logOf, succeeded } from '../../../support/projects';
import { openFolder } from '../../../support/team';
import { createTwoClones, json, type ListedEntry, output } from '../../../support/two-clones';

describe('share states in two clones (needs Git)', () => {
  let hub: HubProcess;
  let team: Awaited<ReturnType<typeof createTwoClones>>;
  let [ada, bob] = [] as unknown as [CliProject, CliProject];
  let count = 0;

  const lastNumber = (): number => logOf(hub).at(-1)?.sequence ?? 0;
  const correct = async (project = ada): Promise<number> => {
    edit(project, 'DECISIONS.md', 'thirty', 'ninety');
    await output(project, 'share', '--changed');
    return lastNumber();
  };
  const hook = async (hook_event_name: string, fields = {}): Promise<string> =>
    succeeded(await bob.ctx(['agent', '--hook'], JSON.stringify({ hook_event_name, cwd: bob.dir, ...fields }))).stdout;

  before(async function () {
    if (!hasGit) return this.skip();
    hub = await startHub();
  });
  after(async () => {
    await (hub as HubProcess | undefined)?.kill9();
    removeTempDirs();
  });
  beforeEach(async () => {
    team = await createTwoClones(hub, `shop-${++count}`);
    ({ ada, bob } = team);
  });

  it("a teammate's correction is shown next to the file until it is pulled", async () => {
    const number = await correct();
    assert.equal(await team.stateOf(bob), 'behind');
    const shown = await output(bob, 'show', String(number));
    assert.match(shown, /^note: .*ada@shop\S* shared a newer version[^]*ninety seconds[^]*thirty seconds/);
    assert.match(await output(bob, 'show', team.id), /^note: [^]*thirty seconds[^]*ninety seconds/);
    const hit = await team.find(bob, 'Payment timeout', 'search', 'ninety');
    assert.deepEqual([hit?.source, hit?.newer_version?.sequence], ['local', number]);
    assert.match(await output(bob, 'agent'), /newer version[^]*thirty seconds[^]*````text\n[^]*ninety seconds/);
    assert.match(await output(bob, 'agent', '--for', 'ninety'), /ninety seconds/);
    assert.doesNotMatch(await output(bob, 'status'), /git pull/);
    assert.match(await output(bob, 'share', '--changed'), /^No changes to share/);
    assert.doesNotMatch(bob.read('DECISIONS.md'), /ninety/);

    commit(ada);
    git(ada, 'push', '-q');
    git(bob, 'fetch', '-q');
    assert.match(await output(bob, 'status'), /git pull/);
    git(bob, 'pull', '-q');
    assert.equal(await team.stateOf(bob), 'shared');
  });

  it("a teammate's retirement reaches agents before the commit does", async () => {
    assert.match(await hook('SessionStart'), /from \.context\/:\\n\\n- \S+ Payment timeout/);
    await output(ada, 'review', 'retire', team.id, 'It charged customers twice');
    const retired = /ada@\S+ retired this\./;
    assert.equal(await team.stateOf(bob), 'behind');
    const { entry } = await json<{ entry: ListedEntry }>(bob, 'show', team.id);
    assert.deepEqual([entry.standing, entry.newer_version?.standing], ['holds', 'past']);
    for (const args of [['list'], ['search', 'payment'], ['agent'], ['agent', '--for', 'payment timeout']])
      assert.match(await output(bob, ...args), retired, args.join(' '));
    assert.doesNotMatch(await hook('SessionStart'), /from \.context\/:\\n\\n- \S+ Payment timeout/);
    const agent = await startAgent(bob);
    try {
      assert.match(await agent.call('search_team_knowledge', { query: 'payment timeout' }), retired);
      assert.match(await agent.call('recent_team_knowledge', {}), retired);
      assert.match(await agent.call('review_team_knowledge', {}), retired);
      const text = await agent.call('get_team_entries', { ids: [team.id] });
      assert.match(text, retired);
      assert.match(text, /````text\n[^`]*It charged customers twice/);
    } finally {
      await agent.close();
    }
  });

  it("a teammate's replacement is called that in a terminal, and a retirement for programs", async () => {
    await output(ada, 'add', 'decision', 'No timeout', '-m', 'We wait.', '--replaces', team.id, '--share');
    const { look } = openFolder(bob.dir, bob.env);
    assert.match(await look('status'), /ada@\S+ replaced this\./);
    assert.match(await look('show', team.id), /ada@\S+ replaced this\./);
    for (const args of [['status'], ['list'], ['agent'], ['show', team.id]]) {
      const text = await output(bob, ...args);
      assert.match(text, /ada@\S+ retired this\./, args[0]);
      assert.doesNotMatch(text, /replaced (?:this|elsewhere)/, args[0]);
    }
  });

  it('an edit is marked as not shared, and names the other version if both sides have edited', async () => {
    edit(bob, 'DECISIONS.md', 'Give up', 'Stop');
    assert.equal(await team.stateOf(bob), 'edited');
    const number = await correct();
    assert.equal(await team.stateOf(bob), 'diverged');
    assert.match(await output(bob, 'show', String(number)), /ninety[^]*Stop after thirty/);
    await followAdvice(await output(bob, 'status'), 'ctx share --id', { cwd: bob.dir, env: bob.env });
    assert.deepEqual([await team.stateOf(bob), await team.stateOf(ada)], ['shared', 'behind']);
  });

  it('a deleted entry is shown from the hub until it is retired', async () => {
    fs.writeFileSync(bob.file('DECISIONS.md'), '# Decisions\n');
    assert.equal(await team.stateOf(bob), 'deleted');
    assert.match(await output(bob, 'show', team.id), /^note: +Deleted here/);
    await followAdvice(await output(bob, 'status'), 'ctx delete', { cwd: bob.dir, env: bob.env });
    assert.deepEqual((await json<{ states: unknown[] }>(bob, 'status')).states, []);
    assert.equal(await team.stateOf(ada), 'behind');
  });

  it('deleting an older text names the version that gets retired', async () => {
    await correct();
    assert.match(await output(bob, 'delete', team.id, '--share'), /ada@\S+ shared a newer version/);
  });

  it('a retracted entry is marked, and its text is in no state file', async () => {
    await correct();
    assert.equal(await team.stateOf(bob), 'behind');
    await output(ada, 'retract', team.id);
    assert.equal(await team.stateOf(bob), 'retracted');
    assert.doesNotMatch(await output(bob, 'show', team.id), /ninety/);
    assert.doesNotMatch(bob.read('hub/states.jsonl'), /ninety|Payment/);
  });

  it('a rule has the same states, and checks keep using the checkout', async () => {
    const name = `shop-${count}/rule:no-todo`;
    await output(ada, 'add', 'rule', 'no-todo', 'No TODO comments', '--globs', '*.js', '--forbid', 'TODO', '--share');
    commit(ada);
    git(ada, 'push', '-q');
    git(bob, 'pull', '-q');
    edit(ada, 'rules/no-todo.md', 'TODO', 'FIXME');
    const stateOf = async (project: CliProject): Promise<string | undefined> => {
      const { states } = await json<{ states: ListedEntry[] }>(project, 'status');
      const { entry } = await json<{ entry: ListedEntry }>(project, 'show', name);
      assert.equal(entry.share_state, states[0]?.share_state ?? 'shared');
      return entry.share_state;
    };
    assert.equal(await stateOf(ada), 'edited');
    await output(ada, 'share', '--changed');
    assert.deepEqual([await stateOf(ada), await stateOf(bob)], ['shared', 'behind']);
    assert.match(await output(bob, 'agent', '--for', 'todo comments'), /newer version[^]*FIXME/);
    fs.writeFileSync(`${bob.dir}/a.js`, '// TODO\n');
    assert.match(await output(bob, 'check'), /No TODO comments/);
  });
});
