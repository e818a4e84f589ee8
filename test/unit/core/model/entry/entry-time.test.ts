import assert from 'node:assert/strict';
import { v7 as uuid } from 'uuid';
import { applySplices, insertEntries } from '../../../../../core/model/context-files/insert';
import { mergeContext } from '../../../../../core/model/context-files/merge';
import type { EntryInput } from '../../../../../core/model/context-files/model';
import { buildOutline } from '../../../../../core/model/context-files/outline';
import { parseContext } from '../../../../../core/model/context-files/parse';
import { compareNewestFirst, getEntryTime, toEntryTimestamp } from '../../../../../core/model/entry/entry-time';

const NOON = Date.UTC(2026, 2, 4, 12);
const learning = (title: string, date: string, msecs: number): EntryInput => ({
  type: 'learning',
  id: uuid({ msecs }),
  title,
  date,
  fields: { lesson: 'Time zones differ' },
});
const TOKYO = learning('Tokyo', '2026-03-04-210000', NOON + 400);
const KATHMANDU = learning('Kathmandu', '2026-03-04-174600', NOON + 60_000);
const LOS_ANGELES = learning('Los Angeles', '2026-03-04-040200', NOON + 120_000);

const EMPTY = '# Learnings\n';
const add = (text: string, input: EntryInput): string =>
  applySplices(text, insertEntries(text, 'learning', [input], buildOutline(text)));
const titles = (text: string): string[] => parseContext('learning', text).entries.map(({ title }) => title);

describe('entries from different time zones', () => {
  it('have the time at which they were written', () => {
    assert.deepEqual([TOKYO, KATHMANDU, LOS_ANGELES].map(getEntryTime), [NOON, NOON + 60_000, NOON + 120_000]);
  });

  it('use the local time zone if the date was typed or edited', () => {
    const date = '2020-01-02-030405';
    for (const id of [undefined, 'custom', TOKYO.id])
      assert.equal(getEntryTime({ id, date }), new Date(2020, 0, 2, 3, 4, 5).getTime());
  });

  it('are sorted newest first, with undated entries last', () => {
    assert.deepEqual([{}, TOKYO, LOS_ANGELES, KATHMANDU].sort(compareNewestFirst), [LOS_ANGELES, KATHMANDU, TOKYO, {}]);
  });

  it('are inserted newest first', () => {
    const text = [TOKYO, LOS_ANGELES, KATHMANDU].reduce(add, EMPTY);
    assert.deepEqual(titles(text), ['Los Angeles', 'Kathmandu', 'Tokyo']);
  });

  it('are merged newest first', () => {
    const versions = { base: EMPTY, ours: add(EMPTY, TOKYO), theirs: add(EMPTY, LOS_ANGELES) };
    const merged = mergeContext('learning', versions, () => assert.fail('There is no conflict'));
    assert.deepEqual(titles(merged?.text ?? ''), ['Los Angeles', 'Tokyo']);
  });
});

describe('the timestamp of a date without a time', () => {
  const zone = process.env['TZ'];
  after(() => {
    if (zone === undefined) delete process.env['TZ'];
    else process.env['TZ'] = zone;
  });

  it("is on that day in every author's time zone, and is never in the future", () => {
    for (const name of ['Pacific/Kiritimati', 'Asia/Kathmandu', 'Europe/Berlin', 'UTC', 'America/Los_Angeles']) {
      process.env['TZ'] = name;
      for (const hours of [0, 5, 23, 1_000]) {
        const now = new Date(2026, 2, 4, hours, 1);
        const timestamp = toEntryTimestamp({ date: '2026-03-04' }, now);
        assert.ok(
          timestamp.startsWith('2026-03-04T') && Date.parse(timestamp) <= now.getTime(),
          `${name} ${timestamp}`,
        );
      }
      assert.equal(toEntryTimestamp({ date: '2026-03-04' }, new Date(2027, 0)), new Date(NOON).toISOString());
    }
  });
});
