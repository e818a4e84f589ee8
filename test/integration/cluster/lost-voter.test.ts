/**
 * Tests a voter whose disk has lost acknowledged entries (thesis §3.8, FM-23). The leader makes the voter shut down,
 * and the voter never votes again, even after the leader changes.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { publishAnywhere, whoLeads } from '../../support/cluster-clients';
import { sharedCluster, type ClusterNode } from '../../support/cluster-processes';
import { endedStart, published, readJson } from '../../support/hub-log';
import { registerClient } from '../../support/hub-process';
import { copyWithModes, until, type Finished } from '../../support/processes';

describe('a voter whose data directory is rolled back', () => {
  const cluster = sharedCluster(3);

  const startOf = (node: ClusterNode, until?: RegExp): Promise<Finished> => {
    const port = String(node.hub.port);
    return endedStart(node.dataDir, ['--port', port, '--cluster-secret-file', cluster.secretFile], until);
  };

  it('is stopped by the leader, and refuses every later start, even after that leader is gone', async () => {
    const leader = await whoLeads(cluster.nodes);
    const { token } = await registerClient(leader.hub, 'alpha', 'ada@laptop');
    const [voter, other] = cluster.nodes.filter((node) => node !== leader);
    assert.ok(voter !== undefined && other !== undefined);
    await publishAnywhere([leader], token, published('before'));
    await voter.hub.stop();
    const old = path.join(cluster.folder, 'old');
    copyWithModes(voter.dataDir, old);
    await voter.restart();
    for (const id of ['later-1', 'later-2']) await publishAnywhere([leader], token, published(id));
    await until('the voter has them', () =>
      fs.readFileSync(path.join(voter.dataDir, 'entries.jsonl')).includes('later-2'),
    );
    await voter.hub.stop();
    fs.rmSync(voter.dataDir, { recursive: true });
    copyWithModes(old, voter.dataDir);
    // The node may serve clients briefly, until it receives the leader's first message.
    const ended = await startOf(voter, /lost acknowledged data/);
    assert.match(ended.stderr, /this node had acknowledged entry \d+\. This node lost acknowledged data/);
    assert.match(String(readJson(path.join(voter.dataDir, 'raft', 'node.json'))['lost']), /had acknowledged entry/);

    // The voter must refuse to start even when there is no leader. Otherwise, the voter and the remaining node would
    // form a majority and could elect a leader that lacks the acknowledged entries.
    await leader.hub.kill9();
    for (const time of ['first', 'again']) {
      const { code, stderr, stdout } = await startOf(voter);
      assert.equal(code, 65, `${time}: ${stdout}${stderr}`);
      assert.match(
        stderr,
        /acknowledged entry \d+\. This node lost acknowledged data.*ctx hub peer remove.*ctx hub peer add/,
      );
    }
    await leader.restart();
    assert.equal((await startOf(voter)).code, 65);
  });
});
