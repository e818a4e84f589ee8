import assert from 'node:assert/strict';
import path from 'node:path';
import { getAt } from '../../../../../core/base/get-at';
import { DAY_MS } from '../../../../../core/base/units';
import { EntryCache } from '../../../../../core/machine/cache-db/entry-cache';
import { IMPORT_CONDITION } from '../../../../../core/machine/cache-db/feed-conditions';
import {
  scanArrivalPages,
  scanArrivals,
  selectProposedSequences,
} from '../../../../../core/machine/cache-db/feed-queries';
import { selectBacklogs, selectImported } from '../../../../../core/machine/cache-db/import-queries';
import { CLAIM_CONDITION } from '../../../../../core/machine/cache-db/partial-indexes';
import { selectEntryCounts } from '../../../../../core/machine/cache-db/project-totals';
import { CachedVersions } from '../../../../../core/machine/cache-db/version-source';
import { openSqlite, type Sqlite } from '../../../../../core/machine/database/sqlite';
import { sha256Hex } from '../../../../../core/machine/files/sha256';
import { BACKLOG_AGE_MS, isBacklog } from '../../../../../core/model/entry/backlog';
import { ENTRY_TYPES, type StoredEntry } from '../../../../../core/model/entry/entry';
import { removeTempDirs, tempDir } from '../../../../support/processes';

const START_MS = Date.parse('2026-01-31T20:00:00Z');
const AGES_MS = [0, BACKLOG_AGE_MS, BACKLOG_AGE_MS + 1, 400 * DAY_MS, 90 * DAY_MS];
const TOOLS = ['ctx', 'ctx', 'ctx', 'ctx', 'ctx', 'ctx-backlog', 'ctx-news'];

/** Two projects' entries of every age and mark, which arrive on two days. */
const ENTRIES = Array.from({ length: 420 }, (_, index): StoredEntry => {
  const arrivalMs = START_MS + index * 60_000;
  return {
    id: `e-${index}`,
    sequence: index + 1,
    type: index % 3 === 0 ? 'learning' : 'decision',
    origin: index % 2 === 0 ? 'shop' : 'web',
    content: index === 8 ? 'Idea\n\n**Status**: Proposed' : `Entry ${index}${index === 0 ? ' for @Cy' : ''}`,
    client: 'ada@laptop',
    timestamp: new Date(arrivalMs - (AGES_MS[index % AGES_MS.length] ?? 0)).toISOString(),
    received_at: new Date(arrivalMs).toISOString(),
    meta: { tool: TOOLS[index % TOOLS.length] ?? '', ...(index === 10 && { draft: 'topic' }) },
    digest: '',
  };
});

const WHOLE_LOG = { afterSequence: 0, upToSequence: ENTRIES.length, types: ENTRY_TYPES };
const SCOPES = [
  WHOLE_LOG,
  { ...WHOLE_LOG, afterSequence: 103, upToSequence: 304 },
  { ...WHOLE_LOG, afterSequence: 233, upToSequence: 254 },
  { ...WHOLE_LOG, types: ['learning'] },
  { ...WHOLE_LOG, receivedSince: ENTRIES[203]?.received_at },
] as const;

const listSequences = (entries: readonly StoredEntry[]): number[] => entries.map(({ sequence }) => sequence);

/** Compares the queries with `isBacklog`. */
function assertAnswers(sql: Sqlite): void {
  for (const scope of SCOPES) {
    const inRange = ENTRIES.slice(scope.afterSequence, scope.upToSequence)
      .filter(({ type }) => scope.types.some((name) => name === type))
      .reverse();
    const arrivals = [...scanArrivals(sql, scope)].map(({ entry }) => entry);
    assert.deepEqual(listSequences(arrivals), listSequences(inRange.filter((entry) => !isBacklog(entry))));

    const since = 'receivedSince' in scope ? (scope.receivedSince ?? '') : '';
    const imported = inRange.filter((entry) => isBacklog(entry) && entry.received_at >= since);
    const imports = selectBacklogs(sql, scope);
    assert.equal(imports.length, 4);
    for (const backlog of imports) {
      const day = backlog.received_at.slice(0, 10);
      const members = imported.filter(
        ({ origin, received_at }) => origin === backlog.origin && received_at.startsWith(day),
      );
      assert.deepEqual([backlog.count, backlog.sequence], [members.length, members[0]?.sequence]);
      assert.deepEqual(selectImported(sql, [backlog], 'arrival', 3), listSequences(members).slice(0, 3));
    }
    const lastWritten = imported.toSorted((a, b) => Date.parse(b.timestamp) - Date.parse(a.timestamp));
    assert.deepEqual(selectImported(sql, imports, 'written', 7), listSequences(lastWritten).slice(0, 7));
  }
  assert.deepEqual(selectProposedSequences(sql, 'shop', 5), [9]);
  assert.deepEqual(
    new CachedVersions(sql).listDrafts('shop').map(([{ id }]) => id),
    ['e-10'],
  );
}

describe("the cache's partial indexes", () => {
  let cache: EntryCache;

  beforeEach(async () => {
    cache = new EntryCache(path.join(tempDir(), 'entries.db'));
    const cursor = { sequence: ENTRIES.length, digest: '' };
    await cache.applyBatch({ afterSequence: 0, entries: ENTRIES, marks: [], cursor });
  });
  after(removeTempDirs);

  it('tell imports from news as `isBacklog` does', () => cache.read(assertAnswers));

  it('give the same answers on a read-only disk', () => {
    const sql = openSqlite(cache.file, true);
    try {
      assertAnswers(sql);
    } finally {
      sql.close();
    }
  });

  it('and the stored counts follow every change to the log', async () => {
    const readCounts = (sql: Sqlite) => [
      selectBacklogs(sql, { ...WHOLE_LOG, upToSequence: 1_000 }),
      selectEntryCounts(sql),
    ];
    const add = (sequence: number, model: number, more: Partial<StoredEntry> = {}) =>
      cache.backfill([{ ...getAt(ENTRIES, model), id: `new-${sequence}`, sequence, ...more }]);
    const erase = (origin: string, id: string) => cache.erase([{ origin, ids: [id], at: '' }]);
    const changes = [
      () => add(500, 0),
      () => add(501, 3),
      () => add(450, 3),
      () => add(502, 0, { supersedes: 'e-4' }),
      () => erase('shop', 'new-502'),
      () => add(503, 0, { supersedes: 'e-4', meta: { draft: 'topic' } }),
      () => erase('web', 'e-3').then(() => add(460, 0)),
      async () => cache.reset((await cache.progress())?.epoch),
    ];
    for (const change of changes) {
      const before = await cache.read(readCounts);
      await change();
      const stored = await cache.read(readCounts);
      assert.notDeepEqual(stored, before);
      await cache.read((sql) => sql.run('delete from counts_state'));
      const sql = openSqlite(cache.file, true);
      try {
        assert.deepEqual(stored, readCounts(sql));
      } finally {
        sql.close();
      }
    }
  });

  it("spare the feed a scan of the entries' text", async () => {
    const plans: string[] = [];
    await cache.read(selectEntryCounts);
    await cache.read((sql) => {
      const all: Sqlite['all'] = (query, ...values) => {
        plans.push(...sql.all(`explain query plan ${query}`, ...values).map(({ detail }) => String(detail)));
        return sql.all(query, ...values);
      };
      const watched = { ...sql, all };
      selectImported(watched, selectBacklogs(watched, WHOLE_LOG), 'written', 5);
      assert.equal(scanArrivals(watched, WHOLE_LOG).next().done, false);
      new CachedVersions(watched).listClaimed();
    });
    assert.match(plans.join('\n'), /INDEX imports[^]*INDEX arrivals[^]*INDEX claims/);
    assert.doesNotMatch(plans.join('\n'), /SCAN entries(?! USING (?:COVERING )?INDEX claims)|rowid<|GROUP BY/);
  });

  it('spare the feed a search in the text of the types that it wants', async () => {
    const sequences = await cache.read((sql) => {
      // This condition fails for each text that it is tried on.
      const all: Sqlite['all'] = (query, ...values) =>
        sql.all(query.replace(CLAIM_CONDITION, `json(line || 'malformed')`), ...values);
      return [...scanArrivalPages({ ...sql, all }, WHOLE_LOG)].flat();
    });
    assert.deepEqual(sequences, listSequences(ENTRIES.filter((entry) => !isBacklog(entry))).reverse());
  });

  it('spare the feed a search for imports in the text of its news', () => {
    const { sequence } = ENTRIES.find((entry) => !isBacklog(entry)) ?? assert.fail('no news');
    const scope = { ...WHOLE_LOG, afterSequence: sequence - 1, upToSequence: sequence };
    const sql = openSqlite(cache.file, true);
    const all: Sqlite['all'] = (query, ...values) =>
      sql.all(query.replace(IMPORT_CONDITION, `json(line || 'malformed')`), ...values);
    try {
      assert.deepEqual(selectBacklogs({ ...sql, all }, scope), []);
    } finally {
      sql.close();
    }
  });

  it("keep their definitions, because an upgrade doesn't create them again", async () => {
    const query =
      "select name, sql from sqlite_master where name in ('arrivals', 'imports', 'drafted', 'proposed', 'claims')";
    const rows = (await cache.read((sql) => sql.all(query))) ?? [];
    assert.deepEqual(
      rows.map(({ name, sql }) => `${name} ${sha256Hex(String(sql).replaceAll(/\s+/g, ' ')).slice(0, 8)}`),
      ['arrivals 471fe89d', 'imports aa5cf4dc', 'drafted 6ea72b5c', 'proposed fca414c7', 'claims 0eb8a29e'],
    );
  });
});
