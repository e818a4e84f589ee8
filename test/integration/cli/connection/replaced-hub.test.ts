/** A hub that was lost without a backup, and a new one that takes its address. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { findJoinedHub, updateSavedHubs } from '../../../../core/client/state/joined-hubs';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { invited } from '../../../support/people';
import { removeTempDirs, tempDir, userEnv } from '../../../support/processes';
import { type CliProject, logOf, newProject } from '../../../support/projects';
import { output } from '../../../support/two-clones';

describe('a new hub at the address of a lost one', () => {
  let hub: HubProcess;

  afterEach(async () => {
    await hub.stop();
    removeTempDirs();
  });

  /** @returns a project that has shared an entry on the lost hub, and whose user has joined the new one */
  async function loseHub(): Promise<CliProject> {
    hub = await startHub();
    const shop = await newProject('shop');
    await output(shop, 'join', await invited(hub, 'ada'));
    await output(shop, 'init', '--share');
    await output(shop, 'add', 'decision', 'Use a queue', '-m', 'It is faster.', '--share');
    await output(shop, 'add', 'decision', 'Keep this private', '-m', 'It is only a thought.');

    await hub.stop();
    hub = await startHub({ args: ['--port', String(hub.port)] });
    await output(shop, 'join', await invited(hub, 'ada'));
    return shop;
  }

  it('gets a project that connects again, and on request the entries that it had shared', async () => {
    const shop = await loseHub();
    await output(shop, 'connection', 'register');
    await output(shop, 'sync');
    assert.deepEqual(logOf(hub), []);

    const folder = path.dirname(shop.file('hub/outbox.jsonl'));
    const [oldLedger = ''] = fs.readdirSync(folder).filter((name) => name.startsWith('shared-'));
    await output(shop, 'share', '--from', path.join(folder, oldLedger));
    assert.deepEqual(
      logOf(hub).map(({ content }) => content.split('\n')[0]),
      ['Use a queue'],
    );
  });

  it('gets a project that is no longer connected, without a question about which hub', async () => {
    const shop = await loseHub();
    await output(shop, 'connection', 'unregister');
    await output(shop, 'init', '--share');
    assert.match(await output(shop, 'add', 'task', 'Rotate the key', '--share'), /Shared as #/);
  });
});

describe('a hub that only claims the address of another', () => {
  after(removeTempDirs);

  it("doesn't take that hub's place", async () => {
    const env = userEnv(tempDir('ctx-user'));
    const toHub = (hub_id: string, invitation: string, ...addresses: string[]) =>
      ({ hub_id, invitation, addresses, trust: 'ca', client: 'ada@laptop', token: hub_id }) as const;
    await updateSavedHubs(env, () => [
      toHub('team', 'i1', 'team.example:9900'),
      toHub('invited', 'i2', 'other.example:9900', 'team.example:9900'),
      toHub('with token', '', 'team.example:9900', 'other.example:9901'),
    ]);
    assert.equal((await findJoinedHub(env, undefined, 'team.example:9900'))?.hub_id, 'team');
  });
});
