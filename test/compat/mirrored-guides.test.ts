/** An upgrade publishes no page or image that the operator hasn't agreed to, and no line that was erased. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { HELD_IMAGE } from '../../hub/mirror/messages';
import { FakeOrganization } from '../support/code-host/fake-organization';
import { type HubProcess, registerClient } from '../support/hub-process';
import { readImages } from '../support/images';
import { removeTempDirs } from '../support/processes';
import { Recording } from '../support/recording';
import { formatGuide, listServedGuides } from '../support/served-guides';
import { formatAdr } from '../support/upstream';
import { visitPage } from '../support/web-ui-client';

const LINE = 'Start the storefront before the workers.';
/** Version 0.10.0 read this without its middle, so only that reading has the erased line. */
const SPLIT_LINE = 'Initech owes %%time and %%money to us.';

async function readPageImages(hub: HubProcess, url: string): Promise<Record<string, string>> {
  const { token } = await registerClient(hub, 'image-reader');
  return readImages(await visitPage(hub.address, token), url);
}

/** Serves the recorded repositories at a new address, and gives the hub that address and a token. */
async function serveOrganization(acme: FakeOrganization, recording: Recording<{ serverUrl: string }>): Promise<void> {
  await acme.host.start(false);
  acme.fillerCount = 0;
  for (const [index, name] of ['web', 'handbook'].entries()) {
    const upstream = recording.openUpstream(name);
    acme.serve({ id: index + 1, upstream, name, visibility: 'public', isArchived: false, isFork: false });
  }

  fs.writeFileSync(recording.path('token'), acme.createToken());
  for (const name of ['mirrors.json', 'organizations.json']) {
    const file = recording.path(`hub/${name}`);
    fs.writeFileSync(file, fs.readFileSync(file, 'utf8').replaceAll(recording.values.serverUrl, acme.host.serverUrl));
  }
}

describe('recorded mirrors with guides', () => {
  const acme = new FakeOrganization('github');

  afterEach(removeTempDirs);
  after(() => acme.host.stop());

  it('keep their releases, and their paths until the operator repeats --guides', async () => {
    const recording = await Recording.unpack<{ serverUrl: string }>('chosen-guides');
    await serveOrganization(acme, recording);
    const hub = await recording.startHub();
    const mirror = (...options: string[]): Promise<string> => recording.operate('mirror', ...options);
    const listServed = async (): Promise<string> => (await listServedGuides(hub)).replaceAll('.md', '');
    const agreed = 'shop/docs/a shop/docs/discontinued/b shop/docs/kept shop/docs/key shop/docs/line web/docs/a';

    const report = await mirror('--now');
    assert.equal(await listServed(), agreed);
    assert.match(report, /reads 2 more pages as guides.*--project shop --guides/);
    assert.match(report, /reads 1 more page of these mirrors, and the pages of 1 more repository.*--org \S+ --guides/);

    // Neither other options nor a later page or repository count as consent.
    recording.openUpstream('shop').merge({ 'docs/new.md': formatGuide('Apples') });
    acme.create('late', {
      'docs/a.md': formatGuide('Apples'),
      'alerts/c.md': formatGuide('Apples'),
      'docs/adr/0001-late.md': formatAdr('Late'),
    });
    await mirror(recording.getRemoteUrl('shop'), '--yes');
    await mirror('--org', acme.url, '--yes');
    assert.equal(await listServed(), `late/docs/a ${agreed}`);

    await mirror('--project', 'shop', '--guides', '--yes');
    await mirror('--org', acme.url, '--guides', '--yes');
    assert.equal(
      await listServed(),
      'handbook/benefits/e late/alerts/c late/docs/a shop/alerts/c shop/docs/a shop/docs/kept shop/docs/key shop/docs/line shop/docs/new shop/docs/tasks/d web/alerts/c web/docs/a',
    );
    assert.doesNotMatch(await mirror(), /now reads/);
  });

  it('publish no page that they left out, until the operator adds it', async () => {
    const recording = await Recording.unpack('omitted-guides');
    const hub = await recording.startHub();
    await recording.operate('mirror', '--now');
    assert.equal(await listServedGuides(hub), 'shop/docs/start.md');

    await recording.operate('mirror', '--project', 'shop', '--add-guides', 'docs/contracts', '--yes');
    assert.equal(await listServedGuides(hub), 'shop/docs/contracts/basket.md shop/docs/start.md');
  });

  it('hold a page back if either reading has erased text, and keep only the lines that readers had', async () => {
    const recording = await Recording.unpack('guide-readings');
    const hub = await recording.startHub();
    const listServed = async (): Promise<string> => (await listServedGuides(hub)).replaceAll(/shop\/docs\/|\.\S+/g, '');
    const report = await recording.operate('mirror', '--now');
    assert.equal(await listServed(), 'kept-split kept');
    // Its lines are too short to be remembered, so only the hash of the whole page shows that it wasn't cleaned.
    assert.match(report, /pin\.md.*Once it is cleaned/);

    // The stored document is now of the new reading, and an edit elsewhere loses no kept line.
    const shop = recording.openUpstream('shop');
    shop.merge({ 'docs/kept-split.md': formatGuide('Kept split', `${SPLIT_LINE}\n\nAsk us.`) });
    await recording.operate('mirror', '--allow', 'shop/docs/owner.md');
    await recording.operate('mirror', '--now');
    assert.equal(await listServed(), 'kept-split kept owner');
  });

  it('keep a line without an index, as after a restore, unless it has left the file and come back', async () => {
    const recording = await Recording.unpack('kept-lines');
    const shop = recording.openUpstream('shop');
    shop.merge({
      'docs/edited.md': formatGuide('Page edited', `${LINE}\n\nAsk first.`),
      'docs/reverted.md': formatGuide('Page reverted'),
    });
    shop.merge({ 'docs/reverted.md': formatGuide('Page reverted', LINE) });
    fs.rmSync(recording.path('hub/guides'), { recursive: true });

    const hub = await recording.startHub();
    await recording.operate('mirror', '--now');
    assert.equal(await listServedGuides(hub), 'shop/docs/edited.md');
  });

  it('have no images until --images, and then withhold those of hidden and redacted guides', async () => {
    const recording = await Recording.unpack('guides-without-images');
    const hub = await recording.startHub();
    const readAll = async () => Object.values(await readPageImages(hub, '/v1/guide?project=shop&path=docs/all.md'));
    await recording.operate('mirror', '--now');
    assert.deepEqual(await readAll(), []);

    await recording.operate('mirror', '--project', 'shop', '--images', '--yes');
    assert.deepEqual(await readAll(), [HELD_IMAGE, HELD_IMAGE, '3 px']);
  });

  it("publish the images of entries only once --images is repeated, because it meant guides' images", async () => {
    const recording = await Recording.unpack('guide-images');
    const hub = await recording.startHub();
    const mirror = (...options: string[]): Promise<string> => recording.operate('mirror', ...options);
    await mirror('--now');
    assert.match(await mirror(), /Not published until you repeat --images: the images of 1 entry/);
    await mirror('--project', 'shop', '--guides', '--yes');
    assert.match(await mirror(recording.getRemoteUrl('shop'), '--images', '--dry-run'), /Publishes 2 images/);
    assert.deepEqual(await readPageImages(hub, '/v1/entries/1'), {});
    assert.deepEqual(await readPageImages(hub, '/v1/guide?project=shop&path=docs/gallery.md'), { 'a.png': '1 px' });

    await mirror('--project', 'shop', '--images', '--yes');
    assert.deepEqual(await readPageImages(hub, '/v1/entries/1'), { 'images/queue.png': '1 px' });
  });
});
