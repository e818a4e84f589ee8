import assert from 'node:assert/strict';
import path from 'node:path';
import { recordAccess } from '../../../../hub/engine/access-recorder';
import { openFileEngine } from '../../../../hub/engine/file-engine';
import { executeCommand } from '../../../../hub/engine/log-engine';
import { getHoldKey, HOLD_PREFIX } from '../../../../hub/state/guide-holds';
import { replayGuideMarks } from '../../../../hub/store/replay/guide-marks';
import { removeTempDirs, tempDir } from '../../../support/processes';

const HOLD = { project: 'shop', path: 'docs/a.md', cause: 'hidden' } as const;
const day = (number: number): string => `2025-01-0${number}T00:00:00.000Z`;
const hideOn = (number: number) => ({ ...HOLD, at: day(number), event: 'guide_mark', mark: 'hidden' });

describe('a restore of an unhide that a node has logged again at its start', () => {
  after(removeTempDirs);

  it('keeps a later hide, which the nodes did not share, and lifts an earlier one', async () => {
    const engine = await openFileEngine({ folder: path.join(tempDir(), 'data'), warn: () => undefined });
    const item = { key: `${HOLD_PREFIX} ${getHoldKey(HOLD)}`, revision: Date.parse(day(3)), by: 'one' };
    await executeCommand(engine, { kind: 'share', item, base: 0 }, 'applied');
    const atStart: { at: string; event: string }[] = [];
    const record = (event: string, lines: readonly object[]): void =>
      void atStart.push(...lines.map((line) => ({ ...line, at: day(6), event })));
    await recordAccess(engine, { record } as never, '');
    await engine.close();

    assert.deepEqual(replayGuideMarks([], [hideOn(4), ...atStart], day(1)), [HOLD]);
    assert.deepEqual(replayGuideMarks([HOLD], atStart, day(5)), [HOLD]);
    assert.deepEqual(replayGuideMarks([], [hideOn(2), ...atStart], day(1)), []);
    assert.deepEqual(replayGuideMarks([HOLD], atStart, day(2)), []);
  });
});
