/** Technical names and word forms match the same way in local entries, the cache and highlighted results. */

import assert from 'node:assert/strict';
import path from 'node:path';
import * as fc from 'fast-check';
import { EntryCache } from '../../../../../core/machine/cache-db/entry-cache';
import { selectSearchCandidates } from '../../../../../core/machine/cache-db/queries';
import { ENTRY_TYPES, type StoredEntry } from '../../../../../core/model/entry/entry';
import { decodeEntities } from '../../../../../core/model/entry/text-symbols';
import { createTermFinder } from '../../../../../core/reading/search/query';
import { highlightTerms, parseQuery, searchInMemory } from '../../../../../core/reading/search/search';
import { splitTokens, toTokenTerms } from '../../../../../core/reading/search/terms';
import { removeTempDirs, tempDir } from '../../../../support/processes';

/** Each entry's text, and the queries that must rank it first. */
const FIRST_HITS: Readonly<Record<string, readonly string[]>> = {
  'Firmware in C avoids the heap': ['C'],
  'Native modules in C++17 use smart pointers': ['C++', 'c++17', 'cpp'],
  'Desktop tools (C#) turn on nullable references': ['C#', 'csharp', 'why c#?'],
  '使用F#开发': ['F#'],
  'Services run on ASP.NET Core': ['.NET', '.net', 'dotnet', 'asp.net'],
  'Net prices': ['net'],
  'Pin the parser to v2.4.1.': ['2.4.1', 'v2.4.1', '2.4'],
  'Pin it to 1.4.2': ['1.4.2'],
  'Scripts need python3.11': ['3.11', 'python'],
  'Sign in with OAuth2': ['oauth', 'oauth2', 'OAuth 2'],
  'Logs go through Log4j2': ['log4j', 'log4j2'],
  'Files are UTF-8': ['utf8'],
  'Workers run on Node.js': ['nodejs', 'NodeJS'],
  'Drain a node': [],
  'Forms are built with vuejs': ['Vue.js', 'vue'],
  ＧｒａｐｈＱＬのセッション: ['graphql', 'ｾｯｼｮﾝ'],
  'Never raise MAX_RETRY_COUNT': ['maxRetryCount', 'RetryCount', 'max-retry-count', 'retryCount'],
  'Always call loadUserProfile first': ['load_user_profile', 'load-user-profile', 'UserProfile'],
  'Load user profile': [],
  'Set the --dry-run flag': ['dryRun', 'DryRun', 'dry_run'],
  'Миграции запускаем только ночью': ['миграция', 'МИГРАЦИЯМИ', 'запускать', 'ночь'],
  'Платёж храним в копейках': ['платежи', 'платеж', 'копейка', 'копеек'],
  'Помилки користувачів зберігаємо': ['помилка', 'помилок', 'користувач'],
  'Список систем и токенов': ['списки', 'система', 'токен'],
  'Datenbankmigrationen laufen nachts': ['Migration', 'datenbank', 'Datenbanken', 'Datenbank-Migration'],
  'Die Rechnung geht an den Kunden': ['rechnungen', 'Kunde'],
  'Häuser, Ergebnisse, Regeln': ['Haus', 'Haeuser', 'Ergebnis', 'Regel'],
  'Der Zahlungsanbieterwechsel ist teuer': ['Zahlungen', 'Anbieter', 'Wechsel'],
  'Das Ger&auml;t steht im Caf&#233;': ['Gerät', 'Geraet', 'café'],
  'Important Transport notes': [],
};

const NO_HITS = ['2.4.10', '4.2', 'J#', 'port', 'heapOS'];

const at = '2026-01-31T09:30:00.000Z';
const ENTRIES = Object.keys(FIRST_HITS).map((content, index): StoredEntry => ({
  id: `e-${index}`,
  sequence: index + 1,
  type: 'learning',
  origin: 'shop',
  content,
  client: 'ada@laptop',
  timestamp: at,
  received_at: at,
  digest: '',
}));

const highlighted = (text: string, query: string): readonly string[] =>
  highlightTerms(text, new Set(parseQuery(query).terms)).filter((_, index) => index % 2 === 1);

describe('technical names and word forms', () => {
  let cache: EntryCache;
  before(async () => {
    cache = new EntryCache(path.join(tempDir(), 'entries.db'));
    await cache.backfill(ENTRIES);
  });
  after(removeTempDirs);

  /** Returns the first hit among local entries, and the first hit in the cache. */
  async function findFirstHits(text: string): Promise<readonly (string | undefined)[]> {
    const query = parseQuery(text);
    const cached = await cache.read((sql) => {
      const { candidates, corpusStats } = selectSearchCandidates(
        sql,
        query,
        {},
        { localSequences: [], types: ENTRY_TYPES },
      );
      const entries = candidates.map(({ entry }) => entry);
      return searchInMemory(query, entries, {}, corpusStats);
    });
    return [searchInMemory(query, ENTRIES), cached].map((hits) => hits?.[0]?.entry.content);
  }

  for (const [content, queries] of Object.entries(FIRST_HITS).filter(([, { length }]) => length > 0)) {
    it(`finds "${content}"`, async () => {
      for (const query of queries) {
        assert.deepEqual(await findFirstHits(query), [content, content], query);
        assert.notDeepEqual(highlighted(decodeEntities(content), query), [], query);
      }
    });
  }

  it('does not confuse similar names or split English words', async () => {
    for (const query of NO_HITS) assert.deepEqual(await findFirstHits(query), [undefined, undefined], query);
    assert.equal(searchInMemory(parseQuery('C'), ENTRIES).length, 1);
    assert.equal(searchInMemory(parseQuery('миг'), ENTRIES)[0]?.via, 'prefix');
  });

  it('highlights a whole name only if it matches as a whole', () => {
    assert.deepEqual(highlighted('C, C# and 2.4.1 in user_name.ts', 'c# 2.4.1 name'), ['C#', '2.4.1', 'name']);
  });

  it('skips no token when it scans for candidates, and loses no text when it highlights', async () => {
    const pieces = fc.constantFrom(...'C c # + ++ . NET net - _ 2 41 v user Name ies цены é 京'.split(' '), ' ', '\n');
    const texts = fc.array(pieces, { maxLength: 12 }).map((parts) => parts.join(''));
    const property = fc.property(texts, (text) => {
      const terms = splitTokens(text).flatMap(toTokenTerms);
      for (const term of terms) {
        assert.ok(createTermFinder([term])(text).includes(term), term);
        assert.equal(highlightTerms(text, new Set([term])).join(''), text);
      }
    });
    await fc.assert(property, { numRuns: 300, seed: 1 });
  });

  it('handles very long names and words', () => {
    for (const piece of ['a_', 'aB', '1.', 'C#', '+', 'ами', 'Über']) {
      const text = `der ${piece.repeat(50_000)} zebra`;
      assert.deepEqual(highlighted(text, 'zebra'), ['zebra']);
      assert.ok(createTermFinder(parseQuery(text).terms)(text).includes('zebra'));
    }
  });
});
