/** Merging keyword matches with the model's similarities. */

import assert from 'node:assert/strict';
import { looksEnglish } from '../../../../../core/base/looks-english';
import { toEmbeddingText } from '../../../../../core/reading/search/embedding-text';
import { isSemanticQuery, rankByMeaning } from '../../../../../core/reading/search/meaning';
import { parseQuery, searchInMemory } from '../../../../../core/reading/search/search';

/** @param rows each entry's text and similarity. An entry without a similarity has no vector. */
function rank(text: string, rows: readonly (readonly [content: string, similarity?: number])[]): readonly string[] {
  const entries = rows.map(([content, similarity], index) => ({
    id: String(index),
    type: 'decision' as const,
    content,
    sequence: similarity && index + 1,
  }));
  const similarEntries = rows.flatMap(([, similarity], index) =>
    similarity === undefined ? [] : [{ id: String(index), sequence: index + 1, similarity }],
  );
  const meaning = { text, similar: { entries: similarEntries, indexing: false } };
  const matches = searchInMemory(parseQuery(text), entries).map((hit) => ({ ...hit, relevance: hit.score }));
  const hits = rankByMeaning(matches, entries, {}, meaning);
  assert.deepEqual(
    hits,
    hits.toSorted((a, b) => b.score - a.score),
  );
  return hits.map(({ entry, via }) => `${entry.id}${via === 'meaning' ? ' related' : ''}`);
}

describe('ranking by meaning', () => {
  const cases: readonly (readonly [string, string, Parameters<typeof rank>[1], readonly string[]])[] = [
    [
      'adds similar entries and drops weak ones',
      'time zones',
      [
        ['Use UTC', 0.5],
        ['Use Stripe', 0.1],
      ],
      ['0 related'],
    ],
    ['finds nothing if nothing is similar', 'time zones', [['Use Stripe', 0.2]], []],
    [
      'puts a similar entry above a chance match',
      'time zones',
      [
        ['Build time', 0.2],
        ['Use UTC', 0.6],
      ],
      ['1 related', '0'],
    ],
    [
      'keeps an entry without a vector on top',
      'time zones',
      [['Dates\nKeep the time zone'], ['Use UTC', 0.9]],
      ['0', '1 related'],
    ],
    [
      'keeps an exact title on top',
      'build time',
      [
        ['Build time', 0.4],
        ['Slow compiles', 0.9],
      ],
      ['0', '1 related'],
    ],
    [
      'keeps a title with a typo on top',
      'biuld time',
      [
        ['Build time', 0.2],
        ['Slow compiles', 0.9],
      ],
      ['0', '1 related'],
    ],
    [
      'keeps a single word on top',
      'redis',
      [
        ['Queues\nWe run Redis', 0.1],
        ['Memcached', 0.9],
      ],
      ['0', '1 related'],
    ],
    [
      'keeps a technical name on top',
      'why ECONNRESET happens',
      [
        ['Proxy\nSee ECONNRESET', 0.1],
        ['Sockets close', 0.9],
      ],
      ['0', '1 related'],
    ],
  ];
  for (const [title, text, rows, expected] of cases) it(title, () => assert.deepEqual(rank(text, rows), expected));

  it('leaves other languages and quoted phrases to the keywords', () => {
    const others = [
      'часовые пояса',
      '时区',
      'wie speichern wir Zeiten',
      'cómo guardamos las fechas',
      'pourquoi les dates',
      '404',
    ];
    assert.deepEqual([...others, 'store "in UTC"'].filter(isSemanticQuery), []);
    assert.ok(['time zones', 'how do we store the café menu', 'C# async'].every(looksEnglish));
  });

  it("gives the model an entry's text without labels, and none in another language", () => {
    const toText = (content: string) => toEmbeddingText({ id: 'a', type: 'decision', content });
    assert.equal(
      toText('Use UTC\n\n**Status**: Accepted\n\n**Context**: Clocks differ.\n\n**Decision**: Use UTC'),
      'Use UTC\nClocks differ.',
    );
    assert.equal(toText('Zeitstempel in UTC\n\nWir speichern die Zeit immer in UTC.'), undefined);
  });
});
