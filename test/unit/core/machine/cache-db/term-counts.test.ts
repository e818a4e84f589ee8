import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { EntryCache } from '../../../../../core/machine/cache-db/entry-cache';
import { selectTermCounts } from '../../../../../core/machine/cache-db/term-counts';
import type { StoredEntry } from '../../../../../core/model/entry/entry';
import { EMPTY_CORPUS_STATS } from '../../../../../core/reading/search/rank';
import { parseQuery, searchInMemory } from '../../../../../core/reading/search/search';
import { removeTempDirs, tempDir } from '../../../../support/processes';

const at = '2026-01-31T09:30:00.000Z';
const LONG_TEXT = `Retry payments\n\n**Questions**: Which status?\n\n**Status**: Accepted\n\n${'retry '.repeat(300)}
Set max_retries in C# 2.4.1, quokka.\nDie Zertifikatsverwaltung und die Regeln\nсистема 日本語`;

const entryOf = (sequence: number, content = LONG_TEXT): StoredEntry => ({
  id: `e-${sequence}`,
  sequence,
  type: 'learning',
  origin: 'shop',
  content,
  client: 'ada@laptop',
  timestamp: at,
  received_at: at,
  digest: '',
});
const MANY = Array.from({ length: 70 }, (_, index) => entryOf(index + 1));

const receive = (cache: EntryCache, entries: readonly StoredEntry[]) =>
  cache.applyBatch({ afterSequence: 0, entries, marks: [], cursor: { sequence: entries.length, digest: '' } });

describe("the cache's term counts", () => {
  let cache: EntryCache;

  const readCounts = async (terms: readonly string[] = ['quokka']) =>
    (await cache.read((sql) =>
      selectTermCounts(
        sql,
        MANY.map(({ sequence }) => sequence),
        terms,
      ),
    )) ?? assert.fail();

  beforeEach(() => (cache = new EntryCache(path.join(tempDir(), 'entries.db'))));
  after(removeTempDirs);

  it('give the same scores as the text', async () => {
    const entry = entryOf(1);
    await receive(cache, [entry]);
    for (const text of ['retries', 'status shop', 'maxRetries C# 2.4', 'Verwaltung Regel', 'системы 日本']) {
      const query = parseQuery(text);
      const termCounts = new Map([[entry, (await readCounts(query.terms)).get(1) ?? assert.fail(text)]]);
      const expected = searchInMemory(query, [entry])[0] ?? assert.fail(text);
      assert.equal(
        searchInMemory(query, [entry], {}, { ...EMPTY_CORPUS_STATS, termCounts })[0]?.score,
        expected.score,
        text,
      );
    }
  });

  it('leave out short entries', async () => {
    await receive(cache, [entryOf(1, 'Feed the quokka'), entryOf(2)]);
    assert.deepEqual([...(await readCounts())], [[2, [1]]]);
  });

  it("are left out of a cache that doesn't want them", async () => {
    await receive(new EntryCache(cache.file, undefined, { storesTermCounts: false }), MANY);
    assert.equal((await readCounts()).size, 0);
  });

  it('start over when the cache is cleared', async () => {
    await receive(cache, MANY);
    await cache.reset((await cache.progress())?.epoch);
    await receive(cache, [entryOf(1, `${LONG_TEXT} quokka`)]);
    assert.deepEqual([...(await readCounts())], [[1, [2]]]);
  });

  it('are erased with their entry', async () => {
    await receive(cache, [entryOf(1)]);
    assert.equal((await readCounts()).size, 1);
    await cache.erase([{ origin: 'shop', ids: ['e-1'], at }]);
    assert.equal(fs.readFileSync(cache.file).includes('uokka'), false);
  });
});
