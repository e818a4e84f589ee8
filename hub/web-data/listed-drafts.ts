/** Finds the entries that lists leave out, or keep in their old place, because their newest versions are drafts. */
import { HOUR_MS } from '../../core/base/units';
import { CachedVersions } from '../../core/machine/cache-db/version-source';
import type { Sqlite } from '../../core/machine/database/sqlite';
import { computeStateKey, DRAFT_CONDITION } from './index-queries';
import { type DraftPlaces, NO_DRAFTS } from './news-time';

export class ListedDrafts {
  private key = '';
  private places = NO_DRAFTS;

  /** An expiry shows within an hour. */
  find(sql: Sqlite): DraftPlaces {
    const drafts = sql
      .all(`select sequence from entries indexed by drafts where ${DRAFT_CONDITION}`)
      .map(({ sequence }) => Number(sequence));
    if (drafts.length === 0) return NO_DRAFTS;
    const nowMs = Date.now();
    const key = [Math.floor(nowMs / HOUR_MS), computeStateKey(sql, drafts.at(-1) ?? 0), drafts].join();
    if (key === this.key) return this.places;
    const source = new CachedVersions(sql, { nowMs });
    const ended: number[] = [];
    const counted = new Map<number, number>();
    for (const versions of source.loadBySequence(drafts)) {
      const { fields, shown } = source.lifecycles.describe(versions);
      const newest = versions.at(-1)?.sequence ?? 0;
      if (fields.dormant) ended.push(newest);
      else if (shown.sequence !== newest) counted.set(newest, shown.sequence);
    }
    this.places = { ended, counted };
    this.key = key;
    return this.places;
  }
}
