import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import type { DecisionRecord } from '../../../../../core/documents/records/record';
import { type Answerable, answerSearch } from '../../../../../core/reading/search/answer';
import { findExcerpts, summarizeHit, toBriefLines } from '../../../../../core/reading/search/entry-passage';
import { extractSummary } from '../../../../../core/reading/search/excerpts';
import { EMPTY_CORPUS_STATS } from '../../../../../core/reading/search/rank';
import { parseQuery } from '../../../../../core/reading/search/search';
import { describeWeakMatch, findMissingWords } from '../../../../../core/reading/search/weak-match';
import { recordContent } from '../../../../support/record-content';

const record = (id: string, facts: Partial<DecisionRecord>, fields: Partial<Answerable> = {}): Answerable => ({
  id,
  type: 'decision',
  kind: 'decision',
  origin: 'shop',
  content: recordContent(facts),
  ...fields,
});
const search = (text: string, entries: readonly Answerable[], limit = 20) =>
  answerSearch(
    { query: parseQuery(text), filters: { limit }, project: 'web' },
    { entries, corpusStats: EMPTY_CORPUS_STATS },
  ).entries;
const describeHit = (...args: Parameters<typeof findExcerpts>) => toBriefLines(findExcerpts(...args));
const findIds = (...args: Parameters<typeof search>) => search(...args).map(({ entry }) => entry.id);

describe('the order of records in a search', () => {
  const successor = { project: 'shop', id: 'new', type: 'decision', title: '' } as const;
  const filler = 'Other words follow here. '.repeat(200);

  for (const stage of ['draft', 'proposed', 'current', 'obsolete'] as const) {
    it(`puts an exact title or number first, if it is ${stage}`, () => {
      const entries = [
        record('new', {
          label: 'ADR-12',
          title: 'Feature flags for features',
          document: 'Shop ADR 11 flags. '.repeat(9),
        }),
        record('other', { document: 'The shop.' }, { origin: 'billing' }),
        record('named', { title: 'Feature `flags`', document: filler }, { stage, successor }),
      ];
      for (const text of ['feature flags', '"Feature `flags`"', 'FEATURE - flags?', 'shop/ADR-11', 'adr 0011 shop'])
        assert.equal(findIds(text, entries)[0], 'named', text);
    });
  }

  it("prefers the reader's own record for a number", () => {
    assert.equal(
      findIds('ADR-11', [record('other', {}), record('own', { document: filler }, { origin: undefined })])[0],
      'own',
    );
  });

  it('never ranks an obsolete record above its successor, however short the list', () => {
    const entries = [
      record('old', { title: 'Cron jobs', document: 'Nightly cron jobs.' }, { stage: 'obsolete', successor }),
      record('other', { document: 'Some jobs.' }),
      record('new', { document: `${filler} jobs` }),
    ];
    for (const limit of [1, 2, 3])
      assert.deepEqual(findIds('nightly cron jobs', entries, limit), ['new', 'old', 'other'].slice(0, limit));
  });

  it('has two far weaker matches for a person, and none for an agent', () => {
    const weak = ['a', 'b', 'c'].map((id) => record(id, { document: `${filler} jobs` }));
    const entries = [
      record('best', { title: 'Run nightly cron jobs elsewhere', document: 'Nightly cron jobs.' }),
      ...weak,
    ];
    const countResults = (order: 'relevance' | 'precedence'): number =>
      answerSearch(
        { query: parseQuery('nightly cron jobs'), filters: {}, order },
        { entries, corpusStats: EMPTY_CORPUS_STATS },
      ).results.length;
    assert.deepEqual([countResults('relevance'), countResults('precedence')], [3, 1]);
  });
});

describe('the text of a search result', () => {
  const summary = 'We chose a table.';
  const withDecision = (text: string) => ({ summary, document: `${text}\n\n## Decision\n\n${summary}` });
  const describeDocument = (document: string, position = 0) =>
    search('sessions in Redis', [record('a', withDecision(document))]).flatMap((hit) => describeHit(hit, position));

  for (const [query, line] of [
    ['how do we do releases', summary],
    ['release process for hotfixes', summary],
    ['table', summary],
    ['hotfix', 'Notes: A hotfix release skips the table.'],
  ] as const)
    it(`has the one line "${line}" for "${query}"`, () => {
      const document = '- Feature Name: release-process\n\n## Notes\n\nA hotfix release skips the table.';
      const hits = search(query, [record('a', { title: 'Release process', ...withDecision(document) })]);
      assert.deepEqual(hits.map(summarizeHit), [line]);
    });

  for (const [document, passage] of [
    ['- Feature Name: redis-sessions\n\n## Context\n\nRedis is slow.', 'Context: Redis is slow.'],
    ['## Considered Options\n\n* Use Redis\n* Files', 'Considered Options: Use Redis; Files'],
    ['## Options\n\n### A cache\n\nIt is fast. We run\n[Redis](x) now.', 'Options › A cache: We run Redis now.'],
    ['## Options\n\n* Redis\n\n### Redis\n\nIt costs too much.', 'Options › Redis: It costs too much.'],
    ['Rejected\n---\n\nUse Redis.', 'Rejected: Use Redis.'],
    ['## Decision\n\n**Not chosen**\n\n**Pros:** Redis is fast.', 'Decision › Not chosen › Pros: Redis is fast.'],
    ['## Decision\n\nWe rejected:\n\n- Files\n- Use Redis.', 'Decision › We rejected: Use Redis.'],
    ['- Turned down\n  - Use Redis.', 'Turned down: Use Redis.'],
    ['## Options\n\n| Name | Cost |\n|---|---|\n| Redis | high |', 'Options: Redis · high'],
    ['## Options\n\nName | Cost\n:--- | ---\nRedis | high', 'Options: Redis · high'],
    ['* Supersedes: Sessions in Redis\n* Deciders: ops\n\n## Context\n\nRedis is full.', 'Context: Redis is full.'],
    ['## Options\n\n```sh\n# Decision\n```\n\nUse Redis.', 'Options: Use Redis.'],
  ] as const) {
    it(`says what was decided, and then "${passage}"`, () => {
      assert.deepEqual(describeDocument(document), [summary, passage]);
    });
  }

  it('ends a long decision with a whole sentence', () => {
    const decision = 'We keep each of the sessions in a table of its own. '.repeat(12).trim();
    const hits = search('sessions', [record('a', { summary: decision, document: `## Decision\n\n${decision}` })]);
    assert.match(hits.map(summarizeHit).join(), /own\.$/);
  });

  it('says nothing twice, and gives later results only the decision', () => {
    assert.deepEqual(describeDocument(`## Decision\n\n${summary}`), [summary]);
    assert.deepEqual(describeDocument('## Options\n\nUse Redis.', 3), [summary]);
  });

  it('is at most two short lines without control characters, whatever the document', async () => {
    const piece = fc.constantFrom(
      'Redis ',
      '\n',
      '\n\n',
      '# ',
      '- ',
      '  ',
      '**',
      ':',
      '|',
      '```',
      '<b>',
      '\u001B[2J',
      '. ',
      'x'.repeat(900),
    );
    const property = fc.property(fc.array(piece, { maxLength: 60, size: 'max' }), (pieces) => {
      const lines = describeDocument(pieces.join(''));
      assert.ok([1, 2].includes(lines.length));
      for (const line of lines) assert.match(line, /^\P{Cc}{1,1500}$/u);
    });
    await fc.assert(property, { seed: 11, numRuns: 200 });
  });
});

describe('the notice about weak matches', () => {
  const entries = [record('a', { title: 'Run jobs from a queue', document: 'The old way is too slow.' })];

  it('names the missing words, and says what ctx searches', () => {
    assert.match(
      describeWeakMatch(findMissingWords(search('why is the payroll printer slow', entries))) ?? '',
      /"payroll" or "printer".*ADRs.*not code/,
    );
  });

  it("isn't given for a real match, a typo, synonyms, a number or a phrase", () => {
    for (const text of [
      'how do we run jobs',
      'qeuue',
      'worker jobs celery sidekiq queue scheduler',
      'what about payroll in ADR-11',
      '"too slow"',
    ]) {
      const hits = search(text, entries);
      assert.deepEqual([hits.length, findMissingWords(hits)], [1, undefined], text);
    }
  });
});

describe('an excerpt that names another record', () => {
  const names = [
    '[1. Jobs with cron](0001.md)',
    '[Why wait? Use cron][1]',
    'ADR 1. Jobs with cron',
    '1. Mail, 2. Cron',
  ];

  for (const relation of ['Supersedes', 'Superseded by', 'Amends', 'This replaces'])
    it(`keeps "${relation}"`, () => {
      const texts = [
        ...names.flatMap((name) => [`${relation} ${name}`, `- ${relation}: ${name}`, `**${relation}**: ${name}`]),
        ...['\n', '\n\n', ':\n\n', '\n\n- Mail\n- '].map((gap) => `${relation}${gap}${names[0]}`),
      ];
      const excerpts = texts
        .flatMap((text) => search('cron', [record('new', { document: `## Status\n\nAccepted\n\n${text}` })]))
        .flatMap((hit) => describeHit(hit, 0).filter((line) => /cron/i.test(line)));
      assert.notDeepEqual(excerpts, []);
      assert.deepEqual(
        excerpts.filter((line) => !line.includes(relation)),
        [],
      );
      assert.equal(extractSummary(`Use a queue\n\n**${relation}**: Jobs with cron`), `${relation}: Jobs with cron`);
    });
});
