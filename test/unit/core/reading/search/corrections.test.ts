/** Unfinished and mistyped words, weak matches and snippets, both in memory and through the full-text index. */

import assert from 'node:assert/strict';
import path from 'node:path';
import * as fc from 'fast-check';
import { EntryCache } from '../../../../../core/machine/cache-db/entry-cache';
import { selectSearchCandidates } from '../../../../../core/machine/cache-db/queries';
import { ENTRY_TYPES } from '../../../../../core/model/entry/entry';
import { describeCorrections } from '../../../../../core/model/entry/search-corrections';
import {
  type Hit,
  parseAllWordsQuery,
  parseQuery,
  parseStrictQuery,
  type SearchableEntry,
  type SearchFilter,
  searchInMemory,
} from '../../../../../core/reading/search/search';
import { findBestLine } from '../../../../../core/reading/search/snippet';
import { removeTempDirs, tempDir } from '../../../../support/processes';

const CONTENTS = {
  utc: 'Store timestamps in UTC\n\nTwo services disagreed by an hour.',
  clock: 'Inject the clock when testing\n\nSleeping made the suite slow.',
  cursor: 'Page by cursor\n\nA large offset scans the whole table.',
  zone: 'Run in one availability zone\n\nTraffic costs too much.',
  flag: 'Give each flag an expiry date\n\nSet `maxAgeDays` in JSON.',
  config: 'Configuration lives in the environment',
  auth: 'Auth comes first',
  authentication: 'Authentication uses passkeys',
  russian: 'Храним пароли в хранилище',
  german: 'Überweisungen werden geprüft',
  waits: 'Confirm payments\n\nThe shopper waits, and we trust the bank.',
  twelve: 'Queue orders\n\n**Status**: Superseded\n\n**Source**: docs/adr/0012-queue.md',
  mention: 'Follow ADR 12 for 12 days\n\nSee ADR-12 and RFC 7.\n\n**Source**: docs/adr/2012-12-12-follow.md',
  seven: 'Sign releases\n\n**Source**: rfcs/007-sign/README.md',
  logged: 'Pin images\n\n**Record**: ADR-031\n\n**Source**: docs/DECISIONS.md',
  joined: 'Shard by tenant\n\n**Source**: adr/ADR044-shard.adoc',
  secret: 'Acquire Zanzibar\n\nThe codename is timestmaps, or timestone.',
};
const ENTRIES = Object.entries(CONTENTS).map(([id, content]) => ({
  ...({ id, type: 'decision', content, origin: id === 'secret' ? 'board' : 'shop' } as const),
}));
const READER: SearchFilter = { origins: new Set(['shop']) };
const listIds = (hits: readonly Hit<SearchableEntry>[]): string[] => hits.map(({ entry }) => entry.id);

for (const source of ['memory', 'the index']) {
  describe(`corrections in ${source}`, () => {
    let cache: EntryCache;
    before(async () => {
      cache = new EntryCache(path.join(tempDir(), 'entries.db'));
      const at = '2026-01-31T09:30:00.000Z';
      const fields = { client: 'ada@laptop', timestamp: at, received_at: at, digest: '' };
      await cache.backfill(ENTRIES.map((entry, index) => ({ ...entry, ...fields, sequence: index + 1 })));
    });
    after(removeTempDirs);

    async function search(text: string, filter = READER): Promise<readonly Hit<SearchableEntry>[]> {
      const query = parseQuery(text);
      if (source === 'memory') return searchInMemory(query, ENTRIES, filter);
      const view = { localSequences: [], types: ENTRY_TYPES };
      const selection = await cache.read((sql) => selectSearchCandidates(sql, query, filter, view));
      assert.ok(selection);
      const entries = selection.candidates.map(({ entry }) => entry);
      return searchInMemory(query, entries, filter, selection.corpusStats);
    }

    it('puts a record first if the query has its number, with any padding', async () => {
      const queries = {
        twelve: ['ADR 12', 'adr-012', 'ADR0012', 'what did decision #12 say?', '0012'],
        seven: ['RFC 7', 'rfc-0007'],
        logged: ['ADR 31'],
        joined: ['ADR 44'],
      };
      for (const [id, texts] of Object.entries(queries))
        for (const text of texts) assert.equal(listIds(await search(text))[0], id, text);
      for (const text of ['RFC 12', 'for 12 days', 'ADR 120'])
        assert.notEqual(listIds(await search(text))[0], 'twelve', text);
    });

    it('does not turn a short word into an unrelated one', async () => {
      for (const text of ['write', 'rust', 'crust']) assert.deepEqual(listIds(await search(text)), [], text);
    });

    it('completes or respells a word that matches nothing', async () => {
      for (const [text, id, via, spelling] of [
        ['timesatmps', 'utc', 'spelling', 'timestamps'],
        ['imestamps', 'utc', 'spelling', 'timestamps'],
        ['Rimestamps', 'utc', 'spelling', 'timestamps'],
        ['timestaamp', 'utc', 'spelling', 'timestamps'],
        ['availabiltiy', 'zone', 'spelling', 'availability'],
        ['dtae', 'flag', 'spelling', 'date'],
        ['пароил', 'russian', 'spelling', 'пароли'],
        ['uberwiesungen', 'german', 'spelling', 'überweisungen'],
        ['timest', 'utc', 'prefix', 'timestamps'],
        ['testin', 'clock', 'prefix', 'testing'],
        ['configurati', 'config', 'prefix', 'configuration'],
        ['env kubernetes', 'config', 'prefix', 'environment'],
        ['timesatmps kubernetes helm ingress', 'utc', 'spelling', 'timestamps'],
      ] as const) {
        const hits = await search(text);
        const results = hits.map((hit) => [hit.entry.id, hit.via, hit.corrections?.[0]?.spellings]);
        assert.deepEqual(results, [[id, via, [spelling]]], text);
      }
    });

    it('leaves known words, phrases, short words and technical names alone', async () => {
      for (const text of ['"timesatmps"', 'UTF', 'JSONB', 'cursro2', 'lone', 'timesatpms'])
        assert.deepEqual(listIds(await search(text)), [], text);
      assert.equal(describeCorrections(await search('clock table')), '');
    });

    it('lists completions of a known last word after its matches', async () => {
      const hits = await search('auth');
      assert.deepEqual(listIds(hits), ['auth', 'authentication']);
      assert.deepEqual([hits[0]?.via, hits[1]?.via], [undefined, 'prefix']);
    });

    it('keeps the keyword score of an entry that also matches a correction', async () => {
      const [plain] = await search('store');
      const [corrected] = await search('store timesatmps');
      assert.ok(plain && corrected && corrected.score > plain.score);
      assert.equal(corrected.keywordScore?.toFixed(6), plain.score.toFixed(6));
    });

    it('is not influenced by an entry that the reader cannot see', async () => {
      assert.deepEqual(listIds(await search('zanzibra', {})), ['secret']);
      for (const text of ['zanzibra', 'zanzi']) assert.deepEqual(await search(text), [], text);
      assert.deepEqual((await search('timest'))[0]?.corrections?.[0]?.spellings, ['timestamps']);
      const note = describeCorrections(await search('timestmaps'));
      assert.equal(note, 'Including results for "timestamps" (you typed "timestmaps").');
    });

    it('never finds less with more words', async () => {
      const words = 'timestamp date zone offset clock passkeys environment traffic suite kubernetes'.split(' ');
      const property = fc.property(fc.shuffledSubarray(words, { minLength: 2 }), async (queryWords) => {
        const ids = listIds(await search(queryWords.join(' ')));
        for (const id of listIds(await search(queryWords.slice(1).join(' ')))) assert.ok(ids.includes(id), id);
      });
      await fc.assert(property, { seed: 1, numRuns: 25 });
    });
  });
}

describe('queries that are not typed searches', () => {
  it('get neither corrections nor weak matches', () => {
    for (const text of ['timesatmps', 'timestamp date zone offset clock passkeys environment'])
      for (const parse of [parseStrictQuery, parseAllWordsQuery])
        assert.deepEqual(searchInMemory(parse(text), ENTRIES, READER), [], text);
  });
});

describe('the line of a search result', () => {
  it('is the sentence, not a copy of the title or a status', () => {
    for (const [body, line] of [
      ['Clocks differ.\n\n**Status**: Accepted\n\n**Decision**: Store timestamps', 'Clocks differ.'],
      ['**Status**: Accepted\n\n**Context**:\nClocks differ.\n\n**Decision**:\nstore timestamps.', 'Clocks differ.'],
      ['**Status**: Accepted\n\n**Decision**: Store timestamps', ''],
      ['Clocks differ.\n\n**Decision**: Store timestamps as text', '**Decision**: Store timestamps as text'],
    ]) {
      const entry = { id: 'a', type: 'decision', content: `Store timestamps\n\n${body}` } as const;
      assert.equal(searchInMemory(parseQuery('timestamps'), [entry]).map(findBestLine)[0], line);
    }
  });
});
