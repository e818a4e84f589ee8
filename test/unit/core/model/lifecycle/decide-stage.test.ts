import assert from 'node:assert/strict';
import { decideStage, type StageFacts, type StageReason } from '../../../../../core/model/lifecycle/decide-stage';

const CASES: Readonly<Record<StageReason, readonly (readonly [Partial<StageFacts>, string])[]>> = {
  'its status': [
    [{}, 'current'],
    [{ declaredStage: 'proposed' }, 'proposed'],
    [{ declaredStage: 'obsolete', isOnlyOnBranch: true }, 'obsolete'],
    [{ declaredStage: 'obsolete', isMissingFromMirror: true }, 'obsolete'],
    [{ isHeldAfterMerge: true }, 'current'],
  ],
  'closed task': [[{ isClosedTask: true }, 'obsolete']],
  replaced: [[{ isReplaced: true, isOnlyOnBranch: true, isHeldAfterMerge: true }, 'obsolete']],
  'only on a branch': [
    [{ declaredStage: 'proposed', isOnlyOnBranch: true }, 'draft'],
    [{ declaredStage: 'obsolete', awaitsSuccessor: true, isOnlyOnBranch: true }, 'draft'],
  ],
  'missing from the mirror': [[{ isMissingFromMirror: true }, 'draft']],
  'merged, but held back': [
    [{ isOnlyOnBranch: true, isHeldAfterMerge: true }, 'current'],
    [{ declaredStage: 'proposed', isMissingFromMirror: true, isHeldAfterMerge: true }, 'proposed'],
  ],
  'its successor is not in effect': [[{ declaredStage: 'obsolete', awaitsSuccessor: true }, 'current']],
  'replaced its own successor': [[{ declaredStage: 'obsolete', hasWonCycle: true }, 'current']],
};

describe('decideStage', () => {
  for (const [reason, cases] of Object.entries(CASES))
    it(`gives the reason "${reason}"`, () => {
      for (const [facts, stage] of cases)
        assert.deepEqual(decideStage({ declaredStage: 'current', ...facts }), { stage, reason }, JSON.stringify(facts));
    });
});
