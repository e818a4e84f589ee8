/** How the feed is organized: groups by project or date, filters, and hidden projects. */
import assert from 'node:assert/strict';
import type { EntryType } from '../../../../core/entry/entry';
import type { EntryKind } from '../../../../core/entry/entry-kind';
import {
  arrangeRows,
  type Arrangement,
  type FeedGroup,
  isListedByArrival,
  SHOW_ALL,
  startsExpanded,
} from '../../../../extension/feed/feed-groups';
import { FeedModel, type FeedRow, toFeedEntry } from '../../../../extension/feed/feed-model';

function row(sequence: number, origin: string, type: EntryType, unread = false): FeedRow {
  const receivedAt = new Date(2026, 0, sequence, 12).toISOString();
  const entry = {
    id: `e-${sequence}`,
    type,
    kind: type,
    isUpdated: false,
    title: `Title ${sequence}`,
    origin,
    sequence,
  };
  return { entry: { ...entry, status: 'holds', receivedAt, writtenAt: receivedAt }, source: 'a', unread };
}

const ROWS = [
  row(5, 'web', 'task'),
  row(4, 'shop', 'decision', true),
  row(3, 'web', 'decision', true),
  row(2, 'billing', 'learning'),
  row(1, 'shop', 'task'),
];

const NOW = new Date(2026, 0, 5, 18);

/** Formats a group as its name followed by its sequence numbers, such as `web: 5 3`. */
const format = ({ name, rows }: FeedGroup): string => `${name}: ${rows.map(({ entry }) => entry.sequence).join(' ')}`;

const shown = (change: Partial<Arrangement>, keep?: FeedRow): string[] =>
  arrangeRows(ROWS, { ...SHOW_ALL, by: 'project', ...change }, NOW, keep?.entry).map(format);

describe('feed groups', () => {
  it('groups by project, newest first, and counts unread entries', () => {
    assert.deepEqual(shown({}), ['web: 5 3', 'shop: 4 1', 'billing: 2']);
    const groups = arrangeRows(ROWS, { ...SHOW_ALL, by: 'project' }, NOW);
    assert.deepEqual(
      groups.map(({ unread }) => unread),
      [1, 1, 0],
    );
  });

  it('sorts flagged entries last in their group', () => {
    const flag = { kind: 'outdated', client: 'ada@laptop', reason: '' } as const;
    const rows = ROWS.map((feedRow) => (feedRow.entry.sequence === 5 ? { ...feedRow, flag } : feedRow));
    const [web] = arrangeRows(rows, { ...SHOW_ALL, by: 'project' }, NOW);
    assert.deepEqual(
      web?.rows.map(({ entry }) => entry.sequence),
      [3, 5],
    );
  });

  it('groups by period and project, with unread groups first within a period', () => {
    assert.deepEqual(shown({ by: 'date' }), [
      ...['Today · web: 5', 'Yesterday · shop: 4'],
      ...['Last 7 days · web: 3', 'Last 7 days · billing: 2', 'Last 7 days · shop: 1'],
    ]);
    const later = (heldGroups?: ReadonlySet<string>, rows = ROWS): string[] =>
      arrangeRows(rows, { ...SHOW_ALL, by: 'date' }, new Date(2026, 5, 1), undefined, heldGroups).map(format);
    const rows = [row(3, 'web', 'task'), row(2, 'billing', 'task'), row(1, 'shop', 'task', true)];
    assert.deepEqual(later(undefined, rows), ['Older · shop: 1', 'Older · web: 3', 'Older · billing: 2']);
    assert.equal(later(new Set(['Older · billing']), rows)[0], 'Older · billing: 2', 'it stays while it is read');
  });

  it('collapses a long group only if it would hide several other projects', () => {
    const expanded = (...counts: readonly number[]): boolean[] => {
      const rows = counts.flatMap((length, at) => Array.from({ length }, () => row(5, `p${at}`, 'task', true)));
      const groups = arrangeRows(rows, { ...SHOW_ALL, by: 'date' }, NOW);
      return groups.map((group) => startsExpanded(group, groups));
    };
    assert.deepEqual(expanded(50, 50), [true, true]);
    assert.deepEqual(expanded(50, 2, 50, 1), [false, true, false, true]);
  });

  it('lists an entry that was shared late among the newest, by date too', () => {
    const late = { ...row(1, 'shop', 'task', true), isRecentArrival: true };
    const rows = [row(4, 'web', 'task'), { ...late, entry: { ...late.entry, receivedAt: NOW.toISOString() } }];
    const groups = arrangeRows(rows, { ...SHOW_ALL, by: 'date' }, NOW);
    assert.deepEqual(groups.map(format), ['Today · shop: 1', 'Yesterday · web: 4']);
    const listMarked = (by: Arrangement['by']): number[] =>
      rows.filter((listed) => isListedByArrival(listed, by, NOW)).map(({ entry }) => entry.sequence);
    assert.deepEqual([listMarked('date'), listMarked('project')], [[1], []], 'the row says that it is older');
  });

  it('filters rules and conventions separately', () => {
    const rule = row(2, 'web', 'convention');
    const rows = [row(1, 'web', 'convention'), { ...rule, entry: { ...rule.entry, kind: 'rule' as const } }];
    const filter = (kind: EntryKind): string[] =>
      arrangeRows(rows, { ...SHOW_ALL, by: 'project', kinds: [kind] }, NOW).map(format);
    assert.deepEqual([filter('rule'), filter('convention')], [['web: 2'], ['web: 1']]);
  });

  it('sorts by the date written, but puts new arrivals first within a project', () => {
    const imported = (sequence: number, day: string): FeedRow['entry'] =>
      toFeedEntry({
        ...{ id: `e-${sequence}`, type: 'decision', content: 'Title', origin: 'web', client: 'ada@laptop', digest: '' },
        ...{ sequence, timestamp: `${day}T12:00:00Z`, received_at: `2026-01-05T12:00:0${sequence}.000Z` },
      });
    const model = new FeedModel();
    const entries = ['2024-03-01', '2020-03-01', '2022-03-01', '2019-03-01'].map((day, at) => imported(at + 1, day));
    model.reset('a', entries);
    const reader = { project: 'shop', client: '', followedProjects: [], changedRules: [] };
    model.setReadState('a', {
      mark: { upTo: 3, beyond: [] },
      reader,
      projectEntries: [],
      flaggedSequences: [],
    });
    const groups = (by: Arrangement['by']): string[] => arrangeRows(model.rows, { ...SHOW_ALL, by }, NOW).map(format);
    assert.deepEqual(groups('date'), ['Older · web: 1 3 2 4']);
    assert.deepEqual(groups('project'), ['web: 4 1 3 2']);
    model.markRead(imported(4, '2019-03-01'));
    assert.deepEqual(groups('project'), ['web: 4 1 3 2'], 'a row does not move when it is read');
  });

  it('combines type, project and unread filters, and omits hidden projects', () => {
    assert.deepEqual(shown({ kinds: ['task'] }), ['web: 5', 'shop: 1']);
    assert.deepEqual(shown({ kinds: ['task', 'decision'], projects: ['shop'] }), ['shop: 4 1']);
    assert.deepEqual(shown({ unreadOnly: true, projects: ['web', 'billing'] }), ['web: 3']);
    assert.deepEqual(shown({ hidden: ['web'] }), ['shop: 4 1', 'billing: 2']);
  });

  it('keeps the open entry visible when showing only unread entries', () => {
    assert.deepEqual(shown({ unreadOnly: true }, ROWS[0]), ['web: 5 3', 'shop: 4']);
  });
});
