import assert from 'node:assert/strict';
import { withStepProgress } from '../../../../cli/common/step-progress';
import { useManualClock } from '../../../support/clocks';

const CLEAR = '\r\u001B[K';

describe('the progress of a slow command', () => {
  const stopClock = useManualClock();

  /** Runs two steps, the first of which takes this long and ends with a warning. */
  async function run(durationMs: number, stderrIsTty: boolean, error?: Error): Promise<string> {
    const clock = stopClock();
    let output = '';
    await withStepProgress(
      {
        stderr: (text) => {
          output += text;
        },
        stderrIsTty,
      },
      async ({ begin, stderr }) => {
        begin('Reading');
        await clock.advance(durationMs);
        stderr('warning\n');
        begin('Checking');
        if (error !== undefined) throw error;
      },
    ).catch((thrown: unknown) => assert.equal(thrown, error));
    await clock.advance(5_000);
    return output;
  }

  it('names the step after a second, keeps out of the way of a warning, and disappears even after an error', async () => {
    const expected = `${CLEAR}Reading…${CLEAR}warning\n${CLEAR}Reading…${CLEAR}Checking…${CLEAR}`;
    assert.equal(await run(1_000, true), expected);
    assert.equal(await run(1_000, true, new Error('failed')), expected);
  });

  it("isn't shown for a quick command, or without a terminal", async () => {
    assert.equal(await run(999, true), 'warning\n');
    assert.equal(await run(5_000, false), 'warning\n');
  });
});
