/** A mirror serves the images that were pasted into its entries, under the rules for an ADR's. */

import assert from 'node:assert/strict';
import type { TextTargets } from '../../../core/model/protocol/web-api';
import { HELD_IMAGE } from '../../../hub/mirror/messages';
import { hubCommand } from '../../support/hub-log';
import { type HubProcess, registerClient, startHub } from '../../support/hub-process';
import { createPng, describeImage, formatIllustratedEntry, readImages, toImageUrl } from '../../support/images';
import { removeTempDirs } from '../../support/processes';
import { succeeded } from '../../support/projects';
import { secretSamples } from '../../support/secret-samples';
import { story } from '../../support/story';
import { newUpstream, type Upstream } from '../../support/upstream';
import { type PageVisitor, visitPage } from '../../support/web-ui-client';

const LEARNINGS = '.context/LEARNINGS.md';
const QUEUE = formatIllustratedEntry('queue', 'images/queue.png');
const CHART = '../../images/chart.png';

story("the images of a mirror's entries", function () {
  this.timeout(200_000);
  let hub: HubProcess;
  let upstream: Upstream;
  let token: string;
  let visitor: PageVisitor;

  const run = async (...args: string[]): Promise<string> => {
    const { stdout, stderr } = succeeded(await hubCommand(hub.dataDir, ...args));
    return stderr + stdout;
  };
  const merge = (files: Parameters<Upstream['merge']>[0]): Promise<string> => {
    upstream.merge(files);
    return run('mirror', '--now');
  };
  const readEntry = (sequence: number) => readImages(visitor, `/v1/entries/${sequence}`);
  const readGallery = () => readImages(visitor, '/v1/guide?project=shop&path=docs/gallery.md');
  async function findImageUrl(sequence: number, src: string): Promise<string> {
    const { images } = (await visitor.get(`/v1/entries/${sequence}`)).body as TextTargets;
    return toImageUrl(images?.page ?? assert.fail('It has no images'), src);
  }

  before(async () => {
    hub = await startHub({ args: ['--no-rate-limit'] });
    upstream = newUpstream('shop', {
      [LEARNINGS]: QUEUE,
      '.context/images/queue.png': createPng(1),
      '.context/images/chart.png': createPng(2),
      '.context/images/key.png': createPng(3),
      'docs/gallery.md': '# Gallery\n\n![](a.png) ![](b.png)\n',
      'docs/a.png': createPng(1),
      'docs/b.png': createPng(2),
    });
    ({ token } = await registerClient(hub, 'web'));
    visitor = await visitPage(hub.address, token);
  });
  after(async () => {
    await hub.kill9();
    removeTempDirs();
  });

  it('are published with --images, wherever the entry has its file', async () => {
    assert.match(await run('mirror', upstream.dir, '--guides', '--yes'), /Not published without --images: 3 images/);
    assert.deepEqual(await readEntry(1), {});
    await run('mirror', '--project', 'shop', '--images', '--yes');
    assert.deepEqual(await readEntry(1), { 'images/queue.png': '1 px' });
    await merge({ '.context/entries/decisions/chart.md': formatIllustratedEntry('chart', CHART) });
    assert.deepEqual(await readEntry(2), { [CHART]: '2 px' });
  });

  it('come only through an entry that shows them, and that the reader may read', async () => {
    assert.equal(await describeImage(visitor, await findImageUrl(1, 'images/chart.png')), 'HTTP 404');
    const limited = await registerClient(hub, 'limited');
    await run('client', 'grant', limited.clientId, '--types', 'decision');
    const limitedVisitor = await visitPage(hub.address, limited.token);
    assert.equal(await describeImage(limitedVisitor, await findImageUrl(1, 'images/queue.png')), 'HTTP 404');
    assert.equal(await describeImage(limitedVisitor, await findImageUrl(2, CHART)), '2 px');
  });

  it("stay while another entry in the same file is held back, whose own aren't published", async () => {
    const secret = `${formatIllustratedEntry('key', 'images/key.png')}${secretSamples(1)[0]?.text ?? ''}\n`;
    assert.match(await merge({ [LEARNINGS]: `${QUEUE}${secret}` }), /may contain a secret/);
    assert.match(await run('mirror', '--json'), /"images": ?\{\s*"enabled": ?true,\s*"count": ?4/);
    assert.deepEqual(await readEntry(1), { 'images/queue.png': '1 px' });
  });

  it('leave every page with a hidden entry, and return with it', async () => {
    const url = await findImageUrl(1, 'images/queue.png');
    await run('hide', '1');
    assert.equal(await describeImage(visitor, url), 'HTTP 404');
    assert.deepEqual(await readGallery(), { 'a.png': HELD_IMAGE, 'b.png': '2 px' });
    await run('unhide', '1');
    await run('mirror', '--now');
    assert.equal(await describeImage(visitor, url), '1 px');
  });

  it('are withheld with an entry that was hidden and deleted while images were off', async () => {
    await run('mirror', '--project', 'shop', '--no-images');
    await run('hide', '2');
    await merge({ '.context/entries/decisions/chart.md': undefined });
    await run('mirror', '--project', 'shop', '--images', '--yes');
    assert.deepEqual(await readGallery(), { 'a.png': '1 px', 'b.png': HELD_IMAGE });
  });

  it('stay withheld after a redaction, without the entry and after a restart, until they are released', async () => {
    await run('redact', '1');
    upstream.merge({ [LEARNINGS]: undefined });
    await hub.stop();
    hub = await startHub({ dataDir: hub.dataDir, args: ['--no-rate-limit'] });
    visitor = await visitPage(hub.address, token);
    await run('mirror', '--now');
    assert.equal((await readGallery())['a.png'], HELD_IMAGE);
    await run('mirror', '--allow', 'shop/docs/a.png');
    assert.equal((await readGallery())['a.png'], '1 px');
  });
});
