/** Finds the entries that lists and counts leave out, because their drafts have expired or were withdrawn. */
import { HOUR_MS } from '../../core/base/units';
import { CachedVersions } from '../../core/machine/cache-db/version-source';
import type { Sqlite } from '../../core/machine/database/sqlite';
import { computeStateKey, DRAFT_CONDITION } from './index-queries';

export class EndedDrafts {
  private key = '';
  private sequences: readonly number[] = [];

  /** Lists the sequence numbers of their newest versions. An expiry shows within an hour. */
  list(sql: Sqlite): readonly number[] {
    const drafts = sql
      .all(`select sequence from entries indexed by drafts where ${DRAFT_CONDITION}`)
      .map(({ sequence }) => Number(sequence));
    if (drafts.length === 0) return [];
    const nowMs = Date.now();
    const key = [Math.floor(nowMs / HOUR_MS), computeStateKey(sql, drafts.at(-1) ?? 0), drafts].join();
    if (key === this.key) return this.sequences;
    const source = new CachedVersions(sql, { nowMs });
    this.sequences = source
      .loadBySequence(drafts)
      .filter((versions) => source.lifecycles.describe(versions).fields.dormant)
      .flatMap((versions) => versions.at(-1)?.sequence ?? []);
    this.key = key;
    return this.sequences;
  }
}
