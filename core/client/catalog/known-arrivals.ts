/**
 * Remembers the feed's rows from one scan to the next. The editor counts the unread entries whenever one arrives, and
 * would otherwise load thousands of entries for that. It keeps no text of any entry.
 */

import { selectSyncProgress } from '../../machine/cache-db/entry-cache';
import {
  countVersionsUpTo,
  type FeedRange,
  hasClaimAfter,
  scanArrivalPages,
  selectEntryUpTo,
  selectSupersededSince,
} from '../../machine/cache-db/feed-queries';
import type { CachedVersions } from '../../machine/cache-db/version-source';
import type { Sqlite } from '../../machine/database/sqlite';
import type { ArrivedEntry } from '../../model/entry/read-mark';
import { getDeclaredStage } from '../../model/entry/status';
import { REPLACES_MARKER } from '../../model/fields/markers';
import { isDraft, type Version, type Versions } from '../../model/lifecycle/lifecycle';
import { findSuccessorReference } from '../../model/lifecycle/references';

/** What the feed shows at one version's position. */
export interface PlacedEntries {
  readonly receivedMs: number;
  readonly entries: readonly ArrivedEntry[];
}

interface ListedRange {
  readonly upToSequence: number;
  readonly pages: readonly (readonly number[])[];
}

const namesSuccessor = (version: Version): boolean =>
  getDeclaredStage(version) === 'obsolete' && findSuccessorReference(version.content) !== undefined;

/** A draft expires, and a version that names a successor or a predecessor depends on the other entry. */
const mayChangeByItself = (version: Version): boolean =>
  isDraft(version) || namesSuccessor(version) || version.content.includes(REPLACES_MARKER);

export class KnownArrivals {
  private readonly placedBySequence = new Map<number, PlacedEntries>();
  /** By the rest of the range, so that a range whose end moves with the log takes its own place. */
  private readonly listedRanges = new Map<string, ListedRange>();
  private epoch: string | undefined;
  private lastSequence = 0;
  private versionCount = 0;

  /**
   * Forgets the entries that have got a new version. Forgets everything if an earlier version was removed or added, or
   * if a new one may replace any entry. Call this at the start of each transaction.
   */
  validate(sql: Sqlite): void {
    const epoch = selectSyncProgress(sql)?.epoch;
    const isValid =
      this.placedBySequence.size > 0 &&
      epoch === this.epoch &&
      countVersionsUpTo(sql, this.lastSequence) === this.versionCount &&
      !hasClaimAfter(sql, this.lastSequence);
    if (isValid) {
      for (const sequence of selectSupersededSince(sql, this.lastSequence)) this.placedBySequence.delete(sequence);
    } else {
      this.placedBySequence.clear();
      this.listedRanges.clear();
    }

    this.epoch = epoch;
    this.lastSequence = selectEntryUpTo(sql, Number.MAX_SAFE_INTEGER)?.sequence ?? 0;
    this.versionCount = countVersionsUpTo(sql, this.lastSequence);
  }

  /** Like {@link scanArrivalPages}, for a range that ends within the log. Later versions can't change its result. */
  listPages(sql: Sqlite, range: FeedRange): ListedRange['pages'] {
    const { upToSequence, ...rest } = range;
    const key = JSON.stringify(rest);
    const listed = this.listedRanges.get(key);
    if (listed?.upToSequence === upToSequence) return listed.pages;
    const pages = [...scanArrivalPages(sql, range)];
    this.listedRanges.set(key, { upToSequence, pages });
    return pages;
  }

  find(sequence: number): PlacedEntries | undefined {
    return this.placedBySequence.get(sequence);
  }

  /** Remembers a position, if only a new version of its own entry can change it. */
  add(sequence: number, placed: PlacedEntries, versions: Versions, source: CachedVersions): void {
    if (versions.some(mayChangeByItself) || source.listClaimants(versions).length > 0) return;
    this.placedBySequence.set(sequence, placed);
  }
}
