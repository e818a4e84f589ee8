/**
 * T16: retracted text is erased from all hub and client files, even on nodes and in projects that were offline during
 * the retraction.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { openSession } from '../../core/client/transport/hub-session';
import { freePorts, startCluster, startNode, type TestCluster } from '../support/cluster-processes';
import { filesWith } from '../support/files-with';
import { hubCommand, logText, published } from '../support/hub-log';
import { type HubProcess, registerClient } from '../support/hub-process';
import { removeTempDirs, tempDir, until } from '../support/processes';
import { connect, DECISION_FIELDS, newProject, succeeded, type CliProject } from '../support/projects';

const SECRET = 'the harbor master sleeps at noon';
const NAMES = ['shop', 'billing', 'web', 'docs', 'away'] as const;

describe('T16: retracted text', function () {
  this.timeout(240_000);
  let cluster: TestCluster;
  let newcomer: HubProcess | undefined;
  const projects = new Map<string, CliProject>();
  const project = (name: (typeof NAMES)[number]): CliProject => projects.get(name) ?? assert.fail(name);
  const held = (folder: string): string[] => filesWith(folder, SECRET).map((file) => path.join(folder, file));
  const all = (): string[] => [
    ...held(cluster.folder),
    ...[...projects.values()].flatMap(({ dir, env }) => [...held(dir), ...held(env['HOME'] ?? dir)]),
  ];

  before(async () => {
    cluster = await startCluster(3);
    const [node] = cluster.nodes;
    assert.ok(node !== undefined);
    await Promise.all(
      NAMES.map(async (name) => {
        const made = await newProject(name);
        await connect(made, node.hub);
        projects.set(name, made);
      }),
    );
  });
  after(async () => {
    await newcomer?.kill9();
    await Promise.all(cluster.nodes.map(({ hub }) => hub.kill9()));
    removeTempDirs();
  });

  it("remains only in the author's .context file, across 3 nodes, a new node and 5 clients, and the log is intact", async () => {
    const [first, second, lagging] = cluster.nodes;
    assert.ok(first !== undefined && second !== undefined && lagging !== undefined);
    const shop = project('shop');
    const secret = ['add', 'decision', SECRET, ...DECISION_FIELDS, '--id', 'leaked', '--share'];
    succeeded(await shop.ctx(secret));
    // Create a second version that also contains the text.
    const file = shop.file('DECISIONS.md');
    fs.writeFileSync(file, shop.read('DECISIONS.md').replace('Two services', 'Three services'));
    succeeded(await shop.ctx(['connection', 'publish', '--id', 'leaked']));
    await Promise.all(
      [...projects.values()].map(async (reader) => succeeded(await reader.ctx(['connection', 'sync']))),
    );
    const before = all();
    for (const name of ['billing', 'away'] as const) {
      assert.ok(
        before.some((candidate) => candidate.startsWith(project(name).dir)),
        `${name} has it`,
      );
    }
    const copy = path.join(tempDir('ctx-copy'), 'lines.jsonl');
    fs.writeFileSync(copy, `${logText(first.dataDir).find((line) => line.includes(SECRET)) ?? ''}\n`);
    await lagging.hub.kill9();
    const listener = project('billing').start(['connection', 'listen']);
    await listener.says(/up to date/, 60_000);

    const answer = succeeded(await shop.ctx(['retract', 'leaked'])).stdout;
    assert.match(answer, /2 versions/);
    assert.match(
      answer,
      /Still in your file: \.context\/DECISIONS\.md:\d+\nIf the text contained a secret, rotate it first/,
    );
    const began = performance.now();
    const reached = [
      first.dataDir,
      second.dataDir,
      project('billing').dir,
      path.dirname(shop.file('hub/shared.jsonl')),
    ];
    await until('it is gone where we reach', () => reached.every((folder) => held(folder).length === 0), 60_000);
    console.log(`      gone after ${Math.round(performance.now() - began)} ms`);
    listener.process.kill('SIGTERM');
    await listener.finished;

    // The nodes that were down catch up, and a new node never gets the text.
    await lagging.restart();
    const [port = 0] = await freePorts(1);
    const dataDir = path.join(cluster.folder, 'node-4', 'data');
    fs.mkdirSync(path.dirname(dataDir));
    const starting = startNode({
      dataDir,
      port,
      peers: [`127.0.0.1:${port}`, ...cluster.nodes.map((node) => node.address)],
      secretFile: cluster.secretFile,
    });
    await until(
      'the new node is added',
      async () => {
        const added = await hubCommand(first.dataDir, 'peer', 'add', `127.0.0.1:${port}`);
        return added.code === 0;
      },
      60_000,
    );
    newcomer = await starting;
    // Many entries have been shared since the `away` project last connected.
    const { token } = await registerClient(second.hub, 'busy');
    const session = await until('the client is known there', () =>
      openSession({ address: second.address, token }).catch(() => undefined),
    );
    for (let i = 0; i < 40; i++) {
      await session.publish(Array.from({ length: 50 }, (_, n) => published(`busy-${i}-${n}`, 'Busy. '.repeat(200))));
    }
    await session.close();
    for (const name of NAMES) succeeded(await project(name).ctx(['connection', 'sync']));
    const size = fs.statSync(path.join(first.dataDir, 'entries.jsonl')).size;
    for (const folder of [lagging.dataDir, dataDir]) {
      await until('it has the log', () => fs.statSync(path.join(folder, 'entries.jsonl')).size === size, 60_000);
    }
    await until('only the own file has it', () => all().length === 1, 60_000).catch(() => undefined);
    assert.deepEqual(all(), [file]);

    // Publishing the same entry again does not restore the text.
    const again = succeeded(await shop.ctx(['connection', 'publish', '--from', copy, '--json'])).stdout;
    assert.match(again, /"shared":1/);
    await until('only the own file has it again', () => all().length === 1, 60_000).catch(() => undefined);
    assert.deepEqual(all(), [file]);
    for (const { hub, dataDir: folder } of cluster.nodes) {
      await hub.stop();
      assert.match(succeeded(await hubCommand(folder, 'verify')).stdout, /: intact, /);
    }
  });
});
