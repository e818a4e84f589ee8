/**
 * Readers never revert to an ancestor of the newest version, regardless of the order in which machines send their
 * versions.
 */

import assert from 'node:assert/strict';
import type { PublishedEntry } from '../../../../../core/model/entry/entry';
import { buildVersionChains } from '../../../../../core/model/entry/version-chains';
import { includesChange } from '../../../../../core/model/sync/text-changes';
import { findVersionConflicts, type HubVersion } from '../../../../../core/model/sync/version-conflicts';

const version = (id: string, supersedes?: string, content = id): PublishedEntry => ({
  id,
  type: 'convention',
  content,
  timestamp: '2026-01-31T12:00:00Z',
  ...(supersedes === undefined ? {} : { supersedes }),
});
const stored = (entries: readonly PublishedEntry[]): HubVersion[] =>
  entries.map((entry, index) => ({ ...entry, sequence: index + 1 }));

describe('queued versions', () => {
  it('are rejected with their successors if the hub has a sibling', () => {
    const hub = stored([version('a'), version('b', 'a')]);
    const { outdatedEntries } = findVersionConflicts(
      [version('c', 'a'), version('d', 'c'), version('other', 'x')],
      hub,
      [],
    );
    assert.deepEqual(
      outdatedEntries.map(({ entry, newerVersion, rootId }) => [entry.id, newerVersion.id, rootId]),
      [
        ['c', 'b', 'a'],
        ['d', 'b', 'a'],
      ],
    );
  });

  it('may follow a retracted version, although an earlier one is still readable', () => {
    const hub = stored([version('a'), version('b', 'a')]);
    const ledger = [...hub, { id: 'c', supersedes: 'b', sequence: 3, redacted: true }];
    assert.deepEqual(findVersionConflicts([version('d', 'a')], hub, ledger), { outdatedEntries: [], gaps: [] });
  });

  it('converge on the newest text after a restore, for every split between two machines', () => {
    const history = [version('v0'), ...[1, 2, 3, 4].map((index) => version(`v${index}`, `v${index - 1}`))];
    for (let kept = 0; kept < history.length; kept++) {
      for (let split = 0; split < 2 ** history.length; split++) {
        const log = history.slice(0, kept);
        for (const machine of [0, 1]) {
          const queued = history.filter((_, index) => ((split >> index) & 1) === machine);
          const { outdatedEntries, gaps } = findVersionConflicts(queued, stored(log), []);
          assert.deepEqual(outdatedEntries, []);
          log.push(...queued.filter((entry) => !log.includes(entry)));
          log.push(
            ...gaps.map(({ newerVersion }) =>
              version(`${newerVersion.id}-again`, newerVersion.id, newerVersion.content),
            ),
          );
        }
        assert.equal(buildVersionChains(log).get('v0')?.at(-1)?.content, 'v4', `${kept} kept, split ${split}`);
      }
    }
  });
});

describe('includesChange', () => {
  it('is not fooled by the same word at another position', () => {
    const before = 'Do retry uploads';
    const after = 'Do not retry uploads';
    assert.equal(includesChange(before, after, 'Do not retry large uploads'), true);
    assert.equal(includesChange(before, after, 'Do retry uploads\n\nWhen not to?'), false);
  });
});
