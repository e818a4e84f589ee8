import assert from 'node:assert/strict';
import type { ShareState } from '../../../../core/model/entry/share-state';
import { buildLensCommands, type SavedShare } from '../../../../extension/language/share-states';

const saved = (state: ShareState, fields: Partial<SavedShare> = {}): SavedShare => ({
  type: 'decision',
  state,
  sha256: 'saved',
  newest: { id: 'v2', sequence: 12 },
  ...fields,
});
const newer = (fields = {}): Partial<SavedShare> => ({
  newerVersion: { id: 'v2', sequence: 12, client: 'ada@laptop', ...fields },
});

/** Each lens as its title and what it does. */
const lenses = (share: SavedShare | undefined, sha256 = 'saved'): string[] =>
  buildLensCommands({ root: '/shop', project: 'shop' }, share, sha256, { command: 'share' }).map(({ title, command }) =>
    command === '' ? title : `${title} → ${command === 'share' ? command : 'open'}`,
  );

describe('the lenses above a local entry', () => {
  it("show an entry's first number, and tell a draft from a version that counts", () => {
    const newest = { id: 'v2', sequence: 12, draft: 'try' };
    assert.deepEqual(lenses(saved('shared', { number: 3, newest })), ['Shared as #3 · draft']);
    assert.deepEqual(lenses(saved('shared', { label: 'ADR-4' })), ['Shared as ADR-4']);
    assert.deepEqual(lenses(saved('behind', newer({ draft: 'try', declaredStage: 'obsolete' }))), [
      "Draft: ada's retirement · not in your files yet → open",
    ]);
  });

  it("don't offer to share a private entry", () => {
    const toPrivate = (isExposed: boolean): SavedShare => saved('edited', { privacy: { isExposed, explanation: '' } });
    assert.deepEqual(lenses(toPrivate(false)), ['Private']);
    assert.deepEqual(lenses(toPrivate(true)), ['Private · readers still have it']);
  });

  it('offer to share only text that would not overwrite or repeat anything', () => {
    assert.deepEqual(lenses(undefined), ['Share → share']);
    assert.deepEqual(lenses(saved('shared')), ['Shared as #12']);
    assert.deepEqual(lenses(saved('edited')), ['Share again · changed since #12 → share']);
    assert.deepEqual(lenses(saved('pending')), ['Queued → share']);
    assert.deepEqual(lenses(saved('rejected')), ['Share again · rejected → share']);
    assert.deepEqual(lenses(saved('retracted')), ['Retracted → share']);
  });

  it('open a newer version', () => {
    assert.deepEqual(lenses(saved('behind', newer())), ["Newer version: ada's edit · not in your files yet → open"]);
    assert.deepEqual(lenses(saved('behind', newer({ declaredStage: 'obsolete', merged: true }))), [
      "Newer version: ada's retirement · pull to update → open",
    ]);
    const overwrite = 'Overwrite with My Version → share';
    assert.deepEqual(lenses(saved('diverged', newer())), ["Conflicts with ada's edit → open", overwrite]);
    assert.deepEqual(lenses(saved('unmerged', newer())), ["Never merged: ada's edit → open", overwrite]);
  });

  it('promise no pull after a revert, and never offer to send retracted text', () => {
    assert.deepEqual(lenses(saved('behind', newer({ merged: true, revertedTo: 'retracted' }))), [
      "Newer version: ada's edit · retracted text is back → open",
    ]);
    assert.deepEqual(lenses(saved('behind', newer({ merged: true, revertedTo: 'earlier' }))), [
      "Newer version: ada's edit · reverted in Git → open",
      'Overwrite with My Version → share',
    ]);
  });

  it('follow text that is not saved yet', () => {
    assert.deepEqual(lenses(saved('shared'), 'typed'), ['Share again · changed since #12 → share']);
    assert.equal(lenses(saved('behind', newer()), 'typed')[0], "Conflicts with ada's edit → open");
    assert.deepEqual(lenses(saved('retracted'), 'typed'), ['Retracted → share']);
  });
});
