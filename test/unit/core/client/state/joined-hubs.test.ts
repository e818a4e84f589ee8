import assert from 'node:assert/strict';
import fs from 'node:fs';
import { updateSavedHubs, readJoinedHubs, joinedHubsPath } from '../../../../../core/client/state/joined-hubs';
import { removeTempDirs, tempDir } from '../../../../support/processes';

const HUB = { invitation: 'i', hub_id: 'h', addresses: ['hub:9900'], trust: 'ca', client: 'ada@laptop', token: 't' };

describe('joined hubs file', () => {
  after(removeTempDirs);

  it('is reported as corrupt if any field is malformed', async () => {
    const env = { CTX_HOME: tempDir() };
    await updateSavedHubs(env, () => [HUB]);
    assert.deepEqual(await readJoinedHubs(env), [HUB]);
    const file = joinedHubsPath(env);
    const [hub] = (JSON.parse(fs.readFileSync(file, 'utf8')) as { readonly hubs: readonly object[] }).hubs;
    const wrong = Object.keys(HUB).flatMap((name) => [null, 7, {}, [], [7]].map((value) => ({ [name]: value })));
    const signIn = { issuer: 'i', client_id: 'c', expires_at: 'e', renew_at: 1 };
    const wrongSignIns = [null, [], {}, { ...signIn, renew_at: '1' }, { ...signIn, scope: null }];
    const members = [
      ...wrong,
      ...wrongSignIns.map((sign_in) => ({ sign_in })),
      { invitation: undefined },
      { addresses: 'hub:9900' },
      { addresses: ['hub:9900', 7] },
      { trust: 'any' },
    ];
    const lists = [null, {}, [null], ...members.map((member) => [{ ...hub, ...member }])];
    for (const value of [null, [], { format: 2, hubs: [hub] }, ...lists.map((hubs) => ({ format: 1, hubs }))]) {
      fs.writeFileSync(file, JSON.stringify(value));
      await assert.rejects(readJoinedHubs(env), /cannot be used: it is corrupt/, JSON.stringify(value));
    }
  });
});
