/**
 * The current version opens the data of release `21d5981` unchanged: hubs, a cluster, joined machines, and projects
 * with pending entries. PostgreSQL is covered in test/integration/postgres.
 */

import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import fs from 'node:fs';
import type { HubProcess } from '../support/hub-process';
import { copyWithModes, preloading, removeTempDirs, until } from '../support/processes';
import { succeeded } from '../support/projects';
import { rawSession, type Message, type RawSession } from '../support/raw-session';
import {
  RELEASED_CLUSTER_PORTS,
  RELEASED_PORT,
  takeReleasedPorts,
  unpackReleased,
  type Released,
} from '../support/released';
import { assertAnswersKept, assertKept, membersOf } from '../support/released-interfaces';
import { story } from '../support/story';

/** The expiration time of the invitation in the released data. */
const ROB_EXPIRES = '2027-03-23T23:48:19.049Z';

/** The fields that these tests read from JSON output. */
interface Answer {
  readonly people: readonly { readonly name: string; readonly role: string }[];
  readonly clients: readonly { readonly project: string; readonly access?: object }[];
  readonly outbox: number;
  readonly lag: number;
  readonly received: number;
  readonly entries: readonly { readonly title: string }[];
  readonly stored: number;
  readonly refused: number;
  readonly peers: readonly { readonly reachable: boolean }[];
}

/**
 * Replays the messages that a released client and operator sent.
 * @returns the fields of the hub's responses
 */
async function messagesOf(hub: HubProcess, recorded: string): Promise<readonly string[]> {
  const admin = await rawSession(hub.address, hub.adminToken);
  let client: RawSession | undefined;
  let id = '';
  for (const line of recorded.split('\n').filter((candidate) => candidate.includes('"from":"client"'))) {
    const { who, frame } = JSON.parse(line) as { who: 'admin' | 'client'; frame: string };
    // The released hub data already contains the recording's entries and user, so use new names.
    const text = frame.replaceAll(/"w(?=-|endy")/g, '"another-w').replace(/"client_id":"\w+"/, `"client_id":"${id}"`);
    const { request } = JSON.parse(text) as Message;
    const session = who === 'admin' ? admin : client;
    session?.sendText(text);
    const said = await session?.next((message) => message['request'] === request && message['kind'] !== 'hello');
    if (said?.['kind'] !== 'registered') continue;
    id = String(said['client_id']);
    client = await rawSession(hub.address, String(said['token']));
  }
  assert.equal((await client?.closed)?.code, 4401, 'its token was revoked');
  admin.ws.close();
  return [...admin.messages, ...(client?.messages ?? [])].flatMap((message) =>
    membersOf(message, String(message['kind'])),
  );
}

const answer = (text: string): Answer => JSON.parse(text) as Answer;
const sha256 = (bytes: Buffer): string => createHash('sha256').update(bytes).digest('hex');

story('data of release 21d5981', () => {
  let released: Released;
  let givePortsBack: (() => void) | undefined;

  before(async function () {
    this.timeout(400_000);
    released = unpackReleased();
    givePortsBack = await takeReleasedPorts();
  });
  after(() => {
    removeTempDirs();
    givePortsBack?.();
  });

  /** Uses the invitation on a copy of the hub, whose clock is set relative to the expiration time. */
  async function joinAsRob(minutesAfterExpiry: number): ReturnType<Released['as']> {
    const clock = released.path('clock');
    const copy = `hub-at-${minutesAfterExpiry}`;
    fs.writeFileSync(clock, String(Date.parse(ROB_EXPIRES) + minutesAfterExpiry * 60_000 - Date.now()));
    copyWithModes(released.path('hub'), released.path(copy));
    const env = { ...preloading('faults/clock-jump.cjs'), CTX_TEST_CLOCK: clock };
    const hub = await released.startHub(copy, RELEASED_PORT, { env });
    const result = await released.as('rob', '.', 'join', released.read('open-invitation-of-rob.txt').trim());
    await hub.stop();
    return result;
  }

  it('the hub log and a backup are intact', async () => {
    const checked = await Promise.all(['hub', 'backup'].map((dataDir) => released.hub(dataDir, 'verify')));
    checked.forEach(succeeded);
  });

  it('an unused invitation is rejected after it expires', async () => {
    const { code, stderr } = await joinAsRob(1);
    assert.equal(code, 77);
    assert.match(stderr, /expired/);
  });

  it('an unused invitation lets a machine join until it expires', async () => {
    succeeded(await joinAsRob(-10));
  });

  describe('a single hub and its projects', () => {
    let hub: HubProcess;
    let written: Buffer;

    before(async () => {
      written = fs.readFileSync(released.path('hub/entries.jsonl'));
      hub = await released.startHub('hub', RELEASED_PORT);
    });
    after(() => hub.stop());

    it("the hub knows its users and each client's read permissions", async () => {
      const roles = ({ people }: Answer): readonly string[] =>
        people.map(({ name, role }) => `${name}: ${role}`).sort();
      const { stdout } = succeeded(await released.hub('hub', 'people', '--json'));
      const known = roles(answer(released.read('json/hub_people.json')));
      assert.deepEqual(
        known.filter((role) => !roles(answer(stdout)).includes(role)),
        [],
      );
      const listed = succeeded(await released.hub('hub', 'client', 'list', '--json'));
      const ofCi = answer(listed.stdout).clients.find(({ project }) => project === 'ci');
      assert.deepEqual(ofCi?.access, { types: ['decision', 'learning'], origins: ['shop'] });
    });

    it('every released request gets a response with the same fields', async () => {
      // The responses must list an open invitation, but the one in the released data may have expired.
      succeeded(await released.hub('hub', 'invite', 'guest'));
      assertKept('messages', await messagesOf(hub, released.read('wire.jsonl')));
    });

    it('projects work in a new folder after `ctx connection move`', async () => {
      const projects = { shop: 'ada', billing: 'olga', shop2: 'olga', ci: 'ci' };
      for (const [project, user] of Object.entries(projects))
        succeeded(await released.as(user, project, 'connection', 'move'));
    });

    it('pending entries are sent', async () => {
      const waiting = succeeded(await released.as('ada', 'shop', 'connection', 'status', '--json'));
      assert.equal(answer(waiting.stdout).outbox, 2);
      succeeded(await released.as('ada', 'shop', 'connection', 'publish'));
      const sent = succeeded(await released.as('ada', 'shop', 'connection', 'status', '--json'));
      assert.equal(answer(sent.stdout).outbox, 0);
    });

    it('a project without a cache receives the import once', async () => {
      succeeded(await released.as('olga', 'billing', 'connection', 'sync'));
      const found = succeeded(await released.as('olga', 'billing', 'search', '--json', 'Task 77', '--limit', '100'));
      assert.equal(answer(found.stdout).entries.filter(({ title }) => title === 'Task 77').length, 1);
      const synced = succeeded(await released.as('olga', 'billing', 'connection', 'sync', '--json'));
      assert.equal(answer(synced.stdout).received, 0);
      const status = await released.as('olga', 'billing', 'connection', 'status', '--json');
      assert.equal(answer(status.stdout).lag, 0);
    });

    it('a rejected entry is remembered', async () => {
      assert.match((await released.as('olga', 'shop2', 'connection', 'status')).stdout, /id_conflict/);
    });

    it('a joined machine registers a new project', async () => {
      fs.mkdirSync(released.path('new'));
      succeeded(await released.as('ada', 'new', 'init'));
      succeeded(await released.as('ada', 'new', 'connection', 'register', `127.0.0.1:${RELEASED_PORT}`));
    });

    it('the log keeps its bytes, and retracted text does not come back', () => {
      const log = fs.readFileSync(released.path('hub/entries.jsonl'));
      assert.ok(log.length > written.length);
      assert.equal(sha256(log.subarray(0, written.length)), sha256(written));
      assert.doesNotMatch(log.toString(), /Because A text that was taken back/);
    });
  });

  it('a journal is imported', async () => {
    const hub = await released.startHub('new-hub', 0);
    const imported = await released.hub('new-hub', 'import', released.path('journal.jsonl'), '--json');
    const { stored, refused } = answer(imported.stdout);
    assert.deepEqual([stored, refused], [10, 0]);
    assert.match(imported.stdout, /"notes":\{"stored":1,/);
    await hub.stop();
  });

  it('a cluster recovers after two of its nodes were killed', async () => {
    const args = ['--cluster-secret-file', released.path('cluster.secret')];
    const nodes = await Promise.all(
      RELEASED_CLUSTER_PORTS.map((port, at) => released.startHub(`n${at + 1}`, port, { args })),
    );
    await until('all three nodes reach one another', async () => {
      const { peers } = answer(succeeded(await released.hub('n1', 'peer', 'list', '--json')).stdout);
      return peers.length === 3 && peers.every(({ reachable }) => reachable);
    });
    succeeded(await released.as('ci', 'web', 'connection', 'move'));
    const shared = await released.as('ci', 'web', 'connection', 'publish', 'learning', 'After the upgrade');
    assert.match(succeeded(shared).stdout, /#4\b/);
    const ask = async (node: string, ...words: string[]): Promise<{ kind: string }> => {
      const { stdout } = succeeded(await released.hub(node, ...words, '--json'));
      return JSON.parse(stdout) as { kind: string };
    };
    // Any node may be the leader, so query all three.
    const states = await Promise.all(['n1', 'n2', 'n3'].map((node) => ask(node, 'status')));
    const answers = [await ask('n1', 'peer', 'list'), ...states, await ask('n1', 'stepdown')];
    assertAnswersKept('json-answers-of-clusters', answers);
    await Promise.all(nodes.map((node) => node.stop()));
  });
});
