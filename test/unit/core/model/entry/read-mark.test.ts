/** Which entries are unread, for the editor and for `ctx feed`. */

import assert from 'node:assert/strict';
import {
  type ArrivedEntry,
  createUnreadTest,
  type FeedReader,
  mergeReadMarks,
} from '../../../../../core/model/entry/read-mark';

const TIME = '2020-01-01T00:00:00.000Z';
const NEWS = { event: 'shared' as const, sequence: 11, at: TIME, client: 'bob@desk', ids: ['a'] };

function createEntry(fields: Partial<ArrivedEntry>): ArrivedEntry {
  const { id = 'a', client = 'bob@desk', sequence = 11 } = fields;
  const news = { sequence, at: TIME, client, ids: [id], event: 'shared' as const };
  return { id, kind: 'decision', origin: 'billing', client, sequence, received_at: TIME, news, ...fields };
}

const READER: FeedReader = {
  project: 'shop',
  client: 'ada@laptop',
  followedProjects: new Set(['web']),
  changedRules: new Set(['web/rule:changed']),
};
const MARK = { upTo: 10, beyond: ['billing/opened'] };

describe('unread entries', () => {
  const cases: readonly (readonly [string, Partial<ArrivedEntry>, boolean, Partial<FeedReader>?])[] = [
    ['an entry that arrived years ago', {}, true],
    ['an entry before the mark', { sequence: 10 }, false],
    ['an entry that was opened', { id: 'opened' }, false],
    ["another project's entry with the same ID", { id: 'opened', origin: 'web' }, true],
    ['an imported entry', { news: undefined }, false],
    ['news from before the mark, with a later draft', { sequence: 12, news: { ...NEWS, sequence: 10 } }, false],
    ['news that was opened under an earlier version', { id: 'b', news: { ...NEWS, ids: ['opened', 'b'] } }, false],
    ["a teammate's news, with the user's later draft", { origin: 'shop', client: 'ada@laptop', news: NEWS }, true],
    ["a teammate's entry in this project", { origin: 'shop' }, true],
    ["the user's entry from a worktree of this project", { origin: 'shop', client: 'ada@laptop.fix' }, false],
    ["the user's entry in another project", { client: 'ada@laptop' }, true],
    ["the user's entry, outside a project", { client: 'ada@laptop' }, false, { project: '' }],
    ['a followed rule that is pinned', { kind: 'rule', origin: 'web', id: 'rule:pinned' }, false],
    ['a followed rule that changed', { kind: 'rule', origin: 'web', id: 'rule:changed:0123456789abcdef' }, true],
    ["a rule that isn't followed", { kind: 'rule', id: 'rule:pinned' }, true],
  ];
  for (const [title, entry, expected, reader] of cases) {
    it(`${expected ? 'include' : 'exclude'} ${title}`, () => {
      assert.equal(createUnreadTest(MARK, { ...READER, ...reader })(createEntry(entry)), expected);
    });
  }

  it('stay read when two marks are merged', () => {
    assert.deepEqual(mergeReadMarks(MARK, { upTo: 5, beyond: ['web/a', 'billing/opened'] }), {
      upTo: 10,
      beyond: ['billing/opened', 'web/a'],
    });
  });
});
