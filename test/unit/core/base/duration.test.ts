import assert from 'node:assert/strict';
import { formatDuration, parseDuration, parsePeriodStart } from '../../../../core/base/duration';

describe('durations', () => {
  it('have the same units in every option', () => {
    const seconds = { '30s': 30, '10m': 600, '10min': 600, '1h': 3_600, '7d': 604_800, '1 week': 604_800 };
    for (const [text, count] of Object.entries(seconds))
      assert.equal(parseDuration(text, '--age'), count * 1_000, text);
  });

  it('are rejected without a unit, or if they are zero or too long for a date', () => {
    for (const text of ['', '7', 'd', '0s', '-1d', '1.5h', '7x', '999999y'])
      assert.throws(() => parseDuration(text, '--age'), { code: 'usage', message: /^--age must be/ }, text);
  });

  it('are no period if the unit could be minutes or months', () => {
    const now = new Date('2026-01-31T00:00:00Z');
    assert.deepEqual(parsePeriodStart('7d', now), new Date('2026-01-24T00:00:00Z'));
    for (const text of ['3m', '3 m']) assert.equal(parsePeriodStart(text, now), undefined, text);
  });

  it('are formatted in the largest unit that fits, up to hours', () => {
    assert.deepEqual([90_000, 600_000, 86_400_000].map(formatDuration), ['90s', '10m', '24h']);
  });
});
