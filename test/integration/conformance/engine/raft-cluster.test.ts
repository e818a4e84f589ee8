/** Tests edge cases in a three-node cluster, such as overload, and a node of another version. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { HubError } from '../../../../core/base/errors';
import { MemberDirectory } from '../../../../hub/cluster/member-directory';
import { MAX_QUEUED_BYTES } from '../../../../hub/engine/batch';
import { formatAlert } from '../../../../hub/monitoring/alerts';
import { COMMAND_VERSION } from '../../../../hub/state/commands';
import { freePorts } from '../../../support/cluster-processes';
import { entry, publish, record } from '../../../support/entries';
import { LabNode } from '../../../support/lab-node';
import { removeTempDirs, tempDir, until } from '../../../support/processes';

const MIB = 1024 * 1024;
/** Enough 1 MiB entries to overflow the queue. */
const ENTRIES = MAX_QUEUED_BYTES / MIB + 15;

describe('three nodes in one process', () => {
  let nodes: readonly LabNode[];
  let peers: readonly string[];

  beforeEach(async () => {
    const parent = tempDir('ctx-lab');
    nodes = (await freePorts(3)).map((port) => new LabNode(parent, port));
    peers = nodes.map(({ address }) => address);
  });
  afterEach(() => Promise.all(nodes.map((node) => node.close())));
  after(removeTempDirs);

  const leader = (): Promise<LabNode> =>
    until('a node leads', () => nodes.find(({ opened }) => opened?.engine.status().role === 'leader'), 60_000);
  const outcomeOf = async (node: LabNode, id: string, content = 'Title'): Promise<string> => {
    try {
      return (await node.engine.propose(publish(entry(id, { content })))).kind;
    } catch (error) {
      if (!(error instanceof HubError)) throw error;
      return `${error.code} ${error.outcome}: ${error.message}`;
    }
  };

  it('finds a client that has just registered at another node', async () => {
    const [slow, ...others] = nodes;
    assert.ok(slow !== undefined);
    let mayWrite = Promise.resolve();
    const { disk } = slow.faults;
    const slowDisk: typeof disk = {
      ...disk,
      open: async (file, mode) => {
        const opened = await disk.open(file, mode);
        return { ...opened, sync: () => mayWrite.then(() => opened.sync()) };
      },
    };
    await Promise.all([slow.open(peers, { disk: slowDisk }), ...others.map((node) => node.open(peers))]);
    await until('another one leads', async () => {
      const first = await leader();
      if (first !== slow) return true;
      await slow.engine.handOver();
      return false;
    });
    let goOn = (): void => undefined;
    mayWrite = new Promise((resolve) => (goOn = resolve));
    const client = record('1');
    assert.equal((await (await leader()).engine.propose({ kind: 'register', record: client })).kind, 'registered');
    assert.equal(slow.engine.clients.findActive(client.id), undefined);
    const refreshed = slow.engine.refreshClients?.();
    goOn();
    await refreshed;
    assert.ok(slow.engine.clients.findActive(client.id));
  });

  it('talks only to nodes of its own version, says which to upgrade, and loses nothing', async () => {
    const [first, second, third] = nodes;
    assert.ok(first !== undefined && second !== undefined && third !== undefined);
    const upgrade = async (node: LabNode): Promise<void> => {
      await node.close();
      await node.open(peers, { commandVersion: COMMAND_VERSION + 1 });
    };
    const store = (node: LabNode, id: string): Promise<boolean> =>
      until(`${id} is stored`, async () => (await outcomeOf(node, id)) === 'published', 60_000);
    const alertsOf = (node: LabNode, alertName: string): string =>
      node.engine
        .alerts()
        .filter(({ name }) => name === alertName)
        .map(formatAlert)
        .join('\n');
    await Promise.all(nodes.map((node) => node.open(peers)));
    await store(first, 'before');
    await until('all have joined', () => nodes.every(({ opened }) => opened?.engine.head().sequence === 1), 60_000);

    await upgrade(first);
    await store(second, 'meanwhile');
    const outdated = [second.address, third.address].sort().join(', ');
    await until('it names the others', () => alertsOf(first, 'versions').includes(`older ctx: ${outdated}.`));
    await until('the others name it', () => alertsOf(second, 'versions').includes(`newer ctx: ${first.address}.`));
    assert.match(alertsOf(second, 'versions'), /Upgrade this node/);
    assert.equal(first.engine.head().sequence, 1);
    // Removing the others, or recovering without them, would lose what they have stored meanwhile.
    assert.doesNotMatch(first.engine.alerts().map(formatAlert).join(), /recover|remove|missing/);

    await upgrade(second);
    await store(first, 'after');
    await upgrade(third);
    await until('all are healthy', () => nodes.every(({ engine }) => engine.alerts().length === 0), 60_000);
    await until('all have everything', () => nodes.every((node) => /before[^]*meanwhile[^]*after/.test(node.log())));
  });

  it('neither founds a cluster with a node of another version, nor adds one', async () => {
    const [first, second] = nodes;
    assert.ok(first !== undefined && second !== undefined);
    await first.open([first.address]);
    const canceling = new AbortController();
    const warnings: string[] = [];
    const waiting = second.open([first.address, second.address], {
      commandVersion: COMMAND_VERSION - 1,
      signal: canceling.signal,
      warn: (message) => void warnings.push(message),
    });
    await until('it says why it waits', () => warnings.some((text) => text.includes(`upgrade ${second.address}`)));

    const adding = (await leader()).opened?.cluster.admin.run({ action: 'add', address: second.address });
    await assert.rejects(adding ?? Promise.resolve(), { code: 'unsupported_version', message: /Nothing was changed/ });
    canceling.abort();
    await assert.rejects(waiting, { code: 'going_away' });
    assert.deepEqual(first.engine.addresses(), [first.address]);
  });

  it('does not block commands for a node that has been offline since the others started', async () => {
    await Promise.all(nodes.map((node) => node.open(peers)));
    assert.equal(await outcomeOf(await leader(), 'first'), 'published');
    await until('all have joined', () => nodes.every(({ opened }) => opened?.engine.head().sequence === 1), 60_000);
    await Promise.all(nodes.map((node) => node.close()));
    await Promise.all(nodes.slice(1).map((node) => node.open(peers)));
    const seen = { kind: 'seen', ids: [], day: '2026-01-01' } as const;
    assert.notEqual((await (await leader()).engine.propose(seen)).kind, 'refused');
  });

  it('catches up with a leader that was added while the node was offline', async () => {
    await Promise.all(nodes.map((node) => node.open(peers)));
    await until('it is stored', async () => (await outcomeOf(await leader(), 'first')) === 'published', 60_000);
    await until('all have joined', () => nodes.every(({ opened }) => opened?.engine.head().sequence === 1), 60_000);
    const [offline] = nodes;
    assert.ok(offline !== undefined);
    await offline.close();

    const [port = 0] = await freePorts(1);
    const added = new LabNode(tempDir('ctx-lab'), port);
    nodes = [...nodes, added];
    const add = async (): Promise<string | undefined> =>
      (await leader()).opened?.cluster.admin.run({ action: 'add', address: added.address }).catch(() => undefined);
    await Promise.all([added.open([...peers, added.address]), until('the node is added', add, 60_000)]);
    const handOver = async (): Promise<boolean> => {
      await (await leader()).opened?.cluster.admin.handOver([4]);
      return added.engine.status().role === 'leader';
    };
    await until('the new node leads', handOver, 60_000);
    // The leader compacts its Raft log, so the offline node needs a snapshot and the lines that it covers.
    for (let count = 0; count < 20; count++) await outcomeOf(added, `later-${count}`);

    await offline.open(peers);
    await until('it has caught up', () => offline.log() === added.log(), 30_000);
    await until('it knows the new node', () => offline.engine.addresses().includes(added.address));
  });

  it('rejects commands without a quorum instead of piling them up on the leader’s disk', async () => {
    await Promise.all(nodes.map((node) => node.open(peers)));
    const first = await leader();
    await Promise.all(nodes.filter((node) => node !== first).map((node) => node.close()));
    const many = Array.from({ length: ENTRIES }, (_, i) => outcomeOf(first, `much-${i}`, 'x'.repeat(MIB)));
    const outcomes = await Promise.all(many);
    const busy = outcomes.filter((outcome) => outcome.startsWith('rate_limited refused: The cluster cannot keep up'));
    const lost = outcomes.filter((outcome) => /^no_leader (refused|unknown): There is no leader/.test(outcome));
    assert.equal(
      busy.length + lost.length,
      outcomes.length,
      outcomes.find((outcome) => !/^(rate|no_l)/.test(outcome)),
    );
    assert.ok(busy.length > 10, `${busy.length} were refused at once`);
    const folder = path.join(first.folder, 'raft', 'log');
    const kept = fs.readdirSync(folder).reduce((sum, name) => sum + fs.statSync(path.join(folder, name)).size, 0);
    assert.ok(kept < 40 * MIB, `${kept} bytes in the Raft log`);
    // Commands that may have been accepted are reported as having an unknown outcome. Any other failed command must
    // never appear in the log.
    await Promise.all(nodes.filter((node) => node !== first).map((node) => node.open(peers)));
    await until('writes go on', async () => (await outcomeOf(await leader(), 'after')) === 'published', 60_000);
    outcomes.forEach((outcome, i) => {
      if (outcome.includes(' refused: ')) assert.ok(!first.log().includes(`"id":"much-${i}"`), `much-${i}: ${outcome}`);
    });
  });
});

describe('a node that hears from a node that it doesn’t know', () => {
  let directory: MemberDirectory;
  let address: string;

  const hearFrom = (node: number, cluster = 'ours'): void =>
    directory.connectIfNew({ cluster, node, uid: `uid-${node}`, address });
  const applyMembers = (ids: readonly number[], nextId: number): void => {
    const members = ids.map((id) => ({ id, uid: `uid-${id}`, address }));
    directory.update(members, nextId);
  };
  const listSources = (): readonly number[] => directory.listLineSources().map(({ id }) => id);

  beforeEach(async () => {
    const [port = 0] = await freePorts(1);
    address = `127.0.0.1:${port}`;
    const identity = { cluster: 'ours', node: 1, uid: 'uid-1', address };
    const node = { identity, contacts: [], formerClusters: [], replacedBy: undefined };
    directory = new MemberDirectory(node, 'secret', 1);
  });
  afterEach(() => directory.close());

  it('ignores a removed node, a node of another cluster, and a copy of itself', () => {
    hearFrom(1);
    assert.deepEqual(listSources(), []);

    applyMembers([1, 3], 4);
    hearFrom(2);
    hearFrom(4, 'theirs');
    hearFrom(5, '');
    assert.deepEqual(listSources(), [3]);
  });

  it('keeps one connection to a new node, until it learns that the node was removed', () => {
    applyMembers([1, 2], 3);
    hearFrom(3);
    hearFrom(3);
    assert.deepEqual(listSources(), [2, 3]);

    applyMembers([1, 2], 4);
    hearFrom(3);
    assert.deepEqual(listSources(), [2]);
  });

  it('asks a new leader for lines before the members that it may have replaced', () => {
    applyMembers([1, 2, 3], 4);
    hearFrom(4);
    directory.leader = 4;
    assert.deepEqual(listSources(), [4, 2, 3]);
  });
});
