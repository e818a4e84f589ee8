import assert from 'node:assert/strict';
import path from 'node:path';
import { ReplyQueries } from '../../../../../core/machine/cache-db/reply-queries';
import { CACHE_SCHEMA } from '../../../../../core/machine/cache-db/schema';
import { CachedVersions } from '../../../../../core/machine/cache-db/version-source';
import { Database } from '../../../../../core/machine/database/database';
import type { Sqlite } from '../../../../../core/machine/database/sqlite';
import { removeTempDirs, tempDir } from '../../../../support/processes';

const REPLY_COUNT = 1_200;
const READER = { client: 'ada@laptop', names: [], projects: [], positions: [] };
const RANGE = { afterSequence: 0, since: '' };

describe('the versions that may have replies for a user', () => {
  after(removeTempDirs);

  it('come newest first, and the old ones are selected only when they are needed', async () => {
    const cache = new Database({
      file: path.join(tempDir(), 'cache.db'),
      resourceName: 'the cache',
      schema: CACHE_SCHEMA,
    });
    await cache.write((sql) => {
      const ids: string[] = [];
      for (let sequence = 1; sequence <= REPLY_COUNT; sequence++) {
        const id = `e-${sequence}`;
        sql.run(
          `insert into replies values (?, '', 'shop', ?, 'decision', 'bob@desk', 'bob', '', 'Yes', null, null, null, null)`,
          sequence,
          id,
        );
        ids.unshift(id);
      }
      let rowCount = 0;
      const all: Sqlite['all'] = (query, ...values) => {
        const rows = sql.all(query, ...values);
        rowCount += rows.length;
        return rows;
      };
      const queries = new ReplyQueries({ ...sql, all }, new CachedVersions(sql));

      const [first] = queries.scanCandidates(READER, RANGE, new Set());
      assert.equal(first?.id, ids[0]);
      assert.ok(rowCount < REPLY_COUNT / 2, `${rowCount} rows`);
      const candidates = [...queries.scanCandidates(READER, RANGE, new Set())];
      assert.deepEqual([...new Set(candidates.map(({ id }) => id))], ids);
    });
  });
});
