/** 0.10.0 shares the cache, and doesn't know of the indexes from which this version reads the feed. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { DAY_MS } from '../../core/base/units';
import { markReadUpTo } from '../../core/client/catalog/user-feed';
import { projectPaths } from '../../core/client/project/project-directory';
import { openSqlite, type Sqlite } from '../../core/machine/database/sqlite';
import { addBacklogMark, addNewsMark, addRepeatMark } from '../../core/model/entry/backlog';
import type { PublishedEntry } from '../../core/model/entry/entry';
import { publishProjects } from '../support/adoption-entries';
import { hubCommand } from '../support/hub-log';
import { type HubProcess, startHub } from '../support/hub-process';
import { removeTempDirs } from '../support/processes';
import { succeeded } from '../support/projects';
import { unpackReleasedProgram } from '../support/released';
import { story } from '../support/story';
import { type Folder, joinTeam, openFolder, startProject } from '../support/team';

const create = (id: string, daysOld: number, more: Partial<PublishedEntry> = {}): PublishedEntry => ({
  id,
  type: 'decision',
  content: `${id}\n\nSome reason.`,
  timestamp: new Date(Date.now() - daysOld * DAY_MS).toISOString(),
  ...more,
});

/** An import that is long enough for the index, and each way in which a later version can change it. */
const createHistory = (): PublishedEntry[] => [
  ...Array.from({ length: 120 }, (_, index) =>
    create(`old-${index}`, 400 + ((index * 7) % 120), { type: index % 3 === 0 ? 'learning' : 'decision' }),
  ),
  addBacklogMark(create('marked', 0)),
  addNewsMark(create('slow-review', 400)),
  create('news', 0),
  create('edit', 0, { supersedes: 'old-1' }),
  create('draft', 0, { supersedes: 'old-2', meta: { draft: 'topic' } }),
  addRepeatMark(create('repeat', 0, { supersedes: 'old-4' })),
  addBacklogMark(create('reimport', 0, { supersedes: 'old-5' })),
  create('successor', 0, { content: 'successor\n\n**Replaces**: (old-7)' }),
];

const COMMANDS = [['feed'], ['feed', '--since', '7d', '--json'], ['feed', 'learning'], ['status', '--json']];

story('the feed of a cache that 0.10.0 shares', () => {
  let hub: HubProcess;
  let shop: Record<'old' | 'current', Folder>;

  function inCache<T>(work: (sql: Sqlite) => T): T {
    const folder = path.join(shop.old.cwd, '../.ctx/received');
    const [name = ''] = fs.readdirSync(folder).filter((file) => file.endsWith('.db'));
    const sql = openSqlite(path.join(folder, name), false);
    try {
      return work(sql);
    } finally {
      sql.close();
    }
  }

  /** @returns the feed */
  async function assertSameOutput(): Promise<string> {
    for (const args of COMMANDS) {
      const output = await shop.current.print(...args);
      // The old version has no replies.
      assert.equal(output.replace(',"replies":[],"more_replies":false', ''), await shop.old.print(...args));
    }
    assert.deepEqual(
      inCache((sql) =>
        [sql.all('pragma integrity_check'), sql.all('pragma user_version')].flat().flatMap((row) => Object.values(row)),
      ),
      ['ok', 6],
    );
    return shop.current.print('feed');
  }

  before(async () => {
    const program = unpackReleasedProgram('4a09717');
    hub = await startHub();
    const old = await startProject(await joinTeam(hub, 'ada', program), 'shop', program);
    shop = { old, current: openFolder(old.cwd, old.env) };
  });
  after(async () => {
    await hub.stop();
    removeTempDirs();
  });

  for (const [receiver, project] of [
    ['old', 'first'],
    ['current', 'second'],
    ['old', 'third'],
  ] as const) {
    it(`is the same after the ${receiver} version has received the ${project} import`, async () => {
      await publishProjects(hub, [[project, createHistory()]]);
      await shop[receiver].print('sync');
      assert.match(await assertSameOutput(), new RegExp(`${project}  Imported 120 entries`));
    });
  }

  it('is the same with an import that is small enough to list', async () => {
    await publishProjects(hub, [['small', [create('quokka', 90), create('newer', 60), create('older', 120)]]]);
    assert.match(await assertSameOutput(), /Imported\n.*newer\n.*quokka\n.*older\n/);
  });

  it('forgets an entry when 0.10.0 receives its retraction', async () => {
    const [, number = ''] = /#(\d+) .*quokka/.exec(await shop.current.print('feed')) ?? [];
    succeeded(await hubCommand(hub.dataDir, 'redact', number));
    await shop.old.print('sync');
    assert.match(await assertSameOutput(), /Imported\n.*newer\n.*older\n/);
  });

  it('is the same without the indexes, and with a new cache', async () => {
    const feed = await shop.current.print('feed');
    inCache((sql) => sql.exec('drop index arrivals; drop index imports; drop index drafted; drop index proposed'));
    assert.equal(await assertSameOutput(), feed);
    fs.rmSync(path.join(shop.old.cwd, '../.ctx/received'), { recursive: true });
    await shop.current.print('sync');
    assert.equal(await assertSameOutput(), feed);
  });

  it('shows the same latest entries once everything is read', async () => {
    await publishProjects(hub, [['archive', createHistory().slice(0, 120)]]);
    await shop.current.print('sync');
    await markReadUpTo(projectPaths(shop.old.cwd), shop.old.env, 10_000);
    const args = ['feed', '--project', 'archive'];
    assert.match(await shop.current.print(...args), /These are the latest entries:\n\nImported\n.* old-0\n/);
    assert.equal(await shop.current.print(...args), await shop.old.print(...args));
  });
});
