/** What a node shares from its own files after an upgrade, in whichever order the nodes get to it. */

import assert from 'node:assert/strict';
import { HubError } from '../../../../core/base/errors';
import type { StoredMirror } from '../../../../hub/data-dir/mirror-list';
import type { Organization } from '../../../../hub/data-dir/organization-list';
import type { SharedState } from '../../../../hub/mirror/sharing/shared-state';
import { NO_CLIENTS } from '../../../../hub/state/client-table';
import type { GuideHold } from '../../../../hub/state/guide-holds';
import { HubState } from '../../../../hub/state/hub-state';
import { withSharedItem } from '../../../../hub/state/shared-items';
import { mergeHolds, mergeMirrors, mergeOrganizations } from '../../../../hub/upgrade/merge-lists';

const onNode = (nodeId: string) =>
  ({ nodeId, engine: { clients: { findMirror: () => ({ id: 'current' }) } } }) as unknown as SharedState;
const mirror = (publisher: string, fields = {}) =>
  ({ project: 'shop', publisher, paused: false, ...fields }) as StoredMirror;
const hold = (path: string, fields: Partial<GuideHold> = {}): GuideHold => ({
  project: 'shop',
  path,
  cause: 'hidden',
  ...fields,
});

describe("merging a node's files into what the nodes share", () => {
  it("takes the current runner's settings, and never a former one's", () => {
    const current = (shared: readonly StoredMirror[]) =>
      mergeMirrors(onNode('one'), shared, [mirror('current', { guides: false })]);
    const former = (shared: readonly StoredMirror[]) =>
      mergeMirrors(onNode('two'), shared, [mirror('replaced', { guides: true })]);
    for (const merged of [former(current([])), current(former([])), current(current([]))])
      assert.deepEqual(merged, [mirror('current', { guides: false, runner: 'one' })]);
  });

  it("doesn't bring back an organization that another node has removed or taken over", () => {
    const own = [{ url: 'https://example.org/acme', runner: 'one' } as Organization];
    const taken = own.map((organization) => ({ ...organization, runner: 'two' }));
    for (const shared of [[], taken])
      assert.deepEqual(mergeOrganizations('one', [], { shared, file: own, before: own }), shared);
  });

  it("keeps every node's holds, except those that the runner has lifted", () => {
    const before = [hold('lifted.md'), hold('erased.md', { cause: 'redacted' })];
    const shared = [...before, hold('theirs.md')];
    const listPaths = (ownMirrors: readonly StoredMirror[]): string[] =>
      mergeHolds(ownMirrors, { shared, file: [hold('new.md')], before }).map(({ path }) => path);
    assert.deepEqual(listPaths([mirror('current')]), ['erased.md', 'theirs.md', 'new.md']);
    assert.deepEqual(listPaths([]), ['lifted.md', 'erased.md', 'theirs.md', 'new.md']);
  });
});

describe('a node that lacks some of the shared items', () => {
  it("keeps the other nodes' version of the client table, by which a restore orders changes", () => {
    const item = { key: 'codes', revision: 2, by: 'one', value: [] };
    for (const revision of [1, 2, 3]) {
      const versions = [[], [item]].map((sharedItems) => {
        const state = new HubState({ head: { sequence: 0, digest: '' }, clients: { ...NO_CLIENTS, sharedItems } });
        const command = { kind: 'share', item: { ...item, revision }, base: revision } as const;
        return state.plan([command], '2027-01-01T00:00:00.000Z', () => undefined).clients?.version;
      });
      assert.deepEqual(versions, [NO_CLIENTS.version + 1, NO_CLIENTS.version + 1]);
    }
  });
});

describe('two writes of one node in the same millisecond', () => {
  const item = { key: 'mode', revision: 2, by: 'one', value: ['first'] };
  const table = { sharedItems: [item] };

  it('conflict if their values differ', () => {
    for (const value of [['second'], undefined])
      assert.ok(withSharedItem(table, { ...item, value }, 1) instanceof HubError);
  });

  it('count as one write otherwise, as when a command is delivered twice', () => {
    assert.equal(withSharedItem(table, structuredClone(item), 1), table);
  });
});
