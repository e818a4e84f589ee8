/** Choosing the most similar entries. */
import assert from 'node:assert/strict';
import type { StoredEntry } from '../../../../core/entry/entry';
import type { ReadFilter } from '../../../../core/protocol/read-access';
import type { SimilarFilter } from '../../../../core/protocol/semantic-search';
import { VectorIndex } from '../../../../hub/semantic/vector-index';
import { DIMENSIONS, toStoredVector } from '../../../../hub/semantic/vectors';

const TIME = '2026-01-01T00:00:00.000Z';
const QUERY = Float32Array.from({ length: DIMENSIONS }, (_, index) => Number(index === 0));

/** Entry `n` is in the project `even` or `odd`, and the higher `n`, the more similar it is. The log has them shuffled. */
function createIndex(): VectorIndex {
  const index = new VectorIndex(new Map());
  for (let sequence = 1; sequence <= 250; sequence++) {
    const number = (sequence * 37) % 251;
    const line = {
      sequence,
      id: `e-${number}`,
      type: 'decision',
      origin: number % 2 === 0 ? 'even' : 'odd',
      content: `Entry ${number}`,
      client: 'ada@laptop',
      timestamp: TIME,
      received_at: TIME,
      digest: `${sequence}.${'A'.repeat(22)}`,
    };
    index.addLines([line as StoredEntry]);
    const components = new Int8Array(DIMENSIONS);
    components.set([number - 125, 127]);
    index.setVector(index.takePending()?.hash ?? assert.fail(), toStoredVector(components));
  }
  return index;
}

const countDown = (first: number, length: number, step: number): string[] =>
  Array.from({ length }, (_, index) => `e-${first - step * index}`);

describe('the vector index', () => {
  const findIds = (reader: ReadFilter, filters: readonly SimilarFilter[]): string[] =>
    createIndex()
      .findSimilar(QUERY, reader, filters)
      .entries.map(({ id }) => id);

  it('returns the 100 most similar entries, in order', () => {
    assert.deepEqual(findIds({}, [{}]), countDown(250, 100, 1));
  });

  it("applies the reader's limits before it chooses", () => {
    assert.deepEqual(findIds({ origins: new Set(['odd']) }, [{}]), countDown(249, 100, 2));
  });

  it('chooses for each filter, and lists an entry once', () => {
    assert.deepEqual(findIds({}, [{ origins: ['odd'] }, {}]), [...countDown(250, 100, 1), ...countDown(149, 50, 2)]);
  });
});
