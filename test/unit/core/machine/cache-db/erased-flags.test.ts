/** The hub doesn't send an erased note, so a new cache learns what it did from the erasure. */

import assert from 'node:assert/strict';
import path from 'node:path';
import { EntryCache } from '../../../../../core/machine/cache-db/entry-cache';
import { selectFlags } from '../../../../../core/machine/cache-db/flag-queries';
import type { FlagChange, StoredEntry } from '../../../../../core/model/entry/entry';
import type { SequencedMark } from '../../../../../core/model/sync/validate-incoming';
import { removeTempDirs, tempDir } from '../../../../support/processes';

const AT = '2026-01-31T20:00:00Z';
const COMMON = { origin: 'shop', type: 'decision', client: 'bob@desk' } as const;

function createVersion(sequence: number, status: string, supersedes?: string): StoredEntry {
  const content = `Retry forever\n\n**Status**: ${status}`;
  const version = { ...COMMON, id: `v${sequence}`, sequence, content, timestamp: AT, received_at: AT, digest: '' };
  return supersedes === undefined ? version : { ...version, supersedes };
}

const createNote = (sequence: number, kind: FlagChange): SequencedMark => ({
  ...COMMON,
  id: `note-${sequence}`,
  sequence,
  kind,
  ids: ['v1'],
  reason: 'A secret',
  at: AT,
});

const FLAG = createNote(2, 'wrong');
const ERASURE: SequencedMark = {
  ...createNote(5, 'wrong'),
  kind: 'redacted',
  ids: [],
  reason: 'redacted',
  sequences: [2],
  notes: [{ origin: 'shop', id: FLAG.id, was: { kind: 'wrong', version: 'v1', client: FLAG.client, at: AT } }],
};

/** The entry is retired before the erasure, and restored after it. */
async function loadFlag(marks: readonly SequencedMark[]): Promise<unknown> {
  const cache = new EntryCache(path.join(tempDir('cache'), 'received.db'), (message) => assert.fail(message));
  const entries = [
    createVersion(1, 'Accepted'),
    createVersion(4, 'Deprecated', 'v1'),
    createVersion(6, 'Accepted', 'v4'),
  ];
  await cache.applyBatch({ afterSequence: 0, entries, marks, cursor: { sequence: 6, digest: `1.${'A'.repeat(22)}` } });
  return (await cache.read(selectFlags))?.['shop/v6'];
}

describe('a flag that was erased while its entry was retired', () => {
  after(removeTempDirs);

  it('returns with the entry, whether or not the cache had received it', async () => {
    const flag = { kind: 'wrong', client: 'bob@desk', reason: '' };
    assert.deepEqual([await loadFlag([FLAG, ERASURE]), await loadFlag([ERASURE])], [flag, flag]);
  });

  it('stays cleared', async () => {
    assert.equal(await loadFlag([createNote(3, 'unflagged'), ERASURE]), undefined);
  });
});
