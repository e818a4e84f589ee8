/** The recorded nodes of a hub lose no setting, hold or kept line of their mirrors in an upgrade. */

import assert from 'node:assert/strict';
import { ENGINES, type MirrorNode, MirrorNodes } from '../support/mirror-nodes';
import { isPostgresHere } from '../support/postgres-server';
import { removeTempDirs } from '../support/processes';
import type { Recording } from '../support/recording';
import { formatGuide } from '../support/served-guides';
import { story } from '../support/story';
import { type Files, formatAdr } from '../support/upstream';

const LINE = 'Our largest customer Vandelay is leaving at the end of this quarter.';

const toPage = (name: string, text = ''): Files => ({ [`docs/${name}.md`]: formatGuide(`Page ${name}`, text) });

for (const engine of ENGINES) {
  let nodes: MirrorNodes;
  let recording: Recording;
  let first: MirrorNode;
  let second: MirrorNode;
  let third: MirrorNode;

  const useRecording = (name: string): void => {
    before(async function () {
      if (engine === 'PostgreSQL' && !isPostgresHere) this.skip();
      ({ nodes, recording } = await MirrorNodes.upgrade(engine, name));
      [first, second, third] = nodes.all;
    });
    after(async () => {
      await (nodes as MirrorNodes | undefined)?.close();
      removeTempDirs();
    });
  };

  story(`kept lines that only a guide index has, on ${engine} (needs PostgreSQL for its part)`, function () {
    this.timeout(600_000);
    useRecording('kept-lines');

    it('stay, and a lost one stays lost', async () => {
      await first.run('mirror', '--now');
      await nodes.waitForGuides('shop/b shop/c shop/d shop/e shop/hidden');
    });

    it('are lost once they leave the file', async () => {
      for (const text of ['', LINE]) {
        recording.openUpstream('shop').merge(toPage('b', text));
        await first.run('mirror', '--now');
      }
      await third.run('hide', 'shop/docs/hidden.md');
      await first.run('mirror', '--now');
      await nodes.waitForGuides('shop/c shop/d shop/e');
    });

    it('are the same with new indexes', async () => {
      for (const flag of ['--no-guides', '--guides']) await second.run('mirror', '--project', 'shop', flag, '--yes');
      await nodes.waitForGuides('shop/c shop/d shop/e');
    });
  });

  story(`mirrors that only their own nodes know, on ${engine} (needs PostgreSQL for its part)`, function () {
    this.timeout(600_000);
    useRecording('node-mirrors');

    it('are shared with their holds and releases, and not with the stale settings of a former runner', async () => {
      await nodes.waitForGuides('shop/a shop/c shop/d shop/key web/a web/c web/d');
    });

    it('are taken over from a node that is down, which then stays out', async () => {
      await first.kill();
      // The recorded consent covers only the pages that the first pass has listed, also on the next runner.
      recording.openUpstream('shop').merge({ ...toPage('e'), 'docs/a.md': undefined });
      await nodes.skipSilence();
      await third.run('hide', 'shop/docs/c.md');
      await third.run('redact', 'web/docs/c.md');
      await nodes.waitForGuides('shop/d shop/key web/a web/d');
      await first.restart();
      await nodes.waitForGuides('shop/d shop/key web/a web/d');
      assert.equal((await first.run('mirror')).match(/Runs on node/g)?.length, 2);
    });

    it('publish each ADR once', async () => {
      for (const name of ['shop', 'web'])
        recording.openUpstream(name).merge({ 'docs/adr/0002-rest.md': formatAdr('Use REST') });
      await third.run('mirror', '--now');
      const titles = (await nodes.readLog()).match(/(?<="content":"[^"]*?)Use (?:cron|REST)(?=\\n)/g);
      assert.deepEqual(titles?.sort(), ['Use REST', 'Use REST', 'Use cron', 'Use cron']);
    });
  });
}
