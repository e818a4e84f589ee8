/** A cluster never lets a node of release 21d5981 serve tokens whose restrictions that release ignores. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { openSession } from '../../core/client/transport/hub-session';
import { statusOf, whoLeads } from '../support/cluster-clients';
import { freePorts, secretFileIn, startNode } from '../support/cluster-processes';
import { hubCommand } from '../support/hub-log';
import { type HubProcess, registerClient } from '../support/hub-process';
import { type Finished, removeTempDirs, start as startProgram, tempDir, until, userEnv } from '../support/processes';
import { newProject, succeeded } from '../support/projects';
import { unpackReleasedProgram } from '../support/released';
import { story } from '../support/story';

interface Node {
  readonly address: string;
  readonly port: number;
  readonly dataDir: string;
  hub: HubProcess;
}

const ARGS = ['--approve-registrations', '--max-auth-age', '3s'];

story('a cluster with nodes of release 21d5981', () => {
  const started: HubProcess[] = [];
  let oldProgram: string;
  let folder: string;
  let secretFile: string;
  let sparePort: number;
  let first: Node;
  let second: Node;
  let third: Node;

  async function start(port: number, program?: string, peers?: readonly string[]): Promise<Node> {
    const dataDir = path.join(folder, String(port), 'data');
    fs.mkdirSync(path.dirname(dataDir), { recursive: true });
    const hub = await startNode({ dataDir, port, secretFile, program, args: ARGS, ...(peers && { peers }) });
    started.push(hub);
    return { address: hub.address, port, dataDir, hub };
  }

  async function restart(node: Node, program?: string): Promise<void> {
    await node.hub.stop();
    ({ hub: node.hub } = await start(node.port, program));
  }

  const operator = (...args: readonly string[]): Promise<Finished> => hubCommand(first.dataDir, ...args);
  const clientsFile = ({ dataDir }: Node): string => fs.readFileSync(path.join(dataDir, 'clients.json'), 'utf8');
  const isHealthy = async (node: Node): Promise<boolean> => (await statusOf(node)).problems.length === 0;

  function assertRejected({ code, stdout, stderr }: Finished, named: readonly Node[]): void {
    assert.notEqual(code, 0);
    assert.equal(stdout, '');
    for (const node of [first, second, third])
      assert.equal(stderr.includes(node.address), named.includes(node), stderr);
  }

  before(async () => {
    oldProgram = unpackReleasedProgram('21d5981');
    folder = tempDir('ctx-mixed');
    secretFile = secretFileIn(folder);
    const [a = 0, b = 0, c = 0, spare = 0] = await freePorts(4);
    sparePort = spare;
    const peers = [a, b, c].map((port) => `127.0.0.1:${port}`);
    [first, second, third] = await Promise.all([
      start(a, undefined, peers),
      start(b, oldProgram, peers),
      start(c, oldProgram, peers),
    ]);
    await whoLeads([first, second, third]);
    for (const node of [first, second, third]) await until('the node has joined', () => isHealthy(node));
  });
  after(async () => {
    await Promise.all(started.map((hub) => hub.kill9()));
    removeTempDirs();
  });

  it('issues no agent or repository token, lists every node to upgrade, and stores nothing', async () => {
    assertRejected(await operator('invite', 'helper', '--agent'), [second, third]);
    assertRejected(await operator('invite', '--repository', 'shop'), [second, third]);
    const { stdout } = succeeded(await operator('invite', 'ada'));
    assert.match(stdout, /^ctx join /);
    assert.doesNotMatch(clientsFile(first), /helper|shop/);
  });

  it('does not register a guest, because an old node would let the guest read the project', async () => {
    await registerClient(first.hub, 'payroll');
    const invited = succeeded(await operator('invite', 'bob', '--address', first.address, '--json'));
    const { line } = JSON.parse(invited.stdout) as { line: string };
    succeeded(await operator('client', 'grant', 'bob', '--origins', 'docs'));
    const project = await newProject('payroll');
    succeeded(await project.ctx(['join', line]));
    const { stderr } = await project.ctx(['connection', 'register', first.address]);
    assert.ok(stderr.includes(second.address) && stderr.includes('older ctx'), stderr);
    assert.doesNotMatch(clientsFile(first), /"person": "bob"/);
  });

  it('rejects a grant that an old node would treat as approval of another client', async () => {
    const { clientId } = await registerClient(first.hub, 'web', 'eve@one');
    await registerClient(first.hub, 'web', 'eve@two');
    succeeded(await operator('invite', 'eve'));
    assertRejected(await operator('client', 'approve', clientId), [second, third]);
    succeeded(await operator('client', 'approve', 'eve'));
  });

  it('reports an old node as degraded while another node is down, although it raises no alert', async () => {
    await first.hub.stop();
    await whoLeads([second, third]);
    const { code, stdout } = await hubCommand(second.dataDir, 'status', '--exit-code');
    await restart(first);
    assert.equal(code, 1, stdout);
    assert.match(stdout, /degraded/);
  });

  it('does not assume that a node that is down has been upgraded', async () => {
    await restart(second);
    await third.hub.stop();
    await restart(first);
    await whoLeads([first, second]);
    const rejected = await operator('invite', '--repository', 'shop');
    assertRejected(rejected, [third]);
    assert.match(rejected.stderr, /not connected/);
  });

  it('issues the tokens once every node is upgraded', async () => {
    await restart(third);
    await until('the token is issued', async () => (await operator('invite', '--repository', 'shop')).code === 0);
    succeeded(await operator('invite', 'helper', '--agent'));
    await until('every node has the token', () => clientsFile(third).includes('is_agent'));
  });

  it('does not add an old node afterward', async () => {
    const address = `127.0.0.1:${sparePort}`;
    const args = ['--port', String(sparePort), '--data-dir', path.join(folder, 'spare'), '--advertise', address];
    const cluster = ['--peers', `${first.address},${address}`, '--cluster-secret-file', secretFile];
    const spare = startProgram(['hub', 'start', ...args, ...cluster], {
      cwd: folder,
      env: userEnv(folder),
      program: oldProgram,
    });
    try {
      const { code, stderr } = await until('the new node responds', async () => {
        const added = await operator('peer', 'add', address);
        return added.stderr.includes('No node answers') ? undefined : added;
      });
      assert.notEqual(code, 0);
      assert.ok(stderr.includes(`${address} must be upgraded`), stderr);
    } finally {
      spare.process.kill('SIGKILL');
    }
  });

  it('excludes a node that is rolled back, until the tokens are revoked', async () => {
    const { token } = await registerClient(first.hub, 'news');
    await until('every node has the client', () => clientsFile(third).includes('news'));
    await restart(third, oldProgram);
    const isAccepted = (): Promise<boolean> =>
      openSession({ address: third.address, token, timeoutMs: 2_000 }).then(
        (session) => session.close().then(() => true),
        () => false,
      );
    await until('the old node rejects all clients', async () => !(await isAccepted()));
    const { troubles = [] } = await statusOf(first);
    assert.ok(troubles.some(({ name, what }) => name === 'versions' && what.includes(third.address)));
    assert.match((await statusOf(third)).problems.join(), /must be upgraded/);

    succeeded(await operator('remove', 'helper'));
    succeeded(await operator('remove', 'repository@@shop'));
    await until('the old node serves clients again', isAccepted);
    await until('the old node has applied the revocation', () => !clientsFile(third).includes('is_agent'));
  });
});
