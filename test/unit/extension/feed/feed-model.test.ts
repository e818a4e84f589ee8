/** The feed model: merging projects, unread state and deferred entries. `editor-feed.test.ts` tests the loading. */

import assert from 'node:assert/strict';
import { mock } from 'node:test';
import { UNDO_MS } from '../../../../core/model/entry/positions';
import type { ReceivedView } from '../../../../core/reading/view/entry-view';
import { describeNews, findCaveat } from '../../../../extension/feed/entries/feed-event';
import { createPeriodFinder } from '../../../../extension/feed/entries/relative-time';
import { describeFilter, SHOW_ALL } from '../../../../extension/feed/model/feed-filter';
import { UNREAD_GROUP } from '../../../../extension/feed/model/feed-groups';
import { FeedModel, WHOLE_FEED } from '../../../../extension/feed/model/feed-model';
import { EMPTY_PAGE, type FeedPage } from '../../../../extension/feed/model/feed-page';
import type { EntryRow } from '../../../../extension/feed/model/feed-rows';
import type { FeedReadState } from '../../../../extension/feed/model/feed-sources';
import { PendingMoves } from '../../../../extension/feed/model/pending-moves';
import { GroupStates } from '../../../../extension/feed/rows/group-states';

const READER = { project: 'shop', client: 'ida@laptop', followedProjects: [], changedRules: [] };
const AT = '2026-03-01T10:00:00.000Z';
const NOTHING_READ = { mark: { upTo: 0, beyond: [] }, reader: READER };

function entry(sequence: number, more: Partial<ReceivedView> = {}): ReceivedView {
  const id = `id-${sequence}`;
  const received_at = new Date(Date.UTC(2026, 0, 1) + sequence * 1000).toISOString();
  return {
    id,
    first_id: id,
    sequence,
    number: sequence,
    received_at,
    createdAt: received_at,
    type: 'decision',
    kind: 'decision',
    title: `Title ${sequence}`,
    origin: 'beta',
    stage: 'current',
    source: 'hub',
    client: 'bea@laptop',
    content: '',
    declaredStage: 'current',
    date: undefined,
    file: '',
    line: 0,
    tags: [],
    replacements: [],
    predecessors: [],
    news: { event: 'shared', sequence, at: received_at, client: more.client ?? 'bea@laptop', ids: [more.id ?? id] },
    ...more,
  };
}

const page = (items: readonly ReceivedView[], more: Partial<FeedPage> = {}): FeedPage => ({
  ...EMPTY_PAGE,
  items,
  unread: items,
  lastSequence: Math.max(...items.map(({ sequence }) => sequence)),
  ...more,
});

function createModel(...entries: ReceivedView[]): FeedModel {
  const model = new FeedModel(10);
  model.setReadState('a', NOTHING_READ);
  model.setPage('a', page(entries));
  return model;
}

function createReadModel(...entries: ReceivedView[]): FeedModel {
  const model = createModel(...entries);
  model.markReadUpTo('a', 1_000);
  return model;
}

const listRows = (model: FeedModel): readonly EntryRow[] => model.rows;
const listShown = (model: FeedModel): number[] => listRows(model).map((row) => row.entry.sequence);
const listUnread = (model: FeedModel): boolean[] => listRows(model).map((row) => row.unread);

/** Describes the groups below "Unread", such as `Today: 3 2 +4 web`. */
function describeGroups(model: FeedModel, now = new Date()): string[] {
  return model.listGroups(now).groups.map(({ period, rows }) => {
    const names = rows.map((row) => (row.kind === 'entry' ? row.entry.sequence : `+${row.count} ${row.origin}`));
    return `${period}: ${names.join(' ')}`;
  });
}

function entryOnDay(sequence: number, day: number, origin: string): ReceivedView {
  const at = new Date(2026, 0, day, 12, 0, sequence).toISOString();
  return entry(sequence, {
    origin,
    news: { event: 'shared', sequence, at, client: 'bea@laptop', ids: [`id-${sequence}`] },
  });
}

describe('feed model', () => {
  it('shows the newest first, and an entry that two projects of a window receive once', () => {
    const model = createModel(entry(1), entry(2));
    model.setPage('b', page([entry(2), entry(7, { id: 'id-1', first_id: 'id-1', origin: 'gamma' })]));
    assert.deepEqual(listShown(model), [2, 1, 7]);
    assert.deepEqual(listUnread(model), [true, true, false], 'the unread copy is shown');
    model.remove('b');
    assert.deepEqual(listShown(model), [2, 1]);
  });

  it('keeps the entries of two hubs apart, even if their projects and IDs have the same names', () => {
    const model = createModel(entry(1));
    model.setPage('b', page([entry(1)], { hubId: 'other' }));
    assert.equal(new Set(model.rows.map(({ key }) => key)).size, 2);
  });

  it('shows one page of the unread entries of all sources, counts the rest, and shows another on request', () => {
    const model = createModel(...[1, 2, 3, 4, 5, 6].map((sequence) => entry(sequence)));
    const items = [7, 8, 9, 10, 11, 12].map((sequence) => entry(sequence));
    model.setReadState('b', NOTHING_READ);
    const unloaded = [entry(6), entry(13)];
    model.setPage('b', page(items, { unloaded, unread: [...items, ...unloaded] }));
    const describeGroup = () => {
      const { rows, restCount } = model.unreadGroup;
      return [rows.length, restCount];
    };
    assert.deepEqual(describeGroup(), [10, 3]);
    model.addPage(UNREAD_GROUP);
    assert.deepEqual(describeGroup(), [12, 1]);
  });

  it('counts the unread entries without sorting them', () => {
    const unread = Array.from({ length: 1_000 }, (_, index) => entry(1_000 - index));
    const model = createModel();
    model.setPage('a', page(unread.slice(0, 10), { unread, unloaded: unread.slice(10) }));
    const parse = mock.method(Date, 'parse');
    const counts = [model.countUnread(), model.unreadGroup.restCount, model.rows.length];
    const parseCount = parse.mock.callCount();
    parse.mock.restore();
    assert.deepEqual(counts, [1_000, 990, 10]);
    assert.ok(parseCount < 200, `${parseCount} times were parsed`);
  });

  it('counts the entries of two hubs that have the same number', () => {
    const model = createModel(entry(1));
    model.setReadState('b', NOTHING_READ);
    model.setPage('b', page([], { hubId: 'other', unread: [entry(1)], lastSequence: 1 }));
    assert.deepEqual([model.countUnread(), model.unreadGroup.restCount], [2, 1]);
  });

  it('lists everything unread first, newest first across projects, and folds a burst of read rows', () => {
    const busy = Array.from({ length: 20 }, (_, index) => entry(index + 3, { origin: 'busy' }));
    const model = createModel(entry(1), entry(2, { origin: 'web' }), ...busy, entry(23));
    model.markRead(busy.slice(1));
    assert.deepEqual(listShown(model), [23, 3, 2, 1, 22, 21, 20, 19, 18]);
    assert.ok(listRows(model).every((row) => row.namesProject === true));
    assert.deepEqual(describeGroups(model), ['Earlier: 22 21 20 19 18 +14 busy']);
    const burst = model.listGroups(new Date()).groups[0]?.rows.at(-1);
    assert.equal(burst?.kind, 'burst');
    model.addPage(burst.name);
    assert.match(describeGroups(model).join(), / 18 17 .* 8 \+4 busy$/);
    model.setFilter({ ...SHOW_ALL, projects: ['beta'] });
    assert.deepEqual(new Set(model.unreadGroup.unread.map(({ sequence }) => sequence)), new Set([23, 1]));
  });

  it('keeps a row in place after it was read, here or in a terminal, until the rows are released', () => {
    const model = createModel(entry(1), entry(2), entry(3));
    model.setDeferring(true);
    model.markRead([entry(3)]);
    model.setReadState('a', { reader: READER, mark: { upTo: 1, beyond: ['beta/id-3'] } });
    model.setDeferring(false);
    assert.deepEqual(
      [listShown(model), listUnread(model)],
      [
        [3, 2, 1],
        [false, true, false],
      ],
    );
    assert.deepEqual([model.getQuery('a').heldSequences, model.hasRowsToMove('a')], [[3, 2, 1], false]);
    model.releaseRows();
    assert.deepEqual([listShown(model), model.hasRowsToMove('a')], [[2, 3, 1], true]);
  });

  it('has three groups for any number of projects, each newest first', () => {
    const days = [1, 2, 3, 15, 16, 17, 20, 20, 20];
    const model = createReadModel(...days.map((day, index) => entryOnDay(index + 1, day, `p${index % 2}`)));
    assert.deepEqual(describeGroups(model, new Date(2026, 0, 20, 18)), [
      'Today: 9 8 7',
      'Last 7 days: 6 5 4',
      'Earlier: 3 2 1',
    ]);
  });

  it('folds only what one project has shared on one day, and never a single row', () => {
    const describeDays = (days: readonly number[]): string =>
      describeGroups(createReadModel(...days.map((day, index) => entryOnDay(index + 1, day, 'web')))).join();
    assert.equal(describeDays([1, 1, 1, 1, 1, 1]), 'Earlier: 6 5 4 3 2 1');
    assert.equal(describeDays([1, 1, 1, 1, 2, 2, 2, 2]), 'Earlier: 8 7 6 5 4 3 2 1');
    assert.equal(describeDays([1, 2, 2, 2, 2, 2, 2, 2]), 'Earlier: 8 7 6 5 4 +2 web 1');
  });

  it('shows a page of rows, and more of them on request', () => {
    const model = createReadModel(...Array.from({ length: 12 }, (_, index) => entryOnDay(index + 1, index + 1, 'web')));
    const countRows = () => [model.rows.length, model.listGroups(new Date()).hasMore];
    assert.deepEqual(countRows(), [10, true]);
    model.addPage(WHOLE_FEED);
    assert.deepEqual(countRows(), [12, false]);
  });

  it("folds other projects' tasks, unless the user asks for tasks", () => {
    const task = { type: 'task', kind: 'task' } as const;
    const model = createReadModel(entry(1, task), entry(2), entry(3, { ...task, origin: 'shop' }));
    const listGrouped = () => describeGroups(model).join();
    assert.deepEqual([listGrouped(), model.foldedTasks.rows.map((row) => row.entry.sequence)], ['Earlier: 3 2', [1]]);
    model.setFilter({ ...SHOW_ALL, kinds: ['task'] });
    assert.deepEqual([listGrouped(), model.foldedTasks.rows], ['Earlier: 3 2 1', []]);
  });

  it('keeps an answer for the user until it is read, a mention until it is done, and a flag beyond that', () => {
    const [flagged, answered, plain, mention] = [entry(1), entry(2), entry(3), entry(4)] as const;
    const taskMention = entry(5, { type: 'task', kind: 'task' });
    const answer = {
      entry: answered,
      flag: 'wrong',
      answer: 'cleared',
      note: '',
      client: '',
      sequence: 6,
      at: AT,
    } as const;
    const model = new FeedModel(10);
    const mentioned = [taskMention, mention, flagged].map((asking) => ({
      entry: asking,
      mentions: [{ sequence: asking.sequence, at: AT, name: 'ada', client: 'bob@desk', versionIds: [asking.id] }],
    }));
    model.setReadState('a', { ...NOTHING_READ, mentioned, answers: [answer], flags: [flagged] });
    model.setPage('a', page([flagged, answered, plain, mention, taskMention]));
    const listForYou = () => model.forYouRows.map((row) => `${row.concern?.kind} ${row.entry.sequence}`);
    assert.deepEqual(listForYou(), ['mention 5', 'mention 4', 'answer 2', 'flag 1']);
    assert.deepEqual([listShown(model), model.countUnread()], [[3], 1]);
    const listUnread = () => model.forYouRows.filter(({ unread }) => unread).map((row) => row.entry.sequence);
    model.markRead([taskMention]);
    model.applyMoves(model.findReadMoves([taskMention]));
    assert.deepEqual(listUnread(), [4, 2, 1]);
    model.markReadUpTo('a', 5);
    model.applyMoves(model.findReadMoves([mention, flagged]));
    assert.deepEqual([listUnread(), listForYou()], [[2], ['mention 5', 'mention 4', 'answer 2', 'flag 1']]);
    for (const asking of [taskMention, mention, flagged]) model.applyMoves(model.findDoneMoves(asking));
    assert.deepEqual(listForYou(), ['answer 2', 'flag 1']);
    model.applyMoves(model.findReadMoves([answered]));
    assert.deepEqual(listForYou(), ['flag 1']);
  });

  it('lists an entry with replies once, also if it is flagged, until the last of them is read', () => {
    const [flagged, plain] = [entry(1), entry(2)] as const;
    const reply = (sequence: number) =>
      ({ sequence, kind: 'reply', client: 'bob@desk', at: AT, text: 'Yes', isOpen: false }) as const;
    const replied = [
      { entry: plain, replies: [reply(4), reply(5)] },
      { entry: flagged, replies: [reply(3)] },
    ];
    const model = new FeedModel(10);
    model.setReadState('a', { reader: READER, mark: { upTo: 2, beyond: [] }, replied, flags: [flagged] });
    model.setPage('a', page([flagged, plain]));
    const listForYou = () => model.forYouRows.map((row) => `${row.concern?.kind} ${row.replies?.length ?? 0}`);
    assert.deepEqual([listForYou(), model.countUnread()], [['reply 2', 'flag 1'], 0]);
    model.applyMoves(model.findReadMoves([plain, flagged], 4));
    assert.deepEqual(listForYou(), ['reply 1', 'flag 0']);
    model.applyMoves(model.findReadMoves([plain]));
    assert.deepEqual(listForYou(), ['flag 0']);
  });

  it('shows Done at once and stores it ten seconds later, unless it is undone or the window closes', async () => {
    const asking = entry(1);
    const mention = (sequence: number) => ({ sequence, at: AT, name: 'ada', client: 'bob@desk' });
    const model = new FeedModel(10);
    const load = (...sequences: number[]) =>
      model.setReadState('a', { ...NOTHING_READ, mentioned: [{ entry: asking, mentions: sequences.map(mention) }] });
    const listOpen = () => model.forYouRows.flatMap((row) => row.mentions?.map(({ sequence }) => sequence));
    const saved: unknown[] = [];
    const pending = new PendingMoves(model, () => undefined, assert.ifError);
    const markDone = () =>
      pending.add([model.findDoneMoves(asking)], (moves) => {
        model.applyMoves(moves);
        saved.push(moves.get('a')?.[0]?.done?.sequence);
        return Promise.resolve();
      });

    mock.timers.enable({ apis: ['setTimeout'] });
    try {
      load(1);
      const undone = markDone();
      assert.deepEqual([listOpen(), await undone.undo(), listOpen()], [[], true, [1]]);
      const done = markDone();
      load(1, 2);
      mock.timers.tick(UNDO_MS - 1);
      assert.deepEqual([listOpen(), saved], [[2], []]);
      mock.timers.tick(1);
      assert.deepEqual([await done.undo(), listOpen(), saved], [false, [2], [1]]);
      markDone();
      await pending.flush();
      assert.deepEqual([listOpen(), saved], [[], [1, 2]]);
    } finally {
      mock.timers.reset();
    }
  });

  it('opens an entry at its oldest open question, even a read one, or else at the first unread note', () => {
    const asked = entry(1, { first_id: 'first' });
    const other = entry(2);
    const model = createModel(asked, other);
    const place = (sequence: number) => ({ sequence, at: AT, client: 'bob@desk' });
    const reply = (sequence: number) => ({ ...place(sequence), kind: 'reply', text: 'Hi', isOpen: false }) as const;
    const inReply = (sequence: number) => ({ ...place(sequence), name: 'ida', note: reply(sequence), isRead: true });
    const mentions = [{ ...place(1), name: 'ida' }, inReply(7), inReply(8)];
    const replied = [{ entry: asked, replies: [reply(5), reply(6)] }];
    const answers = [{ ...place(4), entry: asked, flag: 'outdated', answer: 'cleared', note: '' } as const];
    const findNote = (state: Partial<FeedReadState>) => {
      model.setReadState('a', { ...NOTHING_READ, ...state });
      return model.findNoteToOpen('a', { origin: 'beta', id: 'first' });
    };
    assert.equal(findNote({}), undefined);
    assert.equal(findNote({ replied }), 5);
    assert.equal(findNote({ replied, answers }), 4);
    assert.equal(findNote({ replied, answers, mentioned: [{ entry: asked, mentions }] }), 7);
    assert.deepEqual(model.findOpenMentions('a', asked), mentions);
    assert.deepEqual(model.findOpenMentions('a', other), []);
    assert.equal(model.findNoteToOpen('a', other), undefined);
    model.setPending(model.findDoneMoves(asked), true);
    assert.deepEqual(model.findOpenMentions('a', asked), []);
  });

  it('lists a mention above any number of replies', () => {
    const [asking, discussed] = [entry(1), entry(2)] as const;
    const reply = { sequence: 3, kind: 'reply', client: 'bob@desk', at: '', text: 'Yes', isOpen: false } as const;
    const mention = { sequence: 1, at: '', name: 'ada', client: 'bob@desk', versionIds: [asking.id] };
    const model = new FeedModel(10);
    const replied = [{ entry: discussed, replies: [reply] }];
    model.setReadState('a', { ...NOTHING_READ, replied, mentioned: [{ entry: asking, mentions: [mention] }] });
    assert.deepEqual(
      model.forYouRows.map(({ concern }) => concern?.kind),
      ['mention', 'reply'],
    );
  });

  it('loads again after a change of the read mark only if that moves rows', () => {
    const model = createModel(entry(1), entry(2));
    model.holdUnreadRows();
    const setMark = (upTo: number, ...beyond: string[]) =>
      model.setReadState('a', { reader: READER, mark: { upTo, beyond } });
    assert.deepEqual([setMark(0, 'beta/id-2'), setMark(0), setMark(2), setMark(1)], [false, true, false, true]);
  });

  it('keeps every row in place while the user browses, but counts what arrives', () => {
    const model = createModel(entry(1), entry(2));
    model.setDeferring(true);
    assert.equal(model.getQuery('a').frozenAtSequence, 2);
    model.setPage('a', page([entry(4), entry(3, { first_id: 'id-1', supersedes: 'id-1' }), entry(2)]));
    assert.deepEqual([listShown(model), model.hasDeferred, model.countUnread()], [[2, 3], true, 3]);
    model.setDeferring(false);
    assert.deepEqual([listShown(model), model.hasDeferred], [[4, 3, 2], false]);
  });

  it("shows the user's own share from this window at once, and counts none of their shares", () => {
    const model = createModel(entry(1));
    model.setDeferring(true);
    model.setPage(
      'a',
      page([entry(4, { client: 'ida@desk' }), entry(2, { origin: 'shop', client: 'ida@laptop' }), entry(1)]),
    );
    assert.deepEqual([listShown(model), listUnread(model), model.countUnread()], [[1, 2], [true, false], 1]);
    model.setPage('a', page([entry(3, { origin: 'shop', first_id: 'id-2', client: 'bob@desk' }), entry(1)]));
    assert.deepEqual(listShown(model), [3, 1], "a teammate's edit doesn't take the row away");
  });

  it('lists backlog entries last and under Earlier, whenever it was written, and a replaced entry as read', () => {
    const model = createModel();
    const recent = entry(4, { news: undefined });
    const old = entry(5, { news: undefined, createdAt: '2019-01-01T00:00:00Z' });
    const { news = assert.fail() } = entry(1);
    const replaced = entry(1, { news: { ...news, successor: { origin: 'beta', id: 'id-2' } } });
    model.setPage('a', page([entry(2), replaced], { backlogEntries: [old, recent] }));
    assert.deepEqual(listShown(model), [2, 1, 4, 5]);
    assert.deepEqual(listUnread(model), [true, false, false, false]);
    assert.deepEqual(describeGroups(model, new Date(recent.received_at)), ['Today: 1', 'Earlier: 4 5']);
  });

  it('puts a word before a title only if that would mislead, and tells the hover what has happened', () => {
    const draft = { client: 'bea@laptop', branch: 'try' };
    const edited = { client: 'bea@laptop', at: '' };
    const retirement = { title: '', content: '', declaredStage: 'obsolete' } as const;
    const successor = { project: 'beta', id: 'id-2', type: 'decision', title: '' } as const;
    const cases: readonly (readonly [caveat: string | undefined, Partial<ReceivedView>])[] = [
      [undefined, {}],
      [undefined, { mirrored: true }],
      [undefined, { merged: true, edited }],
      [undefined, { mirrored: true, edited }],
      ['draft', { stage: 'draft', draft, mirrored: true }],
      ['draft retirement', { draft, mirrored: true, proposed: retirement }],
      ['draft edit', { draft, proposed: { ...retirement, declaredStage: 'current' } }],
      ['retirement proposed', { draft: { client: 'bea@laptop' }, proposed: retirement }],
      ['proposed', { stage: 'proposed', mirrored: true }],
      ['replaced', { stage: 'obsolete', successor }],
      ['retired', { stage: 'obsolete', merged: true }],
      ['rejected', { stage: 'obsolete', rejection: 'rejected' }],
      ['done', { stage: 'obsolete', type: 'task', content: 'Ship it\n\n**Status**: Done' }],
      ['check status', { doubt: '{proposed | accepted}' }],
    ];
    for (const [caveat, fields] of cases) assert.equal(findCaveat(entry(1, fields)), caveat);
    const { news, ...fields } = entry(1);
    const accepted = { ...fields, news: news && { ...news, event: 'accepted' as const } };
    assert.match(describeNews(accepted, 'en') ?? '', /^Accepted on .*\d:\d\d/);
  });

  it('lists a flagged entry of the project apart from the others', () => {
    const model = createModel(entry(1), entry(2));
    model.setReadState('a', { ...NOTHING_READ, flags: [entry(1)] });
    assert.deepEqual([listShown(model), model.forYouRows.map((row) => row.entry.sequence)], [[2], [1]]);
  });

  it("lists a teammate's proposal apart too, but only once if it is flagged", () => {
    const model = createModel(entry(1), entry(2), entry(3));
    model.setReadState('a', { ...NOTHING_READ, flags: [entry(1)], proposals: [entry(2), entry(1)] });
    assert.deepEqual([listShown(model), model.forYouRows.map((row) => row.entry.sequence)], [[3], [1, 2]]);
  });

  it('tracks entries read individually and with Mark All as Read', () => {
    const model = createModel(entry(1), entry(2), entry(3));
    assert.deepEqual([...model.markRead([entry(2)]).keys()], ['a']);
    assert.equal(model.markRead([entry(2)]).size, 0);
    assert.deepEqual([listUnread(model), model.countUnread()], [[true, true, false], 2]);
    model.markReadUpTo('a', 3);
    model.setPage('a', page([entry(4), entry(3)]));
    assert.deepEqual([listUnread(model), model.countUnread()], [[true, false], 1]);
  });

  it("counts the rules of a followed project as read, but not the project's other entries", () => {
    const rule = { type: 'convention', kind: 'rule' } as const;
    const model = createModel(entry(1, rule), entry(2), entry(3, { ...rule, origin: 'other' }));
    const reader = { ...READER, followedProjects: ['beta'] };
    model.setReadState('a', { ...NOTHING_READ, reader });
    assert.deepEqual(listUnread(model), [true, true, false]);
    model.setReadState('a', { ...NOTHING_READ, reader: { ...reader, changedRules: ['beta/id-1'] } });
    assert.equal(model.countUnread(), 3, 'a changed rule is unread');
    assert.equal(listRows(model).at(-1)?.needsUpdate, true);
  });

  it('expands a collapsed group when an unread entry arrives, but not for one that the user has seen', () => {
    const states = new GroupStates();
    const group = { name: 'Earlier' };
    const first = { ...group, unreadTime: '1' };
    const second = { ...group, unreadTime: '2' };
    states.collapse(group);
    assert.equal(states.update(group).isOpen, false);
    const { id, isOpen } = states.update(first);
    assert.deepEqual([isOpen, states.update(group).id], [true, id]);
    states.collapse(first);
    assert.equal(states.update(first).isOpen, false);
    assert.deepEqual([states.update(second).isOpen, states.update(second).id === id], [true, false]);
  });

  it('describes a filter and hidden projects', () => {
    assert.equal(describeFilter(SHOW_ALL), '');
    const filter = { unreadOnly: true, kinds: ['learning'], projects: ['web'], hidden: ['bot'] } as const;
    assert.equal(describeFilter(filter), 'only unread, learnings, web · hiding bot');
  });

  it('names the period of an arrival in local time', () => {
    const name = (day: number, hour: number) =>
      createPeriodFinder(new Date(2026, 0, 9, 8))(new Date(2026, 0, day, hour).toISOString());
    assert.deepEqual(
      [name(9, 0), name(8, 23), name(2, 0), name(1, 23)],
      ['Today', 'Last 7 days', 'Last 7 days', 'Earlier'],
    );
  });
});
