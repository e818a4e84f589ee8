import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { stemmer } from 'stemmer';
import { createTermFinder } from '../../../../../core/reading/search/query';
import {
  parseAllWordsQuery,
  highlightTerms,
  parseQuery,
  searchInMemory,
  toSearchTerms,
  extractTopic,
  splitWords,
  type SearchFilter,
  type Query,
  type SearchableEntry,
} from '../../../../../core/reading/search/search';
import { findBestLine } from '../../../../../core/reading/search/snippet';

let made = 0;
const entry = (content: string, more: Partial<SearchableEntry> = {}): SearchableEntry => ({
  id: `e-${++made}`,
  type: 'decision',
  origin: `p-${made}`,
  date: '2026-01-31',
  content,
  ...more,
});

function found(entries: readonly SearchableEntry[], question: Query | string, filter: SearchFilter = {}): string[] {
  const asked = typeof question === 'string' ? parseQuery(question) : question;
  return searchInMemory(asked, entries, filter).map(({ entry: { content } }) => content.split('\n')[0] ?? '');
}

describe('search', () => {
  it('finds a word in any letter case, with another suffix, or inside a longer identifier', () => {
    const entries = [entry('Caches are CLEARED'), entry('call getUserName'), entry('HTTPServer'), entry('snake_case')];
    assert.deepEqual(found(entries, 'clearing cache'), ['Caches are CLEARED']);
    assert.deepEqual(found(entries, 'user'), ['call getUserName']);
    assert.deepEqual(found(entries, 'getUserName'), ['call getUserName']);
    assert.deepEqual(found(entries, 'server'), ['HTTPServer']);
    assert.deepEqual(found(entries, 'snake'), ['snake_case']);
    assert.deepEqual(found([entry('Die Grüße des Zählers')], 'GRÜSSE zählers'), ['Die Grüße des Zählers']);
  });

  it('finds no entry by the label of a standard field, whether it is typed whole, in part, mistyped or quoted', () => {
    const labels = ['Status', 'Context', 'Decision', 'Rationale', 'Consequences', 'Lesson', 'Application', 'Questions'];
    for (const label of [...labels, 'Replaces', 'Not confirmed', 'Source', 'Record', 'Copied from', 'Applies to']) {
      const forms = [`**${label}**: zebra`, `**${label}:** zebra`, `  **${label.toLowerCase()}** :\nzebra`];
      const entries = [...forms.map((form) => entry(`Field\n\n${form}`)), entry(`Text\n\nThe ${label} is a zebra`)];
      const word = label.replace(/^Not | .*/, '');
      const typo = word.slice(0, 3) + word.slice(2);
      for (const query of [word, word.slice(0, 4), typo, `"${word}"`, parseAllWordsQuery(`${word.slice(1)} ebra`)])
        assert.deepEqual(found(entries, query), ['Text'], `${label}: ${JSON.stringify(query)}`);
      assert.equal(found(entries, 'zebra').length, 4);
    }
  });

  it("finds a field's value, an author's own label, a title that looks like a label, and a quoted label", () => {
    const entries = [
      entry('A\n\n**Status**: Accepted'),
      entry('B\n\n**Status codes**: Few'),
      entry('**Status**: Enum'),
    ];
    assert.deepEqual(found(entries, 'status'), ['**Status**: Enum', 'B']);
    assert.deepEqual(found(entries, 'accepted'), ['A']);
    assert.deepEqual(found(entries, '"**Status**: Accepted"'), ['A']);
  });

  it('shows the line whose text matches, instead of one whose label does', () => {
    const content =
      'Errors\n\n**Status**: Accepted\n\n**Context**: Clients retry\n\n**Decision**: Send a status in context';
    for (const query of ['status', 'context', '"context"'])
      assert.match(
        searchInMemory(parseQuery(query), [entry(content)]).map(findBestLine)[0] ?? '',
        /Send a status/,
        query,
      );
  });

  it('finds words with and without their accents', () => {
    for (const [written, asked] of [
      ['Les cafés', 'cafe'],
      ['Übersicht', 'ubersicht'],
      ['e\u0301te\u0301', 'ETE'],
      ['resume', 'résumés'],
      ['Łódź', 'Łodz'],
      ['Đà Nẵng', 'da'],
      ['Straße', 'strasse'],
      ['Łódź', 'lodz'],
      ['Ørsted', 'orsted'],
      ['İstanbul', 'istanbul'],
      ['Müller', 'Mueller'],
    ] as const) {
      assert.equal(found([entry(written)], asked).length, 1, `${written}: ${asked}`);
    }
    assert.deepEqual(found([entry('Les cafés')], '"cafe"'), []);
  });

  it('finds words in languages written without spaces', () => {
    const entries = [entry('日本語のデータベースはUTF8を使う'), entry('데이터베이스를 백업한다'), entry('使用中文')];
    for (const [question, expected] of [
      ['日本語', 0],
      ['データベース', 0],
      ['を使う', 0],
      ['utf8', 0],
      ['語', 0],
      ['데이터베이스', 1],
      ['中文', 2],
    ] as const) {
      const { content } = entries[expected] ?? entry('');
      assert.deepEqual(found(entries, question), [content], question);
    }
    assert.deepEqual(found(entries, '本日'), []);
  });

  it('accepts typographic quotation marks around a phrase', () => {
    const entries = [entry('The clock change', { id: 'phrase' }), entry('Change the clock', { id: 'words' })];
    for (const text of ['“clock change”', '„clock change“', '« clock change »', '»clock change«'])
      assert.deepEqual(found(entries, text), found(entries, '"clock change"'), text);
    assert.equal(found(entries, '"clock change"').length, 1);
    assert.equal(found(entries, 'clock » menu » change').length, 2);
    assert.equal(found([entry('Say “yes” twice')], '"say “yes” twice"').length, 1);
  });

  it('matches a quoted phrase exactly, even across a line break', () => {
    const entries = [entry('Limits\n\nthe rate\n  limit (429)'), entry('Rate of the limit')];
    assert.deepEqual(found(entries, '"rate limit" whatever'), ['Limits']);
    assert.deepEqual(found(entries, '"limit (429)"'), ['Limits']);
    assert.deepEqual(found(entries, '"rat"').sort(), ['Limits', 'Rate of the limit']);
    assert.deepEqual(found(entries, parseAllWordsQuery('rat 429')), ['Limits']);
  });

  it('matches a query that has only symbols exactly', () => {
    const entries = [entry('Use `@>` for arrays'), entry('Write a != b, or a ?? b'), entry('Deploy 🚀'), entry('Else')];
    assert.deepEqual(found(entries, '@>'), ['Use `@>` for arrays']);
    assert.deepEqual(found(entries, ' ?? != '), ['Write a != b, or a ?? b']);
    assert.deepEqual(found(entries, '🚀'), ['Deploy 🚀']);
    assert.deepEqual(found(entries, '<=>'), []);
    // The web UI lists every entry for a query with nothing to match.
    for (const text of ['', ' ', '*', '"', '""', '“']) assert.deepEqual(parseQuery(text).phrases, [], text);
  });

  it('still matches a query made up only of common words', () => {
    assert.deepEqual(found([entry('To be or not to be'), entry('Else')], 'to be or not to be'), ['To be or not to be']);
  });

  it('omits superseded versions unless requested, and ranks obsolete entries lower', () => {
    const old = entry('Deploy by hand', { superseded_by: 'e-new' });
    const past = entry('Deploy by hand today\n\n**Status**: Superseded by the next');
    const entries = [old, past, entry('Deploy by machine, which takes a few more words to say')];
    assert.deepEqual(found(entries, 'deploy'), [
      'Deploy by machine, which takes a few more words to say',
      'Deploy by hand today',
    ]);
    assert.equal(found(entries, 'deploy', { includesSuperseded: true }).length, 3);
  });

  it('filters by type, project and date, and stops at the limit', () => {
    const entries = [
      entry('deploy a', { type: 'task', origin: 'shop', date: '2026-01-01-101112' }),
      entry('deploy b', { origin: 'shop', date: '2025-12-31' }),
      entry('deploy c', { origin: undefined, date: undefined }),
    ];
    assert.deepEqual(found(entries, 'deploy', { types: ['task'] }), ['deploy a']);
    assert.deepEqual(found(entries, 'deploy', { project: 'shop' }), ['deploy a', 'deploy b']);
    assert.deepEqual(found(entries, 'deploy', { since: '2026-01-01' }), ['deploy a']);
    assert.equal(found(entries, 'deploy', { limit: 2 }).length, 2);
    assert.equal(found(entries, 'deploy', { limit: 0 }).length, 0);
  });

  it('gives one project at most 7 of any 10 results, without dropping any', () => {
    const flood = Array.from({ length: 40 }, (_, at) => entry(`cache cache ${at}`, { origin: 'flood' }));
    const others = Array.from({ length: 20 }, (_, at) => entry(`the other cache of many words ${at}`));
    const hits = found([...flood, ...others], 'cache');
    assert.equal(new Set(hits).size, 60);
    for (const from of [0, 10, 20]) {
      const ofFlood = hits.slice(from, from + 10).filter((title) => title.startsWith('cache cache'));
      assert.ok(ofFlood.length <= 7 && ofFlood.length > 0, `${ofFlood.length} from ${from}`);
    }
    assert.deepEqual(found(flood, 'cache').length, 40);
  });

  it('shows the line that best matches the query', () => {
    const entries = [entry('Title with cache\n\nAbout caches.\nThe cache is cleared at night.\nNight.')];
    const lineFor = (question: string): string | undefined =>
      searchInMemory(parseQuery(question), entries).map(findBestLine)[0];
    assert.equal(lineFor('clear cache night'), 'The cache is cleared at night.');
    assert.equal(lineFor('"about caches"'), 'About caches.');
  });

  it("extracts a change's topic: identifiers first, then the most frequent words", () => {
    const { terms } = extractTopic(['src/invoice-number.ts'], 'const total = total + tax; return total; // 42');
    assert.match(terms.join(' '), /\binvoic\b.*\btotal\b.*\btax\b/);
    assert.ok(!terms.includes('42'));
    assert.equal(
      extractTopic([], Array.from({ length: 500 }, (_, at) => `word${'abcdefghij'[at % 10]}${at}x`).join(' ')).terms
        .length,
      30,
    );
  });
});

describe('candidate word filter', () => {
  const WORDS = [
    'cache',
    'Caching',
    'getUserName',
    'HTTPServer',
    'naïve',
    'ÉTÉ',
    'été',
    'ete',
    'Über',
    'u\u0308ber',
    '"quoted"',
    'C:\\new\\cache',
    '\tuser',
    '東京',
    '東京都のAPIを',
    '京都',
    '都',
    'go',
    'ties',
    'tying',
    '\u001bserver',
  ];
  const text = fc
    .array(
      fc.oneof({ weight: 4, arbitrary: fc.constantFrom(...WORDS) }, fc.string({ unit: 'grapheme', maxLength: 6 })),
      { minLength: 1, maxLength: 12 },
    )
    .chain((words) => fc.constantFrom(' ', '\n', '—', '/').map((separator) => `T ${words.join(separator)}`.trimEnd()));

  it('misses no word', async () => {
    await fc.assert(
      fc.property(
        fc.array(text, { minLength: 1, maxLength: 8 }),
        fc.subarray(WORDS, { minLength: 1, maxLength: 4 }),
        (contents, words) => {
          const entries = contents.map((content) => entry(content, { origin: undefined }));
          const question = words.join(' ').replaceAll('"', '');
          const terms = new Set(parseQuery(question).terms);
          const expected = contents.filter((content) => highlightTerms(content, terms).length > 1);
          const hits = searchInMemory(parseQuery(question), entries, { minMatchFraction: 0 });
          assert.deepEqual(hits.map(({ entry: { content } }) => content).sort(), expected.sort());
        },
      ),
      { numRuns: 300 },
    );
  });

  it('handles a query with many words or a very long word', () => {
    const many = Array.from({ length: 20_000 }, (_, at) => `w${at}`).join(' ');
    for (const words of [many, 'x'.repeat(1_000_000), '京'.repeat(100_000)]) {
      assert.equal(found([entry(`Title\n\n${words}`)], words).length, 1);
    }
  });

  it('finds a short word at the very end of an entry', () => {
    for (const content of ['In C', 'In Go', 'In the C', 'In the Go', 'We use\n\nC', 'We use\n\nGo', 'API']) {
      const word = content.split(/\s/).at(-1) ?? '';
      assert.equal(found([entry(content)], word).length, 1, content);
    }
  });

  it('finds every word with the same stem by its prefix', () => {
    const endings = [
      '',
      's',
      'es',
      'ed',
      'ing',
      'y',
      'ies',
      'ied',
      'ying',
      'ation',
      'ational',
      'izer',
      'ness',
      'ful',
      'ly',
      'ment',
    ];
    const roots = [
      'hop',
      'hope',
      'tr',
      'cr',
      'fl',
      'agre',
      'siz',
      'us',
      'ey',
      'ow',
      'log',
      'relat',
      'sensibl',
      'rol',
      'st',
      'sk',
    ];
    const words = roots.flatMap((root) => endings.map((ending) => root + ending)).filter((word) => word.length > 2);
    for (const word of words) {
      const others = words.filter((other) => stemmer(other) === stemmer(word));
      for (const other of others) assert.equal(found([entry(`X ${other}`)], word).length, 1, `${word} finds ${other}`);
    }
  });
});

describe('word search fast paths', () => {
  it('match the general path around every character', () => {
    const termsIn = createTermFinder(['ab', 'cd']);
    for (let code = 0; code < 0x3000; code++) {
      const text = `ab${String.fromCharCode(code)}cd`;
      const words = text.normalize('NFC').match(/[\p{L}\p{M}\p{N}]+/gu) ?? [];
      assert.deepEqual(splitWords(text), words, code.toString(16));
      const terms = words.flatMap(toSearchTerms).filter((term) => term === 'ab' || term === 'cd');
      assert.deepEqual(termsIn(text), terms, code.toString(16));
    }
  });
});

describe('stop words', () => {
  for (const [query, keywords] of [
    ['Welche Datenbank haben wir?', 'Datenbank'],
    ['was ist die Datenbank', 'Datenbank'],
    ['Welche Rechte haben wir?', 'Rechte'],
    ['Какая у нас очередь?', 'очередь'],
    ['Яка у нас черга?', 'черга'],
    ['qual a nossa fila?', 'fila'],
    ['Quelle est notre licence ?', 'licence'],
    ['¿Cuál de las colas?', 'colas'],
    ['Quale CI abbiamo?', 'CI'],
    ['Hoe doen wij backups?', 'backups'],
    ['Jaki jest nasz broker?', 'broker'],
    // These have the stop words of other languages.
    ['mit license', 'mit license'],
    ['ai review in ci', 'ai review ci'],
    ['why does the war file die in bin', 'war file die bin'],
    ['man page', 'man page'],
    ['pour over coffee', 'pour coffee'],
    ['DES MIT OS', 'DES MIT OS'],
  ] as const)
    it(`searches "${query}" for: ${keywords}`, () => {
      const parsed = parseQuery(query);
      assert.equal(parsed.keywords?.map(({ typed }) => typed).join(' '), keywords);
      assert.deepEqual(parsed.terms, parseQuery(keywords).terms);
    });

  it('searches for them if the query has nothing else', () => {
    assert.deepEqual(found([entry('Was haben wir davon')], 'haben wir'), ['Was haben wir davon']);
  });
});
