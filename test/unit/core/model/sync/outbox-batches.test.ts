import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { HubError, WIRE_CODES, type ErrorCode } from '../../../../../core/base/errors';
import { utf8Length, type PublishedEntry } from '../../../../../core/model/entry/entry';
import { toWireError, type PublishResult } from '../../../../../core/model/protocol/responses';
import { classifyFailure, classifyResults, selectNextBatch } from '../../../../../core/model/sync/outbox-batches';

const entry = (id: string, content = 'x'): PublishedEntry => ({
  id,
  type: 'decision',
  content,
  timestamp: '2026-01-01T00:00:00Z',
});
const entries = (count: number): PublishedEntry[] => Array.from({ length: count }, (_, i) => entry(`e${i}`));
const LIMITS = { batch_entries: 64, frame_bytes: 8 * 1024 * 1024 };

const refused = (id: string, code: (typeof WIRE_CODES)[number], retryAfterMs?: number): PublishResult => ({
  id,
  error: toWireError(new HubError(code, code, retryAfterMs === undefined ? {} : { retryAfterMs }), code),
});

describe('outbox batching', () => {
  it('takes entries in order from the front, at least one and up to the message limit', () => {
    assert.deepEqual(selectNextBatch(entries(100), LIMITS), entries(64));
    assert.deepEqual(selectNextBatch([], LIMITS), []);
    const huge = entry('huge', '\u0001'.repeat(1024 * 1024));
    assert.deepEqual(selectNextBatch([huge, entry('a')], { batch_entries: 64, frame_bytes: 1024 }), [huge]);
  });

  it('ends before a version whose base is in the batch, because the hub may reject that base', () => {
    const edit = { ...entry('edit'), supersedes: 'shared' };
    const draft = { ...entry('draft'), supersedes: 'edit' };
    assert.deepEqual(selectNextBatch([edit, entry('a'), draft, entry('b')], LIMITS), [edit, entry('a')]);
    assert.deepEqual(selectNextBatch([draft, entry('b')], LIMITS), [draft, entry('b')]);
    const ownBase = { ...entry('same'), supersedes: 'same' };
    assert.deepEqual(selectNextBatch([ownBase], LIMITS), [ownBase]);
  });

  it('never exceeds the frame limit with more than one entry', async () => {
    const sizes = fc.array(fc.integer({ min: 1, max: 5_000 }), { minLength: 1, maxLength: 80 });
    await fc.assert(
      fc.property(sizes, fc.integer({ min: 2_000, max: 20_000 }), (lengths, frame_bytes) => {
        const waiting = lengths.map((length, i) => entry(`e${i}`, '\u0001ä'.repeat(length)));
        const batch = selectNextBatch(waiting, { batch_entries: 64, frame_bytes });
        assert.deepEqual(batch, waiting.slice(0, batch.length));
        const bytes = utf8Length(JSON.stringify({ kind: 'publish', request: 1, entries: batch }));
        assert.ok(batch.length === 1 || bytes <= frame_bytes, `${batch.length} entries are ${bytes} bytes`);
      }),
    );
  });
});

describe('publish response handling', () => {
  it('caps a retry delay of years at one day, because a longer timer would overflow and fire immediately', () => {
    const { nextStep: next } = classifyResults(entries(1), [refused('e0', 'rate_limited', 1e15)]);
    assert.equal(next instanceof HubError ? next.retryAfterMs : undefined, 86_400_000);
  });

  it('removes shared entries with their sequence numbers and continues with the rest', () => {
    const outcome = classifyResults(entries(2), [
      { id: 'e0', sequence: 7, duplicate: false },
      { id: 'e1', sequence: 3, duplicate: true },
    ]);
    assert.deepEqual(
      outcome.sharedResults.map(({ entry: { id }, sequence, duplicate }) => [id, sequence, duplicate]),
      [
        ['e0', 7, false],
        ['e1', 3, true],
      ],
    );
    assert.equal(outcome.nextStep, 'continue');
  });

  it('rejects invalid entries and keeps entries with transient errors queued', () => {
    const faults = new Set<ErrorCode>(['invalid', 'too_large', 'id_conflict', 'secret_found', 'origin_mismatch']);
    for (const code of WIRE_CODES) {
      const { rejectedResults, nextStep: next } = classifyResults([entry('a')], [refused('a', code, 1_234)]);
      assert.equal(rejectedResults.length, faults.has(code) ? 1 : 0, code);
      assert.equal(next instanceof HubError ? next.retryAfterMs : next, faults.has(code) ? 'continue' : 1_234, code);
    }
  });

  it('keeps an entry that is missing from the response, and retries it after a delay', () => {
    const outcome = classifyResults(entries(2), [{ id: 'e0', sequence: 1, duplicate: false }]);
    assert.equal(outcome.sharedResults.length, 1);
    assert.ok(outcome.rejectedResults.length === 0 && outcome.nextStep instanceof HubError);
  });

  it('resends a rejected batch one entry at a time, so that only the bad entry is rejected', () => {
    const error = new HubError('invalid', 'entries.1.supersedes');
    assert.deepEqual(classifyFailure(entries(2), error), {
      sharedResults: [],
      rejectedResults: [],
      nextStep: 'one by one',
    });
    const [one] = entries(1);
    assert.ok(one);
    assert.deepEqual(classifyFailure([one], error), {
      sharedResults: [],
      rejectedResults: [{ entry: one, error }],
      nextStep: 'continue',
    });
  });

  it('keeps all entries queued if the outcome is unknown', () => {
    const error = new HubError('timeout', 'no answer', { outcome: 'unknown' });
    const { sharedResults, rejectedResults, nextStep: next } = classifyFailure(entries(3), error);
    assert.deepEqual([sharedResults.length, rejectedResults.length, next], [0, 0, error]);
  });
});
