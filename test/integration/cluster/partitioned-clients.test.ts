/** FM-12: clients leave a node that they can still reach, but that is cut off from the rest of its cluster. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { TEST_KEY } from '../../support/certificates';
import { whoLeads } from '../../support/cluster-clients';
import { CUT, FREE, type Network } from '../../support/cluster-lab/network';
import { proxyNetwork } from '../../support/cluster-lab/proxies';
import { secretFileIn, startNode } from '../../support/cluster-processes';
import { logEntries } from '../../support/hub-log';
import type { HubProcess } from '../../support/hub-process';
import { removeTempDirs, type Running, tempDir, until } from '../../support/processes';
import { type CliProject, connect, newProject, succeeded } from '../../support/projects';
import { story } from '../../support/story';

story('FM-12: clients of a partitioned node', () => {
  let network: Network;
  let hubs: readonly HubProcess[] = [];
  let own: HubProcess;
  let writer: CliProject;
  let reader: CliProject;
  let listener: Running;

  async function link(hub: HubProcess, others: readonly HubProcess[], faults = CUT): Promise<void> {
    for (const other of others.filter((candidate) => candidate !== hub)) {
      const from = hubs.indexOf(hub) + 1;
      const to = hubs.indexOf(other) + 1;
      await Promise.all([network.link(from, to, faults), network.link(to, from, faults)]);
    }
  }
  const majority = (): readonly HubProcess[] => hubs.filter((hub) => hub !== own);
  const findLeader = async (among: readonly HubProcess[]): Promise<HubProcess> =>
    (await whoLeads(among.map((hub) => ({ hub, address: hub.address })))).hub;
  const add = (title: string) => writer.ctx(['add', 'convention', title, '--share']);

  before(async () => {
    network = await proxyNetwork(3);
    const secretFile = secretFileIn(tempDir());
    const peers = network.places.map(({ advertise }) => advertise);
    hubs = await Promise.all(
      network.places.map(({ port, advertise }) => {
        const dataDir = path.join(tempDir(), 'data');
        // The network's proxies need the hub key too.
        fs.mkdirSync(dataDir, { mode: 0o700 });
        fs.writeFileSync(path.join(dataDir, 'hub.key'), TEST_KEY.key, { mode: 0o600 });
        return startNode({ dataDir, port, peers, advertise, secretFile });
      }),
    );
    own = await findLeader(hubs);
    writer = await newProject('writer');
    reader = await newProject('reader');
    const listening = await newProject('listening');
    for (const project of [writer, reader, listening]) await connect(project, own);
    listener = listening.start(['connection', 'listen']);
    await listener.says(/up to date at/);
    succeeded(await reader.ctx(['list', '--all']));
  });
  after(async () => {
    await Promise.all(hubs.map((hub) => hub.kill9()));
    await network.close();
    removeTempDirs();
  });

  it('shares through the majority, in one command', async () => {
    await link(own, hubs);
    await findLeader(majority());
    succeeded(await add('Name releases after rivers'));
    assert.equal(logEntries(own.dataDir).length, 0, 'the node is cut off');
  });

  it('moves a listener that sends nothing to the majority', async () => {
    await listener.says(/Name releases after rivers/, 40_000);
  });

  it('reads from the majority', async () => {
    const { stdout, stderr } = succeeded(await reader.ctx(['search', 'rivers']));
    assert.match(stdout, /Name releases after rivers/);
    assert.equal(stderr, '');
    assert.match(succeeded(await reader.ctx(['sync'])).stdout, /^Up to date at #1/);
  });

  it('still reads if no node has a leader, but never claims to be up to date', async () => {
    for (const hub of majority()) await link(hub, majority());
    const said = listener.stderr().length;
    await until('the listener notices', () => listener.stderr().slice(said).includes('has no leader'), 40_000);
    for (const args of [['sync'], ['status'], ['search', 'rivers'], ['search', 'rivers']]) {
      const { stdout, stderr } = succeeded(await reader.ctx(args));
      assert.match(stdout + stderr, /newer entries may be missing/, args[0]);
      assert.doesNotMatch(stdout, /up to date/i);
      if (args[0] === 'search') assert.match(stdout, /Name releases after rivers/);
    }
    const { code, stderr } = await add('Deploy before noon');
    assert.equal(code, 75);
    assert.match(stderr, /no_leader/);
  });

  it('follows a new majority that forms without its node, and neither loses nor repeats an entry', async () => {
    const [, address] = [...listener.stderr().matchAll(/Connected to (\S+),/g)].at(-1) ?? [];
    const left = hubs.filter((hub, index) => ![hub.address, network.places[index]?.advertise].includes(address));
    assert.equal(left.length, 2);
    for (const hub of left) await link(hub, left, FREE);
    const leader = await findLeader(left);
    await until('the entry is sent', async () => (await writer.ctx(['sync'])).code === 0);
    await listener.says(/Deploy before noon/, 40_000);
    assert.deepEqual(listener.stdout().match(/^#\d+/gm), ['#1', '#2']);
    assert.equal(logEntries(leader.dataDir).length, 2);
  });
});
