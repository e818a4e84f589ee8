/**
 * Finds the exceptions to the order of the web UI's timeline, which lists each entry at its newest version. An entry is
 * `ended` if it is left out, as an expired draft is. It is `moved` if it is listed at another position, as when its
 * newest version isn't news (see `core/model/lifecycle/news.ts`).
 */

import { HOUR_MS } from '../../core/base/units';
import { REPEAT_CONDITION } from '../../core/machine/cache-db/feed-conditions';
import { REPLACING_CONDITION } from '../../core/machine/cache-db/schema';
import { CachedVersions } from '../../core/machine/cache-db/version-source';
import type { Sqlite } from '../../core/machine/database/sqlite';
import { computeStateKey, DRAFT_CONDITION, type TimelinePlaces } from './index-queries';

const selectSequences = (sql: Sqlite, clauses: string): number[] =>
  sql.all(`select sequence from entries ${clauses}`).map(({ sequence }) => Number(sequence));

export class TimelinePlaceFinder {
  private cacheKey = '';
  private places: TimelinePlaces = { ended: [], moved: new Map() };

  /** Returns the exceptions. They are cached for up to an hour, so a draft's expiry may take that long to show. */
  find(sql: Sqlite): TimelinePlaces {
    const drafts = selectSequences(sql, `indexed by drafts where ${DRAFT_CONDITION}`);
    // The last version that replaces another entry, or that has a newer version itself.
    const [lastClaim = 0] = selectSequences(
      sql,
      `indexed by replacing where ${REPLACING_CONDITION} order by sequence desc limit 1`,
    );
    const nowMs = Date.now();
    const stateKey = computeStateKey(sql, Math.max(drafts.at(-1) ?? 0, lastClaim));
    const cacheKey = [Math.floor(nowMs / HOUR_MS), stateKey, drafts].join();
    if (cacheKey === this.cacheKey) return this.places;

    const source = new CachedVersions(sql, { nowMs });
    const repeats = selectSequences(sql, `indexed by repeats where ${REPEAT_CONDITION} and newest is null`);
    const ended: number[] = [];
    const moved = new Map<number, number>();
    for (const versions of new Set([...source.loadBySequence([...drafts, ...repeats]), ...source.listClaimed()])) {
      const { fields, shown, news } = source.lifecycles.describe(versions);
      const newest = versions.at(-1)?.sequence ?? 0;
      const place = (news ?? shown).sequence;
      if (fields.dormant) ended.push(newest);
      else if (place !== newest) moved.set(newest, place);
    }

    this.places = { ended, moved };
    this.cacheKey = cacheKey;
    return this.places;
  }
}
