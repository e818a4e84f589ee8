import assert from 'node:assert/strict';
import { showProgress } from '../../../../../core/machine/terminal/process-io';

describe('progress without a terminal', () => {
  function record(logIntervalMs?: number): string[] {
    const output: string[] = [];
    const io = { stderr: (text: string) => void output.push(text), stderrIsTty: false };
    const progress = showProgress(io, 'Trying', logIntervalMs);
    progress.update(1, 4);
    progress.end();
    return output;
  }

  it('prints nothing by default', () => assert.deepEqual(record(), []));

  it('prints plain lines if the command asks for them', () => assert.deepEqual(record(0), ['Trying: 25 %\n']));
});
