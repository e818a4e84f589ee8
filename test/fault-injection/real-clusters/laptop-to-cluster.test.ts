/**
 * Follows a team's hub from a laptop to a cluster behind nginx, with the manual's commands and ctx's own advice. Everyone
 * shares at every stage, nothing is lost or duplicated, and no stage costs a teammate more than one command.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { findAdvice, paste } from '../../support/advice';
import { makeAuthority, makePair, type Pair } from '../../support/certificates';
import { secretFileIn } from '../../support/cluster-processes';
import { logEntries } from '../../support/hub-log';
import { canCreateLan, type Host, Lan } from '../../support/lan';
import { hasNginx, startNginx } from '../../support/nginx';
import { type Finished, removeTempDirs, type Running, start, tempDir, until, userEnv } from '../../support/processes';
import { succeeded } from '../../support/projects';
import { story } from '../../support/story';

const NODE_IPS = ['10.0.0.11', '10.0.0.12', '10.0.0.13'] as const;
const PROXY_IP = '10.0.0.20';
const PUBLIC_ADDRESS = 'hub.example.org:443';
const PROXY_OPTIONS = `--behind-proxy ${PROXY_IP} --public-address ${PUBLIC_ADDRESS}`;

interface Machine {
  host: Host;
  readonly home: string;
  readonly projects: readonly string[];
}

story('a team whose hub grows from a laptop into a cluster (needs root and nginx)', function () {
  this.timeout(180_000);
  let lan: Lan;
  let caFile: string;
  let pair: Pair;
  let [ada, bob, cy, server] = [] as unknown as [Machine, Machine, Machine, Machine];
  let nodes: readonly Machine[];
  let proxy: Host;
  /** Stands for an editor that stays open from the invitation to the end. */
  let listener: Running;
  const sharedIds: string[] = [];

  const boot = async (ip: string, ...projects: string[]): Promise<Machine> => ({
    host: await lan.boot(ip),
    home: tempDir(),
    projects,
  });
  const dataDirOf = ({ home }: Machine): string => path.join(home, '.ctx', 'hub-data');
  const idsOn = (machine: Machine): string[] => logEntries(dataDirOf(machine)).map(({ id }) => id);
  function optionsFor({ host, home, projects }: Machine, folder = projects[0] ?? '.') {
    const cwd = path.join(home, folder);
    fs.mkdirSync(cwd, { recursive: true });
    return { cwd, env: userEnv(home, { NODE_EXTRA_CA_CERTS: caFile, NO_PROXY: '*' }), wrap: host.wrap };
  }
  const attempt = (machine: Machine, command: string, folder?: string): Promise<Finished> =>
    paste(command, optionsFor(machine, folder));
  const type = async (machine: Machine, command: string, folder?: string): Promise<Finished> =>
    succeeded(await attempt(machine, command, folder));
  const waitUntilHealthy = (machine: Machine): Promise<unknown> =>
    until('the node is healthy', async () => (await attempt(machine, 'ctx hub status --exit-code')).code === 0, 60_000);

  function share(machine: Machine, project: string): Promise<Finished> {
    const id = `${project}-${sharedIds.length}`;
    sharedIds.push(id);
    return attempt(machine, `ctx add convention 'Note ${id}' --id ${id} --share`, project);
  }

  /** @returns the output of a share that had to be queued */
  async function shareInVain(machine: Machine): Promise<string> {
    const { code, stderr } = await share(machine, machine.projects[0] ?? '');
    assert.equal(code, 75, stderr);
    return stderr;
  }

  /** Shares from every project, and checks that the hub and the listener have every entry so far exactly once. */
  async function everyoneShares(hub: Machine): Promise<void> {
    for (const machine of [ada, bob, cy])
      for (const project of machine.projects) succeeded(await share(machine, project));
    await until('the hub has stored them', () => idsOn(hub).length >= sharedIds.length);
    assert.deepEqual(idsOn(hub).sort(), sharedIds.toSorted());
    await listener.says(new RegExp(`Note ${sharedIds.at(-2) ?? ''}$`, 'm'), 60_000);
    const { stdout } = await type(bob, 'ctx list --all');
    assert.deepEqual([...stdout.matchAll(/Note (\w+-\d+)/g)].map(([, id]) => id).sort(), sharedIds.toSorted());
  }

  async function startProxy(ips: readonly string[]): Promise<void> {
    proxy = await lan.boot(PROXY_IP);
    await startNginx({ ...pair, listen: '443', upstreams: ips.map((ip) => `${ip}:9900`), wrap: proxy.wrap });
  }

  before(async function () {
    if (!canCreateLan() || !hasNginx()) this.skip();
    const folder = tempDir();
    const authority = await makeAuthority(folder, 'company');
    caFile = authority.file;
    pair = await makePair(folder, 'proxy', { authority, names: ['hub.example.org'] });
    lan = await Lan.create({ 'hub.example.org': PROXY_IP });
    ada = await boot('10.0.0.2', 'shop');
    bob = await boot('10.0.0.3', 'api', 'web');
    cy = await boot('10.0.0.4', 'docs');
    server = await boot(NODE_IPS[0]);
  });
  after(async () => {
    await (lan as Lan | undefined)?.close();
    removeTempDirs();
  });

  it('starts on a laptop', async () => {
    await type(ada, 'ctx init --share');
    succeeded(await share(ada, 'shop'));
  });

  it('invites teammates', async () => {
    const { stderr } = await type(ada, 'ctx hub invite bob');
    await type(ada, findAdvice(stderr, 'ctx hub stop'));
    await type(ada, findAdvice(stderr, 'ctx hub start'));
    for (const [name, machine] of Object.entries({ bob, cy })) {
      const joined = await type(machine, findAdvice((await type(ada, `ctx hub invite ${name}`)).stdout, 'ctx join'));
      for (const project of machine.projects) await type(machine, findAdvice(joined.stderr, 'ctx init'), project);
    }
    listener = start(['connection', 'listen'], optionsFor(cy));
    await everyoneShares(ada);
  });

  it('survives a reboot, at no cost to teammates', async () => {
    await ada.host.turnOff();
    ada.host = await lan.boot('10.0.0.2');
    await shareInVain(bob);
    await type(ada, findAdvice(await shareInVain(ada), 'ctx hub start'));
    await everyoneShares(ada);
  });

  it('follows the laptop to a new address', async () => {
    ada.host.configure('addr flush dev eth0', 'addr add 10.0.0.5/24 dev eth0');
    const command = findAdvice(await shareInVain(bob), 'ctx join').replace('<new-address>', '10.0.0.5');
    for (const machine of [bob, cy]) await type(machine, command);
    await everyoneShares(ada);
  });

  it('moves to a server while the old copy still runs', async () => {
    const backup = path.join(server.home, 'backup');
    await type(ada, `ctx hub backup ${backup}`);
    // These entries are missing from the backup.
    await everyoneShares(ada);
    await type(server, `ctx hub restore ${backup} --yes --confirm-access`);
    await type(server, 'ctx hub start --daemon --host 0.0.0.0');
    for (const machine of [bob, cy]) await type(machine, `ctx join ${NODE_IPS[0]}`);
    await type(ada, findAdvice((await type(ada, `ctx join ${NODE_IPS[0]}`)).stderr, 'ctx hub stop'));
    await everyoneShares(server);
  });

  it('moves behind nginx with TLS', async () => {
    await type(server, 'ctx hub stop');
    await type(server, `ctx hub start --daemon --host 0.0.0.0 ${PROXY_OPTIONS}`);
    await startProxy(NODE_IPS.slice(0, 1));
    for (const machine of [ada, bob, cy]) await type(machine, 'ctx join https://hub.example.org');
    await everyoneShares(server);
    assert.ok((await type(bob, 'ctx status', 'web')).stdout.includes(PUBLIC_ADDRESS));
  });

  it('grows to three nodes, at no cost to teammates', async () => {
    nodes = [server, await boot(NODE_IPS[1]), await boot(NODE_IPS[2])];
    const startNode = (node: Machine, index: number): Promise<Finished> => {
      const addresses = NODE_IPS.map((ip) => `${ip}:9900`).slice(0, index + 1);
      const cluster = `--advertise ${addresses[index] ?? ''} --peers ${addresses.join(',')} --cluster-secret-file ${secretFileIn(node.home)}`;
      return type(node, `ctx hub start --daemon --host 0.0.0.0 ${cluster} ${PROXY_OPTIONS}`);
    };
    await type(server, 'ctx hub stop');
    for (const [index, node] of nodes.entries()) {
      // A new node's start waits until it has been added.
      const add = async (): Promise<boolean> =>
        (await attempt(server, `ctx hub peer add ${NODE_IPS[index] ?? ''}:9900`)).code === 0;
      await Promise.all([startNode(node, index), index > 0 && until('the node is added', add, 90_000)]);
      await waitUntilHealthy(node);
    }
    await proxy.turnOff();
    await startProxy(NODE_IPS);
    await everyoneShares(server);
  });

  it('keeps sharing while a node is cut off, and that node catches up', async () => {
    const [, second = server] = nodes;
    const changeRoutes = (verb: string): void =>
      server.host.configure(...NODE_IPS.slice(1).map((ip) => `route ${verb} blackhole ${ip}`));
    changeRoutes('add');
    await until(
      'the node has lost its leader',
      async () => (await attempt(server, 'ctx hub status')).stdout.includes('no leader'),
      60_000,
    );
    await until(
      'the others have one',
      async () => !(await attempt(second, 'ctx hub status')).stdout.includes('no leader'),
    );
    await everyoneShares(second);
    assert.ok(idsOn(server).length < sharedIds.length, 'the node is cut off');
    changeRoutes('del');
    for (const node of nodes)
      await until('the node has caught up', () => idsOn(node).join() === idsOn(second).join(), 60_000);
  });
});
