import assert from 'node:assert/strict';
import { getShareState, MERGE_WAIT_MS, type StateFacts } from '../../../../../core/model/entry/share-state';

type Newest = NonNullable<StateFacts['newest']>;

const stateOf = (facts: Partial<StateFacts>, newest: Partial<Newest> = {}): string =>
  getShareState({
    isInFile: true,
    isRejected: false,
    match: 'none',
    isBasedOnNewest: false,
    newest: { isPending: false, isRetracted: false, isFromThisFolder: false, waitedMs: 0, ...newest },
    ...facts,
  });

describe('share state', () => {
  it('follows from how the file compares with the newest version', () => {
    assert.equal(stateOf({ newest: undefined }), 'local');
    assert.equal(stateOf({ newest: undefined, isRejected: true }), 'rejected');
    assert.equal(stateOf({ match: 'newest' }), 'shared');
    assert.equal(stateOf({ match: 'newest' }, { isPending: true }), 'pending');
    assert.equal(stateOf({ isBasedOnNewest: true }), 'edited');
    assert.equal(stateOf({ isBasedOnNewest: true, match: 'older' }), 'edited', 'a revert');
    assert.equal(stateOf({ isBasedOnNewest: true, match: 'older', location: 'elsewhere' }), 'behind');
    assert.equal(stateOf({ isBasedOnNewest: true, isRejected: true }), 'rejected');
    assert.equal(stateOf({ match: 'older' }), 'behind');
    assert.equal(stateOf({ isRejected: true }), 'diverged');
    assert.equal(stateOf({ isInFile: false, isBasedOnNewest: true }), 'deleted');
    assert.equal(stateOf({ isBasedOnNewest: true }, { isRetracted: true }), 'retracted');
  });

  it('is "unmerged" only with proof: at once for the author, and after two weeks for others', () => {
    for (const facts of [{ isInFile: false }, { match: 'older' }] as const) {
      const isUnmerged = (location: StateFacts['location'], newest: Partial<Newest>): boolean =>
        stateOf({ ...facts, location }, newest) === 'unmerged';
      assert.equal(isUnmerged('nowhere', { isFromThisFolder: true }), true);
      assert.equal(isUnmerged('nowhere', { isFromThisFolder: true, isPending: true }), false);
      assert.equal(isUnmerged('elsewhere', { isFromThisFolder: true }), false);
      assert.equal(isUnmerged('nowhere', { waitedMs: MERGE_WAIT_MS - 1 }), false);
      assert.equal(isUnmerged('elsewhere', { waitedMs: MERGE_WAIT_MS }), true);
      for (const location of ['default branch', undefined] as const)
        assert.equal(isUnmerged(location, { isFromThisFolder: true, waitedMs: MERGE_WAIT_MS }), false);
    }
  });
});
