import assert from 'node:assert/strict';
import { askTexts, toGuide, toLearning } from '../../../../support/search-answers';

const listIds = (...args: Parameters<typeof askTexts>): string[] =>
  askTexts(...args).results.map(({ entry }) => entry.id.replace(/^shop\/|\.md$/g, ''));
const FILLER = 'Other words follow here. '.repeat(12);

describe('the order of an answer', () => {
  const often = toGuide('erasure.md', `# Erasure\n\n${'A hub has a backup. '.repeat(3)}${FILLER}`);

  for (const [place, text] of [
    ['title', `# Hub backup\n\n${FILLER}`],
    ['heading', `# Operations\n\n## Backup of a hub\n\nThe hub keeps running during a backup. ${FILLER}`],
    ['underlined heading', `# Operations\n\nBackup of a hub\n---\n\nThe hub keeps running during a backup. ${FILLER}`],
    ['numbered heading', `# Operations\n\n## 12. Hub backup\n\nThe hub keeps running during a backup. ${FILLER}`],
  ] as const)
    it(`puts a page whose ${place} is the question before one that mentions it often`, () => {
      for (const question of ['how do I backup the hub', 'backup the hub pronto'])
        assert.deepEqual(listIds(question, [often, toGuide('about.md', text)]), ['about', 'erasure'], question);
    });

  it('puts the only page with the query as a heading first, unless another page is named after it', () => {
    const long = toGuide('long.md', `# Operations\n\n${FILLER.repeat(20)}\n\n## Backup\n\nCopy it.`);
    assert.equal(listIds('backup', [often, long])[0], 'long');
    assert.equal(listIds('backup', [toGuide('named.md', '# Backup plan\n\nA backup.'), long])[0], 'named');
  });

  it("doesn't take a comment in code for a heading", () => {
    const script = toGuide('script.md', `# Operations\n\n\`\`\`\n# Hub backup\n\`\`\`\n\nA hub backup. ${FILLER}`);
    assert.equal(listIds('backup the hub', [often, script])[0], 'erasure');
  });

  it('puts a page that has only a title or headings after one that says something', () => {
    for (const text of ['# Hub backup plan', '# Hub backup plan\n\n## Steps\n'])
      for (const question of ['hub backup', 'hub backup plan'])
        assert.deepEqual(listIds(question, [toGuide('empty.md', text), often]), ['erasure', 'empty'], question);
  });

  it("doesn't call the matches weak if a result further down has all the words", () => {
    const partial = Array.from({ length: 6 }, (_, index) => toLearning(`e${index}`, 'Backup\n\nA backup.'));
    const whole = toLearning('whole', `Notes\n\nA nightly backup. ${FILLER.repeat(40)}`, { stage: 'obsolete' });
    const ask = (limit: number) => askTexts('nightly backup', [], [...partial, whole], { filters: { limit } });
    assert.deepEqual(ask(5).notices.missingWords, ['nightly']);
    assert.equal(ask(20).results.at(-1)?.entry.id, 'whole');
    assert.equal(ask(20).notices.missingWords, undefined);
  });

  describe('with the model', () => {
    const question = 'nightly backup schedule';
    const meaning = { text: question, similar: { entries: [], indexing: false } };
    const rank = (...similarities: (number | undefined)[]): string[] => {
      const texts = ['A nightly backup.', `A backup. ${FILLER}`, 'We copy the database at two.'];
      const guides = texts.map((text, index) => {
        const similarity = similarities[index];
        const similar = similarity === undefined ? undefined : { similarity, line: 1 };
        return { ...toGuide(`${index}.md`, `# Page\n\n${text}`), similar };
      });
      return listIds(question, guides, [], {}, meaning);
    };

    it('moves a similar guide up, and adds one that has none of the words', () => {
      assert.deepEqual(rank(0.1, 0.6, 0.1), ['1', '0']);
      assert.deepEqual(rank(0.1, 0.1, 0.7), ['2', '0', '1']);
    });

    it('keeps the place of a guide without vectors', () => {
      assert.deepEqual(rank(undefined, 0.9, 0.8), ['0', '1', '2']);
      assert.deepEqual(rank(), ['0', '1']);
    });
  });

  describe('once the best answer is replaced', () => {
    const question = 'which mail provider handles receipts';
    const pages = ['a', 'b', 'c', 'd', 'e', 'f'].map((name) =>
      toGuide(`${name}.md`, '# Billing\n\n## Receipts\n\nIt passes receipts to the mail queue, at our cloud provider.'),
    );
    const text = 'Mail provider\n\nReceipts go out through Pigeon. The old way was too slow.';
    const old = toLearning('old', `${text} ${'Other words follow here. '.repeat(3)}`);
    const successor = { project: 'shop', id: 'new', type: 'learning', title: '' } as const;
    const replaced = { ...old, stage: 'obsolete', successor } as const;
    const replacement = toLearning('new', 'Use Falcon\n\nIt costs less.');

    it('starts with its successor, although that has none of the words', () => {
      assert.equal(listIds(question, pages, [old])[0], 'old');
      assert.notEqual(listIds(question, pages, [replaced])[0], 'old');
      for (const { content } of [replacement, { content: 'Use Falcon\n\nIt replaces our mail provider.' }])
        assert.deepEqual(listIds(question, pages, [replaced, { ...replacement, content }]).slice(0, 2), ['new', 'old']);
    });

    it('does so with the model too', () => {
      const similarities = [0.6, 0.5].map((similarity, index) => ({ id: '', sequence: index + 1, similarity }));
      const meaning = { text: question, similar: { entries: similarities, indexing: false } };
      const entries = [{ ...replaced, sequence: 1 }, { ...old, id: 'other', sequence: 2 }, replacement];
      assert.deepEqual(listIds(question, [], entries, {}, meaning), ['new', 'old', 'other']);
    });

    it("leaves the successor out for other questions, and if it is retired or doesn't pass a filter", () => {
      assert.ok(!listIds('receipts queue cloud', pages, [replaced, replacement]).includes('new'));
      assert.ok(!listIds(question, pages, [replaced, { ...replacement, stage: 'obsolete' }]).includes('new'));
      const entries = [replaced, { ...old, id: 'other' }, { ...replacement, kind: 'task', type: 'task' } as const];
      assert.deepEqual(listIds(question, [], entries, { filters: { types: ['learning'] } }), ['other', 'old']);
    });
  });

  it('keeps the order of entries among themselves', () => {
    const entries = [
      toLearning('often', `Erasure\n\n${'A hub has a backup. '.repeat(4)}${FILLER}`),
      toLearning('titled', `Hub backup\n\n${FILLER}`),
    ];
    const ids = listIds('backup the hub', [often], entries);
    assert.deepEqual(
      ids.filter((id) => id !== 'erasure'),
      ['often', 'titled'],
    );
  });

  it('finds a guide by a title of three words or by its path, however many others match better', () => {
    const others = Array.from({ length: 50 }, (_, index) =>
      toGuide(`docs/list${index}.md`, '# Tenants\n\nCloud tenants list.'),
    );
    const guides = [...others, toGuide('docs/list.md', `# Our cloud tenants\n\n${FILLER.repeat(20)}`)];
    for (const text of ['our Cloud tenants?', 'shop/docs/list.md', 'docs/list.md'])
      assert.equal(listIds(text, guides)[0], 'docs/list', text);
    assert.notEqual(listIds('cloud tenants', guides)[0], 'docs/list');
  });

  it('is the same whatever the limit, and its relevance never rises', () => {
    const entries = Array.from({ length: 24 }, (_, index) =>
      toLearning(`e${index}`, `Note\n\nA hub backup. ${'word '.repeat(index * 9)}`, {
        origin: index < 20 ? 'shop' : 'api',
      }),
    );
    const all = askTexts('hub backup', [often], entries, { filters: { limit: 50 } }).results;
    const relevances = all.map(({ relevance }) => relevance);
    assert.deepEqual(
      relevances,
      relevances.toSorted((a, b) => b - a),
    );
    for (const limit of [1, 3, 9])
      assert.deepEqual(
        askTexts('hub backup', [often], entries, { filters: { limit } }).results.map(({ entry }) => entry.id),
        all.slice(0, limit).map(({ entry }) => entry.id),
      );
  });
});

describe('the length of an answer', () => {
  const good = (count: number) =>
    Array.from({ length: count }, (_, index) => toLearning(`good${index}`, 'Rotate signing keys yearly'));
  const poor = toLearning('poor', `Locks\n\n${FILLER} They have keys.`);

  for (const order of ['relevance', 'precedence'] as const) {
    it(`has at most five results by ${order}, and no poor ones, unless there is a limit`, () => {
      const ask = (count: number, limit?: number) =>
        askTexts('rotate signing keys', [], [...good(count), poor], { order, filters: { limit } });
      assert.deepEqual([ask(9).results.length, ask(3).results.length, ask(3, 8).results.length], [5, 3, 4]);
      assert.deepEqual([ask(9).hasMore, ask(3).hasMore, ask(3, 8).hasMore], [true, true, false]);
    });
  }

  it("doesn't measure the other results against one that the query names", () => {
    const named = toLearning('named', 'Rotate signing keys');
    assert.deepEqual(listIds('rotate signing keys', [], [...good(3), named, poor]), [
      'named',
      'good0',
      'good1',
      'good2',
    ]);
  });

  it("gives an agent its project's entry among the five, and counts only entries toward its limit", () => {
    const own = toLearning('own', 'Rotate signing keys when a laptop is lost', { origin: undefined });
    const guide = toGuide('keys.md', '# Rotate signing keys\n\nYearly.');
    const ask = (limit?: number) =>
      listIds('rotate signing keys', [guide], [...good(7), own], { order: 'precedence', filters: { limit } });
    assert.deepEqual(ask(), ['keys', 'own', 'good0', 'good1', 'good2']);
    assert.deepEqual(ask(2), ['keys', 'own', 'good0']);
  });
});

describe('a word that exists', () => {
  it("isn't respelled, although no page has it", () => {
    const guides = [toGuide('a.md', '# Notes\n\nA smarter cluster.')];
    const texts = ['starter', 'clutter', 'smatrer', 'clustre'];
    assert.deepEqual(
      texts.map((text) => listIds(text, guides)),
      [[], [], ['a'], ['a']],
    );
  });
});

describe('an acronym', () => {
  const guides = [
    toGuide('a.md', '# Chat\n\nTL;DR: we use Slack, at chat.github.io.'),
    toGuide('b.md', '# Proxy\n\nIt ends mTLS.'),
  ];

  it('is neither stemmed nor completed', () => {
    assert.deepEqual(
      ['TLS', 'SLA', 'iOS', 'sla'].map((text) => listIds(text, guides)),
      [['b'], [], [], ['a']],
    );
  });
});
