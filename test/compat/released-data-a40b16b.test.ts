/**
 * The current version opens the data of release `a40b16b`: SQLite caches, agent and repository tokens, replaced,
 * confirmed and flagged entries, imported records and agent setup. Its JSON output keeps every released field.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { connectAgent } from '../support/agent-client';
import { filesWith } from '../support/files-with';
import { git } from '../support/git';
import type { HubProcess } from '../support/hub-process';
import { ctx, removeTempDirs } from '../support/processes';
import { DECISION_FIELDS, logOf, succeeded } from '../support/projects';
import { A40B16B_PORT, takeReleasedPorts, unpackReleased, type Released } from '../support/released';
import { membersOf } from '../support/released-interfaces';
import { runCommand } from '../support/run-command';
import { story } from '../support/story';

interface ListedEntry {
  readonly id: string;
  readonly origin: string;
  readonly type: string;
  readonly title: string;
  readonly content: string;
  readonly sequence: number;
  readonly standing: string;
  readonly flag?: { readonly kind: string };
  readonly added?: boolean;
  readonly updated?: boolean;
}

/** The fields that these tests read from JSON output. */
interface Output {
  readonly entries: readonly ListedEntry[];
  readonly people: readonly { readonly name: string; readonly role: string }[];
  readonly changes: { readonly changed: readonly object[]; readonly unshared: number };
  readonly outbox: number;
  readonly shared: number;
  readonly header: string;
  readonly line: string;
}

const PROJECTS = { shop: 'ada', billing: 'olga', web: 'bob', platform: 'ci' };

story('data of release a40b16b', () => {
  let released: Released;
  let releasePorts: (() => void) | undefined;

  const json = async (user: string, folder: string, ...args: readonly string[]): Promise<Output> =>
    JSON.parse(succeeded(await runCommand([...args, '--json'], released.optionsOf(user, folder))).stdout) as Output;
  const hubJson = (...args: readonly string[]): Promise<Output> =>
    json('none', '.', 'hub', ...args, '--data-dir', released.path('hub'));
  const sample = (name: string): Output =>
    JSON.parse(released.read(`json/${name}.json`).split('\n')[0] ?? '') as Output;
  const gitIn = (folder: string, ...args: readonly string[]): string =>
    git({ dir: released.path(folder), env: released.optionsOf('none', folder).env }, ...args);

  /**
   * Fails if the output lacks a field of the released sample. The values may differ, because the data has changed
   * since.
   */
  function assertFieldsOf(name: string, output: Output): void {
    const fields = (value: Output): string[] => membersOf(value, name).map((line) => line.split(': ')[0] ?? '');
    const current = new Set(fields(output));
    assert.deepEqual(
      [...new Set(fields(sample(name)))].filter((field) => !current.has(field)),
      [],
    );
  }

  before(async function () {
    this.timeout(400_000);
    released = unpackReleased('a40b16b');
    releasePorts = await takeReleasedPorts();
    for (const [project, user] of Object.entries(PROJECTS)) await json(user, project, 'connection', 'move');
  });
  after(() => {
    removeTempDirs();
    releasePorts?.();
  });

  it('the log is intact', async () => {
    await hubJson('verify');
  });

  describe('while the hub is offline', () => {
    it('the cache has the status, confirmations and flags of entries, and no retracted text', async () => {
      const { entries } = await json('olga', 'billing', 'list', '--all', '--hub');
      const newest = (title: string): ListedEntry | undefined =>
        entries.filter((entry) => entry.title.startsWith(title)).sort((a, b) => b.sequence - a.sequence)[0];
      assert.equal(newest('Store timestamps in local')?.standing, 'past');
      assert.equal(newest('Deploy on Fridays')?.standing, 'past');
      assert.match(newest('Retry payments')?.content ?? '', /Confirmed/);
      assert.match(newest('The legacy module')?.content ?? '', /Not confirmed/);
      assert.equal(newest('Cache prices')?.flag?.kind, 'outdated');
      assert.equal(newest('Quokka'), undefined);
    });

    it('search finds an entry by one of its questions', async () => {
      assert.equal((await json('olga', 'billing', 'search', 'wombat')).entries[0]?.id, 'utc-time');
    });

    it('a user with read limits has only the permitted entries', async () => {
      const { entries } = await json('bob', 'web', 'list', '--all', '--hub');
      const kinds = new Set(entries.map(({ origin, type }) => `${origin}/${type}`));
      assert.deepEqual([...kinds].sort(), ['shop/convention', 'shop/decision']);
    });

    it('status shows the two pending entries', async () => {
      const { stdout } = await runCommand(['status', '--json'], released.optionsOf('ada', 'shop'));
      const status = JSON.parse(stdout) as Output;
      assert.equal(status.outbox, 2);
      assertFieldsOf('status', status);
    });
  });

  describe('with the hub running', () => {
    let hub: HubProcess;
    let releasedLog: Buffer;

    before(async () => {
      releasedLog = fs.readFileSync(released.path('hub/entries.jsonl'));
      hub = await released.startHub('hub', A40B16B_PORT);
    });
    after(() => hub.stop());

    it('the hub knows its users and clients', async () => {
      const output = await hubJson('people');
      const roles = output.people.map(({ name, role }) => `${name}:${role}`).sort();
      assert.deepEqual(roles, ['ada:writer', 'bob:writer', 'helper:reader', 'olga:operator', 'rob:writer']);
      // The sample lists an open invitation, but the one in the released data may have expired.
      await hubJson('invite', 'newcomer');
      assertFieldsOf('hub_people', await hubJson('people'));
      assertFieldsOf('hub_clients', await hubJson('client', 'list'));
      assertFieldsOf('hub_audit', await hubJson('audit'));
    });

    it('pending entries are sent and received once, and nothing else counts as changed', async () => {
      await json('ada', 'shop', 'publish');
      assert.deepEqual(
        logOf(hub)
          .slice(26)
          .map(({ id }) => id),
        ['waits-one', 'waits-two'],
      );
      const { outbox, changes } = await json('ada', 'shop', 'status');
      assert.deepEqual([outbox, changes.changed, changes.unshared], [0, [], 0]);
      const { entries } = await json('olga', 'billing', 'search', 'Written while the hub was away');
      assert.equal(entries.filter(({ id }) => id === 'waits-one').length, 1);
    });

    it('importing again adds nothing', async () => {
      const { entries } = await json('ada', 'shop', 'import', '--yes');
      assert.deepEqual(
        entries.filter(({ added, updated }) => added === true || updated === true),
        [],
      );
    });

    it('search, show and review keep their fields', async () => {
      assertFieldsOf('search', await json('ada', 'shop', 'search', 'timestamps queues prices', '--all'));
      assertFieldsOf('show', await json('ada', 'shop', 'show', 'utc-time'));
      gitIn('shop', 'stash');
      gitIn('shop', 'checkout', 'change');
      const review = await json('ada', 'shop', 'review', '--diff', 'main');
      gitIn('shop', 'checkout', 'main');
      gitIn('shop', 'stash', 'pop');
      assertFieldsOf('review-diff', review);
    });

    it('search works outside a project, and leaves out hidden entries', async () => {
      const output = await json('ada', 'home-none', 'search', 'cents numbat');
      assert.deepEqual(
        output.entries.map(({ id }) => id),
        ['cents'],
      );
      assertFieldsOf('search-anywhere', output);
    });

    it('the session hook responds', async () => {
      const stdin = JSON.stringify({ session_id: 's2', hook_event_name: 'SessionStart' });
      const { stdout } = succeeded(await ctx(['agent', '--hook'], { ...released.optionsOf('ada', 'shop'), stdin }));
      assert.match(stdout, /"additionalContext":.*search_team_knowledge/);
    });

    it('the agent token searches over /mcp', async () => {
      const agent = await connectAgent(hub.address, sample('hub_invite-agent').header.split(' ').at(-1) ?? '');
      assert.match(await agent.call('search_team_knowledge', { query: 'cents' }), /Count money in cents/);
      await agent.close();
    });

    it('the repository token shares merged changes from a fresh clone', async () => {
      gitIn('.', 'clone', 'platform', 'job/platform');
      fs.mkdirSync(released.path('home-job'));
      const joined = await json('job', 'job/platform', 'join', sample('hub_invite-repository').line);
      assertFieldsOf('joined-repository', joined);
      assert.equal((await json('job', 'job/platform', 'publish', '--merged')).shared, 0);
      const file = 'job/platform/.context/DECISIONS.md';
      fs.writeFileSync(released.path(file), released.read(file).replace('Rationale of queue-nats', 'Another reason'));
      gitIn('job/platform', 'commit', '-am', 'Change');
      assertFieldsOf('publish-merged', await json('job', 'job/platform', 'publish', '--merged'));
      assert.match(released.read('hub/entries.jsonl').trimEnd().split('\n').at(-1) ?? '', /"supersedes":"queue-nats"/);
      assert.equal(logOf(hub).at(-1)?.client, 'repository@@platform');
    });

    it('commands that change something keep their fields', async () => {
      const inShop = (...args: readonly string[]): Promise<Output> => json('ada', 'shop', ...args);
      const replacement = ['Use TAI', '--id', 'tai', '--replaces', 'utc-time', '--share', ...DECISION_FIELDS];
      assertFieldsOf('added-replaces', await inShop('add', 'decision', ...replacement));
      assertFieldsOf('review_confirm', await inShop('review', 'confirm', 'tai'));
      assertFieldsOf('review_retire', await inShop('review', 'retire', 'tai'));
      assertFieldsOf('task_done', await inShop('task', 'reopen', 'task-logs'));
      assertFieldsOf('flagged', await inShop('flag', 'cents', 'outdated', 'A test'));
      assertFieldsOf('hub_invite-agent', await hubJson('invite', 'reviewer', '--agent'));
      assertFieldsOf('hub_invite-repository', await hubJson('invite', '--repository', 'web'));
      assertFieldsOf('hub_hide', await hubJson('hide', 'billing/cents'));
      assertFieldsOf('hub_status', await hubJson('status'));
    });

    it('uninstalling removes the hooks and MCP servers that the release set up', async () => {
      const setup = (): string[] =>
        ['ctx agent --hook', '"mcp"'].flatMap((text) => filesWith(released.path('shop'), text));
      assert.notDeepEqual(setup(), []);
      await json('ada', 'shop', 'agent', '--uninstall');
      assert.deepEqual(setup(), []);
    });

    it('the log keeps its bytes, and retracted text does not come back', () => {
      const log = fs.readFileSync(released.path('hub/entries.jsonl'));
      assert.ok(log.subarray(0, releasedLog.length).equals(releasedLog));
      const folders = ['hub', ...Object.values(PROJECTS).map((user) => `home-${user}`)];
      assert.deepEqual(
        folders.flatMap((folder) => filesWith(released.path(folder), 'Quokka')),
        [],
      );
    });
  });
});
