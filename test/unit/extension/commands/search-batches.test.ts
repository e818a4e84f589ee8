/** The search quick pick's initial query and result batches. */

import assert from 'node:assert/strict';
import { searchAsTyped, toSearchText } from '../../../../extension/commands/search/search-batches';

async function collectBatches(ranked: string[], partial: string[]): Promise<(readonly { label: string }[])[]> {
  const results = [ranked, partial];
  const search = (): Promise<string[]> => Promise.resolve(results.shift() ?? []);
  const batches = [];
  for await (const batch of searchAsTyped('retr', search, (label) => ({ label }))) batches.push(batch);
  return batches;
}

describe('search in the editor', () => {
  it('turns selected code into a short query without phrases', () => {
    assert.equal(toSearchText('\n  retry("web hook",\n\t3)\n'), 'retry( web hook , 3)');
    assert.match(toSearchText('backoff '.repeat(10_000)), /^(?:backoff ){24}backoff$/);
  });

  it('keeps the items of the first batch, so the highlighted row stays', async () => {
    const [first, second] = await collectBatches(['a', 'b'], ['c']);
    assert.deepEqual(second, [{ label: 'a' }, { label: 'b' }, { label: 'c' }]);
    assert.equal(second[1], first?.[1]);
  });

  it('updates the list again only if there are more hits, and clears it if there are none', async () => {
    assert.deepEqual(await collectBatches(['a'], []), [[{ label: 'a' }]]);
    assert.deepEqual(await collectBatches([], []), [[]]);
  });
});
