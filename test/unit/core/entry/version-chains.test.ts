import assert from 'node:assert/strict';
import { buildVersionChains } from '../../../../core/entry/version-chains';

/** The newest version of each id. */
function newest(...versions: readonly (readonly [id: string, supersedes?: string])[]): Record<string, string> {
  const chains = buildVersionChains(versions.map(([id, supersedes]) => ({ id, supersedes })));
  return Object.fromEntries([...chains].map(([id, chain]) => [id, chain.at(-1)?.id ?? '']));
}

describe('versions of an entry', () => {
  it('every older version leads to the newest, over any number of steps', () => {
    assert.deepEqual(newest(['a'], ['x'], ['b', 'a'], ['c', 'b']), { a: 'c', b: 'c', c: 'c', x: 'x' });
  });

  it('if two people have changed the same version, the last change counts, and what follows either of them', () => {
    assert.deepEqual(newest(['a'], ['b', 'a'], ['c', 'a']), { a: 'c', b: 'c', c: 'c' });
    assert.deepEqual(newest(['a'], ['b', 'a'], ['c', 'a'], ['d', 'b']), { a: 'd', b: 'd', c: 'd', d: 'd' });
  });

  it('a version that is missing here still joins those that name it', () => {
    assert.deepEqual(newest(['b', 'a'], ['c', 'a']), { a: 'c', b: 'c', c: 'c' });
  });

  it('a circle ends', () => {
    assert.deepEqual(newest(['a', 'b'], ['b', 'a']), { a: 'b', b: 'b' });
    assert.deepEqual(newest(['a', 'a']), { a: 'a' });
  });
});
