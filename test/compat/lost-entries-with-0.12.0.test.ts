/** A node of 0.12.0 would apply a placeholder for a lost entry differently, and its log would then diverge. */

import assert from 'node:assert/strict';
import { openSession } from '../../core/client/transport/hub-session';
import { MirrorNodes } from '../support/mirror-nodes';
import { removeTempDirs, until } from '../support/processes';
import { unpackReleasedProgram } from '../support/released';

describe('a retraction of a lost entry, on nodes of 0.12.0 (needs Git history)', function () {
  this.timeout(180_000);
  let nodes: MirrorNodes;

  async function retractAgain(): Promise<unknown> {
    const session = await openSession({ address: nodes.all[0].hub.address, token: nodes.token });
    return session
      .request({ kind: 'retract_again', id: 'door', type: 'learning' }, 'marked')
      .finally(() => session.close());
  }

  after(async () => {
    await (nodes as MirrorNodes | undefined)?.close();
    removeTempDirs();
  });

  it('waits until every node is upgraded', async () => {
    nodes = await MirrorNodes.start('Raft', { program: unpackReleasedProgram('f6ba083') });
    for (const node of nodes.all) {
      await node.restart();
      await nodes.waitUntilHealthy();
      if (node !== nodes.all.at(-1)) await assert.rejects(retractAgain(), { code: 'unsupported_version' });
    }
    await until('the hub takes it', () => retractAgain().catch(() => undefined), 60_000);
  });
});
