/** Relative time formatting. */

import assert from 'node:assert/strict';
import { formatRelativeTime } from '../../../../extension/feed/entries/relative-time';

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
