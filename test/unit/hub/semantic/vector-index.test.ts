/** Choosing the most similar entries. */

import assert from 'node:assert/strict';
import type { StoredEntry } from '../../../../core/model/entry/entry';
import type { ReadFilter } from '../../../../core/model/protocol/read-access';
import type { SimilarFilter } from '../../../../core/model/protocol/semantic-search';
import { toEmbeddingText } from '../../../../core/reading/search/embedding-text';
import { hashText, TextVectors } from '../../../../hub/semantic/text-vectors';
import { VectorIndex } from '../../../../hub/semantic/vector-index';
import { DIMENSIONS, toStoredVector } from '../../../../hub/semantic/vectors';

const TIME = '2026-01-01T00:00:00.000Z';
const QUERY = Float32Array.from({ length: DIMENSIONS }, (_, index) => Number(index === 0));

/** Entry `n` is in the project `even` or `odd`, and the higher `n`, the more similar it is. The log has them shuffled. */
function createIndex(): VectorIndex {
  const vectors = new TextVectors(new Map());
  const index = new VectorIndex(vectors);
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
    vectors.set(vectors.takePending()?.hash ?? assert.fail(), toStoredVector(components));
  }
  return index;
}

const countDown = (first: number, length: number, step: number): string[] =>
  Array.from({ length }, (_, index) => `e-${first - step * index}`);

describe('the vector index', () => {
  it('adds a vector for a decision that follows a long context, and uses the old vector in the meantime', () => {
    const context = 'We went through the open questions of the last quarter. '.repeat(30);
    for (const rest of [
      '**Decision**: Refund it.',
      '### Decision\n\nRefund it.',
      '**Rationale**: Refund it.',
      'Refund it.',
    ]) {
      const content = `Spring review\n\n**Context**: ${context}\n\n${rest}\n\n**Source**: adr/1.md`;
      const fields = { client: 'ada@laptop', timestamp: TIME, received_at: TIME, digest: `1.${'A'.repeat(22)}` };
      const entry = { sequence: 1, id: 'a', type: 'decision', origin: 'shop', content, ...fields } as const;
      const toVector = (values: number[]) =>
        toStoredVector(Int8Array.from({ length: DIMENSIONS }, (_, at) => values[at] ?? 0));
      const vectors = new TextVectors(new Map([[hashText(toEmbeddingText(entry) ?? ''), toVector([0, 127])]]));
      const index = new VectorIndex(vectors);
      index.addLines([entry]);
      const find = () => index.findSimilar(QUERY, {}, [{}]);
      assert.deepEqual(find(), { entries: [{ sequence: 1, id: 'a', similarity: 0 }], indexing: true });
      const { hash, text } = vectors.takePending() ?? assert.fail();
      assert.match(text, /^Spring review\n[^]{0,480}Refund it\./);
      vectors.set(hash, toVector([127]));
      assert.deepEqual(find(), { entries: [{ sequence: 1, id: 'a', similarity: 1 }], indexing: false });
      assert.deepEqual(vectors.keepOnly(new Set(index.listHashes())), []);
    }
  });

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
