/** A hub announces drafts only once no node of 0.5.0 is left, and clients of 0.5.0 can read them. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { projectPaths } from '../../core/client/project/project-directory';
import { readConnection } from '../../core/client/state/connection-file';
import { openSession, withSession } from '../../core/client/transport/hub-session';
import { whoLeads } from '../support/cluster-clients';
import { freePorts, secretFileIn, startNode } from '../support/cluster-processes';
import { backupTarget, hubCommand, logEntries, published } from '../support/hub-log';
import { type HubProcess, registerClient } from '../support/hub-process';
import { removeTempDirs, tempDir, until } from '../support/processes';
import { succeeded } from '../support/projects';
import { unpackReleasedProgram } from '../support/released';
import { story } from '../support/story';
import { type Folder, joinTeam, mergeBranch, readDecisions, startBranch, startProject } from '../support/team';

const DRAFT = { ...published('air', 'Ship parcels by air'), meta: { via: 'file', draft: 'try-air' } };

story('drafts during a rolling upgrade from 0.5.0', () => {
  const started: HubProcess[] = [];
  let oldProgram = '';
  let folder = '';
  let secretFile = '';
  let token = '';
  let nodes: Awaited<ReturnType<typeof start>>[];
  let web: Folder;

  async function start(port: number, program?: string, peers?: readonly string[]) {
    const dataDir = path.join(folder, String(port), 'data');
    fs.mkdirSync(path.dirname(dataDir), { recursive: true });
    const hub = await startNode({ dataDir, port, secretFile, program, ...(peers && { peers }) });
    started.push(hub);
    return { address: hub.address, port, dataDir, hub };
  }

  const first = () => nodes[0] ?? assert.fail();
  const connect = (node = first()) => openSession({ address: node.address, token });
  const readSupport = (node = first()) => withSession(connect(node), ({ hello }) => Promise.resolve(hello.drafts));
  const publishDraft = () => withSession(connect(), (session) => session.publish([DRAFT]));
  async function syncSupport(): Promise<true | undefined> {
    await web.print('sync');
    return ((await readConnection(projectPaths(web.cwd), web.env)) as { drafts?: true }).drafts;
  }

  before(async () => {
    oldProgram = unpackReleasedProgram('529f3d2');
    folder = tempDir('ctx-drafts');
    secretFile = secretFileIn(folder);
    const ports = await freePorts(3);
    const peers = ports.map((port) => `127.0.0.1:${port}`);
    nodes = await Promise.all(ports.map((port, index) => start(port, index === 2 ? oldProgram : undefined, peers)));
    await whoLeads(nodes);
    ({ token } = await registerClient(first().hub, 'shop'));
    web = await startProject(await joinTeam(first().hub, 'ada'), 'web');
  });
  after(async () => {
    await Promise.all(started.map((hub) => hub.kill9()));
    removeTempDirs();
  });

  it('neither announces nor stores drafts while one node is old', async () => {
    await until('the node knows all versions', async () => (await readSupport()) === undefined);
    assert.equal(await syncSupport(), undefined);
    await assert.rejects(publishDraft(), { code: 'unsupported_version' });
    assert.deepEqual(logEntries(first().dataDir), []);
  });

  it('stores a draft on every node and in a backup after the last node is upgraded', async () => {
    const oldNode = nodes.pop() ?? assert.fail();
    await oldNode.hub.stop();
    nodes.push(await start(oldNode.port));
    await whoLeads(nodes);
    for (const node of nodes)
      await until('drafts are announced', async () => (await readSupport(node)) === 'supported');
    assert.equal(await syncSupport(), true);
    await publishDraft();
    for (const { dataDir } of nodes) await until('the node has the draft', () => logEntries(dataDir).length === 1);
    const backup = backupTarget();
    succeeded(await hubCommand(first().dataDir, 'backup', backup));
    for (const dataDir of [backup, ...nodes.map((node) => node.dataDir)])
      assert.deepEqual(logEntries(dataDir)[0]?.meta, DRAFT.meta);
  });

  it('lets a client of 0.5.0 read the draft', async () => {
    const oldReader = await startProject(await joinTeam(first().hub, 'bob', oldProgram), 'docs', oldProgram);
    assert.match(await oldReader.print('search', 'parcels'), /Ship parcels by air/);
  });

  it('makes a draft count after its merge, for a reader on another node', async () => {
    const reader = await startProject(await joinTeam(nodes[2]?.hub ?? assert.fail(), 'cy'), 'app');
    await web.print('add', 'decision', 'Road', '-m', 'Use trucks.', '--id', 'road', '--share');
    startBranch(web, 'try-rail');
    await web.print('add', 'decision', 'Rail', '-m', 'Use trains.', '--replaces', 'road', '--share');
    const expectDecisions = async (...expected: string[]): Promise<void> => {
      const count = (node = first()) => logEntries(node.dataDir).length;
      await until('the nodes have the same log', () => nodes.every((node) => count(node) === count()));
      await reader.print('sync');
      assert.deepEqual(await readDecisions(reader, 'web'), expected);
    };
    await expectDecisions('current: Use trucks.', 'draft: Use trains.');
    mergeBranch(web);
    await web.print('sync');
    await expectDecisions('current: Use trains.', 'obsolete: Use trucks.');
  });

  it('keeps the answer while a restarted node has not heard from a member', async () => {
    const [restarted, , missing] = nodes;
    assert.ok(restarted && missing);
    await Promise.all([missing.hub.stop(), restarted.hub.stop()]);
    nodes = [await start(restarted.port), ...nodes.slice(1, 2)];
    await whoLeads(nodes);
    assert.equal(await readSupport(), 'unknown');
    assert.equal(await syncSupport(), true);
  });
});
