import assert from 'node:assert/strict';
import { ENTRY_TYPES } from '../../../../core/model/entry/entry';
import { STAGES } from '../../../../core/model/entry/stage';
import { hasOtherText, isPublishedByMirror, listStageActions } from '../../../../extension/feed/entries/entry-actions';

describe("a row's actions", () => {
  it('leave out Retract if only a mirror has written the entry', () => {
    const mirror = 'repository@@shop';
    const entries = [
      { author: mirror, client: mirror },
      { author: mirror, client: 'ada@laptop' },
      { record: 'adr/1.md' },
    ];
    assert.deepEqual(entries.map(isPublishedByMirror), [true, false, true]);
  });

  it('include Retire for every entry in the files that is not obsolete', () => {
    for (const kind of ENTRY_TYPES)
      for (const stage of STAGES)
        assert.equal(listStageActions({ kind, stage }, true, undefined).includes('retire'), stage !== 'obsolete');
  });

  it('leave out Compare for a proposal that replaces nothing', () => {
    const contents = ['Use cron', 'Use cron\n\n**Replaces**: (a1)'];
    assert.deepEqual(
      contents.map((content) => hasOtherText({ stage: 'proposed', content }, undefined)),
      [false, true],
    );
  });
});
