/** A cluster of 0.10.0 is upgraded, rolled back and upgraded again. Guides keep their lines, and held ones stay held. */

import { ENGINES, type MirrorNode, MirrorNodes } from '../support/mirror-nodes';
import { isPostgresHere } from '../support/postgres-server';
import { removeTempDirs, until } from '../support/processes';
import { unpackReleasedProgram } from '../support/released';
import { formatGuide } from '../support/served-guides';
import { story } from '../support/story';
import { newUpstream, type Upstream } from '../support/upstream';

const LINE = 'Our largest customer Vandelay is leaving at the end of this quarter.';
const OTHER_LINE = 'The spare badge lies under the walrus statue.';

const toPages = (text: string, ...names: string[]) =>
  Object.fromEntries(names.map((name) => [`docs/${name}.md`, formatGuide(`Page ${name}`, text)]));

for (const engine of ENGINES)
  story(`kept lines on three nodes of 0.10.0, on ${engine} (needs PostgreSQL for its part)`, function () {
    this.timeout(600_000);
    let nodes: MirrorNodes;
    let [first, second, third] = [] as unknown as [MirrorNode, MirrorNode, MirrorNode];
    let shop: Upstream;
    let released: string;

    async function restart(restarted: readonly MirrorNode[], program?: string): Promise<void> {
      for (const node of restarted) {
        await node.restart(program);
        await nodes.waitUntilHealthy();
      }
    }

    async function merge(runner: MirrorNode, text: string, name: string): Promise<void> {
      shop.merge(toPages(text, name));
      await runner.run('mirror', '--now');
    }

    before(async function () {
      if (engine === 'PostgreSQL' && !isPostgresHere) this.skip();
      released = unpackReleasedProgram('4a09717');
      nodes = await MirrorNodes.start(engine, { program: released });
      [first, second, third] = nodes.all;
      shop = newUpstream('shop', {
        ...toPages(LINE, 'redacted', 'a', 'b', 'c', 'd'),
        ...toPages(OTHER_LINE, 'hidden', 'e'),
      });
      await first.run('mirror', shop.dir, '--guides', '--yes');
      await first.run('redact', 'shop/docs/redacted.md');
      for (const text of ['', LINE]) await merge(first, text, 'a');
    });
    after(async () => {
      await (nodes as MirrorNodes | undefined)?.close();
      removeTempDirs();
    });

    it('work while only the runner is upgraded', async () => {
      await restart([first]);
      await merge(first, '', 'b');
      await nodes.waitForGuides('shop/b shop/c shop/d shop/e shop/hidden', [first]);
      await merge(first, LINE, 'b');
      await third.run('hide', 'shop/docs/hidden.md');
      await first.run('mirror', '--now');
      await nodes.waitForGuides('shop/c shop/d shop/e', [first]);
      // Version 0.10.0 publishes a line again if it has missed the commit without it.
      for (const node of [second, third])
        await until(
          'a follower has the kept lines',
          async () => (await nodes.listGuides(node)).endsWith('shop/c shop/d shop/e'),
          90_000,
        );
    });

    it('are the same with new indexes, once all nodes are upgraded', async () => {
      await restart([second, third]);
      await nodes.waitForGuides('shop/c shop/d shop/e');
    });

    it('include the lost ones again after a rollback, as the upgrade notes say', async () => {
      await restart(nodes.all, released);
      await nodes.waitForGuides('shop/a shop/b shop/c shop/d shop/e');
      for (const text of ['', LINE]) await merge(first, text, 'c');
      await nodes.waitForGuides('shop/a shop/b shop/d shop/e', [first]);
    });

    it('stay lost if 0.10.0 has seen them removed, when the nodes are upgraded again', async () => {
      await restart([third, second, first]);
      await first.run('mirror', '--now');
      await nodes.waitForGuides('shop/a shop/b shop/d shop/e');
      for (const flag of ['--no-guides', '--guides']) await second.run('mirror', '--project', 'shop', flag, '--yes');
      await nodes.waitForGuides('shop/a shop/b shop/d shop/e');
    });
  });
