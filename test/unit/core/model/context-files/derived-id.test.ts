import assert from 'node:assert/strict';
import { deriveId, isDerivedId } from '../../../../../core/model/context-files/model';
import { getEntryHeading } from '../../../../../core/model/context-files/parse';
import { isEntryId } from '../../../../../core/model/entry/entry';
import { sha256 } from '../../../../support/sha256';

const id = (project: string, type: 'decision' | 'task', heading: string): string =>
  deriveId(project, type, heading, sha256);

describe('derivedId', () => {
  it('is stable across releases, because a new scheme would duplicate every shared entry', () => {
    const heading = getEntryHeading({ title: 'Store timestamps in UTC', date: '2026-01-31-093000' });
    assert.equal(heading, '[2026-01-31-093000] Store timestamps in UTC');
    assert.equal(id('shop', 'decision', heading), 'h1-ca34e9a911eba781aefc82542052bb54');
  });

  it('depends on the project, the type and the heading', () => {
    const all = [id('a', 'task', 'x'), id('b', 'task', 'x'), id('a', 'decision', 'x'), id('a', 'task', 'y')];
    assert.equal(new Set(all).size, 4);
    for (const derivedId of all) assert.ok(isEntryId(derivedId) && isDerivedId(derivedId));
  });

  it('is independent of Unicode normalization', () => {
    assert.equal(id('a', 'task', 'Ärger'), id('a', 'task', 'A\u0308rger'));
  });
});
