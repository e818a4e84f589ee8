import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { sha256Hex } from '../../../../core/machine/files/sha256';
import { type GuideSearchRequest, PATH_HASH_LENGTH } from '../../../../core/model/protocol/guide-search';
import { GuideIndex } from '../../../../hub/guides/guide-index';
import { filesWith } from '../../../support/files-with';
import { removeTempDirs, tempDir } from '../../../support/processes';

describe("the hub's guide index", () => {
  let folder: string;
  let index: GuideIndex;

  const put = (project: string, documents: Record<string, string>, removed: string[] = []): Promise<void> => {
    const changed = Object.entries(documents).map(([file, document]) => ({
      path: file,
      title: 'Page',
      document,
      lineMap: [],
      hash: sha256Hex(document),
    }));
    return index.apply(project, { changed, removed });
  };
  const search = (query: string, options: Partial<GuideSearchRequest> = {}) =>
    index.search(['shop'], { query, limit: 5, ...options });
  const find = (...args: Parameters<typeof search>): string[] =>
    [...search(...args).termCounts.keys()].map((guide) => guide.path);

  beforeEach(async () => {
    folder = tempDir('ctx-guides');
    index = new GuideIndex(folder);
    await put('shop', {
      'jobs.md': 'Sidekiq retries uploads with maxAttempts.',
      'scans.md': 'Uploads wait in quarantine. Größe zählt.',
    });
  });
  after(removeTempDirs);

  it('keeps unchanged guides, and leaves no text or term of the others on disk', async () => {
    assert.deepEqual(filesWith(folder, 'sidekiq'), ['shop']);
    await put('shop', { 'jobs.md': 'Cron starts them.' });
    assert.deepEqual(filesWith(folder, 'idekiq'), []);
    index = new GuideIndex(folder);
    assert.deepEqual([find('sidekiq'), find('cron'), find('uploads')], [[], ['jobs.md'], ['scans.md']]);
    await put('shop', {}, ['scans.md']);
    assert.deepEqual(filesWith(folder, 'quarantin'), []);
    assert.deepEqual(index.describe('shop'), {
      hashes: new Map([['jobs.md', sha256Hex('Cron starts them.')]]),
      chapters: [],
    });
  });

  it('gives the same answer whatever other projects have', async () => {
    const queries = ['uploads', 'zeppelin', 'zeppelim', 'zepp', '"zeppelin"'];
    const before = queries.map((query) => search(query));
    await put('vault', { 'a.md': `Uploads zeppelin ${Array.from({ length: 200 }, (_, at) => `word${at}`).join(' ')}` });
    assert.deepEqual(
      queries.map((query) => search(query)),
      before,
    );
  });

  it('finds typos, phrases and parts of words', () => {
    for (const query of ['quarantnie', 'quaran', '"wait in quarantine"', '"loads wait in quarant"', '"Größe zählt"'])
      assert.deepEqual(find(query), ['scans.md'], query);
    assert.deepEqual(find('"retries uploads with maxattempts"'), ['jobs.md']);
    assert.deepEqual(find('"quarantine uploads"'), []);
    assert.deepEqual(find('quarantine uploads', { all_words: true }), ['scans.md']);
  });

  it('says so if too many guides have the words of a phrase to read them all', async () => {
    assert.equal(search('"wait uploads"').partial, undefined);
    await put('shop', Object.fromEntries(Array.from({ length: 1_000 }, (_, at) => [`${at}.md`, 'Uploads wait.'])));
    assert.deepEqual([search('"wait uploads"').partial, search('"uploads wait"').partial], [true, undefined]);
  });

  it("doesn't count the guides that the checkout has", () => {
    const checkout = { project: 'shop', path_hashes: [sha256Hex('jobs.md').slice(0, PATH_HASH_LENGTH)] };
    const { entries, documentFrequencies } = search('uploads', { checkout });
    assert.deepEqual([find('uploads', { checkout }), entries, documentFrequencies], [['scans.md'], 1, [1]]);
  });

  for (const [name, damage] of Object.entries({
    missing: (file: string) => fs.rmSync(file),
    truncated: (file: string) => fs.truncateSync(file, 100),
    edited: (file: string) =>
      fs.writeFileSync(file, fs.readFileSync(file, 'latin1').replace('Sidekiq', 'Rake'), 'latin1'),
  })) {
    it(`reports a file that is ${name}, and replaces it`, async () => {
      damage(path.join(folder, 'shop'));
      assert.deepEqual([index.describe('shop'), search('uploads').unsearched], [undefined, ['shop']]);
      await put('shop', { 'new.md': 'Uploads' });
      assert.deepEqual(find('uploads'), ['new.md']);
    });
  }
});
