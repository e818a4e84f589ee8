/** What the editor's feed and Projects view load from a real cache, which must agree with the CLI. */

import assert from 'node:assert/strict';
import { mock } from 'node:test';
import { DAY_MS } from '../../../../core/base/units';
import { loadReadMark } from '../../../../core/client/cache/read-marks';
import { Catalog } from '../../../../core/client/catalog/catalog';
import { KnownArrivals } from '../../../../core/client/catalog/known-arrivals';
import { loadForYou, markNotesRead } from '../../../../core/client/catalog/user-feed';
import { projectPaths } from '../../../../core/client/project/project-directory';
import { CachedVersions } from '../../../../core/machine/cache-db/version-source';
import { Database } from '../../../../core/machine/database/database';
import type { Sqlite } from '../../../../core/machine/database/sqlite';
import { formatLocalDay } from '../../../../core/model/context-files/entry-input';
import { addBacklogMark, BACKLOG_TOOL_SUFFIX } from '../../../../core/model/entry/backlog';
import { getPersonName, type PublishedEntry } from '../../../../core/model/entry/entry';
import { ANONYMOUS_READER } from '../../../../core/model/entry/read-mark';
import { WITHDRAW_TOOL } from '../../../../core/model/entry/stage';
import { NOT_A_RECORD_STATUS } from '../../../../core/model/lifecycle/verdicts';
import { type FeedFilter, SHOW_ALL } from '../../../../extension/feed/model/feed-filter';
import { FeedModel, WHOLE_FEED } from '../../../../extension/feed/model/feed-model';
import { type FeedPage, type FeedPageQuery, loadFeedPage } from '../../../../extension/feed/model/feed-page';
import type { BurstRow } from '../../../../extension/feed/model/feed-rows';
import { createRuleEntry, publishProjects } from '../../../support/adoption-entries';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { operate } from '../../../support/people';
import { removeTempDirs } from '../../../support/processes';
import { type CliProject, connect, newProject } from '../../../support/projects';
import { story } from '../../../support/story';
import { json, output } from '../../../support/two-clones';

const create = (id: string, more: Partial<PublishedEntry> = {}, text = ''): PublishedEntry => ({
  id,
  type: 'decision',
  content: `${id}\n\nSome reason.${text}`,
  timestamp: new Date().toISOString(),
  ...more,
});
const createMany = (prefix: string, length: number, daysOld = 0): PublishedEntry[] =>
  Array.from({ length }, (_, index) =>
    create(`${prefix}-${index}`, { timestamp: new Date(Date.now() - daysOld * DAY_MS).toISOString() }),
  );

const SHOP = [
  create('plain'),
  create('lesson', { type: 'learning' }),
  create('habit', { type: 'convention' }),
  createRuleEntry('no-console', 'rule'),
  create('old'),
  create('new', {}, '\n\n**Replaces**: (old)'),
  create('idea', {}, '\n\n**Status**: Proposed\n\n**Replaces**: (plain)'),
  create('spike', { meta: { draft: 'spike' } }),
  create('early', {}, '\n\n**Status**: Superseded by (spike) on 2026-01-02'),
  create('retitled', { supersedes: 'new', meta: { draft: 'rename' } }, '\n\n**Replaces**: (old)'),
];

/** Lists the queries that some work sends to any cache. */
async function listQueries(work: () => Promise<unknown>): Promise<string[]> {
  const queries: string[] = [];
  const watch = (sql: Sqlite): Sqlite => ({
    ...sql,
    all: (query, ...values) => {
      queries.push(query);
      return sql.all(query, ...values);
    },
  });
  // oxlint-disable-next-line typescript/unbound-method -- It is called with its object.
  const { read } = Database.prototype;
  const reads = mock.method(Database.prototype, 'read', function (this: Database, job: (sql: Sqlite) => unknown) {
    return read.call(this, (sql) => job(watch(sql)));
  });
  await work().finally(() => reads.mock.restore());
  return queries;
}

story("the editor's feed and Projects view", () => {
  let hub: HubProcess;
  let web: CliProject;
  const open = (): Catalog => new Catalog({ paths: projectPaths(web.dir), project: 'web', env: web.env });

  const load = (filter: Partial<FeedFilter> = {}, more: Partial<FeedPageQuery> = {}): Promise<FeedPage> =>
    loadFeedPage(open(), {
      ...new FeedModel(20).getQuery(''),
      mark: { upTo: 0, beyond: [] },
      reader: { ...ANONYMOUS_READER, project: 'web' },
      filter: { ...SHOW_ALL, ...filter },
      ...more,
    });
  const listTitles = ({ items }: FeedPage): string[] =>
    items
      .toSorted((a, b) => b.sequence - a.sequence)
      .map((item) => ('count' in item ? `${item.count} from ${item.origin}` : item.title));

  before(async () => {
    [hub, web] = await Promise.all([startHub(), newProject('web')]);
    await connect(web, hub);
    await output(web, 'sync');
    await publishProjects(hub, [
      ['shop', SHOP],
      // The import is longer than one step of the scan.
      ['records', createMany('record', 600, 400)],
      // A mirror of 0.9.0 didn't mark a small first pass, and the upgrade must not make that unread.
      ['slow', createMany('late', 2, 40).map((entry) => ({ ...entry, meta: { tool: 'ctx-mirror-record' } }))],
    ]);
    await output(web, 'sync');
  });
  after(async () => {
    await hub.stop();
    removeTempDirs();
  });

  it('lists each entry once under the title that counts, and an import as one row', async () => {
    const shop = ['new', 'early', 'spike', 'idea', 'old', 'rule', 'habit', 'lesson', 'plain'];
    assert.deepEqual(listTitles(await load()), ['2 from slow', '600 from records', ...shop]);
    const firstPage = await load({}, { unreadLimit: 3 });
    assert.deepEqual([listTitles(firstPage).slice(1, 3), firstPage.unloaded.length], [['600 from records', 'new'], 5]);
    assert.deepEqual(
      [...firstPage.counts],
      [
        ['records', 600],
        ['shop', 9],
        ['slow', 2],
      ],
    );
  });

  it('filters by kind, project and read state, and leaves out hidden projects', async () => {
    assert.deepEqual(listTitles(await load({ kinds: ['rule'] })), ['rule']);
    assert.deepEqual(listTitles(await load({ kinds: ['convention', 'learning'] })), ['habit', 'lesson']);
    assert.deepEqual(listTitles(await load({ projects: ['records'] })), ['600 from records']);
    const hidden = await load({ hidden: ['shop', 'records'] });
    assert.deepEqual([listTitles(hidden), hidden.unread.length], [['2 from slow'], 0]);
    const mark = { upTo: 7, beyond: ['shop/spike', 'shop/early'] };
    const unread = await load({ unreadOnly: true }, { mark, heldSequences: [8] });
    assert.deepEqual([listTitles(unread), unread.unread.length], [['new', 'spike'], 1]);
  });

  it('sorts a project into the stages that the CLI lists', async () => {
    const titles: Record<string, string[]> = {};
    for (const [category, sequences] of await open().listContents('shop'))
      titles[category] = (await open().getShared(sequences)).map(({ title }) => title).sort();
    assert.deepEqual(titles, {
      decision: ['early', 'new', 'plain'],
      learning: ['lesson'],
      convention: ['habit'],
      rule: ['rule'],
      proposed: ['idea'],
      draft: ['spike'],
      obsolete: ['old'],
    });
    const args = ['list', 'decision', '--project', 'shop', '--status', 'current'];
    assert.equal((await json<{ entries: unknown[] }>(web, ...args)).entries.length, titles.decision.length);
    assert.equal((await open().listContents('records'))[0]?.[1].length, 600);
  });

  it('loads one page of a group however many entries arrive, and keeps the page that the user is reading', async () => {
    const before = await load();
    await publishProjects(hub, [['busy', createMany('busy', 1_010)]]);
    await output(web, 'sync');
    const { items, unread, unloaded } = await load();
    const countBusy = (entries: readonly { readonly origin: string }[]): number =>
      entries.filter(({ origin }) => origin === 'busy').length;
    assert.deepEqual([items, unread, unloaded].map(countBusy), [20, 1_010, 990]);
    assert.deepEqual(
      listTitles(await load({}, { frozenAtSequence: before.lastSequence })).slice(20),
      listTitles(before),
    );
    const cut = await load({}, { scanLimit: 100 });
    assert.deepEqual([cut.unloaded.length, cut.uncountedDay], [80, formatLocalDay(new Date())]);
  });

  it('counts the whole of each burst, and loads older entries or the rest of a burst on request', async () => {
    const projects = ['a', 'b', 'c', 'd', 'e', 'f', 'g'];
    // The projects take turns, so the newest entries are only a part of each burst.
    for (const round of ['early', 'late'])
      await publishProjects(
        hub,
        projects.map((project) => [project, createMany(round, 4)]),
      );
    await output(web, 'sync');
    const model = new FeedModel(10);
    const loadBursts = async (): Promise<BurstRow[]> => {
      model.setPage('web', await loadFeedPage(open(), model.getQuery('web')));
      return model.listGroups(new Date()).groups.flatMap(({ rows }) => rows.filter((row) => row.kind === 'burst'));
    };
    const describeBursts = async (): Promise<string> =>
      (await loadBursts()).map(({ origin, count }) => `${origin}+${count}`).join(' ');
    assert.deepEqual([await describeBursts(), model.rows.length], ['g+3 f+3', 10]);
    for (let page = 0; page < 4; page++) model.addPage(WHOLE_FEED);
    assert.equal(await describeBursts(), 'g+3 f+3 e+3 d+3 c+3 b+3 a+3 busy+1005 shop+4');
    model.addPage((await loadBursts()).at(-2)?.name ?? '');
    assert.match(await describeBursts(), / busy\+995 shop\+4$/);
  });

  it('also loads the imported entries that were written last, in whatever order they arrived', async () => {
    await publishProjects(hub, [
      ['first', [...createMany('newest', 1, 50), ...createMany('oldest', 12, 900)]],
      ['second', createMany('middle', 6, 100)],
    ]);
    await output(web, 'sync');
    const { backlogEntries } = await load({ projects: ['first', 'second'] });
    assert.deepEqual(
      [backlogEntries.length, backlogEntries[0]?.title, backlogEntries[1]?.title],
      [10, 'newest-0', 'middle-5'],
    );
  });

  it("doesn't count a withdrawn draft as imported, but keeps an entry whose edit was withdrawn", async () => {
    const meta = { draft: 'try' };
    const drafts = [create('tried', { meta }), create('edit', { supersedes: 'kept-0', meta })];
    const withdrawals = drafts.map((draft) =>
      addBacklogMark({ ...draft, id: `no-${draft.id}`, supersedes: draft.id, meta: { ...meta, tool: WITHDRAW_TOOL } }),
    );
    await publishProjects(hub, [['undone', [...createMany('kept', 7, 100), ...drafts, ...withdrawals]]]);
    await output(web, 'sync');
    assert.deepEqual(listTitles(await load({ projects: ['undone'] })), ['7 from undone']);
  });

  it('leaves out what an earlier mirror mistook for records', async () => {
    const meta = { tool: `mirror${BACKLOG_TOOL_SUFFIX}` };
    const retirement = create('gone', { supersedes: 'fragment', meta }, `\n\n**Status**: ${NOT_A_RECORD_STATUS}`);
    await publishProjects(hub, [['split', [create('whole'), create('fragment'), retirement]]]);
    await output(web, 'sync');
    const page = await load({ projects: ['split'] });
    assert.deepEqual([listTitles(page), page.counts.get('split')], [['whole'], 1]);
    assert.deepEqual(
      (await open().listContents('split')).map(([category]) => category),
      ['decision'],
    );
  });

  it('loads only the unread entries that have changed since the last page, with the same result', async () => {
    const knownArrivals = new KnownArrivals();
    let previous = await load({}, { knownArrivals });
    const countLoaded = async (): Promise<number> => {
      await output(web, 'sync');
      const page = await load({}, { knownArrivals });
      assert.deepEqual(page, await load());
      const previousEntries = new Set(previous.unread);
      previous = page;
      return page.unread.filter((entry) => entry.origin === 'busy' && !previousEntries.has(entry)).length;
    };
    const share = (entry: PublishedEntry): Promise<unknown> => publishProjects(hub, [['busy', [entry]]]);

    await share(create('added'));
    assert.equal(await countLoaded(), 1);
    await share(create('edited', { supersedes: 'busy-3' }));
    assert.equal(await countLoaded(), 1);

    await share(create('retired', { supersedes: 'busy-5' }, '\n\n**Status**: Deprecated'));
    assert.equal(await countLoaded(), 1);
    assert.equal(await countLoaded(), 0);

    await share(create('successor', {}, '\n\n**Status**: Proposed\n\n**Replaces**: (busy-4)'));
    await countLoaded();
    await share(create('accepted', { supersedes: 'successor' }, '\n\n**Replaces**: (busy-4)'));
    await countLoaded();
    await share(create('undone', { supersedes: 'accepted' }));
    await countLoaded();
    await share(create('edited-again', { supersedes: 'edited' }));
    await countLoaded();
    await operate(hub, 'hide', 'busy/edited-again', '--reason', 'A mistake');
    await countLoaded();
  });

  describe('the work of a reload', () => {
    afterEach(() => mock.restoreAll());

    it('opens the cache once for several steps whose entries are known', async () => {
      await publishProjects(hub, [['steps', createMany('step', 404)]]);
      await output(web, 'sync');
      const { lastSequence } = await load();
      // Steps start at multiples of their size, so this range is three whole steps, wherever the log ends.
      const upToSequence = lastSequence - (lastSequence % 101);
      const query = {
        afterSequence: upToSequence - 303,
        upToSequence,
        stepSize: 101,
        limit: 400,
        knownArrivals: new KnownArrivals(),
      };
      const reads = mock.method(Database.prototype, 'read');

      const feed = await open().scanFeed(query);
      assert.equal(feed.entries.length, 303);
      assert.equal(reads.mock.callCount(), 3);
      reads.mock.resetCalls();
      assert.deepEqual(await open().scanFeed(query), feed);
      assert.equal(reads.mock.callCount(), 1);
    });

    it('looks at a whole step before it has enough, wherever the log ends', async () => {
      for (const stepSize of [97, 98, 99]) {
        const { entries } = await open().scanFeed({ stepSize, limit: Infinity, isEnough: () => true });
        assert.ok(entries.length >= stepSize && entries.length < 2 * stepSize, `${entries.length} entries`);
      }
    });

    it('lists only the newest step again when an entry arrives', async () => {
      const query = { stepSize: 100, limit: Infinity, knownArrivals: new KnownArrivals() };
      await open().scanFeed(query);
      await publishProjects(hub, [['steps', [create('last-step')]]]);
      await output(web, 'sync');

      const queries = await listQueries(() => open().scanFeed(query));
      const listings = queries.filter((text) => /json_group_array.* indexed by arrivals/s.test(text));
      assert.ok(listings.length <= 2, `${listings.length} queries`);
      assert.deepEqual(await open().scanFeed(query), await open().scanFeed({ limit: Infinity }));
    });

    it("reads an entry's versions once, and counts its replies with one query", async () => {
      const edits = Array.from({ length: 20 }, (_, index) =>
        create(`draft-${index + 1}`, { supersedes: `draft-${index}` }),
      );
      await publishProjects(hub, [['edits', [create('draft-0'), ...edits]]]);
      await output(web, 'reply', 'edits/draft-0', 'Agreed.');
      await output(web, 'sync');
      const { lastSequence } = await load();

      const queries = await listQueries(async () => {
        const [entry] = await open().getShared([lastSequence]);
        assert.equal(entry?.reply_count, 1);
      });
      const count = (pattern: RegExp): number => queries.filter((text) => pattern.test(text)).length;
      assert.deepEqual([count(/indexed by replaced/), count(/count\(\*\) n from replies/)], [1, 1]);
    });

    it('stops loading the entries with mentions at the limit', async () => {
      const user = getPersonName((await open().readSummary())?.connection.client ?? '');
      const asking = ['first', 'second', 'third', 'fourth'].map((id) => create(id, {}, ` Right, @${user}?`));
      await publishProjects(hub, [['asking', asking]]);
      await output(web, 'sync');
      const loads = mock.method(CachedVersions.prototype, 'loadVersions');

      const { mentioned } = await loadForYou(open(), { limit: 1 });
      const loadedIds = [...new Set(loads.mock.calls.map((call) => call.arguments[0].entry.id))];
      assert.deepEqual([mentioned.map(({ entry }) => entry.id), loadedIds], [['fourth'], ['fourth', 'third']]);
    });

    it("loads no other entry to mark one entry's mentions as read", async () => {
      const { lastSequence } = await load();
      const loads = mock.method(CachedVersions.prototype, 'loadVersions');

      await markNotesRead(open(), lastSequence - 3);
      const loadedIds = [...new Set(loads.mock.calls.map((call) => call.arguments[0].entry.id))];
      assert.deepEqual(loadedIds, ['first']);
      assert.deepEqual((await loadReadMark(projectPaths(web.dir), web.env))?.beyond, ['asking/first']);
    });
  });
});
