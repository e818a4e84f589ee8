/** Which files a pass publishes as guides. */

import assert from 'node:assert/strict';
import { MAX_GUIDE_BYTES } from '../../../../core/documents/guides/limits';
import type { PassPlan } from '../../../../hub/mirror/messages';
import { surveyTip } from '../../../../hub/mirror/process/survey';
import { formatSvg } from '../../../support/images';
import { Mirror } from '../../../support/mirror-passes';
import { removeTempDirs } from '../../../support/processes';
import { secretSamples } from '../../../support/secret-samples';
import { formatGuide } from '../../../support/served-guides';
import { type Files, formatAdr, newUpstream } from '../../../support/upstream';

const ADR = 'docs/adr/0001-initech.md';
const TEXT = formatAdr('Chase Initech');
const PAGE = 'docs/customers.md';
const SETTINGS = '.context/project.yml';
const EXPLANATION = '# ADRs\n\n## What is an ADR for?\n\nA short note.\n\n## When to write one\n\nEarly.\n';

const draw = (text: string): string => formatSvg(`<text>${text}</text>`);

/** Whether each image of each page is shown. */
const listShownImages = ({ guideUpdate }: PassPlan): boolean[] =>
  (guideUpdate?.images?.pages ?? []).flatMap(({ images }) => images.map(({ file }) => file !== undefined));

const listGuides = ({ guides }: Mirror): string[] => [...guides.keys()].sort();

function redactAll(mirror: Mirror): void {
  assert.ok(mirror.log.length > 0);
  mirror.retractAll();
  for (const version of mirror.log) Object.assign(version, { content: '' });
}

describe("a mirror's guides", () => {
  after(removeTempDirs);

  it('are read only when they change, and go with their files', async () => {
    const mirror = new Mirror({ 'docs/a.md': formatGuide('A'), 'docs/b.md': formatGuide('B') }, { guides: true });
    await mirror.pass();
    const { guideUpdate } = await mirror.pass({ 'docs/a.md': formatGuide('New'), 'docs/b.md': undefined });
    assert.deepEqual(
      [guideUpdate?.changed.map(({ title }) => title), guideUpdate?.removed, mirror.log],
      [['New'], ['docs/b.md'], []],
    );
  });

  it('are listed once under a limited consent, and later pages wait for the operator', async () => {
    const page = formatGuide('Apples');
    const files = { 'docs/a.md': page, 'docs/b.md': page, 'alerts/c.md': page, 'hr/pay.md': page };
    const mirror = new Mirror(files, { guides: true, allGuides: false });
    const { guideCheck } = await mirror.pass();
    assert.deepEqual(guideCheck?.agreedGuides, ['README.md', 'docs/a.md', 'docs/b.md']);
    assert.deepEqual(listGuides(mirror), ['README.md', 'docs/a.md', 'docs/b.md']);

    const { guides } = await mirror.pass({ 'docs/b.md': undefined, 'docs/new.md': page });
    assert.deepEqual([listGuides(mirror), guides?.awaitingCount], [['README.md', 'docs/a.md'], 2]);

    await mirror.pass({ 'docs/b.md': page });
    assert.deepEqual(listGuides(mirror), ['README.md', 'docs/a.md', 'docs/b.md']);
  });

  it('have no secrets, comments, links or unreadable files, and the report says why', async () => {
    const secret = secretSamples(1)[0]?.text ?? '';
    const mirror = new Mirror({ 'docs/key.md': formatGuide('Keys') }, { guides: true });
    await mirror.pass();
    const plan = await mirror.pass({
      'docs/key.md': formatGuide('Keys', secret),
      'docs/comment.md': formatGuide('Notes', '<!-- Initech -->'),
      'docs/large.md': 'a '.repeat(MAX_GUIDE_BYTES),
      'docs/link.md': { link: '../../outside.md' },
    });
    assert.deepEqual(listGuides(mirror), ['README.md', 'docs/comment.md']);
    assert.match(JSON.stringify(plan.guides), /key.md.*secret.*line 5.*large.md.*larger.*link.md.*symbolic link/);
    assert.ok(![secret, 'Initech'].some((text) => JSON.stringify(plan).includes(text)));
  });

  it('include no record, whatever --records and a glob say', async () => {
    const files = { [ADR]: TEXT, 'public/0001-cron.md': formatAdr('Use cron'), [SETTINGS]: 'guides: ["**/*.md"]\n' };
    const mirror = new Mirror(files, { guides: true, records: ['public'] });
    assert.equal((await mirror.pass()).guides?.skipped[0]?.file, ADR);
    assert.deepEqual(listGuides(mirror), ['README.md']);
  });

  it('include the chapters of a record only while the record is published', async () => {
    const chapters = ['docs/adr/0002-queue/limits.md', 'docs/adr/0003-review-notes.md', 'rfcs/001-habits/approvals.md'];
    const records = ['docs/adr/0002-queue.md', 'docs/adr/0003-cron.md', 'rfcs/001-habits/README.md'];
    const others = ['README.md', 'docs/adr/README.md', 'rfcs/README.md'];
    const files = Object.fromEntries([
      ...[...chapters, ...others].map((file) => [file, formatGuide(`Page ${file.length}`)] as const),
      ...records.map((file) => [file, formatAdr(`Record ${file}`)] as const),
    ]);
    const mirror = new Mirror(files, { guides: true });
    await mirror.pass();
    assert.deepEqual(listGuides(mirror), [...chapters, ...others].sort());
    redactAll(mirror);
    await mirror.pass();
    assert.deepEqual(listGuides(mirror), others);
    await mirror.pass(Object.fromEntries(records.slice(0, 2).map((file) => [file, undefined])));
    assert.ok(!listGuides(mirror).includes(chapters[0] ?? ''));

    const partial = new Mirror(files, { guides: true, records: ['docs/adr'] });
    await partial.pass();
    assert.deepEqual(listGuides(partial), [...chapters.slice(0, 2), ...others].sort());
  });

  it('include no chapter of a redacted record that was deleted, and none becomes a record', async () => {
    const records = [
      'docs/adr/0002-buy/README.md',
      'docs/adr/0003-sell.md',
      'docs/adr/0005-hire.md',
      'platform/0004-rent.md',
    ];
    const amongRecords = ['docs/adr/0002-buy/price.md', 'docs/adr/0003-sell.de.md', 'docs/adr/0005-notes.md'];
    const chapters = [...amongRecords, 'platform/0004-rent/terms.md'];
    const files = Object.fromEntries([
      ...chapters.map((file) => [file, formatGuide(`Page ${file}`)] as const),
      ...records.map((file) => [file, formatAdr(`Record ${file}`)] as const),
    ]);
    const mirror = new Mirror(files, { guides: true });
    await mirror.pass();
    assert.ok(listGuides(mirror).includes('platform/0004-rent/terms.md'));
    redactAll(mirror);

    const deletions = Object.fromEntries(records.map((file) => [file, undefined]));
    const { held } = await mirror.pass({ ...deletions, 'docs/adr/0003-tea.md': '# Tea\n\n## Decision\n\nGreen.\n' });
    assert.deepEqual(held.map(({ file }) => file).sort(), amongRecords);
    assert.deepEqual([listGuides(mirror), Object.values(mirror.listShown())], [['README.md'], ['Tea']]);

    mirror.allowed.push(...held.map(({ key }) => key));
    assert.equal((await mirror.pass()).versions.length, amongRecords.length);
  });

  it("include no chapter of a redacted record that was removed from Git's history", async () => {
    const mirror = new Mirror({ 'docs/adr/0002-buy/price.md': formatGuide('Price') }, { guides: true });
    await mirror.pass({ 'docs/adr/0002-buy/README.md': TEXT });
    redactAll(mirror);
    mirror.upstream.git('reset', '-q', '--hard', 'HEAD~');
    await mirror.pass();
    assert.deepEqual([listGuides(mirror), mirror.listShown()], [['README.md'], {}]);
  });

  it('include no chapter of a record that was held for a secret and then purged, and none becomes a record', async () => {
    const chapters = ['docs/adr/0002-buy/price.md', 'docs/adr/sell.de.md', 'platform/0004-rent/terms.md'];
    const records = ['docs/adr/0002-buy/README.md', 'docs/adr/sell.md', 'platform/0004-rent.md'];
    const text = formatAdr('Rent', secretSamples(1)[0]?.text);
    const mirror = new Mirror(Object.fromEntries(chapters.map((file) => [file, formatGuide(file)])), { guides: true });
    await mirror.pass(Object.fromEntries(records.map((file) => [file, text])));
    assert.deepEqual([listGuides(mirror), mirror.listShown()], [['README.md'], {}]);

    mirror.upstream.git('reset', '-q', '--hard', 'HEAD~');
    await mirror.pass();
    const { held } = await mirror.pass();
    assert.deepEqual([listGuides(mirror), mirror.listShown()], [['README.md'], {}]);
    assert.deepEqual(held.map(({ file }) => file).sort(), chapters.slice(0, 2));
  });

  it('include the chapters of a held record once it is cleaned and renamed', async () => {
    const chapter = 'platform/0004-rent/terms.md';
    const text = formatAdr('Rent', 'We rent the hall by the month.\n\n'.repeat(20));
    const files = { [chapter]: formatGuide('Terms'), 'platform/0004-rent.md': `${text}${secretSamples(1)[0]?.text}\n` };
    const mirror = new Mirror(files, { guides: true });
    await mirror.pass();
    assert.deepEqual(listGuides(mirror), ['README.md']);
    await mirror.pass({ 'platform/0004-rent.md': undefined, 'platform/0004-lease.md': text });
    assert.deepEqual(listGuides(mirror), ['README.md', chapter]);
  });

  it('include no note on a held record that was deleted, and none becomes a record', async () => {
    const notes = ['docs/adr/notes/0007-pricing.md', 'docs/adr/reviews/0008-costs/README.md'];
    const records = ['docs/adr/0007-queue.md', 'docs/adr/0008-cron.md'];
    const files = Object.fromEntries([
      ...notes.map((file) => [file, formatGuide(`Page ${file}`)] as const),
      ...records.map((file) => [file, formatAdr(`Record ${file}`, secretSamples(1)[0]?.text)] as const),
    ]);
    const mirror = new Mirror(files, { guides: true });
    await mirror.pass();
    assert.deepEqual([listGuides(mirror), mirror.listShown()], [['README.md'], {}]);

    const { held } = await mirror.pass(Object.fromEntries(records.map((file) => [file, undefined])));
    assert.deepEqual([listGuides(mirror), mirror.listShown()], [['README.md'], {}]);
    assert.deepEqual(held.map(({ file }) => file).sort(), notes);
  });

  it('include the chapters of a held record once it is cleaned and moved into their folder', async () => {
    const chapter = 'docs/adr/0002-buy/price.md';
    const text = formatAdr('Buy', 'We buy the hall this year.\n\n'.repeat(20));
    const files = { [chapter]: formatGuide('Price'), 'docs/adr/0002-buy.md': `${text}${secretSamples(1)[0]?.text}\n` };
    const mirror = new Mirror(files, { guides: true });
    await mirror.pass();
    const { held } = await mirror.pass({ 'docs/adr/0002-buy.md': undefined, 'docs/adr/0002-buy/README.md': text });
    assert.deepEqual([held, Object.values(mirror.listShown())], [[], ['Buy']]);
    assert.deepEqual(listGuides(mirror), ['README.md', chapter]);
  });

  it('include the chapters of a held record again once it is back to its one paragraph', async () => {
    const record = 'docs/adr/0002-buy/README.md';
    const chapter = 'docs/adr/0002-buy/price.md';
    const text =
      '# Buy\n\nIn the context of billing, facing the cost of building our own, we decided to buy a service ' +
      'and not to extend the old one, to save a year of work, accepting that it will be hard to leave.\n';
    const mirror = new Mirror({ [record]: text, [chapter]: formatGuide('Price') }, { guides: true });
    await mirror.pass();
    await mirror.pass({ [record]: `${text}${secretSamples(1)[0]?.text}\n` });
    assert.ok(!listGuides(mirror).includes(chapter));

    await mirror.pass({ [record]: text });
    assert.ok(listGuides(mirror).includes(chapter));
  });

  for (const cause of ['held', 'redacted'])
    it(`include no chapter of a ${cause} record whose file was emptied or cut to a sentence, and none becomes a record`, async () => {
      const chapters = ['docs/adr/0002-buy/price.md', 'docs/adr/0003-sell.de.md', 'platform/0004-rent/terms.md'];
      const records = ['docs/adr/0002-buy/README.md', 'docs/adr/0003-sell.md', 'platform/0004-rent.md'];
      const decision = cause === 'held' ? secretSamples(1)[0]?.text : undefined;
      const files = Object.fromEntries([
        ...chapters.map((file) => [file, formatGuide(`Page ${file}`)] as const),
        ...records.map((file) => [file, formatAdr(`Record ${file}`, decision)] as const),
      ]);
      const mirror = new Mirror(files, { guides: true });
      await mirror.pass();
      if (cause === 'redacted') redactAll(mirror);

      for (const text of [
        '---\nstatus: rejected\n---\n# Buy\n\n## Decision\n\nWe removed\nthis one.\n',
        '# Buy\n\nDate: 2026-01-01\n\n## Status\n\nRejected\n\n## Decision\n\nWe removed this one.\n',
        '# Removed\n',
        '',
      ]) {
        await mirror.pass(Object.fromEntries(records.map((file) => [file, text])));
        const pages = listGuides(mirror).filter((file) => chapters.includes(file));
        const titles = Object.values(mirror.listShown()).filter((title) => title.startsWith('Page'));
        assert.deepEqual([pages, titles], [[], []]);
      }

      if (cause === 'redacted') return;
      await mirror.pass({ 'platform/0004-rent.md': formatAdr('Rent') });
      assert.ok(listGuides(mirror).includes('platform/0004-rent/terms.md'));
    });

  it('include no chapter of a deleted record that --records left out, until the chapter moves', async () => {
    const chapter = 'platform/0004-rent/terms.md';
    const files = { [ADR]: TEXT, 'platform/0004-rent.md': formatAdr('Rent'), [chapter]: formatGuide('Terms') };
    const mirror = new Mirror(files, { guides: true, records: ['docs/adr'] });
    await mirror.pass();
    await mirror.pass({ 'platform/0004-rent.md': undefined });
    assert.deepEqual(listGuides(mirror), ['README.md']);
    await mirror.pass({ [chapter]: undefined, [PAGE]: formatGuide('Terms') });
    assert.deepEqual(listGuides(mirror), ['README.md', PAGE]);
  });

  it("show an image that has moved, but no namesake in a deleted one's place", async () => {
    const page = '# Pay\n\n![](img/a.svg) ![](/b.svg) ![[c.svg]] ![](d.svg) ![](e.svg)\n';
    const shown = ['docs/pay/img/a.svg', 'docs/static/b.svg', 'docs/pay/c.svg', 'docs/pay/d.svg', 'docs/pay/e.svg'];
    const namesakes = ['docs/img/a.svg', 'static/b.svg', 'old/c.svg'];
    const files = Object.fromEntries([...shown, ...namesakes].map((file) => [file, draw(file)]));
    const copy = { 'docs/images/e.svg': draw('docs/pay/e.svg') };
    const mirror = new Mirror({ ...files, ...copy, 'docs/pay/refunds.md': page }, { guides: true, images: true });

    const deletions = Object.fromEntries(shown.map((file) => [file, undefined]));
    const plan = await mirror.pass({ ...deletions, 'docs/images/d.svg': draw('Moved and edited') });
    assert.deepEqual(listShownImages(plan), [false, false, false, true, true]);
    assert.match(plan.guides?.images?.skipped[0]?.message ?? '', /deleted.*relative path/);

    const moved = await mirror.pass({ 'old/c.svg': undefined, 'older/c.svg': draw('old/c.svg') });
    assert.deepEqual(listShownImages(moved), [false, false, false, true, true]);

    const repaired = await mirror.pass({
      'static/b.svg': draw('Replaced'),
      'docs/pay/refunds.md': page.replace('img/a.svg', '../img/a.svg'),
    });
    assert.deepEqual(listShownImages(repaired), [true, true, false, true, true]);
  });

  it('show no namesake of an image that came and went between two passes, also once it is purged', async () => {
    const page = { 'docs/pay/refunds.md': '# Pay\n\n![](img/a.svg)\n' };
    const mirror = new Mirror({ 'docs/img/a.svg': draw('Original') }, { guides: true, images: true });
    await mirror.pass();
    mirror.upstream.merge({ ...page, 'docs/pay/img/a.svg': draw('Blurred') });
    assert.deepEqual(listShownImages(await mirror.pass({ 'docs/pay/img/a.svg': undefined })), [false]);

    mirror.upstream.git('reset', '-q', '--hard', 'HEAD~2');
    assert.deepEqual(listShownImages(await mirror.pass(page)), [false]);
  });

  it("show no namesake after a force-push, or once the page's folder is renamed", async () => {
    const page = '# Pay\n\n![](img/a.svg)\n';
    const files = { 'docs/pay/refunds.md': page, 'docs/img/a.svg': draw('Original') };
    const mirror = new Mirror(files, { guides: true, images: true });
    assert.deepEqual(listShownImages(await mirror.pass({ 'docs/pay/img/a.svg': draw('Blurred') })), [true]);

    mirror.upstream.git('reset', '-q', '--hard', 'HEAD~');
    assert.deepEqual(listShownImages(await mirror.pass()), [false]);
    const renamed = await mirror.pass({ 'docs/pay/refunds.md': undefined, 'docs/billing/refunds.md': page });
    assert.deepEqual(listShownImages(renamed), [false]);
  });

  it("show no namesake of an image that no pass saw, if the page's folder was renamed", async () => {
    const page = '# Pay\n\n![](img/a.svg)\n';
    const files = {
      'docs/pay/refunds.md': page,
      'docs/pay/img/a.svg': draw('Blurred'),
      'docs/img/a.svg': draw('Original'),
    };
    const mirror = new Mirror(files, { guides: true, images: true });
    mirror.upstream.merge({ 'docs/pay/img/a.svg': undefined });
    const renamed = await mirror.pass({ 'docs/pay/refunds.md': undefined, 'docs/billing/refunds.md': page });
    assert.deepEqual(listShownImages(renamed), [false]);
  });

  it("keep a page's image when another page's nearer namesake is deleted", async () => {
    const page = '# Start\n\n![](/logo.svg)\n';
    const images = { 'static/logo.svg': draw('Shop'), 'docs/static/logo.svg': draw('Docs') };
    const mirror = new Mirror({ ...images, 'docs/a.md': page, 'README.md': page }, { guides: true, images: true });
    await mirror.pass();
    for (const files of [{ 'docs/static/logo.svg': undefined }, undefined]) {
      const pages = (await mirror.pass(files)).guideUpdate?.images?.pages ?? [];
      assert.deepEqual(
        pages.filter(({ images: [image] }) => image?.file !== undefined).map(({ key }) => key),
        ['guide README.md'],
      );
    }
  });

  it('show an image that another page has a nearer namesake of', async () => {
    const page = '# Start\n\n![](/logo.svg)\n';
    const images = { 'static/logo.svg': draw('Shop'), 'docs/static/logo.svg': draw('Docs') };
    const mirror = new Mirror({ ...images, 'docs/a.md': page }, { guides: true, images: true });
    await mirror.pass();
    assert.deepEqual(listShownImages(await mirror.pass({ 'README.md': page })), [true, true]);
    assert.deepEqual(listShownImages(await mirror.pass({ 'docs/a.md': undefined })), [true]);
  });

  it("show no namesake in a purged image's place while another page still has its own", async () => {
    const page = '# Start\n\n![](img/a.svg)\n';
    const files = { 'docs/img/a.svg': draw('Original'), 'docs/ship/img/a.svg': draw('Cropped') };
    const pages = { 'docs/pay/a.md': page, 'docs/ship/a.md': page };
    const mirror = new Mirror({ ...files, ...pages }, { guides: true, images: true });
    await mirror.pass({ 'docs/pay/img/a.svg': draw('Blurred') });
    mirror.upstream.git('reset', '-q', '--hard', 'HEAD~');
    assert.deepEqual(listShownImages(await mirror.pass()).sort(), [false, true]);
  });

  it("don't count a page that explains records, when an organization is scanned", async () => {
    const { dir } = newUpstream('shop', { 'docs/decision-records.md': EXPLANATION });
    const { isProject, hasGuides } = await surveyTip({ clone: dir, hasBlobs: true });
    assert.deepEqual([isProject, hasGuides], [false, false]);
  });

  it('include a page that no longer passes for a decision log only if an operator names it, and not while a part is withheld', async () => {
    const page = 'docs/decision-records.md';
    const settings = { guides: true, records: [page], addedGuides: ['docs'] };
    const mirror = new Mirror({ [page]: EXPLANATION, [SETTINGS]: `guides: [${page}]\n` }, settings);
    await mirror.pass();
    assert.equal(mirror.log.length, 2);

    settings.records = [];
    const { problems, guides } = await mirror.pass();
    assert.deepEqual([problems, mirror.listShown(), listGuides(mirror)], [[], {}, ['README.md']]);
    assert.match(guides?.skipped[0]?.message ?? '', /explains decision records.*--add-guides/);
    settings.addedGuides = [page.toUpperCase()];
    await mirror.pass();
    assert.deepEqual(listGuides(mirror), ['README.md', page]);

    redactAll(mirror);
    mirror.guides.clear();
    assert.equal((await mirror.pass()).guides?.held[0]?.file, page);
  });

  const renames: Readonly<Record<string, readonly Files[]>> = {
    'is renamed': [{}],
    'is renamed, and the item is misspelled': [{ [SETTINGS]: 'excludeGuides: docs/operatons\n' }],
    'is renamed while the settings are invalid': [
      { [SETTINGS]: 'excludeGuides: [\n' },
      { [SETTINGS]: 'excludeGuides: docs/ops\n' },
    ],
  };
  for (const [name, [first, ...commits]] of Object.entries(renames))
    it(`gain no page once an excluded folder ${name}, until the setting is corrected`, async () => {
      const secret = formatGuide('Initech');
      const page = formatGuide('Apples');
      const mirror = new Mirror({ [SETTINGS]: 'excludeGuides: docs/ops\n', 'docs/ops/a.md': secret }, { guides: true });
      await mirror.pass();
      await mirror.pass({ 'docs/ops/a.md': undefined, 'docs/operations/a.md': secret, ...first });
      for (const files of commits) await mirror.pass(files);
      mirror.guides.clear();
      const plan = await mirror.pass({ 'docs/new.md': page });
      assert.deepEqual(listGuides(mirror), ['README.md']);
      assert.match(plan.guides?.notes[0] ?? '', /No new pages.*"docs\/op/);
      await mirror.pass({ [SETTINGS]: 'excludeGuides: docs/operations\n' });
      assert.deepEqual(listGuides(mirror), ['README.md', 'docs/new.md']);
    });

  it('keep arriving if an exclusion has never matched', async () => {
    const mirror = new Mirror({}, { guides: true });
    await mirror.pass();
    await mirror.pass({ [SETTINGS]: 'excludeGuides: later\n', 'docs/a.md': formatGuide('A') });
    await mirror.pass({ 'docs/b.md': formatGuide('B') });
    assert.deepEqual(listGuides(mirror), ['README.md', 'docs/a.md', 'docs/b.md']);
  });

  it('all go while a setting is unreadable', async () => {
    const mirror = new Mirror({ [ADR]: TEXT }, { guides: true });
    for (const setting of ['guides:\n  - !docs/internal\n', 'excludeGuides: [\n', { link: '../README.md' }]) {
      await mirror.pass({ [SETTINGS]: undefined });
      assert.deepEqual(listGuides(mirror), ['README.md']);
      assert.match((await mirror.pass({ [SETTINGS]: setting })).guides?.errors[0] ?? '', /project.yml:\d/);
      assert.deepEqual(listGuides(mirror), []);
    }
  });

  const log = `# Decisions\n\n${['Bill monthly', 'Chase Initech'].map((title, index) => `## Decision ${index + 1}: ${title}\n\n**Context**: It is late.\n\n**Decision**: ${title}.\n`).join('\n')}`;
  const moves: Readonly<Record<string, readonly [Files, ...Files[]]>> = {
    'moved and edited': [{ [ADR]: TEXT }, { [ADR]: undefined, [PAGE]: `${TEXT}\nMore.\n` }],
    copied: [{ [ADR]: TEXT }, { [PAGE]: TEXT }],
    'deleted and added again': [{ [ADR]: TEXT }, { [ADR]: undefined }, { [PAGE]: TEXT }],
    'moved with its decision log': [{ 'DECISIONS.md': log }, { 'DECISIONS.md': undefined, [PAGE]: log }],
  };
  for (const [name, [first, ...commits]] of Object.entries(moves)) {
    it(`never include a redacted record that was ${name}`, async () => {
      const mirror = new Mirror(first, { guides: true });
      await mirror.pass();
      redactAll(mirror);
      for (const files of commits) mirror.upstream.merge(files);
      assert.equal((await mirror.pass()).guides?.held[0]?.file, PAGE);
      assert.deepEqual(listGuides(mirror), ['README.md']);
    });
  }
});
