/** A cluster mirrors nothing while a node runs 0.6.0. After that, a mirror outlasts its leader, and laptops of 0.6.0 work. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { statusOf, whoLeads } from '../support/cluster-clients';
import { freePorts, logOf, secretFileIn, startNode } from '../support/cluster-processes';
import { git } from '../support/git';
import { hubCommand, logEntries } from '../support/hub-log';
import type { HubProcess } from '../support/hub-process';
import { MirroredRepository, replaceText } from '../support/mirrored-repository';
import { removeTempDirs, tempDir, until } from '../support/processes';
import { succeeded } from '../support/projects';
import { unpackReleasedProgram } from '../support/released';
import { story } from '../support/story';
import { type Folder, joinTeam, readDecisions, startProject } from '../support/team';

const DECISIONS = '.context/DECISIONS.md';

const findLeader = (hubs: readonly HubProcess[]) => whoLeads(hubs.map((hub) => ({ address: hub.address, hub })));

story('a mirror during and after a rolling upgrade from 0.6.0', () => {
  const started: HubProcess[] = [];
  let oldProgram = '';
  let folder = '';
  let secretFile = '';
  let nodes: HubProcess[];
  let repository: MirroredRepository;
  let oldLaptop: Folder;
  let reader: Folder;
  /** The node that runs the mirror. */
  let publisher: HubProcess;

  async function start(port: number, program?: string, peers?: readonly string[]): Promise<HubProcess> {
    const dataDir = path.join(folder, String(port), 'data');
    fs.mkdirSync(path.dirname(dataDir), { recursive: true });
    const hub = await startNode({ dataDir, port, secretFile, program, ...(peers && { peers }) });
    started.push(hub);
    return hub;
  }
  async function restart(index: number, program?: string): Promise<HubProcess> {
    const node = nodes[index] ?? assert.fail();
    await node.stop();
    nodes[index] = await start(node.port, program);
    return nodes[index];
  }
  async function expectDecisions(running: readonly HubProcess[], ...expected: string[]): Promise<void> {
    await until('the nodes have the same log', () => new Set(running.map((node) => logOf(node).toString())).size === 1);
    await reader.print('sync');
    assert.deepEqual(await readDecisions(reader, 'shop'), expected);
  }

  before(async () => {
    oldProgram = unpackReleasedProgram('9576f88');
    folder = tempDir('ctx-mirrors');
    secretFile = secretFileIn(folder);
    const ports = await freePorts(3);
    const peers = ports.map((port) => `127.0.0.1:${port}`);
    nodes = await Promise.all(ports.map((port) => start(port, oldProgram, peers)));
    await findLeader(nodes);
    repository = await MirroredRepository.create('shop');
    const node = nodes[0] ?? assert.fail();
    oldLaptop = await repository.connect(await joinTeam(node, 'ada', oldProgram), oldProgram);
    reader = await startProject(await joinTeam(node, 'bob'), 'web');
    await oldLaptop.print('share', '--id', 'road');
  });
  after(async () => {
    await Promise.all(started.map((hub) => hub.kill9()));
    removeTempDirs();
  });

  it('refuses a mirror while one node is old, names that node, and changes nothing', async () => {
    const upgraded = await restart(0);
    await findLeader(nodes);
    await restart(1);
    await findLeader(nodes);
    const { code, stderr } = await repository.add(upgraded);
    assert.notEqual(code, 0);
    assert.ok(stderr.includes(nodes[2]?.address ?? '?'), stderr);
    await oldLaptop.print('add', 'decision', 'Sea', '-m', 'Use ships.', '--share');
    await expectDecisions(nodes, 'current: Use ships.', 'current: Use trucks.');
  });

  it('mirrors once the last node is upgraded', async () => {
    await restart(2);
    const { address } = await findLeader(nodes);
    publisher = nodes.find((node) => node.address !== address) ?? assert.fail();
    await until('the nodes know all versions', async () => (await repository.add(publisher)).code === 0);
    await expectDecisions(nodes, 'current: Use trucks.', 'obsolete: Use ships.');
  });

  it("marks an old laptop's version, and refuses its promotion only until the pass", async () => {
    git(oldLaptop, 'checkout', '-q', '.');
    await oldLaptop.print('add', 'decision', 'Rail', '-m', 'Use trains.', '--share');
    await expectDecisions(nodes, 'current: Use trucks.', 'draft: Use trains.', 'obsolete: Use ships.');
    const countRejected = async () => (await oldLaptop.json<{ rejected: unknown[] }>('status')).rejected.length;
    const count = logEntries(publisher.dataDir).length;
    repository.push(oldLaptop);
    await oldLaptop.print('sync');
    assert.match(await oldLaptop.print('status'), /Rejected: .*shop is mirrored/);
    succeeded(await hubCommand(publisher.dataDir, 'mirror', '--now'));
    await expectDecisions(nodes, 'current: Use trains.', 'current: Use trucks.', 'obsolete: Use ships.');
    for (let round = 0; round < 2; round++) await oldLaptop.print('sync');
    assert.equal(await countRejected(), 0);
    assert.equal(logEntries(publisher.dataDir).length, count + 1);
  });

  it("keeps marking and publishing after the leader's crash", async () => {
    const { address } = await findLeader(nodes);
    const index = nodes.findIndex((node) => node.address === address);
    const leader = nodes[index] ?? assert.fail();
    await leader.kill9();
    // The mirror stays on its node, so it needs that node back.
    if (leader === publisher) publisher = await restart(index);
    const running = nodes.filter((node) => node !== leader);
    await findLeader(running);
    replaceText(oldLaptop, DECISIONS, 'Use trucks', 'Use vans');
    await oldLaptop.print('share', '--id', 'road');
    await expectDecisions(running, 'current: Use trains.', 'current: Use trucks.', 'obsolete: Use ships.');
    await repository.merge(publisher, oldLaptop);
    await expectDecisions(running, 'current: Use trains.', 'current: Use vans.', 'obsolete: Use ships.');
    if (nodes.includes(leader)) await restart(index);
    await expectDecisions(nodes, 'current: Use trains.', 'current: Use vans.', 'obsolete: Use ships.');
  });

  it('lets another node take the mirror over when its node is lost, and excludes that node if it is rolled back', async () => {
    const index = nodes.indexOf(publisher);
    await publisher.kill9();
    const running = nodes.filter((node) => node !== publisher);
    await findLeader(running);
    publisher = running[0] ?? assert.fail();
    succeeded(await repository.add(publisher));
    replaceText(oldLaptop, DECISIONS, 'Use vans', 'Use carts');
    await repository.merge(publisher, oldLaptop);
    await expectDecisions(running, 'current: Use carts.', 'current: Use trains.', 'obsolete: Use ships.');
    // Straight after a crash, 0.6.0 may have to replay a mirror's command, and then it doesn't start.
    await restart(index);
    await expectDecisions(nodes, 'current: Use carts.', 'current: Use trains.', 'obsolete: Use ships.');
    await restart(index, oldProgram);
    const namesMirrors = async () =>
      (await statusOf({ address: publisher.address, hub: publisher })).problems.join().includes('mirrored projects');
    await until('the old node is reported', namesMirrors);
  });
});
