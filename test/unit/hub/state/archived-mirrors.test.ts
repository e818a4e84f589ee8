import assert from 'node:assert/strict';
import { NO_CLIENTS } from '../../../../hub/state/client-table';
import { withArchived, withMirror } from '../../../../hub/state/mirrors';
import { EventReplay } from '../../../../hub/store/replay/events';

const AT = '2026-03-01T12:00:00.000Z';
const FIRST_ID = '1'.repeat(16);
const SECOND_ID = '2'.repeat(16);
const MIRROR = { id: FIRST_ID, project: 'shop', source: { branch: 'main' }, at: AT };
const ARCHIVE = { kind: 'archive', clientId: FIRST_ID, at: AT } as const;

describe('an archived mirror in the client table', () => {
  const mirrored = withMirror(NO_CLIENTS, MIRROR);
  const archived = withArchived(mirrored, ARCHIVE);
  const addedAgain = withMirror(archived, { ...MIRROR, id: SECOND_ID });

  it('ignores a command that is delivered again, also after the mirror was added again', () => {
    assert.equal(withArchived(archived, ARCHIVE), archived);
    assert.equal(withArchived(addedAgain, ARCHIVE), addedAgain);
  });

  it('is restored from its audit event alone', () => {
    const replay = new EventReplay(mirrored);
    replay.apply({ at: AT, event: 'archive', client_id: FIRST_ID, project: 'shop' });
    assert.deepEqual(replay.table, archived);
  });
});
