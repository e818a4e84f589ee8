/** A node that follows a mirror never serves a guide that the runner keeps from readers. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { findListed } from '../../../hub/commands/mirror-allow';
import { MirrorGuideMarker } from '../../../hub/mirror/mark-guides';
import { ALL_GUIDES } from '../../../hub/state/guide-holds';
import { hasGit, removeTempDirs } from '../../support/processes';
import { secretSamples } from '../../support/secret-samples';
import { formatGuide } from '../../support/served-guides';
import { formatAdr, newUpstream, type Upstream } from '../../support/upstream';
import { type Runner, startRunners } from './runners';

const excluding = (folder: string) => ({ '.context/project.yml': `name: shop\nexcludeGuides:\n  - ${folder}/**\n` });
const LINE = 'Our largest customer is leaving at the end of this quarter.';
const SALARIES = formatGuide('Salaries');
const RECORD = 'docs/platform/0004-rent.md';
const CHAPTER = 'docs/platform/0004-rent/terms.md';
const HELD_RECORD = { [RECORD]: formatAdr('Rent', secretSamples(1)[0]?.text), [CHAPTER]: formatGuide('Terms') };

async function listGuides({ service }: Runner): Promise<readonly string[] | undefined> {
  await service.load();
  await service.refresh('shop');
  return (await service.context.guides.listPaths('shop'))?.filter((path) => path !== 'README.md');
}

describe('the nodes that follow a mirror (needs Git)', function () {
  this.timeout(120_000);
  let hub: Awaited<ReturnType<typeof startRunners>>;
  let shop: Upstream;

  before(function () {
    if (!hasGit || process.platform === 'win32') this.skip();
  });
  beforeEach(async () => {
    hub = await startRunners();
    shop = newUpstream('shop', {
      ...excluding('docs/ours'),
      'docs/a.md': formatGuide('A'),
      'docs/ours/b.md': SALARIES,
    });
    const [runner, ...followers] = hub.runners;
    await runner.service.add((await runner.service.preview({ url: shop.dir, folder: '', guides: true })).settings);
    for (const follower of followers) assert.deepEqual(await listGuides(follower), ['docs/a.md']);
  });
  afterEach(async () => {
    for (const runner of hub.runners) await runner.stop();
    await hub.engine.close();
    removeTempDirs();
  });

  it("keep guides withdrawn if a new runner's first pass fails", async () => {
    const [runner, successor, follower] = hub.runners;
    fs.rmSync(shop.dir, { recursive: true });
    // As after a failed privacy check.
    await runner.service.context.guides.clear('shop');
    await runner.service.update();
    assert.deepEqual(await listGuides(successor), []);

    await successor.service.context.hub.mirrorAdmin.claim('shop', hub.engine.clients.findMirror('shop')?.id ?? '');
    await successor.service.update();
    assert.deepEqual(await listGuides(follower), []);
  });

  it('keep a renamed folder excluded while its corrected setting is being published', async () => {
    const [runner, follower] = hub.runners;
    shop.merge({ 'docs/ours/b.md': undefined, 'docs/renamed/b.md': SALARIES });
    await runner.service.update();
    assert.deepEqual(await listGuides(follower), ['docs/a.md']);

    shop.merge({ ...excluding('docs/renamed'), 'docs/c.md': formatGuide('C') });
    runner.heldKind = 'mirror_pass';
    runner.link = 'stalled';
    await runner.perform(() => runner.service.update());
    assert.deepEqual(await listGuides(follower), ['docs/a.md']);
    await runner.deliver();
    assert.deepEqual(await listGuides(follower), ['docs/a.md', 'docs/c.md']);
  });

  for (const [name, files, expected] of [
    ['adds a page', { 'docs/c.md': formatGuide('C') }, ['docs/a.md', 'docs/c.md']],
    ['breaks the settings', { '.context/project.yml': 'excludeGuides: [\n' }, []],
  ] as const)
    it(`keep back a deleted record's chapter until a commit is reported that deletes it and ${name}`, async () => {
      const [runner, follower] = hub.runners;
      for (const change of [HELD_RECORD, { [RECORD]: undefined }]) {
        shop.merge(change);
        await runner.service.update();
      }
      assert.deepEqual(await listGuides(follower), ['docs/a.md']);

      shop.merge({ [CHAPTER]: undefined, ...files });
      runner.heldKind = 'mirror_pass';
      runner.link = 'stalled';
      await runner.perform(() => runner.service.update());
      assert.deepEqual(await listGuides(follower), ['docs/a.md']);
      await runner.deliver();
      assert.deepEqual(await listGuides(follower), expected);
    });

  it("keep back a deleted record's chapter once the mirror has another folder", async () => {
    const [runner, follower] = hub.runners;
    for (const change of [HELD_RECORD, { [RECORD]: undefined }]) {
      shop.merge(change);
      await runner.service.update();
    }

    shop.merge({ 'docs/ours': undefined });
    const request = { url: shop.dir, folder: 'docs', project: 'shop', guides: true, addGuides: ['platform', 'a.md'] };
    const preview = await runner.service.preview(request);
    await runner.service.add(preview.settings);
    assert.deepEqual([preview.guides?.count, await listGuides(follower)], [1, ['a.md']]);
  });

  it('keep a folder excluded that was renamed while the project was hidden', async () => {
    const [runner, follower] = hub.runners;
    await runner.service.context.guides.mark({ project: 'shop', path: ALL_GUIDES, mark: 'hidden' });
    shop.merge({ 'docs/ours/b.md': undefined, 'docs/renamed/b.md': SALARIES });
    await runner.service.update();

    await follower.service.context.guides.mark({ project: 'shop', path: ALL_GUIDES, mark: 'shown' });
    assert.deepEqual(await listGuides(follower), []);
    await runner.service.update();
    assert.deepEqual(await listGuides(follower), ['docs/a.md']);
  });

  it('keep a folder excluded that was renamed while the project was hidden, after a takeover', async () => {
    const [runner, successor] = hub.runners;
    await runner.service.context.guides.mark({ project: 'shop', path: ALL_GUIDES, mark: 'hidden' });
    shop.merge({ 'docs/ours/b.md': undefined, 'docs/renamed/b.md': SALARIES });
    await runner.service.update();
    await successor.service.update();
    await successor.service.context.guides.mark({ project: 'shop', path: ALL_GUIDES, mark: 'shown' });
    assert.deepEqual(await listGuides(successor), ['docs/a.md']);
  });

  it('let a guide keep a line that was redacted on a node without an index', async () => {
    const [runner, follower] = hub.runners;
    shop.merge({ 'docs/accounts.md': formatGuide('Accounts', LINE), 'docs/a.md': formatGuide('A', LINE) });
    await runner.service.update();
    await listGuides(follower);
    await follower.service.context.guides.discard('shop');
    const marker = new MirrorGuideMarker(() => follower.service);
    await marker.markGuide({ project: 'shop', path: 'docs/accounts.md', mark: 'redacted' }, 'control');
    await runner.service.update();
    await follower.service.context.guides.discard('shop');
    assert.deepEqual(await listGuides(follower), ['docs/a.md']);
  });

  it('hold back a reverted line, although they have missed the commit without it', async () => {
    const [runner, follower] = hub.runners;
    const page = { 'docs/a.md': formatGuide('A', LINE) };
    shop.merge({ 'docs/accounts.md': formatGuide('Accounts', LINE), ...page });
    await runner.service.update();
    const marker = new MirrorGuideMarker(() => runner.service);
    await marker.markGuide({ project: 'shop', path: 'docs/accounts.md', mark: 'redacted' }, 'control');
    await runner.service.update();
    assert.deepEqual(await listGuides(follower), ['docs/a.md']);
    await follower.service.context.clones.use({ url: shop.dir, folder: '' }, async () => {
      for (const files of [{ 'docs/a.md': formatGuide('A') }, page]) {
        shop.merge(files);
        await runner.service.update();
      }
    });
    assert.deepEqual(await listGuides(follower), []);
  });

  it("don't prune again and again while the branch has lost the runner's commit", async () => {
    const { clones, process } = hub.runners[1].service.context;
    const source = { url: shop.dir, folder: '' };
    const { signal } = new AbortController();
    const fetch = (clone: string, commit: string) =>
      process.call('fetch', { ...source, clone, branch: 'main', commit, isExact: true }, signal);
    const published = shop.git('rev-parse', 'HEAD').trim();
    shop.merge({ 'docs/c.md': formatGuide('C') });
    await clones.use(source, async (clone) => {
      await fetch(clone, shop.git('rev-parse', 'HEAD').trim());
      await fetch(clone, published);
      shop.git('reset', '-q', '--soft', published);
      shop.git('commit', '-q', '--amend', '-m', 'Rewritten');
      const needsPruning = async (): Promise<boolean> => {
        await fetch(clone, published);
        const isMarked = fs.existsSync(`${clone}/.git/ctx-prune`);
        await process.call('prune', { clone }, signal);
        return isMarked;
      };
      assert.deepEqual([await needsPruning(), await needsPruning()], [true, false]);
    });
  });

  for (const mark of ['hidden', 'redacted'] as const)
    it(`remember the lines of a guide that is ${mark} on a node without its text`, async () => {
      const [runner, follower] = hub.runners;
      shop.merge({ 'docs/accounts.md': formatGuide('Accounts', LINE) });
      await runner.service.update();
      await listGuides(follower);
      // As after a failed fetch.
      await follower.service.context.guides.discard('shop');
      const marker = new MirrorGuideMarker(() => follower.service);
      const { guides } = await marker.markGuide({ project: 'shop', path: 'docs/accounts.md', mark }, 'control');
      assert.doesNotMatch(guides.notice ?? '', /publishes no guides/);

      shop.merge({ 'docs/a.md': formatGuide('A', LINE) });
      await runner.service.update();
      assert.deepEqual(await listGuides(runner), []);
    });

  it("don't deny that a guide is held back if they can't fetch it", async () => {
    const [runner, follower] = hub.runners;
    shop.merge({ 'docs/key.md': formatGuide('Keys', secretSamples(1)[0]?.text) });
    await runner.service.update();
    await follower.stop();
    fs.rmSync(shop.dir, { recursive: true });
    await follower.start();
    const own = await runner.service.list();
    const followed = await follower.service.list();
    assert.equal(findListed(own, 'shop/docs/key.md').file, 'docs/key.md');
    assert.throws(() => findListed(own, 'shop/docs/a.md'), /No mirror holds back/);
    assert.throws(() => findListed(followed, 'shop/docs/key.md'), /hasn't read .* Run this command on node one/);
  });
});
