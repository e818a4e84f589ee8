import assert from 'node:assert/strict';
import path from 'node:path';
import { BACKLOG_TOOL_SUFFIX, NEWS_TOOL_SUFFIX } from '../../../../core/model/entry/backlog';
import type { StoredMark, StoredEntry } from '../../../../core/model/entry/entry';
import { formatMirrorTool } from '../../../../core/model/entry/mirror-meta';
import { setStatusField } from '../../../../core/model/fields/edit';
import { NOT_A_RECORD_STATUS, REMOVED_STATUS } from '../../../../core/model/lifecycle/verdicts';
import type { ReadFilter } from '../../../../core/model/protocol/read-access';
import { EntryIndex } from '../../../../hub/web-data/entry-index';
import { removeTempDirs, tempDir } from '../../../support/processes';
import { recordContent } from '../../../support/record-content';

const AT = '2026-01-31T09:30:00.000Z';
const digest = `1.${'A'.repeat(22)}`;
const READERS: readonly ReadFilter[] = [{}, { types: new Set(['decision']) }];

function line(sequence: number, more: Partial<StoredEntry> = {}): Uint8Array {
  const stamp = { origin: 'shop', client: 'ada@laptop', timestamp: AT, received_at: AT, sequence, digest };
  return Buffer.from(`${JSON.stringify({ id: `e-${sequence}`, type: 'decision', content: 'A', ...stamp, ...more })}\n`);
}

const hiding = (id: string): { mark: StoredMark } => ({
  mark: { kind: 'hidden', origin: 'shop', type: 'decision', ids: [id] },
});

async function indexOf(...lines: Uint8Array[]): Promise<EntryIndex> {
  const index = new EntryIndex(path.join(tempDir(), 'index.db'));
  await index.reset({ sequence: 0, digest }, Buffer.alloc(0));
  await index.indexLines(0, { sequence: lines.length, digest }, Buffer.concat(lines));
  return index;
}

describe('web UI entry index', () => {
  after(removeTempDirs);

  it("takes a URL for a mention only in the record's own repository, and leaves it a link to the code host", async () => {
    const file = 'docs/adr/0001-record-architecture-decisions.md';
    const meta = { via: 'file at https://example.org/shop/blob/HEAD/' };
    const linking = ['shop', 'billing'].map((name) => `Note\n\nhttps://example.org/${name}/blob/main/${file}`);
    const target = line(1, { content: recordContent({ label: 'ADR-1', path: file }), meta });
    const others = linking.map((content, index) => line(index + 2, { content }));
    const index = await indexOf(target, ...others);
    const parse = (bytes: Uint8Array) => JSON.parse(Buffer.from(bytes).toString()) as StoredEntry;
    const { rows, omitted } = await index.mentions(parse(target), {});
    assert.deepEqual([rows.map(({ number }) => number), omitted], [[2], 0]);
    for (const other of others) assert.deepEqual((await index.entry(parse(other), false, {})).citations, []);
  });

  it("doesn't load a project again for a reply", async () => {
    const index = await indexOf(line(1));
    const { rows } = await index.project('shop', {});
    const mark = { kind: 'unflagged', origin: 'shop', type: 'decision', ids: [], reply: { to: 'e-1' } } as const;
    await index.indexLines(1, { sequence: 2, digest }, line(2, { mark }));
    assert.equal((await index.list({ q: '', after: 0 }, {})).rows[0]?.reply_count, 1);
    assert.equal((await index.project('shop', {})).rows, rows);
  });

  it('lists an entry first for the number of any of its versions, if the reader and the filters allow it', async () => {
    const index = await indexOf(
      line(1, { content: 'Retry twice' }),
      line(2, { content: 'Fix the bugs #1 and #3', origin: 'web', type: 'task' }),
      line(3, { content: 'Retry three times, unlike in bug 4', supersedes: 'e-1' }),
      line(4, { content: 'Retry forever, see bug 4', supersedes: 'e-3', meta: { draft: 'try' } }),
      line(5, { content: 'Hidden' }),
      line(6, hiding('e-5')),
    );
    const find = async (q: string, filter = {}, reader: ReadFilter = {}): Promise<number[]> => {
      const { rows, total } = await index.list({ q, after: 0, ...filter }, reader);
      assert.equal(total, rows.length);
      return rows.map(({ sequence }) => sequence);
    };
    for (const q of ['#1', ' #3 ', '# 1', '#01']) assert.equal((await find(q))[0], 4, q);
    assert.deepEqual(await find('#3'), [4, 2]);
    assert.deepEqual(await find('#4'), [4]);
    const { first } = await index.list({ q: '#4', after: 0 }, {});
    assert.deepEqual([first?.number, first?.title], [1, 'Retry three times, unlike in bug 4']);
    for (const q of ['#0', '#5', '#6', '#7', `#${'9'.repeat(30)}`]) assert.deepEqual(await find(q), [], q);
    for (const filter of [{ project: 'web' }, { kind: 'task' }]) assert.deepEqual(await find('#1', filter), [2]);
    for (const reader of [{ origins: new Set(['web']) }, { types: new Set(['task'] as const) }])
      assert.deepEqual(await find('#1', {}, reader), [2]);
  });

  describe('with decision records', () => {
    const RECORD = recordContent({ document: 'Keep sessions in Redis.' });
    const PART = 'Sessions expire\n\n**Decision**: After a day.\n\n**Source**: docs/adr/0011-sessions.md';
    const MISTAKEN = setStatusField(PART, NOT_A_RECORD_STATUS);

    it("gives an agent the record that a label means, and not a deleted one, a draft or another series'", async () => {
      const index = await indexOf(
        line(1, { content: RECORD }),
        line(2, { content: MISTAKEN }),
        line(3, { content: setStatusField(RECORD, REMOVED_STATUS) }),
        line(4, { content: RECORD, meta: { draft: 'try' } }),
        line(5, { content: recordContent({ label: 'RFC-11', path: 'rfcs/0011-a.md' }) }),
      );
      for (const name of ['shop/ADR-11', 'adr 011', 'shop/docs/adr/0011-sessions.md'])
        assert.deepEqual(await index.readForAgent([name], {}), await index.readForAgent(['e-1'], {}), name);
    });

    it('tells an agent nothing about a record that is hidden or that it may not read', async () => {
      const web = line(1, { content: RECORD, origin: 'web' });
      const shop = line(2, { content: RECORD });
      const index = await indexOf(web, shop);
      const without = await indexOf(web);
      const hidden = await indexOf(web, shop, line(3, hiding('e-2')));
      const ask = (from: EntryIndex, reader: ReadFilter) =>
        from.readForAgent(['shop/ADR-11', 'ADR-11', '#2', 'shop #2', '(shop/e-2)'], reader).catch(String);
      assert.match(JSON.stringify(await ask(index, {})), /2 ADRs match/);
      assert.deepEqual(await ask(hidden, {}), await ask(without, {}));
      for (const reader of [{ origins: new Set(['web']) }, { types: new Set(['task'] as const) }])
        assert.deepEqual(await ask(index, reader), await ask(without, reader));
    });

    it('neither lists, counts nor finds what was never a record', async () => {
      const mirrored = { client: 'repository@@shop', meta: { tool: formatMirrorTool({ isRecord: true }) } };
      const index = await indexOf(
        line(1, { ...mirrored, content: PART }),
        line(2, { ...mirrored, content: MISTAKEN, supersedes: 'e-1' }),
        line(3, { ...mirrored, content: recordContent({ document: MISTAKEN }) }),
      );
      for (const q of ['', 'sessions expire']) {
        const { rows, total } = await index.list({ q, after: 0 }, {});
        assert.deepEqual([rows.map(({ sequence }) => sequence), total], [[3], 1]);
      }
    });
  });

  it('labels the entries of 500 archived projects, and ranks them below a current one that matches less well', async () => {
    const archivedProjects = Array.from({ length: 500 }, (_, index) => `old-${index}`);
    const index = await indexOf(
      line(1, { content: `Use a queue\n\nIt replaces cron for jobs.${' Workers poll it.'.repeat(50)}` }),
      ...archivedProjects.map((origin, offset) => line(offset + 2, { origin, content: 'Cron runs the cron jobs' })),
    );
    const reader = { archivedProjects };
    const { rows } = await index.list({ q: 'cron jobs', after: 0 }, reader);
    assert.deepEqual(
      rows.slice(0, 2).map(({ archived, warnings }) => [archived, warnings[0]?.label]),
      [
        [undefined, undefined],
        [true, 'archived'],
      ],
    );
    const similar = {
      indexing: false,
      entries: [
        { sequence: 2, id: 'e-2', similarity: 0.9 },
        { sequence: 1, id: 'e-1', similarity: 0.4 },
      ],
    };
    const query = { query: 'cron jobs nightly', limit: 2 };
    for (const meaning of [undefined, { text: query.query, similar }]) {
      const { text, sequences } = await index.searchForAgent(query, reader, meaning);
      assert.equal(sequences[0], 1);
      assert.match(text, /old-\d+ .* archived/);
    }
    assert.match((await index.readForAgent(['e-2'], reader)).text, /archived/);
    const named = await index.list({ q: 'Cron runs the cron jobs', after: 0 }, reader);
    assert.equal(named.rows[0]?.archived, true);
    assert.deepEqual((await index.overview(Date.parse(AT), reader)).decided, []);
  });

  it('lists proposals but no drafts as open, however many newer ones archived projects have', async () => {
    const archivedProjects = Array.from({ length: 250 }, (_, index) => `old-${index}`);
    const content = 'A\n\n**Status**: Proposed';
    const index = await indexOf(
      line(1, { content }),
      line(2, { meta: { draft: 'try' }, received_at: new Date().toISOString(), timestamp: new Date().toISOString() }),
      line(3, { content }),
      line(4, { supersedes: 'e-3' }),
      line(5, { supersedes: 'e-4', content: 'An edit', meta: { draft: 'try' } }),
      ...archivedProjects.map((origin, offset) => line(offset + 6, { origin, content })),
    );
    const { proposals, more_proposals: hasMore } = await index.overview(Date.parse(AT), { archivedProjects });
    assert.deepEqual([proposals.map(({ sequence }) => sequence), hasMore], [[1], false]);
    assert.equal((await index.overview(Date.parse(AT), {})).more_proposals, true);
  });

  it('leaves ended drafts out of lists, counts and searches, and says how many have expired', async () => {
    const draft = { content: 'Kafka', meta: { draft: 'try' } };
    const recent = { ...draft, received_at: new Date().toISOString() };
    const withdrawal = { ...recent, supersedes: 'e-3', meta: { draft: 'try', tool: 'ctx-withdraw' } };
    const index = await indexOf(line(1, draft), line(2, recent), line(3, recent), line(4, withdrawal));
    for (const q of ['', 'kafka']) {
      const { rows, total, expired_notice: notice } = await index.list({ q, after: 0 }, {});
      assert.deepEqual([rows.map(({ sequence }) => sequence), total], [[2], 1]);
      assert.equal(notice, q === '' ? undefined : '1 expired draft was left out.');
    }
  });

  it('lists a merged record as news whatever its date, but not a backlog', async () => {
    const timestamp = '2019-03-01T12:00:00.000Z';
    const tool = formatMirrorTool({ isRecord: true });
    const index = await indexOf(
      line(1, { timestamp, meta: { tool: tool + NEWS_TOOL_SUFFIX } }),
      line(2, { timestamp, meta: { tool: tool + BACKLOG_TOOL_SUFFIX } }),
      line(3, { timestamp, meta: { tool } }),
    );
    const { rows } = await index.list({ q: '', after: 0 }, {});
    assert.deepEqual(
      rows.map(({ sequence, news_at = '' }) => `${sequence} ${news_at}`),
      [`1 ${AT}`, '3 ', '2 '],
    );
  });

  it('lists an entry with a draft edit at that draft, and in its old place, on any page, once that is withdrawn', async () => {
    const draft = { content: 'Edit', supersedes: 'e-2', meta: { draft: 'try' }, received_at: new Date().toISOString() };
    const lines = [...Array.from({ length: 27 }, (_, offset) => line(offset + 1)), line(28, draft)];
    const drafted = await indexOf(...lines);
    assert.equal((await drafted.list({ q: '', after: 0 }, {})).rows[0]?.sequence, 28);
    assert.equal((await drafted.overview(Date.now(), {})).decided[0]?.sequence, 27);
    const withdrawal = {
      ...draft,
      content: 'Edit',
      supersedes: 'e-28',
      meta: { draft: 'try', tool: 'ctx-withdraw-backlog' },
    };
    const index = await indexOf(...lines, line(29, withdrawal));
    const { rows } = await index.list({ q: '', after: 24 }, {});
    assert.deepEqual(
      rows.map(({ sequence }) => sequence),
      [3, 29, 1],
    );
    assert.equal((await index.list({ q: '', after: 0, project: 'other' }, {})).rows.length, 0);
    assert.equal((await index.list({ q: '', after: 0 }, { origins: new Set(['other']) })).rows.length, 0);
    assert.equal((await index.overview(Date.now(), {})).decided[0]?.sequence, 27);
  });

  it('lists only decisions as recent decisions', async () => {
    const index = await indexOf(line(1), line(2, { type: 'convention' }), line(3, { type: 'learning' }));
    assert.deepEqual(
      (await index.overview(Date.parse(AT), {})).decided.map(({ sequence }) => sequence),
      [1],
    );
  });

  it('tells when a project last shared an entry that the reader may see, however old its text is', async () => {
    const timestamp = '2019-03-01T00:00:00Z';
    const later = '2026-02-03T10:00:00.000Z';
    const index = await indexOf(line(1, { timestamp }), line(2, { timestamp, type: 'task', received_at: later }));
    const rows = await Promise.all(READERS.map((reader) => index.projects(Date.parse(later), reader)));
    assert.deepEqual(
      rows.flat().map(({ last_at, last_received_at }) => [last_at, last_received_at]),
      [
        ['2019-03-01', later],
        ['2019-03-01', AT],
      ],
    );
  });

  it('excludes entries that need review from recent decisions', async () => {
    const mark: StoredMark = { kind: 'outdated', origin: 'shop', type: 'decision', ids: ['e-1'] };
    const index = await indexOf(line(1), line(2), line(3, { mark }));
    const { decided, look } = await index.overview(Date.parse(AT), {});
    assert.deepEqual(
      [decided, look].map((rows) => rows.map(({ sequence }) => sequence)),
      [[2], [1]],
    );
  });

  it('keeps a flag through edits, and applies a later clearing mark, even if entries are indexed after marks', async () => {
    const index = new EntryIndex(path.join(tempDir(), 'index.db'));
    const mark = (sequence: number, kind: StoredMark['kind'], id: string): Uint8Array =>
      line(sequence, { mark: { kind, origin: 'shop', type: 'decision', ids: [id] } });
    const marks = [mark(3, 'wrong', 'e-1'), mark(4, 'wrong', 'e-2'), mark(7, 'unflagged', 'e-6')];
    await index.reset({ sequence: 7, digest }, Buffer.concat(marks));
    await index.backfill(Buffer.concat([line(5, { supersedes: 'e-1' }), line(6, { supersedes: 'e-2' })]));
    await index.backfill(Buffer.concat([line(1), line(2)]));
    const { rows } = await index.list({ q: '', after: 0 }, {});
    assert.deepEqual(
      rows.map(({ sequence, warnings }) => [sequence, warnings.length]),
      [
        [6, 0],
        [5, 1],
      ],
    );
    assert.equal((await index.overview(Date.parse(AT), {})).look[0]?.sequence, 5);
  });

  it('shows no flag, replacement or title from an entry that the reader may not see', async () => {
    const index = new EntryIndex(path.join(tempDir(), 'index.db'));
    await index.reset({ sequence: 0, digest }, Buffer.alloc(0));
    const lines = [
      line(1, { type: 'learning' }),
      line(2, { content: 'Okapi', mark: { kind: 'wrong', origin: 'shop', type: 'learning', ids: ['e-1'] } }),
      line(3, { origin: 'web', type: 'learning', content: 'Okapi\n\n**Replaces**: (shop/e-4)' }),
      line(4, { supersedes: 'e-1', content: 'Public\n\n**Replaces**: (web/e-3)' }),
    ];
    await index.indexLines(0, { sequence: 4, digest }, Buffer.concat(lines));
    const seenBy = async (reader: ReadFilter): Promise<string> =>
      JSON.stringify(await index.list({ q: 'public', after: 0 }, reader));
    assert.match(await seenBy({}), /web switched[^]*Okapi/);
    for (const reader of [{ types: new Set(['decision']) }, { origins: new Set(['shop']) }] satisfies ReadFilter[])
      assert.doesNotMatch(await seenBy(reader), /Okapi|switched/);
  });

  it('keeps its counts correct through every kind of change', async () => {
    const index = new EntryIndex(path.join(tempDir(), 'index.db'));
    let last = 10;
    await index.reset({ sequence: last, digest }, Buffer.alloc(0));
    const take = (more?: Partial<StoredEntry>) => () =>
      index.indexLines(last++, { sequence: last, digest }, line(last, more));
    const steps: readonly (readonly [change: () => Promise<unknown>, all: number, decisions: number])[] = [
      [take(), 1, 1],
      [take(), 2, 2],
      [take({ supersedes: 'e-11' }), 2, 2],
      [take({ supersedes: 'e-12', type: 'learning' }), 2, 2],
      [take({ type: 'learning' }), 3, 2],
      [() => index.backfill(line(9)), 4, 3],
      [take(hiding('e-9')), 3, 2],
      [take(hiding('e-13')), 3, 2],
      [() => take(hiding('e-11'))().then(take()), 3, 2],
    ];
    for (const [at, [change, ...expected]] of steps.entries()) {
      await change();
      const lists = await Promise.all(READERS.map((reader) => index.list({ q: '', after: 0 }, reader)));
      assert.deepEqual(
        lists.map(({ all }) => all),
        expected,
        `step ${at}`,
      );
    }
  });
});
