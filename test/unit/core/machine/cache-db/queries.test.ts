/** In a large cache, only a subset of entries is ranked for a query. The relevant entries must be in that subset. */

import assert from 'node:assert/strict';
import path from 'node:path';
import { EntryCache } from '../../../../../core/machine/cache-db/entry-cache';
import { selectEntriesByReference, selectSearchCandidates } from '../../../../../core/machine/cache-db/queries';
import { ENTRY_TYPES } from '../../../../../core/model/entry/entry';
import { parseQuery, searchInMemory } from '../../../../../core/reading/search/search';
import { removeTempDirs, tempDir } from '../../../../support/processes';

const entryOf = (title: string, words: string): string => `${title}\n\n${words} are described here, in a few words.`;

/**
 * Builds filler entries. The fillers are shorter than the relevant entries, so that no single word is enough to rank a
 * relevant entry first.
 */
const times = (count: number, words: string): string[] => Array.from({ length: count }, () => entryOf('Other', words));

describe('candidates among many entries', () => {
  let received: EntryCache;

  before(async () => {
    const texts = [
      ...times(6_000, 'look cache'),
      ...times(7_000, 'error queue'),
      ...times(8_000, 'response'),
      ...['north', 'east', 'south', 'west'].flatMap((word, at) => times(3_100 + 100 * at, word)),
      ...times(100, 'west response'),
      entryOf('Three of the rarer ones', 'east, south and west'),
      entryOf('A rarer and a common one', 'look and response'),
      entryOf('The two rarer ones', 'cache and queue'),
      entryOf('A rare one', 'zebras'),
      entryOf('Of another project', 'look'),
    ];
    const at = '2026-01-31T09:30:00.000Z';
    const facts = { type: 'learning', client: 'ada@laptop', timestamp: at, received_at: at, digest: '' } as const;
    const originOf = (content: string): string => (content.startsWith('Of another') ? 'shop' : 'busy');
    received = new EntryCache(path.join(tempDir(), 'entries.db'));
    await received.backfill(
      texts.map((content, at) => ({ ...facts, id: `e-${at}`, sequence: at + 1, origin: originOf(content), content })),
    );
  });
  after(removeTempDirs);

  const cases: readonly (readonly [question: string, title: string, project?: string])[] = [
    ['what does an error response look like', 'A rarer and a common one'],
    ['cache queue response', 'The two rarer ones'],
    ['north east south west response', 'Three of the rarer ones'],
    ['zebra look error response', 'A rare one'],
    ['look error response', 'Of another project', 'shop'],
  ];
  for (const [text, title, project] of cases) {
    it(`"${text}" finds "${title}"`, async () => {
      const question = parseQuery(text);
      const filter = { limit: 5, project };
      const hits = await received.read((sql) => {
        const { candidates, corpusStats } = selectSearchCandidates(sql, question, filter, {
          localSequences: [],
          types: ENTRY_TYPES,
        });
        const entries = candidates.map(({ entry }) => entry);
        return searchInMemory(question, entries, filter, corpusStats);
      });
      assert.equal(hits?.[0]?.entry.content.split('\n')[0], title);
    });
  }

  for (const reference of ['12', 'e-12', '*-12']) {
    it(`looks up "${reference}" without reading every entry`, async () => {
      const steps: string[] = [];
      await received.read((sql) => {
        const all: typeof sql.all = (query, ...values) => {
          steps.push(...sql.all(`explain query plan ${query}`, ...values).map(({ detail }) => String(detail)));
          return [];
        };
        selectEntriesByReference({ ...sql, all }, { localSequences: [], types: ENTRY_TYPES }, reference);
      });
      assert.match(steps.join('\n'), /by_id/);
      assert.doesNotMatch(steps.join('\n'), /\(type=\?\)|^SCAN entries$/m);
    });
  }
});
