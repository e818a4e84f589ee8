import assert from 'node:assert/strict';
import { MAX_SAMPLES, SAMPLE_INTERVAL_MS } from '../../../../core/model/protocol/web-api';
import { HiddenEntries } from '../../../../hub/engine/hidden-entries';
import { markEntries, OPERATOR } from '../../../../hub/engine/mark-entries';
import { parseLineTail } from '../../../../hub/store/log-reader';
import { HubStats } from '../../../../hub/web-data/hub-stats';
import { countRecentEntries } from '../../../../hub/web-data/recent-counts';
import { diskWith, openOn } from '../../../fault-injection/simulation/stopped-stores';
import { entry, publish } from '../../../support/entries';

describe("the hub's hourly entry count", () => {
  it('includes entries from before the hub started, but no marks and nothing older than an hour', async () => {
    const engine = await openOn(diskWith(new Map()));
    await engine.propose(publish(entry('first'), entry('second'), entry('third')));
    const of = { origin: 'alpha', type: 'decision', id: 'first' } as const;
    await markEntries(engine, new HiddenEntries(), { mark: 'wrong', reason: '', of }, OPERATOR);
    const [line] = await engine.readAfter(0, 1);
    assert.ok(line);
    const receivedMs = Date.parse(parseLineTail(line).received_at);
    const countAt = (intervalsLater: number): Promise<readonly number[]> =>
      countRecentEntries(engine, {
        headSequence: 4,
        endMs: receivedMs + intervalsLater * 1e6,
        intervalMs: 1e6,
        intervalCount: 3,
      });
    assert.deepEqual(await countAt(1.5), [0, 3, 0]);
    assert.deepEqual(await countAt(3.5), [0, 0, 0]);

    const stats = new HubStats({ log: engine, nodes: () => Promise.resolve([]), listeners: () => 0 }, assert.ifError);
    const { shared, at } = await stats.overview();
    stats.close();
    const period = {
      headSequence: 4,
      endMs: Date.parse(at),
      intervalMs: SAMPLE_INTERVAL_MS,
      intervalCount: MAX_SAMPLES,
    };
    assert.deepEqual(shared, await countRecentEntries(engine, period));
    await engine.close();
  });
});
