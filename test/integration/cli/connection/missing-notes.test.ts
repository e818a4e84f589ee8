/** An upgraded cache may lack notes and replies before its cursor. See `rebuild-cache.test.ts` for when it does. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { EntryCache } from '../../../../core/machine/cache-db/entry-cache';
import { filesWith } from '../../../support/files-with';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { removeTempDirs } from '../../../support/processes';
import { story } from '../../../support/story';
import { type Folder, joinTeam, startProject } from '../../../support/team';

interface Notes {
  readonly notes?: readonly { readonly text: string }[];
  readonly replies?: readonly { readonly text: string }[];
}

story('a cache that lacks notes', function () {
  this.timeout(180_000);
  let hub: HubProcess;
  let ada: Folder;
  let cache: EntryCache;

  before(async () => {
    hub = await startHub();
    ada = await startProject(await joinTeam(hub, 'ada'), 'shop');
    const bob = await startProject(await joinTeam(hub, 'bob'), 'web');
    await ada.print('add', 'learning', 'Lock the door', '-m', 'Twice.', '--id', 'door', '--share');
    await bob.print('add', 'learning', 'Water the plants', '-m', 'Daily.', '--share');
    await bob.print('flag', 'shop/door', 'wrong', 'Once is enough');
    await bob.print('reply', 'shop/door', 'Which door?');
    await ada.print('sync');

    const folder = path.join(ada.cwd, '..', '.ctx', 'received');
    const [name, ...otherNames] = fs.readdirSync(folder).filter((file) => file.endsWith('.db'));
    assert.deepEqual(otherNames, []);
    cache = new EntryCache(path.join(folder, name ?? assert.fail()));
    // The note stands for one whose erasure the cache has passed over.
    await cache.read((sql) =>
      sql.exec(`delete from replies; update notes set sequence = 1, text = 'maple otter';
        update state set value = json_set(value, '$.lacksNotes', json('true'))`),
    );
    await hub.kill9();
  });
  after(async () => {
    await hub.kill9();
    removeTempDirs();
  });

  it('shows its entries in the feed while the hub is down', async () => {
    assert.match(await ada.look('feed'), /Water the plants/);
  });

  it('gets them in its next sync, and drops what was erased', async () => {
    hub = await startHub({ dataDir: hub.dataDir, args: ['--port', hub.address.split(':').at(-1) ?? ''] });
    assert.equal((await ada.json<{ received: number }>('connection', 'sync')).received, 0);
    assert.equal((await cache.progress())?.lacksNotes, undefined);
    assert.deepEqual(filesWith(path.dirname(ada.cwd), 'maple otter'), []);
    const { entry } = await ada.json<{ entry: Notes }>('show', 'shop/door');
    const texts = [...(entry.notes ?? []), ...(entry.replies ?? [])].map(({ text }) => text);
    assert.deepEqual(texts, ['Once is enough', 'Which door?']);
  });

  it('has left the reply unread, but not the entry that the feed has shown', async () => {
    const feed = await ada.json<{ entries: unknown[]; replies: Notes[] }>('feed');
    assert.deepEqual([feed.entries, feed.replies[0]?.replies?.[0]?.text], [[], 'Which door?']);
  });
});
