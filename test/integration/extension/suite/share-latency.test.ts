/**
 * Measures how long a shared entry takes to appear in another project's feed, including the time spent in the editor.
 */

import assert from 'node:assert/strict';
import { performance } from 'node:perf_hooks';
import { setTimeout as delay } from 'node:timers/promises';
import { scaled } from '../../../support/scale';
import { connectBoth, extensionApi, project, run, show } from './host';
import { say } from './say';

const SHARES = scaled(5, 20);
/** The timeout after which a shared entry is considered lost rather than delayed. */
const DEADLINE_MS = 30_000;

const quantile = (sorted: readonly number[], part: number): number =>
  sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * part))] ?? NaN;

describe('from share to feed', () => {
  before(connectBoth);

  it('is measured, and each one arrives', async () => {
    await show(project('alpha').files.task);
    const { listReceived } = await extensionApi();
    const times: number[] = [];
    for (let at = 0; at < SHARES; at++) {
      const title = `Measured share ${at}`;
      const began = performance.now();
      const command = run('shareTask', { title });
      const isThere = (): boolean => listReceived().some(({ entry }) => entry.title === title);
      while (!isThere()) {
        assert.ok(performance.now() - began < DEADLINE_MS, `${title} did not arrive`);
        await delay(1);
      }
      times.push(performance.now() - began);
      await command;
    }
    times.sort((a, b) => a - b);
    const p50 = quantile(times, 0.5);
    const p99 = quantile(times, 0.99);
    say(`share to feed, local file and hub on disk: p50 ${p50.toFixed(0)} ms, p99 ${p99.toFixed(0)} ms of ${SHARES}`);
  });
});
