/** Update throttling. */

import assert from 'node:assert/strict';
import { gather } from '../../../../core/machine/files/gather';
import { throttle } from '../../../../extension/common/throttle';
import { until } from '../../../support/processes';

describe('throttling', () => {
  it('fires the first change immediately and batches the rest of a burst', async () => {
    let calls = 0;
    const throttled = throttle(40, () => (calls += 1));
    throttled.changed();
    assert.equal(calls, 1, 'the first change is not delayed');
    for (let count = 0; count < 100; count++) throttled.changed();
    assert.equal(calls, 1);
    await until('the batch fires', () => calls === 2);
    throttled.changed();
    assert.equal(calls, 2, 'still throttled after the second call');
    await until('the late change fires', () => calls === 3);
    throttled.close();
  });

  it('gathers a burst into one call, and never loses a later change', async () => {
    let calls = 0;
    const gathered = gather(10, () => (calls += 1));
    for (let count = 0; count < 100; count++) gathered.changed();
    assert.equal(calls, 0);
    await until('the burst fires', () => calls > 0);
    assert.equal(calls, 1);
    gathered.changed();
    await until('the late change fires', () => calls === 2);
  });
});
