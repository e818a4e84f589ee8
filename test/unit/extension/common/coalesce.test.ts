/** A rule's page asks for a search on every file change, and a search can take longer than the time between changes. */

import assert from 'node:assert/strict';
import { setImmediate } from 'node:timers/promises';
import { coalesce } from '../../../../extension/common/coalesce';

describe('coalesced tasks', () => {
  let finishers: (() => void)[];
  let task: ReturnType<typeof coalesce>;
  const finishRun = async (): Promise<void> => {
    finishers.at(-1)?.();
    await setImmediate();
  };

  beforeEach(() => {
    finishers = [];
    task = coalesce(() => new Promise((resolve) => finishers.push(resolve)));
  });

  it('runs once more for any number of requests during a run', async () => {
    for (let count = 0; count < 30; count++) task.request();
    await setImmediate();
    assert.equal(finishers.length, 1);
    await finishRun();
    await finishRun();
    assert.equal(finishers.length, 2);
    task.request();
    await setImmediate();
    assert.equal(finishers.length, 3);
  });

  it('starts nothing once it is closed', async () => {
    task.request();
    task.request();
    await setImmediate();
    task.close();
    await finishRun();
    task.request();
    await setImmediate();
    assert.equal(finishers.length, 1);
  });
});
