/** The caches and read marks of released versions give the same feed after an upgrade, and keep no erased text. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { markReadUpTo } from '../../core/client/catalog/user-feed';
import { projectPaths } from '../../core/client/project/project-directory';
import { removeTempDirs } from '../support/processes';
import { Recording } from '../support/recording';
import { filesContaining } from '../support/scan-files';
import { story } from '../support/story';
import type { Folder } from '../support/team';

describe('recorded caches', () => {
  afterEach(removeTempDirs);

  it('continue the feed from what their user has listed', async () => {
    const recording = await Recording.unpack('listed-entries');
    await recording.startHub();
    const { entries } = await recording.openFolder('dev', 'shop').json<{ entries: { title: string }[] }>('feed');
    assert.deepEqual(
      entries.map(({ title }) => title),
      ['Unread at the upgrade'],
    );
  });

  it('lose the adoption reports that they took for entries', async () => {
    const recording = await Recording.unpack('cached-adoption');
    await recording.startHub();
    for (const user of ['bob', 'cy']) {
      const reader = recording.openFolder(user, 'web');
      await reader.print('sync');
      const listed = await reader.print('list', '--hub');
      assert.match(listed, /TIMESTAMPTZ/, user);
      assert.doesNotMatch(listed, /follows the rules/, user);
    }
  });
});

describe('a cache that the WebAssembly SQLite wrote', () => {
  let recording: Recording;

  before(async () => {
    recording = await Recording.unpack('wasm-cache');
    // The hub knows that it is a copy.
    const hub = await recording.startHub();
    await recording.operate('confirm-access').finally(() => hub.stop());
  });
  after(removeTempDirs);

  for (const [state, user, project, wasKilled] of [
    ['a finished sync', 'bob', 'web', false],
    ['a kill that left a changed file, a journal and a lock', 'cy', 'api', true],
    ['a kill that left an unfinished journal and a lock', 'dan', 'app', true],
  ] as const)
    it(`is searched without a hub, and takes new entries, after ${state}`, async () => {
      const folder = recording.path(`users/${user}/.ctx/received`);
      const listFiles = (pattern: RegExp): string[] => fs.readdirSync(folder).filter((name) => pattern.test(name));
      assert.equal(listFiles(/-(?:journal|lock)$/).length, wasKilled ? 2 : 0);
      // Another machine's lock expires by the real clock, which may be before the recording.
      for (const name of listFiles(/-lock$/)) fs.utimesSync(path.join(folder, name), 0, 0);

      const reader = recording.openFolder(user, project);
      // Leave the cache as the only copy of the entries.
      fs.rmSync(path.join(reader.cwd, '.context/hub/received'), { recursive: true });
      const search = async (): Promise<string[]> => {
        const { entries } = await reader.json<{ entries: { title: string }[] }>('search', 'timestamps or prices');
        return entries.map(({ title }) => title).sort();
      };
      const titles = ['Prices are in cents', 'Store timestamps in UTC'];
      assert.deepEqual(await search(), wasKilled ? titles.slice(1) : titles);

      const hub = await recording.startHub();
      await reader.print('sync').finally(() => hub.stop());
      assert.deepEqual(await search(), titles);
      assert.deepEqual(listFiles(/-(?:journal|lock)$/), []);
    });
});

story('a recorded cache with an import', () => {
  let recording: Recording<{ feed: string }>;
  let shop: Folder;

  before(async () => {
    recording = await Recording.unpack('cached-import');
    shop = recording.openFolder('ada', 'shop');
    await recording.startHub();
  });
  after(removeTempDirs);

  it('gives the feed that it gave then, and that a new cache gives', async () => {
    assert.match(recording.values.feed, /first {2}Imported 120 entries/);
    assert.equal(await shop.print('feed'), recording.values.feed);
    fs.rmSync(recording.path('users/ada/.ctx/received'), { recursive: true });
    await shop.print('sync');
    assert.equal(await shop.print('feed'), recording.values.feed);
  });

  it('forgets a redacted entry of the import', async () => {
    await recording.operate('redact', 'first/old-119');
    await shop.print('sync');
    assert.match(await shop.print('feed'), /first {2}Imported 119 entries/);
  });

  it('shows the latest entries once everything is read', async () => {
    await markReadUpTo(projectPaths(shop.cwd), shop.env, 10_000);
    assert.match(await shop.print('feed', 'learning'), /These are the latest entries:\n\nImported\n.* old-0\n/);
  });
});

story("the first releases' caches, with a file for each project or subscription", () => {
  let recording: Recording;

  /** Stemming leaves the tests' words unchanged, so this also finds them in a full-text index. */
  const findCopies = (word: string, user: string) => filesContaining(word, recording.path(`users/${user}`));

  before(async () => {
    recording = await Recording.unpack('first-caches');
    await recording.startHub();
  });
  after(removeTempDirs);

  it('lose a text whose retraction they had received for another subscription', async () => {
    assert.notDeepEqual(findCopies('zq7early9', 'cy'), []);
    await recording.openFolder('cy', 'web').print('sync');
    assert.deepEqual(findCopies('zq7early9', 'cy'), []);
  });

  it("don't bring a retracted text back from a project that upgrades later", async () => {
    await recording.openFolder('dan', 'early').print('sync');
    assert.notDeepEqual(findCopies('zq7stale9', 'dan'), []);
    await recording.openFolder('dan', 'late').print('sync');
    assert.deepEqual(findCopies('zq7stale9', 'dan'), []);
  });

  it('are searched with the current spellings, and lose a text that is erased after the upgrade', async () => {
    const web = recording.openFolder('bob', 'web');
    await web.print('sync');
    assert.match(await web.print('search', 'Zq7Joined9'), /zq7_joined9/);
    assert.notDeepEqual(findCopies('zq7marker9', 'bob'), []);

    await recording.operate('redact', 'shop/leak');
    await web.print('sync');
    assert.deepEqual(findCopies('zq7marker9', 'bob'), []);
  });
});
