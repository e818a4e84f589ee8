/** Phrases that the full-text index can't look up, in a cache with more entries than a search ranks. */

import assert from 'node:assert/strict';
import path from 'node:path';
import { EntryCache } from '../../../../../core/machine/cache-db/entry-cache';
import { selectSearchCandidates } from '../../../../../core/machine/cache-db/queries';
import { ENTRY_TYPES } from '../../../../../core/model/entry/entry';
import { parseQuery, searchInMemory } from '../../../../../core/reading/search/search';
import { removeTempDirs, tempDir } from '../../../../support/processes';

const SYMBOLS = ['@>', '$$', '?.', '||', '\\', '%', '→', '🚀', '=";'];
const LONG_PHRASE = Array.from({ length: 1_200 }, (_, index) => `w${index}`).join(' ');
const WRAPPED = ['对数据\n库进行备份', 'データ\n  ベース', '使用\nRedis'];
const CONTENTS = [...SYMBOLS, ...WRAPPED, LONG_PHRASE, ...Array<string>(500).fill('Newer')].map(
  (text) => `Note\n\n${text} here`,
);

describe('phrases in the index', () => {
  let cache: EntryCache;
  before(async () => {
    cache = new EntryCache(path.join(tempDir(), 'entries.db'));
    const at = '2026-01-31T09:30:00.000Z';
    const fields = { origin: 'shop', client: 'ada@laptop', timestamp: at, received_at: at, digest: '' };
    await cache.backfill(
      CONTENTS.map((content, index) => ({
        ...fields,
        id: `e-${index}`,
        type: 'decision',
        content,
        sequence: index + 1,
      })),
    );
  });
  after(removeTempDirs);

  async function search(text: string): Promise<string[]> {
    const query = parseQuery(text);
    const filter = { limit: 5 };
    const view = { localSequences: [], types: ENTRY_TYPES };
    const selection = await cache.read((sql) => selectSearchCandidates(sql, query, filter, view));
    const entries = selection?.candidates.map(({ entry }) => entry) ?? [];
    return searchInMemory(query, entries, filter).map(({ entry }) => entry.content);
  }

  it('finds symbols in old entries', async () => {
    for (const symbol of SYMBOLS) assert.deepEqual(await search(symbol), [`Note\n\n${symbol} here`], symbol);
  });

  it('finds a phrase without spaces although a line ends inside it', async () => {
    for (const text of WRAPPED)
      assert.deepEqual(await search(`"${text.replaceAll(/\s/g, '')}"`), [`Note\n\n${text} here`], text);
    assert.deepEqual(await search('"数库"'), []);
  });

  it('accepts a phrase of any length', async () => {
    assert.deepEqual(await search(`"${'数据'.repeat(10_000)}"`), []);
    assert.equal((await search(`"${LONG_PHRASE}"`)).length, 1);
    assert.deepEqual(await search(`"${'='.repeat(60_000)}"`), []);
  });
});
