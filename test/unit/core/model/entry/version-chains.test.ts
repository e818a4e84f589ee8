import assert from 'node:assert/strict';
import { buildVersionChains } from '../../../../../core/model/entry/version-chains';

/** Maps each ID to its newest version. */
function newest(...versions: readonly (readonly [id: string, supersedes?: string])[]): Record<string, string> {
  const chains = buildVersionChains(versions.map(([id, supersedes]) => ({ id, supersedes })));
  return Object.fromEntries([...chains].map(([id, chain]) => [id, chain.at(-1)?.id ?? '']));
}

describe('entry versions', () => {
  it('every older version resolves to the newest, over any number of steps', () => {
    assert.deepEqual(newest(['a'], ['x'], ['b', 'a'], ['c', 'b']), { a: 'c', b: 'c', c: 'c', x: 'x' });
  });

  it('if two users edit the same version, the last edit on either branch wins', () => {
    assert.deepEqual(newest(['a'], ['b', 'a'], ['c', 'a']), { a: 'c', b: 'c', c: 'c' });
    assert.deepEqual(newest(['a'], ['b', 'a'], ['c', 'a'], ['d', 'b']), { a: 'd', b: 'd', c: 'd', d: 'd' });
  });

  it('a missing version still links the versions that reference it', () => {
    assert.deepEqual(newest(['b', 'a'], ['c', 'a']), { a: 'c', b: 'c', c: 'c' });
  });

  it('a cycle terminates', () => {
    assert.deepEqual(newest(['a', 'b'], ['b', 'a']), { a: 'b', b: 'b' });
    assert.deepEqual(newest(['a', 'a']), { a: 'a' });
  });
});
