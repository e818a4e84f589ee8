import assert from 'node:assert/strict';
import path from 'node:path';
import * as fc from 'fast-check';
import { EntryCache } from '../../../../../core/machine/cache-db/entry-cache';
import { CACHE_SCHEMA } from '../../../../../core/machine/cache-db/schema';
import { Database } from '../../../../../core/machine/database/database';
import type { StoredEntry } from '../../../../../core/model/entry/entry';
import { buildVersionChains } from '../../../../../core/model/entry/version-chains';
import { removeTempDirs, tempDir } from '../../../../support/processes';

const at = '2026-01-31T09:30:00.000Z';
const toVersion = (index: number, baseIndex: number | undefined, sequence = index + 1): StoredEntry => ({
  id: `v${index}`,
  sequence,
  type: 'learning',
  origin: 'shop',
  content: `Text ${index}`,
  client: 'ada@laptop',
  timestamp: at,
  received_at: at,
  digest: '',
  ...(baseIndex !== undefined && { supersedes: `v${baseIndex}` }),
});
const openCache = (): EntryCache => new EntryCache(path.join(tempDir(), 'cache.db'));

describe("the cache's links between versions", () => {
  after(removeTempDirs);

  it('lead to the last version in the log, for any forks, order of arrival and batches', async () => {
    const version = fc.record({ base: fc.option(fc.nat()), logOrder: fc.nat(), batch: fc.nat(2) });
    const check = fc.property(fc.array(version, { minLength: 2, maxLength: 12 }), async (specs) => {
      const log = [...specs.entries()]
        .sort(([, a], [, b]) => a.logOrder - b.logOrder)
        .map(([index, { base, batch }], position) => ({
          batch,
          entry: toVersion(index, base === null || index === 0 ? undefined : base % index, position + 1),
        }));
      const cache = openCache();
      for (const batch of [0, 1, 2])
        await cache.backfill(log.flatMap((line) => (line.batch === batch ? line.entry : [])));
      const chains = buildVersionChains(log.map(({ entry }) => entry));
      const rows = await cache.read((sql) => sql.all('select coalesce(newest, id) id from entries order by sequence'));
      assert.deepEqual(
        rows?.map(({ id }) => id),
        log.map(({ entry }) => chains.get(entry.id)?.at(-1)?.id),
      );
    });
    await fc.assert(check, { seed: 1, numRuns: 60 });
  });

  for (const [shape, getBase] of [
    ['a chain', (index: number) => index - 1],
    ['edits of the same version', () => 0],
  ] as const)
    it(`are written once per version for ${shape}`, async () => {
      const cache = openCache();
      const count = 200;
      await cache.backfill([]);
      const file = new Database({ file: cache.file, resourceName: 'the cache', schema: CACHE_SCHEMA });
      await file.write((sql) =>
        sql.exec(`create table updates (sequence);
          create trigger count_updates after update of newest on entries begin insert into updates values (new.sequence); end`),
      );
      await cache.backfill(
        Array.from({ length: count }, (_, index) => toVersion(index, index === 0 ? undefined : getBase(index))),
      );
      assert.equal(await cache.read((sql) => sql.all('select * from updates').length), count - 1);
    });
});
