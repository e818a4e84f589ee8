/** Web UI sessions that began before a hub could end one. */

import assert from 'node:assert/strict';
import { removeTempDirs } from '../support/processes';
import { Recording } from '../support/recording';
import { readStatus, requestPage, signOut } from '../support/web-ui-client';

describe('recorded browser sessions', () => {
  after(removeTempDirs);

  it('still work, and each can be ended for good without the others', async () => {
    const recording =
      await Recording.unpack<Record<'machineCookie' | 'linkCookie' | 'keptCookie', string>>('browser-sessions');
    const { machineCookie, linkCookie, keptCookie } = recording.values;
    let hub = await recording.startHub();
    for (const cookie of [machineCookie, linkCookie]) {
      assert.equal(await readStatus(hub, cookie), 200);
      // The manual promised that these sessions only read.
      for (const body of [{ kind: 'user_names' }, { kind: 'note_erase', sequence: 1 }]) {
        const { status, text } = await requestPage(hub.address, '/v1/for-you', { cookie, body });
        assert.equal(status, 403);
        assert.match(text, /started before the hub's upgrade/);
      }
      assert.equal((await signOut(hub, cookie)).ended, true);
    }

    await hub.stop();
    hub = await recording.startHub();
    for (const cookie of [machineCookie, linkCookie]) assert.equal(await readStatus(hub, cookie), 401);
    assert.equal(await readStatus(hub, keptCookie), 200);
  });
});
