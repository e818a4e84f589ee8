/** Update throttling and relative time formatting. */
import assert from 'node:assert/strict';
import { throttle, formatRelativeTime } from '../../../../extension/feed/relative-time';
import { until } from '../../../support/processes';

describe('throttling', () => {
  it('fires the first change immediately and batches the rest of a burst', async () => {
    let calls = 0;
    const gatherer = throttle(40, () => (calls += 1));
    gatherer.changed();
    assert.equal(calls, 1, 'the first change is not delayed');
    for (let at = 0; at < 100; at++) gatherer.changed();
    assert.equal(calls, 1);
    await until('the batch fires', () => calls === 2);
    gatherer.changed();
    assert.equal(calls, 2, 'still throttled after the second call');
    await until('the late change fires', () => calls === 3);
    gatherer.close();
  });
});

describe('relative time', () => {
  const now = Date.UTC(2026, 0, 31, 12, 0, 0);
  const ago = (seconds: number): string => formatRelativeTime(new Date(now - seconds * 1000).toISOString(), now, 'en');

  it('counts in the largest whole unit', () => {
    assert.deepEqual([5, 59, 60, 3_600, 86_400, 7 * 86_400, 40 * 86_400, 800 * 86_400].map(ago), [
      ...['now', 'now', '1 minute ago', '1 hour ago', 'yesterday', 'last week', 'last month', '2 years ago'],
    ]);
  });

  it('treats future times as now, and returns invalid times unchanged', () => {
    assert.equal(ago(-4000), 'now');
    assert.equal(formatRelativeTime('soon', now, 'en'), 'soon');
  });
});
