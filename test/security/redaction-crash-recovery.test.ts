/**
 * T16: if a single hub or cluster node is killed at any step of a redaction, it finishes the redaction when it
 * restarts.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { sameLogs, whoLeads } from '../support/cluster-clients';
import { startCluster, type ClusterNode } from '../support/cluster-processes';
import { diskFaults, diskFaultsImpossible, type DiskFaults } from '../support/faults/disk-faults';
import { filesWith } from '../support/files-with';
import { backupTarget, hubCommand, logFile, publishEach, published } from '../support/hub-log';
import { registerClient, startHub, type HubProcess } from '../support/hub-process';
import { removeTempDirs, tempDir, until } from '../support/processes';
import { succeeded } from '../support/projects';
import { fullScale } from '../support/scale';

const TITLE = 'The harbor master ';
const SECRET = 'sleeps at noon';

/** The state that a killed hub left on its disk. */
interface Left {
  /** Whether `entries.redacting` lists unfinished work. */
  readonly underWay: boolean;
  /** How much of the redacted text remains in the log. */
  readonly log: 'all' | 'half' | 'nothing';
  readonly raftLog: boolean;
}

interface Step {
  readonly name: string;
  /** See disk-faults.c. */
  readonly fault: string;
  readonly left: Left;
}

const MARKED: Step = {
  name: 'the mark is durable',
  fault: 'kill-write entries.redacting',
  left: { underWay: false, log: 'all', raftLog: true },
};
const HALF: Step = {
  name: 'half of the text is blank',
  fault: 'kill-blank entries.jsonl',
  left: { underWay: true, log: 'half', raftLog: true },
};
const BLANK: Step = {
  name: 'the text is blank, and the Raft log has it',
  fault: 'kill-remove raft/log',
  left: { underWay: true, log: 'nothing', raftLog: true },
};
const PURGED: Step = {
  name: 'no file has the text',
  fault: 'kill-remove entries.redacting',
  left: { underWay: true, log: 'nothing', raftLog: false },
};
const DONE: Step = {
  name: 'all is done, and nobody was told',
  fault: 'kill-removed entries.redacting',
  left: { underWay: false, log: 'nothing', raftLog: false },
};

function leftIn(dataDir: string, id: string): Left {
  const log = fs.readFileSync(logFile(dataDir), 'utf8');
  assert.match(log, new RegExp(`"type":"mark".*"ids":\\["${id}"\\]`), 'the mark is in the log');
  const has = (text: string): boolean => log.includes(text);
  const remains = has(SECRET) ? 'half' : 'nothing';
  return {
    underWay: fs.existsSync(path.join(dataDir, 'entries.redacting')),
    log: has(TITLE) ? 'all' : remains,
    raftLog: filesWith(dataDir, SECRET).some((file) => file.startsWith(`raft${path.sep}`)),
  };
}

/** A single hub or a cluster node. */
interface Target {
  readonly dataDir: string;
  readonly disk: DiskFaults;
  hub: HubProcess;
  readonly restart: () => Promise<HubProcess>;
}

/**
 * Kills the hub at the given step of a redaction.
 * @param asked the data directory of the node that receives the request
 */
async function killAt({ fault, left }: Step, target: Target, asked: string, id: string): Promise<void> {
  target.disk.command(fault);
  // The kill can make the command fail. If it failed before that, nothing was redacted, and only its output says why.
  const { code, stderr } = await hubCommand(asked, 'redact', `shop/${id}`);
  await until(`the fault kills it (the command exited with ${code}: ${stderr})`, target.disk.happened, 30_000);
  assert.equal((await target.hub.process.finished).signal, 'SIGKILL');
  const { raftLog, ...own } = leftIn(target.dataDir, id);
  assert.deepEqual({ ...own, raftLog }, left);
}

/** Checks that offline commands treat the unfinished redaction as finished. */
async function isSoundAsItIs({ dataDir }: Target): Promise<void> {
  assert.match(succeeded(await hubCommand(dataDir, 'verify')).stdout, /: intact, /);
  const target = backupTarget();
  succeeded(await hubCommand(dataDir, 'backup', target));
  assert.deepEqual(filesWith(target, SECRET), []);
}

async function isFinished(target: Target, id: string): Promise<void> {
  target.hub = await target.restart();
  await until('no file has the text', () => filesWith(target.dataDir, SECRET).length === 0, 30_000);
  await until('nothing is under way', () => !leftIn(target.dataDir, id).underWay, 30_000);
  // The caller got no response, so it retries. A node may have to find the leader first.
  const again = await until(
    'it answers',
    async () => {
      const done = await hubCommand(target.dataDir, 'redact', `shop/${id}`);
      return done.code === 69 ? undefined : done;
    },
    30_000,
  );
  assert.match(succeeded(again).stdout, /^Redacted 1 /);
  await target.hub.stop();
  assert.match(succeeded(await hubCommand(target.dataDir, 'verify')).stdout, /: intact, /);
}

describe('T16: a hub killed during a redaction', function () {
  this.timeout(240_000);
  before(function () {
    const why = diskFaultsImpossible();
    if (why === undefined) return;
    console.log(`      NOT RUN: ${why}`);
    this.skip();
  });
  after(removeTempDirs);

  describe('a single hub', () => {
    let target: Target;
    let token = '';
    before(async () => {
      const folder = tempDir('ctx-hub');
      const dataDir = path.join(folder, 'data');
      const disk = diskFaults(folder);
      const restart = (): Promise<HubProcess> => startHub({ dataDir, env: disk.env });
      target = { dataDir, disk, restart, hub: await restart() };
      ({ token } = await registerClient(target.hub, 'shop'));
    });

    for (const [at, step] of [MARKED, HALF, PURGED, DONE].entries()) {
      it(`killed when ${step.name}: the next start finishes it`, async () => {
        const id = `leaked-${at}`;
        await publishEach(target.hub, token, [published(id, `${id} ${TITLE}${SECRET}`)]);
        // A clean shutdown writes the index, which must not contain the redacted text.
        await target.hub.stop();
        target.hub = await target.restart();
        const index = path.join(target.dataDir, 'entries.index');
        assert.ok(fs.existsSync(index));
        await killAt({ ...step, left: { ...step.left, raftLog: false } }, target, target.dataDir, id);
        assert.equal(fs.existsSync(index), step === MARKED);
        await isSoundAsItIs(target);
        if (step === HALF) succeeded(await hubCommand(target.dataDir, 'repair', '--quarantine'));
        await isFinished(target, id);
        target.hub = await target.restart();
      });
    }
  });

  describe('a node in a three-node cluster', () => {
    let nodes: readonly (ClusterNode & Target)[] = [];
    let token = '';
    before(async () => {
      const disks = new Map<string, DiskFaults>();
      const cluster = await startCluster(3, [], (folder) => {
        const disk = diskFaults(folder);
        disks.set(folder, disk);
        return disk.env;
      });
      nodes = cluster.nodes.map((node) => {
        const disk = disks.get(path.dirname(node.dataDir));
        assert.ok(disk !== undefined);
        return Object.assign(node, { disk });
      });
      ({ token } = await registerClient((await whoLeads(nodes)).hub, 'shop'));
    });

    for (const [at, step] of [MARKED, HALF, BLANK, PURGED, DONE].entries()) {
      // At small scale, the steps alternate between the two roles.
      for (const role of (['leader', 'follower'] as const).filter((_, index) => fullScale || index === at % 2)) {
        it(`the ${role} is killed when ${step.name}: its next start finishes it`, async () => {
          const id = `leaked-${at}-${role}`;
          const leader = await whoLeads(nodes);
          await publishEach(leader.hub, token, [published(id, `${id} ${TITLE}${SECRET}`)]);
          await sameLogs(nodes);
          const [follower, other] = nodes.filter((node) => node !== leader);
          assert.ok(follower !== undefined && other !== undefined);
          const target = role === 'leader' ? leader : follower;
          await killAt(step, target, other.dataDir, id);
          await isSoundAsItIs(target);
          await isFinished(target, id);
          await target.restart();
          for (const { dataDir } of nodes) assert.deepEqual(filesWith(dataDir, SECRET), []);
        });
      }
    }
  });
});
