/** Nodes that each run mirrors are upgraded, rolled back and upgraded again, and lose no setting or hold. */

import assert from 'node:assert/strict';
import { ENGINES, type MirrorNode, MirrorNodes } from '../support/mirror-nodes';
import { isPostgresHere } from '../support/postgres-server';
import { removeTempDirs } from '../support/processes';
import { unpackReleasedProgram } from '../support/released';
import { secretSamples } from '../support/secret-samples';
import { formatGuide } from '../support/served-guides';
import { story } from '../support/story';
import { formatAdr, newUpstream, type Upstream } from '../support/upstream';

const toPages = (...names: string[]) =>
  Object.fromEntries(names.map((name) => [`docs/${name}.md`, formatGuide(`Page ${name}`)]));

for (const engine of ENGINES)
  story(`mirrors on two nodes of 0.9.0, on ${engine} (needs PostgreSQL for its part)`, function () {
    this.timeout(600_000);
    let nodes: MirrorNodes;
    let [first, second, third] = [] as unknown as [MirrorNode, MirrorNode, MirrorNode];
    let [shop, web] = [] as unknown as [Upstream, Upstream];
    let released: string;
    let mergeCount = 0;

    /** Restarts one node at a time, and merges a record before each. */
    async function restartAll(program?: string): Promise<void> {
      for (const node of nodes.all) {
        mergeCount++;
        for (const upstream of [shop, web])
          upstream.merge({ [`docs/adr/${1000 + mergeCount}-step.md`]: formatAdr(`Take step ${mergeCount}`) });
        await node.restart(program);
        await nodes.waitUntilHealthy();
      }
    }

    async function assertEveryMergeArrived(): Promise<void> {
      const titles = (await nodes.readLog()).match(/"content":"[^"]*?Take step \d+/g) ?? [];
      assert.equal(titles.length, 2 * mergeCount);
    }

    before(async function () {
      if (engine === 'PostgreSQL' && !isPostgresHere) this.skip();
      released = unpackReleasedProgram('19596d6');
      nodes = await MirrorNodes.start(engine, { program: released });
      [first, second, third] = nodes.all;
      const record = { 'docs/adr/0001-cron.md': formatAdr('Use cron') };
      const key = { 'docs/key.md': formatGuide('Keys', secretSamples(1)[0]?.text) };
      shop = newUpstream('shop', { ...record, ...key, ...toPages('a', 'b', 'c', 'd') });
      web = newUpstream('web', { ...record, ...toPages('a', 'b', 'c', 'd') });
      // The third node keeps the stale settings of a former runner.
      await third.run('mirror', shop.dir, '--no-guides', '--yes');
      await first.run('mirror', shop.dir, '--project', 'shop', '--guides', '--yes');
      await second.run('mirror', web.dir, '--guides', '--yes');
      await first.run('mirror', '--allow', 'shop/docs/key.md');
      await first.run('redact', 'shop/docs/b.md');
      await second.run('hide', 'web/docs/b.md');
    });
    after(async () => {
      await (nodes as MirrorNodes | undefined)?.close();
      removeTempDirs();
    });

    it('are shared once the last node is upgraded', async () => {
      await first.restart();
      await first.waitFor(/until these nodes are upgraded/, 'status');
      await nodes.waitForGuides('shop/a shop/c shop/d shop/key ?web', [first]);
      for (const command of [
        ['hide', 'web/docs/a.md'],
        ['mirror', '--project', 'web', '--no-guides'],
      ])
        await assert.rejects(first.run(...command), /on the node that runs the mirror/);
      await restartAll();
      await nodes.waitForGuides('shop/a shop/c shop/d shop/key web/a web/c web/d');
    });

    it('are taken over from a node that is down, which then stays out', async () => {
      await first.kill();
      shop.merge(toPages('e'));
      await nodes.skipSilence();
      await third.run('hide', 'shop/docs/c.md');
      await third.run('redact', 'web/docs/c.md');
      await nodes.waitForGuides('shop/a shop/d shop/e shop/key web/a web/d');
      await first.restart();
      await nodes.waitForGuides('shop/a shop/d shop/e shop/key web/a web/d');
      assert.equal((await first.run('mirror')).match(/Runs on node/g)?.length, 2);
      await third.run('mirror', '--now');
      await second.run('mirror', web.dir, '--yes');
    });

    it('stay on their nodes after a rollback, with every hold', async () => {
      assert.match(await first.run('prepare-rollback'), /^Prepared/);
      await restartAll(released);
      for (const node of [second, third]) await node.run('mirror', '--now');
      await nodes.waitForGuides('?shop ?web', [first]);
      await nodes.waitForGuides('web/a web/d ?shop', [second]);
      await nodes.waitForGuides('shop/a shop/d shop/e shop/key ?web', [third]);
      await assertEveryMergeArrived();
    });

    it('keep what was changed with 0.9.0 when they are upgraded again', async () => {
      await third.run('unhide', 'shop/docs/c.md');
      await third.run('redact', 'shop/docs/d.md');
      await second.run('hide', 'web/docs/d.md');
      await second.run('mirror', newUpstream('api', toPages('a')).dir, '--guides', '--yes');
      await restartAll();
      await nodes.waitForGuides('api/a shop/a shop/c shop/e shop/key web/a');
      await first.run('mirror', '--now');
      await nodes.waitForGuides('api/a shop/a shop/c shop/e shop/key web/a');
      await assertEveryMergeArrived();
    });
  });
