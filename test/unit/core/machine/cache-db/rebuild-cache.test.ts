/** The caches that released versions have recorded are rebuilt in place, without a hub. */

import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import path from 'node:path';
import { mock } from 'node:test';
import { EntryCache, selectSyncProgress } from '../../../../../core/machine/cache-db/entry-cache';
import { selectFlags } from '../../../../../core/machine/cache-db/flag-queries';
import { buildIndexText } from '../../../../../core/machine/cache-db/full-text-index';
import { CACHE_SCHEMA } from '../../../../../core/machine/cache-db/schema';
import { parseStoredEntry } from '../../../../../core/machine/cache-db/stored-line';
import { Database } from '../../../../../core/machine/database/database';
import type { Sqlite } from '../../../../../core/machine/database/sqlite';
import { sha256Hex } from '../../../../../core/machine/files/sha256';
import { EntryIndex } from '../../../../../hub/web-data/entry-index';
import { removeTempDirs, tempDir } from '../../../../support/processes';

const ARCHIVES = path.resolve('test/support/fixtures/released');
const BEFORE_NOTES = 'be4bf72';
const BEFORE_REPLIES = 'f6ba083';
const WITH_REPLIES = 'bdfb97d';

function unpackCaches(commit: string): string[] {
  const folder = tempDir();
  execFileSync('tar', ['-xz', '--no-same-owner'], {
    cwd: folder,
    input: fs.readFileSync(path.join(ARCHIVES, `${commit}.tar.gz`)),
  });
  const names = fs.readdirSync(folder, { recursive: true, encoding: 'utf8' });
  return names.filter((name) => name.endsWith('.db')).map((name) => path.join(folder, name));
}

const unpackCache = (commit: string): string =>
  unpackCaches(commit).find((file) => file.includes('home-bob')) ?? assert.fail(commit);

/** Opens a file without upgrading it. */
const openAsRecorded = (file: string): Database =>
  new Database({ file, resourceName: 'the recorded cache', schema: { version: 6, statements: '' } });

const openCache = (file: string): EntryCache => new EntryCache(file, (message) => assert.fail(message));
const createCache = (): EntryCache => openCache(path.join(tempDir(), 'new.db'));

/** Returns what came from the hub. */
function dumpReceived(sql: Sqlite): unknown {
  const hasTable = (name: string): boolean => sql.all('select 1 from sqlite_master where name = ?', name).length > 0;
  const { epoch, cursor, at, swept, held, archived } = selectSyncProgress(sql) ?? assert.fail();
  return {
    progress: { epoch, cursor, at, swept, held, archived },
    entries: sql.all("select sequence, supersedes, newest, line from entries where id not like 'adoption:%'"),
    flags: sql.all("select * from flags where id not like '% position'"),
    notes: hasTable('notes') ? sql.all('select * from notes').map((note) => ({ is_resent: null, ...note })) : [],
    replies: hasTable('replies')
      ? sql.all('select sequence, id, origin, version_id, type, client, person, at, text from replies')
      : [],
    retractions: sql.all('select * from taken_back'),
  };
}

/** Returns the schema, and what is derived from the entries. */
function dumpDerived(sql: Sqlite): unknown {
  sql.exec(`insert into words (words) values ('integrity-check');
    create virtual table temp.instances using fts5vocab (main, words, instance)`);
  return [
    'select m.type, m.name, c.name field from sqlite_master m left join pragma_table_info(m.name) c order by 2, c.cid',
    'select sequence, standing from entries',
    'select hex(block) from words_data where id = 1',
    ...['instances', 'words_docsize', 'term_counts', 'totals', 'unindexed'].map((name) => `select * from ${name}`),
  ].map((query) => sql.all(query));
}

async function assertLikeNew(cache: EntryCache): Promise<void> {
  const rows = (await cache.read((sql) => sql.all('select line from entries order by sequence'))) ?? assert.fail();
  const newCache = createCache();
  await newCache.backfill(rows.map(({ line }) => parseStoredEntry(line)));
  assert.deepEqual(await cache.read(dumpDerived), await newCache.read(dumpDerived));
}

/** Makes the rebuild take two batches. */
async function unpackLargeCache(): Promise<string> {
  const file = unpackCache(WITH_REPLIES);
  await openAsRecorded(file).write((sql) =>
    sql.exec(`with recursive numbers (n) as (select 100 union all select n + 1 from numbers where n < 700)
      insert into entries select n, 'copy-' || n, origin, type, written, null, null,
        json_remove(json_set(line, '$.sequence', n, '$.id', 'copy-' || n), '$.supersedes'), 'past'
      from numbers, (select * from entries limit 1)`),
  );
  return file;
}

/** Runs before a process, which then dies before a given commit. The small page cache makes it write before that. */
const PRELOAD = `
  const { prototype } = require('node:sqlite').DatabaseSync;
  const { exec } = prototype;
  let count = 0;
  prototype.exec = function (sql) {
    if (sql.includes('begin')) exec.call(this, 'pragma cache_size = 1');
    if (sql === 'commit' && ++count === Number(process.env.FATAL_COMMIT)) process.kill(process.pid, 'SIGKILL');
    return exec.call(this, sql);
  };`;

/** @returns whether the process has finished */
async function openInProcess(file: string, fatalCommit = 0): Promise<boolean> {
  const preload = path.join(tempDir(), 'preload.cjs');
  fs.writeFileSync(preload, PRELOAD);
  const env = { ...process.env, CACHE_TO_OPEN: file, FATAL_COMMIT: String(fatalCommit) };
  const child = spawn(process.execPath, ['--require', preload, __filename], { env });
  let stderr = '';
  child.stderr.on('data', (data: Buffer) => (stderr += data.toString('utf8')));
  const [code] = (await once(child, 'close')) as [number | null];
  assert.equal(stderr, '');
  return code === 0;
}

function testRebuilding(this: Mocha.Suite): void {
  this.timeout(120_000);
  after(removeTempDirs);

  // The first release has no database, and `released-data-newest.test.ts` opens the caches of 34b1301.
  const commits = fs.readdirSync(ARCHIVES).flatMap((name) => /^(?!21d5981|34b1301)\w+(?=\.tar\.gz$)/.exec(name) ?? []);
  for (const commit of commits)
    it(`keeps what ${commit} has received, and is then like a new one`, async () => {
      const file = unpackCaches(commit).sort().at(0) ?? assert.fail();
      const received = await openAsRecorded(file).read(dumpReceived);
      const cache = openCache(file);
      assert.deepEqual(await cache.read(dumpReceived), received);
      assert.equal((await cache.progress())?.lacksNotes, true);
      await assertLikeNew(cache);
      await assert.rejects(openAsRecorded(file).read(dumpReceived), /written by a newer version of ctx/);
    });

  it('keeps the positions of its flags, which decide whether an edit has answered them', async () => {
    const file = unpackCache(BEFORE_REPLIES);
    const positions = await openAsRecorded(file).read((sql) =>
      sql.all("select origin, id, flag ->> 'type' type, flag ->> 'sequence' sequence from flags where id like '% %'"),
    );
    assert.notDeepEqual(positions, []);
    const query = "select origin, id || ' position' id, type, sequence from flag_positions order by 1, 2";
    assert.deepEqual(await openCache(file).read((sql) => sql.all(query)), positions);
    assert.notDeepEqual(await openCache(file).read(selectFlags), {});
  });

  it('asks for its replies again only if it has any, because its release may have cut them or dropped a stance', async () => {
    const file = unpackCache(WITH_REPLIES);
    await openAsRecorded(file).write((sql) => sql.exec('delete from replies'));
    assert.equal((await openCache(file).progress())?.lacksNotes, undefined);
    const withStances = unpackCache(WITH_REPLIES);
    await openAsRecorded(withStances).write((sql) => sql.exec("update replies set text = 'agree'"));
    assert.equal((await openCache(withStances).progress())?.lacksNotes, true);
  });

  for (const table of ['notes_state', 'replies_state'])
    for (const change of ['sequence = sequence - 1', "epoch = 'other'"])
      it(`keeps its replies and asks for the rest, if ${table} has ${change}`, async () => {
        const file = unpackCache(WITH_REPLIES);
        await openAsRecorded(file).write((sql) => sql.exec(`update ${table} set ${change}`));
        const received = await openAsRecorded(file).read(dumpReceived);
        assert.deepEqual(await openCache(file).read(dumpReceived), received);
        assert.equal((await openCache(file).progress())?.lacksNotes, true);
      });

  it("is filled from the log again, if it is a hub's index that lacks notes", async () => {
    assert.equal((await new EntryIndex(unpackCache(BEFORE_REPLIES)).open()).cursor, undefined);
    const file = unpackCache(WITH_REPLIES);
    await openAsRecorded(file).write((sql) => sql.exec('delete from replies'));
    assert.equal((await new EntryIndex(file).open()).cursor?.sequence, 24);
  });

  it("stays readable until a full sync, if it lacks a project's entries", async () => {
    const file = unpackCache(BEFORE_NOTES);
    const { cursor } = (await openAsRecorded(file).read(selectSyncProgress)) ?? assert.fail();
    await openAsRecorded(file).write((sql) =>
      sql.exec(`update state set value = json_set(value, '$.lacks', json('["web"]'))`),
    );
    const progress = await openCache(file).progress();
    assert.deepEqual([progress?.cursor, progress?.seeded], [undefined, cursor]);
    assert.equal(await openCache(file).read((sql) => sql.all('select 1 from entries').length), 107);
  });

  for (const [leftover, commit, statement] of [
    ['a reply that is filed as a note', BEFORE_REPLIES, "update notes set version_id = '', text = 'zq7quokka'"],
    ['a reply from before it was cleared', WITH_REPLIES, "delete from state; update replies set text = 'zq7quokka'"],
    ['a term without an entry', BEFORE_NOTES, "insert into words (rowid, telling) values (999, 'zq7quokka')"],
    [
      'an adoption entry',
      BEFORE_NOTES,
      "update entries set id = 'adoption:web:0123456789abcdef', line = json_set(line, '$.content', 'zq7quokka')",
    ],
  ] as const)
    it(`keeps no trace of ${leftover}`, async () => {
      const file = unpackCache(commit);
      await openAsRecorded(file).write((sql) => sql.exec(statement));
      assert.ok(fs.readFileSync(file).includes('7quokka'));
      await openCache(file).progress();
      assert.ok(!fs.readFileSync(file).includes('7quokka'));
    });

  it('survives kill -9 in each transaction', async () => {
    const recordedFile = await unpackLargeCache();
    const received = await openAsRecorded(recordedFile).read(dumpReceived);
    const finishedFile = path.join(tempDir(), 'finished.db');
    fs.copyFileSync(recordedFile, finishedFile);
    await assertLikeNew(openCache(finishedFile));
    const derived = await openCache(finishedFile).read(dumpDerived);

    let killCount = 0;
    for (; ; killCount++) {
      const file = path.join(tempDir(), 'killed.db');
      fs.copyFileSync(recordedFile, file);
      if (await openInProcess(file, killCount + 1)) break;
      if (killCount === 0) assert.ok(fs.existsSync(`${file}-journal`), 'the kill came after a write');
      assert.deepEqual(await openCache(file).read(dumpReceived), received);
      assert.deepEqual(await openCache(file).read(dumpDerived), derived);
    }
    assert.ok(killCount >= 1, `killed ${killCount} times`);
  });

  it('can be opened by several processes at once', async () => {
    const file = await unpackLargeCache();
    const received = await openAsRecorded(file).read(dumpReceived);
    assert.deepEqual(await Promise.all([1, 2, 3].map(() => openInProcess(file))), [true, true, true]);
    assert.deepEqual(await openCache(file).read(dumpReceived), received);
    await assertLikeNew(openCache(file));
  });

  it("says what to do if it can't be written", async () => {
    const file = unpackCache(WITH_REPLIES);
    const bytes = fs.readFileSync(file);
    // File modes don't restrict root.
    const { openSync } = fs;
    mock.method(fs, 'openSync', (...args: Parameters<typeof openSync>) => {
      if (args[0] === file && args[1] === 'a') throw Object.assign(new Error('denied'), { code: 'EACCES' });
      return openSync(...args);
    });
    try {
      await assert.rejects(openCache(file).progress(), /Cannot upgrade the local cache.*"ctx sync"/);
    } finally {
      mock.restoreAll();
    }
    assert.deepEqual(fs.readFileSync(file), bytes);
  });
}

function testTerms(): void {
  const at = '2026-01-31T09:30:00.000Z';
  const content = `The C# password is zebra_quokka, or zebraQuokka 2.4.1\n\n**Questions**: Retries?
Das Geheimwort für die Zertifikatsverwaltung ist nicht l&auml;nger\nсистемы 日本語`;
  const common = { type: 'learning', origin: 'web-shop', client: 'ada@laptop', digest: '' } as const;
  const secret = { ...common, id: 'secret', sequence: 1, content, timestamp: at, received_at: at };
  after(removeTempDirs);

  it('are erased with their entry', async () => {
    const cache = createCache();
    await cache.backfill([secret, { ...secret, id: 'other', sequence: 2, content: 'Pin tool_1 to 2.4.1' }]);
    await cache.erase([{ origin: secret.origin, ids: [secret.id], at }]);
    assert.doesNotMatch(fs.readFileSync(cache.file, 'latin1'), /uokka|sharp|imwort/);
    await assertLikeNew(cache);
  });

  it("change only with the schema's version, because erasing an entry computes them again", () => {
    assert.deepEqual([CACHE_SCHEMA.version, sha256Hex(buildIndexText(secret).join()).slice(0, 8)], [10, '6e1e3f87']);
  });
}

const cacheToOpen = process.env['CACHE_TO_OPEN'];
if (cacheToOpen === undefined) {
  describe('a cache of an earlier release', testRebuilding);
  describe("the cache's search terms", testTerms);
} else void openCache(cacheToOpen).progress();
