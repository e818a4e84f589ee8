/** The values of `--since`. */

import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { parseSinceTime } from '../../../cli/common/parse-since';
import { HubError } from '../../../core/base/errors';

/** A Wednesday. */
const NOW = new Date(2026, 0, 14, 15, 30);

describe('--since', () => {
  const hoursAgo = (hours: number): Date => new Date(NOW.getTime() - hours * 3_600_000);
  for (const [texts, expected] of [
    [['7d', '7D', '7 days', '7 days ago', '7.days.ago', '1w', 'last week', 'a week ago'], hoursAgo(168)],
    [['12h', '12 hours', '720min'], hoursAgo(12)],
    [['today', '2026-01-14', '2026/1/14', '2026.01.14', ' 2026-01-14 '], new Date(2026, 0, 14)],
    [['Yesterday', 'tuesday', 'last Tue'], new Date(2026, 0, 13)],
    [['wednesday'], new Date(2026, 0, 7)],
    [['2026-01-02 09:30', '2026-01-02T09:30:00'], new Date(2026, 0, 2, 9, 30)],
    [['2026-01-02T09:30:00Z', '2026-01-02T10:30:00+01:00'], new Date('2026-01-02T09:30:00Z')],
    [['99999y'], new Date(0)],
  ] as const) {
    it(`accepts ${texts.join(', ')}`, () => {
      for (const text of texts) assert.deepEqual(parseSinceTime(text, NOW), expected, text);
    });
  }

  it('rejects what is ambiguous or not a date', () => {
    for (const text of ['', '7', '3m', '01/02/2026', '2026-02-30', '-1d', 'soon', '2026-01-02 25:00'])
      assert.throws(() => parseSinceTime(text, NOW), { code: 'usage' }, text);
  });

  it('returns a valid time or a usage error for any text', async () => {
    const parts = fc.constantFrom(
      '2026',
      '-',
      '/',
      '01',
      '31',
      '9',
      ' ',
      'T',
      ':',
      'Z',
      'd',
      'w',
      'last',
      'mon',
      'ago',
    );
    const check = (text: string): boolean => {
      try {
        return !Number.isNaN(parseSinceTime(text, NOW).getTime());
      } catch (error) {
        return error instanceof HubError;
      }
    };
    await fc.assert(
      fc.property(fc.array(parts, { maxLength: 14 }), (words) => check(words.join(''))),
      { seed: 1, numRuns: 2_000 },
    );
  });
});
