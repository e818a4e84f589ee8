/** The feed model: ordering, size limit, unread state and deferred entries. */
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import fc from 'fast-check';
import type { StoredEntry } from '../../../../core/entry/entry';
import { toRuleEntryId } from '../../../../core/entry/rule-id';
import { arrangeRows, SHOW_ALL } from '../../../../extension/feed/feed-groups';
import {
  FeedModel,
  type FeedEntry,
  type FeedReadState,
  toReceivedEntries,
} from '../../../../extension/feed/feed-model';
import { MAX_FEED_ENTRIES } from '../../../../extension/project/connection-status';

const READER = { project: 'shop', client: 'ida@laptop', followedProjects: [], changedRules: [] };
const NOTHING_READ: FeedReadState = {
  mark: { upTo: 0, beyond: [] },
  reader: READER,
  projectEntries: [],
  flaggedSequences: [],
};
const OWN = { share: { type: 'decision', state: 'shared', sha256: '' }, file: 'DECISIONS.md', line: 3 } as const;

function entry(sequence: number, more: Partial<FeedEntry> = {}): FeedEntry {
  return {
    id: `id-${sequence}`,
    type: 'decision',
    kind: 'decision',
    isUpdated: false,
    title: `Title ${sequence}`,
    status: 'holds',
    origin: 'beta',
    sequence,
    receivedAt: new Date(Date.UTC(2026, 0, 1) + sequence * 1000).toISOString(),
    writtenAt: '2025-12-31T00:00:00.000Z',
    ...more,
  };
}

function model(sequences: readonly number[]): FeedModel {
  const made = new FeedModel();
  made.reset(
    'a',
    sequences.map((sequence) => entry(sequence)),
  );
  made.setReadState('a', NOTHING_READ);
  return made;
}

const shown = (made: FeedModel): number[] => made.rows.map((row) => row.entry.sequence);

const unread = (made: FeedModel): number => made.rows.filter((row) => row.unread).length;

describe('feed model', () => {
  it('shows the newest first', () => {
    assert.deepEqual(shown(model([2, 1, 3, 5, 4])), [5, 4, 3, 2, 1]);
  });

  it('replaces an entry with its new version, only within the same project', () => {
    const made = model([1, 2]);
    made.setDeferring(true);
    made.addReceived('a', [entry(3, { supersedes: 'id-1' }), entry(4, { supersedes: 'id-2', origin: 'other' })]);
    assert.deepEqual(shown(made), [2, 1]);
    made.setDeferring(false);
    assert.deepEqual(shown(made), [4, 3, 2]);
    made.addReceived('a', [entry(1), entry(5, { supersedes: 'id-3' }), entry(6, { supersedes: 'id-5' })]);
    made.addReceived('a', [entry(7, { supersedes: 'id-7' })]);
    assert.deepEqual(shown(made), [7, 6, 4, 2]);
  });

  it('counts unread entries, including deferred ones but not hidden projects or old versions', () => {
    const made = model([1, 2]);
    made.setDeferring(true);
    made.addReceived('a', [entry(3, { supersedes: 'id-2' }), entry(4, { origin: 'noisy' })]);
    assert.equal(made.countUnread([]), 3);
    assert.equal(made.countUnread(['noisy']), 2);
    made.markRead(entry(1));
    assert.equal(made.countUnread(['noisy']), 1);
  });

  it("shows a teammate's version of a local entry once, as unread until it is read", () => {
    const made = model([]);
    made.setOwn('a', [entry(1, { origin: 'shop', own: OWN })]);
    const edit = entry(2, { origin: 'shop', supersedes: 'id-1', client: 'ada@laptop' });
    made.setReadState('a', { ...NOTHING_READ, projectEntries: [edit] });
    const describeRows = (): unknown => made.rows.map((row) => [row.entry.id, row.unread, row.local?.id]);
    assert.deepEqual(describeRows(), [['id-2', true, 'id-1']]);
    assert.deepEqual(made.markRead(edit), ['a']);
    assert.deepEqual(describeRows(), [['id-1', false, 'id-1']]);
  });

  it('lists an edited entry once if another project in the window receives it, and keeps it editable', () => {
    const made = model([]);
    made.setOwn('b', [entry(3, { id: 'id-1', own: { ...OWN, share: { ...OWN.share, newest: { id: 'id-3' } } } })]);
    made.addReceived('a', [entry(3, { supersedes: 'id-2' })]);
    assert.deepEqual(
      made.rows.map(({ local }) => local),
      [{ source: 'b', id: 'id-1' }],
    );
  });

  it('lists the flagged entries of the project first, whether or not they are in its files', () => {
    const made = model([3]);
    const flagged = [1, 2].map((sequence) => entry(sequence, { origin: 'shop', client: READER.client }));
    made.setOwn('a', [entry(1, { origin: 'shop', own: OWN })]);
    made.setReadState('a', { ...NOTHING_READ, projectEntries: flagged, flaggedSequences: [1, 2] });
    const groups = arrangeRows(made.rows, { ...SHOW_ALL, by: 'project' }, new Date());
    assert.deepEqual(
      groups.map(({ name, rows }) => [name, rows.length]),
      [
        ['Flagged by readers', 2],
        ['beta', 1],
      ],
    );
  });

  it("doesn't treat the project's own shared rules as unread or new", () => {
    const ruleId = toRuleEntryId('timestamptz', (text) => createHash('sha256').update(text).digest('hex'));
    const time = '2026-01-01T00:00:00.000Z';
    const common = {
      type: 'convention',
      content: 'Title',
      client: 'ida@laptop',
      timestamp: time,
      received_at: time,
    } as const;
    const stored = (sequence: number, origin: string, id: string): StoredEntry => ({
      ...common,
      sequence,
      origin,
      id,
      digest: '',
      ...(id === ruleId ? {} : { client: 'ada@laptop' }),
    });
    const received = toReceivedEntries(
      [stored(1, 'shop', ruleId), stored(2, 'billing', ruleId), stored(3, 'shop', 'from-another-branch')],
      'shop',
    );
    const [loaded, live] = [model([]), model([])];
    loaded.reset('a', received);
    live.setDeferring(true);
    live.addReceived('a', received);
    assert.equal(live.deferredCount, 2);
    live.setDeferring(false);
    for (const made of [loaded, live]) {
      assert.deepEqual(shown(made), [3, 2, 1]);
      assert.deepEqual(
        made.rows.map((row) => row.unread),
        [true, true, false],
      );
      assert.equal(made.countUnread([]), 2);
    }
  });

  it('lists local entries as read, without duplicating ones that another project received', () => {
    const made = model([1, 3]);
    made.setOwn('a', [entry(2, { id: 'mine', origin: 'shop', own: OWN }), entry(9, { id: 'id-3', own: OWN })]);
    assert.deepEqual(
      made.rows.map((row) => [row.entry.id, row.unread]),
      [
        ['id-3', true],
        ['id-1', true],
        ['mine', false],
      ],
    );
    assert.equal(made.countUnread([]), 2);
  });

  it('tracks flags, and removes retracted entries even if they are deferred', () => {
    const made = model([1, 2, 3]);
    const flag = { kind: 'outdated', client: 'ada@laptop', reason: '' } as const;
    made.setFlags('a', { 'beta/id-2': flag });
    assert.deepEqual(
      made.rows.map((row) => row.flag),
      [undefined, flag, undefined],
    );
    made.setDeferring(true);
    made.addReceived('a', [entry(4), entry(5)]);
    made.removeEntries('a', new Set(['beta/id-1', 'beta/id-5']));
    made.setDeferring(false);
    assert.deepEqual(shown(made), [4, 3, 2]);
  });

  it('does not count old entries from a bulk import as unread, unless they are edits', () => {
    const made = model([]);
    const writtenAt = '2021-01-01T00:00:00.000Z';
    made.addReceived('a', [entry(1, { writtenAt }), entry(2), entry(3, { writtenAt, supersedes: 'id-0' })]);
    assert.deepEqual(
      made.rows.map((row) => row.unread),
      [true, true, false],
    );
    assert.equal(made.countUnread([]), 2);
  });

  it('two projects may use the same id', () => {
    const made = model([1]);
    made.addReceived('a', [entry(2, { id: 'id-1', origin: 'gamma' })]);
    assert.deepEqual(shown(made), [2, 1]);
  });

  it('ignores duplicate entries', () => {
    const made = model([1]);
    made.addReceived('a', [entry(1, { title: 'other' }), entry(2), entry(2)]);
    assert.deepEqual(shown(made), [2, 1]);
    assert.equal(made.rows[1]?.entry.title, 'Title 1');
  });

  it('defers new entries while holding, and shows them on release', () => {
    const made = model([1]);
    made.setDeferring(true);
    made.addReceived('a', [entry(2), entry(3)]);
    assert.deepEqual(shown(made), [1]);
    assert.equal(made.deferredCount, 2);
    made.showDeferred();
    assert.deepEqual(shown(made), [3, 2, 1]);
    made.addReceived('a', [entry(4)]);
    assert.equal(made.deferredCount, 1);
    made.setDeferring(false);
    assert.deepEqual(shown(made), [4, 3, 2, 1]);
    assert.equal(made.deferredCount, 0);
  });

  it('tracks entries read individually and with Mark All as Read', () => {
    const made = model([1, 2, 3]);
    made.markRead(entry(2));
    assert.equal(unread(made), 2);
    assert.equal(made.markAllRead('a'), 3);
    assert.equal(unread(made), 0);
    made.addReceived('a', [entry(4)]);
    assert.equal(unread(made), 1);
    assert.deepEqual(
      made.rows.map((row) => row.unread),
      [true, false, false, false],
    );
  });

  it("counts the rules of a followed project as read, but not the project's other entries", () => {
    const made = new FeedModel();
    const rule = { type: 'convention', kind: 'rule' } as const;
    made.reset('a', [entry(1, rule), entry(2), entry(3, { ...rule, origin: 'other' })]);
    const reader = { ...READER, followedProjects: ['beta'] };
    made.setReadState('a', { ...NOTHING_READ, reader });
    assert.deepEqual(
      made.rows.map((row) => row.unread),
      [true, true, false],
    );
    made.setReadState('a', { ...NOTHING_READ, reader: { ...reader, changedRules: ['beta/id-1'] } });
    assert.equal(made.countUnread([]), 3, 'a changed rule is unread');
    assert.equal(made.countUnread([], ['beta']), 2, 'the badge already counts it as a pending update');
    assert.equal(made.rows.at(-1)?.needsUpdate, true);
  });

  it("doesn't count what the user shared from another project in the same window", () => {
    const made = new FeedModel();
    made.reset('a', [entry(1, { client: 'ida@laptop' }), entry(2, { client: 'bob@desk' })]);
    made.setReadState('a', NOTHING_READ);
    made.reset('b', []);
    made.setReadState('b', { ...NOTHING_READ, reader: { ...READER, project: 'beta' } });
    assert.equal(made.countUnread([]), 1);
    assert.deepEqual(
      made.rows.map((row) => row.unread),
      [true, false],
    );
  });

  it('gives an edit the same age whether it arrives live or is loaded from the cache', () => {
    const live: StoredEntry = {
      ...{
        id: 'rule:utc:0123456789abcdef',
        supersedes: 'rule:utc',
        type: 'convention',
        content: 'Use UTC',
        digest: '',
      },
      ...{ origin: 'beta', client: 'ada@laptop', sequence: 2 },
      ...{ timestamp: '2026-03-01T09:00:00.000Z', received_at: '2026-03-01T09:00:01.000Z' },
    };
    const cached = { ...live, timestamp: '2026-01-01T09:00:00.000Z' };
    for (const { kind, writtenAt, isUpdated } of toReceivedEntries([live, cached], 'alpha'))
      assert.deepEqual([kind, writtenAt, isUpdated], ['rule', live.received_at, true]);
  });

  it('an entry that two projects of a window receive is shown once', () => {
    const made = model([1, 2]);
    made.reset('b', [entry(2), entry(7, { id: 'other' })]);
    made.setReadState('b', NOTHING_READ);
    const [group] = arrangeRows(made.rows, { ...SHOW_ALL, by: 'project' }, new Date());
    assert.deepEqual(
      group?.rows.map((row) => row.entry.sequence),
      [7, 2, 1],
    );
    made.remove('b');
    assert.deepEqual(shown(made), [2, 1]);
  });

  it('keeps the order of each source regardless of hub clocks', () => {
    fc.assert(
      fc.property(fc.array(fc.tuple(fc.boolean(), fc.integer({ min: 0, max: 50 })), { maxLength: 60 }), (arrivals) => {
        const made = new FeedModel();
        made.reset('a', []);
        made.reset('b', []);
        arrivals.forEach(([first, second], at) => {
          const source = first ? 'a' : 'b';
          const receivedAt = new Date(Date.UTC(2026, 0, 1) + second * 1000).toISOString();
          made.addReceived(source, [entry(at + 1, { receivedAt })]);
        });
        for (const source of ['a', 'b']) {
          const own = made.rows.filter((row) => row.source === source).map((row) => row.entry.sequence);
          assert.deepEqual(
            own,
            [...own].sort((x, y) => y - x),
          );
        }
        assert.equal(made.rows.length, arrivals.length);
      }),
    );
  });

  it('evicts the oldest entries at the limit', () => {
    const made = model(Array.from({ length: MAX_FEED_ENTRIES }, (_, at) => at + 1));
    made.addReceived('a', [entry(MAX_FEED_ENTRIES + 1)]);
    assert.equal(made.rows.length, MAX_FEED_ENTRIES);
    assert.equal(made.rows.at(-1)?.entry.sequence, 2);
  });

  it('evicts entries from the busiest project first', () => {
    const flood = Array.from({ length: MAX_FEED_ENTRIES + 10 }, (_, at) => entry(at + 2));
    const made = new FeedModel();
    made.reset('a', [entry(1, { origin: 'quiet' }), ...flood]);
    made.addReceived('a', [entry(MAX_FEED_ENTRIES * 2)]);
    assert.equal(made.rows.length, MAX_FEED_ENTRIES);
    assert.equal(made.rows.at(-1)?.entry.origin, 'quiet');
  });
});
