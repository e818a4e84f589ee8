/** Older versions of ctx share the cache file, and index and erase only the basic terms. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { EntryCache } from '../../../../../core/machine/cache-db/entry-cache';
import { buildBasicIndexText } from '../../../../../core/machine/cache-db/full-text-index';
import { updateIndex, updateIndexUnlessReadOnly } from '../../../../../core/machine/cache-db/index-writer';
import { selectSearchCandidates } from '../../../../../core/machine/cache-db/queries';
import { CACHE_SCHEMA, CLEAR_STATEMENTS } from '../../../../../core/machine/cache-db/schema';
import { Database } from '../../../../../core/machine/database/database';
import { openSqlite, type Sqlite } from '../../../../../core/machine/database/sqlite';
import { ENTRY_TYPES, type StoredEntry } from '../../../../../core/model/entry/entry';
import { parseQuery } from '../../../../../core/reading/search/search';
import { removeTempDirs, tempDir } from '../../../../support/processes';

const at = '2026-01-31T09:30:00.000Z';
const entryOf = (sequence: number, content: string): StoredEntry => ({
  id: `e-${sequence}`,
  sequence,
  type: 'learning',
  origin: 'shop',
  content,
  client: 'ada@laptop',
  timestamp: at,
  received_at: at,
  digest: '',
});
const SECRET = entryOf(1, 'The C# password is zebra_quokka, or zebraquokka\n\nDas Geheimwort ist kurz');
const OTHERS = Array.from({ length: 30 }, (_, index) => entryOf(index + 2, `Pin tool_${index} to 2.4.1`));

function addAsOlderVersion(sql: Sqlite, entry: StoredEntry): void {
  const { sequence, id, origin, type } = entry;
  const values = [sequence, id, origin, type, at, JSON.stringify(entry)];
  sql.run('insert into entries values (?, ?, ?, ?, ?, null, null, ?, null)', ...values);
  sql.run(
    'insert into words (rowid, telling, rest, labels) values (?, ?, ?, ?)',
    sequence,
    ...buildBasicIndexText(entry),
  );
  sql.run('update totals set entries = entries + 1');
}

function removeAsOlderVersion(sql: Sqlite, entry: StoredEntry): void {
  const statement = "insert into words (words, rowid, telling, rest, labels) values ('delete', ?, ?, ?, ?)";
  sql.run(statement, entry.sequence, ...buildBasicIndexText(entry));
  sql.run('delete from entries where sequence = ?', entry.sequence);
  sql.run('update totals set entries = entries - 1');
}

/** Returns every term in the index, and the totals that BM25 uses. */
function dumpIndex(sql: Sqlite): string {
  sql.exec(`insert into words (words) values ('integrity-check');
    create virtual table temp.instances using fts5vocab (main, words, instance)`);
  const tables = ['instances', 'extra_terms', 'index_state', 'words_docsize'].map((name) =>
    sql.all(`select * from ${name}`),
  );
  return JSON.stringify([tables, sql.all('select hex(block) from words_data where id = 1')]);
}

describe('a cache that is shared with an older version', () => {
  let cache: EntryCache;
  let older: Database;
  let withoutSecret: string | undefined;

  before(async () => {
    const fresh = new EntryCache(path.join(tempDir(), 'entries.db'));
    await fresh.backfill(OTHERS);
    withoutSecret = await fresh.read(dumpIndex);
  });
  beforeEach(() => {
    cache = new EntryCache(path.join(tempDir(), 'entries.db'));
    older = new Database({ file: cache.file, resourceName: 'the cache', schema: CACHE_SCHEMA.slice(0, 6) });
  });
  after(removeTempDirs);

  const countHits = (text: string): Promise<number | undefined> =>
    cache.read(
      (sql) =>
        selectSearchCandidates(sql, parseQuery(text), {}, { localSequences: [], types: ENTRY_TYPES }).candidates.length,
    );

  it('is reindexed from its own text', async () => {
    await older.write((sql) => {
      for (const entry of OTHERS) addAsOlderVersion(sql, entry);
    });
    assert.equal(await countHits('2.4.1'), OTHERS.length);
    assert.equal(await older.read(dumpIndex), withoutSecret);
  });

  it('resumes an interrupted rebuild, even if the older version erased an entry in the meantime', async () => {
    const many = Array.from({ length: 700 }, (_, index) => entryOf(index + 1, `Pin tool_${index}\n\nUse 2.4.1`));
    const secret = { ...SECRET, sequence: many.length + 1, id: 'secret' };
    await older.write((sql) => {
      for (const entry of [...many, secret]) addAsOlderVersion(sql, entry);
    });
    const count = (table: string): Promise<number | undefined> =>
      older.read((sql) => sql.all(`select 1 from ${table}`).length);
    assert.equal(await older.write(updateIndex), false);
    const reached = (await count('extra_terms')) ?? 0;
    assert.ok(reached > 0 && reached < many.length, `${reached} entries were reindexed`);

    await older.write((sql) => removeAsOlderVersion(sql, secret));
    assert.doesNotMatch(fs.readFileSync(cache.file, 'latin1'), /uokka/);
    await older.write(updateIndex);
    assert.equal(await count('extra_terms'), many.length, 'the second batch continues after the first');
    assert.deepEqual([await countHits('699'), await countHits('password')], [1, 0]);
  });

  it('corrects the statuses that the older version stores, before and after its own first use', async () => {
    for (const sequence of [5, 3, 9]) {
      await older.write((sql) => {
        addAsOlderVersion(sql, entryOf(sequence, 'Retire records\n\n  ```\n**Status**: Superseded\n  ```'));
        sql.run("update entries set standing = 'past' where sequence = ?", sequence);
      });
      const rows = await cache.read((sql) => sql.all('select distinct standing from entries'));
      assert.deepEqual(
        rows?.map(({ standing }) => standing),
        ['holds'],
      );
    }
  });

  it('corrects a status even if the older version has erased as many entries as it added', async () => {
    await cache.backfill([SECRET, ...OTHERS]);
    await older.write((sql) => {
      removeAsOlderVersion(sql, SECRET);
      addAsOlderVersion(sql, entryOf(99, 'Keep records'));
      sql.run("update entries set standing = 'past' where sequence = 99");
    });
    assert.equal(await cache.read((sql) => sql.all("select 1 from entries where standing = 'past'").length), 0);
  });

  // Every transaction makes this check, so a scan would make a long sync quadratic.
  for (const writer of ['this version', '0.7.0'])
    it(`is found to be up to date without scanning the entries that ${writer} added`, async () => {
      await cache.backfill(OTHERS);
      if (writer === '0.7.0') {
        await older.write((sql) => {
          addAsOlderVersion(sql, SECRET);
          sql.run('insert into checked_statuses values (?)', SECRET.sequence);
        });
        await cache.progress();
      }
      await older.write((sql) => {
        const plans: string[] = [];
        const all: Sqlite['all'] = (query, ...values) => {
          plans.push(...sql.all(`explain query plan ${query}`, ...values).map(({ detail }) => String(detail)));
          return sql.all(query, ...values);
        };
        assert.equal(updateIndex({ ...sql, all }), true);
        assert.match(plans.join('\n'), /SCAN totals/);
        assert.doesNotMatch(plans.join('\n'), /entries|checked_statuses|extra_terms|words/);
      });
    });

  it('is left as it is if it can only be read', async () => {
    await older.write((sql) => addAsOlderVersion(sql, SECRET));
    const sql = openSqlite(cache.file, true);
    try {
      updateIndexUnlessReadOnly(sql);
      const { candidates } = selectSearchCandidates(
        sql,
        parseQuery('password'),
        {},
        { localSequences: [], types: ENTRY_TYPES },
      );
      assert.equal(candidates.length, 1);
    } finally {
      sql.close();
    }
  });

  for (const remover of ['older', 'current']) {
    it(`indexes what the older version adds, and keeps no trace of what the ${remover} version erases`, async () => {
      await cache.backfill(OTHERS);
      await older.write((sql) => addAsOlderVersion(sql, SECRET));
      assert.deepEqual([await countHits('C#'), await countHits('Wort')], [1, 1]);
      if (remover === 'older') await older.write((sql) => removeAsOlderVersion(sql, SECRET));
      else await cache.erase([{ origin: 'shop', ids: [SECRET.id], at }]);
      assert.doesNotMatch(fs.readFileSync(cache.file, 'latin1'), /uokka|sharp|imwort/);
      assert.equal(await older.read(dumpIndex), withoutSecret);
    });
  }

  it('can be cleared by the older version', async () => {
    await cache.backfill([SECRET, ...OTHERS]);
    await older.write((sql) => sql.exec(CLEAR_STATEMENTS));
    await cache.backfill(OTHERS);
    assert.equal(await cache.read(dumpIndex), withoutSecret);
  });
});
