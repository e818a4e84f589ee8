import assert from 'node:assert/strict';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { SerialQueue } from '../../../../core/base/serial-queue';

describe('SerialQueue', () => {
  it('runs jobs in order, without overlap', async () => {
    const queue = new SerialQueue();
    const events: string[] = [];
    const results = ['a', 'b'].map((name) =>
      queue.run(async () => {
        events.push(`start ${name}`);
        await nextTurn();
        events.push(`end ${name}`);
        return name;
      }),
    );
    assert.deepEqual(await Promise.all(results), ['a', 'b']);
    assert.deepEqual(events, ['start a', 'end a', 'start b', 'end b']);
  });

  it("reports a failure only to that job's caller", async () => {
    const queue = new SerialQueue();
    const failures = Promise.all([
      assert.rejects(
        queue.run(() => Promise.reject(new RangeError())),
        RangeError,
      ),
      assert.rejects(
        queue.run(() => {
          throw new TypeError();
        }),
        TypeError,
      ),
    ]);
    await queue.settled();
    assert.equal(await queue.run(() => Promise.resolve('next')), 'next');
    await failures;
  });

  it('stops counting a job before its caller resumes', async () => {
    const queue = new SerialQueue();
    const sizes = [1, 2].map(() => queue.run(() => nextTurn()).then(() => queue.size));
    assert.equal(queue.size, 2);
    assert.deepEqual(await Promise.all(sizes), [1, 0]);
  });
});
