/** FM-69: which commands a node may lack and still serve reads. */

import assert from 'node:assert/strict';
import { MARK_KINDS } from '../../../../core/model/entry/entry';
import { restrictsNothing } from '../../../../hub/cluster/commit-watch';
import type { ClientDirectory } from '../../../../hub/state/client-directory';
import { type Command, commandSchema } from '../../../../hub/state/commands';

const clients = {
  findMirror: (project: string) => ({ last_pass: project === 'guided' ? { shared: { guide_commit: 'a' } } : {} }),
  machine: (id: string) => (id === 'expiring' ? { expires_at: '2030-01-01T00:00:00Z' } : {}),
} as unknown as ClientDirectory;

const isHarmless = (command: object): boolean => restrictsNothing(command as Command, clients);

describe('FM-69: commands that restrict nothing', () => {
  it('are only these kinds, whatever their fields', () => {
    const kinds = commandSchema.options.map(({ shape }) => shape.kind.value);
    const harmlessKinds = kinds.filter(
      (kind) => !['mark', 'mirror_pass', 'renew'].includes(kind) && isHarmless({ kind }),
    );
    assert.deepEqual(harmlessKinds, ['publish', 'checkout', 'seen', 'positions', 'job', 'mirror_claim']);
  });

  it('include the marks that withhold no text', () => {
    const harmlessKinds = MARK_KINDS.filter((kind) => isHarmless({ kind: 'mark', mark: { mark: { kind } } }));
    assert.deepEqual(harmlessKinds, ['shown', 'outdated', 'wrong', 'unflagged']);
  });

  for (const [command, expected] of [
    [{ kind: 'renew', machineId: 'expiring' }, true],
    [{ kind: 'renew', machineId: 'permanent' }, false],
    [{ kind: 'mirror_pass', project: 'plain', shared: {} }, true],
    [{ kind: 'mirror_pass', project: 'guided', shared: { guide_commit: 'a' } }, true],
    [{ kind: 'mirror_pass', project: 'guided', shared: { guide_commit: 'b' } }, false],
    [{ kind: 'mirror_pass', project: 'guided', shared: {} }, false],
    [{ kind: 'mirror_pass', project: 'guided' }, false],
  ] as const) {
    it(`${expected ? 'include' : 'exclude'} ${JSON.stringify(command)}`, () => {
      assert.equal(isHarmless(command), expected);
    });
  }
});
