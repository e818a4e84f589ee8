/** A reader gets an image only through a page that they may read, and that shows it. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { hashRecordPage } from '../../../core/machine/files/record-page-hash';
import type { StoredEntry } from '../../../core/model/entry/entry';
import { MAX_IMAGE_BYTES } from '../../../core/model/protocol/images';
import type { TextTargets } from '../../../core/model/protocol/web-api';
import { HELD_IMAGE } from '../../../hub/mirror/messages';
import { hubCommand } from '../../support/hub-log';
import { type HubProcess, registerClient, startHub } from '../../support/hub-process';
import { createPng, describeImage, fetchImage, formatSvg, readImages, toImageUrl } from '../../support/images';
import { removeTempDirs } from '../../support/processes';
import { succeeded } from '../../support/projects';
import { secretSamples } from '../../support/secret-samples';
import { story } from '../../support/story';
import { formatAdr, newUpstream, type Upstream } from '../../support/upstream';
import { type PageVisitor, visitPage } from '../../support/web-ui-client';

const SECRET = secretSamples(1)[0]?.text ?? '';
const LINE = 'Initech still owes us for the March invoice.';
const ADR = 'docs/adr/0001-queue.md';

const formatPage = (title: string, ...sources: string[]): string =>
  `# ${title}\n\n${sources.map((src) => `![](${src})`).join('\n\n')}\n`;
const formatRecord = (text: string): string => formatAdr('1. Use a queue', `${text}\n\n![](../img/q.png)`);

const REJECTED = {
  'img/link.png': 'a symbolic link',
  'img/lfs.png': 'stored in Git LFS',
  'img/page.svg': 'not a PNG, JPEG, GIF, WebP or SVG image',
  '../.env': 'not a PNG, JPEG, GIF, WebP or SVG image',
  'img/huge.png': 'larger than 5 MiB',
  'private/a.png': 'in a folder that is left out: private',
  '_drafts/a.png': 'in a folder that is left out: draft',
  'hiring/a.png': 'in a folder that is left out: about people',
  '.secret/a.png': 'in a folder that is left out: hidden',
  'launch/a.png': 'in a folder that is left out: unpublished',
  'board/a.png': 'in a folder that is left out: excluded',
  'img/pay.png': 'matches "excludeGuides"',
  '../api/a.png': "not among the project's files",
  '../../outside.png': "not among the project's files",
  '/outside.png': "not among the project's files",
};

const FILES = {
  '.context/project.yml': 'excludeGuides:\n  - docs/board/*.md\n  - docs/img/pay.png\n',
  '.env': SECRET,
  'api/.context/project.yml': 'name: api\n',
  [ADR]: formatRecord('Each job waits.'),
  'docs/steps.md': `${formatPage('Steps', 'img/a.png', 'img/b.txt', 'https://example.org/img/c.png')}\n<!-- ![](img/c.png) -->\n\n\`![](img/c.png)\``,
  'docs/copy.md': formatPage('Copy', 'img/copy.png', 'img/q.png'),
  'docs/rejected.md': formatPage('Rejected', ...Object.keys(REJECTED)),
  'docs/drawings.md': formatPage('Drawings', 'img/key.svg', 'img/debt.svg'),
  'docs/debts.md': `# Debts\n\n${LINE}\n`,
  'docs/board/notes.md': '# Notes\n',
  'docs/launch/index.md': '---\ndraft: true\n---\n# Launch\n\nSoon.\n',
  'docs/img/a.png': createPng(1),
  'docs/img/copy.png': createPng(1),
  'docs/img/b.txt': 'GIF89a',
  'docs/img/c.png': createPng(3),
  'docs/img/q.png': createPng(4),
  'docs/img/link.png': { link: 'a.png' },
  'docs/img/lfs.png': 'version https://git-lfs.github.com/spec/v1\n',
  'docs/img/page.svg': '<html><svg></svg></html>',
  'docs/img/huge.png': createPng(5, 1, Buffer.alloc(MAX_IMAGE_BYTES)),
  'docs/img/key.svg': formatSvg(`<desc>${SECRET}</desc>`),
  'docs/img/debt.svg': formatSvg(
    '<text><tspan>Initech still owes us</tspan><tspan>for the March invoice.</tspan></text>',
  ),
  ...Object.fromEntries(
    Object.keys(REJECTED).flatMap((src) => (/\/(?:a|pay)\.png/.test(src) ? [[`docs/${src}`, createPng(6)]] : [])),
  ),
};

story('the images of a mirror', function () {
  this.timeout(200_000);
  let hub: HubProcess;
  let upstream: Upstream;
  let token: string;
  let visitor: PageVisitor;

  const run = async (...args: string[]): Promise<string> => {
    const { stdout, stderr } = succeeded(await hubCommand(hub.dataDir, ...args));
    return stderr + stdout;
  };
  const commit = (files: Parameters<Upstream['merge']>[0]): void =>
    upstream.merge(Object.fromEntries(Object.entries(files).map(([file, content]) => [`shop/${file}`, content])));
  const merge = (files: Parameters<Upstream['merge']>[0]): Promise<string> => {
    commit(files);
    return run('mirror', '--now');
  };
  const readGuide = (name: string) => readImages(visitor, `/v1/guide?project=shop&path=docs/${name}.md`);
  const toUrl = (name: string, src: string): string => toImageUrl({ project: 'shop', path: `docs/${name}.md` }, src);
  const release = (file: string): Promise<string> => run('mirror', '--allow', `shop/docs/img/${file}`);

  async function restart(): Promise<void> {
    await hub.stop();
    hub = await startHub({ dataDir: hub.dataDir, args: ['--no-rate-limit'] });
    visitor = await visitPage(hub.address, token);
    await run('mirror', '--now');
  }

  before(async () => {
    hub = await startHub({ args: ['--no-rate-limit'] });
    upstream = newUpstream('mono', { 'outside.png': createPng(7) });
    commit(FILES);
    ({ token } = await registerClient(hub, 'web'));
    visitor = await visitPage(hub.address, token);
  });
  after(async () => {
    await hub.kill9();
    removeTempDirs();
  });

  it('are counted, and not published, until an operator asks', async () => {
    const add = ['mirror', upstream.dir, '--folder', 'shop', '--project', 'shop', '--yes'];
    assert.match((await hubCommand(hub.dataDir, ...add, '--images')).stderr, /--images needs --guides/);
    assert.match(await run(...add, '--guides'), /Not published without --images: 6 images/);
    assert.equal(await describeImage(visitor, toUrl('steps', 'img/a.png')), 'HTTP 404');
    assert.match(await run('mirror', '--project', 'shop', '--images', '--yes'), /Publishes 5 images/);
    assert.deepEqual(await readGuide('steps'), { 'img/a.png': '1 px', 'img/b.txt': 'image/gif' });
    assert.deepEqual(await readImages(visitor, '/v1/entries/1'), { '../img/q.png': '4 px' });
  });

  it('come only through a page that shows them', async () => {
    for (const url of [toUrl('steps', 'img/c.png'), toUrl('steps', 'img/q.png'), toUrl('debts', 'img/a.png')])
      assert.equal(await describeImage(visitor, url), 'HTTP 404', url);
    assert.equal((await fetchImage(visitor, toUrl('steps', 'img/a.png'), { cookie: '' })).status, 401);
    assert.deepEqual(await readGuide('rejected'), REJECTED);
    assert.match(await run('mirror'), /Images not shown:\n +docs\/rejected\.md: img\/link\.png \(a symbolic link\)/);
  });

  it('are replaced and deleted although their page is unchanged, and a browser asks each time', async () => {
    const url = toUrl('steps', 'img/b.txt');
    const { headers } = await fetchImage(visitor, url);
    const askAgain = async (): Promise<number> =>
      (await fetchImage(visitor, url, { 'if-none-match': headers.get('etag') })).status;
    assert.equal(headers.get('cache-control'), 'private, no-cache');
    assert.equal(await askAgain(), 304);
    await merge({ 'docs/img/b.txt': createPng(2), 'docs/static/img/b.txt': createPng(77) });
    assert.equal(await askAgain(), 200);
    await merge({ 'docs/img/b.txt': undefined });
    assert.equal(await askAgain(), 404);
  });

  it('are held back if an SVG has a secret or a withheld line', async () => {
    assert.deepEqual(await readGuide('drawings'), { 'img/key.svg': HELD_IMAGE, 'img/debt.svg': 'image/svg+xml' });
    await run('redact', 'shop/docs/debts.md');
    assert.match(await release('key.svg'), /debt\.svg: .* redacted with shop\/docs\/debts\.md/);
    assert.deepEqual(await readGuide('drawings'), { 'img/key.svg': 'image/svg+xml', 'img/debt.svg': HELD_IMAGE });
  });

  it('leave every page at once with a hidden one, also while the repository is down, and return with it', async () => {
    fs.renameSync(upstream.dir, `${upstream.dir}.down`);
    await run('hide', 'shop/docs/steps.md');
    await run('hide', '1');
    assert.equal(await describeImage(visitor, toUrl('steps', 'img/a.png')), 'HTTP 404');
    assert.deepEqual(await readGuide('copy'), { 'img/copy.png': HELD_IMAGE, 'img/q.png': HELD_IMAGE });
    fs.renameSync(`${upstream.dir}.down`, upstream.dir);
    await run('unhide', 'shop/docs/steps.md');
    await run('unhide', '1');
    await run('mirror', '--now');
    assert.deepEqual(await readGuide('copy'), { 'img/copy.png': '1 px', 'img/q.png': '4 px' });
  });

  it("belong only to an ADR's published, current text", async () => {
    const { page = {} } = ((await visitor.get('/v1/entries/1')).body as TextTargets).images ?? {};
    const readLast = (): StoredEntry =>
      JSON.parse(
        fs.readFileSync(path.join(hub.dataDir, 'entries.jsonl'), 'utf8').trim().split('\n').at(-1) ?? '',
      ) as StoredEntry;
    await merge({ [ADR]: formatRecord('Each job waits its turn.') });
    const { sequence, content } = readLast();
    assert.deepEqual(await readImages(visitor, `/v1/entries/${sequence}`), { '../img/q.png': '4 px' });
    assert.equal(await describeImage(visitor, toImageUrl(page, '../img/q.png')), 'HTTP 404');
    await merge({ [ADR]: formatRecord(SECRET), 'docs/img/q.png': createPng(8) });
    const heldEdit = content.replaceAll('Each job waits its turn.', SECRET.replaceAll('\n', '\n> '));
    for (const record of [content, heldEdit].map(hashRecordPage))
      assert.equal(await describeImage(visitor, toImageUrl({ project: 'shop', record }, '../img/q.png')), 'HTTP 404');
    await merge({ [ADR]: formatRecord('Each job waits its turn.') });
  });

  it('stay withheld after a redaction, without the page and after a restart, until an operator releases them', async () => {
    await run('redact', 'shop/docs/steps.md');
    await run('redact', '1');
    commit({ 'docs/steps.md': undefined, 'docs/img/a.png': undefined, [ADR]: undefined });
    await restart();
    assert.deepEqual(await readGuide('copy'), { 'img/copy.png': HELD_IMAGE, 'img/q.png': HELD_IMAGE });
    await release('copy.png');
    await merge({ 'docs/img/q.png': createPng(9) });
    assert.deepEqual(await readGuide('copy'), { 'img/copy.png': '1 px', 'img/q.png': '9 px' });
  });

  it('stop with --no-images, and are withheld with a page that was hidden and renamed meanwhile', async () => {
    await merge({ 'docs/late.md': formatPage('Late', 'img/q.png') });
    await run('mirror', '--project', 'shop', '--no-images');
    assert.equal(await describeImage(visitor, toUrl('copy', 'img/q.png')), 'HTTP 404');
    await run('hide', 'shop/docs/late.md');
    commit({ 'docs/late.md': undefined, 'docs/later.md': formatPage('Late', 'img/q.png') });
    await run('mirror', '--project', 'shop', '--images', '--yes');
    assert.deepEqual(await readGuide('copy'), { 'img/copy.png': '1 px', 'img/q.png': HELD_IMAGE });
  });

  it('need a new yes once the guides were off', async () => {
    for (const flag of ['--no-guides', '--guides']) await run('mirror', '--project', 'shop', flag, '--yes');
    assert.equal(await describeImage(visitor, toUrl('copy', 'img/copy.png')), 'HTTP 404');
  });
});
