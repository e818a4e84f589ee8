/**
 * A node whose Raft log is missing acknowledged entries refuses to start, so it never gets to vote (thesis §3.8,
 * FM-23). The node can detect the loss from the watermark, an applied line, the client records or a snapshot.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { HubError } from '../../../../../core/base/errors';
import type { Disk, DiskFile } from '../../../../../hub/data-dir/disk';
import { freePorts } from '../../../../support/cluster-processes';
import { entry, publish, record } from '../../../../support/entries';
import { LabNode } from '../../../../support/lab-node';
import { removeTempDirs, tempDir, until } from '../../../../support/processes';

const BATCHES = 8;

describe('a truncated Raft log', () => {
  let nodes: readonly LabNode[];
  let peers: readonly string[];
  let count = 0;

  beforeEach(async () => {
    const parent = tempDir('ctx-lost-log');
    nodes = (await freePorts(3)).map((port) => new LabNode(parent, port));
    peers = nodes.map(({ address }) => address);
    await Promise.all(nodes.map((node) => node.open(peers)));
  });
  afterEach(async () => {
    await Promise.all(nodes.map((node) => node.close()));
    await Promise.all(nodes.map(({ faults }) => faults.closeFiles()));
  });
  after(removeTempDirs);

  const isLeader = ({ opened }: LabNode): boolean => opened?.engine.status().role === 'leader';
  const leader = (): Promise<LabNode> => until('a node leads', () => nodes.find(isLeader), 60_000);

  async function publishSome(batches = BATCHES): Promise<void> {
    for (let i = 0; i < batches; i++) {
      await until(
        'it is stored',
        async () => {
          const answer = await (await leader()).engine.propose(publish(entry(`e-${++count}`))).catch(() => undefined);
          return answer?.kind === 'published';
        },
        60_000,
      );
    }
  }

  const head = ({ opened }: LabNode): number => opened?.engine.head().sequence ?? -1;

  /** Returns a follower that has all entries. */
  async function follower(): Promise<LabNode> {
    const ahead = head(await leader());
    return until('a follower has it all', () => nodes.find((node) => !isLeader(node) && head(node) >= ahead), 60_000);
  }

  /** Simulates kill -9: data passed to the OS survives, and no watermark is written. */
  async function kill(node: LabNode): Promise<void> {
    node.faults.die();
    await node.close();
    node.faults.revive();
  }

  const segments = ({ folder }: LabNode): readonly string[] => {
    const log = path.join(folder, 'raft', 'log');
    return fs
      .readdirSync(log)
      .toSorted()
      .map((name) => path.join(log, name));
  };

  /** Removes the last entry and any records after it, such as a new leader's no-op. */
  function cutLastEntry(node: LabNode): void {
    const file = segments(node).at(-1) ?? '';
    const at = fs.readFileSync(file).lastIndexOf(`"e-${count}"`);
    assert.ok(at > 0, 'the last segment has the last entry');
    fs.truncateSync(file, at);
  }

  const meta = ({ folder }: LabNode): string => fs.readFileSync(path.join(folder, 'meta.json'), 'utf8');
  const watermark = (node: LabNode): number =>
    (JSON.parse(meta(node)) as { watermark: { sequence: number } }).watermark.sequence;

  async function refusedTwice(node: LabNode, sign: RegExp): Promise<void> {
    for (const time of ['at first', 'and again']) {
      await assert.rejects(
        node.open(peers),
        (error) =>
          error instanceof HubError &&
          error.code === 'bad_data' &&
          /lost acknowledged data.*peer remove.*peer add/.test(error.message) &&
          sign.test(error.message),
        time,
      );
    }
  }

  it('is detected from an applied line', async () => {
    await publishSome();
    const node = await follower();
    await kill(node);
    const lines = node.log().split('\n').length - 1;
    assert.ok(watermark(node) < lines, 'there are lines behind the watermark');
    cutLastEntry(node);
    await refusedTwice(node, new RegExp(`does not contain "alpha/e-${lines}"`));
    assert.equal(node.log().split('\n').length - 1, lines, 'nothing was changed');
  });

  it('is detected from the watermark', async () => {
    await publishSome();
    const node = await follower();
    await node.close();
    cutLastEntry(node);
    await refusedTwice(node, /but this node had applied entry \d+/);
  });

  it('is detected from the client records', async () => {
    await publishSome(1);
    const client = record('1');
    const answer = await (await leader()).engine.propose({ kind: 'register', record: client });
    assert.equal(answer.kind, 'registered');
    const node = await until(
      'a follower knows the client',
      () =>
        nodes.find(
          (candidate) => !isLeader(candidate) && candidate.opened?.engine.clients.find(client.id) !== undefined,
        ),
      60_000,
    );
    await kill(node);
    const file = segments(node).at(-1) ?? '';
    // Remove only the registration from the Raft log.
    fs.truncateSync(file, fs.readFileSync(file).lastIndexOf('"register"'));
    await refusedTwice(node, /clients\.json was written at entry \d+/);
  });

  it('is detected after a snapshot was installed and recorded in the Raft log', async () => {
    const node = await follower();
    await node.close();
    // Publish more entries than a leader retains.
    await publishSome(40);
    await node.open(peers);
    await until('it has caught up by a snapshot', () => meta(node).includes('"installed"'), 60_000);
    await kill(node);
    await node.open(peers);
    // Publish few enough entries that no second snapshot is needed.
    await publishSome(2);
    await until('it follows', () => head(node) === 42, 60_000);
    await node.close();
    assert.ok(!meta(node).includes('"installed"'));
    cutLastEntry(node);
    await refusedTwice(node, /lost acknowledged data/);
  });

  it('is not reported for lines from an incomplete snapshot', async () => {
    const node = await follower();
    await node.close();
    await publishSome(40);
    const lines = (await leader()).log().split('\n').slice(0, 20);
    // Simulate a crash during snapshot installation by writing the start marker and only half of the lines.
    const begun = JSON.parse(meta(node)) as { raft: Record<string, unknown>; closed: boolean; checksum?: string };
    begun.raft['snapshot'] = 'begun';
    begun.closed = false;
    delete begun.checksum;
    fs.writeFileSync(path.join(node.folder, 'meta.json'), JSON.stringify(begun));
    fs.writeFileSync(path.join(node.folder, 'entries.jsonl'), `${lines.join('\n')}\n`);
    await node.open(peers);
    await until('it has caught up', () => head(node) === 40, 60_000);
  });

  it('is distinguishable from a snapshot, which writes a marker before its first line', async () => {
    const node = await follower();
    await node.close();
    await publishSome(40);
    let mark: unknown;
    const { disk } = node.faults;
    const open: Disk['open'] = async (file, mode) => {
      const opened = await disk.open(file, mode);
      if (!file.endsWith('entries.jsonl')) return opened;
      const write: DiskFile['write'] = (bytes, position) => {
        mark ??= (JSON.parse(meta(node)) as { raft: { snapshot?: unknown } }).raft.snapshot;
        return opened.write(bytes, position);
      };
      return { ...opened, write };
    };
    await node.open(peers, { disk: { ...disk, open } });
    await until('it has caught up', () => head(node) === 40, 60_000);
    assert.equal(mark, 'begun');
  });
});
