import assert from 'node:assert/strict';
import { DAY_MS } from '../../../../../core/base/units';
import { isDone, MAX_DONE_MENTIONS, mergeDoneMentions } from '../../../../../core/model/entry/done-mentions';

const NOW_MS = Date.parse('2027-02-01T00:00:00Z');
const mention = (sequence: number, ageMs: number) => ({ sequence, at: new Date(NOW_MS - ageMs).toISOString() });

describe('the mentions that are done', () => {
  it('merge in any order, and expire with their mention', () => {
    const a = { mentions: [mention(1, 31 * DAY_MS), mention(3, DAY_MS)] };
    const b = { mentions: [mention(2, 29 * DAY_MS), mention(3, DAY_MS)] };
    const expected = { mentions: b.mentions };
    assert.deepEqual([mergeDoneMentions([a, b], NOW_MS), mergeDoneMentions([b, a], NOW_MS)], [expected, expected]);
  });

  it("don't include a new mention to which a restored hub has given the same number", () => {
    assert.ok(!isDone(mention(3, 0), { mentions: [mention(3, DAY_MS)] }));
  });

  it('never include an older mention that is still open, however many there are', () => {
    const mentions = Array.from({ length: 2 * MAX_DONE_MENTIONS }, (_, index) => mention(index + 2, DAY_MS - index));
    const done = mergeDoneMentions([{ mentions }], NOW_MS);
    assert.deepEqual(done.mentions, mentions.slice(MAX_DONE_MENTIONS));
    assert.ok(!isDone(mention(1, 2 * DAY_MS), done));
  });
});
