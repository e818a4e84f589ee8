/**
 * Runs some of the real-cluster scenarios without root, using TCP proxies between the nodes to inject faults (FM-13,
 * FM-14, FM-19, FM-31).
 */

import assert from 'node:assert/strict';
import { partitions } from '../../fault-injection/real-clusters/partitions';
import { processes } from '../../fault-injection/real-clusters/processes';
import { Tally } from '../../fault-injection/real-clusters/scenario';
import { proxyNetwork } from '../../support/cluster-lab/proxies';
import { removeTempDirs } from '../../support/processes';

const CHOSEN: readonly string[] = [
  '3 nodes: the leader is isolated',
  '3 nodes: all packets from the leader are dropped',
  '3 nodes: kill -9 of the leader',
];

describe('a cluster of three behind proxies', function () {
  this.timeout(300_000);
  const tally = new Tally();
  after(removeTempDirs);

  for (const title of CHOSEN) {
    const scenario = [...partitions, ...processes].find((candidate) => candidate.title === title);
    it(title, () => tally.play(scenario ?? assert.fail('no scenario has this title'), proxyNetwork));
  }

  it('ran all selected scenarios', () => {
    if (tally.scenarios !== CHOSEN.length) throw new Error(`${tally.scenarios} scenarios of ${CHOSEN.length}`);
  });
});
