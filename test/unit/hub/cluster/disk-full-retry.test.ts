/**
 * When the disk is full, essential writes are retried until space is available, but the retries don't delay shutdown.
 */

import assert from 'node:assert/strict';
import { HubError } from '../../../../core/base/errors';
import { DiskFullRetry } from '../../../../hub/cluster/disk-full-retry';

const full = (): HubError => new HubError('disk_full', 'The disk is full. Free space there.');

describe('DiskFullRetry', () => {
  function newRetry(): { retry: DiskFullRetry; warned: string[]; faults: (string | undefined)[] } {
    const warned: string[] = [];
    const faults: (string | undefined)[] = [];
    const made: DiskFullRetry = new DiskFullRetry(
      (message) => void warned.push(message),
      () => void faults.push(made.error?.message),
    );
    return { retry: made, warned, faults };
  }

  it('retries until there is space, and reports the full disk once', async () => {
    const { retry, warned, faults } = newRetry();
    let tries = 0;
    await retry.run(() => (++tries < 3 ? Promise.reject(full()) : Promise.resolve()));
    assert.deepEqual([tries, warned.length, retry.error], [3, 1, undefined]);
    assert.deepEqual([faults[0], faults.at(-1)], ['The disk is full. Free space there.', undefined]);
  });

  it('does not retry other errors', async () => {
    const { retry } = newRetry();
    const failed = new HubError('store_failed', 'The disk failed.');
    await assert.rejects(
      retry.run(() => Promise.reject(failed)),
      failed,
    );
    assert.equal(retry.error, undefined);
  });

  it('gives up on shutdown, both during a wait and afterward', async () => {
    const { retry, faults } = newRetry();
    const waiting = retry.run(() => Promise.reject(full()));
    waiting.catch(() => undefined);
    await new Promise((resolve) => setImmediate(resolve));
    assert.ok(faults.length > 0, 'it waits for room');
    retry.stop();
    await assert.rejects(waiting, { code: 'disk_full' });
    await assert.rejects(
      retry.run(() => Promise.reject(full())),
      { code: 'disk_full' },
    );
  });
});
